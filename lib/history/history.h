#pragma once
// The memory of the daemon: what every durable cursor did that it ever saw, by topic and name. Kept packed, because
// there may be millions; one topic at a time is opened, told what is new, judged and packed again. Owned by whoever
// judges; one thread at a time. Cursors that are gone are kept for Tuning::keep_removed and then forgotten. Bounded,
// whatever names come: see Tuning.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "history/clock.h"
#include "history/cursor/cursor_history.h"
#include "history/cursor/exported.h"
#include "history/encoding/topic_memory.h"
#include "history/series/time_series_store.h"
#include "history/tombstone_evictor.h"
#include "history/topic/topic_history.h"
#include "model/snapshot.h"

namespace tidemark::history {

class History {
 public:
  explicit History(HistoryOptions tuning = {})
      : tuning_(tuning), store_(std::make_unique<Store>()), figures_(tuning.max_series) {}

  // From the next observe() on.
  void set_options(HistoryOptions tuning) {
    tuning_ = tuning;
    figures_.limit(tuning.max_series);
  }

  // What is remembered of a topic, and of its cursors in the order of the view; null for readers, which have no memory.
  // Whatever is changed in them is kept. Good until the walk goes on or ends.
  struct Seen {
    Topic& topic;
    std::span<CursorHistory* const> cursors;
  };

  // Before a poll that knows the brokers' clocks: all times are moved when our own one was set meanwhile.
  void adjust_to_clock(const ClockSample& now);
  // By how much since the last call.
  Duration release_clock_shift() { return std::exchange(clock_shift_, Duration{0}); }
  const ClockSample& clock() const { return clock_; }
  // As it was saved.
  void put_clock(const ClockSample& clock) { clock_ = clock; }

  // Takes in a snapshot topic by topic, once per poll; a topic is judged after it was observed. Both it and the memory
  // are ordered by topic and cursor, so that one walk along both finds all. The last topic is kept when the walk ends,
  // and only then the memory may be looked at.
  class Walk {
   public:
    Walk(History& history, const model::Snapshot& snapshot);
    ~Walk();
    Walk(const Walk&) = delete;
    Walk& operator=(const Walk&) = delete;

    // `topic` as it is known now, each once. Topics, and cursors in them, should come by name, ascending.
    Seen observe(const model::TopicView& topic);

   private:
    void open(const model::TopicView& topic);
    void keep();
    void find_cursors(const model::TopicView& topic);
    void add_missing(const model::TopicView& topic);
    void refuse(const model::TopicView& topic);
    void mark_removed(const model::TopicView& topic);
    void recognise(const model::TopicView& topic, const model::CursorView& cursor, bool placed, CursorHistory& history);

    History& history_;
    const model::Snapshot& snapshot_;
    std::size_t at_ = 0;              // in the memory: all before it are behind us
    std::vector<PackedTopic> added_;  // not known before
    PackedTopic* place_ = nullptr;    // where open_ belongs; null: nowhere
    Topic open_;
    std::vector<CursorHistory*> seen_;
    Packer packer_;
    std::string packed_;
  };

  // What others exported of cursors, by our clock: taken in as each of them is observed with a position, then dropped.
  // Who is waited for already has been watched since it was first asked for.
  void expect(ExportedCursors exported) { exported_.topics.merge(exported.topics); }
  // Cursors without a consumer that were first seen at a place since the last call, and of which nothing was exported.
  std::size_t release_unrestored_count() { return std::exchange(strangers_, 0); }

  // What had no place since the last call.
  struct Overflow {
    std::size_t topics = 0;
    std::size_t cursors = 0;  // those of such topics, too
    std::size_t series = 0;
    std::size_t evicted = 0;  // cursors and topics that are gone and were forgotten before their time
  };
  Overflow release_overflow();

  // The whole walk at once.
  void observe(const model::Snapshot& snapshot);

  // As they are kept. Empty: nothing is known of it. Each unpacks the whole topic.
  std::optional<Topic> all_of(std::string_view topic) const;
  std::optional<CursorHistory> find(std::string_view topic, std::string_view cursor) const;
  std::optional<TopicHistory> topic(std::string_view topic) const;

  // Topics that the snapshot of `now`, which was walked through, does not have and one within kShowRemoved had.
  // `visit(name, memory)` may change the memory.
  void for_each_missing(TimeMs now, const std::function<void(std::string_view, Topic&)>& visit);

  // Of what is neither a topic nor a cursor. Whoever judges adds to them.
  TimeSeriesStore& series() { return figures_; }
  const TimeSeriesStore& series() const { return figures_; }

  // Ends the poll of `now`. Drops the topics that were in no snapshot, and the figures that had no look, for
  // Tuning::keep_removed, and what is too much.
  void evict_expired(TimeMs now);

  // For who saves and restores it (storage/state.h): every topic as it is kept, whose bytes stay as they are; and one
  // as it was kept, made of pieces(), instead of what is known of it.
  void for_each_packed(const std::function<void(PackedTopic&)>& visit);
  void put_packed(PackedTopic topic);
  // Many that it does not know, at once: each alone would move all that come after it.
  void add_packed(std::vector<PackedTopic> topics);
  bool knows(std::string_view topic) const { return packed(topic) != nullptr; }
  SizeClassPool& pool() { return store_->pool; }

  std::size_t topics() const { return store_->topics.size(); }
  std::size_t cursors() const { return cursors_; }
  std::size_t bytes() const { return bytes_; }  // resident, but for blocks that are not full; without the figures

 private:
  struct Store {
    SizeClassPool pool;
    std::vector<PackedTopic> topics;  // by name, ascending
  };

  const PackedTopic* packed(std::string_view topic) const;
  void compact();
  void count(const PackedTopic& topic, int sign);
  std::size_t room() const { return tuning_.max_bytes > bytes_ ? tuning_.max_bytes - bytes_ : 0; }
  void shift(Duration by);
  void drop_cursors(std::vector<std::pair<std::string, CursorHistory>>& cursors, TimeMs now);
  bool drops(const PackedTopic& topic, TimeMs now);

  HistoryOptions tuning_;
  ClockSample clock_;
  Duration clock_shift_{0};
  std::unique_ptr<Store> store_;
  ExportedCursors exported_;
  std::size_t strangers_ = 0;
  Overflow overflow_;
  bool crowded_ = false;  // somebody of this poll had no place
  TombstoneEvictor gone_;
  TimeSeriesStore figures_;
  std::size_t cursors_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace tidemark::history
