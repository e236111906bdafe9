#include "web/served_state.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "config/rule_list.h"
#include "history/state_file/snapshot_file.h"
#include "poller/inventory/filter.h"
#include "web/endpoints.h"
#include "web/query.h"

namespace tidemark::web {
namespace {

history::TopicOwners resolve_owners(const ServedState& state, std::string_view name, const history::Topic& topic) {
  history::TopicOwners owners;
  const std::string of_topic = state.owners->find_owner_by_pattern(name, {}, {}).value_or("");
  if (!of_topic.empty()) owners[""] = of_topic;
  const results::TopicPtr evaluated = state.owners->selects_by_group() ? state.evaluation->find_topic(name) : nullptr;
  for (const auto& [cursor, history] : topic.cursors) {
    const model::CursorVerdict* verdict = evaluated ? evaluated->find(cursor) : nullptr;
    const std::string_view group = verdict != nullptr ? verdict->group : std::string_view();
    std::string owner =
        state.owners->find_owner_by_pattern(name, cursor, group, history.consumers.last().get()).value_or("");
    if (owner != of_topic) owners[cursor] = std::move(owner);
  }
  return owners;
}

void withhold_private_fields(history::Topic& topic) {
  for (auto& [name, cursor] : topic.cursors) {
    if (const auto consumer = cursor.consumers.last())
      cursor.consumers.replace_last_consumer(model::without_private_fields(*consumer));
  }
}

void write_history(const ServedState& state, const inventory::Filter& places, Audience audience,
                   history::StateWriter& writer) {
  const history::SavedHistory& saved = state.snapshot->history;
  if (!places.has_place()) writer.write_series(saved.series);
  writer.write_removals(saved.removals, [&](std::string_view name) { return places.matches_topic(std::string(name)); });
  history::Topic topic;
  for (const history::SavedTopic& one : saved.topics) {
    if (!places.matches_topic(std::string(one.name()))) continue;
    history::unpack(one.history, topic);
    const history::TopicOwners owners = resolve_owners(state, one.name(), topic);
    if (audience == Audience::kTrusted) {
      writer.write_topic(one.name(), one.history, owners);
    } else {
      withhold_private_fields(topic);
      writer.write_topic(one.name(), history::pack(topic), owners);
    }
  }
}

// Leaves the history out if `places` is empty.
http::ServerResponse state_response(const ServedState& state, const std::optional<inventory::Filter>& places,
                                    Audience audience) {
  history::DaemonProfile profile = *state.profile;
  profile.rules = config::without_owner_rules(std::move(profile.rules));
  http::ServerResponse response;
  response.content_type = "application/zstd";
  response.headers.emplace_back("Cache-Control", "no-store");
  response.body = std::make_shared<const std::string>(state_file::compress_answer([&](const history::ByteSink& sink) {
    history::StateWriter writer(*state.snapshot, profile, sink);
    if (places) write_history(state, *places, audience, writer);
  }));
  return response;
}

model::NameSet repeated_names(Query& query, std::string_view parameter) {
  const std::vector<std::string> names = query.repeated(parameter);
  return {names.begin(), names.end()};
}

}  // namespace

http::ServerResponse get_state(std::span<const ServedState> clusters, std::string_view encoded_query,
                               Audience audience) {
  constexpr std::size_t kMaxPosition = 9999;
  Query query(encoded_query);
  const std::size_t position = query.count("position", 0, kMaxPosition);
  const bool has_history = query.flag("history", true);
  model::NameSet topics;
  for (const std::string& topic : query.repeated("topic")) topics.insert(model::full_topic_name(topic));
  const inventory::Filter places{.only_tenants = repeated_names(query, "tenant"),
                                 .only_namespaces = repeated_names(query, "namespace"),
                                 .only_topics = std::move(topics)};
  if (const std::optional<std::string> error = query.error()) return error_response(400, *error);
  if (position >= clusters.size()) return error_response(404, "no cluster has that position");
  const ServedState& state = clusters[position];
  if (!state.snapshot) return error_response(503, "the first poll has not completed yet");
  // A cleanup asks for the rules every second, and must not wait behind the web UI's requests.
  if (!has_history) return state_response(state, std::nullopt, audience);
  http::ServerResponse response;
  response.make_response = [state, places, audience] { return state_response(state, places, audience); };
  return response;
}

}  // namespace tidemark::web
