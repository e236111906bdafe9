#pragma once

#include <functional>
#include <vector>

#include "exporter/self_metrics.h"
#include "http/server/server.h"
#include "web/page_cache.h"
#include "web/served_state.h"

namespace tidemark::web {

// The data and settings from which respond() answers HTTP requests.
struct RouteContext {
  const PageCache& cache;
  const std::vector<web::ServedState>& states;
  const exporter::SelfMetrics& metrics;
  // Reloads the configuration. If unset, /-/reload responds with 403.
  std::function<boost::asio::awaitable<Result<void>>()> reload;
  // True if the server listens on a loopback address and web.config_file is not set. A request whose Host header is a
  // domain such as "example.com" then gets 403, to prevent DNS rebinding attacks.
  bool local_only = false;
};

// Handles one HTTP request from the latest published results, without contacting a broker. Call on the I/O thread.
http::ServerResponse respond(const RouteContext& context, const http::ServerRequest& request);

}  // namespace tidemark::web
