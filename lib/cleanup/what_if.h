#pragma once
// Simulates a subscription expiration policy against the observed periods of inactivity. Sizes are logical bytes. The
// functions do no I/O and are thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cleanup/topic_trim.h"
#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::cleanup {

// A subscription that the policy affects on at least one partition.
struct Expired {
  std::string topic;  // without "-partition-N"
  std::string subscription;
  model::State state = model::State::kUnknown;
  Duration pause{0};  // lower bound on the time without a consumer
  std::optional<std::int64_t> pinned_bytes;
  // Bytes freed if the subscription expires now. Always 0 outside WhatIf::deleted.
  Freed frees;
  // True if the subscription would have expired before its consumer returned, and would also expire now.
  bool inactive_again = false;
  std::optional<std::string> keep_reason;                   // set if the subscription is silenced
  model::Protection protection = model::Protection::kNone;  // a protected subscription adds nothing to the freed bytes
};

struct WhatIf {
  Duration expire{0};
  // Subscriptions that the expiration policy would have deleted before their consumer returned. Sorted by time without
  // a consumer, longest first.
  std::vector<Expired> resumed;
  // Subscriptions that the expiration policy would delete now. The one that frees the most bytes comes first.
  std::vector<Expired> deleted;
  // Subscriptions whose longest time without a consumer came close to the expiration time.
  std::vector<Expired> at_risk;
  std::size_t omitted = 0;  // number of entries left out of these three lists
  std::size_t subscriptions = 0;
  // Number of subscriptions whose consumers have returned after at least two pauses. Only these can be in `at_risk`.
  std::size_t with_known_pauses = 0;
  std::size_t unloaded = 0;    // subscriptions that do not expire because their topic is unloaded
  std::size_t replicated = 0;  // subscriptions that do not expire because they are replicated
  // Number of distinct subscriptions that would expire now or would have expired earlier.
  std::size_t expiring = 0;
  // Number of subscriptions whose consumer once returned after the expiration time and is now absent that long again.
  std::size_t inactive_again = 0;
  std::size_t must_keep = 0;  // expiring subscriptions that are protected or silenced
  Freed frees;
};

// Parses an expiration time such as "7d". Fails with kConfig if it is invalid or shorter than one minute.
Result<Duration> parse_expiration(std::string_view text);

// Each list of the result keeps only its first `max_entries` entries, which bounds memory use. The totals count all.
WhatIf what_if(const model::Snapshot& snapshot, const results::Evaluation& evaluation, Duration expire,
               std::size_t max_entries = SIZE_MAX);

// These functions render an expiration policy simulation as text, with unprintable characters escaped, or as JSON.
std::string what_if_text(const WhatIf& result);
std::string what_if_json(const WhatIf& result);

}  // namespace tidemark::cleanup
