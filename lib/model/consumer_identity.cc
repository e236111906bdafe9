#include "model/consumer_identity.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>

namespace tidemark::model {
namespace {

constexpr std::size_t kMaxConsumerTextBytes = 100;
constexpr std::size_t kMaxMetadataBytes = 512;
constexpr std::array<const char*, 2> kOwnerKeys{"owner", "team"};

bool suggests_secret(std::string key) {
  constexpr std::array kWords{"secret", "token", "pass",   "pwd",     "cred",      "auth",    "key",
                              "cert",   "jwt",   "bearer", "private", "signature", "session", "cookie"};
  for (auto& c : key) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return std::ranges::any_of(kWords, [&](const char* word) { return key.find(word) != std::string::npos; });
}

// True for a URL that may have a user name or password, such as "postgres://user:password@host".
bool has_credentials(const std::string& value) { return value.find('@', value.find("://")) != std::string::npos; }

// Appends `text` and a terminating zero byte. A long text is cut between two UTF-8 characters.
void append_field(std::string_view text, std::string& out) {
  auto size = std::min({text.size(), text.find('\0'), kMaxConsumerTextBytes});
  while (size > 0 && size < text.size() && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80) --size;
  out.append(text.substr(0, size)).push_back('\0');
}

std::string take_field(std::string_view& encoded) {
  const auto field = encoded.substr(0, encoded.find('\0'));
  encoded.remove_prefix(std::min(field.size() + 1, encoded.size()));
  return std::string(field);
}

}  // namespace

// Encodes these strings in order: client version, role, metadata keys and values, an empty key that ends the metadata,
// address and consumer name.
std::string encode_consumer(const ConsumerIdentity& consumer) {
  std::string out;
  append_field(consumer.client_version, out);
  append_field(consumer.role, out);
  const auto limit = out.size() + kMaxMetadataBytes;
  // Write the "owner" and "team" metadata first, so that the size limit never drops them.
  for (const bool names_owner : {true, false}) {
    for (const auto& [key, value] : consumer.metadata) {
      if ((std::ranges::count(kOwnerKeys, key) > 0) != names_owner || suggests_secret(key) || has_credentials(value))
        continue;
      const auto start = out.size();
      append_field(key, out);
      append_field(value, out);
      if (out[start] == '\0' || out.size() > limit) out.resize(start);
    }
  }
  append_field("", out);
  append_field(consumer.address, out);
  append_field(consumer.name, out);
  if (out.find_first_not_of('\0') == std::string::npos) out.clear();
  return out;
}

ConsumerIdentity decode_consumer(std::string_view encoded) {
  ConsumerIdentity consumer;
  consumer.client_version = take_field(encoded);
  consumer.role = take_field(encoded);
  for (auto key = take_field(encoded); !key.empty(); key = take_field(encoded))
    consumer.metadata[key] = take_field(encoded);
  consumer.address = take_field(encoded);
  consumer.name = take_field(encoded);
  return consumer;
}

std::string owner_in_metadata(const ConsumerIdentity& consumer) {
  for (const auto* key : kOwnerKeys) {
    const auto found = consumer.metadata.find(key);
    if (found != consumer.metadata.end() && !found->second.empty()) return found->second;
  }
  return {};
}

std::vector<std::string> format_consumer_fields(const ConsumerIdentity& consumer) {
  std::vector<std::string> fields;
  const auto add = [&](const std::string& field, const std::string& value) {
    if (!value.empty()) fields.push_back(field + "=" + value);
  };
  add("name", consumer.name);
  add("address", consumer.address);
  add("client_version", consumer.client_version);
  add("role", consumer.role);
  for (const auto& [key, value] : consumer.metadata) add("metadata." + key, value);
  return fields;
}

std::string to_string(const ConsumerIdentity& consumer) {
  return fmt::format("{}", fmt::join(format_consumer_fields(consumer), ", "));
}

}  // namespace tidemark::model
