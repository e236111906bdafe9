#pragma once
// The URL types that appear in the HTTP client's interface.

#include "base/url.h"

namespace tidemark::http {

using urls::Origin;
using urls::parse_url;
using urls::Url;

}  // namespace tidemark::http
