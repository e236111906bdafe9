#include "detect/cursor/verdict.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "detect/cursor/message_age.h"
#include "detect/cursor/states.h"
#include "detect/naming/silences.h"
#include "history/cursor/advance_cause.h"
#include "model/policies.h"

namespace tidemark::detect {
namespace {

using model::State;

constexpr std::size_t kTypicalEvidenceSize = 10;
constexpr std::string_view kLacksSegments = "lacks_segments";
constexpr std::string_view kOpenTransaction = "open_transaction";
// Leaves out an unloaded topic's last ledger.
constexpr std::string_view kMaxPinnedBytes = "max_pinned_bytes";

bool is_recent(const CursorContext& c, std::optional<TimeMs> at) {
  return at && c.now - *at < c.thresholds.abandoned_after.count();
}

bool expiry_is_draining(const CursorContext& c) {
  if (is_recent(c, c.history.expiry_moved_ms)) return true;
  // Without recorded history, assume that the TTL moved the cursor if its last advance coincides with the last message
  // expiry.
  const auto& cursor = c.cursor;
  return cursor.expired_total.value_or(0) > 0 && history::last_advance_was_expiry(cursor) &&
         is_recent(c, cursor.mark_delete_advanced_ms);
}

model::Drain drain_of(const CursorContext& c) {
  if (!c.consumerless()) return model::Drain::kNone;
  if (is_recent(c, c.history.eviction_moved_ms)) return model::Drain::kEviction;
  return expiry_is_draining(c) ? model::Drain::kTtl : model::Drain::kNone;
}

// True if pinned bytes grew by more than 10% over detect.abandoned_after. The margin allows for traffic variation.
bool pins_more_than_before(const CursorContext& c) {
  const auto before = c.history.pinned_bytes.before(c.now - c.thresholds.abandoned_after.count());
  return before && c.pin.bytes && *c.pin.bytes > before->value + before->value / 10;
}

// Returns how the cursor's last activity was dated: kObserved if Tidemark saw it while polling, otherwise kBounded.
model::EvidenceKind evidence_kind(const CursorContext& c) {
  return c.activity.latest && c.activity.latest_source == history::kObserved ? model::EvidenceKind::kObserved
                                                                             : model::EvidenceKind::kBounded;
}

// For a stuck cursor, the age is the time since the mark-delete position last moved.
void fill_position_age(const CursorContext& c, model::CursorVerdict& verdict) {
  verdict.since_ms = c.frozen_since();
  const auto unacknowledged = verdict.state != State::kStalled ? states::unacknowledged_since(c) : std::nullopt;
  if (unacknowledged && *unacknowledged < verdict.since_ms.value_or(c.now)) {
    verdict.since_ms = unacknowledged;
    verdict.evidence_kind = model::EvidenceKind::kBounded;
  }
  if (verdict.since_ms) verdict.age_low_ms = std::max<std::int64_t>(0, c.now - *verdict.since_ms);
  const auto moved = c.cursor.mark_delete_advanced_ms ? c.cursor.mark_delete_advanced_ms : c.cursor.created_ms;
  if (moved) verdict.age_high_ms = std::max<std::int64_t>(verdict.age_low_ms.value_or(0), c.now - *moved);
}

bool is_stuck_state(State state) {
  return state == State::kUnackedBlocked || state == State::kAckHole || state == State::kStalled;
}

void fill_age(const CursorContext& c, model::CursorVerdict& verdict) {
  const bool kept = verdict.state == State::kUnknown && c.history.evaluated;
  if (is_stuck_state(kept ? c.history.state : verdict.state)) return fill_position_age(c, verdict);
  auto since = c.activity.latest;
  // Polling dates the activity that it saw closely enough, unless the difference decides the state.
  if (c.history.activity && c.age_is_confirmed() == c.inactive_for(c.thresholds.abandoned_after) &&
      c.activity.confirmed == c.history.activity->latest)
    since = c.activity.confirmed;
  verdict.since_ms = since;
  if (since && since < c.activity.confirmed.value_or(c.now)) {
    verdict.confirmed_since_ms = c.activity.confirmed.value_or(c.now);
    verdict.relies_on_estimate = !c.age_is_confirmed();
  }
  if (c.has_backlog() == false) {
    verdict.age_low_ms = verdict.age_high_ms = 0;
    return;
  }
  if (since) verdict.age_low_ms = std::max<std::int64_t>(0, c.now - *since);
  if (c.activity.earliest)
    verdict.age_high_ms = std::max<std::int64_t>(verdict.age_low_ms.value_or(0), c.now - *c.activity.earliest);
}

// Returns a lower bound on the broker's `lastActive` of the cursor, which no response shows. `c.activity` can be later,
// because it also counts a position that a TTL has moved.
std::optional<TimeMs> expiration_start(const CursorContext& c) {
  const auto& cursor = c.cursor;
  auto start = std::max(cursor.created_ms, cursor.flow_ms);
  if (!history::last_advance_was_expiry(cursor)) start = std::max(start, cursor.mark_delete_advanced_ms);
  // A broker that crashed has not stored the consumers from before the topic's load.
  if (c.history.consumer_seen_ms.value_or(0) >= c.topic.epoch_started_ms.value_or(c.now))
    start = std::max(start, c.history.consumer_seen_ms);
  // Only a cursor without a cursor ledger shows the exact time of the load.
  if (cursor.cursor_state == "NoLedger" && model::load_restarts_expiration(c.snapshot.version))
    start = std::max(start, c.topic.epoch_started_ms);
  return start;
}

// Sizes come from the topic's last inspection. Returns its time if it is older than a poll interval, unless the latest
// statistics show that the sizes still apply.
std::optional<TimeMs> outdated_measurement_ms(const CursorContext& c) {
  const auto at = c.topic.internal_at_ms;
  if (c.topic.loaded == model::Loaded::kNo || at == 0 || c.now - at <= c.snapshot.interval.count()) return std::nullopt;
  const bool unchanged = c.consumerless() && c.position_fresh && c.topic.total_bytes == c.topic.ledgers.sums().bytes;
  return unchanged ? std::nullopt : std::optional(at);
}

// Returns the name of the consumer with the most unacknowledged messages, if any.
std::optional<std::string> holder_of(const model::CursorView& cursor) {
  const auto largest = std::ranges::max_element(cursor.consumer_list, {}, &model::Consumer::unacked_messages);
  if (largest == cursor.consumer_list.end() || largest->unacked_messages <= 0 || largest->name.empty())
    return std::nullopt;
  return largest->name;
}

model::Evidence facts_of(const CursorContext& c, const model::CursorVerdict& verdict) {
  model::Evidence facts;
  facts.reserve(kTypicalEvidenceSize);
  const auto time = [&](const char* name, std::optional<TimeMs> at) {
    if (at) facts.emplace_back(name, *at);
  };
  if (c.activity.latest) facts.emplace_back("not_active_after_source", c.activity.latest_source);
  if (c.activity.earliest) facts.emplace_back("active_at_or_after_source", c.activity.earliest_source);
  time("confirmed_inactive_since_ms", verdict.confirmed_since_ms.get());
  time("consumer_last_seen_ms", c.history.consumer_seen_ms);
  time("position_first_seen_ms",
       c.history.first_position_ms != 0 ? std::optional(c.history.frozen_since_ms) : std::nullopt);
  time("position_read_ms", c.cursor.position_at_ms != 0 ? std::optional(c.cursor.position_at_ms) : std::nullopt);
  time("last_consumed_flow_ms", c.cursor.flow_ms);
  time("mark_delete_advanced_ms", c.cursor.mark_delete_advanced_ms);
  if (verdict.state == State::kIdle)
    facts.emplace_back("abandoned_after_seconds", c.thresholds.abandoned_after.count() / 1000);
  if (verdict.state == State::kUnackedBlocked) facts.emplace_back("delivery_blocked", states::delivery_is_blocked(c));
  if (const auto gap = c.history.activity_gaps.longest_gap())
    facts.emplace_back("longest_pause_seconds", gap->count() / 1000);
  if (c.history.recovered_from) facts.emplace_back("recovered_from", model::to_string(*c.history.recovered_from));
  if (c.history.rewound_from) facts.emplace_back("rewound_from", model::to_string(*c.history.rewound_from));
  if (c.history.delayed_entries) facts.emplace_back("delayed_entries", *c.history.delayed_entries);
  if (c.topic.loaded == model::Loaded::kNo) facts.emplace_back("topic_loaded", false);
  if (c.cursor.lacks_segments && c.consumerless()) facts.emplace_back(kLacksSegments, true);
  if (c.cursor.position_is_lower_bound && c.cursor.mark_delete)
    facts.emplace_back(kMaxPinnedBytes, c.topic.ledgers.sums_from(c.cursor.mark_delete->ledger_id).bytes);
  if (verdict.min_pinned_bytes) facts.emplace_back("min_pinned_bytes", *verdict.min_pinned_bytes);
  return facts;
}

// True if the broker reports a subscription or consumer as blocked although it has no unacknowledged messages.
bool false_block(const model::CursorView& cursor) {
  const bool flagged = cursor.blocked_on_unacked && cursor.unacked_messages == 0;
  return flagged || std::any_of(cursor.consumer_list.begin(), cursor.consumer_list.end(), [](const auto& consumer) {
           return consumer.blocked && consumer.unacked_messages == 0;
         });
}

void add_stall_facts(const CursorContext& c, model::Evidence& facts) {
  facts.emplace_back("backlog_entries", c.cursor.backlog_entries.value_or(c.pin.entries.value_or(0)));
  if (c.cursor.connected) facts.emplace_back("connected", *c.cursor.connected);
  if (c.history.disconnected_since_ms) facts.emplace_back("disconnected_since_ms", *c.history.disconnected_since_ms);
  if (c.cursor.kind != model::CursorKind::kSubscription) return;
  facts.emplace_back("false_block", false_block(c.cursor));
  facts.emplace_back("read_position", model::to_string(c.cursor.read_position.value_or(model::Position{})));
  facts.emplace_back("nothing_dispatched_since_ms", c.history.dispatch_unchanged_since_ms);
  if (!states::waits_for_transaction(c, c.thresholds.stuck_after)) return;
  facts.emplace_back("cause", kOpenTransaction);
  facts.emplace_back("open_transactions", c.topic.open_transactions);
}

void add_lag_facts(const CursorContext& c, model::Evidence& facts) {
  const auto start = c.history.backlog.before(c.now - c.thresholds.lag_window.count());
  if (!start) return;
  facts.emplace_back("backlog_entries", c.cursor.backlog_entries.value_or(0));
  facts.emplace_back("backlog_entries_before", start->value);
  facts.emplace_back("published_since", c.topic.messages_in.value_or(0) - start->counter);
  if (!c.cursor.consumer_list.empty())
    facts.emplace_back("has_available_permits", states::has_available_permits(c.cursor));
  facts.emplace_back("window_start_ms", start->at);
  facts.emplace_back("open_transactions", c.topic.open_transactions);
}

std::string age_text(const model::CursorVerdict& verdict) {
  if (!verdict.age_low_ms) return "an unknown time";
  const auto length = format_duration(Duration{*verdict.age_low_ms});
  if (verdict.relies_on_estimate) return "about " + length + " (unconfirmed)";
  if (verdict.confirmed_since_ms) {
    const Duration confirmed{*verdict.age_low_ms - (*verdict.confirmed_since_ms - *verdict.since_ms)};
    return fmt::format("about {} ({} confirmed)", length, format_duration(confirmed));
  }
  return verdict.evidence_kind == model::EvidenceKind::kObserved ? length : "at least " + length;
}

// The time since the last activity is known only as a range, which can start at zero and have no end.
std::string inactivity_text(const model::CursorVerdict& verdict, std::string_view where) {
  const bool proven = verdict.age_low_ms > 0;
  if (!proven && verdict.age_high_ms.value_or(0) <= 0)
    return fmt::format("No consumer is connected{}. The time of the last activity is unknown.", where);
  return fmt::format("Inactive for {}, and no consumer is connected{}.",
                     proven ? age_text(verdict) : "at most " + format_duration(Duration{*verdict.age_high_ms}), where);
}

std::string lagging_text(const model::CursorVerdict& verdict) {
  const bool permits = verdict.evidence.get<bool>("has_available_permits") != false;
  const auto* cause = "Consumption is not keeping up with publishing";
  if (verdict.evidence.get<std::int64_t>("published_since") == 0)
    cause = permits ? "Backlog is not being consumed although publishing has stopped"
                    : "Consumers have no available permits and publishing has stopped";
  return fmt::format("{}. The backlog of {} is not shrinking.", cause,
                     counted(verdict.backlog_entries.value_or(0), "entry", "entries"));
}

std::string pinned_text(const model::CursorVerdict& verdict) {
  if (verdict.pinned_bytes) {
    return std::string(has_partial_sums(verdict) ? "at least " : "") + (has_estimated_sizes(verdict) ? "about " : "") +
           format_stored_bytes(known_pinned_bytes(verdict), offloaded_of(verdict).pinned);
  }
  if (const auto least = known_pinned_bytes(verdict); least > 0) return "at least " + format_bytes(least);
  // For a merged subscription, the evidence describes only one partition.
  const auto most = verdict.evidence.get<std::int64_t>(kMaxPinnedBytes);
  if (!most || verdict.partitions.count > 1) return "an unknown amount of storage";
  return fmt::format("up to {} and the topic's last ledger", format_bytes(*most));
}

std::string summary_of(const model::CursorVerdict& verdict) {
  const auto pinned = pinned_text(verdict);
  const auto& partitions = verdict.partitions;
  const auto where = partitions.in_state < partitions.count
                         ? fmt::format(" to {} of {} partitions", partitions.in_state, partitions.count)
                         : "";
  switch (verdict.state) {
    case State::kAbandoned:
    case State::kIdle:
      if (verdict.suspect) {
        return fmt::format(
            "Suspect: the backlog is at least {} old, and no consumer is connected{}. Inactivity is not proven. Pins "
            "{}.",
            format_duration(Duration{verdict.backlog_age_ms.value_or(0)}), where, pinned);
      }
      return fmt::format("{} Pins {}.", inactivity_text(verdict, where), pinned);
    case State::kUnused:
      return fmt::format(
          "Inactive{}, and no consumer is connected{}. {}", verdict.relies_on_estimate ? " (age unconfirmed)" : "",
          where,
          verdict.evidence.contains(kLacksSegments)
              ? "It has no cursor on the newest segments, so it neither pins nor counts their unread messages."
          : verdict.pinned_bytes ? "The backlog is empty, but new messages will be pinned."
                                 : "Pins at most the last ledger of the unloaded topic.");
    case State::kRewound:
      return fmt::format("Cursor was moved back by a seek or reset. Pins {}.", pinned);
    case State::kDelayed:
      return fmt::format("Backlog consists of delayed messages that are not yet due. Pins {}.", pinned);
    case State::kUnackedBlocked:
      return fmt::format("{}. Cursor has not advanced for {} and pins {}.",
                         verdict.evidence.get<bool>("delivery_blocked") == false
                             ? "Consumers have received messages but do not acknowledge them"
                             : "Consumers are blocked by unacknowledged messages",
                         age_text(verdict), pinned);
    case State::kAckHole:
      return fmt::format(
          "{} back {}. Cursor has not advanced for {} and pins {}.",
          counted(verdict.hole ? verdict.hole->entries : 0, "unacknowledged entry holds",
                  "unacknowledged entries hold"),
          counted(verdict.hole ? verdict.hole->acked_entries_behind : 0, "acknowledged entry", "acknowledged entries"),
          age_text(verdict), pinned);
    case State::kStalled:
      if (verdict.evidence.get<std::string_view>("cause") == kOpenTransaction) {
        return fmt::format(
            "An open transaction blocks dispatch until it is committed or aborted. Cursor has not advanced for {} and "
            "pins {}.",
            age_text(verdict), pinned);
      }
      return fmt::format(
          "{}. Pins {}.{}",
          verdict.evidence.get<bool>("connected") == false
              ? "Replicator has a backlog and is disconnected from the remote cluster"
              : "Cursor has a backlog but has not advanced for " + age_text(verdict),
          pinned, verdict.severity == model::Severity::kCritical ? " Bookie disks are forecast to fill up." : "");
    case State::kLagging:
      return lagging_text(verdict);
    case State::kUnknown:
    case State::kOk:
      break;
  }
  return {};
}

}  // namespace

void fill_verdict(const CursorContext& c, State state, model::CursorVerdict& verdict) {
  verdict.kind = c.cursor.kind;
  verdict.state = state;
  verdict.severity = model::descriptor_of(state).severity;
  verdict.evidence_kind = evidence_kind(c);
  verdict.handed_over = c.history.handed_over;
  verdict.created_ms = c.cursor.created_ms;
  // Positions of healthy cursors are rarely refreshed. Omit an outdated position instead of showing it as current.
  const bool outdated = state == State::kOk && !c.position_fresh;
  if (!outdated && !c.cursor.position_is_lower_bound) verdict.mark_delete = c.cursor.mark_delete;
  verdict.last_confirmed = c.topic.last_confirmed;
  verdict.consumers = c.topic.loaded == model::Loaded::kNo ? std::optional(0) : c.cursor.consumers;
  if (c.consumers_fresh)
    verdict.connection = verdict.consumers > 0 ? model::Connection::kConnected : model::Connection::kIdle;
  verdict.has_delayed_messages = c.history.delayed_entries.value_or(0) != 0;
  if (verdict.consumers == 0) verdict.expiration_start_ms = expiration_start(c);
  verdict.replicated = c.cursor.replicated;
  if (const auto pause = c.history.activity_gaps.longest_gap()) verdict.longest_pause_ms = pause->count();
  verdict.backlog_entries = c.cursor.backlog_entries;
  if (verdict.mark_delete || c.topic.scalable) {
    verdict.pinned_entries = c.pin.entries;
    verdict.pinned_bytes = c.pin.bytes;
    if (c.pin.bytes) verdict.measured_ms = outdated_measurement_ms(c);
    if (c.pin.offloaded_bytes > 0 && c.cursor.kind != model::CursorKind::kReader)
      verdict.offloaded = model::OffloadedBytes{.pinned = c.pin.offloaded_bytes};
  }
  if (verdict.mark_delete && !verdict.pinned_bytes && c.topic.loaded == model::Loaded::kNo)
    verdict.min_pinned_bytes = retention::pinned_at_least(c.topic.ledgers, *verdict.mark_delete).bytes;
  // Internal cursors, such as the compactor's, have no consumer count. Use the age of the topic's statistics to decide
  // whether their data is stale.
  const bool has_consumers = c.cursor.consumers || c.cursor.kind == model::CursorKind::kSubscription;
  const bool fresh = has_consumers ? c.consumers_fresh : c.topic_fresh;
  verdict.stale = !fresh || (verdict.mark_delete && !c.position_fresh);
  if (state != State::kUnknown) verdict.drain = drain_of(c);
  if (state == State::kAbandoned && verdict.drain == model::Drain::kTtl && !pins_more_than_before(c)) {
    verdict.severity = model::Severity::kInfo;
  }
  fill_age(c, verdict);
  if (verdict.backlog_entries > 0 || (verdict.mark_delete && c.pins == true))
    verdict.backlog_age_ms = backlog_age(c, state).count();
  verdict.suspect = state == State::kIdle && states::is_suspect(c);
  verdict.no_consumer_since_ms = states::no_consumer_since(c);
  verdict.dormant = is_leftover(state) || (state != State::kUnknown && states::is_dormant(c));
  if (verdict.suspect) verdict.severity = model::Severity::kWarning;
  if (verdict.mark_delete && c.hole) {
    auto hole = *c.hole;
    hole.holder = holder_of(c.cursor);
    verdict.hole = std::move(hole);
  }
  if (state != State::kOk) verdict.evidence = facts_of(c, verdict);
  if (state == State::kStalled) add_stall_facts(c, verdict.evidence);
  if (state == State::kLagging) add_lag_facts(c, verdict.evidence);
  const bool held = state == State::kUnackedBlocked || state == State::kAckHole;
  if (const auto holder = holder_of(c.cursor); held && holder) verdict.evidence.emplace_back("holder", *holder);
  if (c.cursor.kind == model::CursorKind::kReader)
    verdict.pinned_bytes = verdict.pinned_entries = verdict.reclaimable_bytes = 0;
}

void escalate_replicator_stall(const CursorContext& c, std::optional<TimeMs> disk_full_ms,
                               model::CursorVerdict& verdict) {
  const bool replicator = verdict.state == State::kStalled && c.cursor.kind == model::CursorKind::kReplicator;
  const auto& before = c.history.backlog_at_stop;
  if (!replicator || !disk_full_ms || !before || c.cursor.backlog_entries.value_or(0) <= *before) return;
  verdict.severity = model::Severity::kCritical;
  verdict.evidence.emplace_back("disk_full_ms", *disk_full_ms);
}

void add_storage_evidence(model::CursorVerdict& verdict) {
  if (verdict.pinned_bytes) verdict.evidence.emplace_back("pinned_bytes", *verdict.pinned_bytes);
  if (verdict.topic_reclaimable_bytes)
    verdict.evidence.emplace_back("topic_reclaimable_bytes", *verdict.topic_reclaimable_bytes);
  if (verdict.offloaded && verdict.pinned_bytes) {
    verdict.evidence.emplace_back("pinned_bookie_bytes", *verdict.pinned_bytes - verdict.offloaded->pinned);
    verdict.evidence.emplace_back("pinned_offloaded_bytes", verdict.offloaded->pinned);
  }
  if (verdict.offloaded && verdict.topic_reclaimable_bytes) {
    const auto offloaded = verdict.offloaded->topic_reclaimable;
    verdict.evidence.emplace_back("topic_reclaimable_bookie_bytes", *verdict.topic_reclaimable_bytes - offloaded);
    verdict.evidence.emplace_back("topic_reclaimable_offloaded_bytes", offloaded);
  }
  if (verdict.owner) verdict.evidence.emplace_back("owner", *verdict.owner);
}

void apply_protection(model::Finding& finding, model::Protection protection) {
  if (protection == model::Protection::kNone) return;
  const auto& descriptor = descriptor_of(protection);
  if (descriptor.mutes_finding) finding.severity = model::Severity::kInfo;
  finding.summary.append(" Protected: ").append(descriptor.reason).append(".");
  finding.is_protected = true;
  finding.evidence.emplace_back("protection", descriptor.name);
}

model::Finding finding_of(const model::CursorVerdict& verdict) {
  model::Finding finding;
  finding.rule = model::name_of(counted_state(verdict));
  finding.level = model::Level::kCursor;
  finding.severity = verdict.severity;
  finding.topic = verdict.topic;
  finding.cursor = verdict.cursor;
  finding.ns = model::namespace_of(verdict.topic);
  finding.subject = fmt::format("{} [{}]", verdict.topic, verdict.cursor);
  finding.since_ms = verdict.since_ms;
  finding.summary = verdict.state == State::kUnknown
                        ? "Last known state; no current broker data is available to confirm it."
                        : summary_of(verdict);
  finding.copy_details(verdict);
  apply_protection(finding, verdict.protection);
  if (verdict.silence) apply_silence(finding, *verdict.silence);
  return finding;
}

}  // namespace tidemark::detect
