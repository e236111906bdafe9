#include "detect/storage/backlog_growth.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "detect/rules/constants.h"
#include "model/policies.h"

namespace tidemark::detect {
namespace {

constexpr double kUnlimited = std::numeric_limits<double>::infinity();

// A ledger without a usable close time counts toward the next one that has one. `read_ms` is the time of the list.
std::vector<history::Point> published_over_time(std::span<const model::Ledger> ledgers, TimeMs read_ms) {
  std::vector<history::Point> points;
  std::int64_t bytes = 0;
  TimeMs previous_ms = 0;
  for (const auto& ledger : ledgers) {
    bytes += ledger.bytes.value_or(0);
    if (ledger.closed_ms <= previous_ms || ledger.closed_ms >= read_ms) continue;
    previous_ms = *ledger.closed_ms;
    points.push_back({previous_ms, bytes});
  }
  points.push_back({read_ms, bytes});
  return points;
}

struct BacklogSize {
  double seconds = 0;
  double bytes = 0;
};

// True if a limited retention policy would keep the whole backlog anyway. Older data then expires as the backlog grows.
bool is_within_retention(const model::Retention& retention, const BacklogSize& size) {
  const auto limit = [](std::int64_t value) { return value < 0 ? kUnlimited : static_cast<double>(value); };
  const bool is_limited = std::max(retention.minutes, retention.megabytes) >= 0;
  return is_limited && size.seconds / 60 < limit(retention.minutes) &&
         size.bytes / (1 << 20) < limit(retention.megabytes);
}

// Brokers expire whole ledgers, so the oldest close time of a capped backlog stays some hours below its age limit.
double days_until_age(std::optional<std::int64_t> limit_seconds, const BacklogSize& size) {
  if (limit_seconds <= 0) return kUnlimited;
  const auto days = (static_cast<double>(*limit_seconds) - size.seconds) * 1000 / kDayMs;
  return days <= 1 ? 0 : days;
}

double days_until_size(std::optional<std::int64_t> limit_bytes, const BacklogSize& size, double bytes_per_day) {
  if (limit_bytes <= 0) return kUnlimited;
  const auto max = static_cast<double>(*limit_bytes);
  return size.bytes >= kHeldAtQuota * max ? 0 : (max - size.bytes) / std::max(bytes_per_day, 1.0);
}

double days_until_capped(const model::Snapshot& snapshot, const model::TopicView& topic, const BacklogSize& size,
                         double bytes_per_day) {
  const auto quota = model::quota_of(snapshot, topic).limits;
  return std::min({days_until_age(model::ttl_seconds_of(snapshot, topic).value, size),
                   days_until_age(quota.seconds, size), days_until_size(quota.bytes, size, bytes_per_day)});
}

}  // namespace

double value_at(std::span<const history::Point> points, TimeMs at) {
  const auto next = std::ranges::upper_bound(points, at, {}, &history::Point::at);
  if (next == points.begin()) return static_cast<double>(next->value);
  const auto& last = *(next - 1);
  if (next == points.end()) return static_cast<double>(last.value);
  return std::lerp(static_cast<double>(last.value), static_cast<double>(next->value),
                   static_cast<double>(at - last.at) / static_cast<double>(next->at - last.at));
}

bool holds_position(const model::CursorVerdict& cursor) {
  using enum model::State;
  constexpr std::array kHolding{kAbandoned, kIdle, kAckHole, kUnackedBlocked, kStalled};
  return cursor.mark_delete && std::ranges::count(kHolding, counted_state(cursor)) > 0;
}

std::optional<BacklogGrowth> backlog_growth(const model::Snapshot& snapshot, const model::TopicView& topic,
                                            const model::Ledgers& ledgers, const model::CursorVerdict& slowest,
                                            const Thresholds& thresholds) {
  if (!holds_position(slowest)) return std::nullopt;
  const auto read_ms = std::max(topic.internal_at_ms, topic.info_at_ms);
  BacklogGrowth growth{published_over_time(ledgers.from(ledgers.normalise(*slowest.mark_delete).ledger_id), read_ms)};
  const auto oldest_ms = growth.published.front().at;
  // A job that never catches up has an old backlog, but it has advanced in every run.
  const auto used_ms = is_consumerless(counted_state(slowest)) ? slowest.inactivity.used_ms.value_or(0) : 0;
  growth.since_ms = std::max(oldest_ms, used_ms);
  const auto retention = model::retention_of(snapshot, topic).value;
  if (Duration{read_ms - growth.since_ms} < thresholds.disk_min_history || !retention) return std::nullopt;

  const BacklogSize size{static_cast<double>(read_ms - oldest_ms) / 1000, value_at(growth.published, read_ms)};
  const bool has_producers = topic.loaded != model::Loaded::kNo && (topic.publishers > 0 || topic.rate_in > 0);
  const bool is_stored_elsewhere = ledgers.sums().offloaded_bytes > 0 || slowest.on_shadow_topic;
  const bool is_trimmed = slowest.drain != model::Drain::kNone || is_within_retention(*retention, size);
  const bool is_silent = value_at(growth.published, read_ms - thresholds.disk_min_history.count()) >= size.bytes;
  if (!has_producers || is_silent || is_stored_elsewhere || is_trimmed) return growth;

  const auto from_ms = std::max(growth.since_ms, read_ms - 7 * kOneDay.count());
  const auto per_day =
      (size.bytes - value_at(growth.published, from_ms)) * kDayMs / static_cast<double>(read_ms - from_ms);
  growth.days_left = days_until_capped(snapshot, topic, size, per_day);
  if (growth.days_left > 0) growth.bytes_per_day = per_day;
  return growth;
}

double expected_growth(const model::Snapshot& snapshot, const model::TopicView& topic,
                       const model::CursorVerdict& slowest, Duration period) {
  const auto per_day = static_cast<double>(slowest.growth_bytes_per_day.value_or(0));
  const BacklogSize size{static_cast<double>(slowest.backlog_age_ms.value_or(0)) / 1000,
                         static_cast<double>(known_pinned_bytes(slowest))};
  const auto days = static_cast<double>(period.count()) / kDayMs;
  return per_day * std::min(days, days_until_capped(snapshot, topic, size, per_day));
}

}  // namespace tidemark::detect
