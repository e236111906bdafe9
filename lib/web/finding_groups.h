#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "model/results/evaluation.h"

namespace tidemark::web {

// Findings that the API lists as one. They share a rule, severity and cause, and concern either the partitions of one
// topic or subscriptions with one name pattern.
struct FindingGroup {
  const model::Finding* largest = nullptr;  // the finding with the most pinned bytes
  std::string pattern;                      // the subscriptions' name pattern, such as "web-*", or empty
  std::int64_t count = 1;
  // A lower bound on the bytes that the cursors pin together, without replicas. Only the largest cursor of each
  // partition counts, because the others pin the same messages.
  std::int64_t pinned_bytes = 0;
  OptionalTime notice_due_ms = {};  // the earliest of the subscriptions whose states the findings report
};

// Groups the findings that `matches` selects. The result points into `evaluation`. Thread-safe.
std::vector<FindingGroup> finding_groups(const results::Evaluation& evaluation,
                                         const std::function<bool(const model::Finding&)>& matches);

}  // namespace tidemark::web
