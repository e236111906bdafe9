#include "advice/topic_remedies.h"

#include <fmt/format.h>

#include <algorithm>

#include "advice/policy_commands.h"
#include "advice/risk.h"
#include "advice/usage/backlogs.h"
#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "detector/forecast/topic_projection.h"
#include "model/policies.h"

namespace tidemark::advice {
namespace {

// True if the topic may be missing from its namespace's topic list. Unloading such a topic would lose its data.
bool may_be_unlisted(const results::Evaluation& evaluation, std::string_view topic) {
  const auto was_never_listed = [&](auto name) { return evaluation.find_topic(name)->totals.topics.listed == 0; };
  // A "not_listed" finding names only a namespace, so treat every topic in that namespace as possibly unlisted.
  const auto reports_unlisted = [&](const model::Finding& finding) {
    return finding.cause == model::FindingCause::kNotListed && finding.ns == model::namespace_of(topic);
  };
  return std::ranges::any_of(evaluation.partitions_of(topic), was_never_listed) ||
         std::ranges::any_of(evaluation.findings, reports_unlisted);
}

// Returns a pulsar-admin subcommand that loads the topic, because brokers delete ledgers only from loaded topics.
std::string_view subcommand_that_loads(const results::Evaluation& evaluation, std::string_view topic) {
  if (model::is_scalable(topic)) return "scalable-topics stats";
  return evaluation.find_topic(topic) ? "topics stats" : "topics partitioned-stats";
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

bool has_overdue_rollover(const results::Evaluation& evaluation, std::string_view topic) {
  return std::ranges::any_of(evaluation.findings, [&](const model::Finding& finding) {
    return finding.cause == model::FindingCause::kRolloverOverdue && model::without_partition(finding.subject) == topic;
  });
}

bool has_unloaded_partition(const results::Evaluation& evaluation, std::string_view topic) {
  const auto is_unloaded = [&](std::string_view name) {
    return evaluation.find_topic(name)->totals.topics.loaded == 0;
  };
  return std::ranges::any_of(evaluation.partitions_of(topic), is_unloaded);
}

// True if closing the topic's open ledger frees space that is needed, or that no rollover is going to free.
bool is_reload_useful(const Situation& situation, std::string_view topic) {
  const std::optional<model::Retention> retention = model::effective_retention(situation.snapshot, topic).value;
  if (!retention || model::retains_acknowledged_data(*retention)) return false;
  if (has_overdue_rollover(situation.evaluation, topic)) return true;
  return is_short_of_space(assess_disk_headroom(situation));
}

bool is_terminated(const results::Evaluation& evaluation, std::string_view topic) {
  return std::ranges::any_of(evaluation.partitions_of(topic), [&](std::string_view name) {
    const std::shared_ptr<const model::TopicView> view = evaluation.find_view(name);
    return view && view->terminated;
  });
}

}  // namespace

bool is_reload_safe(const Situation& situation, std::string_view topic) {
  // Without enough writable bookies, an unloaded topic cannot be loaded again.
  for (const model::BookieView& bookie : situation.snapshot.bookies) {
    if (bookie.state() != model::BookieState::kWritable) return false;
  }
  return !may_be_unlisted(situation.evaluation, topic);
}

// Closes the topic's open ledger by reloading the topic. If that is unnecessary or unsafe, the remedy is to wait.
Remedy close_open_ledger(const Situation& situation, const Usage& row) {
  if (is_terminated(situation.evaluation, row.topic))
    return {
        fmt::format("Ask whether {} can be deleted, because a terminated topic keeps its last ledger.", row.object)};
  if (!is_reload_useful(situation, row.topic) || !is_reload_safe(situation, row.topic))
    return {fmt::format("Wait until the open ledger of {} rolls over, by default within four hours.", row.object)};
  const std::string command =
      fmt::format("pulsar-admin topics unload\n{0}\n&& pulsar-admin {1}\n{0}", formats::quote_for_shell(row.topic),
                  subcommand_that_loads(situation.evaluation, row.topic));
  return {
      fmt::format("Reload {} to close its open ledger; its clients reconnect, and its activity timestamps are reset.",
                  row.object),
      Command(command), Effect::kReleases};
}

Remedy trim_topic(const Situation& situation, const Usage& row) {
  const results::Evaluation& evaluation = situation.evaluation;
  if (writes_fail(evaluation))
    return {
        fmt::format("Wait for the broker to trim {}, which it cannot do until the bookies are writable.", row.object)};
  if (!has_unloaded_partition(evaluation, row.topic))
    return {fmt::format("Search the broker log if {} is not trimmed within five minutes.", row.object)};
  return {fmt::format("Load {}, because brokers do not trim unloaded topics.", row.object),
          pulsar_admin(subcommand_that_loads(evaluation, row.topic), row.topic), Effect::kReleases};
}

Remedy watch_backlog(const Situation& situation, const Usage& row) {
  results::Subscription slowest;
  situation.evaluation.for_each_subscription({.topic = row.topic}, [&](const results::Subscription& one) {
    if (one.backlog_entries > slowest.backlog_entries) slowest = one;
  });
  std::string object = row.object;
  if (slowest.backlog_entries > 0) object = fmt::format("'{}' on {}", slowest.cursor, object);
  return {fmt::format("Scan again later, to see whether the backlog of {} shrinks.", object)};
}

// Proposes no new value, and its command only reads the policy.
Remedy review_retention(const Situation& situation, const Usage& row) {
  const Retained& retained = row.retained.value();
  const std::string policy = policy_text(retained.policy);
  Remedy remedy{.command = show_policy(situation.snapshot, "get-retention", row.topic, retained.policy.source),
                .effect = Effect::kStopsGrowth};
  if (has_disk_warning(situation.evaluation)) {
    remedy.instruction = fmt::format("Ask the owner whether {} needs its retention ({}).", row.object, policy);
    remedy.loses = "A lower retention deletes messages for good, also from tiered storage.";
  } else {
    remedy.instruction =
        fmt::format("Check that the disks are sized for the retention of {} ({}).", row.object, policy);
  }
  if (retained.offloaded_bytes > 0) {
    remedy.reason = fmt::format("It keeps {} on the bookies and {} in tiered storage; offloading sooner loses nothing.",
                                format_bytes(row.size.topic_bytes), format_bytes(retained.offloaded_bytes));
  }
  return remedy;
}

Remedy repair_offloading(const Usage& row) {
  return {fmt::format("Repair the offloading of {}, whose last attempt failed; the broker log has the error.",
                      model::short_topic_name(row.topic)),
          {},
          Effect::kReleases};
}

Remedy check_offloaded_ledgers(const Situation& situation, const Usage& row) {
  const std::string_view load = subcommand_that_loads(situation.evaluation, row.topic);
  return {
      fmt::format("Load {} and scan again, to see whether its offloaded ledgers are still on the bookies.", row.object),
      pulsar_admin(load, row.topic), Effect::kInvestigates};
}

Remedy ask_about_unused_keys(const Usage& row) {
  return {fmt::format("Ask the owner of {} whether it has unused keys, because compaction keeps a message per key.",
                      row.object)};
}

Remedy check_unread_topic(const Situation& situation, const Usage& row) {
  return {fmt::format("Find out why the cursors or policies of {} could not be read.", row.object),
          situation.invocation.check()};
}

}  // namespace tidemark::advice
