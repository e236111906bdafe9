#include "model/name_glob.h"

#include <fnmatch.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>

#include "base/text/escape.h"
#include "model/finding.h"

namespace tidemark::model {
namespace {

constexpr std::string_view kConfiguredGroupPrefix = "{group:";
constexpr std::string_view kTopicsPrefix = "{on:";

// escape_as_glob() escapes '}', so the escaped name of a subscription has no placeholder.
bool is_configured_group(std::string_view glob) {
  return glob.starts_with(kConfiguredGroupPrefix) && glob.ends_with('}') && !glob.ends_with("\\}");
}

bool matches_plain_glob(const std::string& glob, std::string_view name) {
  return fnmatch(glob.c_str(), std::string(name).c_str(), 0) == 0;
}

}  // namespace

std::string group_of_topics(std::string_view subscription, std::string_view topics) {
  std::string group = escape_as_glob(subscription).append(kTopicsPrefix);
  for (std::size_t i = 0; i < topics.size(); i += topics[i] == '\\' ? 2U : 1U)
    group += topics[i] == '\\' || topics[i] == '{' ? '?' : topics[i];
  return group + '}';
}

std::string_view topics_of_group(std::string_view group) {
  if (!group.ends_with('}')) return {};
  const std::size_t start = group.rfind('{');
  if (start == std::string_view::npos || !group.substr(start).starts_with(kTopicsPrefix)) return {};
  const std::string_view topics = group.substr(start + kTopicsPrefix.size());
  return topics.find('\\') == std::string_view::npos ? topics.substr(0, topics.size() - 1) : std::string_view();
}

bool has_chosen_name(std::string_view group) { return !has_generated_names(group) || !topics_of_group(group).empty(); }

bool has_placeholder(std::string_view glob) {
  const auto contains = [&](std::string_view part) { return glob.find(part) != std::string_view::npos; };
  return contains(kGeneratedPart) || contains(kRandomPart) || is_configured_group(glob) ||
         !topics_of_group(glob).empty();
}

std::string configured_group_name(std::string_view configured) {
  return std::string(kConfiguredGroupPrefix).append(configured).append("}");
}

bool glob_matches(const std::string& glob, std::string_view name, std::string_view group) {
  if (has_placeholder(glob)) return glob == group_name_to_glob(group);
  // A scan prints a name such as "[x]" without escapes.
  if (glob == name && exact_name_in(glob) == name) return true;
  return matches_plain_glob(glob, name);
}

bool is_group_named(std::string_view text, std::string_view name, std::string_view group) {
  if (group.empty()) return false;
  const bool looks_like_pattern = name.find_first_of("*}") != std::string_view::npos;
  if (text == group || (text == name && !looks_like_pattern)) return true;
  return text == group_name_to_glob(group) || text == formats::escape_name(group);
}

std::string group_name_with_stars(std::string_view group) {
  if (!topics_of_group(group).empty()) return std::string(group.substr(0, group.rfind(kTopicsPrefix)));
  if (is_configured_group(group)) return "*";
  std::string glob(group);
  for (const std::string_view placeholder : {kGeneratedPart, kRandomPart}) boost::replace_all(glob, placeholder, "*");
  return glob;
}

bool fits_group_name(std::string_view group, std::string_view name) {
  return matches_plain_glob(group_name_with_stars(group), name);
}

std::optional<std::string> exact_name_in(std::string_view glob) {
  if (model::has_generated_names(glob)) return std::nullopt;
  std::string name;
  for (std::size_t i = 0; i < glob.size(); ++i) {
    if (glob[i] == '\\' && i + 1 < glob.size()) ++i;
    name += glob[i];
  }
  return escape_as_glob(name) == glob ? name : std::string(glob);
}

std::string escape_as_glob(std::string_view name) {
  constexpr std::string_view kSpecial = "*?[}\\";
  std::string glob;
  for (const char c : name) {
    if (kSpecial.find(c) != std::string_view::npos) glob += '\\';
    glob += c;
  }
  return glob;
}

std::string group_name_to_glob(std::string_view group) {
  if (!topics_of_group(group).empty()) return std::string(group);
  std::string glob;
  while (!group.empty()) {
    const auto token = group.substr(0, group.front() == '\\' ? 2 : 1);
    glob += token == "*" ? kGeneratedPart : token;
    group.remove_prefix(token.size());
  }
  return glob;
}

}  // namespace tidemark::model
