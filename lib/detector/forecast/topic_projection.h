#pragma once
// Projects the size of a topic from its publish rate, its cursors and its policies. On any later day, a topic holds
// the larger of what retention keeps and its largest backlog. All functions are pure.

#include <optional>
#include <span>

#include "detector/cursor/cursor_context.h"
#include "detector/storage/topic_storage.h"
#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"
#include "model/results/totals.h"

namespace tidemark::detector {

// Returns the length of the daily traffic cycle. It is a day, unless a test shortens detect.disk_window.
inline Duration daily_cycle_length(const Thresholds& thresholds) {
  return std::clamp<Duration>(thresholds.disk_window / 14, Duration{1}, std::chrono::days{1});
}

inline bool retains_acknowledged_data(const model::Retention& retention) {
  return retention.minutes != 0 && retention.megabytes != 0;
}

// Returns the retention policy's time limit in days, or results::kUnlimited.
double retention_days(const model::Retention& retention);
// Returns the retention policy's size limit in bytes, or results::kUnlimited.
double retention_bytes(const model::Retention& retention);

// Returns the publish rate that the brokers currently report, in bytes per day. The sample may fall within a burst, so
// a day's traffic is capped at the stored size.
double current_published_bytes_per_day(const results::TopicTotals& totals, const Thresholds& thresholds);

// True for a periodic job whose next run, according to its learned schedule, is not overdue.
bool is_within_schedule(const results::Topic& topic, const model::CursorVerdict& cursor, TimeMs now);

// True if the topic must be forecast individually, because it has a growing backlog, recently read ledger close times,
// or data that could not be read. TopicPools covers all other topics. For a topic with retained data,
// close times count as recent for a day.
bool needs_own_projection(const EvaluatedTopic& c, const results::TopicTotals& totals, const Thresholds& thresholds);

// Builds the model of one topic's future size. Returns nullopt if the topic has no publish rate, was not read, or is
// being offloaded. `cursors` is in the order of `c.verdicts`.
std::optional<results::TopicProjection> project_topic(const EvaluatedTopic& c, std::span<const CursorContext> cursors,
                                                      const history::TimeSeriesStore& store,
                                                      const results::TopicTotals& totals, const Thresholds& thresholds);

// True if the retention policy of the topic or partition was read. Otherwise its projection assumes no retention.
bool has_known_retention(const model::Snapshot& snapshot, std::string_view topic);

// Returns the size, with all copies, of the topics with a backlog whose position or retention policy was not read.
// Their projections may be far too low.
double partly_read_bytes(const model::Snapshot& snapshot, const results::Evaluation& evaluation);

// A future time interval. Both ends are in days from now.
struct DayRange {
  double after = 0;
  double until = 0;
};

// Returns the predicted size of a backlog at `days.until`. If a periodic job consumes the backlog during `days`,
// returns the size just before that run.
double backlog_bytes(const results::BacklogProjection& backlog, const results::Traffic& traffic,
                     results::Scenario scenario, DayRange days);
// True if backlog_bytes() may differ between `scenario` and its predecessor in results::kScenarios. Lets callers skip
// recomputing it.
bool differs_from_previous_scenario(const results::BacklogProjection& backlog, results::Scenario scenario);
// Returns the bytes that the retention policy will keep `days` from now, regardless of any backlog.
double retained_bytes(const results::TopicProjection& topic, double days);
// True if the projection names what ends the topic's growth within `days`: an enforced limit, or a consumer that may
// return. False for a topic that merely is not expected to grow.
bool growth_ends_within(const results::TopicProjection& topic, double days);
// Returns the disk space at which the topic's growth ends within `days`. A job with a known schedule counts with its
// largest backlog, and a recent backlog is assumed to be consumed.
double final_disk_bytes(results::TopicProjection topic, double days);
// Returns the topic's size on the bookies, with all copies: the larger of its retained data and its largest
// backlog_bytes(), minus the offloaded data.
double disk_bytes(const results::TopicProjection& topic, results::Scenario scenario, DayRange days);
// An overload for a caller that has already computed `retained` as retained_bytes(topic, days.until).
double disk_bytes(const results::TopicProjection& topic, results::Scenario scenario, DayRange days, double retained);

}  // namespace tidemark::detector
