#pragma once
// Runs the daemon's compact pipeline next to a reference that decodes and evaluates every topic in every poll.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <memory>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <tuple>
#include <vector>

#include "detector/evaluate.h"
#include "exporter/cluster_metrics.h"
#include "plan/what_if.h"
#include "poller/inventory/inventory.h"
#include "report/json.h"
#include "report/text/tables.h"
#include "simulation/age_check.h"
#include "support/catch.h"
#include "support/faulty_cluster.h"
#include "support/poll.h"

namespace tidemark::testing {

struct Pipeline {
  explicit Pipeline(const inventory::Options& options) : inventory(options, history.table()) {}

  std::string metrics() { return exporter::render_cluster_metrics({{&snapshot, &evaluation, &limiter}}, {}); }
  // Leaves out the bars, whose lengths are rounded. The JSON has their sizes.
  std::string table() const {
    std::string text = report::render_terminal_report({snapshot, evaluation}, {.all = true, .problems = {}});
    const std::size_t bars = std::min(text.find("\nStored data"), text.find("\nUsed space"));
    if (bars != std::string::npos) text.erase(bars, text.find("\nTopic data:", bars) - bars);
    static const std::regex padding(" {3,}");
    return std::regex_replace(text, padding, "  ");
  }
  // The totals that count all copies. Without bookies, the JSON lacks them.
  std::string disk_totals() const {
    std::set<std::string> lines{fmt::format("all topics: {}\n", evaluation.totals().topics.disk_bytes())};
    for (const results::GrowthSource& one : evaluation.growth.sources)
      lines.insert(
          fmt::format("{} {} {}: {:.0f}\n", one.ns, one.topic, static_cast<int>(one.cause), one.bytes_per_day));
    return fmt::to_string(fmt::join(lines, ""));
  }
  std::string what_if() const {
    return plan::what_if_json(plan::what_if(snapshot, evaluation, std::chrono::minutes{5}));
  }
  // The backlog and the load of a healthy subscription are those of its topic's last evaluation, so they are left out.
  // A reader has no history, so its age is 0 without a backlog and unknown with one.
  std::string json() const {
    static const std::regex traffic(
        R"re("(backlog_entries|msg_rate_out|unacked_messages)":[^,}]*|"backlog_age_seconds":(0|null)\b)re"
        R"re(|"age_seconds":\{"low":(0,"high":0|null,"high":null)\})re");
    const auto stream = [&](report::HealthyCursors healthy) {
      return report::findings_stream(evaluation, healthy).rest();
    };
    return stream(report::HealthyCursors::kOmit) +
           std::regex_replace(stream(report::HealthyCursors::kInclude), traffic, "");
  }

  history::History history;
  inventory::Inventory inventory;
  exporter::CardinalityLimiter limiter;
  model::Snapshot snapshot;
  results::Evaluation evaluation;
};

class TwinPipelines {
 public:
  // Options::memory applies only to the compact pipeline.
  explicit TwinPipelines(const inventory::Options& options)
      : reference(variant(options, false)), compact(variant(options, true)) {}

  void begin_poll(TimeMs now) {
    reference.inventory.begin_poll(now);
    compact.inventory.begin_poll(now);
  }

  void ingest(const model::Exchange& exchange) {
    REQUIRE(reference.inventory.ingest(exchange).has_value() == compact.inventory.ingest(exchange).has_value());
  }

  void end_poll() {
    reference.snapshot = *reference.inventory.end_poll();
    reference.evaluation = detector::evaluate(reference.snapshot, reference.inventory.topics(), reference.history,
                                              patterns_, thresholds, {});
    auto snapshot = *compact.inventory.end_poll();
    compact.evaluation = detector::evaluate(snapshot, compact.inventory.topics(), compact.history, patterns_,
                                            thresholds, {.previous_snapshot = &compact.snapshot});
    compact.snapshot = std::move(snapshot);
    for (auto* pipeline : {&reference, &compact}) pipeline->history.evict_expired(compact.snapshot.at_ms);
  }

  // Polls the simulated cluster. Each pipeline schedules its own requests, and equal requests get the same response.
  // Fails the test if a confirmed age exceeds the true age.
  void poll(test::FaultyCluster& cluster, TimeMs now) {
    const TimeMs started_ms = cluster.clock().now();
    const auto faults_before = cluster.faults().hits();
    begin_poll(now);
    std::map<std::string, model::Exchange> responses;
    for (auto* inventory : {&reference.inventory, &compact.inventory}) {
      const auto send = [&](const std::vector<inventory::Request>& requests) {
        for (const auto& request : requests) {
          const auto [response, is_new] = responses.try_emplace(request.name + request.path);
          if (is_new) response->second = cluster.get(request.target, request.name, request.path);
          if (request.target == model::Target::kBroker)
            inventory->on_server_time(request.name, cluster.clock().now(), now, now);
          std::ignore = inventory->ingest(response->second);
        }
        return !requests.empty();
      };
      auto& scheduler = inventory->scheduler();
      while (send(scheduler.topology_requests())) {
      }
      send(scheduler.broker_stats_requests());
      inventory->reconcile();
      while (reads_bookies && send(scheduler.bookie_requests())) {
      }
      for (const auto& broker : inventory->state().topology.brokers()) {
        while (send(scheduler.next_inspection(broker))) {
        }
      }
      while (const auto request = testing::next_metadata_request(*inventory)) send({*request});
    }
    end_poll();
    const AgeCheck::Poll finished{started_ms, Duration{now - started_ms}, cluster.faults().hits() > faults_before};
    const auto reports = age_reports(compact.evaluation);
    for (const auto& violation : ages_.check(cluster.world(), reports, finished))
      FAIL_CHECK("poll at " << started_ms << ": " << violation.text());
  }

