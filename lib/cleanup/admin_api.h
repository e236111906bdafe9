#pragma once
// Read-only admin API requests for the safety checks that need more data than a scan collects. The checks are
// coroutines, because `tidemark plan` runs many at once; tidemark-cleanup waits for them. Pointer arguments must
// outlive the coroutine.

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "base/result.h"
#include "base/time.h"
#include "cleanup/scheduler.h"
#include "model/names.h"
#include "plan/plan.h"
#include "pulsar/paths.h"

namespace tidemark::cleanup {

// The response to an admin API request, or the reason why the request failed.
struct Reply {
  int status = 0;  // 0 if there was no response
  std::string body;
  std::string message_headers;  // the X-Pulsar-* headers, which hold a message's metadata
  OptionalTime date_ms;         // the server's clock, rounded down to a second
  // Describes the failure unless ok(). The code is kCancelled if the client has stopped sending requests to this
  // server.
  Error error;
  // True if a DELETE failed, and the caller may retry it after repeating the subscription's safety checks.
  bool may_retry_delete = false;
  // True if the broker has refused a DELETE and named connected consumers as the reason.
  bool is_refused_for_consumers = false;
  // True for an HTTP 404 that has Pulsar's error body. A proxy or ingress without a route also responds with 404.
  bool is_not_found_by_pulsar = false;
  // True if a request for a message has failed only because of that message's format.
  bool failed_on_message_format = false;
  // True if the request was sent, but no complete response arrived.
  bool has_lost_response = false;

  // True unless the request was never sent, or the server has rejected it.
  bool may_have_taken_effect() const { return ok() || has_lost_response || status >= 500; }
  bool ok() const { return status == 200 || status == 204; }
  // True if the server does not offer the resource to this client, as with the broker's settings for a tenant admin.
  // Unlike a failure, a later attempt would get the same response.
  bool is_not_offered() const { return equals_any(status, {401, 403, 404, 405}); }
};

// Sends a GET request and follows redirects to the topic's broker.
using Get = std::function<boost::asio::awaitable<Reply>(std::string path)>;

// How many tasks the cleanup starts for the topics of a plan, and for the partitions of each. The AdminApi decides how
// many of their requests are in flight.
inline constexpr std::size_t kTopicsAtOnce = 16;
inline constexpr std::size_t kPartitionsAtOnce = 5;

// A blocking interface to Pulsar's admin API, used by tidemark-cleanup. Other tasks of its scheduler run during a call.
class AdminApi {
 public:
  virtual ~AdminApi() = default;

  // Counts the requests that were delayed for seconds, plus the failed DELETEs that need a retry, unless they were
  // about another topic. If the count rises after a subscription's safety checks, repeat the checks, because a consumer
  // may have connected during the delay.
  virtual std::int64_t delayed_request_count(std::string_view topic) const = 0;
  // How many GET requests may be in flight now. Further ones wait.
  virtual std::size_t request_limit() { return kTopicsAtOnce; }

  // Counts how often the process or its machine was suspended. now() may stand still during that time.
  virtual std::int64_t suspension_count() = 0;

  // The clock that times the reads and the removals.
  virtual std::chrono::steady_clock::time_point now() const { return std::chrono::steady_clock::now(); }
  // Waits until now() has reached `time`.
  virtual void sleep_until(std::chrono::steady_clock::time_point time);

  virtual Scheduler& scheduler() = 0;
  // Returns the function with which coroutines send GET requests through this API.
  virtual Get async_get() = 0;
  // wait_for_completion() and wait_for() block until `work` has finished. Do not call them from a coroutine.
  void wait_for_completion(boost::asio::awaitable<void> work) { scheduler().run(std::move(work)); }
  template <class T>
  T wait_for(boost::asio::awaitable<T> work) {
    std::optional<T> result;
    wait_for_completion(store(std::move(work), &result));
    return std::move(*result);
  }
  // A non-template overload, so that store<Reply> is instantiated in only one source file. g++ 12 names the members of
  // a coroutine frame differently in each file, which triggers -Wodr in an LTO build.
  Reply wait_for(boost::asio::awaitable<Reply> work);

