#include "detector/naming/generated.h"

#include <optional>

#include "detector/naming/generated_parts.h"
#include "detector/naming/name_text.h"
#include "model/name_glob.h"

namespace tidemark::detector {
namespace {

// Matches a machine-generated part of a subscription name, trying the most specific formats first.
Part match_generated_part(const NameScanner& scanner, bool after_part) {
  for (const auto find : {match_uuid, match_timestamp, match_network_address, match_allocated_id}) {
    if (const auto part = find(scanner); part.length > 0) return part;
  }
  if (const auto part = match_pod_suffix(scanner, after_part); part.length > 0) return part;
  for (const auto find : {match_hex_number, match_generated_number}) {
    if (const auto part = find(scanner); part.length > 0) return part;
  }
  return {};
}

// A StatefulSet appends a dash and the number of the replica.
bool is_ordinal(const NameScanner& scanner, const Part& part) {
  const bool is_number = part.length == scanner.token().size() && all_chars_match<is_digit>(scanner.token());
  return is_number && part.kind == PartKind::kInstance && scanner.before() == '-' && scanner.ends_name(part.length);
}

bool has_allocated_id(std::string_view name) {
  for (std::size_t at = 0; at < name.size();) {
    const NameScanner scanner(name, at);
    if (match_allocated_id(scanner).length > 0) return true;
    at += scanner.token().size() + 1;
  }
  return false;
}

}  // namespace

Generated find_generated(std::string_view name) {
  Generated found;
  // A name with a 64-bit ID was built by a program, so treat its short numbers as generated too.
  const bool all_numbers = has_allocated_id(name);
  bool after_part = false;
  std::size_t star_end = 0;  // the length of the group up to its last wildcard
  for (std::size_t at = 0; at < name.size();) {
    if (!is_token_char(name[at])) {
      found.group += model::escape_as_glob(name.substr(at++, 1));
      continue;
    }
    const NameScanner scanner(name, at);
    auto part = match_generated_part(scanner, after_part);
    if (part.length == 0 && all_numbers) part = match_any_number(scanner);
    // Adjacent wildcards are merged, so "etl-*-*" becomes "etl-*".
    const bool extends_star = after_part && part.prefix_length == 0 && found.group.size() - star_end <= 2;
    after_part = part.length > 0;
    if (!after_part) {
      found.group += scanner.token();
      at += scanner.token().size();
      continue;
    }
    if (extends_star) found.group.resize(star_end - 1);
    found.group.append(name.substr(at, part.prefix_length)).append("*");
    star_end = found.group.size();
    found.has_only_ordinal = !found.any && is_ordinal(scanner, part);
    found.has_unique_part = found.has_unique_part || part.is_unique || part.kind == PartKind::kDate;
    at += part.length;
    found.any = true;
    found.run_id = found.run_id || part.kind != PartKind::kInstance;
    found.dated = found.dated || part.kind == PartKind::kDate;
  }
  return found;
}

bool has_form_of_group_name(std::string_view glob) {
  if (glob == "*" || model::has_placeholder(glob)) return false;
  std::optional<std::size_t> last_star;
  for (std::size_t i = 0; i < glob.size(); i += glob[i] == '\\' ? 2U : 1U) {
    if (glob[i] == '?' || glob[i] == '[') return false;
    if (glob[i] != '*') continue;
    // A generated part ends a word, and find_generated() merges two parts that only a separator divides.
    const bool ends_word = i + 1 == glob.size() || !is_token_char(glob[i + 1]);
    if (!ends_word || (last_star && i - *last_star <= 2)) return false;
    last_star = i;
  }
  return last_star.has_value();
}

}  // namespace tidemark::detector
