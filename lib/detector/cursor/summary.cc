#include "detector/cursor/summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "base/units.h"

namespace tidemark::detector {
namespace {

using model::State;
using model::Symptom;

std::string age_text(const model::CursorVerdict& verdict) {
  if (!verdict.age.low_ms) return "an unknown time";
  const auto length = format_duration(Duration{*verdict.age.low_ms});
  if (verdict.relies_on_estimate) return "about " + length + " (unconfirmed)";
  if (verdict.age.confirmed_since_ms) {
    const Duration confirmed{*verdict.age.low_ms - (*verdict.age.confirmed_since_ms - *verdict.age.since_ms)};
    return fmt::format("about {} ({} confirmed)", length, format_duration(confirmed));
  }
  return verdict.age.evidence_kind == model::EvidenceKind::kObserved ? length : "at least " + length;
}

std::string pinned_text(const model::CursorVerdict& verdict) {
  if (verdict.pinned_bytes) {
    return std::string(has_partial_sums(verdict) ? "at least " : "") + (has_estimated_sizes(verdict) ? "about " : "") +
           format_stored_bytes(known_pinned_bytes(verdict), offloaded_or_zero(verdict).pinned);
  }
  if (const auto least = known_pinned_bytes(verdict); least > 0) return "at least " + format_bytes(least);
  // `max_pinned_bytes` covers only one partition, so it is no upper bound for a subscription with several.
  const auto most = verdict.max_pinned_bytes;
  if (!most || verdict.partitions.count > 1) return "an unknown amount of storage";
  return fmt::format("up to {} and the topic's last ledger", format_bytes(*most));
}

// Returns a sentence such as "Inactive for at least 9d, and no consumer is connected." The wording depends on which
// bounds of the inactive time are known.
std::string consumerless_text(const model::CursorVerdict& verdict) {
  const auto& partitions = verdict.partitions;
  std::string connected = "consumer is connected";
  if (partitions.count_in_worst_state < partitions.count)
    connected += fmt::format(" to {} of {} partitions", partitions.count_in_worst_state, partitions.count);
  if (verdict.state == State::kUnused)
    return fmt::format("Inactive{}, and no {}.", verdict.relies_on_estimate ? " (age unconfirmed)" : "", connected);
  if (verdict.state == State::kSuspect) {
    return fmt::format("Suspect: the backlog is at least {} old, and no {}. Inactivity is not proven.",
                       format_duration(Duration{verdict.backlog_age_ms.value_or(0)}), connected);
  }
  if (verdict.age.low_ms.value_or(0) > 0)
    return fmt::format("Inactive for {}, and no {}.", age_text(verdict), connected);
  const Duration most{verdict.age.high_ms.value_or(0)};
  if (most.count() > 0) return fmt::format("Inactive for at most {}, and no {}.", format_duration(most), connected);
  return fmt::format("No {}. The time of the last activity is unknown.", connected);
}

std::string no_advance_text(const model::CursorVerdict& verdict) {
  return fmt::format("Cursor has not advanced for {} and pins {}.", age_text(verdict), pinned_text(verdict));
}

std::string pins_text(const model::CursorVerdict& verdict) { return fmt::format("Pins {}.", pinned_text(verdict)); }

std::string describe_unknown_state(const model::CursorVerdict& verdict) {
  if (!is_unverified(verdict) && !verdict.last_state) return "The cursor could not be read, so its state is unknown.";
  if (!is_unverified(verdict)) return "The cursor could not be read recently, so this is its last known state.";
  return fmt::format(
      "Unverified: the topic's broker could not be read. The stored position leaves {} in closed ledgers, but "
      "consumers may have advanced since.",
      format_bytes(known_pinned_bytes(verdict)));
}

StateDescription describe_unused_subscription(const model::CursorVerdict& verdict) {
  const auto inactive = consumerless_text(verdict);
  if (verdict.symptom == Symptom::kTopicUnloaded)
    return {.extent = inactive, .remark = "Pins at most the last ledger of the unloaded topic."};
  if (verdict.symptom == Symptom::kLacksSegments) {
    return {.extent = inactive,
            .remark = "It has no cursor on the newest segments, so it neither pins nor counts their unread messages."};
  }
  return {.extent = inactive + " The backlog is empty, but new messages will be pinned."};
}

std::string describe_blocked_consumers(Symptom symptom) {
  if (symptom == Symptom::kNoAcknowledgment) return "Consumers have received messages but do not acknowledge them.";
  if (symptom == Symptom::kKeepsReconnecting)
    return "Consumers connect, but leave without acknowledging the oldest message.";
  if (symptom == Symptom::kSentRepeatedly)
    return "Consumers have received the backlog many times but do not acknowledge it.";
  if (symptom == Symptom::kRequestsNothing) return "Consumers are connected but request no messages.";
  if (symptom == Symptom::kNoSeek) return "The client commits only by seek, and its next seek is overdue.";
  return "Consumers are blocked by unacknowledged messages.";
}

std::string describe_ack_hole(const model::CursorVerdict& verdict) {
  const auto hole = verdict.hole.value_or(model::AckHoleDetails{});
  return fmt::format("{} back {}.", counted(hole.entries, "unacknowledged entry holds", "unacknowledged entries hold"),
                     counted(hole.acked_entries_behind, "acknowledged entry", "acknowledged entries"));
}

StateDescription describe_stalled_cursor(const model::CursorVerdict& verdict) {
  if (verdict.symptom == Symptom::kCompactionFails)
    return {.cause = "The last topic compaction failed.", .extent = no_advance_text(verdict)};
  if (verdict.symptom == Symptom::kOpenTransaction) {
    return {.cause = "An open transaction blocks dispatch until it is committed or aborted.",
            .extent = no_advance_text(verdict)};
  }
  StateDescription description{.extent = pins_text(verdict)};
  if (verdict.symptom == Symptom::kDisconnected) {
    description.cause = "Replicator has a backlog and is disconnected from the remote cluster.";
  } else {
    description.extent.insert(0, fmt::format("Cursor has a backlog but has not advanced for {}. ", age_text(verdict)));
  }
  if (verdict.symptom == Symptom::kBookiesDown) {
    description.remark = "The backlog may be on the bookies that are down.";
  } else if (verdict.severity == model::Severity::kCritical) {
    description.remark = "Bookie disks are forecast to fill up.";
  }
  return description;
}

StateDescription describe_lagging_cursor(const model::CursorVerdict& verdict) {
  StateDescription description{.cause = "Consumption is not keeping up with publishing.",
                               .extent = fmt::format("The backlog of {} is not shrinking.",
                                                     counted(verdict.backlog_entries.value_or(0), "entry", "entries"))};
  if (verdict.symptom == Symptom::kNotConsuming)
    description.cause = "Backlog is not being consumed although publishing has stopped.";
  if (verdict.symptom == Symptom::kNoPermits)
    description.cause = "Consumers have no available permits and publishing has stopped.";
  return description;
}

StateDescription describe_ok_state(const model::CursorVerdict& verdict) {
  if (verdict.symptom == Symptom::kUsualPause)
    return {.cause = "The client commits only now and then, and is not overdue.", .extent = no_advance_text(verdict)};
  if (!needs_more_history(verdict)) return {.cause = std::string(descriptor_of(State::kOk).description)};
  return {.extent = fmt::format("Pins {} of backlog.", pinned_text(verdict)),
          .remark = "There is not enough history to tell whether the cursor is catching up."};
}

}  // namespace

std::string StateDescription::text() const {
  std::vector<std::string> parts{cause, extent, remark};
  std::erase(parts, "");
  return fmt::to_string(fmt::join(parts, " "));
}

StateDescription describe_cursor_state(const model::CursorVerdict& verdict) {
  switch (verdict.state) {
    case State::kUnknown:
      return {.cause = describe_unknown_state(verdict)};
    case State::kRewound:
      return {.cause = "Cursor was moved back by a seek or reset.", .extent = pins_text(verdict)};
    case State::kDelayed:
      return {.cause = "Backlog consists of delayed messages that are not yet due.", .extent = pins_text(verdict)};
    case State::kAbandoned:
    case State::kSuspect:
    case State::kIdle:
      return {.extent = consumerless_text(verdict) + " " + pins_text(verdict)};
    case State::kUnused:
      return describe_unused_subscription(verdict);
    case State::kUnackedBlocked:
      return {.cause = describe_blocked_consumers(verdict.symptom), .extent = no_advance_text(verdict)};
    case State::kAckHole:
      return {.cause = describe_ack_hole(verdict), .extent = no_advance_text(verdict)};
    case State::kStalled:
      return describe_stalled_cursor(verdict);
    case State::kLagging:
      return describe_lagging_cursor(verdict);
    case State::kOk:
      break;
  }
  return describe_ok_state(verdict);
}

}  // namespace tidemark::detector
