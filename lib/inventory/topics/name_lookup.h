#pragma once
// Binary search by name in lists of subscriptions or cursors. A topic can have thousands of them.

#include <algorithm>
#include <string_view>
#include <utility>

namespace tidemark::inventory {

template <class List>
void sort_by_name(List& list) {
  const auto by_name = [](const auto& a, const auto& b) { return a.name < b.name; };
  constexpr std::size_t kMaxInsertionSort = 8;  // std::stable_sort allocates even for the shortest lists
  if (list.size() > kMaxInsertionSort) return std::stable_sort(list.begin(), list.end(), by_name);
  for (auto item = list.begin(); item != list.end(); ++item) {
    const auto place = std::upper_bound(list.begin(), item, *item, by_name);
    if (place == item) continue;
    auto moved = std::move(*item);
    std::move_backward(place, item, item + 1);
    *place = std::move(moved);
  }
}

// Returns the item with this name, or nullptr. The list must be sorted by name.
template <class List>
const typename List::value_type* find_named(const List& list, std::string_view name) {
  const auto at = std::lower_bound(list.begin(), list.end(), name,
                                   [](const auto& item, std::string_view wanted) { return item.name < wanted; });
  return at != list.end() && at->name == name ? &*at : nullptr;
}

}  // namespace tidemark::inventory
