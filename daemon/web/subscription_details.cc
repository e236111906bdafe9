// GET /api/v1/subscription
#include "daemon/web/endpoints.h"
#include "daemon/web/json_values.h"
#include "daemon/web/subscriptions.h"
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

void write_history(JsonWriter& json, const std::vector<CursorSample>& samples) {
  write_objects(json, "history", samples, [&](const CursorSample& sample) {
    json.member("at_ms", sample.at_ms);
    json.member("mark_delete", text_of(sample.mark_delete));
    json.member("last_confirmed", text_of(sample.last_confirmed));
    json.member("backlog_entries", sample.backlog_entries);
    json.member("pinned_bytes", sample.pinned_bytes);
    json.member("consumers", sample.consumers);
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
  const auto found = find_subscription(evaluation, topic, name);
  if (!found) return error_response(404, "the last poll found no subscription '" + name + "' on " + topic);

  JsonWriter json;
  json.begin_object();
  json.member("at_ms", evaluation.at_ms);
  json.key("subscription");
  write_subscription(json, found->merged, evaluation.at_ms);
  json.member("partition", found->selected.topic.view());
  write_objects(json, "partitions", found->partitions, [&](const model::CursorVerdict& partition) {
    json.member("topic", partition.topic.view());
    json.member("state", model::name_of(counted_state(partition)));
    json.member("mark_delete", text_of(partition.mark_delete));
    json.member("backlog_entries", partition.backlog_entries.get());
    json.member("pinned_bytes", partition.pinned_bytes.get());
  });
  write_explanation(json, report::explain(evaluation, found->selected, "tidemark plan --config CONFIG_FILE"));
  write_history(json, poll.details->cursors.samples(found->selected, evaluation.at_ms));
  json.end_object();
  return json_response(json.take());
}

}  // namespace tidemark::daemon::web
