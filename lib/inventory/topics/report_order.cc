#include "inventory/topics/report_order.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/prefetch.h"

namespace tidemark::inventory {

TopicCacheEntry* ReportOrder::predicted(std::string_view topic) const {
  return next_ < previous_.size() && previous_[next_]->name == topic ? previous_[next_] : nullptr;
}

void ReportOrder::add(TopicCacheEntry& entry) {
  // If more topics than this disappear in a row, the rest of this poll's predictions fail, which only costs time.
  constexpr std::size_t kMaxSkipped = 64;
  if (current_.empty()) current_.reserve(previous_.size());
  current_.push_back(&entry);
  const auto nearby = std::span(previous_).subspan(next_, std::min(kMaxSkipped, previous_.size() - next_));
  const auto found = std::ranges::find(nearby, &entry);
  if (found == nearby.end()) return;
  next_ += static_cast<std::size_t>(found - nearby.begin()) + 1;
  if (next_ + kPrefetchDistance >= previous_.size()) return;
  prefetch(previous_[next_ + kPrefetchDistance], sizeof entry);
  const auto& name = previous_[next_ + kPrefetchDistance / 2]->name;
  prefetch(name.data(), name.size());
}

void ReportOrder::end_poll(const std::function<bool(const TopicCacheEntry*)>& is_erased) {
  previous_ = std::exchange(current_, {});
  std::erase_if(previous_, is_erased);
  next_ = 0;
}

}  // namespace tidemark::inventory
