#pragma once
// Computes lower and upper bounds on the time of a cursor's last activity, from polls and from broker timestamps. A
// bound stays empty if there is no evidence for it. See docs/detection.md.

#include <optional>
#include <string_view>

#include "base/time.h"
#include "history/cursor/cursor_history.h"
#include "model/snapshot.h"

namespace tidemark::history {

// Labels an activity time that comes from Tidemark's own polls instead of a broker timestamp.
inline constexpr std::string_view kObserved = "observed";
// Labels an activity time that comes from the brokers' own metrics.
inline constexpr std::string_view kBrokerMetrics = "broker metrics in Prometheus";

struct LastActivity {
  std::optional<TimeMs> earliest;    // the cursor was active at or after this time
  std::string_view earliest_source;  // where `earliest` comes from, such as an admin API field name
  std::optional<TimeMs> latest;      // the cursor has not been active after this time
  std::string_view latest_source;
  // Set if `latest` is an estimate that bridges a gap in the broker metrics. It is the bound without that estimate.
  std::optional<TimeMs> confirmed_latest;
};

// Returns the earliest and latest possible time of the cursor's last activity, using only current admin API responses.
LastActivity bounds_from_responses(const model::TopicView& topic, const model::CursorView& cursor);

// Returns the earliest and latest possible time of the cursor's last activity, using both its history and current admin
// API responses.
LastActivity last_activity(const CursorHistory& history, const model::TopicView& topic,
                           const model::CursorView& cursor);

// Saves the earliest and latest possible time of the cursor's last activity in `history`, because a topic reload resets
// the broker's timestamps. Call after CursorHistory::observe().
void keep_bounds(CursorHistory& history, const model::TopicView& topic, const model::CursorView& cursor);

}  // namespace tidemark::history
