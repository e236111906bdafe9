#pragma once
// The latest responses for one topic, and the changes detected between them. Counters are compared only between
// responses from the same endpoint, because broker stats lag by up to one stats period.

#include <algorithm>
#include <boost/flyweight.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/sorted.h"
#include "base/time.h"
#include "model/compact/optional_int64.h"
#include "model/compact/packed.h"
#include "model/states.h"
#include "pulsar/broker_stats.h"
#include "pulsar/consumers.h"
#include "pulsar/internal_info.h"
#include "pulsar/internal_stats.h"
#include "pulsar/topic_stats.h"
#include "topics/inspection_signs.h"
#include "topics/topic_size.h"

namespace tidemark::topics {

// An 8-byte handle to a string that many topics repeat, such as a namespace or broker name. Equal strings are stored
// once per process. Reading takes no lock.
using InternedName = boost::flyweight<std::string>;

// A response in compact encoding, and the start time of the poll that read it.
template <class T>
struct Cached {
  model::Packed<T> response;
  OptionalTime at_ms;
};

// Tracks when to request a topic's stats and internalStats, or its internal-info.
struct Schedule {
  OptionalTime due_ms = {};  // when the request became due; empty if it is not due
  OptionalTime requested_ms = {};
  // The current interval between requests for this topic.
  Duration interval{0};
  int failures = 0;  // consecutive failed or invalid responses
  InspectionReason reason = InspectionReason::kNone;
  bool forced = false;  // a change in the topic calls for a new request, regardless of `interval`
};

// Tracks whether a topic's first requests are still queued, so that reports can tell "not read yet" from "could not be
// read".
class FirstReadTracker {
 public:
  enum Kind : std::uint8_t { kInspection = 1, kInfo = 2 };

  void on_queues_cleared() { queued_ = 0; }
  void on_queued(Kind kind) { queued_ |= kind; }
  void on_dequeued(Kind kind) { attempted_ |= kind; }
  // Whether the topic's first stats request or first internal-info request is still queued.
  bool is_pending() const { return (queued_ & ~attempted_) != 0; }

 private:
  // Bit masks of Kind. `queued_` marks the requests that are in a queue now, and `attempted_` those that have been
  // taken from a queue at least once.
  std::uint8_t queued_ = 0;
  std::uint8_t attempted_ = 0;
};

// The smallest backlog that a subscription with consumers has had, and when the backlog first reached that size.
struct BacklogFloor {
  TimeMs since_ms = 0;
  std::int64_t backlog = 0;
};

// The state of a topic as saved by a previous run of Tidemark.
struct RestoredTopic {
  std::string name;
  OptionalTime seen_ms;  // when the previous run last saw the topic; empty if there is no saved state
  std::uint64_t epoch = 0;
  std::int64_t messages_in = 0;  // messages published since the topic was loaded
  // Cursor names from the state file. A name stays here until a response shows whether the cursor still exists.
  std::vector<std::string> cursors = {};
  // The topic's last ledger, with its size. It is saved because the metadata store has no size for an open ledger.
  std::optional<model::Ledger> last_ledger = {};
  bool has_delayed_messages = false;
  bool has_size = false;  // the state file has the topic's last known size
  std::uint32_t cursors_with_finding = 0;
};

// A topic's size according to stats that did not fit in memory.
struct UntrackedSize {
  std::int64_t storage_bytes = 0;
  std::int64_t backlog_bytes = 0;
};

// The publish time of the oldest message behind a cursor's position.
struct OldestMessage {
  model::Position mark_delete;
  TimeMs published_ms = 0;
};

// The fields of a ReportedTopic that are allocated on demand to save memory. A healthy topic needs them only after it
// is unloaded, reloaded or moved.
struct RareTopicState {
  Schedule info_schedule;
  InternedName previous_owner;
  // The cursors without consumers whose cached position is outdated, because their backlog has shrunk since the
  // position was read.
  model::Packed<std::set<std::string>> outdated_positions;
  // By subscription. A broker must read from the bookies for these, so they are not requested again.
  model::Packed<std::map<std::string, OldestMessage>> oldest_messages;
  OptionalTime last_cursor_opened_ms;   // the latest opening of a cursor without consumers, on the broker's clock
  OptionalTime cursor_opening_seen_ms;  // the poll that first showed it
  model::Packed<std::string> parent_shadow_source;  // source topic if this is a partition of a shadow topic
  // When Tidemark last noticed the deletion of a subscription that had no consumers.
  OptionalTime subscription_deletion_seen_ms;
  OptionalTime missing_ms;          // last poll in which no broker had the topic loaded
  OptionalTime not_found_since_ms;  // first poll in which internal-info reported the topic as not found
  OptionalTime not_found_ms;        // last poll in which internal-info reported the topic as not found
  // Last poll in which a broker listed the topic as loaded without usable statistics, for example because they were too
  // large.
  OptionalTime seen_loaded_ms;
  OptionalTime load_counted_ms;      // last poll in which a reload of the topic was counted
  OptionalTime backlog_age_read_ms;  // when the age of the oldest backlog message was last read
  OptionalTime triggered_load_ms;    // broker time of the last topic load that Tidemark caused
  std::optional<UntrackedSize> untracked_size;
};

// How much of a topic has changed. kTraffic means only its size, rates or backlog.
enum class Change : std::uint8_t { kNone, kTraffic, kOther };

// What the brokers reported about one topic, and when to ask them again. There can be millions of topics, so names are
// shared and responses are stored in a compact encoding. The members that every poll reads come first, for CPU cache
// locality.
struct ReportedTopic {
  std::string name;
  InternedName ns;
  TopicSize size;  // what the topic is charged for; changed only by TopicCache
  // The number of subscriptions in the topic's latest response if that response did not fit in memory, else 0.
  std::uint32_t untracked_subscriptions = 0;
  // Whether the latest stats, internalStats and internal-info response was refused, because it did not fit in memory.
  bool refused_stats = false;
  bool refused_internal_stats = false;
  bool refused_info = false;
  bool has_too_large_stats = false;  // see model::TopicView
  bool system = false;
  bool is_partition = false;

