// Implements --set KEY=VALUE, which overrides one configuration key, such as "clusters.0.url".
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/text.h"
#include "config/keys.h"
#include "config/load.h"
#include "config/string_checks.h"
#include "config/suggest.h"

namespace tidemark::config {
namespace {

constexpr std::size_t kMaxListEntries = 10000;

// The configuration key that a --set argument refers to.
struct Target {
  std::string path;  // Key path with "[]" in place of list indexes.
  Index index{};
};

Error set_option_error(const std::string& text) { return {Errc::kConfig, "--set: " + text}; }

std::optional<std::size_t> parse_list_index(std::string_view text) {
  const auto number = parse_number<std::size_t>(text);
  return number && *number < kMaxListEntries ? number : std::nullopt;
}

// Appends one part of a --set key, such as "0" in "clusters.0.url", to `target`. `depth` counts the list indexes so
// far.
Result<void> append_key_part(Target& target, std::size_t& depth, std::string_view part) {
  const auto known = child_key_names(target.path);
  if (!known.empty() && known.front() == "[]") {
    const auto number = parse_list_index(part);
    const auto list = display_path(target.path, target.index);
    if (!number) return set_option_error(fmt::format("{} is a list; add an index, e.g. {}.0", list, list));
    target.index.entries.at(depth++) = *number;
    target.path += "[]";
    return {};
  }
  if (!known.empty() && known.front() == kAnyHeader) {
    if (const auto valid = check_header_name(part); !valid)
      return set_option_error(valid.error().at(target.path).text());
    target.index.header = part;
    part = kAnyHeader;
  }
  if (std::find(known.begin(), known.end(), part) == known.end()) {
    if (!known.empty()) return set_option_error(unknown_key_error(target.path, target.index, part).text());
    return set_option_error(fmt::format("{} has no nested keys", display_path(target.path, target.index)));
  }
  target.path += (target.path.empty() ? "" : ".") + std::string(part);
  return {};
}

Result<Target> find_target(std::string_view name) {
  Target target;
  std::size_t depth = 0;
  while (true) {
    const auto dot = name.find('.');
    if (auto valid = append_key_part(target, depth, name.substr(0, dot)); !valid) return valid.error();
    if (dot == std::string_view::npos) return target;
    name.remove_prefix(dot + 1);
  }
}

}  // namespace

Result<void> apply_set(Settings& settings, std::string_view assignment) {
  const auto equals = assignment.find('=');
  if (equals == std::string_view::npos) {
    const auto name = assignment.substr(0, assignment.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_."));
    return set_option_error(
        fmt::format("missing '=' after {}; use KEY=VALUE, e.g. poll.interval=30s", in_quotes(name)));
  }
  const auto target = find_target(assignment.substr(0, equals));
  if (!target) return target.error();
  const auto name = display_path(target->path, target->index);
  const auto* key = find_key(target->path);
  if (key == nullptr) {
    const auto below = child_key_names(target->path).front();
    return set_option_error(fmt::format("{} is not a single value; set one of its keys, e.g. {}.{}=...", name, name,
                                        below == "[]" ? "0" : below));
  }
  if (key->is_secret(assignment.substr(equals + 1)))
    return set_option_error(name +
                            ": the command line would expose this secret; set it in a file and pass --config FILE");
  auto changed = settings;
  if (auto valid = key->set(changed, target->index, assignment.substr(equals + 1)); !valid) {
    return set_option_error(valid.error().at(name).text());
  }
  settings = std::move(changed);
  return {};
}

}  // namespace tidemark::config
