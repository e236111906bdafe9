#include "daemon/server/routes.h"

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/url.h"
#include "cleanup/what_if.h"
#include "daemon/api/router.h"
#include "formats/json/json_writer.h"
#include "report/web/api_json.h"

namespace tidemark::daemon {
namespace {

using Query = std::vector<std::pair<std::string, std::string>>;

constexpr const char* kMetricsType = "text/plain; version=0.0.4; charset=utf-8";
constexpr const char* kJsonType = "application/json";
constexpr std::size_t kMaxWhatIfEntries = 1000;

http::ServerResponse make_response(int status, std::string type, std::string body) {
  http::ServerResponse response;
  response.status = status;
  response.content_type = std::move(type);
  response.body = std::make_shared<const std::string>(std::move(body));
  return response;
}

// Builds a large response body on the API worker thread. `make` must own the data that it reads.
http::ServerResponse deferred_response(std::string type, std::function<std::string()> make) {
  http::ServerResponse response;
  response.content_type = std::move(type);
  response.make_body = std::move(make);
  return response;
}

// Sends a document of any size piece by piece. `stream` reads `evaluation`, which the response keeps alive.
http::ServerResponse streamed_json(std::shared_ptr<const model::Evaluation> evaluation, formats::JsonStream stream) {
  http::ServerResponse response;
  response.content_type = kJsonType;
  response.next_piece = [owner = std::move(evaluation), json = std::make_shared<formats::JsonStream>(
                                                            std::move(stream))] { return json->next_piece(); };
  return response;
}

http::ServerResponse text(int status, std::string body) {
  return make_response(status, "text/plain; charset=utf-8", std::move(body));
}

http::ServerResponse json_error(int status, const std::string& error) {
  formats::JsonWriter json;
  json.begin_object();
  json.member("error", error);
  json.end_object();
  return make_response(status, kJsonType, json.take());
}

// Returns the name of the first query parameter that occurs twice, or nullptr.
const std::string* find_duplicate(const Query& query) {
  for (auto at = query.begin(); at != query.end(); ++at) {
    if (std::any_of(query.begin(), at, [&](const auto& other) { return other.first == at->first; })) return &at->first;
  }
  return nullptr;
}

// Removes the `cluster` parameter from the query and returns that cluster. The parameter is optional if there is only
// one cluster. Returns nullptr and sets `error` if no cluster matches.
const PublishedCluster* choose_cluster(const Pages& pages, Query& query, std::string& error) {
  std::string wanted;
  std::erase_if(query, [&](const auto& pair) { return pair.first == "cluster" && (wanted = pair.second, true); });
  std::string names;
  for (const auto& cluster : pages.clusters) {
    if (cluster.result.snapshot->cluster == wanted || (wanted.empty() && pages.clusters.size() == 1)) return &cluster;
    names += (names.empty() ? "" : ", ") + cluster.result.snapshot->cluster;
  }
  error = "cluster must be one of: " + names;
  return nullptr;
}

http::ServerResponse metrics(const RouteContext& context, const http::ServerRequest& request) {
  auto pages = context.cache.pages();
  if (!pages) pages = std::make_shared<const Pages>();
  const auto self_metrics = context.metrics.serialize();
  if (!request.accepts_gzip) {
    http::ServerResponse plain;
    plain.content_type = kMetricsType;
    plain.body = {pages, &pages->metrics};
    plain.body_suffix = self_metrics;
    return plain;
  }
  auto response = make_response(200, kMetricsType, pages->metrics_gzip.with_suffix(self_metrics));
  response.gzip_body = true;
  return response;
}

http::ServerResponse what_if(const PollResult& result, const Query& query) {
  for (const auto& [name, value] : query) {
    if (name != "expire") return json_error(400, "unknown parameter '" + name + "'; this endpoint accepts expire");
  }
  if (query.empty()) return json_error(400, "expire is required, e.g. expire=7d");
  const auto expire = cleanup::parse_expiration(query.front().second);
  if (!expire) return json_error(400, expire.error().at("expire").text());
  return deferred_response(kJsonType, [result, after = *expire] {
    return cleanup::what_if_json(cleanup::what_if(*result.snapshot, *result.evaluation, after, kMaxWhatIfEntries));
  });
}

http::ServerResponse poll_api(const Pages* pages, const std::string& path, const std::string& query_text) {
  if (pages == nullptr) return json_error(503, "the first poll has not completed yet");
  auto query = urls::parse_query(query_text);
  if (const auto* name = find_duplicate(query)) return json_error(400, *name + " is given twice");
  std::string error;
  const auto* cluster = choose_cluster(*pages, query, error);
  if (cluster == nullptr) return json_error(400, error);
  const auto evaluation = cluster->result.evaluation;
  if (path == "/api/v1/findings") {
    for (const auto& [name, value] : query) {
      if (name != "include") return json_error(400, "unknown parameter '" + name + "'; use /api/v1/cursors to filter");
      if (value != "healthy") return json_error(400, "include must be 'healthy'");
    }
    const auto healthy = query.empty() ? report::HealthyCursors::kOmit : report::HealthyCursors::kInclude;
    return streamed_json(evaluation, report::findings_stream(*evaluation, healthy));
  }
  if (path == "/api/v1/what-if") return what_if(cluster->result, query);
  const auto filter = report::parse_cursor_filter(query);
  if (!filter) return json_error(400, filter.error().text());
  return streamed_json(evaluation, report::cursors_stream(*evaluation, *filter));
}

}  // namespace

http::ServerResponse respond(const RouteContext& context, const http::ServerRequest& request) {
  const bool is_read = request.method == "GET" || request.method == "HEAD";
  if (request.path == "/-/reload") {
    if (request.method != "POST" && request.method != "PUT") return text(405, "Method not allowed. Use POST or PUT.\n");
    if (!context.reload)
      return text(403, "Reloading over HTTP is disabled. Send SIGHUP, or start with --enable-reload.\n");
    context.reload();
    return text(202, "Reload requested. See the log or tidemark_config_reload_success for the result.\n");
  }
  if (!is_read) return text(405, "Method not allowed. Use GET or HEAD.\n");
  const auto pages = context.cache.pages();
  if (request.path == "/metrics") return metrics(context, request);
  if (request.path == "/-/healthy") return text(200, "ok\n");
  if (request.path == "/-/ready")
    return pages ? text(200, "ok\n") : text(503, "the first poll has not completed yet\n");
  if (request.path == "/api/v1/findings" || request.path == "/api/v1/cursors" || request.path == "/api/v1/what-if")
    return poll_api(pages.get(), request.path, request.query);
  if (auto response = api::route(context.cache, request)) return std::move(*response);
  return text(404, "Not found. The web UI is at /.\n");
}

}  // namespace tidemark::daemon
