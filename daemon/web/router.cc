#include "daemon/web/router.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "daemon/web/endpoints.h"
#include "daemon/web/ui_files.h"
#include "formats/json/json_writer.h"

namespace tidemark::daemon::web {
namespace {

struct Endpoint {
  std::string_view path;
  http::ServerResponse (*respond)(const PollResult&, Query&);
};

constexpr std::array<Endpoint, 10> kEndpoints{{{"/api/v1/overview", get_overview},
                                               {"/api/v1/bookies", get_bookies},
                                               {"/api/v1/subscriptions", get_subscriptions},
                                               {"/api/v1/subscription", get_subscription},
                                               {"/api/v1/topic", get_topic},
                                               {"/api/v1/findings/search", search_findings},
                                               {"/api/v1/findings", get_findings},
                                               {"/api/v1/cursors", get_cursors},
                                               {"/api/v1/what-if", get_what_if},
                                               {"/api/v1/plan", get_plan}}};

constexpr const char* kContentSecurityPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
    "form-action 'self'; frame-ancestors 'none'";

http::ServerResponse with_security_headers(http::ServerResponse response) {
  response.headers.emplace_back("Content-Security-Policy", kContentSecurityPolicy);
  response.headers.emplace_back("X-Content-Type-Options", "nosniff");
  response.headers.emplace_back("Referrer-Policy", "no-referrer");
  response.headers.emplace_back("Cache-Control", "no-cache");
  return response;
}

std::optional<http::ServerResponse> ui_file(std::string_view name) {
  // All responses share one copy of each file.
  static const auto responses = [] {
    std::map<std::string_view, http::ServerResponse> by_name;
    for (const auto& file : ui_files()) {
      by_name[file.name].content_type = file.content_type;
      by_name[file.name].body = std::make_shared<const std::string>(file.content);
    }
    return by_name;
  }();
  const auto found = responses.find(name);
  return found == responses.end() ? std::nullopt : std::optional(with_security_headers(found->second));
}

// What a request may read after it has left the I/O thread.
struct Clusters {
  std::shared_ptr<const Pages> pages;  // null before the first poll
  std::vector<std::string> pending;

  std::span<const PublishedCluster> polled() const {
    return pages ? pages->clusters : std::span<const PublishedCluster>();
  }
};

http::ServerResponse respond_for_cluster(const Endpoint& endpoint, const Clusters& clusters, Query& query) {
  const auto wanted = query.text("cluster");
  auto names = clusters.pending;
  const bool is_pending = std::ranges::count(names, wanted) > 0;
  const bool implied = wanted.empty() && names.size() + clusters.polled().size() == 1;
  for (const auto& cluster : clusters.polled()) {
    if (implied || cluster.result.snapshot->cluster == wanted) return endpoint.respond(cluster.result, query);
    names.push_back(cluster.result.snapshot->cluster);
  }
  // A cluster may get its name from the first poll, so no name is wrong before that.
  if (clusters.polled().empty() || is_pending) return error_response(503, "the first poll has not completed yet");
  return error_response(wanted.empty() ? 400 : 404, fmt::format("cluster must be one of: {}", fmt::join(names, ", ")));
}

}  // namespace

http::ServerResponse json_response(std::string json) {
  http::ServerResponse response;
  response.content_type = "application/json";
  response.body = std::make_shared<const std::string>(std::move(json));
  return response;
}

http::ServerResponse error_response(int status, const std::string& message) {
  auto response = json_response(formats::json_object([&](auto& json) { json.member("error", message); }));
  response.status = status;
  return response;
}

std::optional<http::ServerResponse> route(const PageCache& cache, const http::ServerRequest& request) {
  constexpr std::string_view kUiFolder = "/ui/";
  const std::string_view path = request.path;
  if (path == "/") return ui_file("index.html");
  if (path.starts_with(kUiFolder)) return ui_file(path.substr(kUiFolder.size()));
  const auto* endpoint = std::ranges::find(kEndpoints, path, &Endpoint::path);
  const Clusters clusters{cache.pages(), cache.pending_clusters()};
  // The status is cheap, and must not wait in the API thread's queue.
  if (path == "/api/v1/status") {
    const auto error = Query(request.query).error();
    return with_security_headers(error ? error_response(400, *error)
                                       : get_status(clusters.polled(), clusters.pending, cache.clock().now()));
  }
  if (endpoint == kEndpoints.end()) return std::nullopt;
  http::ServerResponse response;
  response.make_response = [endpoint, clusters, encoded = request.query] {
    Query query(encoded);
    auto made = respond_for_cluster(*endpoint, clusters, query);
    if (made.next_piece) made.data_version = clusters.pages->version;
    return with_security_headers(std::move(made));
  };
  return response;
}

}  // namespace tidemark::daemon::web
