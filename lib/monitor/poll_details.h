#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "advice/command.h"
#include "history/history.h"
#include "monitor/cursor_trends.h"
#include "poller/inventory/cluster_state.h"

namespace tidemark::monitor {

struct PollResult;

struct RecentError {
  std::string message;
  TimeMs first_ms = 0;  // when the error first occurred
  TimeMs last_ms = 0;   // when the error last occurred
};

// Chart data, recent errors and access details for the HTTP API. They are copied after each poll, because the API
// thread must not read the monitor's own state. The size does not depend on the number of healthy topics. Immutable
// once published.
struct PollDetails {
  PollDetails() = default;
  // Call on the evaluation thread, after `result` has been evaluated.
  PollDetails(const PollDetails& previous, const PollResult& result, const history::History& history,
              const inventory::ClusterState& state);

  // Returns a time series of disk usage or throughput by its name in the history. It is empty if there is none.
  std::span<const history::Point> points(std::string_view name) const;

  // The time series of disk usage and publish throughput, by name.
  std::map<std::string, std::vector<history::Point>, std::less<>> series;
  CursorTrends cursors;
  std::vector<RecentError> errors;  // the most recent first
  std::string access_description;
  std::vector<std::string> not_visible;  // what the access mode and the settings hide from Tidemark
  // The connection arguments, such as the URL, for the commands that the web UI suggests.
  advice::Invocation invocation;
};

}  // namespace tidemark::monitor
