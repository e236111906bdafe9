#include "web/audience.h"

namespace tidemark::web {

// A loopback address proves nothing, because a reverse proxy on this host has one too.
Audience audience_of(const http::ServerRequest& request) {
  return request.is_authenticated ? Audience::kTrusted : Audience::kAnyone;
}

}  // namespace tidemark::web
