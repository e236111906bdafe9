#pragma once
// The list of all detection rules. Rules are immutable and have static lifetime, so any thread may use them.

#include <span>
#include <string_view>

#include "detector/rules/rule.h"

namespace tidemark::detector {

// Returns all rules in evaluation order.
std::span<const Rule* const> all_rules();

// `id` must not be model::RuleId::kCursorState.
const Rule& rule_with(model::RuleId id);

}  // namespace tidemark::detector
