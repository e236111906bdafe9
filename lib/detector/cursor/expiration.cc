#include "detector/cursor/expiration.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "detector/cursor/job_schedule.h"
#include "model/policies.h"

namespace tidemark::detector {

ExpirationPolicy::ExpirationPolicy(const model::Snapshot& snapshot, Duration time)
    : now(snapshot.at_ms), expire(time), load_restarts_timer(model::load_restarts_expiration(snapshot.version)) {}

// Follows PersistentTopic.checkInactiveSubscriptions().
PredictedExpiry ExpirationPolicy::predict(const model::CursorVerdict& cursor, model::Loaded loaded) const {
  if (cursor.connection == model::Connection::kConnected) {
    const bool paused_too_long = !cursor.replicated && cursor.longest_pause_ms.value_or(0) > expire.count();
    return {paused_too_long ? Expiry::kWouldHaveExpiredInPause : Expiry::kConnected, std::nullopt};
  }
  if (cursor.replicated) return {Expiry::kReplicated, std::nullopt};
  const TimeMs at = std::max(now, (cursor.expiration_start_ms + expire).value_or(now));
  if (cursor.connection == model::Connection::kUnknown) return {Expiry::kUnknown, at};
  if (loaded == model::Loaded::kNo) return {Expiry::kOnceLoaded, load_restarts_timer ? now + expire.count() : at};
  return {at == now ? Expiry::kNow : Expiry::kLater, at};
}

std::optional<ExpirationPolicy> expiration_in_force(const model::Snapshot& snapshot, std::string_view topic) {
  const std::int64_t minutes = model::effective_expiration_minutes(snapshot, topic).value.value_or(0);
  if (minutes <= 0) return std::nullopt;
  return ExpirationPolicy(snapshot, std::chrono::minutes{std::min<std::int64_t>(minutes, INT32_MAX)});
}

PredictedExpiry predict_first_expiry(const results::Evaluation& evaluation, const ExpirationPolicy& policy,
                                     const results::Subscription& subscription) {
  PredictedExpiry first;
  for (const std::string_view name : evaluation.partitions_of(subscription.topic)) {
    const results::TopicPtr partition = evaluation.find_topic(name);
    const model::CursorVerdict* cursor = partition->find(subscription.cursor);
    if (cursor == nullptr) continue;
    const PredictedExpiry own = policy.predict(*cursor, partition->loaded);
    if (own.precedes(first)) first = own;
  }
  return first;
}

std::string expiry_sentence(const PredictedExpiry& predicted, std::string_view object) {
  switch (predicted.expiry) {
    case Expiry::kNow:
      return fmt::format("The broker can expire {} at any time.", object);
    case Expiry::kLater: {
      const std::string time = format_iso8601(*predicted.at_ms);
      return fmt::format("The broker can expire {} on {} at {} UTC.", object, time.substr(0, 10), time.substr(11, 5));
    }
    case Expiry::kOnceLoaded:
      return fmt::format("Once its topic is loaded, the broker can expire {} from {} on.", object,
                         format_iso8601(*predicted.at_ms).substr(0, 10));
    case Expiry::kWouldHaveExpiredInPause:
      return fmt::format("The broker can expire {} during its next long pause.", object);
    case Expiry::kUnknown:
    case Expiry::kReplicated:
    case Expiry::kConnected:
      break;
  }
  return {};
}

KeptBecause why_kept_beyond(const model::CursorVerdict& cursor, Duration expire) {
  if (cursor.silence) return KeptBecause::kSilenced;
  if (cursor.protection != model::Protection::kNone || cursor.expiration_protection != model::Protection::kNone)
    return KeptBecause::kProtected;
  return cursor.allowed_pause_ms > expire.count() ? KeptBecause::kOverridden : KeptBecause::kNotKept;
}

std::string_view name_of(KeptBecause reason) {
  switch (reason) {
    case KeptBecause::kSilenced:
      return "silenced";
    case KeptBecause::kProtected:
      return "protected";
    case KeptBecause::kOverridden:
      return "overridden";
    case KeptBecause::kNotKept:
      break;
  }
  return {};
}

bool may_expire_before_return(const ConsumerAbsence& absence, Duration limit) {
  if (!absence.present || !absence.longest) return false;
  const bool may_return = job_status(*absence.present, *absence.longest) != JobStatus::kGone;
  return may_return && max_expected_absence(*absence.longest) > limit;
}

bool expiration_is_unsafe(const results::Evaluation& evaluation, std::string_view ns) {
  const auto totals = evaluation.namespaces().find(ns);
  return totals != evaluation.namespaces().end() && totals->second.topics.topics_unsafe_for_expiration > 0;
}

}  // namespace tidemark::detector
