#pragma once
// The patterns with which a user selects subscriptions. Every group name is such a pattern. All functions are
// thread-safe.

#include <string>
#include <string_view>

namespace tidemark::detect {

// Stands for a generated part of a name, such as a pod suffix or a UUID, whereas '*' matches any text.
inline constexpr std::string_view kGeneratedPart = "{id}";

// True if `glob` matches the whole subscription name. The syntax is that of fnmatch(3), except that a glob with
// kGeneratedPart matches exactly the members of one group. `group` is the subscription's NameOrigin::group.
bool glob_matches(const std::string& glob, std::string_view name, std::string_view group);

// Returns a glob that matches only this name.
std::string glob_of_name(std::string_view name);

// Returns a glob that matches only the members of this group: "web-{id}" for "web-*", which also matches "web-admin".
std::string glob_of_group(std::string_view group);

}  // namespace tidemark::detect
