#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

namespace tidemark::inventory {

// Divides memory.max_bytes among the parts of the daemon that grow with the cluster. An object is a topic or a
// subscription. The sizes were measured with tests/bench/scale_bench.py and include allocator overhead.
//
// Every monitored object has a fixed cost. Up to half of the remaining memory holds the responses and cursor positions
// of inspected topics, and the rest holds findings.
class MemoryBudget {
 public:
  MemoryBudget() = default;  // no memory limit, but at most 5 million topics and subscriptions
  // Each of the `clusters` that the process monitors gets an equal share.
  MemoryBudget(std::size_t process_bytes, std::size_t clusters)
      : bytes_((process_bytes - std::min(process_bytes, kBaseBytes)) / std::max<std::size_t>(1, clusters)) {}

  // Returns how many objects (topics or subscriptions) to charge to the budget for one with this name. A long name is
  // charged as several, because it uses about four times its length in memory.
  static std::size_t object_count_for_name(const std::string& name) {
    return std::max<std::size_t>(1, name.size() / 64);
  }

  // Returns how many objects can be monitored. It leaves at least a fifth of the memory for inspections and findings.
  std::size_t max_objects() const { return bytes_ == SIZE_MAX ? 5'000'000 : bytes_ / 5 * 4 / kBytesPerObject; }
  // `objects` is the number of monitored topics and subscriptions. max_inspected_objects() returns how many of them can
  // have their stats and internalStats cached. max_detail_bytes() returns the memory left for findings.
  std::size_t max_inspected_objects(std::size_t objects) const {
    return bytes_left_after(objects) / 2 / kBytesPerInspectedObject;
  }
  std::size_t max_detail_bytes(std::size_t objects) const {
    const auto room =
        bytes_left_after(objects) - std::min(objects, max_inspected_objects(objects)) * kBytesPerInspectedObject;
    // Subtract the memory for /metrics, then divide by 2.2: the findings of two polls exist at the same time, and heap
    // fragmentation adds 10%.
    return (room - std::min(room / 8 * 3, kMaxMetricsBytes)) / 11 * 5;
  }

  // The memory for storing lists of names and responses that are much larger than usual.
  std::size_t max_large_response_bytes() const { return kBaseBytes / 8 + bytes_ / 4; }
  // The memory limit for all responses that are being received, including their estimated size after decoding.
  std::size_t max_buffer_bytes() const { return kBaseBytes / 2 + bytes_ / 8; }

  // The memory limit of the history. It matters only if names are long; otherwise max_objects() is reached first.
  std::size_t max_history_bytes() const { return bytes_ / 4; }
  // The maximum number of deleted topics and cursors that the history remembers.
  std::size_t max_removed() const { return bytes_ / (32 << 10); }
  // The maximum number of time series in the history. kBaseBytes covers the memory of the first 20,000.
  std::size_t max_series() const { return 20'000 + bytes_ / (200 << 10); }

 private:
  static constexpr std::size_t kBaseBytes = std::size_t{40} << 20;  // code, buffers and time series
  static constexpr std::size_t kBytesPerObject = 450;
  static constexpr std::size_t kBytesPerInspectedObject = 350;
  // The most memory to set aside for the /metrics text, which stops growing at the limits on exported series.
  static constexpr std::size_t kMaxMetricsBytes = std::size_t{128} << 20;

  std::size_t bytes_left_after(std::size_t objects) const {
    return bytes_ - std::min(objects, max_objects()) * kBytesPerObject;
  }

  std::size_t bytes_ = SIZE_MAX;
};

}  // namespace tidemark::inventory
