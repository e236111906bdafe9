// Reports mismatches between a namespace's topic list, partition metadata and loaded topics. Creating or deleting a
// topic causes a brief mismatch, so the daemon reports a mismatch only if two consecutive comparisons find it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <vector>

#include "base/units.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::stale_topic_metadata {
namespace {

using model::ListFault;

// Empty topics are reported only in namespaces with at least this many topics. Fewer put little load on the metadata
// store.
constexpr std::int64_t kMinTopics = 100;
constexpr std::size_t kMaxListed = 10;  // maximum number of topic names in a finding

std::vector<std::string> names_in_both_lists(const std::vector<std::string>& current,
                                             const std::vector<std::string>& previous) {
  std::vector<std::string> names;
  std::set_intersection(current.begin(), current.end(), previous.begin(), previous.end(), std::back_inserter(names));
  return names;
}

// Returns the cause and the summary of a finding about `count` topics.
std::pair<model::FindingCause, std::string> describe_list_fault(ListFault fault, std::size_t count) {
  using model::FindingCause;
  switch (fault) {
    case ListFault::kNoPartitions:
      return {FindingCause::kNoPartitions, counted(count, "partitioned topic has", "partitioned topics have") +
                                               " no partitions (never used, or lost)."};
    case ListFault::kMissingPartition:
      return {FindingCause::kMissingPartition,
              counted(count, "partition is", "partitions are") + " missing from the topic list."};
    case ListFault::kNoPartitionedTopic:
      return {FindingCause::kNoPartitionedTopic,
              counted(count, "partition has", "partitions have") +
                  " no partitioned topic metadata and cannot be discovered by clients."};
    case ListFault::kNoMetadata:
      return {FindingCause::kNoMetadata,
              counted(count, "listed topic has", "listed topics have") + " no stored metadata."};
    case ListFault::kExcessPartition:
      return {FindingCause::kExcessPartition, counted(count, "partition is", "partitions are") +
                                                  " beyond the partition count and cannot be discovered by clients."};
    case ListFault::kNotListed:
      break;
  }
  return {FindingCause::kNotListed, counted(count, "loaded topic is", "loaded topics are") +
                                        " missing from the topic list and will not be found after an unload."};
}

void report_topic_list_mismatches(const ClusterContext& c, const std::string& ns, const model::NamespaceView& view,
                                  RuleOutput& out) {
  const auto& before = view.previous_list_check;
  if (!view.latest_list_check || (!before && !c.snapshot.is_scan)) return;
  const auto& now = *view.latest_list_check;
  for (const auto fault : model::kListFaults) {
    const auto names =
        before ? names_in_both_lists(now.topics_with(fault), before->topics_with(fault)) : now.topics_with(fault);
    if (names.empty()) continue;
    auto& finding = out.add_namespace(ns);
    std::tie(finding.cause, finding.summary) = describe_list_fault(fault, names.size());
    finding.details = {
        {"cause", name_of(finding.cause)},
        {"topics", static_cast<std::int64_t>(names.size())},
        {"names", fmt::to_string(fmt::join(std::span(names).first(std::min(names.size(), kMaxListed)), ", "))},
        {"compared_ms", now.at_ms}};
    if (before) {
      finding.since_ms = before->at_ms;
      finding.details.emplace_back("compared_before_ms", before->at_ms);
    } else {
      finding.summary +=
          fmt::format(" Example: {}. This is unconfirmed: it is a fault only if a scan a minute later also shows it.",
                      names.front());
    }
  }
}

// The stale metadata of a deleted topic is listed like any other topic. It can be recognized only by being empty.
void check_empty_topics(const ClusterContext& c, const std::string& ns, const model::NamespaceView& view,
                        RuleOutput& out) {
  constexpr std::size_t kNamesInSummary = 2;
  const auto found = c.evaluation.namespaces().find(ns);
  if (found == c.evaluation.namespaces().end()) return;
  const auto& totals = found->second.topics;
  const auto topics = totals.topics - totals.system + view.untracked_topics;
  if (topics < kMinTopics || 2 * totals.long_empty <= topics) return;
  const auto min_age = find_namespace_override(c.thresholds.overrides, ns).value_or(c.thresholds.abandoned_after);
  const auto names = c.evaluation.find_topics_by_counter(ns, &results::TopicTotals::long_empty, kMaxListed);
  auto& finding = out.add_namespace(ns);
  finding.cause = model::FindingCause::kEmptyTopics;
  finding.summary = fmt::format(
      "{} of {} topics are unloaded, look empty and have not been modified for {}, such as {}. "
      "They may be leftover metadata of deleted topics, but never-used topics look the same.",
      totals.long_empty, topics, format_duration(min_age),
      fmt::join(std::span(names).first(std::min(names.size(), kNamesInSummary)), " and "));
  if (totals.unknown_last_ledger > 0)
    finding.summary +=
        " Some may hold messages, because an unloaded topic does not report the size of its last ledger.";
  finding.details = {{"cause", name_of(finding.cause)},
                     {"topics", totals.long_empty},
                     {"namespace_topics", topics},
                     {"names", fmt::to_string(fmt::join(names, ", "))}};
}

void check(const ClusterContext& c, RuleOutput& out) {
  for (const auto& [ns, view] : c.snapshot.namespaces) {
    if (view.deleted) continue;
    report_topic_list_mismatches(c, ns, view, out);
    check_empty_topics(c, ns, view, out);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kStaleTopicMetadata,
    .level = model::Level::kNamespace,
    .severity = model::Severity::kInfo,
    .description =
        "The metadata store, such as ZooKeeper, may have stale nodes. One sign is that a namespace's topic list "
        "disagrees with its partition metadata or loaded topics. The other sign is a namespace with at least 100 "
        "topics, most of which are unloaded, empty and unmodified for detect.abandoned_after.",
    .needs =
        "One poll for empty topics. The daemon compares the lists every hour, and reports a mismatch that is still "
        "there a minute later. A scan compares them once, and marks a mismatch as unconfirmed.",
    .remedy =
        "Inspect the topics in `names` in the evidence. Create missing partitions, raise a partition count that is too "
        "low, and ask the owner whether empty topics are needed.",
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::stale_topic_metadata
