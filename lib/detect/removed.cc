#include "detect/removed.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

namespace tidemark::detect {
namespace {

// Discards the reclaimable-bytes predictions of cursors that are no longer abandoned or unused.
void untrack_active(const Leftovers& c, std::span<history::CursorHistory* const> cursors) {
  for (std::size_t i = 0; i < c.trim.cursor_of.size(); ++i) {
    if (!std::ranges::binary_search(c.leftovers, i)) cursors[c.trim.cursor_of[i]]->pinned.leftover.reset();
  }
}

void add_reclaim_progress(const history::Leftover& leftover, const history::ReclaimTracker& tracker,
                          model::RemovedCursor& removed) {
  removed.reclaimable_bytes = leftover.reclaimable_bytes;
  removed.topic_reclaimable_bytes = leftover.topic_reclaimable_bytes;
  if (const auto due = tracker.due_bytes()) removed.removed_reclaimable_bytes = *due - leftover.due_before;
  // Bytes freed on the topic are credited first to the cursors that were deleted earlier.
  removed.freed_bytes = std::max<std::int64_t>(0, tracker.freed_bytes() - leftover.settled_before);
  removed.freed_open_bytes = tracker.freed_open_bytes();
}

}  // namespace

void track_leftovers(const Leftovers& c, std::span<history::CursorHistory* const> cursors,
                     history::TopicHistory& topic_history) {
  untrack_active(c, cursors);
  if (c.leftovers.empty()) return;
  if (!topic_history.reclaim) topic_history.reclaim.emplace();
  auto& tracker = *topic_history.reclaim;
  const auto& trim = c.trim.topic;
  tracker.follow(c.topic, retention::bound_without(trim, c.leftovers),
                 retention::reclaimable_together(trim, c.leftovers));
  const auto behind = retention::freed_by_slower_cursors(trim, c.leftovers);
  for (std::size_t i = 0; i < c.leftovers.size(); ++i) {
    const auto at = c.trim.cursor_of[c.leftovers[i]];
    if (!c.cursors[at].position_fresh) continue;
    const auto& verdict = c.verdicts[at];
    cursors[at]->pinned.offloaded.reclaimable = offloaded_of(verdict).reclaimable;
    cursors[at]->pinned.offloaded.topic_reclaimable = offloaded_of(verdict).topic_reclaimable;
    cursors[at]->pinned.leftover = {verdict.reclaimable_bytes, verdict.topic_reclaimable_bytes, behind[i],
                                    tracker.due_bytes().value_or(0), tracker.settled_bytes()};
  }
}

void account_for_removals(history::Topic& topic_history, TimeMs now) {
  if (!topic_history.topic_level.reclaim) return;
  auto& tracker = *topic_history.topic_level.reclaim;
  bool any = false;
  auto due = tracker.all_bytes();
  for (const auto& [name, history] : topic_history.cursors) {
    if (!history.pinned.leftover) continue;
    if (history.lifetime.removed_ms) {
      any = any || history.lifetime.removed_ms == now;
    } else if (const auto& behind = history.pinned.leftover->ahead_bytes) {
      due = std::min(due.value_or(*behind), *behind);  // the slowest remaining cursor limits what can be freed
    }
  }
  if (!any) return;
  tracker.add_due(due);
  for (auto& [name, history] : topic_history.cursors) {
    if (!history.pinned.leftover || history.lifetime.removed_ms) continue;
    auto& remaining = *history.pinned.leftover;
    if (remaining.ahead_bytes) *remaining.ahead_bytes -= due.value_or(0);
    remaining.due_before = tracker.due_bytes().value_or(0);
    remaining.settled_before = tracker.settled_bytes();
  }
}

void stop_reclaim_tracking(history::Topic& topic_history) {
  if (!topic_history.topic_level.reclaim) return;
  topic_history.topic_level.reclaim.reset();
  for (auto& [name, history] : topic_history.cursors) history.pinned.leftover.reset();
}

bool add_removed(std::string_view topic, const history::Topic& topic_history, TimeMs now, results::Evaluation& out) {
  bool any = false;
  for (const auto& [name, history] : topic_history.cursors) {
    const bool shown = history.lifetime.removed_ms && now - *history.lifetime.removed_ms < kShowRemoved.count();
    if (!shown || !is_finding(history.verdict.state)) continue;
    any = true;
    model::RemovedCursor removed;
    removed.topic = topic;
    removed.cursor = name;
    removed.state = history.verdict.state;
    removed.removed_ms = *history.lifetime.removed_ms;
    removed.since_ms = history.inactivity().since_ms.get();
    removed.pinned_bytes = history.pinned.bytes;
    if (history.pinned.leftover && topic_history.topic_level.reclaim)
      add_reclaim_progress(*history.pinned.leftover, *topic_history.topic_level.reclaim, removed);
    // Brokers both offload and delete the oldest ledgers first.
    const std::optional offloaded = history.pinned.offloaded.topic_reclaimable;
    removed.removed_reclaimable_offloaded_bytes = std::min(removed.removed_reclaimable_bytes, offloaded);
    removed.freed_offloaded_bytes = std::min(removed.freed_bytes, offloaded);
    out.removed.push_back(std::move(removed));
  }
  return any;
}

void mark_removed(history::Topic& topic_history, TimeMs now) {
  for (auto& [name, history] : topic_history.cursors) {
    if (!history.lifetime.removed_ms) history.lifetime.removed_ms = now;
  }
  account_for_removals(topic_history, now);
  if (topic_history.topic_level.reclaim) topic_history.topic_level.reclaim->record_topic_deletion();
}

}  // namespace tidemark::detect