  // Whether a cursor has moved backwards, as after a seek. While this is set, any acknowledgement triggers a new
  // internalStats request.
  bool rewound = false;
  // Whether the topic is loaded according to its latest per-topic response. Used if there are no broker stats.
  pulsar::LoadHint load_hint = pulsar::LoadHint::kUnknown;
  bool has_delayed_messages = false;  // some subscription had delayed messages in the latest stats
  bool among_largest_topics = false;  // the topic holds a large share of the cluster's acknowledged data
  bool has_ledger_finding = false;    // the last evaluation found a problem that only an inspection shows
  bool may_need_protection = false;   // a response suggests that cleanup must skip the topic
  bool must_read_consumers = false;   // the configuration names other metadata than when the consumers were read
  // The last evaluation warned of a subscription. Its owner may answer with a property that only the stats show.
  bool has_subscription_warning = false;
  FirstReadTracker first_reads;

  // Values derived from the latest broker stats, so that scheduling need not unpack them.
  InspectionReason broker_stats_reason = InspectionReason::kUnconsumedBacklog;
  float unacknowledged_span_seconds = 0;  // see the function of this name in inspection_signs.h
  float backlog_seconds = 0;              // of the largest backlog; see in_flight.h
  float rate_in = 0;
  // Hash of the topic's JSON in the latest broker stats, to skip decoding it while it is unchanged.
  pulsar::Fingerprint fingerprint;
  std::int64_t backlog_bytes = 0;  // never negative
  std::int64_t storage_bytes = 0;  // never negative
  std::int64_t messages_in = 0;
  std::int64_t bytes_in = 0;
  // Since when a subscription with consumers has had a backlog that has not shrunk.
  OptionalTime backlog_since_ms;

  OptionalTime listed_ms;  // last poll in which a topic list contained the topic
  InternedName owner;      // the broker that last reported the topic as loaded
  Schedule schedule;
  OptionalTime inspection_sent_ms;  // when the latest pair of internalStats and stats requests began
  // First of the consecutive polls in which no broker had the topic loaded.
  OptionalTime missing_since_ms;

