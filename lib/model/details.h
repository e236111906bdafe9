#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace tidemark::model {

// One value that supports a finding, such as a backlog size. nullptr means unknown.
using DetailValue = std::variant<std::nullptr_t, bool, std::int64_t, double, std::string, std::string_view>;

// An ordered list of named values that support a verdict or finding. Copies share storage until one of them is
// modified. Concurrent reads are safe; modification is not thread-safe.
class Details {
 public:
  // A name and its value. The name and any string_view value must outlive the list, as string literals do.
  using value_type = std::pair<std::string_view, DetailValue>;
  using const_iterator = const value_type*;

  Details() = default;
  Details(std::initializer_list<value_type> values) : values_(std::make_shared<std::vector<value_type>>(values)) {}

  const_iterator begin() const { return values_ ? values_->data() : nullptr; }
  const_iterator end() const { return begin() + size(); }
  std::size_t size() const { return values_ ? values_->size() : 0; }
  bool empty() const { return size() == 0; }

  // Returns the value with this name, or nullopt if there is none of type T.
  template <class T>
  std::optional<T> get(std::string_view name) const {
    const auto* found = std::ranges::find(*this, name, &value_type::first);
    const auto* value = found != end() ? std::get_if<T>(&found->second) : nullptr;
    return value != nullptr ? std::optional(*value) : std::nullopt;
  }
  bool contains(std::string_view name) const { return std::ranges::count(*this, name, &value_type::first) > 0; }

  void emplace_back(std::string_view name, DetailValue value) { mutable_values().emplace_back(name, std::move(value)); }
  // Appends the named value, unless the optional is empty.
  template <class Optional>
  void add_if_known(std::string_view name, const Optional& value) {
    if (value) emplace_back(name, *value);
  }
  void reserve(std::size_t count) { mutable_values().reserve(count); }

 private:
  std::vector<value_type>& mutable_values() {
    if (!values_) {
      values_ = std::make_shared<std::vector<value_type>>();
    } else if (values_.use_count() > 1) {
      values_ = std::make_shared<std::vector<value_type>>(*values_);
    }
    return *values_;
  }

  std::shared_ptr<std::vector<value_type>> values_;
};

}  // namespace tidemark::model
