#include "detect/rules/disk/write_stop.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "detect/rules/disk/disks.h"

namespace tidemark::detect {
namespace {

// Returns true if writes stop when the directories in `filled` are full, in addition to those that already are.
bool stops_writes(const model::BookieView& bookie, const std::set<std::string_view>& filled) {
  if (filled.empty()) return false;
  const auto is_full = [&](const auto& dir) {
    return dir.second >= usage_limit_of(bookie) || filled.contains(dir.first);
  };
  const auto all_full = [&](const auto& dirs) { return !dirs.empty() && std::ranges::all_of(dirs, is_full); };
  return stops_on_any_disk(bookie) || all_full(bookie.dir_usage_ratio) || all_full(bookie.index_usage_ratio);
}

}  // namespace

// The setting is on by default since BookKeeper 4.18, which is also the first release to export the entry log size.
bool stops_on_any_disk(const model::BookieView& bookie) {
  return bookie.when_full.any_disk.value_or(bookie.logs.total_bytes.has_value());
}

std::optional<TimeMs> write_stop_ms(const model::BookieView& bookie, std::span<const model::DiskForecast> forecasts) {
  std::multimap<TimeMs, std::string_view> by_time;
  for (const auto& forecast : forecasts) {
    if (forecast.bookie == bookie.name && is_within_horizon(forecast)) by_time.emplace(*forecast.full_ms, forecast.dir);
  }
  std::set<std::string_view> filled;
  for (const auto& [at, dir] : by_time) {
    filled.insert(dir);
    if (stops_writes(bookie, filled)) return at;
  }
  return std::nullopt;
}

bool will_stop_writes(const model::BookieView& bookie, std::span<const model::DiskForecast> forecasts) {
  std::set<std::string_view> filled;
  for (const auto& forecast : forecasts) {
    if (forecast.bookie == bookie.name && forecast.fills) filled.insert(forecast.dir);
  }
  return stops_writes(bookie, filled);
}

}  // namespace tidemark::detect
