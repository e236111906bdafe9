#include "web/routes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "base/json/json_writer.h"
#include "base/text/gzip.h"
#include "base/url.h"
#include "web/audience.h"
#include "web/endpoints.h"
#include "web/scope.h"
#include "web/ui_files.h"

namespace tidemark::web {
namespace {

struct Endpoint {
  std::string_view path;
  http::ServerResponse (*respond)(const monitor::PollResult&, Query&);
};

constexpr std::array<Endpoint, 11> kEndpoints{{{"/api/v1/overview", get_overview},
                                               {"/api/v1/bookies", get_bookies},
                                               {"/api/v1/subscriptions", get_subscriptions},
                                               {"/api/v1/subscription", get_subscription},
                                               {"/api/v1/topic", get_topic},
                                               {"/api/v1/findings/search", search_findings},
                                               {"/api/v1/findings", get_findings},
                                               {"/api/v1/cursors", get_cursors},
                                               {"/api/v1/plan-command", get_plan_command},
                                               {"/api/v1/unread-topics", get_unread_topics},
                                               {"/api/v1/what-if", get_what_if}}};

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

using ResponsesByName = std::map<std::string_view, http::ServerResponse>;

ResponsesByName make_ui_file_responses(bool gzip) {
  ResponsesByName responses;
  for (const auto& file : ui_files()) {
    std::string body(file.content);
    if (gzip) {
      const formats::GzipPrefix compressed(file.content);
      body = compressed.start() + compressed.finish("");
    }
    http::ServerResponse& response = responses[file.name];
    response.content_type = file.content_type;
    response.gzip_body = gzip;
    response.body = std::make_shared<const std::string>(std::move(body));
  }
  return responses;
}

std::optional<http::ServerResponse> ui_file_response(std::string_view name, bool gzip) {
  // Build the responses once, so that requests share a file's content instead of copying it.
  static std::array<ResponsesByName, 2> by_encoding;
  ResponsesByName& responses = by_encoding.at(gzip ? 1 : 0);
  if (responses.empty()) responses = make_ui_file_responses(gzip);
  const auto found = responses.find(name);
  return found == responses.end() ? std::nullopt : std::optional(with_security_headers(found->second));
}

// The poll results and the names of the clusters not yet polled, captured so that the API thread can read them safely.
struct Clusters {
  std::shared_ptr<const Pages> pages;  // null before the first poll
  std::vector<std::string> pending;

