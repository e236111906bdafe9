#include <algorithm>
#include <cassert>
#include <forward_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/sorted.h"
#include "base/time.h"
#include "topics/assemble.h"

namespace tidemark::topics {
namespace {

using model::CursorKind;
using model::CursorView;
using model::Loaded;

// True if the cursor appears to be non-durable, like a reader's. An open durable cursor always has a cursor ledger
// (observed on Pulsar 2.10.5 to 5.0.1). Pulsar 2.8.2 reports non-durable cursors as "Uninitialized".
bool looks_non_durable(const pulsar::InternalCursor& cursor) {
  return cursor.cursor_ledger == -1 && (cursor.state == "Open" || cursor.state == "Uninitialized");
}

OptionalTime connected_since(const pulsar::StatsSubscription& subscription) {
  OptionalTime earliest;
  for (const auto& consumer : subscription.consumers) earliest = earlier_of(earliest, consumer.connected_ms);
  return earliest;
}

// Whether the cached topic stats still describe the current consumers, judging by their number and earliest connection
// time. If so, the cached details of each consumer stay in use, so that findings do not flap between two stats
// requests.
bool has_same_consumers(const pulsar::StatsSubscription& subscription, const CursorView& view) {
  return view.consumers == static_cast<int>(subscription.consumers.size()) &&
         view.connected_since_ms == connected_since(subscription);
}

// If all delayed messages have the same delay, the broker stops reading, and so counting, once it has found
// delayedDeliveryFixedDelayDetectionLookahead of them (InMemoryDelayedDeliveryTracker.shouldPauseAllDeliveries). All
// entries that no consumer holds may then be delayed. A count far above that setting shows that the broker has read on.
std::int64_t count_delayed_entries(const pulsar::StatsSubscription& subscription, const AssembleContext& context) {
  constexpr std::int64_t kDefaultLookahead = 50'000;
  const std::int64_t lookahead = context.fixed_delay_lookahead.value_or(kDefaultLookahead);
  const std::int64_t counted = subscription.delayed_entries;
  const bool may_have_paused = lookahead > 0 && counted >= lookahead && counted / 2 <= lookahead;
  if (!may_have_paused) return counted;
  const std::int64_t backlog = std::max<std::int64_t>(0, subscription.backlog_entries);
  return std::max(counted, backlog - std::clamp<std::int64_t>(subscription.load.unacked_messages, 0, backlog));
}

class CursorMerger {
 public:
  CursorMerger(const model::TopicView& topic, const TopicResponses& responses,
               const std::set<std::string>& outdated_positions, const AssembleContext& context)
      : topic_(topic), responses_(responses), outdated_positions_(outdated_positions), context_(context) {}

  void run(std::vector<CursorView>& views) {
    if (const auto* restored = responses_.restored) {
      for (const auto& name : restored->cursors) record_cursor(name, restored->seen_ms);
    }
    if (responses_.broker_stats != nullptr) merge_broker_stats(*responses_.broker_stats);
    if (responses_.stats != nullptr) merge_topic_stats(*responses_.stats);
    if (responses_.internal != nullptr) merge_internal_stats(*responses_.internal);
    if (responses_.info != nullptr) merge_internal_info(*responses_.info);
    views.clear();
    views.reserve(entries_.size());
    // Apply removals after all additions, so that an older response cannot bring back a deleted cursor.
    for (auto& [name, entry] : entries_) {
      const OptionalTime absent_ms = last_absence_ms(name, entry.view.kind);
      if (!absent_ms || is_after(entry.listed_ms, absent_ms)) views.push_back(std::move(entry.view));
    }
  }

 private:
  struct MergedCursor {
    CursorView view;
    OptionalTime listed_ms;  // time of the newest response that lists the cursor
    bool durability_known = false;
  };

  CursorKind kind_of(const std::string& name) const {
    return model::classify_cursor_name(name, topic_.system, context_.cursor_names);
  }

  MergedCursor& record_cursor(const std::string& name, OptionalTime at) {
    const auto [found, is_new] = entries_.try_emplace(name);
    auto& entry = found->second;
    if (is_new) {
      entry.view.name = name;
      entry.view.kind = kind_of(name);
    }
    entry.listed_ms = later_of(entry.listed_ms, at);
    return entry;
  }

