#include "detector/cursor/verdict.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "detector/cursor/consumers.h"
#include "detector/cursor/dispatch.h"
#include "detector/cursor/message_age.h"
#include "detector/cursor/states.h"
#include "detector/cursor/summary.h"
#include "detector/naming/silences.h"
#include "history/cursor/observation.h"
#include "model/consumer_identity.h"
#include "model/policies.h"

namespace tidemark::detector {
namespace {

using model::State;
using model::Symptom;

bool was_moved_by_ttl(const CursorContext& c) {
  if (!history::last_advance_may_be_expiry(c.cursor)) return false;
  const history::DrainPolicies drains{model::effective_ttl_seconds(c.snapshot, c.topic).value.value_or(0)};
  return history::last_advance_was_expiry(c.cursor) ||
         history::is_advanced_only_by_ttl({c.topic, c.cursor, c.now, drains});
}

// Returns which broker policy, TTL or quota eviction, has recently discarded backlog of a cursor without consumers.
model::Drain policy_discarding_backlog(const CursorContext& c) {
  if (!c.is_known_to_have_no_consumer()) return model::Drain::kNone;
  if (c.is_recent(c.history.position.eviction_moved_ms)) return model::Drain::kEviction;
  auto expired_ms = c.history.position.expiry_moved_ms;
  if (was_moved_by_ttl(c)) expired_ms = later_of(expired_ms, c.cursor.mark_delete_advanced_ms);
  return c.is_recent(expired_ms) ? model::Drain::kTtl : model::Drain::kNone;
}

// True if pinned bytes grew by more than 10% over detect.abandoned_after. The margin allows for traffic variation.
bool pins_more_than_before(const CursorContext& c) {
  const auto before = c.history.pinned.samples.before(c.now - c.abandoned_after.count());
  return before && c.pin.bytes.value_or(0) > before->value + before->value / 10;
}

// Returns the age range to show for a cursor whose last activity was between `earliest` and `latest`.
model::DisplayedAge displayed_age(const CursorContext& c, OptionalTime earliest, OptionalTime latest) {
  const bool is_observed = c.inactivity.since_ms && c.inactivity.since_source == history::kPollsSourceId;
  return {latest,
          {},
          elapsed_ms(latest, c.now),
          elapsed_ms(not_after(earliest, latest), c.now),
          is_observed ? model::EvidenceKind::kObserved : model::EvidenceKind::kBounded};
}

// Sets `verdict.age` to how long the cursor has not advanced.
void set_age_from_position(const CursorContext& c, model::CursorVerdict& verdict) {
  const auto& [moved_ms, unchanged_ms] = c.position_age;
  verdict.age = displayed_age(c, moved_ms, unchanged_ms);
  const bool is_lower_bound = is_before(
      verdict.age.since_ms, earlier_of(c.history.position.unchanged_since_ms, c.cursor.mark_delete_advanced_ms));
  if (is_lower_bound) verdict.age.evidence_kind = model::EvidenceKind::kBounded;
}

// Sets `verdict.age` to how long no client has used the subscription.
void set_age_from_inactivity(const CursorContext& c, model::CursorVerdict& verdict) {
  verdict.age = displayed_age(c, c.inactivity.used_ms, c.inactivity.since_ms);
  const auto confirmed_ms = c.inactivity.confirmed_since_ms.value_or(c.now);
  if (is_before(c.inactivity.since_ms, confirmed_ms)) {
    verdict.age.confirmed_since_ms = confirmed_ms;
    verdict.relies_on_estimate = !c.inactivity_is_confirmed();
  }
  if (c.has_backlog() == false) verdict.age.low_ms = verdict.age.high_ms = 0;
}

// Returns the earliest time at which the broker's subscription expiration timer (`lastActive`) may have started. The
// admin API does not report it. `c.inactivity.used_ms` can be too late, because a TTL also moves the cursor.
OptionalTime expiration_start(const CursorContext& c) {
  const auto& cursor = c.cursor;
  auto start = later_of(later_of(cursor.created_ms, cursor.flow_ms), history::last_acknowledgment_ms(cursor));
  // Ignore a consumer that was seen before the topic's last load. After a crash, the broker does not remember it.
  const auto connected_ms = c.history.consumers.connected_ms;
  if (is_at_or_before(c.topic.epoch_started_ms, connected_ms)) start = later_of(start, connected_ms);
  // On some Pulsar versions, a topic load restarts the expiration timer. The exact load time is known only for a cursor
  // in the state NoLedger.
  if (cursor.cursor_state == "NoLedger" && model::load_restarts_expiration(c.snapshot.version))
    start = later_of(start, c.topic.epoch_started_ms);
  return start;
}

// Returns when the cursor's sizes were measured, if they may be out of date. Returns nullopt if they are from the last
// poll interval, or if the topic has not changed since.
OptionalTime size_read_ms_if_stale(const CursorContext& c) {
  const auto at = c.topic.internal_stats_at_ms;
  if (c.is_unloaded() || !is_before(at + c.snapshot.interval, c.now)) return std::nullopt;
  const bool unchanged =
      c.is_known_to_have_no_consumer() && c.position_fresh && c.topic.total_bytes == c.topic.ledgers.sums().bytes;
  return unchanged ? std::nullopt : at;
}

std::shared_ptr<const model::ConsumerIdentity> identify_blocking_consumer(const CursorContext& c) {
  const auto* consumer = find_blocking_consumer(c);
  if (consumer == nullptr || consumer->name.empty()) return nullptr;
  auto holder = std::make_shared<model::ConsumerIdentity>();
  holder->name = consumer->name;
  holder->seen_ms = c.cursor.stats_at_ms.value_or(c.now);
  const bool remembers_consumers = c.history.consumers.last() != nullptr;
  if (remembers_consumers) holder->address = consumer->address;
  return holder;
}

model::Details common_details(const CursorContext& c, const model::CursorVerdict& verdict) {
  constexpr std::size_t kTypicalSize = 10;
  const auto& inactivity = c.inactivity;
  const auto& backward_move = c.history.position.backward_move;
  model::Details details;
  details.reserve(kTypicalSize);
  if (inactivity.since_ms)
    details.emplace_back("not_active_after_source", history::source_name(inactivity.since_source));
  if (inactivity.used_ms)
    details.emplace_back("active_at_or_after_source", history::source_name(inactivity.used_source));
  details.add_if_known("confirmed_inactive_since_ms", verdict.age.confirmed_since_ms);
  details.add_if_known("consumer_last_seen_ms", c.history.consumers.connected_ms);
  details.add_if_known("position_first_seen_ms", c.history.position.unchanged_since_ms);
  details.add_if_known("position_unchanged_since_ms", c.position_age.unchanged_since_ms);
  details.add_if_known("position_read_ms", c.cursor.position_at_ms);
  details.add_if_known("last_consumed_flow_ms", c.cursor.flow_ms);
  details.add_if_known("mark_delete_advanced_ms", c.cursor.mark_delete_advanced_ms);
  if (verdict.longest_pause_ms) details.emplace_back("longest_pause_seconds", *verdict.longest_pause_ms / 1000);
  if (backward_move.from)
    details.emplace_back(backward_move.during_reload ? "recovered_from" : "rewound_from",
                         to_string(*backward_move.from));
  details.add_if_known("delayed_entries", c.history.backlog.delayed);
  if (c.is_unloaded()) details.emplace_back("topic_loaded", false);
  if (c.cursor.missing_on_newest_segment && c.is_known_to_have_no_consumer())
    details.emplace_back("lacks_segments", true);
  details.add_if_known("holder", name_of(verdict.holder));
  details.add_if_known("max_pinned_bytes", verdict.max_pinned_bytes);
  details.add_if_known("min_pinned_bytes", verdict.min_pinned_bytes);
  return details;
}

// True if the broker reports a subscription or consumer as blocked although it has no unacknowledged messages.
bool is_blocked_without_unacked(const model::CursorView& cursor) {
  const bool flagged = cursor.load.blocked_on_unacked && cursor.load.unacked_messages == 0;
  return flagged || std::any_of(cursor.consumer_list.begin(), cursor.consumer_list.end(), [](const auto& consumer) {
           return consumer.blocked && consumer.unacked_messages == 0;
         });
}

// Sets the pinned sizes to 0. A reader's cursor is not durable, so it keeps nothing from being deleted.
void fill_reader_verdict(const CursorContext& /*c*/, model::CursorVerdict& verdict) {
  verdict.pinned_bytes = verdict.pinned_entries = verdict.reclaimable_bytes = 0;
  verdict.offloaded = {};
}

void fill_unknown_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  if (c.is_unloaded() || verdict.max_pinned_bytes) verdict.symptom = Symptom::kTopicUnloaded;
  verdict.drain = model::Drain::kNone;
  verdict.consumer_gone = false;
  verdict.reconnect_wait_end_ms = {};
  verdict.assumes_inactivity =
      !c.consumers_fresh && is_at_or_before(c.inactivity.confirmed_since_ms, c.history.consumers.counted_ms);
  if (is_stuck(c.history.verdict.state)) set_age_from_position(c, verdict);
}

// True if the topic's broker is unreachable, and only the stored position is known. Any broker can read that position.
bool has_only_stored_position(const CursorContext& c) {
  return c.topic.owner_unreachable && c.is_subscription() && c.cursor.mark_delete && !c.history.verdict.is_known() &&
         states::is_unknown(c);
}

// Fills in the verdict from the cursor's stored position alone, for a topic whose broker is unreachable.
void fill_unverified_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  fill_unknown_verdict(c, verdict);
  verdict.symptom = Symptom::kUnverified;
  const auto& ledgers = c.topic.ledgers;
  verdict.pinned_bytes = {};
  verdict.min_pinned_bytes = retention::pinned_at_least(ledgers, *c.cursor.mark_delete).bytes;
  if (const auto* oldest = ledgers.ledger_of_next_entry(*c.cursor.mark_delete))
    verdict.backlog_age_ms = elapsed_ms(oldest->closed_ms, c.now);
  verdict.details.emplace_back("unverified", true);
  verdict.details.add_if_known("stored_backlog_bytes", verdict.min_pinned_bytes);
}

