#include "retention/protection.h"

#include <algorithm>

#include "model/names.h"

namespace tidemark::retention {

using Mark = model::ProtectionMarks::Kind;

Protections::Protections(const model::Snapshot& snapshot) : snapshot_(snapshot), marks_(snapshot.protection_marks) {
  if (marks_) return;
  auto marks = std::make_shared<model::ProtectionMarks>();
  for (const auto& topic : snapshot.topics) marks->add(*topic);
  marks_ = std::move(marks);
}

std::string_view Protections::reason(const model::TopicView& topic, const model::CursorView& cursor) const {
  const auto all = reasons(topic, cursor);
  return all.empty() ? std::string_view() : all.front();
}

std::vector<std::string_view> Protections::reasons(const model::TopicView& topic,
                                                   const model::CursorView& cursor) const {
  std::vector<std::string_view> all;
  if (cursor.kind != model::CursorKind::kSubscription) return all;
  if (marks_->contains(topic.name, Mark::kReplicated, cursor.name)) all.push_back(kReplicatedReason);
  if (is_shadow(topic)) all.push_back(kShadowReason);
  if (marks_->contains(topic.name, Mark::kShadowSource)) all.push_back(kShadowSourceReason);
  const bool dead_letter = marks_->contains(topic.name, Mark::kDeadLetterProducer) ||
                           !model::dead_letter_suffix(model::without_partition(topic.name)).empty();
  if (dead_letter) all.push_back(kDeadLetterReason);
  return all;
}

bool Protections::expiration_is_unsafe(const model::TopicView& topic) const {
  return std::ranges::any_of(topic.cursors,
                             [&](const auto& cursor) { return !cursor.replicated && !reason(topic, cursor).empty(); });
}

bool Protections::expiration_is_unsafe(std::string_view ns) const {
  // Topics are sorted by name, so the topics of a namespace are adjacent.
  const auto prefix = "persistent://" + std::string(ns) + "/";
  auto topic = std::partition_point(snapshot_.topics.begin(), snapshot_.topics.end(),
                                    [&](const auto& view) { return view->name < prefix; });
  for (; topic != snapshot_.topics.end() && (*topic)->name.starts_with(prefix); ++topic) {
    if (expiration_is_unsafe(**topic)) return true;
  }
  return false;
}

bool Protections::is_shadow(const model::TopicView& topic) const { return marks_->contains(topic.name, Mark::kShadow); }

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
