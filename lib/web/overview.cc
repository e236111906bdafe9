// GET /api/v1/overview
#include <algorithm>
#include <map>
#include <vector>

#include "detector/bookie/disks.h"
#include "report/json.h"
#include "web/endpoints.h"
#include "web/finding_groups.h"
#include "web/json_values.h"

namespace tidemark::web {
namespace {

// Maximum number of entries in each of the web UI's filter lists: namespaces and owning teams.
constexpr std::size_t kMaxFilterValues = 1000;

using results::StateCounts;

void write_state_counts(JsonWriter& json, const StateCounts& counts) {
  json.object("subscriptions", [&] {
    for (const auto& state : model::kStates) {
      if (counts[state.state] > 0) json.member(state.name, counts[state.state]);
    }
  });
}

void write_totals(JsonWriter& json, const results::Totals& totals) {
  json.member("pinned_bytes", totals.pinned.pinned_bytes);
  json.member("reclaimable_bytes", totals.pinned.reclaimable_bytes);
  write_state_counts(json, totals.subscriptions.by_state);
}

void write_namespaces(JsonWriter& json, const results::Evaluation& evaluation) {
  std::vector<const std::pair<const std::string, results::Totals>*> rows;
  for (const auto& ns : evaluation.namespaces()) rows.push_back(&ns);
  std::ranges::stable_sort(rows, std::greater{}, [](const auto* ns) {
    return std::pair(ns->second.pinned.reclaimable_bytes.value_or(0), ns->second.pinned.pinned_bytes.value_or(0));
  });
  rows.resize(std::min(rows.size(), kMaxFilterValues));
  json.objects("namespaces", rows, [&](const auto* ns) {
    json.member("name", ns->first);
    write_totals(json, ns->second);
  });
}

void write_owners(JsonWriter& json, const results::Evaluation& evaluation) {
  std::map<std::string, StateCounts> owners;
  evaluation.for_each_subscription({.has_owner = true}, [&](const results::Subscription& subscription) {
    const std::string& owner = *subscription.owner;
    if (owners.size() < kMaxFilterValues || owners.contains(owner)) ++owners[owner][last_known_state(subscription)];
  });
  json.objects("owners", owners, [&](const auto& owner) {
    json.member("name", owner.first);
    write_state_counts(json, owner.second);
  });
}

void write_finding_counts(JsonWriter& json, const results::Evaluation& evaluation) {
  using model::Severity;
  std::map<Severity, std::int64_t> by_severity{{Severity::kInfo, 0}, {Severity::kWarning, 0}, {Severity::kCritical, 0}};
  std::map<std::pair<Severity, std::string_view>, std::int64_t, std::greater<>> by_rule;
  for (const auto& group : finding_groups(evaluation, [](const auto&) { return true; }))
    ++by_rule[{group.largest->severity, group.largest->rule_name()}];
  json.objects("findings_by_rule", by_rule, [&](const auto& entry) {
    json.member("rule", entry.first.second);
    json.member("severity", model::name_of(entry.first.first));
    json.member("count", entry.second);
    by_severity[entry.first.first] += entry.second;
  });
  json.object("findings_by_severity", [&] {
    for (const auto& [severity, count] : by_severity) json.member(model::name_of(severity), count);
  });
}

// Writes the usage and growth of the most urgent ledger disk after the first essential action that promises a usage.
// Writes null if no action promises one.
void write_disk_usage_after_action(JsonWriter& json, const std::vector<advice::Action>& actions) {
  const auto step = std::ranges::find_if(actions, [](const advice::Action& action) {
    return action.is_essential && action.disk_after && !detector::is_index_disk(*action.disk_after);
  });
  if (step == actions.end()) return json.member("disk_after_step", nullptr);
  const results::DiskForecast& disk = *step->disk_after;
  json.object("disk_after_step", [&] {
    json.member("step", static_cast<std::int64_t>(step - actions.begin() + 1));
    json.member("bookie", disk.bookie);
    json.member("directory", disk.dir);
    json.member("usage_ratio", disk.usage);
    json.member("ratio_per_day", disk.per_day);
    json.member("conditional", is_about_recent_backlogs(disk.assumption));
  });
}

void write_usage(JsonWriter& json, const advice::DiskUsage& usage) {
  json.object("usage", [&] {
    json.member("covers_disks", usage.covers_disks);
    json.objects("bars", main_usage_bars(usage), [&](const advice::UsageBar& bar) {
      const model::CategoryDescriptor category = descriptor_of(bar.category);
      json.member("label", category.label);
      json.member("description", category.description);
      json.member("needs_attention", category.needs_attention);
      json.member("ratio", static_cast<double>(bar.disk_bytes) / static_cast<double>(usage.total_disk_bytes));
    });
  });
}

void write_warnings(JsonWriter& json, const std::vector<advice::Warning>& warnings) {
  json.objects("warnings", warnings, [&](const advice::Warning& warning) {
    json.member("rule", warning.largest->rule_name());
    json.member("severity", model::name_of(warning.largest->severity));
    json.member("subject", warning.subject());
    json.member("summary", warning.largest->summary);
  });
}

}  // namespace

http::ServerResponse get_overview(const monitor::PollResult& poll, Query& query) {
  if (const auto error = query.error()) return error_response(400, *error);
  const auto& evaluation = *poll.evaluation;
  const advice::Advice result = advise(make_advice_input(poll));
  return json_response(formats::json_object([&](JsonWriter& json) {
    json.member("at_ms", evaluation.at_ms);
    json.values("answer", result.headline);
    write_usage(json, result.usage);
    write_warnings(json, result.warnings);
    report::write_actions(json, result.actions);
    write_totals(json, evaluation.totals());
    json.member("plan_command", poll.details->invocation.plan_without_output_file().text());
    json.member("pinned_complete", evaluation.totals().pinned.pinned_complete);
    json.member("reclaimable_offloaded_bytes", evaluation.totals().pinned.offloaded.reclaimable);
    write_namespaces(json, evaluation);
    write_owners(json, evaluation);
    write_removals(json, evaluation);
    report::write_storage(json, evaluation);
    write_finding_counts(json, evaluation);
    write_disk_trends(json, poll);
    write_disk_usage_after_action(json, result.actions);
  }));
}

}  // namespace tidemark::web
