#include "report/evidence.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "base/units.h"
#include "history/cursor/source.h"
#include "model/finding.h"
#include "model/position.h"
#include "model/results/subscription.h"
#include "model/states.h"
#include "report/notice.h"

namespace tidemark::report {
namespace {

// A shorter time only reflects the delay between two of Tidemark's requests.
constexpr Duration kShortestEvidence = std::chrono::seconds{1};

std::string elapsed_text(TimeMs since, TimeMs now) {
  return format_duration(Duration{std::max<TimeMs>(0, now - since)});
}

OptionalTime time_detail(const model::CursorVerdict& cursor, std::string_view name) {
  const std::optional<std::int64_t> at = cursor.details.get<std::int64_t>(name);
  return at ? OptionalTime(*at) : OptionalTime();
}

std::string position_sentence(const model::CursorVerdict& cursor) {
  if (!cursor.mark_delete) return {};
  const std::string_view topic = results::topic_of(cursor);
  const std::string start =
      topic == cursor.topic ? "The" : fmt::format("On {}, the", cursor.topic.substr(topic.size() + 1));
  const std::string end = cursor.last_confirmed
                              ? ", and the topic's lastConfirmedEntry is " + model::to_string(*cursor.last_confirmed)
                              : "";
  return fmt::format("{} cursor's markDeletePosition is {}{}.", start, model::to_string(*cursor.mark_delete), end);
}

std::string creation_sentence(const model::CursorVerdict& cursor, TimeMs now) {
  const OptionalTime at = approximate_creation_ms(cursor);
  if (!at) return {};
  return fmt::format("The cursor was {} {} ago, at {}.", cursor.created_ms ? "created" : "first seen",
                     elapsed_text(*at, now), utc_minute_text(*at));
}

std::string last_move_sentence(const model::CursorVerdict& cursor, TimeMs now) {
  const OptionalTime unchanged_ms = time_detail(cursor, "position_unchanged_since_ms");
  if (!cursor.mark_delete || !is_notable(cursor)) return {};
  if (!is_at_or_before(unchanged_ms + kShortestEvidence, now)) return "It is unknown when the cursor last moved.";
  const std::string elapsed = elapsed_text(*unchanged_ms, now);
  if (unchanged_ms == time_detail(cursor, "mark_delete_advanced_ms"))
    return fmt::format("The cursor last moved {} ago, according to the broker.", elapsed);
  const bool was_watched = unchanged_ms == time_detail(cursor, "position_first_seen_ms");
  return fmt::format("The cursor has not moved for at least {}{}.", elapsed,
                     was_watched ? ", according to Tidemark's polls" : "");
}

std::string inactivity_source_sentence(const model::CursorVerdict& cursor, TimeMs now) {
  const OptionalTime since_ms = cursor.inactivity.since_ms;
  const std::optional<std::string_view> source = cursor.details.get<std::string_view>("not_active_after_source");
  if (!is_consumerless(cursor.state) || !source || !is_at_or_before(since_ms + kShortestEvidence, now)) return {};
  const OptionalTime confirmed_ms = cursor.age.confirmed_since_ms;
  std::string certainty = "That time is confirmed";
  if (is_at_or_before(confirmed_ms + kShortestEvidence, now)) {
    certainty = fmt::format("Only the last {} is confirmed", elapsed_text(*confirmed_ms, now));
  } else if (confirmed_ms) {
    certainty = "That time is an unconfirmed estimate";
  }
  return fmt::format("The inactive time of {} comes from {}. {}.", elapsed_text(*since_ms, now),
                     *source == history::kPollsSourceName ? "Tidemark's polls" : *source, certainty);
}

}  // namespace

std::vector<std::string> evidence_sentences(const model::CursorVerdict& cursor, TimeMs now) {
  std::vector<std::string> sentences{position_sentence(cursor), creation_sentence(cursor, now)};
  // The other sentences say that something has lasted until now, which an earlier poll cannot show.
  if (!cursor.stale && cursor.state != model::State::kUnknown)
    sentences.insert(sentences.end(), {last_move_sentence(cursor, now), inactivity_source_sentence(cursor, now)});
  std::erase(sentences, "");
  return sentences;
}

}  // namespace tidemark::report
