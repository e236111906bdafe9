#pragma once
// Decides which removal notice covers a subscription; see model/notices.h. The functions are pure.

#include <vector>

#include "base/time.h"
#include "detector/cursor/cursor_context.h"
#include "model/finding.h"
#include "model/notices.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// Returns the value for CursorVerdict::leftover_since_ms. `verdict` must have its state and its silence.
OptionalTime leftover_since(const CursorContext& c, const model::CursorVerdict& verdict);

// Returns the notices that cover the subscription, the one that is due first at the front. `verdict` must have its
// `leftover_since_ms`, its group and its protection.
std::vector<model::FoundNotice> notices_for(const model::Snapshot& snapshot, const model::CursorVerdict& verdict);

}  // namespace tidemark::detector
