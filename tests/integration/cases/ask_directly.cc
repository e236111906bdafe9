// What lib/collect does over HTTP, without it: whatever the survey wants to know next is taken from the recording.
#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "asked.h"
#include "daemon/monitor/from_settings.h"
#include "detect/evaluate.h"
#include "history/history.h"
#include "inventory/inventory.h"
#include "pulsar/broker_stats_reader.h"
#include "report/web/api_json.h"

namespace tidemark::cases {
namespace {

constexpr std::size_t kMaxTopicBytes = std::size_t{64} << 20;

class Asker {
 public:
  Asker(RecordedCluster& cluster, inventory::Options options, std::size_t chunk_bytes)
      : cluster_(cluster), inventory_(std::move(options)), chunk_bytes_(chunk_bytes) {}

  std::shared_ptr<const model::Snapshot> poll(TimeMs at) {
    cluster_.go_to(at);
    inventory_.begin_poll(at);
    topology();
    for (const auto& ask : inventory_.sweeps()) sweep(ask);
    inventory_.end_sweeps();
    topology();
    for (auto asks = inventory_.bookies(); !asks.empty(); asks = inventory_.bookies()) all(asks);
    for (auto page = inventory_.next_ledger_page(); page; page = inventory_.next_ledger_page()) take(*page);
    for (const auto& broker : inventory_.known().brokers()) {
      for (auto asks = inventory_.next_suspect(broker); !asks.empty(); asks = inventory_.next_suspect(broker))
        all(asks);
    }
    for (auto ask = inventory_.next_info(); ask; ask = inventory_.next_info()) take(*ask);
    return inventory_.end_poll();
  }

 private:
  void topology() {
    for (auto asks = inventory_.topology(); !asks.empty(); asks = inventory_.topology()) all(asks);
  }

  void all(const std::vector<inventory::Request>& asks) {
    for (const auto& ask : asks) take(ask);
  }

  // A document that is no good is part of what happened.
  void take(const inventory::Request& ask) { (void)inventory_.take(cluster_.answer(ask.target, ask.name, ask.path)); }

  void sweep(const inventory::Request& ask) {
    const auto exchange = cluster_.answer(ask.target, ask.name, ask.path);
    if (exchange.status != 200) return take(ask);
    inventory_.begin_sweep(ask.name);
    pulsar::BrokerStatsReader reader(
        kMaxTopicBytes, [&](pulsar::BrokerStatsTopic topic) { inventory_.sweep_topic(ask.name, std::move(topic)); });
    const std::string_view body = exchange.body;
    const auto step = chunk_bytes_ == 0 ? std::max<std::size_t>(1, body.size()) : chunk_bytes_;
    Result<void> done;
    for (std::size_t i = 0; i < body.size() && done; i += step) done = reader.feed(body.substr(i, step));
    if (done) done = reader.finish();
    inventory_.end_sweep(ask.name, done ? std::nullopt : std::optional(done.error()), reader.left_out());
  }

  RecordedCluster& cluster_;
  inventory::Inventory inventory_;
  std::size_t chunk_bytes_;
};

}  // namespace

void spend_freely(Asking& asking) {
  auto& sets = asking.common.sets;
  // What the case itself sets comes after and wins. The default share of the default rate is 6 audits a poll.
  sets.insert(sets.begin(), {"poll.topic_requests_per_second=10000", "poll.metadata_requests_per_second=10000",
                             asking.audits ? "poll.healthy_sample_ratio=0.00001" : "poll.healthy_sample_ratio=0",
                             "poll.topology_interval=100ms", "detect.held_min_bytes=0"});
}

Result<std::string> ask_directly(RecordedCluster& cluster, Asking asking) {
  spend_freely(asking);
  auto settings = daemon::load_settings(asking.common, false);
  if (!settings) return settings.error();
  auto limits = daemon::limits_of(*settings);
  limits.report_gauges = true;  // as in a replay
  auto origins = detect::OriginPatterns::compile(limits.origins);
  if (!origins) return origins.error();
  auto options = daemon::survey_options_of(*settings, settings->clusters.front(), {});
  options.seed = kService;
  options.cluster = cluster.cluster();
  options.bookies = cluster.bookies();
  Asker asker(cluster, std::move(options), asking.chunk_bytes);
  history::History history(daemon::tuning_of(*settings));
  model::Evaluation evaluation;
  for (const auto at : cluster.polls()) evaluation = detect::evaluate(*asker.poll(at), history, *origins, limits);
  return report::findings_json(evaluation);
}

}  // namespace tidemark::cases
