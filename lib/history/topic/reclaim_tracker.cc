#include "history/topic/reclaim_tracker.h"

#include <algorithm>
#include <span>
#include <utility>

namespace tidemark::history {
namespace {

// Returns the sum of the known sizes of the ledgers whose ID is less than `bound`.
std::int64_t bytes_before(std::span<const model::Ledger> ledgers, std::int64_t bound) {
  std::int64_t bytes = 0;
  for (const auto& ledger : ledgers) {
    if (ledger.id < bound) bytes += ledger.bytes.value_or(0);
  }
  return bytes;
}

}  // namespace

void ReclaimTracker::follow(const model::TopicView& topic, std::int64_t bound, std::optional<std::int64_t> all_bytes) {
  response_ms_ = std::max(response_ms_, topic.internal_at_ms);
  bound_ = bound;
  all_bytes_ = all_bytes;
  settled_bytes_ = std::max(settled_bytes_, freed_bytes_);
  count_kept(topic);
}

void ReclaimTracker::observe(const model::TopicView& topic) {
  if (topic.internal_at_ms <= response_ms_) return;
  response_ms_ = topic.internal_at_ms;
  freed_bytes_ += bytes_before(topic.deleted_ledgers, bound_);
  count_kept(topic);
}

void ReclaimTracker::add_due(std::optional<std::int64_t> bytes) {
  if (!bytes) due_unknown_ = true;
  const auto due = bytes.value_or(0);
  due_bytes_ += due;
  settled_bytes_ += due;
  if (all_bytes_) *all_bytes_ -= due;
}

void ReclaimTracker::record_topic_deletion() {
  freed_bytes_ += std::exchange(kept_bytes_, 0);
  freed_open_bytes_ += std::exchange(open_bytes_, 0);
}

void ReclaimTracker::count_kept(const model::TopicView& topic) {
  open_bytes_ = 0;
  const auto& ledgers = topic.ledgers.list();
  kept_bytes_ = bytes_before(ledgers, bound_);
  // An unloaded topic has no open ledger.
  const bool open = !ledgers.empty() && ledgers.back().id < bound_ && topic.loaded != model::Loaded::kNo;
  if (open) open_bytes_ = ledgers.back().bytes.value_or(0);
}

}  // namespace tidemark::history
