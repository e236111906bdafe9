#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

namespace tidemark::formats {

struct ListOptions {
  std::size_t max_shown = SIZE_MAX;
  std::size_t total = 0;  // the length of the whole list, if the caller has only its first names
  std::string_view separator = ", ";
};

// Joins the first names and counts the others, as in "a, b, c and 4 more". Thread-safe.
template <class Names>
std::string abbreviated_list(const Names& names, const ListOptions& options) {
  const std::size_t shown = std::min(names.size(), options.max_shown);
  const auto end = std::next(names.begin(), static_cast<std::ptrdiff_t>(shown));
  std::string text = fmt::to_string(fmt::join(names.begin(), end, options.separator));
  const std::size_t total = std::max(names.size(), options.total);
  if (total > shown) text += fmt::format(" and {} more", total - shown);
  return text;
}

}  // namespace tidemark::formats
