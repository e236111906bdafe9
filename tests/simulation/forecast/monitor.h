#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "cluster_plan.h"
#include "detector/bookie/status.h"
#include "detector/evaluate.h"
#include "opinion.h"
#include "simulation/weeks/inventory_source.h"
#include "simulation/weeks/restart.h"

namespace tidemark::generated {

// Delays after a simulation step. They give a restarted broker the time to compute its statistics.
inline constexpr TimeMs kPollDelay = 120'000;
inline constexpr TimeMs kScanDelay = 240'000;

// Every poll reads the broker stats and the bookies. The per-topic requests would take most of the run time, so they
// wait for this interval, as they do in a large cluster.
inline constexpr TimeMs kTopicReadInterval = 6 * kHour;

// Polls and evaluates as daemon::ClusterMonitor does, with the default thresholds.
class Monitor {
 public:
  // Without an `interval`, it has the options of a scan.
  Monitor(test::FaultyCluster& cluster, test::VirtualClock& clock, std::optional<Duration> interval, bool traces)
      : cluster_(cluster), clock_(clock), traces_(traces) {
    options_.single_scan = !interval;
    if (interval) {
      options_.interval = *interval;
      options_.topology_interval = Duration{kTopicReadInterval};
    }
    source_.emplace(cluster_, clock_, options_);
  }

  Opinion poll(TimeMs at, bool fills_soon) {
    const bool reads_topics = !snapshot_ || at - topics_read_ms_ >= kTopicReadInterval;
    if (reads_topics) topics_read_ms_ = at;
    auto snapshot = source_->poll_with_bookies(at, reads_topics);
    const detector::EvaluateOptions options{
        .previous_snapshot = snapshot_.get(),
        .only_cluster_rules = traces_
                                  ? std::vector{model::RuleId::kDiskFullForecast, model::RuleId::kDiskGrowthFlatTraffic}
                                  : std::vector{model::RuleId::kDiskFullForecast}};
    history::History& history = source_->history();
    const results::Evaluation evaluation =
        detector::evaluate(*snapshot, source_->inventory().topics(), history, patterns_, thresholds_, options);
    snapshot_ = std::move(snapshot);
    history.evict_expired(evaluation.at_ms);
    auto opinion = opinion_of(*snapshot_, evaluation, fills_soon);
    if (traces_) opinion.sentences = sentences_of(evaluation);
    return opinion;
  }

  // Requires an earlier poll.
  void restart(bool keeps_state) {
    testing::Poll last_poll{*snapshot_, {}, true};
    last_poll.topics = testing::take_views(source_->inventory().topics());
    snapshot_.reset();
    if (!keeps_state) {
      source_.emplace(cluster_, clock_, options_);
      return;
    }
    history::SavedHistory saved = weeks::write_and_read_state_file(source_->history(), last_poll);
    source_.emplace(cluster_, clock_, options_);
    source_->restore(std::move(saved));
    for (const auto& bookie : detector::known_bookies(source_->history().series()))
      source_->inventory().restore_bookie(bookie);
  }

 private:
  test::FaultyCluster& cluster_;
  test::VirtualClock& clock_;
  bool traces_;
  inventory::Options options_;
  detector::Thresholds thresholds_;
  detector::Patterns patterns_ = *detector::Patterns::compile({});
  std::optional<weeks::InventorySource> source_;
  TimeMs topics_read_ms_ = 0;
  std::shared_ptr<const model::Snapshot> snapshot_;
};

}  // namespace tidemark::generated
