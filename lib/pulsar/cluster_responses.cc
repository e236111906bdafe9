#include "pulsar/cluster_responses.h"

#include <fmt/format.h>
#include <xxhash.h>

#include <algorithm>
#include <optional>
#include <string>

#include "base/json/sax_reader.h"
#include "base/json/shape.h"
#include "base/syntax.h"
#include "base/text.h"
#include "base/tokens.h"
#include "model/notices.h"
#include "model/properties.h"
#include "pulsar/response_shapes.h"

namespace tidemark::pulsar {
namespace {

using formats::Scalar;
using formats::Shape;

const Shape<model::Retention>& retention_shape() {
  using R = model::Retention;
  static const auto shape =
      Shape<R>().value<&R::minutes>("retentionTimeInMinutes").value<&R::megabytes>("retentionSizeInMB");
  return shape;
}

struct QuotaFields {
  std::optional<std::int64_t> bytes;
  std::optional<std::int64_t> bytes_before_2_9;  // backlog quota size, named `limit` before Pulsar 2.9
  std::optional<std::int64_t> seconds;
  std::string policy;
};

constexpr std::string_view kEvictionPolicyName = "consumer_backlog_eviction";
constexpr std::string_view kExceptionPolicyName = "producer_exception";

struct QuotaMap {
  std::optional<QuotaFields> by_size;
  std::optional<QuotaFields> by_age;
};

const Shape<QuotaMap>& quota_shape() {
  using Q = QuotaFields;
  static const auto row = Shape<Q>()
                              .value<&Q::bytes>("limitSize")
                              .value<&Q::bytes_before_2_9>("limit")
                              .value<&Q::seconds>("limitTime")
                              .value<&Q::policy>("policy");
  static const auto shape = Shape<QuotaMap>()
                                .object<&QuotaMap::by_size>("destination_storage", row)
                                .object<&QuotaMap::by_age>("message_age", row);
  return shape;
}

// These return a backlog quota's limit, or nullopt if it is unlimited.
std::optional<std::int64_t> size_limit(std::optional<std::int64_t> bytes) {
  return bytes >= model::BacklogQuota::kMinBytes ? bytes : std::nullopt;
}
std::optional<std::int64_t> age_limit(std::optional<std::int64_t> seconds) {
  return seconds >= model::BacklogQuota::kMinSeconds ? seconds : std::nullopt;
}

std::optional<model::BacklogQuota> to_backlog_quota(const QuotaMap& read) {
  if (!read.by_size && !read.by_age) return std::nullopt;
  model::BacklogQuota quota;
  quota.size_configured = read.by_size.has_value();
  quota.age_configured = read.by_age.has_value();
  if (read.by_size) {
    quota.bytes = size_limit(read.by_size->bytes ? read.by_size->bytes : read.by_size->bytes_before_2_9);
    quota.evicts_by_size = read.by_size->policy == kEvictionPolicyName;
    quota.rejects_by_size = read.by_size->policy == kExceptionPolicyName;
  }
  if (read.by_age) {
    quota.seconds = age_limit(read.by_age->seconds);
    quota.evicts_by_age = read.by_age->policy == kEvictionPolicyName;
    quota.rejects_by_age = read.by_age->policy == kExceptionPolicyName;
  }
  return quota;
}

struct Policies : model::NamespaceView {
  QuotaMap quotas;
};

constexpr std::string_view kDeleteWhenCaughtUpMode = "delete_when_subscriptions_caught_up";

void set_delete_mode(model::InactiveTopicPolicy& self, const Scalar& value) {
  self.when_caught_up = value.as_text() == kDeleteWhenCaughtUpMode;
}

const Shape<model::InactiveTopicPolicy>& inactive_topic_shape() {
  using P = model::InactiveTopicPolicy;
  static const auto shape =
      Shape<P>().value<&P::deletes>("deleteWhileInactive").set<set_delete_mode>("inactiveTopicDeleteMode");
  return shape;
}

struct RuntimeConfiguration : model::BrokerDefaults {
  std::optional<std::int64_t> retention_minutes;
  std::optional<std::int64_t> retention_megabytes;
  std::optional<std::int64_t> quota_bytes;
  std::optional<double> quota_gigabytes;
  std::optional<std::int64_t> quota_seconds;
  std::string quota_policy;
  std::string precise_quota_check;
  std::string deduplication_enabled;
  std::string topic_policies_enabled;
  std::string system_topic_enabled;
  std::string deletes_inactive;
  std::string delete_mode;
  std::string zookeeper_servers;
};

// Builds the default backlog quota. As in the broker, a limit in gigabytes overrides a limit in bytes, and one policy
// applies to both the size and the age limit.
std::optional<model::BacklogQuota> to_backlog_quota(const RuntimeConfiguration& read) {
  if (!read.quota_bytes && !read.quota_gigabytes && !read.quota_seconds) return std::nullopt;
  model::BacklogQuota quota;
  quota.size_configured = quota.age_configured = true;
  quota.bytes = size_limit(read.quota_bytes);
  if (const auto bytes = read.quota_gigabytes.value_or(-1) * (1LL << 30); bytes > 0) {
    quota.bytes = static_cast<std::int64_t>(std::min(bytes, static_cast<double>(Scalar::kMaxInteger)));
  }
  quota.seconds = age_limit(read.quota_seconds);
  quota.evicts_by_size = quota.evicts_by_age = read.quota_policy == kEvictionPolicyName;
  quota.rejects_by_size = quota.rejects_by_age = read.quota_policy == kExceptionPolicyName;
  return quota;
}

// The runtime configuration encodes numbers as strings.
template <auto Member>
void set_number(RuntimeConfiguration& self, const Scalar& value) {
  self.*Member = value.as_integer();
  const auto number = parse_number<std::int64_t>(value.as_text().value_or(""));
  if (number) self.*Member = Scalar{.kind = Scalar::Kind::kInteger, .integer = *number}.as_integer();
}

// backlogQuotaDefaultLimitGB is an integer before Pulsar 2.9 and can be fractional in later versions.
void set_quota_gigabytes(RuntimeConfiguration& self, const Scalar& value) {
  if (const auto number = parse_number<double>(value.as_text().value_or(""))) self.quota_gigabytes = number;
}

void set_replicator_prefix(RuntimeConfiguration& self, const Scalar& value) {
  const auto prefix = value.as_text().value_or("");
  if (!prefix.empty()) self.cursor_names.replicator_prefix = prefix;
}

void set_system_cursors(RuntimeConfiguration& self, const Scalar& value) {
  self.cursor_names.system = model::parse_java_set(value.as_text().value_or(""));
}

void set_running_standalone(RuntimeConfiguration& self, const Scalar& value) {
  self.is_running_standalone = value.as_text() == "true";
}

constexpr std::string_view kLocalMetadataStore = "rocksdb:";

// Returns all that Tidemark needs to know of a metadata store's URL, which can contain a password.
std::string_view metadata_store_kind(std::string_view url) {
  if (url.empty()) return {};
  return url.starts_with(kLocalMetadataStore) ? kLocalMetadataStore : "remote:";
}

// The hash leaves out the credentials, so that it cannot help to guess a password. State files hold it, so never change
// it.
std::string metadata_store_id(std::string_view url) {
  if (url.starts_with("zk:")) url.remove_prefix(3);
  url = url.substr(0, url.find_first_of("?;"));
  url.remove_prefix(url.rfind('@') + 1);
  return url.empty() ? "" : fmt::format("{:016x}", XXH3_64bits(url.data(), url.size()));
}

void set_metadata_store(RuntimeConfiguration& self, const Scalar& value) {
  const std::string_view url = value.as_text().value_or("");
  if (!url.empty()) self.has_local_metadata_store = metadata_store_kind(url) == kLocalMetadataStore;
  self.metadata_store_id = metadata_store_id(url);
}

const Shape<RuntimeConfiguration>& configuration_shape() {
  using C = RuntimeConfiguration;
  static const auto shape =
      Shape<C>()
          .value<&C::cluster>("clusterName")
          .set<set_running_standalone>("isRunningStandalone")
          .set<set_metadata_store>("metadataStoreUrl")
          .confidential(metadata_store_kind)
          .value<&C::zookeeper_servers>("zookeeperServers")
          .confidential()
          .set<set_number<&C::retention_minutes>>("defaultRetentionTimeInMinutes")
          .set<set_number<&C::retention_megabytes>>("defaultRetentionSizeInMB")
          .set<set_number<&C::ttl_seconds>>("ttlDurationDefaultInSeconds")
          .set<set_number<&C::expiration_minutes>>("subscriptionExpirationTimeMinutes")
          .set<set_number<&C::subscription_expiration_check_minutes>>("subscriptionExpiryCheckIntervalInMinutes")
          .set<set_number<&C::message_expiry_check_minutes>>("messageExpiryCheckIntervalInMinutes")
          .set<set_number<&C::stats_period_seconds>>("statsUpdateFrequencyInSecs")
          .set<set_number<&C::compaction_threshold_bytes>>("brokerServiceCompactionThresholdInBytes")
          .set<set_number<&C::dedup_interval_entries>>("brokerDeduplicationEntriesInterval")
          .set<set_number<&C::fixed_delay_lookahead>>("delayedDeliveryFixedDelayDetectionLookahead")
          .value<&C::deduplication_enabled>("brokerDeduplicationEnabled")
          .value<&C::topic_policies_enabled>("topicLevelPoliciesEnabled")
          .value<&C::system_topic_enabled>("systemTopicEnabled")
          .set<set_number<&C::quota_bytes>>("backlogQuotaDefaultLimitBytes")
          .set<set_quota_gigabytes>("backlogQuotaDefaultLimitGB")
          .set<set_number<&C::quota_seconds>>("backlogQuotaDefaultLimitSecond")
          .value<&C::quota_policy>("backlogQuotaDefaultRetentionPolicy")
          .value<&C::precise_quota_check>("preciseTimeBasedBacklogQuotaCheck")
          .set<set_number<&C::ensemble>>("managedLedgerDefaultEnsembleSize")
          .set<set_number<&C::write_quorum>>("managedLedgerDefaultWriteQuorum")
          .set<set_number<&C::retention_check_seconds>>("retentionCheckIntervalInSeconds")
          .set<set_number<&C::min_rollover_minutes>>("managedLedgerMinLedgerRolloverTimeMinutes")
          .set<set_number<&C::max_rollover_minutes>>("managedLedgerMaxLedgerRolloverTimeMinutes")
          .set<set_number<&C::max_ledger_entries>>("managedLedgerMaxEntriesPerLedger")
          .set<set_number<&C::max_ledger_megabytes>>("managedLedgerMaxSizePerLedgerMbytes")
          .value<&C::deletes_inactive>("brokerDeleteInactiveTopicsEnabled")
          .value<&C::delete_mode>("brokerDeleteInactiveTopicsMode")
          .set<set_replicator_prefix>("replicatorPrefix")
          .set<set_system_cursors>("additionalSystemCursorNames");
  return shape;
}

struct Bookie {
  std::string id;
};

struct Bookies {
  std::vector<Bookie> list;
};

struct ListenerSettings {
  std::string advertised;  // "NAME:URL,NAME:URL"
};

struct PortSettings {
  std::string plain;
  std::string tls;
};

// Brokers print a port as a Java Optional: "Optional[8443]" or "Optional.empty".
std::uint16_t parse_optional_port(std::string_view text) {
  static const Syntax port(R"((?:Optional\[)?(\d+).*)");
  return parse_number<std::uint16_t>(port.capture(text)).value_or(0);
}

struct SchemaEntry {
  std::optional<std::int64_t> ledger;
};

struct Schema {
  SchemaEntry info;
  std::vector<SchemaEntry> index;
};

bool is_used_namespace_property(std::string_view key) {
  return key == model::kOwnerProperty || model::is_keep_key(key) || model::is_notice_key(key);
}

const formats::Shape<Policies>& policies_shape() {
  using P = Policies;
  using D = model::DispatchRate;
  static const auto rate = Shape<D>()
                               .value<&D::messages>("dispatchThrottlingRateInMsg")
                               .value<&D::bytes>("dispatchThrottlingRateInByte")
                               .value<&D::period_seconds>("ratePeriodInSecond")
                               .value<&D::is_relative>("relativeToPublishRate");
  static const auto persistence =
      Shape<P>().value<&P::ensemble>("bookkeeperEnsemble").value<&P::write_quorum>("bookkeeperWriteQuorum");
  static const auto shape =
      Shape<P>()
          .value<&P::deleted>("deleted")
          .object<&P::retention>("retention_policies", retention_shape())
          .value<&P::ttl_seconds>("message_ttl_in_seconds")
          .value<&P::expiration_minutes>("subscription_expiration_time_minutes")
          .value<&P::compaction_threshold_bytes>("compaction_threshold")
          .object<&P::quotas>("backlog_quota_map", quota_shape())
          .flattened_object("persistence", persistence)
          .map_as_list<&P::topic_dispatch_rates, &D::cluster>("topicDispatchRate", rate)
          .map_as_list<&P::subscription_dispatch_rates, &D::cluster>("subscriptionDispatchRate", rate)
          .object<&P::inactive_topics>("inactive_topic_policies", inactive_topic_shape())
          .string_array<&P::replication_clusters>("replication_clusters")
          .filtered_string_map<&P::properties, is_used_namespace_property>("properties");
  return shape;
}

const formats::Shape<model::TopicPolicies>& persistence_shape() {
  using P = model::TopicPolicies;
  static const auto shape = Shape<P>().value<&P::write_quorum>("bookkeeperWriteQuorum");
  return shape;
}

const formats::Shape<PartitionedMetadata>& partitions_shape() {
  using M = PartitionedMetadata;
  static const auto properties = Shape<M>().value<&M::shadow_source>("PULSAR.SHADOW_SOURCE");
  static const auto shape = Shape<M>().value<&M::partitions>("partitions").flattened_object("properties", properties);
  return shape;
}

const formats::Shape<Bookies>& bookies_shape() {
  static const auto entry = Shape<Bookie>().value<&Bookie::id>("bookieId");
  static const auto shape = Shape<Bookies>().list<&Bookies::list>("bookies", entry);
  return shape;
}

const formats::Shape<PortSettings>& web_ports_shape() {
  static const auto shape = Shape<PortSettings>()
                                .value<&PortSettings::plain>("webServicePort")
                                .value<&PortSettings::tls>("webServicePortTls");
  return shape;
}

const formats::Shape<Schema>& schema_shape() {
  static const auto entry = Shape<SchemaEntry>().value<&SchemaEntry::ledger>("ledgerId");
  static const auto shape = Shape<Schema>().object<&Schema::info>("info", entry).list<&Schema::index>("index", entry);
  return shape;
}

}  // namespace

std::string decode_version(std::string_view body) {
  body = trimmed(body);
  const bool is_quoted = body.size() >= 2 && body.starts_with('"') && body.ends_with('"');
  if (!is_quoted) return std::string(body);
  body = body.substr(1, body.size() - 2);
  const auto plain = formats::unescape_json(body);
  return plain ? *plain : std::string(body);
}

bool is_version(std::string_view text) {
  static const Syntax version("[0-9][[:alnum:]._+-]{0,63}");
  return version.matches(text);
}

Result<model::NamespaceView> decode_policies(std::string_view body) {
  Policies read;
  if (auto done = read_shape("policies", body, policies_shape(), read); done.has_error()) return done.error();
  read.quota = to_backlog_quota(read.quotas);
  const auto is_keep = [](const auto& property) { return model::is_keep_key(property.first); };
  if (std::ranges::any_of(read.properties, is_keep)) read.keeps = model::Keeps(read.properties);
  std::erase_if(read.properties, is_keep);
  read.policies_known = true;
  return model::NamespaceView(std::move(read));
}

Result<void> decode_topic_policy(Endpoint endpoint, std::string_view body, model::TopicPolicies& policies) {
  const bool none = body.empty() || body == "null";
  const auto number = [&](std::optional<std::int64_t>& field) -> Result<void> {
    field.reset();
    if (none) return {};
    const auto value = parse_number<std::int64_t>(body);
    if (!value) return Error{Errc::kMalformed, std::string(name_of(endpoint)) + ": expected an integer"};
    field = Scalar{.kind = Scalar::Kind::kInteger, .integer = *value}.as_integer();
    return {};
  };
  const auto object = [&](auto& field, const auto& shape) {
    field.reset();
    return none ? Result<void>{} : read_shape(name_of(endpoint), body, shape, field.emplace());
  };
  if (endpoint == Endpoint::kTopicTtl) return number(policies.ttl_seconds);
  if (endpoint == Endpoint::kTopicExpiration) return number(policies.expiration_minutes);
  if (endpoint == Endpoint::kTopicCompaction) return number(policies.compaction_threshold_bytes);
  if (endpoint == Endpoint::kTopicRetention) return object(policies.retention, retention_shape());
  if (endpoint == Endpoint::kTopicInactivity) return object(policies.inactive_topics, inactive_topic_shape());
  if (endpoint == Endpoint::kTopicPersistence) {
    policies.write_quorum.reset();
    return none ? Result<void>{} : read_shape(name_of(endpoint), body, persistence_shape(), policies);
  }
  policies.quota.reset();
  std::optional<QuotaMap> quotas;
  auto done = object(quotas, quota_shape());
  if (done) policies.quota = to_backlog_quota(quotas.value_or(QuotaMap{}));
  return done;
}

Result<model::BrokerDefaults> decode_runtime_configuration(std::string_view body) {
  RuntimeConfiguration read;
  if (auto done = read_shape("runtime configuration", body, configuration_shape(), read); done.has_error()) {
    return done.error();
  }
  if (read.deletes_inactive == "true" || read.deletes_inactive == "false")
    read.inactive_topics = {read.deletes_inactive == "true", read.delete_mode == kDeleteWhenCaughtUpMode};
  read.quota = to_backlog_quota(read);
  if (read.metadata_store_id.empty()) read.metadata_store_id = metadata_store_id(read.zookeeper_servers);
  if (!read.precise_quota_check.empty()) read.precise_age_quota = read.precise_quota_check == "true";
  if (!read.deduplication_enabled.empty()) read.deduplicates = read.deduplication_enabled == "true";
  if (!read.topic_policies_enabled.empty())
    read.has_topic_policies = read.topic_policies_enabled == "true" && read.system_topic_enabled != "false";
  if (read.retention_minutes || read.retention_megabytes) {
    read.retention = model::Retention{read.retention_minutes.value_or(0), read.retention_megabytes.value_or(0)};
  }
  return model::BrokerDefaults(std::move(read));
}

Result<PartitionedMetadata> decode_partitions(std::string_view body) {
  constexpr int kMaxPartitions = 1'000'000;
  PartitionedMetadata metadata;
  if (auto done = read_shape("partitions", body, partitions_shape(), metadata); done.has_error()) return done.error();
  if (metadata.partitions < 0 || metadata.partitions > kMaxPartitions) {
    return Error{Errc::kMalformed, "partitions: the partition count is missing or out of range"};
  }
  return metadata;
}

Result<std::vector<std::string>> decode_bookies(std::string_view body) {
  Bookies read;
  if (auto done = read_shape("bookies", body, bookies_shape(), read); done.has_error()) return done.error();
  std::vector<std::string> names;
  for (auto& bookie : read.list) {
    if (!bookie.id.empty()) names.push_back(std::move(bookie.id));
  }
  return names;
}

Result<WebPorts> decode_web_ports(std::string_view body) {
  PortSettings settings;
  if (auto result = read_shape("runtime configuration", body, web_ports_shape(), settings); !result)
    return result.error();
  return WebPorts{parse_optional_port(settings.plain), parse_optional_port(settings.tls)};
}

Result<std::vector<urls::Origin>> decode_web_listeners(std::string_view body) {
  static const auto shape = Shape<ListenerSettings>().value<&ListenerSettings::advertised>("advertisedListeners");
  ListenerSettings settings;
  if (auto result = read_shape("runtime configuration", body, shape, settings); !result) return result.error();
  std::vector<urls::Origin> listeners;
  for (std::string_view rest = settings.advertised; !rest.empty();) {
    std::string_view entry = take_until(rest, ',');
    take_until(entry, ':');
    if (const auto url = urls::parse_url(trimmed(entry))) listeners.push_back(url->origin);
  }
  return listeners;
}

Result<std::vector<std::int64_t>> decode_schema_metadata(std::string_view body) {
  if (body.empty()) return std::vector<std::int64_t>{};
  Schema schema;
  if (auto done = read_shape("schema metadata", body, schema_shape(), schema); done.has_error()) return done.error();
  std::vector<std::int64_t> ledgers;
  schema.index.push_back(schema.info);
  for (const auto& version : schema.index) {
    if (version.ledger) ledgers.push_back(*version.ledger);
  }
  return ledgers;
}

const formats::ShapeTable& shapes::partitions() { return partitions_shape(); }
const formats::ShapeTable& shapes::schema_metadata() { return schema_shape(); }
const formats::ShapeTable& shapes::namespace_policies() { return policies_shape(); }
const formats::ShapeTable& shapes::retention() { return retention_shape(); }
const formats::ShapeTable& shapes::inactive_topic_policy() { return inactive_topic_shape(); }
const formats::ShapeTable& shapes::topic_persistence() { return persistence_shape(); }
const formats::ShapeTable& shapes::backlog_quotas() { return quota_shape(); }
const formats::ShapeTable& shapes::runtime_configuration() { return configuration_shape(); }
const formats::ShapeTable& shapes::web_ports() { return web_ports_shape(); }
const formats::ShapeTable& shapes::bookies() { return bookies_shape(); }

}  // namespace tidemark::pulsar
