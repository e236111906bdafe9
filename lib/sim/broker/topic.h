#pragma once
// A simulated persistent topic with its ledgers, subscriptions and publishers. After an unload, connected clients
// reconnect and load the topic again. A topic without clients stays unloaded until a request loads it.

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/broker/broker_settings.h"
#include "sim/broker/managed_ledger.h"
#include "sim/broker/subscription.h"

namespace tidemark::sim {

// The traffic of one simulated publisher.
struct PublishRate {
  // Average number of entries published per minute.
  double per_minute = 0;
  std::int64_t entry_bytes = 1024;
  // Daily variation of the rate. 0 keeps it constant; 1 varies it from zero at midnight to twice the average at noon.
  double daily_variation = 0;
  Duration deliver_after{0};  // Delivery delay of each message; 0 disables delayed delivery.
};

struct Publisher {
  std::string name;
  std::string address;
  PublishRate rate;
  std::int64_t id = 0;
  TimeMs connected_ms = 0;
  // The fraction of an entry left over after rounding. It is added to the next simulation step's publish count.
  double fractional_entries = 0;
  // Entries published in the last simulation step.
  std::int64_t published_last_step = 0;
};

// The initial position of a new subscription.
enum class Start { kEarliest, kLatest };
// Whether a subscription is created by a client that subscribes, or through the admin API.
enum class CreatedBy { kClient, kAdmin };

class Topic {
 public:
  Topic(std::string name, Storage& storage, const BrokerSettings& settings, TimeMs now,
        std::optional<int> write_quorum = {});

  const std::string& name() const { return name_; }
  const std::string& ns() const { return ns_; }
  const std::string& bundle() const { return bundle_; }
  // A hash of the topic's name, used to give each topic different random jitter.
  std::uint64_t seed() const { return seed_; }
  bool loaded() const { return loaded_; }
  TimeMs loaded_ms() const { return loaded_ms_; }
  TimeMs unloaded_ms() const { return unloaded_ms_; }  // Time of the last unload, or 0.
  bool has_clients() const;
  const ManagedLedger& ledger() const { return ledger_; }
  const std::vector<std::unique_ptr<SimSubscription>>& subscriptions() const { return subscriptions_; }
  // Returns the connected publishers. The list is empty while an exceeded backlog quota blocks producers.
  std::span<const Publisher> publishers() const {
    return std::span(publishers_).first(holds_producers_ ? 0 : publishers_.size());
  }
  // True while the backlog exceeds a quota with QuotaPolicy::kHoldProducers. publish() then stores nothing.
  bool holds_producers() const { return holds_producers_; }
  SimSubscription* find(std::string_view subscription) const;

  // Load or unload the topic. Pass graceful=false to simulate a broker crash.
  void load(TimeMs now);
  void unload(TimeMs now, bool graceful = true);

  // Client operations. Publishing, subscribing and connecting load the topic. Connecting to or acknowledging on an
  // unknown subscription throws std::invalid_argument.
  void add_publisher(std::string name, std::string address, const PublishRate& rate, TimeMs now);
  void remove_publishers() { publishers_.clear(); }
  // Sets the publish rate of the topic's first publisher.
  void set_rate(const PublishRate& rate) { publishers_.at(0).rate = rate; }
  // Appends `entries` entries, with publish times spread over (from, now].
  void publish(std::int64_t entries, std::int64_t entry_bytes, TimeMs from, TimeMs now, Duration deliver_after = {});
  SimSubscription& subscribe(std::string_view name, SubscriptionType type, Start start, TimeMs now,
                             CreatedBy by = CreatedBy::kClient, bool durable = true);
  void unsubscribe(std::string_view name, TimeMs now);
  void connect(std::string_view subscription, SimConsumer consumer, TimeMs now);
  void disconnect(std::string_view subscription, std::string_view consumer, TimeMs now);
  // Acknowledges the entries with indexes in [from, to).
  void ack_range(std::string_view subscription, std::int64_t from, std::int64_t to, TimeMs now);

  // Admin operations: reset a cursor to the entry at `index`, or expire its old messages. As in Pulsar, a reset changes
  // none of the activity timestamps in the topic's stats.
  void reset_cursor(std::string_view subscription, std::int64_t index, TimeMs now);
  void expire_messages(std::string_view subscription, std::int64_t older_than_seconds, TimeMs now);

  // Opens a transaction, which blocks the dispatch of all later entries. Only one transaction can be open.
  void begin_transaction() { transaction_start_index_ = ledger_.end_index(); }
  void end_transaction() { transaction_start_index_.reset(); }
  // True while a transaction is open.
  bool has_open_transaction() const { return transaction_start_index_.has_value(); }
  void offload(TimeMs closed_until) { ledger_.offload(closed_until); }
  // Records a failed offload. As in Pulsar, a topic load resets the time, which is 0 without a failure.
  void fail_offload(TimeMs now) { offload_failure_ms_ = now; }
  TimeMs offload_failure_ms() const { return offload_failure_ms_ >= loaded_ms_ ? offload_failure_ms_ : 0; }

