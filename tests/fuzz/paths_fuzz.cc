// Checks that topic names survive a round trip through admin API paths. The input is used as a path and as a topic
// name.
#include "fuzz/fuzz.h"
#include "model/names.h"
#include "pulsar/paths.h"

namespace pulsar = tidemark::pulsar;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = tidemark::fuzz::text_of(data, size);
  const auto route = pulsar::parse_path(text);
  if (!route.topic.empty()) {
    const auto again = pulsar::parse_path(pulsar::stats_path(route.topic));
    tidemark::fuzz::require(again.topic == route.topic && again.ns == route.ns,
                            "topic name changed in a round trip through the stats path");
  }
  // Scalable topics and their segments have no internal-info.
  const std::optional<tidemark::model::TopicName> name = tidemark::model::parse_topic(text);
  if (name && name->domain < tidemark::model::Domain::kScalable) {
    const auto parsed = pulsar::parse_path(pulsar::internal_info_path(text));
    tidemark::fuzz::require(parsed.topic == text, "topic name changed in a round trip through the internal-info path");
    tidemark::fuzz::require(parsed.endpoint == pulsar::Endpoint::kInternalInfo,
                            "internal-info path was parsed as another endpoint");
  }
  static_cast<void>(pulsar::policies_path(text));
  static_cast<void>(pulsar::namespaces_path(text));
  return 0;
}
