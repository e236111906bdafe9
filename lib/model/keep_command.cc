#include "model/keep_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/display_text.h"
#include "base/text/utf8.h"
#include "model/keeps.h"

namespace tidemark::model {
namespace {

// Returns a glob that matches whatever any of `globs` matches: their common start and end, around a `*`. The globs must
// be valid UTF-8, and there must be at least one. The result has at most 401 bytes.
std::string common_keep_glob(const std::set<std::string>& globs) {
  const std::string& first = *globs.begin();
  const std::string shortened = shorten_reason(first);
  if (globs.size() == 1 && shortened == first) return first;

  std::string_view start = shortened;
  for (const std::string& glob : globs) {
    while (!glob.starts_with(start) || !formats::is_utf8(start)) start.remove_suffix(1);
  }
  std::string_view end = std::string_view(first).substr(first.size() - shortened.size());
  for (const std::string& glob : globs) {
    const std::string_view rest = std::string_view(glob).substr(start.size());
    while (!rest.ends_with(end) || !formats::is_utf8(end)) end.remove_prefix(1);
  }
  return fmt::format("{}*{}", start, end);
}

}  // namespace

std::vector<std::string> keep_command_parts(std::string_view ns, std::span<const std::string> keys,
                                            std::string_view value) {
  std::vector<std::string> parts{"pulsar-admin namespaces set-properties " + formats::quote_for_shell(ns)};
  for (const std::string& key : keys) {
    // The quotes let the user type a reason of several words.
    const std::string property = formats::quote_for_shell(fmt::format("{}={}", key, value));
    parts.push_back(property.ends_with('\'') ? "-p " + property : fmt::format("-p '{}'", property));
  }
  return parts;
}

std::vector<std::string> keep_keys_covering(std::span<const SubscriptionInNamespace> subscriptions) {
  constexpr std::size_t kMaxExactKeys = 10;
  constexpr std::size_t kMaxExactBytes = 1'000;
  std::set<std::string> key_starts;  // "tidemark.keep:TOPIC:"
  std::set<std::string> names;
  std::set<std::string> exact_keys;
  std::size_t exact_bytes = 0;
  for (const auto& [topic, name] : subscriptions) {
    const std::string name_glob = name.empty() ? "*" : keep_glob_for(name);  // A key cannot have an empty name.
    key_starts.insert(keep_key(topic, ""));
    names.insert(name_glob);
    const std::string key = keep_key(topic, name_glob);
    if (exact_keys.size() <= kMaxExactKeys && exact_keys.insert(key).second) exact_bytes += key.size();
  }
  if (exact_keys.size() <= kMaxExactKeys && exact_bytes <= kMaxExactBytes)
    return {exact_keys.begin(), exact_keys.end()};
  return {common_keep_glob(key_starts) + common_keep_glob(names)};
}

}  // namespace tidemark::model
