#include "plan/plan_notices.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "detector/cursor/notice.h"
#include "model/finding.h"
#include "model/names.h"
#include "model/namespace_view.h"
#include "model/notices.h"
#include "model/results/evaluation.h"
#include "model/results/subscription.h"
#include "model/selection.h"
#include "model/snapshot.h"
#include "plan/plan.h"

namespace tidemark::plan {
namespace {

// True if the scan may have left out some topics of a selected namespace.
bool selects_single_topics(const model::Selection& selection) {
  return !selection.topics.empty() || std::ranges::any_of(std::views::keys(selection.members), model::is_topic_place);
}

bool selects_namespace(const model::Selection& selection, const std::string& ns) {
  const auto is_inside = [&](const std::string& topic) { return model::namespace_of(topic) == ns; };
  return std::ranges::any_of(selection.topics, is_inside) || selection.covers("persistent://" + ns + "/any");
}

// True if the evaluation has every subscription for which the property can stand.
bool was_scope_read(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                    const model::Selection& selection, const model::NoticeProperty& property) {
  const auto coverage = evaluation.coverage_by_namespace.find(property.ns);
  if (coverage == evaluation.coverage_by_namespace.end() || coverage->second.unknown > 0) return false;
  if (!selects_single_topics(selection)) return true;
  return std::ranges::any_of(selection.topics, [&](const std::string& topic) {
    // Without a group, the key is the start of all keys of the topic.
    const std::optional<model::NoticeProperty> start =
        model::notice_property(snapshot, {.topic = topic, .name = {}, .group = {}}, model::NoticeScope::kTopic);
    return start && start->ns == property.ns && property.key.starts_with(start->key);
  });
}

std::set<model::NoticeProperty> find_notices_in_force(const model::Snapshot& snapshot,
                                                      const results::Evaluation& evaluation) {
  std::set<model::NoticeProperty> in_force;
  evaluation.for_each_subscription(results::with_findings(), [&](const results::Subscription& subscription) {
    for (const model::FoundNotice& found : detector::notices_for(snapshot, subscription))
      in_force.insert(found.property);
  });
  return in_force;
}

}  // namespace

void limit_notice_scopes(const results::Evaluation& evaluation, const model::Selection& selection,
                         std::deque<PlannedRemoval>& removals) {
  std::set<std::pair<std::string, std::string>> unselected;  // a namespace or a topic, and a group
  if (!selection.owners.empty() || selection.has_names()) {
    evaluation.for_each_subscription(results::with_findings(), [&](const results::Subscription& one) {
      if (!one.leftover_since_ms || selection.contains(results::subject_of(one))) return;
      unselected.emplace(model::namespace_of(one.topic), one.group);
      unselected.emplace(results::topic_of(one), one.group);
    });
  }
  const bool may_lack_topics = selects_single_topics(selection);
  for (PlannedRemoval& removal : removals) {
    if (may_lack_topics || unselected.contains({std::string(model::namespace_of(removal.topic)), removal.group}))
      removal.notice_scope = model::NoticeScope::kTopic;
    if (unselected.contains({removal.topic, removal.group})) removal.notice_scope = model::NoticeScope::kSubscription;
  }
}

std::vector<FinishedNotice> find_finished_notices(const model::Snapshot& snapshot,
                                                  const results::Evaluation& evaluation,
                                                  const model::Selection& selection) {
  std::vector<FinishedNotice> notices;
  for (const auto& [name, ns] : snapshot.namespaces) {
    const std::string prefix = model::notice_key_prefix(snapshot, ns);
    for (const auto& [key, value] : ns.properties) {
      if (!prefix.empty() && key.starts_with(prefix) && selects_namespace(selection, name))
        notices.push_back({{name, key}, value});
    }
  }
  if (notices.empty()) return notices;
  const std::set<model::NoticeProperty> in_force = find_notices_in_force(snapshot, evaluation);
  const TimeMs now = snapshot.at_ms + snapshot.clock_offset.count();
  std::erase_if(notices, [&](const FinishedNotice& one) {
    const auto has_lapsed = [now](const model::Notice& notice) { return notice.has_lapsed(now); };
    if (std::ranges::all_of(model::parse_notices(one.value), has_lapsed)) return false;
    return in_force.contains(one.property) || !was_scope_read(snapshot, evaluation, selection, one.property);
  });
  return notices;
}

}  // namespace tidemark::plan
