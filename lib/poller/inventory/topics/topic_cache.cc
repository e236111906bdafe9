// A healthy topic without its ledger list gets no new held_without_cursor or ttl_retention finding, and the forecast
// counts it with its namespace. A topic that has such a finding keeps being inspected, so that the finding lasts.
//
// If a topic's subscriptions do not fit, all of them are unknown. They keep their last findings, but none has
// reclaimable bytes. The limits do not cover one buffer for each broker, of up to an eighth of poll.max_response_bytes.
#include "poller/inventory/topics/topic_cache.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "history/cursor/exported.h"
#include "model/names.h"

namespace tidemark::inventory {
namespace {

std::uint32_t to_saturated_count(std::size_t count) {
  return static_cast<std::uint32_t>(std::min<std::size_t>(count, UINT32_MAX));
}

// Returns TopicSize::objects for a topic with `subscriptions`, whose names `name_of` returns.
std::uint32_t count_objects(const topics::TopicRecord& entry, const auto& subscriptions, auto name_of) {
  std::size_t objects = MemoryBudget::object_count_for_name(entry.name);
  // Reserve extra capacity per subscription if the topic name is very long, because each finding copies that name.
  const std::size_t repeats = entry.name.size() / 256;
  for (const auto& item : subscriptions)
    objects += MemoryBudget::object_count_for_name(std::invoke(name_of, item)) + repeats;
  return to_saturated_count(objects);
}

// Counts the subscriptions among `cursors` for which `may_have_finding` returns true.
std::uint32_t count_subscriptions_if(const topics::TopicRecord& entry, const auto& cursors, auto may_have_finding) {
  std::size_t count = 0;
  for (const auto& cursor : cursors) {
    if (!may_have_finding(cursor)) continue;
    if (model::classify_cursor_name(cursor.name, entry.system, {}) == model::CursorKind::kSubscription) ++count;
  }
  return to_saturated_count(count);
}

// A response is stored in the topic's record, and in the results of the current and the previous poll.
constexpr std::size_t kCopiesOfResponse = 3;

std::size_t packed_size(const auto& response) {
  thread_local model::ByteWriter packed;
  packed.clear();
  packed.write(response);
  return packed.bytes().size();
}

// Returns TopicSize::packed_bytes of an evaluated topic. The previous history and results can still be in use.
std::uint32_t measure_packed_bytes(const topics::TopicRecord& entry) {
  const std::size_t responses = entry.broker_stats.response.packed_bytes() + entry.inspection_bytes();
  const std::size_t evaluated = entry.history.message().size() + entry.result.packed_bytes();
  return to_saturated_count(responses + 2 * evaluated);
}

}  // namespace

void TopicCache::begin_poll(TimeMs now) {
  now_ = now;
  std::erase_if(rejected_, [&](const auto& item) { return !topology_.is_namespace_listed(item.first); });
  for (auto& [ns, rejected] : rejected_) rejected.in_broker_stats = 0;
}

bool TopicCache::is_supported(std::string_view topic) {
  const auto name = model::parse_topic(topic);
  return name && (name->domain == model::Domain::kPersistent || model::parse_segment(topic));
}

topics::TopicRecord* TopicCache::find(std::string_view topic) const {
  if (model::is_scalable(topic)) return nullptr;
  return entries_.find(topic);
}

std::span<topics::TopicRecord* const> TopicCache::set_scalable_topics(std::span<const std::string_view> names) {
  const std::span<topics::TopicRecord* const> known = entries_with_prefix(model::kScalablePrefix);
  if (std::ranges::equal(known, names, std::equal_to<>{}, &topics::TopicRecord::name)) return known;
  entries_.erase_if([&](const topics::TopicRecord& record) {
    const std::string_view name = record.name;
    return model::is_scalable(name) && !std::ranges::binary_search(names, name);
  });
  for (const std::string_view name : names) {
    if (entries_.find(name) == nullptr) entries_.add(std::string(name));
  }
  return entries_with_prefix(model::kScalablePrefix);
}

topics::TopicRecord* TopicCache::find_or_add_topic(const std::string& topic, Source source) {
  if (auto* found = find(topic)) return found;
  const auto name = model::parse_topic(topic);
  if (!is_supported(topic) || model::is_excluded_topic(*name) || !options_.filter.matches_topic(topic)) return nullptr;
  if (!options_.shard.owns(name->ns)) return nullptr;
  std::string ns{name->ns};
  const bool is_saved = source == Source::kSavedState;
  const std::size_t bytes = MemoryBudget::estimate_topic_bytes(topic, {});
  const bool name_fits = used_bytes_ + bytes <= limit_bytes(/*is_new_or_optional=*/true);
  const bool list_fits = source != Source::kTopicList || entries_.size() < options_.memory.max_listed_topics();
  const bool has_room = name_fits && list_fits;
  const bool ns_fits = (has_room || is_saved) && topology_.add_active_namespace(ns);
  if (!ns_fits && !is_saved) {
    // A topic with a slash in its name is counted in the enclosing namespace.
    if (!topology_.is_namespace_listed(ns)) ns.resize(ns.rfind('/'));
    if (!topology_.is_namespace_listed(ns)) ns.clear();
    if (source == Source::kBrokerStats) ++rejected_[ns].in_broker_stats;
    if (source == Source::kTopicList) ++rejected_[ns].in_current_list;
    return nullptr;
  }
  if (source == Source::kBrokerStats) topology_.on_namespace_loaded(ns);
  used_bytes_ += bytes;
  auto& entry = entries_.add(topic);
  entry.epoch = initial_epoch_;
  entry.ns = ns;
  entry.system = model::is_system_topic(*name);
  entry.is_partition = name->partition.has_value();
  return &entry;
}

std::size_t TopicCache::limit_bytes(bool is_new_or_optional) const {
  const MemoryBudget& budget = options_.memory;
  const std::size_t namespace_bytes =
      MemoryBudget::estimate_namespace_bytes(topology_bytes_, topology_.active_namespace_count());
  const std::size_t estimated_limit = budget.max_topic_bytes() - std::min(budget.max_topic_bytes(), namespace_bytes);
  const std::size_t limit = std::min(estimated_limit, measured_limit_bytes_);
  if (!is_new_or_optional) return limit;
  const std::size_t reserve = budget.max_topic_bytes() - budget.max_bytes_for_new_topics();
  return limit - std::min(limit, reserve);
}

void TopicCache::set_size(topics::TopicRecord& entry, const topics::TopicSize& size) {
  used_bytes_ -= MemoryBudget::estimate_topic_bytes(entry.name, entry.size);
  used_bytes_ += MemoryBudget::estimate_topic_bytes(entry.name, size);
  entry.size = size;
}

bool TopicCache::resize(topics::TopicRecord& entry, const topics::TopicSize& size, std::size_t subscriptions,
                        Source source) {
  const std::size_t old_bytes = MemoryBudget::estimate_topic_bytes(entry.name, entry.size);
  const std::size_t new_bytes = MemoryBudget::estimate_topic_bytes(entry.name, size);
  const bool is_new_topic = entry.size.objects == 0 && source != Source::kSavedState;
  const std::size_t total_bytes = used_bytes_ - old_bytes + new_bytes;
  if (new_bytes > old_bytes && total_bytes > limit_bytes(is_new_topic)) {
    entry.untracked_subscriptions = to_saturated_count(std::max<std::size_t>(1, subscriptions));
    return false;
  }
  used_bytes_ = total_bytes;
  entry.size = size;
  entry.untracked_subscriptions = 0;
  return true;
}

bool TopicCache::reserve(topics::TopicRecord& entry, const pulsar::BrokerStatsTopic& response) {
  // A subscription without a consumer becomes idle or unused in time. Any other backlog is normal, unless the topic's
  // earlier stats showed an anomaly.
  const bool has_anomaly = entry.schedule.reason == topics::InspectionReason::kAnomaly;
  const auto may_be_stuck = [&](const auto& cursor) { return has_anomaly && cursor.backlog_entries > 0; };
  const auto may_have_finding = [&](const auto& subscription) {
    return subscription.consumers.value_or(0) == 0 || may_be_stuck(subscription);
  };
  topics::TopicSize size = entry.size;
  size.objects = count_objects(entry, response.subscriptions, &pulsar::BrokerStatsSubscription::name);
  for (const pulsar::Replicator& replicator : response.replicators)
    size.objects = to_saturated_count(size.objects + MemoryBudget::object_count_for_name(replicator.cluster));
  size.possible_findings = count_subscriptions_if(entry, response.subscriptions, may_have_finding);
  size.possible_findings += static_cast<std::uint32_t>(std::ranges::count_if(response.replicators, may_be_stuck));
  return resize(entry, size, response.subscriptions.size());
}

bool TopicCache::reserve(topics::TopicRecord& entry, const pulsar::TopicStats& response) {
  const auto has_no_consumer = [](const auto& subscription) { return subscription.consumers.empty(); };
  topics::TopicSize size = entry.size;
  size.objects = count_objects(entry, response.subscriptions, &pulsar::StatsSubscription::name);
  size.possible_findings = count_subscriptions_if(entry, response.subscriptions, has_no_consumer);
  return resize(entry, size, response.subscriptions.size());
}

bool TopicCache::reserve(topics::TopicRecord& entry, const pulsar::InternalInfo& response, bool is_unloaded) {
  // The metadata does not show consumers, so it cannot overrule the broker stats that were refused in this poll.
  if (entry.is_oversized() && entry.rare().seen_loaded_ms == now_) return false;
  const auto every_cursor = [](const auto& /*cursor*/) { return true; };
  topics::TopicSize size = entry.size;
  size.objects = count_objects(entry, response.cursors, &pulsar::InfoCursor::name);
  if (is_unloaded) size.possible_findings = count_subscriptions_if(entry, response.cursors, every_cursor);
  return resize(entry, size, response.cursors.size());
}

bool TopicCache::is_inspection_optional(const topics::TopicRecord& entry) const {
  const bool is_daemon = !options_.single_scan && !options_.replay;
  return is_daemon && entry.broker_stats.at_ms == now_ && !entry.looks_unhealthy();
}

bool TopicCache::charge_response(topics::TopicRecord& entry, std::size_t old_bytes, std::size_t new_bytes) {
  const std::size_t with_both = entry.size.packed_bytes + kCopiesOfResponse * new_bytes;
  topics::TopicSize size = entry.size;
  size.packed_bytes = to_saturated_count(with_both - std::min(with_both, kCopiesOfResponse * old_bytes));
  const std::size_t old_excess = MemoryBudget::excess_bytes(entry.size);
  const std::size_t new_excess = MemoryBudget::excess_bytes(size);
  if (new_excess > old_excess) {
    const std::size_t needed = used_bytes_ + new_excess - old_excess + MemoryBudget::estimate_unpacking_bytes(size);
    if (needed > limit_bytes(is_inspection_optional(entry))) return false;
  }
  set_size(entry, size);
  return true;
}

template <class Response>
bool TopicCache::charge_with_ledgers(topics::TopicRecord& entry, std::size_t old_bytes, Response& response) {
  const bool is_optional = is_inspection_optional(entry);
  const std::uint32_t ledgers = to_saturated_count(response.ledgers.size());
  const std::uint32_t added = ledgers - std::min(ledgers, entry.size.ledgers);
  // Allow twice the limit until the next poll, so that the rules see a new list once even if the cache is full.
  const std::size_t max_ledgers = 2 * options_.memory.max_optional_ledgers(required_bytes_, entry.is_large());
  const bool may_keep_all =
      !is_optional || keeps_all_ledgers_ || added == 0 || optional_ledgers_ + added <= max_ledgers;
  if (may_keep_all && charge_response(entry, old_bytes, packed_size(response))) {
    if (is_optional) optional_ledgers_ += added;
    entry.size.ledgers += added;
    return true;
  }
  if (!is_optional) return false;
  topics::omit_old_ledgers(response);
  return charge_response(entry, old_bytes, packed_size(response));
}

bool TopicCache::charge(topics::TopicRecord& entry, const pulsar::TopicStats& response) {
  entry.refused_stats = !charge_response(entry, entry.stats.response.packed_bytes(), packed_size(response));
  return !entry.refused_stats;
}

bool TopicCache::charge(topics::TopicRecord& entry, pulsar::InternalStats& response) {
  entry.refused_internal_stats = !charge_with_ledgers(entry, entry.internal.response.packed_bytes(), response);
  return !entry.refused_internal_stats;
}

bool TopicCache::charge(topics::TopicRecord& entry, pulsar::InternalInfo& response) {
  entry.refused_info = !charge_with_ledgers(entry, entry.info.response.packed_bytes(), response);
  return !entry.refused_info;
}

bool TopicCache::has_expired_inspection(const topics::TopicRecord& entry) const {
  const OptionalTime inspected_ms = latest_of({entry.stats.at_ms, entry.internal.at_ms, entry.info.at_ms});
  const Duration lifetime =
      topics::inspection_lifetime(entry.schedule.interval, options_.interval, topology_.stats_period());
  return is_newer(now_, inspected_ms + lifetime);
}

void TopicCache::drop_old_ledgers(topics::TopicRecord& entry) {
  entry.drop_old_ledgers();
  topics::TopicSize size = entry.size;
  size.ledgers = 0;
  size.packed_bytes = to_saturated_count(kCopiesOfResponse * entry.inspection_bytes());
  set_size(entry, size);
}

void TopicCache::update_inspected_topics(bool keeps_all_ledgers) {
  keeps_all_ledgers_ = keeps_all_ledgers;
  std::vector<topics::TopicRecord*> optional;
  std::size_t optional_bytes = 0;
  for (topics::TopicRecord* entry : entries()) {
    if (entry->size.ledgers == 0) continue;
    const bool may_drop = !keeps_all_ledgers && is_inspection_optional(*entry);
    if (may_drop && has_expired_inspection(*entry)) {
      drop_old_ledgers(*entry);
      continue;
    }
    topics::TopicSize size = entry->size;
    size.packed_bytes = measure_packed_bytes(*entry);
    set_size(*entry, size);
    if (!may_drop) continue;
    optional.push_back(entry);
    optional_bytes += MemoryBudget::excess_bytes(size);
  }

  // The namespaces and set_free_memory() can lower the limit. Count the difference as used.
  const std::size_t missing_bytes = options_.memory.max_topic_bytes() - limit_bytes(/*is_new_or_optional=*/false);
  required_bytes_ = used_bytes_ - optional_bytes + missing_bytes;
  optional_ledgers_ = 0;
  std::ranges::stable_sort(optional, std::greater{}, &topics::TopicRecord::storage_bytes);
  for (topics::TopicRecord* entry : optional) {
    const std::size_t max_ledgers = options_.memory.max_optional_ledgers(required_bytes_, entry->is_large());
    if (optional_ledgers_ + entry->size.ledgers <= max_ledgers) {
      optional_ledgers_ += entry->size.ledgers;
    } else {
      drop_old_ledgers(*entry);
    }
  }
}

void TopicCache::restore(topics::RestoredTopic topic) {
  auto* entry = find_or_add_topic(topic.name, Source::kSavedState);
  if (entry == nullptr) return;
  const topics::TopicSize size{.objects = count_objects(*entry, topic.cursors, std::identity{}),
                               .possible_findings = topic.cursors_with_finding};
  // A healthy topic counts as new, so that it leaves room for the responses and new subscriptions of the leaks.
  const Source source = topic.cursors_with_finding > 0 ? Source::kSavedState : Source::kOther;
  if (!resize(*entry, size, topic.cursors.size(), source)) return;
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
  const Duration max_gap = history::max_monitoring_gap(options_.interval);
  for (auto* entry : entries_.sorted()) {
    if (entry->broker_stats.at_ms == now_ || entry->rare().seen_loaded_ms == now_) continue;
    if (!model::is_scalable(entry->name)) entry->mark_unloaded(now_, max_gap);
  }
}

bool TopicCache::should_evict(const topics::TopicRecord& entry, OptionalTime metadata_read_ms) const {
  constexpr Duration kEvictUnreadableAfter = std::chrono::days{30};
  if (entry.broker_stats.at_ms == now_) return false;
  // Segments of scalable topics appear in no topic list. ScalableTopics::update() sets `listed_ms` in every poll on the
  // segments to keep.
  if (entry.name.starts_with("segment://")) return entry.listed_ms != now_;
  const auto& missing_since = entry.missing_since_ms;
  const OptionalTime seen_ms = latest_of({entry.listed_ms, entry.broker_stats.at_ms, entry.stats.at_ms,
                                          entry.internal.at_ms, entry.rare().seen_loaded_ms});
  if (is_newer(listed_ms(entry.ns), seen_ms)) return true;
  // A replay skips this, because a recording may lack the tenants' namespace lists.
  if (!options_.replay && is_newer(now_, seen_ms) && topology_.is_namespace_deleted(entry.ns)) return true;
  if (!missing_since || options_.replay || has_list_since_unload(entry)) return false;
  // No topic list has been read since the topic left the broker stats, so only internal-info can confirm a deletion. If
  // that is unreadable too, evict the topic after kEvictUnreadableAfter.
  if (entry.is_metadata_deleted(metadata_read_ms)) return true;
  return is_newer(missing_since, entry.info.at_ms) && now_ - *missing_since >= kEvictUnreadableAfter.count();
}

void TopicCache::evict(OptionalTime metadata_read_ms) {
  const bool checks_selection = std::exchange(may_hold_unselected_topics_, false);
  entries_.erase_if([&](const topics::TopicRecord& entry) {
    const bool is_unselected = checks_selection && !options_.filter.matches_topic(entry.name);
    if (!is_unselected && !should_evict(entry, metadata_read_ms)) return false;
    if (model::is_scalable(entry.name)) return false;
    used_bytes_ -= MemoryBudget::estimate_topic_bytes(entry.name, entry.size);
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

std::span<topics::TopicRecord* const> TopicCache::entries_with_prefix(std::string_view prefix) {
  const auto start_of_name = [&](const auto* entry) { return std::string_view(entry->name).substr(0, prefix.size()); };
  return std::ranges::equal_range(entries_.sorted(), prefix, {}, start_of_name);
}

std::vector<topics::TopicRecord*> TopicCache::find_topic_and_partitions(const std::string& topic) {
  std::vector<topics::TopicRecord*> found;
  if (auto* exact = find(topic)) found.push_back(exact);
  for (auto* entry : entries_with_prefix(topic + "-partition-")) {
    if (model::parse_topic(entry->name)->parent == topic) found.push_back(entry);
  }
  return found;
}

OptionalTime TopicCache::listed_ms(const std::string& ns) const {
  const auto found = listed_ms_.find(ns);
  return found == listed_ms_.end() ? std::nullopt : OptionalTime(found->second);
}

// Returns the larger of two counts, not their sum, because a rejected topic can be in both the broker stats and the
// topic list.
std::int64_t TopicCache::rejected_topics_in(const std::string& ns) const {
  const auto found = rejected_.find(ns);
  return found == rejected_.end() ? 0 : std::max(found->second.in_broker_stats, found->second.in_last_list);
}

model::Untracked TopicCache::count_untracked() {
  model::Untracked untracked;
  for (const auto& [ns, counts] : rejected_) untracked.topics += rejected_topics_in(ns);
  for (const topics::TopicRecord* entry : entries_.sorted()) {
    untracked.subscriptions += entry->untracked_subscriptions;
    // An unloaded topic needs only its internal-info.
    const bool lacks_stats = (entry->refused_stats || entry->refused_internal_stats) && !entry->missing_since_ms;
    const bool lacks_response = (lacks_stats || entry->refused_info) && !is_inspection_optional(*entry);
    if (lacks_response && !entry->is_oversized()) untracked.subscriptions += std::max(entry->size.objects, 2U) - 1;
  }
  return untracked;
}

}  // namespace tidemark::inventory
