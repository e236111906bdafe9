#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "base/units.h"
#include "detector/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detector::rules::deletion_blocked {
namespace {

using model::CursorKind;

// A time since which nothing was published to the topic, and the data that shows this.
struct InactivityBound {
  TimeMs at = 0;
  std::string_view source;
};

bool has_no_producer(const TopicContext& c) {
  const Duration allowed = 2 * c.snapshot.interval;
  if (c.topic.loaded == model::Loaded::kNo)
    return is_at_or_before(c.snapshot.at_ms, c.topic.confirmed_unloaded_ms + allowed);
  const OptionalTime updated_ms = later_of(c.topic.broker_stats_at_ms, c.topic.stats_at_ms);
  const bool is_fresh = is_at_or_before(c.snapshot.at_ms, updated_ms + allowed);
  return is_fresh && c.topic.publishers == 0 && c.topic.rate_in <= 0;
}

// True if the topic's deletion is prevented only by abandoned or unused subscriptions, none of which is silenced or
// protected.
bool is_kept_only_by_inactive_subscriptions(const TopicContext& c) {
  bool kept = false;
  for (std::size_t i = 0; i < c.cursors.size(); ++i) {
    const auto& cursor = c.cursors[i].cursor;
    if (cursor.consumers.value_or(0) > 0) return false;
    if (cursor.kind == CursorKind::kReplicator || cursor.kind == CursorKind::kSystem) return false;
    if (cursor.kind != CursorKind::kSubscription) continue;
    const auto& verdict = c.verdicts[i];
    if (!is_abandoned_or_unused(verdict.state) || !is_gone_and_not_reconnecting(verdict)) return false;
    if (is_silenced_or_protected(verdict)) return false;
    kept = true;
  }
  return kept;
}

// Returns the time since which a subscription without backlog has not advanced, or nullopt if unknown. The topic cannot
// have received a message since then.
OptionalTime caught_up_since(const CursorContext& context) {
  if (context.cursor.kind != CursorKind::kSubscription || !context.position_fresh || context.pins != false)
    return std::nullopt;
  const auto stationary = context.position_age.unchanged_since_ms;
  if (!context.inactivity.since_ms || !stationary) return std::nullopt;
  return std::max(*context.inactivity.since_ms, *stationary);
}

// Returns the earliest time since which the topic is known to have received no message, or nullopt.
std::optional<InactivityBound> inactive_since(const TopicContext& c) {
  std::optional<InactivityBound> since;
  const auto consider = [&](OptionalTime at, std::string_view source) {
    if (at && (!since || *at < since->at)) since = InactivityBound{*at, source};
  };
  consider(c.history.topic_level.no_producer_since(), history::kPollsSourceName);
  for (const auto& context : c.cursors) consider(caught_up_since(context), "a caught-up subscription");
  const bool loaded = c.topic.loaded != model::Loaded::kNo;
  if (loaded && c.topic.messages_in == 0 && c.topic.publishers)
    consider(c.topic.epoch_started_ms, "msgInCounter since the topic was loaded");
  return since;
}

// Returns a sentence that says why the broker has not deleted the topic.
std::string obstacle_text(const TopicContext& c, std::int64_t subscription_count) {
  const std::string subscriptions = counted(subscription_count, "inactive subscription");
  const std::optional<model::InactiveTopicPolicy> policy =
      model::effective_inactive_topic_policy(c.snapshot, c.topic).value;
  if (!policy || policy->deletes) return fmt::format("It cannot be deleted because it has {}.", subscriptions);

  const std::optional<model::InactiveTopicPolicy>& broker = c.snapshot.defaults.inactive_topics;
  const bool is_off_on_broker = broker && !broker->deletes;
  const std::string_view reason =
      is_off_on_broker ? "The broker never deletes inactive topics (brokerDeleteInactiveTopicsEnabled=false)"
                       : "Its retention or inactive topic policy keeps it";
  return fmt::format("{}, so removing its {} will not delete it.", reason, subscriptions);
}

void check(const TopicContext& c, RuleOutput& out) {
  if (c.topic.system || !has_no_producer(c) || !is_kept_only_by_inactive_subscriptions(c)) return;
  const auto since = inactive_since(c);
  const auto is_too_recent = [&](const auto& cursor) {
    return cursor.is_subscription() && cursor.is_recent(since->at);
  };
  if (!since || std::ranges::any_of(c.cursors, is_too_recent)) return;
  const std::int64_t cursors = std::ranges::count(c.topic.cursors, CursorKind::kSubscription, &model::CursorView::kind);
  auto& finding = out.add_topic(c.topic);
  finding.since_ms = since->at;
  finding.summary = fmt::format("Topic has no clients and has been inactive for at least {}. {}",
                                format_duration(Duration{c.snapshot.at_ms - since->at}), obstacle_text(c, cursors));
  finding.details = {
      {"subscriptions", cursors}, {"no_producer_since_ms", since->at}, {"source", std::string(since->source)}};
  if (c.topic.total_bytes) finding.details.emplace_back("storage_bytes", *c.topic.total_bytes);
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kDeletionBlocked,
    .level = model::Level::kTopic,
    .severity = model::Severity::kInfo,
    .reads_internal_stats = true,
    .description = "An inactive topic has only abandoned or unused subscriptions.",
    .needs = "One poll if timestamps prove the inactivity, otherwise detect.abandoned_after.",
    .remedy =
        "If the topic is no longer needed, remove the subscriptions, and delete the topic if the broker keeps it.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::deletion_blocked