void fill_old_backlog_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  verdict.details = common_details(c, verdict);
  verdict.symptom = Symptom::kNeedsMoreHistory;
  verdict.details.emplace_back("unjudged", true);
}

void fill_abandoned_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  if (verdict.drain == model::Drain::kTtl && !pins_more_than_before(c)) verdict.severity = model::Severity::kInfo;
}

void add_abandoned_after_detail(const CursorContext& c, model::CursorVerdict& verdict) {
  verdict.details.emplace_back("abandoned_after_seconds", c.abandoned_after.count() / 1000);
}

void fill_unused_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  if (!verdict.pinned_bytes) verdict.symptom = Symptom::kTopicUnloaded;
  if (c.cursor.missing_on_newest_segment) verdict.symptom = Symptom::kLacksSegments;
}

template <State kState>
bool is_overdue_as(const CursorContext& c) {
  const std::optional<states::Stuck> stuck = states::diagnose_overdue_cursor(c);
  return stuck && stuck->state == kState;
}

void fill_unacked_blocked_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  verdict.symptom = states::diagnose_overdue_cursor(c).value().symptom;
  verdict.details.emplace_back("delivery_blocked", delivery_is_blocked(c));
}

void fill_reconnecting_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  verdict.symptom = states::was_backlog_sent_repeatedly(c) ? Symptom::kSentRepeatedly : Symptom::kKeepsReconnecting;
  verdict.details.emplace_back("keeps_reconnecting", true);
}

