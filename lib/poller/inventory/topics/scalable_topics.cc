#include "poller/inventory/topics/scalable_topics.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/url.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::inventory {
namespace {

using pulsar::Endpoint;

// How often a segment layout is read again. This is only a safeguard, because broker stats also reveal a change.
constexpr Duration kLayoutRefreshInterval = std::chrono::hours{1};

bool has_segment(const std::vector<pulsar::Segment>& layout, std::int64_t id) {
  return std::ranges::binary_search(layout, id, {}, &pulsar::Segment::id);
}

OptionalTime last_stats_read_ms(const topics::TopicRecord* entry) {
  return entry != nullptr ? later_of(entry->broker_stats.at_ms, entry->stats.at_ms) : std::nullopt;
}

}  // namespace

ScalableTopics::Topic* ScalableTopics::find_or_add_topic(const std::string& name) {
  if (const auto found = topics_.find(name); found != topics_.end()) return &found->second;
  const auto ns = model::namespace_of(name);
  const bool monitored = model::is_scalable(name) && !ns.empty() && !model::is_excluded_namespace(ns) &&
                         options_.shard.owns(ns) && options_.filter.matches_topic(name);
  return monitored && topics_.size() < options_.memory.max_topics() ? &topics_[name] : nullptr;
}

void ScalableTopics::restore(topics::RestoredTopic saved) {
  if (auto* topic = find_or_add_topic(saved.name)) topic->restored_cursors = std::move(saved.cursors);
}

void ScalableTopics::drop_unselected_topics() {
  std::erase_if(topics_, [&](const auto& item) { return !options_.filter.matches_topic(item.first); });
}

bool ScalableTopics::is_loaded_in_this_poll(const topics::TopicRecord* entry) const {
  return entry != nullptr && later_of(entry->broker_stats.at_ms, entry->rare().seen_loaded_ms) == now_;
}

// Returns the segment's cache entry, or nullptr if nothing is known about the segment. A migrated partition is normally
// cached under its "persistent://" name.
topics::TopicRecord* ScalableTopics::find_segment_entry(const Topic& topic, const pulsar::Segment& segment) const {
  const auto name = topic.entries.find(segment.id);
  auto* own = name != topic.entries.end() ? cache_.find(name->second) : nullptr;
  auto* classic = segment.legacy_topic.empty() ? nullptr : cache_.find(segment.legacy_topic);
  if (is_newer(last_stats_read_ms(own), last_stats_read_ms(classic))) return own;
  if (classic == nullptr) return nullptr;
  const bool was_read = last_stats_read_ms(classic) || classic->info.response;
  return was_read ? classic : nullptr;
}

// Returns the segments of the layout, and those that the brokers have reported since it was read.
std::vector<pulsar::Segment> ScalableTopics::known_segments(const Topic& topic) const {
  auto segments = topic.layout.unpack();
  for (const auto& [id, entry] : topic.entries) {
    const auto at = std::ranges::lower_bound(segments, id, {}, &pulsar::Segment::id);
    if (at == segments.end() || at->id != id) segments.insert(at, {.id = id});
  }
  return segments;
}

void ScalableTopics::assign_segments_to_topics() {
  for (const auto* entry : cache_.segments()) {
    if (!is_loaded_in_this_poll(entry)) continue;
    // TopicCache::find_or_add_topic() accepts only valid segment names, so value() cannot throw.
    const auto segment = model::parse_segment(entry->name).value();
    if (auto* topic = find_or_add_topic(segment.topic)) topic->entries[segment.id] = entry->name;
  }
}

void ScalableTopics::update(bool per_topic) {
  per_topic_ = per_topic;
  requests_.clear();
  assign_segments_to_topics();
  const auto is_expired = [&](const Topic& topic) { return !is_within(kLayoutRefreshInterval, topic.layout_ms, now_); };
  std::erase_if(topics_, [&](const auto& item) {
    return item.second.not_found && item.second.entries.empty() && is_expired(item.second);
  });
  for (auto& [name, topic] : topics_) {
    const auto layout = topic.layout.unpack();
    std::erase_if(topic.entries, [&](const auto& item) { return cache_.find(item.second) == nullptr; });
    for (const auto& [id, entry_name] : topic.entries) {
      auto& entry = *cache_.find(entry_name);
      entry.listed_ms = now_;  // prevents the segment's eviction from the cache
      // Read the layout again if a split or merge has added a segment, or if a segment has left the broker stats and
      // may have been deleted.
      if (!has_segment(layout, id) || is_newer(entry.missing_since_ms, topic.layout_ms)) topic.layout_due = true;
    }
    for (const auto& segment : layout) {
      const auto* classic = segment.legacy_topic.empty() ? nullptr : cache_.find(segment.legacy_topic);
      if (classic != nullptr && is_newer(classic->missing_since_ms, topic.layout_ms)) topic.layout_due = true;
    }
    // When segments are read without broker stats, request the layout in every poll, because nothing else would show a
    // segment split.
    if (topic.layout_due || is_expired(topic) || (per_topic && options_.load_topics && !topic.not_found)) {
      requests_.push_back(topic_request(Endpoint::kSegmentLayout, options_.seed, name));
    } else {
      queue_segment_stats(name, topic);
    }
  }
}

