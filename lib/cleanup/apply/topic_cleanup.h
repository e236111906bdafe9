#pragma once

#include <cstddef>

#include "cleanup/apply/execution_state.h"
#include "cleanup/apply/live_topic.h"
#include "cleanup/apply/observations.h"
#include "plan/plan.h"

namespace tidemark::cleanup {

inline constexpr const char* kExcludedNamespaceReason = "clusters[].namespaces leaves out its namespace";

// Checks, applies and reports `removals`, which all belong to `topic`. The approved ones must come first. `number` is
// the topic's in the TopicOrder. A dry run passes `observed`, which holds `topic`, and sends no request. Returns false
// if the last read of the topic has failed. Call it from a task of `run.scheduler`.
bool clean_up_topic(ExecutionState& run, std::size_t number, LiveTopic& topic, const plan::Removals& removals,
                    const ObservedTopic* observed);

}  // namespace tidemark::cleanup
