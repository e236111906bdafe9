#include "inventory/topics/assemble.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "inventory/clock_offset.h"
#include "inventory/topics/cursor_merge.h"
#include "inventory/topics/known_ledgers.h"

namespace tidemark::inventory {
namespace {

using model::Loaded;
using model::TopicView;

// A clean unload writes every cursor position to the metadata store and leaves no cursor ledgers. A loaded topic looks
// the same until its first acknowledgement.
bool closed_gracefully(const pulsar::InternalInfo& info) {
  return std::all_of(info.cursors.begin(), info.cursors.end(),
                     [](const auto& cursor) { return cursor.cursor_ledger == -1; });
}

Loaded loaded_without_broker_stats(const TopicCacheEntry& entry, TimeMs now) {
  const auto own = std::max(entry.stats.at_ms, entry.internal.at_ms);
  if (own == now) return Loaded::kYes;
  if (entry.info.response && entry.info.at_ms > own && closed_gracefully(*entry.info.response)) return Loaded::kNo;
  return Loaded::kUnknown;
}

Loaded loaded_by_hint(const TopicCacheEntry& entry, TimeMs now, Duration max_age) {
  if (entry.load_hint == pulsar::LoadHint::kUnloaded) return Loaded::kNo;
  return Duration{now - entry.stats.at_ms} <= max_age ? Loaded::kYes : Loaded::kUnknown;
}

void fill_counters(const TopicCacheEntry& entry, TopicView& view) {
  const auto copy_counters = [&](const auto& source) {
    view.total_bytes = source.storage_bytes;
    view.backlog_bytes = source.backlog_bytes;
    view.messages_in = source.messages_in;
    view.bytes_in = source.bytes_in;
    view.publishers = source.publishers;
    view.rate_in = source.rate_in;
  };
  if (entry.broker_stats.response) copy_counters(*entry.broker_stats.response);
  const auto* stats = entry.stats.response.get();
  if (stats != nullptr && entry.stats.at_ms >= entry.broker_stats.at_ms) copy_counters(*stats);
  if (stats != nullptr) {
    view.open_transactions = stats->open_transactions;
    view.ended_transactions = stats->committed_transactions + stats->aborted_transactions;
    view.quota_bytes = stats->quota_bytes;
    view.quota_seconds = stats->quota_seconds;
    view.dead_letter_producer = stats->dead_letter_producer;
    if (view.shadow_source.empty()) view.shadow_source = stats->shadow_source;
  }
  // The broker resets its entry and message counters when it loads the topic. Their ratio within one poll is therefore
  // the average number of entries per message.
  const auto* internal = entry.internal.response.get();
  if (stats != nullptr && internal != nullptr && entry.stats.at_ms == entry.internal.at_ms && stats->messages_in > 0) {
    view.entries_per_message = static_cast<double>(internal->entries_added) / static_cast<double>(stats->messages_in);
  }
}

void fill_internal(const TopicCacheEntry& entry, TopicView& view) {
  const auto* internal = entry.internal.response.get();
  if (internal == nullptr || view.loaded == Loaded::kNo) return;
  view.last_confirmed = internal->last_confirmed;
  view.ledger_open = internal->state == "LedgerOpened";
  view.last_ledger_created_ms = internal->last_ledger_created_ms;
  view.last_ledger_failed = internal->state == "ClosedLedger" && internal->last_ledger_failed_ms.has_value();
  for (const auto& cursor : internal->cursors) {
    if (cursor.ledger_switched_ms && (!view.epoch_started_ms || *cursor.ledger_switched_ms < *view.epoch_started_ms)) {
      view.epoch_started_ms = cursor.ledger_switched_ms;
    }
  }
}

}  // namespace

Loaded loaded_state(const TopicCacheEntry& entry, const AssembleContext& context) {
  if (context.per_topic_max_age) return loaded_by_hint(entry, context.now, *context.per_topic_max_age);
  if (!context.has_broker_stats) return loaded_without_broker_stats(entry, context.now);
  if (std::max({entry.broker_stats.at_ms, entry.stats.at_ms, entry.internal.at_ms}) == context.now) return Loaded::kYes;
  if (!entry.missing_since_ms) return Loaded::kUnknown;
  if (entry.info.response && entry.info.at_ms >= *entry.missing_since_ms && closed_gracefully(*entry.info.response)) {
    return Loaded::kNo;
  }
  // A topic that moves between brokers can be missing from all broker stats for one stats period.
  const bool long_missing = context.now - *entry.missing_since_ms >= context.stats_period.count();
  return context.broker_stats_complete && long_missing ? Loaded::kNo : Loaded::kUnknown;
}

std::shared_ptr<const TopicView> assemble(const TopicCacheEntry& entry, const AssembleContext& context) {
  auto view = std::make_shared<TopicView>();
  view->name = entry.name;
  view->ns = entry.ns;
  view->tenant = entry.tenant;
  view->owner = entry.owner;
  view->system = entry.system;
  view->listed = entry.listed_ms != 0;
  view->loaded = loaded_state(entry, context);
  view->broker_stats_at_ms = entry.broker_stats.at_ms;
  view->stats_at_ms = entry.stats.at_ms;
  view->internal_at_ms = entry.internal.at_ms;
  view->info_at_ms = entry.info.at_ms;
  view->refresh_interval = view->loaded == Loaded::kNo ? entry.info_schedule.interval : entry.schedule.interval;
  // Without broker stats, only internal-info can show that the topic is unloaded.
  view->absent_at_ms = context.has_broker_stats ? entry.missing_ms : entry.info.at_ms;
  view->read_since_absent =
      !context.has_broker_stats || (entry.missing_since_ms && entry.info.at_ms >= *entry.missing_since_ms);
  view->epoch = entry.epoch;
  if (entry.info.response) view->modified_ms = entry.info.response->modified_ms;
  if (entry.info.response) view->metadata_created_ms = entry.info.response->created_ms;
  if (entry.info.response) view->shadow_source = entry.info.response->shadow_source;
  if (view->shadow_source.empty()) view->shadow_source = entry.parent_shadow_source;
  if (entry.internal.response)
    view->shadow_topics = pulsar::shadow_topics(*entry.internal.response, context.cursor_names.replicator_prefix);
  view->ledgers = known_ledgers(entry, view->loaded);
  view->deleted_ledgers = entry.deleted_ledgers;
  fill_counters(entry, *view);
  fill_internal(entry, *view);
  view->cursors = merge_cursors(entry, view->loaded, context);
  const auto offset = context.clocks != nullptr ? context.clocks->of(entry.owner) : Duration{0};
  if (offset != Duration{0}) to_local_time(*view, offset);
  return view;
}

}  // namespace tidemark::inventory
