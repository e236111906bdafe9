#pragma once
// Binary search in a sorted sequence.

#include <algorithm>
#include <functional>
#include <string_view>

namespace tidemark {

// Returns a pointer to the first element of `sorted` that has `key`, or nullptr if there is none. `key_of` is a
// function or member pointer that gives an element's key. The keys must be in ascending order. Modifies nothing.
template <class Range, class Key, class KeyOf>
auto* find_sorted(Range& sorted, const Key& key, KeyOf key_of) {
  const auto found = std::ranges::lower_bound(sorted, key, {}, key_of);
  return found != sorted.end() && std::invoke(key_of, *found) == key ? &*found : nullptr;
}

template <class List>
void sort_by_name(List& list) {
  const auto by_name = [](const auto& a, const auto& b) { return a.name < b.name; };
  // std::stable_sort() allocates a buffer and moves the items, even if they are in order.
  if (!std::ranges::is_sorted(list, by_name)) std::ranges::stable_sort(list, by_name);
}

// Returns the item with this name, or nullptr. The list must be sorted by name.
template <class List>
auto* find_named(const List& list, std::string_view name) {
  return find_sorted(list, name, [](const auto& item) -> std::string_view { return item.name; });
}

}  // namespace tidemark
