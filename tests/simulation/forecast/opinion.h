#pragma once
// The only place where the scores read Tidemark's results.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "advice/advice.h"
#include "detector/forecast/forecast.h"
#include "model/results/evaluation.h"

namespace tidemark::generated {

// What a forecast says about a cluster at one time.
struct Opinion {
  OptionalTime full_ms;  // when the first disk reaches its limit
  bool warns = false;    // a disk has a warning or a page
  bool pages = false;
  bool has_caveat = false;     // the text about the most urgent disk says that the forecast is incomplete
  bool lacks_history = false;  // no disk has enough history to measure its growth
  // Without a warning, the text has no caveat or says that nothing is urgent. Set only if the disk fills soon.
  bool reassures = false;
  // For the trace only.
  std::string severity;
  std::vector<std::string> sentences;  // the first finding of each disk rule, and the caveats
};

// False for the caveats that only give a second date.
inline bool expresses_doubt(results::Caveat caveat) {
  using results::Caveat;
  return caveat != Caveat::kNone && caveat != Caveat::kEarlierDate && caveat != Caveat::kFillsAnyway;
}

inline Opinion opinion_of(const model::Snapshot& snapshot, const results::Evaluation& evaluation, bool fills_soon) {
  Opinion opinion;
  for (const auto& disk : evaluation.disks) {
    if (disk.full_ms) opinion.full_ms = std::min(*disk.full_ms, opinion.full_ms.value_or(*disk.full_ms));
  }
  for (const auto& finding : evaluation.findings) {
    if (finding.rule != model::RuleId::kDiskFullForecast) continue;
    if (opinion.severity.empty()) opinion.severity = model::name_of(finding.severity);
    opinion.warns = opinion.warns || finding.severity != model::Severity::kInfo;
    opinion.pages = opinion.pages || finding.severity == model::Severity::kCritical;
  }
  const auto is_measured = [](const results::DiskForecast& disk) { return disk.trend_per_day.has_value(); };
  opinion.lacks_history = std::ranges::none_of(evaluation.disks, is_measured);
  const results::DiskForecast& disk = *detector::most_urgent_disk(evaluation);
  opinion.has_caveat = !disk.is_known() || expresses_doubt(disk.caveat);
  if (fills_soon && !opinion.warns) {
    const std::vector<std::string> headline = advice::advise({snapshot, evaluation}).headline;
    const auto is_all_clear = [](const std::string& line) { return line.starts_with("Nothing is urgent"); };
    opinion.reassures = !opinion.has_caveat || std::ranges::any_of(headline, is_all_clear);
  }
  return opinion;
}

inline std::vector<std::string> sentences_of(const results::Evaluation& evaluation) {
  std::vector<std::string> sentences;
  std::set<model::RuleId> rules;
  for (const auto& finding : evaluation.findings) {
    const bool is_about_disks =
        finding.rule == model::RuleId::kDiskFullForecast || finding.rule == model::RuleId::kDiskGrowthFlatTraffic;
    if (!is_about_disks || !rules.insert(finding.rule).second) continue;
    sentences.push_back(fmt::format("{} {} {}: {}", model::name_of(finding.severity), finding.rule_name(),
                                    finding.subject, finding.summary));
  }
  if (evaluation.growth.is_incomplete())
    sentences.push_back(fmt::format("caveat {:d}: {:.0f}% of the data", static_cast<int>(evaluation.growth.omission),
                                    100 * evaluation.growth.omitted_share));
  std::string growth = "growth per day:";
  for (const auto& source : evaluation.growth.sources) {
    growth +=
        fmt::format(" {} {} {}/{:d} {:.1f} GB;", source.ns, source.group, name_of(descriptor_of(source.cause).growth),
                    static_cast<int>(source.permanence), source.bytes_per_day / 1e9);
  }
  for (const auto& disk : evaluation.disks) growth += fmt::format(" {:.1f}%", 100 * disk.trend_per_day.value_or(0));
  sentences.push_back(growth);
  return sentences;
}

}  // namespace tidemark::generated
