#include "daemon/web/routes.h"

#include <memory>
#include <string>
#include <utility>

#include "daemon/web/router.h"

namespace tidemark::daemon {
namespace {

constexpr const char* kMetricsType = "text/plain; version=0.0.4; charset=utf-8";

http::ServerResponse make_response(int status, std::string type, std::string body) {
  http::ServerResponse response;
  response.status = status;
  response.content_type = std::move(type);
  response.body = std::make_shared<const std::string>(std::move(body));
  return response;
}

http::ServerResponse text(int status, std::string body) {
  return make_response(status, "text/plain; charset=utf-8", std::move(body));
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
  if (request.path == "/metrics") return metrics(context, request);
  if (request.path == "/-/healthy") return text(200, "ok\n");
  if (request.path == "/-/ready")
    return context.cache.pages() ? text(200, "ok\n") : text(503, "the first poll has not completed yet\n");
  if (auto response = web::route(context.cache, request)) return std::move(*response);
  return text(404, "Not found. The web UI is at /.\n");
}

}  // namespace tidemark::daemon
