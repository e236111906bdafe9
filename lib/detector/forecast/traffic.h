#pragma once
// Predicts what a topic will publish from what it has published. All functions are pure.

#include <optional>
#include <span>

#include "base/time.h"
#include "history/series/series.h"
#include "model/results/forecast.h"

namespace tidemark::detector {

// Predicts the traffic after the last point of `published`, a series of cumulative bytes. Assumes that the last week
// repeats (the seasonal naive method), without one-time bursts. If the last day shows that the traffic has changed,
// that week is scaled to the new level. `day` is 24 hours except in tests.
//
// A history shorter than a day may show just one batch. The result is then the mean rate, capped at three times the
// rate in the quietest third of the history. Returns nullopt with less than an hour of history, or under three points
// in such a short history.
std::optional<results::Traffic> predict_traffic(std::span<const history::Point> published, Duration day);

// Returns the predicted cumulative published bytes at `days` from now, which must be finite and may be negative. As
// with a Prometheus counter, only the difference between two results is meaningful.
double cumulative_published_bytes(const results::Traffic& traffic, double days);

// Like cumulative_published_bytes(), but counts only the ledgers that are closed by then, because brokers delete only
// closed ledgers.
double cumulative_closed_ledger_bytes(const results::Traffic& traffic, double days);

}  // namespace tidemark::detector
