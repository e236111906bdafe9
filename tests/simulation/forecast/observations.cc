#include "observations.h"

#include <fmt/format.h>

#include <cmath>
#include <deque>
#include <stdexcept>
#include <utility>

#include "base/units.h"
#include "monitor.h"

namespace tidemark::generated {
namespace {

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
