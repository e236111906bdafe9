#pragma once
// Groups the subscriptions of a client whose names have a random part that no rule about a single name recognizes. The
// names propose a group, and their use confirms it; see succession.h and learned_groups.cc.

#include <span>
#include <vector>

#include "detector/naming/succession.h"
#include "history/topic/learned_group.h"

namespace tidemark::detector {

// Compares the subscriptions of one topic, and sets their `learned_group` and `is_lookalike`.
//
// `known` holds the groups of earlier polls, and is updated. They need no minimum size, so that a cleanup does not
// dissolve them. A known group accepts new members until its client has left no subscription for `leak_ends_after`, and
// is then dropped with its last member. Thread-safe.
void learn_groups(std::span<ComparedSubscription> subscriptions, std::vector<history::LearnedGroup>& known, TimeMs now,
                  Duration leak_ends_after);

}  // namespace tidemark::detector
