#include "config/rule_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <ranges>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "base/tokens.h"
#include "config/cluster_rules.h"
#include "config/keys.h"
#include "config/load.h"
#include "config/suggest.h"

namespace tidemark::config {
namespace {

bool is_rule(const Key& key) {
  constexpr auto kPrefixes =
      std::to_array<std::string_view>({"detect.", "origins[].", "owners[].", "silences[].", "clusters[].namespaces.",
                                       "clusters[].tenant", "clusters[].shard", "poll.interval"});
  return std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return key.path.starts_with(prefix); });
}

// The key and the list indexes that a name such as "silences.0.reason" stands for.
struct RuleName {
  const Key* key = nullptr;  // null if there is no such key
  Index index = {};
  std::size_t last_index = 0;
};

RuleName parse_rule_name(std::string_view name) {
  RuleName parsed;
  std::string path;
  std::size_t depth = 0;
  while (!name.empty()) {
    const std::string_view part = take_until(name, '.');
    const std::optional<std::size_t> number = parse_number<std::size_t>(part);
    if (number && depth < parsed.index.entries.size()) {
      parsed.last_index = parsed.index.entries.at(depth++) = *number;
      path += "[]";
    } else {
      path.append(path.empty() ? "" : ".").append(part);
    }
  }
  parsed.key = find_key(path);
  return parsed;
}

}  // namespace

RuleList list_rules(const Settings& settings, const Cluster& cluster) {
  Settings of_cluster = with_rules_for_cluster(settings, cluster.name);
  of_cluster.clusters = {cluster};
  // A list can only be extended at its end, so its entries must be assigned in order.
  std::multimap<std::size_t, std::string> by_index;
  for (const Key& key : keys()) {
    if (!is_rule(key)) continue;
    for (const auto& [name, value] : key.values(of_cluster)) {
      if (!value.empty()) by_index.emplace(parse_rule_name(name).last_index, fmt::format("{}={}", name, value));
    }
  }
  const auto assignments = std::views::values(by_index);
  return {assignments.begin(), assignments.end()};
}

bool assigns_rule(std::string_view assignment) {
  const Key* key = parse_rule_name(take_until(assignment, '=')).key;
  return key != nullptr && is_rule(*key);
}

RuleList without_owner_rules(RuleList rules) {
  std::erase_if(rules, [](const std::string& rule) { return rule.starts_with("owners."); });
  return rules;
}

Result<Settings> parse_rules(const RuleList& rules, const std::string& url) {
  Settings settings;
  settings.clusters.emplace_back().url = url;
  for (std::string_view value : rules) {
    const std::string_view name = take_until(value, '=');
    const RuleName rule = parse_rule_name(name);
    if (rule.key == nullptr || !is_rule(*rule.key))
      return Error{Errc::kConfig, fmt::format("this version of Tidemark does not know the key {}", in_quotes(name))};
    if (const Result<void> stored = rule.key->set(settings, rule.index, value); !stored)
      return stored.error().at(std::string(name));
  }
  if (const Result<void> valid = validate(settings); !valid) return valid.error();
  return settings;
}

}  // namespace tidemark::config
