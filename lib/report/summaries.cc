#include "report/summaries.h"

#include <algorithm>

namespace tidemark::report {

bool is_state(std::string_view rule) {
  return std::ranges::any_of(model::kStates,
                             [rule](const model::StateDescriptor& descriptor) { return descriptor.name == rule; });
}

Summaries state_summaries(const model::Evaluation& evaluation) {
  Summaries summaries;
  for (const auto& finding : evaluation.findings) {
    if (!is_state(finding.rule) || !finding.topic || !finding.cursor) continue;
    summaries.emplace(std::pair{std::string_view{*finding.topic}, std::string_view{*finding.cursor}}, finding.summary);
  }
  return summaries;
}

}  // namespace tidemark::report
