#include "detector/forecast/topic_projection.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "base/rounded.h"
#include "detector/constants.h"
#include "detector/cursor/cursor_context.h"
#include "detector/cursor/job_schedule.h"
#include "detector/cursor/message_age.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/projected_size.h"
#include "detector/forecast/publish_history.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/traffic.h"
#include "model/names.h"
#include "model/policies.h"

namespace tidemark::detector {
namespace {

using model::CursorVerdict;
using results::BacklogProjection;
using results::kUnlimited;
using results::Permanence;

bool may_be_lagging(const CursorVerdict& cursor) {
  return last_known_state(cursor) == model::State::kLagging || needs_more_history(cursor);
}

// True if the cursor has a backlog that is not known to be harmless.
bool has_notable_backlog(const CursorVerdict& cursor) {
  const model::State state = last_known_state(cursor);
  const bool pins_nothing = state == model::State::kUnused;
  return (is_finding(state) && !pins_nothing) || needs_more_history(cursor) || awaits_topic_compaction(cursor);
}

// True if the cursor's position stands still, so that its backlog gains everything that is published.
bool has_stopped(const CursorVerdict& cursor, const CursorContext& context) {
  if (!has_notable_backlog(cursor) || may_be_lagging(cursor)) return false;
  // These two states say why a backlog is old, but not whether its oldest messages are being consumed.
  const model::State state = last_known_state(cursor);
  if (state != model::State::kDelayed && state != model::State::kRewound) return true;
  if (!cursor.backlog_age_ms) return false;
  const TimeMs half_age_ago = context.now - *cursor.backlog_age_ms / 2;
  const bool has_moved = is_after(context.position_age.moved_ms, half_age_ago);
  const bool has_received_messages = context.cursor.messages_out > 0;
  return !has_moved || !has_received_messages;
}

// Estimates when a stopped cursor's backlog began to build up, as the time of the cursor's last use. Returns nullopt if
// that time is unknown, or if the cursor has been unused for more than twice the age of its backlog.
OptionalTime backlog_start(const CursorVerdict& cursor, TimeMs now) {
  const auto used_ms = cursor.inactivity.used_ms;
  if (!used_ms || now - *used_ms > 2 * cursor.backlog_age_ms.value_or(0)) return std::nullopt;
  return used_ms;
}

// Returns how long a backlog has been growing.
double days_of_backlog_growth(const CursorVerdict& cursor, const CursorContext& context,
                              const BacklogProjection& backlog) {
  const TimeMs now = context.now;
  const auto by_size = backlog.bytes / backlog.bytes_per_day;
  // The oldest message's age tells how long the backlog has grown only if the cursor has stopped. A slow consumer began
  // to fall behind before that message was published.
  if (has_stopped(cursor, context) && cursor.backlog_age_ms > 0) return in_days(Duration{*cursor.backlog_age_ms});
  if (!is_consumerless(last_known_state(cursor)) || !cursor.inactivity.used_ms) return by_size;
  // `by_size` (backlog size / growth rate) overestimates the age after a burst, so cap it at the time since the
  // cursor's last use.
  const double by_use = in_days(Duration{now - *cursor.inactivity.used_ms});
  return std::min(by_use, by_size);
}

// Returns the longest recent inactivity after which a consumer returned, or 0.
double longest_pause_days(const CursorContext& cursor) {
  const auto& pauses = cursor.history.pauses.lengths();
  return pauses.empty() ? 0 : in_days(std::ranges::max(pauses));
}

// Returns the days between the runs of a periodic consumer, or 0 if unknown. The history must show two pauses in
// consumption, or one pause of about a week.
double learned_period_days(const CursorContext& cursor, double week_days) {
  const auto days = longest_pause_days(cursor);
  return cursor.history.pauses.longest() || std::abs(days / week_days - 1) < kTolerance - 1 ? days : 0;
}

// Returns the topic's ledgers. Prefers those in `c.trim`, which also have the close times that Tidemark has observed.
const model::Ledgers& ledgers_with_known_close_times(const EvaluatedTopic& c) {
  return c.trim != nullptr ? *c.trim->ledgers : c.topic.ledgers;
}

// True if a job that runs every `period_days` is on time after `inactive_days`.
bool is_on_time(double inactive_days, double period_days) {
  const Duration inactive{rounded(inactive_days * kDayMs)};
  const Duration period{rounded(period_days * kDayMs)};
  return period_days > 0 && job_status(inactive, period) == JobStatus::kOnTime;
}

// True if the cursor has no consumer, but is not known to be abandoned.
bool may_return(const CursorVerdict& cursor) {
  const model::State state = last_known_state(cursor);
  return state == model::State::kIdle || state == model::State::kSuspect;
}

double inactive_days(const CursorVerdict& cursor, TimeMs now) {
  const TimeMs since_ms = cursor.inactivity.since_ms.value_or(now);
  return std::max(0.0, in_days(Duration{now - since_ms}));
}

class TopicProjector {
 public:
  TopicProjector(const EvaluatedTopic& c, std::span<const CursorContext> cursors, const history::TimeSeriesStore& store,
                 const results::TopicTotals& totals, const Thresholds& thresholds)
      : c_(c), cursors_(cursors), store_(store), totals_(totals), thresholds_(thresholds) {}

