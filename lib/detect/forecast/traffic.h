#pragma once
// Predicts what a topic will publish from what it has published. All functions are pure.

#include <optional>
#include <span>

#include "base/time.h"
#include "history/series/series.h"
#include "results/forecast.h"

namespace tidemark::detect {

// Returns the rate and the cycle of the traffic after the last point. It repeats the last week without a one-time
// burst, which is the seasonal naive method. After a surge it repeats the last day, and after a stop the last three.
// `published` holds the bytes published over time, counted from any level. `day` is the length of a day, which only
// shortened test settings change.
//
// A shorter history than a day may be a single batch. The result is then its mean rate, but at most three times that of
// its quietest third. It is nullopt if the history has less than an hour or three points.
std::optional<results::Traffic> predict_traffic(std::span<const history::Point> published, Duration day);

// Returns the bytes published by `days` from now, which must be finite and may be negative. The count starts at an
// arbitrary level, so only differences have a meaning.
double published_by(const results::Traffic& traffic, double days);

// The same, but counts only the ledgers that are closed by then, because brokers delete only those.
double closed_by(const results::Traffic& traffic, double days);

}  // namespace tidemark::detect
