#include "monitor/poll_details.h"

#include <algorithm>

#include "detector/bookie/disks.h"
#include "detector/forecast/disk_history.h"
#include "detector/rule_state.h"
#include "monitor/access_text.h"
#include "monitor/cluster_monitor.h"

namespace tidemark::monitor {
namespace {

std::vector<RecentError> merge_recent_errors(const PollResult& result, std::vector<RecentError> errors) {
  constexpr std::size_t kMaxErrors = 50;
  const auto now = result.snapshot->at_ms;
  auto lines = result.problem_lines();
  if (result.evaluation->outage) lines.insert(lines.begin(), result.evaluation->outage->cause);
  lines.resize(std::min(lines.size(), kMaxErrors));
  for (auto& line : lines) {
    const auto known = std::ranges::find(errors, line, &RecentError::message);
    if (known != errors.end()) {
      known->last_ms = now;
    } else {
      errors.push_back({std::move(line), now, now});
    }
  }
  std::ranges::stable_partition(errors, [now](const auto& error) { return error.last_ms == now; });
  errors.resize(std::min(errors.size(), kMaxErrors));
  return errors;
}

}  // namespace

PollDetails::PollDetails(const PollDetails& previous, const PollResult& result, const history::History& history,
                         const inventory::ClusterState& state)
    : cursors(previous.cursors, *result.evaluation, history),
      errors(merge_recent_errors(result, previous.errors)),
      access_description(describe_access(state)),
      not_visible(list_unavailable_data(state)) {
  series[detector::kPublishRateSeries] = detector::points_in(history.series(), detector::kPublishRateSeries);
  // Include the latest measurement, so that a disk usage chart ends where the forecast starts.
  const auto copy = [&](const std::string& name) {
    if (const auto* measured = history.series().find(name)) series[name] = measured->points_with_latest();
  };
  copy(detector::kMeanDiskUsageSeries);
  for (const results::BookieDisks& disks : result.evaluation->measured_disks.bookies) {
    for (const results::Disk& disk : disks.directories) copy(detector::disk_series_name(disk.bookie, disk.dir));
  }
}

std::span<const history::Point> PollDetails::points(std::string_view name) const {
  const auto found = series.find(name);
  return found != series.end() ? found->second : std::span<const history::Point>();
}

}  // namespace tidemark::monitor
