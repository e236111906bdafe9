// Renders cluster, namespace and error responses, and formats timestamps like Java.
#include <fmt/format.h>

#include "sim/random.h"
#include "sim/responses/java_json.h"
#include "sim/responses/responses.h"
#include "sim/world.h"

namespace tidemark::sim {
namespace {

// Formats the time `at` in ISO 8601, without trailing zeros. `nanos` supplies the six digits after the milliseconds.
std::string time_with_nanos(TimeMs at, std::uint64_t nanos) {
  auto fraction = fmt::format(".{:03d}{:06d}", at % 1000, nanos);
  fraction.erase(fraction.find_last_not_of(".0") + 1);
  auto text = format_iso8601(at - at % 1000);
  return text.insert(text.find('Z'), fraction);
}

void write_quota(JavaJson& json, const NamespacePolicies& policies) {
  json.key("backlog_quota_map").begin_object();
  if (policies.quota_bytes) {
    json.key("destination_storage").begin_object();
    json.member("limit", *policies.quota_bytes);
    json.member("limitSize", *policies.quota_bytes);
    json.member("limitTime", -1);
    const bool evicts = policies.quota_policy == QuotaPolicy::kEvictBacklog;
    json.member("policy", evicts ? "consumer_backlog_eviction" : "producer_request_hold");
    json.end_object();
  }
  json.end_object();
}

void write_auth_replication_and_limits(JavaJson& json, const World& world, const NamespacePolicies& policies) {
  json.key("auth_policies").begin_object();
  json.empty_objects({"namespace_auth", "destination_auth", "subscription_auth_roles"});
  json.end_object();
  json.key("replication_clusters").begin_array();
  json.value(world.settings().cluster);
  for (const auto& remote : policies.remote_clusters) json.value(remote);
  json.end_array();
  json.empty_array("allowed_clusters");
  json.key("bundles").begin_object();
  json.key("boundaries").begin_array();
  const int bundles = world.settings().bundles;
  for (std::int64_t i = 0; i < bundles; ++i) json.value(fmt::format("0x{:08x}", (std::int64_t{1} << 32) * i / bundles));
  json.value("0xffffffff");
  json.end_array();
  json.member("numBundles", bundles);
  json.end_object();
  write_quota(json, policies);
  json.empty_objects({"clusterDispatchRate", "topicDispatchRate", "subscriptionDispatchRate", "replicatorDispatchRate",
                      "clusterSubscribeRate", "publishMaxMessageRate", "latency_stats_sample_rate"});
}

}  // namespace

std::string policies_response(const World& world, const std::string& ns) {
  const auto& policies = world.namespaces().at(ns);
  JavaJson json;
  json.begin_object();
  write_auth_replication_and_limits(json, world, policies);
  if (policies.write_quorum) {
    json.key("persistence").begin_object();
    json.member("bookkeeperEnsemble", *policies.write_quorum);
    json.member("bookkeeperWriteQuorum", *policies.write_quorum);
    json.member("bookkeeperAckQuorum", *policies.write_quorum);
    json.member("managedLedgerMaxMarkDeleteRate", 1.0);
    json.end_object();
  }
  if (policies.ttl_seconds) json.member("message_ttl_in_seconds", *policies.ttl_seconds);
  if (policies.expiration_minutes) json.member("subscription_expiration_time_minutes", *policies.expiration_minutes);
  if (policies.retention) {
    json.key("retention_policies").begin_object();
    json.member("retentionTimeInMinutes", policies.retention->minutes);
    json.member("retentionSizeInMB", policies.retention->megabytes);
    json.end_object();
  }
  json.member("deleted", false);
  json.member("encryption_required", false);
  json.member("subscription_auth_mode", "None");
  json.member("offload_threshold", -1);
  json.member("offload_threshold_in_seconds", -1);
  json.member("schema_compatibility_strategy", "UNDEFINED");
  json.member("is_allow_auto_update_schema", true);
  json.member("schema_validation_enforced", false);
  json.empty_array("subscription_types_enabled");
  json.key("properties").object(policies.properties);
  json.member("migrated", false);
  json.end_object();
  return json.take();
}

// Renders the broker's runtime configuration, limited to the settings that the simulator models. As on a real broker,
// every value is a string.
std::string runtime_configuration_response(const World& world) {
  const auto& s = world.settings();
  using std::chrono::duration_cast;
  using std::chrono::minutes;
  using std::chrono::seconds;
  JavaJson json;
  json.begin_object();
  const auto number = [&](const char* key, std::int64_t value) { json.member(key, std::to_string(value)); };
  json.member("clusterName", s.cluster);
  json.member("brokerDeleteInactiveTopicsEnabled", "false");
  json.member("statsUpdateFrequencyInSecs", std::to_string(duration_cast<seconds>(s.stats_period).count()));
  number("statsUpdateInitialDelayInSecs", duration_cast<seconds>(s.stats_initial_delay).count());
  number("defaultRetentionTimeInMinutes", s.retention.minutes);
  number("defaultRetentionSizeInMB", s.retention.megabytes);
  number("retentionCheckIntervalInSeconds", duration_cast<seconds>(s.retention_check_interval).count());
  number("ttlDurationDefaultInSeconds", s.ttl_seconds);
  number("messageExpiryCheckIntervalInMinutes", duration_cast<minutes>(s.ttl_check_interval).count());
  number("subscriptionExpirationTimeMinutes", s.expiration_minutes);
  number("subscriptionExpiryCheckIntervalInMinutes", duration_cast<minutes>(s.expiration_check_interval).count());
  number("managedLedgerMaxEntriesPerLedger", s.ledgers.max_entries);
  number("managedLedgerMaxSizePerLedgerMbytes", s.ledgers.max_bytes >> 20);
  number("managedLedgerMinLedgerRolloverTimeMinutes", duration_cast<minutes>(s.ledgers.min_rollover_age).count());
  number("managedLedgerMaxLedgerRolloverTimeMinutes", duration_cast<minutes>(s.ledgers.max_rollover_age).count());
  number("managedLedgerCursorRolloverTimeInSeconds", duration_cast<seconds>(s.cursors.rollover).count());
  number("managedLedgerCursorMaxEntriesPerLedger", s.cursors.max_entries_per_ledger);
  number("managedLedgerMaxUnackedRangesToPersistInMetadataStore", s.cursors.max_ranges_in_metadata);
  number("managedLedgerDefaultEnsembleSize", s.ensemble);
  number("managedLedgerDefaultWriteQuorum", s.write_quorum);
  number("managedLedgerDefaultAckQuorum", s.write_quorum);
  number("defaultNumberOfNamespaceBundles", s.bundles);
  json.member("managedLedgerDefaultMarkDeleteRateLimit", "1.0");
  json.member("backlogQuotaDefaultLimitBytes", "-1");
  json.member("backlogQuotaDefaultLimitSecond", "-1");
  json.member("backlogQuotaDefaultRetentionPolicy", "producer_request_hold");
  json.member("topicLevelPoliciesEnabled", "true");
  json.member("systemTopicEnabled", "true");
  json.member("delayedDeliveryEnabled", "true");
  json.member("brokerDeduplicationEnabled", "false");
  json.end_object();
  return json.take();
}

std::string bookies_response(const World& world) {
  JavaJson json;
  json.begin_object();
  json.key("bookies").array(world.bookies().list(), [&](const auto& bookie) {
    // A bookie ID ends in BookKeeper's data port 3181, so replace the HTTP port in the simulated bookie's address.
    const std::string& address = bookie.address();
    json.begin_object();
    json.member("bookieId", address.substr(0, address.rfind(':')) + ":3181");
    json.end_object();
  });
  json.end_object();
  return json.take();
}

std::string list_response(const std::vector<std::string>& items) {
  JavaJson json;
  json.array(items);
  return json.take();
}

std::string admin_error_body(std::string_view reason) {
  JavaJson json;
  json.begin_object();
  json.member("reason", reason);
  json.end_object();
  return json.take();
}

std::string java_time(TimeMs at) { return time_with_nanos(at, 0); }

std::string java_nano_time(TimeMs at, std::string_view salt) {
  return time_with_nanos(at, mix(hash_string(salt) ^ static_cast<std::uint64_t>(at)) % 1'000'000);
}

}  // namespace tidemark::sim
