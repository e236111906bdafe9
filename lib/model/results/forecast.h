#pragma once
// The expected growth of the topics and of the bookies' disks. docs/detection.md explains the model, and
// lib/detector/forecast computes it. All types are plain values that may be read from several threads.

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/cause.h"
#include "model/states.h"

namespace tidemark::results {

inline constexpr double kUnlimited = std::numeric_limits<double>::infinity();

// How likely a backlog is to keep growing. A single scan cannot tell a periodic job between two runs from a newly
// abandoned subscription.
enum class Permanence : std::uint8_t {
  kLasting,  // older than detect.abandoned_after, or belongs to a job with a known schedule
  kYoung,    // younger than detect.abandoned_after, so it may belong to a weekly job
  kSameDay,  // at most about a day old, so it may belong to a nightly job
};

// What a forecast assumes about recent backlogs (Permanence::kYoung and kSameDay), whose consumers may still return.
// Ordered from the slowest to the fastest disk growth.
enum class Scenario : std::uint8_t {
  kNone,               // recent backlogs, and those of jobs with a known schedule, keep their size
  kJobsReturn,         // weekly and nightly jobs return and consume the recent backlogs
  kYoungBacklogsGrow,  // kYoung backlogs keep growing
  kAllBacklogsGrow,    // kYoung and kSameDay backlogs keep growing
};
inline constexpr std::array kScenarios{Scenario::kNone, Scenario::kJobsReturn, Scenario::kYoungBacklogsGrow,
                                       Scenario::kAllBacklogsGrow};

// The backlog of one durable cursor. Sizes are logical (one replica).
struct BacklogProjection {
  std::size_t cursor = 0;  // index in Topic::cursors
  Permanence permanence = Permanence::kLasting;
  double bytes = 0;
  double bytes_per_day = 0;
  double max_bytes = kUnlimited;  // the size at which a backlog quota, or the limit on extrapolation, stops the growth
  double max_days = kUnlimited;   // the age at which a TTL or backlog quota drops its messages
  // If a periodic job may consume the backlog: the days between its runs, and until its next run. Otherwise 0. For
  // Permanence::kLasting, the schedule is learned from history. For a recent backlog, a nightly or weekly schedule is
  // assumed, depending on the backlog's age.
  double period_days = 0;
  double days_until_run = 0;
};

// A topic's past and forecast publish volume; see detector::cumulative_published_bytes(). Sizes count one replica.
struct Traffic {
  // A point in the publish history, relative to when the ledgers were read. For example, {-2, -500} means that 500
  // bytes were published in the two days before that read.
  struct Point {
    double day = 0;
    double bytes = 0;
  };

  double bytes_per_day = 0;  // the expected mean publish rate
  double age_days = 0;       // days since the ledgers were read; `cycle` starts at that time
  double cycle_days = 0;     // the length of the repeating traffic pattern
  // The repeating traffic pattern, sampled at equal steps over `cycle_days`. Each value says by how many bytes
  // publishing is ahead of the mean rate at that point, so values rise in busy hours and fall in quiet ones. Empty if
  // the rate is constant.
  std::vector<float> cycle = {};
  std::vector<Point> past = {};  // publish history, oldest first; empty unless data expires by age
};

// The inputs for forecasting the size of one topic or partition. Sizes count one replica and include tiered storage.
struct TopicProjection {
  double copies = 1;  // the write quorum
  Traffic traffic;
  double offloaded_bytes = 0;
  // The bytes that the retention policy would keep now without any backlog, and the policy's size and age limits.
  double retained_bytes = 0;
  double max_retained_bytes = 0;
  double retention_days = kUnlimited;
  std::vector<BacklogProjection> backlogs;
  bool has_own_retention = false;  // the retention policy is, or may be, set at the topic level
  // For how many days the topic's traffic is extrapolated. A disk's date assumes that the topic then keeps its size.
  double horizon_days = kUnlimited;
};

// One contributor to disk growth in a namespace: the backlogs of similarly named subscriptions, or retained data.
struct GrowthSource {
  // False for a backlog less than a day old, because a nightly job may consume it.
  bool is_expected() const { return permanence != Permanence::kSameDay; }

