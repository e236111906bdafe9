#pragma once

#include <span>
#include <vector>

#include "detect/results/summarize.h"

namespace tidemark::testing {

// Returns an evaluation with only the rows and totals of `snapshot`. `verdicts` has the order of the snapshot's
// cursors; missing ones are unknown.
inline model::Evaluation summarized(const model::Snapshot& snapshot, std::vector<model::CursorVerdict> verdicts = {}) {
  model::Evaluation evaluation;
  evaluation.at_ms = snapshot.at_ms;
  const retention::Protections protections(snapshot);
  model::TopicSummary summary;
  std::size_t end = 0;
  for (const auto& topic : snapshot.topics) {
    end += topic->cursors.size();
    if (verdicts.size() < end) verdicts.resize(end);
    detect::summarize(snapshot, protections, *topic, std::span(verdicts).first(end).last(topic->cursors.size()), {},
                      summary);
    evaluation.rows.push_back({topic->name, summary, {}, snapshot.at_ms, nullptr});
    evaluation.rows.back().expanded = true;
  }
  detect::add_totals(snapshot, evaluation);
  return evaluation;
}

}  // namespace tidemark::testing
