#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::growth_without_publishers {
namespace {

std::string replicated_subscriptions(const model::TopicView& topic) {
  std::string names;
  for (const auto& cursor : topic.cursors) {
    if (cursor.replicated) names += (names.empty() ? "" : ", ") + cursor.name;
  }
  return names;
}

void check(const TopicContext& c, RuleOutput& out) {
  const OptionalTime updated_ms = later_of(c.topic.broker_stats_at_ms, c.topic.stats_at_ms);
  const bool is_fresh = is_at_or_before(c.snapshot.at_ms, updated_ms + 2 * c.snapshot.interval);
  if (c.topic.system || !is_fresh) return;
  const auto growth = c.history.topic_level.growth.unexplained_growth(c.thresholds.lag_window);
  if (!growth) return;
  auto& finding = out.add_topic(c.topic);
  finding.since_ms = growth->since_ms;
  finding.summary = fmt::format("Storage grew by {}, but producers published only {}.",
                                format_bytes(growth->grown_bytes), format_bytes(growth->published_bytes));
  finding.details = {{"grown_bytes", growth->grown_bytes}, {"published_bytes", growth->published_bytes}};
  auto replicated = replicated_subscriptions(c.topic);
  if (!replicated.empty()) finding.details.emplace_back("replicated_subscriptions", std::move(replicated));
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kGrowthWithoutPublishers,
    .level = model::Level::kTopic,
    .severity = model::Severity::kInfo,
    .description = "A topic's storage grows by more than its producers publish.",
    .needs = "Polls for the length of detect.lag_window.",
    .remedy = "Check for replicated subscriptions without a consumer, because their snapshot markers accumulate.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::growth_without_publishers