void ScalableTopics::queue_segment_stats(const std::string& name, const Topic& topic) {
  if (!options_.load_topics) return;
  for (const auto& segment : known_segments(topic)) {
    const OptionalTime read_ms = last_stats_read_ms(find_segment_entry(topic, segment));
    const bool was_read_in_this_poll = read_ms == now_;
    if (was_read_in_this_poll) continue;

    const auto linked = topic.entries.find(segment.id);
    const bool is_loaded_as_segment =
        linked != topic.entries.end() && is_loaded_in_this_poll(cache_.find(linked->second));
    const bool is_loaded_as_legacy_topic = is_loaded_in_this_poll(cache_.find(segment.legacy_topic));
    const bool was_never_read = !read_ms;
    const bool needs_stats = is_loaded_as_segment || is_loaded_as_legacy_topic || per_topic_ || was_never_read;
    if (!needs_stats) continue;

    auto& request = requests_.emplace_back(topic_request(Endpoint::kSegmentStats, options_.seed, name));
    request.segment = segment.id;
    request.path = pulsar::segment_stats_path(name, segment.id);
  }
}

std::optional<Request> ScalableTopics::next_request() {
  if (requests_.empty()) return std::nullopt;
  auto request = std::move(requests_.front());
  requests_.pop_front();
  return request;
}

Result<void> ScalableTopics::ingest(const model::Exchange& exchange, const pulsar::Route& route) {
  if (route.endpoint == Endpoint::kScalableTopics) return ingest_list(exchange, route.ns);
  auto* topic = find_or_add_topic(route.topic);
  if (topic == nullptr) return {};
  if (route.endpoint == Endpoint::kSegmentLayout) return ingest_layout(exchange, route.topic, *topic);
  if (exchange.status == 404) topic->layout_due = true;
  return exchange.status == 200 ? ingest_stats(exchange, route, *topic) : Result<void>{};
}

Result<void> ScalableTopics::ingest_list(const model::Exchange& exchange, const std::string& ns) {
  if (exchange.status != 200) return {};
  auto names = pulsar::decode_string_list(exchange.body);
  if (!names) return names.error();
  for (const auto& name : *names) find_or_add_topic(name);
  std::ranges::sort(*names);
  const auto prefix = fmt::format("{}{}/", model::kScalablePrefix, ns);
  for (auto it = topics_.lower_bound(prefix); it != topics_.end() && it->first.starts_with(prefix); ++it) {
    auto& topic = it->second;
    topic.listed = std::ranges::binary_search(*names, it->first);
    const bool has_appeared = topic.listed && topic.not_found;
    const bool has_disappeared = !topic.listed && !topic.not_found;
    if (has_appeared || has_disappeared) topic.layout_due = true;
  }
  return {};
}

Result<void> ScalableTopics::ingest_layout(const model::Exchange& exchange, const std::string& name, Topic& topic) {
  // A topic can exist without a readable layout: Pulsar 5.0 responds with 404 if its name needs percent-encoding.
  const auto is_loaded = [&](const auto& item) { return is_loaded_in_this_poll(cache_.find(item.second)); };
  const bool exists = std::ranges::any_of(topic.entries, is_loaded) || (topic.listed && topic.layout.unpack().empty());
  if (exists && std::exchange(topic.not_found, false)) topic.layout = decltype(topic.layout)();
  if (exchange.status != 200 && (exchange.status != 404 || exists)) return {};
  const auto layout =
      exchange.status == 200 ? pulsar::decode_segment_layout(exchange.body) : std::vector<pulsar::Segment>();
  if (!layout) return layout.error();
  topic.layout = *layout;
  topic.layout_ms = now_;
  topic.layout_due = false;
  topic.not_found = layout->empty();
  topic.listed = topic.listed && !topic.not_found;
  std::erase_if(topic.entries, [&](const auto& item) { return !has_segment(*layout, item.first); });
  queue_segment_stats(name, topic);
  return {};
}

