#pragma once
// Writes and reads cleanup plans. docs/cleanup.md describes the formats. The functions are thread-safe.

#include <string>

#include "base/result.h"
#include "cleanup/plan.h"

namespace tidemark::cleanup {

// Renders the editable plan file that tidemark-cleanup applies.
std::string plan_yaml(const Plan& plan);

// Renders a JSON object with the arrays `remove` and `skipped`, which have one entry per partition.
std::string plan_json(const Plan& plan);

// Renders one checklist per owner, for asking application teams to confirm.
std::string plan_markdown(const Plan& plan);

// Parses a plan file, apart from its `skipped` list. Returns kMalformed, naming `file` and the line, if the text is
// truncated, has an unknown, repeated or missing key, or lists a subscription twice under `remove` or under both lists.
Result<Plan> parse_plan(const std::string& text, const std::string& file);

}  // namespace tidemark::cleanup
