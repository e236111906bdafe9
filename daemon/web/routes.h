#pragma once

#include <functional>

#include "daemon/web/page_cache.h"
#include "http/server/server.h"
#include "report/metrics/self_metrics.h"

namespace tidemark::daemon {

struct RouteContext {
  const PageCache& cache;
  const report::SelfMetrics& metrics;
  std::function<void()> reload;  // Triggers a configuration reload. If unset, /-/reload responds with 403.
  bool local_only = false;       // True if only its loopback address protects the port. Public host names then get 403.
};

// Handles one HTTP request from the latest published results, without contacting a broker. Call on the I/O thread.
http::ServerResponse respond(const RouteContext& context, const http::ServerRequest& request);

}  // namespace tidemark::daemon
