#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "history/cursor/cursor_history.h"

namespace tidemark::history {

// When a topic is migrated to a scalable topic (Pulsar 5), its partitions become "legacy segments". This class copies
// their cursor history to the scalable topic, so that a subscription that was abandoned before the migration keeps its
// age and its last consumer. Use one instance per poll. Not thread-safe.
class LegacyCursors {
 public:
  // Records a cursor of a migrated partition (see TopicView::segment_of). Call after the cursor's history has been
  // updated.
  void add(const Observation& segment, const CursorHistory& history);
  // Gives a scalable topic's cursor the inactivity and last consumer that add() recorded. Call before the cursor's
  // history is updated.
  void copy_to_scalable_cursor(Observation& scalable, ConsumerHistory& consumers) const;

 private:
  // One subscription's history, combined over the migrated partitions.
  struct MergedHistory {
    model::Inactivity inactivity;
    std::size_t segments = 0;
    std::shared_ptr<const model::ConsumerIdentity> consumer = {};
  };

  std::map<std::pair<std::string, std::string>, MergedHistory> cursors_;  // by scalable topic and subscription
};

}  // namespace tidemark::history
