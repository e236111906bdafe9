#include "advice/risk.h"

#include <algorithm>
#include <ranges>
#include <span>

#include "detector/forecast/disks.h"
#include "detector/forecast/rates.h"

namespace tidemark::advice {
namespace {

using results::DiskForecast;

auto ledger_disks(std::span<const DiskForecast> disks) {
  return disks | std::views::filter([](const DiskForecast& disk) { return !detector::is_index_disk(disk); });
}

double days_until_disk_full(const DiskForecast& disk, TimeMs now) {
  if (disk.usage >= disk.limit) return 0;
  // kAllBacklogsGrow is the worst case, in which even the consumers that left today never return. Use such a forecast
  // only if the disk would fill soon enough for a warning.
  const bool is_far_fetched =
      disk.scenario == results::Scenario::kAllBacklogsGrow && disk.severity == model::Severity::kInfo;
  return disk.full_ms && !is_far_fetched ? detector::in_days(Duration{*disk.full_ms - now}) : results::kUnlimited;
}

// Returns the usage, free room and time left of the worst ledger disks. The caller sets the other members.
Outcome worst_disk_values(std::span<const DiskForecast> disks, TimeMs now) {
  Outcome state;
  for (const auto& disk : ledger_disks(disks)) {
    state.usage = std::max(state.usage, disk.usage);
    state.room = std::min(state.room, disk.limit - disk.usage);
    if (const auto days = days_until_disk_full(disk, now); days < state.days_left) {
      state.days_left = days;
      state.is_conditional = days > 0 && disk.scenario != results::Scenario::kJobsReturn;
    }
  }
  return state;
}

}  // namespace

bool is_near_limit(const results::Disk& disk) { return disk.usage >= disk.limit - detector::kNearLimitMargin; }

bool is_at_risk(const DiskForecast& disk) {
  const bool is_conditional = disk.scenario != results::Scenario::kJobsReturn;
  return is_near_limit(disk) || disk.severity > model::Severity::kInfo || (disk.full_ms && !is_conditional);
}

bool has_disk_warning(const results::Evaluation& evaluation) {
  return std::ranges::any_of(ledger_disks(evaluation.disks), [](const DiskForecast& disk) {
    return is_near_limit(disk) || disk.severity > model::Severity::kInfo;
  });
}

bool expects_jobs_to_return(const results::Evaluation& evaluation) {
  const auto* disk = detector::most_urgent_disk(evaluation);
  return disk != nullptr && disk->scenario == results::Scenario::kJobsReturn && disk->pessimistic_full_ms;
}

bool may_be_standalone(const model::Snapshot& snapshot) {
  if (snapshot.bookies.size() != 1 || !snapshot.has_all_bookies || snapshot.brokers.size() != 1) return false;
  const auto& bookie = snapshot.bookies.front();
  const auto host_of = [](std::string_view name) { return name.substr(0, name.rfind(':')); };
  const bool is_local =
      host_of(bookie.name) == "127.0.0.1" || host_of(bookie.name) == host_of(snapshot.brokers.front().name);
  return !bookie.reachable && !bookie.down && (is_local || snapshot.defaults.cluster == "standalone");
}

bool bookies_may_be_down(const model::Snapshot& snapshot) {
  return !snapshot.bookies.empty() && std::ranges::all_of(snapshot.bookies, &model::BookieView::refuses_connection) &&
         !may_be_standalone(snapshot);
}

DiskHeadroom assess_disk_headroom(const Situation& situation) {
  constexpr double kTightHeadroom = 0.15;
  const auto& evaluation = situation.evaluation;
  auto disks = ledger_disks(evaluation.disks);
  if (std::ranges::any_of(disks, is_at_risk)) return DiskHeadroom::kAtRisk;
  const auto state = worst_disk_values(evaluation.disks, evaluation.at_ms);
  if (state.room <= kTightHeadroom) return DiskHeadroom::kTight;
  const bool may_fill = !evaluation.growth.caveat.empty() && state.usage > state.room;
  return disks.empty() || may_fill ? DiskHeadroom::kUnknown : DiskHeadroom::kAmple;
}

std::optional<Outcome> predict_disk_outcome(const results::Evaluation& evaluation,
                                            const detector::AssumedCleanup& assumed_cleanup) {
  constexpr double kMinDaysLeft = 14;
  constexpr double kMaxDays = 365;
  constexpr double kMinGain = 0.05;  // the smallest gain that counts, as a share of the time left
  const auto lacks_size = [](const DiskForecast& disk) { return disk.usage_per_old_byte <= 0; };
  if (ledger_disks(evaluation.disks).empty() || std::ranges::any_of(ledger_disks(evaluation.disks), lacks_size))
    return std::nullopt;
  const auto before = worst_disk_values(evaluation.disks, evaluation.at_ms);
  const auto disks = detector::forecast_after_cleanup(evaluation, assumed_cleanup);
  auto outcome = worst_disk_values(disks, evaluation.at_ms);
  outcome.urgent_disk =
      disks.at(static_cast<std::size_t>(detector::most_urgent_disk(evaluation) - evaluation.disks.data()));
  // Once the likely date is distant, the forecast shows a more pessimistic scenario, whose date can be earlier.
  if (outcome.is_conditional && outcome.days_left < before.days_left) {
    auto comparable = assumed_cleanup;
    comparable.keeps_scenario = true;
    const auto comparable_disks = detector::forecast_after_cleanup(evaluation, comparable);
    const auto days = worst_disk_values(comparable_disks, evaluation.at_ms).days_left;
    if (days > outcome.days_left) outcome.comparable_days_left = days;
  }
  outcome.is_uncertain = !evaluation.growth.caveat.empty();
  const bool was_forecast_to_fill =
      before.days_left > 0 && before.days_left <= detector::in_days(detector::kForecastHorizon);
  const bool has_improved = was_forecast_to_fill ? outcome.days_left >= 2 * before.days_left
                                                 : std::ranges::none_of(ledger_disks(disks), is_near_limit);
  outcome.ends_disk_risk =
      has_improved && outcome.days_left >= kMinDaysLeft && (!outcome.is_uncertain || outcome.room >= 2 * before.room);
  const auto gained = std::min(outcome.days_left, kMaxDays) - before.days_left;
  if (gained > kMinGain * before.days_left) outcome.days_gained = gained;
  return outcome;
}

}  // namespace tidemark::advice
