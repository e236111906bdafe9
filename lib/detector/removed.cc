#include "detector/removed.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "history/tombstone_evictor.h"
#include "model/names.h"

namespace tidemark::detector {
namespace {

bool is_counted_when_removed(const model::CursorVerdict& verdict) {
  return verdict.kind == model::CursorKind::kSubscription && is_abandoned_unused_or_suspect(last_known_state(verdict));
}

// No later poll could tell which removal has freed the open ledger, so that ledger counts before its rollover.
model::FreedByRemoval with_open_ledger(model::FreedByRemoval freed) {
  for (model::FreedByRemoval::Chain& chain : freed.chains) {
    for (auto& [cursor, frees] : chain) frees.bytes += std::exchange(frees.after_rollover_bytes, 0);
  }
  return freed;
}

model::RemovedCursor describe_removed(std::string_view topic, const std::string& name,
                                      const history::CursorHistory& history) {
  return {.topic = std::string(topic),
          .cursor = name,
          .state = history.verdict.state,
          .removed_ms = *history.lifetime.removed_ms,
          .since_ms = history.inactivity().since_ms,
          .pinned_bytes = history.pinned.bytes,
          .seen_ms = history.lifetime.seen_ms};
}

// False if a topic can be missing from the poll although it exists.
bool lists_all_topics_of(const model::Snapshot& snapshot, std::string_view ns) {
  const model::NamespaceView* view = find_value(snapshot.namespaces, std::string(ns));
  return snapshot.selection.contains(ns) && snapshot.shard.owns(ns) && (view == nullptr || view->untracked_topics == 0);
}

}  // namespace

void prepare_for_removals(const results::Topic& topic, const history::History::OpenTopic& unpacked) {
  const auto is_counted = [&](std::size_t i) { return is_counted_when_removed(topic.cursors[i]); };
  const bool has_counted = std::ranges::any_of(topic.cursors, is_counted_when_removed);
  const std::vector<std::int64_t> dependent =
      has_counted ? with_open_ledger(topic.freed).dependent_bytes(topic.cursors.size(), is_counted)
                  : std::vector<std::int64_t>();
  for (std::size_t i = 0; i < topic.cursors.size(); ++i) {
    history::CursorHistory* history = unpacked.cursors[i];
    if (history == nullptr) continue;
    history->verdict.leftover_owner.reset();
    if (is_counted(i)) history->verdict.leftover_owner = topic.cursors[i].owner.value_or("");
    // While a position is unknown, as after a restart, the last sizes stay.
    if (!has_counted || !topic.freed.chains.empty()) history->pinned.dependent_bytes = has_counted ? dependent[i] : 0;
  }
}

void RemovalFinder::add_topic(std::string_view topic, const history::Topic& topic_history) {
  bool has_new_removal = false;
  for (const auto& [name, history] : topic_history.cursors) {
    if (!history.lifetime.removed_ms) continue;
    const std::string_view parent = model::without_partition(topic);
    if (history.lifetime.is_newly_removed) {
      has_new_removal = true;
      deleted_[std::string(parent)].in_this_poll.insert(name);
    }
    const Duration age{snapshot_.at_ms - *history.lifetime.removed_ms};
    if (age >= history::kReportRemovedFor || !is_finding(history.verdict.state)) continue;
    out_.removed.push_back(describe_removed(topic, name, history));
    if (!history.verdict.leftover_owner) continue;
    Leftover& leftover = deleted_[std::string(parent)].leftovers[name];
    results::add_removed_partition(out_.removed.back(), leftover.cursor);
    if (leftover.owner.empty()) leftover.owner = *history.verdict.leftover_owner;
  }
  if (has_new_removal) count_freed_bytes(topic_history);
}

// Data is freed once no remaining cursor depends on it. Of the cursors that one poll finds deleted, the slowest counts
// as removed first, as in FreedByRemoval::in_order().
void RemovalFinder::count_freed_bytes(const history::Topic& topic_history) {
  std::int64_t held_bytes = 0;
  std::vector<std::pair<std::int64_t, std::string>> removed;  // the dependent bytes and the owner
  for (const auto& [name, history] : topic_history.cursors) {
    if (!history.lifetime.removed_ms) {
      held_bytes = std::max(held_bytes, history.pinned.dependent_bytes);
    } else if (history.lifetime.is_newly_removed && history.verdict.leftover_owner) {
      removed.emplace_back(history.pinned.dependent_bytes, *history.verdict.leftover_owner);
    }
  }
  std::ranges::sort(removed);
  for (const auto& [bytes, owner] : removed) {
    if (bytes > held_bytes) history_.removals().count(owner, {.freed_bytes = bytes - std::exchange(held_bytes, bytes)});
  }
}

void RemovalFinder::add_missing_topic(std::string_view topic, history::Topic& topic_history) {
  const std::string_view ns = model::namespace_of(topic);
  const bool is_deleted = lists_all_topics_of(snapshot_, ns);
  for (auto& [name, history] : topic_history.cursors) {
    if (history.lifetime.removed_ms) continue;
    if (is_deleted) {
      history.lifetime.mark_removed(snapshot_.at_ms);
    } else {
      // If the namespace is monitored again, the topic is missing until its list is read, and must not count then.
      history.verdict.leftover_owner.reset();
    }
  }
  if (snapshot_.selection.contains(ns)) add_topic(topic, topic_history);
}

void RemovalFinder::count_subscriptions(const std::string& topic, Deleted& deleted,
                                        history::RemovalLog::Subscriptions& removed) {
  std::erase_if(deleted.leftovers, [&](const auto& named) { return !deleted.in_this_poll.contains(named.first); });
  if (deleted.leftovers.empty()) return;
  for (const std::string_view name : out_.partitions_of(topic)) {
    const results::TopicPtr partition = out_.find_topic(name);
    std::erase_if(deleted.leftovers, [&](const auto& named) { return partition->find(named.first) != nullptr; });
  }
  for (auto& [name, leftover] : deleted.leftovers) {
    history_.removals().count(leftover.owner, {.subscriptions = 1});
    removed.push_back(std::move(leftover.cursor));
  }
}

void RemovalFinder::finish() && {
  history_.for_each_missing(snapshot_.at_ms, std::bind_front(&RemovalFinder::add_missing_topic, this));
  history::RemovalLog::Subscriptions removed;
  for (auto& [topic, deleted] : deleted_) count_subscriptions(topic, deleted, removed);
  history::RemovalLog& log = history_.removals();
  log.start(snapshot_.at_ms);
  log.remember(std::move(removed));
  log.forget_expired(snapshot_.at_ms);
  out_.removals = log.totals();
  out_.removed_subscriptions = log.subscriptions();
}

}  // namespace tidemark::detector
