#include "base/text/base64.h"

#include <openssl/evp.h>

namespace tidemark::formats {

std::string encode_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()), reinterpret_cast<const unsigned char*>(bytes.data()),
                  static_cast<int>(bytes.size()));
  return text;
}

std::optional<std::string> decode_base64(std::string_view text) {
  if (text.empty()) return std::string();
  std::string bytes(text.size(), '\0');
  const int size = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                                   reinterpret_cast<const unsigned char*>(text.data()), static_cast<int>(text.size()));
  if (size <= 0) return std::nullopt;
  // Drop the zero bytes that OpenSSL decodes from '=' padding. OpenSSL also accepts '=' in the middle of the text, so
  // validate the input by encoding the result again.
  const auto unpadded_length = text.find_last_not_of('=') + 1;
  bytes.resize(unpadded_length * 3 / 4);
  if (encode_base64(bytes) != text) return std::nullopt;
  return bytes;
}

}  // namespace tidemark::formats
