#pragma once
// The JSON output of `replay`, `scan --format json` and /api/v1/. It is a public interface: never rename or omit a
// field. Unknown values are null.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "formats/json/json_stream.h"
#include "formats/json/json_writer.h"
#include "model/finding.h"

namespace tidemark::report {

// Writes the fields of `finding` into the JSON object that is open. `cursor_key` names the field of the cursor's name.
void write_finding_members(formats::JsonWriter& json, const model::Finding& finding, std::string_view cursor_key);

// Returns the complete evaluation as {at_ms, cursors, findings, removed, coverage}. The result of an
// `interrupted` scan also has "partial": true.
std::string findings_json(const model::Evaluation& evaluation, bool interrupted = false);

enum class HealthyCursors { kOmit, kInclude };

// Returns the document of findings_json() in pieces. A cursor is healthy if its last known state is `ok`. `evaluation`
// must outlive the stream.
formats::JsonStream findings_stream(const model::Evaluation& evaluation, HealthyCursors healthy,
                                    bool interrupted = false);

// The query parameters of /api/v1/cursors. An empty member matches every cursor.
struct CursorFilter {
  std::optional<std::string> tenant;
  std::optional<std::string> ns;  // Namespace, as "tenant/namespace".
  // Filters cursors by topic. The name of a partitioned topic matches all its partitions.
  std::optional<std::string> topic;
  std::optional<std::string> cursor;
  // Filters cursors by state. A cursor whose state is `unknown` is matched by its last known state.
  std::optional<model::State> state;
  std::size_t limit = 1000;
  std::size_t offset = 0;
};

// Parses URL-decoded query parameters. An error's text is suitable for an HTTP 400 response.
Result<CursorFilter> parse_cursor_filter(const std::vector<std::pair<std::string, std::string>>& query);

bool matches(const CursorFilter& filter, const model::CursorVerdict& verdict);

// Returns one page of matching cursors as {at_ms, cursors, total, offset, limit, coverage}. `evaluation` must
// outlive the stream.
formats::JsonStream cursors_stream(const model::Evaluation& evaluation, const CursorFilter& filter);

}  // namespace tidemark::report
