#pragma once
// Sizes are logical bytes (one replica). The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <string>

#include "base/json/json_writer.h"

namespace tidemark::model {

// The storage that removing subscriptions frees, either predicted or measured.
struct FreedStorage {
  std::int64_t bytes = 0;
  std::int64_t offloaded_bytes = 0;  // the part of `bytes` that is in tiered storage; the rest is on bookies
  bool known = true;                 // if false, the sizes are lower bounds
  std::int64_t disk_bytes = 0;       // the part on bookies, as model::size_on_disk() counts it
  // Data in open ledgers, which is freed only after their next rollover. The other sizes do not include it.
  std::int64_t after_rollover_bytes = 0;

  bool has_data() const { return bytes > 0 || after_rollover_bytes > 0; }
  std::optional<std::int64_t> known_bytes() const { return known ? std::optional(bytes) : std::nullopt; }
  FreedStorage& operator+=(const FreedStorage& other);
  bool operator==(const FreedStorage&) const = default;
};
// The value to use if the freed storage cannot be computed or measured.
inline constexpr FreedStorage kUnknownSize{0, 0, false};

// Formats a size for display. The text gives the part in tiered storage and in open ledgers, and says if the size is a
// lower bound.
std::string to_text(const FreedStorage& freed);

// Writes the members `frees_bytes`, `frees_bookie_bytes`, `frees_offloaded_bytes` and `frees_after_rollover_bytes`,
// which are null if unknown.
void write_members(formats::JsonWriter& json, const FreedStorage& freed);

}  // namespace tidemark::model
