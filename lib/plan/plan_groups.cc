#include "plan/plan_groups.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/lookup.h"
#include "base/units.h"
#include "detector/naming/connected_members.h"
#include "detector/naming/naming.h"
#include "detector/naming/origin.h"
#include "model/name_glob.h"
#include "model/results/groups.h"
#include "plan/group_text.h"

namespace tidemark::plan {

EvidenceStrength evidence_strength_of(const PlannedRemoval& removal) {
  if (removal.may_be_in_use) return EvidenceStrength::kMayBeInUse;
  if (is_abandoned_or_unused(removal.state)) return EvidenceStrength::kInactive;
  return removal.state == model::State::kSuspect ? EvidenceStrength::kSuspect : EvidenceStrength::kSelectedByName;
}

ApprovalKey ApprovalKey::of(const PlannedRemoval& removal) {
  const std::string ns(model::namespace_of(removal.topic));
  if (removal.has_delayed_messages) return {ns, removal.subscription, evidence_strength_of(removal), removal.topic};
  return {ns, removal.group, evidence_strength_of(removal)};
}

namespace {

// Groups `removals` and sorts the groups by size. The sizes take into account that subscriptions outside the plan may
// pin the same ledgers.
std::vector<std::pair<results::Group, std::vector<PlannedRemoval>>> group_and_sort_by_size(
    std::deque<PlannedRemoval> removals, const results::Evaluation& evaluation) {
  using Names = std::pair<std::string, std::string>;
  std::map<ApprovalKey, std::vector<PlannedRemoval>> by_key;
  std::map<Names, std::set<EvidenceStrength>> strengths;  // by namespace and pattern
  for (; !removals.empty(); removals.pop_front()) {
    const ApprovalKey key = ApprovalKey::of(removals.front());
    strengths[{key.ns, removals.front().group}].insert(key.evidence);
    by_key[key].push_back(std::move(removals.front()));
  }
  // The ranking counts a pattern's unlisted members with its strongest part. Each other part gets a unique label.
  std::map<Names, std::string> keys;                     // the labels, by topic and subscription
  std::map<Names, std::vector<PlannedRemoval>> members;  // by namespace and label
  for (auto& [key, of_key] : by_key) {
    const bool is_strongest = key.topic.empty() && key.evidence == *strengths.at({key.ns, key.name}).begin();
    const std::string label = is_strongest ? key.name : '\0' + std::to_string(members.size());
    for (const PlannedRemoval& member : of_key) keys[{member.topic, member.subscription}] = label;
    members[{key.ns, label}] = std::move(of_key);
  }
  const auto find = [&](const results::Subscription& one) {
    return keys.find({std::string(results::topic_of(one)), std::string(one.cursor)});
  };
  results::GroupQuery query;
  query.is_listed = [&](const auto& one) { return find(one) != keys.end(); };
  query.key_of = [&](const auto& one) {
    return query.is_listed(one) ? find(one)->second : std::string(results::group_of(one));
  };
  std::vector<std::pair<results::Group, std::vector<PlannedRemoval>>> ranked;
  for (auto& group : results::ranked_groups(evaluation, query)) {
    auto own = members.extract({std::string(model::namespace_of(group.worst.topic)), query.key_of(group.worst)});
    if (own) ranked.emplace_back(std::move(group), std::move(own.mapped()));
  }
  return ranked;
}

// Sets `connected` and `connected_lookalikes` of the group.
void add_connected(detector::ConnectedMembers& connected, PlannedGroup& group) {
  const std::string& pattern = group.members.front().group;
  if (const auto* names = find_value(connected.last_seen_in(group.ns), pattern)) group.connected = names->size();
  std::set<std::string_view> topics;
  for (const PlannedRemoval& member : group.members) topics.insert(member.topic);
  for (const std::string_view topic : topics) {
    for (const auto& [own_group, names] : connected.last_seen_in(topic)) {
      if (own_group == pattern) continue;
      for (const std::string_view name : names) {
        if (model::fits_group_name(pattern, name)) group.connected_lookalikes.emplace(name);
      }
    }
  }
}

PlannedGroup make_planned_group(const results::Group& found, std::vector<PlannedRemoval> members) {
  PlannedGroup group;
  group.ns = model::namespace_of(found.worst.topic);
  group.name = found.name();
  group.frees = found.frees.value();
  if (found.overlap) {
    // A plan lists the suspect and the idle members of a group separately.
    results::Overlap overlap = *found.overlap;
    std::ranges::replace(overlap.names, group.name, "other members of its group");
    group.overlap = overlap_text(overlap);
  }
  group.not_listed = found.unlisted_idle;
  group.prevention = detector::prevention_advice_for(found.worst);
  TimeMs seen_ms = 0;
  for (const auto& member : members) {
    if (!member.notes.last_consumer || member.notes.last_consumer->seen_ms < seen_ms) continue;
    seen_ms = member.notes.last_consumer->seen_ms;
    group.last_consumer = to_string(*member.notes.last_consumer) + ", seen " + format_iso8601(seen_ms);
  }
  group.owner = describe_owners(members);
  group.members = std::move(members);
  return group;
}

// Formats the ages of a group's members, such as "11d" or "11d (oldest member: 38d)".
std::string member_ages_text(const std::set<Duration>& ages) {
  const auto youngest = format_duration(*ages.begin());
  const bool are_alike = *ages.rbegin() - *ages.begin() <= *ages.begin() / 10;
  return are_alike ? youngest : fmt::format("{} (oldest member: {})", youngest, format_duration(*ages.rbegin()));
}

}  // namespace

std::deque<PlannedRemoval> without_small_groups(std::deque<PlannedRemoval> removals,
                                                const results::Evaluation& evaluation, std::int64_t min_bytes) {
  std::deque<PlannedRemoval> large;
  for (auto& [found, members] : group_and_sort_by_size(std::move(removals), evaluation)) {
    const bool is_large = found.rank_bytes >= min_bytes || !found.frees.value().known;
    if (is_large) std::ranges::move(members, std::back_inserter(large));
  }
  return large;
}

std::vector<PlannedGroup> group_removals(std::deque<PlannedRemoval> removals, const results::Evaluation& evaluation) {
  detector::ConnectedMembers connected(evaluation);
  std::vector<PlannedGroup> groups;
  for (auto& [found, members] : group_and_sort_by_size(std::move(removals), evaluation)) {
    auto& group = groups.emplace_back(make_planned_group(found, std::move(members)));
    add_connected(connected, group);
    if (found.worst.group_basis == model::GroupBasis::kComparison) {
      group.risks.emplace_back(
          "The members are grouped because they were used one after another. Check the list for a name that a person "
          "chose.");
    }
    if (!model::topics_of_group(found.worst.group).empty()) {
      group.risks.emplace_back(
          "The members are grouped because their topics have generated names. A topic for each customer or device "
          "looks "
          "the same.");
    }
    if (group.connected > 0) {
      group.risks.emplace_back(
          "Other members of this group are in use, so the listed ones may belong to clients that are only offline.");
    }
  }
  return groups;
}

std::vector<PlannedGroup> split_by_approval_key(PlannedGroup group) {
  std::map<ApprovalKey, std::vector<PlannedRemoval>> members;
  for (PlannedRemoval& member : std::exchange(group.members, {}))
    members[ApprovalKey::of(member)].push_back(std::move(member));
  std::vector<PlannedGroup> parts;
  parts.reserve(members.size());
  for (auto& [key, of_part] : members) parts.emplace_back(group).members = std::move(of_part);
  return parts;
}

bool may_have_lookalikes(const PlannedGroup& group) {
  const detector::OriginPatterns built_in;
  return std::ranges::any_of(group.members, [&](const PlannedRemoval& member) {
    return model::has_generated_names(member.group) &&
           built_in.infer_origin(member.subscription, member.topic).group != member.group;
  });
}

void describe_risks(PlannedGroup& group) {
  std::map<Warning, std::size_t> counts;
  for (const auto& member : group.members) {
    for (const Warning& warning : member.notes.warnings) ++counts[warning];
  }
  std::map<std::string, std::size_t> risks;  // in the order of the display
  for (const auto& [warning, count] : counts) {
    if (!is_shown_with_topic(warning.risk)) risks[warning.sentence()] += count;
  }
  for (const auto& [risk, count] : risks) {
    const auto total = group.members.size();
    group.risks.push_back(count == total ? risk : fmt::format("For {} of {}: {}", count, total, risk));
  }
}

std::string describe_owners(std::span<const PlannedRemoval> members) {
  std::set<std::string_view> owners;
  for (const PlannedRemoval& member : members) owners.insert(member.owner);
  const bool has_unknown = owners.erase("") > 0 && !owners.empty();
  return fmt::format("{}{}", fmt::join(owners, ", "), has_unknown ? " and unknown" : "");
}

std::size_t count_connected_members(const PlannedGroup& group, std::span<const std::string> connected) {
  const std::string& pattern = group.members.front().group;
  const auto is_member = [&](const std::string& name) {
    return model::fits_group_name(pattern, name) && !group.connected_lookalikes.contains(name);
  };
  return static_cast<std::size_t>(std::ranges::count_if(connected, is_member));
}

std::string describe_group_members(std::span<const PlannedRemoval> members) {
  std::map<std::string_view, std::size_t> by_state;
  std::set<std::string_view> topics;
  for (const auto& member : members) {
    ++by_state[model::name_of(member.state)];
    topics.insert(model::without_domain(member.topic));
  }
  std::vector<std::string> counts;
  counts.reserve(by_state.size());
  for (const auto& [state, count] : by_state) counts.push_back(counted(count, fmt::format("{} subscription", state)));
  return fmt::format("{} on {}{}", fmt::join(counts, " and "), *topics.begin(),
                     topics.size() > 1 ? " and " + counted(topics.size() - 1, "other topic") : "");
}

std::string describe_inactivity(std::span<const PlannedRemoval> members, TimeMs now) {
  std::set<Duration> without_consumer;
  std::set<Duration> inactive;
  for (const auto& member : members) {
    without_consumer.emplace(now - member.no_consumer_since_ms);
    inactive.emplace(now - member.inactive_since_ms);
  }
  const Duration proven = std::max(Duration{0}, *without_consumer.begin());
  const Duration shortest = std::max(Duration{0}, *inactive.begin());
  if (shortest.count() == 0 && proven.count() == 0) return "an unknown time";
  const bool is_all_proven = std::max(shortest, proven) <= std::min(shortest, proven) * 11 / 10;
  std::string text = shortest.count() > 0 ? member_ages_text(inactive) : "an unknown time";
  if (is_all_proven) {
    text.insert(0, "at least ");
  } else if (proven.count() > 0) {
    text += "; no consumer for at least " + member_ages_text(without_consumer);
  }
  const bool is_suspect = evidence_strength_of(members.front()) == EvidenceStrength::kSuspect;
  return is_suspect ? text + "; earlier use is unknown" : text;
}

std::string describe_backlog_ages(std::span<const PlannedRemoval> members) {
  std::set<Duration> ages;
  for (const auto& member : members) ages.insert(member.backlog_age());
  const bool has_member_without_age = ages.erase(Duration{0}) > 0;
  if (ages.empty()) return {};
  return fmt::format("at least {}{}", member_ages_text(ages), has_member_without_age ? " for some members" : "");
}

}  // namespace tidemark::plan
