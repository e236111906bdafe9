// The `rewound` state: a seek or reset moved the cursor back. It ends when the cursor advances or after
// detect.stuck_after.
#include "detector/cursor/states.h"

namespace tidemark::detector::states {

bool is_rewound(const CursorContext& c) {
  const auto& backward_move = c.history.position.backward_move;
  return !backward_move.during_reload && is_after(backward_move.at + c.thresholds.stuck_after, c.now);
}

}  // namespace tidemark::detector::states
