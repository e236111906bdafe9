#pragma once

#include <set>
#include <string>
#include <string_view>

#include "cleanup/apply/live_topic.h"
#include "cleanup/plan.h"
#include "detect/naming/silences.h"

namespace tidemark::cleanup {

// Compares a planned removal with every partition of its topic. Returns why it must be skipped, or an empty string.
// `leaving` holds the topic's subscriptions that are still expected to be removed. The age is not checked again,
// because loading a topic resets the broker's activity timestamps. Sends no requests.
std::string recheck(const Plan& plan, const PlannedRemoval& removal, const LiveTopic& topic,
                    const std::set<std::string_view>& leaving, const detect::Silences& silences);

}  // namespace tidemark::cleanup
