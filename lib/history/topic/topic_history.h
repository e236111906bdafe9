#pragma once
// Per-topic history: producer inactivity, ledger close times (which Pulsar 2.x does not report) and trimming progress.

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/time.h"
#include "history/series/sample_window.h"
#include "history/topic/growth.h"
#include "history/topic/last_finding.h"
#include "history/topic/learned_group.h"

namespace tidemark::history {

// A topic's size on the bookies, counting one replica.
struct StoredSize {
  std::optional<std::int64_t> total_bytes;  // without the compacted ledger
  std::int64_t backlog_bytes = 0;
  std::int64_t compacted_bytes = 0;

  bool operator==(const StoredSize&) const = default;
};

class TopicHistory {
 public:
  // Updates the topic's history from any new data in `topic`. See Growth::observe() for `growth_window` and `max_gap`.
  void observe(const model::TopicView& topic, Duration growth_window, Duration max_gap);

  // Returns since when the topic has had no producers and no new messages, or nullopt if it has producers.
  OptionalTime no_producer_since() const { return no_producer_since_ms_; }

  // Last time the producer count was read or the topic was confirmed unloaded.
  OptionalTime monitored_ms() const { return producers_read_ms_; }

  // Returns the time at which Tidemark first saw the ledger closed, or nullopt if it missed the rollover. Used for
  // brokers that do not report close times.
  OptionalTime closed_ms(std::int64_t ledger) const;

  // The topic's reload count and published-message counter, as last observed.
  std::uint64_t epoch() const { return epoch_; }
  std::int64_t messages_in() const { return messages_in_; }

  // Returns the topic's newest ledger with its last known size, because Pulsar omits that size for unloaded topics.
  std::optional<model::Ledger> last_ledger() const;

  bool has_observed_close_times() const { return !ledger_close_times_.empty(); }

  // The period during which the topic's oldest ledger was seen to be closed and not needed by any durable cursor.
  struct UnneededPeriod {
    TimeMs since_ms = 0;
    TimeMs seen_ms = 0;
  };
  std::optional<UnneededPeriod> oldest_ledger_unneeded_period() const;

  Growth growth;
  // The topic's last known size. After Tidemark restarts, it is used until the topic is read again.
  StoredSize last_size;

  // The ID of the oldest ledger that a durable cursor needs, over recent polls. Updated during rule evaluation.
  SampleWindow oldest_needed_ledger;
  std::vector<LastFinding> last_findings;  // findings of topic-level rules
  std::vector<LearnedGroup> learned_groups;
  OptionalTime seen_ms;  // last poll that included the topic

  bool operator==(const TopicHistory&) const = default;

 private:
  friend class Converter;

  void observe_producers(const model::TopicView& topic);
  void observe_ledgers(const model::TopicView& topic);
  void observe_last_ledger(const model::Ledger& last);
  // Tracks since when no durable cursor has needed the topic's oldest ledger.
  void observe_first_ledger(const model::TopicView& topic);

  OptionalTime producers_read_ms_;
  std::int64_t messages_in_ = 0;
  std::uint64_t epoch_ = 0;  // the topic's reload count
  OptionalTime no_producer_since_ms_;

  OptionalTime ledgers_read_ms_;
  std::int64_t last_ledger_ = -1;
  std::optional<std::int64_t> last_ledger_entries_;  // entry count of the last ledger
  std::optional<std::int64_t> last_ledger_bytes_;
  std::int64_t first_ledger_ = -1;
  // Since when no durable cursor has needed the topic's oldest ledger; empty while one needs it.
  OptionalTime first_unneeded_since_ms_;
  std::vector<std::pair<std::int64_t, TimeMs>> ledger_close_times_;  // (ledger ID, observed close time), sorted by ID
};

}  // namespace tidemark::history
