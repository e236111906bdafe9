#pragma once
// The list of all detection rules. Rules are immutable and have static lifetime, so any thread may use them.

#include <span>
#include <string_view>

#include "detector/rules/rule.h"

namespace tidemark::detector {

// Returns all rules in evaluation order.
std::span<const Rule* const> all_rules();

// Returns the rule with this name, or nullptr. Cursor states are not rules; see model::kStates.
const Rule* find_rule(std::string_view name);

}  // namespace tidemark::detector
