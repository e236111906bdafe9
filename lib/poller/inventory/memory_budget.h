#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "topics/topic_size.h"

namespace tidemark::inventory {

// Divides memory.max_bytes among the parts of the daemon that grow with the cluster. All results are in bytes unless
// they are counts. The sizes were measured with tests/bench/scale_bench.py and include allocator overhead. Immutable.
//
// TopicCache enforces the limit on topics and subscriptions. It charges each topic in advance for everything that the
// later steps keep about it, so the history and the results need no limit of their own.
class MemoryBudget {
 public:
  MemoryBudget() = default;  // only a limit that no real cluster reaches
  // Each of the `clusters` that the process monitors gets an equal share.
  MemoryBudget(std::size_t process_bytes, std::size_t clusters)
      : bytes_((process_bytes - std::min(process_bytes, kBaseBytes)) / std::max<std::size_t>(1, clusters)) {}
  // A command such as `scan` has one cluster, and the results of one poll instead of two.
  static MemoryBudget for_command(std::int64_t process_bytes) {
    return {2 * static_cast<std::size_t>(process_bytes), 1};
  }

  // Returns how many objects (topics or subscriptions) to charge to the budget for one with this name. A long name is
  // charged as several, because the responses, the findings and every exported series repeat it.
  static std::size_t object_count_for_name(const std::string& name) {
    constexpr std::size_t kMaxUsualLength = 128;
    constexpr std::size_t kCharactersPerObject = 24;
    if (name.size() <= kMaxUsualLength) return 1;
    return name.size() / kCharactersPerObject;
  }

  // Returns by how much a topic's packed data exceeds the usual amount, which the constants below include. Long ledger
  // lists, many consumers and many acknowledged ranges cause that.
  static std::size_t excess_bytes(const topics::TopicSize& size) {
    const std::size_t usual = size.objects * kPackedBytesPerObject + size.possible_findings * kPackedBytesPerFinding;
    return size.packed_bytes - std::min<std::size_t>(size.packed_bytes, usual);
  }

  // Estimates the memory for a topic's responses, history and results.
  static std::size_t estimate_topic_bytes(const std::string& name, const topics::TopicSize& size) {
    std::size_t bytes = object_count_for_name(name) * kBytesPerTopicName + size.objects * kBytesPerObject;
    // One topic at a time is unpacked. kBaseBytes covers that unless the topic is large.
    if (size.objects > kMaxObjectsOfSmallTopic)
      bytes += (size.objects - kMaxObjectsOfSmallTopic) * kBytesPerUnpackedObject;
    bytes += size.possible_findings * kBytesPerFinding;
    return bytes + excess_bytes(size);
  }

  // Estimates the further memory that the topic's excess_bytes() need while the topic is unpacked.
  static std::size_t estimate_unpacking_bytes(const topics::TopicSize& size) {
    return kUnpackedPerPackedByte * excess_bytes(size);
  }

  // Estimates the memory for the lists and policies in `topology_bytes`, and for the metrics, totals and time series of
  // the namespaces that have topics. Leaves out the part that kBaseBytes covers.
  static std::size_t estimate_namespace_bytes(std::size_t topology_bytes, std::size_t namespaces_with_topics) {
    const std::size_t bytes = topology_bytes + namespaces_with_topics * kBytesPerNamespaceWithTopics;
    return bytes - std::min(bytes, kBaseBytes / 8);
  }

  // The limit on estimate_namespace_bytes() plus the sum of estimate_topic_bytes().
  std::size_t max_topic_bytes() const {
    if (bytes_ == SIZE_MAX) return kMaxTopicBytesWithoutLimit;
    return bytes_ - std::min(bytes_ / 4, kMaxMetricsBytes);
  }
  // The part of max_topic_bytes() that new topics may fill. The rest is for new subscriptions and findings on the
  // monitored ones.
  std::size_t max_bytes_for_new_topics() const { return max_topic_bytes() / 20 * 19; }
  // How many ledgers the complete lists of healthy topics may have together, if the other data of all topics is charged
  // with `other_bytes`. The lists leave a tenth of max_topic_bytes() free. Only large topics may exceed a fixed number.
  std::size_t max_optional_ledgers(std::size_t other_bytes, bool for_large_topic) const {
    constexpr std::size_t kMaxLedgersOfSamples = 100'000;
    const std::size_t limit = max_topic_bytes() / 10 * 9;
    const std::size_t room = limit - std::min(limit, other_bytes);
    const std::size_t ledgers = std::min(room, max_topic_bytes() / 8) / kBytesPerLedger;
    return for_large_topic ? ledgers : std::min(ledgers, kMaxLedgersOfSamples);
  }
  // The longest list of all BookKeeper ledgers that a search for orphans may hold.
  std::size_t max_scanned_ledgers() const { return max_large_response_bytes() / kBytesPerScannedLedger; }
  // Up to how many topics a topic list may add names. That leaves room for three subscriptions on each.
  std::size_t max_listed_topics() const {
    return max_bytes_for_new_topics() / (kBytesPerTopicName + 4 * kBytesPerObject);
  }
  // How many topics fit if only their names are known.
  std::size_t max_topics() const { return max_topic_bytes() / kBytesPerTopicName; }

  // The memory for storing lists of names and namespace policies.
  std::size_t max_large_response_bytes() const { return kBaseBytes / 8 + bytes_ / 4; }
  // The memory limit for all responses that are being received, including their estimated size after decoding.
  std::size_t max_buffer_bytes() const { return kBaseBytes / 2 + bytes_ / 8; }

  // The maximum number of deleted topics and cursors that the history remembers.
  std::size_t max_removed() const { return bytes_ / (32 << 10); }
  // The maximum number of time series in the history. kBaseBytes covers the memory of the first 20,000.
  std::size_t max_series() const { return 20'000 + bytes_ / (200 << 10); }

 private:
  static constexpr std::size_t kBaseBytes = std::size_t{40} << 20;  // code, buffers and time series
  // The next four sizes include the results of two polls, because those exist at the same time.
  static constexpr std::size_t kBytesPerTopicName = 900;
  static constexpr std::size_t kBytesPerObject = 1000;  // includes the responses of an inspection
  static constexpr std::size_t kBytesPerLedger = 100;
  static constexpr std::size_t kBytesPerFinding = 5000;
  // The parts of kBytesPerObject and kBytesPerFinding that TopicSize::packed_bytes counts.
  static constexpr std::size_t kPackedBytesPerObject = 800;
  static constexpr std::size_t kPackedBytesPerFinding = 2000;
  static constexpr std::size_t kUnpackedPerPackedByte = 8;
  static constexpr std::size_t kBytesPerNamespaceWithTopics = 12000;
  static constexpr std::size_t kBytesPerScannedLedger = 300;
  static constexpr std::size_t kMaxObjectsOfSmallTopic = 500;
  static constexpr std::size_t kBytesPerUnpackedObject = 10000;
  // The most memory to set aside for the /metrics text, which stops growing at the limits on exported series.
  static constexpr std::size_t kMaxMetricsBytes = std::size_t{40} << 20;
  static constexpr std::size_t kMaxTopicBytesWithoutLimit = std::size_t{16} << 30;

  std::size_t bytes_ = SIZE_MAX;
};

}  // namespace tidemark::inventory
