#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "config/settings.h"
#include "model/finding.h"
#include "model/states.h"

namespace tidemark::detector {

// A subscription that was used within this time may still be in use, because its consumer may only be reconnecting.
inline constexpr Duration kMaxReconnectTime = std::chrono::hours{1};

// Maps subscription names that match an RE2 pattern to an origin: the kind of client that created the subscription.
// Takes precedence over the built-in patterns.
struct OriginPattern {
  std::string pattern;
  model::Origin origin = model::Origin::kNamed;
  std::string group = {};  // if set, the matching subscriptions of a namespace form a group with this name
};

// A configured silence, and the topics or subscriptions that it applies to.
struct SilenceRule {
  config::Selector selector;
  model::Silence silence;
  std::string rule = {};  // see config::Silence
};

// The detect.* configuration keys, and the patterns that classify subscriptions.
struct Thresholds : config::Detect {
  // A client has stopped leaking if it has left no subscription for this long.
  Duration leak_ends_after() const { return 3 * growth_window; }

  // The length of the daily cycle of traffic and compaction. A `disk_window` that cannot hold two days scales the whole
  // forecast down, which lets a test fill a real disk in minutes.
  Duration day() const {
    if (disk_window >= std::chrono::days{2}) return std::chrono::days{1};
    return std::max(Duration{1}, disk_window / 14);
  }
  Duration week() const { return 7 * day(); }

  bool has_overrides_of_groups() const {
    return std::ranges::any_of(overrides, [](const auto& rule) { return !rule.selector.group.empty(); });
  }

  std::vector<OriginPattern> origins;
  std::vector<config::Owner> owners;
  std::vector<SilenceRule> silences;
};

}  // namespace tidemark::detector
