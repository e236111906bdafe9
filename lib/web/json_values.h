#pragma once
// JSON values that several endpoints write.

#include <optional>

#include "base/json/json_writer.h"
#include "model/consumer_identity.h"
#include "model/results/groups.h"
#include "plan/planner.h"
#include "report/json.h"

namespace tidemark::web {

using formats::JsonWriter;
using formats::or_null;
using report::position_text;

// Writes the JSON fields that identify a cursor, its state and the team that owns it.
inline void write_identity(JsonWriter& json, const model::CursorVerdict& cursor) {
  json.member("subscription", cursor.cursor);
  json.member("kind", model::name_of(cursor.kind));
  json.member("state", model::name_of(last_known_state(cursor)));
  json.member("severity", model::name_of(cursor.severity));
  const model::SharedOptional<model::Silence> silence = muting_silence(cursor);
  json.member("silenced", silence ? std::optional(silence->reason) : std::nullopt);
  json.member("protected", or_null(descriptor_of(cursor.protection).reason));
  json.member("owner", cursor.owner.get());
}

// Writes the fields of the `Subscription` object of docs/reference/openapi.yaml. If `subscription` represents a group
// such as "web-*", pass the group's number of subscriptions per state as `members`.
inline void write_subscription(JsonWriter& json, const results::Subscription& subscription, TimeMs now,
                               const results::StateCounts* members = nullptr) {
  const auto age = age_to_display(subscription, now);
  json.member("topic", results::topic_of(subscription));
  json.member("namespace", model::namespace_of(subscription.topic));
  write_identity(json, subscription);
  model::write_last_consumer(json, subscription.last_consumer);
  json.member("stale", subscription.stale || subscription.state == model::State::kUnknown);
  json.member("origin", model::name_of(subscription.origin));
  json.member("group", or_null(results::group_of(subscription)));
  json.member("members", members != nullptr ? members->total() : 1);
  json.member("members_in_state", members != nullptr ? (*members)[last_known_state(subscription)] : 1);
  json.member("partitions", subscription.partitions.count);
  json.member("consumers", subscription.consumers);
  json.member("notice_due_ms", subscription.notice_due_ms);
  json.member("age_seconds", age ? std::optional<std::int64_t>(age->count() / 1000) : std::nullopt);
  json.member("age_is_lower_bound", age_is_lower_bound(subscription, now));
  json.member("age_is_estimate", subscription.age.confirmed_since_ms.has_value());
  json.member("backlog_entries", subscription.backlog_entries.get());
  const auto& backlog_age = subscription.backlog_age_ms;
  json.member("backlog_age_seconds", backlog_age ? std::optional(*backlog_age / 1000) : std::nullopt);
  const auto& measured = subscription.measured_ms;
  json.member("size_age_seconds", measured ? std::optional((now - *measured) / 1000) : std::nullopt);
  json.member("sizes_estimated", has_estimated_sizes(subscription));
  json.member("pinned_bytes", subscription.pinned_bytes.get());
  json.member("reclaimable_bytes", subscription.reclaimable_bytes.get());
}

// Writes the members `total_skipped` and `skipped`, which has the first of them.
inline void write_skips(JsonWriter& json, const plan::Decision& decision) {
  constexpr std::size_t kMaxSkips = 20;
  json.member("total_skipped", std::ssize(decision.skipped));
  const auto first = std::span(decision.skipped).first(std::min(kMaxSkips, decision.skipped.size()));
  json.objects("skipped", first, [&](const plan::Member& member) {
    json.member("topic", member.topic);
    json.member("subscription", member.name);
    json.member("reason", member.skip->text);
  });
}

}  // namespace tidemark::web
