#include "http/client/jwt.h"

#include <algorithm>

#include "base/json/sax_reader.h"
#include "base/text.h"
#include "base/text/base64.h"

namespace tidemark::http {

JwtClaims read_jwt_claims(std::string_view token) {
  if (std::ranges::count(token, '.') != 2) return {};
  token.remove_prefix(token.find('.') + 1);
  std::string payload(token.substr(0, token.find('.')));
  // Convert unpadded base64url to base64.
  std::ranges::replace(payload, '-', '+');
  std::ranges::replace(payload, '_', '/');
  payload.resize((payload.size() + 3) / 4 * 4, '=');
  auto members = formats::read_flat_object(formats::decode_base64(payload).value_or(""));
  if (!members) return {};
  JwtClaims claims;
  claims.subject = (*members)["sub"];
  if (const auto seconds = parse_number<std::uint32_t>((*members)["exp"])) claims.expires_ms = TimeMs{*seconds} * 1000;
  return claims;
}

}  // namespace tidemark::http