  // Returns the time of the newest response that should list the cursor but does not.
  OptionalTime last_absence_ms(std::string_view name, CursorKind kind) const {
    OptionalTime newest;
    const auto expect_in = [&](const auto& list, OptionalTime at) {
      if (find_named(list, name) == nullptr) newest = later_of(newest, at);
    };
    // Broker stats omit internal cursors, and can be one stats period old.
    if (responses_.broker_stats != nullptr && kind == CursorKind::kSubscription)
      expect_in(responses_.broker_stats->subscriptions, topic_.broker_stats_at_ms - context_.stats_period);
    const bool in_stats =
        kind == CursorKind::kSubscription || kind == CursorKind::kReader || kind == CursorKind::kCompaction;
    if (responses_.stats != nullptr && in_stats) expect_in(responses_.stats->subscriptions, topic_.stats_at_ms);
    if (responses_.internal != nullptr) expect_in(responses_.internal->cursors, topic_.internal_stats_at_ms);
    if (responses_.info != nullptr && !responses_.is_info_older &&
        (kind != CursorKind::kReader || topic_.loaded == Loaded::kNo))
      expect_in(responses_.info->cursors, topic_.internal_info_at_ms);
    return newest;
  }

  void merge_broker_stats(const pulsar::BrokerStatsTopic& broker_stats) {
    const auto at = topic_.broker_stats_at_ms;
    for (const auto& subscription : broker_stats.subscriptions) {
      // Subtract 1 ms so that per-topic responses from the same poll take precedence over broker stats.
      auto& view = record_cursor(subscription.name, at - Duration{1}).view;
      if (!model::generated_reader_prefix(subscription.name).empty()) view.kind = CursorKind::kReader;
      view.consumers = subscription.consumers;
      if (view.consumers) view.consumers_at_ms = at;
      view.connected_since_ms = subscription.connected_ms;
      view.type = pulsar::name_of(subscription.type);
      view.backlog_entries = subscription.backlog_entries;
      view.backlog_at_ms = at;
      view.acked_ranges = subscription.acked_ranges;
      view.read_ahead = subscription.read_ahead;
      view.has_expired = subscription.has_expired;
      view.load = subscription.load;
    }
    merge_replicators(broker_stats.replicators, at, at - Duration{1});
  }

  void merge_replicators(const std::vector<pulsar::Replicator>& replicators, OptionalTime at, OptionalTime listed_at) {
    for (const auto& replicator : replicators) {
      const auto& name =
          replicator_names_.emplace_front(context_.cursor_names.replicator_prefix + "." + replicator.cluster);
      auto& view = record_cursor(name, listed_at).view;
      if (view.connected && is_newer(topic_.broker_stats_at_ms, at)) continue;
      view.connected = replicator.connected;
      view.backlog_entries = replicator.backlog_entries;
      view.backlog_at_ms = at;
    }
  }

  void merge_topic_stats(const pulsar::TopicStats& stats) {
    const auto at = topic_.stats_at_ms;
    for (const auto& subscription : stats.subscriptions) {
      auto& entry = record_cursor(subscription.name, at);
      entry.durability_known = true;
      auto& view = entry.view;
      if (!subscription.durable) {
        view.kind = CursorKind::kReader;
      } else if (view.kind == CursorKind::kReader) {
        view.kind = kind_of(subscription.name);
      }
      if (!is_newer(topic_.broker_stats_at_ms, at) || !view.consumers) copy_consumer_stats(subscription, view);
      if (has_same_consumers(subscription, view)) view.consumer_list = subscription.consumers;
      view.delayed_entries = count_delayed_entries(subscription, context_);
      view.messages_out = subscription.messages_out;
      view.active_consumer = subscription.active_consumer;
      view.replicated = subscription.replicated;
      view.dispatched_ms = subscription.dispatched_ms;
      view.reports_dispatch_time = subscription.reports_dispatch_time;
      view.flow_ms = subscription.flow_ms;
      view.mark_delete_advanced_ms = subscription.mark_delete_advanced_ms;
      view.expired_ms = subscription.expired_ms;
      view.expired_total = subscription.expired_total;
      view.was_throttled = subscription.was_throttled;
      view.earliest_publish_ms = subscription.earliest_publish_ms;
      view.stats_at_ms = at;
      view.properties = subscription.properties;
    }
    merge_replicators(stats.replicators, at, at);
  }

  void copy_consumer_stats(const pulsar::StatsSubscription& subscription, CursorView& view) const {
    view.consumers = static_cast<int>(subscription.consumers.size());
    view.consumers_at_ms = topic_.stats_at_ms;
    view.type = subscription.type;
    view.backlog_entries = subscription.backlog_entries;
    view.backlog_at_ms = topic_.stats_at_ms;
    view.load = subscription.load;
    view.connected_since_ms = connected_since(subscription);
  }

