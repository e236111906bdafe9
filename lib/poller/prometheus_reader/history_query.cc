#include "poller/prometheus_reader/history_query.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "base/rounded.h"
#include "base/text/escape.h"
#include "poller/prometheus_reader/promql.h"

namespace tidemark::prometheus_reader {
namespace {

// Returns a label selector for the cluster without the closing brace, so that callers can add matchers.
std::string cluster_selector(std::string_view cluster) {
  return "{pulsar_cluster=" + promql_string(formats::escape_name(cluster));
}

std::optional<double> single_sample_value(const TimeSeries& row) {
  return row.samples.size() == 1 ? std::optional(row.samples.front().value) : std::nullopt;
}

// Step of the PromQL subquery that finds Tidemark instances. It equals Prometheus' default lookback delta, so no
// instance is missed.
constexpr Duration kInstanceSearchStep{5LL * 60000};

TimeMs seconds_to_ms(double seconds) { return rounded(seconds * 1000); }

// Builds a key from a sample's labels that is the same for all metrics of one cursor from one Tidemark instance.
std::string make_cursor_key(std::map<std::string, std::string> labels) {
  labels.erase("__name__");
  labels.erase("bound");
  labels.erase("state");
  std::string key;
  for (const auto& [name, value] : labels) {
    for (const auto& text : {name, value}) key += std::to_string(text.size()) + ':' + text;
  }
  return key;
}

}  // namespace

std::array<std::string, 6> export_queries(std::string_view cluster, Duration window) {
  const auto selector = cluster_selector(cluster);
  const auto range = promql_duration(window);
  const auto last = [&](const std::string& name) { return "last_over_time(" + name + selector + "}[" + range + "])"; };
  const std::string activity = "tidemark_cursor_last_activity_timestamp_seconds";
  const auto when = "max_over_time(timestamp(" + activity + selector + ",bound=\"latest\"})[" + range + ":15s])";
  return {last(activity),
          when,
          last("tidemark_cursor_mark_delete_ledger_id"),
          last("tidemark_cursor_mark_delete_entry_id"),
          last("tidemark_cursor_state_since_timestamp_seconds"),
          last("tidemark_cursor_individually_acknowledged_entries")};
}

std::string exporters_query(std::string_view cluster, Duration lookback) {
  // Find Tidemark instances by tidemark_inspection_queue_length, because it is exported only while cursor metrics are.
  const auto exporter = "tidemark_inspection_queue_length" + cluster_selector(cluster) + "}";
  return "max_over_time((time() + 0 * " + exporter + ")[" + promql_duration(lookback) + ":5m])";
}

std::vector<TimeMs> exporter_end_times(const QueryResult& exporters, TimeMs now) {
  std::vector<TimeMs> ends;
  for (const auto& row : exporters) {
    if (const auto seconds = single_sample_value(row)) ends.push_back(seconds_to_ms(*seconds));
  }
  std::sort(ends.begin(), ends.end(), std::greater<>());
  std::vector<TimeMs> moments;
  auto query_time = now;
  for (const auto end : ends) {
    if (end - kInstanceSearchStep.count() > query_time - kExportWindow.count()) continue;
    query_time = end + kInstanceSearchStep.count();
    moments.push_back(query_time);
  }
  return moments;
}

void ExportResponses::ingest(ExportQuery query, const QueryResult& result) {
  for (const auto& row : result) {
    const auto value = single_sample_value(row);
    const auto topic = row.labels.find("topic");
    const auto cursor = row.labels.find("subscription");
    if (!value || topic == row.labels.end() || cursor == row.labels.end()) continue;
    auto& part = samples_by_cursor_[make_cursor_key(row.labels)];
    part.topic = formats::unescape_name(topic->second);
    part.cursor = formats::unescape_name(cursor->second);
    if (query == ExportQuery::kState) {
      const auto known = model::parse_state_name(row.label("state"));
      if (known && *value >= part.state_since) std::tie(part.state, part.state_since) = std::pair(*known, *value);
    } else if (row.label("bound") == "earliest") {
      part.earliest = value;
    } else {
      part.values[query] = *value;
    }
  }
}

history::ExportedCursors ExportResponses::cursors(TimeMs now) const {
  history::ExportedCursors found;
  for (const auto& [key, part] : samples_by_cursor_) {
    const auto has = [&](ExportQuery query) { return part.values.contains(query); };
    if (!has(ExportQuery::kActivity) || !has(ExportQuery::kActivityTime)) continue;
    const auto value = [&](ExportQuery query) { return part.values.at(query); };
    history::ExportedCursorValues exported;
    exported.at = std::min(now, seconds_to_ms(value(ExportQuery::kActivityTime)));
    exported.latest = std::min(exported.at, seconds_to_ms(value(ExportQuery::kActivity)));
    if (part.earliest) exported.earliest = std::min(exported.latest, seconds_to_ms(*part.earliest));
    if (has(ExportQuery::kLedger) && has(ExportQuery::kEntry)) {
      exported.mark_delete = model::Position{rounded(value(ExportQuery::kLedger)), rounded(value(ExportQuery::kEntry))};
    }
    if (has(ExportQuery::kAcked)) exported.acked_entries = rounded(value(ExportQuery::kAcked));
    exported.state = part.state;
    if (part.state != model::State::kUnknown) exported.state_since_ms = seconds_to_ms(part.state_since);
    auto& topic = found.topics[part.topic];
    topic.queried_ms = now;
    topic.cursors[part.cursor].push_back(exported);
  }
  for (auto& [name, topic] : found.topics) {
    for (auto& [cursor, exporters] : topic.cursors)
      std::ranges::stable_sort(exporters, std::greater{}, &history::ExportedCursorValues::at);
  }
  return found;
}

}  // namespace tidemark::prometheus_reader