Result<void> ScalableTopics::ingest_stats(const model::Exchange& exchange, const pulsar::Route& route, Topic& topic) {
  auto stats = pulsar::decode_broker_stats_topic("segment", exchange.body);
  if (!stats) return stats.error();
  // If broker stats have not supplied the segment's full name, cache the segment under a name without the hash range.
  const auto [name, is_new] = topic.entries.try_emplace(
      route.segment, fmt::format("segment://{}/{}/-{}", route.ns,
                                 urls::percent_encode(model::parse_topic(route.topic)->local), route.segment));
  auto* entry = cache_.find_or_add_topic(name->second);
  if (entry == nullptr || !cache_.reserve(*entry, *stats)) return {};
  const auto json = options_.remember_consumers ? std::string_view(exchange.body) : std::string_view();
  entry->ingest_broker_stats(std::move(*stats), entry->owner.get().empty() ? exchange.name : entry->owner.get(), now_,
                             Duration{0}, json, options_.metadata_keys);
  return {};
}

std::vector<std::string_view> ScalableTopics::finish_poll() {
  scalable_by_migrated_topic_.clear();
  std::vector<std::string_view> names;
  for (const auto& [name, topic] : topics_) {
    bool selected = options_.filter.names_topic(name);
    for (const auto& segment : topic.layout.unpack()) {
      if (segment.legacy_topic.empty()) continue;
      scalable_by_migrated_topic_[segment.legacy_topic] = name;
      selected = true;  // a filter for a classic topic also selects the scalable topic it was migrated to
    }
    if (selected && !topic.not_found) names.push_back(name);
  }
  return names;
}

std::string_view ScalableTopics::scalable_topic_containing(std::string_view classic) const {
  const auto found = scalable_by_migrated_topic_.find(classic);
  return found != scalable_by_migrated_topic_.end() ? found->second : std::string_view();
}

bool ScalableTopics::has_unseen_segments(std::string_view name) const {
  const auto& topic = topics_.find(name)->second;
  const auto is_unseen = [&](const auto& segment) { return !last_stats_read_ms(find_segment_entry(topic, segment)); };
  return !topic.layout || std::ranges::any_of(known_segments(topic), is_unseen);
}

void ScalableTopics::drop_consumer_identities(std::string_view name) {
  auto& topic = topics_.find(name)->second;
  for (const auto& segment : known_segments(topic)) {
    if (auto* entry = find_segment_entry(topic, segment)) entry->new_consumers.reset();
  }
}

model::TopicView ScalableTopics::view(std::string_view name, const topics::AssembleContext& context) {
  auto& [key, topic] = *topics_.find(name);
  const auto offset_ms = context.clocks != nullptr ? context.clocks->median_offset().count() : 0;
  OptionalTime newest_created_ms;
  std::vector<topics::SegmentView> parts;
  for (auto& segment : known_segments(topic)) {
    newest_created_ms = later_of(newest_created_ms, segment.created_ms);
    segment.sealed_ms = segment.sealed_ms - Duration{offset_ms};
    auto& part = parts.emplace_back(topics::SegmentView{segment});
    if (auto* entry = find_segment_entry(topic, segment)) {
      part.view = topics::assemble(*entry, context);
      continue;
    }
    // A new segment takes up to one stats period to appear in the broker stats.
    const bool settled = segment.created_ms && Duration{now_ + offset_ms - *segment.created_ms} > context.stats_period;
    const bool loaded = topic.entries.contains(segment.id) || is_loaded_in_this_poll(cache_.find(segment.legacy_topic));
    if (context.broker_stats_complete && settled && !loaded) part.confirmed_unloaded_ms = now_;
  }
  // If the list of segments could not be read, add one placeholder segment for any unknown segments. If all broker
  // stats are complete, the unknown segments must be unloaded, and so have no consumers.
  if (!topic.layout && !parts.empty())
    parts.push_back({{.id = INT64_MAX}, nullptr, context.broker_stats_complete ? OptionalTime(now_) : std::nullopt});
  auto view = topics::merge_segments(key, parts);
  view.has_unseen_segments = view.has_unseen_segments || parts.empty();
  for (const topics::SegmentView& part : parts) {
    if (!part.view) continue;
    view.untracked_subscriptions = std::max(view.untracked_subscriptions, part.view->untracked_subscriptions);
    view.has_too_large_stats = view.has_too_large_stats || part.view->has_too_large_stats;
  }
  view.listed = static_cast<bool>(topic.layout);
  view.internal_info_at_ms = topic.layout ? topic.layout_ms : std::nullopt;
  view.metadata_created_ms = newest_created_ms;
  if (!view.has_unseen_segments) topic.restored_cursors.clear();
  std::erase_if(topic.restored_cursors, [&](const auto& cursor) { return model::find_cursor(view, cursor); });
  for (const auto& cursor : topic.restored_cursors) view.cursors.emplace_back().name = cursor;
  std::ranges::sort(view.cursors, {}, &model::CursorView::name);
  return view;
}

}  // namespace tidemark::inventory
