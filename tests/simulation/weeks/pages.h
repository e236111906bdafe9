#pragma once
// The critical forecast of each disk against when it really was full. It says "within a day": until that day it may
// come and go with the traffic, within it its alert has to begin and to stay.

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/finding.h"

namespace tidemark::weeks {

class Pages {
 public:
  // Lines about what is wrong. `now` stands still while the daemon is away.
  std::vector<std::string> take(Duration now, const model::Evaluation& evaluation) {
    for (const auto& one : evaluation.findings) {
      if (one.rule == "disk_full_forecast" && one.severity == model::Severity::kCritical)
        said_[one.subject].push_back(now);
    }
    std::vector<std::string> wrong;
    for (const auto& disk : evaluation.disks) {
      if (disk.usage < disk.limit || !full_.insert(disk.bookie).second) continue;
      const auto lead = lead_of(said_[disk.bookie], now);
      if (!lead) wrong.push_back(disk.bookie + " is full, and its page did not come or did not stay");
      if (lead) least_ = std::min(*lead, least_.value_or(*lead));
    }
    return wrong;
  }

  // From a page to the full disk, a day at most; empty where none was full.
  std::optional<Duration> least_lead() const { return least_; }

 private:
  static constexpr std::chrono::hours kDay{24};
  static constexpr std::chrono::hours kKeepsFiring{6};  // of TidemarkDiskFullSoon

  static std::optional<Duration> lead_of(std::vector<Duration> said, Duration full) {
    std::erase_if(said, [&](Duration at) { return at == full || full - at > kDay; });
    if (said.empty()) return std::nullopt;
    said.push_back(full);
    const auto resolves = [](Duration at, Duration next) { return next - at > kKeepsFiring; };
    if (std::ranges::adjacent_find(said, resolves) != said.end()) return std::nullopt;
    return full - said.front();
  }

  std::map<std::string, std::vector<Duration>> said_;  // by bookie
  std::set<std::string> full_;
  std::optional<Duration> least_;
};

}  // namespace tidemark::weeks
