#include "plan/safeguards.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/escape.h"
#include "base/text/utf8.h"
#include "base/units.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/snapshot.h"

namespace tidemark::plan {

Result<void> add_waived_protections(std::string_view name, model::ProtectionSet& included) {
  bool is_known = false;
  for (std::size_t i = 0; i < model::kProtections.size() && !name.empty(); ++i) {
    const model::ProtectionDescriptor& descriptor = model::kProtections.at(i);
    if (descriptor.name != name && descriptor.include != name) continue;
    if (descriptor.include.empty())
      return Error{Errc::kConfig, fmt::format("the protection {} cannot be waived: {}", name, descriptor.reason)};
    included.insert(static_cast<model::Protection>(i));
    is_known = true;
  }
  if (is_known) return {};
  return Error{Errc::kConfig, fmt::format("'{}' is not dead-letter or replicated", formats::escape_unprintable(name))};
}

std::set<std::string_view> waived_protection_names(const model::ProtectionSet& included) {
  std::set<std::string_view> names;
  for (const model::Protection protection : included) {
    const model::ProtectionDescriptor& descriptor = descriptor_of(protection);
    model::ProtectionSet whole_kind;
    const bool waives_whole_kind =
        add_waived_protections(descriptor.include, whole_kind) && std::ranges::includes(included, whole_kind);
    names.insert(waives_whole_kind ? descriptor.include : descriptor.name);
  }
  return names;
}

std::string protection_skip_reason(const model::ProtectionSet& found, const model::ProtectionSet& included) {
  std::string waivable;
  for (const auto protection : found) {
    const auto& descriptor = descriptor_of(protection);
    if (descriptor.include.empty()) return fmt::format("protected: {}", descriptor.reason);
    if (waivable.empty() && !included.contains(protection))
      waivable =
          fmt::format("protected: {}; to remove it, plan with --include {}", descriptor.reason, descriptor.include);
  }
  return waivable;
}

std::string silence_skip_reason(const detector::Silences& silences, const model::Snapshot& snapshot,
                                const model::TopicView& topic, const model::CursorView& cursor,
                                std::string_view group) {
  const model::FoundKeeps keeps = model::find_keeps(snapshot, topic.name, cursor.name);
  detector::KeepProperties properties{detector::Silences::keep_reason(cursor.properties)};
  if (const model::Keep* keep = keeps.longest()) properties.in_namespace = keep->terms;
  const auto silence = silences.find_keep(properties, {topic.name, cursor.name, group}, snapshot.at_ms).active;
  return silence ? "kept or silenced: " + silence->reason : unreadable_keep_skip_reason(keeps);
}

std::string unreadable_keep_skip_reason(const model::FoundKeeps& keeps) {
  return keeps.damage.empty() ? "" : fmt::format("a keep cannot be read: {}", keeps.damage);
}

bool are_names_safe_in_url(std::string_view topic, std::string_view subscription) {
  for (const auto text : {topic, subscription}) {
    if (text.empty() || text.find('\0') != std::string_view::npos || !formats::is_utf8(text)) return false;
  }
  const auto name = model::parse_topic(topic);
  const auto path = std::string(topic) + "/";
  // On a scalable topic, reject "." and "..", because the broker puts the subscription name into URLs for the segments.
  const bool supported = model::is_scalable(topic) ? subscription != "." && subscription != ".."
                                                   : name && name->domain == model::Domain::kPersistent;
  return name && supported && path.find("/./") == std::string::npos && path.find("/../") == std::string::npos;
}

std::optional<Warning> predict_topic_deletion(const model::Snapshot& snapshot, const model::TopicView& topic,
                                              const std::set<std::string_view>& removed) {
  if (topic.scalable) return std::nullopt;  // brokers do not delete an inactive scalable topic
  const auto stays = [&](const model::CursorView& cursor) {
    return cursor.kind == model::CursorKind::kSubscription && !removed.contains(cursor.name);
  };
  const auto policy = model::effective_inactive_topic_policy(snapshot, topic).value;
  const bool has_producer = topic.loaded != model::Loaded::kNo && topic.publishers > 0;
  if (std::ranges::any_of(topic.cursors, stays)) {
    // Other subscriptions remain, so only the policy delete_when_subscriptions_caught_up can delete the topic. Warn
    // only if the topic has a producer; without a producer, the removal is already refused
    // (Protection::kTopicDeletion).
    if (!has_producer || policy != model::InactiveTopicPolicy{true, true}) return std::nullopt;
    bool loses_backlog = false;
    for (const auto& cursor : topic.cursors) {
      if (cursor.backlog_entries <= 0 || cursor.consumers > 0) continue;
      if (stays(cursor)) return std::nullopt;
      loses_backlog = loses_backlog || removed.contains(cursor.name);
    }
    if (!loses_backlog) return std::nullopt;
    return Warning{.risk = Risk::kTopicDeletion, .topic = {.deleted = true, .waits_for_producers = true}};
  }
  TopicDeletionPrediction emptied{.last_subscription = true, .deleted = std::nullopt};
  // Under the policy delete_when_no_subscriptions, the broker keeps a compacted topic, because it counts the
  // __compaction cursor as a subscription (PersistentTopic.isActive).
  if (policy)
    emptied.deleted =
        policy->deletes && (policy->when_caught_up || model::find_cursor(topic, "__compaction") == nullptr);
  if (emptied.deleted == false) return Warning{.risk = Risk::kLastSubscription, .topic = emptied};
  emptied.waits_for_producers = has_producer;
  return Warning{.risk = Risk::kTopicDeletion, .topic = emptied};
}

std::string allowed_pause_text(Duration abandoned_after) {
  return "detect.overrides allows it to be idle for " + format_duration(abandoned_after);
}

void add_counted_delayed_messages(const model::TopicView& topic, MessageSample& sample) {
  for (const model::CursorView& cursor : topic.cursors) {
    // Without a consumer, the count can include messages that have become due.
    const bool waits_for_messages = cursor.consumers > 0 && cursor.delayed_entries > 0;
    if (!waits_for_messages || !cursor.mark_delete) continue;
    const model::Position first_unacknowledged{cursor.mark_delete->ledger_id, cursor.mark_delete->entry_id + 1};
    if (first_unacknowledged > sample.newest_delayed) sample.newest_delayed = first_unacknowledged;
  }
}

}  // namespace tidemark::plan
