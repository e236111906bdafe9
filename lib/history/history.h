#pragma once
// History of all topics and durable cursors of one cluster. Topics are stored packed and are unpacked one at a time for
// evaluation. HistoryOptions limits how many deleted cursors are kept. Not thread-safe.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "history/backfill.h"
#include "history/clock.h"
#include "history/cursor/cursor_history.h"
#include "history/cursor/exported.h"
#include "history/cursor/legacy_cursors.h"
#include "history/removal_log.h"
#include "history/series/time_series_store.h"
#include "history/state/saved_history.h"
#include "history/tombstone_evictor.h"
#include "history/topic/topic.h"
#include "history/topic/topic_history.h"
#include "model/snapshot.h"
#include "topics/topic_source.h"
#include "topics/topic_table.h"

namespace tidemark::history {

// What Tidemark remembers between polls about one cluster's topics and cursors.
class History {
 public:
  explicit History(const HistoryOptions& options = {}) : options_(options), series_(options.max_series) {}

  // Changes the history's size and retention limits, starting with the next poll.
  void set_options(const HistoryOptions& options) {
    if (options.remember_consumers != options_.remember_consumers || options.metadata_keys != options_.metadata_keys)
      may_have_unwanted_consumer_data_ = true;
    options_ = options;
    series_.set_capacity(options.max_series);
  }

  const HistoryOptions& options() const { return options_; }

  // Mutable history of a topic and its cursors, valid until the next PollUpdater::observe() call.
  // `cursors` has the order of TopicView::cursors. Its entries for Pulsar readers are null.
  struct OpenTopic {
    Topic& topic;
    std::span<CursorHistory* const> cursors;
  };

  // Shifts all stored timestamps if the local clock has jumped. Call before processing a snapshot.
  void adjust_to_clock(const ClockSample& now);
  // Returns how far stored timestamps were shifted since the last call to compensate for jumps of the local clock.
  Duration take_clock_shift() { return std::exchange(clock_shift_, Duration{0}); }
  const ClockSample& clock() const { return clock_; }

  // Updates the history from one snapshot, topic by topic.
  class PollUpdater {
   public:
    PollUpdater(History& history, const model::Snapshot& snapshot, topics::TopicSource& topics);
    PollUpdater(const PollUpdater&) = delete;
    PollUpdater& operator=(const PollUpdater&) = delete;

    // Unpacks the history in `record`, and adds `topic` to it. Call once per topic, in name order, and then store().
    OpenTopic observe(const topics::TopicRecord& record, const model::TopicView& topic);
    // Packs the history that observe() returned into `record`.
    void store(topics::TopicRecord& record);

   private:
    // Fills `cursor_histories_` with the history of each of the topic's cursors.
    void find_cursors(const model::TopicView& topic);
    void add_new_cursors(const model::TopicView& topic);
    void mark_deleted_cursors(const model::TopicView& topic);
    void update_last_consumer(const model::CursorView& cursor, CursorHistory& history) const;
    // True if monitoring of the current topic was interrupted for a long time before this poll.
    bool follows_gap() const;
    // Adds to `seen` any history of the cursor that was read from Prometheus.
    void add_prometheus_results(Observation& seen) const;
    void finish_prometheus_restore(const Observation& seen, CursorHistory& history);

    History& history_;
    const model::Snapshot& snapshot_;
    bool has_history_ = false;  // some response has described the current topic
    Topic unpacked_topic_;
    std::vector<CursorHistory*> cursor_histories_;  // in the order of TopicView::cursors; null for a reader
    LegacyCursors migrated_cursors_;
  };

  // Queues cursor activity times read back from Prometheus. They are applied once the cursor's position is known.
  // Timestamps must use the local clock. Topics that are already queued are ignored.
  void queue_exported_cursors(ExportedCursors exported) { cursors_from_prometheus_.topics.merge(exported.topics); }
  bool has_queued_cursors(std::string_view topic) const { return cursors_from_prometheus_.topics.contains(topic); }
  // Sets the history that was read from the brokers' metrics in Prometheus. The next PollUpdater applies its inactivity
  // to the cursors. The evaluator then calls take_backfill() to get the samples for the disk forecast.
  void set_backfill(Backfill backfill) { backfill_ = std::move(backfill); }
  Backfill take_backfill() { return std::exchange(backfill_, {}); }
  // Returns and resets the number of new cursors that have no consumer and no values restored from Prometheus.
  std::size_t take_unrestored_count() { return std::exchange(unrestored_cursor_count_, 0); }

  // Unpacks and returns a copy of the topic's history, or nullopt if there is none.
  std::optional<Topic> unpack_topic(std::string_view topic) const;

  // Visits the topics that are missing from the poll at `now` but were seen in the last 24 hours. `visit` may modify
  // their history.
  void for_each_missing(TimeMs now, const std::function<void(std::string_view, Topic&)>& visit);

  // Time series maintained by rules, such as disk usage.
  TimeSeriesStore& series() { return series_; }
  const TimeSeriesStore& series() const { return series_; }

  RemovalLog& removals() { return removals_; }

  // Evicts topics and time series that have expired or exceed the limits. Call at the end of each poll.
  void evict_expired(TimeMs now);

  // The records of the monitored topics. The poller adds and erases them.
  topics::TopicTable& table() { return table_; }
  // Visits the packed history of each topic, in name order.
  void for_each_packed(const std::function<void(std::string_view topic, const topics::PackedHistory&)>& visit);
  // Returns a copy of everything that the state file holds. It shares the packed histories.
  SavedHistory save();
  // Replaces the history. The records keep what the brokers reported. Call between polls.
  void restore(SavedHistory saved);

  struct Size {
    std::size_t topics = 0;
    std::size_t cursors = 0;
    std::size_t bytes = 0;  // approximate memory use, excluding time series
  };
  // Visits every topic.
  Size size();

 private:
  // Adds `by` to the stored timestamps after a jump of the local clock.
  void shift(Duration by);
  // Erases what the options do not allow of the last consumers, after a restore or a change of the options.
  void erase_unwanted_consumer_data();
  // Erases the deleted cursors that are too old or too many to keep. One that had no finding is kept for `min_time`.
  void drop_cursors(std::vector<std::pair<std::string, CursorHistory>>& cursors, TimeMs now, Duration min_time);
  bool should_evict(std::string_view name, const topics::PackedHistory& topic, TimeMs now);

  HistoryOptions options_;
  ClockSample clock_;
  Duration clock_shift_{0};
  topics::TopicTable table_;
  ExportedCursors cursors_from_prometheus_;
  Backfill backfill_;
  std::size_t unrestored_cursor_count_ = 0;
  bool may_have_unwanted_consumer_data_ = false;
  std::int64_t consumer_erasures_ = 0;  // see SavedHistory
  TombstoneEvictor evictor_;
  TimeSeriesStore series_;
  RemovalLog removals_;
};

}  // namespace tidemark::history
