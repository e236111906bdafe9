#include "poller/scrub.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdint>
#include <vector>

#include "base/json/json_writer.h"
#include "base/json/shape_copy.h"
#include "base/text.h"
#include "pulsar/bookie/admin_api.h"
#include "pulsar/bookie/ledger_list.h"
#include "pulsar/bookie/metrics.h"
#include "pulsar/bookie/response_shapes.h"
#include "pulsar/cluster_responses.h"
#include "pulsar/response_shapes.h"

namespace tidemark::recording {
namespace {

Result<std::string> scrub_version(std::string_view body) {
  const std::string version = pulsar::decode_version(body);
  if (!pulsar::is_version(version)) return Error{Errc::kMalformed, "the response is not a version number"};
  return formats::quote_json(version);
}

Result<std::string> scrub_integer(std::string_view body) {
  if (body == "null") return std::string(body);
  const auto number = parse_number<std::int64_t>(body);
  if (!number) return Error{Errc::kMalformed, "the response is not an integer"};
  return std::to_string(*number);
}

Result<std::string> scrub_names(std::string_view body) {
  const auto names = pulsar::decode_string_list(body);
  if (!names) return names.error();
  formats::JsonWriter json;
  json.begin_array();
  for (const std::string& name : *names) json.value(name);
  json.end_array();
  return json.take();
}

Result<std::string> scrub_registered_bookies(std::string_view body) {
  const auto ids = bookie::decode_registered_bookies(body);
  if (!ids) return ids.error();
  return formats::json_object([&](formats::JsonWriter& json) {
    for (const std::string& id : *ids) json.member(id, nullptr);
  });
}

Result<std::string> scrub_ledger_list(std::string_view body) {
  const formats::Shapes shapes{&bookie::shapes::ledger_metadata()};
  std::vector<std::string> members;
  const auto done = bookie::for_each_listed_ledger(body, [&](std::int64_t id, std::string_view metadata) {
    const auto copy = formats::copy_decoded_members("ledger metadata", metadata, shapes);
    members.push_back(fmt::format(R"("{}":{})", id, copy ? *copy : "null"));
  });
  if (!done) return done.error();
  return fmt::format("{{{}}}", fmt::join(members, ","));
}

}  // namespace

Result<std::string> scrub(pulsar::Endpoint endpoint, std::string_view body) {
  using enum pulsar::Endpoint;
  namespace shapes = pulsar::shapes;
  const auto decoded_by = [&](const auto&... decoders) {
    return formats::copy_decoded_members(name_of(endpoint), body, {&decoders...});
  };
  switch (endpoint) {
    case kClusters:
    case kBrokers:
    case kTenants:
    case kNamespaces:
    case kTopics:
    case kPartitionedTopics:
    case kScalableTopics:
    case kFunctions:
      return scrub_names(body);
    case kVersion:
      return scrub_version(body);
    case kRuntimeConfiguration:
      return decoded_by(shapes::runtime_configuration(), shapes::web_ports());
    case kPolicies:
      return decoded_by(shapes::namespace_policies());
    case kSegmentLayout:
      return decoded_by(shapes::segment_layout());
    case kBrokerStats:
    case kSegmentStats:
      return decoded_by(shapes::broker_stats_topic(), shapes::consumers());
    case kStats:
      return decoded_by(shapes::topic_stats(), shapes::consumers(), shapes::owner_broker());
    case kInternalStats:
      return decoded_by(shapes::internal_stats());
    case kInternalInfo:
      return decoded_by(shapes::internal_info());
    case kPartitions:
      return decoded_by(shapes::partitions());
    case kSchemaMetadata:
      return decoded_by(shapes::schema_metadata());
    case kTopicRetention:
      return decoded_by(shapes::retention());
    case kTopicInactivity:
      return decoded_by(shapes::inactive_topic_policy());
    case kTopicPersistence:
      return decoded_by(shapes::topic_persistence());
    case kTopicQuotas:
      return decoded_by(shapes::backlog_quotas());
    case kTopicTtl:
    case kTopicExpiration:
    case kTopicCompaction:
      return scrub_integer(body);
    case kBookies:
      return decoded_by(shapes::bookies());
    case kBookieMetrics:
      return formats::quote_json(bookie::copy_decoded_samples(body));
    case kBookieConfiguration:
      return decoded_by(bookie::shapes::configuration());
    case kBookieInfo:
      return decoded_by(bookie::shapes::info());
    case kBookieCompactionSuspension:
      return decoded_by(bookie::shapes::suspension());
    case kBookieGcDetails:
      return decoded_by(bookie::shapes::garbage_collector());
    case kLedgerList:
      return scrub_ledger_list(body);
    case kRegisteredBookies:
      return scrub_registered_bookies(body);
    case kLoadedTopics:
    case kOther:
      break;  // A replay reads neither.
  }
  return std::string("null");
}

}  // namespace tidemark::recording
