#pragma once
// What `tidemark plan` displays besides the values of the plan file. parse_plan() leaves the notes empty, so no
// decision of tidemark-cleanup can use them. The text is not escaped.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "detector/compaction/removal_outcome.h"
#include "model/consumer_identity.h"
#include "plan/risks.h"

namespace tidemark::plan {

struct CursorNotes {
  model::State state = model::State::kAbandoned;
  std::string summary;  // of the finding
  std::optional<std::int64_t> pinned_bytes;
  TopicDeletionPrediction topic;  // set for the last removal from the partition
};

struct MemberNotes {
  std::shared_ptr<const model::ConsumerIdentity> last_consumer;  // null if unknown
  std::string retention;  // describes the retention policy; empty if the topic inherits "no retention"
  Warnings warnings;      // if the whole plan is applied
};

struct PlanNotes {
  detector::RemovalOutcome outcome;  // of removing all groups
  bool is_standalone = false;
  std::size_t below_min_bytes = 0;    // the subscriptions in the groups that PlanOptions::min_bytes leaves out
  std::vector<std::string> comments;  // lines on problems that the plan does not fix
};

}  // namespace tidemark::plan
