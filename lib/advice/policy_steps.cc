#include "advice/policy_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "base/lookup.h"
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
  const auto oldest_ms = finding.details.get<std::int64_t>("oldest_ms");
  const bool is_age_quota = oldest_ms.has_value();
  BlockingQuota found;
  found.is_age_quota = is_age_quota;
  found.is_topic_level = (is_age_quota ? quota.age_source : quota.size_source) == model::PolicySource::kTopic;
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

Action raise_quota_step(std::string_view scope, const BlockingQuota& quota) {
  const auto percent = 100 * static_cast<double>(quota.used) / static_cast<double>(quota.limit);
  auto summary = fmt::format(
      "Raise the backlog quota that blocks the producers of {}. The backlog is at {:.0f}% of the {} limit. The command "
      "sets {} limit above the backlog, and keeps the policy.",
      model::short_topic_name(quota.topic), percent, quota.is_age_quota ? "age" : "size",
      quota.is_topic_level ? "the topic's" : "the namespace's");
  auto raised = 2 * quota.used;
  if (quota.retention > quota.used + quota.used / 10) {
    raised = std::min(raised, quota.retention - 1);
  } else if (quota.retention > 0) {
    summary += fmt::format(" First raise the retention {}, or the broker rejects the command.",
                           quota.is_age_quota ? fmt::format("time to at least {} minutes", raised / 60 + 1)
                                              : fmt::format("size to at least {} MiB", (raised >> 20) + 1));
  }
  if (quota.policy.empty())
    summary += " Replace POLICY with the one that `pulsar-admin topicPolicies get-backlog-quota TOPIC` shows.";
  const auto subcommand =
      fmt::format("{} set-backlog-quota\n{} {}\n--policy {}", quota.is_topic_level ? "topicPolicies" : "namespaces",
                  quota.is_age_quota ? "--type message_age --limitTime" : "--limit", raised,
                  quota.policy.empty() ? "POLICY" : quota.policy);
  return {Step::kRaiseQuota, model::short_topic_name(scope), summary, pulsar_admin(subcommand, scope),
          Urgency::kBlocksWrites};
}

// Describes a retention policy, such as "7d, unlimited size, set on the namespace".
std::string policy_text(const model::Policy<model::Retention>& policy) {
  const auto [minutes, megabytes] = policy.value.value();
  const std::chrono::minutes time{std::min<std::int64_t>(minutes, INT32_MAX)};
  const auto level = policy.source == model::PolicySource::kUnknown
                         ? std::string()
                         : fmt::format(", set on the {}", model::name_of(policy.source));
  return fmt::format("{}, {}{}", minutes < 0 ? "unlimited time" : format_duration(time),
                     megabytes < 0 ? "unlimited size" : fmt::format("{} MiB", megabytes), level);
}

}  // namespace

std::vector<Action> quota_steps(const Situation& situation) {
  std::map<std::pair<std::string, bool>, BlockingQuota> worst_quotas;  // by topic or namespace, and `is_age_quota`
  for (const auto& finding : situation.evaluation.findings | std::views::filter(blocks_producers)) {
    const std::shared_ptr<const model::TopicView> topic = situation.evaluation.find_view(finding.topic.value());
    if (topic == nullptr) continue;
    const auto quota = blocking_quota(situation.snapshot, *topic, finding);
    auto& known = worst_quotas[{quota.is_topic_level ? quota.topic : topic->ns, quota.is_age_quota}];
    if (quota.used > known.used) known = quota;
  }
  std::vector<Action> steps;
  steps.reserve(worst_quotas.size());
  for (const auto& [key, quota] : worst_quotas) steps.push_back(raise_quota_step(key.first, quota));
  return steps;
}

std::string quota_text(const results::Evaluation& evaluation, const Backlog& backlog) {
  const auto& quota = *backlog.quota;
  const auto name = backlog.has_several_names ? name_pattern_or_name(backlog.largest) : backlog.largest.cursor;
  if (!blocks_producers(quota)) return fmt::format("A backlog quota drops unread messages of '{}'.", name);
  const auto max_bytes = quota.details.get<std::int64_t>("limit_bytes").value_or(INT64_MAX);
  const auto max_seconds = quota.details.get<std::int64_t>("limit_seconds").value_or(INT64_MAX);
  const auto topic = evaluation.find_topic(quota.topic.value());
  std::vector<std::string_view> others;
  for (const auto& cursor : topic->cursors) {
    const bool is_over =
        known_pinned_bytes(cursor) >= max_bytes || cursor.backlog_age_ms.value_or(0) / 1000 >= max_seconds;
    if (is_over && name_pattern_or_name(cursor) != name_pattern_or_name(backlog.largest))
      others.push_back(cursor.cursor);
  }
  auto text = fmt::format("The backlog of '{}' blocks producers.", name);
  if (others.empty()) return text;
  return fmt::format("{} So does that of '{}'{}.", text, others.front(),
                     others.size() > 1 ? fmt::format(" (and {} more)", others.size() - 1) : "");
}

std::vector<Action> ttl_steps(const Situation& situation) {
  std::vector<Action> steps;
  std::set<std::string_view> topics;
  for (const auto& finding : situation.evaluation.findings) {
    if (finding.rule != "delayed_outlives_ttl" || finding.severity != model::Severity::kCritical) continue;
    const auto topic = model::without_partition(finding.topic.value());
    if (!topics.insert(topic).second) continue;
    const auto object = model::short_topic_name(topic);
    const std::chrono::seconds ttl{finding.details.get<std::int64_t>("ttl_seconds").value_or(0)};
    steps.push_back({Step::kRaiseTtl,
                     object,
                     fmt::format("Raise the message TTL of {} above the longest delivery delay. The TTL is now {}. {}",
                                 object, format_duration(ttl), finding.summary),
                     {},
                     Urgency::kLosesMessages});
  }
  return steps;
}

Action retention_step(const Situation& situation, const Holding& holding) {
  const auto& retained = holding.retained;
  const auto object = model::short_topic_name(holding.name);
  const auto policy = policy_text(retained.policy);
  Action action{
      Step::kReviewRetention, object,
      fmt::format("Check that the disks are sized for the retention of {} ({}).", object, policy),
      pulsar_admin("topicPolicies get-retention --applied", model::without_partition(retained.largest_partition))};
  if (has_disk_warning(situation.evaluation)) {
    action.step = Step::kLimitRetention;
    action.summary = fmt::format("Ask the owner whether {} needs its retention ({}).", object, policy);
  }
  if (retained.offloaded_bytes > 0) {
    action.summary += fmt::format(" The policy also covers {} in tiered storage. Offloading sooner would lose nothing.",
                                  format_bytes(retained.offloaded_bytes));
  }
  return action;
}

}  // namespace tidemark::advice
