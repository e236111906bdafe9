#include "daemon/server/routes.h"

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/url.h"
#include "cleanup/what_if.h"
#include "formats/json/json_writer.h"
#include "formats/text/gzip.h"
#include "report/web/api_json.h"
#include "report/web/landing_page.h"

namespace tidemark::daemon {
namespace {

using Query = std::vector<std::pair<std::string, std::string>>;

constexpr const char* kMetricsType = "text/plain; version=0.0.4; charset=utf-8";
constexpr const char* kJsonType = "application/json";

http::ServerResponse answer(int status, std::string type, std::string body) {
  http::ServerResponse response;
  response.status = status;
  response.content_type = std::move(type);
  response.body = std::make_shared<const std::string>(std::move(body));
  return response;
}

// For what grows with the cluster; `make` owns what it reads.
http::ServerResponse answer_later(std::string type, std::function<std::string()> make) {
  http::ServerResponse response;
  response.content_type = std::move(type);
  response.make_body = std::move(make);
  return response;
}

http::ServerResponse text(int status, std::string body) {
  return answer(status, "text/plain; charset=utf-8", std::move(body));
}

http::ServerResponse refuse(int status, const std::string& why) {
  formats::JsonWriter json;
  json.begin_object();
  json.member("error", why);
  json.end_object();
  return answer(status, kJsonType, json.take());
}

// The first that is given twice; null when none is.
const std::string* repeated(const Query& query) {
  for (auto at = query.begin(); at != query.end(); ++at) {
    if (std::any_of(query.begin(), at, [&](const auto& other) { return other.first == at->first; })) return &at->first;
  }
  return nullptr;
}

// Takes `cluster` out of the query. Null when it is missing among several or unknown; `why` then says what to do.
const ClusterPages* choose_cluster(const Pages& pages, Query& query, std::string& why) {
  std::string wanted;
  std::erase_if(query, [&](const auto& pair) { return pair.first == "cluster" && (wanted = pair.second, true); });
  std::string names;
  for (const auto& cluster : pages.clusters) {
    if (cluster.name == wanted || (wanted.empty() && pages.clusters.size() == 1)) return &cluster;
    names += (names.empty() ? "" : ", ") + cluster.name;
  }
  why = "cluster must be one of: " + names;
  return nullptr;
}

http::ServerResponse metrics(const RouteContext& context, const http::ServerRequest& request) {
  const auto pages = context.pages();
  const bool fresh = pages && context.now() <= pages->good_until_ms;
  auto self = context.metrics->serialize();
  if (!request.accepts_gzip) return answer(200, kMetricsType, (fresh ? pages->metrics : std::string{}) + self);
  // Gzip members may follow one another, so the cached one stays as it is and only the small rest is compressed now.
  auto response = answer(200, kMetricsType, (fresh ? pages->metrics_gzip : std::string{}) + formats::gzip(self));
  response.gzip_body = true;
  return response;
}

http::ServerResponse what_if(const PollResult& outcome, const Query& query) {
  if (query.size() != 1 || query.front().first != "expire")
    return refuse(400, "/api/v1/what-if takes expire=TIME and nothing else, e.g. expire=7d");
  const auto expire = cleanup::parse_expiration(query.front().second);
  if (!expire) return refuse(400, expire.error().at("expire").text());
  return answer_later(kJsonType, [outcome, after = *expire] {
    return cleanup::what_if_json(cleanup::what_if(*outcome.snapshot, *outcome.evaluation, after));
  });
}

http::ServerResponse api(const Pages* pages, const std::string& path, const std::string& query_text) {
  if (pages == nullptr) return refuse(503, "the first poll has not ended yet");
  auto query = urls::parse_query(query_text);
  if (const auto* name = repeated(query)) return refuse(400, *name + " is given twice");
  std::string why;
  const auto* cluster = choose_cluster(*pages, query, why);
  if (cluster == nullptr) return refuse(400, why);
  const auto evaluation = cluster->outcome.evaluation;
  if (path == "/api/v1/findings") {
    if (!query.empty())
      return refuse(400, "unknown parameter '" + query.front().first + "'; /api/v1/cursors takes filters");
    return answer_later(kJsonType, [evaluation] { return report::findings_json(*evaluation); });
  }
  if (path == "/api/v1/what-if") return what_if(cluster->outcome, query);
  const auto filter = report::parse_cursor_filter(query);
  if (!filter) return refuse(400, filter.error().text());
  return answer_later(kJsonType, [evaluation, wanted = *filter] { return report::cursors_json(*evaluation, wanted); });
}

http::ServerResponse page(std::shared_ptr<const Pages> pages) {
  return answer_later("text/html; charset=utf-8", [pages = std::move(pages)] {
    std::vector<report::PagePart> parts;
    if (pages) {
      for (const auto& cluster : pages->clusters) {
        parts.push_back({cluster.name, cluster.outcome.evaluation.get(), cluster.outcome.problem_lines()});
      }
    }
    return report::landing_page(parts, TIDEMARK_VERSION);
  });
}

}  // namespace

http::ServerResponse respond(const RouteContext& context, const http::ServerRequest& request) {
  const bool reads = request.method == "GET" || request.method == "HEAD";
  if (request.path == "/-/reload") {
    if (request.method != "POST" && request.method != "PUT") return text(405, "POST or PUT\n");
    context.reload();
    return text(202, "reloading; see the log and tidemark_config_reload_success\n");
  }
  if (!reads) return text(405, "GET or HEAD\n");
  const auto pages = context.pages();
  if (request.path == "/metrics") return metrics(context, request);
  if (request.path == "/-/healthy") return text(200, "ok\n");
  if (request.path == "/-/ready") return pages ? text(200, "ok\n") : text(503, "the first poll has not ended yet\n");
  if (request.path == "/api/v1/findings" || request.path == "/api/v1/cursors" || request.path == "/api/v1/what-if")
    return api(pages.get(), request.path, request.query);
  if (request.path == "/") return page(pages);
  return text(404, "not found; see / for what there is\n");
}

}  // namespace tidemark::daemon
