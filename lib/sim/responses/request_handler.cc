// Like a real broker, the router checks that the namespace exists before it looks for the topic, so the 404 response
// says which of the two is missing.
#include "sim/responses/request_handler.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <span>
#include <vector>

#include "base/json/sax_reader.h"
#include "base/lookup.h"
#include "base/url.h"
#include "sim/responses/responses.h"
#include "sim/world.h"

namespace tidemark::sim {
namespace {

std::vector<std::string> decoded_path_segments(std::string_view path) {
  std::vector<std::string> parts;
  for (const auto part : std::views::split(path, '/')) {
    if (!part.empty()) parts.push_back(urls::form_decode(std::string_view(part.begin(), part.end())));
  }
  return parts;
}

Reply json_ok_reply(std::string body) { return {200, "application/json", std::move(body)}; }
Reply json_error_reply(int status, const std::string& text) {
  return {status, "application/json", admin_error_body(text)};
}

bool has_system_topic_name(const std::string& topic) { return topic.compare(topic.rfind('/') + 1, 2, "__") == 0; }

// Routes one admin API request to its handler.
class AdminRequestRouter {
 public:
  AdminRequestRouter(World& world, std::size_t broker, const Query& query)
      : world_(world),
        broker_(broker),
        method_(query.method),
        body_(query.body),
        path_(query.path.substr(0, query.path.find('?'))),
        query_(query.path.substr(path_.size())),
        path_segments_(decoded_path_segments(path_)) {}

  Reply route() {
    const bool lists_functions = path_.starts_with("/admin/v3/functions/") || path_.starts_with("/admin/v3/sinks/");
    if (lists_functions && path_segments_.size() == 5) return json_ok_reply("[]");
    if (path_segments_.size() < 3 || path_segments_[0] != "admin" || path_segments_[1] != "v2") return not_found();
    if (method_ != "GET" && method_ != "HEAD")
      return path_segments_[2] == "namespaces" ? change_properties() : delete_subscription();
    const bool in_namespace = path_segments_[2] == "persistent" && path_segments_.size() >= 5;
    if (in_namespace && !world_.namespaces().contains(namespace_name()))
      return json_error_reply(404, "Namespace not found");
    const auto fits = [](std::string_view expected, std::string_view part) {
      return expected == "*" || expected == part;
    };
    for (const auto& [pattern, handler] : routes()) {
      if (std::ranges::equal(pattern, std::span(path_segments_).subspan(2), fits)) return (this->*handler)();
    }
    return not_found();
  }

 private:
  struct Route {
    std::vector<std::string> pattern;  // the path segments after /admin/v2; "*" matches any segment
    Reply (AdminRequestRouter::*handler)() const;
  };

  // Returns the URL patterns of the GET endpoints with their handlers. The first pattern that matches is used.
  static const std::vector<Route>& routes() {
    static const std::vector<Route> all{
        {decoded_path_segments("clusters"), &AdminRequestRouter::clusters},
        {decoded_path_segments("brokers"), &AdminRequestRouter::brokers},
        {decoded_path_segments("brokers/version"), &AdminRequestRouter::version},
        {decoded_path_segments("brokers/ready"), &AdminRequestRouter::ready},
        {decoded_path_segments("brokers/*"), &AdminRequestRouter::brokers},
        {decoded_path_segments("brokers/configuration/runtime"), &AdminRequestRouter::configuration},
        {decoded_path_segments("broker-stats/topics"), &AdminRequestRouter::broker_stats},
        {decoded_path_segments("bookies/all"), &AdminRequestRouter::bookies},
        {decoded_path_segments("tenants"), &AdminRequestRouter::tenants},
        {decoded_path_segments("namespaces/*"), &AdminRequestRouter::namespaces},
        {decoded_path_segments("namespaces/*/*"), &AdminRequestRouter::policies},
        {decoded_path_segments("persistent/*/*"), &AdminRequestRouter::topic_list},
        {decoded_path_segments("persistent/*/*/partitioned"), &AdminRequestRouter::partitioned_list},
        {decoded_path_segments("persistent/*/*/*/internal-info"), &AdminRequestRouter::internal_info},
        {decoded_path_segments("persistent/*/*/*/partitions"), &AdminRequestRouter::partitions},
        {decoded_path_segments("persistent/*/*/*/retention"), &AdminRequestRouter::topic_policy},
        {decoded_path_segments("persistent/*/*/*/messageTTL"), &AdminRequestRouter::topic_policy},
        {decoded_path_segments("persistent/*/*/*/subscriptionExpirationTime"), &AdminRequestRouter::topic_policy},
        {decoded_path_segments("persistent/*/*/*/inactiveTopicPolicies"), &AdminRequestRouter::topic_policy},
        {decoded_path_segments("persistent/*/*/*/stats"), &AdminRequestRouter::loaded_topic_endpoint},
        {decoded_path_segments("persistent/*/*/*/internalStats"), &AdminRequestRouter::loaded_topic_endpoint},
        {decoded_path_segments("persistent/*/*/*/subscriptions"), &AdminRequestRouter::loaded_topic_endpoint},
    };
    return all;
  }

