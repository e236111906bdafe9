#pragma once
// Runs the daemon's compact pipeline next to a reference that decodes and evaluates every topic in every poll.

#include <algorithm>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "cleanup/what_if.h"
#include "detector/evaluate.h"
#include "exporter/cluster_metrics.h"
#include "poller/inventory/inventory.h"
#include "report/text/json.h"
#include "report/text/tables.h"
#include "simulation/age_check.h"
#include "support/catch.h"
#include "support/faulty_cluster.h"
#include "support/poll.h"

namespace tidemark::testing {

struct Pipeline {
  explicit Pipeline(const inventory::Options& options) : inventory(options, history.table()) {}

  std::string metrics() { return exporter::render_cluster_metrics({{&snapshot, &evaluation, &limiter}}, {}); }
  std::string table() const {
    return report::render_terminal_report({snapshot, evaluation}, {.all = true, .problems = {}});
  }
  std::string what_if() const {
    return cleanup::what_if_json(cleanup::what_if(snapshot, evaluation, std::chrono::minutes{5}));
  }
  std::string json() const { return report::findings_stream(evaluation, report::HealthyCursors::kInclude).rest(); }

  std::string packed_history() {
    std::string all;
    history.for_each_packed([&](std::string_view name, const history::PackedHistory& topic) {
      all.append(name).append(std::to_string(topic.seen_ms())).append(topic.message());
    });
    return all;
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
    const auto reports = age_reports(reference.evaluation);
    for (const auto& violation : ages_.check(cluster.world(), reports, finished))
      FAIL_CHECK("poll at " << started_ms << ": " << violation.text());
  }

  void require_same_results() {
    INFO("poll at " << reference.snapshot.at_ms);
    require_same("JSON", reference.json(), compact.json());
    require_same("metrics", reference.metrics(), compact.metrics());
    require_same("what-if", reference.what_if(), compact.what_if());
    require_same("history", reference.packed_history(), compact.packed_history());
    REQUIRE(reference.history.series() == compact.history.series());
    require_same("table", reference.table(), compact.table());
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

  // Shows only the text around the first difference.
  static void require_same(const char* what, const std::string& expected, const std::string& actual) {
    if (expected == actual) return;
    const auto at = static_cast<std::size_t>(std::ranges::mismatch(expected, actual).in1 - expected.begin());
    const auto from = at - std::min<std::size_t>(at, 400);
    FAIL(what << " differs\nreference: " << expected.substr(from, 600) << "\ncompact:   " << actual.substr(from, 600));
  }

  AgeCheck ages_;
  detector::Patterns patterns_ = *detector::Patterns::compile({});
};

}  // namespace tidemark::testing
