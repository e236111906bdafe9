#pragma once
// An 8-byte optional int64 for structures with millions of instances. INT64_MIN means empty.

#include <compare>
#include <cstdint>
#include <limits>
#include <optional>

namespace tidemark::model {

class OptionalInt64 {
 public:
  constexpr OptionalInt64() = default;
  constexpr OptionalInt64(std::nullopt_t) {}
  constexpr OptionalInt64(std::int64_t number) : number_(number) {}
  constexpr OptionalInt64(const std::optional<std::int64_t>& number) : number_(number.value_or(kNone)) {}

  constexpr bool has_value() const { return number_ != kNone; }
  constexpr explicit operator bool() const { return has_value(); }
  constexpr std::int64_t operator*() const { return number_; }
  constexpr std::int64_t value_or(std::int64_t other) const { return has_value() ? number_ : other; }
  constexpr std::optional<std::int64_t> get() const { return has_value() ? std::optional(number_) : std::nullopt; }
  constexpr operator std::optional<std::int64_t>() const { return get(); }

  friend constexpr auto operator<=>(const OptionalInt64&, const OptionalInt64&) = default;
  friend constexpr bool operator==(const OptionalInt64&, const OptionalInt64&) = default;
  friend constexpr bool operator==(OptionalInt64 a, std::int64_t b) { return a.has_value() && a.number_ == b; }
  friend constexpr bool operator==(OptionalInt64 a, const std::optional<std::int64_t>& b) { return a.get() == b; }

 private:
  static constexpr std::int64_t kNone = std::numeric_limits<std::int64_t>::min();
  std::int64_t number_ = kNone;
};

}  // namespace tidemark::model
