#include "topics/reported_topic.h"

#include <algorithm>
#include <cassert>
#include <functional>
#include <iterator>
#include <limits>
#include <utility>

#include "base/sorted.h"
#include "model/names.h"
#include "topics/in_flight.h"
#include "topics/storage_growth.h"

namespace tidemark::topics {
namespace {

// For this long after a subscription is deleted, a drop in the topic's size triggers an internalStats request, to see
// which ledgers the broker has freed.
constexpr Duration kWatchAfterDeletion{24LL * 3600000};
// After a longer time between two polls, a backlog that was published between them may already be stuck.
constexpr Duration kMaxAgeOfNewBacklog = std::chrono::seconds{90};

// Whether a subscription changed enough to request the topic's internalStats again. A new consumer count, a new
// subscription type and a cursor rewind always count. Acknowledgements count only without consumers or after a rewind.
bool subscription_changed(const pulsar::BrokerStatsSubscription& before, const pulsar::BrokerStatsSubscription& now,
                          std::int64_t published, bool after_rewind) {
  if (before.consumers != now.consumers || before.type != now.type) return true;
  if (now.backlog_entries > before.backlog_entries + published) return true;
  const bool acknowledged = before.acked_ranges != now.acked_ranges || now.backlog_entries < before.backlog_entries;
  return acknowledged && (now.consumers == 0 || after_rewind);
}

// Whether the subscriptions changed enough to request the topic's stats and internalStats again.
bool needs_inspection(const pulsar::BrokerStatsTopic& before, const pulsar::BrokerStatsTopic& now, bool after_rewind) {
  if (before.subscriptions.size() != now.subscriptions.size()) return true;
  const auto published = std::max<std::int64_t>(0, now.messages_in - before.messages_in);
  return std::any_of(now.subscriptions.begin(), now.subscriptions.end(), [&](const auto& subscription) {
    const auto* old = find_named(before.subscriptions, subscription.name);
    return old == nullptr || subscription_changed(*old, subscription, published, after_rewind);
  });
}

void mark_outdated_positions(const pulsar::BrokerStatsTopic& before, const pulsar::BrokerStatsTopic& now,
                             std::set<std::string>& outdated) {
  for (const auto& subscription : now.subscriptions) {
    if (subscription.consumers != 0) continue;
    const auto* old = find_named(before.subscriptions, subscription.name);
    if (old != nullptr && subscription.backlog_entries < old->backlog_entries) outdated.insert(subscription.name);
  }
}

// Whether a subscription without consumers was deleted. This excludes readers, which disappear when they disconnect.
bool idle_subscription_deleted(const pulsar::BrokerStatsTopic& before, const pulsar::BrokerStatsTopic& now) {
  return std::any_of(before.subscriptions.begin(), before.subscriptions.end(), [&](const auto& subscription) {
    return subscription.consumers == 0 && find_named(now.subscriptions, subscription.name) == nullptr;
  });
}

// Whether each subscription appears to have the same consumers in both responses. Comparing the connection time detects
// that the longest-connected consumer was replaced.
bool lists_same_consumers(const pulsar::BrokerStatsTopic& before, const pulsar::BrokerStatsTopic& now) {
  return std::ranges::equal(before.subscriptions, now.subscriptions, [](const auto& a, const auto& b) {
    return a.consumers == b.consumers && a.connected_ms == b.connected_ms && a.name == b.name;
  });
}

// Whether the responses differ only as those of a topic do whose clients keep publishing and consuming.
bool differs_only_in_traffic(const pulsar::BrokerStatsTopic& before, const pulsar::BrokerStatsTopic& now) {
  const auto is_alike = [](const auto& a, const auto& b) {
    const bool has_same_clients = a.name == b.name && a.consumers == b.consumers && a.connected_ms == b.connected_ms;
    const bool has_same_flags =
        a.has_expired == b.has_expired && a.load.blocked_on_unacked == b.load.blocked_on_unacked;
    return has_same_clients && has_same_flags && a.type == b.type && b.backlog_entries >= 0;
  };
  const auto rises = [&](auto counter) { return 0 <= before.*counter && before.*counter <= now.*counter; };
  using Stats = pulsar::BrokerStatsTopic;
  if (!rises(&Stats::messages_in) || !rises(&Stats::bytes_in) || !rises(&Stats::storage_bytes)) return false;
  if (now.publishers <= 0 || now.publishers != before.publishers || now.replicators != before.replicators) return false;
  return std::ranges::equal(before.subscriptions, now.subscriptions, is_alike) &&
         explains_growth(now.messages_in - before.messages_in, now.bytes_in - before.bytes_in,
                         now.storage_bytes - before.storage_bytes);
}

// Whether any of the cursors belongs to a subscription, the only kind of cursor that broker stats list.
bool any_subscription(const std::vector<std::string>& cursors, bool system) {
  return std::any_of(cursors.begin(), cursors.end(), [&](const auto& name) {
    return model::classify_cursor_name(name, system, {}) == model::CursorKind::kSubscription;
  });
}

bool has_replicated_cursor(const auto& cursors) {
  return std::ranges::any_of(cursors, [](const auto& cursor) { return cursor.replicated; });
}

// Compares the mark-delete positions in two internalStats responses. Returns -1 if any cursor moved backwards, else 0
// if any cursor did not move, else 1.
int min_cursor_direction(const pulsar::InternalStats& before, const pulsar::InternalStats& now) {
  int lowest = 1;
  for (const auto& cursor : now.cursors) {
    const auto* old = find_named(before.cursors, cursor.name);
    if (old == nullptr || !old->mark_delete || !cursor.mark_delete) continue;
    const auto order = *cursor.mark_delete <=> *old->mark_delete;
    lowest = std::min(lowest, order < 0 ? -1 : (order > 0 ? 1 : 0));
  }
  return lowest;
}

// Whether the topic was reloaded between two responses, as shown by a cursor whose lastLedgerSwitchTimestamp advanced
// while its position did not. Cursors in the state "Open" are ignored, because their cursor ledger also rolls over
// while they are idle (observed on Pulsar 4.0.7).
bool cursors_were_reopened(const pulsar::InternalStats& before, const pulsar::InternalStats& now) {
  for (const auto& cursor : now.cursors) {
    const auto* old = find_named(before.cursors, cursor.name);
    if (old != nullptr && old->mark_delete == cursor.mark_delete && old->ledger_switched_ms && cursor.state != "Open" &&
        cursor.ledger_switched_ms && *cursor.ledger_switched_ms > *old->ledger_switched_ms) {
      return true;
    }
  }
  return false;
}

bool all_cursors_opened_after(const pulsar::InternalStats& response, TimeMs at) {
  return !response.cursors.empty() &&
         std::all_of(response.cursors.begin(), response.cursors.end(),
                     [at](const auto& cursor) { return is_after(pulsar::opened_ms(cursor), at); });
}

// internalStats lists the open ledger with size 0, and its currentLedger fields include unconfirmed writes. Derive the
// size from the last confirmed entry and the total size instead. During a rollover the open ledger may not be listed
// yet.
void fill_open_ledger_size(std::vector<model::Ledger>& ledgers, const pulsar::InternalStats& internal) {
  if (ledgers.empty()) return;
  auto& last = ledgers.back();
  const auto& confirmed = internal.last_confirmed;
  if (confirmed && confirmed->ledger_id > last.id) return;
  const auto total = std::max<std::int64_t>(0, internal.total_bytes);
  std::int64_t closed = std::min(internal.omitted_ledgers.value_or(model::LedgerSums{}).bytes, total);
  for (std::size_t i = 0; i + 1 < ledgers.size(); ++i) {
    closed = std::clamp<std::int64_t>(closed + ledgers[i].bytes.value_or(0), 0, total);
  }
  last.entries = confirmed && confirmed->ledger_id == last.id ? confirmed->entry_id + 1 : 0;
  last.bytes = total - closed;
}

// If the topic stops looking healthy, the close times of all its ledgers are needed at once.
void request_complete_info_when_needed(Schedule& info_schedule) {
  info_schedule.forced = true;
  info_schedule.interval = Duration{0};
}

}  // namespace

void ReportedTopic::count_topic_load(OptionalTime before, TimeMs at) {
  if (is_newer(rare().load_counted_ms, before)) return;
  ++epoch;
  mutable_rare().load_counted_ms = at;
}

void ReportedTopic::update_backlog_floors(const pulsar::BrokerStatsTopic* before, const pulsar::BrokerStatsTopic& now,
                                          TimeMs at, bool is_backlog_new) {
  constexpr float kSecondsThatCannotBeStuck = 2;  // the slowest cursor has just advanced
  backlog_since_ms = std::nullopt;
  if (is_backlog_new || backlog_seconds <= kSecondsThatCannotBeStuck) return backlog_floors.reset();
  const auto previous = backlog_floors.unpack();
  std::vector<BacklogFloor> floors;
  for (std::size_t i = 0; i < now.subscriptions.size(); ++i) {
    const auto& subscription = now.subscriptions[i];
    if (subscription.consumers.value_or(0) == 0 || subscription.backlog_entries <= 0) continue;
    const auto* old =
        before != nullptr && !previous.empty() ? find_named(before->subscriptions, subscription.name) : nullptr;
    auto floor =
        old != nullptr ? previous.at(static_cast<std::size_t>(old - before->subscriptions.data())) : BacklogFloor{};
    if (floor.backlog == 0 || subscription.backlog_entries < floor.backlog) floor = {at, subscription.backlog_entries};
    floors.resize(now.subscriptions.size());
    floors[i] = floor;
    backlog_since_ms = earlier_of(backlog_since_ms, floor.since_ms);
  }
  backlog_floors = floors;
}

void ReportedTopic::store_traffic(const pulsar::BrokerStatsTopic& response) {
  std::int64_t most_entries = 0;
  for (const pulsar::BrokerStatsSubscription& subscription : response.subscriptions) {
    most_entries = std::max(most_entries, subscription.backlog_entries);
  }
  constexpr double kMaxRate = std::numeric_limits<float>::max();
  rate_in = static_cast<float>(std::clamp(response.rate_in, 0.0, kMaxRate));
  backlog_seconds = topics::backlog_seconds(
      {response.rate_in, response.messages_in, response.bytes_in, response.backlog_bytes}, most_entries);
  backlog_bytes = std::max<std::int64_t>(0, response.backlog_bytes);
  storage_bytes = std::max<std::int64_t>(0, response.storage_bytes);
  messages_in = response.messages_in;
  bytes_in = response.bytes_in;
}

bool ReportedTopic::ingest_broker_stats(pulsar::BrokerStatsTopic response, const std::string& broker, TimeMs at,
                                        Duration age, std::string_view json, const model::MetadataKeys& metadata_keys) {
  bool inspect = false;
  sort_lists(response);
  const auto is_listed = [&](const auto& cursor) { return find_named(response.subscriptions, cursor) != nullptr; };
  restored.modify([&](RestoredTopic& saved) { std::erase_if(saved.cursors, is_listed); });
  thread_local pulsar::BrokerStatsTopic buffer;  // reused to avoid allocations
  const auto* before = broker_stats.response.unpack(buffer);
  const bool has_same_clients = before != nullptr && differs_only_in_traffic(*before, response);
  if (before != nullptr) {
    const bool reloaded = response.bytes_in < before->bytes_in || response.messages_in < before->messages_in;
    if (reloaded) count_topic_load(broker_stats.at_ms - age, at);
    if (!has_same_clients && idle_subscription_deleted(*before, response))
      mutable_rare().subscription_deletion_seen_ms = at;
    const bool storage_freed = is_within(kWatchAfterDeletion, rare().subscription_deletion_seen_ms, at) &&
                               response.storage_bytes < before->storage_bytes;
    // A change in the broker stats triggers an internalStats request only if there is an earlier internalStats response
    // to compare cursor positions with.
    inspect = internal.response && (reloaded || storage_freed || needs_inspection(*before, response, rewound));
    auto outdated = rare().outdated_positions.unpack();
    // Skip this check if internalStats was read in this poll. Its cursor positions are newer than the broker stats,
    // which the broker caches.
    if (is_newer(at, internal.at_ms)) mark_outdated_positions(*before, response, outdated);
    std::erase_if(outdated, std::not_fn(is_listed));
    if (rare_ || !outdated.empty()) mutable_rare().outdated_positions = outdated;
  } else if (info.response || any_subscription(restored.unpack().cursors, system)) {
    // Request the topic's stats now, because an operator may have deleted a subscription while the topic was unloaded
    // or Tidemark was stopped.
    inspect = true;
    mutable_rare().subscription_deletion_seen_ms = at;
  }
  if (before == nullptr && response.messages_in < restored.unpack().messages_in) count_topic_load(std::nullopt, at);
  const bool has_same_consumers = has_same_clients || (before != nullptr && lists_same_consumers(*before, response));
  const bool needs_consumers = must_read_consumers || !has_same_consumers;
  if (needs_consumers && !json.empty()) new_consumers = pulsar::decode_consumers(json, metadata_keys);
  if (std::exchange(must_read_consumers, false)) change_ = Change::kOther;
  store_traffic(response);
  const bool is_backlog_new = has_same_clients && is_within(kMaxAgeOfNewBacklog, broker_stats.at_ms, at) &&
                              has_only_new_backlog(*before, response);
  update_backlog_floors(before, response, at, is_backlog_new);
  broker_stats_reason = inspection_reason(response, is_backlog_new);
  unacknowledged_span_seconds = is_backlog_new ? 0 : static_cast<float>(topics::unacknowledged_span_seconds(response));
  // Move the hash of the JSON out of the response before comparing responses. The hash also changes with fields that
  // Tidemark does not use.
  fingerprint = std::exchange(response.fingerprint, {});
  // The same JSON in the next poll would show that the backlog has stayed, so it must be decoded.
  if (is_backlog_new && (response.backlog_bytes > 0 || backlog_seconds > 0)) fingerprint = {};
  response.name.clear();
  if (broker_stats.response.assign(response))
    change_ = std::max(change_, has_same_clients ? Change::kTraffic : Change::kOther);
  confirm_broker_stats(broker, at);
  return inspect;
}

void ReportedTopic::confirm_broker_stats(const std::string& broker, TimeMs at) {
  if (rare_) rare_->not_found_since_ms = rare_->not_found_ms = std::nullopt;
  missing_since_ms = std::nullopt;
  broker_stats.at_ms = at;
  if (owner == broker) return;
  if (!owner.get().empty()) mutable_rare().previous_owner = owner;
  owner = broker;
  change_ = Change::kOther;
}

void ReportedTopic::schedule_info_for_new_subscriptions(Duration clock_offset) {
  // A cursor that was opened after internal-info was read may belong to a re-created subscription, which must not
  // inherit the old subscription's age. Compare the two times with this margin, because `clock_offset` is inexact.
  constexpr Duration kClockMargin = std::chrono::minutes{2};
  const OptionalTime info_read_ms = info.at_ms + (clock_offset - kClockMargin);
  const TopicResponses responses(*this);
  for (const auto& item : responses.stats->subscriptions) {
    if (!item.durable || !item.consumers.empty()) continue;
    const bool stored = responses.info != nullptr && find_named(responses.info->cursors, item.name) != nullptr;
    const auto* cursor = responses.internal != nullptr ? find_named(responses.internal->cursors, item.name) : nullptr;
    const OptionalTime opened_ms = cursor != nullptr ? cursor->ledger_switched_ms : std::nullopt;
    RareTopicState& state = mutable_rare();
    if (is_newer(opened_ms, state.last_cursor_opened_ms)) {
      state.last_cursor_opened_ms = opened_ms;
      state.cursor_opening_seen_ms = stats.at_ms;
    }
    // A later poll than the one that showed the opening needs no comparison of clocks.
    const bool reopened =
        stored && is_newer(opened_ms, info_read_ms) && !is_after(info.at_ms, state.cursor_opening_seen_ms);
    Schedule& refresh = state.info_schedule;
    refresh.forced = refresh.forced || !stored || reopened;
    if (reopened) refresh.interval = Duration{0};
  }
}

void ReportedTopic::mark_loaded(const std::string& broker, TimeMs at) {
  mutable_rare().seen_loaded_ms = at;
  if (owner != broker) owner = broker;
  change_ = Change::kOther;
  missing_since_ms = std::nullopt;
}

void ReportedTopic::mark_unloaded(TimeMs at, Duration max_gap) {
  if (!missing_since_ms) missing_since_ms = at;
  RareTopicState& state = mutable_rare();
  // The topic may have been loaded, consumed and unloaded during a gap, so the history cannot confirm its cursors' ages
  // until the metadata is read again.
  if (Duration{at - *later_of(state.missing_ms, missing_since_ms)} > max_gap) state.info_schedule.forced = true;
  state.missing_ms = at;
  change_ = Change::kOther;
}

void ReportedTopic::mark_listed(TimeMs at) {
  if (!std::exchange(listed_ms, at)) change_ = Change::kOther;
}

void ReportedTopic::set_parent_shadow_source(const std::string& source) {
  // Without this check, mutable_rare() would allocate memory for every partition.
  if (rare().parent_shadow_source.unpack() == source) return;
  mutable_rare().parent_shadow_source = source;
  may_need_protection = true;
  change_ = Change::kOther;
}

void ReportedTopic::reuse_backlog_ages(pulsar::TopicStats& response, TimeMs at) {
  if (internal.at_ms != at) return;
  const std::map<std::string, OldestMessage> known = rare().oldest_messages.unpack();
  const pulsar::InternalStats positions = internal.response.unpack();
  std::map<std::string, OldestMessage> current;
  for (pulsar::StatsSubscription& subscription : response.subscriptions) {
    const pulsar::InternalCursor* cursor = find_named(positions.cursors, subscription.name);
    if (cursor == nullptr || !cursor->mark_delete || subscription.backlog_entries <= 0) continue;
    const auto oldest = known.find(subscription.name);
    if (!subscription.earliest_publish_ms && oldest != known.end() && oldest->second.mark_delete == cursor->mark_delete)
      subscription.earliest_publish_ms = oldest->second.published_ms;
    if (subscription.earliest_publish_ms)
      current[subscription.name] = {*cursor->mark_delete, *subscription.earliest_publish_ms};
  }
  if (rare_ || !current.empty()) mutable_rare().oldest_messages = current;
}

void ReportedTopic::ingest_stats(pulsar::TopicStats response, TimeMs at) {
  sort_lists(response);
  reuse_backlog_ages(response, at);
  const auto before = stats.response.unpack();
  if (stats.response && (response.bytes_in < before.bytes_in || response.messages_in < before.messages_in)) {
    count_topic_load(stats.at_ms, at);
  }
  has_delayed_messages =
      std::ranges::any_of(response.subscriptions, [](const auto& item) { return item.delayed_entries > 0; });
  may_need_protection |=
      response.dead_letter_producer || !response.shadow_source.empty() || has_replicated_cursor(response.subscriptions);
  stats.response = response;
  stats.at_ms = at;
  change_ = Change::kOther;
}

void ReportedTopic::ingest_internal_stats(pulsar::InternalStats response, TimeMs at) {
  sort_lists(response);
  const auto before = internal.response.unpack();
  if (internal.response && (response.entries_added < before.entries_added || cursors_were_reopened(before, response))) {
    count_topic_load(internal.at_ms, at);
  }
  const auto saved_ms = restored.unpack().seen_ms;
  if (!internal.response && saved_ms && all_cursors_opened_after(response, *saved_ms))
    count_topic_load(std::nullopt, at);
  if (internal.response) {
    const auto step = min_cursor_direction(before, response);
    if (step != 0) rewound = step < 0;
    // If any cursor changed, reset the backoff between the topic's internalStats requests.
    const auto same = [](const auto& a, const auto& b) { return a.name == b.name && a.mark_delete == b.mark_delete; };
    if (!std::ranges::equal(before.cursors, response.cursors, same)) schedule.interval = Duration{0};
  }
  if (rare_) rare_->outdated_positions.reset();
  if (has_replicated_cursor(response.cursors)) may_need_protection = true;
  internal.response = response;
  internal.at_ms = at;
  restored.modify([](RestoredTopic& saved) { saved.cursors.clear(); });
  change_ = Change::kOther;
}

void ReportedTopic::ingest_info(pulsar::InternalInfo response, TimeMs at) {
  sort_lists(response);
  if (!response.shadow_source.empty() || has_replicated_cursor(response.cursors)) may_need_protection = true;
  info.response = response;
  info.at_ms = at;
  if (response.omitted_ledgers) request_complete_info_when_needed(mutable_rare().info_schedule);
  if (rare_) rare_->not_found_since_ms = rare_->not_found_ms = std::nullopt;
  restored.modify([](RestoredTopic& saved) { saved.cursors.clear(); });
  change_ = Change::kOther;
}

void ReportedTopic::drop_old_ledgers() {
  internal.response.modify([](pulsar::InternalStats& response) { omit_old_ledgers(response); });
  info.response.modify([&](pulsar::InternalInfo& response) {
    omit_old_ledgers(response);
    if (response.omitted_ledgers) request_complete_info_when_needed(mutable_rare().info_schedule);
  });
  change_ = Change::kOther;
}

void TopicResponses::unpack(const ReportedTopic& entry) {
  broker_stats = entry.broker_stats.response.unpack(broker_stats_);
  stats = entry.stats.response.unpack(stats_);
  internal = entry.internal.response.unpack(internal_);
  info = entry.info.response.unpack(info_);
  restored = entry.restored.unpack(restored_);
  is_info_older = is_newer(entry.internal.at_ms, entry.info.at_ms);
}

model::Ledgers known_ledgers(const TopicResponses& responses, model::Loaded loaded) {
  const auto* info = responses.info;
  const auto* internal = responses.internal;
  // For an unloaded topic, take the ledgers from internal-info, unless internalStats is newer and may list more
  // ledgers.
  const bool unloaded_since = loaded == model::Loaded::kNo && info != nullptr && !responses.is_info_older;
  if (internal == nullptr || unloaded_since) {
    if (info == nullptr) return {};
    std::vector<model::Ledger> ledgers = info->ledgers;
    // The metadata store has no size for the last ledger. Use the size seen when the topic was last loaded.
    if (ledgers.empty() || ledgers.back().entries) return model::Ledgers(std::move(ledgers), info->omitted_ledgers);
    const auto id = ledgers.back().id;
    if (internal != nullptr && !internal->ledgers.empty() && internal->ledgers.back().id == id) {
      auto known = internal->ledgers;
      fill_open_ledger_size(known, *internal);
      ledgers.back() = known.back();
    } else if (internal == nullptr && responses.restored != nullptr && responses.restored->last_ledger &&
               responses.restored->last_ledger->id == id) {
      ledgers.back() = *responses.restored->last_ledger;
    }
    return model::Ledgers(std::move(ledgers), info->omitted_ledgers);
  }
  auto ledgers = internal->ledgers;
  assert(std::ranges::is_sorted(ledgers, {}, &model::Ledger::id));
  fill_open_ledger_size(ledgers, *internal);
  if (info != nullptr) {
    assert(std::ranges::is_sorted(info->ledgers, {}, &model::Ledger::id));
    auto ledger = ledgers.begin();
    for (const auto& stored : info->ledgers) {
      while (ledger != ledgers.end() && ledger->id < stored.id) ++ledger;
      if (ledger != ledgers.end() && ledger->id == stored.id) ledger->closed_ms = stored.closed_ms;
    }
  }
  return model::Ledgers(std::move(ledgers), internal->omitted_ledgers);
}

}  // namespace tidemark::topics
