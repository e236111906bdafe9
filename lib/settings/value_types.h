#pragma once
// The value types of configuration keys. Each has parse() to read text, check() to validate a value, print() to format
// it and describe() to name the type in the reference page.

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace tidemark::settings {

// A string validated by `test`. An empty string is accepted unless the key is required.
struct Text {
  using Test = Result<void> (*)(std::string_view);
  Test test;
  bool required = false;

  Result<std::string> parse(std::string_view text) const;
  Result<void> check(const std::string& value) const;
  static std::string print(const std::string& value) { return value; }
  static std::string describe() { return "string"; }
};

// A boolean. Only "true" and "false" are accepted.
struct Flag {
  static Result<bool> parse(std::string_view text);
  static Result<void> check(bool) { return {}; }
  static std::string print(bool value) { return value ? "true" : "false"; }
  static std::string describe() { return "boolean"; }
};

// A value in an inclusive range. `Traits` supplies parsing and formatting.
template <class Traits>
struct Ranged {
  using Value = typename Traits::Value;
  Value low;
  Value high;

  Result<Value> parse(std::string_view text) const {
    auto value = Traits::parse(text);
    if (!value) return value.error();
    if (auto valid = check(*value); !valid) return valid.error();
    return value;
  }
  Result<void> check(Value value) const {
    if (value >= low && value <= high) return {};
    return Error{Errc::kConfig,
                 fmt::format("must be between {} and {}, got {}", print(low), print(high), print(value))};
  }
  static std::string print(Value value) { return Traits::print(value); }
  std::string describe() const { return fmt::format("{} from {} to {}", Traits::kTypeName, print(low), print(high)); }
};

struct DurationTraits {
  using Value = Duration;
  static constexpr const char* kTypeName = "duration";
  static Result<Duration> parse(std::string_view text);
  static std::string print(Duration value);  // Formats without rounding, e.g. "1m30s".
};

struct SizeTraits {
  using Value = std::int64_t;
  static constexpr const char* kTypeName = "size";
  static Result<std::int64_t> parse(std::string_view text);
  static std::string print(std::int64_t value);  // Formats without rounding, e.g. "8MiB".
};

struct IntegerTraits {
  using Value = int;
  static constexpr const char* kTypeName = "integer";
  static Result<int> parse(std::string_view text);
  static std::string print(int value);
};

struct RealTraits {
  using Value = double;
  static constexpr const char* kTypeName = "number";
  static Result<double> parse(std::string_view text);
  static std::string print(double value);
};

using DurationRange = Ranged<DurationTraits>;
using Size = Ranged<SizeTraits>;
using IntegerRange = Ranged<IntegerTraits>;
using Real = Ranged<RealTraits>;

// A number in `range`, or "auto", which is stored as an empty optional.
struct RealOrAuto {
  Real range;

  Result<std::optional<double>> parse(std::string_view text) const {
    if (text == "auto") return std::optional<double>{};
    const auto value = range.parse(text);
    if (!value) return value.error();
    return std::optional(*value);
  }
  Result<void> check(std::optional<double> value) const { return value ? range.check(*value) : Result<void>{}; }
  static std::string print(std::optional<double> value) { return value ? Real::print(*value) : "auto"; }
  std::string describe() const { return range.describe() + ", or auto"; }
};

// Returns an error that lists the allowed values and suggests the closest one.
Error not_one_of(std::string_view text, const std::vector<std::string>& words);

// An enumeration that maps each allowed word to a value.
template <class T>
struct Choice {
  std::vector<std::pair<std::string, T>> options;

  std::vector<std::string> words() const {
    std::vector<std::string> all;
    all.reserve(options.size());
    for (const auto& [word, value] : options) all.push_back(word);
    return all;
  }
  Result<T> parse(std::string_view text) const {
    for (const auto& [word, value] : options) {
      if (word == text) return value;
    }
    return not_one_of(text, words());
  }
  Result<void> check(const T& wanted) const {
    for (const auto& [word, value] : options) {
      if (value == wanted) return {};
    }
    return not_one_of(print(wanted), words());
  }
  std::string print(const T& wanted) const {
    for (const auto& [word, value] : options) {
      if (value == wanted) return word;
    }
    return {};
  }
  std::string describe() const { return fmt::format("one of {}", fmt::join(words(), ", ")); }
};

// Returns the type of a required string setting that accepts only the given words.
Choice<std::string> one_of(const std::vector<std::string>& words);

}  // namespace tidemark::settings
