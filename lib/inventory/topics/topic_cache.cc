#include "inventory/topics/topic_cache.h"

#include <algorithm>
#include <utility>

#include "model/names.h"

namespace tidemark::inventory {

void TopicCache::begin_poll(TimeMs now) {
  now_ = now;
  std::erase_if(rejected_, [&](const auto& item) { return !topology_.is_namespace_listed(item.first); });
  for (auto& [ns, rejected] : rejected_) rejected.in_broker_stats = 0;
}

bool TopicCache::is_supported(std::string_view topic) {
  const auto name = model::parse_topic(topic);
  return name && (name->domain == model::Domain::kPersistent || model::parse_segment(topic));
}

TopicCacheEntry* TopicCache::find_or_add_topic(const std::string& topic, Source source) {
  if (auto* found = find(topic)) return found;
  const auto name = model::parse_topic(topic);
  if (!is_supported(topic) || model::is_excluded_topic(*name) || !options_.filter.matches_topic(topic)) return nullptr;
  if (!options_.shard.owns(name->ns)) return nullptr;
  std::string ns{name->ns};
  const bool ns_fits = topology_.add_active_namespace(ns);
  if (!ns_fits) ns.resize(ns.rfind('/'));  // A topic with a slash in its name is counted in the enclosing namespace.
  if (!ns_fits && !topology_.is_namespace_listed(ns)) return nullptr;
  if (!ns_fits || objects() + MemoryBudget::object_count_for_name(topic) > capacity()) {
    if (source == Source::kBrokerStats) ++rejected_[ns].in_broker_stats;
    if (source == Source::kTopicList) ++rejected_[ns].in_current_list;
    return nullptr;
  }
  if (source == Source::kBrokerStats) topology_.on_namespace_loaded(ns);
  topic_objects_ += MemoryBudget::object_count_for_name(topic);
  auto& entry = entries_.add(topic);
  entry.epoch = initial_epoch_;
  entry.ns = ns;
  entry.system = model::is_system_topic(*name);
  entry.is_partition = name->partition.has_value();
  return &entry;
}

bool TopicCache::reserve_objects(TopicCacheEntry& entry, std::size_t needed) {
  const auto others = tracked_objects_ - entry.tracked_objects;
  entry.oversized = needed > entry.tracked_objects && others + needed > capacity();
  // An oversized topic is cached without its subscriptions. Still count the topic itself toward the cache limit, so
  // that oversized topics cannot use unlimited memory.
  if (entry.oversized)
    needed = std::max<std::size_t>(entry.tracked_objects, MemoryBudget::object_count_for_name(entry.name));
  tracked_objects_ = others + needed;
  entry.tracked_objects = static_cast<std::uint32_t>(needed);
  return !entry.oversized;
}

void TopicCache::restore(RestoredTopic topic) {
  auto* entry = find_or_add_topic(topic.name);
  if (entry == nullptr) return;
  if (!reserve(*entry, topic.cursors, std::identity{})) return;
  entry->epoch = topic.epoch;
  entry->has_delayed_messages = topic.has_delayed_messages;
  topic.name.clear();  // avoids keeping a second copy of the name
  entry->restored = topic;
}

void TopicCache::on_selection_changed() {
  may_hold_unselected_topics_ = true;
  const auto is_unselected = [&](const auto& item) { return !options_.filter.namespaces.contains(item.first); };
  std::erase_if(listed_ms_, is_unselected);
  std::erase_if(rejected_, is_unselected);
}

void TopicCache::end_list(const std::string& ns, bool complete) {
  if (const auto rejected = rejected_.find(ns); rejected != rejected_.end()) {
    const auto count = std::exchange(rejected->second.in_current_list, 0);
    if (complete) rejected->second.in_last_list = count;
  }
  if (complete) listed_ms_[ns] = now_;
}

void TopicCache::mark_unreported_as_unloaded() {
  const auto max_gap = std::max<Duration>(std::chrono::hours{1}, 3 * options_.interval);
  for (auto* entry : entries_.sorted()) {
    if (entry->broker_stats.at_ms == now_ || entry->rare().seen_loaded_ms == now_) continue;
    if (!entry->missing_since_ms) entry->missing_since_ms = now_;
    auto& rare = entry->mutable_rare();
    // Read the metadata again after a long time without complete broker stats. The topic may have been loaded, consumed
    // and unloaded in that time.
    if (Duration{now_ - std::max(rare.missing_ms, *entry->missing_since_ms)} > max_gap)
      rare.info_schedule.forced = true;
    rare.missing_ms = now_;
    entry->changed = true;
  }
}

bool TopicCache::should_evict(const TopicCacheEntry& entry, TimeMs metadata_read_ms) const {
  constexpr Duration kEvictUnreadableAfter = std::chrono::days{30};
  if (entry.broker_stats.at_ms == now_) return false;
  // Segments of scalable topics appear in no topic list. ScalableTopics::update() sets `listed_ms` in every poll on the
  // segments to keep.
  if (entry.name.starts_with("segment://")) return entry.listed_ms != now_;
  const auto& missing_since = entry.missing_since_ms;
  const auto seen_ms = std::max({entry.listed_ms, entry.broker_stats.at_ms, entry.stats.at_ms, entry.internal.at_ms,
                                 entry.rare().seen_loaded_ms});
  if (seen_ms < listed_ms(entry.ns)) return true;
  if (!missing_since || options_.replay || has_list_since_unload(entry)) return false;
  // No topic list has been read since the topic left the broker stats, so only internal-info can confirm a deletion. If
  // that is unreadable too, evict the topic after kEvictUnreadableAfter.
  if (entry.is_metadata_deleted(metadata_read_ms)) return true;
  return entry.info.at_ms < *missing_since && now_ - *missing_since >= kEvictUnreadableAfter.count();
}

void TopicCache::evict(TimeMs metadata_read_ms) {
  // Treat a deleted namespace as having an empty topic list, so that its topics are evicted. A replay skips this,
  // because a recording may lack the tenants' namespace lists.
  for (auto& [ns, at] : listed_ms_) {
    if (!options_.replay && !topology_.is_namespace_listed(ns)) at = now_;
  }
  const bool checks_selection = std::exchange(may_hold_unselected_topics_, false);
  entries_.erase_if([&](const TopicCacheEntry& entry) {
    const bool is_unselected = checks_selection && !options_.filter.matches_topic(entry.name);
    if (!is_unselected && !should_evict(entry, metadata_read_ms)) return false;
    tracked_objects_ -= entry.tracked_objects;
    topic_objects_ -= MemoryBudget::object_count_for_name(entry.name);
    initial_epoch_ = std::max(initial_epoch_, entry.epoch + 1);
    return true;
  });
  if (options_.replay) return;
  const auto has_topics = [&](const std::string& ns) { return !in_namespace(ns).empty(); };
  topology_.prune_namespaces(has_topics);
  std::erase_if(listed_ms_, [&](const auto& item) {
    return !topology_.is_namespace_listed(item.first) && !has_topics(item.first);
  });
}

void TopicCache::limit_cached_responses() {
  auto room = options_.memory.max_inspected_objects(objects());
  if (std::exchange(deferred_inspections_, 0) == 0 && tracked_objects_ <= room) return;
  std::vector<TopicCacheEntry*> wanted;
  for (auto* entry : entries()) {
    entry->inspection_deferred = false;
    if (entry->broker_stats.response && !entry->missing_since_ms &&
        (entry->looks_unhealthy() || entry->internal.response))
      wanted.push_back(entry);
  }
  std::ranges::stable_sort(wanted, std::greater{},
                           [](const auto* entry) { return std::pair(entry->looks_unhealthy(), entry->backlog_bytes); });
  for (auto* entry : wanted) {
    if (entry->tracked_objects <= room) {
      room -= entry->tracked_objects;
      continue;
    }
    entry->stats = {};
    entry->internal = {};
    entry->info = {};
    entry->mutable_rare().info_schedule = {};
    entry->changed = true;
    if (!entry->looks_unhealthy()) continue;
    entry->inspection_deferred = true;
    entry->schedule.due_ms = now_;  // inspect the topic as soon as there is room
    ++deferred_inspections_;
  }
}

std::span<TopicCacheEntry* const> TopicCache::entries_with_prefix(std::string_view prefix) {
  const auto start_of_name = [&](const auto* entry) { return std::string_view(entry->name).substr(0, prefix.size()); };
  return std::ranges::equal_range(entries_.sorted(), prefix, {}, start_of_name);
}

std::vector<TopicCacheEntry*> TopicCache::find_topic_and_partitions(const std::string& topic) {
  std::vector<TopicCacheEntry*> found;
  if (auto* exact = find(topic)) found.push_back(exact);
  for (auto* entry : entries_with_prefix(topic + "-partition-")) {
    if (model::parse_topic(entry->name)->parent == topic) found.push_back(entry);
  }
  return found;
}

std::optional<TimeMs> TopicCache::listed_ms(const std::string& ns) const {
  const auto found = listed_ms_.find(ns);
  return found == listed_ms_.end() ? std::nullopt : std::optional(found->second);
}

// Returns the larger of two counts, not their sum, because a rejected topic can be in both the broker stats and the
// topic list.
std::int64_t TopicCache::rejected_topics_in(const std::string& ns) const {
  const auto found = rejected_.find(ns);
  return found == rejected_.end() ? 0 : std::max(found->second.in_broker_stats, found->second.in_last_list);
}

}  // namespace tidemark::inventory
