#pragma once

#include <string_view>
#include <vector>

#include "model/freed_storage.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// Returns the bytes that each subscription frees when they are removed in order. All results are unknown if `view` is
// null, or if one of the subscriptions or the position of any durable cursor is unknown.
std::vector<model::FreedStorage> freed_in_order(const model::Snapshot& snapshot, const model::TopicView* view,
                                                const std::vector<std::string_view>& subscriptions);

}  // namespace tidemark::detector
