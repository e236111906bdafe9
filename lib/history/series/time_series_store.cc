#include "history/series/time_series_store.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "base/lookup.h"

namespace tidemark::history {

bool TimeSeriesStore::add(std::string_view name, TimeMs at, std::int64_t value, Duration window, Priority priority) {
  ++add_call_count_;
  auto known = series_by_name_.find(name);
  if (known == series_by_name_.end()) {
    if (series_by_name_.size() >= (priority == Priority::kHigh ? capacity_ : capacity_ - capacity_ / 10)) {
      ++rejected_samples_;
      return false;
    }
    known = series_by_name_.emplace(name, Series{}).first;
  }
  known->second.add(at, value, window);
  return true;
}

void TimeSeriesStore::prepend(std::string_view name, std::span<const Point> older, Duration window) {
  if (const auto known = series_by_name_.find(name); known != series_by_name_.end())
    return known->second.prepend(older, window);
  for (const auto& [at, value] : older) {
    if (!add(name, at, value, window, Priority::kLow)) return;
  }
}

const Series* TimeSeriesStore::find(std::string_view name) const { return find_value(series_by_name_, name); }

void TimeSeriesStore::evict_expired(TimeMs now, Duration keep) {
  std::erase_if(series_by_name_, [&](const auto& item) { return now - item.second.last_ms() > keep.count(); });
  if (rejected_samples_ > 0) evict_stale(now);
}

// Makes room for new series by evicting those not updated for a day, oldest first. Evicts at most as many series as
// there were samples rejected for lack of space.
void TimeSeriesStore::evict_stale(TimeMs now) {
  constexpr Duration kStaleAfter{24LL * 3600000};
  std::vector<decltype(series_by_name_)::iterator> stale;
  for (auto item = series_by_name_.begin(); item != series_by_name_.end(); ++item) {
    if (now - item->second.last_ms() > kStaleAfter.count()) stale.push_back(item);
  }
  std::ranges::stable_sort(stale, {}, [](const auto& item) { return item->second.last_ms(); });
  for (std::size_t i = 0; i < std::min(rejected_samples_, stale.size()); ++i) series_by_name_.erase(stale[i]);
}

void TimeSeriesStore::shift(Duration by) {
  for (auto& [name, series] : series_by_name_) series.shift(by);
}

std::size_t TimeSeriesStore::bytes() const {
  constexpr std::size_t kNodeOverheadBytes = 64;  // estimated map node and allocator overhead in bytes
  std::size_t sum = 0;
  for (const auto& [name, series] : series_by_name_)
    sum += kNodeOverheadBytes + name.size() + sizeof(Series) + series.bytes();
  return sum;
}

void TimeSeriesStore::for_each(const std::function<void(std::string_view, const Series&)>& visit) const {
  for (const auto& [name, series] : series_by_name_) visit(name, series);
}

void TimeSeriesStore::put(std::string_view name, Series series) {
  if (series_by_name_.size() < capacity_) series_by_name_.insert_or_assign(std::string(name), std::move(series));
}

}  // namespace tidemark::history
