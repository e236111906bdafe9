#include "detect/rules/disk/temporary_growth.h"

#include <algorithm>
#include <optional>

#include "detect/rules/constants.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/rule_state.h"
#include "model/policies.h"

namespace tidemark::detect {
namespace {

std::int64_t growth_of(const std::vector<history::Point>& points) {
  return points.empty() ? 0 : points.back().value - points.front().value;
}

// Returns the start of the growth: the last sample at which at most 5% of the increase had occurred.
TimeMs began_at(const std::vector<history::Point>& points) {
  const auto threshold = points.front().value + growth_of(points) / 20;
  TimeMs at = points.front().at;
  for (const auto& point : points) {
    if (point.value <= threshold) at = point.at;
  }
  return at;
}

// Returns the maximum lifetime of acknowledged or unacknowledged data, or nullopt if it is unlimited or unknown.
std::optional<TimeMs> lifetime_ms(const model::Snapshot& snapshot, const model::NamespaceView& ns, bool acknowledged) {
  constexpr std::int64_t kMinute = 60000;
  const auto retention = model::retention_of(ns, snapshot.defaults).value;
  const auto ttl = model::ttl_seconds_of(ns, snapshot.defaults).value.value_or(0) / 60;
  if (!retention || retention->minutes < 0 || (!acknowledged && ttl == 0)) return std::nullopt;
  const auto minutes = acknowledged ? retention->minutes : std::max(retention->minutes, ttl);
  if (minutes == 0) return std::nullopt;
  return (minutes + snapshot.defaults.max_rollover_minutes.value_or(kDefaultRolloverMinutes)) * kMinute;
}

}  // namespace

std::vector<TemporaryGrowth> temporary_growths(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                                               TimeMs from) {
  std::vector<TemporaryGrowth> found;
  // An instance that monitors only part of the cluster cannot tell how much of the growth is temporary. It treats all
  // growth as permanent, so it may forecast a full disk too early.
  if (!snapshot.scope.is_whole_cluster()) return found;
  std::int64_t all = 0;
  for (const auto& [name, ns] : snapshot.namespaces) {
    const auto add = [&](const std::vector<history::Point>& points, std::int64_t bytes, bool acknowledged) {
      const auto lifetime = lifetime_ms(snapshot, ns, acknowledged);
      if (!lifetime || bytes <= 0) return;
      const auto ends = began_at(points) + *lifetime;
      if (ends > snapshot.at_ms) found.push_back({ends, static_cast<double>(bytes), name, acknowledged});
    };
    const auto stored = extended_points(store, total_series(name), from);
    const auto kept = points_in(store, acknowledged_series(name), from);
    const auto retained_growth = std::max<std::int64_t>(0, growth_of(kept));
    all += std::max<std::int64_t>(0, growth_of(stored));
    add(kept, retained_growth, true);
    add(stored, growth_of(stored) - retained_growth, false);
  }
  if (all <= 0) return {};
  for (auto& growth : found) growth.share /= static_cast<double>(all);
  std::sort(found.begin(), found.end(), [](const auto& a, const auto& b) { return a.ends_ms < b.ends_ms; });
  return found;
}

bool is_mostly_retention(const model::Snapshot& snapshot, const history::TimeSeriesStore& store, TimeMs from) {
  std::int64_t all = 0;
  std::int64_t retained = 0;
  for (const auto& [name, ns] : snapshot.namespaces) {
    all += std::max<std::int64_t>(0, growth_of(extended_points(store, total_series(name), from)));
    if (lifetime_ms(snapshot, ns, true)) retained += growth_of(points_in(store, acknowledged_series(name), from));
  }
  return 2 * retained > all;
}

}  // namespace tidemark::detect