  model::Cause cause = model::Cause::kRetention;
  Permanence permanence = Permanence::kLasting;
  std::string ns;
  std::string group;           // the name or name pattern of the cursors; empty for retained data
  double bytes_per_day = 0;    // the mean of the next ten days, with all copies; negative if data expires
  std::string topic = {};      // set for the retained data of a topic that has its own policy
  double bytes_in_a_year = 0;  // growth of retained data in the next year, capped by its retention policy
};

// What a user must know about a forecast. A disk has at most one caveat, the first of these that applies.
enum class Caveat : std::uint8_t {
  kNone,
  kOldReading,         // the bookie is unreachable; see Disk::usage_age
  kHeldAlert,          // see DiskForecast::held_until_ms
  kEarlierDate,        // under another assumption, the disk fills notably sooner
  kUnmonitoredTopics,  // the growth of the topics that this instance does not monitor is unknown
  kUnknownGrowth,      // the growth of Growth::omitted_share is unknown
  kShortHistory,       // Growth::omitted_share has under a week of known traffic
  kAssumedSize,        // the date rests on Disk::size_estimated
  kNearLimitSoon,      // see DiskForecast::near_limit_ms
  kLargeSwing,         // see DiskForecast::large_swing
  kFillsAnyway,        // see DiskForecast::optimistic_full_ms
};

// The expected growth of all monitored topics at their current publish rates. Sizes count all copies.
struct Growth {
  // gained_bytes[scenario][i] is the expected growth from now until day detector::forecast_days()[i].
  std::array<std::vector<double>, kScenarios.size()> gained_bytes;
  std::vector<GrowthSource> sources;  // fastest first
  double projected_bytes = 0;         // the current size of the topic data that `gained_bytes` covers
  // The part of `projected_bytes` whose growth has a known end: a limit that is reached within 30 days, or a consumer
  // that is expected to return.
  double limited_bytes = 0;
  double unlimited_bytes_per_day = 0;  // the mean growth of the rest of `projected_bytes`
  // `projected_bytes` minus the size at which the growth of `limited_bytes` will end; can be negative. It follows the
  // topics' data, except where the size that a limit allows has changed.
  double explained_bytes = 0;
  // What is published per day to the topics of `projected_bytes`, by the whole days for which it will be stored.
  std::map<int, double> written_by_lifetime;
  double unknown_bytes = 0;  // the current size of the topic data whose growth is unknown
  // The part of `unknown_bytes` for which a cursor's position or the retention policy was not read.
  double unread_bytes = 0;
  std::string largest_unread_topic;  // the partition or topic with the most `unread_bytes`; empty if there is none
  // The part of `projected_bytes` that is retained for under a week, and whose traffic is known for under a week. If
  // that time was a weekend, the data can be far larger on working days.
  // It includes the topics whose traffic is too new to be extrapolated over the whole forecast.
  double short_history_bytes = 0;
  double new_traffic_bytes = 0;  // what those new topics would gain during the whole forecast
  // Estimated bytes by which storage can rise temporarily on the topics that do not grow in the long term.
  double fluctuation_bytes = 0;
  Caveat omission = Caveat::kNone;  // why the forecast may omit much growth
  double omitted_share = 0;         // of the used space, from 0 to 1

  bool is_incomplete() const { return omission != Caveat::kNone; }
  const std::vector<double>& gained_in(Scenario scenario) const {
    return gained_bytes.at(static_cast<std::size_t>(scenario));
  }
};

// How topic data affects one ledger or index directory. Usage is a fraction of the disk size, from 0 to 1.
struct Disk {
  std::string bookie;
  std::string dir;
  double usage = 0;
  double limit = 0;               // the usage above which the directory counts as full
  bool is_limit_assumed = false;  // the bookie's settings could not be read
  // The rise of `usage` per byte written to the cluster, and its fall per byte deleted from the cluster, counting all
  // replicas. The two differ on a recently added bookie, which receives new data but holds little old data. Both are 0
  // for an index disk or if the disk size is unknown.
  double usage_per_new_byte = 0;
  double usage_per_old_byte = 0;
  double size_bytes = 0;  // 0 if unknown
  // True if `size_bytes` is an estimate. The estimate assumes that the bookie's emptiest disk holds only topic data.
  bool size_estimated = false;
  Duration usage_age{0};  // how long ago `usage` was read; 0 unless the bookie is unreachable and may be running
};

// What an estimate of a disk's fill date assumes. The first four are those of the projection from the topics, and the
// others those of the disk's own trends.
enum class Assumption : std::uint8_t {
  kTrafficRepeats,     // Scenario::kJobsReturn
  kYoungBacklogsGrow,  // Scenario::kYoungBacklogsGrow
  kAllBacklogsGrow,    // Scenario::kAllBacklogsGrow
  kProjectionIsLow,    // the same as kTrafficRepeats, with a third more growth
  kTrendContinues,     // the disk keeps its steady growth of three days or a week
  kTwoWeeksRepeat,     // the disk keeps its uneven growth of two weeks
  kTwoDaysRepeat,      // the disk keeps its growth of only two days
  kLastDayRepeats,     // the disk keeps growing as on the last day
  kRiseContinues,      // the disk keeps rising as in the last hours
};

inline bool is_trend(Assumption assumption) { return assumption >= Assumption::kTrendContinues; }
inline bool is_about_recent_backlogs(Assumption assumption) {
  return assumption == Assumption::kYoungBacklogsGrow || assumption == Assumption::kAllBacklogsGrow;
}

// When a disk reaches its usage limit under one assumption.
struct Estimate {
  Assumption assumption = Assumption::kTrafficRepeats;
  double days_left = 0;
  double per_day = 0;                                 // the mean growth of the usage until then
  Duration rise_length{0};                            // for kRiseContinues, how long the disk has risen
  model::Severity severity = model::Severity::kInfo;  // set by detector::decide()