  Reply get(const std::string& path) { return wait_for(async_get()(path)); }
  // Like get(), for a caller that can do without the response. A failure causes no retry, and delays no other request.
  virtual Reply get_optional(const std::string& path) { return get(path); }

  // Returns the lines that start with `name` on the /metrics page of the broker with the ID `broker`, or an empty
  // string if this client has no access to that page. Behind a load balancer, the result may also have lines from
  // another broker.
  virtual Result<std::string> broker_metric(const std::string& broker, std::string_view name) = 0;

  // Sends a GET request and returns the Result of `decode(body)`, or the request's error.
  template <class Decode>
  auto read(const std::string& path, Decode decode) -> decltype(decode(path)) {
    const auto reply = get(path);
    if (!reply.ok()) return reply.error;
    return decode(reply.body);
  }

 private:
  template <class T>
  static boost::asio::awaitable<void> store(boost::asio::awaitable<T> work, std::optional<T>* result) {
    auto value = co_await std::move(work);
    result->emplace(std::move(value));
  }
};

// Returns the "tenant/namespace" at the start of a topic's name, also if the rest of the name has a slash.
inline std::string_view two_part_namespace_of(std::string_view topic) {
  const std::string_view name = model::without_domain(topic);
  return name.substr(0, name.find('/', name.find('/') + 1));
}

// Reads the topic-level policies that can forbid a removal. Adds `topic` to `marks` if it is the source of a shadow
// topic, and sets `policies->inactive_topics`. `topic` must not be a partition. The requests do not load the topic.
boost::asio::awaitable<Result<void>> read_protecting_policies(Get get, std::string topic, model::ProtectionMarks* marks,
                                                              model::TopicPolicies* policies);

// Reads the topic policy at `endpoint`, such as the retention, into `policies`. Uses the first value that is set: the
// topic's local policy, its global policy, or the policy inherited from the namespace or broker.
boost::asio::awaitable<Result<void>> read_topic_policy(Get get, std::string topic, pulsar::Endpoint endpoint,
                                                       model::TopicPolicies* policies);

// What the checks need to know of one stored entry.
struct InspectedEntry {
  bool has_unreadable_format = false;
  bool is_encrypted = false;
  bool is_dead_letter = false;
  std::string deliver_at = {};  // the header's value; empty if the entry is not delayed
};
// By request path. An entry never changes once it is stored, and a cluster never reuses a ledger's ID.
using InspectedEntries = std::map<std::string, InspectedEntry>;

// Reads a few messages after `from` to find dead letters and delayed messages, which statistics can miss. Adds a
// dead-letter topic to `marks`. Loads the topic. Fails if one of those messages cannot be read for another reason than
// its format. With `known`, it requests only the entries that are not there, several at once, and adds them.
boost::asio::awaitable<Result<plan::MessageSample>> sample_messages(Get get, const model::TopicView* topic,
                                                                    model::Position from, std::string pulsar_version,
                                                                    model::ProtectionMarks* marks,
                                                                    InspectedEntries* known = nullptr);

// A sequence of requests about one topic or namespace, with the code that stores their results.
struct Lookup {
  std::string broker;   // the owner of the topic; empty if unknown
  std::string subject;  // the topic or namespace
  // Sends the requests and stores their results. If the client postpones a request, `run` is called again later, so it
  // must be safe to repeat.
  std::function<boost::asio::awaitable<Result<void>>(Get)> run;
};

// Returns the additional lookups that make_plan() needs for the subscriptions that it would list. They store their
// results in `snapshot` and `options`, and may run in any order. All three arguments must outlive them.
std::vector<Lookup> plan_lookups(model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                 plan::PlanOptions& options);

}  // namespace tidemark::cleanup
