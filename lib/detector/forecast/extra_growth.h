#pragma once
// Checks the projection from the topics against the trend of a disk over days. The faster of the two counts. The
// projection overrules the trend only for data whose growth it knows to end; see growth_ends_within().

#include <span>

#include "detector/forecast/trend.h"
#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"

namespace tidemark::detector {

// Sets each disk's `extra_per_day`, unless its history is shorter than two thirds of detect.disk_min_history, and
// `evaluation.lasting_extra_usage_per_day`. `evaluation.growth` and the disks' sizes must be set. Only reads the store.
void add_extra_growth(const history::TimeSeriesStore& store, const Thresholds& thresholds,
                      results::Evaluation& evaluation);

// Returns the disk's growth per day in the slowest third of its last day, as far as it is not that of topics with a
// known end. Unlike `extra_per_day`, it depends neither on the day before nor on the other disks.
double last_day_growth_per_day(const results::Disk& disk, const history::TimeSeriesStore& store,
                               const Thresholds& thresholds);

// Subtracts the disk's share of `topic_bytes` from its `usage`. Before the first point of `topic_bytes`, that point
// applies.
UsageSeries without_topics(UsageSeries usage, const results::Disk& disk, std::span<const history::Point> topic_bytes);

}  // namespace tidemark::detector
