#pragma once

#include <string>

#include "model/finding.h"

namespace tidemark::detector {

// The sentences that describe the state of a cursor. Each part may be empty.
struct StateDescription {
  std::string cause{};   // why the cursor is in its state, if the state's name does not say so
  std::string extent{};  // for how long, and how much it pins: what a table has in its columns
  std::string remark{};  // a consequence or a doubt

  // Returns the three parts as one line.
  std::string text() const;
};

// Describes the state of a cursor or a results::Subscription. Thread-safe.
StateDescription describe_cursor_state(const model::CursorVerdict& verdict);

}  // namespace tidemark::detector
