#pragma once
// The last confirmed finding of a rule for a topic or cursor. It keeps the finding active while data is unavailable.

#include "base/time.h"
#include "model/rule_id.h"
#include "model/states.h"

namespace tidemark::history {

struct LastFinding {
  model::RuleId rule = {};  // the state file has its name, which is stable across Tidemark versions
  model::Severity severity = model::Severity::kInfo;
  OptionalTime since_ms;  // when the problem that the rule reports began

  bool operator==(const LastFinding&) const = default;
};

}  // namespace tidemark::history
