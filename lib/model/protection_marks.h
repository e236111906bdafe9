#pragma once

#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "model/protection.h"

namespace tidemark::model {

struct TopicView;

// Reasons to protect subscriptions that a topic's own view does not show. They are collected before the topics are
// evaluated, because one partition can protect the other partitions, and a source topic its shadow topics.
struct ProtectionMarks {
  // Each mark is (topic without "-partition-N", protection, subscription). A mark for a whole topic has an empty
  // subscription name, and a mark for a subscription on every topic has an empty topic name.
  std::set<std::tuple<std::string, Protection, std::string>, std::less<>> all;

  void add(const TopicView& topic);
  // `topic` may be a partition.
  bool contains(std::string_view topic, Protection protection, std::string_view subscription = {}) const;
};

}  // namespace tidemark::model
