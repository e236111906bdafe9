#include "exporter/owned_groups.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "exporter/owner_labels.h"
#include "exporter/partly_read.h"

namespace tidemark::exporter {
namespace {

// The bytes that a set of subscriptions pins. Subscriptions of one topic pin the same data, so the largest counts.
class PinnedByTopic {
 public:
  void add(std::string_view topic, std::int64_t bytes) {
    std::int64_t& largest = by_topic_[topic];
    if (bytes <= largest) return;
    total_ += bytes - largest;
    largest = bytes;
  }

  void add(const PinnedByTopic& other) {
    for (const auto& [topic, bytes] : other.by_topic_) add(topic, bytes);
  }

  std::int64_t total() const { return total_; }

 private:
  std::map<std::string_view, std::int64_t> by_topic_;
  std::int64_t total_ = 0;
};

using PinnedByGroup = std::map<OwnedGroupKey, PinnedByTopic>;

// Returns the bytes that count toward the size of an alert, or nullopt if the subscription raises none or its size is
// unknown.
std::optional<std::int64_t> leaked_bytes_of(const results::Subscription& subscription) {
  const model::State state = last_known_state(subscription);
  if (state != model::State::kAbandoned && state != model::State::kSuspect) return std::nullopt;
  if (subscription.on_shadow_topic) return 0;
  return results::plus(subscription.pinned_bytes, subscription.min_pinned_bytes);
}

void set_cumulative_pinned_bytes(const PinnedByGroup& pinned, OwnedGroups& groups) {
  std::vector<const PinnedByGroup::value_type*> smallest_first;
  for (const auto& entry : pinned) smallest_first.push_back(&entry);
  std::ranges::stable_sort(smallest_first, {}, [](const auto* entry) { return entry->second.total(); });

  std::map<std::pair<std::string_view, std::string_view>, PinnedByTopic> by_tenant_and_owner;
  for (const auto* entry : smallest_first) {
    const auto& [key, group_pinned] = *entry;
    const std::string_view ns = key.group.first;
    const std::string_view tenant = ns.substr(0, ns.find('/'));
    PinnedByTopic& so_far = by_tenant_and_owner[{tenant, key.owner}];
    so_far.add(group_pinned);
    groups.at(key).cumulative_pinned_bytes = so_far.total();
  }
}

}  // namespace

OwnedGroups find_owned_groups(const results::Evaluation& evaluation,
                              const std::function<bool(const results::GroupKey&)>& has_series) {
  OwnerLabels owners;
  OwnedGroups groups;
  PinnedByGroup pinned;
  const results::Filter consumerless{.states = model::StateSet::where(model::is_consumerless)};
  evaluation.for_each_subscription(consumerless, [&](const results::Subscription& subscription) {
    if (subscription.kind != model::CursorKind::kSubscription || is_muted(subscription)) return;
    if (is_used_on_some_partition(evaluation, subscription)) return;
    OwnedGroupKey key{{model::namespace_of(subscription.topic), subscription.group}, subscription.owner.value_or("")};
    if (!has_series(key.group)) key.group.second.clear();
    key.owner = std::string(owners.label_for(key.owner));

    ++groups[key].subscriptions[model::name_of(last_known_state(subscription))];
    if (const auto bytes = leaked_bytes_of(subscription)) pinned[key].add(results::topic_of(subscription), *bytes);
  });
  set_cumulative_pinned_bytes(pinned, groups);
  return groups;
}

}  // namespace tidemark::exporter
