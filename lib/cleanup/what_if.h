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
  // Bytes freed if the subscription expires. The value is 0 if a consumer returned, and empty if unknown.
  std::optional<std::int64_t> frees_bytes;
  bool inactive_again = false;  // a consumer returned, but the subscription is inactive again
  // Why the subscription must be kept. Set only if it is silenced or protected.
  std::optional<std::string> keep_reason;
  bool is_protected = false;  // protected subscriptions do not count towards freed bytes
};

struct WhatIf {
  Duration expire{0};
  // Subscriptions whose consumer returned after they would have expired. The longest pause comes first.
  std::vector<Expired> resumed;
  // Subscriptions that the expiration policy would delete now. The one that frees the most bytes comes first.
  std::vector<Expired> deleted;
  // Subscriptions whose longest time without a consumer came close to the expiration time.
  std::vector<Expired> at_risk;
  std::size_t subscriptions = 0;
  std::size_t with_known_pauses = 0;  // subscriptions whose consumers were seen to return
  std::size_t unloaded = 0;           // subscriptions that do not expire because their topic is unloaded
  std::size_t replicated = 0;         // subscriptions that do not expire because they are replicated
  // Number of distinct subscriptions that would expire now or would have expired earlier.
  std::size_t expiring = 0;
  // Number of subscriptions that would have expired during an earlier pause and would also expire now.
  std::size_t inactive_again = 0;
  std::size_t silenced = 0;  // expiring subscriptions that are silenced or protected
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
