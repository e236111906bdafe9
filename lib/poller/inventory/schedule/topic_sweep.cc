#include "poller/inventory/schedule/topic_sweep.h"

#include <algorithm>
#include <vector>

#include "poller/inventory/schedule/schedule.h"

namespace tidemark::inventory {

void TopicSweep::rebuild() {
  queue_.clear();
  if (!state_.access.is_per_topic()) return;
  for (auto* entry : state_.topics.entries()) {
    // If a topic's metadata was not found, wait one topology interval before retrying. Each "not found" response makes
    // Tidemark list all namespaces and topics again.
    const bool waiting = entry->is_metadata_deleted(state_.metadata_read_ms) &&
                         is_within(state_.options.topology_interval, entry->rare().not_found_ms, state_.now);
    if (waiting) continue;
    queue_.push_back(entry);
    entry->first_reads.on_queued(topics::FirstReadTracker::kInfo);
  }
  std::rotate(queue_.begin(), std::ranges::upper_bound(queue_, last_topic_, {}, &topics::TopicRecord::name),
              queue_.end());
  const auto rotation =
      std::ranges::stable_partition(queue_, &topics::FirstReadTracker::is_pending, &topics::TopicRecord::first_reads);
  std::ranges::stable_partition(queue_.begin(), rotation.begin(), &topics::TopicRecord::lacks_saved_size);
  // One rotation through a large cluster takes too long for a topic with a warning.
  const IntervalsByTopic intervals(state_.options);
  const std::vector<topics::TopicRecord*> in_order(rotation.begin(), rotation.end());
  out_of_turn_.clear();
  for (const topics::TopicRecord* entry : in_order) {
    const bool is_loaded = entry->load_hint == pulsar::LoadHint::kLoaded;
    if (is_loaded && is_warning_due(*entry, state_.now, intervals.for_topic(*entry))) out_of_turn_.insert(entry);
  }
  const auto is_in_turn = [&](const topics::TopicRecord& entry) { return !out_of_turn_.contains(&entry); };
  std::ranges::copy(take_turns(in_order, is_in_turn), rotation.begin());
  // If there is no topic to read, refresh the topology, because no other request would show that the cluster still
  // responds.
  if (queue_.empty()) state_.topology.refresh_soon();
}

const topics::TopicRecord& TopicSweep::next() {
  auto& entry = *queue_.front();
  queue_.pop_front();
  if (!entry.first_reads.is_pending() && !out_of_turn_.contains(&entry)) last_topic_ = entry.name;
  entry.first_reads.on_dequeued(topics::FirstReadTracker::kInfo);
  return entry;
}

bool TopicSweep::should_request(const pulsar::Route& route) const {
  const auto* found = state_.topics.find(route.topic);
  if (found == nullptr) return false;
  const auto& entry = *found;
  if (route.endpoint == pulsar::Endpoint::kStats) return entry.internal.at_ms == state_.now;
  if (state_.options.load_topics) return !entry.is_oversized();
  return entry.info.at_ms == state_.now && entry.load_hint == pulsar::LoadHint::kLoaded;
}

}  // namespace tidemark::inventory
