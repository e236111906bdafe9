#pragma once
// Binary search by name in lists of subscriptions or cursors. A topic can have thousands of them.

#include <algorithm>
#include <string_view>

namespace tidemark {

template <class List>
void sort_by_name(List& list) {
  const auto by_name = [](const auto& a, const auto& b) { return a.name < b.name; };
  // std::stable_sort() allocates a buffer and moves the items, even if they are in order.
  if (!std::ranges::is_sorted(list, by_name)) std::ranges::stable_sort(list, by_name);
}

// Returns the item with this name, or nullptr. The list must be sorted by name.
template <class List>
const typename List::value_type* find_named(const List& list, std::string_view name) {
  const auto at = std::lower_bound(list.begin(), list.end(), name,
                                   [](const auto& item, std::string_view wanted) { return item.name < wanted; });
  return at != list.end() && at->name == name ? &*at : nullptr;
}

}  // namespace tidemark
