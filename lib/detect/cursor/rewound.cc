// The `rewound` state: a seek or reset moved the cursor back. It ends when the cursor advances or after
// detect.stuck_after.
#include "detect/cursor/states.h"

namespace tidemark::detect::states {

bool is_rewound(const CursorContext& c) {
  return c.history.rewound_ms && c.now - *c.history.rewound_ms < c.thresholds.stuck_after.count();
}

}  // namespace tidemark::detect::states
