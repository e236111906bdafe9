#pragma once

#include <vector>

#include "detector/evaluate.h"
#include "support/poll.h"
#include "support/topic_list.h"

namespace tidemark::testing {

struct Evaluated : results::Evaluation {
  // The verdicts of all cursors, in the order in which the poll lists them. Their names point into the evaluation.
  std::vector<model::CursorVerdict> cursors;
};

// Calls detector::evaluate(). The topics and cursors of `poll` may be in any order.
inline Evaluated evaluate(const Poll& poll, history::History& history, const detector::Patterns& patterns,
                          const detector::Thresholds& thresholds) {
  const auto views = sorted(poll.topics);
  TopicList topics(views, history.table());
  Evaluated result{detector::evaluate(poll.with_marks(), topics, history, patterns, thresholds, {}), {}};
  for (const auto& view : poll.topics) {
    const auto topic = result.find_topic(view->name);
    for (const auto& cursor : view->cursors) result.cursors.push_back(*topic->find(cursor.name));
  }
  return result;
}

}  // namespace tidemark::testing
