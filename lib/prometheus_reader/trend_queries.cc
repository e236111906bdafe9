#include "prometheus_reader/trend_queries.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/lookup.h"
#include "base/rounded.h"
#include "base/url.h"
#include "detect/rules/constants.h"
#include "detect/rules/subscription/count_series.h"
#include "formats/text/escape.h"

namespace tidemark::prometheus_reader {
namespace {

using history::TrendBackfill;

// Returns a range query over `window` at about the resolution of a history::Series.
Query trend_range(std::string promql, const model::Snapshot& snapshot, Duration window) {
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

std::string host_in(const std::string& address) {
  return urls::parse_host_port(address).value_or(urls::HostPort{}).host;
}

std::string pod_of(const TimeSeries& series) {
  return value_or_default(series.labels, "pod", series.label("kubernetes_pod_name"));
}

// True if two host names are equal, or one is a qualified form of the other. A bookie's host name on Kubernetes starts
// with its pod name.
bool is_same_host(const std::string& a, const std::string& b) {
  return !a.empty() && !b.empty() && (a == b || a.starts_with(b + ".") || b.starts_with(a + "."));
}

// Returns the disk usage series that a bookie exported. Returns nothing if that is ambiguous.
std::vector<const TimeSeries*> series_of_bookie(const std::string& bookie, const ClusterLabels& labels,
                                                const QueryResult& result) {
  std::vector<const TimeSeries*> exact;
  std::map<std::string, std::vector<const TimeSeries*>> by_target;
  const auto host = host_in(bookie);
  for (const auto& series : result) {
    const auto ns = target_namespace_of(series);
    if (!ns.empty() && !labels.target_namespace.empty() && ns != labels.target_namespace) continue;
    const auto instance = series.label("instance");
    if (is_same_host(host, pod_of(series))) {
      by_target[ns].push_back(&series);  // a pod's `instance` label changes when it restarts
    } else if (instance == bookie) {
      exact.push_back(&series);
    } else if (is_same_host(host, host_in(instance))) {
      by_target[instance].push_back(&series);
    }
  }
  return exact.empty() && by_target.size() == 1 ? by_target.begin()->second : exact;
}

void add_disk(const TimeSeries& series, Duration clock_offset, history::PointsByName& dirs) {
  constexpr std::string_view kDir = "_dir_";
  auto dir = series.label("__name__");
  dir = dir.substr(0, dir.rfind("_usage"));
  const auto prefix = dir.starts_with("bookie_index_") ? model::kIndexDirPrefix : std::string_view{};
  dir = std::string(prefix) + dir.erase(0, dir.find(kDir) + kDir.size());
  merge_samples(series, detect::kMillion / detect::kPercent, clock_offset, dirs[dir]);
}

TrendQuery disk_query(const ClusterLabels& labels, const model::Snapshot& snapshot, Duration window) {
  // Bookies export no cluster label, but their scrape targets may have one. A starting bookie reports a usage of 0.
  auto promql = fmt::format(R"({{__name__=~"bookie_(ledger|index)_dir_.+_usage",cluster=~{}{}{}}} > 0)",
                            promql_any_of({"", labels.name, labels.target_cluster}), labels.selector.empty() ? "" : ",",
                            labels.selector);
  const auto ingest = [&labels, &snapshot](const QueryResult& result, TrendBackfill& trends) {
    for (const auto& bookie : snapshot.bookies) {
      for (const auto* series : series_of_bookie(bookie.name, labels, result))
        add_disk(*series, snapshot.clock_offset, trends.disks[bookie.name]);
    }
    if (!trends.disks.empty() || std::ranges::any_of(snapshot.bookies, &model::BookieView::reachable)) return;
    // No bookie could be matched by address. Use the series whose `cluster` label has this cluster's name instead.
    for (const auto& series : result) {
      if (series.label("cluster") != labels.name || target_namespace_of(series) != labels.target_namespace) continue;
      const auto name = pod_of(series).empty() ? series.label("instance") : pod_of(series);
      if (!name.empty()) add_disk(series, snapshot.clock_offset, trends.disks[name]);
    }
  };
  return {trend_range(std::move(promql), snapshot, window), ingest};
}

// Selects a topic metric once per topic, even if several replicas scraped it or the topic has just moved. With
// exposeTopicLevelMetricsInPrometheus=false, each broker exports a namespace total instead.
std::string per_topic(const ClusterLabels& labels, std::string_view metric) {
  return fmt::format(R"((max by ({0},topic,partition) ({1}{{{2},topic=~"(persistent|segment)://.+"}}) or )"
                     R"(max by ({0},instance) ({1}{{{2},topic=""}})))",
                     labels.namespace_label, metric, labels.matchers);
}

void add_storage_queries(const ClusterLabels& labels, const model::Snapshot& snapshot, Duration window,
                         std::vector<TrendQuery>& queries) {
  const auto offset = snapshot.clock_offset;
  const auto add_size = [&](const std::string& bytes, history::PointsByName TrendBackfill::* member) {
    const auto ingest = [&labels, offset, member](const QueryResult& result, TrendBackfill& trends) {
      for (const auto& series : result)
        merge_samples(series, 1, offset, (trends.*member)[series.label(labels.namespace_label)]);
    };
    queries.push_back(
        {trend_range(fmt::format("sum by ({}) ({})", labels.namespace_label, bytes), snapshot, window), ingest});
  };
  const auto add_rate = [&](const char* metric, std::vector<history::Point> TrendBackfill::* member) {
    const auto ingest = [offset, member](const QueryResult& result, TrendBackfill& trends) {
      for (const auto& series : result) merge_samples(series, 1, offset, trends.*member);
    };
    queries.push_back({trend_range("sum" + per_topic(labels, metric), snapshot, window), ingest});
  };
  // As in detect::observe_stored(), sizes exclude tiered storage, and the backlog is capped at the remaining size.
  const auto stored = fmt::format("({0} - {1} or {0})", per_topic(labels, "pulsar_storage_logical_size"),
                                  per_topic(labels, "pulsar_storage_offloaded_size"));
  add_size(stored, &TrendBackfill::stored);
  add_size(fmt::format("{0} < {1} or {1}", stored, per_topic(labels, "pulsar_storage_backlog_size")),
           &TrendBackfill::backlog);
  // Query the publish rate after the sizes. disk_growth_flat_traffic needs the rate to report a finding, and the sizes
  // to name its cause. In this order, a timeout cannot produce a finding with the wrong cause.
  add_rate(kPublishedMetric, &TrendBackfill::published);
  add_rate("pulsar_throughput_out", &TrendBackfill::dispatched);
}

// Selects consumer counts, except those of system topics, the compactor and readers.
std::string consumer_counts(const ClusterLabels& labels, const std::string& matchers) {
  return fmt::format(R"({}{{{},{},topic!~"non-persistent:.+|.+/__[^/]*|persistent://pulsar/system/.+",)"
                     R"(subscription!~"__compaction|.*[rR]eader-[0-9a-f]{{10}}"}})",
                     kConsumersMetric, labels.matchers, matchers);
}

// Returns label matchers that select `topics`, divided into groups that fit in a URL.
std::vector<std::string> topic_groups(const std::set<std::string>& topics) {
  std::vector<std::string> groups;
  std::set<std::string> group;
  for (const auto& topic : topics) {
    group.insert(topic);
    if (!fits_in_url(topic_matchers(group))) groups.push_back(topic_matchers(std::exchange(group, {})));
  }
  if (!group.empty()) groups.push_back(topic_matchers(group));
  return groups;
}

void add_count_queries(const ClusterLabels& labels, const model::Snapshot& snapshot,
                       const model::TopicViewList& idle_topics, const inventory::Filter& filter, Duration window,
                       std::vector<TrendQuery>& queries) {
  using history::CountBackfill;
  const auto add = [&](const std::string& by, const std::string& consumers, CountBackfill TrendBackfill::* level) {
    // Query the connected subscriptions first, because their number can explain a growing number of idle ones.
    for (const auto member : {&CountBackfill::connected, &CountBackfill::idle}) {
      const auto ingest = [=, offset = snapshot.clock_offset](const QueryResult& result, TrendBackfill& trends) {
        for (const auto& series : result) {
          const auto name = level == &TrendBackfill::topic_counts ? topic_of(series) : series.label(by);
          merge_samples(series, 1, offset, (trends.*level.*member)[name]);
        }
      };
      const auto* comparison = member == &CountBackfill::idle ? "==" : ">";
      queries.push_back(
          {trend_range(fmt::format("sum by ({}) ({} {} bool 0)", by, consumers, comparison), snapshot, window),
           ingest});
    }
  };
  if (filter.topic.empty()) {
    const auto& ns = labels.namespace_label;
    const auto names = std::views::keys(snapshot.namespaces);
    auto matcher = ns + "=~" + promql_any_of(std::set(names.begin(), names.end()));
    if (!fits_in_url(matcher)) matcher = ns + R"(!="")";
    // A subscription counts once for all partitions or segments, and is connected if any of them has a consumer.
    add(ns,
        fmt::format(R"(max by ({},parent,subscription) (label_replace({},"parent","$1$2","topic",)"
                    R"re("segment(://.+)/[^/]+|(?:persistent)?(.+?)(?:-partition-[0-9]+)?")))re",
                    ns, consumer_counts(labels, matcher)),
        &TrendBackfill::namespace_counts);
  }
  for (const auto& topics : topic_groups(counted_topics(idle_topics))) {
    add("topic,partition", fmt::format("max by (topic,partition,subscription) ({})", consumer_counts(labels, topics)),
        &TrendBackfill::topic_counts);
  }
}

}  // namespace

std::set<std::string> counted_topics(const model::TopicViewList& topics) {
  std::multimap<std::int64_t, std::string, std::greater<>> by_count;
  for (const auto& topic : topics) {
    const auto idle = std::ranges::count_if(topic->cursors, [&](const auto& cursor) {
      const bool idle_cursor = cursor.consumers == 0 || topic->loaded == model::Loaded::kNo;
      return cursor.kind == model::CursorKind::kSubscription && idle_cursor;
    });
    if (idle >= detect::kMinIdlePerTopic) by_count.emplace(idle, topic->name);
    if (by_count.size() > detect::kMaxCountedTopics) by_count.erase(std::prev(by_count.end()));
  }
  const auto names = std::views::values(by_count);
  return {names.begin(), names.end()};
}

std::vector<Query> exported_count_queries(const model::Snapshot& snapshot, const std::set<std::string>& topics,
                                          Duration window) {
  std::set<std::string> label_values;
  for (const auto& topic : topics) label_values.insert(formats::escape_name(topic));
  std::vector<Query> queries;
  for (const auto& matchers : topic_groups(label_values)) {
    // Two instances export a topic while it moves.
    auto promql = fmt::format("max by (topic,connected) (tidemark_topic_subscriptions{{pulsar_cluster={},{}}})",
                              promql_string(formats::escape_name(snapshot.cluster)), matchers);
    queries.push_back(trend_range(std::move(promql), snapshot, window));
  }
  return queries;
}

void add_exported_counts(const QueryResult& result, Duration clock_offset, history::CountBackfill& counts) {
  for (const auto& series : result) {
    auto& by_topic = series.label("connected") == "true" ? counts.connected : counts.idle;
    merge_samples(series, 1, clock_offset, by_topic[formats::unescape_name(series.label("topic"))]);
  }
}

std::vector<TrendQuery> trend_queries(const ClusterLabels& labels, const model::Snapshot& snapshot,
                                      const model::TopicViewList& idle_topics, const inventory::Filter& filter,
                                      const detect::Thresholds& thresholds) {
  std::vector<TrendQuery> queries;
  const bool unfiltered = filter.tenant.empty() && filter.ns.empty() && filter.topic.empty();
  if (unfiltered && snapshot.scope.reports_cluster())
    queries.push_back(disk_query(labels, snapshot, thresholds.disk_window));
  if (unfiltered && snapshot.scope.is_whole_cluster())
    add_storage_queries(labels, snapshot, thresholds.disk_window, queries);
  // A sidecar counts only the topics that its broker currently owns, for which there is no comparable history.
  if (snapshot.scope.mode == model::DeploymentMode::kCluster)
    add_count_queries(labels, snapshot, idle_topics, filter, thresholds.growth_window, queries);
  return queries;
}

model::Snapshot with_scraped_disks(model::Snapshot snapshot, const TrendBackfill& trends) {
  constexpr Duration kMaxAge = std::chrono::hours{2};
  // Older samples must not bring a dead bookie back, under its own name or another one.
  if (std::ranges::any_of(snapshot.bookies, &model::BookieView::down)) return snapshot;
  for (const auto& [name, dirs] : trends.disks) {
    model::BookieView scraped;
    scraped.name = name;
    scraped.reachable = true;
    for (const auto& [dir, points] : dirs) {
      if (points.empty() || snapshot.at_ms - points.back().at > kMaxAge.count()) continue;
      scraped.dir_usage_ratio[dir] = static_cast<double>(points.back().value) / detect::kMillion;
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
