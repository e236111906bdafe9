#pragma once
// Builds a results::Evaluation from hand-written verdicts.

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "detect/topic_totals.h"
#include "results/builder.h"
#include "support/poll.h"

namespace tidemark::testing {

// Returns a copy of `name` that is never freed, for use in a verdict. Not thread-safe.
inline std::string_view intern(std::string_view name) {
  static std::set<std::string> names;
  return *names.emplace(name).first;
}

// Tells whether a topic keeps its details instead of being packed.
using IsDetailed = std::function<bool(std::string_view topic)>;
inline bool all_detailed(std::string_view /*topic*/) { return true; }
inline bool all_packed(std::string_view /*topic*/) { return false; }

// The evaluation has the topics of `poll` and those that `cursors` name, and no findings. Both may be in any order. The
// names in `cursors` must outlive the result.
inline results::Evaluation build_evaluation(std::vector<model::CursorVerdict> cursors, const Poll& poll = {},
                                            const IsDetailed& is_detailed = all_detailed) {
  std::map<std::string_view, results::Topic> topics;
  for (const auto& view : sorted(poll.topics)) topics[view->name].view = view;
  for (auto& cursor : cursors) topics[cursor.topic].cursors.push_back(std::move(cursor));

  results::Evaluation evaluation;
  evaluation.at_ms = poll.at_ms;
  results::Builder builder(evaluation, nullptr, topics.size());
  for (auto& [name, topic] : topics) {
    if (!topic.view) {
      auto view = std::make_shared<model::TopicView>();
      view->name = name;
      topic.view = view;
    }
    if (!std::ranges::is_sorted(topic.cursors, {}, &model::CursorVerdict::cursor))
      std::ranges::stable_sort(topic.cursors, {}, &model::CursorVerdict::cursor);
    topic.name = topic.view->name;
    topic.loaded = topic.view->loaded;
    topic.totals.topics = detect::compute_topic_totals({poll, *topic.view, topic.cursors});
    builder.start(name);
    builder.add(topic);
    if (is_detailed(name)) builder.keep_details(topic, {});
  }
  std::move(builder).finish(poll);
  return evaluation;
}

}  // namespace tidemark::testing
