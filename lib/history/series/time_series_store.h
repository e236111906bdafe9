#pragma once
// A bounded collection of named time series, such as disk usage. When it is full, new series are rejected and counted.
// Not thread-safe.

#include <cstddef>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "history/series/series.h"

namespace tidemark::history {

class TimeSeriesStore {
 public:
  // Decides whether a new time series is accepted when the store is nearly full: the last 10% of its capacity is
  // reserved for kHigh. Use kLow for per-topic series.
  enum class Priority { kHigh, kLow };

  // `capacity` is the maximum number of series. 20,000 constantly changing series use tens of megabytes.
  explicit TimeSeriesStore(std::size_t capacity) : capacity_(capacity) {}
  // Sets the maximum number of series. Existing series are kept.
  void set_capacity(std::size_t capacity) { capacity_ = capacity; }

  // Adds a sample to the named series. Returns false if the series is new and the store is full.
  bool add(std::string_view name, TimeMs at, std::int64_t value, Duration window, Priority priority = Priority::kHigh);

  // Extends the named series into the past with samples sorted by time. Creates the series if the store has room.
  void prepend(std::string_view name, std::span<const Point> older, Duration window);

  // Returns the named series, or nullptr if it does not exist.
  const Series* find(std::string_view name) const;

  // Drops the series that were not updated for the duration `keep`. If the store had to reject new series, makes room
  // by dropping series that were not updated for a day.
  void evict_expired(TimeMs now, Duration keep);

  // Adds `by` to all sample times after a clock jump. Sample values are not adjusted, so they must not be timestamps.
  void shift(Duration by);

  std::size_t size() const { return series_by_name_.size(); }
  // Returns and resets the number of samples rejected because the store was full.
  std::size_t take_rejected_count() { return std::exchange(rejected_samples_, 0); }
  // The number of calls to add() so far.
  std::uint64_t add_call_count() const { return add_call_count_; }
  std::size_t bytes() const;

  bool operator==(const TimeSeriesStore& other) const { return series_by_name_ == other.series_by_name_; }

  // Visits all series, so that they can be saved to the state file.
  void for_each(const std::function<void(std::string_view name, const Series&)>& visit) const;
  // Inserts or replaces a series that was loaded from the state file. Does nothing if the store is full.
  void put(std::string_view name, Series series);

 private:
  void evict_stale(TimeMs now);

  std::size_t capacity_;
  std::map<std::string, Series, std::less<>> series_by_name_;
  std::size_t rejected_samples_ = 0;
  std::uint64_t add_call_count_ = 0;
};

}  // namespace tidemark::history
