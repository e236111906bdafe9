#include "pulsar/load_state.h"

#include <algorithm>

namespace tidemark::pulsar {

LoadHint infer_load_state(const InternalInfo& info) {
  // An unload closes all cursors at once. Writes that are further apart are separate property updates.
  constexpr TimeMs kMaxUnloadMs = 60000;
  const auto& cursors = info.cursors;
  if (std::ranges::any_of(cursors, [](const auto& cursor) { return cursor.cursor_ledger != -1; }))
    return LoadHint::kLoaded;
  if (cursors.empty() || info.modified_ms.value_or(0) == 0) return LoadHint::kUnknown;
  for (const auto& cursor : cursors) {
    if (!cursor.modified_ms) return LoadHint::kUnknown;
    if (cursor.modified_ms == cursor.created_ms || *cursor.modified_ms < *info.modified_ms) return LoadHint::kLoaded;
  }
  const auto [first, last] = std::ranges::minmax_element(cursors, {}, &InfoCursor::modified_ms);
  return *last->modified_ms - *first->modified_ms <= kMaxUnloadMs ? LoadHint::kUnloaded : LoadHint::kLoaded;
}

}  // namespace tidemark::pulsar