  // Appends replicated-subscription markers, which use storage but are not counted as published messages.
  void write_markers(std::int64_t entries, std::int64_t entry_bytes, TimeMs from, TimeMs now);
  // Simulates a broker bug in which the TTL check skips this topic.
  void suspend_expiry(bool suspended) { expiry_suspended_ = suspended; }

  // Simulates publishing, consumption, expiry, the quota, rollover and trimming for the time (from, now].
  void step(const EffectivePolicies& policies, TimeMs from, TimeMs now, double daily_traffic_level);
  // Deletes the ledgers that neither a durable cursor nor the retention policy needs.
  void trim(const EffectivePolicies& policies, TimeMs now);

  // Values that appear in admin API responses.
  std::int64_t backlog_bytes() const;  // Backlog of the slowest durable cursor.
  // Returns the subscription with the slowest durable cursor, or null if the topic has no durable cursor.
  const SimSubscription* slowest_subscription() const;
  // Returns msgDelayed: the number of entries that the subscription has read but that are not yet due for delivery.
  std::int64_t count_delayed_entries(const SimSubscription& subscription, TimeMs now) const;
  // Returns the length of the last simulation step, over which the rates in the topic's stats are computed.
  double last_step_seconds() const { return last_step_seconds_; }
  std::int64_t published_last_step() const { return published_last_step_; }
  std::int64_t messages_in() const { return ledger_.entries_since_load() - markers_; }
  std::int64_t bytes_in() const { return ledger_.bytes_since_load() - marker_bytes_; }
  std::int64_t bytes_last_step() const { return bytes_last_step_; }
  std::int64_t messages_out() const { return messages_out_; }
  std::int64_t bytes_out() const { return bytes_out_; }

 private:
  struct DelayedEntryRange {
    std::int64_t end_index;  // The entries with indexes in [from_index, end_index) become deliverable at due_ms.
    std::int64_t from_index;
    TimeMs due_ms;
  };

  SimSubscription& find_or_throw(std::string_view subscription);
  void record_dispatch(SimSubscription& subscription, std::int64_t entries, TimeMs now);
  // Updates counters and timestamps after `entries` were acknowledged, and persists the cursor `writes` times. `moved`
  // is true if the mark-delete position advanced.
  void record_acknowledgments(SimSubscription& subscription, std::int64_t entries, std::int64_t writes, bool moved,
                              TimeMs now);
  // Simulates the subscription's consumers during (from, now]. `fresh` is the number of newly published entries.
  void consume(SimSubscription& subscription, std::int64_t fresh, TimeMs from, TimeMs now);
  void run_publishers(TimeMs from, TimeMs now, double daily_traffic_level);
  // Applies the message TTL and deletes inactive subscriptions, if those periodic checks are due in (from, now].
  void run_expiry(const EffectivePolicies& policies, TimeMs from, TimeMs now);
  void enforce_quota(const EffectivePolicies& policies, TimeMs now);
  void start_consumer_session(SimSubscription& subscription, SimConsumer& consumer, TimeMs now);
  void reset_step_counters(TimeMs from, TimeMs now);

  std::string name_;
  std::string ns_;
  std::string bundle_;
  std::uint64_t seed_;
  Storage& storage_;
  const BrokerSettings& settings_;
  ManagedLedger ledger_;
  std::vector<std::unique_ptr<SimSubscription>> subscriptions_;
  std::vector<Publisher> publishers_;
  std::deque<DelayedEntryRange> delayed_ranges_;
  std::optional<std::int64_t> transaction_start_index_;
  bool loaded_ = true;
  // True if the next simulation step must look for ledgers to delete, e.g. because a cursor has advanced.
  bool trim_pending_ = false;
  bool expiry_suspended_ = false;
  bool holds_producers_ = false;
  std::int64_t markers_ = 0;  // Number of replicated-subscription markers written since the topic was loaded.
  std::int64_t marker_bytes_ = 0;
  TimeMs loaded_ms_;
  TimeMs unloaded_ms_ = 0;
  TimeMs offload_failure_ms_ = 0;
  std::int64_t messages_out_ = 0;
  std::int64_t bytes_out_ = 0;
  std::int64_t next_producer_id_ = 0;
  double last_step_seconds_ = 60;
  std::int64_t published_last_step_ = 0;
  std::int64_t bytes_last_step_ = 0;
};

}  // namespace tidemark::sim
