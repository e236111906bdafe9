#pragma once

#include <algorithm>
#include <cstdint>

#include "results/evaluation.h"

namespace tidemark::results {

// Counts the topics that have an idle subscription whose position was not read. They count as evaluated, because the
// broker stats show that state, but the age, size and growth of the backlog are unknown. Thread-safe.
inline std::int64_t count_unread_backlogs(const Evaluation& evaluation) {
  const auto is_unread = [](const auto& cursor) { return cursor.state == model::State::kIdle && !cursor.mark_delete; };
  return std::ranges::count_if(evaluation.detailed_topics(), [&](const TopicPtr& topic) {
    return topic->totals.topics.evaluated > 0 && !topic->view->scalable &&
           std::ranges::any_of(topic->cursors, is_unread);
  });
}

}  // namespace tidemark::results
