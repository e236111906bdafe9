// Matchers for network addresses, UUIDs and dates in subscription names.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/syntax.h"
#include "detector/naming/generated_parts.h"

namespace tidemark::detector {
namespace {

// A regular expression for a character that is_token_char() rejects.
constexpr std::string_view kNonWord = R"([^[:alnum:]\x80-\xff])";

// Matches an IPv4 address such as 10.0.13.7 or 10-0-13-7. Returns the match length, or 0.
std::size_t ipv4_length(const NameScanner& scanner, char separator) {
  constexpr std::string_view kOctet = R"((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d))";
  static const Syntax address(fmt::format(R"({0}\.{0}\.{0}\.{0}|{0}-{0}-{0}-{0}|{0}_{0}_{0}_{0})", kOctet));
  const auto length = address.prefix_length(scanner.rest());
  const bool continues = scanner.after(length) == separator && is_digit(scanner.after(length + 1));
  return continues ? 0 : length;
}

// Matches an IPv6 address. '-' may replace ':' if all eight groups are present. Returns the match length, or 0.
std::size_t ipv6_length(std::string_view text, char separator) {
  // An IPv6 address has at most eight groups. Match up to nine, so that a longer sequence is rejected below.
  static const Syntax groups("[[:xdigit:]]{1,4}((:[[:xdigit:]]{0,4}){2,8}|(-[[:xdigit:]]{0,4}){7,8})");
  const auto address = text.substr(0, groups.prefix_length(text));
  const auto separators = std::ranges::count(address, separator);
  const bool shortened = separators < 7 && address.find("::") != std::string_view::npos;
  const bool whole = separators == 7 || shortened;
  return whole && count_matching_chars<is_digit>(address) >= 2 ? address.size() : 0;
}

// Matches a date such as 2024-01-15, 20240115 or 2024-01. Returns the match length, or 0.
std::size_t date_length(std::string_view text) {
  if (!is_year(text.substr(0, 4))) return 0;
  static const Syntax date(fmt::format(R"(\d\d\d\d({month}{day}|{gap}{month}({gap}{day})?))", fmt::arg("gap", kNonWord),
                                       fmt::arg("month", "(0[1-9]|1[0-2])"),
                                       fmt::arg("day", R"((0[1-9]|[12]\d|3[01]))")));
  const auto length = date.prefix_length(text);
  const bool mixes_separators = length == 10 && text[7] != text[4];  // the 15 in 2024-01_15 is not a day
  return mixes_separators ? 7 : length;
}

// Matches the time after a date: [T_ -]10:30[:00[.123]][Z|+00:00]. Colons may be omitted or replaced by other
// separators.
std::size_t time_length(std::string_view text) {
  static const Syntax hour_and_minute(fmt::format(R"(\D?([01]\d|2[0-3]){}?[0-5]\d)", kNonWord));
  static const Syntax second(fmt::format(R"({}?[0-5]\d(\.\d+)?)", kNonWord));
  static const Syntax other_number(fmt::format(R"({}\d)", kNonWord));
  static const Syntax zone(R"(Z|\+(0\d|1[0-4]):[0-5]\d)");
  const auto minute_end = hour_and_minute.prefix_length(text);
  if (minute_end == 0) return 0;
  const auto end = minute_end + second.prefix_length(text.substr(minute_end));
  if (end == minute_end && other_number.prefix_length(text.substr(end)) > 0) return 0;
  return end + zone.prefix_length(text.substr(end));
}

// Counts the hex digits that `text` starts with. This rules out most tokens faster than a regular expression.
std::size_t leading_hex_digits(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::find_if_not(text, is_hex) - text.begin());
}

constexpr std::array<std::string_view, 4> kMachineWords{"instance", "host", "vm", "node"};

}  // namespace

// A UUID's shape is so distinct that it needs no separator, as in "relay4c07500b-5764-...".
Part match_uuid(const NameScanner& scanner) {
  constexpr std::size_t kFirstFieldLength = 8;
  const std::size_t token_length = scanner.token().size();
  if (token_length < kFirstFieldLength) return {};
  const std::size_t word_length = token_length - kFirstFieldLength;
  const std::string_view text = scanner.rest().substr(word_length);
  if (leading_hex_digits(text) != kFirstFieldLength) return {};
  static const Syntax uuid("[[:xdigit:]]{8}((-[[:xdigit:]]{4}){3}-|(_[[:xdigit:]]{4}){3}_)[[:xdigit:]]{12}");
  const auto length = uuid.prefix_length(text);
  return length > 0 ? Part{word_length + length, PartKind::kRunId, word_length, /*is_unique=*/true} : Part{};
}

Part match_network_address(const NameScanner& scanner) {
  const auto text = scanner.rest();
  const auto digits = leading_hex_digits(text);
  const char separator = scanner.after(digits);
  if (digits > 4 || std::string_view(".:-_").find(separator) == std::string_view::npos) return {};
  static const Syntax mac_with_colons("[[:xdigit:]]{2}(:[[:xdigit:]]{2}){5}");
  static const Syntax mac_with_dashes("[[:xdigit:]]{2}(-[[:xdigit:]]{2}){5}");
  for (const auto length : {ipv4_length(scanner, separator), mac_with_colons.prefix_length(text),
                            ipv6_length(text, separator), mac_with_dashes.prefix_length(text)}) {
    if (length > 0 && scanner.token_ends_after(length)) return {length, PartKind::kInstance, 0};
  }
  return {};
}

// A timestamp after a word such as "instance" or "host" identifies a machine, not a job run.
Part match_timestamp(const NameScanner& scanner) {
  const auto date = date_length(scanner.rest());
  if (date == 0) return {};
  const auto kind = is_one_of(scanner.token_before(), kMachineWords) ? PartKind::kInstance : PartKind::kDate;
  const auto time = time_length(scanner.rest().substr(date));
  if (scanner.token_ends_after(date + time)) return {date + time, kind, 0};
  return scanner.token_ends_after(date) ? Part{date, kind, 0} : Part{};
}

}  // namespace tidemark::detector
