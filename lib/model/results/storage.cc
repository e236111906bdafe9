#include "model/results/storage.h"

#include <algorithm>
#include <numeric>

#include "base/units.h"

namespace tidemark::results {

std::int64_t StoredBytes::total() const { return std::reduce(by_cause.begin(), by_cause.end()); }

std::int64_t StoredBytes::acknowledged() const {
  return std::reduce(by_cause.begin() + static_cast<std::ptrdiff_t>(StorageCause::kRetention), by_cause.end());
}

StorageCause StoredBytes::largest_cause() const {
  return static_cast<StorageCause>(std::ranges::max_element(by_cause) - by_cause.begin());
}

StoredBytes& StoredBytes::operator+=(const StoredBytes& other) {
  for (std::size_t i = 0; i < by_cause.size(); ++i) by_cause[i] += other.by_cause[i];
  estimated += other.estimated;
  return *this;
}

std::optional<std::int64_t> MeasuredBytes::at_least() const {
  return complete_ || bytes_ > 0 ? std::optional(bytes_) : std::nullopt;
}

std::string MeasuredBytes::text() const {
  if (!at_least()) return "size unknown";
  return (complete_ ? "" : "at least ") + format_bytes(bytes_);
}

}  // namespace tidemark::results