void fill_pausing_verdict(const CursorContext& /*c*/, model::CursorVerdict& verdict) {
  verdict.symptom = Symptom::kUsualPause;
}

// Lists the bookies that are down as a possible cause of a stall. A broker cannot dispatch a ledger whose bookies are
// all down, but Tidemark does not know which bookies store the backlog.
void describe_down_bookies(const CursorContext& c, model::CursorVerdict& verdict) {
  std::vector<std::string_view> names;
  for (const auto& bookie : c.snapshot.bookies) {
    if (bookie.down) names.push_back(bookie.name);
  }
  if (names.empty()) return;
  verdict.symptom = Symptom::kBookiesDown;
  verdict.details.emplace_back("bookies_down", fmt::to_string(fmt::join(names, ", ")));
}

void fill_stalled_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  auto& details = verdict.details;
  details.emplace_back("backlog_entries", c.cursor.backlog_entries.value_or(c.pin.entries.value_or(0)));
  details.add_if_known("connected", c.cursor.connected);
  details.add_if_known("disconnected_since_ms", c.history.dispatch.disconnected_since_ms);
  if (c.cursor.connected == false) verdict.symptom = Symptom::kDisconnected;
  if (c.cursor.kind == model::CursorKind::kCompaction && c.topic.last_compaction_failed)
    verdict.symptom = Symptom::kCompactionFails;
  if (!c.is_subscription()) return;
  details.emplace_back("false_block", is_blocked_without_unacked(c.cursor));
  details.emplace_back("read_position", model::to_string(c.cursor.read_position.value_or(model::Position{})));
  details.add_if_known("nothing_dispatched_since_ms", dispatch_stopped_ms(c, c.history.dispatch.unchanged_since_ms));
  if (!waits_for_transaction(c, c.thresholds.stuck_after)) return describe_down_bookies(c, verdict);
  verdict.symptom = Symptom::kOpenTransaction;
  details.emplace_back("cause", name_of(model::FindingCause::kOpenTransaction));
  details.emplace_back("open_transactions", c.topic.open_transactions);
}

