#pragma once
// Reduces a topic to the sizes and rates that cluster-wide rules and metrics need. The functions are thread-safe.

#include "detector/storage/topic_storage.h"
#include "model/results/totals.h"

namespace tidemark::detector {

// Converts messages per second to bytes per second. Returns 0 for negative or implausibly large rates.
double to_bytes_per_second(double rate, double message_size);

// Returns one topic's contribution to the cluster's topic counts, stored bytes and traffic rates.
results::TopicTotals compute_topic_totals(const EvaluatedTopic& c);

// True if an application's topic is unloaded, shows no data, and has not been modified for `min_age`. Its last ledger
// may have an unknown size. `totals` is the result of compute_topic_totals().
bool is_long_empty(const EvaluatedTopic& c, const results::TopicTotals& totals, Duration min_age);

}  // namespace tidemark::detector
