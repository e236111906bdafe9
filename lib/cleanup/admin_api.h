#pragma once
// Blocking, read-only access to Pulsar's admin API, for the checks that a snapshot cannot answer.

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "cleanup/plan.h"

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

// Returns whether the topic's policies list a shadow topic. This is the only sign that an unloaded topic is a source.
// `topic` must not be a partition. The request does not load it.
Result<bool> has_shadow_topics(AdminApi& api, std::string_view topic);

// Reads the topic-level settings that make_plan() needs for these arguments. Store the result in `options.lookups`.
TopicLookups look_up_topics(AdminApi& api, const model::Snapshot& snapshot, const model::Evaluation& evaluation,
                            PlanOptions options);

}  // namespace tidemark::cleanup
