// Reports backlogs that are at or near a quota with the consumer_backlog_eviction policy. The admin API does not count
// evicted messages, so this is how Tidemark detects the loss.
#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "detector/constants.h"
#include "detector/rules/rule.h"
#include "detector/storage/topic_storage.h"
#include "model/policies.h"

namespace tidemark::detector::rules::quota_eviction {
namespace {

model::Details& report_quota_eviction(const TopicContext& c, const model::CursorVerdict& cursor, double share,
                                      const std::string& quota, RuleOutput& out) {
  auto& finding = out.add_cursor(c.topic, *model::find_cursor(c.topic, cursor.cursor));
  finding.bytes = finding.pinned_bytes = known_pinned_bytes(cursor);
  finding.summary = fmt::format(
      "The backlog of {} is at {:.0f}% of the {} per partition. Unread messages beyond it are lost "
      "(consumer_backlog_eviction).",
      cursor.cursor, share * 100, quota);
  finding.details = {{"policy", std::string_view("consumer_backlog_eviction")},
                     {"used_percent", share * 100},
                     {"bytes", finding.pinned_bytes},
                     {"pinned_bytes", finding.pinned_bytes}};
  return finding.details;
}

void check(const TopicContext& c, RuleOutput& out) {
  // Brokers enforce no quota on unloaded topics and system topics.
  if (c.topic.loaded == model::Loaded::kNo || c.topic.system) return;
  const auto quota = model::effective_quota(c.snapshot, c.topic);
  const auto& limits = quota.limits;
  const auto* slowest = slowest_cursor(c.verdicts);
  const auto largest_bytes = c.topic.backlog_bytes.value_or(0);
  for (const auto& cursor : c.verdicts) {
    // Skip readers, and cursors for which the broker reports no backlog, such as those that deliver no messages.
    if (cursor.backlog_entries <= 0 || cursor.kind == model::CursorKind::kReader) continue;
    // The topic's backlog size, read in every poll, is that of its slowest cursor. The other cursors' sizes are from
    // the last per-topic request and may be outdated, so cap them at that size.
    const auto bytes = &cursor == slowest ? largest_bytes : std::min(largest_bytes, known_pinned_bytes(cursor));
    const auto by_size = model::used_quota_share(bytes, limits.bytes);
    const auto by_age = model::used_quota_share(cursor.backlog_age_ms.value_or(0) / 1000, limits.seconds);
    if (limits.evicts_by_size && by_size >= kAtQuotaRatio) {
      auto& details = report_quota_eviction(c, cursor, by_size, "quota of " + format_bytes(*limits.bytes), out);
      details.add_if_known("limit_bytes", limits.bytes);
      details.emplace_back("limit_source", std::string_view(name_of(quota.size_source)));
    } else if (limits.evicts_by_age && by_age >= kAtQuotaRatio) {
      auto& details = report_quota_eviction(
          c, cursor, by_age, "age quota of " + format_duration(std::chrono::seconds{*limits.seconds}), out);
      details.add_if_known("limit_seconds", limits.seconds);
      details.emplace_back("limit_source", std::string_view(name_of(quota.age_source)));
    }
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kQuotaEviction,
    .level = model::Level::kTopic,
    .severity = model::Severity::kWarning,
    .description = "A backlog is at 85% or more of a quota that discards unread messages.",
    .needs = "One poll.",
    .remedy = "Start or speed up the consumers, or raise the quota. Remove the subscription if it is no longer needed.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::quota_eviction
