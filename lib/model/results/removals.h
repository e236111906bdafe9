#pragma once
// The abandoned, unused or suspect subscriptions that were removed, by a cleanup or in any other way. Plain values.

#include <cstdint>
#include <map>
#include <string>

#include "base/time.h"

namespace tidemark::results {

struct RemovalCount {
  RemovalCount& operator+=(const RemovalCount& other) {
    subscriptions += other.subscriptions;
    freed_bytes += other.freed_bytes;
    return *this;
  }
  bool operator==(const RemovalCount&) const = default;

  std::int64_t subscriptions = 0;  // a subscription counts once, when it is gone from every partition
  std::int64_t freed_bytes = 0;    // of closed and open ledgers, for one replica; see model::FreedStorage
};

// Cumulative totals. The state file keeps them.
struct Removals {
  RemovalCount total() const {
    RemovalCount sum;
    for (const auto& [owner, count] : by_owner) sum += count;
    return sum;
  }
  bool operator==(const Removals&) const = default;

  TimeMs since_ms = 0;  // the poll at which counting began
  // The key "" stands for no owner, and for the owners beyond history::RemovalLog::kMaxOwners.
  std::map<std::string, RemovalCount> by_owner;
};

}  // namespace tidemark::results
