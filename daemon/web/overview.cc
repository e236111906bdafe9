// GET /api/v1/overview
#include <algorithm>
#include <array>
#include <map>
#include <vector>

#include "daemon/web/disks.h"
#include "daemon/web/endpoints.h"
#include "daemon/web/json_values.h"
#include "daemon/web/subscriptions.h"
#include "report/logical.h"

namespace tidemark::daemon::web {
namespace {

constexpr std::size_t kMaxFilterValues = 1000;

using StateCounts = std::array<std::int64_t, model::kStates.size()>;

struct NamespaceRow {
  std::string_view name;
  model::PinnedTotals pinned;
  StateCounts subscriptions{};
};

// Adds the totals of the packed rows, which the evaluation has, to those of the expanded rows.
std::vector<NamespaceRow> namespace_rows(const model::Evaluation& evaluation) {
  std::vector<NamespaceRow> rows;
  rows.reserve(evaluation.totals.size());
  for (const auto& [name, totals] : evaluation.totals) {
    rows.push_back({name, totals.packed_pinned, {}});
    std::ranges::transform(totals.packed_states, rows.back().subscriptions.begin(), &model::StateCount::subscriptions);
  }
  const auto row_of = [&](const model::CursorVerdict& cursor) -> NamespaceRow& {
    return *std::ranges::lower_bound(rows, report::location_of(cursor.topic).ns, {}, &NamespaceRow::name);
  };
  SubscriptionFilter expanded;
  expanded.skip_packed_rows = true;
  const auto count = [&](const Subscription& subscription) {
    if (subscription.worst.kind == model::CursorKind::kSubscription)
      ++row_of(subscription.worst).subscriptions.at(static_cast<std::size_t>(subscription.state()));
  };
  for_each_subscription(evaluation, expanded, count, [&](Cursors cursors) {
    if (!cursors.empty()) row_of(cursors.front()).pinned += model::PinnedTotals::of_topic(cursors);
  });
  return rows;
}

void write_state_counts(JsonWriter& json, const StateCounts& counts) {
  write_object(json, "subscriptions", [&] {
    for (std::size_t i = 0; i < counts.size(); ++i) {
      if (counts.at(i) > 0) json.member(model::kStates.at(i).name, counts.at(i));
    }
  });
}

void write_namespaces(JsonWriter& json, std::vector<NamespaceRow> rows) {
  NamespaceRow all;
  for (const auto& row : rows) {
    all.pinned += row.pinned;
    std::ranges::transform(all.subscriptions, row.subscriptions, all.subscriptions.begin(), std::plus{});
  }
  json.member("pinned_bytes", all.pinned.pinned_bytes);
  json.member("pinned_complete", all.pinned.pinned_complete);
  json.member("reclaimable_bytes", all.pinned.reclaimable_bytes);
  json.member("reclaimable_offloaded_bytes", all.pinned.offloaded.reclaimable);
  write_state_counts(json, all.subscriptions);
  std::ranges::sort(rows, {}, [](const NamespaceRow& row) {
    return std::tuple(-row.pinned.reclaimable_bytes.value_or(0), -row.pinned.pinned_bytes.value_or(0), row.name);
  });
  rows.resize(std::min(rows.size(), kMaxFilterValues));
  write_objects(json, "namespaces", rows, [&](const NamespaceRow& row) {
    json.member("name", row.name);
    json.member("pinned_bytes", row.pinned.pinned_bytes);
    json.member("reclaimable_bytes", row.pinned.reclaimable_bytes);
    write_state_counts(json, row.subscriptions);
  });
}

void write_owners(JsonWriter& json, const model::Evaluation& evaluation) {
  std::map<std::string, StateCounts> owners;
  for_each_subscription(evaluation, SubscriptionFilter::with_findings(), [&](const Subscription& subscription) {
    const auto& owner = subscription.worst.owner;
    if (owner && (owners.size() < kMaxFilterValues || owners.contains(*owner)))
      ++owners[*owner].at(static_cast<std::size_t>(subscription.state()));
  });
  write_objects(json, "owners", owners, [&](const auto& owner) {
    json.member("name", owner.first);
    write_state_counts(json, owner.second);
  });
}

void write_storage(JsonWriter& json, const model::Evaluation& evaluation) {
  constexpr std::array<std::string_view, model::kStorageCategories> kCauses{"acknowledged", "pinned", "idle", "lagging",
                                                                            "replication"};
  model::TopicTotals all;
  for (const auto& [name, totals] : evaluation.totals) all += totals.topics;
  write_object(json, "storage_by_cause", [&] {
    for (std::size_t i = 0; i < kCauses.size(); ++i) json.member(kCauses.at(i), all.stored.at(i));
  });
}

void write_finding_counts(JsonWriter& json, const model::Evaluation& evaluation) {
  using model::Severity;
  std::map<Severity, std::int64_t> by_severity{{Severity::kInfo, 0}, {Severity::kWarning, 0}, {Severity::kCritical, 0}};
  std::map<std::pair<Severity, std::string_view>, std::int64_t, std::greater<>> by_rule;
  for (const auto& finding : evaluation.findings) ++by_rule[{finding.severity, finding.rule}];
  for (const auto& [key, count] : evaluation.omitted.by_rule) by_rule[{key.second, key.first}] += count;
  write_objects(json, "findings_by_rule", by_rule, [&](const auto& entry) {
    json.member("rule", entry.first.second);
    json.member("severity", model::name_of(entry.first.first));
    json.member("count", entry.second);
    by_severity[entry.first.first] += entry.second;
  });
  write_object(json, "findings_by_severity", [&] {
    for (const auto& [severity, count] : by_severity) json.member(model::name_of(severity), count);
  });
}

}  // namespace

http::ServerResponse get_overview(const PollResult& poll, Query& query) {
  if (const auto error = query.error()) return error_response(400, *error);
  const auto& evaluation = *poll.evaluation;
  JsonWriter json;
  json.begin_object();
  json.member("at_ms", evaluation.at_ms);
  write_namespaces(json, namespace_rows(evaluation));
  write_owners(json, evaluation);
  write_storage(json, evaluation);
  write_finding_counts(json, evaluation);
  write_disk_trends(json, poll);
  json.end_object();
  return json_response(json.take());
}

}  // namespace tidemark::daemon::web
