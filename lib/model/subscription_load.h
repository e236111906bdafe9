#pragma once

#include <cstdint>

namespace tidemark::model {

// The current load of a subscription, which both the broker stats and the topic stats report. It is passed on as a
// whole, from the responses to CursorView and CursorVerdict. To add a figure, declare and combine it here, and decode
// it in pulsar::subscription_load_shape().
//
// A plain value. It must have no constructor and no base class, so that ByteWriter can pack it.
struct SubscriptionLoad {
  double rate_out = 0;                // dispatch rate in messages per second
  std::int64_t unacked_messages = 0;  // the broker counts them only for Shared and Key_Shared subscriptions
  // True if the subscription has reached its limit of unacknowledged messages. In the broker stats, also true if one of
  // its consumers has; the topic stats report that in Consumer::blocked.
  bool blocked_on_unacked = false;

  // True if the dispatch waits for acknowledgments. Without unacknowledged messages, the flag is a broker fault.
  bool awaits_acknowledgments() const { return blocked_on_unacked && unacked_messages > 0; }

  // Adds the load of the same subscription on another partition or segment.
  SubscriptionLoad& operator+=(const SubscriptionLoad& other) {
    rate_out += other.rate_out;
    unacked_messages += other.unacked_messages;
    blocked_on_unacked = blocked_on_unacked || other.blocked_on_unacked;
    return *this;
  }

  bool operator==(const SubscriptionLoad&) const = default;
};

}  // namespace tidemark::model
