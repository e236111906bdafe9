#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "http/client/client.h"
#include "poller/collect/limits.h"
#include "poller/inventory/schedule/request.h"

namespace tidemark::collect {

// A request queue is processed in up to three passes, so that failing requests do not delay the others.
enum class Pass : std::uint8_t {
  kFirst,           // postpones each failed request, and the related requests that would probably fail too
  kUnsentRequests,  // sends the postponed requests that have not been sent yet
  kLast,            // repeats the failed requests, and postpones nothing
  kEnded,           // sends nothing, because the poll's time is up
};

// Whether a series of failures points to a broken topic, a broken namespace or a broken server.
enum class FailureScope : std::uint8_t { kNothing, kTopic, kNamespace, kServer };

// The operation, namespace and topic of a request. Failures are counted for each of them.
struct RequestScope {
  RequestScope(const inventory::Request& request, http::Method method);

  std::pair<http::Method, pulsar::Endpoint> operation;
  std::string ns;
  std::string topic;  // without "-partition-N"; the path if the request is not about a topic
  std::string path;
  bool is_system_topic = false;
};

// The circuit breakers of one request queue, for topics, namespaces and the server. Like Envoy's outlier detection,
// they count consecutive failures. A namespace's breaker counts distinct topics, so the partitions of one broken topic
// cannot open it. Not thread-safe.
class Breakers {
 public:
  // `timeout` is poll.request_timeout.
  explicit Breakers(Duration timeout) : timeout_(timeout) {}

  // Starts a pass over the request queue and closes all circuit breakers. In Pass::kLast, a breaker that was open in
  // the previous pass can reopen after a single request that takes long to fail.
  void begin_pass(Pass pass);
  Pass pass() const { return pass_; }

  void on_success(const RequestScope& scope);
  void on_failure(const RequestScope& scope, Instant sent, Instant now, bool timed_out);

  // Returns which open circuit breaker blocks a request. The topic is checked first, then the namespace, then the
  // server.
  FailureScope find_open_breaker(const RequestScope& scope, Instant now) const;
  // Whether this internal-info request will probably fail because the broker could not load the namespace's
  // __change_events topic, which the broker reads first. False once the internal-info of an ordinary topic in the
  // namespace has been read.
  bool is_blocked_by_change_events(const RequestScope& scope) const;
  // Whether this request should get a shorter timeout because earlier requests timed out. Before the last pass over the
  // queue, any timeout counts. In the last pass, the request's own endpoint or topic must still be failing.
  bool should_shorten_timeout(const RequestScope& scope) const;
  // Whether no request with this method and endpoint has succeeded in this poll, and at least eight topics have failed
  // in this pass over the queue.
  bool has_many_failures_and_no_success(const RequestScope& scope) const;

 private:
  // The consecutive failures of a topic, namespace or server since its last successful request.
  struct FailureStreak {
    // The distinct request paths, topics or namespaces that have failed.
    std::set<std::string> failed_names = {};
    // When the first failed request was sent, and when the latest one failed.
    Instant first = {};
    Instant last = {};
    bool opened_breaker_before = false;  // the failures were enough to open the breaker in an earlier pass
  };
  // The failures of one HTTP method and endpoint. They are counted separately because one endpoint can fail while
  // others work, as when topics can be listed but not loaded.
  struct Operation {
    std::set<std::string> readable;                   // the namespaces in which the operation has succeeded
    std::map<std::string, FailureStreak> namespaces;  // the failed topics of each namespace
    // The server has two circuit breakers: one for namespaces with a successful request (`readable`), and one for the
    // rest. While the bookies are full, requests hang in every namespace without loaded topics, and those failures must
    // not block the namespaces that work.
    FailureStreak failures_in_readable;    // failed topics in the `readable` namespaces
    FailureStreak failures_in_unreadable;  // failed namespaces that are not `readable`
    std::size_t timeouts = 0;              // timeouts in this pass since the operation last succeeded
    std::size_t earlier_timeouts = 0;      // `timeouts` summed over the earlier passes
  };

  bool can_open_breaker(const FailureStreak& streak, std::size_t min_failures) const;

  Duration timeout_;
  Pass pass_ = Pass::kLast;
  bool has_timeouts_ = false;
  std::map<std::string, FailureStreak> topics_;  // the failed request paths of each topic
  std::map<std::pair<http::Method, pulsar::Endpoint>, Operation> operations_;
  std::set<std::string> failed_change_events_;  // the namespaces whose __change_events topic could not be loaded
};

}  // namespace tidemark::collect
