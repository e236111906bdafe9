#pragma once
// Decodes cluster-level admin responses: name lists, versions, policies and configuration. The free functions are
// thread-safe, and fail with kMalformed or kTruncated on invalid input.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/url.h"
#include "model/namespace_view.h"
#include "pulsar/paths.h"

namespace tidemark::pulsar {

// Decodes a JSON array of strings, such as the list of clusters, brokers, tenants or namespaces.
Result<std::vector<std::string>> decode_string_list(std::string_view body);

// Decodes /brokers/version, which is either plain text or a JSON string.
std::string decode_version(std::string_view body);
// True if `text` looks like a version, such as "4.0.7" or "2.10.5.3-SNAPSHOT", and is safe to log or record.
bool is_version(std::string_view text);

// Streaming decoder for a JSON array of strings, such as a large topic list. Passes each unescaped string to `sink`.
// Not thread-safe.
class StringListReader {
 public:
  explicit StringListReader(std::function<void(std::string)> sink) : sink_(std::move(sink)) {}
  Result<void> feed(std::string_view chunk);
  // Completes decoding. Fails with kTruncated if the JSON array is not closed.
  Result<void> finish();

 private:
  std::function<void(std::string)> sink_;
  std::string item_;
  bool started_ = false;
  bool in_string_ = false;
  bool escaped_ = false;
  bool ended_ = false;
};

// Decodes namespace policies. The caller sets `name`. Absent and null policies stay empty, so the broker default
// applies.
Result<model::NamespaceView> decode_policies(std::string_view body);

// Decodes the response of a topic-level policy endpoint, such as retention or messageTTL, into the matching field of
// `policies`. An empty or null body clears that field.
Result<void> decode_topic_policy(Endpoint endpoint, std::string_view body, model::TopicPolicies& policies);

// Decodes /brokers/configuration/runtime. Settings that are absent from the response stay empty.
Result<model::BrokerDefaults> decode_runtime_configuration(std::string_view body);

struct PartitionedMetadata {
  int partitions = -1;  // number of partitions; 0 for a non-partitioned topic
  // Source topic if this is a shadow topic. Pulsar stores it on the partitioned topic, not on the partitions.
  std::string shadow_source;
};

// Decodes GET .../{topic}/partitions.
Result<PartitionedMetadata> decode_partitions(std::string_view body);

// Decodes /bookies/all into a list of bookie IDs, normally "host:port".
Result<std::vector<std::string>> decode_bookies(std::string_view body);

// The admin API ports of one broker. 0 means that the port is disabled.
struct WebPorts {
  std::uint16_t plain = 0;
  std::uint16_t tls = 0;
};

// Reads webServicePort and webServicePortTls from a brokers/configuration/runtime response. Fails on invalid JSON.
Result<WebPorts> decode_web_ports(std::string_view body);

// Reads the http and https entries of advertisedListeners from the same response. Fails on invalid JSON.
Result<std::vector<urls::Origin>> decode_web_listeners(std::string_view body);

// Decodes GET /schemas/{topic}/metadata (Pulsar 4.0+). The request does not load the topic.
// Returns the IDs of the ledgers that store the topic's schema versions. An empty body means that there is no schema.
Result<std::vector<std::int64_t>> decode_schema_metadata(std::string_view body);

}  // namespace tidemark::pulsar
