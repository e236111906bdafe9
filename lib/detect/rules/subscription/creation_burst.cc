#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "detect/rules/rule.h"

namespace tidemark::detect::rules::creation_burst {
namespace {

constexpr std::size_t kMinSubscriptions = 5;
constexpr Duration kBurstWindow{10LL * 60000};
constexpr Duration kFirstDay{24LL * 3600000};

// Returns true if the subscription was active only on its first day and has been inactive for detect.burst_after.
bool is_still_unused(const CursorContext& context) {
  if (context.cursor.kind != model::CursorKind::kSubscription) return false;
  if (!context.cursor.created_ms || !context.consumerless() || !context.activity.latest) return false;
  return *context.activity.latest - *context.cursor.created_ms <= kFirstDay.count() &&
         context.inactive_for(context.thresholds.burst_after);
}

// Returns the subscription's name pattern, such as "etl-*", or an empty string if the subscription is silenced.
// Patterns and silences are not precomputed for healthy subscriptions, so they are looked up here.
std::string group_of(const CursorContext& context, const model::CursorVerdict& verdict, const Patterns& patterns) {
  if (verdict.state != model::State::kOk) return is_muted(verdict) ? std::string() : verdict.group;
  const auto keep_reason = context.history.annotations ? context.history.annotations->keep_reason : std::string();
  if (patterns.silences.find(keep_reason, Subject(context.topic.name, context.cursor.name), context.now)) return {};
  return patterns.origins.of(context.cursor.name).group;
}

struct Burst {
  TimeMs begin = 0;
  TimeMs end = 0;
  std::size_t count = 0;
};

// Returns the period of at most kBurstWindow in which the most subscriptions were created. `times` must be sorted.
Burst largest_burst(const std::vector<TimeMs>& times) {
  Burst largest;
  std::size_t first = 0;
  for (std::size_t last = 0; last < times.size(); ++last) {
    while (times[last] - times[first] > kBurstWindow.count()) ++first;
    if (last - first + 1 > largest.count) largest = {times[first], times[last], last - first + 1};
  }
  return largest;
}

void check(const TopicContext& c, RuleOutput& out) {
  if (c.cursors.size() < kMinSubscriptions) return;
  std::map<std::string, std::vector<TimeMs>> groups;
  for (std::size_t i = 0; i < c.cursors.size(); ++i) {
    const auto& context = c.cursors[i];
    if (!is_still_unused(context)) continue;
    const auto group = group_of(context, c.verdicts[i], c.patterns);
    if (!group.empty()) groups[group].push_back(*context.cursor.created_ms);
  }
  for (auto& [group, times] : groups) {
    std::sort(times.begin(), times.end());
    const auto burst = largest_burst(times);
    if (burst.count < kMinSubscriptions) continue;
    auto& finding = out.add_topic(c.topic);
    finding.since_ms = burst.begin;
    finding.summary = fmt::format("{} subscriptions in group {} were created around {} and are not in use.",
                                  burst.count, group, format_iso8601(burst.begin));
    finding.evidence = {{"group", group},
                        {"subscriptions", static_cast<std::int64_t>(burst.count)},
                        {"first_created_ms", burst.begin},
                        {"last_created_ms", burst.end}};
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "creation_burst",
    .level = model::Level::kTopic,
    .severity = model::Severity::kWarning,
    .inputs = kTopicStats | kInternalInfo,
    .description =
        "At least five similarly named subscriptions were created within ten minutes and are no longer used.",
    .remedy = "Delete the subscriptions, and change the client to use a stable subscription name or a reader.",
    .check_topic = check,
};

}  // namespace tidemark::detect::rules::creation_burst
