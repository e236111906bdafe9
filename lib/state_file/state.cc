#include "state_file/state.h"

#include <fmt/format.h>

#include <map>
#include <utility>
#include <vector>

#include "base/units.h"
#include "history/encoding/packing.h"

namespace tidemark::state_file {
namespace {

// Header of a topic's record in the state file. The topic's serialized history follows it.
struct TopicHead {
  TimeMs seen_ms = 0;
  std::uint64_t cursors = 0;

  template <class Archive>
  void fields(Archive& archive) {
    archive.time(seen_ms);
    archive.count(cursors);
  }
};

// Returns whether the poll at time `at` saw the topic (kSeen) or not (kMissed).
history::PackedTopic::Saved presence_in_poll(const history::PackedTopic& topic, TimeMs at) {
  return topic.seen_ms() == at ? history::PackedTopic::Saved::kSeen : history::PackedTopic::Saved::kMissed;
}

// Loads the records of a state file into a History.
class Restorer final : public StateVisitor {
 public:
  Restorer(history::History& history, const TopicFilter& wanted) : history_(history), topic_filter_(wanted) {}

  void record(const FrameInfo& info, const Record& record) override {
    if (record.kind == Record::kSeries && !topic_filter_) restore_series(record);
    if (record.kind == Record::kTopic && (!topic_filter_ || topic_filter_(record.key))) restore_topic(info, record);
    if (record.kind == Record::kClock) restore_clock(record);
  }

  void end_of_poll(const FrameInfo& info) override { last_complete_poll_ms_ = info.at_ms; }

  // Marks all topics restored so far as possibly outdated, because the unreadable part of the file may have updated
  // them.
  void on_unreadable_data() override {
    finish_restore();
    history_.for_each_packed(
        [](history::PackedTopic& topic) { topic.set_save_status(history::PackedTopic::Saved::kDirty); });
  }

  std::size_t unreadable_records() const { return unreadable_records_; }

  // Advances the last-seen time of unchanged topics to the last completely saved poll. The state file has an older time
  // for them, because a topic is written only when it changes.
  void finish_restore() {
    std::vector<history::PackedTopic> later;
    for (auto& [name, topic] : std::exchange(topics_to_add_, {})) later.push_back(std::move(topic));
    history_.add_packed(std::move(later));
    history_.for_each_packed([this](history::PackedTopic& topic) {
      if (topic.saved() != history::PackedTopic::Saved::kSeen) return;
      // If the topic's record is newer than the last completely saved poll, it comes from an interrupted write. Save
      // the topic again.
      if (topic.seen_ms() > last_complete_poll_ms_) topic.set_save_status(history::PackedTopic::Saved::kDirty);
      if (topic.seen_ms() < last_complete_poll_ms_) topic.mark_seen_unchanged(last_complete_poll_ms_);
    });
  }

 private:
  void restore_topic(const FrameInfo& info, const Record& record) {
    history::Unpacker unpacker(record.value);
    TopicHead head;
    unpacker.first_record(head, info.at_ms);
    const auto packed = unpacker.rest();
    history::PackedTopic topic(record.key, head.seen_ms, head.cursors, packed);
    if (unpacker.failed() || !topic.unpack(scratch_topic_)) {
      ++unreadable_records_;
      return;
    }
    if (head.seen_ms == info.at_ms) topic.set_save_status(history::PackedTopic::Saved::kSeen);
    if (last_complete_poll_ms_ == 0 || history_.contains(record.key)) return history_.put_packed(std::move(topic));
    topics_to_add_.insert_or_assign(std::string(record.key), std::move(topic));
  }

  void restore_clock(const Record& record) {
    history::ClockSample clock;
    if (history::Unpacker(record.value).first_record(clock)) return history_.restore_clock(clock);
    ++unreadable_records_;
  }

  void restore_series(const Record& record) {
    history::Series series;
    if (series.unpack(record.value)) return history_.series().put(record.key, std::move(series));
    ++unreadable_records_;
  }

  history::History& history_;
  const TopicFilter& topic_filter_;
  // Restored topics that first appear in a later poll of the state file. finish_restore() adds them to `history_` in
  // one batch, which is faster than inserting each.
  std::map<std::string, history::PackedTopic> topics_to_add_;
  // Scratch space for checking that a topic's record can be decoded.
  history::Topic scratch_topic_;
  TimeMs last_complete_poll_ms_ = 0;
  std::size_t unreadable_records_ = 0;
};

void put_topic(const history::PackedTopic& topic, TimeMs at, history::Packer& packer, std::string& value,
               const StateSink& sink) {
  TopicHead head{topic.seen_ms(), topic.cursors()};
  value.clear();
  packer.first_record(head, value, at);
  value += topic.packed();
  sink({Record::kTopic, topic.name(), value});
}

void put_clock(history::ClockSample clock, const StateSink& sink) {
  std::string value;
  history::Packer().first_record(clock, value);
  sink({Record::kClock, "", value});
}

// All time series are written in every poll, because every poll adds a sample to them.
void put_all_series(const history::TimeSeriesStore& store, const StateSink& sink) {
  std::string value;
  store.for_each([&](std::string_view name, const history::Series& series) {
    value.clear();
    series.pack(value);
    sink({Record::kSeries, name, value});
  });
}

}  // namespace

Result<RestoreSummary> restore(StateFile& file, history::History& history, const TopicFilter& wanted) {
  Restorer restorer(history, wanted);
  auto found = file.read(restorer);
  if (!found) return found.error();
  restorer.finish_restore();
  RestoreSummary restored;
  restored.topics = history.topics();
  restored.cursors = history.cursors();
  if (!wanted && found->topics > restored.topics) restored.lost = found->topics - restored.topics;
  restored.written_ms = found->any ? found->written_ms : 0;
  restored.other_format = found->other_format;
  restored.torn = found->torn;
  restored.problem = std::move(found->problem);
  restored.backup_path = std::move(found->backup_path);
  if (!restored.problem && restorer.unreadable_records() != 0) {
    restored.problem = fmt::format("has {} that cannot be read", counted(restorer.unreadable_records(), "record"));
    restored.backup_path = file.create_backup("damaged");
  }
  return restored;
}

Result<void> pack(StateFile& file, history::History& history, TimeMs at) {
  const auto fill = [&](bool all) {
    return [&history, at, all](const StateSink& sink) {
      put_clock(history.clock(), sink);
      put_all_series(history.series(), sink);
      history::Packer packer;
      std::string value;
      history.for_each_packed([&](history::PackedTopic& topic) {
        if (all || topic.saved() != presence_in_poll(topic, at)) put_topic(topic, at, packer, value, sink);
      });
    };
  };
  if (history.take_consumers_erased_flag()) file.schedule_rewrite();
  auto packed = file.pack(at, history.topics(), fill(false), fill(true));
  if (packed)
    history.for_each_packed([at](history::PackedTopic& topic) { topic.set_save_status(presence_in_poll(topic, at)); });
  return packed;
}

}  // namespace tidemark::state_file
