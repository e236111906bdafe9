#include "web/finding_groups.h"

#include <algorithm>
#include <numeric>
#include <ranges>
#include <span>
#include <string_view>
#include <tuple>

#include "report/notice.h"

namespace tidemark::web {
namespace {

// If the finding reports a subscription's state, the result has that subscription's name pattern and notice.
FindingGroup make_single_finding_group(const results::Evaluation& evaluation, const model::Finding& finding,
                                       report::NoticeDates& notices) {
  FindingGroup group{.largest = &finding, .pattern = {}, .pinned_bytes = finding.pinned_bytes};
  if (!finding.is_state()) return group;
  const results::TopicPtr topic = evaluation.find_topic(finding.topic.value());
  const model::CursorVerdict* cursor = topic->find(finding.cursor.value());
  if (cursor == nullptr) return group;
  group.pattern = results::group_of(*cursor);
  group.notice_due_ms = notices.of(*cursor);
  return group;
}

auto make_finding_group_key(const FindingGroup& group) {
  const auto& finding = *group.largest;
  std::pair<std::string_view, std::string_view> object{finding.subject, {}};
  if (!group.pattern.empty()) {
    object = {finding.ns.value(), group.pattern};
  } else {
    if (finding.topic) object.first = model::without_partition(*finding.topic);
    if (finding.cursor) object.second = *finding.cursor;
  }
  return std::tuple(object, finding.kind(), finding.severity, finding.cause);
}

// Merges single findings into one group, counting only the largest pinned size on each partition. `members` must be
// sorted by partition and then by descending size, and is overwritten.
FindingGroup merge_into_one_group(std::span<FindingGroup> members) {
  auto group = std::ranges::max(members, {}, &FindingGroup::pinned_bytes);
  group.count = std::ssize(members);
  for (const FindingGroup& one : members) group.notice_due_ms = earlier_of(group.notice_due_ms, one.notice_due_ms);
  const auto partition_of = [](const FindingGroup& one) { return std::tie(one.largest->topic); };
  const auto end = std::ranges::unique(members, {}, partition_of).begin();
  group.pinned_bytes = std::transform_reduce(members.begin(), end, std::int64_t{0}, std::plus{},
                                             std::mem_fn(&FindingGroup::pinned_bytes));
  return group;
}

}  // namespace

std::vector<FindingGroup> finding_groups(const results::Evaluation& evaluation,
                                         const std::function<bool(const model::Finding&)>& matches) {
  std::vector<FindingGroup> groups;
  groups.reserve(evaluation.findings.size());  // reallocating the vector would double the peak memory
  report::NoticeDates notices(evaluation);
  for (const auto& finding : evaluation.findings | std::views::filter(matches))
    groups.push_back(make_single_finding_group(evaluation, finding, notices));
  std::ranges::sort(groups, {}, [](const FindingGroup& one) {
    return std::tuple(make_finding_group_key(one), std::tie(one.largest->topic), -one.pinned_bytes, one.largest);
  });
  auto end = groups.begin();
  for (auto first = groups.begin(); first != groups.end(); ++end) {
    const auto last =
        std::ranges::upper_bound(first, groups.end(), make_finding_group_key(*first), {}, make_finding_group_key);
    *end = merge_into_one_group({first, last});
    first = last;
  }
  groups.erase(end, groups.end());
  return groups;
}

}  // namespace tidemark::web