  void require_same_results() {
    INFO("poll at " << reference.snapshot.at_ms);
    const std::string expected_json = reference.json();
    const std::string actual_json = compact.json();
    require_same("JSON", expected_json, actual_json);
    require_same("metrics", without_messages_in_flight(reference.metrics()),
                 without_messages_in_flight(compact.metrics()));
    require_same("what-if", reference.what_if(), compact.what_if());
    require_same("disk totals", reference.disk_totals(), compact.disk_totals());
    require_same_histories();
    // The opening lines and the steps depend on the order and the shares of the causes, which close totals can change.
    const bool has_same_totals = expected_json == actual_json && reference.disk_totals() == compact.disk_totals();
    const auto table = [&](const Pipeline& pipeline) {
      const std::string text = pipeline.table();
      return has_same_totals ? text : text.substr(0, text.find("\nNext step")).substr(text.find("\nTopic data:") + 1);
    };
    require_same("table", table(reference), table(compact), /*is_table=*/true);
  }

  Pipeline reference;
  Pipeline compact;
  detector::Thresholds thresholds;
  bool reads_bookies = false;  // whether poll() also sends the requests to the bookies

 private:
  static inventory::Options variant(inventory::Options options, bool is_compact) {
    options.skip_unchanged = is_compact;
    if (!is_compact) options.memory = {};
    return options;
  }

  // A cursor keeps its own series for a while after it has recovered. Its backlog is then as in Pipeline::json().
  std::string without_messages_in_flight(const std::string& metrics) {
    static const std::regex backlog(R"re(^tidemark_cursor_backlog_.*topic="([^"]*)")re");
    std::istringstream lines(metrics);
    std::string kept;
    for (std::string line; std::getline(lines, line);) {
      std::smatch match;
      const bool is_backlog = line.starts_with("tidemark_cursor_backlog_") && std::regex_search(line, match, backlog);
      const topics::TopicRecord* record = is_backlog ? compact.history.table().find(match.str(1)) : nullptr;
      if (!line.starts_with('#') && (record == nullptr || !record->carry_over.is_healthy)) kept += line + "\n";
    }
    return kept;
  }

  // Compares all that is remembered about the cursors. Of a topic, only the counters may be older.
  void require_same_histories() {
    REQUIRE(reference.history.size().topics == compact.history.size().topics);
    reference.history.for_each_packed([&](std::string_view name, const topics::PackedHistory& /*packed*/) {
      INFO(name);
      const history::Topic expected = reference.history.unpack_topic(name).value();
      const history::Topic actual = compact.history.unpack_topic(name).value();
      REQUIRE(expected.cursors == actual.cursors);
      const auto times = [](const history::TopicHistory& one) {
        return std::tuple(one.seen_ms, one.monitored_ms(), one.no_producer_since(), one.epoch(),
                          one.growth.sampled_ms());
      };
      REQUIRE(times(expected.topic_level) == times(actual.topic_level));
    });
  }

  // True if two numbers differ by at most 1%. Times must be equal.
  static bool is_close(double expected, double actual) {
    const auto is_time = [&](double unit) { return expected > 1.7e9 * unit && expected < 1.9e9 * unit; };
    if (expected == actual) return true;  // also for a name such as 2e773, which reads as infinity
    if (is_time(1) || is_time(1000)) return false;
    return std::abs(expected - actual) <= 0.01 * std::abs(expected);
  }

  // True if two numbers of a table can come from close values. The JSON and the metrics have the exact ones.
  static bool look_alike(double expected, double actual, std::string_view digits, std::string_view rest) {
    const double difference = std::abs(expected - actual);
    const bool is_rounded = rest.starts_with('%') || rest.substr(0, 3).ends_with('B');
    if (is_rounded) return difference < (digits.find('.') == std::string_view::npos ? 1.1 : 0.11);
    // The backlog of a subscription includes the messages in flight on its healthy partitions.
    constexpr double kEntriesInFlight = 20;  // 30 seconds of a steady topic's traffic
    return rest.starts_with("  ") && difference <= kEntriesInFlight;
  }

  // Compares two texts, whose numbers must be close. Shows only the text around the first difference.
  static void require_same(const char* what, const std::string& expected, const std::string& actual,
                           bool is_table = false) {
    if (expected == actual) return;
    const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
    const char* a = expected.c_str();
    const char* b = actual.c_str();
    while (*a != '\0' || *b != '\0') {
      char* after_a = nullptr;
      char* after_b = nullptr;
      if (is_digit(*a) && is_digit(*b)) {
        const double x = std::strtod(a, &after_a);
        const double y = std::strtod(b, &after_b);
        if (!is_close(x, y) && !(is_table && look_alike(x, y, {a, after_a}, after_a))) break;
        a = after_a;
        b = after_b;
      } else if (*a == *b) {
        ++a;
        ++b;
      } else {
        break;
      }
    }
    if (*a == '\0' && *b == '\0') return;
    const auto around = [](const std::string& text, const char* at) {
      const auto offset = static_cast<std::size_t>(at - text.c_str());
      return text.substr(offset - std::min<std::size_t>(offset, 400), 800);
    };
    FAIL(what << " differs\nreference: " << around(expected, a) << "\ncompact:   " << around(actual, b));
  }

  AgeCheck ages_;
  detector::Patterns patterns_ = *detector::Patterns::compile({});
};

}  // namespace tidemark::testing
