#include "topics/assemble.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "base/time.h"
#include "model/consumer_identity.h"
#include "model/names.h"
#include "topics/clock_offset.h"

namespace tidemark::topics {
namespace {

using model::Loaded;
using model::TopicView;

// True if no cursor has a cursor ledger, as after a clean unload, which writes all positions to the metadata store. A
// loaded topic looks the same until its first acknowledgement.
bool closed_gracefully(const pulsar::InternalInfo& info) {
  return std::all_of(info.cursors.begin(), info.cursors.end(),
                     [](const auto& cursor) { return cursor.cursor_ledger == -1; });
}

Loaded load_state_without_broker_stats(const TopicView& view, const TopicResponses& responses, TimeMs now) {
  const OptionalTime own = later_of(view.stats_at_ms, view.internal_stats_at_ms);
  if (own == now) return Loaded::kYes;
  if (responses.info != nullptr && is_newer(view.internal_info_at_ms, own) && closed_gracefully(*responses.info))
    return Loaded::kNo;
  return Loaded::kUnknown;
}

Loaded load_state_in_per_topic_mode(const TopicRecord& entry, TimeMs now, Duration max_age) {
  if (entry.load_hint == pulsar::LoadHint::kUnloaded) return Loaded::kNo;
  return is_at_or_before(now, entry.stats.at_ms + max_age) ? Loaded::kYes : Loaded::kUnknown;
}

// Copies the sizes and publish counters from `source`, the topic's broker stats or topic stats.
void copy_counters(const auto& source, TopicView& view) {
  view.total_bytes = source.storage_bytes;
  view.backlog_bytes = source.backlog_bytes;
  view.messages_in = source.messages_in;
  view.bytes_in = source.bytes_in;
  view.publishers = source.publishers;
  view.rate_in = source.rate_in;
}

void fill_counters(const TopicResponses& responses, TopicView& view) {
  if (responses.broker_stats != nullptr) copy_counters(*responses.broker_stats, view);
  const auto* stats = responses.stats;
  if (stats == nullptr) return;
  if (!is_newer(view.broker_stats_at_ms, view.stats_at_ms)) copy_counters(*stats, view);
  view.compacted_ms = stats->compacted_ms;
  view.reports_compaction_time = stats->reports_compaction_time;
  view.last_compaction_failed =
      stats->reports_compaction_time && is_newer(stats->compaction_failed_ms, stats->compacted_ms);
  view.last_offload_failed = is_newer(stats->offload_failed_ms, stats->offloaded_ms);
  view.open_transactions = stats->open_transactions;
  view.ended_transactions = stats->committed_transactions + stats->aborted_transactions;
  view.quota_bytes = stats->quota_bytes;
  view.quota_seconds = stats->quota_seconds;
  view.dead_letter_producer = stats->dead_letter_producer;
  if (view.shadow_source.empty()) view.shadow_source = stats->shadow_source;
  // The broker resets its entry and message counters when it loads the topic. Their ratio within one poll is therefore
  // the average number of entries per message.
  const auto* internal = responses.internal;
  if (internal != nullptr && view.stats_at_ms == view.internal_stats_at_ms && stats->messages_in > 0) {
    view.entries_per_message = static_cast<double>(internal->entries_added) / static_cast<double>(stats->messages_in);
  }
}

void fill_from_internal_stats(const pulsar::InternalStats& internal, TopicView& view) {
  view.last_confirmed = internal.last_confirmed;
  view.ledger_open = internal.state == "LedgerOpened";
  view.last_ledger_created_ms = internal.last_ledger_created_ms;
  view.last_ledger_failed = internal.state == "ClosedLedger" && internal.ledger_creation_failed_ms.has_value();
}

// Estimates when the topic was last loaded; the result is never too early. A load opens a new ledger and resets
// entriesAddedCounter. The estimate is the opening time of the ledger that holds the first of the last `entries_added`
// entries.
OptionalTime estimate_load_ms_from_ledgers(const TopicView& view, std::int64_t entries_added) {
  const auto& ledgers = view.ledgers.list();
  auto loaded_ms = view.last_ledger_created_ms;
  for (auto i = ledgers.size(); i-- > 1;) {
    if (ledgers[i - 1].closed_ms) loaded_ms = ledgers[i - 1].closed_ms;
    if (entries_added <= ledgers[i].entries.value_or(0)) break;
    entries_added -= ledgers[i].entries.value_or(0);
  }
  return loaded_ms;
}

// Estimates when the topic was last loaded. A load opens every cursor, so the earliest opening time is used. If a
// cursor ledger rollover has overwritten that time, the estimate also uses the topic's ledgers.
void fill_load_time(const pulsar::InternalStats& internal, TopicView& view) {
  static constexpr Duration kMaxCursorCreationTime{2000};  // from opening a new cursor to storing its metadata
  OptionalTime loaded_ms;
  for (const auto& cursor : view.cursors) loaded_ms = earlier_of(loaded_ms, cursor.ledger_switched_ms);
  const auto rolled_over = [](const model::CursorView& cursor) {
    return cursor.cursor_state == "Open" && cursor.cursor_ledger_last_entry == 0;
  };
  const auto shows_load = [](const model::CursorView& cursor) {
    return cursor.cursor_state == "NoLedger" &&
           is_newer(cursor.ledger_switched_ms, cursor.created_ms + kMaxCursorCreationTime);
  };
  if (std::ranges::any_of(view.cursors, rolled_over) && std::ranges::none_of(view.cursors, shows_load))
    loaded_ms = earlier_of(loaded_ms, estimate_load_ms_from_ledgers(view, internal.entries_added));
  view.epoch_started_ms = loaded_ms;
}

// The clock of the topic's broker minus the local clock.
Duration owner_clock_offset(const TopicRecord& entry, const AssembleContext& context) {
  return context.clocks != nullptr ? context.clocks->broker_offset(entry.owner) : Duration{0};
}

// True if the topic was loaded so recently that the broker stats, which are cached for one stats period, may not list
// it yet.
bool was_just_loaded(const TopicRecord& entry, const pulsar::InternalInfo& info, const AssembleContext& context) {
  const OptionalTime modified_ms = info.modified_ms - owner_clock_offset(entry, context);
  const bool is_recent =
      !entry.rare().missing_ms || is_within(context.stats_period, modified_ms, *entry.rare().missing_ms);
  return is_recent && pulsar::infer_load_state(info) == pulsar::LoadHint::kLoaded;
}

// Whether a broker has the topic loaded. Returns kUnknown unless the responses prove one or the other.
Loaded loaded_state(const TopicRecord& entry, const TopicView& view, const TopicResponses& responses,
                    const AssembleContext& context) {
  if (context.per_topic_max_age) return load_state_in_per_topic_mode(entry, context.now, *context.per_topic_max_age);
  if (!context.has_broker_stats) return load_state_without_broker_stats(view, responses, context.now);
  if (latest_of({entry.broker_stats.at_ms, entry.stats.at_ms, entry.internal.at_ms}) == context.now)
    return Loaded::kYes;
  if (!entry.missing_since_ms) return Loaded::kUnknown;
  const bool has_new_info = responses.info != nullptr && is_at_or_before(entry.missing_since_ms, entry.info.at_ms);
  if (has_new_info && closed_gracefully(*responses.info) && !was_just_loaded(entry, *responses.info, context)) {
    const bool may_be_loaded =
        context.infers_unloaded && pulsar::infer_load_state(*responses.info) != pulsar::LoadHint::kUnloaded;
    return may_be_loaded ? Loaded::kUnknown : Loaded::kNo;
  }
  // A topic that moves between brokers can be missing from all broker stats for one stats period.
  const bool long_missing = context.now - *entry.missing_since_ms >= context.stats_period.count();
  return context.broker_stats_complete && long_missing ? Loaded::kNo : Loaded::kUnknown;
}

// Removes the consumers from the view of an unloaded topic. Its cached stats are from before the unload and can still
// list some.
void disconnect_consumers(TopicView& view) {
  for (auto& cursor : view.cursors) {
    if (cursor.consumers.value_or(0) == 0) continue;
    cursor.consumers = 0;
    cursor.consumers_at_ms = view.confirmed_unloaded_ms;
    cursor.consumer_list.clear();
    cursor.connected_since_ms.reset();
  }
}

// Resets `view`, but keeps the names and the cursor list to reuse their memory. assemble_into() overwrites those
// members.
void reset(TopicView& view) {
  TopicView empty;
  empty.name = std::move(view.name);
  empty.ns = std::move(view.ns);
  empty.owner = std::move(view.owner);
  empty.cursors = std::move(view.cursors);
  view = std::move(empty);
}

// Adds the content of `responses` to a view that has their times and its load state.
void merge_responses(const TopicResponses& responses, const std::set<std::string>& outdated_positions,
                     const AssembleContext& context, TopicView& view) {
  if (const auto* info = responses.info) {
    view.modified_ms = info->modified_ms;
    view.metadata_created_ms = info->created_ms;
    if (!info->shadow_source.empty()) view.shadow_source = info->shadow_source;
    view.terminated = info->terminated;
  }
  if (const auto* internal = responses.internal) {
    view.terminated = view.terminated || internal->state == "Terminated";
    view.shadow_topics = pulsar::shadow_topics(*internal, context.cursor_names.replicator_prefix);
    const model::Ledger compacted = internal->compacted_ledger.value_or(model::Ledger{});
    view.compacted_bytes = std::max<std::int64_t>(0, compacted.bytes.value_or(0));
    view.compacted_entries = std::max<std::int64_t>(0, compacted.entries.value_or(0));
  }
  view.ledgers = known_ledgers(responses, view.loaded);
  fill_counters(responses, view);
  merge_cursors(responses, outdated_positions, context, view);
  if (view.loaded == Loaded::kNo) {
    disconnect_consumers(view);
  } else if (responses.internal != nullptr) {
    fill_from_internal_stats(*responses.internal, view);
    fill_load_time(*responses.internal, view);
  }
}

}  // namespace

void assemble_into(TopicView& view, const TopicRecord& entry, const TopicResponses& responses,
                   const AssembleContext& context) {
  reset(view);
  view.name = entry.name;
  view.ns = entry.ns.get();
  view.owner = entry.owner.get();
  view.system = entry.system;
  view.listed = entry.listed_ms.has_value();
  view.untracked_subscriptions = entry.untracked_subscriptions;
  view.pending = entry.first_reads.is_pending();
  view.broker_stats_at_ms = entry.broker_stats.at_ms;
  view.stats_at_ms = entry.stats.at_ms;
  view.internal_stats_at_ms = entry.internal.at_ms;
  view.internal_info_at_ms = entry.info.at_ms;
  view.loaded = loaded_state(entry, view, responses, context);
  view.has_too_large_stats = entry.has_too_large_stats && view.loaded != Loaded::kNo;
  view.refresh_interval = view.loaded == Loaded::kNo ? entry.rare().info_schedule.interval : entry.schedule.interval;
  // Without broker stats, only internal-info can show that the topic is unloaded.
  view.confirmed_unloaded_ms = context.has_broker_stats ? entry.rare().missing_ms : entry.info.at_ms;
  view.positions_read_since_unload =
      !context.has_broker_stats || is_at_or_before(entry.missing_since_ms, entry.info.at_ms);
  view.epoch = entry.epoch;
  view.owner_unreachable = view.loaded == Loaded::kUnknown && !entry.missing_since_ms;
  view.shadow_source = entry.rare().parent_shadow_source.unpack();
  merge_responses(responses, entry.rare().outdated_positions.unpack(), context, view);
  if (const auto& size = entry.rare().untracked_size; size && entry.is_oversized()) {
    view.total_bytes = size->storage_bytes;
    view.backlog_bytes = size->backlog_bytes;
  }
  const pulsar::EncodedConsumers new_consumers = entry.new_consumers.unpack();
  for (model::CursorView& cursor : view.cursors) {
    if (const std::string* encoded = find_value(new_consumers, cursor.name))
      cursor.consumer_identity = std::make_shared<model::ConsumerIdentity>(model::decode_consumer(*encoded));
  }
  const auto offset = owner_clock_offset(entry, context);
  if (offset != Duration{0}) to_local_time(view, offset);
}

std::shared_ptr<const TopicView> assemble(const TopicRecord& entry, const AssembleContext& context) {
  auto view = std::make_shared<TopicView>();
  assemble_into(*view, entry, TopicResponses(entry), context);
  return view;
}

std::shared_ptr<const TopicView> assemble(FreshTopic topic, const AssembleContext& context) {
  auto view = std::make_shared<TopicView>();
  view->name = topic.name;
  view->shadow_source = topic.parent_shadow_source;
  if (const auto parts = model::parse_topic(topic.name)) {
    view->ns = parts->ns;
    view->system = model::is_system_topic(*parts);
  }
  const auto add = [&](auto& response, OptionalTime& at_ms) -> decltype(&*response) {
    if (!response) return nullptr;
    sort_lists(*response);
    at_ms = context.now;
    return &*response;
  };
  TopicResponses responses;
  responses.broker_stats = add(topic.broker_stats, view->broker_stats_at_ms);
  responses.info = add(topic.info, view->internal_info_at_ms);
  responses.internal = add(topic.internal, view->internal_stats_at_ms);
  responses.stats = add(topic.stats, view->stats_at_ms);
  responses.is_info_older = topic.internal.has_value();
  view->loaded = load_state_without_broker_stats(*view, responses, context.now);
  view->owner_unreachable = view->loaded == Loaded::kUnknown;
  view->confirmed_unloaded_ms = view->internal_info_at_ms;
  view->positions_read_since_unload = true;
  merge_responses(responses, /*outdated_positions=*/{}, context, *view);
  return view;
}

}  // namespace tidemark::topics
