#include "report/logical.h"

#include <cstddef>
#include <functional>
#include <unordered_map>
#include <utility>

#include "model/names.h"

namespace tidemark::report {
namespace {

using Key = std::pair<std::string_view, std::string_view>;  // partitioned topic name, cursor name

struct KeyHash {
  std::size_t operator()(const Key& key) const {
    const std::hash<std::string_view> hash;
    return hash(key.first) * 31 + hash(key.second);
  }
};

void add_partition(LogicalSubscription& merged, const model::CursorVerdict& verdict) {
  if (merged.worst == nullptr || represents_better(verdict, *merged.worst)) {
    merged.worst = &verdict;
    merged.state = counted_state(verdict);
  }
  merged.partitions.push_back(&verdict);
  merged.offloaded.add({offloaded_of(verdict).pinned, offloaded_of(verdict).reclaimable});
  merged.backlog_entries = plus(merged.backlog_entries, verdict.backlog_entries);
  merged.pinned_bytes = plus(merged.pinned_bytes, verdict.pinned_bytes);
  merged.reclaimable_bytes = plus(merged.reclaimable_bytes, verdict.reclaimable_bytes);
  merged.topic_reclaimable_bytes = plus(merged.topic_reclaimable_bytes, verdict.topic_reclaimable_bytes);
}

}  // namespace

bool represents_better(const model::CursorVerdict& a, const model::CursorVerdict& b) {
  if (counted_state(a) != counted_state(b)) return is_worse(counted_state(a), counted_state(b));
  return std::pair{!is_muted(a), a.pinned_bytes} > std::pair{!is_muted(b), b.pinned_bytes};
}

bool is_consumerless(model::State state) { return is_leftover(state) || state == model::State::kIdle; }

std::vector<std::string_view> tied_with(const model::CursorVerdict& verdict) {
  std::vector<std::string_view> others;
  if (!verdict.tie) return others;
  for (const auto& name : verdict.tie->cursors) {
    if (name != verdict.cursor) others.push_back(name);
  }
  return others;
}

TopicLocation location_of(std::string_view topic) {
  const auto name = model::parse_topic(topic);
  if (!name) return {{}, {}, topic};
  return {name->tenant, name->ns, name->parent};
}

std::vector<LogicalSubscription> logical_subscriptions(const model::Evaluation& evaluation) {
  std::vector<LogicalSubscription> all;
  all.reserve(evaluation.cursors.size());
  std::unordered_map<Key, std::size_t, KeyHash> index;
  for (const auto& verdict : evaluation.cursors) {
    if (verdict.kind == model::CursorKind::kReader) continue;
    const auto location = location_of(verdict.topic);
    auto at = all.size();
    // Group a subscription's cursors across the partitions of its topic. Non-partitioned topics skip the hash lookup,
    // which would otherwise dominate the run time.
    if (location.parent.size() < verdict.topic.view().size()) {
      at = index.try_emplace(Key{location.parent, verdict.cursor}, at).first->second;
    }
    if (at == all.size()) all.emplace_back().location = location;
    add_partition(all[at], verdict);
  }
  return all;
}

}  // namespace tidemark::report
