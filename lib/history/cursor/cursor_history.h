#pragma once
// Per-cursor history. Compares successive polls to recognize client activity, TTL advances, rewinds and lost positions.
// Its size does not grow with time. Not thread-safe. See docs/detection.md.

#include <algorithm>
#include <boost/container/static_vector.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "history/cursor/advance_cause.h"
#include "history/cursor/expiry.h"
#include "history/series/sample_window.h"
#include "history/topic/last_finding.h"
#include "model/position.h"
#include "model/protection.h"
#include "model/snapshot.h"
#include "model/states.h"
#include "settings/settings.h"

namespace tidemark::history {

// Inclusive bounds on the time of an event.
struct Interval {
  TimeMs earliest = 0;
  TimeMs latest = 0;

  bool operator==(const Interval&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    archive.next_time(latest);
    archive.next_time(earliest);
  }
};

// Records the most recent pauses in a cursor's activity. Pauses no longer than `merge` are ignored.
class ActivityGaps {
 public:
  void add(TimeMs at, Duration merge);
  // Records that a consumer was continuously connected from `from` to `until`.
  void add_connected(TimeMs from, TimeMs until, Duration merge);

  // Returns the longest of the last eight pauses in the cursor's activity, or nullopt if there were fewer than two.
  std::optional<Duration> longest_gap() const;

  bool operator==(const ActivityGaps&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    archive.time(last_ms_);
    archive.list(gaps_, [](Archive& nested, Duration& gap, const Duration& before) { nested.next_to(gap, before); });
  }

 private:
  static constexpr std::size_t kGaps = 8;
  boost::container::static_vector<Duration, kGaps> gaps_;  // oldest first
  TimeMs last_ms_ = 0;
};

struct HistoryOptions {
  Duration rhythm_merge = settings::Detect{}.rhythm_merge;  // pauses in activity up to this length are ignored
  Duration lag_window = settings::Detect{}.lag_window;
  Duration keep_removed{30LL * 24 * 3600000};
  bool remember_consumers = true;  // if false, the saved CursorHistory::last_consumer values are erased

  // Memory limit for topic and cursor history. New topics and cursors are not tracked while it is reached.
  std::size_t max_bytes = std::size_t{1} << 30;
  std::size_t max_removed = 100000;  // limit on remembered deleted cursors and topics
  std::size_t max_series = 20000;    // capacity of the TimeSeriesStore
};

// A comparison of the broker's backlog counter with the backlog computed from positions.
struct CounterCheck {
  TimeMs at = 0;            // time of the comparison; 0 if there was none
  std::int64_t excess = 0;  // the broker's backlog counter minus the backlog computed from cursor positions
  std::int64_t behind = 0;  // entries after the mark-delete position
  std::int64_t acked = 0;   // individually acknowledged entries after the mark-delete position

  bool operator==(const CounterCheck&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    if (!archive.presence(at != 0)) return;
    archive.next_time(at);
    archive.next_to(excess, 0);
    archive.next_to(behind, 0);
    archive.next_to(acked, 0);
  }
};

// Bytes that deleting an abandoned or unused subscription is expected to free, as of its last evaluation.
struct Leftover {
  std::optional<std::int64_t> reclaimable_bytes;  // bytes freed by deleting only this subscription
  // Bytes freed by deleting all abandoned and unused subscriptions of the topic.
  std::optional<std::int64_t> topic_reclaimable_bytes;
  // Bytes freed by deleting only the cursors that are further behind than this subscription.
  std::optional<std::int64_t> ahead_bytes;
  // Bytes that earlier subscription deletions on the topic were expected to free.
  std::int64_t due_before = 0;
  // The part of the topic's total freed bytes that is not credited to deleting this subscription, such as bytes freed
  // by earlier deletions.
  std::int64_t settled_before = 0;

  bool operator==(const Leftover&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    archive.number(reclaimable_bytes);
    archive.number(topic_reclaimable_bytes);
    archive.number(ahead_bytes);
    archive.next_to(due_before, 0);
    archive.next_to(settled_before, 0);
  }
};

// Cached subscription properties. They are only available from per-topic stats, which are not fetched in every poll.
struct SubscriptionAnnotations {
  std::string keep_reason;  // from the `tidemark.keep` property; empty if not set
  std::string owner;        // from the subscription's or namespace's `owner` property; empty if not set

