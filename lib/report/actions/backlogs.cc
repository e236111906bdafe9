// The actions for subscriptions and internal cursors.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "base/units.h"
#include "detect/naming/name_glob.h"
#include "model/consumer_identity.h"
#include "report/actions/sources.h"
#include "report/disk_space.h"
#include "report/overview.h"
#include "report/text/display_text.h"
#include "results/trim_order.h"

namespace tidemark::report {
namespace {

// Such as "'audit' on shop/orders/created" or "'cache-*' in shop/catalog".
std::string object_of(const results::Group& group) {
  if (group.topics > 1) return fmt::format("'{}' in {}", group.name(), model::namespace_of(group.worst.topic));
  return fmt::format("'{}' on {}", group.name(), short_topic_name(results::topic_of(group.worst)));
}

ActionSize size_of(const results::Evaluation& evaluation, const results::Group& group) {
  // Brokers both offload and delete the oldest ledgers first.
  const auto offloaded = std::max(group.pinned.offloaded.pinned, offloaded_of(group.worst).pinned);
  const auto on_disk = [&](std::int64_t bytes) { return disk_bytes(evaluation, group.worst.topic, bytes - offloaded); };
  ActionSize size{on_disk(group.pinned.pinned_bytes.value_or(group.worst.max_pinned_bytes.value_or(0)))};
  // If another action must follow, the backlog's own size says more than the little that this one frees.
  const bool needs_another_action = group.worst.kept_by_retention || (group.worst.tie && group.members.total() == 1);
  const auto frees = group.topics == 0 ? group.worst.reclaimable_bytes.get() : group.frees_bytes;
  if (frees && !needs_another_action) size.frees_bytes = on_disk(*frees);
  return size;
}

// Returns the options of `tidemark plan` that select the group.
std::string selection_of(const results::Group& group) {
  const auto& worst = group.worst;
  if (group.members.total() > 1) {
    return fmt::format("--namespace {}\n--subscription {}", shell_word(model::namespace_of(worst.topic)),
                       shell_word(detect::glob_of_group(worst.group)));
  }
  return fmt::format("--topic {}\n--subscription {}", shell_word(results::topic_of(worst)),
                     shell_word(detect::glob_of_name(worst.cursor)));
}

struct Choice {
  const Step& step;
  bool advances_cursor = false;  // false for an inspection, whose effect is unknown
  std::string detail = {};
};

bool holds_quota(const results::Evaluation& evaluation, const results::Subscription& cursor) {
  return std::ranges::any_of(evaluation.findings, [&](const model::Finding& finding) {
    return is_reached_quota(finding) && is_about(finding, cursor);
  });
}

// Chooses the step for a cursor that must not be removed.
Choice repair_of(const Situation& situation, const results::Subscription& cursor) {
  const auto& snapshot = situation.snapshot;
  using model::CursorKind;
  using model::State;
  static const std::map<CursorKind, Choice> kByKind{{CursorKind::kReplicator, {steps::kRestoreReplication}},
                                                    {CursorKind::kCompaction, {steps::kInspectTopicCompaction}},
                                                    {CursorKind::kDedup, {steps::kSnapshotDeduplication, true}}};
  static const std::map<State, Choice> kByState{{State::kAckHole, {steps::kFindHolder, true}},
                                                {State::kUnackedBlocked, {steps::kFindHolder, true}},
                                                {State::kStalled, {steps::kInspectStalled}},
                                                {State::kDelayed, {steps::kAwaitDelayed}},
                                                {State::kUnknown, {steps::kInspectUnverified}}};
  if (is_unverified(cursor)) return {steps::kInspectUnverified};
  if (is_kept(cursor)) return {steps::kInspectKept};
  if (cursor.symptom == model::Symptom::kTopicUnloaded) return {steps::kLoadTopic};
  if (kByKind.contains(cursor.kind)) return kByKind.at(cursor.kind);
  if (is_held(cursor) || (cursor.holder && holds_quota(situation.evaluation, cursor)))
    return {steps::kRestartHolder, true, holder_text(*cursor.holder)};
  if (cursor.symptom == model::Symptom::kOpenTransaction) return {steps::kEndTransaction, true};
  const auto down = std::ranges::find_if(snapshot.bookies, &model::BookieView::down);
  if (cursor.symptom == model::Symptom::kBookiesDown && down != snapshot.bookies.end())
    return {steps::kStartBookie, false, down->name};
  if (is_consumerless(cursor.state)) return {steps::kSubscribeEverywhere};
  return kByState.contains(cursor.state) ? kByState.at(cursor.state) : Choice{steps::kInspectBacklog};
}

// The plan skips a subscription that has only its last known state.
bool is_in_default_plan(const results::Subscription& one) { return is_plannable(one) && is_consumerless(one.state); }

// Groups can pin the same ledgers, so the size of the default plan is not the sum of theirs.
ActionSize default_plan_size(const results::Evaluation& evaluation) {
  ActionSize size;
  evaluation.subscriptions_by_topic(results::with_findings(), [&](std::span<const results::Subscription> of_topic) {
    std::set<std::string_view> names;
    for (const auto& one : of_topic | std::views::filter(is_in_default_plan)) names.insert(one.cursor);
    const auto is_listed = [&](const auto& cursor) { return names.contains(cursor.cursor); };
    for (const auto name : evaluation.partitions_of(of_topic.front().topic)) {
      const auto partition = evaluation.find_topic(name);
      auto listed = partition->cursors | std::views::filter(is_listed);
      const auto slowest = std::ranges::max_element(listed, {}, model::known_pinned_bytes);
      if (slowest == listed.end()) continue;
      const auto on_disk = [&](std::int64_t bytes) {
        return disk_bytes(partition->totals.topics, bytes - offloaded_of(*slowest).pinned);
      };
      size.held_bytes += on_disk(known_pinned_bytes(*slowest));
      if (const auto freed = results::TrimOrder(*partition).freed_by(is_listed); freed && !slowest->kept_by_retention)
        size.frees_bytes = results::plus(size.frees_bytes, on_disk(*freed));
    }
  });
  return size;
}

// After a broker crash, the subscriptions of an unloaded topic have no finding, and only an upper bound on their size.
void add_largest_unknown(const Situation& situation, std::vector<Action>& out) {
  results::Subscription largest;
  const auto unknown = model::StateSet::where([](model::State state) { return state == model::State::kUnknown; });
  situation.evaluation.for_each_subscription({.states = unknown}, [&](const results::Subscription& one) {
    if (one.max_pinned_bytes > largest.max_pinned_bytes && !must_not_expire(one) && !is_unverified(one)) largest = one;
  });
  if (largest.max_pinned_bytes > 0)
    out.push_back(action_for(situation, results::group_of_one(largest, situation.evaluation.at_ms)));
}

// Returns a sentence on the other cursors that must advance before producers can write again, or an empty string.
std::string others_over_quota(const results::Evaluation& evaluation, const model::Finding& quota,
                              const results::Subscription& holder) {
  const auto max_bytes = quota.evidence.get<std::int64_t>("limit_bytes").value_or(INT64_MAX);
  const auto max_seconds = quota.evidence.get<std::int64_t>("limit_seconds").value_or(INT64_MAX);
  const auto topic = evaluation.find_topic(quota.topic.value());
  const auto group = results::group_of(holder);
  std::vector<std::string_view> names;
  for (const auto& cursor : topic->cursors) {
    const bool is_named = group.empty() ? cursor.cursor == holder.cursor : results::group_of(cursor) == group;
    const bool is_over =
        known_pinned_bytes(cursor) >= max_bytes || cursor.backlog_age_ms.value_or(0) / 1000 >= max_seconds;
    if (is_over && !is_named) names.emplace_back(cursor.cursor);
  }
  if (names.empty()) return {};
  return fmt::format(" Producers stay blocked until '{}'{} catches up too, or you raise the quota.", names.front(),
                     names.size() > 1 ? fmt::format(" (and {} more)", names.size() - 1) : "");
}

// The cursor that holds a quota may have no finding of its own yet.
void add_quota_holders(const Situation& situation, std::vector<Action>& out) {
  const auto& evaluation = situation.evaluation;
  // Findings that block producers must not be displaced by the many partitions of one evicting topic.
  std::map<std::pair<bool, std::string_view>, const model::Finding*, std::greater<>> by_topic;
  for (const auto& finding : evaluation.findings | std::views::filter(is_reached_quota))
    by_topic.try_emplace({finding.rule != "quota_eviction", model::without_partition(finding.topic.value())}, &finding);
  for (const auto& [key, finding] : by_topic | std::views::take(kMaxActions)) {
    const auto [blocks, topic] = key;
    const auto holder = evaluation.find_subscription(topic, finding->cursor.value_or(""));
    if (!holder) continue;
    // The other members of a name group would go on holding the quota.
    auto groups = results::ranked_groups(evaluation, {{.topic = std::string(results::topic_of(*holder))}});
    std::erase_if(groups, [&](const auto& group) { return group.worst.group != results::group_of(*holder); });
    groups.push_back(results::group_of_one(*holder, evaluation.at_ms));
    auto action = action_for(situation, groups.front());
    action.summary.insert(0, blocks ? "A backlog quota blocks producers. " : "A backlog quota drops unread messages. ");
    if (blocks) action.summary += others_over_quota(evaluation, *finding, *holder);
    action.blocks_writes = blocks && !evaluation.outage;  // An outage must be repaired first.
    std::erase_if(out, [&](const Action& other) { return other.object == action.object; });
    out.push_back(std::move(action));
  }
}

}  // namespace

Action action_for(const Situation& situation, const results::Group& group) {
  const auto& worst = group.worst;
  auto size = size_of(situation.evaluation, group);
  const bool can_plan = group.listed + group.unlisted_idle > 0 && is_consumerless(worst.state);
  if (can_plan) {
    return make_action(group.listed > 0 ? steps::kRemoveGroup : steps::kStartOrRemove,
                       {.object = object_of(group), .options = selection_of(group)}, size, situation.invocation);
  }
  const auto choice = repair_of(situation, worst);
  auto subject = topic_subject(situation.evaluation, results::topic_of(worst));
  subject.object = object_of(group);
  subject.detail = choice.detail;
  if (!choice.advances_cursor) size.frees_bytes.reset();
  return make_action(choice.step, subject, size, situation.invocation);
}

void add_backlog_actions(const Situation& situation, std::vector<Action>& out) {
  auto groups = largest_first(situation.evaluation);
  // A silence is the operator's decision to keep a backlog. Only a lack of space is a reason to raise it again.
  const bool has_room = disks_have_room(situation.evaluation);
  const auto is_silenced = [](const auto& group) { return std::cmp_equal(group.silenced, group.members.total()); };
  if (has_room) std::erase_if(groups, is_silenced);
  const auto unlisted = std::ranges::stable_partition(groups, is_in_default_plan, &results::Group::worst);
  if (const auto listed = groups.size() - unlisted.size()) {
    auto object = object_of(groups.front());
    if (listed > 1) object += " and " + counted(listed - 1, "more group");
    // A scan cannot know that a group was declined in an earlier cleanup.
    const auto* hint = has_room ? " (set the property tidemark.keep on any subscription that must stay)" : "";
    out.push_back(make_action(steps::kRemoveListed, {object, hint}, default_plan_size(situation.evaluation),
                              situation.invocation));
  }
  for (const auto& group : unlisted | std::views::take(kMaxActions)) out.push_back(action_for(situation, group));
  add_largest_unknown(situation, out);
  add_quota_holders(situation, out);
}

}  // namespace tidemark::report
