#pragma once
// Formats the result of `tidemark explain`. The functions are thread-safe.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "model/finding.h"
#include "model/results/evaluation.h"
#include "model/states.h"
#include "report/explanation.h"

namespace tidemark::daemon {

// One subscription or group, and its explanation. The strings are not escaped.
struct Explained {
  enum class Kind : std::uint8_t { kSubscription, kGroup, kRemoved };

  Kind kind = Kind::kSubscription;
  model::State state = model::State::kUnknown;  // for kRemoved, the last state
  std::string scope;                            // the topic, partition or namespace
  std::string name;
  report::Explanation explanation;
  std::vector<model::CursorVerdict> cursors = {};  // they point into the evaluation
  OptionalTime removed_ms = {};                    // set for kRemoved
};

// Returns escaped text that is wrapped at `width` columns. 0 means unlimited.
std::string explanations_text(std::span<const Explained> all, std::size_t width);

// Returns the document that docs/reference/json.md describes.
std::string explanations_json(std::span<const Explained> all, const results::Evaluation& evaluation);

}  // namespace tidemark::daemon
