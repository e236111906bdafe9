#pragma once
// Decides, once per partition, why each cursor keeps a backlog and which bytes it keeps. The functions are thread-safe.

#include <span>

#include "detector/storage/topic_storage.h"
#include "model/finding.h"
#include "model/results/topic.h"

namespace tidemark::detector {

// True if the finding is about a backlog quota that blocks producers or evicts messages now.
inline bool is_reached_quota(const model::Finding& finding) {
  return finding.cause == model::FindingCause::kBlocksProducers || finding.rule == model::RuleId::kQuotaEviction;
}

// Sets each verdict's `cause`, and divides the backlog that add_storage() has measured between the cursors and the
// retention policy. `topic` must have the verdicts of `c`, its totals and its projection. `findings` are those of its
// rules.
void assign_backlog(const EvaluatedTopic& c, std::span<const model::Finding> findings, results::Topic& topic);

}  // namespace tidemark::detector
