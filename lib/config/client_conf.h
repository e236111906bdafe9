#pragma once
// Reads client.conf, the Java properties file that configures pulsar-admin and pulsar-client.

#include <string>
#include <string_view>

#include "base/result.h"
#include "config/settings.h"

namespace tidemark::config {

// Returns a Cluster in which only `url` (possibly empty), `auth` and `tls` are set. Supports the token, basic, TLS and
// OAuth2 plugins, and ignores unrelated properties. Returns kConfig with `path` and the line; errors never quote
// authParams. Thread-safe.
Result<Cluster> parse_client_conf(std::string_view text, const std::string& path);

}  // namespace tidemark::config
