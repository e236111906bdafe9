#include "pulsar/paths.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "base/syntax.h"
#include "base/text.h"
#include "base/url.h"
#include "model/names.h"

namespace tidemark::pulsar {
namespace {

constexpr std::string_view kV2 = "/admin/v2";
constexpr std::string_view kFunctions = "/admin/v3/functions/";
constexpr std::string_view kSinks = "/admin/v3/sinks/";
constexpr std::string_view kEarliest = "getEarliestTimeInBacklog=true";
constexpr std::string_view kLedgerList = "/api/v1/ledger/list";
constexpr std::string_view kRegistered = "/api/v1/bookie/list_bookies";
// Prefix of the V1 admin API, which serves tenant/cluster/namespace names up to Pulsar 4.0.
constexpr std::string_view kV1 = "/admin";

// Percent-encodes one path segment. "." and ".." are encoded too, so that path normalization does not remove them.
std::string encode(std::string_view text) {
  if (text == ".") return "%2E";
  return text == ".." ? "%2E%2E" : urls::percent_encode(text);
}

// Pulsar 5.0 looks up a scalable topic without decoding its name, so this leaves every character that a path allows.
std::string encode_scalable(std::string_view local) {
  if (local == "." || local == "..") return encode(local);
  std::string text;
  for (const char c : local)
    text += std::string_view(":@!$&'()*+,=").find(c) != std::string_view::npos ? std::string(1, c)
                                                                               : urls::percent_encode({&c, 1});
  return text;
}

std::vector<std::string_view> split(std::string_view text) {
  std::vector<std::string_view> parts;
  while (true) {
    const auto slash = text.find('/');
    parts.push_back(text.substr(0, slash));
    if (slash == std::string_view::npos) return parts;
    text.remove_prefix(slash + 1);
  }
}

// Builds "/admin/v2/<kind>/<tenant>/<namespace>", or the V1 path for a three-part namespace.
std::string namespace_path(std::string_view kind, std::string_view ns) {
  const auto parts = split(ns);
  std::string path(parts.size() > 2 ? kV1 : kV2);
  path.append("/").append(kind);
  for (const auto part : parts) path.append("/").append(encode(part));
  return path;
}

std::string path_under(std::string_view topic, std::string_view kind, std::string_view resource) {
  const auto name = model::parse_topic(topic);
  if (!name) return {};
  std::string path(kV2);
  path.append("/").append(kind);
  // The V2 API also serves V1 topics if everything after the second slash is encoded as one segment.
  const auto rest = topic.substr(topic.find("://") + 3 + name->tenant.size() + 1);
  const auto slash = rest.find('/');
  for (const auto part : {name->tenant, rest.substr(0, slash)}) path.append("/").append(encode(part));
  path.append("/").append((kind == "scalable" ? encode_scalable : encode)(rest.substr(slash + 1)));
  return resource.empty() ? path : path.append("/").append(resource);
}

using Parts = std::vector<std::string_view>;

// URL-decodes the path segments in [from, to) and joins them with slashes.
std::string join(const Parts& parts, std::size_t from, std::size_t to) {
  std::string out;
  for (std::size_t i = from; i < to; ++i) {
    if (i > from) out += '/';
    out += urls::form_decode(parts[i]);
  }
  return out;
}

Route in_namespace(Endpoint endpoint, const Parts& parts, std::size_t to) {
  return {endpoint, urls::form_decode(parts[1]), join(parts, 1, to)};
}

struct EndpointNames {
  Endpoint endpoint;
  const char* name;
  std::string_view fixed_path = {};
  std::string_view topic_resource = {};  // the path segment that follows the topic name
};
constexpr auto kEndpoints = std::to_array<EndpointNames>({
    {Endpoint::kClusters, "clusters", "/admin/v2/clusters"},
    {Endpoint::kBrokers, "brokers"},
    {Endpoint::kVersion, "version", "/admin/v2/brokers/version"},
    {Endpoint::kRuntimeConfiguration, "runtime_configuration", "/admin/v2/brokers/configuration/runtime"},
    {Endpoint::kTenants, "tenants", "/admin/v2/tenants"},
    {Endpoint::kNamespaces, "namespaces"},
    {Endpoint::kPolicies, "policies"},
    {Endpoint::kTopics, "topics"},
    {Endpoint::kPartitionedTopics, "partitioned_topics"},
    {Endpoint::kScalableTopics, "scalable_topics"},
    {Endpoint::kSegmentLayout, "segment_layout"},
    {Endpoint::kSegmentStats, "segment_stats"},
    {Endpoint::kBrokerStats, "broker_stats", "/admin/v2/broker-stats/topics"},
    {Endpoint::kLoadedTopics, "loaded_topics", "/admin/v2/broker-stats/bookieops"},
    {Endpoint::kStats, "stats", {}, "stats"},
    {Endpoint::kInternalStats, "internal_stats", {}, "internalStats"},
    {Endpoint::kInternalInfo, "internal_info", {}, "internal-info"},
    {Endpoint::kPartitions, "partitions", {}, "partitions"},
    {Endpoint::kSchemaMetadata, "schema_metadata"},
    {Endpoint::kFunctions, "functions"},
    {Endpoint::kTopicRetention, "topic_retention", {}, "retention"},
    {Endpoint::kTopicTtl, "topic_ttl", {}, "messageTTL"},
    {Endpoint::kTopicInactivity, "topic_inactivity", {}, "inactiveTopicPolicies"},
    {Endpoint::kTopicPersistence, "topic_persistence", {}, "persistence"},
    {Endpoint::kTopicQuotas, "topic_quotas", {}, "backlogQuotaMap"},
    {Endpoint::kTopicCompaction, "topic_compaction", {}, "compactionThreshold"},
    {Endpoint::kBookies, "bookies", "/admin/v2/bookies/all"},
    {Endpoint::kBookieMetrics, "bookie_metrics", "/metrics"},
    {Endpoint::kBookieConfiguration, "bookie_configuration", "/api/v1/config/server_config"},
    {Endpoint::kBookieInfo, "bookie_info", "/api/v1/bookie/info"},
    {Endpoint::kBookieSuspension, "bookie_suspension", "/api/v1/bookie/gc/suspend_compaction"},
    {Endpoint::kBookieCollectors, "bookie_collectors", "/api/v1/bookie/gc_details"},
    {Endpoint::kLedgerList, "ledger_list"},
    {Endpoint::kBookiesRegistered, "bookies_registered"},
    {Endpoint::kOther, "other"},
});
static_assert(kEndpoints.size() == static_cast<std::size_t>(Endpoint::kOther) + 1);

const EndpointNames& names_of(Endpoint endpoint) {
  return *std::ranges::find(kEndpoints, endpoint, &EndpointNames::endpoint);
}

// Parses topic list paths and per-topic paths. `ns_parts` is the number of namespace segments: 2, or 3 for V1.
Route parse_domain(const Parts& parts, std::size_t ns_parts) {
  const bool persistent = parts[0] == "persistent";
  const std::size_t ns_end = 1 + ns_parts;
  if (parts.size() == ns_end && persistent) return in_namespace(Endpoint::kTopics, parts, ns_end);
  if (parts.size() == ns_end + 1 && persistent && parts.back() == "partitioned") {
    return in_namespace(Endpoint::kPartitionedTopics, parts, ns_end);
  }
  if (parts.size() < ns_end + 2) return {};
  const auto found = std::ranges::find(kEndpoints, parts.back(), &EndpointNames::topic_resource);
  if (parts.back().empty() || found == kEndpoints.end()) return {};
  return topic_route(found->endpoint, std::string(parts[0]) + "://" + join(parts, 1, parts.size() - 1));
}

Route parse_brokers(const Parts& parts) {
  if (parts.size() == 1) return {Endpoint::kBrokers};
  if (parts.size() != 2) return {};
  // These paths under /brokers are separate endpoints, not cluster names.
  constexpr std::array<std::string_view, 6> kOtherEndpoints = {
      "health", "ready", "leaderBroker", "configuration", "internal-configuration", "backlog-quota-check"};
  if (std::find(kOtherEndpoints.begin(), kOtherEndpoints.end(), parts[1]) != kOtherEndpoints.end()) return {};
  return {Endpoint::kBrokers};
}

// Parses "schemas/<tenant>/<namespace>/<topic>/metadata".
Route parse_schemas(const Parts& parts) {
  if (parts.size() != 5 || parts.back() != "metadata") return {};
  auto route = in_namespace(Endpoint::kSchemaMetadata, parts, 3);
  route.topic = "persistent://" + join(parts, 1, 4);
  return route;
}

// Parses "scalable/<tenant>/<namespace>[/<topic>[/segments/<ID>/stats]]".
Route parse_scalable(const Parts& parts) {
  if (parts.size() < 3) return {};
  if (parts.size() == 3) return in_namespace(Endpoint::kScalableTopics, parts, 3);
  auto route = topic_route(Endpoint::kSegmentLayout, std::string(model::kScalablePrefix) + join(parts, 1, 3) + "/" +
                                                         urls::percent_decode(parts[3]));
  if (parts.size() == 4 || route.topic.empty()) return route;
  const bool is_stats = parts.size() == 7 && parts[4] == "segments" && parts[6] == "stats";
  const auto segment = is_stats ? parse_number<std::int64_t>(parts[5]) : std::nullopt;
  return segment ? Route{Endpoint::kSegmentStats, route.tenant, route.ns, route.topic, *segment} : Route{};
}

Route parse_v2(const Parts& parts) {
  const auto kind = parts[0];
  if (kind == "persistent" || kind == "non-persistent") return parse_domain(parts, 2);
  if (kind == "scalable") return parse_scalable(parts);
  if (kind == "brokers") return parse_brokers(parts);
  if (kind == "namespaces") {
    if (parts.size() == 2) return {Endpoint::kNamespaces, urls::form_decode(parts[1])};
    if (parts.size() == 3) return in_namespace(Endpoint::kPolicies, parts, 3);
    return {};
  }
  return kind == "schemas" ? parse_schemas(parts) : Route{};
}

Route parse_v1(const Parts& parts) {
  if (parts[0] == "persistent" || parts[0] == "non-persistent") return parse_domain(parts, 3);
  if (parts[0] == "namespaces" && parts.size() == 4) return in_namespace(Endpoint::kPolicies, parts, 4);
  return {};
}

}  // namespace

const char* name_of(Endpoint endpoint) { return names_of(endpoint).name; }

Route topic_route(Endpoint endpoint, std::string_view topic) {
  const auto name = model::parse_topic(topic);
  return name ? Route{endpoint, std::string(name->tenant), std::string(name->ns), std::string(topic)} : Route{};
}

Route parse_path(std::string_view path) {
  path = path.substr(0, path.find_first_of("?#"));
  const auto fixed = std::ranges::find(kEndpoints, path, &EndpointNames::fixed_path);
  if (!path.empty() && fixed != kEndpoints.end()) return {fixed->endpoint};
  if (path == "/metrics/") return {Endpoint::kBookieMetrics};
  if (path == kLedgerList) return {Endpoint::kLedgerList};
  if (path == kRegistered) return {Endpoint::kBookiesRegistered};
  if (path.starts_with(kFunctions) || requests_sinks(path)) {
    const auto parts = split(path.substr(std::string_view("/admin/v3/").size()));
    return parts.size() == 3 ? in_namespace(Endpoint::kFunctions, parts, 3) : Route{};
  }
  const std::string v2 = std::string(kV2) + "/";
  const std::string v1 = std::string(kV1) + "/";
  if (path.starts_with(v2)) return parse_v2(split(path.substr(v2.size())));
  if (path.starts_with(v1)) return parse_v1(split(path.substr(v1.size())));
  return {};
}

std::string fixed_path(Endpoint endpoint) { return std::string(names_of(endpoint).fixed_path); }
std::string brokers_path(std::string_view cluster) { return "/admin/v2/brokers/" + encode(cluster); }
std::string owned_namespaces_path(std::string_view cluster, std::string_view broker) {
  return brokers_path(cluster) + "/" + encode(broker) + "/ownedNamespaces";
}
std::string namespaces_path(std::string_view tenant) { return "/admin/v2/namespaces/" + encode(tenant); }
std::string policies_path(std::string_view ns) { return namespace_path("namespaces", ns); }
std::string topics_path(std::string_view ns) { return namespace_path("persistent", ns) + "?includeSystemTopic=true"; }
std::string partitioned_topics_path(std::string_view ns) {
  return namespace_path("persistent", ns) + "/partitioned?includeSystemTopic=true";
}
std::string scalable_topics_path(std::string_view ns) { return namespace_path("scalable", ns); }
std::string segment_stats_path(std::string_view topic, std::int64_t segment) {
  return topic_resource_path(topic, "segments/" + std::to_string(segment) + "/stats");
}
std::string stats_path(std::string_view topic) { return topic_path(topic, Endpoint::kStats); }
std::string stats_with_earliest_path(std::string_view topic) {
  return topic_path(topic, Endpoint::kStats).append("?").append(kEarliest);
}
bool requests_earliest_time(std::string_view path) { return path.find(kEarliest) != std::string_view::npos; }
std::string internal_stats_path(std::string_view topic) { return topic_path(topic, Endpoint::kInternalStats); }
std::string internal_info_path(std::string_view topic) { return topic_path(topic, Endpoint::kInternalInfo); }
std::string partitions_path(std::string_view topic) { return topic_path(topic, Endpoint::kPartitions); }
PolicyQuery policy_query_of(std::string_view path) {
  if (path.find("isGlobal=true") != std::string_view::npos) return PolicyQuery::kGlobal;
  return path.find("applied=true") != std::string_view::npos ? PolicyQuery::kApplied : PolicyQuery::kLocal;
}
std::string topic_path(std::string_view topic, Endpoint endpoint, PolicyQuery query) {
  constexpr std::array kQueries{"", "?applied=true", "?isGlobal=true"};
  if (endpoint == Endpoint::kSchemaMetadata) return schema_metadata_path(topic);
  return topic_resource_path(topic, names_of(endpoint).topic_resource) + kQueries.at(static_cast<std::size_t>(query));
}
std::string functions_path(std::string_view ns, bool sinks) {
  const auto slash = ns.find('/');
  return std::string(sinks ? kSinks : kFunctions) + encode(ns.substr(0, slash)) + "/" + encode(ns.substr(slash + 1));
}
bool requests_sinks(std::string_view functions_path) { return functions_path.starts_with(kSinks); }
std::string schema_metadata_path(std::string_view topic) { return path_under(topic, "schemas", "metadata"); }
std::string topic_resource_path(std::string_view topic, std::string_view resource) {
  if (model::is_scalable(topic)) return path_under(topic, "scalable", resource);
  return path_under(topic, topic.starts_with("non-") ? "non-persistent" : "persistent", resource);
}
std::string ledger_list_path() { return std::string(kLedgerList) + "?print_metadata=true&decode_meta=true"; }
std::string ledger_list_path(int page) { return ledger_list_path() + "&page=" + std::to_string(page); }
std::optional<int> page_of(std::string_view path) {
  static const Syntax with_page(R"(.*?[?&]page=(-?\d+).*)");
  return parse_number<int>(with_page.capture(path));
}
std::string bookies_registered_path(bool read_only) {
  return std::string(kRegistered) + (read_only ? "?type=ro" : "?type=rw");
}
bool requests_read_only(std::string_view registered_path) { return registered_path.ends_with("?type=ro"); }

}  // namespace tidemark::pulsar
