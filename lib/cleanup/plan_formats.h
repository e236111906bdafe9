#pragma once
// Writes and reads cleanup plans. docs/cleanup.md describes the formats. The functions are thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cleanup/plan.h"

namespace tidemark::cleanup {

// Returns the text that a plan file's `approved` field has for `answer`: "false", "unconfirmed", "true" or "declined".
std::string_view approved_field_text(Answer answer);

// Returns the plan's summary as unescaped sentences: the storage freed, the usage of the fullest disk after the
// cleanup, and any delayed messages.
std::vector<std::string> plan_summary(const Plan& plan);

// Renders the editable plan file that tidemark-cleanup applies.
std::string plan_yaml(const Plan& plan);

// Renders a JSON object with the array `groups`, and the arrays `remove` and `skipped`. These two have one entry per
// subscription of a topic or partition.
std::string plan_json(const Plan& plan);

// Renders one checklist per owner, for asking application teams to confirm.
std::string plan_markdown(const Plan& plan);

// True if the plan file's `text` contains "approved: declined" or "keep: true". It need not be a valid plan.
bool has_declined_subscriptions(const std::string& text);

// True if overwriting `text` would lose the user's work: it is a YAML plan with edits or declined subscriptions, or a
// Markdown checklist with a ticked box. It need not be a valid plan.
bool has_user_answers_or_edits(const std::string& text);

// Parses a plan file. Returns kMalformed, naming `file` and the line, if the text is
// truncated, has an unknown, repeated or missing key, or lists a subscription in two groups or also under `skipped`.
Result<Plan> parse_plan(const std::string& text, const std::string& file);

}  // namespace tidemark::cleanup
