#include "model/results/builder.h"

#include <algorithm>
#include <cassert>
#include <memory>
#include <utility>

#include "base/sorted.h"
#include "model/topic_folder.h"

namespace tidemark::results {
namespace {

bool all_healthy_and_connected(const SubscriptionCounts& counts) {
  return counts.by_state[model::State::kOk] == counts.by_state.total() && counts.connected == counts.by_state.total() &&
         counts.muted.total() == 0;
}

// True if merging the partitions may change whether the cleanup plan lists the subscription, for example because it is
// abandoned on only some partitions.
bool differs_by_partition(const Subscription& subscription) {
  static const auto kAbandonedUnusedOrSuspect = model::StateSet::where(model::is_abandoned_unused_or_suspect);
  const auto& partitions = subscription.partitions;
  return partitions.states.intersects(kAbandonedUnusedOrSuspect) &&
         (partitions.count_in_worst_state < partitions.count || !is_reclaimable(subscription));
}

// Gives the bytes that a partition's cursors hold the cause of their whole subscription.
void use_causes_of(std::span<const Subscription> subscriptions, const Topic& partition, StoredBytes& stored) {
  for (const model::CursorVerdict& cursor : partition.cursors) {
    if (!cursor.held) continue;
    stored[cursor.cause] -= cursor.held->bytes;
    stored[find_sorted(subscriptions, cursor.cursor, &Subscription::cursor)->cause] += cursor.held->bytes;
  }
}

}  // namespace

Builder::Builder(Evaluation& out, std::size_t topics) : out_(out) { rows_.reserve(topics); }

void Builder::add(TopicRow row) {
  assert(rows_.empty() || rows_.back().name() < row.name());
  rows_.push_back(std::move(row));
}

const TopicRow& Builder::add(Topic& topic, model::TopicView&& view, StoredView stored) {
  assert(std::ranges::is_sorted(topic.cursors, {}, &model::CursorVerdict::cursor));
  Totals& totals = topic.totals;
  totals.pinned = PinnedTotals::of_topic(topic);
  totals.subscriptions = {};
  for (const model::CursorVerdict& cursor : topic.cursors) totals.subscriptions.add(cursor);
  totals.cursors = totals.subscriptions.by_state;
  add(TopicRow(topic, std::move(view), out_.at_ms, stored));
  return rows_.back();
}

void Builder::add_partitioned_topic(std::span<const std::size_t> partitions, Totals& sum) {
  const std::span<const TopicRow> rows = out_.rows();
  Totals totals;
  Totals of_topic;
  StorageOwners owners;
  std::vector<std::string_view> names;
  std::vector<std::string_view> previous_names;
  std::vector<std::size_t> with_holders;  // the partitions whose bytes get their cause from a subscription
  bool alike = true;
  for (const auto partition : partitions) {
    rows[partition].read_totals(totals, owners, &names);
    if (rows[partition].flags().has_named_cause) {
      with_holders.push_back(partition);
      totals.topics.stored = {};
    }
    storage_.add_owners(owners, totals.topics.stored);
    of_topic += totals;
    alike = alike && all_healthy_and_connected(totals.subscriptions) &&
            (partition == partitions.front() || names == previous_names);
    names.swap(previous_names);
  }
  const auto topic = model::without_partition(rows[partitions.front()].name());
  // A subscription counts once per topic, not once per partition. If all partitions have the same healthy
  // subscriptions, take the counts of one partition. That avoids merging them, which can add 15% to a poll's time.
  of_topic.subscriptions = totals.subscriptions;
  if (!alike || !with_holders.empty()) {
    of_topic.subscriptions = {};
    out_.subscriptions_by_topic({.topic = std::string(topic)}, [&](std::span<const Subscription> subscriptions) {
      // Skip a non-partitioned topic that has the same name as this partitioned topic. It is counted separately.
      if (subscriptions.front().topic == topic) return;
      for (const auto& subscription : subscriptions) of_topic.subscriptions.add(subscription);
      for (const std::size_t index : with_holders) {
        const TopicPtr partition = out_.find_topic(rows[index].name());
        StoredBytes stored = partition->totals.topics.stored;
        use_causes_of(subscriptions, *partition, stored);
        storage_.add_owners(partition->owners, stored);
        of_topic.topics.stored += stored;
      }
      if (std::ranges::none_of(subscriptions, differs_by_partition)) return;
      of_topic.pinned = {};
      for (const auto partition : partitions)
        of_topic.pinned += PinnedTotals::of_topic(*out_.find_topic(rows[partition].name()), subscriptions);
    });
  }
  storage_.add_topic(topic, of_topic.topics.stored);
  sum += of_topic;
}

void Builder::compute_totals() {
  const std::span<const TopicRow> rows = out_.rows();
  std::vector<bool> is_added(rows.size());
  std::string_view folder;  // such as "persistent://tenant/namespace/"
  Totals* of_namespace = nullptr;
  Totals totals;
  StorageOwners owners;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    constexpr std::size_t kPrefetchDistance = 6;
    if (i + kPrefetchDistance < rows.size()) rows[i + kPrefetchDistance].prefetch();
    if (is_added[i]) continue;
    const std::string_view name = rows[i].name();
    if (of_namespace == nullptr || !model::is_in_folder(name, folder)) {
      folder = name.substr(0, name.rfind('/') + 1);
      of_namespace = &out_.namespaces_[std::string(model::namespace_of(name))];
    }
    const bool is_partition = model::without_partition(name).size() < name.size();
    if (is_partition) {
      const std::vector<std::size_t> partitions = partition_indices(rows, i);
      for (const std::size_t partition : partitions) is_added[partition] = true;
      add_partitioned_topic(partitions, *of_namespace);
      continue;
    }
    rows[i].read_totals(totals, owners);
    storage_.add_owners(owners, totals.topics.stored);
    storage_.add_topic(name, totals.topics.stored);
    *of_namespace += totals;
  }
  for (const auto& [name, ns] : out_.namespaces_) out_.totals_ += ns;
}

void Builder::finish(const model::Snapshot& snapshot) && {
  out_.rows_ = std::make_shared<const TopicRows>(std::move(rows_), out_.at_ms);
  compute_totals();
  const auto add_coverage = [&](const std::string& ns, std::int64_t topics, std::int64_t evaluated) {
    const model::Coverage coverage{topics, evaluated, topics - evaluated};
    out_.coverage += coverage;
    out_.coverage_by_namespace[ns] += coverage;
  };
  for (const auto& [ns, totals] : out_.namespaces_) add_coverage(ns, totals.topics.topics, totals.topics.evaluated);
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (ns.untracked_topics != 0) add_coverage(name, ns.untracked_topics, 0);
  }
  for (const auto& [name, topics] : snapshot.unanalyzed_topics) add_coverage(name, topics, 0);
  out_.storage = std::move(storage_).finish(out_);
  out_.storage.has_unread_lists = snapshot.has_unread_lists;
}

}  // namespace tidemark::results
