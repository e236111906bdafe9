#pragma once

#include <utility>
#include <vector>

#include "detector/cursor/cursor_context.h"
#include "support/build_evaluation.h"

namespace tidemark::testing {

// Returns an evaluation with only the totals of `poll`. `verdicts` has the order of the poll's cursors; missing ones
// are unknown.
inline results::Evaluation summarized(const Poll& poll, std::vector<model::CursorVerdict> verdicts = {}) {
  std::size_t count = 0;
  for (const auto& topic : poll.topics) {
    for (const auto& cursor : topic->cursors) {
      auto& verdict = count < verdicts.size() ? verdicts[count] : verdicts.emplace_back();
      ++count;
      verdict.topic = topic->name;
      verdict.cursor = cursor.name;
      if (detector::consumers_are_fresh(poll, *topic, cursor))
        verdict.connection = cursor.consumers > 0 ? model::Connection::kConnected : model::Connection::kIdle;
    }
  }
  verdicts.resize(count);
  return build_evaluation(std::move(verdicts), poll);
}

}  // namespace tidemark::testing
