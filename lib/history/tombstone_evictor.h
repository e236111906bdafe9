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

// Maximum time for which a cursor that had a finding is still reported after its deletion.
inline constexpr Duration kReportRemovedFor{24LL * 3600000};

// Decides which deleted cursors and topics (tombstones) are dropped from the history when there are too many.
class TombstoneEvictor {
 public:
  // Sort key for evicting the history of deleted cursors and topics: lowest priority first, then oldest first.
  struct Rank {
    // Deleted cursors with the priority kFinding are evicted last. They had a finding, and reports still show their
    // deletion.
    enum class Priority : std::uint8_t { kNone, kFinding };
    Priority priority = Priority::kNone;
    TimeMs removed_ms = 0;

    auto operator<=>(const Rank&) const = default;
  };
  // Returns the sort key that decides how early a deleted cursor's history is evicted.
  static Rank eviction_rank(const CursorHistory& removed);
  // Returns how much a deleted cursor or topic counts towards HistoryOptions::max_removed. Long names use more memory
  // and count for more.
  static std::size_t eviction_weight(std::string_view name) { return 1 + name.size() / 256; }

  // Returns true to keep the history of a deleted cursor or topic, and false to evict it. Call once per poll for each
  // of them.
  bool try_keep(Rank rank, std::size_t weight);
  // Selects the deleted cursors and topics to evict in the next poll, so that at most `capacity` remain.
  void end_poll(std::size_t capacity);

 private:
  // The threshold for evicting the history of deleted cursors and topics. Those with a sort key below `rank` are
  // evicted. Those with an equal key are evicted until their sizes (see eviction_weight()) add up to `weight`.
  struct Cutoff {
    Rank rank;
    std::size_t weight = 0;
  };

  using WeightedRank = std::pair<Rank, std::size_t>;
  std::vector<WeightedRank> retained_;  // deleted cursors and topics kept in the current poll
  std::size_t retained_weight_ = 0;
  std::optional<Cutoff> cutoff_;
};

}  // namespace tidemark::history
