#include "advice/cluster_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "advice/policy_commands.h"
#include "advice/risk.h"
#include "advice/usage/backlogs.h"
#include "advice/usage/usage.h"
#include "base/lookup.h"
#include "base/text/display_text.h"
#include "base/units.h"

namespace tidemark::advice {
namespace {

// A backlog quota that blocks producers. For an age quota, the numbers are seconds. For a size quota, they are bytes
// per partition, counting one copy.
struct BlockingQuota {
  bool is_age_quota = false;
  bool is_topic_level = false;
  std::string topic;
  std::string_view policy;  // empty if unknown
  std::int64_t limit = 0;
  std::int64_t used = 0;
  std::int64_t retention = 0;  // The retention limit. If it is positive, brokers accept only a smaller quota.
};

BlockingQuota blocking_quota(const model::Snapshot& snapshot, const model::TopicView& topic,
                             const model::Finding& finding) {
  const auto quota = model::effective_quota(snapshot, topic);
  const OptionalTime oldest_ms = finding.values().oldest_message_ms;
  const bool is_age_quota = oldest_ms.has_value();
  const model::PolicySource source = is_age_quota ? quota.age_source : quota.size_source;
  BlockingQuota found;
  found.is_age_quota = is_age_quota;
  found.is_topic_level = source == model::PolicySource::kTopic && uses_topic_policy(snapshot, source);
  found.topic = model::without_partition(topic.name);
  found.limit = (is_age_quota ? quota.limits.seconds : quota.limits.bytes).value_or(1);
  found.used = std::max(found.limit, is_age_quota ? (snapshot.at_ms - *oldest_ms) / 1000 : finding.bytes.value_or(0));

  // Topic stats show a topic-level quota's limit, but not whether it holds or rejects producers. Leave `policy` empty
  // unless the topic's policies were read.
  const auto own = value_or_default(snapshot.topic_policies, found.topic).quota.value_or(model::BacklogQuota{});
  if (!found.is_topic_level || (is_age_quota ? own.age_configured : own.size_configured)) {
    const bool rejects = is_age_quota ? quota.limits.rejects_by_age : quota.limits.rejects_by_size;
    found.policy = rejects ? "producer_exception" : "producer_request_hold";
  }
  const auto policy = found.is_topic_level ? model::effective_retention(snapshot, topic)
                                           : model::effective_retention(value_or_default(snapshot.namespaces, topic.ns),
                                                                        snapshot.defaults);
  const auto retention = policy.value.value_or(model::Retention{});
  const auto amount = std::clamp<std::int64_t>(is_age_quota ? retention.minutes : retention.megabytes, 0, INT32_MAX);
  found.retention = amount * (is_age_quota ? 60 : 1 << 20);
  return found;
}

Action raise_quota_step(const model::Snapshot& snapshot, std::string_view scope, const BlockingQuota& quota) {
  constexpr std::int64_t kSizeInPlaceOfZero = 1 << 30;  // a quota of 0 has admitted no backlog that could be doubled
  std::int64_t raised = std::max(2 * quota.used, quota.limit == 0 ? kSizeInPlaceOfZero : 0);
  std::string prerequisite;  // has the units of set-retention, which takes a bare number for seconds or bytes
  if (quota.retention > quota.used + quota.used / 10) {
    raised = std::min(raised, quota.retention - 1);
  } else if (quota.retention > 0 && quota.is_age_quota) {
    prerequisite = fmt::format("the retention time to at least {}m, and then ", raised / 60 + 1);
  } else if (quota.retention > 0) {
    prerequisite = fmt::format("the retention size to at least {}M, and then ", (raised >> 20) + 1);
  }

  Remedy remedy;
  remedy.instruction = fmt::format("Raise {}the backlog quota that blocks the producers of {}.", prerequisite,
                                   model::short_topic_name(quota.topic));
  if (quota.policy.empty()) {
    remedy.reason = fmt::format("Replace POLICY with the one that `{}` shows.", show_topic_quota(snapshot).text());
  } else {
    const double percent = kPercent * model::used_quota_share(quota.used, quota.limit);
    remedy.reason = fmt::format("The backlog is at {:.0f}% of the {} limit, and the command keeps the quota's policy.",
                                percent, quota.is_age_quota ? "age" : "size");
  }
  const std::string_view policy = quota.policy.empty() ? "POLICY" : quota.policy;
  remedy.command = set_backlog_quota(snapshot, scope, {quota.is_topic_level, quota.is_age_quota, raised, policy});
  // It unblocks the producers at once, so it comes before any remedy for the backlog.
  return {"quota", model::short_topic_name(scope), remedy, Urgency::kBlocksWrites, Benefit::kEndsRisk};
}

// Returns the options with which `tidemark plan` can read a topic that is too large to track.
std::string settings_for_large_topic(const results::Evaluation& evaluation, std::string_view topic) {
  constexpr std::int64_t kSubscriptionsInLargestResponse = 300'000;  // what poll.max_response_bytes=1GiB holds
  constexpr std::int64_t kSubscriptionsPerGib = 20'000;  // below inventory::MemoryBudget's number for usual names
  constexpr std::int64_t kDefaultGib = 4;
  bool has_too_large_stats = false;
  std::int64_t subscriptions = 0;
  for (const std::string_view partition : evaluation.partitions_of(topic)) {
    const std::shared_ptr<const model::TopicView> view = evaluation.find_view(partition);
    if (view == nullptr) continue;
    has_too_large_stats = has_too_large_stats || view->has_too_large_stats;
    subscriptions += std::max<std::int64_t>(view->untracked_subscriptions, std::ssize(view->cursors));
  }
  if (has_too_large_stats) subscriptions = std::max(subscriptions, kSubscriptionsInLargestResponse);
  return fmt::format("{}\n--set memory.max_bytes={}GiB",
                     has_too_large_stats ? "\n--set poll.max_response_bytes=1GiB" : "",
                     kDefaultGib + subscriptions / kSubscriptionsPerGib);
}

}  // namespace

std::optional<Action> outage_step(const Situation& situation) {
  if (const std::optional<results::Outage>& outage = situation.evaluation.outage) {
    const Remedy remedy{fmt::format("First, {}, and then scan again.", outage->remedy), situation.invocation.scan()};
    return Action{"outage", "the cluster", remedy, Urgency::kOutage};
  }
  if (!bookies_may_be_down(situation.snapshot)) return std::nullopt;
  Remedy remedy;
  remedy.instruction =
      fmt::format("Check that the bookies are running, starting with {}.", situation.snapshot.bookies.front().name);
  remedy.reason = "If they use another HTTP port, scan with --set clusters.0.bookies.metrics_port=PORT.";
  remedy.command = situation.invocation.check();
  // Unreachable bookies count as an outage only if other requests failed too. Otherwise the bookies probably just use
  // another HTTP port.
  const Urgency urgency = situation.requests_failed ? Urgency::kOutage : Urgency::kNone;
  return Action{"incomplete", kTheBookies, remedy, urgency};
}

std::optional<Action> read_only_step(const Situation& situation) {
  for (const model::Finding& finding : situation.evaluation.findings) {
    if (!is_read_only_despite_space(situation, finding)) continue;
    Action action{.cause = "read_only", .object = finding.subject};
    action.remedy.instruction = finding.remedy;
    action.remedy.reason = fmt::format("Bookie {} is read-only although it has ample space.", finding.subject);
    if (finding.severity == model::Severity::kCritical) {
      action.urgency = Urgency::kBlocksWrites;
      action.benefit = Benefit::kEndsRisk;
    }
    return action;
  }
  return std::nullopt;
}

std::vector<Action> quota_steps(const Situation& situation) {
  std::map<std::pair<std::string, bool>, BlockingQuota> worst_quotas;  // by topic or namespace, and `is_age_quota`
  for (const auto& finding : situation.listed().findings | std::views::filter(blocks_producers)) {
    const std::shared_ptr<const model::TopicView> topic = situation.evaluation.find_view(finding.topic.value());
    if (topic == nullptr) continue;
    const auto quota = blocking_quota(situation.snapshot, *topic, finding);
    const std::pair key{quota.is_topic_level ? quota.topic : topic->ns, quota.is_age_quota};
    auto& known = worst_quotas.try_emplace(key, quota).first->second;
    if (quota.used > known.used) known = quota;
  }
  std::vector<Action> steps;
  steps.reserve(worst_quotas.size());
  for (const auto& [key, quota] : worst_quotas) steps.push_back(raise_quota_step(situation.snapshot, key.first, quota));
  return steps;
}

std::vector<Action> ttl_steps(const Situation& situation) {
  std::vector<Action> steps;
  std::set<std::string_view> topics;
  for (const auto& finding : situation.listed().findings) {
    if (finding.rule != model::RuleId::kDelayedOutlivesTtl || finding.severity != model::Severity::kCritical) continue;
    const auto topic = model::without_partition(finding.topic.value());
    if (!topics.insert(topic).second) continue;
    const auto object = model::short_topic_name(topic);
    const Remedy remedy{fmt::format("Raise the message TTL of {}, which is {}, above the longest delivery delay.",
                                    object, format_duration(finding.values().ttl))};
    steps.push_back({"ttl", object, remedy, Urgency::kLosesMessages});
  }
  return steps;
}

std::vector<Action> expiration_steps(const Situation& situation) {
  std::vector<Action> steps;
  std::set<std::string> places;
  for (const auto& finding : situation.listed().findings) {
    if (finding.rule != model::RuleId::kExpirationAtRisk) continue;
    const std::string_view topic = model::without_partition(finding.topic.value());
    const bool is_topic_level =
        model::effective_expiration_minutes(situation.snapshot, topic).source == model::PolicySource::kTopic;
    const std::string place = is_topic_level ? model::short_topic_name(topic) : finding.ns.value();
    if (!places.insert(place).second) continue;
    Remedy remedy{fmt::format("Raise or turn off the subscription expiration of {}.", place)};
    remedy.reason = fmt::format("It can delete '{}' with its unread messages.", finding.cursor.value());
    steps.push_back({"expiration", place, remedy, Urgency::kLosesMessages});
  }
  return steps;
}

std::optional<Action> untracked_topic_step(const Situation& situation) {
  const model::Finding* largest = nullptr;
  for (const model::Finding& finding : situation.listed().findings) {
    const bool is_untracked =
        finding.rule == model::RuleId::kSubscriptionCountGrowth && finding.topic && !finding.is_silenced;
    if (is_untracked && (largest == nullptr || finding.bytes > largest->bytes)) largest = &finding;
  }
  if (largest == nullptr) return std::nullopt;
  const std::string object = model::short_topic_name(model::without_partition(*largest->topic));
  const model::Selection topic{.topics = {std::string(model::without_partition(*largest->topic))}};
  const std::string settings =
      settings_for_large_topic(situation.evaluation, model::without_partition(*largest->topic));
  Remedy remedy{
      .command = situation.invocation.plan(topic, settings), .effect = Effect::kInvestigates, .loses = kRemovalLoses};
  remedy.instruction = fmt::format("Review the subscriptions of {} for removal.", object);
  remedy.reason = "The topic is too large to track, which usually means that a client leaks subscriptions.";
  Action action{"no_consumer", object, remedy, Urgency::kNone, Benefit::kLarge};
  action.held_bytes = largest->bytes.value_or(0);
  action.held_bytes_in_two_weeks = static_cast<double>(action.held_bytes);
  return action;
}

Action incomplete_data_step(const Situation& situation) {
  Action action{"incomplete", "the cluster", {"Find out why the data is incomplete.", situation.invocation.check()}};
  const results::Growth& growth = situation.evaluation.growth;
  if (growth.largest_unread_topic.empty()) return action;
  action.object = model::short_topic_name(model::without_partition(growth.largest_unread_topic));
  action.remedy.reason = fmt::format("The largest topic that could not be read is {}.", action.object);
  action.held_bytes_in_two_weeks = growth.unread_bytes;
  if (detector::has_much_unread_data(situation.evaluation)) action.benefit = Benefit::kLarge;
  return action;
}

Action add_space_step(const Situation& situation) {
  Action action{.cause = "capacity", .object = kTheBookies, .benefit = Benefit::kAddsSpace};
  action.remedy.instruction = "Add disk space or bookies, which deletes nothing.";
  action.remedy.reason = "Restart a bookie after you enlarge its full disk.";
  if (has_full_bookie(situation)) action.urgency = Urgency::kBlocksWrites;
  return action;
}

// The step has a command only if no setting leaves out topics, because the command repeats the user's settings.
Action scan_whole_cluster_step(const Situation& situation) {
  std::string_view setting;
  if (situation.snapshot.shard.count > 1) {
    setting = "clusters[].shards";
  } else if (situation.snapshot.selection.has_patterns()) {
    setting = "clusters[].namespaces";
  }
  Action action{.cause = "capacity", .object = kTheBookies, .benefit = Benefit::kAddsSpace};
  if (setting.empty()) {
    action.remedy = {"Scan the whole cluster to see what fills the disks, or add disk space.",
                     situation.invocation.scan_cluster()};
  } else {
    action.remedy = {
        fmt::format("Scan the whole cluster without {} to see what fills the disks, or add disk space.", setting)};
  }
  return action;
}

}  // namespace tidemark::advice
