#include "detect/backfill.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "base/rounded.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/trend/traffic.h"

namespace tidemark::detect {
namespace {

using Samples = std::vector<history::Point>;
using ValuesByTime = std::map<TimeMs, double>;

// One series per rule. Its only sample has the time at which the rule's data was backfilled.
constexpr SeriesTable kBackfilled{"backfilled"};

void add_weighted(ValuesByTime& sums, const Samples& samples, double weight) {
  for (const auto& [at, value] : samples) sums[at] += weight * static_cast<double>(value);
}

Samples samples_of(const ValuesByTime& values) {
  Samples samples;
  for (const auto& [at, value] : values) samples.push_back({at, rounded(std::max(0.0, value))});
  return samples;
}

std::int64_t current_value(const UpdateContext& c, const std::string& name) {
  const auto* series = c.store.find(name);
  return series != nullptr ? series->last_value() : 0;
}

// Backfills a total over topics. Tidemark counts unloaded topics and broker metrics do not, so the older samples are
// raised to the level of the first recorded one. The difference would otherwise look like growth.
void backfill_total(const UpdateContext& c, const std::string& name, Samples samples, Duration window) {
  if (const auto* series = c.store.find(name)) {
    const auto first = series->first();
    std::erase_if(samples, [&](const auto& sample) { return sample.at >= first.at; });
    if (samples.empty()) return;
    const auto unloaded = std::max<std::int64_t>(0, first.value - samples.back().value);
    for (auto& sample : samples) sample.value += unloaded;
  }
  c.store.prepend(name, samples, window);
}

// Backfills the mean usage of all ledger disks, weighted as in cluster_usage(). Does nothing if a disk has no history,
// because the mean of the other disks is not comparable with later samples.
void backfill_cluster_usage(const UpdateContext& c, const history::TrendBackfill& trends) {
  const bool sized = capacity_of(c.snapshot) > 0;
  ValuesByTime usage;
  ValuesByTime weights;
  for (const auto& bookie : c.snapshot.bookies) {
    if (!bookie.reachable) continue;
    const auto dirs = trends.disks.find(bookie.name);
    const auto size = sized ? static_cast<double>(*bookie.capacity_bytes) : 1;
    for (const auto& [dir, ratio] : bookie.dir_usage_ratio) {
      if (dirs == trends.disks.end() || !dirs->second.contains(dir)) return;
      const auto& samples = dirs->second.at(dir);
      const auto weight = size / static_cast<double>(bookie.dir_usage_ratio.size());
      add_weighted(usage, samples, weight);
      for (const auto& sample : samples) weights[sample.at] += weight;
    }
  }
  for (auto& [at, value] : usage) value /= weights.at(at);
  c.store.prepend(kAllDisks, samples_of(usage), c.thresholds.disk_window);
}

// Broker metrics do not show why a backlog existed, so it is divided in the proportions of the current backlog.
void backfill_backlog(const UpdateContext& c, const std::string& ns, const Samples& backlog) {
  std::map<StorageCause, double> current;
  double total = 0;
  for (const auto cause : kBacklogCauses) {
    const auto bytes = static_cast<double>(current_value(c, backlog_series(cause, ns)));
    if (bytes > 0) current[cause] = bytes;
    total += bytes;
  }
  if (current.empty()) current[StorageCause::kIdle] = total = 1;
  for (const auto& [cause, bytes] : current) {
    ValuesByTime share;
    add_weighted(share, backlog, bytes / total);
    backfill_total(c, backlog_series(cause, ns), samples_of(share), c.thresholds.disk_window);
  }
}

void backfill_stored(const UpdateContext& c, const std::string& ns, const history::TrendBackfill& trends) {
  const auto window = c.thresholds.disk_window;
  if (!trends.stored.contains(ns) || !trends.backlog.contains(ns)) {
    // A namespace without size history counts as constant, so that none of the disk growth is attributed to it.
    auto flat = trends.published;
    for (auto& sample : flat) sample.value = 0;
    if (c.store.find(total_series(ns)) == nullptr) return;
    backfill_total(c, total_series(ns), flat, window);
    backfill_total(c, acknowledged_series(ns), flat, window);
    return backfill_backlog(c, ns, flat);
  }
  ValuesByTime acknowledged;
  add_weighted(acknowledged, trends.stored.at(ns), 1);
  add_weighted(acknowledged, trends.backlog.at(ns), -1);
  backfill_total(c, total_series(ns), trends.stored.at(ns), window);
  backfill_total(c, acknowledged_series(ns), samples_of(acknowledged), window);
  backfill_backlog(c, ns, trends.backlog.at(ns));
}

}  // namespace

void backfill_trends(const UpdateContext& c, const history::TrendBackfill& trends) {
  const auto window = c.thresholds.disk_window;
  for (const auto& [bookie, dirs] : trends.disks) {
    for (const auto& [dir, samples] : dirs) c.store.prepend(disk_series(bookie, dir), samples, window);
  }
  backfill_cluster_usage(c, trends);
  c.store.prepend(kPublished, trends.published, window);
  c.store.prepend(kDispatched, trends.dispatched, window);
  for (const auto& [ns, policies] : c.snapshot.namespaces) backfill_stored(c, ns, trends);
  const auto mark = [&](const char* rule, bool backfilled) {
    const auto name = kBackfilled.name(rule);
    if (backfilled && c.store.find(name) == nullptr) c.store.add(name, c.snapshot.at_ms, 1, window);
  };
  mark("disk_full_forecast", !trends.disks.empty());
  mark("disk_growth_flat_traffic", !trends.disks.empty());
}

void add_history_source(const history::TimeSeriesStore& store, model::Finding& finding) {
  const auto* backfilled = store.find(kBackfilled.name(finding.rule));
  if (backfilled != nullptr && finding.since_ms < backfilled->last_ms() && !finding.evidence.contains("history_source"))
    finding.evidence.emplace_back("history_source", std::string("Prometheus"));
}

}  // namespace tidemark::detect
