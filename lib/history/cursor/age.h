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
  std::optional<TimeMs> latest;      // nothing shows activity after this time
  std::string_view latest_source;
  // The cursor has not been active after this time, which is never before `latest`. The time between them is an
  // estimate. Empty if all of the cursor's age is an estimate.
  std::optional<TimeMs> confirmed;
};

// When the cursor's oldest unacknowledged message reached the broker. Both bounds are empty without a known backlog.
struct BacklogStart {
  std::optional<TimeMs> earliest;
  std::optional<TimeMs> latest;
};

// Dates the start of the backlog from the current responses alone, as of when the cursor's position was read.
BacklogStart backlog_start(const model::TopicView& topic, const model::CursorView& cursor);

// Returns the earliest and latest possible time of the cursor's last activity, using both its history and current admin
// API responses.
LastActivity last_activity(const CursorHistory& history, const model::TopicView& topic,
                           const model::CursorView& cursor);

// Returns since when the current responses prove that the subscription has had no consumer: the topic's load if none
// has connected since, or its clean unload.
std::optional<TimeMs> no_consumer_since(const model::TopicView& topic, const model::CursorView& cursor);

// Saves the earliest and latest possible time of the cursor's last activity in `history`, because a topic reload resets
// the broker's timestamps. Call after CursorHistory::observe().
void keep_bounds(CursorHistory& history, const model::TopicView& topic, const model::CursorView& cursor);

}  // namespace tidemark::history