  bool operator==(const SubscriptionAnnotations&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    archive.next_text(keep_reason);
    archive.next_text(owner);
  }
};

// The period up to the present in which the broker metrics in Prometheus show no activity of a subscription.
struct Inactivity {
  TimeMs since_ms = 0;
  // Start of the part without a gap in the samples or a topic reload. The time before it is an estimate.
  TimeMs confirmed_since_ms = 0;
  std::optional<TimeMs> consumer_ms;  // when the metrics last showed a consumer

  bool operator==(const Inactivity&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    archive.next_time(since_ms);
    archive.next_time(confirmed_since_ms);
    archive.time(consumer_ms);
  }
};

// What Tidemark remembers about one cursor between polls. A timestamp of 0 means never.
struct CursorHistory {
  // Lifetime of the cursor.
  std::optional<std::int64_t> identity;  // CursorView::metadata_created_ms, which a new subscription does not share
  TimeMs seen_ms = 0;                    // last poll that listed the cursor
  std::optional<TimeMs> removed_ms;      // first poll that found the cursor deleted
  // True if the memory limit is reached and this cursor's history will be discarded after the poll.
  bool untracked = false;
  // True if this poll found an earlier finding for the cursor in Prometheus. Not saved between polls.
  bool handed_over = false;

  // Mark-delete position.
  std::optional<model::Position> mark_delete;
  bool at_end = false;                        // mark_delete was the last entry of its ledger when read
  TimeMs first_position_ms = 0;               // when a position was first read
  TimeMs position_ms = 0;                     // when the position was last read
  TimeMs frozen_since_ms = 0;                 // when the current position was first read
  std::uint64_t position_epoch = 0;           // topic reload count when the position was last read
  std::optional<std::int64_t> acked_entries;  // individually acknowledged entries when the position was last read

  // On a scalable topic, these take the place of the position. Only what progress_between() needs is kept.
  std::vector<model::SegmentCursor> segments;

  // Backward moves of the mark-delete position. These fields are cleared when the cursor advances.
  std::optional<TimeMs> moved_back_ms;            // when the cursor last moved backwards
  std::optional<TimeMs> rewound_ms;               // last seek or reset
  std::optional<model::Position> rewound_from;    // position before the seek or reset
  std::optional<model::Position> recovered_from;  // mark-delete position before a topic reload moved it back

  // Client activity observed by polling.
  std::optional<Interval> activity;  // time range of the most recent client activity
  // Topic reload count when the cursor was last active or, failing that, first seen.
  std::uint64_t active_epoch = 0;
  ActivityGaps activity_gaps;
  std::optional<TimeMs> consumer_seen_ms;   // last time a consumer was connected
  TimeMs consumers_ms = 0;                  // when the consumer count was last read
  std::optional<TimeMs> flow_ms;            // last value of lastConsumedFlowTimestamp
  TimeMs stats_ms = 0;                      // when the topic stats were last read
  std::uint64_t stats_epoch = 0;            // topic reload count when the topic stats were last read
  std::optional<TimeMs> unloaded_since_ms;  // since when polls have found the topic unloaded
  // When responses first suggested use after the broker's timestamps. A cursor ledger rollover erases that evidence.
  TimeMs doubted_until_ms = 0;
  TimeMs unobserved_until_ms = 0;  // the end of the last period in which polling could have missed a consumer

  // The last consumer, in the form of model::encode_consumer(); empty if unknown.
  std::string last_consumer;
  TimeMs last_consumer_ms = 0;  // when it was last seen, if `consumer_seen_ms` does not show that

  // Time range of the cursor's last activity according to broker timestamps or Prometheus. New activity clears it.
  std::optional<TimeMs> no_activity_since_ms;  // no timestamp shows activity after this time
  std::optional<TimeMs> confirmed_since_ms;    // the cursor has not been active after this time
  std::optional<TimeMs> activity_at_ms;        // the cursor was active at or after this time
  bool from_export = false;                    // the last-activity times were restored from Prometheus
  std::optional<Inactivity> inactivity;

  // Cursor advances caused by the message TTL or the backlog quota.
  std::int64_t expired_total = 0;           // expired-message counter when the position was last read
  std::optional<TimeMs> expiry_moved_ms;    // last advance caused by the TTL
  std::optional<TimeMs> eviction_moved_ms;  // last advance caused by the backlog quota
  std::optional<Expiry> expiry;             // message expiry history; empty if the topic has no TTL