void fill_lagging_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  const auto start = c.history.backlog.samples.before(c.now - c.thresholds.lag_window.count());
  if (!start) return;
  const auto published = c.topic.messages_in.value_or(0) - start->counter;
  std::optional<bool> has_permits;
  if (!c.cursor.consumer_list.empty()) has_permits = has_available_permits(c.cursor);
  if (published == 0) verdict.symptom = has_permits == false ? Symptom::kNoPermits : Symptom::kNotConsuming;
  auto& details = verdict.details;
  details.emplace_back("backlog_entries", c.cursor.backlog_entries.value_or(0));
  details.emplace_back("backlog_entries_before", start->value);
  details.emplace_back("published_since", published);
  details.add_if_known("has_available_permits", has_permits);
  details.emplace_back("window_start_ms", start->at);
  details.emplace_back("open_transactions", c.topic.open_transactions);
}

void add_no_details(const CursorContext& /*c*/, model::CursorVerdict& /*verdict*/) {}

// How to recognize one cursor state, and how to fill in the verdict of a cursor in that state.
struct StateRule {
  State state;
  bool (*applies_to_cursor)(const CursorContext&);
  void (*set_displayed_age)(const CursorContext&, model::CursorVerdict&);
  void (*describe)(const CursorContext&, model::CursorVerdict&);  // adds the state's symptom and details
};

// A cursor gets the state of the first entry whose `applies_to_cursor` function returns true.
constexpr auto kStateRules = std::to_array<StateRule>({
    {State::kOk, [](const CursorContext& c) { return c.cursor.kind == model::CursorKind::kReader; },
     set_age_from_inactivity, fill_reader_verdict},
    {State::kUnknown, has_only_stored_position, set_age_from_inactivity, fill_unverified_verdict},
    {State::kUnknown, states::is_unknown, set_age_from_inactivity, fill_unknown_verdict},
    {State::kRewound, states::is_rewound, set_age_from_inactivity, add_no_details},
    {State::kDelayed, states::is_delayed, set_age_from_inactivity, add_no_details},
    {State::kAbandoned, states::is_abandoned, set_age_from_inactivity, fill_abandoned_verdict},
    {State::kSuspect, states::is_suspect, set_age_from_inactivity, add_abandoned_after_detail},
    {State::kAckHole, [](const CursorContext& c) { return c.hole && states::reconnects_without_progress(c); },
     set_age_from_position, add_no_details},
    {State::kUnackedBlocked, states::reconnects_without_progress, set_age_from_position, fill_reconnecting_verdict},
    {State::kIdle, states::is_idle, set_age_from_inactivity, add_abandoned_after_detail},
    {State::kUnused, states::is_unused, set_age_from_inactivity, fill_unused_verdict},
    {State::kUnackedBlocked, is_overdue_as<State::kUnackedBlocked>, set_age_from_position,
     fill_unacked_blocked_verdict},
    {State::kAckHole, is_overdue_as<State::kAckHole>, set_age_from_position, add_no_details},
    {State::kStalled, is_overdue_as<State::kStalled>, set_age_from_position, fill_stalled_verdict},
    {State::kStalled, states::is_broker_task_stalled, set_age_from_position, fill_stalled_verdict},
    {State::kLagging, states::is_lagging, set_age_from_inactivity, fill_lagging_verdict},
    {State::kOk, states::pauses_as_usual, set_age_from_position, fill_pausing_verdict},
    {State::kOk, states::needs_more_history, set_age_from_inactivity, fill_old_backlog_verdict},
    {State::kOk, [](const CursorContext&) { return true; }, set_age_from_inactivity, add_no_details},
});

