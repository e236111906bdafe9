// A topic metadata mismatch is reported only if two checks find it, because creating or deleting a topic also causes a
// brief mismatch.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <vector>

#include "base/units.h"
#include "detect/rules/rule.h"

namespace tidemark::detect::rules::stale_topic_metadata {
namespace {

using model::ListFault;

constexpr Duration kMinComparisonGap{60000};
constexpr std::size_t kMaxListed = 10;  // maximum number of topic names in the evidence

std::vector<std::string> in_both(const std::vector<std::string>& current, const std::vector<std::string>& previous) {
  std::vector<std::string> names;
  std::set_intersection(current.begin(), current.end(), previous.begin(), previous.end(), std::back_inserter(names));
  return names;
}

std::string summary_of(ListFault fault, std::size_t count) {
  switch (fault) {
    case ListFault::kNoPartitions:
      return counted(count, "partitioned topic has", "partitioned topics have") +
             " no partitions (never used, or lost).";
    case ListFault::kMissingPartition:
      return counted(count, "partition is", "partitions are") + " missing from the topic list.";
    case ListFault::kNoPartitionedTopic:
      return counted(count, "partition has", "partitions have") +
             " no partitioned topic metadata and cannot be discovered by clients.";
    case ListFault::kNoMetadata:
      return counted(count, "listed topic has", "listed topics have") + " no stored metadata.";
    case ListFault::kNotListed:
      break;
  }
  return counted(count, "loaded topic is", "loaded topics are") +
         " missing from the topic list and will not be found after an unload.";
}

void check(const ClusterContext& c, RuleOutput& out) {
  for (const auto& [ns, view] : c.snapshot.namespaces) {
    if (view.deleted || !view.lists || !view.lists_before) continue;
    const auto& now = *view.lists;
    const auto& before = *view.lists_before;
    if (now.at_ms - before.at_ms < kMinComparisonGap.count()) continue;
    for (std::size_t i = 0; i < now.names.size(); ++i) {
      const auto names = in_both(now.names.at(i), before.names.at(i));
      if (names.empty()) continue;
      auto& finding = out.add_namespace(ns);
      finding.since_ms = before.at_ms;
      finding.summary = summary_of(static_cast<ListFault>(i), names.size());
      finding.cause = model::kListFaults.at(i);
      finding.evidence = {
          {"cause", model::kListFaults.at(i)},
          {"topics", static_cast<std::int64_t>(names.size())},
          {"names", fmt::to_string(fmt::join(std::span(names).first(std::min(names.size(), kMaxListed)), ", "))},
          {"compared_ms", now.at_ms},
          {"compared_before_ms", before.at_ms}};
    }
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "stale_topic_metadata",
    .level = model::Level::kNamespace,
    .severity = model::Severity::kInfo,
    .inputs = kTopicList | kPartitionedTopics,
    .description = "The topic list, the partition metadata and the loaded topics of a namespace disagree.",
    .remedy =
        "Inspect the topics in `names` in the evidence. Create the missing partitions or delete the obsolete metadata.",
    .check_cluster = check,
};

}  // namespace tidemark::detect::rules::stale_topic_metadata
