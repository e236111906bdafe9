#pragma once
// All that a command has found about the daemons of its cluster. Plain values; messages are not escaped.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "daemon/cli/options.h"
#include "daemon/sources/source.h"

namespace tidemark::daemon {

// Why a daemon or a file could not be used.
struct SourceProblem {
  enum class Kind {
    kNotUsed,            // It is for another cluster, or nobody has chosen it and it does not answer.
    kUnusableFile,       // It may have a silence or a recent use, unless a daemon has answered.
    kUnusableAnswer,     // It is damaged or too large.
    kPlanDaemonMissing,  // A daemon with which the plan was written does not answer.
    kNamedDaemonMissing,
  };

  Kind kind = Kind::kNotUsed;
  Error error = {};
};

struct Sources {
  // True if a daemon of this cluster has answered on its port. Its files then add nothing.
  bool has_daemon() const;
  bool has_history() const;
  bool covers(std::string_view ns, TimeMs now) const;
  // True if a current daemon has not learned the name of its cluster, which only a super-user can read.
  bool lacks_cluster_name(TimeMs now) const;
  // True if a daemon has seen the running process of the bookie with a full disk.
  bool has_seen_full(const std::string& bookie, OptionalTime started_ms) const;
  // Returns the first problem of the kind, if there is one.
  std::optional<Error> problem(SourceProblem::Kind kind) const;
  // Returns a line for each problem and each source that the user should know of, except for those with history.
  std::vector<std::string> notes(TimeMs now) const;

  // Returns `own` with the rules of all sources.
  ClusterSettings add_rules_to(ClusterSettings own) const;

  std::vector<Source> found;  // none is known to be for another cluster; the best history comes first
  std::vector<SourceProblem> problems;
};

// Returns a line such as "URL: using the history and settings that the daemon saved 2m ago".
std::string describe_history(const Source& source, TimeMs now);

// Returns "shop/orders", or "shop/orders and 2 more namespaces". `namespaces` must not be empty.
std::string describe_namespaces(const std::vector<std::string>& namespaces);

}  // namespace tidemark::daemon
