#pragma once
// Binary search in a sorted sequence.

#include <algorithm>
#include <functional>

namespace tidemark {

// Returns a pointer to the first element of `sorted` that has `key`, or nullptr if there is none. `key_of` is a
// function or member pointer that gives an element's key. The keys must be in ascending order. Modifies nothing.
template <class Range, class Key, class KeyOf>
auto* find_sorted(Range& sorted, const Key& key, KeyOf key_of) {
  const auto found = std::ranges::lower_bound(sorted, key, {}, key_of);
  return found != sorted.end() && std::invoke(key_of, *found) == key ? &*found : nullptr;
}

}  // namespace tidemark
