#pragma once

#include <optional>

#include "daemon/web/page_cache.h"
#include "http/server/server.h"

namespace tidemark::daemon::web {

// Handles a GET request for a file of the web UI or for one of the endpoints in endpoints.h. Returns nullopt for any
// other path. Call on the I/O thread; expensive work is deferred to the API thread.
std::optional<http::ServerResponse> route(const PageCache& cache, const http::ServerRequest& request);

}  // namespace tidemark::daemon::web
