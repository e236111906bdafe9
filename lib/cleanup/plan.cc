#include "cleanup/plan.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "cleanup/shell_text.h"
#include "cleanup/topic_trim.h"
#include "formats/json/json_writer.h"
#include "model/lookup.h"
#include "model/names.h"
#include "report/logical.h"
#include "report/summaries.h"
#include "retention/protection.h"

namespace tidemark::cleanup {
namespace {

using model::CursorVerdict;

bool is_dot_segment(std::string_view part) { return part == "." || part == ".."; }

// Returns why an abandoned or unused subscription must be skipped, or an empty string if it can be removed.
std::string skip_reason(const CursorVerdict& verdict, bool use_curl) {
  if (verdict.silence) return "silenced: " + verdict.silence->reason;
  if (!is_leftover(verdict.state)) return "no recent broker response confirms that the subscription is still inactive";
  if (verdict.stale || !verdict.mark_delete) return "the current mark-delete position is unknown";
  const auto name = model::parse_topic(verdict.topic);
  if (!is_valid_argument(verdict.topic) || !is_valid_argument(verdict.cursor))
    return "the topic or subscription name is empty, contains NUL or is not valid UTF-8";
  if (!use_curl && !is_safe_for_pulsar_admin(verdict.cursor))
    return "pulsar-admin would misinterpret this subscription name; use --via curl";
  if (!name || is_dot_segment(name->local)) return "the topic name cannot be used safely in a URL path";
  return {};
}

// Returns a skip reason if the subscription is still in use on any partition, otherwise an empty string.
std::string active_partition_reason(const report::LogicalSubscription& subscription) {
  for (const auto* other : subscription.partitions) {
    if (is_leftover(counted_state(*other))) continue;
    return "the state on partition " + other->topic.str() + " is " + std::string(model::name_of(other->state));
  }
  return {};
}

std::string owner_of(const CursorVerdict& verdict) {
  return verdict.owner ? std::string(*verdict.owner) : std::string();
}

// Sorts owners, groups and topics by their largest reclaimable size. Within a topic the slowest cursor comes first,
// because nothing is freed until it is removed.
void sort_worst_first(std::vector<const CursorVerdict*>& candidates) {
  using Key = std::pair<std::string, std::string>;
  std::map<std::string, std::int64_t> worst_of_owner;
  std::map<Key, std::int64_t> worst_of_group;
  const auto weight = [](const CursorVerdict& candidate) { return candidate.topic_reclaimable_bytes.value_or(0); };
  const auto key = [](const CursorVerdict& candidate) {
    return Key{owner_of(candidate), std::string(candidate.group)};
  };
  for (const auto* candidate : candidates) {
    auto& owner = worst_of_owner[owner_of(*candidate)];
    auto& group = worst_of_group[key(*candidate)];
    owner = std::max(owner, weight(*candidate));
    group = std::max(group, weight(*candidate));
  }
  using Rank = std::tuple<std::int64_t, std::string, std::int64_t, std::string, std::int64_t, std::string,
                          model::Position, std::string>;
  std::vector<std::pair<Rank, const CursorVerdict*>> ranked;
  for (const auto* candidate : candidates) {
    ranked.emplace_back(Rank{-worst_of_owner[owner_of(*candidate)], owner_of(*candidate),
                             -worst_of_group[key(*candidate)], std::string(candidate->group), -weight(*candidate),
                             candidate->topic.str(), *candidate->mark_delete, candidate->cursor.str()},
                        candidate);
  }
  std::sort(ranked.begin(), ranked.end());
  std::transform(ranked.begin(), ranked.end(), candidates.begin(),
                 [](const auto& candidate) { return candidate.second; });
}

PlannedRemoval removal_of(const CursorVerdict& verdict, const report::Summaries& summaries) {
  PlannedRemoval removal;
  removal.topic = verdict.topic.str();
  removal.subscription = verdict.cursor.str();
  removal.state = verdict.state;
  removal.mark_delete = *verdict.mark_delete;
  removal.pinned_bytes = verdict.pinned_bytes;
  if (const auto at = summaries.find({verdict.topic, verdict.cursor}); at != summaries.end())
    removal.reason = at->second;
  return removal;
}

// Computes the bytes that each removal frees, assuming that the removals run in plan order.
void fill_freed_bytes(Plan& plan, const model::Snapshot& snapshot) {
  std::map<std::string_view, std::vector<PlannedRemoval*>> by_topic;
  for (auto& section : plan.sections) {
    for (auto& removal : section.removals) by_topic[removal.topic].push_back(&removal);
  }
  for (const auto& [topic, removals] : by_topic) {
    std::vector<std::string_view> names;
    for (const auto* removal : removals) names.push_back(removal->subscription);
    const auto freed = freed_in_order(snapshot, topic, names);
    for (std::size_t i = 0; i < removals.size(); ++i) removals[i]->frees_bytes = freed[i];
  }
}

void add_namespaces(Plan& plan, const model::Snapshot& snapshot, const model::Evaluation& evaluation,
                    const std::set<std::string>& names) {
  std::map<std::string_view, Duration> longest;
  for (const auto& pause : evaluation.pauses) {
    auto& namespace_pause = longest[report::location_of(pause.topic).ns];
    namespace_pause = std::max(namespace_pause, pause.longest);
  }
  std::map<std::string_view, std::vector<SkippedSubscription>> kept;
  for (const auto& candidate : evaluation.cursors) {
    if (candidate.kind != model::CursorKind::kSubscription || !candidate.silence) continue;
    if (candidate.silence->reason == retention::kReplicatedReason) continue;  // replicated subscriptions never expire
    kept[report::location_of(candidate.topic).ns].push_back(
        {candidate.topic.str(), candidate.cursor.str(), candidate.silence->reason});
  }
  const retention::Protections protections(snapshot);
  for (const auto& name : names) {
    PlanNamespace ns{name, false, {}, snapshot.defaults.expiration_minutes, {}, protections.expiration_is_unsafe(name),
                     {}};
    if (const auto known = snapshot.namespaces.find(name); known != snapshot.namespaces.end()) {
      ns.policies_known = known->second.policies_known;
      ns.expiration_minutes = known->second.expiration_minutes;
    }
    if (const auto pause = longest.find(name); pause != longest.end()) ns.longest_pause = pause->second;
    if (const auto found = kept.find(name); found != kept.end()) ns.kept = std::move(found->second);
    plan.namespaces.push_back(std::move(ns));
  }
}

}  // namespace

Plan make_plan(const model::Snapshot& snapshot, const model::Evaluation& evaluation, bool use_curl,
               bool require_metadata) {
  Plan plan;
  plan.at_ms = evaluation.at_ms;
  plan.broker_at_ms = evaluation.at_ms + snapshot.clock_offset.count();
  plan.cluster = snapshot.cluster;
  plan.pulsar_cluster = snapshot.defaults.cluster;
  for (const auto& broker : snapshot.brokers) plan.brokers.push_back(broker.name);

  std::vector<const CursorVerdict*> candidates;
  std::set<std::string> namespaces;
  for (const auto& subscription : report::logical_subscriptions(evaluation)) {
    const auto partition_reason = active_partition_reason(subscription);
    for (const auto* candidate : subscription.partitions) {
      if (candidate->kind != model::CursorKind::kSubscription || !is_leftover(counted_state(*candidate))) continue;
      if (!candidate->silence) namespaces.emplace(subscription.location.ns);
      auto reason = skip_reason(*candidate, use_curl);
      if (reason.empty()) reason = partition_reason;
      const auto* topic = model::find_topic(snapshot, candidate->topic);
      if (reason.empty() && require_metadata && (topic == nullptr || topic->info_at_ms == 0))
        reason = "the topic's internal-info could not be read, so it may be a shadow topic";
      if (reason.empty()) {
        candidates.push_back(candidate);
      } else {
        plan.skipped.push_back({candidate->topic.str(), candidate->cursor.str(), std::move(reason)});
      }
    }
  }
  sort_worst_first(candidates);
  const auto summaries = report::state_summaries(evaluation);
  for (const auto* candidate : candidates) {
    const bool same_section = !plan.sections.empty() && plan.sections.back().owner == owner_of(*candidate) &&
                              plan.sections.back().group == std::string_view(candidate->group);
    if (!same_section) plan.sections.push_back({owner_of(*candidate), std::string(candidate->group), {}});
    plan.sections.back().removals.push_back(removal_of(*candidate, summaries));
  }
  fill_freed_bytes(plan, snapshot);
  for (const auto& section : plan.sections) {
    for (const auto& removal : section.removals) {
      ++plan.removals;
      plan.frees_bytes += removal.frees_bytes.value_or(0);
      plan.all_sizes_known = plan.all_sizes_known && removal.frees_bytes.has_value();
    }
  }
  add_namespaces(plan, snapshot, evaluation, namespaces);
  for (const auto& finding : evaluation.findings) {
    if (finding.rule == "stale_topic_metadata") plan.stale.push_back(finding.subject + ": " + finding.summary);
  }
  return plan;
}

std::string plan_json(const Plan& plan) {
  formats::JsonWriter json;
  json.begin_object();
  json.key("remove");
  json.begin_array();
  for (const auto& section : plan.sections) {
    for (const auto& removal : section.removals) {
      json.begin_object();
      json.member("topic", removal.topic);
      json.member("subscription", removal.subscription);
      json.member("state", model::name_of(removal.state));
      json.member("owner", section.owner.empty() ? std::nullopt : std::optional(section.owner));
      json.member("group", section.group);
      json.member("mark_delete", model::to_string(removal.mark_delete));
      json.member("pinned_bytes", removal.pinned_bytes);
      json.member("frees_bytes", removal.frees_bytes);
      json.member("reason", removal.reason);
      json.end_object();
    }
  }
  json.end_array();
  json.key("skipped");
  json.begin_array();
  for (const auto& skipped : plan.skipped) {
    json.begin_object();
    json.member("topic", skipped.topic);
    json.member("subscription", skipped.subscription);
    json.member("reason", skipped.reason);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return json.take();
}

}  // namespace tidemark::cleanup
