#pragma once
// Writes and reads cleanup plans. docs/reference/plan.md describes the formats. The functions are thread-safe.

#include <array>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "plan/plan.h"

namespace tidemark::plan {

// The values of `notice_scope`, indexed by model::NoticeScope.
inline constexpr std::array<std::string_view, 3> kNoticeScopeNames{"namespace", "topic", "subscription"};

// Returns the plan's summary as unescaped sentences: the outcome of the removal, any delayed messages, and why a
// bookie cannot be compacted.
std::vector<std::string> plan_summary(const Plan& plan);

// Renders the editable plan file that tidemark-cleanup applies.
void write_plan_yaml(const Plan& plan, std::ostream& out);

// Renders a JSON object with the array `groups`, and the arrays `remove` and `skipped`. These two have one entry per
// subscription of a topic or partition.
std::string plan_json(const Plan& plan);

// True if `bytes` has the first or the last key of a plan file, in any encoding. The file may be damaged.
bool looks_like_plan(std::string_view bytes);

// Parses a plan file. Returns kMalformed, naming `file` and the line, if the text is
// truncated, has an unknown, repeated or missing key, or lists a subscription in two groups or also under `skipped`.
Result<Plan> parse_plan(const std::string& text, const std::string& file);

}  // namespace tidemark::plan
