#pragma once
// Base64 with padding (RFC 4648). Inputs must be smaller than 1 GiB.

#include <optional>
#include <string>
#include <string_view>

namespace tidemark::formats {

std::string encode_base64(std::string_view bytes);

// Decodes base64 text. Returns nullopt if `text` is not canonical base64.
std::optional<std::string> decode_base64(std::string_view text);

}  // namespace tidemark::formats
