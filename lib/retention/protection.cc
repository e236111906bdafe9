#include "retention/protection.h"

#include <algorithm>

#include "model/names.h"

namespace tidemark::retention {
namespace {

std::string_view without_partition(std::string_view topic) {
  const auto name = model::parse_topic(topic);
  return name ? name->parent : topic;
}

}  // namespace

Protections::Protections(const model::Snapshot& snapshot) : snapshot_(snapshot) {
  for (const auto& topic : snapshot.topics) {
    const auto name = without_partition(topic->name);
    if (!topic->shadow_source.empty()) add_shadow(topic->shadow_source, topic->name);
    for (const auto& shadow : topic->shadow_topics) add_shadow(topic->name, shadow);
    if (topic->dead_letter_producer || !model::dead_letter_suffix(name).empty()) dead_letter_topics_.insert(name);
    for (const auto& cursor : topic->cursors) {
      if (cursor.replicated) replicated_.emplace(name, cursor.name);
    }
  }
}

void Protections::add_shadow(std::string_view source, std::string_view shadow) {
  shadow_sources_.emplace(without_partition(model::full_topic_name(source)));
  shadows_.emplace(without_partition(model::full_topic_name(shadow)));
}

std::string_view Protections::reason(const model::TopicView& topic, const model::CursorView& cursor) const {
  const auto all = reasons(topic, cursor);
  return all.empty() ? std::string_view() : all.front();
}

std::vector<std::string_view> Protections::reasons(const model::TopicView& topic,
                                                   const model::CursorView& cursor) const {
  std::vector<std::string_view> all;
  if (cursor.kind != model::CursorKind::kSubscription) return all;
  const auto name = without_partition(topic.name);
  if (replicated_.contains({name, cursor.name})) all.push_back(kReplicatedReason);
  if (shadows_.contains(name)) all.push_back(kShadowReason);
  if (shadow_sources_.contains(name)) all.push_back(kShadowSourceReason);
  if (dead_letter_topics_.contains(name)) all.push_back(kDeadLetterReason);
  return all;
}

bool Protections::expiration_is_unsafe(std::string_view ns) const {
  // Topics are sorted by name, so the topics of a namespace are adjacent.
  const auto prefix = "persistent://" + std::string(ns) + "/";
  auto topic = std::partition_point(snapshot_.topics.begin(), snapshot_.topics.end(),
                                    [&](const auto& view) { return view->name < prefix; });
  for (; topic != snapshot_.topics.end() && (*topic)->name.starts_with(prefix); ++topic) {
    for (const auto& cursor : (*topic)->cursors) {
      if (!cursor.replicated && !reason(**topic, cursor).empty()) return true;
    }
  }
  return false;
}

bool Protections::is_shadow(const model::TopicView& topic) const {
  return shadows_.contains(without_partition(topic.name));
}

void Protections::annotate(const model::TopicView& topic, const model::CursorView& cursor, model::State state,
                           std::string& keep_reason) const {
  if (model::is_leftover(state) || state == model::State::kIdle) {
    if (keep_reason.empty()) keep_reason = reason(topic, cursor);
    return;
  }
  // A non-empty `keep_reason` silences a subscription's findings. Clear it if Tidemark set it in an earlier poll,
  // because the subscription may be in use again.
  for (const auto built_in : {kReplicatedReason, kDeadLetterReason, kShadowReason, kShadowSourceReason}) {
    if (keep_reason == built_in) keep_reason.clear();
  }
}

}  // namespace tidemark::retention
