#include "poller/inventory/topics/list_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "model/names.h"

namespace tidemark::inventory {
namespace {

using model::ListCheckResult;
using model::ListFault;

constexpr Duration kPartitionCountInterval{24LL * 3600000};
// The minimum time between two checks of a namespace. It outlasts the brief mismatch of the lists while a topic is
// created or deleted.
constexpr Duration kMinListCheckInterval = std::chrono::minutes{1};
constexpr std::size_t kMaxRechecksPerPoll = 100;

void add_fault(ListCheckResult& result, ListFault fault, std::string name) {
  auto& names = result.topics_with(fault);
  if (names.size() < ListCheckResult::kMaxNames) names.push_back(std::move(name));
}

bool is_system_or_invalid_topic(const std::string& topic) {
  const auto name = model::parse_topic(topic);
  return !name || model::is_system_topic(*name);
}

// Reports the partitions of `topic` that are missing from the namespace's topic list. If the partition count is unknown
// (0), only gaps below the highest listed partition are found.
void add_missing_partitions(ListCheckResult& result, const std::string& topic, const std::set<int>& listed, int count) {
  if (listed.empty()) return add_fault(result, ListFault::kNoPartitions, topic);
  const auto last = count > 0 ? count - 1 : *listed.rbegin();
  for (int i = 0; i <= last && result.topics_with(ListFault::kMissingPartition).size() < ListCheckResult::kMaxNames;
       ++i) {
    if (!listed.contains(i)) add_fault(result, ListFault::kMissingPartition, fmt::format("{}-partition-{}", topic, i));
  }
}

void add_excess_partitions(ListCheckResult& result, const std::string& topic, const std::set<int>& listed, int count) {
  for (const int index : listed) {
    if (index >= count) add_fault(result, ListFault::kExcessPartition, fmt::format("{}-partition-{}", topic, index));
  }
}

}  // namespace

void ListCheck::ingest_partitioned_topics(const std::string& ns, const std::vector<std::string>& topics, TimeMs at) {
  auto& known = namespaces_[ns];
  known.partitioned.clear();
  std::remove_copy_if(topics.begin(), topics.end(), std::inserter(known.partitioned, known.partitioned.end()),
                      is_system_or_invalid_topic);
  std::erase_if(known.counts, [&](const auto& count) {
    return is_newer(at, count.second.requested_ms) && !known.partitioned.contains(count.first);
  });
  known.partitioned_list_read_ms = at;
}

std::vector<std::string> ListCheck::due_partition_counts(TimeMs now) const {
  std::vector<std::string> topics;
  for (const auto& [ns, known] : namespaces_) {
    for (const auto& topic : known.partitioned) {
      const auto count = known.counts.find(topic);
      if (count == known.counts.end() || !is_after(count->second.due_ms, now)) topics.push_back(topic);
    }
  }
  return topics;
}

void ListCheck::ingest_topic_partition_count(const std::string& ns, const std::string& topic,
                                             std::optional<int> partitions, TimeMs at) {
  auto& known = namespaces_[ns];
  auto& count = known.counts[topic];
  count.requested_ms = at;
  count.due_ms = at + kPartitionCountInterval.count();
  if (!partitions) return;
  count.partitions = *partitions;
  count.disagrees_with_list = false;
  // If the partition count disagrees with the topic list, check the namespace again. On a large cluster, the count may
  // have arrived too late for the previous check.
  if (count.listed != 0 && count.listed != count.partitions && !known.recheck_due_ms)
    known.recheck_due_ms = at + kMinListCheckInterval.count();
}

std::vector<std::string> ListCheck::namespaces_to_compare() const {
  std::vector<std::string> names;
  for (const auto& [ns, known] : namespaces_) {
    if (!known.topic_list_read_ms || !known.partitioned_list_read_ms) continue;
    const TimeMs both_read_ms = std::min(*known.topic_list_read_ms, *known.partitioned_list_read_ms);
    const bool was_just_compared =
        known.latest_result && is_within(kMinListCheckInterval, known.latest_result->at_ms, both_read_ms);
    if (!was_just_compared) names.push_back(ns);
  }
  return names;
}

std::vector<std::string> ListCheck::take_due_rechecks(TimeMs now) {
  if (std::exchange(last_recheck_poll_ms_, now) == now) return {};
  std::vector<std::string> names;
  for (const auto& [ns, known] : namespaces_) {
    const bool was_read = known.topic_list_read_ms == now && known.partitioned_list_read_ms == now;
    if (known.recheck_due_ms && now >= *known.recheck_due_ms && !was_read) names.push_back(ns);
  }
  std::ranges::stable_sort(names, is_before, [&](const auto& ns) { return namespaces_.at(ns).recheck_due_ms; });
  names.resize(std::min(names.size(), kMaxRechecksPerPoll));
  for (const auto& ns : names) namespaces_.at(ns).recheck_due_ms = now + kMinListCheckInterval.count();
  return names;
}

void ListCheck::compare(const std::string& ns, std::span<topics::TopicRecord* const> topics, TimeMs at,
                        OptionalTime metadata_read_ms) {
  auto& known = namespaces_[ns];
  auto result = std::make_shared<ListCheckResult>();
  result->at_ms = at;
  std::map<std::string_view, std::set<int>> listed;
  for (const auto* topic : topics) {
    // A topic with a slash in its name shares the prefix of `ns`, but belongs to another namespace.
    if (topic->system || topic->ns != ns) continue;
    if (topic->is_missing_from_list(known.topic_list_read_ms)) {
      if (topic->broker_stats.at_ms == at) add_fault(*result, ListFault::kNotListed, topic->name);
      continue;
    }
    if (topic->is_metadata_deleted(metadata_read_ms)) add_fault(*result, ListFault::kNoMetadata, topic->name);
    const auto name = model::parse_topic(topic->name);
    if (!name || !name->partition) continue;
    if (known.partitioned.contains(name->parent)) {
      listed[name->parent].insert(*name->partition);
    } else {
      add_fault(*result, ListFault::kNoPartitionedTopic, topic->name);
    }
  }
  const TimeMs next_ms = at + kMinListCheckInterval.count();
  known.recheck_due_ms.reset();
  for (const auto& topic : known.partitioned) {
    auto& count = known.counts[topic];
    const auto& indices = listed[topic];
    add_missing_partitions(*result, topic, indices, count.partitions);
    count.listed = indices.empty() ? 0 : std::int64_t{*indices.rbegin()} + 1;
    if (count.partitions <= 0 || count.listed == 0 || count.listed == count.partitions) continue;
    // The cached partition count disagrees with the topic list, possibly because an operator has just added partitions.
    // Report the excess partitions once, and then not until the count has been read again.
    if (!std::exchange(count.disagrees_with_list, true))
      add_excess_partitions(*result, topic, indices, count.partitions);
    count.due_ms = not_after(count.due_ms, next_ms);
    known.recheck_due_ms = next_ms;
  }
  for (auto& names : result->names) {
    std::ranges::sort(names);
    if (!names.empty()) known.recheck_due_ms = next_ms;
  }
  known.previous_result = std::exchange(known.latest_result, std::move(result));
}

void ListCheck::retain(const std::function<bool(const std::string& ns)>& keep) {
  std::erase_if(namespaces_, [&](const auto& item) { return !keep(item.first); });
}

void ListCheck::add_results(std::map<std::string, model::NamespaceView>& namespaces) const {
  for (const auto& [ns, known] : namespaces_) {
    const auto view = namespaces.find(ns);
    if (view == namespaces.end()) continue;
    view->second.latest_list_check = known.latest_result;
    view->second.previous_list_check = known.previous_result;
  }
}

}  // namespace tidemark::inventory
