#include "report/sums.h"

#include <algorithm>
#include <span>
#include <string>

namespace tidemark::report {
namespace {

using Cursors = std::span<const model::CursorVerdict>;
using Members = std::vector<const model::CursorVerdict*>;

std::optional<std::int64_t> larger(std::optional<std::int64_t> a, std::optional<std::int64_t> b) {
  return a < b ? b : a;  // An empty optional compares less than any value.
}

// Returns a lower bound on the bytes freed by deleting the cursors in `members`, which belong to one topic. The result
// is 0 if another cursor needs the same ledgers.
std::optional<std::int64_t> freed_by(const Members& members) {
  const auto tied = static_cast<std::size_t>(
      std::ranges::count_if(members, [](const auto* member) { return member->tie != nullptr; }));
  std::optional<std::int64_t> freed;
  for (const auto* member : members) {
    const bool alone = !member->tie || member->tie->count == tied;
    const std::optional<std::int64_t> bytes = member->reclaimable_bytes;
    freed = larger(freed, bytes && !alone ? std::optional<std::int64_t>{0} : bytes);
  }
  return freed;
}

void add_groups(std::map<GroupKey, GroupSum>& sums, Cursors cursors, const TopicSum& topic) {
  std::map<std::string_view, Members> groups;
  std::map<std::string_view, Members> leftovers;
  std::size_t all_leftovers = 0;
  for (const auto& cursor : cursors) {
    const auto state = counted_state(cursor);
    if (cursor.kind != model::CursorKind::kSubscription || !is_consumerless(state)) continue;
    if (!cursor.group.empty()) groups[cursor.group].push_back(&cursor);
    if (!is_removable(cursor)) continue;
    ++all_leftovers;
    if (!cursor.group.empty()) leftovers[cursor.group].push_back(&cursor);
  }
  for (const auto& [group, members] : groups) {
    auto& sum = sums[{topic.location.ns, group}];
    sum.tenant = topic.location.tenant;
    model::PinnedTotals pinned;
    for (const auto* member : members) pinned.include_pinned(*member);
    sum.offloaded.add(pinned.offloaded);
    sum.pinned_bytes = plus(sum.pinned_bytes, pinned.pinned_bytes);
    const auto& group_leftovers = leftovers[group];
    if (group_leftovers.empty()) continue;
    const auto freed = group_leftovers.size() == all_leftovers ? topic.reclaimable_bytes : freed_by(group_leftovers);
    sum.reclaimable_bytes = plus(sum.reclaimable_bytes, freed);
    // Brokers both offload and delete the oldest ledgers first.
    sum.offloaded.reclaimable += std::min(freed.value_or(0), topic.offloaded.reclaimable);
  }
}

void add_topic(Sums& sums, Cursors cursors) {
  const auto topic = sum_of_topic(cursors);
  sums.namespaces[topic.location.ns] += topic;
  add_groups(sums.groups, cursors, topic);
  sums.topics.push_back(topic);
}

}  // namespace

TopicSum sum_of_topic(Cursors cursors) {
  const auto topic = cursors.front().topic.view();
  return {model::PinnedTotals::of_topic(cursors), topic, location_of(topic)};
}

std::map<GroupKey, GroupSum> group_sums_of_topic(Cursors cursors) {
  std::map<GroupKey, GroupSum> sums;
  add_groups(sums, cursors, sum_of_topic(cursors));
  return sums;
}

Sums sum_up(const model::Evaluation& evaluation) {
  Sums sums;
  const Cursors all{evaluation.cursors};
  for (std::size_t begin = 0; begin < all.size();) {
    std::size_t end = begin + 1;
    while (end < all.size() && all[end].topic == all[begin].topic) ++end;
    add_topic(sums, all.subspan(begin, end - begin));
    begin = end;
  }
  for (const auto& [ns, totals] : evaluation.totals) sums.namespaces[ns] += totals.packed_pinned;
  for (auto& [ns, sum] : sums.namespaces) {
    sum.tenant = ns.substr(0, ns.find('/'));
    sums += sum;
  }
  return sums;
}

}  // namespace tidemark::report
