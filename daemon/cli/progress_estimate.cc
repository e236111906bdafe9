#include "daemon/cli/progress_estimate.h"

#include <algorithm>
#include <cstdint>

namespace tidemark::daemon {
namespace {

constexpr Duration kRateWindow{10000};

}  // namespace

void ProgressEstimate::update(const std::string& queue, std::size_t completed, std::size_t remaining, Duration now) {
  auto& state = queues_[queue];
  auto& samples = state.samples;
  const auto total = completed + (samples.empty() ? 0 : samples.back().completed);
  // If the queue was empty, restart its rate measurement, so that the idle time does not lower the rate.
  if (state.remaining == 0) samples.clear();
  state.remaining = remaining;
  samples.push_back({now, total});
  while (samples.size() > 2 && now - samples[1].at >= kRateWindow) samples.pop_front();
}

std::optional<double> ProgressEstimate::fraction() const {
  std::optional<double> lowest;
  for (const auto& [name, queue] : queues_) {
    const auto completed = static_cast<double>(queue.samples.back().completed);
    const auto total = completed + static_cast<double>(queue.remaining);
    if (total > 0) lowest = std::min(lowest.value_or(1), completed / total);
  }
  return lowest;
}

std::optional<Duration> ProgressEstimate::time_left(Duration now) const {
  Duration longest{0};
  for (const auto& [name, queue] : queues_) {
    if (queue.remaining == 0) continue;
    const auto& oldest = queue.samples.front();
    const auto completed = static_cast<std::int64_t>(queue.samples.back().completed - oldest.completed);
    if (completed == 0) return std::nullopt;
    longest = std::max(longest, (now - oldest.at) * static_cast<std::int64_t>(queue.remaining) / completed);
  }
  return longest;
}

}  // namespace tidemark::daemon
