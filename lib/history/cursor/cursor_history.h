#pragma once
// Per-cursor history. Compares successive polls to recognize client activity, TTL advances, rewinds and lost positions.
// Its size does not grow with time. See docs/detection.md.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/time.h"
#include "history/cursor/advance_cause.h"
#include "history/cursor/expiry.h"
#include "history/series/sample_window.h"
#include "history/topic/last_finding.h"
#include "model/position.h"
#include "model/rule_catalog.h"
#include "model/snapshot.h"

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
  void stay(TimeMs from, TimeMs until, Duration merge);

  // Returns the longest of the last eight pauses, or nullopt if fewer than two have been recorded.
  std::optional<Duration> longest_gap() const;

  bool operator==(const ActivityGaps& other) const {
    return last_ms_ == other.last_ms_ && count_ == other.count_ &&
           std::equal(gaps_.begin(), gaps_.begin() + count_, other.gaps_.begin());
  }

  template <class Archive>
  void fields(Archive& archive) {
    archive.time(last_ms_);
    archive.list(gaps_, count_,
                 [](Archive& each, Duration& gap, const Duration& before) { each.next_to(gap, before); });
  }

 private:
  static constexpr std::size_t kGaps = 8;
  std::array<Duration, kGaps> gaps_{};
  std::size_t count_ = 0;  // number of valid elements in gaps_, which is ordered oldest first
  TimeMs last_ms_ = 0;
};

struct HistoryOptions {
  Duration rhythm_merge{3600000};
  Duration lag_window{30LL * 60000};
  Duration keep_removed{30LL * 24 * 3600000};

  // Memory limit for topic and cursor history. New topics and cursors are not tracked while it is reached.
  std::size_t max_bytes = std::size_t{1} << 30;
  std::size_t max_removed = 100000;  // limit on remembered deleted cursors and topics
  std::size_t max_series = 20000;    // capacity of the TimeSeriesStore
};

struct CounterCheck {
  TimeMs at = 0;            // time of the comparison; 0 if there was none
  std::int64_t excess = 0;  // reported backlog minus the backlog computed from positions
  std::int64_t behind = 0;  // entries after the mark-delete position
  std::int64_t acked = 0;   // individually acknowledged entries after the mark-delete position

  bool operator==(const CounterCheck&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    if (!archive.take(at != 0)) return;
    archive.next_time(at);
    archive.next_to(excess, 0);
    archive.next_to(behind, 0);
    archive.next_to(acked, 0);
  }
};

// Bytes that deleting an abandoned or unused subscription is expected to free, as of its last evaluation.
struct Leftover {
  std::optional<std::int64_t> reclaimable_bytes;        // freed by deleting only this subscription
  std::optional<std::int64_t> topic_reclaimable_bytes;  // freed by deleting all cleanup candidates of the topic
  std::optional<std::int64_t> ahead_bytes;              // freed by deleting only the slower cursors
  std::int64_t due_before = 0;                          // ReclaimTracker::due_bytes() at the last evaluation
  std::int64_t settled_before = 0;                      // ReclaimTracker::settled_bytes() at the last evaluation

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

struct CursorHistory {
  TimeMs first_position_ms = 0;  // document time of the first exact position; 0 = none yet
  TimeMs position_ms = 0;        // document time of the newest one
  std::optional<model::Position> mark_delete;
  bool at_end = false;         // it was the last entry of its ledger when seen
  TimeMs frozen_since_ms = 0;  // first document that shows the present place

  std::optional<Interval> activity;  // the last one seen by us
  std::optional<TimeMs> consumer_seen_ms;
  TimeMs consumers_ms = 0;  // document time of the newest consumer count

  // Documents' own bounds on the last activity before we looked, kept while the place stands. They outlive an epoch,
  // which the documents do not.
  std::optional<TimeMs> no_activity_since_ms;  // smallest "nothing after this" seen
  std::optional<TimeMs> activity_at_ms;        // largest "was active at this" seen
  bool from_export = false;                    // they come from what was exported earlier

  TimeMs stats_ms = 0;  // time of the newest stats document
  std::optional<TimeMs> flow_ms;
  std::int64_t expired_total = 0;               // when the newest position was taken, of that load
  std::optional<TimeMs> expiry_moved_ms;        // TTL last moved the mark-delete
  std::optional<TimeMs> eviction_moved_ms;      // the backlog quota did
  std::optional<std::int64_t> delayed_entries;  // with the present place
  SampleWindow pinned_bytes;                    // over detect.abandoned_after

  std::optional<Expiry> expiry;  // under a TTL

  // What is sent on from the cursor: since when neither its read position nor its counter moved.
  std::optional<model::Position> read_position;
  std::optional<std::int64_t> messages_out;
  TimeMs dispatch_ms = 0;  // time of the newest documents that show both
  TimeMs dispatch_unchanged_since_ms = 0;

