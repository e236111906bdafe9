#include "pulsar/retention/protection.h"

#include <algorithm>

#include "base/pattern.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/version.h"
#include "pulsar/retention/pins.h"
#include "pulsar/retention/view.h"

namespace tidemark::retention {
namespace {

using model::CursorKind;
using model::Protection;

// True if the name is that of a dead-letter or retry topic. Recognizes the names that Pulsar's clients generate and
// common custom names, also with a version or delay suffix such as "-v2" or ".5m".
bool has_dead_letter_name(std::string_view topic) {
  static const auto pattern = Pattern::compile(
      R"((?i)dead[-_.]?letter|^dl[qt][-_.]|(^|[-_./])(dlq|dlt|retry)([-_.]?v?\d+[a-z]*)?(-partition-\d+)?$)");
  const auto name = model::parse_topic(topic);
  return name && pattern->found_in(name->local);
}

// True for the topics of the exchanges and queues of AMQP on Pulsar.
bool has_amqp_name(std::string_view topic) {
  const auto name = model::parse_topic(topic);
  return name && name->local.starts_with("__amqp_");
}

// True if a subscription that is reported as not replicated can be trusted to be so. Pulsar 4.0.7 does not persist the
// replicated flag after a cursor reset, a skip or a creation through the admin API. The subscription must therefore
// have been created, or have had a consumer, since the topic was loaded.
bool replicated_flag_is_reliable(const model::TopicView& topic, const model::CursorView& cursor) {
  if (topic.loaded == model::Loaded::kNo || !cursor.stats_at_ms) return false;
  return cursor.flow_ms || is_at_or_before(topic.epoch_started_ms, cursor.created_ms);
}

bool has_consumer(const model::TopicView& topic, const model::CursorView& cursor) {
  return topic.loaded != model::Loaded::kNo && cursor.consumers > 0;
}

// Returns whether the cursor has a backlog, or nullopt if that is unknown.
std::optional<bool> has_backlog(const model::TopicView& topic, const model::CursorView& cursor) {
  if (topic.loaded != model::Loaded::kNo && cursor.backlog_entries) return *cursor.backlog_entries > 0;
  if (!cursor.mark_delete || cursor.position_is_lower_bound) return std::nullopt;
  return pins_entries(topic.ledgers, *cursor.mark_delete);
}

// Protects the subscriptions marked in `to_be_removed` if their removal would delete messages that a connected reader
// has not read yet. A reader does not keep ledgers from being deleted, and skips deleted ledgers without an error.
void protect_readers(const model::Snapshot& snapshot, const model::TopicView& view,
                     const std::vector<bool>& to_be_removed, std::vector<model::ProtectionSet>& protections) {
  std::optional<model::Position> slowest_reader;
  for (const auto& cursor : view.cursors) {
    if (cursor.kind != CursorKind::kReader || !has_consumer(view, cursor)) continue;
    const auto position = cursor.mark_delete.value_or(model::Position{});
    slowest_reader = std::min(position, slowest_reader.value_or(position));
  }
  Topic topic;
  std::vector<std::size_t> cursor_indices;
  if (!slowest_reader || !fill_trim_inputs(snapshot, view, topic, cursor_indices)) return;
  topic.behavior = trim_behavior_for_version(snapshot.version);
  std::vector<std::size_t> removed;
  for (std::size_t i = 0; i < cursor_indices.size(); ++i) {
    if (to_be_removed[cursor_indices[i]]) removed.push_back(i);
  }
  // Predict the deletion again as if the slowest reader were durable. If less is freed, the reader would lose messages.
  const auto freed_bytes = [&] {
    const auto is_removed = [&](std::size_t i) { return std::ranges::binary_search(removed, i); };
    return freed_from_closed_ledgers(topic).without(is_removed).known_bytes();
  };
  const auto freed = freed_bytes();
  const auto bound = first_needed_ledger_without(topic, removed);
  topic.durable.push_back(view.ledgers.normalise(*slowest_reader));
  const bool passed =
      first_needed_ledger(topic, topic.durable.back()) >= std::min(bound, view.ledgers.list().back().id);
  if (passed || (freed && freed == freed_bytes())) return;
  for (const auto i : removed) {
    if (first_needed_ledger(topic, topic.durable[i]) < std::min(bound, view.ledgers.list().back().id))
      protections[cursor_indices[i]].insert(Protection::kReader);
  }
}

// Like protect_readers(), for a scalable topic. Its cursor positions are unknown, so any subscription with a backlog
// may be keeping the messages that a reader has not read yet.
void protect_segment_readers(const model::TopicView& topic, const std::vector<bool>& to_be_removed,
                             std::vector<model::ProtectionSet>& protections) {
  const auto is_reading = [](const auto& one) { return one.kind == CursorKind::kReader && one.backlog_entries > 0; };
  if (std::ranges::none_of(topic.cursors, is_reading)) return;
  for (std::size_t i = 0; i < topic.cursors.size(); ++i) {
    if (to_be_removed[i] && topic.cursors[i].backlog_entries > 0) protections[i].insert(Protection::kReader);
  }
}

// Protects the subscriptions marked in `to_be_removed` if their removal would let the broker delete the whole topic
// along with its other subscriptions. In the mode delete_when_subscriptions_caught_up, only a backlog or a producer
// keeps a topic (PersistentTopic.isActive).
void protect_against_topic_deletion(const model::Snapshot& snapshot, const model::TopicView& topic,
                                    const std::vector<bool>& to_be_removed,
                                    std::vector<model::ProtectionSet>& protections) {
  if (topic.loaded != model::Loaded::kNo && topic.publishers > 0) return;
  // The broker's switch is ignored, because a change at runtime does not stop the deletion.
  const std::optional<model::InactiveTopicPolicy> policy =
      model::configured_inactive_topic_policy(snapshot, topic).value;
  if (policy != model::InactiveTopicPolicy{.deletes = true, .when_caught_up = true}) return;
  std::vector<std::size_t> last_backlogs;
  bool has_others = false;
  for (std::size_t i = 0; i < topic.cursors.size(); ++i) {
    const auto& cursor = topic.cursors[i];
    if (cursor.kind != CursorKind::kSubscription) continue;
    const auto backlog = has_backlog(topic, cursor);
    if (!to_be_removed[i] && backlog == true && !has_consumer(topic, cursor)) return;
    if (to_be_removed[i] && backlog != false) last_backlogs.push_back(i);
    // Note whether deleting the topic could destroy a subscription that is still wanted. That includes a caught-up
    // subscription that is proposed for removal, because the operator may decline its removal.
    has_others = has_others || !to_be_removed[i] || backlog == false;
  }
  if (!has_others) return;
  for (const auto i : last_backlogs) protections[i].insert(Protection::kTopicDeletion);
}

}  // namespace

bool is_geo_replicated(const model::Snapshot& snapshot, const model::TopicView& topic) {
  if (topic.scalable) return false;  // Pulsar 5.0 does not replicate scalable topics
  const auto ns = snapshot.namespaces.find(topic.ns);
  if (ns != snapshot.namespaces.end() && ns->second.replication_clusters.size() > 1) return true;
  return std::ranges::count(topic.cursors, CursorKind::kReplicator, &model::CursorView::kind) > 0;
}

model::ProtectionSet Protections::topic_wide_protections(const model::TopicView& topic) const {
  model::ProtectionSet found;
  for (const auto protection : {Protection::kShadow, Protection::kShadowSource, Protection::kDeadLetter}) {
    if (snapshot_.protection_marks.contains(topic.classic_name(), protection)) found.insert(protection);
  }
  if (has_dead_letter_name(topic.name)) found.insert(Protection::kDeadLetter);
  if (has_amqp_name(topic.name)) found.insert(Protection::kAmqpQueue);
  // Pulsar 5 terminates a topic when migrating it to a scalable topic. Treat every terminated topic as migrated,
  // because the new scalable topic may not have been discovered yet.
  if (topic.terminated && model::parse_version(snapshot_.version).value_or(model::Version{5, 0, 0}).major >= 5)
    found.insert(Protection::kMigrated);
  return found;
}

std::vector<model::ProtectionSet> Protections::classify(const model::TopicView& topic,
                                                        const IsProposedForRemoval& is_proposed_for_removal) const {
  std::vector<model::ProtectionSet> protections(topic.cursors.size());
  std::vector<bool> to_be_removed(topic.cursors.size());
  const auto shared = topic_wide_protections(topic);
  const bool geo_replicated = is_geo_replicated(snapshot_, topic);
  for (std::size_t i = 0; i < topic.cursors.size(); ++i) {
    const auto& cursor = topic.cursors[i];
    if (cursor.kind != CursorKind::kSubscription) continue;
    auto& found = protections[i] = shared;
    if (snapshot_.protection_marks.contains(topic.classic_name(), Protection::kReplicated, cursor.name)) {
      found.insert(Protection::kReplicated);
    } else if (geo_replicated && !has_consumer(topic, cursor) && !replicated_flag_is_reliable(topic, cursor)) {
      found.insert(Protection::kMaybeReplicated);
    }
    if (snapshot_.protection_marks.contains("", Protection::kFunction, cursor.name) ||
        snapshot_.protection_marks.contains(topic.name, Protection::kFunction, cursor.name))
      found.insert(Protection::kFunction);
    if (snapshot_.protection_marks.contains(topic.name, Protection::kMaybeFunction, cursor.name))
      found.insert(Protection::kMaybeFunction);
    to_be_removed[i] = is_proposed_for_removal(i) && std::ranges::includes(waived_, found);
  }
  if (topic.scalable) {
    protect_segment_readers(topic, to_be_removed, protections);
  } else if (std::ranges::count(to_be_removed, true) > 0) {
    protect_readers(snapshot_, topic, to_be_removed, protections);
    protect_against_topic_deletion(snapshot_, topic, to_be_removed, protections);
  }
  return protections;
}

std::vector<Protection> Protections::reasons_not_to_expire(const model::TopicView& topic) const {
  const auto may_expire = [&](std::size_t i) { return !has_consumer(topic, topic.cursors[i]); };
  std::vector<Protection> first;
  first.reserve(topic.cursors.size());
  for (const auto& found : classify(topic, may_expire))
    first.push_back(found.empty() || topic.cursors[first.size()].replicated ? Protection::kNone : *found.begin());
  return first;
}

bool Protections::is_shadow(const model::TopicView& topic) const {
  return snapshot_.protection_marks.contains(topic.name, Protection::kShadow);
}

}  // namespace tidemark::retention
