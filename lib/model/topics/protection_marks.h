#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

namespace tidemark::model {

struct TopicView;

// The evidence in per-topic responses that subscriptions must be protected from cleanup. It is collected before topics
// are evaluated, because evidence on one topic can protect its other partitions or its shadow topics.
struct ProtectionMarks {
  enum class Kind : std::uint8_t { kShadow, kShadowSource, kDeadLetterProducer, kReplicated };

  // Topic name without "-partition-N", kind, and subscription name (only for kReplicated).
  std::set<std::tuple<std::string, Kind, std::string>, std::less<>> all;

  void add(const TopicView& topic);
  // `topic` may be a partition.
  bool contains(std::string_view topic, Kind kind, std::string_view subscription = {}) const;
};

}  // namespace tidemark::model
