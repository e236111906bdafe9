#include "detect/cursor/summary.h"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "base/units.h"

namespace tidemark::detect {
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
           format_stored_bytes(known_pinned_bytes(verdict), offloaded_of(verdict).pinned);
  }
  if (const auto least = known_pinned_bytes(verdict); least > 0) return "at least " + format_bytes(least);
  // For a merged subscription, the evidence describes only one partition.
  const auto most = verdict.max_pinned_bytes;
  if (!most || verdict.partitions.count > 1) return "an unknown amount of storage";
  return fmt::format("up to {} and the topic's last ledger", format_bytes(*most));
}

// The time since the last activity is known only as a range, which can start at zero and have no end.
std::string consumerless_text(const model::CursorVerdict& verdict) {
  const auto& partitions = verdict.partitions;
  std::string connected = "consumer is connected";
  if (partitions.in_state < partitions.count)
    connected += fmt::format(" to {} of {} partitions", partitions.in_state, partitions.count);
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

std::string_view template_of(State state, Symptom symptom) {
  constexpr auto kRetained = "Last known state; no current broker data is available to confirm it.";
  static const std::map<std::pair<State, Symptom>, std::string_view> kTemplates{
      {{State::kUnknown, Symptom::kNone}, kRetained},
      {{State::kUnknown, Symptom::kTopicUnloaded}, kRetained},
      {{State::kUnknown, Symptom::kUnverified},
       "Unverified: the topic's broker could not be read. The stored position leaves {stored} in closed ledgers, but "
       "consumers may have advanced since."},
      {{State::kOk, Symptom::kUnjudged},
       "Pins {pinned} of backlog. There is not enough history to tell whether the cursor is catching up."},
      {{State::kRewound, Symptom::kNone}, "Cursor was moved back by a seek or reset. Pins {pinned}."},
      {{State::kDelayed, Symptom::kNone}, "Backlog consists of delayed messages that are not yet due. Pins {pinned}."},
      {{State::kAbandoned, Symptom::kNone}, "{inactive} Pins {pinned}."},
      {{State::kSuspect, Symptom::kNone}, "{inactive} Pins {pinned}."},
      {{State::kIdle, Symptom::kNone}, "{inactive} Pins {pinned}."},
      {{State::kUnused, Symptom::kNone}, "{inactive} The backlog is empty, but new messages will be pinned."},
      {{State::kUnused, Symptom::kTopicUnloaded}, "{inactive} Pins at most the last ledger of the unloaded topic."},
      {{State::kUnused, Symptom::kLacksSegments},
       "{inactive} It has no cursor on the newest segments, so it neither pins nor counts their unread messages."},
      {{State::kUnackedBlocked, Symptom::kNone},
       "Consumers are blocked by unacknowledged messages. Cursor has not advanced for {age} and pins {pinned}."},
      {{State::kUnackedBlocked, Symptom::kNoAcknowledgment},
       "Consumers have received messages but do not acknowledge them. Cursor has not advanced for {age} and pins "
       "{pinned}."},
      {{State::kAckHole, Symptom::kNone},
       "{hole} back {acknowledged}. Cursor has not advanced for {age} and pins {pinned}."},
      {{State::kStalled, Symptom::kNone}, "Cursor has a backlog but has not advanced for {age}. Pins {pinned}.{disks}"},
      {{State::kStalled, Symptom::kCompactionFails},
       "The last topic compaction failed. Cursor has not advanced for {age} and pins {pinned}."},
      {{State::kStalled, Symptom::kBookiesDown},
       "Cursor has a backlog but has not advanced for {age}. Pins {pinned}. The backlog may be on the bookies that are "
       "down."},
      {{State::kStalled, Symptom::kDisconnected},
       "Replicator has a backlog and is disconnected from the remote cluster. Pins {pinned}.{disks}"},
      {{State::kStalled, Symptom::kOpenTransaction},
       "An open transaction blocks dispatch until it is committed or aborted. Cursor has not advanced for {age} and "
       "pins {pinned}."},
      {{State::kLagging, Symptom::kNone},
       "Consumption is not keeping up with publishing. The backlog of {backlog} is not shrinking."},
      {{State::kLagging, Symptom::kNotConsuming},
       "Backlog is not being consumed although publishing has stopped. The backlog of {backlog} is not shrinking."},
      {{State::kLagging, Symptom::kNoPermits},
       "Consumers have no available permits and publishing has stopped. The backlog of {backlog} is not shrinking."},
  };
  const auto found = kTemplates.find({state, symptom});
  return found != kTemplates.end() ? found->second : descriptor_of(state).description;
}

}  // namespace

std::string summary_of(const model::CursorVerdict& verdict) {
  const auto hole = verdict.hole.value_or(model::Hole{});
  const auto* disks = verdict.severity == model::Severity::kCritical ? " Bookie disks are forecast to fill up." : "";
  return fmt::format(
      fmt::runtime(template_of(verdict.state, verdict.symptom)), fmt::arg("inactive", consumerless_text(verdict)),
      fmt::arg("age", age_text(verdict)), fmt::arg("pinned", pinned_text(verdict)),
      fmt::arg("backlog", counted(verdict.backlog_entries.value_or(0), "entry", "entries")),
      fmt::arg("hole", counted(hole.entries, "unacknowledged entry holds", "unacknowledged entries hold")),
      fmt::arg("acknowledged", counted(hole.acked_entries_behind, "acknowledged entry", "acknowledged entries")),
      fmt::arg("stored", format_bytes(known_pinned_bytes(verdict))), fmt::arg("disks", disks));
}

}  // namespace tidemark::detect
