#pragma once
// Divides the used disk space into holdings, each of which one step can address. Sizes count all copies. The functions
// are thread-safe, and their results point into the Situation.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "advice/backlogs.h"
#include "advice/situation.h"
#include "model/policies.h"

namespace tidemark::advice {

enum class Cause : std::uint8_t {
  kBacklog,    // see BacklogCause
  kRetention,  // what one policy keeps
  // These are about one of the largest topics.
  kActiveBacklog,  // of cursors that have no finding
  kUnknownUse,     // its cursors or policies could not be read
  kOpenLedger,
  kAwaitingTrim,
  kCompacted,
  // All remaining topic data.
  kSmallTopics,
  // These are not topic data. See results::DiskUse.
  kDeleted,
  kUnreferenced,
  kOtherFiles,
};

struct RetainedData {
  model::Policy<model::Retention> policy;
  std::string_view largest_partition;
  std::int64_t largest_bytes = -1;
  std::int64_t offloaded_bytes = 0;
  const results::GrowthSource* growth = nullptr;
};

struct Holding {
  Cause cause = Cause::kOtherFiles;
  std::int64_t bytes = 0;  // The holdings add up to the used space, or to the known data.
  std::string name = {};   // of the topic or namespace
  double bytes_per_day = 0;
  // True if it pins over 5% of the used space, or causes over 5% of the growth. Also true for the largest holding of
  // a cause that does so as a whole.
  bool is_major = false;
  // For Cause::kBacklog, the most important first. They have one BacklogCause, except that idle backlogs are followed
  // by the leaks that must be removed with them. Those leaks do not count toward `bytes`.
  std::vector<const Backlog*> backlogs = {};
  RetainedData retained = {};  // for Cause::kRetention
};

// Combines a size and a growth rate for ranking: the result is the size in two weeks.
inline double weight_of(std::int64_t bytes, double bytes_per_day) {
  return static_cast<double>(bytes) + 14 * bytes_per_day;
}

// The result also points into `backlogs`.
std::vector<Holding> find_holdings(const Situation& situation, const Backlogs& backlogs);

}  // namespace tidemark::advice
