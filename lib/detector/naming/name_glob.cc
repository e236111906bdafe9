#include "detector/naming/name_glob.h"

#include <fnmatch.h>

#include <algorithm>
#include <cctype>

namespace tidemark::detector {

bool glob_matches(const std::string& glob, std::string_view name, std::string_view group) {
  if (glob.find(kGeneratedPart) != std::string::npos) return glob == group_name_to_glob(group);
  return glob == name || fnmatch(glob.c_str(), std::string(name).c_str(), 0) == 0;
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

std::string inexact_glob_for(std::string_view name) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0; };
  const auto index = static_cast<std::size_t>(std::ranges::find_if(name, is_plain) - name.begin());
  if (index == name.size()) return escape_as_glob(name) + "*";
  const std::string before = escape_as_glob(name.substr(0, index));
  const std::string after = escape_as_glob(name.substr(index + 1));
  return before + '[' + name[index] + ']' + after;
}

std::string group_name_to_glob(std::string_view group) {
  std::string glob;
  while (!group.empty()) {
    const auto token = group.substr(0, group.front() == '\\' ? 2 : 1);
    glob += token == "*" ? kGeneratedPart : token;
    group.remove_prefix(token.size());
  }
  return glob;
}

}  // namespace tidemark::detector
