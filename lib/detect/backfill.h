#pragma once

#include "detect/rules/rule.h"
#include "history/backfill.h"

namespace tidemark::detect {

// Extends the time series of the growth and disk rules into the past. Samples that Tidemark recorded itself are kept.
// Call after the samples of the current poll are recorded. Needs exclusive access to the store.
void backfill_trends(const UpdateContext& c, const history::TrendBackfill& trends);

// Adds the evidence `history_source` to a growth or disk finding whose trend includes backfilled samples.
void add_history_source(const history::TimeSeriesStore& store, model::Finding& finding);

}  // namespace tidemark::detect
