#pragma once
// Detects responses that echo the request's credentials, such as a proxy's error page, before they are logged or
// recorded.

#include <string>
#include <string_view>

#include "http/client/client.h"

namespace tidemark::http {

// Wraps `sink` so that it fails with kMalformed if the body contains the secret in `authorization`. Secrets shorter
// than 8 bytes are ignored because they could match by chance.
BodySink with_echo_guard(std::string_view authorization, BodySink sink);

// Overwrites every occurrence in `text` of the secret in `authorization` with asterisks.
void mask_secret(std::string_view authorization, std::string& text);

// Returns true if `text` contains the secret in `authorization`.
bool contains_secret(std::string_view authorization, std::string_view text);

// Returns true if `text` contains the decoded password of basic authentication. Use it only for error responses,
// because a password can be a word that also occurs in topic names.
bool contains_password(std::string_view authorization, std::string_view text);

}  // namespace tidemark::http
