#include "detect/rules/disk/filling.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "detect/rules/disk/stored.h"
#include "model/policies.h"

namespace tidemark::detect {
namespace {

using Points = std::vector<history::Point>;

Points since(const history::TimeSeriesStore& figures, const std::string& name, TimeMs from) {
  const auto* series = figures.find(name);
  auto points = series != nullptr ? series->points() : Points{};
  std::erase_if(points, [&](const auto& point) { return point.at < from; });
  return points;
}

std::int64_t growth_of(const Points& points) { return points.empty() ? 0 : points.back().value - points.front().value; }

// The last time at which next to nothing of the growth was there.
TimeMs began_at(const Points& points) {
  const auto little = points.front().value + growth_of(points) / 20;
  TimeMs at = points.front().at;
  for (const auto& point : points) {
    if (point.value <= little) at = point.at;
  }
  return at;
}

// How long what is acknowledged stays at most, or what is not; empty without an end, or where that is not known.
std::optional<TimeMs> stays_ms(const model::Snapshot& snapshot, const model::NamespaceView& ns, bool acknowledged) {
  constexpr std::int64_t kMinute = 60000;
  constexpr std::int64_t kDefaultRollover = 240;  // minutes: a ledger goes as a whole
  const auto retention = model::retention_of(ns, snapshot.defaults).value;
  const auto ttl = model::ttl_seconds_of(ns, snapshot.defaults).value.value_or(0) / 60;
  if (!retention || retention->minutes < 0 || (!acknowledged && ttl == 0)) return std::nullopt;
  const auto minutes = acknowledged ? retention->minutes : std::max(retention->minutes, ttl);
  if (minutes == 0) return std::nullopt;
  return (minutes + snapshot.defaults.max_rollover_minutes.value_or(kDefaultRollover)) * kMinute;
}

}  // namespace

std::vector<Filling> fillings(const model::Snapshot& snapshot, const history::TimeSeriesStore& figures, TimeMs from) {
  std::vector<Filling> found;
  // Of a part nobody knows what the others grew by; a forecast without this comes early, not late.
  if (snapshot.scope != model::MonitoringScope{}) return found;
  std::int64_t all = 0;
  for (const auto& [name, ns] : snapshot.namespaces) {
    const auto add = [&](const Points& points, std::int64_t bytes, bool acknowledged) {
      const auto stays = stays_ms(snapshot, ns, acknowledged);
      if (!stays || bytes <= 0) return;
      const auto ends = began_at(points) + *stays;
      if (ends > snapshot.at_ms) found.push_back({ends, static_cast<double>(bytes), name, acknowledged});
    };
    const auto stored = since(figures, stored_name(name), from);
    const auto kept = since(figures, part_name(Part::kKept, name), from);
    const auto grown_by_kept = std::max<std::int64_t>(0, growth_of(kept));
    all += std::max<std::int64_t>(0, growth_of(stored));
    add(kept, grown_by_kept, true);
    add(stored, growth_of(stored) - grown_by_kept, false);
  }
  if (all <= 0) return {};
  for (auto& one : found) one.share /= static_cast<double>(all);
  std::sort(found.begin(), found.end(), [](const auto& a, const auto& b) { return a.ends_ms < b.ends_ms; });
  return found;
}

}  // namespace tidemark::detect
