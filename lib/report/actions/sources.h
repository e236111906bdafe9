#pragma once
// The parts of ranked_actions(). Each function appends the actions for one kind of cause, in any order.

#include <cstddef>
#include <string_view>
#include <vector>

#include "report/actions/actions.h"
#include "report/actions/steps.h"

namespace tidemark::report {

inline constexpr std::size_t kMaxActions = 20;

// For the backlogs of cursors.
void add_backlog_actions(const Situation& situation, std::vector<Action>& out);
// For the data that retention policies keep.
void add_retention_actions(const Situation& situation, std::vector<Action>& out);
// For the disk space that is not topic data.
void add_bookie_actions(const Situation& situation, std::vector<Action>& out);

// Returns the values for a step about a topic or partition, including those of steps::kStats.
Subject topic_subject(const results::Evaluation& evaluation, std::string_view topic);

}  // namespace tidemark::report
