#pragma once
// Limits how many deleted cursors and topics (tombstones) stay in the history, so that subscription churn cannot
// exhaust memory. Not thread-safe.

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "history/cursor/cursor_history.h"

namespace tidemark::history {

// How long a deleted cursor that had a finding is still reported as removed.
inline constexpr Duration kShowRemoved{24LL * 3600000};

class TombstoneEvictor {
 public:
  // Eviction order: lowest priority first, oldest first within a priority.
  struct Rank {
    enum class Priority : std::uint8_t { kNone, kFinding, kReclaim };
    Priority priority = Priority::kNone;
    TimeMs removed_ms = 0;

    auto operator<=>(const Rank&) const = default;
  };
  static Rank rank_of(const CursorHistory& removed, TimeMs now);
  // How much a tombstone counts towards the limit. Long names count more.
  static std::size_t weight_of(std::string_view name) { return 1 + name.size() / 256; }

  // Returns false if the tombstone must be evicted. Call once per poll for each tombstone.
  bool retain(Rank rank, std::size_t weight);
  // Selects the tombstones to evict in the next poll so that at most `capacity` remain. If `memory_full` is set, also
  // selects half of those that do not track reclaimed bytes.
  void end_poll(std::size_t capacity, bool memory_full);

  // Returns and resets the number of evicted tombstones.
  std::size_t release_evicted_count() { return std::exchange(evicted_, 0); }

 private:
  // The highest rank to evict, and the total weight to evict at exactly that rank.
  struct Cutoff {
    Rank rank;
    std::size_t weight = 0;
  };

  using WeightedRank = std::pair<Rank, std::size_t>;
  std::vector<WeightedRank> retained_;  // tombstones retained in the current poll
  std::size_t weight_ = 0;              // total weight of the retained tombstones
  std::optional<Cutoff> cutoff_;
  std::size_t evicted_ = 0;
};

}  // namespace tidemark::history
