#include "history/removal_log.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "base/time.h"
#include "model/finding.h"
#include "model/results/removals.h"

namespace tidemark::history {

void RemovalLog::start(TimeMs now) {
  if (totals_.since_ms == 0) totals_.since_ms = now;
}

void RemovalLog::count(const std::string& owner, const results::RemovalCount& count) {
  if (count == results::RemovalCount{}) return;
  const bool has_room = totals_.by_owner.size() < kMaxOwners || totals_.by_owner.contains(owner);
  totals_.by_owner[has_room ? owner : std::string()] += count;
}

void RemovalLog::remember(Subscriptions removed) {
  if (removed.empty()) return;
  removed.insert(removed.begin(), subscriptions_->begin(), subscriptions_->end());
  std::ranges::stable_sort(removed, {}, &model::RemovedCursor::removed_ms);
  std::size_t bytes = 0;
  const auto newest_dropped = std::find_if(removed.rbegin(), removed.rend(), [&](const model::RemovedCursor& one) {
    bytes += sizeof(one) + one.topic.size() + one.cursor.size();
    return bytes > kMaxBytes;
  });
  subscriptions_ = std::make_shared<const Subscriptions>(newest_dropped.base(), removed.end());
}

void RemovalLog::forget_expired(TimeMs now) {
  const auto first_kept =
      std::ranges::upper_bound(*subscriptions_, now - kRememberFor.count(), {}, &model::RemovedCursor::removed_ms);
  if (first_kept != subscriptions_->begin())
    subscriptions_ = std::make_shared<const Subscriptions>(first_kept, subscriptions_->end());
}

void RemovalLog::shift(Duration by) {
  if (totals_.since_ms != 0) totals_.since_ms += by.count();
  Subscriptions shifted = *subscriptions_;
  for (model::RemovedCursor& one : shifted) {
    one.removed_ms += by.count();
    one.since_ms = one.since_ms + by;
    one.seen_ms = one.seen_ms + by;
  }
  subscriptions_ = std::make_shared<const Subscriptions>(std::move(shifted));
}

}  // namespace tidemark::history
