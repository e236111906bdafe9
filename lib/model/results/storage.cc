#include "model/results/storage.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <ranges>

#include "base/units.h"

namespace tidemark::results {
namespace {

template <class Key>
std::vector<std::pair<Key, std::int64_t>> sum_by(const StoredBytes& stored, Key model::CauseDescriptor::* column) {
  std::map<Key, std::int64_t> sums;
  for (const model::CauseDescriptor& cause : model::kCauses | std::views::take(model::kTopicCauseCount))
    sums[cause.*column] += stored[cause.cause];
  return {sums.begin(), sums.end()};
}

}  // namespace

std::int64_t StoredBytes::total() const { return std::reduce(by_cause.begin(), by_cause.end()); }

std::int64_t StoredBytes::backlog() const {
  return std::reduce(by_cause.begin(), by_cause.begin() + static_cast<std::ptrdiff_t>(model::Cause::kRetainedBacklog));
}

std::int64_t StoredBytes::retained() const {
  using model::Cause;
  return (*this)[Cause::kRetainedBacklog] + (*this)[Cause::kRetention] + (*this)[Cause::kOffloadFails];
}

std::vector<std::pair<std::string_view, std::int64_t>> StoredBytes::by_size_name() const {
  return sum_by(*this, &model::CauseDescriptor::size_name);
}

std::vector<std::pair<model::Category, std::int64_t>> StoredBytes::by_category() const {
  auto sums = sum_by(*this, &model::CauseDescriptor::category);
  std::erase_if(sums, [](const auto& sum) { return sum.second == 0; });
  std::ranges::stable_sort(sums, std::greater{}, [](const auto& sum) { return sum.second; });
  return sums;
}

StoredBytes& StoredBytes::operator+=(const StoredBytes& other) {
  for (std::size_t i = 0; i < by_cause.size(); ++i) by_cause[i] += other.by_cause[i];
  estimated += other.estimated;
  return *this;
}

std::int64_t Storage::outside_bytes(model::Cause cause) const {
  std::int64_t sum = 0;
  for (const OutsideBytes& row : outside_topics) sum += row.cause == cause ? row.disk_bytes : 0;
  return sum;
}

std::optional<std::int64_t> MeasuredBytes::at_least() const {
  return complete_ || bytes_ > 0 ? std::optional(bytes_) : std::nullopt;
}

std::string MeasuredBytes::text() const {
  if (!at_least()) return "size unknown";
  return (complete_ ? "" : "at least ") + format_bytes(bytes_);
}

}  // namespace tidemark::results
