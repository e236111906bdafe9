#pragma once
// Network-level fault injection for simulated HTTP servers.

#include <cstddef>
#include <optional>

#include "base/time.h"
#include "http/server/server.h"

namespace tidemark::sim {

struct HttpFaults {
  std::size_t chunk_bytes = 0;           // Chunk size for chunked transfer encoding. 0 sends Content-Length instead.
  std::optional<std::size_t> cut_after;  // Closes the connection after this many body bytes.
  Duration delay{0};                     // Time to wait before sending the response.
  bool hang = false;                     // Keeps the connection open without ever responding.
};

// Returns a response that is sent with the given faults. It has no Date header, because simulated time differs from the
// system clock.
http::ServerResponse with_faults(const http::ServerResponse& response, const HttpFaults& faults);

}  // namespace tidemark::sim