  // Any busy day has a rise of hours, so that gives a date only if repeating it twice fills the disk.
  bool gives_date() const {
    const double rise_days = std::chrono::duration<double, std::chrono::days::period>(rise_length).count();
    return assumption != Assumption::kRiseContinues || days_left <= 2 * rise_days;
  }
};

// Why a disk has its severity.
enum class AlertCause : std::uint8_t {
  kEstimate,
  kNearLimit,  // no estimate pages, but the usage is near its limit
  kHeld,       // the cause has ended, but the space is not back
};

// Where a bookie stops compacting. Deleted data then stays on the disk, so it grows by all that is written.
struct CompactionStop {
  double usage = 0;
  double written_per_day = 0;  // positive
};

// When a bookie's disk is expected to be full.
struct DiskForecast : Disk {
  // True if the disk also stores topics that this instance does not monitor. The monitored topics then give only a
  // lower bound for its growth.
  bool has_unmonitored_topics = false;
  bool is_read_only = false;  // the bookie's state
  // The growth of the usage over days that is expected to continue. Empty while the history is too short for a trend.
  std::optional<double> trend_per_day = {};
  std::optional<CompactionStop> compaction_stop = {};
  // The mean daily growth until the disk is full, if the last day repeats. Empty with less history.
  std::optional<double> last_day_rise = {};
  std::optional<double> daily_peak = {};  // see detector::daily_peak()
  std::vector<Estimate> estimates = {};   // those with a date, earliest first

  // When the disk is forecast to reach its usage limit, by the estimate that outputs show. Empty if there is none.
  OptionalTime full_ms = {};
  Assumption assumption = Assumption::kTrafficRepeats;  // that of `full_ms`
  // True if the date holds only under its assumption. One about recent backlogs must change it by over a third.
  bool is_conditional = false;
  // The best-case time at which the disk fills, assuming that recent backlogs stop growing. Set only if this time is
  // within 30 days and `full_ms` is conditional on those backlogs.
  OptionalTime optimistic_full_ms = {};
  // When the disk comes within detector::kNearLimitMargin of its limit. Set only if that is soon, but there is no
  // warning.
  OptionalTime near_limit_ms = {};
  // The largest rise of the usage in the last week. Set only if another such rise would bring the disk close to its
  // limit, but there is no warning.
  std::optional<double> large_swing = {};
  double per_day = 0;  // mean daily usage growth until `full_ms`, or over ten days if that is empty

  model::Severity severity = model::Severity::kInfo;  // how urgent the disk is; all outputs and alerts use it
  AlertCause cause = AlertCause::kEstimate;
  OptionalTime alert_since_ms = {};  // since when the severity has been at least a warning
  OptionalTime held_until_ms = {};   // set for AlertCause::kHeld
  Caveat caveat = Caveat::kNone;

  // True if the growth of the unmonitored topics is unknown, because the disk's usage history is too short.
  bool lacks_trend() const { return has_unmonitored_topics && !trend_per_day; }
  // True if the disk's growth can be forecast, from either the topics' growth or the disk's usage history.
  bool is_known() const {
    if (full_ms) return true;
    const bool can_project_topics = usage_per_new_byte > 0 && !has_unmonitored_topics;
    return can_project_topics || trend_per_day;
  }
};

// The growth of all ledger disks together that the projection from the topics does not explain. It changes no date.
// Rates are fractions of their total size per day.
struct ExtraGrowth {
  std::optional<double> usage_per_day;  // over the last days; empty while the history is too short for a trend
  double lasting_usage_per_day = 0;     // what has lasted for a week
  // `usage_per_day` in bytes. Empty if no disk size is known, or if unmonitored topics may explain the growth.
  std::optional<double> unexplained_bytes_per_day;
};

}  // namespace tidemark::results
