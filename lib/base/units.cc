#include "base/units.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <span>
#include <utility>

#include "base/rounded.h"
#include "base/syntax.h"
#include "base/text.h"

namespace tidemark {
namespace {

struct Unit {
  std::string_view name;
  std::int64_t factor;
};

constexpr std::array<Unit, 6> kTimeUnits{
    {{"w", 604800000}, {"d", 86400000}, {"h", 3600000}, {"m", 60000}, {"s", 1000}, {"ms", 1}}};

// Parses an integer and its unit suffix, and removes both from the front of `text`.
bool consume_quantity(std::string_view& text, std::int64_t& number, std::string_view& unit) {
  const auto got = std::from_chars(text.data(), text.data() + text.size(), number);
  if (got.ec != std::errc{} || number < 0) return false;
  text.remove_prefix(static_cast<std::size_t>(got.ptr - text.data()));
  static const Syntax letters("[A-Za-z]*");
  const auto length = letters.prefix_length(text);
  unit = text.substr(0, length);
  text.remove_prefix(length);
  return true;
}

// Returns the bytes in a unit such as "K", "KB" or "KiB", or 0 if the unit is unknown.
std::int64_t bytes_per_unit(std::string_view unit) {
  if (unit.empty() || unit == "B") return 1;
  static const Syntax multiple("[KMGT](B|iB)?");
  if (!multiple.matches(unit)) return 0;
  const auto power = std::string_view("KMGT").find(unit.front());
  return std::int64_t{1024} << (10 * power);
}

// True if number * factor exceeds a quarter of the int64 maximum. The margin lets callers add such values safely.
bool overflows(std::int64_t number, std::int64_t factor) {
  return number > std::numeric_limits<std::int64_t>::max() / 4 / factor;
}

}  // namespace

Result<Duration> parse_duration(std::string_view text) {
  const auto invalid = [&] {
    return Error{Errc::kConfig,
                 fmt::format("'{}' is not a valid duration; use a number and a unit, e.g. 90s, 30m, 6h or 8d", text)};
  };
  auto rest = text;
  std::int64_t total = 0;
  if (rest.empty()) return invalid();
  while (!rest.empty()) {
    std::int64_t number = 0;
    std::string_view name;
    if (!consume_quantity(rest, number, name)) return invalid();
    const auto* unit = std::ranges::find(kTimeUnits, name, &Unit::name);
    if (unit == kTimeUnits.end() || overflows(number, unit->factor)) return invalid();
    total += number * unit->factor;
    if (overflows(total, 1)) return invalid();
  }
  return Duration{total};
}

Result<std::int64_t> parse_size(std::string_view text) {
  auto rest = text;
  std::int64_t number = 0;
  std::string_view name;
  const auto factor = consume_quantity(rest, number, name) && rest.empty() ? bytes_per_unit(name) : 0;
  if (factor == 0 || overflows(number, factor)) {
    return Error{Errc::kConfig, fmt::format("'{}' is not a valid size; use e.g. 512KiB, 16MiB or 1GiB", text)};
  }
  return number * factor;
}

Result<std::int64_t> parse_displayed_size(std::string_view text) {
  const auto number = parse_number<double>(text.substr(0, text.size() - 2)).value_or(-1);
  for (const auto& [unit, factor] : {std::pair{"kB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}}) {
    if (text.ends_with(unit) && number >= 0) return rounded(number * factor);
  }
  return parse_size(text);
}

std::string format_duration(Duration length) {
  auto rest = length.count();
  if (rest < 0) return "-" + format_duration(-length);
  if (rest < 1000) return fmt::format("{}ms", rest);
  const auto shown = std::span(kTimeUnits).subspan(1, 4);  // the units d, h, m and s
  auto unit = std::ranges::find_if(shown, [&](const Unit& candidate) { return candidate.factor <= rest; });
  auto text = fmt::format("{}{}", rest / unit->factor, unit->name);
  rest %= unit->factor;
  ++unit;
  if (unit != shown.end() && rest >= unit->factor) text += fmt::format(" {}{}", rest / unit->factor, unit->name);
  return text;
}

std::string format_count_with_noun(std::int64_t count, std::string_view singular, std::string_view plural) {
  if (count == 1) return fmt::format("1 {}", singular);
  return plural.empty() ? fmt::format("{} {}s", count, singular) : fmt::format("{} {}", count, plural);
}

std::string format_bytes(std::int64_t bytes) {
  constexpr std::array<const char*, 6> kNames{"B", "kB", "MB", "GB", "TB", "PB"};
  if (bytes < 0) return "-" + format_bytes(-bytes);
  if (bytes < 1000) return fmt::format("{} B", bytes);
  auto value = static_cast<double>(bytes);
  std::size_t step = 0;
  while (value >= 999.95 && step + 1 < kNames.size()) {
    value /= 1000;
    ++step;
  }
  return fmt::format("{:.1f} {}", value, kNames[step]);
}

std::string format_stored_bytes(std::int64_t total, std::int64_t offloaded) {
  if (offloaded <= 0) return format_bytes(total);
  return fmt::format("{} ({} on bookies, {} offloaded)", format_bytes(total), format_bytes(total - offloaded),
                     format_bytes(offloaded));
}

std::string format_freed_bytes(std::string now_text, std::int64_t now, std::int64_t after_rollover) {
  if (after_rollover <= now / 10) return now_text;
  const std::string later = format_bytes(after_rollover) + " after the next ledger rollover";
  return now == 0 ? later : fmt::format("{} now and {}", now_text, later);
}

}  // namespace tidemark