  std::optional<results::TopicProjection> project() const {
    const auto retention = model::effective_retention(c_.snapshot, c_.topic).value;
    const bool has_backlog = std::ranges::any_of(c_.verdicts, has_notable_backlog);
    const bool needs_rate = has_backlog || (retention && model::retains_acknowledged_data(*retention));
    if ((needs_rate && !traffic_) || is_offloading()) return std::nullopt;
    if (!has_backlog && (!retention || most_bytes_have_unknown_cause())) return std::nullopt;
    results::TopicProjection topic;
    const auto stored = static_cast<double>(totals_.stored.total());
    topic.copies = 1 + static_cast<double>(totals_.extra_copies_bytes) / std::max(1.0, stored);
    if (traffic_) topic.traffic = *traffic_;
    topic.has_own_retention = model::effective_retention(c_.snapshot, c_.topic).is_per_topic();
    topic.offloaded_bytes = static_cast<double>(ledgers_.sums().offloaded_bytes);
    if (retention) add_retention(*retention, stored + topic.offloaded_bytes, topic);
    for (std::size_t i = 0; i < c_.verdicts.size(); ++i) {
      const auto backlog = project_backlog(i);
      if (backlog.bytes > 0 || backlog.bytes_per_day > 0) topic.backlogs.push_back(backlog);
    }
    add_past_traffic(topic);
    topic.horizon_days = kMaxExtrapolation * days_of_traffic(stored);
    topic.retained_bytes = retained_bytes(topic, 0);
    return topic;
  }

 private:
  // Returns has_stopped() for an element of `c_.verdicts`.
  bool is_stopped(const CursorVerdict& cursor) const {
    const auto index = static_cast<std::size_t>(&cursor - c_.verdicts.data());
    return has_stopped(cursor, cursors_[index]);
  }

