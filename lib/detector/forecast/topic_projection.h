#pragma once
// Builds the model of a topic's future size from its publish rate, its cursors and its policies. projected_size.h
// evaluates the model. All functions are pure.

#include <optional>
#include <span>

#include "detector/cursor/cursor_context.h"
#include "detector/storage/topic_storage.h"
#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"
#include "model/results/totals.h"

namespace tidemark::detector {

// True for a periodic job whose next run, according to its learned schedule, is not overdue.
bool is_within_schedule(const results::Topic& topic, const model::CursorVerdict& cursor, TimeMs now);

// True if the topic must be forecast individually, because it has a growing backlog, recently read ledger close times,
// or data that could not be read. TopicPools covers all other topics. For a topic with retained data,
// close times count as recent for a day.
bool needs_own_projection(const EvaluatedTopic& c, const results::TopicTotals& totals, const Thresholds& thresholds);

// Builds the model of one topic's future size. Returns nullopt if the topic has no publish rate, was not read, or is
// being offloaded. `cursors` is in the order of `c.verdicts`.
std::optional<results::TopicProjection> project_topic(const EvaluatedTopic& c, std::span<const CursorContext> cursors,
                                                      const history::TimeSeriesStore& store,
                                                      const results::TopicTotals& totals, const Thresholds& thresholds);

}  // namespace tidemark::detector