void fill_consumers(const CursorContext& c, model::CursorVerdict& verdict) {
  verdict.consumers = c.is_unloaded() ? std::optional(0) : c.cursor.consumers;
  if (c.cursor.consumers && !c.is_unloaded()) verdict.load = c.cursor.load;
  if (c.consumers_fresh)
    verdict.connection = c.is_known_to_have_no_consumer() ? model::Connection::kIdle : model::Connection::kConnected;
  if (verdict.consumers == 0) verdict.expiration_start_ms = expiration_start(c);
  if (c.expected_pause) verdict.longest_pause_ms = c.expected_pause->count();
  verdict.no_consumer_since_ms = states::no_consumer_since(c);
  verdict.consumer_gone = is_abandoned_or_unused(verdict.state) || states::is_consumer_gone(c);
  if (verdict.consumer_gone && !is_abandoned_or_unused(verdict.state))
    verdict.reconnect_wait_end_ms = states::reconnect_wait_end(c);
  if (c.abandoned_after > c.thresholds.abandoned_after) verdict.allowed_pause_ms = c.abandoned_after.count();
  if (c.abandoned_after < c.thresholds.abandoned_after) verdict.shortened_pause_ms = c.abandoned_after.count();
  // Internal cursors, such as the compactor's, have no consumer count.
  const bool has_count = c.cursor.consumers || c.is_subscription();
  verdict.stale = has_count ? !c.consumers_fresh : !c.topic_fresh;
}

void fill_creation_time(const CursorContext& c, model::CursorVerdict& verdict) {
  // After a restart, the saved creation time applies until the topic's metadata is read.
  const bool awaits_metadata = !c.topic.internal_info_at_ms && !c.cursor.created_ms;
  verdict.created_ms = awaits_metadata ? c.history.lifetime.metadata_created_ms : c.cursor.created_ms;
  if (!verdict.created_ms && is_after(c.first_seen_ms(), c.topic.internal_info_at_ms))
    verdict.first_seen_ms = c.first_seen_ms();
}

void fill_sizes(const CursorContext& c, model::CursorVerdict& verdict) {
  verdict.pinned_entries = c.pin.entries;
  verdict.pinned_bytes = c.pin.bytes;
  if (c.pin.bytes) verdict.measured_ms = size_read_ms_if_stale(c);
  if (c.pin.offloaded_bytes > 0) verdict.offloaded = model::OffloadedBytes{.pinned = c.pin.offloaded_bytes};
}

void fill_position(const CursorContext& c, model::CursorVerdict& verdict) {
  const auto& position = c.cursor.mark_delete;
  if (!position) return fill_sizes(c, verdict);  // a scalable topic has sizes without positions
  if (c.cursor.position_is_lower_bound) {
    verdict.max_pinned_bytes = c.topic.ledgers.sums_from(position->ledger_id).bytes;
    return;
  }
  if (!c.position_fresh) {
    // Positions of healthy cursors are rarely refreshed. Omit an outdated position instead of showing it as current.
    if (verdict.state == State::kOk) return;
    verdict.stale = true;
  }
  verdict.mark_delete = position;
  fill_sizes(c, verdict);
  if (!c.pin.bytes && c.is_unloaded())
    verdict.min_pinned_bytes = retention::pinned_at_least(c.topic.ledgers, *position).bytes;
  verdict.hole = c.hole;
  verdict.holder = identify_blocking_consumer(c);
}

}  // namespace