  // Returns the cumulative published bytes, with one point per ledger close time. Without close times, as on Pulsar
  // 2.x, the start of the backlog serves as the first point.
  std::vector<history::Point> published_over_time() const {
    const bool is_loaded = c_.topic.loaded != model::Loaded::kNo;
    // Find when the ledger sizes were read. Prefer the time of internalStats, because only that response includes the
    // size of the open ledger.
    const OptionalTime inspected_ms = c_.topic.internal_stats_at_ms.or_else(c_.topic.internal_info_at_ms);
    const OptionalTime read_ms = is_loaded ? inspected_ms : c_.snapshot.at_ms;
    if (ledgers_.empty() || ledgers_.omitted() || !read_ms) return {};
    std::vector<history::Point> points;
    const auto add = [&](TimeMs at, std::int64_t bytes) {
      if (points.empty() || at > points.back().at) points.push_back({at, bytes});
      points.back().value = std::max(points.back().value, bytes);
    };
    const bool slowest_has_stopped = slowest_ != nullptr && is_stopped(*slowest_);
    const auto start_ms = slowest_has_stopped ? backlog_start(*slowest_, c_.snapshot.at_ms) : std::nullopt;
    if (start_ms && !ledgers_.list().front().closed_ms && known_pinned_bytes(*slowest_) > 0)
      add(*start_ms, ledgers_.sums().bytes - known_pinned_bytes(*slowest_));
    const auto& list = ledgers_.list();
    // Pulsar does not report when the first ledger was opened. Assume that it was open for as long as the second.
    if (list.size() > 1 && is_before(list[0].closed_ms, list[1].closed_ms) &&
        is_at_or_before(list[1].closed_ms, read_ms))
      add(2 * *list[0].closed_ms - *list[1].closed_ms, 0);
    std::int64_t bytes = 0;
    for (const auto& ledger : list) {
      bytes += ledger.bytes.value_or(0);
      if (ledger.closed_ms) add(std::min(*ledger.closed_ms, *read_ms), bytes);
    }
    add(*read_ms, bytes);
    return points;
  }

  // Returns the recorded publish history if the ledgers cover less than eight days, and the history covers more time
  // and more bytes. Otherwise returns no points.
  std::vector<history::Point> publish_history_if_longer() const {
    const auto first =
        cumulative_published_.empty() ? history::Point{c_.snapshot.at_ms, 0} : cumulative_published_.front();
    const auto last = cumulative_published_.empty() ? first : cumulative_published_.back();
    if (Duration{last.at - first.at} >= 8 * thresholds_.day()) return {};
    auto points = publish_history(store_, c_.topic.name, std::min(last.at, c_.snapshot.at_ms));
    const bool shows_more = !points.empty() && points.front().at < first.at &&
                            points.back().value - points.front().value > last.value - first.value;
    if (!shows_more) points.clear();
    return points;
  }

  // Predicts the traffic from the publish history, else from the ledgers, else from the broker's current rate. A
  // current rate of 0 counts as unknown, because a producer may still publish now and then.
  std::optional<results::Traffic> estimate_traffic() const {
    if (c_.topic.terminated) return results::Traffic{};
    if (auto traffic = predict_traffic(publish_history_if_longer(), thresholds_.day())) return traffic;
    if (auto traffic = predict_traffic(cumulative_published_, thresholds_.day())) return traffic;
    // The sample may fall within a burst, so a day's traffic is capped at the stored size.
    const double max_per_day = static_cast<double>(totals_.stored.total()) / in_days(thresholds_.day());
    const double current = std::min(totals_.published_bytes_per_second * kSecondsPerDay, max_per_day);
    if (current <= 0) return std::nullopt;
    return results::Traffic{.bytes_per_day = current};
  }

  // Returns for how long the topic may have had its traffic. Only a new topic is known to have had it briefly.
  double days_of_traffic(double stored_bytes) const {
    if (!c_.topic.metadata_created_ms || published_bytes_per_day_ <= 0) return kUnlimited;
    const double age_days = in_days(Duration{c_.snapshot.at_ms - *c_.topic.metadata_created_ms});
    return std::max(age_days, stored_bytes / published_bytes_per_day_);
  }

  // Stores the past traffic in the projection if data expires by age, to predict how much expires on each day.
  void add_past_traffic(results::TopicProjection& topic) const {
    if (cumulative_published_.empty()) return;
    const auto [read_ms, total] = cumulative_published_.back();
    topic.traffic.age_days = std::max(0.0, in_days(Duration{c_.snapshot.at_ms - read_ms}));
    const auto expires = [](const BacklogProjection& backlog) { return backlog.max_days != kUnlimited; };
    if (topic.retention_days == kUnlimited && std::ranges::none_of(topic.backlogs, expires)) return;
    topic.traffic.past.reserve(cumulative_published_.size());
    for (const auto& [at, bytes] : cumulative_published_)
      topic.traffic.past.push_back({in_days(Duration{at - read_ms}), static_cast<double>(bytes - total)});
  }

