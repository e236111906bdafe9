#pragma once

#include <string>

#include "model/finding.h"

namespace tidemark::detector {

// Returns one line that describes the state of a cursor or a results::Subscription. Thread-safe.
std::string summarize_cursor_state(const model::CursorVerdict& verdict);

}  // namespace tidemark::detector
