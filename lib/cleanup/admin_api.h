#pragma once
// Read-only access to Pulsar's admin API, for the checks that a snapshot cannot answer. They are coroutines, because a
// plan runs many at once. tidemark-cleanup waits for each. Pointer arguments must outlive the coroutine.

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cleanup/plan.h"
#include "pulsar/function_config.h"
#include "pulsar/paths.h"

namespace tidemark::cleanup {

struct Reply {
  int status = 0;  // 0 if there was no response
  std::string body;
  std::string message_headers;  // the X-Pulsar-* headers, which hold a message's metadata
  Error error;                  // describes the failure unless ok(); kCancelled if the server gets no further requests
  bool may_repeat = false;      // a DELETE failed, and may be sent again after a new check

  bool ok() const { return status == 200 || status == 204; }
};

// Sends a GET request and follows redirects to the topic's broker.
using Get = std::function<boost::asio::awaitable<Reply>(std::string path)>;

// Blocking access, for tidemark-cleanup.
class AdminApi {
 public:
  virtual ~AdminApi() = default;

  // Counts the failed DELETE requests that may be repeated, and the other requests whose retries took seconds.
  // Responses from before such a delay are out of date.
  virtual std::int64_t delays() const = 0;

  virtual Get async_get() = 0;
  // These block until the coroutine has finished. Do not call them from a coroutine.
  virtual void wait_for_completion(boost::asio::awaitable<void> work) = 0;
  template <class T>
  T wait_for(boost::asio::awaitable<T> work) {
    std::optional<T> result;
    wait_for_completion(store(std::move(work), &result));
    return std::move(*result);
  }

  Reply get(const std::string& path) { return wait_for(async_get()(path)); }

  // Returns the lines of the metric `name` from the /metrics of the broker with the ID `broker`, or nothing if they
  // cannot be read. Lines of another broker may be among them.
  virtual std::string broker_metric(const std::string& broker, std::string_view name) = 0;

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

// True for the namespace of a topic that has a slash in its name, such as "acme/iot/devices".
inline bool has_three_parts(std::string_view ns) { return ns.find('/') != ns.rfind('/'); }

// Reads the topic-level policies that decide about protections: marks the source of a shadow topic, and sets
// `policies.inactive_topics`. `topic` must not be a partition. The requests do not load it.
boost::asio::awaitable<Result<void>> read_protecting_policies(Get get, std::string topic, model::ProtectionMarks* marks,
                                                              model::TopicPolicies* policies);

// Reads a topic-level policy into `policies`, where the topic's own value wins over a global and an inherited one.
boost::asio::awaitable<Result<void>> read_topic_policy(Get get, std::string topic, pulsar::Endpoint endpoint,
                                                       model::TopicPolicies* policies);

// Reads a few messages, spread from the first one after `from` to the newest. Only messages identify a dead-letter
// topic that has a custom name and no producer, which is added to `marks`. They are also the only sign of delayed
// messages that no consumer has been offered since the topic was loaded. Returns the newest of them that is not yet
// due, or an error if the newest message cannot be read. The requests load the topic.
boost::asio::awaitable<Result<std::optional<model::Position>>> sample_messages(Get get, const model::TopicView* topic,
                                                                               model::Position from,
                                                                               model::ProtectionMarks* marks);

// Finds the registered functions and sinks that own subscriptions. Not thread-safe.
class FunctionRegistry {
 public:
  explicit FunctionRegistry(Get get) : get_(std::move(get)) {}

  // Marks `subscription` if it has the default name of a function, or if a function in the namespace of `topic` is
  // configured to use it. Returns an error if the functions cannot be read, but not if no function worker runs.
  boost::asio::awaitable<Result<void>> mark(std::string topic, std::string subscription, model::ProtectionMarks* marks);

 private:
  using Functions = std::map<std::string, pulsar::FunctionConfig>;  // by default subscription name
  struct Cached {
    std::chrono::steady_clock::time_point read;
    Result<Functions> functions;
  };
  boost::asio::awaitable<Result<Functions>> read(std::string ns);

  Get get_;
  std::map<std::string, Cached> by_namespace_;
};

// Requests that depend on each other, and the use of their responses.
struct Lookup {
  std::string broker;   // the owner of the topic; empty if unknown
  std::string subject;  // the topic or namespace
  // Is called again if one of its requests was postponed. The last call decides the result.
  std::function<boost::asio::awaitable<Result<void>>(Get)> run;
};

// Returns the lookups that add to `snapshot` and `options` the evidence that a scan does not read, for the
// subscriptions that make_plan() would list. They may run in any order, and refer to all three arguments.
std::vector<Lookup> plan_lookups(model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                 PlanOptions& options);

}  // namespace tidemark::cleanup
