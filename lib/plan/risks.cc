#include "plan/risks.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "detector/naming/silences.h"
#include "history/cursor/observation.h"
#include "model/policies.h"

namespace tidemark::plan {
namespace {

// Indexed by the enum value.
constexpr std::array<std::string_view, 9> kCautionNames{"last_subscription",   "topic_deletion",    "tiered_storage",
                                                        "geo_replicated",      "replicated",        "dead_letter",
                                                        "unloaded_since_plan", "shorter_retention", "pending_notice"};

std::string waived_protection_sentence(model::Protection protection) {
  return fmt::format("Included on request, although {}.", descriptor_of(protection).reason);
}

std::string topic_deletion_sentence(const TopicDeletionPrediction& topic) {
  if (!topic.last_subscription) {
    return "The topic loses its last backlog. Once its producers disconnect, the broker will delete the topic with its "
           "other subscriptions, schema, permissions and policies.";
  }
  if (topic.deleted == false) return "The topic loses its last subscription. The broker will keep the topic.";
  return fmt::format(
      "The topic loses its last subscription. {} broker {} delete the topic with its schema, permissions and policies.",
      topic.waits_for_producers ? "Once its producers disconnect, the" : "The", topic.deleted ? "will" : "may");
}

}  // namespace

std::string_view name_of(Risk caution) { return kCautionNames.at(static_cast<std::size_t>(caution)); }

std::optional<Risk> parse_caution(std::string_view name) {
  const auto* found = std::ranges::find(kCautionNames, name);
  if (found == kCautionNames.end()) return std::nullopt;
  return static_cast<Risk>(found - kCautionNames.begin());
}

Risks Warning::cautions() const {
  Risks stated;
  if (static_cast<std::size_t>(risk) < kCautionNames.size()) stated.insert(risk);
  if (topic.last_subscription) stated.insert(Risk::kLastSubscription);
  return stated;
}

std::string Warning::sentence() const {
  switch (risk) {
    case Risk::kLastSubscription:
    case Risk::kTopicDeletion:
      return topic_deletion_sentence(topic);
    case Risk::kTieredStorage:
      return "The removal deletes data from tiered storage.";
    case Risk::kGeoReplicated:
      return "The topic is geo-replicated, so the subscription may be a standby for a failover from another cluster.";
    case Risk::kReplicated:
      return waived_protection_sentence(model::Protection::kReplicated);
    case Risk::kDeadLetter:
      return waived_protection_sentence(model::Protection::kDeadLetter);
    case Risk::kMaybeReplicated:
      return waived_protection_sentence(model::Protection::kMaybeReplicated);
    case Risk::kUnloadedSincePlan:
      return "The topic may have been unloaded since the plan was written. That hides a consumer that returned but "
             "acknowledged nothing.";
    case Risk::kShorterRetention:
      return "The topic's retention is now shorter or smaller than the plan showed, so the removal can delete more "
             "messages.";
    case Risk::kPendingNotice:
      return fmt::format("A notice gives the owner until {} to answer, so an earlier removal can surprise the owner.",
                         format_iso8601(until_ms));
    case Risk::kDelayedMessages:
      return "The backlog has delayed messages that are not yet due.";
    case Risk::kUninspected:
      return fmt::format(
          "The messages could not be inspected, because {}. A removal could delete dead letters or delayed messages.",
          subject);
    case Risk::kMayBeInUse:
      return fmt::format("'{}' may belong to a running application. The plan found no proof that it is unused.",
                         subject);
    case Risk::kPeriodicJob:
      return "Its consumer has returned after earlier pauses, so it is probably a periodic job.";
    case Risk::kSelectedOnlyByName:
      return "It is listed only because of --subscription or --include-idle. Its consumer may be restarting or paused.";
    case Risk::kUnconfirmedAge:
      return "The inactivity is an estimate. A consumer or a cursor reset may have gone unnoticed.";
    case Risk::kNoBacklog:
      return "It has no known backlog, so its application may only be scaled to zero.";
    case Risk::kNeverAcknowledged:
      return "No acknowledgment is known. Its owner may use it only to retain messages.";
    case Risk::kScalableTopic:
      return "A scalable topic reports no subscription properties or delayed messages, so none were checked. The freed "
             "size is an estimate, and segments on which the subscription has no cursor may hold more unread messages.";
    case Risk::kExpiredSilence:
      break;
  }
  return detector::expired_silence_sentence({subject, until_ms});
}

std::optional<Warning> warning_for_waiving(model::Protection protection) {
  if (protection == model::Protection::kReplicated) return Warning{Risk::kReplicated};
  if (protection == model::Protection::kDeadLetter) return Warning{Risk::kDeadLetter};
  if (protection == model::Protection::kMaybeReplicated) return Warning{Risk::kMaybeReplicated};
  return std::nullopt;
}

bool may_never_have_acknowledged(const model::Snapshot& snapshot, const model::TopicView& topic,
                                 const model::CursorView& cursor) {
  if (topic.scalable) return std::ranges::none_of(cursor.segments, &model::SegmentCursor::had_consumer);
  if (cursor.acked_ranges > 0) return false;
  if (cursor.mark_delete_advanced_ms) return history::last_advance_was_expiry(cursor);
  // A topic load resets the time of the last advance, so look at the position instead. If it is inside a ledger that
  // was opened after the cursor was created, the cursor must have advanced. Pulsar reports only the close time, and a
  // ledger is opened at most managedLedgerMaxLedgerRolloverTimeMinutes before that.
  if (!cursor.mark_delete || cursor.mark_delete->entry_id < 0 || !cursor.created_ms) return true;
  const auto* ledger = topic.ledgers.find(cursor.mark_delete->ledger_id);
  if (ledger == nullptr || !ledger->closed_ms) return true;
  const auto age_at_close = std::chrono::floor<std::chrono::minutes>(Duration{*ledger->closed_ms - *cursor.created_ms});
  return age_at_close <= model::max_ledger_open_time(snapshot.defaults);
}

}  // namespace tidemark::plan
