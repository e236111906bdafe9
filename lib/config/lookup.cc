// Lookups in the key table. The table has only leaf keys; sections and lists are derived from their paths.
#include "base/lookup.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/syntax.h"
#include "config/keys.h"
#include "config/suggest.h"

namespace tidemark::config {
namespace {

// Splits a key path such as "clusters[].url" into "clusters", "[]" and "url".
std::vector<std::string_view> split_key_path(std::string_view path) {
  std::vector<std::string_view> parts;
  while (!path.empty()) {
    if (path.front() == '.') path.remove_prefix(1);
    const auto length = path.front() == '[' ? 2 : std::min(path.find_first_of(".["), path.size());
    parts.push_back(path.substr(0, length));
    path.remove_prefix(length);
  }
  return parts;
}

// If `name` looks like an inline secret, such as "token", returns the file-based key to use instead.
std::string file_key_for_secret(std::string_view name) {
  if (equals_any(name, {"token", "jwt", "secret", "api_key", "auth_params", "authParams", "bearer"}))
    return "auth.token_file";
  if (name == "client_secret") return "auth.oauth2.key_file";
  if (name == "password" || name == "passphrase") return "auth.basic.password_file";
  return {};
}

bool looks_like_key_name(std::string_view name) {
  static const Syntax key_name("[a-z0-9_-]{0,32}");
  return key_name.matches(name);
}

// Returns the path of a key with this name in any section. A match usually means the YAML is wrongly indented.
std::string find_in_any_section(std::string_view name) {
  for (const auto& key : keys()) {
    const auto parts = split_key_path(key.path);
    const auto found = std::find(parts.begin(), parts.end(), name);
    if (found == parts.end()) continue;
    return key.path.substr(0, static_cast<std::size_t>(found->data() - key.path.data()) + name.size());
  }
  return {};
}

}  // namespace

const Key* find_key(std::string_view path) {
  const auto found = std::find_if(keys().begin(), keys().end(), [&](const Key& key) { return key.path == path; });
  return found == keys().end() ? nullptr : &*found;
}

std::vector<std::string> child_key_names(std::string_view group) {
  const auto above = split_key_path(group);
  std::vector<std::string> names;
  for (const auto& key : keys()) {
    const auto parts = split_key_path(key.path);
    if (parts.size() <= above.size() || !std::equal(above.begin(), above.end(), parts.begin())) continue;
    const std::string name(parts[above.size()]);
    if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
  }
  return names;
}

std::string display_path(std::string_view path, const Index& index) {
  std::string text;
  std::size_t depth = 0;
  for (const auto part : split_key_path(path)) {
    if (!text.empty()) text += '.';
    if (part == "[]") {
      text += std::to_string(index.entries.at(depth++));
    } else {
      text += part == kAnyHeader ? std::string_view(index.header) : part;
    }
  }
  return text;
}

Error unknown_key_error(std::string_view group, const Index& index, std::string_view name) {
  const auto known = child_key_names(group);
  const auto location = display_path(group, index);
  const auto list = fmt::format("valid keys: {}", fmt::join(known, ", "));
  const bool near_secrets = group.find("auth") != std::string_view::npos;
  if ((near_secrets && !looks_like_key_name(name)) || group.ends_with(kAnyHeader)) {
    return {Errc::kConfig,
            fmt::format("unknown key in '{}' (not shown because it may be a secret); {}", location, list)};
  }
  auto line = "unknown key " + in_quotes(location.empty() ? std::string(name) : fmt::format("{}.{}", location, name));
  if (const auto file = file_key_for_secret(name); !file.empty()) {
    line += fmt::format("; store the secret in a file and set '{}' to its path", file);
  } else if (name == "pattern" && std::ranges::count(known, "subscription") > 0) {
    line +=
        "; write one regular expression for each whole name, such as {topic: 'shop/eu/orders', subscription: "
        "'audit-.*'}; " +
        list;
  } else if (const auto near = suggest_similar_word(name, known)) {
    line += fmt::format("; did you mean '{}'?", *near);
  } else if (const auto other = find_in_any_section(name); !other.empty()) {
    line += fmt::format("; did you mean '{}'?", other);
  } else {
    line += "; " + list;
  }
  return {Errc::kConfig, line};
}

}  // namespace tidemark::config
