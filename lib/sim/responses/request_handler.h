#pragma once
// Handles admin API requests to simulated brokers and bookies. It shares no code with Tidemark's admin client in
// lib/pulsar, so tests can detect a wrong URL path in that client.

#include <cstddef>
#include <string>
#include <string_view>

namespace tidemark::sim {

class World;

struct Reply {
  int status = 0;  // HTTP status, or 0 if the node is unreachable.
  std::string content_type = "application/json";
  std::string body = {};
  std::string location = {};  // Location header of a redirect.
  bool lost = false;          // True if the broker hangs and never sends the response.
};

// An HTTP request. `path` includes the query string. The supported writes are deleting a subscription, setting a bookie
// read-only and forcing compaction.
struct Query {
  std::string_view path;
  std::string_view method = "GET";
  std::string_view body = {};
};

// Returns an HTML error response in the format of Jetty.
Reply error_page(int status, std::string_view message, std::string_view path);

// These functions return the response to `query` from the simulated broker or bookie with the given index.
Reply broker_reply(World& world, std::size_t broker, const Query& query);
Reply bookie_reply(World& world, std::size_t bookie, const Query& query);

}  // namespace tidemark::sim
