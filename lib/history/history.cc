#include "history/history.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "base/lookup.h"
#include "base/sorted.h"
#include "model/consumer_identity.h"
#include "model/policies.h"

namespace tidemark::history {
namespace {

DrainPolicies resolve_drain_policies(const model::Snapshot& snapshot, const model::TopicView& topic) {
  DrainPolicies drains{model::effective_ttl_seconds(snapshot, topic).value.value_or(0),
                       model::effective_quota(snapshot, topic).limits};
  if (!drains.quota.evicts_by_size && !drains.quota.evicts_by_age) return drains;
  for (const auto& cursor : topic.cursors) {
    if (cursor.kind == model::CursorKind::kReader || !has_exact_position(cursor)) continue;
    const auto position = topic.ledgers.normalise(*cursor.mark_delete);
    drains.slowest = std::min(position, drains.slowest.value_or(position));
  }
  return drains;
}

// Returns a pointer to the value of `key`, or nullptr if `map` is null or lacks the key.
template <class Map>
const typename Map::mapped_type* find_in_nullable_map(const Map* map, const std::string& key) {
  if (map == nullptr) return nullptr;
  return find_value(*map, key);
}

using NamedCursorHistory = std::pair<std::string, CursorHistory>;

bool cursor_name_less(const NamedCursorHistory& a, const NamedCursorHistory& b) { return a.first < b.first; }

bool topic_name_less(const SavedTopic& a, const SavedTopic& b) { return a.name < b.name; }

void insert_topics_sorted(std::vector<SavedTopic>& topics, std::vector<SavedTopic>& added) {
  std::sort(added.begin(), added.end(), topic_name_less);
  const auto known = static_cast<std::ptrdiff_t>(topics.size());
  std::move(added.begin(), added.end(), std::back_inserter(topics));
  std::inplace_merge(topics.begin(), topics.begin() + known, topics.end(), topic_name_less);
}

}  // namespace

History::PollUpdater::PollUpdater(History& history, const model::Snapshot& snapshot, model::TopicSource& topics)
    : history_(history), snapshot_(snapshot) {
  history_.cursors_from_prometheus_.retain_monitored(topics, snapshot.at_ms);
  if (!history_.options_.remember_consumers && std::exchange(history_.may_store_consumer_identities_, false))
    history_.erase_consumer_identities();
}

SavedTopic* History::PollUpdater::find_packed_topic(std::string_view topic) {
  auto& topics = history_.topics_;
  if (topic_index_ + 1 < topics.size() && topics[topic_index_ + 1].name == topic) return &topics[++topic_index_];
  if (topic_index_ > 0 && topics[topic_index_ - 1].name >= topic)
    topic_index_ = 0;  // restart the search if topics arrive out of order
  while (topic_index_ < topics.size() && topics[topic_index_].name < topic) ++topic_index_;
  return topic_index_ < topics.size() && topics[topic_index_].name == topic ? &topics[topic_index_] : nullptr;
}

bool History::PollUpdater::try_mark_unchanged(std::string_view topic, TimeMs previous_ms) {
  SavedTopic* known = find_packed_topic(topic);
  if (known == nullptr || known->history.seen_ms() != previous_ms) return false;
  if (history_.cursors_from_prometheus_.topics.contains(topic)) return false;
  known->history.mark_seen(snapshot_.at_ms);
  return true;
}

void History::PollUpdater::load_topic_history(const model::TopicView& topic) {
  current_ = find_packed_topic(topic.name);
  if (current_ == nullptr && (!topic.cursors.empty() || topic.has_size())) {
    current_ = &added_.emplace_back(SavedTopic{topic.name, {}});
    history_.adjust_totals(*current_, 1);
  }
  if (current_ != nullptr) {
    current_->history.unpack(unpacked_topic_);
  } else {
    unpacked_topic_ = Topic{};
  }
}

bool History::PollUpdater::store_current() {
  if (current_ == nullptr) return true;
  history_.drop_cursors(unpacked_topic_.cursors, snapshot_.at_ms);
  return history_.repack(*std::exchange(current_, nullptr), unpacked_topic_);
}

History::PollUpdater::~PollUpdater() {
  store_current();
  insert_topics_sorted(history_.topics_, added_);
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
  if (topic.cursors.empty() && cursors_listed_ms(topic) == 0) return;
  for (auto& [name, history] : unpacked_topic_.cursors) {
    if (history.lifetime.seen_ms != snapshot_.at_ms && !history.lifetime.removed_ms)
      history.lifetime.removed_ms = snapshot_.at_ms;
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
  const auto max_gap = std::max(kMaxMonitoringGap, 2 * snapshot_.interval);
  const auto watched_ms =
      earlier_of(response_time(topic.seen_ms), response_time(topic.monitored_ms()) + 2 * snapshot_.interval);
  return is_before(watched_ms + max_gap, snapshot_.at_ms);
}

void History::PollUpdater::update_last_consumer(const model::CursorView& cursor, CursorHistory& history) const {
  if (!cursor.consumer_identity) return;
  history.consumers.set_last_consumer(*cursor.consumer_identity, snapshot_.at_ms);
}

History::OpenTopic History::PollUpdater::observe(const model::TopicView& topic) {
  store_current();
  load_topic_history(topic);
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

bool History::repack(SavedTopic& packed, Topic& topic) {
  adjust_totals(packed, -1);
  const PackedHistory before = std::exchange(packed.history, PackedHistory(topic));
  const bool has_changed = !before.has_same_content(packed.history);
  adjust_totals(packed, 1);
  return has_changed;
}

void History::shift(Duration by) {
  series_.shift(by);
  Topic open;
  for (auto& topic : topics_) {
    topic.history.unpack(open, by);
    repack(topic, open);
  }
}

void History::erase_consumer_identities() {
  Topic open;
  for (auto& topic : topics_) {
    topic.history.unpack(open);
    for (auto& [name, cursor] : open.cursors) cursor.consumers.erase_last_consumer();
    repack(topic, open);
  }
}

const SavedTopic* History::packed(std::string_view topic) const {
  return find_sorted(topics_, topic, &SavedTopic::name);
}

std::optional<Topic> History::unpack_topic(std::string_view topic) const {
  const auto* known = packed(topic);
  if (known == nullptr) return std::nullopt;
  Topic open;
  known->history.unpack(open);
  return open;
}

void History::drop_cursors(std::vector<NamedCursorHistory>& cursors, TimeMs now) {
  std::erase_if(cursors, [&](const auto& cursor) {
    const auto& [name, history] = cursor;
    if (!history.lifetime.removed_ms) return false;
    return now - *history.lifetime.removed_ms > options_.keep_removed.count() ||
           !evictor_.try_keep(TombstoneEvictor::eviction_rank(history, now), TombstoneEvictor::eviction_weight(name));
  });
}

void History::for_each_missing(TimeMs now, const std::function<void(std::string_view, Topic&)>& visit) {
  Topic open;
  for (auto& topic : topics_) {
    if (topic.history.seen_ms() == now || now - topic.history.seen_ms() >= kReportRemovedFor.count()) continue;
    topic.history.unpack(open);
    visit(topic.name, open);
    drop_cursors(open.cursors, now);
    repack(topic, open);
  }
}

void History::evict_expired(TimeMs now) {
  series_.evict_expired(now, options_.keep_removed);
  std::erase_if(topics_, [&](const SavedTopic& topic) {
    const bool evict = topic.history.seen_ms() != now && should_evict(topic, now);
    if (evict) adjust_totals(topic, -1);
    return evict;
  });
  evictor_.end_poll(options_.max_removed);
}

// Returns true if the history of a topic that the current poll did not find should be dropped.
bool History::should_evict(const SavedTopic& topic, TimeMs now) {
  const auto missing_ms = now - topic.history.seen_ms();
  if (missing_ms > options_.keep_removed.count()) return true;
  if (missing_ms < kReportRemovedFor.count() && topic.history.cursors() != 0) return false;
  return !evictor_.try_keep({TombstoneEvictor::Rank::Priority::kNone, topic.history.seen_ms()},
                            topic.history.cursors() + TombstoneEvictor::eviction_weight(topic.name));
}

void History::for_each_packed(const std::function<void(std::string_view topic, const PackedHistory&)>& visit) const {
  for (const SavedTopic& topic : topics_) visit(topic.name, topic.history);
}

void History::restore(SavedHistory saved) {
  clock_ = saved.clock;
  series_ = std::move(saved.series);
  set_options(options_);
  topics_ = std::move(saved.topics);
  cursor_count_ = bytes_ = 0;
  for (const SavedTopic& topic : topics_) adjust_totals(topic, 1);
}

void History::adjust_totals(const SavedTopic& topic, int sign) {
  const auto add = [sign](std::size_t& sum, std::size_t more) { sign > 0 ? sum += more : sum -= more; };
  add(cursor_count_, topic.history.cursors());
  add(bytes_, topic.history.bytes() + topic.name.size());
}

}  // namespace tidemark::history
