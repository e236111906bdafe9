#pragma once

#include <string>

#include "sim/world.h"

namespace tidemark::weeks {

// Adds busy and quiet topics, with and without a TTL. At random times, their consumers connect, leave or stop
// acknowledging, and their subscriptions are reset or recreated. Prints the actions on `watched`, which is empty or
// "TOPIC SUBSCRIPTION".
void add_erratic_clients(sim::World& world, const std::string& watched);

}  // namespace tidemark::weeks
