#pragma once
// Subscriptions whose broker timestamps do not show their true age.

#include <string_view>

#include "base/time.h"
#include "sim/world.h"

namespace tidemark::weeks {

// Adds one topic per scenario. The scenarios run from 20 days before `start_ms` until one day after it, and are hardest
// for a Tidemark that starts at `start_ms` without history. Call before polling begins.
void add_age_scenarios(sim::World& world, TimeMs start_ms);

// Returns true if a subscription of this scenario may be reported as abandoned soon after its last activity, because
// its backlog is old and the activity is missing from the broker stats. AgeCheck still limits its confirmed age.
bool may_be_reported_early(std::string_view scenario);

}  // namespace tidemark::weeks
