#include "detect/row_reuse.h"

#include <algorithm>

#include "detect/cursor/cursor_context.h"
#include "model/names.h"

namespace tidemark::detect {
namespace {

using model::namespace_of;

// Returns `ns` without its fetch time and topic list checks, so that comparing two polls finds only relevant changes.
model::NamespaceView without_fetch_details(model::NamespaceView ns) {
  ns.policies_at_ms = 0;
  ns.latest_list_check = ns.previous_list_check = nullptr;
  return ns;
}

// True if the cursor has no backlog and, unless the broker itself advances it, a connected client.
bool is_caught_up(const model::CursorView& cursor) {
  const bool internal = cursor.kind == model::CursorKind::kDedup || cursor.kind == model::CursorKind::kCompaction;
  return cursor.backlog_entries.value_or(0) == 0 && (internal || cursor.consumers > 0 || cursor.connected == true);
}

}  // namespace

RowReuse::RowReuse(const model::Snapshot& snapshot, const model::Snapshot* before,
                   const history::HistoryOptions& options)
    : snapshot_(snapshot), growth_window_(options.lag_window) {
  if (before == nullptr) return;
  // Reuse verdicts only if the previous poll was recent. After a longer gap, every topic must be evaluated so that its
  // history records the gap.
  const Duration elapsed{snapshot.at_ms - before->at_ms};
  const bool continuous = elapsed.count() > 0 && elapsed <= std::min(2 * snapshot.interval, options.rhythm_merge);
  previous_poll_is_comparable_ = continuous && snapshot.interval == before->interval &&
                                 snapshot.version == before->version && snapshot.defaults == before->defaults;
  if (previous_poll_is_comparable_) find_changed_namespaces(*before);
}

void RowReuse::find_changed_namespaces(const model::Snapshot& before) {
  const auto add_differences = [this](const model::Snapshot& a, const model::Snapshot& b) {
    for (const auto& [name, ns] : a.namespaces) {
      const auto other = b.namespaces.find(name);
      if (other == b.namespaces.end() || without_fetch_details(other->second) != without_fetch_details(ns))
        changed_namespaces_.insert(name);
    }
    for (const auto& [topic, policies] : a.topic_policies) {
      const auto other = b.topic_policies.find(topic);
      if (other == b.topic_policies.end() || other->second != policies)
        changed_namespaces_.emplace(namespace_of(topic));
    }
    for (const auto& mark : a.protection_marks.all) {
      if (!b.protection_marks.all.contains(mark)) changed_namespaces_.emplace(namespace_of(std::get<0>(mark)));
    }
  };
  add_differences(snapshot_, before);
  add_differences(before, snapshot_);
}

bool RowReuse::has_same_settings_and_no_poll_gap(std::string_view topic) const {
  return previous_poll_is_comparable_ &&
         (changed_namespaces_.empty() || !changed_namespaces_.contains(namespace_of(topic)));
}

bool RowReuse::has_steady_cursors(const results::Topic& topic, const history::Topic& history) const {
  const auto is_ok = [](const auto& verdict) { return verdict.state == model::State::kOk; };
  // A topic with deleted cursors cannot be skipped, because every poll must count those cursors against the history
  // limits.
  const auto is_live = [](const auto& cursor) { return !cursor.second.lifetime.removed_ms; };
  return has_only_broker_stats(snapshot_, *topic.view) && std::ranges::all_of(topic.cursors, is_ok) &&
         std::ranges::all_of(topic.view->cursors, is_caught_up) && std::ranges::all_of(history.cursors, is_live);
}

bool RowReuse::broker_stats_determine_totals(const results::Topic& result) const {
  const auto& topic = *result.view;
  // If the broker-wide stats omit a cursor, its `rate_out` is left over from an earlier per-topic `stats` response.
  const auto has_old_rate = [&](const auto& cursor) {
    return cursor.load.rate_out != 0 && cursor.backlog_at_ms != snapshot_.at_ms;
  };
  // The broker's storageSize must equal the bytes on the bookies. It does not for a shadow topic, or for a topic with
  // offloaded or compacted ledgers.
  const auto& stored = result.totals.topics.stored;
  return topic.total_bytes > 0 && topic.total_bytes == stored[stored.largest_cause()] && topic.backlog_bytes == 0 &&
         stored[results::StorageCause::kCompacted] == 0 && std::ranges::none_of(topic.cursors, has_old_rate);
}

}  // namespace tidemark::detect
