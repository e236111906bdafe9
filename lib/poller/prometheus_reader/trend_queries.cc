#include "poller/prometheus_reader/trend_queries.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/lookup.h"
#include "base/rounded.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "base/url.h"

namespace tidemark::prometheus_reader {
namespace {

using history::TrendBackfill;

// Returns a range query over the last `window`. Its step yields about as many samples as a history::Series stores.
Query trend_range_query(std::string promql, const model::Snapshot& snapshot, Duration window) {
  using namespace std::chrono_literals;
  const auto slot = window / history::Series::kSlots;
  const Duration unit = slot >= 30min ? 3600s : 1s;
  const auto step = std::max(unit, slot / unit * unit);
  const auto end = (snapshot.at_ms + snapshot.clock_offset.count()) / step.count() * step.count();
  return {std::move(promql), end - window / step * step.count(), end, step};
}

// Merges samples into `points`, keeping one per timestamp.
void merge_samples(const TimeSeries& series, double scale, Duration clock_offset, std::vector<history::Point>& points) {
  for (const auto& [at, value] : series.samples) points.push_back({at - clock_offset.count(), rounded(value * scale)});
  std::ranges::stable_sort(points, {}, &history::Point::at);
  const auto same_time = [](const auto& a, const auto& b) { return a.at == b.at; };
  points.erase(std::unique(points.begin(), points.end(), same_time), points.end());
}

std::string host_of_address(const std::string& address) {
  return urls::parse_host_port(address).value_or(urls::HostPort{}).host;
}

std::string find_pod_name(const TimeSeries& series) {
  return value_or_default(series.labels, "pod", series.label("kubernetes_pod_name"));
}

// True if two host names are equal, or one is a qualified form of the other. A bookie's host name on Kubernetes starts
// with its pod name.
bool is_same_host(const std::string& a, const std::string& b) {
  return !a.empty() && !b.empty() && (a == b || a.starts_with(b + ".") || b.starts_with(a + "."));
}

// Returns the disk usage series in `result` that belong to `bookie`, matched by address, pod name or host name. The
// list is empty if the exact address is absent and several scrape targets match.
std::vector<const TimeSeries*> find_bookie_series(const std::string& bookie, const ClusterLabels& labels,
                                                  const QueryResult& result) {
  std::vector<const TimeSeries*> exact;
  std::map<std::string, std::vector<const TimeSeries*>> by_target;
  const auto host = host_of_address(bookie);
  for (const auto& series : result) {
    const auto ns = find_kubernetes_namespace(series);
    if (!ns.empty() && !labels.target_namespace.empty() && ns != labels.target_namespace) continue;
    const auto instance = series.label("instance");
    if (is_same_host(host, find_pod_name(series))) {
      // Group by Kubernetes namespace, because a pod's `instance` label changes when it restarts.
      by_target[ns].push_back(&series);
    } else if (instance == bookie) {
      exact.push_back(&series);
    } else if (is_same_host(host, host_of_address(instance))) {
      by_target[instance].push_back(&series);
    }
  }
  return exact.empty() && by_target.size() == 1 ? by_target.begin()->second : exact;
}

void add_disk_usage(const TimeSeries& series, Duration clock_offset, history::PointsByName& dirs) {
  constexpr std::string_view kDir = "_dir_";
  auto dir = series.label("__name__");
  dir = dir.substr(0, dir.rfind("_usage"));
  const auto prefix = dir.starts_with("bookie_index_") ? model::kIndexDirPrefix : std::string_view{};
  dir = std::string(prefix) + dir.erase(0, dir.find(kDir) + kDir.size());
  merge_samples(series, kMillion / kPercent, clock_offset, dirs[dir]);
}

TrendQuery disk_query(const ClusterLabels& labels, const model::Snapshot& snapshot, Duration window) {
  // Also match an empty `cluster` label, because bookies have that label only if the scrape configuration adds it. The
  // final comparison drops the disk usage of 0 that a bookie reports while it starts.
  auto promql = fmt::format(R"({{__name__=~"bookie_(ledger|index)_dir_.+_usage",cluster=~{}{}{}}} > 0)",
                            promql_any_of({"", labels.name, labels.target_cluster}), labels.selector.empty() ? "" : ",",
                            labels.selector);
  const auto ingest = [&labels, &snapshot](const QueryResult& result, TrendBackfill& trends) {
    for (const auto& bookie : snapshot.bookies) {
      for (const auto* series : find_bookie_series(bookie.name, labels, result))
        add_disk_usage(*series, snapshot.clock_offset, trends.disks[bookie.name]);
    }
    if (!trends.disks.empty() || std::ranges::any_of(snapshot.bookies, &model::BookieView::reachable)) return;
    // No bookie could be matched by address. Use the series whose `cluster` label has this cluster's name instead.
    for (const auto& series : result) {
      if (series.label("cluster") != labels.name || find_kubernetes_namespace(series) != labels.target_namespace)
        continue;
      const auto name = find_pod_name(series).empty() ? series.label("instance") : find_pod_name(series);
      if (!name.empty()) add_disk_usage(series, snapshot.clock_offset, trends.disks[name]);
    }
  };
  return {trend_range_query(std::move(promql), snapshot, window), ingest};
}

// Returns PromQL that yields one series of `metric` per topic, even if several Prometheus replicas scraped the topic or
// it has just changed brokers. With exposeTopicLevelMetricsInPrometheus=false, it yields each broker's namespace totals
// instead.
std::string one_series_per_topic(const ClusterLabels& labels, std::string_view metric) {
  return fmt::format(R"((max by ({0},topic,partition) ({1}{{{2},topic=~"(persistent|segment)://.+"}}) or )"
                     R"(max by ({0},instance) ({1}{{{2},topic=""}})))",
                     labels.namespace_label, metric, labels.matchers);
}

void add_storage_queries(const ClusterLabels& labels, const model::Snapshot& snapshot, Duration window,
                         std::vector<TrendQuery>& queries) {
  const auto offset = snapshot.clock_offset;
  // Subtract the bytes in tiered storage, so that these sizes match those from Tidemark's polls (results::StoredBytes).
  const auto stored = fmt::format("sum by ({0}) (({1} - {2} or {1}))", labels.namespace_label,
                                  one_series_per_topic(labels, "pulsar_storage_logical_size"),
                                  one_series_per_topic(labels, "pulsar_storage_offloaded_size"));
  const auto add_stored = [&labels, offset](const QueryResult& result, TrendBackfill& trends) {
    for (const auto& series : result)
      merge_samples(series, 1, offset, trends.stored[series.label(labels.namespace_label)]);
  };
  const auto add_published = [offset](const QueryResult& result, TrendBackfill& trends) {
    for (const auto& series : result) merge_samples(series, 1, offset, trends.published);
  };
  queries.push_back({trend_range_query(stored, snapshot, window), add_stored});
  queries.push_back(
      {trend_range_query("sum" + one_series_per_topic(labels, kThroughputInMetric), snapshot, window), add_published});
}

}  // namespace

bool reads_disk_history(const model::Snapshot& snapshot, const inventory::Filter& filter) {
  const bool is_narrow_scan = snapshot.is_scan && filter.has_place();
  return snapshot.shard.reads_bookies() && !is_narrow_scan;
}

TrendQuery exported_disk_query(const model::Snapshot& snapshot, Duration window) {
  // While a bookie does not respond, Tidemark exports its last known usage, which is no measurement.
  std::string promql = fmt::format(
      "max by (bookie, dir) (tidemark_bookie_dir_usage_ratio{{pulsar_cluster={0}}} unless ignoring (dir) "
      "tidemark_bookie_up{{pulsar_cluster={0}}} == 0)",
      promql_string(formats::escape_name(snapshot.cluster)));
  const auto ingest = [&snapshot](const QueryResult& result, TrendBackfill& trends) {
    for (const TimeSeries& series : result) {
      const std::string name = formats::unescape_name(series.label("bookie"));
      const auto bookie = std::ranges::find(snapshot.bookies, name, &model::BookieView::name);
      if (bookie == snapshot.bookies.end() || !bookie->reachable) continue;
      const std::string dir = formats::unescape_name(series.label("dir"));
      merge_samples(series, kMillion, snapshot.clock_offset, trends.disks[name][dir]);
    }
  };
  return {trend_range_query(std::move(promql), snapshot, window), ingest};
}

std::vector<TrendQuery> trend_queries(const ClusterLabels& labels, const model::Snapshot& snapshot,
                                      const inventory::Filter& filter, const config::Detect& thresholds) {
  std::vector<TrendQuery> queries;
  if (reads_disk_history(snapshot, filter)) queries.push_back(disk_query(labels, snapshot, thresholds.disk_window));
  if (snapshot.covers_all_topics()) add_storage_queries(labels, snapshot, thresholds.disk_window, queries);
  return queries;
}

model::Snapshot with_disk_usage_from_prometheus(model::Snapshot snapshot, const TrendBackfill& trends) {
  constexpr Duration kMaxAge = std::chrono::hours{2};
  // If any bookie is known to be down, leave the snapshot unchanged. Old Prometheus samples would make that bookie look
  // reachable.
  if (std::ranges::any_of(snapshot.bookies, &model::BookieView::down)) return snapshot;
  for (const auto& [name, dirs] : trends.disks) {
    model::BookieView scraped;
    scraped.name = name;
    scraped.reachable = true;
    for (const auto& [dir, points] : dirs) {
      if (points.empty() || snapshot.at_ms - points.back().at > kMaxAge.count()) continue;
      scraped.dir_usage_ratio[dir] = static_cast<double>(points.back().value) / kMillion;
    }
    if (scraped.dir_usage_ratio.empty()) continue;
    const auto known = std::ranges::find(snapshot.bookies, name, &model::BookieView::name);
    if (known == snapshot.bookies.end()) {
      snapshot.bookies.push_back(std::move(scraped));
    } else if (!known->reachable) {
      *known = std::move(scraped);
    }
  }
  return snapshot;
}

}  // namespace tidemark::prometheus_reader
