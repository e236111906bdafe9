#include "advice/topic_steps.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/formats/text/display_text.h"
#include "base/formats/text/escape.h"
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
    return finding.cause == "not_listed" && finding.ns == model::namespace_of(topic);
  };
  return std::ranges::any_of(evaluation.partitions_of(topic), was_never_listed) ||
         std::ranges::any_of(evaluation.findings, reports_unlisted);
}

// Returns a pulsar-admin subcommand that loads the topic, because brokers delete ledgers only from loaded topics.
std::string_view subcommand_that_loads(const results::Evaluation& evaluation, std::string_view topic) {
  if (model::is_scalable(topic)) return "scalable-topics stats";
  return evaluation.find_topic(topic) ? "topics stats" : "topics partitioned-stats";
}

}  // namespace

bool has_finding(const results::Evaluation& evaluation, std::string_view topic, std::string_view cause) {
  return std::ranges::any_of(evaluation.findings, [&](const model::Finding& finding) {
    return finding.cause == cause && model::without_partition(finding.subject) == topic;
  });
}

Action open_ledger_step(const Situation& situation, const std::string& topic) {
  const auto& evaluation = situation.evaluation;
  const auto object = model::short_topic_name(topic);
  model::TopicView view;
  view.name = topic;
  view.ns = model::namespace_of(topic);
  const auto retention = model::effective_retention(situation.snapshot, view).value;
  const bool frees_space = retention && !detector::retains_acknowledged_data(*retention);
  const bool is_needed =
      is_short_of_space(assess_disk_headroom(situation)) || has_finding(evaluation, topic, "rollover_overdue");
  // Without enough writable bookies, an unloaded topic cannot be loaded again.
  const bool can_reload = std::ranges::all_of(
      situation.snapshot.bookies, [](const auto& bookie) { return bookie.state() == model::BookieState::kWritable; });
  if (!frees_space || !is_needed || !can_reload || may_be_unlisted(evaluation, topic)) {
    return {Step::kAwaitRollover, object,
            fmt::format("Wait until the open ledger of {} rolls over, by default within four hours.", object)};
  }
  return {
      Step::kCloseLedger, object,
      fmt::format("Reload {} to close its open ledger. Its clients reconnect, and its activity timestamps are reset.",
                  object),
      Command(fmt::format("pulsar-admin topics unload\n{0}\n&& pulsar-admin {1}\n{0}", formats::quote_for_shell(topic),
                          subcommand_that_loads(evaluation, topic)))};
}

Action trim_step(const Situation& situation, const std::string& topic) {
  const auto object = model::short_topic_name(topic);
  return {Step::kTrim, object,
          fmt::format("Load {} with this command. The broker then trims it within two minutes.", object),
          pulsar_admin(subcommand_that_loads(situation.evaluation, topic), topic)};
}

Action active_backlog_step(const Situation& situation, const std::string& topic) {
  results::Subscription slowest;
  situation.evaluation.for_each_subscription({.topic = topic}, [&](const results::Subscription& one) {
    if (one.backlog_entries > slowest.backlog_entries) slowest = one;
  });
  auto object = model::short_topic_name(topic);
  if (slowest.backlog_entries > 0) object = fmt::format("'{}' on {}", slowest.cursor, object);
  return {Step::kWatchBacklog, object,
          fmt::format("Scan again later, to see whether the backlog of {} shrinks. It has {} and no finding so far.",
                      object, counted(slowest.backlog_entries.value_or(0), "entry", "entries"))};
}

}  // namespace tidemark::advice
