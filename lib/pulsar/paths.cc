#include "pulsar/paths.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "base/syntax.h"
#include "base/text.h"
#include "base/tokens.h"
#include "base/url.h"
#include "model/names.h"

namespace tidemark::pulsar {
namespace {

constexpr std::string_view kAdminV2Prefix = "/admin/v2";
constexpr std::string_view kFunctionsPathPrefix = "/admin/v3/functions/";
constexpr std::string_view kSinksPrefix = "/admin/v3/sinks/";
constexpr std::string_view kBacklogAgeParameter = "getEarliestTimeInBacklog=true";
constexpr std::string_view kLedgerListPath = "/api/v1/ledger/list";
constexpr std::string_view kListBookiesPath = "/api/v1/bookie/list_bookies";
// Prefix of the V1 admin API, which serves tenant/cluster/namespace names up to Pulsar 4.0.
constexpr std::string_view kAdminV1Prefix = "/admin";

// Percent-encodes one path segment. "." and ".." are encoded too, so that path normalization does not remove them.
std::string encode(std::string_view text) {
  if (text == ".") return "%2E";
  return text == ".." ? "%2E%2E" : urls::percent_encode(text);
}

// Encodes the local name of a scalable topic for a URL path. Characters that are legal in a path stay unencoded,
// because Pulsar 5.0 looks up the topic without decoding its name.
std::string encode_scalable(std::string_view local) {
  if (local == "." || local == "..") return encode(local);
  std::string text;
  for (const char c : local)
    text += std::string_view(":@!$&'()*+,=").find(c) != std::string_view::npos ? std::string(1, c)
                                                                               : urls::percent_encode({&c, 1});
  return text;
}

// Builds "/admin/v2/<kind>/<tenant>/<namespace>", or the V1 path for a three-part namespace.
std::string namespace_path(std::string_view kind, std::string_view ns) {
  const auto slashes = std::ranges::count(ns, '/');
  std::string path(slashes > 1 ? kAdminV1Prefix : kAdminV2Prefix);
  path.append("/").append(kind);
  for (int i = 0; i <= slashes; ++i) path.append("/").append(encode(take_until(ns, '/')));
  return path;
}

std::string topic_path_under_api(std::string_view topic, std::string_view kind, std::string_view resource) {
  const auto name = model::parse_topic(topic);
  if (!name) return {};
  std::string path(kAdminV2Prefix);
  path.append("/").append(kind);
  // The V2 API also serves V1 topics if everything after the second slash is encoded as one segment.
  const auto rest = topic.substr(topic.find("://") + 3 + name->tenant.size() + 1);
  const auto slash = rest.find('/');
  for (const auto part : {name->tenant, rest.substr(0, slash)}) path.append("/").append(encode(part));
  path.append("/").append((kind == "scalable" ? encode_scalable : encode)(rest.substr(slash + 1)));
  return resource.empty() ? path : path.append("/").append(resource);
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
    {Endpoint::kTopicExpiration, "topic_expiration", {}, "subscriptionExpirationTime"},
    {Endpoint::kTopicInactivity, "topic_inactivity", {}, "inactiveTopicPolicies"},
    {Endpoint::kTopicPersistence, "topic_persistence", {}, "persistence"},
    {Endpoint::kTopicQuotas, "topic_quotas", {}, "backlogQuotaMap"},
    {Endpoint::kTopicCompaction, "topic_compaction", {}, "compactionThreshold"},
    {Endpoint::kBookies, "bookies", "/admin/v2/bookies/all"},
    {Endpoint::kBookieMetrics, "bookie_metrics", "/metrics"},
    {Endpoint::kBookieConfiguration, "bookie_configuration", "/api/v1/config/server_config"},
    {Endpoint::kBookieInfo, "bookie_info", "/api/v1/bookie/info"},
    {Endpoint::kBookieCompactionSuspension, "bookie_suspension", "/api/v1/bookie/gc/suspend_compaction"},
    {Endpoint::kBookieGcDetails, "bookie_collectors", "/api/v1/bookie/gc_details"},
    {Endpoint::kLedgerList, "ledger_list"},
    {Endpoint::kRegisteredBookies, "bookies_registered"},
    {Endpoint::kOther, "other"},
});
static_assert(kEndpoints.size() == static_cast<std::size_t>(Endpoint::kOther) + 1);

const EndpointNames& find_endpoint_names(Endpoint endpoint) {
  return *std::ranges::find(kEndpoints, endpoint, &EndpointNames::endpoint);
}

// Each of the following functions builds a route from the URL-encoded names in a path, or returns Route{} if they are
// invalid.

Route route_without_names(Endpoint endpoint, std::string_view /*names*/) { return {endpoint}; }

Route tenant_route(Endpoint endpoint, std::string_view tenant) { return {endpoint, urls::form_decode(tenant)}; }

Route namespace_route(Endpoint endpoint, std::string_view ns) {
  return {endpoint, urls::form_decode(ns.substr(0, ns.find('/'))), urls::form_decode(ns)};
}

Route schema_route(Endpoint endpoint, std::string_view topic) {
  auto route = namespace_route(endpoint, topic.substr(0, topic.rfind('/')));
  route.topic = "persistent://" + urls::form_decode(topic);
  return route;
}

// Builds a route from `names` of the form "<domain>/<topic>/<resource>". The resource, such as "stats", determines the
// endpoint.
Route topic_resource_route(Endpoint /*endpoint*/, std::string_view names) {
  const std::string domain(take_until(names, '/'));
  const auto slash = names.rfind('/');
  const auto found = std::ranges::find(kEndpoints, names.substr(slash + 1), &EndpointNames::topic_resource);
  if (found == kEndpoints.end()) return {};
  return topic_route(found->endpoint, domain + "://" + urls::form_decode(names.substr(0, slash)));
}

Route scalable_topic_route(Endpoint endpoint, std::string_view topic) {
  const auto local = topic.rfind('/') + 1;
  return topic_route(endpoint, std::string(model::kScalablePrefix) + urls::form_decode(topic.substr(0, local)) +
                                   urls::percent_decode(topic.substr(local)));
}

// Builds the route of a scalable topic's segment from `names` of the form "<topic>/segments/<ID>".
Route segment_route(Endpoint endpoint, std::string_view names) {
  auto route = scalable_topic_route(endpoint, names.substr(0, names.rfind("/segments/")));
  const auto segment = parse_number<std::int64_t>(names.substr(names.rfind('/') + 1));
  if (!segment || route.topic.empty()) return {};
  route.segment = *segment;
  return route;
}

// Compiles an RE2 expression in which NAME stands for one path segment.
Syntax compile_path_pattern(const std::string& expression) {
  return Syntax(boost::replace_all_copy(expression, "NAME", "[^/]*"));
}

struct PathPattern {
  Syntax syntax;  // matches the path; its first group captures the tenant, namespace or topic for `route`
  Endpoint endpoint;
  Route (*route)(Endpoint endpoint, std::string_view names) = route_without_names;
};

// Returns the patterns for request paths that have no fixed_path in kEndpoints. parse_path() uses the first match.
const std::vector<PathPattern>& path_patterns() {
  static const std::vector<PathPattern> patterns{
      {compile_path_pattern("/admin/v2/((?:non-)?persistent/NAME/NAME/.*/[^/]+)"), Endpoint::kOther,
       topic_resource_route},
      {compile_path_pattern("/admin/v2/persistent/(NAME/NAME)"), Endpoint::kTopics, namespace_route},
      {compile_path_pattern("/admin/v2/persistent/(NAME/NAME)/partitioned"), Endpoint::kPartitionedTopics,
       namespace_route},
      {compile_path_pattern("/admin/v2/namespaces/(NAME)"), Endpoint::kNamespaces, tenant_route},
      {compile_path_pattern("/admin/v2/namespaces/(NAME/NAME)"), Endpoint::kPolicies, namespace_route},
      {compile_path_pattern("/admin/v2/scalable/(NAME/NAME)"), Endpoint::kScalableTopics, namespace_route},
      {compile_path_pattern("/admin/v2/scalable/(NAME/NAME/NAME)"), Endpoint::kSegmentLayout, scalable_topic_route},
      {compile_path_pattern("/admin/v2/scalable/(NAME/NAME/NAME/segments/NAME)/stats"), Endpoint::kSegmentStats,
       segment_route},
      {compile_path_pattern("/admin/v2/schemas/(NAME/NAME/NAME)/metadata"), Endpoint::kSchemaMetadata, schema_route},
      // These paths under /brokers are separate endpoints, not cluster names.
      {compile_path_pattern("/admin/v2/brokers/(health|ready|leaderBroker|backlog-quota-check)"), Endpoint::kOther},
      {compile_path_pattern("/admin/v2/brokers/(configuration|internal-configuration)"), Endpoint::kOther},
      {compile_path_pattern("/admin/v2/brokers(/NAME)?"), Endpoint::kBrokers},
      {compile_path_pattern("/admin/v3/(?:functions|sinks|sources)/(NAME/NAME)"), Endpoint::kFunctions,
       namespace_route},
      // Paths of the V1 admin API, whose namespaces have the form tenant/cluster/namespace.
      {compile_path_pattern("/admin/((?:non-)?persistent/NAME/NAME/NAME/.*/[^/]+)"), Endpoint::kOther,
       topic_resource_route},
      {compile_path_pattern("/admin/persistent/(NAME/NAME/NAME)"), Endpoint::kTopics, namespace_route},
      {compile_path_pattern("/admin/persistent/(NAME/NAME/NAME)/partitioned"), Endpoint::kPartitionedTopics,
       namespace_route},
      {compile_path_pattern("/admin/namespaces/(NAME/NAME/NAME)"), Endpoint::kPolicies, namespace_route},
      // Paths of the bookie HTTP API.
      {compile_path_pattern("/metrics/"), Endpoint::kBookieMetrics},
      {compile_path_pattern(std::string(kLedgerListPath)), Endpoint::kLedgerList},
      {compile_path_pattern(std::string(kListBookiesPath)), Endpoint::kRegisteredBookies},
  };
  return patterns;
}

}  // namespace

