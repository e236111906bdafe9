#pragma once

#include "model/finding.h"

namespace tidemark::detector {

// True unless the cursor is known to have been unused for the `window` before `now`. A topic load resets the broker's
// activity timestamps, so this usually holds after a broker restart. Thread-safe.
inline bool may_have_been_used_within(const model::CursorVerdict& verdict, TimeMs now, Duration window) {
  if (is_gone_and_not_reconnecting(verdict)) return false;
  const Duration inactive{now - verdict.inactivity.since_ms.value_or(now)};
  return inactive < window;
}

}  // namespace tidemark::detector
