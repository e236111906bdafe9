#include "detect/naming/name_glob.h"

#include <fnmatch.h>

namespace tidemark::detect {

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

std::string group_name_to_glob(std::string_view group) {
  std::string glob;
  while (!group.empty()) {
    const auto token = group.substr(0, group.front() == '\\' ? 2 : 1);
    glob += token == "*" ? kGeneratedPart : token;
    group.remove_prefix(token.size());
  }
  return glob;
}

}  // namespace tidemark::detect
