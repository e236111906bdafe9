#pragma once
// Checks that a critical disk_full_forecast precedes every full disk. Its alert must fire during the last day and keep
// firing until the disk is full.

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/finding.h"

namespace tidemark::weeks {

class ForecastCheck {
 public:
  // Records one poll and returns its violations. `now` is the monitored time, excluding Tidemark outages.
  std::vector<std::string> check(Duration now, const results::Evaluation& evaluation) {
    for (const auto& finding : evaluation.findings) {
      if (finding.rule == "disk_full_forecast" && finding.severity == model::Severity::kCritical)
        forecasts_[finding.subject].push_back(now);
    }
    std::vector<std::string> violations;
    for (const auto& disk : evaluation.disks) {
      if (disk.usage < disk.limit || !full_.insert(disk.bookie).second) continue;
      const auto lead = lead_of(forecasts_[disk.bookie], now);
      if (!lead)
        violations.push_back(disk.bookie + " is full, but the critical forecast was missing or resolved early");
      if (lead) min_lead_ = std::min(*lead, min_lead_.value_or(*lead));
    }
    return violations;
  }

  // Returns the shortest advance warning of a full disk, capped at one day, or nullopt if no disk filled up.
  std::optional<Duration> min_lead() const { return min_lead_; }

 private:
  static constexpr std::chrono::hours kDay{24};
  static constexpr std::chrono::hours kKeepsFiring{6};  // The gap that TidemarkDiskFullSoon bridges.

  static std::optional<Duration> lead_of(std::vector<Duration> forecasts, Duration full) {
    std::erase_if(forecasts, [&](Duration at) { return at == full || full - at > kDay; });
    if (forecasts.empty()) return std::nullopt;
    forecasts.push_back(full);
    const auto resolves = [](Duration at, Duration next) { return next - at > kKeepsFiring; };
    if (std::ranges::adjacent_find(forecasts, resolves) != forecasts.end()) return std::nullopt;
    return full - forecasts.front();
  }

  std::map<std::string, std::vector<Duration>> forecasts_;  // Times of critical forecasts per bookie.
  std::set<std::string> full_;
  std::optional<Duration> min_lead_;
};

}  // namespace tidemark::weeks
