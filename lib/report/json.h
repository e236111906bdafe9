#pragma once
// The JSON output of `replay`, `scan --format json` and /api/v1/. It is a public interface: never rename or omit a
// field. Unknown values are null.

#include <cstddef>
#include <span>
#include <string_view>

#include "advice/action.h"
#include "base/json/json_stream.h"
#include "base/json/json_writer.h"
#include "model/results/evaluation.h"

namespace tidemark::report {

struct Explanation;

// Returns "ledger:entry", or nullopt if the position is unknown.
inline std::optional<std::string> position_text(const std::optional<model::Position>& position) {
  return position ? std::optional(model::to_string(*position)) : std::nullopt;
}

// Adds the fields of `finding` to the current JSON object. The cursor's name is written under the key `cursor_key`.
void write_finding_members(formats::JsonWriter& json, const model::Finding& finding, std::string_view cursor_key);

// Adds the field "storage" to the current JSON object: the stored bytes by cause, namespace, owner and topic.
void write_storage(formats::JsonWriter& json, const results::Evaluation& evaluation);

// Adds the field "cursors" to the current JSON object, as in findings_stream(). `cursors` must come from `evaluation`.
void write_cursors(formats::JsonWriter& json, const results::Evaluation& evaluation,
                   std::span<const model::CursorVerdict> cursors);

// Adds the field "explanation" to the current JSON object.
void write_explanation(formats::JsonWriter& json, const Explanation& explanation);

// Adds the field "actions" to the current JSON object: the recommended next steps and their commands.
void write_actions(formats::JsonWriter& json, const std::vector<advice::Action>& actions);

enum class HealthyCursors { kOmit, kInclude };

// Returns the complete evaluation as {at_ms, actions, cursors, findings, removed, storage, coverage}. The result of an
// `interrupted` scan also has "partial": true. A cursor is healthy if its last known state is `ok`. `evaluation` must
// outlive the stream.
formats::JsonStream findings_stream(const results::Evaluation& evaluation, HealthyCursors healthy,
                                    std::vector<advice::Action> actions = {}, bool interrupted = false);

// Returns one page of matching cursors as {at_ms, cursors, total, offset, limit, coverage}. `evaluation` must
// outlive the stream.
formats::JsonStream cursors_stream(const results::Evaluation& evaluation, const results::Filter& filter,
                                   std::size_t offset, std::size_t limit);

}  // namespace tidemark::report