  Cached<pulsar::BrokerStatsTopic> broker_stats;
  Cached<pulsar::TopicStats> stats;
  Cached<pulsar::InternalStats> internal;
  Cached<pulsar::InternalInfo> info;
  // A counter that increases each time a broker is seen to reload the topic.
  std::uint64_t epoch = 0;
  // What the state file of the previous run holds about the topic.
  model::Packed<RestoredTopic> restored;
  // The low point of each subscription's backlog, to detect backlogs that do not shrink. Either empty or in the same
  // order as the subscriptions in `broker_stats`.
  model::Packed<std::vector<BacklogFloor>> backlog_floors;
  // Consumer identities that were read since the topic was last evaluated. The evaluation moves them to the history.
  model::Packed<pulsar::EncodedConsumers> new_consumers;

  // Access to the fields that few topics need. The first call of mutable_rare() allocates them. Until then, rare()
  // returns default values.
  const RareTopicState& rare() const { return rare_ ? *rare_ : kNoRareState; }
  RareTopicState& mutable_rare() {
    if (!rare_) rare_ = std::make_unique<RareTopicState>();
    return *rare_;
  }

  // Returns true if a report of this topic from `broker` may be outdated. That is the case if the topic has moved away
  // from `broker`, and its new owner has reported it since the time `before`. A broker can keep reporting a topic for
  // one stats period after the move.
  bool may_be_stale_owner(const std::string& broker, OptionalTime before) const {
    return !rare().previous_owner.get().empty() && broker == rare().previous_owner &&
           !is_newer(before, broker_stats.at_ms);
  }

  // Whether the topic's latest response did not fit in memory, so that its cached subscriptions are outdated.
  bool is_oversized() const { return untracked_subscriptions > 0; }
  // Whether the state file has no size for this topic. Such topics are read first, to complete the storage totals.
  bool lacks_saved_size() const { return !restored.unpack().has_size; }
  // Whether the broker stats show a possible problem, such as a subscription without consumers. The stats and
  // internalStats of such a topic are requested periodically.
  bool looks_unhealthy() const { return schedule.reason > InspectionReason::kLarge; }
  // Whether the forecast or a finding needs the topic's ledgers, even if it looks healthy.
  bool is_large() const {
    constexpr std::int64_t kMaxBytesOutsideBacklog = 1LL << 30;
    return among_largest_topics || has_ledger_finding || storage_bytes - backlog_bytes > kMaxBytesOutsideBacklog;
  }
  // Whether the topic's size is the only reason to inspect it.
  bool is_only_large() const { return schedule.reason == InspectionReason::kLarge; }
  // Whether the complete topic list that was read at `list_read_ms` lacks the topic, which is then deleted or new.
  bool is_missing_from_list(OptionalTime list_read_ms) const { return is_newer(list_read_ms, listed_ms); }
  // Whether the topic's metadata has been deleted, that is, internal-info returned "not found" in two polls. A metadata
  // store outage causes the same response, so the store must also have been readable since the first of them.
  // `metadata_read_ms` is the last poll in which it was readable.
  bool is_metadata_deleted(OptionalTime metadata_read_ms) const {
    const OptionalTime since_ms = rare().not_found_since_ms;
    return is_after(rare().not_found_ms, since_ms) && is_at_or_before(since_ms, metadata_read_ms);
  }
  // Schedules an internal-info request if the creation time of a durable subscription without consumers is unknown. The
  // request is due at once if the subscription may have been deleted and re-created, which a newly opened cursor
  // suggests. Call after ingest_stats(). `clock_offset` is the broker's clock minus the local clock.
  void schedule_info_for_new_subscriptions(Duration clock_offset);
  // Stores the topic's broker stats, which can be up to `age` old. Returns true if the topic's stats and internalStats
  // should be requested immediately. If the consumers have changed, they are read from `json` unless it is empty.
  bool ingest_broker_stats(pulsar::BrokerStatsTopic response, const std::string& broker, TimeMs at,
                           Duration age = Duration{60000}, std::string_view json = {},
                           const model::MetadataKeys& metadata_keys = {});
  // Records that `broker` has reported the topic again with unchanged stats.
  void confirm_broker_stats(const std::string& broker, TimeMs at);
  // Records that `broker` has the topic loaded, without storing statistics.
  void mark_loaded(const std::string& broker, TimeMs at);
  // Records that the complete stats of all brokers lack the topic. Requests its metadata again if that was last
  // confirmed more than `max_gap` ago.
  void mark_unloaded(TimeMs at, Duration max_gap);
  // Records that a topic list contains the topic.
  void mark_listed(TimeMs at);
  // Records that a request for the topic has ended. Even a failure changes its refresh interval.
  void note_request() { change_ = Change::kOther; }
  // Records that the same responses now give another view, as after a change of the broker's clock.
  void note_new_context() { change_ = Change::kOther; }
  // Stores the source of the partitioned shadow topic that this partition belongs to.
  void set_parent_shadow_source(const std::string& source);
  // Store a stats, internalStats or internal-info response from the poll at `at`.
  void ingest_stats(pulsar::TopicStats response, TimeMs at);
  void ingest_internal_stats(pulsar::InternalStats response, TimeMs at);
  void ingest_info(pulsar::InternalInfo response, TimeMs at);
  // Applies omit_old_ledgers() to the stored responses.
  void drop_old_ledgers();
  // Returns what has changed since the previous call. A new record has changed.
  Change take_change() { return std::exchange(change_, Change::kNone); }
  // The packed size of the stats, internalStats and internal-info responses.
  std::size_t inspection_bytes() const {
    return stats.response.packed_bytes() + internal.response.packed_bytes() + info.response.packed_bytes();
  }

