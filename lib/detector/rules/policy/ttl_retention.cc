// Reports data that is older than its TTL and retention policies allow. Brokers delete only closed ledgers, so the
// allowed age includes the maximum rollover time and one check interval.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "base/units.h"
#include "detector/constants.h"
#include "detector/cursor/message_age.h"
#include "detector/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detector::rules::ttl_retention {
namespace {

// The maximum age that a topic's policies allow for its data. An empty value means unlimited or unknown.
struct Lifetime {
  std::optional<Duration> unacknowledged;  // empty whenever `acknowledged` is empty
  std::optional<Duration> acknowledged;
  std::chrono::seconds ttl{0};
};

// Returns the retention time. A time or size limit of 0 disables retention.
std::optional<Duration> retained_for(const std::optional<model::Retention>& retention) {
  if (!retention) return std::nullopt;
  if (retention->minutes == 0 || retention->megabytes == 0) return Duration{0};
  if (retention->minutes < 0) return std::nullopt;
  return std::chrono::minutes{retention->minutes};
}

Lifetime allowed_data_lifetime(const model::Snapshot& snapshot, const model::TopicView& topic) {
  const auto retention = retained_for(model::effective_retention(snapshot, topic).value);
  const Duration rollover = model::max_ledger_open_time(snapshot.defaults);
  if (!retention || rollover.count() <= 0) return {};
  Lifetime lifetime;
  lifetime.acknowledged = *retention + rollover + std::chrono::seconds{retention_check_seconds(snapshot)};
  const auto ttl = lifetime.ttl = std::chrono::seconds{model::effective_ttl_seconds(snapshot, topic).value.value_or(0)};
  // Unacknowledged data may be as old as the TTL. The retention time is added if it is longer than the TTL.
  const auto max_age = ttl < *retention ? ttl + *retention : Duration{ttl};
  if (ttl.count() > 0) lifetime.unacknowledged = max_age + rollover;
  return lifetime;
}

// A ledger or message that is older than its topic's TTL or retention allows.
struct OverdueData {
  TimeMs written_ms = 0;
  TimeMs seen_ms = 0;  // the last time the overdue ledger or message was known to exist
  Duration allowed{0};
  const model::TopicView* topic = nullptr;
  std::string cursor;
};

std::optional<OverdueData> find_overdue_backlog(const auto& c, const model::TopicView& topic,
                                                const history::Topic& topic_history, const Lifetime& lifetime) {
  if (!lifetime.unacknowledged) return std::nullopt;
  std::optional<OverdueData> worst;
  for (const auto& cursor : topic.cursors) {
    if (cursor.kind != model::CursorKind::kSubscription) continue;
    const auto* known = topic_history.find(cursor.name);
    if (known == nullptr) continue;
    const auto context =
        make_cursor_context(c.snapshot, topic, cursor, *known, topic_history.topic_level, c.thresholds);
    const auto oldest = oldest_unacknowledged(context, topic_history.topic_level);
    if (!oldest) continue;
    const Duration expiry_delay = max_unexpired_age(context, lifetime.ttl, oldest->seen_ms) - lifetime.ttl;
    const Duration allowed = *lifetime.unacknowledged + expiry_delay;
    if (oldest->seen_ms - oldest->published_ms <= allowed.count() ||
        (worst && worst->written_ms <= oldest->published_ms))
      continue;
    worst = OverdueData{oldest->published_ms, oldest->seen_ms, allowed, &topic, cursor.name};
  }
  return worst;
}

// Returns the topic's oldest ledger as overdue if it is older than `allowed` and no cursor has needed it for two of the
// broker's retention check intervals.
std::optional<OverdueData> find_overdue_ledger(const auto& c, const model::TopicView& topic,
                                               const history::TopicHistory& topic_history, Duration allowed) {
  const auto unneeded = topic_history.oldest_ledger_unneeded_period();
  if (!unneeded) return std::nullopt;
  const auto [since, seen] = *unneeded;
  const bool fresh = c.snapshot.at_ms - seen <= (topic.refresh_interval + 2 * c.snapshot.interval).count();
  if (!fresh || seen - since < 2000 * retention_check_seconds(c.snapshot)) return std::nullopt;
  const auto closed = latest_possible_close_time(topic, topic_history, topic.ledgers.list().front());
  if (!closed || seen - closed->published_ms <= allowed.count()) return std::nullopt;
  return OverdueData{closed->published_ms, seen, allowed, &topic, {}};
}

// Returns true if the topic's oldest ledger may be older than its TTL or retention allows. This cheap check avoids
// deserializing the history of most topics.
bool may_have_overdue_data(const model::Snapshot& snapshot, const model::TopicView& topic, const Lifetime& lifetime) {
  if (topic.system || topic.ledgers.empty() || topic.ledgers.omitted() || !lifetime.acknowledged) return false;
  const auto& first = topic.ledgers.list().front();
  const auto shortest = std::min(lifetime.unacknowledged.value_or(Duration::max()), *lifetime.acknowledged);
  return !first.closed_ms || snapshot.at_ms - *first.closed_ms > shortest.count();
}

// The oldest data in a namespace that has outlived its TTL or retention, and the number of topics with such data.
struct OldestOverdueData {
  OverdueData old;  // its pointer `topic` is null
  std::string topic;
  bool is_loaded = false;
  std::int64_t topics = 0;
};

// The oldest data that has outlived its TTL or retention and the number of affected topics, by namespace and cause.
using OverdueDataByCause = std::map<std::pair<std::string, model::FindingCause>, OldestOverdueData>;

void record_overdue_data(OverdueDataByCause& by_cause, model::FindingCause cause, std::optional<OverdueData> old) {
  if (!old) return;
  auto& worst = by_cause[{old->topic->ns, cause}];
  ++worst.topics;
  if (worst.topics > 1 && worst.old.written_ms <= old->written_ms) return;
  worst.topic = old->topic->name;
  worst.is_loaded = old->topic->loaded != model::Loaded::kNo;
  worst.old = std::move(*old);
  worst.old.topic = nullptr;
}

void report_overdue_data(const std::string& ns, model::FindingCause cause, const OldestOverdueData& worst,
                         RuleOutput& out) {
  const auto& old = worst.old;
  auto& finding = out.add_namespace(ns);
  finding.since_ms = old.written_ms + old.allowed.count();
  finding.summary = fmt::format(
      "Found overdue {} data in {}. The oldest data is at least {} old, but its topic should keep it for at most {}.",
      name_of(cause), counted(worst.topics, "topic"), format_duration(Duration{old.seen_ms - old.written_ms}),
      format_duration(old.allowed));
  finding.cause = cause;
  finding.details = {{"cause", name_of(finding.cause)},
                     {"oldest_ms", old.written_ms},
                     {"allowed_seconds", std::chrono::duration_cast<std::chrono::seconds>(old.allowed).count()},
                     {"topics", worst.topics},
                     {"worst_topic", worst.topic},
                     {"worst_topic_loaded", worst.is_loaded}};
  if (!old.cursor.empty()) finding.details.emplace_back("worst_cursor", old.cursor);
}

bool has_overdue_data(const TopicContext& c) {
  if (c.topic.ledgers.empty()) return false;
  const auto lifetime = allowed_data_lifetime(c.snapshot, c.topic);
  if (!may_have_overdue_data(c.snapshot, c.topic, lifetime)) return false;
  return find_overdue_backlog(c, c.topic, c.history, lifetime) ||
         find_overdue_ledger(c, c.topic, c.history.topic_level, *lifetime.acknowledged);
}

void check(const ClusterContext& c, RuleOutput& out) {
  OverdueDataByCause by_cause;
  for_each_needed_topic(c.evaluation, [&](const model::TopicView& topic, const results::Topic& /*result*/) {
    const Lifetime lifetime = allowed_data_lifetime(c.snapshot, topic);
    if (!may_have_overdue_data(c.snapshot, topic, lifetime)) return;
    const std::optional<history::Topic> topic_history = c.history.unpack_topic(topic.name);
    if (!topic_history) return;
    record_overdue_data(by_cause, model::FindingCause::kUnacknowledged,
                        find_overdue_backlog(c, topic, *topic_history, lifetime));
    record_overdue_data(by_cause, model::FindingCause::kAcknowledged,
                        find_overdue_ledger(c, topic, topic_history->topic_level, *lifetime.acknowledged));
  });
  for (const auto& [key, worst] : by_cause) report_overdue_data(key.first, key.second, worst, out);
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kTtlRetention,
    .level = model::Level::kNamespace,
    .severity = model::Severity::kInfo,
    .description = "A namespace holds data that is older than its TTL and retention allow.",
    .needs =
        "One poll for unacknowledged data. Acknowledged data needs two inspections of the topic, which can be six "
        "hours apart.",
    .remedy =
        "Inspect `worst_topic` in the evidence. If it is unloaded, load it so that the broker expires and trims its "
        "data.",
    .needs_topic = has_overdue_data,
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::ttl_retention
