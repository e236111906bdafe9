#include "report/overview.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "report/overview_text.h"
#include "report/summaries.h"

namespace tidemark::report {
namespace {

using model::State;
using Subscriptions = std::vector<const LogicalSubscription*>;

bool is_groupable(const LogicalSubscription& subscription) {
  return subscription.worst->kind == model::CursorKind::kSubscription && is_consumerless(subscription.state) &&
         !subscription.worst->group.empty();
}

GroupRow row_of(Subscriptions members, const Sums& sums, TimeMs now) {
  const auto& first = *members.front();
  GroupRow row;
  row.ns = first.location.ns;
  row.group = first.worst->group;
  row.origin = first.worst->origin;
  row.state = first.state;
  row.members = members.size();
  std::set<std::string_view> topics;
  if (first.worst->owner) row.owner = *first.worst->owner;
  std::ranges::stable_sort(members, [](const auto* a, const auto* b) { return a->pinned_bytes > b->pinned_bytes; });
  for (const auto* member : members) {
    ++row.counts[member->state];
    if (topics.insert(member->location.parent).second) row.topics.push_back(member->location.parent);
    if (member->worst->owner != first.worst->owner) row.owner.reset();
    row.silenced += member->worst->silence ? 1U : 0U;
    row.protected_members += member->worst->protection != model::Protection::kNone ? 1U : 0U;
    row.severity = std::max(row.severity, member->worst->severity);
    row.bounded = row.bounded || member->worst->evidence_kind == model::EvidenceKind::kBounded;
    row.estimated = row.estimated || member->worst->confirmed_since_ms;
    if (is_worse(member->state, row.state)) row.state = member->state;
    const auto age = age_of(*member->worst, now);
    if (!age) continue;
    row.min_age = std::min(row.min_age.value_or(*age), *age);
    row.max_age = std::max(row.max_age.value_or(*age), *age);
  }
  if (const auto sum = sums.groups.find({row.ns, row.group}); sum != sums.groups.end()) {
    row.pinned_bytes = sum->second.pinned_bytes;
    row.reclaimable_bytes = sum->second.reclaimable_bytes;
    row.offloaded = sum->second.offloaded;
  }
  return row;
}

// Adds a row for each subscription group, and one for each remaining subscription that has a finding.
void add_rows(Overview& overview, const std::vector<LogicalSubscription>& all, const Sums& sums, TimeMs now) {
  std::map<GroupKey, Subscriptions> groups;
  for (const auto& subscription : all) {
    if (is_groupable(subscription))
      groups[{subscription.location.ns, subscription.worst->group}].push_back(&subscription);
  }
  for (const auto& [key, members] : groups) {
    if (members.size() > 1) overview.groups.push_back(row_of(members, sums, now));
  }
  for (const auto& subscription : all) {
    if (!model::descriptor_of(subscription.state).is_finding) continue;
    const bool grouped =
        is_groupable(subscription) && groups[{subscription.location.ns, subscription.worst->group}].size() > 1;
    if (!grouped) overview.rows.push_back({subscription, {}});
  }
}

void sort_worst_first(Overview& overview) {
  std::ranges::stable_sort(overview.groups, [](const GroupRow& a, const GroupRow& b) {
    return std::tie(a.reclaimable_bytes, a.pinned_bytes, a.members) >
           std::tie(b.reclaimable_bytes, b.pinned_bytes, b.members);
  });
  std::ranges::stable_sort(overview.rows, [](const SubscriptionRow& left, const SubscriptionRow& right) {
    const auto& a = left.subscription;
    const auto& b = right.subscription;
    if (is_muted(*a.worst) != is_muted(*b.worst)) return !is_muted(*a.worst);
    if (a.state != b.state) return is_worse(a.state, b.state);
    return std::tie(a.topic_reclaimable_bytes, a.pinned_bytes) > std::tie(b.topic_reclaimable_bytes, b.pinned_bytes);
  });
}

void count_states(Overview& overview, const std::vector<LogicalSubscription>& all,
                  const model::Evaluation& evaluation) {
  std::map<State, std::size_t> counts;
  for (const auto& [ns, totals] : evaluation.totals) {
    for (std::size_t state = 0; state < totals.packed_states.size(); ++state) {
      const auto count = static_cast<std::size_t>(totals.packed_states.at(state).subscriptions);
      if (count != 0) counts[static_cast<State>(state)] += count;
      overview.subscriptions += count;
    }
  }
  for (const auto& subscription : all) {
    if (subscription.worst->kind != model::CursorKind::kSubscription) {
      if (model::descriptor_of(subscription.state).is_finding) ++overview.internal[subscription.state];
      continue;
    }
    ++counts[subscription.state];
    ++overview.subscriptions;
  }
  overview.counts.assign(counts.begin(), counts.end());
  std::ranges::sort(overview.counts, [](const auto& a, const auto& b) { return is_worse(a.first, b.first); });
}

}  // namespace

Overview overview_of(const model::Evaluation& evaluation) {
  const auto all = logical_subscriptions(evaluation);
  const auto sums = sum_up(evaluation);
  Overview overview;
  overview.pinned_bytes = sums.pinned_bytes;
  overview.reclaimable_bytes = sums.reclaimable_bytes;
  overview.offloaded = sums.offloaded;
  overview.pinned_complete = sums.pinned_complete;
  overview.unsized_topics = sums.unsized_topics;
  count_states(overview, all, evaluation);
  add_rows(overview, all, sums, evaluation.at_ms);
  sort_worst_first(overview);
  for (const auto& finding : evaluation.findings) {
    if (!is_state(finding.rule)) overview.findings.push_back(&finding);
  }
  const auto summaries = state_summaries(evaluation);
  for (auto& row : overview.rows) {
    const auto& worst = *row.subscription.worst;
    const auto summary = summaries.find({worst.topic, worst.cursor});
    row.reason = reason_text(row.subscription, summary == summaries.end() ? std::string_view{} : summary->second);
  }
  return overview;
}

}  // namespace tidemark::report
