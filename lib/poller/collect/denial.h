#pragma once
// Explains HTTP 401 and 403 responses of the Pulsar admin API. All functions are thread-safe.

#include <string>
#include <string_view>

#include "base/time.h"
#include "http/client/client.h"
#include "http/client/credentials.h"

namespace tidemark::collect {

// True if the broker accepted the credentials but the role lacks a permission. Pulsar uses HTTP 401 for this too.
bool is_missing_permission(const http::Head& response);

// Returns one line that says why the broker answered HTTP 401 or 403, and how to fix it. `path` is the request path.
// Token expiry is checked against the response's Date header, or else `now_ms`. The text never quotes the response,
// which could contain credentials.
std::string explain_denial(std::string_view path, const http::Head& response, const http::Identity& identity,
                           TimeMs now_ms);

}  // namespace tidemark::collect
