// GET /api/v1/subscription
#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "plan/removable.h"
#include "report/explanation.h"
#include "report/json.h"
#include "web/endpoints.h"
#include "web/json_values.h"
#include "web/scope.h"

namespace tidemark::web {
namespace {

bool has_withheld_fields(const std::shared_ptr<const model::ConsumerIdentity>& consumer) {
  return consumer && consumer->has_withheld_fields;
}

void write_history(JsonWriter& json, const monitor::CursorTrends::Samples& samples) {
  json.objects("history", samples, [&](const auto& sample) {
    const auto cursor = sample.second.unpack();
    json.member("at_ms", sample.first);
    json.member("mark_delete", position_text(cursor.mark_delete));
    json.member("last_confirmed", position_text(cursor.last_confirmed));
    json.member("backlog_entries", cursor.backlog_entries.get());
    json.member("pinned_bytes", cursor.pinned_bytes.get());
    json.member("consumers", cursor.consumers);
  });
}

http::ServerResponse removed_response(const model::RemovedCursor& removed) {
  http::ServerResponse response = json_response(formats::json_object([&](JsonWriter& json) {
    json.member("error", fmt::format("the subscription '{}' on {} was removed no later than {}", removed.cursor,
                                     removed.topic, format_iso8601(removed.removed_ms)));
    json.object("removed", [&] {
      json.member("state", model::name_of(removed.state));
      json.member("seen_ms", removed.seen_ms);
      json.member("removed_ms", removed.removed_ms);
    });
  }));
  response.status = 404;
  return response;
}

http::ServerResponse missing_subscription_response(const monitor::PollResult& poll, const std::string& topic,
                                                   const std::string& name, const Error& error) {
  const results::Filter place{.topic = std::string(model::without_partition(topic))};
  const std::vector<model::RemovedCursor> removed = poll.evaluation->find_removed(
      [&](const model::RemovedCursor& one) { return one.cursor == name && place.matches_topic(one.topic); });
  if (removed.empty() || describe_unmonitored(*poll.snapshot, {.topic = topic}))
    return not_found_response(poll, topic, error);
  return removed_response(removed.front());
}

}  // namespace

http::ServerResponse get_subscription(const monitor::PollResult& poll, Query& query) {
  const auto topic = query.topic();
  const auto name = query.text("subscription");
  if (topic.empty()) query.reject("topic", "is required");
  if (name.empty()) query.reject("subscription", "is required");
  if (const auto error = query.error()) return error_response(400, *error);
  const auto& evaluation = *poll.evaluation;
  const auto found = evaluation.find_subscription(topic, name);
  if (!found) return missing_subscription_response(poll, topic, name, found.error());
  const auto parent = model::without_partition(topic);
  std::vector<model::CursorVerdict> partitions;
  results::CursorReader cursors(evaluation, {.topic = std::string(parent), .name = name});
  while (const auto* cursor = cursors.next()) partitions.push_back(*cursor);

  return json_response(formats::json_object([&](JsonWriter& json) {
    json.member("at_ms", evaluation.at_ms);
    json.object("subscription", [&] {
      auto merged = evaluation.find_subscription(parent, name).value();
      if (!results::lacks_consumer(merged)) merged.reclaimable_bytes = std::nullopt;
      write_subscription(json, merged, evaluation.at_ms);
      const results::Group row = plan::Removable(*poll.snapshot, evaluation, {.topic = topic}).single(merged);
      json.member("frees_bytes", row.frees_bytes());
      json.member("plannable", row.listed > 0);
    });
    json.member("partition", found->topic);
    json.objects("partitions", partitions, [&](const model::CursorVerdict& partition) {
      json.member("topic", partition.topic);
      json.member("state", model::name_of(last_known_state(partition)));
      json.member("mark_delete", position_text(partition.mark_delete));
      json.member("backlog_entries", partition.backlog_entries.get());
      json.member("pinned_bytes", partition.pinned_bytes.get());
    });
    report::Explanation explanation = report::explain(make_advice_input(poll), *found);
    if (has_withheld_fields(found->last_consumer) || has_withheld_fields(found->holder))
      explanation.details.emplace_back(kWithheldConsumerFields);
    report::write_explanation(json, explanation);
    const auto charted = std::ranges::find(partitions, found->topic, &model::CursorVerdict::topic);
    write_history(json, poll.details->cursors.samples(*charted, evaluation.at_ms));
  }));
}

}  // namespace tidemark::web
