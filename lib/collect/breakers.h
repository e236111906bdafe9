#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "collect/limits.h"
#include "http/client/client.h"
#include "inventory/schedule/request.h"

namespace tidemark::collect {

// A queue is read in up to three passes, so that failing requests do not delay the others.
enum class Pass : std::uint8_t {
  kFirst,    // postpones a request that fails, and those that are likely to fail with it
  kUntried,  // sends the postponed requests that have not been sent yet
  kLast,     // repeats the failed requests, and postpones nothing
  kEnded,    // sends nothing, because the poll's time is up
};

// What a series of failures is attributed to.
enum class Blame : std::uint8_t { kNothing, kTopic, kNamespace, kServer };

// The operation, namespace and topic of a request. Failures are counted for each of them.
struct Scope {
  Scope(const inventory::Request& request, http::Method method);

  std::pair<http::Method, pulsar::Endpoint> operation;
  std::string ns;
  std::string topic;  // without "-partition-N"; the path if the request is not about a topic
  std::string path;
  bool is_system_topic = false;
};

// The circuit breakers of one queue. Like Envoy's outlier detection, they count consecutive failures. A namespace
// counts distinct topics, so the partitions of one broken topic never open its breaker. Not thread-safe.
class Breakers {
 public:
  // `timeout` is poll.request_timeout.
  explicit Breakers(Duration timeout) : timeout_(timeout) {}

  // Starts a pass and closes all breakers. A breaker that was open reopens at the first slow failure.
  void begin(Pass pass);
  Pass pass() const { return pass_; }

  void on_success(const Scope& scope);
  void on_failure(const Scope& scope, Instant sent, Instant now, bool timed_out);

  // Returns the narrowest scope whose breaker is open.
  Blame blame(const Scope& scope, Instant now) const;
  // True if requests have timed out, so that the next ones get a shorter timeout. The last pass counts only the
  // timeouts since the operation last succeeded.
  bool has_timeouts(const Scope& scope) const;
  // Whether many topics have failed in this pass, and the operation has never succeeded.
  bool has_only_failures(const Scope& scope) const;

 private:
  // The failures of a scope since its last success.
  struct Streak {
    std::set<std::string> members = {};
    Instant first = {};
    Instant last = {};
    bool was_lasting = false;  // is_lasting() held in an earlier pass
  };
  // One operation can fail while others work, as when topics can be listed but not loaded.
  struct Operation {
    std::set<std::string> readable;            // the namespaces in which it has succeeded
    std::map<std::string, Streak> namespaces;  // the failed topics of each namespace
    // The server's failures are counted separately for readable and other namespaces. While the bookies are full, all
    // unloaded namespaces hang, and that must not stop the requests to the loaded ones.
    Streak in_readable;                // failed topics in the `readable` namespaces
    Streak in_others;                  // failed namespaces that are not `readable`
    std::size_t timeouts = 0;          // in this pass, since its last success
    std::size_t earlier_timeouts = 0;  // the same, summed over the earlier passes
  };

  bool is_lasting(const Streak& streak, std::size_t min_failures) const;

  Duration timeout_;
  Pass pass_ = Pass::kLast;
  bool has_timeouts_ = false;
  std::map<std::string, Streak> topics_;  // the failed request paths of each topic
  std::map<std::pair<http::Method, pulsar::Endpoint>, Operation> operations_;
};

}  // namespace tidemark::collect
