#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.h"
#include "model/finding.h"
#include "model/states.h"

namespace tidemark::detect {

// Maps subscription names that match an RE2 pattern to an origin: the kind of client that created the subscription.
// Takes precedence over the built-in patterns.
struct OriginPattern {
  std::string pattern;
  model::Origin origin = model::Origin::kNamed;
};

// Assigns an owner. The RE2 pattern is searched for in "persistent://tenant/namespace/topic [subscription]".
struct OwnerPattern {
  std::string pattern;
  std::string owner;
};

// Silences findings. The pattern is matched in the same way as OwnerPattern.
struct SilencePattern {
  std::string pattern;
  model::Silence silence;
};

// Detection settings. Most members correspond to the `detect.*` configuration key of the same name.
struct Thresholds {
  // Inactivity after which a subscription is abandoned. The default exceeds a week to allow for weekly jobs.
  Duration abandoned_after{8LL * 86400000};
  Duration stuck_after{30LL * 60000};
  // Time without progress after which a broker-internal cursor is stalled, unless a more specific threshold applies.
  Duration internal_stuck_after{24LL * 3600000};
  Duration lag_window{30LL * 60000};
  Duration lag_floor{10LL * 60000};
  Duration growth_window{7LL * 86400000};
  Duration thrash_after{10LL * 60000};
  Duration disk_window{14LL * 86400000};
  Duration disk_min_history{3LL * 86400000};  // history required before a disk trend is reported
  std::int64_t held_min_bytes = 1LL << 30;
  // Also report findings for storage held by open ledgers and retention, which is otherwise only exported as a metric.
  bool report_gauges = false;
  std::vector<OriginPattern> origins;
  std::vector<OwnerPattern> owners;
  std::vector<SilencePattern> silences;
};

}  // namespace tidemark::detect