const char* name_of(Endpoint endpoint) { return find_endpoint_names(endpoint).name; }

Route topic_route(Endpoint endpoint, std::string_view topic) {
  const auto name = model::parse_topic(topic);
  return name ? Route{endpoint, std::string(name->tenant), std::string(name->ns), std::string(topic)} : Route{};
}

Route parse_path(std::string_view path) {
  path = path.substr(0, path.find_first_of("?#"));
  const auto fixed = std::ranges::find(kEndpoints, path, &EndpointNames::fixed_path);
  if (!path.empty() && fixed != kEndpoints.end()) return {fixed->endpoint};
  for (const auto& [syntax, endpoint, route] : path_patterns()) {
    if (syntax.matches(path)) return route(endpoint, syntax.capture(path));
  }
  return {};
}

std::string fixed_path(Endpoint endpoint) { return std::string(find_endpoint_names(endpoint).fixed_path); }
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
std::string stats_with_backlog_age_path(std::string_view topic) {
  return topic_path(topic, Endpoint::kStats).append("?").append(kBacklogAgeParameter);
}
bool requests_backlog_age(std::string_view path) { return path.find(kBacklogAgeParameter) != std::string_view::npos; }
std::string internal_stats_path(std::string_view topic) { return topic_path(topic, Endpoint::kInternalStats); }
std::string internal_info_path(std::string_view topic) { return topic_path(topic, Endpoint::kInternalInfo); }
std::string partitions_path(std::string_view topic) { return topic_path(topic, Endpoint::kPartitions); }
PolicyQuery parse_policy_query(std::string_view path) {
  if (path.find("isGlobal=true") != std::string_view::npos) return PolicyQuery::kGlobal;
  return path.find("applied=true") != std::string_view::npos ? PolicyQuery::kApplied : PolicyQuery::kLocal;
}
std::string topic_path(std::string_view topic, Endpoint endpoint, PolicyQuery query) {
  if (endpoint == Endpoint::kSchemaMetadata) return schema_metadata_path(topic);
  auto path = topic_resource_path(topic, find_endpoint_names(endpoint).topic_resource);
  switch (query) {
    case PolicyQuery::kApplied:
      return path + "?applied=true";
    case PolicyQuery::kGlobal:
      return path + "?isGlobal=true";
    case PolicyQuery::kLocal:
      break;
  }
  return path;
}
std::string functions_path(std::string_view ns, bool sinks) {
  const auto slash = ns.find('/');
  return std::string(sinks ? kSinksPrefix : kFunctionsPathPrefix) + encode(ns.substr(0, slash)) + "/" +
         encode(ns.substr(slash + 1));
}
std::string sources_path(std::string_view ns) {
  return "/admin/v3/sources/" + functions_path(ns, /*sinks=*/true).substr(kSinksPrefix.size());
}
std::string schema_metadata_path(std::string_view topic) { return topic_path_under_api(topic, "schemas", "metadata"); }
std::string topic_resource_path(std::string_view topic, std::string_view resource) {
  if (model::is_scalable(topic)) return topic_path_under_api(topic, "scalable", resource);
  return topic_path_under_api(topic, topic.starts_with("non-") ? "non-persistent" : "persistent", resource);
}
std::string ledger_list_path() { return fmt::format("{}?print_metadata=true&decode_meta=true", kLedgerListPath); }
std::string ledger_list_path(int page) { return ledger_list_path() + "&page=" + std::to_string(page); }
std::optional<int> parse_ledger_page_number(std::string_view path) {
  static const Syntax with_page(R"(.*?[?&]page=(-?\d+).*)");
  return parse_number<int>(with_page.capture(path));
}
std::string bookies_registered_path(bool read_only) {
  return fmt::format("{}?type={}", kListBookiesPath, read_only ? "ro" : "rw");
}
bool requests_read_only_bookies(std::string_view registered_path) { return registered_path.ends_with("?type=ro"); }

}  // namespace tidemark::pulsar
