#include "advice/policy_commands.h"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>

#include "advice/command.h"
#include "base/text/display_text.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/snapshot.h"
#include "model/version.h"

namespace tidemark::advice {
namespace {

// The first releases with each feature.
constexpr model::Version kTopicPoliciesCommandSince{.major = 2, .minor = 10};
constexpr model::Version kTopicPoliciesByDefaultSince{.major = 2, .minor = 11};
constexpr model::Version kSubscriptionOptionSince{.major = 2, .minor = 11};
constexpr model::Version kAgeQuotaWithoutSizeSince{.major = 3};

bool is_older_than(const model::Snapshot& snapshot, model::Version release) {
  const std::optional<model::Version> version = model::parse_version(snapshot.version);
  return version && *version < release;
}

// Returns the word after "pulsar-admin" for a topic-level policy.
std::string_view topic_command_group(const model::Snapshot& snapshot) {
  return is_older_than(snapshot, kTopicPoliciesCommandSince) ? "topics" : "topicPolicies";
}

// Returns `show_policy()` with newlines as for Command. `topic_option` is added only to a topic-level command.
std::string getter_text(const model::Snapshot& snapshot, std::string_view getter, std::string_view topic,
                        model::PolicySource source, std::string_view topic_option = {}) {
  if (!uses_topic_policy(snapshot, source))
    return fmt::format("pulsar-admin namespaces {}\n{}", getter, formats::quote_for_shell(model::namespace_of(topic)));
  return fmt::format("pulsar-admin {} {} --applied{}\n{}", topic_command_group(snapshot), getter, topic_option,
                     formats::quote_for_shell(topic));
}

}  // namespace

bool uses_topic_policy(const model::Snapshot& snapshot, model::PolicySource source) {
  const std::optional<bool> is_enabled = snapshot.defaults.has_topic_policies;
  if (source == model::PolicySource::kTopic) return is_enabled.value_or(true);
  if (source == model::PolicySource::kNamespace || snapshot.was_topic_policy_rejected) return false;
  return is_enabled.value_or(!is_older_than(snapshot, kTopicPoliciesByDefaultSince));
}

Command show_policy(const model::Snapshot& snapshot, std::string_view getter, std::string_view topic,
                    model::PolicySource source) {
  return Command(getter_text(snapshot, getter, topic, source));
}

Command show_dispatch_rates(const model::Snapshot& snapshot, std::string_view topic, std::string_view subscription) {
  constexpr model::PolicySource kSource = model::PolicySource::kUnknown;
  const std::string option = is_older_than(snapshot, kSubscriptionOptionSince)
                                 ? ""
                                 : "\n--subscription " + formats::quote_for_shell(subscription);
  return Command(getter_text(snapshot, "get-dispatch-rate", topic, kSource) + "\n&& " +
                 getter_text(snapshot, "get-subscription-dispatch-rate", topic, kSource, option));
}

Command show_topic_quota(const model::Snapshot& snapshot) {
  const bool is_old = is_older_than(snapshot, kTopicPoliciesCommandSince);
  return pulsar_admin(is_old ? "topics get-backlog-quotas" : "topicPolicies get-backlog-quota", "TOPIC");
}

Command set_backlog_quota(const model::Snapshot& snapshot, std::string_view place, const QuotaChange& change) {
  const std::string_view group = change.is_topic_level ? topic_command_group(snapshot) : "namespaces";
  std::string_view limit_option = change.is_age_quota ? "--type message_age --limitTime" : "--limit";
  // The size quota is a separate value, which this does not change.
  if (change.is_age_quota && is_older_than(snapshot, kAgeQuotaWithoutSizeSince))
    limit_option = "--type message_age --limit -1 --limitTime";
  return pulsar_admin(
      fmt::format("{} set-backlog-quota\n{} {}\n--policy {}", group, limit_option, change.limit, change.policy), place);
}

bool honors_snapshot_interval(const model::Snapshot& snapshot) {
  constexpr model::Version kFixIn30{.major = 3, .minor = 0, .patch = 5};
  constexpr model::Version kFirst31{.major = 3, .minor = 1};
  constexpr model::Version kFixIn32{.major = 3, .minor = 2, .patch = 3};
  if (snapshot.defaults.deduplicates.value_or(false) || !is_older_than(snapshot, kFixIn32)) return true;
  return !is_older_than(snapshot, kFixIn30) && is_older_than(snapshot, kFirst31);
}

Command set_snapshot_interval(const model::Snapshot& snapshot, std::string_view topic) {
  const bool is_on_topic = uses_topic_policy(snapshot, model::PolicySource::kUnknown);
  const std::string_view group = is_on_topic ? topic_command_group(snapshot) : "namespaces";
  return pulsar_admin(fmt::format("{} set-deduplication-snapshot-interval\n--interval 60", group),
                      is_on_topic ? topic : model::namespace_of(topic));
}

}  // namespace tidemark::advice
