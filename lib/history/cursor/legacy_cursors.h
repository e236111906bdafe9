#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "history/cursor/cursor_history.h"

namespace tidemark::history {

// Passes the history of a migrated topic's subscriptions on to the scalable topic, so that a subscription that was
// abandoned before the migration keeps its age and its last consumer. Use one instance per poll. Not thread-safe.
class LegacyCursors {
 public:
  // Call for each cursor of a view with TopicView::segment_of, after its history has been updated.
  void add(const Observation& segment, const CursorHistory& history);
  // Call for each cursor of a scalable topic, after add() for its legacy segments and before its history is updated.
  void pass_on(Observation& scalable, ConsumerHistory& consumers) const;

 private:
  struct Merged {
    model::Inactivity inactivity;
    std::size_t segments = 0;
    std::shared_ptr<const model::ConsumerIdentity> consumer = {};
  };

  std::map<std::pair<std::string, std::string>, Merged> cursors_;  // by scalable topic and subscription
};

}  // namespace tidemark::history
