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

// Raises a topic's pinned bytes to those of `cursor`. A shadow topic stores nothing, so it counts as 0.
void include_pinned(const model::CursorVerdict& cursor, std::optional<std::int64_t>& bytes, OffloadedSum& offloaded) {
  if (cursor.on_shadow_topic) {
    bytes = 0;
    return;
  }
  bytes = larger(bytes, cursor.pinned_bytes);
  offloaded.pinned = std::max(offloaded.pinned, offloaded_of(cursor).pinned);
}

TopicSum sum_of_topic(Cursors cursors) {
  TopicSum sum;
  sum.topic = cursors.front().topic;
  sum.location = location_of(sum.topic);
  for (const auto& cursor : cursors) {
    if (cursor.kind == model::CursorKind::kReader) continue;
    if (cursor.stale) sum.stale = true;
    if (cursor.kind == model::CursorKind::kSubscription) ++sum.subscriptions;
    if (is_leftover(counted_state(cursor)) && !cursor.silence) sum.has_leftovers = true;
    if (!cursor.pinned_bytes && cursor.state != model::State::kOk) sum.pinned_complete = false;
    include_pinned(cursor, sum.pinned_bytes, sum.offloaded);
    sum.offloaded.reclaimable = std::max(sum.offloaded.reclaimable, offloaded_of(cursor).topic_reclaimable);
    sum.reclaimable_bytes = larger(sum.reclaimable_bytes, cursor.topic_reclaimable_bytes);
  }
  return sum;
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

void add_groups(Sums& sums, Cursors cursors, const TopicSum& topic) {
  std::map<std::string_view, Members> groups;
  std::map<std::string_view, Members> leftovers;
  std::size_t all_leftovers = 0;
  for (const auto& cursor : cursors) {
    const auto state = counted_state(cursor);
    if (cursor.kind != model::CursorKind::kSubscription || !is_consumerless(state)) continue;
    if (!cursor.group.empty()) groups[cursor.group].push_back(&cursor);
    if (!is_leftover(state) || cursor.silence) continue;
    ++all_leftovers;
    if (!cursor.group.empty()) leftovers[cursor.group].push_back(&cursor);
  }
  for (const auto& [group, members] : groups) {
    auto& sum = sums.groups[{topic.location.ns, group}];
    sum.tenant = topic.location.tenant;
    std::optional<std::int64_t> pinned;
    OffloadedSum offloaded;
    for (const auto* member : members) include_pinned(*member, pinned, offloaded);
    sum.offloaded.add(offloaded);
    sum.pinned_bytes = plus(sum.pinned_bytes, pinned);
    const auto& group_leftovers = leftovers[group];
    if (group_leftovers.empty()) continue;
    const auto freed = group_leftovers.size() == all_leftovers ? topic.reclaimable_bytes : freed_by(group_leftovers);
    sum.reclaimable_bytes = plus(sum.reclaimable_bytes, freed);
    // Brokers both offload and delete the oldest ledgers first.
    sum.offloaded.reclaimable += std::min(freed.value_or(0), topic.offloaded.reclaimable);
  }
}

void add_oldest(NamespaceSum& sum, Cursors cursors) {
  for (const auto& cursor : cursors) {
    if (counted_state(cursor) != model::State::kAbandoned || !cursor.since_ms || cursor.silence) continue;
    sum.oldest_abandoned_ms = std::min(sum.oldest_abandoned_ms.value_or(*cursor.since_ms), *cursor.since_ms);
  }
}

void add_topic(Sums& sums, Cursors cursors) {
  const auto topic = sum_of_topic(cursors);
  auto& ns = sums.namespaces[topic.location.ns];
  ns.tenant = topic.location.tenant;
  ns.pinned_bytes = plus(ns.pinned_bytes, topic.pinned_bytes);
  ns.reclaimable_bytes = plus(ns.reclaimable_bytes, topic.reclaimable_bytes);
  ns.offloaded.add(topic.offloaded);
  add_oldest(ns, cursors);
  add_groups(sums, cursors, topic);
  sums.pinned_bytes = plus(sums.pinned_bytes, topic.pinned_bytes);
  sums.reclaimable_bytes = plus(sums.reclaimable_bytes, topic.reclaimable_bytes);
  sums.pinned_complete = sums.pinned_complete && topic.pinned_complete;
  sums.unsized_topics += topic.has_leftovers && !topic.reclaimable_bytes ? 1U : 0U;
  sums.offloaded.add(topic.offloaded);
  sums.topics.push_back(topic);
}

}  // namespace

Sums sum_up(const model::Evaluation& evaluation) {
  Sums sums;
  const Cursors all{evaluation.cursors};
  for (std::size_t begin = 0; begin < all.size();) {
    std::size_t end = begin + 1;
    while (end < all.size() && all[end].topic == all[begin].topic) ++end;
    add_topic(sums, all.subspan(begin, end - begin));
    begin = end;
  }
  return sums;
}

}  // namespace tidemark::report
