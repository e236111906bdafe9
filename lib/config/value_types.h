#pragma once
// The value types of configuration keys. Each has parse() to read text, check() to validate a value, print() to format
// it and describe() to name the type in the reference page.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/name_pattern.h"
#include "base/result.h"
#include "base/text.h"
#include "base/time.h"
#include "base/units.h"
#include "config/suggest.h"

namespace tidemark::config {

// The type of a string setting, which the function `validate_text` validates. It may be empty unless `required` is
// true.
struct Text {
  using ValidateFunction = Result<void> (*)(std::string_view);
  ValidateFunction validate_text;
  bool required = false;

  Result<std::string> parse(std::string_view text) const {
    std::string value(text);
    if (auto valid = check(value); !valid) return valid.error();
    return value;
  }
  Result<void> check(const std::string& value) const {
    if (!value.empty()) return validate_text(value);
    if (required) return Error{Errc::kConfig, "a value is required"};
    return {};
  }
  static std::string print(const std::string& value) { return value; }
  static std::string describe() { return "string"; }
};

// A regular expression that must match a whole name. An empty pattern is accepted unless the key is required.
struct WholeNamePattern {
  bool required = false;

  Result<NamePattern> parse(std::string_view text) const {
    if (required && text.empty()) return Error{Errc::kConfig, "a value is required"};
    auto pattern = NamePattern::compile(text);
    if (!pattern) return Error{Errc::kConfig, fmt::format("{} is {}", in_quotes(text), pattern.error().text())};
    return pattern;
  }
  static Result<void> check(const NamePattern&) { return {}; }
  static std::string print(const NamePattern& pattern) { return pattern.text(); }
  static std::string describe() { return "string"; }
};

// A boolean in any spelling that yaml-cpp accepts, such as "true", "True" or "yes".
struct Flag {
  static Result<bool> parse(std::string_view text);
  static Result<void> check(bool) { return {}; }
  static std::string print(bool value) { return value ? "true" : "false"; }
  static std::string describe() { return "boolean"; }
};

// Formats a duration without rounding, e.g. "1m30s".
inline std::string print_value(Duration value) {
  if (value.count() == 0) return "0s";
  std::string text;
  auto rest = value.count();
  for (const auto& [unit, ms] : {std::pair{"d", 86400000}, {"h", 3600000}, {"m", 60000}, {"s", 1000}, {"ms", 1}}) {
    if (rest / ms != 0) text += fmt::format("{}{}", rest / ms, unit);
    rest %= ms;
  }
  return text;
}

// Formats a size without rounding, e.g. "8MiB".
inline std::string print_value(std::int64_t bytes) {
  for (const auto& [unit, factor] :
       {std::pair{"TiB", 1LL << 40}, {"GiB", 1LL << 30}, {"MiB", 1LL << 20}, {"KiB", 1LL << 10}}) {
    if (bytes != 0 && bytes % factor == 0) return fmt::format("{}{}", bytes / factor, unit);
  }
  return fmt::to_string(bytes);
}

inline std::string print_value(int number) { return fmt::to_string(number); }
inline std::string print_value(double number) { return fmt::format("{}", number); }

// A setting whose value must be in [low, high]. If Value is std::int64_t, the setting is a size, such as "8MiB".
template <class Value>
struct ValueRange {
  static constexpr bool kIsDuration = std::is_same_v<Value, Duration>;
  static constexpr bool kIsSize = std::is_same_v<Value, std::int64_t>;
  static constexpr const char* kNumberName = std::is_integral_v<Value> ? "integer" : "number";
  static constexpr const char* kTypeName = kIsDuration ? "duration" : (kIsSize ? "size" : kNumberName);

  Value low;
  Value high;

  Result<Value> parse(std::string_view text) const {
    Result<Value> value = Error{Errc::kConfig, fmt::format("{} is not a valid {}", in_quotes(text), kTypeName)};
    // Do not pass long or multi-line text to parse_duration() or parse_size(), because their errors quote all of it.
    [[maybe_unused]] const bool quotable = in_quotes(text) == fmt::format("'{}'", text);
    if constexpr (kIsDuration) {
      if (quotable) value = parse_duration(text);
    } else if constexpr (kIsSize) {
      if (quotable) value = parse_size(text);
    } else if (const auto number = parse_number<Value>(text)) {
      value = *number;
    }
    if (!value) return value;
    if (auto valid = check(*value); !valid) return valid.error();
    return value;
  }
  Result<void> check(Value value) const {
    if (value >= low && value <= high) return {};
    return Error{Errc::kConfig,
                 fmt::format("must be between {} and {}, got {}", print(low), print(high), print(value))};
  }
  static std::string print(Value value) { return print_value(value); }
  std::string describe() const { return fmt::format("{} from {} to {}", kTypeName, print(low), print(high)); }
};

using DurationRange = ValueRange<Duration>;
using SizeRange = ValueRange<std::int64_t>;
using IntegerRange = ValueRange<int>;
using NumberRange = ValueRange<double>;

// The type of a duration setting that has no default, so the user must set it to a value in `range`.
struct RequiredDuration {
  DurationRange range;

  Result<Duration> parse(std::string_view text) const { return range.parse(text); }
  Result<void> check(std::optional<Duration> value) const {
    if (!value) return Error{Errc::kConfig, "a value is required"};
    return range.check(*value);
  }
  static std::string print(std::optional<Duration> value) { return value ? print_value(*value) : ""; }
  std::string describe() const { return range.describe(); }
};

// A number in `range`, or "auto", which is stored as an empty optional.
template <class Value>
struct NumberOrAuto {
  ValueRange<Value> range;

  Result<std::optional<Value>> parse(std::string_view text) const {
    if (text == "auto") return std::optional<Value>{};
    const auto value = range.parse(text);
    if (!value) return value.error();
    return std::optional(*value);
  }
  Result<void> check(std::optional<Value> value) const { return value ? range.check(*value) : Result<void>{}; }
  static std::string print(std::optional<Value> value) { return value ? print_value(*value) : "auto"; }
  std::string describe() const { return range.describe() + ", or auto"; }
};

// Returns an error that lists the allowed values and suggests the closest one.
inline Error invalid_choice_error(std::string_view text, const std::vector<std::string>& words) {
  auto line = fmt::format("{} is not one of: {}", in_quotes(text), fmt::join(words, ", "));
  if (text.empty()) line = fmt::format("a value is required; use one of: {}", fmt::join(words, ", "));
  if (const auto near = suggest_similar_word(text, words)) line += fmt::format("; did you mean '{}'?", *near);
  return {Errc::kConfig, line};
}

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
    return invalid_choice_error(text, words());
  }
  Result<void> check(const T& wanted) const {
    for (const auto& [word, value] : options) {
      if (value == wanted) return {};
    }
    return invalid_choice_error(print(wanted), words());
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
inline Choice<std::string> one_of(const std::vector<std::string>& words) {
  Choice<std::string> choice;
  for (const auto& word : words) choice.options.emplace_back(word, word);
  return choice;
}

}  // namespace tidemark::config
