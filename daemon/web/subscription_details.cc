// GET /api/v1/subscription
#include <algorithm>
#include <vector>

#include "daemon/web/endpoints.h"
#include "daemon/web/json_values.h"
#include "report/explanation.h"

namespace tidemark::daemon::web {
namespace {

void write_explanation(JsonWriter& json, const report::Explanation& explanation) {
  write_object(json, "explanation", [&] {
    json.member("summary", explanation.summary);
    write_texts(json, "evidence", explanation.evidence);
    write_texts(json, "remedy", explanation.remedy);
    write_texts(json, "commands", explanation.commands);
  });
}

void write_history(JsonWriter& json, const CursorTrends::Samples& samples) {
  write_objects(json, "history", samples, [&](const auto& sample) {
    const auto cursor = sample.second.unpack();
    json.member("at_ms", sample.first);
    json.member("mark_delete", text_of(cursor.mark_delete));
    json.member("last_confirmed", text_of(cursor.last_confirmed));
    json.member("backlog_entries", cursor.backlog_entries.get());
    json.member("pinned_bytes", cursor.pinned_bytes.get());
    json.member("consumers", cursor.consumers);
  });
}

}  // namespace

http::ServerResponse get_subscription(const PollResult& poll, Query& query) {
  const auto topic = query.topic();
  const auto name = query.text("subscription");
  if (topic.empty()) query.reject("topic", "is required");
  if (name.empty()) query.reject("subscription", "is required");
  if (const auto error = query.error()) return error_response(400, *error);
  const auto& evaluation = *poll.evaluation;
  const auto found = evaluation.find_subscription(topic, name);
  if (!found) return error_response(404, "the last poll found no subscription '" + name + "' on " + topic);
  const auto parent = model::without_partition(topic);
  std::vector<model::CursorVerdict> partitions;
  results::CursorReader cursors(evaluation, {.topic = std::string(parent), .name = name});
  while (const auto* cursor = cursors.next()) partitions.push_back(*cursor);

  JsonWriter json;
  json.begin_object();
  json.member("at_ms", evaluation.at_ms);
  write_object(json, "subscription",
               [&] { write_subscription(json, evaluation.find_subscription(parent, name).value(), evaluation.at_ms); });
  json.member("partition", found->topic);
  write_objects(json, "partitions", partitions, [&](const model::CursorVerdict& partition) {
    json.member("topic", partition.topic);
    json.member("state", model::name_of(counted_state(partition)));
    json.member("mark_delete", text_of(partition.mark_delete));
    json.member("backlog_entries", partition.backlog_entries.get());
    json.member("pinned_bytes", partition.pinned_bytes.get());
  });
  write_explanation(json, report::explain(evaluation, *found, "tidemark plan --config CONFIG_FILE"));
  const auto charted = std::ranges::find(partitions, found->topic, &model::CursorVerdict::topic);
  write_history(json, poll.details->cursors.samples(*charted, evaluation.at_ms));
  json.end_object();
  return json_response(json.take());
}

}  // namespace tidemark::daemon::web
