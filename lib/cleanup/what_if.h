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
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::cleanup {

struct Expired {
  std::string topic;
  std::string subscription;
  model::State state = model::State::kUnknown;
  Duration pause{0};  // lower bound on the time without a consumer
  std::optional<std::int64_t> pinned_bytes;
  std::optional<std::int64_t> frees_bytes;  // 0 if a consumer returned; empty if unknown
  bool inactive_again = false;              // a consumer returned, but the subscription is inactive again
  std::optional<std::string> keep_reason;   // set if the subscription is silenced or protected
  bool is_protected = false;                // protected subscriptions do not count towards freed bytes
};

struct WhatIf {
  Duration expire{0};
  std::vector<Expired> resumed;  // resumed after a pause longer than `expire`; longest pause first
  std::vector<Expired> deleted;  // now inactive for longer than `expire`; most freed bytes first
  std::vector<Expired> at_risk;  // longest pause is close to `expire`; see the expiration_at_risk rule
  std::size_t subscriptions = 0;
  std::size_t with_known_pauses = 0;  // subscriptions whose consumers were seen to return
  std::size_t unloaded = 0;           // subscriptions that do not expire because their topic is unloaded
  std::size_t replicated = 0;         // subscriptions that do not expire because they are replicated
  std::size_t expiring = 0;           // subscriptions in `resumed`, `deleted` or both
  std::size_t inactive_again = 0;     // subscriptions in both `resumed` and `deleted`
  std::size_t silenced = 0;           // expiring subscriptions that are silenced or protected
  std::int64_t frees_bytes = 0;
  bool all_sizes_known = true;
};

// Parses an expiration time such as "7d". Fails with kConfig if it is invalid or shorter than one minute.
Result<Duration> parse_expiration(std::string_view text);

WhatIf what_if(const model::Snapshot& snapshot, const model::Evaluation& evaluation, Duration expire);

// Render the result as text, with unprintable characters escaped, or as JSON.
std::string what_if_text(const WhatIf& result);
std::string what_if_json(const WhatIf& result);

}  // namespace tidemark::cleanup
