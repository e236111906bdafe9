#include "detect/forecast/topic_projection.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "detect/cursor/cursor_context.h"
#include "detect/forecast/rates.h"
#include "detect/rules/constants.h"
#include "model/policies.h"

namespace tidemark::detect {
namespace {

using model::CursorVerdict;
using results::BacklogProjection;
using results::GrowthCause;
using results::kUnlimited;
using results::Permanence;

// Jobs start late, ledgers are deleted whole, and brokers check their limits only now and then. A schedule or a limit
// therefore counts as kept until it is exceeded by this factor.
constexpr double kTolerance = 1.1;

double retention_days(const model::Retention& retention) {
  return retention.minutes < 0 ? kUnlimited : static_cast<double>(retention.minutes) * 60 / kSecondsPerDay;
}

double retention_bytes(const model::Retention& retention) {
  return retention.megabytes < 0 ? kUnlimited : static_cast<double>(retention.megabytes) * (1 << 20);
}

// Returns the data that is published in `days`, which may be infinite.
double published_in(double days, double bytes_per_day) { return days == kUnlimited ? days : days * bytes_per_day; }

bool stands_still(const CursorVerdict& cursor) {
  using enum model::State;
  constexpr std::array kStanding{kAbandoned, kSuspect, kIdle, kAckHole, kUnackedBlocked, kStalled};
  return std::ranges::count(kStanding, counted_state(cursor)) > 0;
}

bool may_be_slow(const CursorVerdict& cursor) {
  return counted_state(cursor) == model::State::kLagging || is_unjudged(cursor);
}

bool may_grow(const CursorVerdict& cursor) { return stands_still(cursor) || may_be_slow(cursor); }

// Returns when a backlog began, if both the last use and the oldest message tell about the same time.
std::optional<TimeMs> backlog_start(const CursorVerdict& cursor, TimeMs now) {
  const auto used_ms = cursor.inactivity.used_ms.get();
  if (!stands_still(cursor) || !used_ms || now - *used_ms > 2 * cursor.backlog_age_ms.value_or(0)) return std::nullopt;
  return used_ms;
}

// Returns how many days of data a job's backlog gains, or loses if the result is negative.
double growing_days_of_job(const BacklogProjection& job, DayRange days) {
  const auto runs_before = [&](double day) {
    return std::max(0.0, std::ceil((day - job.days_until_run) / job.period_days));
  };
  const auto runs = runs_before(days.until);
  return runs > runs_before(days.after) ? job.days_until_run : days.until - runs * job.period_days;
}

double growing_days(const BacklogProjection& backlog, results::Scenario scenario, DayRange days) {
  using enum results::Scenario;
  const auto as_job = [&](double otherwise) {
    return backlog.period_days > 0 ? growing_days_of_job(backlog, days) : otherwise;
  };
  const bool is_lasting = backlog.permanence == Permanence::kLasting;
  if (scenario == kNone) return is_lasting && backlog.period_days == 0 ? days.until : 0;
  if (is_lasting) return as_job(days.until);
  if (scenario == kAllContinue) return days.until;
  if (backlog.permanence == Permanence::kSameDay) return as_job(0);
  if (scenario == kJobsReturn) return as_job(days.until);
  return scenario == kYoungLevelOff ? std::min(days.until, backlog.days_until_old) : days.until;
}

// The trim view adds the close times that Tidemark has observed.
const model::Ledgers& ledgers_of(const EvaluatedTopic& c) {
  return c.trim != nullptr ? *c.trim->ledgers : c.topic.ledgers;
}

class TopicProjector {
 public:
  TopicProjector(const EvaluatedTopic& c, const results::TopicTotals& totals, const Thresholds& thresholds)
      : c_(c), totals_(totals), thresholds_(thresholds) {}

  std::optional<results::TopicProjection> project() const {
    const auto retention = model::retention_of(c_.snapshot, c_.topic).value;
    const bool has_backlog = std::ranges::any_of(c_.verdicts, may_grow);
    const bool needs_rate = has_backlog || (retention && keeps_data(*retention));
    if ((needs_rate && !known_rate_) || is_offloading()) return std::nullopt;
    if (!has_backlog && (!retention || has_unknown_cursor())) return std::nullopt;
    results::TopicProjection topic;
    const auto stored = static_cast<double>(totals_.stored.total());
    topic.copies = 1 + static_cast<double>(totals_.extra_copies_bytes) / std::max(1.0, stored);
    topic.published_bytes_per_day = rate_;
    topic.has_own_retention = model::retention_of(c_.snapshot, c_.topic).source == model::PolicySource::kTopic;
    topic.offloaded_bytes = static_cast<double>(ledgers_.sums().offloaded_bytes);
    if (retention) add_retention(*retention, stored + topic.offloaded_bytes, topic);
    for (std::size_t i = 0; i < c_.verdicts.size(); ++i) {
      const auto backlog = project_backlog(i);
      if (backlog.bytes > 0 || backlog.bytes_per_day > 0) topic.backlogs.push_back(backlog);
    }
    return topic;
  }