  void merge_internal_stats(const pulsar::InternalStats& internal) {
    const auto at = topic_.internal_stats_at_ms;
    for (const auto& cursor : internal.cursors) {
      auto& entry = record_cursor(cursor.name, at);
      auto& view = entry.view;
      const bool may_be_reader = !entry.durability_known && view.kind == CursorKind::kSubscription;
      if (may_be_reader && looks_non_durable(cursor)) view.kind = CursorKind::kReader;
      view.mark_delete = cursor.mark_delete;
      view.read_position = cursor.read_position;
      view.position_at_ms = at;
      view.position_outdated = outdated_positions_.contains(cursor.name);
      view.acked = cursor.acked;
      if (!is_newer(topic_.broker_stats_at_ms, at)) view.acked_ranges = cursor.acked_ranges;
      view.cursor_ledger = cursor.cursor_ledger.value_or(-1);
      view.cursor_ledger_last_entry = cursor.cursor_ledger_last_entry;
      view.cursor_state = cursor.state;
      view.replicated = view.replicated || cursor.replicated;
      view.ledger_switched_ms = cursor.ledger_switched_ms;
    }
  }

  void merge_internal_info(const pulsar::InternalInfo& info) {
    const auto at = topic_.internal_info_at_ms;
    // The metadata store holds only durable cursors. If the durable flag is unknown, a cursor that is in internalStats
    // but not in a newer internal-info response is a reader.
    const auto* internal = responses_.internal;
    const bool newer = internal != nullptr && !responses_.is_info_older;
    for (auto& [name, entry] : entries_) {
      if (newer && !entry.durability_known && find_named(internal->cursors, name) != nullptr &&
          find_named(info.cursors, name) == nullptr)
        entry.view.kind = CursorKind::kReader;
    }
    for (const auto& cursor : info.cursors) {
      auto& entry = record_cursor(cursor.name, at);
      auto& view = entry.view;
      if (!entry.durability_known && view.kind == CursorKind::kReader) view.kind = kind_of(cursor.name);
      view.created_ms = cursor.created_ms;
      view.copied_ms = cursor.copied_ms;
      view.metadata_created_ms = cursor.copied_ms ? cursor.copied_ms : cursor.created_ms;
      view.modified_ms = cursor.modified_ms;
      view.replicated = view.replicated || cursor.replicated;
      merge_stored_position(cursor, view);
    }
  }

  // The mark-delete position in internal-info is exact if there is no cursor ledger, and a lower bound otherwise.
  void merge_stored_position(const pulsar::InfoCursor& cursor, CursorView& view) const {
    const auto at = topic_.internal_info_at_ms;
    const bool exact = cursor.cursor_ledger == -1;
    const bool read_from_broker = view.mark_delete.has_value();
    if (read_from_broker && (topic_.loaded != Loaded::kNo || responses_.is_info_older)) return;
    // Keep the position from internalStats if the stored position is older and was read while the topic was loaded.
    // When a broker moves a cursor past a deleted ledger, it does not update the metadata store.
    if (exact && !topic_.positions_read_since_unload && cursor.mark_delete < view.mark_delete) return;
    view.cursor_ledger = cursor.cursor_ledger;
    const bool moved = cursor.mark_delete > view.mark_delete;
    if (!exact && read_from_broker && !moved && !outdated_positions_.contains(cursor.name) &&
        view.consumers.value_or(0) == 0) {
      // The topic was unloaded without saving this cursor's position to the metadata store, for example in a broker
      // crash. The stored position can therefore be older than the one from the last internalStats. Keep the latter and
      // treat it as current: the subscription had no consumer when last seen, so the cursor is unlikely to have moved.
      view.position_at_ms = later_of(view.position_at_ms, at);
      return;
    }
    view.mark_delete = cursor.mark_delete;
    view.position_at_ms = at;
    view.position_is_lower_bound = !exact;
    view.acked = cursor.acked;
    view.acked_ranges = cursor.acked_ranges;
    view.position_outdated = false;
  }

  const model::TopicView& topic_;
  const TopicResponses& responses_;
  const std::set<std::string>& outdated_positions_;
  const AssembleContext& context_;
  // The cursors by name. The keys point into the responses or into `replicator_names_`.
  std::map<std::string_view, MergedCursor> entries_;
  std::forward_list<std::string> replicator_names_;
};

}  // namespace

void merge_cursors(const TopicResponses& responses, const std::set<std::string>& outdated_positions,
                   const AssembleContext& context, model::TopicView& view) {
  CursorMerger(view, responses, outdated_positions, context).run(view.cursors);
  assert(std::ranges::is_sorted(view.cursors, {}, &CursorView::name));
}

}  // namespace tidemark::topics