  std::string namespace_name() const { return path_segments_[3] + '/' + path_segments_[4]; }
  std::string topic_name() const { return "persistent://" + namespace_name() + '/' + path_segments_[5]; }

  Reply not_found() const { return error_page(404, "Not Found", path_); }
  Reply clusters() const { return json_ok_reply(list_response({world_.settings().cluster})); }
  Reply version() const { return {200, "text/plain", world_.settings().version}; }
  Reply ready() const { return {200, "text/plain", "ok"}; }
  Reply configuration() const { return json_ok_reply(runtime_configuration_response(world_)); }
  Reply broker_stats() const { return json_ok_reply(world_.broker_stats(broker_)); }
  Reply bookies() const { return json_ok_reply(bookies_response(world_)); }
  // Simulated topics have no policies of their own, as with topicLevelPoliciesEnabled=false.
  Reply topic_policy() const { return json_error_reply(405, "Topic level policies is disabled"); }

  // Lists the running brokers. The simulator ignores the cluster name.
  Reply brokers() const {
    std::vector<std::string> up;
    for (const auto& broker : world_.brokers()) {
      if (broker.up()) up.push_back(broker.address());
    }
    return json_ok_reply(list_response(up));
  }

  Reply tenants() const {
    std::set<std::string> tenants;
    for (const auto& [ns, policies] : world_.namespaces()) tenants.insert(ns.substr(0, ns.find('/')));
    return json_ok_reply(list_response({tenants.begin(), tenants.end()}));
  }

  Reply namespaces() const {
    std::vector<std::string> names;
    for (const auto& [ns, policies] : world_.namespaces()) {
      if (ns.compare(0, path_segments_[3].size() + 1, path_segments_[3] + '/') == 0) names.push_back(ns);
    }
    if (names.empty()) return json_error_reply(404, "Tenant does not exist");
    return json_ok_reply(list_response(names));
  }

  Reply policies() const {
    const auto ns = namespace_name();
    if (world_.namespaces().count(ns) == 0) return json_error_reply(404, "Namespace does not exist");
    return json_ok_reply(policies_response(world_, ns));
  }

  Reply topic_list() const {
    const auto ns = namespace_name();
    const bool with_system = query_.find("includeSystemTopic=true") != std::string_view::npos;
    std::vector<std::string> names;
    for (const auto* topic : world_.topics()) {
      if (topic->ns() == ns && (with_system || !has_system_topic_name(topic->name()))) names.push_back(topic->name());
    }
    return json_ok_reply(list_response(names));
  }

  Reply partitioned_list() const {
    const auto ns = namespace_name();
    std::vector<std::string> names;
    const std::string prefix = "persistent://" + ns + '/';
    for (const auto& [parent, count] : world_.partitioned()) {
      if (parent.compare(0, prefix.size(), prefix) == 0) names.push_back(parent);
    }
    return json_ok_reply(list_response(names));
  }

  Reply partitions() const {
    const auto name = topic_name();
    const int count = value_or_default(world_.partitioned(), name);
    if (count == 0 && world_.find(name) == nullptr) return json_error_reply(404, "Topic " + name + " not found");
    return json_ok_reply(fmt::format(R"({{"partitions":{},"deleted":false}})", count));
  }

  // Any broker serves internal-info from the metadata store without loading the topic.
  Reply internal_info() const {
    const auto name = topic_name();
    if (world_.partitioned().count(name) > 0) {
      return json_ok_reply(partitioned_internal_info_response(world_, name, world_.now()));
    }
    const auto* topic = world_.find(name);
    if (topic == nullptr) return error_page(500, "Request failed.", path_);
    return json_ok_reply(internal_info_response(*topic, world_.now()));
  }

  // Handles PUT namespaces/TENANT/NAMESPACE/properties, and DELETE namespaces/TENANT/NAMESPACE/property/KEY.
  Reply change_properties() {
    const bool sets = method_ == "PUT" && path_segments_.size() == 6 && path_segments_[5] == "properties";
    const bool deletes = method_ == "DELETE" && path_segments_.size() == 7 && path_segments_[5] == "property";
    if (!sets && !deletes) return error_page(405, "Method Not Allowed", path_);
    if (!world_.namespaces().contains(namespace_name())) return json_error_reply(404, "Namespace not found");
    auto& properties = world_.ns(namespace_name()).properties;
    if (deletes) properties.erase(path_segments_[6]);
    for (const auto& [key, value] : formats::read_flat_object(body_).value_or(formats::FlatObject{}))
      properties[key] = value;
    return {204, "", ""};
  }

  // Handles DELETE persistent/TENANT/NAMESPACE/TOPIC/subscription/NAME. Pulsar URL-decodes NAME twice.
  Reply delete_subscription() {
    if (method_ != "DELETE" || path_segments_.size() != 8 || path_segments_[6] != "subscription")
      return error_page(405, "Method Not Allowed", path_);
    const auto name = topic_name();
    auto* topic = world_.find(name);
    if (topic == nullptr) return json_error_reply(404, "Topic " + name + " not found");
    if (const auto owner = world_.owner_of(*topic); owner != broker_) return redirect(owner);
    const auto subscription = urls::form_decode(path_segments_[7]);
    const auto* found = topic->find(subscription);
    if (found == nullptr) return json_error_reply(404, "Subscription " + subscription + " not found");
    if (!found->consumers.empty()) return json_error_reply(412, "Subscription has active connected consumers");
    world_.unsubscribe_and_trim(*topic, subscription);
    return {204, "", ""};
  }

