#include "observations.h"

#include <fmt/format.h>

#include <cmath>
#include <deque>
#include <memory>
#include <stdexcept>
#include <utility>

#include "base/units.h"
#include "detector/evaluate.h"
#include "detector/rules/bookie/bookie_status.h"
#include "simulation/weeks/inventory_source.h"
#include "simulation/weeks/restart.h"

namespace tidemark::generated {
namespace {

// Delays after a simulation step. They give a restarted broker the time to compute its statistics.
constexpr TimeMs kPollDelay = 120'000;
constexpr TimeMs kScanDelay = 240'000;

// Every poll reads the broker stats and the bookies. The per-topic requests would take most of the run time, so they
// wait for this interval, as they do in a large cluster.
constexpr TimeMs kTopicReadInterval = 6 * kHour;

// See Observation::line.
class StraightLine {
 public:
  void add(TimeMs at, const std::vector<sim::SimBookie>& bookies) {
    auto& sample = samples_.emplace_back(Sample{at, {}});
    for (const auto& bookie : bookies) sample.used_bytes.push_back(static_cast<double>(bookie.used_bytes()));
    if (sums_.empty()) origin_ms_ = at;
    sums_.resize(bookies.size());
    add_to_sums(sample, 1);
    for (; at - samples_.front().at_ms > 14 * kDay; samples_.pop_front()) add_to_sums(samples_.front(), -1);
  }

  Opinion opinion(const std::vector<sim::SimBookie>& bookies) const {
    Opinion opinion;
    const auto& last = samples_.back();
    if (last.at_ms - samples_.front().at_ms < kDay) return opinion;
    for (std::size_t i = 0; i < bookies.size(); ++i) {
      const double free = kDiskLimit * static_cast<double>(bookies[i].options().capacity_bytes) - last.used_bytes[i];
      const double slope = bytes_per_ms(i);
      if (free >= slope * 3650 * kDay) continue;
      const TimeMs full_ms = last.at_ms + std::llround(free / slope);
      opinion.full_ms = std::min(full_ms, opinion.full_ms.value_or(full_ms));
    }
    const TimeMs left_ms = opinion.full_ms.value_or(sim::kNever) - last.at_ms;
    opinion.warns = left_ms <= 10 * kDay;
    opinion.pages = left_ms <= 3 * kDay;
    opinion.reassures = !opinion.warns;
    return opinion;
  }

 private:
  struct Sample {
    TimeMs at_ms;
    std::vector<double> used_bytes;
  };

  // Sums over the samples, where x is the time since `origin_ms_` and y the used bytes.
  struct Sums {
    double x = 0;
    double y = 0;
    double xx = 0;
    double xy = 0;
  };

  void add_to_sums(const Sample& sample, double weight) {
    const auto x = static_cast<double>(sample.at_ms - origin_ms_);
    for (std::size_t i = 0; i < sums_.size(); ++i) {
      sums_[i].x += weight * x;
      sums_[i].y += weight * sample.used_bytes[i];
      sums_[i].xx += weight * x * x;
      sums_[i].xy += weight * x * sample.used_bytes[i];
    }
  }

  double bytes_per_ms(std::size_t bookie) const {
    const auto& sum = sums_[bookie];
    const auto count = static_cast<double>(samples_.size());
    return (count * sum.xy - sum.x * sum.y) / (count * sum.xx - sum.x * sum.x);
  }

  std::deque<Sample> samples_;
  TimeMs origin_ms_ = 0;
  std::vector<Sums> sums_;  // by bookie
};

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
    const detector::EvaluateOptions options{.previous_snapshot = snapshot_.get(),
                                            .cluster_rule_prefix = traces_ ? "disk_" : "disk_full_forecast"};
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

// A request that loads a topic opens a ledger, which changes the placement of all later ledgers.
void check_usage(const ClusterPlan& plan, const Truth& truth, const sim::World& world) {
  const auto& bookies = world.bookies().list();
  for (std::size_t i = 0; i < bookies.size(); ++i) {
    if (std::abs(bookies[i].usage_percent() / 100 - truth.usage(i, world.now())) < 1e-6) continue;
    throw std::runtime_error(fmt::format("polling changed the disk usage on day {:.2f}; {} loaded a topic",
                                         plan.day_of(world.now()), counted(world.loads_by_get(), "request")));
  }
}

}  // namespace

std::vector<Observation> observe(const ClusterPlan& plan, const Truth& truth, TimeMs interval_ms, bool traces) {
  test::VirtualClock clock(plan.created_ms);
  auto options = world_options(plan);
  options.bookie_settings.exports_only_disk_usage = true;
  test::FaultyCluster cluster({options, sim::Scenarios::none()}, clock);
  populate(cluster.world(), plan);
  const auto& bookies = cluster.world().bookies().list();
  Monitor daemon(cluster, clock, Duration{interval_ms}, traces);
  StraightLine line;
  sim::Random random(plan.seed);
  auto restart = plan.daemon_restarts.begin();
  TimeMs next_scan_ms = plan.daemon_start_ms;
  std::vector<Observation> observations;
  const TimeMs end_ms = truth.filled_ms().value_or(plan.end_ms());
  for (TimeMs step = plan.daemon_start_ms; step < end_ms; step += interval_ms) {
    if (restart != plan.daemon_restarts.end() && step >= restart->stop_ms) {
      if (step < restart->start_ms) continue;
      daemon.restart(restart++->keeps_state);
    }
    const TimeMs at = step + kPollDelay;
    const TimeMs left_ms = truth.full_ms(at).value_or(sim::kNever) - at;
    const bool fills_soon = left_ms < kSoon;
    auto opinion = daemon.poll(at, fills_soon);
    check_usage(plan, truth, cluster.world());
    line.add(at, bookies);
    observations.push_back({at, false, std::move(opinion), line.opinion(bookies)});
    if (step < next_scan_ms) continue;
    next_scan_ms = step + random.between(12 * kHour, 36 * kHour);
    if (left_ms > kHorizon) continue;
    Monitor scan(cluster, clock, std::nullopt, traces);
    observations.push_back({step + kScanDelay, true, scan.poll(step + kScanDelay, fills_soon), line.opinion(bookies)});
  }
  return observations;
}

}  // namespace tidemark::generated
