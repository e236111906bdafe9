#pragma once

#include <algorithm>
#include <string_view>

namespace tidemark::model {

// Returns whether `text` has the form "tenant/namespace" or the older "tenant/cluster/namespace", with no empty part.
inline bool is_namespace_name(std::string_view text) {
  const auto slashes = std::ranges::count(text, '/');
  return (slashes == 1 || slashes == 2) && !text.starts_with('/') && !text.ends_with('/') &&
         text.find("//") == std::string_view::npos;
}

}  // namespace tidemark::model
