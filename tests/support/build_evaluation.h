#pragma once
// Builds a results::Evaluation from hand-written verdicts.

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "detector/storage/backlog_causes.h"
#include "detector/topic_totals.h"
#include "model/name_glob.h"
#include "model/results/builder.h"
#include "pulsar/retention/removal.h"
#include "support/poll.h"

namespace tidemark::testing {

// Returns a copy of `name` that is never freed, for use in a verdict. Not thread-safe.
inline std::string_view intern(std::string_view name) {
  static std::set<std::string> names;
  return *names.emplace(name).first;
}

// Interns all names in `verdict`, so that it can outlive its evaluation. Not thread-safe.
inline void intern_names(model::CursorVerdict& verdict) {
  verdict.topic = intern(verdict.topic);
  verdict.cursor = intern(verdict.cursor);
  model::Details details;
  for (const auto& [name, value] : verdict.details) {
    const std::string_view* text = std::get_if<std::string_view>(&value);
    details.emplace_back(intern(name), text != nullptr ? model::DetailValue(intern(*text)) : value);
  }
  verdict.details = details;
  if (!verdict.tie) return;
  const auto tie = std::make_shared<model::Tie>(*verdict.tie);
  for (std::string_view& name : tie->cursors) name = intern(name);
  verdict.tie = tie;
}

// Places a cursor on a topic without a ledger list: removing all slower cursors frees `passed` bytes, and removing all
// cursors frees `total`. build_evaluation() takes these details out again.
inline void set_passed_bytes(model::CursorVerdict& verdict, std::int64_t passed, std::optional<std::int64_t> total) {
  verdict.details.emplace_back("test_passed_bytes", passed);
  verdict.details.emplace_back("test_total_bytes", total.value_or(-1));
}

inline model::FreedByRemoval take_passed_bytes(std::vector<model::CursorVerdict>& cursors) {
  std::multimap<std::int64_t, std::size_t> slowest_first;
  std::int64_t total = 0;
  for (std::size_t i = 0; i < cursors.size(); ++i) {
    model::Details others;
    std::optional<std::int64_t> passed;
    for (const auto& [name, value] : cursors[i].details) {
      if (name == "test_passed_bytes") passed = std::get<std::int64_t>(value);
      if (name == "test_total_bytes") total = std::get<std::int64_t>(value);
      if (!name.starts_with("test_")) others.emplace_back(name, value);
    }
    cursors[i].details = others;
    if (passed) slowest_first.emplace(*passed, i);
  }
  if (slowest_first.empty()) return {};
  model::FreedByRemoval::Chain chain;
  for (auto at = slowest_first.begin(); at != slowest_first.end(); ++at) {
    const std::int64_t end = std::next(at) != slowest_first.end() ? std::next(at)->first : total;
    const std::int64_t bytes = end - at->first;
    const model::FreedStorage freed{bytes, std::min(bytes, offloaded_or_zero(cursors[at->second]).reclaimable)};
    chain.push_back({at->second, end < 0 ? model::kUnknownSize : freed});
  }
  return {{chain}};
}

// The evaluation has the topics of `poll` and those that `cursors` name, and no findings. Both may be in any order. All
// cursors of a topic that have a model::Tie form one, whatever names it lists. The cursors of a topic in `poll` get
// their causes as in a real evaluation.
inline results::Evaluation build_evaluation(std::vector<model::CursorVerdict> cursors, const Poll& poll = {}) {
  struct Input {
    std::shared_ptr<const model::TopicView> view;
    std::vector<model::CursorVerdict> cursors;
  };
  const model::TopicViewList views = sorted(poll.topics);
  std::map<std::string_view, Input> inputs;
  for (const auto& view : views) inputs[view->name].view = view;
  for (auto& cursor : cursors) {
    if (cursor.group.empty()) cursor.group = model::escape_as_glob(cursor.cursor);  // as in every real verdict
    inputs[cursor.topic].cursors.push_back(std::move(cursor));
  }

  results::Evaluation evaluation;
  evaluation.at_ms = poll.at_ms;
  results::Builder builder(evaluation, inputs.size());
  for (auto& [name, input] : inputs) {
    model::TopicView name_only;
    name_only.name = name;
    const model::TopicView& view = input.view ? *input.view : name_only;
    results::Topic topic;
    topic.name = name;
    topic.loaded = view.loaded;
    topic.cursors = std::move(input.cursors);
    if (!std::ranges::is_sorted(topic.cursors, {}, &model::CursorVerdict::cursor))
      std::ranges::stable_sort(topic.cursors, {}, &model::CursorVerdict::cursor);
    topic.freed = take_passed_bytes(topic.cursors);
    if (!view.ledgers.empty() && view.cursors.size() == topic.cursors.size())
      topic.freed = retention::freed_by_removal(poll, view);
    topic.totals.topics = detector::compute_topic_totals({poll, view, topic.cursors});
    if (input.view) detector::assign_backlog({poll, view, topic.cursors}, /*findings=*/{}, topic);
    builder.add(topic, model::TopicView(view));
  }
  std::move(builder).finish(poll);
  return evaluation;
}

}  // namespace tidemark::testing
