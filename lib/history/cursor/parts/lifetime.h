#pragma once
// Records when polls listed a cursor, and detects when it is deleted and created again under the same name.

#include <cassert>
#include <cstdint>
#include <optional>
#include <utility>

#include "history/cursor/observation.h"

namespace tidemark::history {

// When a cursor was created, last seen and found deleted.
struct Lifetime {
  // The cursor's creation time in the metadata store. It tells apart successive subscriptions with the same name.
  OptionalTime metadata_created_ms;
  OptionalTime seen_ms;     // last poll that listed the cursor
  OptionalTime removed_ms;  // first poll that found the cursor deleted

  // The next two members describe the current poll, and are not saved.
  bool is_newly_removed = false;          // this poll has set `removed_ms`
  bool restored_from_prometheus = false;  // Prometheus has an earlier finding for the cursor

  // True if the subscription was deleted and created again. A new creation time that comes from a metadata store
  // migration does not count.
  bool was_replaced_by(const model::CursorView& cursor) const {
    return metadata_created_ms && cursor.metadata_created_ms.value_or(*metadata_created_ms) != *metadata_created_ms &&
           !cursor.copied_ms;
  }

  // Records that this poll listed the cursor. Returns true if the cursor's creation time is new or unknown.
  bool observe(const Observation& seen) {
    assert(!removed_ms);
    seen_ms = seen.now;
    const auto created_ms = seen.cursor.metadata_created_ms;
    return !created_ms || std::exchange(metadata_created_ms, created_ms) != created_ms;
  }

  void mark_removed(TimeMs now) {
    removed_ms = now;
    is_newly_removed = true;
  }

  bool operator==(const Lifetime&) const = default;
};

}  // namespace tidemark::history
