#pragma once
// Decides who may see a consumer's address, role and metadata, and the paths of Tidemark's credentials. Pulsar shows
// consumers only to administrators, but Tidemark's port is open by default.

#include <string_view>

#include "http/server/server.h"

namespace tidemark::web {

enum class Audience {
  kTrusted,  // a client with a verified password or certificate
  kAnyone,   // gets results::Evaluation::without_private_consumer_fields(), and no CredentialPaths
};

// A loopback address proves nothing, because a reverse proxy on this host has one too. Thread-safe.
inline Audience audience_of(const http::ServerRequest& request) {
  return request.is_authenticated ? Audience::kTrusted : Audience::kAnyone;
}

// Tells Audience::kAnyone what is missing, and how to get it.
inline constexpr std::string_view kWithheldConsumerFields =
    "The addresses, roles and metadata of consumers are hidden, because this request is not authenticated. "
    "To see them, run `tidemark explain` with the daemon's --state folder, or set up authentication in "
    "web.config_file.";

}  // namespace tidemark::web
