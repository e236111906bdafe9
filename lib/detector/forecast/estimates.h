#pragma once
// Step 1 of the forecast. The projection from the topics and the disk's own trends each estimate the days left from the
// last reading of a disk. None reads another's result. All functions only read their arguments.

#include <vector>

#include "detector/forecast/constants.h"
#include "detector/forecast/disk_history.h"

namespace tidemark::detector {

// Returns one estimate for each assumption under which the topics fill the disk within kForecastHorizon.
std::vector<results::Estimate> estimate_from_topics(const results::DiskForecast& disk, const results::Growth& growth);

// Returns the days until the topics bring the disk to the usage `level`, or kUnlimited if that is beyond the horizon.
// Their growth is multiplied by `factor`. A disk that does not grow has no date, even if it is above `level`.
double days_until(double level, const results::DiskForecast& disk, const results::Growth& growth,
                  results::Scenario scenario, double factor = 1);

// Returns the disk's growth per day over the whole history, less `projected_per_day` and the growth that a limit will
// end. Limits do not end the growth if the size that they allow keeps rising, as it does with growing traffic. Returns
// 0 if the history is too short to tell that from the weekly cycle.
double two_week_trend(const results::Disk& disk, const UsageSeries& usage, const history::TimeSeriesStore& store,
                      const Thresholds& thresholds, double projected_per_day = 0);

// Measures the trends of the disks over hours, a day, days and weeks. The constructor's arguments must outlive it.
class TrendEstimator {
 public:
  TrendEstimator(std::span<const results::DiskForecast> disks, const history::TimeSeriesStore& store,
                 const Thresholds& thresholds)
      : disks_(disks), store_(store), thresholds_(thresholds) {}

  // Appends the estimates for one of the disks, and returns its results::DiskForecast::trend_per_day.
  std::optional<double> add_estimates(const results::DiskForecast& disk,
                                      std::vector<results::Estimate>& estimates) const;
  // Returns results::DiskForecast::last_day_rise.
  std::optional<double> last_day_rise(const results::DiskForecast& disk) const;

 private:
  double trend_of_days(const results::Disk& disk, const UsageSeries& usage, int days) const;
  double week_trend(const results::Disk& disk, const UsageSeries& usage) const;

  std::span<const results::DiskForecast> disks_;
  const history::TimeSeriesStore& store_;
  const Thresholds& thresholds_;
  Duration day_ = thresholds_.day();
  Duration week_ = thresholds_.week();
  UsageSeries limited_bytes_ = limited_bytes_history(store_);
  CombinedDisk all_ = combine_ledger_disks(disks_, store_);
  double all_two_days_ = trend_of_days(all_.disk, all_.usage, 2);
  double all_three_days_ = trend_of_days(all_.disk, all_.usage, 3);
  double all_two_weeks_ = two_week_trend(all_.disk, all_.usage, store_, thresholds_);
};

}  // namespace tidemark::detector
