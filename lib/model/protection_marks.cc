#include "model/protection_marks.h"

#include "model/names.h"
#include "model/topic_view.h"

namespace tidemark::model {

void ProtectionMarks::add(const TopicView& topic) {
  const auto add_shadow = [&](std::string_view source, std::string_view shadow) {
    all.emplace(without_partition(full_topic_name(source)), Protection::kShadowSource, "");
    all.emplace(without_partition(full_topic_name(shadow)), Protection::kShadow, "");
  };
  if (!topic.shadow_source.empty()) add_shadow(topic.shadow_source, topic.name);
  for (const auto& shadow : topic.shadow_topics) add_shadow(topic.name, shadow);
  if (topic.dead_letter_producer) all.emplace(without_partition(topic.name), Protection::kDeadLetter, "");
  for (const auto& cursor : topic.cursors) {
    if (cursor.replicated) all.emplace(without_partition(topic.name), Protection::kReplicated, cursor.name);
  }
}

bool ProtectionMarks::contains(std::string_view topic, Protection protection, std::string_view subscription) const {
  return !all.empty() && all.contains(std::tuple(without_partition(topic), protection, subscription));
}

}  // namespace tidemark::model
