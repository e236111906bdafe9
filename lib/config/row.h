#pragma once
// Templates that build a Key from a chain of member pointers into Settings. Used only by keys.cc.

#include <map>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "config/keys.h"

namespace tidemark::config {

template <class T>
inline constexpr bool kIsList = false;
template <class T>
inline constexpr bool kIsList<std::vector<T>> = true;

// Returns a pointer to the setting reached through a chain of member pointers. A list index equal to the list's size
// appends an entry. Returns nullptr for a larger index.
template <class Object, class Member, class... Rest>
auto* locate_setting(Object& object, const std::size_t* index, Member member, Rest... rest) {
  auto& next = object.*member;
  if constexpr (kIsList<std::remove_reference_t<decltype(next)>>) {
    if (*index == next.size()) next.emplace_back();
    const bool exists = *index < next.size();
    if constexpr (sizeof...(rest) == 0) {
      return exists ? &next[*index] : nullptr;
    } else {
      using Found = decltype(locate_setting(next[0], index, rest...));
      return exists ? locate_setting(next[*index], index + 1, rest...) : Found{nullptr};
    }
  } else if constexpr (sizeof...(rest) == 0) {
    return &next;
  } else {
    return locate_setting(next, index, rest...);
  }
}

// Calls `visitor(value, index)` for the setting reached through a chain of member pointers. A setting inside a list is
// visited once per list entry.
template <class Object, class Visitor>
void visit_setting(const Object& object, Index& index, std::size_t, const Visitor& visitor) {
  visitor(object, std::as_const(index));
}
template <class Object, class Visitor, class Member, class... Rest>
void visit_setting(const Object& object, Index& index, std::size_t depth, const Visitor& visitor, Member member,
                   Rest... rest) {
  const auto& next = object.*member;
  if constexpr (kIsList<std::decay_t<decltype(next)>>) {
    for (std::size_t i = 0; i < next.size(); ++i) {
      index.entries[depth] = i;
      visit_setting(next[i], index, depth + 1, visitor, rest...);
    }
  } else {
    visit_setting(next, index, depth, visitor, rest...);
  }
}

// Parses `text` as the value type `kind` and stores it in the setting `target`. A null `target` means that
// locate_setting() was given a list index that is too large, which is reported as an error.
template <class Value, class Kind>
Result<void> parse_and_store(Value* target, const Kind& kind, std::string_view text) {
  if (target == nullptr) return Error{Errc::kConfig, "list indexes must start at 0 and have no gaps"};
  auto value = kind.parse(text);
  if (!value) return value.error();
  *target = std::move(*value);
  return {};
}

// Bundles the member pointers that lead from Settings to one setting, such as at(&Settings::log, &Log::level).
template <class... Members>
std::tuple<Members...> at(Members... members) {
  return {members...};
}

// Defines the configuration key `path`, which has the value type `kind` and is stored in the setting at `members`.
template <class... Members, class Kind>
Key row(std::string path, std::tuple<Members...> members, Kind kind, std::string help) {
  const auto get = [=](Settings settings, const Index& index) {
    return std::apply([&](auto... m) { return kind.print(*locate_setting(settings, index.entries.data(), m...)); },
                      members);
  };
  const auto set = [=](Settings& settings, const Index& index, std::string_view text) -> Result<void> {
    auto* target = std::apply([&](auto... m) { return locate_setting(settings, index.entries.data(), m...); }, members);
    return parse_and_store(target, kind, text);
  };
  const auto check = [=](const Settings& settings) {
    std::vector<std::pair<std::string, Error>> errors;
    const auto visitor = [&](const auto& value, const Index& index) {
      if (auto valid = kind.check(value); !valid) errors.emplace_back(display_path(path, index), valid.error());
    };
    Index index{};
    std::apply([&](auto... m) { visit_setting(settings, index, 0, visitor, m...); }, members);
    return errors;
  };
  const auto values = [=](const Settings& settings) {
    std::map<std::string, std::string> printed;
    const auto visitor = [&](const auto& value, const Index& index) {
      printed[display_path(path, index)] = kind.print(value);
    };
    Index index{};
    std::apply([&](auto... m) { visit_setting(settings, index, 0, visitor, m...); }, members);
    return printed;
  };
  return {path, kind.describe(), std::move(help), set, get, check, values};
}

}  // namespace tidemark::config
