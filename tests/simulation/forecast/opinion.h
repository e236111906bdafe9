#pragma once
// The only place where the scores read Tidemark's results.

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "results/evaluation.h"

namespace tidemark::generated {

// What a forecast says about a cluster at one time.
struct Opinion {
  std::optional<TimeMs> full_ms;  // when the first disk reaches its limit
  bool pages = false;
  bool has_caveat = false;  // it says that the forecast is incomplete
  // For the trace only.
  std::string severity;
  std::vector<std::string> sentences;  // the first finding of each disk rule, and the caveats
};

inline Opinion opinion_of(const results::Evaluation& evaluation) {
  Opinion opinion;
  for (const auto& disk : evaluation.disks) {
    if (disk.full_ms) opinion.full_ms = std::min(*disk.full_ms, opinion.full_ms.value_or(*disk.full_ms));
  }
  std::set<std::string> rules;
  for (const auto& finding : evaluation.findings) {
    if (!finding.rule.starts_with("disk_")) continue;
    const std::string severity(model::name_of(finding.severity));
    if (rules.insert(finding.rule).second)
      opinion.sentences.push_back(severity + " " + finding.rule + " " + finding.subject + ": " + finding.summary);
    if (finding.rule != "disk_full_forecast") continue;
    if (opinion.severity.empty()) opinion.severity = severity;
    opinion.pages = opinion.pages || finding.severity == model::Severity::kCritical;
  }
  for (const auto& sentence : evaluation.storage.not_seen) {
    if (sentence.find("forecast") == std::string::npos && sentence.find("growth") == std::string::npos) continue;
    opinion.has_caveat = true;
    opinion.sentences.push_back("caveat: " + sentence);
  }
  return opinion;
}

}  // namespace tidemark::generated
