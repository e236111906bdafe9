// Matchers for network addresses, UUIDs, cloud machine names and dates in subscription names.
#include <array>
#include <span>

#include "detect/naming/generated_parts.h"

namespace tidemark::detect {
namespace {

// Matches groups of hex digits of the given `lengths`, joined by `separator`. Returns the match length, or 0.
std::size_t hex_groups(std::string_view text, char separator, std::span<const std::size_t> lengths) {
  std::size_t at = 0;
  for (std::size_t i = 0; i < lengths.size(); ++i) {
    if (i > 0) {
      if (at >= text.size() || text[at] != separator) return 0;
      ++at;
    }
    for (std::size_t digits = 0; digits < lengths[i]; ++digits, ++at) {
      if (at >= text.size() || !is_hex(text[at])) return 0;
    }
  }
  return at;
}

constexpr std::array<std::size_t, 5> kUuid{8, 4, 4, 4, 12};
constexpr std::array<std::size_t, 6> kMac{2, 2, 2, 2, 2, 2};

// Matches an IPv4 address such as 10.0.13.7 or 10-0-13-7. Returns the match length, or 0.
std::size_t ipv4_length(const NameScanner& scanner) {
  const auto text = scanner.rest();
  std::size_t at = 0;
  char separator = '\0';
  for (int i = 0; i < 4; ++i) {
    if (i > 0) {
      if (at >= text.size() || is_word(text[at]) || (i > 1 && text[at] != separator)) return 0;
      separator = text[at++];
    }
    const auto digits = text.substr(at, 4).find_first_not_of("0123456789");
    const auto part = text.substr(at, digits == std::string_view::npos ? 4 : digits);
    const auto value = number_of(part);
    if (!value || *value > 255 || (part.size() > 1 && part[0] == '0')) return 0;
    at += part.size();
  }
  const bool dotted = separator == '.' || separator == '-' || separator == '_';
  const bool continues = scanner.after(at) == separator && is_digit(scanner.after(at + 1));
  return dotted && !continues ? at : 0;
}

// Matches an IPv6 address. '-' may replace ':' if all eight groups are present. Returns the match length, or 0.
std::size_t ipv6_length(const NameScanner& scanner) {
  const auto text = scanner.rest();
  for (const char separator : {':', '-'}) {
    std::size_t at = 0;
    std::size_t digits = 0;
    int separators = 0;
    bool shortened = false;
    for (; at < text.size() && (is_hex(text[at]) || text[at] == separator); ++at) {
      if (is_hex(text[at])) {
        if (++digits > 4) break;
        continue;
      }
      if (digits == 0) shortened = true;
      digits = 0;
      if (++separators > 7) break;
    }
    const bool whole = separators == 7 || (shortened && separators >= 2 && separators < 7 && separator == ':');
    if (digits <= 4 && whole && count<is_digit>(text.substr(0, at)) >= 2) return at;
  }
  return 0;
}

// True if `text` starts with a two-digit number in the given inclusive range.
bool two_digits(std::string_view text, int min, int max) {
  const auto value = number_of(text.substr(0, 2));
  return text.size() >= 2 && value && *value >= min && *value <= max;
}

// Matches a date such as 2024-01-15, 20240115 or 2024-01. Returns the match length, or 0.
std::size_t date_length(std::string_view text) {
  if (!is_year(text.substr(0, 4))) return 0;
  if (two_digits(text.substr(4), 1, 12) && text.size() >= 8 && two_digits(text.substr(6), 1, 31)) return 8;
  if (text.size() < 7 || is_word(text[4]) || !two_digits(text.substr(5), 1, 12)) return 0;
  if (text.size() >= 10 && text[7] == text[4] && two_digits(text.substr(8), 1, 31)) return 10;
  return 7;
}

// Matches the time after a date: [T_ -]10:30[:00[.123]][Z|+00:00]. Colons may be omitted or replaced by other
// separators.
std::size_t time_length(std::string_view text) {
  std::size_t at = !text.empty() && !is_digit(text[0]) ? 1 : 0;
  int parts = 0;
  while (parts < 3 && two_digits(text.substr(std::min(at, text.size())), 0, parts == 0 ? 23 : 59)) {
    at += 2;
    ++parts;
    if (parts < 3 && at + 1 < text.size() && !is_word(text[at]) && is_digit(text[at + 1])) ++at;
  }
  if (parts < 2) return 0;
  if (at < text.size() && text[at] == '.' && at + 1 < text.size() && is_digit(text[at + 1])) {
    ++at;
    while (at < text.size() && is_digit(text[at])) ++at;
  }
  if (at < text.size() && text[at] == 'Z') return at + 1;
  const bool offset = at + 5 < text.size() && text[at] == '+' && text[at + 3] == ':' &&
                      two_digits(text.substr(at + 1), 0, 14) && two_digits(text.substr(at + 4), 0, 59);
  return offset ? at + 6 : at;
}

constexpr std::array<std::string_view, 4> kMachines{"instance", "host", "vm", "node"};

}  // namespace

Part uuid_at(const NameScanner& scanner) {
  for (const char separator : {'-', '_'}) {
    const auto length = hex_groups(scanner.rest(), separator, kUuid);
    if (length > 0 && scanner.ends_token(length)) return {length, PartKind::kRunId, 0};
  }
  return {};
}

Part address_at(const NameScanner& scanner) {
  for (const auto length : {ipv4_length(scanner), hex_groups(scanner.rest(), ':', kMac), ipv6_length(scanner),
                            hex_groups(scanner.rest(), '-', kMac)}) {
    if (length > 0 && scanner.ends_token(length)) return {length, PartKind::kInstance, 0};
  }
  return {};
}

// A timestamp after a word such as "instance" or "host" identifies a machine, not a job run.
Part timestamp_at(const NameScanner& scanner) {
  const auto kind = is_one_of(scanner.token_before(), kMachines) ? PartKind::kInstance : PartKind::kDate;
  const auto date = date_length(scanner.rest());
  if (date == 0) return {};
  const auto time = time_length(scanner.rest().substr(date));
  if (time > 0 && scanner.ends_token(date + time)) return {date + time, kind, 0};
  return scanner.ends_token(date) ? Part{date, kind, 0} : Part{};
}

Part machine_at(const NameScanner& scanner) {
  const auto token = scanner.token();
  const auto before = scanner.token_before();
  const auto digits = count<is_digit>(token);
  // EC2 instance IDs: i-0abc123def4567890, i-1a2b3c4d.
  if (token == "i" && scanner.after(1) == '-') {
    const auto id = scanner.token_after(1);
    if ((id.size() == 8 || id.size() == 17) && all<is_hex>(id)) return {2 + id.size(), PartKind::kInstance, 0};
  }
  // Azure scale set instances: "vmss" followed by six base-36 characters.
  if (token.starts_with("vmss") && token.size() == 10) return {token.size(), PartKind::kInstance, 4};
  // GCE managed instance groups: "mig-" followed by four characters.
  if (token.size() == 4 && same_word(before, "mig") && scanner.ends_name(4)) return {4, PartKind::kInstance, 0};
  // Windows host names: DESKTOP-AB12CD3, WIN-1A2B3C4D5E6.
  const bool windows = before == "DESKTOP" || before == "LAPTOP" || before == "WIN";
  const auto is_capital = [](char c) { return is_digit(c) || is_upper(c); };
  if (windows && token.size() >= 7 && digits > 0 && std::ranges::all_of(token, is_capital))
    return {token.size(), PartKind::kInstance, 0};
  return {};
}

}  // namespace tidemark::detect
