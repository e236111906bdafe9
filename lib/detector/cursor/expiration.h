#pragma once
// Predicts the effect of subscriptionExpirationTimeMinutes: the broker deletes a subscription and its backlog after
// that long without a consumer. All functions are pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// What the policy does to a subscription, most urgent first. Brokers apply it to each partition separately.
enum class Expiry : std::uint8_t {
  kNow,                      // no consumer, and the expiration time may already have passed
  kLater,                    // no consumer, but the expiration time has not passed yet
  kOnceLoaded,               // no consumer, but it can expire only after a broker loads the topic
  kUnknown,                  // it is not known whether a consumer is connected
  kWouldHaveExpiredInPause,  // connected, but an earlier pause was longer than the expiration time
  kReplicated,               // no consumer, but brokers never expire replicated subscriptions
  kConnected,                // a consumer is connected
};

struct PredictedExpiry {
  bool precedes(const PredictedExpiry& other) const {
    return expiry != other.expiry ? expiry < other.expiry : is_before(at_ms, other.at_ms);
  }

  Expiry expiry = Expiry::kConnected;
  OptionalTime at_ms;  // the earliest time at which a broker could delete the cursor; never in the past
};

// An expiration time, as the brokers of one cluster apply it.
struct ExpirationPolicy {
  ExpirationPolicy(const model::Snapshot& snapshot, Duration time);

  // Predicts what happens to a subscription's cursor on one partition.
  PredictedExpiry predict(const model::CursorVerdict& cursor, model::Loaded loaded) const;

  TimeMs now;
  Duration expire;
  bool load_restarts_timer;  // this Pulsar version restarts the time whenever the topic is loaded
};

// Returns the policy of a topic or partition, or nullopt if it has none or its policies are unknown.
std::optional<ExpirationPolicy> expiration_in_force(const model::Snapshot& snapshot, std::string_view topic);

// Predicts what `policy` does to the partition on which the subscription expires first.
PredictedExpiry predict_first_expiry(const results::Evaluation& evaluation, const ExpirationPolicy& policy,
                                     const results::Subscription& subscription);

// Returns a sentence such as "The broker can expire it on 2027-01-11 at 10:00 UTC.", where "it" is `object`. Returns
// "" if there is no such time.
std::string expiry_sentence(const PredictedExpiry& predicted, std::string_view object);

// Why Tidemark would keep a subscription. Brokers know none of these reasons.
enum class KeptBecause : std::uint8_t { kNotKept, kSilenced, kProtected, kOverridden };

// Returns why the subscription must outlast `expire` without a consumer.
KeptBecause why_kept_beyond(const model::CursorVerdict& cursor, Duration expire);
// Returns "silenced", "protected" or "overridden".
std::string_view name_of(KeptBecause reason);

// The current and the longest recent period that a subscription spent without a consumer.
struct ConsumerAbsence {
  // Lower bound for how long the subscription has currently been without a consumer.
  std::optional<Duration> present;
  std::optional<Duration> longest;  // longest recent inactive period after which a consumer returned
};

// Returns true if the consumer is still expected to return, but possibly after the subscription has expired.
bool may_expire_before_return(const ConsumerAbsence& absence, Duration limit);

// True if subscription expiration could delete a subscription in the namespace that is protected or silenced.
bool expiration_is_unsafe(const results::Evaluation& evaluation, std::string_view ns);

}  // namespace tidemark::detector
