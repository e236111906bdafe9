// Matchers for Kubernetes pod suffixes, numbers and hashes in subscription names.
#include <array>

#include "detector/naming/generated_parts.h"

namespace tidemark::detector {
namespace {

// True for the characters that Kubernetes uses in random name suffixes.
bool is_pod_char(char c) { return std::string_view("bcdfghjklmnpqrstvwxz2456789").find(c) != std::string_view::npos; }

bool could_be_pod_suffix(std::string_view token) { return token.size() == 5 && all_chars_match<is_pod_char>(token); }

// Returns the token after the next `length` characters and a dash if it could be a pod suffix, or an empty string.
std::string_view pod_suffix_after(const NameScanner& scanner, std::size_t length) {
  const auto next = scanner.token_after(length);
  return scanner.after(length) == '-' && could_be_pod_suffix(next) ? next : std::string_view{};
}

// A number after one of these words, as in "phase-2", is not treated as generated.
constexpr std::array<std::string_view, 31> kNumberedWords{
    "v",    "ver",  "version", "release", "phase", "stage", "tier",   "level", "layer",  "gen",  "step",
    "wave", "area", "zone",    "region",  "q",     "top",   "iso",    "rfc",   "edi",    "http", "tls",
    "psd",  "java", "ios",     "android", "rev",   "round", "iphone", "log4j", "windows"};

// A number after one of these words belongs to a region name, as in us-east-1.
constexpr std::array<std::string_view, 9> kDirections{"east",      "west",      "north",     "south",    "central",
                                                      "northeast", "northwest", "southeast", "southwest"};

// A number after one of these words is an instance number, as in "worker12" or "worker-3-orders".
constexpr std::array<std::string_view, 13> kInstanceWords{"worker", "host",         "node",  "server", "instance",
                                                          "pod",    "replica",      "vm",    "thread", "executor",
                                                          "shard",  "streamthread", "runner"};

// True for kInstanceWords and for node roles such as "datanode" and "queryNode".
bool is_instance_word(std::string_view word) {
  return is_one_of(word, kInstanceWords) || (word.size() >= 7 && same_word(word.substr(word.size() - 4), "node"));
}

// A Kubernetes CronJob appends the scheduled time in Unix minutes to job names. Accepts the years 2019 to 2034.
bool is_cron_minute(std::string_view digits) {
  const auto value = parse_number<int>(digits).value_or(0);
  return digits.size() == 8 && value >= 25'771'680 && value < 34'187'040;
}

bool is_version(const NameScanner& scanner, std::string_view digits) {
  const auto before = scanner.token_before();
  if (scanner.before() == '.' && !before.empty() && is_digit(before.back())) return true;
  return scanner.after(digits.size()) == '.' && is_digit(scanner.after(digits.size() + 1));
}

std::size_t count_leading_letters(std::string_view token) {
  return static_cast<std::size_t>(std::ranges::find_if_not(token, is_letter) - token.begin());
}

// Counts the transitions between letters and digits.
std::size_t letter_digit_changes(std::string_view token) {
  std::size_t changes = 0;
  for (std::size_t i = 1; i < token.size(); ++i) {
    if (is_digit(token[i]) != is_digit(token[i - 1])) ++changes;
  }
  return changes;
}

// Matches a word directly followed by an instance number, such as worker12 or web00012.
Part match_numbered_word(std::string_view token) {
  const auto letters = count_leading_letters(token);
  const auto stem = token.substr(0, letters);
  const auto digits = token.substr(letters);
  if (letters == 0 || !all_chars_match<is_digit>(digits) || is_one_of(stem, kNumberedWords)) return {};
  const bool padded = digits.size() >= 3 && digits[0] == '0';
  if (!padded && digits.size() < 5 && !is_instance_word(stem)) return {};
  return {token.size(), digits.size() >= 5 && !padded ? PartKind::kRunId : PartKind::kInstance, letters};
}

}  // namespace

Part match_pod_suffix(const NameScanner& scanner, bool after_part) {
  const auto token = scanner.token();
  const auto suffix = pod_suffix_after(scanner, token.size());
  // Deployment pods end in a template hash (a number on old Kubernetes versions) and a five-character suffix.
  if (!suffix.empty() && token.size() <= 10) {
    const bool hash = token.size() >= 6 && all_chars_match<is_pod_char>(token) && !is_cron_minute(token);
    const bool number = token.size() >= 9 && all_chars_match<is_digit>(token);
    const bool unambiguous =
        token.size() >= 8 || (count_matching_chars<is_digit>(token) > 0 && count_matching_chars<is_digit>(suffix) > 0);
    if ((hash || number) && unambiguous) return {token.size() + 6, PartKind::kInstance, 0, /*is_unique=*/true};
  }
  if (scanner.before() != '-' || !scanner.ends_name(token.size())) return {};
  // The pods of a CronJob or an indexed Job end in a number and a five-character suffix.
  if (after_part && could_be_pod_suffix(token)) return {token.size(), PartKind::kRunId, 0, /*is_unique=*/true};
  return {};
}

Part match_allocated_id(const NameScanner& scanner) {
  constexpr std::size_t kMinDigits = 15;  // longer than a Unix time in milliseconds or a date with a time
  const auto token = scanner.token();
  const auto id = token.substr(0, token.find('v'));
  if (id.size() < kMinDigits || !all_chars_match<is_digit>(id)) return {};
  const bool has_shard = id.size() < token.size();
  if (has_shard && !all_chars_match<is_digit>(token.substr(id.size() + 1))) return {};
  const auto next = scanner.token_after(token.size());
  const auto flag = next == "true" || next == "false" ? 1 + next.size() : 0;
  return {token.size() + flag, has_shard ? PartKind::kInstance : PartKind::kRunId, 0};
}

Part match_any_number(const NameScanner& scanner) {
  const auto digits = scanner.token();
  const auto before = scanner.token_before();
  if (!all_chars_match<is_digit>(digits) || is_version(scanner, digits) || is_one_of(before, kNumberedWords) ||
      is_one_of(before, kDirections))
    return {};
  return {digits.size(), PartKind::kInstance, 0};
}

Part match_generated_number(const NameScanner& scanner) {
  const auto digits = scanner.token();
  if (!all_chars_match<is_digit>(digits)) return match_numbered_word(digits);
  const auto length = digits.size();
  // A long number may be a Unix timestamp with fractional seconds.
  if (length >= 9) {
    const bool fraction = scanner.after(length) == '.' && all_chars_match<is_digit>(scanner.token_after(length));
    const std::size_t fraction_length = fraction ? 1 + scanner.token_after(length).size() : 0;
    return {length + fraction_length, PartKind::kRunId, 0, /*is_unique=*/true};
  }
  const auto before = scanner.token_before();
  if (is_version(scanner, digits) || is_year(digits) || is_one_of(before, kNumberedWords)) return {};
  const auto suffix = pod_suffix_after(scanner, length);
  const bool in_pod = !suffix.empty() && scanner.ends_name(length + 6);
  const bool last = scanner.ends_name(length) || in_pod;
  if (last && is_cron_minute(digits)) return {length, PartKind::kDate, 0};
  if (length >= 6) return {length, PartKind::kRunId, 0};
  if (is_instance_word(before)) return {length, PartKind::kInstance, 0};
  if (!last || is_one_of(before, kDirections)) return {};
  return {length, length >= 3 ? PartKind::kRunId : PartKind::kInstance, 0};
}

Part match_hex_number(const NameScanner& scanner) {
  const auto token = scanner.token();
  const auto length = token.size();
  const auto digits = count_matching_chars<is_digit>(token);
  // Eight or more hex digits are a hash. Seven count as a short commit ID if letters and digits alternate.
  const bool hex = all_chars_match<is_hex>(token) && digits >= 2 && digits < length;
  if (hex && (length >= 8 || (length == 7 && letter_digit_changes(token) >= 2)))
    return {length, PartKind::kRunId, 0, /*is_unique=*/true};
  return {};
}

}  // namespace tidemark::detector