  // True if most of the topic is in tiered storage. This stands in for the offload policy, which
  // Tidemark does not read.
  bool is_offloading() const {
    return !c_.topic.last_offload_failed && 2 * ledgers_.sums().offloaded_bytes > ledgers_.sums().bytes;
  }

  bool most_bytes_have_unknown_cause() const {
    return 2 * totals_.stored[model::Cause::kUnread] > totals_.stored.total();
  }

  // True if data that is `age_days` old is within the time limit, allowing for late enforcement by the broker.
  bool is_within_age_limit(double limit_days, double age_days) const {
    return age_days <= kTolerance * limit_days + in_days(thresholds_.day());
  }

  void add_retention(const model::Retention& retention, double size, results::TopicProjection& topic) const {
    if (!model::retains_acknowledged_data(retention)) return;
    const auto overdue = static_cast<double>(totals_.stored[model::Cause::kAwaitingTrim]);
    // Decide whether the broker enforces retention. Even when it does, much data can briefly await deletion after a
    // burst of messages expires. So retention also counts as enforced if the topic's size and age are within the
    // limits.
    const bool is_within_limits =
        !cumulative_published_.empty() && size <= kTolerance * retention_bytes(retention) &&
        is_within_age_limit(retention_days(retention),
                            in_days(Duration{cumulative_published_.back().at - cumulative_published_.front().at}));
    const bool is_enforced = is_within_limits || overdue <= std::max(published_bytes_per_day_, (kTolerance - 1) * size);
    topic.retained_bytes = size;
    topic.max_retained_bytes = is_enforced ? retention_bytes(retention) : kUnlimited;
    topic.retention_days = is_enforced ? retention_days(retention) : kUnlimited;
  }

  // Returns the bytes that the cursor keeps stored. For a stopped cursor, this includes the acknowledged start of its
  // current ledger, because brokers delete only whole ledgers.
  double held_bytes(const CursorVerdict& cursor) const {
    auto bytes = known_pinned_bytes(cursor);
    if (cursor.mark_delete && is_stopped(cursor))
      bytes = std::max(bytes, ledgers_.sums_from(cursor.mark_delete->ledger_id).bytes);
    if ((!cursor.mark_delete || cursor.measured_ms) && &cursor == slowest_)
      bytes = std::max(bytes, c_.topic.backlog_bytes.value_or(0));
    return static_cast<double>(bytes);
  }

  // True if the cursor has moved since its position was read. One sign is that the topic's backlog size, which every
  // poll reads, has fallen below the cursor's pinned bytes.
  bool has_advanced(std::size_t index) const {
    const auto& view = c_.topic.cursors[index];
    const auto largest = static_cast<double>(c_.topic.backlog_bytes.value_or(INT64_MAX));
    const bool has_shrunk = static_cast<double>(known_pinned_bytes(c_.verdicts[index])) > kTolerance * largest;
    return view.position_outdated || (is_newer(c_.topic.broker_stats_at_ms, view.position_at_ms) && has_shrunk);
  }

  // Returns the backlog at which the cursor's topic compaction will run, or 0 if it is not waiting for one.
  std::int64_t compaction_threshold_bytes(const CursorVerdict& cursor) const {
    if (!awaits_topic_compaction(cursor)) return 0;
    return model::effective_compaction_threshold(c_.snapshot, c_.topic).value.value_or(0);
  }

