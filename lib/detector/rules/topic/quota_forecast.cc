// Reports backlogs that have reached, or will reach, a quota that blocks producers. For quotas that evict messages
// instead, see quota_eviction.cc.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/rounded.h"
#include "base/units.h"
#include "detector/cursor/message_age.h"
#include "detector/forecast/rates.h"
#include "detector/rules/constants.h"
#include "detector/rules/rule.h"
#include "model/consumer_identity.h"
#include "model/policies.h"

namespace tidemark::detector::rules::quota_forecast {
namespace {

constexpr const char* kBlocksProducers = "blocks_producers";
constexpr SeriesTable kQuotaUsageSeries{"quota"};  // backlog size per topic, in millionths of the quota

bool size_quota_blocks_producers(const model::BacklogQuota& quota) { return quota.bytes > 0 && !quota.evicts_by_size; }

// Records how much of its size quota the topic's backlog uses. Recording starts once the usage reaches 5%.
void update(const UpdateContext& c, const model::TopicView& topic) {
  constexpr double kMinUsage = 0.05 * kMillion;
  // Record only backlog sizes read in this poll. Repeating the last size while a broker is unreachable would make
  // steady growth look like a single jump.
  const bool is_new = std::max(topic.broker_stats_at_ms, topic.stats_at_ms) == c.snapshot.at_ms;
  if (topic.loaded != model::Loaded::kYes || !is_new || topic.backlog_bytes.value_or(-1) < 0) return;
  const auto quota = model::effective_quota(c.snapshot, topic).limits;
  if (!size_quota_blocks_producers(quota)) return;
  const auto used = kMillion * static_cast<double>(*topic.backlog_bytes) / static_cast<double>(*quota.bytes);
  const auto name = kQuotaUsageSeries.name(topic.name);
  if (used < kMinUsage && c.store.find(name) == nullptr) return;
  c.store.add(name, c.snapshot.at_ms, rounded(std::min(used, 1e12)), c.thresholds.disk_window);
}

// The cursor with the topic's oldest unacknowledged message.
struct OldestBacklog {
  const CursorContext* cursor = nullptr;
  model::MessageAge oldest{INT64_MAX, {}};
};

OldestBacklog find_oldest_backlog(const TopicContext& c) {
  OldestBacklog holder;
  for (const auto& candidate : c.cursors) {
    if (candidate.cursor.kind == model::CursorKind::kReader) continue;
    const auto oldest = oldest_unacknowledged(candidate, c.history.topic_level);
    if (oldest && oldest->published_ms < holder.oldest.published_ms) holder = {&candidate, *oldest};
  }
  return holder;
}

// Returns the TTL, or nullopt if none is set or it is not being enforced. Brokers may take 1.5 times the TTL to expire
// a message.
std::optional<Duration> enforced_ttl(const TopicContext& c, const model::MessageAge& oldest) {
  const Duration ttl = std::chrono::seconds{model::effective_ttl_seconds(c.snapshot, c.topic).value.value_or(0)};
  if (ttl <= Duration{0} || c.snapshot.at_ms - oldest.published_ms > (3 * ttl / 2).count()) return std::nullopt;
  return ttl;
}

// Returns true if the TTL keeps the backlog below the quota at the current publish rate.
bool ttl_keeps_below_quota(const TopicContext& c, double used) {
  const auto [holder, oldest] = find_oldest_backlog(c);
  if (holder == nullptr) return false;
  const auto ttl = enforced_ttl(c, oldest);
  const auto age = static_cast<double>(c.snapshot.at_ms - oldest.published_ms);
  return ttl && used * static_cast<double>(ttl->count()) < kMillion * age;
}

// True if the quota usage `used` is near 100%, or clearly above every sample up to `until_ms`. This excludes a periodic
// job, whose backlog grows to the same harmless peak before each run.
bool exceeds_earlier_peak(std::span<const history::Point> points, TimeMs until_ms, double used) {
  return used >= 0.95 * kMillion || std::ranges::none_of(points, [&](const history::Point& point) {
           return point.at <= until_ms && static_cast<double>(point.value) > used - 0.02 * kMillion;
         });
}

// A backlog's growth rate, and the length of the period over which it was measured.
struct Growth {
  Duration observed;
  double per_day = 0;  // in millionths of the quota
};

// Returns the backlog's growth rate if it will reach the quota, or nullopt. Tries the whole history first, then ever
// shorter recent periods. Growth that was observed for N days is extrapolated for at most N days.
std::optional<Growth> growth_reaching_quota(std::span<const history::Point> points, double used, Duration min_history) {
  const Duration covered{points.empty() ? 0 : points.back().at - points.front().at};
  if (covered < min_history) return std::nullopt;
  for (auto length = covered; length > min_history / 3; length /= 2) {
    const auto per_day = median_rate(points, length).value_or(0);
    const bool reaches = used + per_day * static_cast<double>(length.count()) / kDayMs >= kMillion;
    if (reaches && exceeds_earlier_peak(points, points.back().at - length.count() / 3, used))
      return Growth{length, per_day};
  }
  return std::nullopt;
}

void mark_quota_reached(model::Finding& finding) {
  finding.cause = kBlocksProducers;
  finding.details.emplace_back("cause", finding.cause);
}

// Adds the cursor that fills the quota to the finding, with any consumer that holds its unacknowledged messages. Does
// not wait for detect.stuck_after, because producers are already failing.
void add_blocking_cursor(const model::CursorVerdict& cursor, model::Finding& finding) {
  finding.cursor = cursor.cursor;
  finding.pinned_bytes = known_pinned_bytes(cursor);
  finding.details.emplace_back("pinned_bytes", finding.pinned_bytes);
  if (!cursor.holder) return;
  finding.summary += fmt::format(" Its consumer {} holds unacknowledged messages.", cursor.holder->name);
  finding.details.emplace_back("holder", cursor.holder->name);
}

// Names the cursor with the largest backlog, which is the backlog that a size quota limits. It can be an internal
// cursor that the topic's statistics do not list.
void add_largest_backlog(const TopicContext& c, model::Finding& finding) {
  const auto pinned = [](const model::CursorVerdict& verdict) { return verdict.pinned_bytes.value_or(0); };
  const auto largest = std::ranges::max_element(c.verdicts, {}, pinned);
  if (largest == c.verdicts.end() || pinned(*largest) == 0) return;
  const auto others = std::ranges::count(c.verdicts, pinned(*largest), pinned) - 1;
  finding.summary += fmt::format(" The backlog belongs to the {} {}{}.",
                                 largest->kind == model::CursorKind::kSubscription ? "subscription" : "internal cursor",
                                 largest->cursor, others > 0 ? " and " + counted(others, "other cursor") : "");
  finding.details.emplace_back("subscription", std::string(largest->cursor));
  if (finding.cause == kBlocksProducers) add_blocking_cursor(*largest, finding);
}

void check_size_quota(const TopicContext& c, RuleOutput& out) {
  const auto now = c.snapshot.at_ms;
  if (c.topic.backlog_bytes.value_or(0) <= 0) return;
  const auto* series = c.store.find(kQuotaUsageSeries.name(c.topic.name));
  if (series == nullptr) return;
  // If it is unknown whether the topic is loaded, the forecast keeps using older backlog samples.
  const bool loaded = c.topic.loaded == model::Loaded::kYes;
  if (loaded && now - series->last_ms() > 2 * c.snapshot.interval.count()) return;
  const auto quota = model::effective_quota(c.snapshot, c.topic);
  if (!size_quota_blocks_producers(quota.limits)) return;
  const auto limit = *quota.limits.bytes;
  const auto used = static_cast<double>(series->last_value());
  const bool reached = used >= kMillion;
  const auto growth = growth_reaching_quota(series->points(), used, c.thresholds.disk_min_history);
  if (!reached && (!growth || ttl_keeps_below_quota(c, used))) return;
  auto& finding = out.add_topic(c.topic);
  finding.details = {{"quota", std::string_view("size")},
                     {"limit_bytes", limit},
                     {"limit_source", std::string(model::name_of(quota.size_source))},
                     {"backlog_bytes", c.topic.backlog_bytes.value_or(0)},
                     {"used_percent", used / kMillion * 100},
                     {"reached", reached}};
  finding.bytes = c.topic.backlog_bytes;
  finding.details.add_if_known("bytes", finding.bytes);
  if (reached) {
    mark_quota_reached(finding);
    finding.summary =
        fmt::format("Backlog has reached the quota of {}. Producers are blocked or rejected.", format_bytes(limit));
    return add_largest_backlog(c, finding);
  }
  const auto at = now + rounded((kMillion - used) / growth->per_day * kDayMs);
  finding.since_ms = now - growth->observed.count();
  finding.details.emplace_back("bytes_per_day", rounded(growth->per_day / kMillion * static_cast<double>(limit)));
  finding.details.emplace_back("reached_ms", at);
  finding.details.emplace_back("observed_duration_ms", growth->observed.count());
  finding.summary =
      fmt::format("Backlog is at {:.0f}% of the {} quota. Producers will be blocked or rejected in about {}.",
                  used / kMillion * 100, format_bytes(limit), format_duration(Duration{at - now}));
  add_largest_backlog(c, finding);
}

// Reports a backlog age quota that is reached or will be soon. If the quota will be reached in N hours, the cursor must
// already have been still for N hours, and must not belong to a periodic consumer that is expected to return.
void check_age_quota(const TopicContext& c, RuleOutput& out) {
  const auto [holder, oldest] = find_oldest_backlog(c);
  if (holder == nullptr) return;
  const auto quota = model::effective_quota(c.snapshot, c.topic);
  const std::chrono::seconds max_age{quota.limits.seconds.value_or(0)};
  if (max_age.count() <= 0 || quota.limits.evicts_by_age) return;
  const auto reached_ms = oldest.published_ms + Duration{max_age}.count();
  const auto remaining = reached_ms - c.snapshot.at_ms;
  const auto since = holder->history.position.unchanged_since_ms;
  const bool stationary =
      is_at_or_before(since + Duration{remaining}, c.snapshot.at_ms) && !holder->within_usual_pause();
  const auto ttl = enforced_ttl(c, oldest);
  if (remaining > 0 && (!stationary || (ttl && *ttl <= max_age))) return;
  auto& finding = out.add_topic(c.topic);
  finding.since_ms = since.get();
  finding.details = {{"quota", std::string_view("age")},
                     {"limit_seconds", max_age.count()},
                     {"limit_source", std::string(model::name_of(quota.age_source))},
                     {"oldest_ms", oldest.published_ms},
                     {"oldest_source", std::string(oldest.source)},
                     {"subscription", holder->cursor.name},
                     {"reached", remaining <= 0},
                     {"reached_ms", reached_ms}};
  const auto limit = format_duration(max_age);
  if (remaining <= 0) {
    mark_quota_reached(finding);
    finding.summary = fmt::format(
        "The backlog of subscription {} has reached the age quota of {}. Producers are blocked or rejected.",
        holder->cursor.name, limit);
    return add_blocking_cursor(c.verdicts[static_cast<std::size_t>(holder - c.cursors.data())], finding);
  }
  finding.summary = fmt::format(
      "Subscription {} is not advancing. Its backlog is {} old and the quota is {}, so producers will be "
      "blocked or rejected in {}.",
      holder->cursor.name, format_duration(Duration{c.snapshot.at_ms - oldest.published_ms}), limit,
      format_duration(Duration{remaining}));
}

void check(const TopicContext& c, RuleOutput& out) {
  if (c.topic.loaded == model::Loaded::kNo) return;  // brokers do not enforce quotas on unloaded topics
  check_size_quota(c, out);
  check_age_quota(c, out);
}

}  // namespace

extern constexpr Rule kRule{
    .name = "quota_forecast",
    .level = model::Level::kTopic,
    .severity = model::Severity::kWarning,
    .description = "A backlog has reached, or will reach, a quota that blocks or rejects producers.",
    .needs = "One poll for a reached quota or an age quota, and detect.disk_min_history to forecast a size.",
    .remedy =
        "Consume or remove the oldest backlog, or raise the quota. If pulsar.dedup holds it, set a deduplication "
        "snapshot interval.",
    .update_topic = update,
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::quota_forecast
