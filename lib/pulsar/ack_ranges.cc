// Parses individuallyDeletedMessages, for example "[(100:19..100:60],(101:-1..101:4]]". Each bound can be open or
// closed.

#include <algorithm>
#include <charconv>

#include "pulsar/internal_stats.h"

namespace tidemark::pulsar {
namespace {

// Range separators: two dots, or U+2025 or U+2026 in UTF-8 from older Guava versions.
constexpr std::string_view kDots[] = {"..", "\xE2\x80\xA5", "\xE2\x80\xA6"};

// Each function reads from the front of `text` and removes what it has read.
bool consume(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

bool consume_id(std::string_view& text, std::int64_t& id) {
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), id);
  text.remove_prefix(static_cast<std::size_t>(parsed.ptr - text.data()));
  return parsed.ec == std::errc{};
}

bool consume_position(std::string_view& text, model::Position& position) {
  return consume_id(text, position.ledger_id) && consume(text, ":") && consume_id(text, position.entry_id);
}

}  // namespace

std::vector<model::AckRange> parse_ack_ranges(std::string_view text, std::size_t limit) {
  std::vector<model::AckRange> ranges;
  const auto consume_dots = [&](std::string_view dots) { return consume(text, dots); };
  while (ranges.size() < limit) {
    const auto start = text.find_first_of("([");
    if (start == std::string_view::npos) break;
    const bool closed_below = text[start] == '[';
    text.remove_prefix(start + 1);
    model::AckRange range;
    if (!consume_position(text, range.after) || std::ranges::none_of(kDots, consume_dots)) continue;
    if (!consume_position(text, range.through) || !(text.starts_with(']') || text.starts_with(')'))) continue;
    range = {model::with_bounded_entry(range.after), model::with_bounded_entry(range.through)};
    if (closed_below) --range.after.entry_id;
    if (text.starts_with(')')) --range.through.entry_id;
    ranges.push_back(range);
  }
  return ranges;
}

}  // namespace tidemark::pulsar
