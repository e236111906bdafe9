#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace tidemark::formats {

using FlatObject = std::map<std::string, std::string>;

// Returns the top-level strings and integers of a small JSON object as text, or nullopt if `json` is not an object.
// There is no error message, so the input may contain secrets. Thread-safe.
std::optional<FlatObject> read_flat_object(std::string_view json);

}  // namespace tidemark::formats
