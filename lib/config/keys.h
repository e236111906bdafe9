#pragma once
// The table of configuration keys, which drives loading, --set, validation and the reference page. Table paths mark
// lists with "[]", as in "clusters[].url". Users write indexes instead, as in "clusters.0.url". The table is immutable.

#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "config/settings.h"

namespace tidemark::config {

// Placeholder for the user-chosen header name in a key path such as "restore.http_headers.<header>.values[]".
inline constexpr std::string_view kAnyHeader = "<header>";

// The values of the placeholders in a key path, such as the list index that "[]" stands for in "clusters[].url".
struct Index {
  std::array<std::size_t, 2> entries{};  // The list index for each "[]", from left to right.
  std::string header;                    // The HTTP header name that "<header>" stands for.
};

// The definition of one configuration key: its path, its documentation, and how to read, set and validate its value.
struct Key {
  std::string path;
  std::string kind;  // Type description, e.g. "duration from 1s to 1d".
  std::string help;

  // Parses `text` and stores it as this configuration key's value. A list index equal to the list's size appends an
  // entry, even if parsing fails. Errors do not include the key name.
  std::function<Result<void>(Settings&, const Index&, std::string_view text)> set;
  // Returns this key's value as it is written in the configuration file. A list index equal to the list's size returns
  // the default value. Larger indexes are not allowed.
  std::function<std::string(Settings, const Index&)> get;
  // Returns an error for each value of this key that is invalid or missing, with the value's display_path().
  std::function<std::vector<std::pair<std::string, Error>>(const Settings&)> check;
  // Returns this key's value in every list entry, by its display_path(). The values can be secrets.
  std::function<std::map<std::string, std::string>(const Settings&)> values;
  // Returns true if the value `text` is a secret. --set rejects such a value, because other users can see command
  // lines.
  std::function<bool(std::string_view text)> is_secret = [](std::string_view) { return false; };
};

// Returns the definitions of all configuration keys.
const std::vector<Key>& keys();

// Returns the definition of the configuration key with a path such as "clusters[].url", or nullptr if there is none.
const Key* find_key(std::string_view path);

// Returns kConfig, naming the key, if `running` and `reloaded` differ in a key that only a restart can apply. A reload
// applies the thresholds, overrides, owners, silences, namespace lists and credentials.
Result<void> check_reloadable(const Settings& running, const Settings& reloaded);

// Returns the key names directly under `group`, or {"[]"} if it is a list. Pass "" for the top level.
std::vector<std::string> child_key_names(std::string_view group);

// Converts a table path such as "clusters[].url" to the form shown to users, such as "clusters.0.url".
std::string display_path(std::string_view path, const Index& index);

// Returns the error for an unknown key, with a suggested correction if there is one.
Error unknown_key_error(std::string_view group, const Index& index, std::string_view name);

}  // namespace tidemark::config
