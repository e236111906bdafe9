#pragma once
// Blocking, read-only access to Pulsar's admin API, for the checks that a snapshot cannot answer.

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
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
  Error error;                  // describes the failure unless ok()

  bool ok() const { return status == 200 || status == 204; }
};

class AdminApi {
 public:
  virtual ~AdminApi() = default;

  // Sends a GET request and follows redirects to the topic's broker.
  virtual Reply get(const std::string& path) = 0;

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
};

// True for the namespace of a topic that has a slash in its name, such as "acme/iot/devices".
inline bool has_three_parts(std::string_view ns) { return ns.find('/') != ns.rfind('/'); }

// Reads the topic-level policies that decide about protections: marks the source of a shadow topic, and sets
// `policies.inactive_topics`. `topic` must not be a partition. The requests do not load it.
Result<void> read_protecting_policies(AdminApi& api, const std::string& topic, model::ProtectionMarks& marks,
                                      model::TopicPolicies& policies);

// Reads a topic-level policy into `policies`, where the topic's own value wins over a global and an inherited one.
Result<void> read_topic_policy(AdminApi& api, const std::string& topic, pulsar::Endpoint endpoint,
                               model::TopicPolicies& policies);

// Reads a few messages, spread from the first one after `from` to the newest. Only messages identify a dead-letter
// topic that has a custom name and no producer, which is added to `marks`. They are also the only sign of delayed
// messages that no consumer has been offered since the topic was loaded. Returns the newest of them that is not yet
// due, or an error if the newest message cannot be read. The requests load the topic.
Result<std::optional<model::Position>> sample_messages(AdminApi& api, const model::TopicView& topic,
                                                       model::Position from, model::ProtectionMarks& marks);

// Finds the registered functions and sinks that own subscriptions. Not thread-safe.
class FunctionRegistry {
 public:
  // `api` must outlive the registry.
  explicit FunctionRegistry(AdminApi& api) : api_(api) {}

  // Marks `subscription` if it has the default name of a function, or if a function in the namespace of `topic` is
  // configured to use it. Returns an error if the functions cannot be read, but not if no function worker runs.
  Result<void> mark(const std::string& topic, const std::string& subscription, model::ProtectionMarks& marks);

 private:
  using Functions = std::map<std::string, pulsar::FunctionConfig>;  // by default subscription name
  struct Cached {
    std::chrono::steady_clock::time_point read;
    Result<Functions> functions;
  };
  Result<Functions> read(const std::string& ns);

  AdminApi& api_;
  std::map<std::string, Cached> by_namespace_;
};

// Requests that depend on each other, and the use of their responses.
struct Lookup {
  std::string broker;  // the owner of the topic; empty if unknown
  // May be called again after one of its requests has failed. The last call decides the result.
  std::function<void(AdminApi&)> run;
};

// Returns the lookups that add to `snapshot` and `options` the evidence that a scan does not read, for the
// subscriptions that make_plan() would list. They may run in any order, and refer to all three arguments.
std::vector<Lookup> plan_lookups(model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                 PlanOptions& options);

}  // namespace tidemark::cleanup
