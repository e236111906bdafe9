#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "results/evaluation.h"

namespace tidemark::daemon::web {

// The findings of one rule, severity and cause on the partitions of a topic, or on the members of a name group.
struct FindingGroup {
  const model::Finding* largest = nullptr;  // by pinned bytes
  std::string_view pattern;                 // the name group; empty if there is none
  std::int64_t count = 1;
  // A lower bound on what the cursors pin together, for one copy. Cursors on the same partition pin the same messages.
  std::int64_t pinned_bytes = 0;
};

// Groups the findings that `matches` selects. The result points into `evaluation`. Thread-safe.
std::vector<FindingGroup> finding_groups(const results::Evaluation& evaluation,
                                         const std::function<bool(const model::Finding&)>& matches);

}  // namespace tidemark::daemon::web