  std::span<const PublishedCluster> polled() const {
    return pages ? pages->clusters : std::span<const PublishedCluster>();
  }
};

// Accepts the other spellings of a name. The link of an alert has names as the metrics' labels write them, such as
// "a\\b" for "a\b".
void resolve_names(const results::Evaluation& evaluation, Query& query) {
  const auto has_topic = [&](const std::string& topic) {
    return !evaluation.partitions_of(model::full_topic_name(topic)).empty();
  };
  query.unescape_unless("topic", has_topic);
  query.resolve_scalable_topics(has_topic);
  query.unescape_unless("subscription", [&](const std::string& name) {
    return results::CursorReader(evaluation, {.name = name}).next() != nullptr ||
           !evaluation.find_removed([&](const model::RemovedCursor& one) { return one.cursor == name; }).empty();
  });
}

// The overview has no parameters and visits every finding, so it is built only once for each poll.
http::ServerResponse respond(const Endpoint& endpoint, const Pages& pages, const monitor::PollResult& poll,
                             Query& query) {
  resolve_names(*poll.evaluation, query);
  if (endpoint.respond != get_overview || query.error()) return endpoint.respond(poll, query);
  if (const auto built = pages.overviews.find(&poll); built != pages.overviews.end()) return built->second;
  return pages.overviews.emplace(&poll, get_overview(poll, query)).first->second;
}

http::ServerResponse respond_for_cluster(const Endpoint& endpoint, const Clusters& clusters, Audience audience,
                                         Query& query) {
  const auto wanted = query.text("cluster");
  auto names = clusters.pending;
  const bool is_pending = std::ranges::count(names, wanted) > 0;
  const bool implied = wanted.empty() && names.size() + clusters.polled().size() == 1;
  for (const auto& cluster : clusters.polled()) {
    if (implied || cluster.result.snapshot->cluster == wanted)
      return respond(endpoint, *clusters.pages, clusters.pages->result_for(cluster, audience), query);
    names.push_back(cluster.result.snapshot->cluster);
  }
  // Respond with 503 instead of 404 before the first poll, because a cluster may get its name only from that poll.
  if (clusters.polled().empty() || is_pending) return error_response(503, "the first poll has not completed yet");
  return error_response(wanted.empty() ? 400 : 404, fmt::format("cluster must be one of: {}", fmt::join(names, ", ")));
}

// Handles a GET request for a file of the web UI or for one of the endpoints in endpoints.h. Returns nullopt for any
// other path. Expensive work is deferred to the API thread.
std::optional<http::ServerResponse> route(const PageCache& cache, const http::ServerRequest& request) {
  constexpr std::string_view kUiFolder = "/ui/";
  const std::string_view path = request.path;
  if (path == "/") return ui_file_response("index.html", request.accepts_gzip);
  if (path.starts_with(kUiFolder)) return ui_file_response(path.substr(kUiFolder.size()), request.accepts_gzip);
  const auto* endpoint = std::ranges::find(kEndpoints, path, &Endpoint::path);
  const Clusters clusters{cache.pages(), cache.pending_clusters()};
  const Audience audience = audience_of(request);
  // Answer status requests on the I/O thread: they are cheap, and must not wait behind slow requests on the API thread.
  if (path == "/api/v1/status") {
    const auto error = Query(request.query).error();
    return with_security_headers(
        error ? error_response(400, *error)
              : get_status(clusters.polled(), clusters.pending, cache.clock(), audience, cache.credential_paths()));
  }
  if (endpoint == kEndpoints.end()) return std::nullopt;
  http::ServerResponse response;
  response.make_response = [endpoint, clusters, audience, encoded = request.query] {
    Query query(encoded);
    auto made = respond_for_cluster(*endpoint, clusters, audience, query);
    if (made.next_piece) made.data_version = clusters.pages->version;
    return with_security_headers(std::move(made));
  };
  return response;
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

http::ServerResponse not_found_response(const monitor::PollResult& poll, std::string_view topic, const Error& error) {
  const std::optional<std::string> unmonitored = describe_unmonitored(*poll.snapshot, {.topic = topic});
  if (!unmonitored) return error_response(error.code() == Errc::kConfig ? 404 : 503, error.text());
  auto response = json_response(formats::json_object([&](formats::JsonWriter& json) {
    json.member("error", *unmonitored);
    json.member("not_monitored", *unmonitored);
  }));
  response.status = 404;
  return response;
}

}  // namespace tidemark::web

namespace tidemark::web {
namespace {

using http::text_response;

http::ServerResponse method_not_allowed(const std::string& allowed) {
  auto response = text_response(405, "Method not allowed. Use one of " + allowed + ".");
  response.headers.emplace_back("Allow", allowed);
  return response;
}

http::ServerResponse metrics_response(const RouteContext& context, const http::ServerRequest& request) {
  auto pages = context.cache.pages();
  if (!pages) pages = std::make_shared<const Pages>();
  const auto self_metrics = context.metrics.serialize();
  http::ServerResponse response;
  response.content_type = "text/plain; version=0.0.4; charset=utf-8";
  response.gzip_body = request.accepts_gzip;
  response.body = {pages, response.gzip_body ? &pages->metrics_gzip.start() : &pages->metrics.text};
  response.body_suffix = response.gzip_body ? pages->metrics_gzip.finish(self_metrics) : self_metrics;
  response.data_version = pages->version;
  return response;
}

// True if a Host header is a domain such as "example.com", and not an IP address, localhost or a name without a dot. An
// attacker can point such a domain at Tidemark's address, and so give a web page access to Tidemark (DNS rebinding).
bool is_public_host_name(const std::string& host) {
  const auto parsed = urls::parse_host_port(host);
  const auto name = parsed ? parsed->host : host;
  return name.find('.') != std::string::npos && name.find_first_not_of("0123456789.") != std::string::npos &&
         !name.ends_with(".localhost");
}

// True if another web site may have made a browser send the request. Browsers send Origin and Sec-Fetch-Site with POST
// and PUT requests, while clients such as curl send neither.
bool may_be_cross_site(const http::ServerRequest& request) {
  if (request.fetch_site == "cross-site" || request.fetch_site == "same-site") return true;
  if (request.origin.empty()) return false;
  return is_public_host_name(request.host) || !request.origin.ends_with("://" + request.host);
}

boost::asio::awaitable<http::ServerResponse> reload_response(RouteContext context, Audience audience) {
  const Result<void> reloaded = co_await context.reload();
  if (reloaded) co_return text_response(200, "Configuration reloaded. It applies from the next poll.");
  const std::string message = "Reload failed: " + reloaded.error().text();
  const bool is_trusted = audience == Audience::kTrusted;
  co_return text_response(500, is_trusted ? message : context.cache.credential_paths().hide_in(message));
}

}  // namespace

http::ServerResponse respond(const RouteContext& context, const http::ServerRequest& request) {
  if (request.path == "/-/reload") {
    if (request.method != "POST" && request.method != "PUT") return method_not_allowed("POST, PUT");
    if (!context.reload)
      return text_response(403, "Reloading over HTTP is disabled. Send SIGHUP, or start with --enable-reload.");
    if (may_be_cross_site(request)) return text_response(403, "Cross-site reloads are not allowed.");
    http::ServerResponse pending;
    pending.await_response = std::bind_front(reload_response, context, web::audience_of(request));
    return pending;
  }
  if (request.method != "GET" && request.method != "HEAD") return method_not_allowed("GET, HEAD");
  if (request.path == "/-/ready" && !context.cache.pages())
    return text_response(503, "the first poll has not completed yet");
  if (request.path == "/-/healthy" || request.path == "/-/ready") return text_response(200, "ok");
  if (context.local_only && is_public_host_name(request.host))
    return text_response(403, "This port is local. Use localhost or an IP address in the Host header.");
  if (request.path == "/metrics") return metrics_response(context, request);
  if (request.path == "/api/v1/state") return web::get_state(context.states, request.query, web::audience_of(request));
  if (auto response = web::route(context.cache, request)) return std::move(*response);
  return text_response(404, "Not found. The web UI is at /.");
}

}  // namespace tidemark::web
