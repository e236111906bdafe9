// Reports backlogs that have reached, or will reach, a quota that blocks producers. For quotas that evict messages
// instead, see quota_eviction.cc.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "base/rounded.h"
#include "base/units.h"
#include "detector/constants.h"
#include "detector/cursor/message_age.h"
#include "detector/forecast/rates.h"
#include "detector/rules/rule.h"
#include "detector/storage/topic_storage.h"
#include "model/consumer_identity.h"
#include "model/policies.h"

namespace tidemark::detector::rules::quota_forecast {
namespace {

bool size_quota_blocks_producers(const model::BacklogQuota& quota) { return quota.bytes && !quota.evicts_by_size; }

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

// A backlog that will reach the size quota.
struct GrowingBacklog {
  Duration age;
  double bytes_per_day = 0;
  double days_left = 0;
};

// Returns the backlog that reaches `limit_bytes` first, or nullopt if none will. A backlog must have been watched for
// detect.disk_min_history. One that is N days old is extrapolated for at most N days.
std::optional<GrowingBacklog> find_backlog_reaching_quota(const TopicContext& c, double limit_bytes) {
  if (c.projection == nullptr) return std::nullopt;
  std::optional<GrowingBacklog> first;
  for (const results::BacklogProjection& backlog : c.projection->backlogs) {
    if (backlog.bytes_per_day <= 0 || backlog.permanence == results::Permanence::kSameDay) continue;
    const CursorContext& cursor = c.cursors[backlog.cursor];
    const OptionalTime watched_since_ms = cursor.history.coverage.first_position_check_ms;
    if (!is_at_or_before(watched_since_ms + c.thresholds.disk_min_history, cursor.now)) continue;

    // The broker's figure is newer than the last inspection, but it belongs to the slowest cursor.
    const bool is_slowest = &c.verdicts[backlog.cursor] == slowest_cursor(c.verdicts);
    const double bytes = is_slowest ? static_cast<double>(*c.topic.backlog_bytes) : backlog.bytes;
    const double days_left = (limit_bytes - bytes) / backlog.bytes_per_day;
    // The age of the oldest message is only a lower bound.
    const TimeMs age_by_size_ms = rounded(bytes / backlog.bytes_per_day * kDayMs);
    const Duration age{std::max(age_by_size_ms, c.verdicts[backlog.cursor].backlog_age_ms.value_or(0))};
    const bool expires_first = backlog.max_days * c.projection->traffic.bytes_per_day < limit_bytes;
    const bool has_schedule = backlog.permanence == results::Permanence::kLasting && backlog.period_days > 0;
    const bool job_runs_first = has_schedule && backlog.days_until_run < days_left;
    if (days_left > in_days(age) || expires_first || job_runs_first) continue;
    if (!first || days_left < first->days_left) first = {age, backlog.bytes_per_day, std::max(0.0, days_left)};
  }
  return first;
}

bool is_unloaded(const TopicContext& c) { return c.topic.loaded == model::Loaded::kNo; }

// Returns the sentence about the effect. An unloaded topic has no producer yet, so its finding stays a warning.
std::string_view mark_quota_reached(const TopicContext& c, model::Finding& finding) {
  if (is_unloaded(c)) return "The next producer will be blocked or rejected.";
  finding.severity = model::Severity::kCritical;
  finding.cause = model::FindingCause::kBlocksProducers;
  finding.details.emplace_back("cause", name_of(finding.cause));
  return "Producers are blocked or rejected.";
}

// For an unloaded topic, returns a lower bound, because the size of its last ledger is unknown.
std::optional<std::int64_t> backlog_bytes_of(const TopicContext& c) {
  if (!is_unloaded(c)) return c.topic.backlog_bytes;
  std::int64_t largest = 0;
  for (const model::CursorVerdict& verdict : c.verdicts) largest = std::max(largest, known_pinned_bytes(verdict));
  return largest;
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
  if (finding.cause == model::FindingCause::kBlocksProducers) add_blocking_cursor(*largest, finding);
}

void check_size_quota(const TopicContext& c, RuleOutput& out) {
  const auto now = c.snapshot.at_ms;
  const std::optional<std::int64_t> backlog_bytes = backlog_bytes_of(c);
  if (!backlog_bytes) return;
  // If it is unknown whether the topic is loaded, the forecast keeps using the last backlog size.
  const bool loaded = c.topic.loaded == model::Loaded::kYes;
  const OptionalTime stats_ms = later_of(c.topic.broker_stats_at_ms, c.topic.stats_at_ms);
  if (loaded && !is_at_or_before(now, stats_ms + 2 * c.snapshot.interval)) return;
  const auto quota = model::effective_quota(c.snapshot, c.topic);
  if (!size_quota_blocks_producers(quota.limits)) return;
  const std::int64_t limit = *quota.limits.bytes;
  // A limit of 0 blocks the producers even without a backlog, except on a system topic.
  if (*backlog_bytes <= 0 && (limit > 0 || c.topic.system)) return;
  const double used_percent = kPercent * model::used_quota_share(*backlog_bytes, limit);
  const bool reached = *backlog_bytes >= limit;
  const std::optional<GrowingBacklog> growth =
      is_unloaded(c) ? std::nullopt : find_backlog_reaching_quota(c, static_cast<double>(limit));
  const bool is_near = used_percent >= kPercent * kAtQuotaRatio;
  if (!is_near && !growth) return;
  auto& finding = out.add_topic(c.topic);
  finding.details = {{"quota", std::string_view("size")},
                     {"limit_bytes", limit},
                     {"limit_source", std::string(model::name_of(quota.size_source))},
                     {"backlog_bytes", *backlog_bytes},
                     {"used_percent", used_percent},
                     {"reached", reached}};
  finding.bytes = backlog_bytes;
  finding.details.add_if_known("bytes", finding.bytes);
  if (reached) {
    const std::string_view effect = mark_quota_reached(c, finding);
    finding.summary = fmt::format("Backlog has reached the quota of {}. {}", format_bytes(limit), effect);
    return add_largest_backlog(c, finding);
  }
  if (!growth) {
    finding.summary = fmt::format("Backlog is at {:.0f}% of the {} quota, at which producers are blocked or rejected.",
                                  std::floor(used_percent), format_bytes(limit));
    return add_largest_backlog(c, finding);
  }
  const TimeMs at = now + rounded(growth->days_left * kDayMs);
  finding.since_ms = now - growth->age.count();
  finding.details.emplace_back("bytes_per_day", rounded(growth->bytes_per_day));
  finding.details.emplace_back("reached_ms", at);
  finding.details.emplace_back("observed_duration_ms", growth->age.count());
  finding.summary =
      fmt::format("Backlog is at {:.0f}% of the {} quota. Producers will be blocked or rejected in about {}.",
                  used_percent, format_bytes(limit), format_duration(Duration{at - now}));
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
  const auto ttl = enforced_ttl(*holder);
  if (remaining > 0 && (!stationary || (ttl && *ttl <= max_age))) return;
  auto& finding = out.add_topic(c.topic);
  finding.since_ms = since;
  finding.rule_values = model::RuleValues{.oldest_message_ms = oldest.published_ms};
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
    const std::string_view effect = mark_quota_reached(c, finding);
    finding.summary = fmt::format("The backlog of subscription {} has reached the age quota of {}. {}",
                                  holder->cursor.name, limit, effect);
    return add_blocking_cursor(c.verdicts[static_cast<std::size_t>(holder - c.cursors.data())], finding);
  }
  finding.summary = fmt::format(
      "Subscription {} is not advancing. Its backlog is {} old and the quota is {}, so producers will be "
      "blocked or rejected in {}.",
      holder->cursor.name, format_duration(Duration{c.snapshot.at_ms - oldest.published_ms}), limit,
      format_duration(Duration{remaining}));
}

void check(const TopicContext& c, RuleOutput& out) {
  check_size_quota(c, out);
  check_age_quota(c, out);
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kQuotaForecast,
    .level = model::Level::kTopic,
    .severity = model::Severity::kWarning,
    .reads_internal_stats = true,
    .description =
        "A backlog is at 85% of a quota that blocks or rejects producers, or is forecast to reach the full quota. A "
        "reached quota is "
        "critical while the topic is loaded.",
    .needs =
        "One poll. For a backlog below 85% of a size quota, the forecast needs polls for the length of "
        "detect.disk_min_history.",
    .remedy =
        "Consume or remove the oldest backlog, or raise the quota. If the backlog belongs to the cursor pulsar.dedup, "
        "set a deduplication snapshot interval.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::quota_forecast
