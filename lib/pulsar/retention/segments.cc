// A segment reports its size and the size of its largest backlog. The other backlogs are derived from their entry
// counts.
#include "pulsar/retention/segments.h"

#include <map>
#include <set>

#include "model/policies.h"

namespace tidemark::retention {

std::vector<std::optional<std::int64_t>> freed_from_segments(const model::Snapshot& snapshot,
                                                             const model::TopicView& topic,
                                                             const std::vector<std::size_t>& order) {
  std::map<std::int64_t, std::multiset<std::int64_t>> backlogs;
  for (const auto& cursor : topic.cursors) {
    if (cursor.kind == model::CursorKind::kReader) continue;
    for (const auto& own : cursor.segments) backlogs[own.segment].insert(own.backlog_bytes);
  }
  const auto policy = model::effective_retention(snapshot, topic).value;
  const bool keeps_nothing = policy && (policy->minutes == 0 || policy->megabytes == 0);
  const bool keeps_everything = policy && policy->minutes < 0 && policy->megabytes < 0;
  std::vector<std::optional<std::int64_t>> sizes;
  for (const auto index : order) {
    std::int64_t bytes = 0;
    for (const auto& own : topic.cursors[index].segments) {
      auto& left = backlogs[own.segment];
      if (const auto found = left.find(own.backlog_bytes); found != left.end()) left.erase(found);
      bytes += std::max<std::int64_t>(0, own.backlog_bytes - (left.empty() ? 0 : *left.rbegin()));
    }
    if (keeps_everything) bytes = 0;
    sizes.push_back(keeps_nothing || bytes == 0 ? std::optional(bytes) : std::nullopt);
  }
  return sizes;
}

}  // namespace tidemark::retention