  Reply redirect(std::size_t owner) const {
    Reply reply{307, ""};
    reply.location = "http://" + world_.brokers()[owner].address() + std::string(path_) +
                     (query_.empty() ? "?" : std::string(query_) + '&') + "authoritative=true";
    return reply;
  }

  // Handles the endpoints that load the topic. Brokers that do not own the topic redirect the request.
  Reply loaded_topic_endpoint() const {
    const auto name = topic_name();
    auto* topic = world_.find(name);
    if (topic == nullptr) return json_error_reply(404, "Topic " + name + " not found");
    const std::size_t owner = world_.owner_of(*topic);
    if (owner != broker_) return redirect(owner);
    world_.load_for_get(*topic, world_.now());
    const std::string& endpoint = path_segments_[6];
    const bool earliest = query_.find("getEarliestTimeInBacklog=true") != std::string_view::npos;
    if (endpoint == "stats") {
      const auto quota = world_.effective_topic_policies(*topic).quota_bytes;
      return json_ok_reply(stats_response(*topic, world_.brokers()[owner].address(), world_.now(), earliest, quota));
    }
    if (endpoint == "internalStats") return json_ok_reply(internal_stats_response(*topic));
    std::vector<std::string> names;
    for (const auto& sub : topic->subscriptions()) names.push_back(sub->name());
    return json_ok_reply(list_response(names));
  }

  World& world_;
  std::size_t broker_;
  std::string_view method_;
  std::string_view body_;
  std::string_view path_;
  std::string_view query_;
  std::vector<std::string> path_segments_;
};

}  // namespace

Reply error_page(int status, std::string_view message, std::string_view path) {
  auto page = fmt::format(
      "<html>\n<head>\n<meta http-equiv=\"Content-Type\" content=\"text/html;charset=ISO-8859-1\"/>\n"
      "<title>Error {0} {1}</title>\n</head>\n<body><h2>HTTP ERROR {0} {1}</h2>\n<table>\n"
      "<tr><th>URI:</th><td>{2}</td></tr>\n<tr><th>STATUS:</th><td>{0}</td></tr>\n"
      "<tr><th>MESSAGE:</th><td>{1}</td></tr>\n<tr><th>SERVLET:</th>"
      "<td>org.glassfish.jersey.servlet.ServletContainer-3513c84c</td></tr>\n</table>\n"
      "<hr/><a href=\"https://jetty.org/\">Powered by Jetty:// 9.4.57.v20241219</a><hr/>\n\n</body>\n</html>\n",
      status, message, path);
  return {status, "text/html;charset=iso-8859-1", std::move(page)};
}

Reply broker_reply(World& world, std::size_t broker, const Query& query) {
  if (broker >= world.brokers().size() || !world.brokers()[broker].up()) return {};
  return AdminRequestRouter(world, broker, query).route();
}

Reply bookie_reply(World& world, std::size_t bookie, const Query& query) {
  auto& bookies = world.bookies();
  if (bookie >= bookies.list().size()) return {};
  const auto path = query.path.substr(0, query.path.find('?'));
  if (query.method == "PUT" && path == "/api/v1/bookie/state/readonly") {
    bookies.list()[bookie].set_read_only(query.body.find("true") != std::string_view::npos);
    return {200, "", ""};
  }
  if (query.method == "PUT" && path == "/api/v1/bookie/gc") {
    // A garbage collection request with forceMajor=true compacts the entry logs even if compaction is suspended.
    if (query.body.find(R"("forceMajor":true)") != std::string_view::npos) bookies.list()[bookie].force_compaction();
    return {200, "", ""};
  }
  if (path == "/api/v1/bookie/gc/suspend_compaction")
    return {200, "", bookies.list()[bookie].compaction_suspension_response()};
  if (path == "/api/v1/config/server_config") return {200, "", bookies.list()[bookie].configuration()};
  if (path == "/api/v1/bookie/gc_details") return {200, "", bookies.list()[bookie].gc_details()};
  if (path == "/api/v1/bookie/info") return {200, "", bookies.list()[bookie].info()};
  if (path != "/metrics") return {404, "text/plain", ""};
  // Estimate the bookie's ledger count by assuming that ledgers are spread evenly.
  const auto& storage = world.storage();
  const std::int64_t quorum = world.settings().write_quorum;
  const auto count = static_cast<std::int64_t>(bookies.list().size());
  const std::int64_t alive = storage.ledgers_created - storage.ledgers_deleted;
  return {
      200, "text/plain; version=0.0.4; charset=utf-8",
      bookies.list()[bookie].metrics(world.now(), alive * quorum / count, storage.ledgers_deleted * quorum / count)};
}

}  // namespace tidemark::sim
