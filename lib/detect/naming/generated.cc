#include "detect/naming/generated.h"

#include "detect/naming/generated_parts.h"

namespace tidemark::detect {
namespace {

// Matches a machine-generated part of a subscription name, trying the most specific formats first.
Part part_at(const NameScanner& scanner, bool after_part) {
  for (const auto find : {anonymous_at, uuid_at, timestamp_at, address_at, machine_at, allocated_id_at}) {
    if (const auto part = find(scanner); part.length > 0) return part;
  }
  if (const auto part = pod_at(scanner, after_part); part.length > 0) return part;
  for (const auto find : {hash_at, number_at}) {
    if (const auto part = find(scanner); part.length > 0) return part;
  }
  return {};
}

bool has_allocated_id(std::string_view name) {
  for (std::size_t at = 0; at < name.size();) {
    const NameScanner scanner(name, at);
    if (allocated_id_at(scanner).length > 0) return true;
    at += scanner.token().size() + 1;
  }
  return false;
}

// Appends a wildcard. Adjacent wildcards are merged, so "etl-*-*" becomes "etl-*".
void add_star(std::string& group) {
  auto end = group.size();
  while (end > 0 && group.size() - end < 2 && !is_word(group[end - 1]) && group[end - 1] != '*') --end;
  if (end > 0 && end < group.size() && group[end - 1] == '*') {
    group.resize(end);
  } else {
    group += '*';
  }
}

}  // namespace

Generated find_generated(std::string_view name) {
  Generated found;
  // A program assembled a name that has such an ID, so its short numbers are node or channel numbers.
  const bool all_numbers = has_allocated_id(name);
  bool after_part = false;
  for (std::size_t at = 0; at < name.size();) {
    if (!is_word(name[at])) {
      found.group += name[at++];
      continue;
    }
    const NameScanner scanner(name, at);
    auto part = part_at(scanner, after_part);
    if (part.length == 0 && all_numbers) part = any_number_at(scanner);
    after_part = part.length > 0;
    if (!after_part) {
      found.group += scanner.token();
      at += scanner.token().size();
      continue;
    }
    found.group += name.substr(at, part.prefix_length);
    add_star(found.group);
    found.single_use += name.substr(at, part.single_use);
    at += part.length;
    found.any = true;
    found.run_id = found.run_id || part.kind != PartKind::kInstance;
    found.dated = found.dated || part.kind == PartKind::kDate;
  }
  return found;
}

}  // namespace tidemark::detect
