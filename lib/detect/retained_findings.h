#pragma once
// A rule that found something of a topic or cursor says so until it can tell again: what nobody can read clears
// nothing, as with states. Pure but for the memory that it is handed.

#include <span>

#include "detect/rules/rules.h"
#include "history/cursor/cursor_history.h"
#include "history/topic/topic_history.h"

namespace tidemark::detect {

// Adds to `found`, which is what the rules find of `topic` now, what they found earlier and cannot tell now: of a
// cursor whose state is unknown; of the topic, by rules that read its own documents, where all its cursors' are. Then
// remembers all of it. `verdicts` and `histories` are in the order of topic.cursors.
void keep_findings(const model::TopicView& topic, std::span<const model::CursorVerdict> evaluation,
                   std::span<history::CursorHistory* const> histories, history::TopicHistory& past,
                   rules::Findings& found);

}  // namespace tidemark::detect
