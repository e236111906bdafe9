#pragma once
// Decides which silences and overrides apply to a cluster. Thread-safe.

#include <string_view>

#include "config/settings.h"

namespace tidemark::config {

// Returns `settings` without the silences and overrides whose `cluster` is not `cluster_name`. The remaining entries
// have no `cluster`, so that they can be passed to a command that knows the cluster under another name.
//
// If no configured cluster has that name, any entry may be meant for the cluster. Those that protect a subscription
// then remain: the silences without a `rule`, and the overrides that lengthen `detect.abandoned_after`.
Settings with_rules_for_cluster(Settings settings, std::string_view cluster_name);

}  // namespace tidemark::config