 private:
  // Each closed ledger gives a point. Without close times, as on Pulsar 2.x, the start of the backlog gives one.
  std::vector<history::Point> published_over_time() const {
    const bool is_loaded = c_.topic.loaded != model::Loaded::kNo;
    const auto read_ms = is_loaded ? std::max(c_.topic.internal_at_ms, c_.topic.info_at_ms) : c_.snapshot.at_ms;
    if (ledgers_.empty() || read_ms == 0) return {};
    std::vector<history::Point> points;
    const auto add = [&](TimeMs at, std::int64_t bytes) {
      if (points.empty() || at > points.back().at) points.push_back({at, bytes});
      points.back().value = std::max(points.back().value, bytes);
    };
    const auto start_ms = slowest_ != nullptr ? backlog_start(*slowest_, c_.snapshot.at_ms) : std::nullopt;
    if (start_ms && !ledgers_.list().front().closed_ms && known_pinned_bytes(*slowest_) > 0)
      add(*start_ms, ledgers_.sums().bytes - known_pinned_bytes(*slowest_));
    std::int64_t bytes = 0;
    for (const auto& ledger : ledgers_.list()) {
      bytes += ledger.bytes.value_or(0);
      if (ledger.closed_ms > 0) add(std::min(*ledger.closed_ms, read_ms), bytes);
    }
    add(read_ms, bytes);
    return points;
  }

  // The broker's rate stands in for missing ledgers. If it is 0, a producer may still publish now and then.
  std::optional<double> estimate_rate() const {
    if (c_.topic.terminated) return 0;
    if (const auto rate = publish_rate(published_, traffic_day(thresholds_))) return rate;
    const auto current = current_rate(totals_, thresholds_);
    return current > 0 ? std::optional(current) : std::nullopt;
  }

  // Tidemark does not read offload policies. Offloading counts as working if it has moved most of the topic.
  bool is_offloading() const { return 2 * ledgers_.sums().offloaded_bytes > ledgers_.sums().bytes; }

  bool has_unknown_cursor() const {
    return 2 * totals_.stored[results::StorageCause::kUnknown] > totals_.stored.total();
  }

  // True if data of this age does not contradict a time limit.
  bool is_kept(double limit_days, double age_days) const {
    return age_days <= kTolerance * limit_days + in_days(traffic_day(thresholds_));
  }

  void add_retention(const model::Retention& retention, double size, results::TopicProjection& topic) const {
    if (!keeps_data(retention)) return;
    const auto overdue = static_cast<double>(totals_.stored[results::StorageCause::kAwaitingTrim]);
    // When a burst expires, much of the topic is overdue for a moment, but its ledgers are hardly older than the limit.
    const bool is_within_limits =
        !published_.empty() && size <= kTolerance * retention_bytes(retention) &&
        is_kept(retention_days(retention), in_days(Duration{published_.back().at - published_.front().at}));
    const bool is_enforced = is_within_limits || overdue <= std::max(rate_, (kTolerance - 1) * size);
    const auto days = is_enforced ? retention_days(retention) : kUnlimited;
    const auto max_bytes = is_enforced ? retention_bytes(retention) : kUnlimited;
    topic.retained_bytes = std::min({size, max_bytes, published_within(days)});
    topic.settled_retained_bytes = std::min(max_bytes, published_in(days, rate_));
    topic.retention_days = days;
  }

  // Returns the stored bytes that are at most `days` old. Before the first close time, the rate is taken as constant.
  double published_within(double days) const {
    if (published_.empty()) return published_in(days, rate_);
    const auto& [first_ms, first_bytes] = published_.front();
    const auto& [last_ms, last_bytes] = published_.back();
    const auto earlier_days = days - in_days(Duration{last_ms - first_ms});
    if (earlier_days >= 0) return static_cast<double>(last_bytes - first_bytes) + published_in(earlier_days, rate_);
    return static_cast<double>(last_bytes) - value_at(published_, last_ms - std::llround(days * kSecondsPerDay * 1000));
  }

