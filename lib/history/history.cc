#include "history/history.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/lookup.h"
#include "model/consumer_identity.h"
#include "model/policies.h"

namespace tidemark::history {
namespace {

// Returns a pointer to the value of `key`, or nullptr if `map` is null or lacks the key.
template <class Map>
const typename Map::mapped_type* find_in_nullable_map(const Map* map, const std::string& key) {
  if (map == nullptr) return nullptr;
  return find_value(*map, key);
}

using NamedCursorHistory = std::pair<std::string, CursorHistory>;

bool cursor_name_less(const NamedCursorHistory& a, const NamedCursorHistory& b) { return a.first < b.first; }

}  // namespace

History::PollUpdater::PollUpdater(History& history, const model::Snapshot& snapshot, topics::TopicSource& topics)
    : history_(history), snapshot_(snapshot) {
  history_.cursors_from_prometheus_.retain_monitored(topics, snapshot.at_ms);
  history_.erase_unwanted_consumer_data();
}

void History::PollUpdater::store(topics::TopicRecord& record) {
  if (!has_history_) return;
  // The rule held_without_cursor gives the broker two retention checks to delete the ledgers of a deleted cursor.
  const std::chrono::seconds two_checks{2 * model::retention_check_seconds(snapshot_)};
  history_.drop_cursors(unpacked_topic_.cursors, snapshot_.at_ms, two_checks);
  record.history = pack(unpacked_topic_);
}

void History::PollUpdater::find_cursors(const model::TopicView& topic) {
  cursor_histories_.clear();
  auto at = unpacked_topic_.cursors.begin();
  for (const auto& cursor : topic.cursors) {
    if (cursor.kind == model::CursorKind::kReader) {
      cursor_histories_.push_back(nullptr);
      continue;
    }
    while (at != unpacked_topic_.cursors.end() && at->first < cursor.name) ++at;
    if (at == unpacked_topic_.cursors.end() || at->first != cursor.name)
      at = std::ranges::lower_bound(unpacked_topic_.cursors, cursor.name, {}, &NamedCursorHistory::first);
    cursor_histories_.push_back(at != unpacked_topic_.cursors.end() && at->first == cursor.name ? &at->second
                                                                                                : nullptr);
  }
}

void History::PollUpdater::add_new_cursors(const model::TopicView& topic) {
  find_cursors(topic);
  const auto known = unpacked_topic_.cursors.size();
  std::vector<std::string_view> fresh;
  for (std::size_t i = 0; i < topic.cursors.size(); ++i) {
    const auto& cursor = topic.cursors[i];
    if (cursor.kind == model::CursorKind::kReader) continue;
    auto* history = cursor_histories_[i];
    if (history == nullptr) {
      fresh.push_back(cursor.name);
    } else if (history->lifetime.removed_ms) {
      *history = CursorHistory{};  // The subscription was created again.
    }
  }
  for (const auto name : fresh) unpacked_topic_.cursors.emplace_back(name, CursorHistory{});
  if (unpacked_topic_.cursors.size() == known) return;
  std::sort(unpacked_topic_.cursors.begin(), unpacked_topic_.cursors.end(), cursor_name_less);
  find_cursors(topic);
}

// Marks cursors that are missing from `topic` as deleted, unless no response has listed the topic's cursors yet.
void History::PollUpdater::mark_deleted_cursors(const model::TopicView& topic) {
  if (topic.cursors.empty() && !cursors_listed_ms(topic)) return;
  for (auto& [name, history] : unpacked_topic_.cursors) {
    if (history.lifetime.seen_ms != snapshot_.at_ms && !history.lifetime.removed_ms)
      history.lifetime.mark_removed(snapshot_.at_ms);
  }
}

void History::PollUpdater::add_prometheus_results(Observation& seen) const {
  if (const auto* topic = find_in_nullable_map(&history_.cursors_from_prometheus_.topics, seen.topic.name)) {
    seen.taken_over_ms = topic->taken_over_ms;
    if (const auto* exports = find_in_nullable_map(&topic->cursors, seen.cursor.name)) seen.exports = *exports;
  }
  if (const auto* traced =
          find_in_nullable_map(find_in_nullable_map(&history_.backfill_.inactivity, seen.topic.name), seen.cursor.name))
    seen.inactivity_from_broker_metrics = *traced;
}

// Discards the cursor metrics that were read back from Prometheus, once they have been compared with the cursor's
// current position.
void History::PollUpdater::finish_prometheus_restore(const Observation& seen, CursorHistory& history) {
  const auto& newest = seen.exports.front();
  history.lifetime.restored_from_prometheus = is_finding(newest.state);
  const bool was_compared = history.position.read_ms && (seen.cursor.mark_delete || seen.topic.scalable);
  if (was_compared && seen.taken_over_ms) {
    auto& topics = history_.cursors_from_prometheus_.topics;
    const auto topic = topics.find(seen.topic.name);
    topic->second.cursors.erase(seen.cursor.name);
    if (topic->second.cursors.empty()) topics.erase(topic);
  } else if (!history.verdict.is_known() && is_abandoned_unused_or_suspect(newest.state)) {
    // Until the cursor's position is read from Pulsar, use the last state that Tidemark exported to Prometheus.
    history.verdict.state = newest.state;
    history.verdict.severity = model::descriptor_of(newest.state).severity;
    history.verdict.state_since_ms = newest.state_since_ms;
  }
}

// True if monitoring of the topic had a long gap before this poll, because Tidemark or the topic's broker was down. The
// topic counts as monitored for two poll intervals after its stats were read.
bool History::PollUpdater::follows_gap() const {
  const auto& topic = unpacked_topic_.topic_level;
  const Duration max_gap = max_monitoring_gap(snapshot_.interval);
  const auto watched_ms = earlier_of(topic.seen_ms, topic.monitored_ms() + 2 * snapshot_.interval);
  return is_before(watched_ms + max_gap, snapshot_.at_ms);
}

void History::PollUpdater::update_last_consumer(const model::CursorView& cursor, CursorHistory& history) const {
  if (!cursor.consumer_identity) return;
  history.consumers.set_last_consumer(*cursor.consumer_identity, snapshot_.at_ms);
}

History::OpenTopic History::PollUpdater::observe(const topics::TopicRecord& record, const model::TopicView& topic) {
  has_history_ = !record.history.empty() || !topic.cursors.empty() || topic.has_size();
  unpack(record.history, unpacked_topic_);
  add_new_cursors(topic);
  const bool had_gap = follows_gap();
  unpacked_topic_.topic_level.observe(topic, history_.options_.lag_window, 2 * snapshot_.interval);
  unpacked_topic_.topic_level.seen_ms = snapshot_.at_ms;
  const auto drains = resolve_drain_policies(snapshot_, topic);
  for (std::size_t i = 0; i < topic.cursors.size(); ++i) {
    if (cursor_histories_[i] == nullptr) continue;
    auto& history = *cursor_histories_[i];
    Observation seen{topic, topic.cursors[i], snapshot_.at_ms, drains, had_gap};
    add_prometheus_results(seen);
    if (topic.scalable) migrated_cursors_.copy_to_scalable_cursor(seen, history.consumers);
    const bool awaits_position = !history.position.mark_delete;
    history.observe(seen, history_.options_);
    update_last_consumer(seen.cursor, history);
    if (!seen.exports.empty()) {
      finish_prometheus_restore(seen, history);
    } else if (awaits_position && history.position.mark_delete && !has_consumer(seen.cursor)) {
      ++history_.unrestored_cursor_count_;
    }
    if (topic.segment_of.empty()) continue;
    migrated_cursors_.add(seen, history);
    // This partition was migrated to a scalable topic. Clear the cursor's state, so that a deletion of the subscription
    // is reported only once, for the scalable topic.
    history.verdict.state = model::State::kUnknown;
    history.verdict.leftover_owner.reset();
  }
  mark_deleted_cursors(topic);
  return {unpacked_topic_, cursor_histories_};
}

void History::adjust_to_clock(const ClockSample& now) {
  const auto by = clock_shift(std::exchange(clock_, now), now);
  if (by == Duration{0}) return;
  // Discard Prometheus results fetched before the clock jump, because their timestamps are wrong.
  std::erase_if(cursors_from_prometheus_.topics,
                [&](const auto& topic) { return topic.second.queried_ms != now.at_ms; });
  shift(by);
  clock_shift_ += by;
}

void History::shift(Duration by) {
  series_.shift(by);
  removals_.shift(by);
  Topic open;
  table_.for_each_history([&](std::string_view /*topic*/, topics::PackedHistory& packed) {
    unpack(packed, open, by);
    packed = pack(open);
  });
}

void History::erase_unwanted_consumer_data() {
  if (!std::exchange(may_have_unwanted_consumer_data_, false)) return;
  const auto erase = [this](ConsumerHistory& consumers) {
    if (!options_.remember_consumers) return consumers.erase_last_consumer();
    return consumers.drop_unused_metadata(options_.metadata_keys);
  };
  Topic open;
  table_.for_each_history([&](std::string_view /*topic*/, topics::PackedHistory& packed) {
    unpack(packed, open);
    const std::int64_t erasures_before = consumer_erasures_;
    for (auto& [name, cursor] : open.cursors) {
      if (erase(cursor.consumers)) ++consumer_erasures_;
    }
    if (consumer_erasures_ != erasures_before) packed = pack(open);
  });
}

std::optional<Topic> History::unpack_topic(std::string_view topic) const {
  const topics::PackedHistory* packed = table_.find_history(topic);
  if (packed == nullptr) return std::nullopt;
  Topic open;
  unpack(*packed, open);
  return open;
}

void History::drop_cursors(std::vector<NamedCursorHistory>& cursors, TimeMs now, Duration min_time) {
  std::erase_if(cursors, [&](const auto& cursor) {
    const auto& [name, history] = cursor;
    if (!history.lifetime.removed_ms) return false;
    const Duration age{now - *history.lifetime.removed_ms};
    const bool is_reported = is_finding(history.verdict.state) && age < kReportRemovedFor;
    if (!is_reported && age >= min_time) return true;
    return !evictor_.try_keep(TombstoneEvictor::eviction_rank(history), TombstoneEvictor::eviction_weight(name));
  });
}

void History::for_each_missing(TimeMs now, const std::function<void(std::string_view, Topic&)>& visit) {
  Topic open;
  table_.for_each_history([&](std::string_view topic, topics::PackedHistory& packed) {
    // The visit may mark a cursor as deleted, which is then kept for kReportRemovedFor more.
    const Duration missing{now - packed.seen_ms()};
    if (packed.seen_ms() == now || missing >= 2 * kReportRemovedFor) return;
    unpack(packed, open);
    if (missing < kReportRemovedFor) visit(topic, open);
    drop_cursors(open.cursors, now, /*min_time=*/Duration{0});
    packed = pack(open);
  });
}

void History::evict_expired(TimeMs now) {
  series_.evict_expired(now, options_.keep_removed);
  table_.for_each_history([&](std::string_view topic, topics::PackedHistory& packed) {
    if (packed.seen_ms() != now && should_evict(topic, packed, now)) packed = topics::PackedHistory();
  });
  std::erase_if(table_.unmonitored(), [](const auto& topic) { return topic.second.empty(); });
  evictor_.end_poll(options_.max_removed);
}

// Returns true if the history of a topic that the current poll did not find should be dropped.
bool History::should_evict(std::string_view name, const topics::PackedHistory& topic, TimeMs now) {
  const auto missing_ms = now - topic.seen_ms();
  if (topic.cursors() == 0 || missing_ms > options_.keep_removed.count()) return true;
  if (missing_ms < kReportRemovedFor.count()) return false;
  return !evictor_.try_keep({TombstoneEvictor::Rank::Priority::kNone, topic.seen_ms()},
                            topic.cursors() + TombstoneEvictor::eviction_weight(name));
}

void History::for_each_packed(const std::function<void(std::string_view topic, const topics::PackedHistory&)>& visit) {
  table_.for_each_history(visit);
}

SavedHistory History::save() {
  erase_unwanted_consumer_data();
  SavedHistory saved{
      .clock = clock_, .series = series_, .topics = {}, .consumer_erasures = consumer_erasures_, .removals = removals_};
  saved.topics.reserve(table_.size() + table_.unmonitored().size());
  const std::span<topics::TopicRecord* const> records = table_.sorted();
  auto record = records.begin();
  for_each_packed([&](std::string_view topic, const topics::PackedHistory& packed) {
    while (record != records.end() && (*record)->history.empty()) ++record;
    const bool is_monitored = record != records.end() && &(*record)->history == &packed;
    const results::TopicRow* result = is_monitored ? &(*record++)->result : nullptr;
    if (result != nullptr && result->bytes()) {
      saved.topics.emplace_back(*result, packed);
    } else {
      saved.topics.emplace_back(topic, packed);
    }
  });
  return saved;
}

void History::restore(SavedHistory saved) {
  clock_ = saved.clock;
  series_ = std::move(saved.series);
  series_.set_capacity(options_.max_series);
  removals_ = std::move(saved.removals);
  consumer_erasures_ = saved.consumer_erasures;
  may_have_unwanted_consumer_data_ = true;
  for (topics::TopicRecord* record : table_.sorted()) record->erase_history();
  topics::TopicTable::HistoryByTopic& unmonitored = table_.unmonitored();
  unmonitored.clear();
  for (SavedTopic& topic : saved.topics) {
    if (topics::TopicRecord* record = table_.find(topic.name())) {
      record->history = std::move(topic.history);
    } else {
      unmonitored.emplace_hint(unmonitored.end(), topic.name(), std::move(topic.history));
    }
  }
}

History::Size History::size() {
  Size size;
  for_each_packed([&](std::string_view topic, const topics::PackedHistory& packed) {
    ++size.topics;
    size.cursors += packed.cursors();
    size.bytes += topic.size() + packed.bytes();
  });
  return size;
}

}  // namespace tidemark::history
