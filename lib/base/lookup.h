#pragma once
// Lookups in maps and in short lists of values. No function modifies its arguments.

#include <algorithm>
#include <initializer_list>

namespace tidemark {

// Returns a pointer to the value of `key` inside `map`, or nullptr if the key is absent.
template <class Map, class Key>
auto* find_value(Map& map, const Key& key) {
  const auto found = map.find(key);
  return found != map.end() ? &found->second : nullptr;
}

// Returns a copy of the value of `key`, or `fallback` if the key is absent.
template <class Map, class Key>
typename Map::mapped_type value_or_default(const Map& map, const Key& key,
                                           const typename Map::mapped_type& fallback = {}) {
  const auto* value = find_value(map, key);
  return value != nullptr ? *value : fallback;
}

// True if `value` equals any of `choices`.
template <class Value, class Choice>
constexpr bool equals_any(const Value& value, std::initializer_list<Choice> choices) {
  return std::find(choices.begin(), choices.end(), value) != choices.end();
}

}  // namespace tidemark