  BacklogProjection project_backlog(std::size_t index) const {
    const auto& cursor = c_.verdicts[index];
    if (cursor.kind == model::CursorKind::kReader) return {};
    BacklogProjection backlog{.cursor = index, .bytes = held_bytes(cursor)};
    if (c_.topic.backlog_bytes && has_advanced(index))
      backlog.bytes = std::min(backlog.bytes, static_cast<double>(*c_.topic.backlog_bytes));
    if (is_stopped(cursor)) {
      backlog.bytes_per_day = published_bytes_per_day_;
    } else if (may_be_lagging(cursor)) {
      backlog.bytes_per_day = published_bytes_per_day_ * unread_share(c_.topic.cursors[index]);
    }
    if (backlog.bytes_per_day <= 0) return backlog;
    if (const auto threshold = static_cast<double>(compaction_threshold_bytes(cursor)); threshold > 0) {
      // No TTL or quota applies to the compactor, and nothing else makes it run.
      backlog.max_bytes = std::max(backlog.bytes, threshold);
      return backlog;
    }
    set_ttl_and_quota_limits(cursor, backlog);
    classify_permanence(cursor, backlog);
    if (backlog.permanence != Permanence::kLasting) {
      const double age_days = days_of_backlog_growth(cursor, cursors_[index], backlog);
      // The age is only a lower bound.
      const double grown_bytes =
          std::max(age_days * backlog.bytes_per_day, static_cast<double>(known_pinned_bytes(cursor)));
      backlog.max_bytes = std::min(backlog.max_bytes, backlog.bytes + kMaxExtrapolation * grown_bytes);
    }
    return backlog;
  }

  // Returns the fraction of new messages that a slow consumer leaves unread. Takes the higher of two estimates:
  // from the dispatch rate, which is current but noisy, and from the message counters, which average the time
  // since the topic load.
  double unread_share(const model::CursorView& cursor) const {
    const auto messages_in = static_cast<double>(c_.topic.messages_in.value_or(0));
    if (messages_in <= 0 || published_bytes_per_day_ <= 0) return 0;
    const auto bytes_per_message = static_cast<double>(c_.topic.bytes_in.value_or(0)) / messages_in;
    const auto by_rate = 1 - cursor.load.rate_out * kSecondsPerDay * bytes_per_message / published_bytes_per_day_;
    const bool is_catching_up = cursor.load.rate_out > kMaxRateError * c_.topic.rate_in;
    const auto by_counters =
        cursor.messages_out && !is_catching_up ? 1 - static_cast<double>(*cursor.messages_out) / messages_in : 0;
    return std::clamp(std::max(by_rate, by_counters), 0.0, 1.0);
  }

  // Sets the size and age at which a TTL or backlog quota stops the backlog's growth. Ignores a limit that the backlog
  // already clearly exceeds, because the broker is not enforcing it.
  void set_ttl_and_quota_limits(const CursorVerdict& cursor, BacklogProjection& backlog) const {
    const auto quota = model::effective_quota(c_.snapshot, c_.topic).limits;
    const auto quota_bytes = static_cast<double>(quota.bytes.value_or(0));
    const bool holds_producers = !quota.evicts_by_size && c_.topic.rate_in == 0;
    const bool is_enforced =
        quota.bytes && (backlog.bytes <= kTolerance * quota_bytes + published_bytes_per_day_ || holds_producers);
    if (is_enforced) backlog.max_bytes = std::max(backlog.bytes, quota_bytes);

    const double quota_days = static_cast<double>(quota.seconds.value_or(0)) / kSecondsPerDay;
    const double age_days = in_days(Duration{cursor.backlog_age_ms.value_or(0)});
    if (quota_days > 0 && is_within_age_limit(quota_days, age_days)) backlog.max_days = quota_days;
    if (const std::optional<Duration> ttl = enforced_ttl(cursors_[backlog.cursor]))
      backlog.max_days = std::min(backlog.max_days, in_days(*ttl));
  }

