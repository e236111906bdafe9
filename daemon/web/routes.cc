#include "daemon/web/routes.h"

#include <memory>
#include <string>
#include <utility>

#include "base/url.h"
#include "daemon/web/router.h"

namespace tidemark::daemon {
namespace {

using http::text_response;

http::ServerResponse method_not_allowed(const std::string& allowed) {
  auto response = text_response(405, "Method not allowed. Use one of " + allowed + ".");
  response.headers.emplace_back("Allow", allowed);
  return response;
}

http::ServerResponse metrics(const RouteContext& context, const http::ServerRequest& request) {
  auto pages = context.cache.pages();
  if (!pages) pages = std::make_shared<const Pages>();
  const auto self_metrics = context.metrics.serialize();
  http::ServerResponse response;
  response.content_type = "text/plain; version=0.0.4; charset=utf-8";
  response.gzip_body = request.accepts_gzip;
  response.body = {pages, response.gzip_body ? &pages->metrics_gzip.start() : &pages->metrics};
  response.body_suffix = response.gzip_body ? pages->metrics_gzip.finish(self_metrics) : self_metrics;
  response.data_version = pages->version;
  return response;
}

// Whether a Host header could name a web site. Its owner can point the name at Tidemark's address (DNS rebinding), and
// a browser then treats Tidemark as part of that site. IP addresses, localhost and names without a dot are safe.
bool is_public_name(const std::string& host) {
  const auto parsed = urls::parse_host_port(host);
  const auto name = parsed ? parsed->host : host;
  return name.find('.') != std::string::npos && name.find_first_not_of("0123456789.") != std::string::npos &&
         !name.ends_with(".localhost");
}

// Browsers send these headers with every POST and PUT. Other clients, such as curl, send neither.
bool may_be_cross_site(const http::ServerRequest& request) {
  if (request.fetch_site == "cross-site" || request.fetch_site == "same-site") return true;
  if (request.origin.empty()) return false;
  return is_public_name(request.host) || !request.origin.ends_with("://" + request.host);
}

}  // namespace

http::ServerResponse respond(const RouteContext& context, const http::ServerRequest& request) {
  if (request.path == "/-/reload") {
    if (request.method != "POST" && request.method != "PUT") return method_not_allowed("POST, PUT");
    if (!context.reload)
      return text_response(403, "Reloading over HTTP is disabled. Send SIGHUP, or start with --enable-reload.");
    if (may_be_cross_site(request)) return text_response(403, "Cross-site reloads are not allowed.");
    context.reload();
    return text_response(202, "Reload requested. See the log or tidemark_config_reload_success for the result.");
  }
  if (request.method != "GET" && request.method != "HEAD") return method_not_allowed("GET, HEAD");
  if (request.path == "/-/ready" && !context.cache.pages())
    return text_response(503, "the first poll has not completed yet");
  if (request.path == "/-/healthy" || request.path == "/-/ready") return text_response(200, "ok");
  if (context.local_only && is_public_name(request.host))
    return text_response(403, "This port is local. Use localhost or an IP address in the Host header.");
  if (request.path == "/metrics") return metrics(context, request);
  if (auto response = web::route(context.cache, request)) return std::move(*response);
  return text_response(404, "Not found. The web UI is at /.");
}

}  // namespace tidemark::daemon
