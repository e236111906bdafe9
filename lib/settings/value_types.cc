#include "settings/value_types.h"

#include <array>

#include "base/text.h"
#include "base/units.h"
#include "settings/suggest.h"

namespace tidemark::settings {
namespace {

struct Unit {
  const char* name;
  std::int64_t factor;
};

constexpr std::array<Unit, 5> kDurationUnits{{{"d", 86400000}, {"h", 3600000}, {"m", 60000}, {"s", 1000}, {"ms", 1}}};
constexpr std::array<Unit, 4> kSizes{{{"TiB", 1LL << 40}, {"GiB", 1LL << 30}, {"MiB", 1LL << 20}, {"KiB", 1LL << 10}}};

// parse_duration() and parse_size() quote their input in errors, so long or multi-line text is rejected first.
bool is_short_and_plain(std::string_view text) { return in_quotes(text) == fmt::format("'{}'", text); }

Error invalid_value(std::string_view text, const char* what) {
  return {Errc::kConfig, fmt::format("{} is not a valid {}", in_quotes(text), what)};
}

}  // namespace

Result<std::string> Text::parse(std::string_view text) const {
  std::string value(text);
  if (auto valid = check(value); !valid) return valid.error();
  return value;
}

Result<void> Text::check(const std::string& value) const {
  if (!value.empty()) return test(value);
  if (required) return Error{Errc::kConfig, "a value is required"};
  return {};
}

Result<bool> Flag::parse(std::string_view text) {
  if (text == "true") return true;
  if (text == "false") return false;
  return Error{Errc::kConfig, fmt::format("must be true or false, got {}", in_quotes(text))};
}

Result<Duration> DurationTraits::parse(std::string_view text) {
  if (!is_short_and_plain(text)) return invalid_value(text, kTypeName);
  return parse_duration(text);
}

std::string DurationTraits::print(Duration value) {
  if (value.count() == 0) return "0s";
  std::string text;
  auto rest = value.count();
  for (const auto& unit : kDurationUnits) {
    if (rest / unit.factor != 0) text += fmt::format("{}{}", rest / unit.factor, unit.name);
    rest %= unit.factor;
  }
  return text;
}

Result<std::int64_t> SizeTraits::parse(std::string_view text) {
  if (!is_short_and_plain(text)) return invalid_value(text, kTypeName);
  return parse_size(text);
}

std::string SizeTraits::print(std::int64_t value) {
  for (const auto& unit : kSizes) {
    if (value != 0 && value % unit.factor == 0) return fmt::format("{}{}", value / unit.factor, unit.name);
  }
  return fmt::format("{}", value);
}

Result<int> IntegerTraits::parse(std::string_view text) {
  if (const auto value = parse_number<int>(text)) return *value;
  return invalid_value(text, kTypeName);
}

std::string IntegerTraits::print(int value) { return fmt::format("{}", value); }

Result<double> RealTraits::parse(std::string_view text) {
  if (const auto value = parse_number<double>(text)) return *value;
  return invalid_value(text, kTypeName);
}

std::string RealTraits::print(double value) { return fmt::format("{}", value); }

Error not_one_of(std::string_view text, const std::vector<std::string>& words) {
  auto line = fmt::format("{} is not one of: {}", in_quotes(text), fmt::join(words, ", "));
  if (text.empty()) line = fmt::format("a value is required; use one of: {}", fmt::join(words, ", "));
  if (const auto near = nearest(text, words)) line += fmt::format("; did you mean '{}'?", *near);
  return {Errc::kConfig, line};
}

Choice<std::string> one_of(const std::vector<std::string>& words) {
  Choice<std::string> choice;
  for (const auto& word : words) choice.options.emplace_back(word, word);
  return choice;
}

}  // namespace tidemark::settings