  // Dispatch and replication progress.
  std::optional<model::Position> read_position;
  std::optional<std::int64_t> messages_out;
  TimeMs dispatch_ms = 0;  // when read_position and messages_out were last read
  TimeMs dispatch_unchanged_since_ms = 0;
  // Since when every inspection found an open transaction, undispatched entries and no dispatch progress.
  TimeMs transaction_wait_since_ms = 0;
  std::optional<TimeMs> disconnected_since_ms;  // set while a replicator is disconnected

  // Backlog, in entries.
  TimeMs backlog_ms = 0;  // when the backlog count was last read
  // Recent samples of the backlog, excluding delayed entries. Each also holds the topic's published-message counter.
  SampleWindow backlog;
  std::optional<std::int64_t> backlog_at_stop;  // backlog when the current position was first read
  std::optional<std::int64_t> delayed_entries;  // last reliable number of delayed entries in the backlog

  // Evidence of broker faults: cursor advances that were not persisted, and an incorrect backlog counter.
  std::optional<model::Position> unsaved_from;  // last persisted position, if later advances were not persisted
  // True while only one inspection has shown the unpersisted advance. A normal ledger switch can look the same.
  bool unsaved_unconfirmed = false;
  CounterCheck counter;
  std::int64_t counter_error = 0;  // error of the broker's backlog counter, in entries

  // Results of the last evaluation.
  bool evaluated = false;
  model::State state = model::State::kUnknown;  // the cursor's last known state, such as abandoned
  TimeMs state_since_ms = 0;
  model::Severity severity = model::Severity::kInfo;
  model::Drain drain = model::Drain::kNone;
  std::optional<std::int64_t> pin_bytes;  // last known bytes that the cursor keeps from being deleted
  // Samples of the bytes that the cursor keeps from being deleted. The setting detect.abandoned_after is the window.
  SampleWindow pinned_bytes;
  // Bytes that deleting this abandoned or unused subscription should free. The value is kept after the deletion.
  std::optional<Leftover> leftover;
  model::OffloadedBytes offloaded;  // the parts of `pin_bytes` and `leftover` that are in tiered storage
  std::optional<SubscriptionAnnotations> annotations;
  model::Protection protection = model::Protection::kNone;  // applies after a restart, until topic stats are read
  std::vector<LastFinding> last_findings;                   // findings of cursor-level rules

  // Records the error of the broker's backlog counter once two consecutive checks confirm it. The error must exceed the
  // number of entries published between the checks. If the cursor moved, the error must instead be steady and exceed
  // `in_flight`, the number of entries that can arrive or be acknowledged between the two requests of one check.
  void compare_counter(const CounterCheck& check, double in_flight = 0);

  // Returns the last consumer with the time when it was last seen, or null if it is unknown.
  std::shared_ptr<const model::ConsumerIdentity> last_consumer_identity() const;
  // Stores `consumer` as the last consumer. Call after observe().
  void remember_consumer(model::ConsumerIdentity consumer);

  // Records that a client used the cursor at some time in `when`.
  void record_activity(Interval when, const HistoryOptions& options);

  // Call after a period without polls, during which a consumer may have connected unnoticed. This restarts the idle
  // time, unless the cursor had a backlog that was not only delayed messages. A consumer would probably have
  // acknowledged some of that backlog, so the idle time is then kept as an estimate.
  void record_monitoring_gap(TimeMs now);

  // Updates the cursor's history with the stats and position from this poll. Ignores data that is not newer than in the
  // previous call.
  void observe(const model::TopicView& topic, const model::CursorView& cursor, const HistoryOptions& options,
               TimeMs now, const DrainPolicies& drains = {});

  bool operator==(const CursorHistory&) const = default;

