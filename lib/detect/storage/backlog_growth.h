#pragma once
// Reads the past growth of a backlog from the sizes and close times of its ledgers. Sizes are logical (one replica).
// All functions are pure.

#include <optional>
#include <span>
#include <vector>

#include "detect/thresholds.h"
#include "history/series/series.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

struct BacklogGrowth {
  // The bytes published to the topic over time, counted from an arbitrary level. Has at least two points.
  std::vector<history::Point> published;
  TimeMs since_ms = 0;       // the cursor has held every message since then
  double bytes_per_day = 0;  // the mean of the last week; 0 if `days_left` is 0
  // How long the topic can grow until a TTL or backlog quota stops it. Infinite if nothing does. It is 0 if the topic
  // has no producers, or if a policy already removes old data from the bookies as new data arrives.
  double days_left = 0;
};

// Interpolates linearly between `points`, which must not be empty. The value is constant outside of them.
double value_at(std::span<const history::Point> points, TimeMs at);

// True if the cursor has a known position and does not advance. The backlog of a slow consumer may be old, but its
// ledgers do not show whether it grows.
bool holds_position(const model::CursorVerdict& cursor);

// Returns the growth behind `slowest`, the topic's slowest cursor, in time linear in the `ledgers` that it pins.
// Returns nullopt if the cursor has held its position for less than detect.disk_min_history, as a nightly job does, or
// if the close times or the retention policy are unknown.
std::optional<BacklogGrowth> backlog_growth(const model::Snapshot& snapshot, const model::TopicView& topic,
                                            const model::Ledgers& ledgers, const model::CursorVerdict& slowest,
                                            const Thresholds& thresholds);

// Returns the bytes that the backlog of `slowest` will add within `period` at its growth_bytes_per_day, until a TTL or
// backlog quota stops it. Returns 0 if that rate is unknown.
double expected_growth(const model::Snapshot& snapshot, const model::TopicView& topic,
                       const model::CursorVerdict& slowest, Duration period);

}  // namespace tidemark::detect