void fill_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  const auto& rule = *std::ranges::find_if(kStateRules, [&](const StateRule& one) { return one.applies_to_cursor(c); });
  verdict.kind = c.cursor.kind;
  verdict.state = rule.state;
  verdict.severity = model::descriptor_of(rule.state).severity;
  verdict.restored_from_prometheus = c.history.lifetime.restored_from_prometheus;
  fill_creation_time(c, verdict);
  verdict.last_confirmed = c.topic.last_confirmed;
  verdict.has_delayed_messages = c.delayed_entries() != 0;
  verdict.replicated = c.cursor.replicated;
  verdict.backlog_entries = c.cursor.backlog_entries;
  verdict.drain = policy_discarding_backlog(c);
  verdict.inactivity = static_cast<const model::Inactivity&>(c.inactivity);
  fill_consumers(c, verdict);
  fill_position(c, verdict);
  if (verdict.backlog_entries > 0 || (verdict.mark_delete && c.pins == true))
    verdict.backlog_age_ms = backlog_age(c, rule.state).count();
  rule.set_displayed_age(c, verdict);
  if (rule.state != State::kOk) verdict.details = common_details(c, verdict);
  rule.describe(c, verdict);
}

void escalate_replicator_stall(const CursorContext& c, OptionalTime disk_full_ms, model::CursorVerdict& verdict) {
  const bool is_stalled_replicator = verdict.state == State::kStalled && c.is_replicator();
  if (!is_stalled_replicator || !disk_full_ms || !states::has_growing_backlog(c)) return;
  verdict.severity = model::Severity::kCritical;
  verdict.details.emplace_back("disk_full_ms", *disk_full_ms);
}

void add_storage_details(model::CursorVerdict& verdict) {
  auto& details = verdict.details;
  const auto split = [&](model::OptionalInt64 bytes, std::int64_t offloaded, const char* on_bookies,
                         const char* in_tier) {
    if (!bytes || !verdict.offloaded) return;
    details.emplace_back(on_bookies, *bytes - offloaded);
    details.emplace_back(in_tier, offloaded);
  };
  details.add_if_known("pinned_bytes", verdict.pinned_bytes);
  details.add_if_known("topic_reclaimable_bytes", verdict.topic_reclaimable_bytes);
  split(verdict.pinned_bytes, offloaded_or_zero(verdict).pinned, "pinned_bookie_bytes", "pinned_offloaded_bytes");
  split(verdict.topic_reclaimable_bytes, offloaded_or_zero(verdict).topic_reclaimable, "topic_reclaimable_bookie_bytes",
        "topic_reclaimable_offloaded_bytes");
  details.add_if_known("owner", verdict.owner);
}

void apply_protection(model::Finding& finding, model::Protection protection) {
  if (protection == model::Protection::kNone) return;
  const auto& descriptor = descriptor_of(protection);
  if (descriptor.mutes_finding) finding.severity = model::Severity::kInfo;
  finding.summary.append(" Protected: ").append(descriptor.reason).append(".");
  finding.is_protected = true;
  finding.details.emplace_back("protection", descriptor.name);
}

model::Finding make_state_finding(const model::CursorVerdict& verdict) {
  model::Finding finding;
  finding.state = last_known_state(verdict);
  finding.level = model::Level::kCursor;
  finding.severity = verdict.severity;
  finding.topic = verdict.topic;
  finding.cursor = verdict.cursor;
  finding.ns = model::namespace_of(verdict.topic);
  finding.subject = fmt::format("{} [{}]", verdict.topic, verdict.cursor);
  finding.since_ms = verdict.age.since_ms;
  finding.summary = describe_cursor_state(verdict).text();
  finding.copy_details(verdict);
  apply_protection(finding, verdict.protection);
  if (const auto silence = muting_silence(verdict)) apply_silence(finding, *silence);
  return finding;
}

}  // namespace tidemark::detector
