#pragma once

#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "model/protection.h"

namespace tidemark::model {

struct TopicView;

// The evidence for protections that is not in a topic's own view. It is collected before topics are evaluated, because
// evidence on one topic can protect its other partitions or its shadow topics.
struct ProtectionMarks {
  // Topic name without "-partition-N", protection and subscription name. An empty name stands for any.
  std::set<std::tuple<std::string, Protection, std::string>, std::less<>> all;

  void add(const TopicView& topic);
  // `topic` may be a partition.
  bool contains(std::string_view topic, Protection protection, std::string_view subscription = {}) const;
};

}  // namespace tidemark::model
