// Drives the inventory as lib/collect does, but with function calls instead of HTTP requests.
#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "daemon/monitor/from_settings.h"
#include "detect/evaluate.h"
#include "history/history.h"
#include "inventory/inventory.h"
#include "polling.h"
#include "pulsar/broker_stats_reader.h"
#include "report/text/json.h"
#include "support/poll.h"

namespace tidemark::cases {
namespace {

constexpr std::size_t kMaxTopicBytes = std::size_t{64} << 20;

class Poller {
 public:
  Poller(RecordedCluster& cluster, inventory::Options options, std::size_t chunk_bytes)
      : cluster_(cluster), inventory_(std::move(options)), chunk_bytes_(chunk_bytes) {}

  std::shared_ptr<const model::Snapshot> poll(TimeMs at) {
    cluster_.select_poll(at);
    inventory_.begin_poll(at);
    topology();
    for (const auto& request : inventory_.scheduler().broker_stats_requests()) read_broker_stats(request);
    inventory_.reconcile();
    topology();
    for (auto batch = inventory_.scheduler().bookie_requests(); !batch.empty();
         batch = inventory_.scheduler().bookie_requests())
      send_all(batch);
    for (auto page = inventory_.scheduler().next_ledger_page(); page; page = inventory_.scheduler().next_ledger_page())
      send(*page);
    for (const auto& broker : inventory_.state().topology.brokers()) {
      for (auto batch = inventory_.scheduler().next_inspection(broker); !batch.empty();
           batch = inventory_.scheduler().next_inspection(broker))
        send_all(batch);
    }
    for (auto request = testing::next_metadata_request(inventory_); request;
         request = testing::next_metadata_request(inventory_))
      send(*request);
    return inventory_.end_poll();
  }

  model::TopicSource& topics() { return inventory_.topics(); }

 private:
  void topology() {
    for (auto batch = inventory_.scheduler().topology_requests(); !batch.empty();
         batch = inventory_.scheduler().topology_requests())
      send_all(batch);
  }

  void send_all(const std::vector<inventory::Request>& batch) {
    for (const auto& request : batch) send(request);
  }

  // Decode errors are ignored, because some cases contain malformed responses on purpose.
  void send(const inventory::Request& request) {
    (void)inventory_.ingest(cluster_.respond(request.target, request.name, request.path));
  }

  void read_broker_stats(const inventory::Request& request) {
    const auto exchange = cluster_.respond(request.target, request.name, request.path);
    if (exchange.status != 200) return send(request);
    inventory_.begin_broker_stats(request.name);
    pulsar::BrokerStatsReader reader(kMaxTopicBytes, [&](pulsar::BrokerStatsTopic topic) {
      inventory_.ingest_loaded_topic(request.name, std::move(topic), reader.topic_json());
    });
    const std::string_view body = exchange.body;
    const auto step = chunk_bytes_ == 0 ? std::max<std::size_t>(1, body.size()) : chunk_bytes_;
    Result<void> done;
    for (std::size_t i = 0; i < body.size() && done; i += step) done = reader.feed(body.substr(i, step));
    if (done) done = reader.finish();
    inventory_.end_broker_stats(exchange, done ? std::nullopt : std::optional(done.error()), reader.skipped());
  }

  RecordedCluster& cluster_;
  inventory::Inventory inventory_;
  std::size_t chunk_bytes_;
};

}  // namespace

void raise_rate_limits(PollOptions& polling) {
  auto& sets = polling.common.sets;
  // Inserted first, so that a case can override them. The ratio keeps the default of 6 sampled topics per poll.
  sets.insert(sets.begin(),
              {"poll.topic_requests_per_second=10000", "poll.metadata_requests_per_second=10000",
               polling.sample_healthy ? "poll.healthy_sample_ratio=0.00001" : "poll.healthy_sample_ratio=0",
               "poll.topology_interval=100ms", "detect.held_min_bytes=0"});
}

Result<std::string> poll_in_process(RecordedCluster& cluster, PollOptions polling) {
  raise_rate_limits(polling);
  auto settings = daemon::load_settings(polling.common, false);
  if (!settings) return settings.error();
  auto limits = daemon::thresholds_from_settings(*settings);
  auto patterns = detect::Patterns::compile(limits);
  if (!patterns) return patterns.error();
  auto options = daemon::inventory_options_from_settings(*settings, settings->clusters.front(), {});
  options.seed = kService;
  options.cluster = cluster.cluster();
  options.bookies = cluster.bookies();
  Poller poller(cluster, std::move(options), polling.chunk_bytes);
  history::History history(daemon::history_options_from_settings(*settings));
  results::Evaluation evaluation;
  for (const auto at : cluster.polls()) {
    const auto snapshot = poller.poll(at);
    evaluation =
        detect::evaluate(*snapshot, poller.topics(), history, *patterns, limits, {.detail = detect::DetailLevel::kAll});
  }
  return report::findings_stream(evaluation, report::HealthyCursors::kInclude).rest();
}

}  // namespace tidemark::cases
