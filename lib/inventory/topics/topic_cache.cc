#include "inventory/topics/topic_cache.h"

#include <algorithm>
#include <utility>

#include "model/names.h"

namespace tidemark::inventory {

void TopicCache::begin_poll(TimeMs now) {
  now_ = now;
  for (auto& [ns, rejected] : rejected_) rejected.in_broker_stats = 0;
}

TopicCacheEntry* TopicCache::admit(const std::string& topic, Source source) {
  if (const auto found = entries_.find(topic); found != entries_.end()) return &found->second;
  const auto name = model::parse_topic(topic);
  if (!name || model::is_excluded_topic(*name) || !options_.filter.matches_topic(topic)) return nullptr;
  if (!options_.scope.owns_namespace(name->ns)) return nullptr;
  const std::string ns{name->ns};
  topology_.add_active_namespace(ns);
  if (std::max(tracked_objects_, entries_.size()) >= options_.max_tracked_objects) {
    if (source == Source::kBrokerStats) ++rejected_[ns].in_broker_stats;
    if (source == Source::kTopicList) ++rejected_[ns].in_current_list;
    return nullptr;
  }
  auto& entry = entries_[topic];
  entry.name = topic;
  entry.epoch = initial_epoch_;
  entry.ns = ns;
  entry.tenant = name->tenant;
  entry.system = model::is_system_topic(*name);
  entry.evaluated_here = options_.scope.sees_loaded_topics();
  return &entry;
}

bool TopicCache::reserve(TopicCacheEntry& entry, std::size_t subscriptions) {
  const auto needed = 1 + subscriptions;
  const auto total = tracked_objects_ - entry.tracked_objects + needed;
  entry.oversized = needed > entry.tracked_objects && total > options_.max_tracked_objects;
  if (entry.oversized) return false;
  entry.tracked_objects = needed;
  tracked_objects_ = total;
  return true;
}

void TopicCache::restore(RestoredTopic topic) {
  auto* entry = admit(topic.name);
  if (entry == nullptr) return;
  entry->evaluated_here = true;
  if (!reserve(*entry, topic.cursors.size())) return;
  entry->epoch = topic.epoch;
  entry->name = std::move(topic.name);  // avoids keeping a second copy of the name
  entry->restored = std::move(topic);
}

void TopicCache::end_list(const std::string& ns, bool complete) {
  if (const auto rejected = rejected_.find(ns); rejected != rejected_.end()) {
    const auto count = std::exchange(rejected->second.in_current_list, 0);
    if (complete) rejected->second.in_last_list = count;
  }
  if (complete) listed_ms_[ns] = now_;
}

void TopicCache::mark_missing() {
  for (auto& [name, entry] : entries_) {
    if (std::max(entry.broker_stats.at_ms, entry.seen_loaded_ms) == now_) continue;
    if (!entry.missing_since_ms) entry.missing_since_ms = now_;
    entry.missing_ms = now_;
    entry.view.reset();
  }
}

// When a topic passes to another Tidemark instance, that instance needs one stats period and one poll to see it. One
// more poll allows Prometheus to scrape the new series before the old ones end.
bool TopicCache::hand_over_elapsed(TimeMs since_ms) const {
  return Duration{now_ - since_ms} >= 2 * options_.interval + topology_.stats_period();
}

bool TopicCache::should_evict(const TopicCacheEntry& entry, TimeMs metadata_read_ms) const {
  constexpr Duration kMaxUnconfirmed = std::chrono::days{30};
  const auto& missing_since = entry.missing_since_ms;
  if (!options_.scope.discovers()) return missing_since && hand_over_elapsed(*missing_since);
  const auto seen_ms = std::max(
      {entry.listed_ms, entry.broker_stats.at_ms, entry.stats.at_ms, entry.internal.at_ms, entry.seen_loaded_ms});
  if (seen_ms < listed_ms(entry.ns)) return true;
  if (!missing_since || options_.replay || has_current_list(entry)) return false;
  // No topic list has been read since the topic left the broker stats, so only internal-info can confirm a deletion. If
  // that is unreadable too, evict the topic after kMaxUnconfirmed.
  if (entry.lacks_metadata(metadata_read_ms)) return true;
  return entry.info.at_ms < *missing_since && now_ - *missing_since >= kMaxUnconfirmed.count();
}

void TopicCache::evict(TimeMs metadata_read_ms) {
  // Treat a deleted namespace as having an empty topic list, so that its topics are evicted. A replay skips this,
  // because a recording may lack the tenants' namespace lists.
  for (auto& [ns, at] : listed_ms_) {
    if (options_.scope.discovers() && !options_.replay && !topology_.lists(ns)) at = now_;
  }
  std::erase_if(entries_, [&](const auto& item) {
    if (!should_evict(item.second, metadata_read_ms)) return false;
    tracked_objects_ -= item.second.tracked_objects;
    initial_epoch_ = std::max(initial_epoch_, item.second.epoch + 1);
    return true;
  });
  if (options_.replay) return;
  const auto has_topics = [&](const std::string& ns) {
    const auto first = entries_.lower_bound("persistent://" + ns + '/');
    return first != entries_.end() && first->first.starts_with("persistent://" + ns + '/');
  };
  topology_.prune_namespaces(has_topics);
  std::erase_if(listed_ms_, [&](const auto& item) { return !topology_.lists(item.first) && !has_topics(item.first); });
}

std::size_t TopicCache::hand_over() {
  if (options_.scope.sees_loaded_topics()) return 0;
  std::size_t adopted = 0;
  for (auto& [name, entry] : entries_) {
    if (entry.missing_since_ms) {
      const bool confirmed = options_.single_scan || now_ - *entry.missing_since_ms >= options_.interval.count();
      if (confirmed && !std::exchange(entry.evaluated_here, true)) ++adopted;
    } else if (entry.seen_loaded_ms == now_ && hand_over_elapsed(entry.loaded_since_ms)) {
      entry.evaluated_here = false;
    }
  }
  return adopted;
}

std::vector<TopicCacheEntry*> TopicCache::with_prefix(const std::string& prefix) {
  std::vector<TopicCacheEntry*> found;
  for (auto it = entries_.lower_bound(prefix); it != entries_.end() && it->first.starts_with(prefix); ++it)
    found.push_back(&it->second);
  return found;
}

std::vector<TopicCacheEntry*> TopicCache::with_partitions(const std::string& topic) {
  auto found = with_prefix(topic + "-partition-");
  std::erase_if(found, [&](const auto* entry) { return model::parse_topic(entry->name)->parent != topic; });
  if (const auto exact = entries_.find(topic); exact != entries_.end()) found.insert(found.begin(), &exact->second);
  return found;
}

std::optional<TimeMs> TopicCache::listed_ms(const std::string& ns) const {
  const auto found = listed_ms_.find(ns);
  return found == listed_ms_.end() ? std::nullopt : std::optional(found->second);
}

// A loaded topic can be rejected from both the broker stats and the topic list. A sum would count it twice.
std::int64_t TopicCache::rejected_in(const std::string& ns) const {
  const auto found = rejected_.find(ns);
  return found == rejected_.end() ? 0 : std::max(found->second.in_broker_stats, found->second.in_last_list);
}

}  // namespace tidemark::inventory
