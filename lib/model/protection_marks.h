#pragma once

#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "model/protection.h"

namespace tidemark::model {

struct TopicView;

// Reasons to keep a subscription out of a cleanup that come from outside its own topic or partition. For example, a
// subscription that is replicated on one partition is protected on all partitions. The marks are therefore collected
// from all topics before any topic is evaluated.
struct ProtectionMarks {
  // Each mark is (topic without "-partition-N", protection, subscription). A mark for a whole topic has an empty
  // subscription name, and a mark for a subscription on every topic has an empty topic name.
  std::set<std::tuple<std::string, Protection, std::string>, std::less<>> all;

  // Records the topic's shadow topic relations, dead-letter producer and replicated subscriptions.
  void add(const TopicView& topic);
  // True if `protection` was recorded for this topic and subscription. A "-partition-N" suffix of `topic` is ignored.
  bool contains(std::string_view topic, Protection protection, std::string_view subscription = {}) const;
};

}  // namespace tidemark::model