  // Brokers delete only whole ledgers, so a cursor that stands still also holds the start of its ledger.
  double held_bytes(const CursorVerdict& cursor) const {
    auto bytes = known_pinned_bytes(cursor);
    if (cursor.mark_delete && stands_still(cursor))
      bytes = std::max(bytes, ledgers_.sums_from(cursor.mark_delete->ledger_id).bytes);
    if (!cursor.mark_delete && &cursor == slowest_) bytes = std::max(bytes, c_.topic.backlog_bytes.value_or(0));
    return static_cast<double>(bytes);
  }

  BacklogProjection project_backlog(std::size_t index) const {
    const auto& cursor = c_.verdicts[index];
    if (cursor.kind == model::CursorKind::kReader) return {};
    BacklogProjection backlog{.cursor = index, .bytes = held_bytes(cursor)};
    if (!may_grow(cursor)) return backlog;
    backlog.bytes_per_day = rate_ * (stands_still(cursor) ? 1 : unread_share(c_.topic.cursors[index]));
    if (backlog.bytes_per_day <= 0) return backlog;
    backlog.max_bytes = std::max(backlog.bytes, backlog_limit(cursor, backlog.bytes));
    add_permanence(cursor, backlog);
    backlog.cause = cause_of(cursor, backlog);
    return backlog;
  }

  // Returns the share of new messages by which a connected consumer falls behind. Its dispatch rate shows the present,
  // but only for a moment. The counters show the whole time since the topic was loaded, which may include better days.
  double unread_share(const model::CursorView& cursor) const {
    const auto messages_in = static_cast<double>(c_.topic.messages_in.value_or(0));
    if (messages_in <= 0 || rate_ <= 0) return 0;
    const auto bytes_per_message = static_cast<double>(c_.topic.bytes_in.value_or(0)) / messages_in;
    const auto by_rate = 1 - cursor.rate_out * kSecondsPerDay * bytes_per_message / rate_;
    const bool is_catching_up = cursor.rate_out > 2 * c_.topic.rate_in;
    const auto by_counters =
        cursor.messages_out && !is_catching_up ? 1 - static_cast<double>(*cursor.messages_out) / messages_in : 0;
    return std::clamp(std::max(by_rate, by_counters), 0.0, 1.0);
  }

  // Returns the size at which a TTL or backlog quota stops a backlog. A limit that it has outgrown stops nothing.
  double backlog_limit(const CursorVerdict& cursor, double bytes) const {
    const auto age_days = in_days(Duration{cursor.backlog_age_ms.value_or(0)});
    const auto by_age = [&](std::optional<std::int64_t> seconds) {
      const auto days = static_cast<double>(seconds.value_or(0)) / kSecondsPerDay;
      return days > 0 && is_kept(days, age_days) ? days * rate_ : kUnlimited;
    };
    const auto quota = model::quota_of(c_.snapshot, c_.topic).limits;
    const auto quota_bytes = static_cast<double>(quota.bytes.value_or(0));
    const bool holds_producers = !quota.evicts_by_size && c_.topic.rate_in == 0;
    const bool is_enforced = quota_bytes > 0 && (bytes <= kTolerance * quota_bytes + rate_ || holds_producers);
    return std::min({by_age(model::ttl_seconds_of(c_.snapshot, c_.topic).value), by_age(quota.seconds),
                     is_enforced ? quota_bytes : kUnlimited});
  }

  void add_permanence(const CursorVerdict& cursor, BacklogProjection& backlog) const {
    const auto now = c_.snapshot.at_ms;
    const auto pause_days = in_days(Duration{cursor.longest_pause_ms.value_or(0)});
    const auto idle_days = in_days(Duration{now - cursor.inactivity.since_ms.value_or(now)});
    const auto state = counted_state(cursor);
    const bool may_return = state == model::State::kIdle || state == model::State::kSuspect;
    if (is_within_schedule(cursor, now)) {
      backlog.period_days = pause_days;
      backlog.days_until_run = std::max(0.0, pause_days - idle_days);
      return;
    }
    // The oldest message of a slow consumer is younger than its problem.
    const bool is_dated = stands_still(cursor) && cursor.backlog_age_ms > 0;
    const auto age_days = is_dated ? in_days(Duration{*cursor.backlog_age_ms}) : backlog.bytes / backlog.bytes_per_day;
    backlog.days_until_old = std::max(0.0, in_days(thresholds_.abandoned_after) - age_days);
    if (backlog.days_until_old == 0 || state == model::State::kAbandoned) return;
    const bool is_same_day = age_days < kTolerance * in_days(traffic_day(thresholds_));
    backlog.permanence = is_same_day ? Permanence::kSameDay : Permanence::kYoung;
    if (!may_return) return;
    const auto day = in_days(traffic_day(thresholds_));
    const auto period_days = is_same_day ? day : 7 * day;
    if (age_days >= period_days + (kTolerance - 1) * day) return;  // A weekly job would have run by now.
    backlog.period_days = period_days;
    backlog.days_until_run = std::max(0.0, period_days - age_days);
  }