  // Decides whether the backlog is likely to keep growing, or may be consumed by a daily or weekly job. Sets
  // `backlog.permanence` and, for a possible job, its period and next run.
  void classify_permanence(const CursorVerdict& cursor, BacklogProjection& backlog) const {
    const auto now = c_.snapshot.at_ms;
    const auto& context = cursors_[backlog.cursor];
    const auto day = in_days(thresholds_.day());
    const auto pause_days = learned_period_days(context, 7 * day);
    const double idle_days = inactive_days(cursor, now);
    if (may_return(cursor) && is_on_time(idle_days, pause_days)) {
      backlog.period_days = pause_days;
      backlog.days_until_run = std::max(0.0, pause_days - idle_days);
      return;
    }
    const auto age_days = days_of_backlog_growth(cursor, context, backlog);
    if (age_days >= in_days(context.abandoned_after) || last_known_state(cursor) == model::State::kAbandoned) return;
    const bool is_same_day = is_on_time(age_days, day);
    backlog.permanence = is_same_day ? Permanence::kSameDay : Permanence::kYoung;
    if (!may_return(cursor)) return;
    const auto period_days = is_same_day ? day : 7 * day;
    if (!is_on_time(age_days, period_days)) return;  // A weekly job would have run by now.
    // Do not assume a periodic job if the TTL or quota would be reached between every two runs.
    if (backlog.max_days <= period_days || backlog.max_bytes < period_days * published_bytes_per_day_) return;
    backlog.period_days = period_days;
    backlog.days_until_run = std::max(0.0, period_days - age_days);
  }

  const EvaluatedTopic& c_;
  const std::span<const CursorContext> cursors_;
  const history::TimeSeriesStore& store_;
  const results::TopicTotals& totals_;
  const Thresholds& thresholds_;
  const model::Ledgers& ledgers_ = ledgers_with_known_close_times(c_);
  const CursorVerdict* const slowest_ = slowest_cursor(c_.verdicts);
  const std::vector<history::Point> cumulative_published_ = published_over_time();
  const std::optional<results::Traffic> traffic_ = estimate_traffic();
  const double published_bytes_per_day_ = traffic_ ? traffic_->bytes_per_day : 0;  // excludes replicas
};

}  // namespace

bool is_within_schedule(const results::Topic& topic, const CursorVerdict& cursor, TimeMs now) {
  const auto is_its_schedule = [&](const BacklogProjection& backlog) {
    return topic.cursors[backlog.cursor].cursor == cursor.cursor && backlog.permanence == Permanence::kLasting &&
           backlog.period_days > 0;
  };
  if (topic.projection && std::ranges::any_of(topic.projection->backlogs, is_its_schedule)) return true;
  // The projection knows a job's schedule only if its backlog is growing. Otherwise assume that the time between two
  // runs equals the cursor's longest pause.
  const double pause_days = in_days(Duration{cursor.longest_pause_ms.value_or(0)});
  return may_return(cursor) && is_on_time(inactive_days(cursor, now), pause_days);
}

bool needs_own_projection(const EvaluatedTopic& c, const results::TopicTotals& totals, const Thresholds& thresholds) {
  if (totals.stored.total() == 0) return false;
  if (std::ranges::any_of(c.verdicts, has_notable_backlog)) return true;
  if (has_only_broker_stats(c.snapshot, c.topic)) {
    const bool is_recent = is_within(thresholds.day(), c.topic.internal_stats_at_ms, c.snapshot.at_ms);
    if (!is_recent || c.topic.ledgers.omitted() || totals.stored.retained() == 0) return false;
  }
  const auto is_dated = [](const model::Ledger& ledger) { return ledger.closed_ms.has_value(); };
  return totals.stored[model::Cause::kUnread] > 0 ||
         std::ranges::any_of(ledgers_with_known_close_times(c).list(), is_dated);
}

std::optional<results::TopicProjection> project_topic(const EvaluatedTopic& c, std::span<const CursorContext> cursors,
                                                      const history::TimeSeriesStore& store,
                                                      const results::TopicTotals& totals,
                                                      const Thresholds& thresholds) {
  return TopicProjector(c, cursors, store, totals, thresholds).project();
}

}  // namespace tidemark::detector