  // Serializes the members; see history/encoding/packing.h. The order is part of the state file format. `poll_ms` is
  // the time of the last poll that included the topic.
  template <class Archive>
  void fields(Archive& archive, TimeMs poll_ms) {
    archive.near(seen_ms, poll_ms);
    archive.time(position_ms);
    archive.time(consumers_ms);
    archive.time(stats_ms);
    archive.time(backlog_ms);
    archive.time(dispatch_ms);
    archive.time(persistence_ms_);
    counter.fields(archive);
    archive.time(consumer_seen_ms);
    archive.part(activity);
    archive.time(frozen_since_ms);
    archive.time(first_position_ms);
    archive.time(dispatch_unchanged_since_ms);
    archive.time(state_since_ms);
    archive.time(flow_ms);
    archive.time(no_activity_since_ms);
    archive.time(activity_at_ms);
    archive.flag(from_export);
    archive.position(mark_delete);
    archive.position(read_position);
    archive.flag(at_end);
    archive.flag(evaluated);
    archive.enumeration(state, model::State::kOk);
    archive.enumeration(severity, model::Severity::kCritical);
    archive.enumeration(drain, model::Drain::kEviction);
    archive.flag(persisting_);
    archive.number(cursor_ledger_, -1);
    archive.number(cursor_ledger_last_entry_, -1);
    archive.count(position_epoch);
    archive.near_count(stats_epoch, position_epoch);
    archive.near_count(active_epoch, position_epoch);
    archive.near_count(persistence_epoch_, position_epoch);
    pinned_bytes.fields(archive);
    archive.near(pin_bytes, pinned_bytes.newest().value_or(Sample{}).value);
    archive.number(messages_out);
    archive.number(backlog_at_stop);
    backlog.fields(archive);
    activity_gaps.fields(archive);
    archive.number(delayed_entries);
    archive.number(expired_total);
    archive.time(expiry_moved_ms);
    archive.time(eviction_moved_ms);
    archive.time(disconnected_since_ms);
    archive.time(rewound_ms);
    archive.position(rewound_from);
    archive.position(recovered_from);
    archive.time(moved_back_ms);
    archive.position(unsaved_from);
    archive.number(counter_error);
    archive.time(removed_ms);
    archive.part(leftover);
    archive.part(expiry);
    archive.part(annotations);
    archive.list(last_findings,
                 [](Archive& nested, LastFinding& item, const auto& /*before*/) { item.fields(nested); });
    if (expiry) expiry->later_fields(archive);
    archive.time(transaction_wait_since_ms);
    archive.flag(unsaved_unconfirmed);
    archive.number(offloaded.pinned);
    archive.number(offloaded.reclaimable);
    archive.number(offloaded.topic_reclaimable);
    archive.part(inactivity);
    archive.number(identity);
    archive.number(acked_entries);
    archive.time(confirmed_since_ms);
    archive.time(unloaded_since_ms);
    archive.time(unobserved_until_ms);
    archive.time(doubted_until_ms);
    archive.enumeration(protection, model::Protection::kMaybeReplicated);
    archive.similar_text(last_consumer);
    archive.time(last_consumer_ms);
    archive.list(segments, [](Archive& nested, model::SegmentCursor& item, const model::SegmentCursor& before) {
      nested.next_to(item.segment, before.segment);
      nested.next_to(item.backlog_entries, 0);
      nested.next_to(item.messages_in, 0);
      nested.next_enum(item.had_consumer, true);
      nested.next_to(item.read_ahead, 0);
      nested.next_to(item.created, before.created);
    });
  }

 private:
  void observe_presence(const model::CursorView& cursor, const HistoryOptions& options);
  void observe_dispatch(const model::TopicView& topic, const model::CursorView& cursor);
  void observe_backlog(const model::TopicView& topic, const model::CursorView& cursor, const HistoryOptions& options);
  void observe_position(const model::TopicView& topic, const model::CursorView& cursor, const HistoryOptions& options,
                        const DrainPolicies& drains);
  void moved_forward(const model::TopicView& topic, const model::CursorView& cursor, std::int64_t entries,
                     TimeMs before_ms, const HistoryOptions& options, const DrainPolicies& drains);
  void observe_segments(const model::TopicView& topic, const model::CursorView& cursor, const HistoryOptions& options);
  void observe_unloaded(const model::TopicView& topic);
  bool was_written_in_place(const model::TopicView& topic, const model::CursorView& cursor) const;
  void observe_persistence(const model::TopicView& topic, const model::CursorView& cursor);
  void observe_consumers(const model::CursorView& cursor, const HistoryOptions& options);
  void observe_clocks(const model::TopicView& topic, const model::CursorView& cursor, const HistoryOptions& options);

  TimeMs persistence_ms_ = 0;
  std::uint64_t persistence_epoch_ = 0;
  std::int64_t cursor_ledger_ = -1;
  std::int64_t cursor_ledger_last_entry_ = -1;
  bool persisting_ = false;  // the cursor state was Open, in which the broker persists every advance

  TimeMs last_consumer_seen_ms() const { return std::max(last_consumer_ms, consumer_seen_ms.value_or(0)); }
  void reset_for_new_subscription(TimeMs created_ms);
  void clear_bounds();
};

}  // namespace tidemark::history