  static GrowthCause cause_of(const CursorVerdict& cursor, const BacklogProjection& backlog) {
    if (cursor.kind == model::CursorKind::kReplicator) return GrowthCause::kReplication;
    if (stands_still(cursor) && backlog.permanence == Permanence::kLasting && backlog.period_days == 0)
      return GrowthCause::kPinned;
    return is_consumerless(counted_state(cursor)) ? GrowthCause::kIdle : GrowthCause::kLagging;
  }

  const EvaluatedTopic& c_;
  const results::TopicTotals& totals_;
  const Thresholds& thresholds_;
  const model::Ledgers& ledgers_ = ledgers_of(c_);
  const CursorVerdict* const slowest_ = slowest_cursor(c_.verdicts);
  const std::vector<history::Point> published_ = published_over_time();
  const std::optional<double> known_rate_ = estimate_rate();
  const double rate_ = known_rate_.value_or(0);  // logical bytes per day
};

}  // namespace

double current_rate(const results::TopicTotals& totals, const Thresholds& thresholds) {
  return std::min(totals.published_bytes_per_second * kSecondsPerDay,
                  static_cast<double>(totals.stored.total()) / in_days(traffic_day(thresholds)));
}

bool is_within_schedule(const CursorVerdict& cursor, TimeMs now) {
  const auto state = counted_state(cursor);
  if (state != model::State::kIdle && state != model::State::kSuspect) return false;
  const Duration idle{std::max<TimeMs>(0, now - cursor.inactivity.since_ms.value_or(now))};
  return in_days(idle) < kTolerance * in_days(Duration{cursor.longest_pause_ms.value_or(0)});
}

bool needs_own_projection(const EvaluatedTopic& c, const results::TopicTotals& totals) {
  if (totals.stored.total() == 0) return false;
  if (std::ranges::any_of(c.verdicts, may_grow)) return true;
  // RowReuse may skip such a topic in the next poll, which must give the same forecast.
  if (has_only_broker_stats(c.snapshot, c.topic)) return false;
  const auto is_dated = [](const model::Ledger& ledger) { return ledger.closed_ms > 0; };
  return totals.stored[results::StorageCause::kUnknown] > 0 || std::ranges::any_of(ledgers_of(c).list(), is_dated);
}

std::optional<results::TopicProjection> project_topic(const EvaluatedTopic& c, const results::TopicTotals& totals,
                                                      const Thresholds& thresholds) {
  return TopicProjector(c, totals, thresholds).project();
}

results::TopicProjection project_namespace(const RemainingTopics& topics, const model::Retention& retention) {
  // The size limit applies to each topic. Unless it is far above their mean size, the busiest have probably reached it.
  constexpr double kBusiestToMean = 10;
  const auto max_bytes = retention_bytes(retention) * topics.count / kBusiestToMean;
  const auto days = retention_days(retention);
  const auto by_time = days == kUnlimited ? kUnlimited : topics.bytes * days / std::max(topics.stored_days, 1e-9);
  results::TopicProjection topic;
  topic.published_bytes_per_day = topics.bytes_per_day;
  topic.retained_bytes = topics.bytes;
  topic.settled_retained_bytes = std::max(topics.bytes, std::min(max_bytes, by_time));
  return topic;
}

double backlog_bytes(const BacklogProjection& backlog, results::Scenario scenario, DayRange days) {
  return std::clamp(backlog.bytes + backlog.bytes_per_day * growing_days(backlog, scenario, days), 0.0,
                    backlog.max_bytes);
}

double retained_bytes(const results::TopicProjection& topic, double days) {
  if (topic.retained_bytes <= topic.settled_retained_bytes)
    return std::min(topic.retained_bytes + topic.published_bytes_per_day * days, topic.settled_retained_bytes);
  return std::lerp(topic.retained_bytes, topic.settled_retained_bytes, std::min(1.0, days / topic.retention_days));
}

double disk_bytes(const results::TopicProjection& topic, results::Scenario scenario, DayRange days) {
  auto bytes = retained_bytes(topic, days.until);
  for (const auto& backlog : topic.backlogs) bytes = std::max(bytes, backlog_bytes(backlog, scenario, days));
  return topic.copies * std::max(0.0, bytes - topic.offloaded_bytes);
}

}  // namespace tidemark::detect
