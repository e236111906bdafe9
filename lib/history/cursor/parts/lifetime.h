#pragma once
// Tells a cursor from an earlier one of the same name, and records when polls listed it.

#include <cstdint>
#include <optional>

#include "history/cursor/observation.h"

namespace tidemark::history {

struct Lifetime {
  std::optional<std::int64_t> identity;  // CursorView::metadata_created_ms, which a new subscription does not share
  OptionalTime seen_ms;                  // last poll that listed the cursor
  OptionalTime removed_ms;               // first poll that found the cursor deleted
  // The creation date is that of a copy. The signs of that disappear when the broker rewrites the metadata.
  bool is_copy = false;

  // These two describe the current poll, and are not saved.
  bool untracked = false;    // the memory limit is reached, so the history will be discarded after the poll
  bool handed_over = false;  // Prometheus has an earlier finding for the cursor

  // True if the subscription was deleted and created again. A copy in another metadata store is the same subscription.
  bool was_replaced_by(const model::CursorView& cursor) const {
    return identity && cursor.metadata_created_ms.value_or(*identity) != *identity && !cursor.copied_ms;
  }

  void observe(const Observation& seen) {
    seen_ms = seen.now;
    if (seen.cursor.metadata_created_ms) identity = seen.cursor.metadata_created_ms;
    if (seen.cursor.copied_ms) is_copy = true;
  }

  bool operator==(const Lifetime&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    archive.time(seen_ms);
    archive.time(removed_ms);
    archive.number(identity);
    archive.flag(is_copy);
  }
};

}  // namespace tidemark::history