  // Its backlog while somebody is there to take it, and what it was when the present place was first seen.
  TimeMs backlog_ms = 0;  // document time of the newest
  SampleWindow backlog;   // less the delayed; with the topic's messages_in
  std::optional<std::int64_t> backlog_at_stop;
  std::optional<TimeMs> disconnected_since_ms;  // replicators only

  // The loads that the newest position and the newest statistics belong to: a load is often known before they are read
  // again.
  std::uint64_t position_epoch = 0;
  std::uint64_t stats_epoch = 0;
  std::uint64_t active_epoch = 0;  // of its last activity, or when it was first seen
  std::optional<TimeMs> rewound_ms;
  std::optional<model::Position> rewound_from;    // with it
  std::optional<model::Position> recovered_from;  // it went back across a load, which had lost this place
  std::optional<TimeMs> back_ms;  // it went back, by a seek or across a load, and has not moved forward since

  // Where it stood when its own ledger was last seen written; empty while what moves is stored.
  std::optional<model::Position> unsaved_from;

  // The reported backlog beside the positions, in documents of one poll, and what of their
  // difference two such polls in a row agree on.
  CounterCheck counter;
  std::int64_t counter_off_by = 0;
  ActivityGaps activity_gaps;

  model::State state = model::State::kUnknown;  // last concluded, never kUnknown once something was
  TimeMs state_since_ms = 0;
  model::Severity severity = model::Severity::kInfo;  // with that state
  model::Drain drain = model::Drain::kNone;
  bool evaluated = false;
  TimeMs seen_ms = 0;                     // last poll that listed it
  bool untracked = false;                 // there is no place: this poll judges it as just seen, then it is forgotten
  bool handed_over = false;               // this poll found an export with a finding of it; not packed
  std::optional<TimeMs> removed_ms;       // first poll with its topic and without it
  std::optional<std::int64_t> pin_bytes;  // newest known

  std::optional<Leftover> leftover;  // while it is one, and as it was when it went
  std::optional<SubscriptionAnnotations> annotations;
  std::vector<LastFinding> last_findings;  // by rules other than its state

  // Updates counter_off_by if two consecutive checks show a discrepancy larger than the number of entries published
  // between them.
  void compare_counter(const CounterCheck& check);

  // Call after a monitoring gap. A cursor with backlog keeps its idle time, because a consumer would have advanced it.
  // Otherwise a consumer may have connected unnoticed, so the observed idle time restarts at `now`.
  void record_monitoring_gap(TimeMs now);

  // Updates the history from the current view of the cursor. Ignores data that is not newer than the previous call's.
  void observe(const model::TopicView& topic, const model::CursorView& cursor, const HistoryOptions& tuning, TimeMs now,
               const DrainPolicies& drains = {});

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
    archive.time(saving_ms_);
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
    archive.word(state, model::State::kOk);
    archive.word(severity, model::Severity::kCritical);
    archive.word(drain, model::Drain::kEviction);
    archive.flag(saving_);
    archive.number(cursor_ledger_, -1);
    archive.number(cursor_ledger_last_entry_, -1);
    archive.count(position_epoch);
    archive.near_count(stats_epoch, position_epoch);
    archive.near_count(active_epoch, position_epoch);
    archive.near_count(saving_epoch_, position_epoch);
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
    archive.time(back_ms);
    archive.position(unsaved_from);
    archive.number(counter_off_by);
    archive.time(removed_ms);
    archive.part(leftover);
    archive.part(expiry);
    archive.part(annotations);
    archive.list(last_findings, [](Archive& each, LastFinding& one, const auto& /*before*/) { one.fields(each); });
    if (expiry) expiry->later_fields(archive);
  }

 private:
  void observe_presence(const model::CursorView& cursor, const HistoryOptions& tuning);
  void observe_dispatch(const model::TopicView& topic, const model::CursorView& cursor);
  void observe_backlog(const model::TopicView& topic, const model::CursorView& cursor, const HistoryOptions& tuning);
  void observe_position(const model::TopicView& topic, const model::CursorView& cursor, const HistoryOptions& tuning,
                        const DrainPolicies& drains);
  void moved_forward(const model::TopicView& topic, const model::CursorView& cursor, std::int64_t entries,
                     TimeMs before_ms, const HistoryOptions& tuning, const DrainPolicies& drains);
  void observe_saving(const model::TopicView& topic, const model::CursorView& cursor);
  void observe_consumers(const model::CursorView& cursor, const HistoryOptions& tuning);
  void observe_clocks(const model::TopicView& topic, const model::CursorView& cursor, const HistoryOptions& tuning);

  TimeMs saving_ms_ = 0;
  std::uint64_t saving_epoch_ = 0;
  std::int64_t cursor_ledger_ = -1;
  std::int64_t cursor_ledger_last_entry_ = -1;
  bool saving_ = false;  // the cursor state was Open, in which the broker persists every advance

  void forget_bounds();
  void active(Interval when, const HistoryOptions& tuning);
};

}  // namespace tidemark::history
