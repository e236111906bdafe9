#pragma once
// How much is published and sent out over time, for the rules that ask whether traffic explains what grows.

#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Some broker is away, and for less than a day: its topics and their clients are on their way to the others. After that
// they have arrived, and it is missed by nobody.
bool is_broker_away(const model::Snapshot& snapshot);

// While brokers are away, or too few bookies take writes, consumers show as 0 and what is published is counted
// again with each try: such a poll tells nothing about traffic or growth.
bool is_outage(const model::Snapshot& snapshot);

// The figures, in bytes a second.
inline constexpr const char* kPublished = "published";
inline constexpr const char* kDispatched = "dispatched";

// Takes the rates of this poll, unless it is of an outage.
void observe_traffic(const model::Snapshot& snapshot, const Thresholds& limits, history::TimeSeriesStore& figures);

}  // namespace tidemark::detect