 private:
  // Increments the reload counter (`epoch`) for a topic load between the times `before` and `at`. Does nothing if a
  // load in that period has already been counted.
  void count_topic_load(OptionalTime before, TimeMs at);
  // Remembers the backlog ages in `response`, and fills in those of the cursors that have not moved.
  void reuse_backlog_ages(pulsar::TopicStats& response, TimeMs at);
  void store_traffic(const pulsar::BrokerStatsTopic& response);
  void update_backlog_floors(const pulsar::BrokerStatsTopic* before, const pulsar::BrokerStatsTopic& now, TimeMs at,
                             bool is_backlog_new);

  static inline const RareTopicState kNoRareState{};
  std::unique_ptr<RareTopicState> rare_;
  Change change_ = Change::kOther;
};

// The unpacked responses of one topic. A pointer is null if the entry has no such response.
class TopicResponses {
 public:
  TopicResponses() = default;
  explicit TopicResponses(const ReportedTopic& entry) { unpack(entry); }
  TopicResponses(const TopicResponses&) = delete;
  TopicResponses& operator=(const TopicResponses&) = delete;

  // Unpacks all responses of `entry`, reusing the memory of the previous ones.
  void unpack(const ReportedTopic& entry);

  const pulsar::BrokerStatsTopic* broker_stats = nullptr;
  const pulsar::TopicStats* stats = nullptr;
  const pulsar::InternalStats* internal = nullptr;
  const pulsar::InternalInfo* info = nullptr;
  const RestoredTopic* restored = nullptr;
  bool is_info_older = false;  // `internal` was read after `info`

 private:
  pulsar::BrokerStatsTopic broker_stats_;
  pulsar::TopicStats stats_;
  pulsar::InternalStats internal_;
  pulsar::InternalInfo info_;
  RestoredTopic restored_;
};

// Sorts the subscriptions, or the ledgers and cursors, of a response. TopicResponses requires that order.
void sort_lists(auto& response) {
  if constexpr (requires { response.subscriptions; }) {
    sort_by_name(response.subscriptions);
  } else {
    std::ranges::sort(response.ledgers, {}, &model::Ledger::id);
    sort_by_name(response.cursors);
  }
}

// Replaces the ledgers that all cursors of an internalStats or internal-info response have passed by their totals.
template <class Response>
void omit_old_ledgers(Response& response) {
  if (response.omitted_ledgers) return;
  std::int64_t first_needed_id = INT64_MAX;
  for (const auto& cursor : response.cursors) {
    const model::Position position = cursor.mark_delete.value_or(model::Position{-1, -1});
    first_needed_id = std::min(first_needed_id, position.ledger_id);
  }
  std::ranges::sort(response.ledgers, {}, &model::Ledger::id);
  response.omitted_ledgers = model::omit_old_ledgers(response.ledgers, first_needed_id);
}

// Determines a topic's ledgers from its newest cached responses, including the size of the last ledger if known.
model::Ledgers known_ledgers(const TopicResponses& responses, model::Loaded loaded);

}  // namespace tidemark::topics
