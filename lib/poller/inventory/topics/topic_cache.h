#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/snapshot.h"
#include "poller/inventory/options.h"
#include "poller/inventory/topology.h"
#include "topics/topic_record.h"
#include "topics/topic_table.h"

namespace tidemark::inventory {

// Decides which topics are admitted to the topic table and when they are evicted, and keeps the
// topics and subscriptions within Options::memory. It never evicts a topic to make room for another. Pointers to an
// entry are valid until it is evicted.
class TopicCache {
 public:
  // Where the name of a topic came from.
  enum class Source { kBrokerStats, kTopicList, kSavedState, kOther };

  // The arguments must outlive the cache. `table` must have no records yet.
  TopicCache(const Options& options, Topology& topology, topics::TopicTable& table)
      : options_(options), topology_(topology), entries_(table) {}

  void begin_poll(TimeMs now);
  // Limits the growth of the cache from now on to `bytes`, the memory that the process really has left. This is a
  // safeguard for the case that MemoryBudget underestimates something.
  void set_free_memory(std::size_t bytes) { measured_limit_bytes_ = used_bytes_ + bytes; }
  // Sets the memory of the cluster's lists and namespace policies, which the topics cannot use.
  void set_topology_bytes(std::size_t bytes) { topology_bytes_ = bytes; }

  // Whether the name is that of a classic persistent topic or of a segment, the two kinds that the cache stores.
  static bool is_supported(std::string_view topic);
  // Finds a topic in the cache or adds it. Returns nullptr if the topic is not monitored or the cache is full.
  topics::TopicRecord* find_or_add_topic(const std::string& topic, Source source = Source::kOther);
  // Call reserve() before storing a response in `entry`. It charges the topic for the subscriptions in the response. If
  // they do not fit, it marks the topic as oversized and returns false, and the response must not be stored.
  bool reserve(topics::TopicRecord& entry, const pulsar::BrokerStatsTopic& response);
  bool reserve(topics::TopicRecord& entry, const pulsar::TopicStats& response);
  bool reserve(topics::TopicRecord& entry, const pulsar::InternalInfo& response, bool is_unloaded);
  // Call charge() before storing the response of an inspection, after any reserve(). It charges the topic for the
  // packed size of the response. Returns false if that does not fit, and the response must then not be stored. A
  // healthy topic's response loses its old ledgers if there is no room for them.
  bool charge(topics::TopicRecord& entry, const pulsar::TopicStats& response);
  bool charge(topics::TopicRecord& entry, pulsar::InternalStats& response);
  bool charge(topics::TopicRecord& entry, pulsar::InternalInfo& response);
  // Whether the topic's state does not depend on an inspection, because this poll's broker stats show it to be healthy.
  bool is_inspection_optional(const topics::TopicRecord& entry) const;
  // Charges each inspected topic for the packed size of its record. Then drops the old ledgers of the healthy topics
  // whose inspection has expired, and of the smallest ones until the rest fit. Call once per poll, after the broker
  // stats. With `keeps_all_ledgers`, ledgers are dropped in this poll only if a response does not fit otherwise.
  void update_inspected_topics(bool keeps_all_ledgers);
  // Adds a topic from saved state. Its name is added even to a full cache, so that the topic does not count as deleted.
  void restore(topics::RestoredTopic topic);

  // Call after Filter::namespaces has changed. The next evict() drops the topics that are no longer selected.
  void on_selection_changed();

  // Call after the last name of a namespace's topic list. If the list is `complete`, cached topics that it lacks count
  // as deleted.
  void end_list(const std::string& ns, bool complete);
  // Marks every topic that no broker reported in this poll as not loaded. Call it only if all broker stats are
  // complete.
  void mark_unreported_as_unloaded();
  // Evicts deleted topics. `metadata_read_ms` is the last poll in which the metadata store was readable.
  void evict(OptionalTime metadata_read_ms);

  // Returns nullptr if the topic is not in the cache.
  topics::TopicRecord* find(std::string_view topic) const;
  // entries() returns the "persistent://" topics and segments() the segments of scalable topics, in name order. They
  // are separate because the ordinary topic endpoints do not work for segments. A span is valid until a topic is added
  // or evicted.
  std::span<topics::TopicRecord* const> entries() { return entries_with_prefix("persistent://"); }
  std::span<topics::TopicRecord* const> segments() { return entries_with_prefix("segment://"); }
  std::span<topics::TopicRecord* const> in_namespace(const std::string& ns) {
    return entries_with_prefix("persistent://" + ns + '/');
  }
  // Makes `names`, which must be sorted, the scalable topics that have a record, and returns those records. They have
  // no reported data, because that is in the records of their segments, and the other functions never return them.
  std::span<topics::TopicRecord* const> set_scalable_topics(std::span<const std::string_view> names);
  // Returns the cached state of a topic and of each of its partitions.
  std::vector<topics::TopicRecord*> find_topic_and_partitions(const std::string& topic);
  // When the namespace's topic list was last read completely.
  OptionalTime listed_ms(const std::string& ns) const;
  // Whether the last complete topic list of its namespace lacks the topic. False if no list has been read.
  bool is_missing_from_list(const topics::TopicRecord& entry) const {
    return entry.is_missing_from_list(listed_ms(entry.ns));
  }
  // Whether the namespace's topic list was read after the topic disappeared from the broker stats.
  bool has_list_since_unload(const topics::TopicRecord& entry) const {
    const OptionalTime list_read_ms = listed_ms(entry.ns);
    return list_read_ms && !is_newer(entry.missing_since_ms, list_read_ms);
  }
  // The number of topics in a namespace that were rejected because the cache is full.
  std::int64_t rejected_topics_in(const std::string& ns) const;
  // What the cache has not taken on because it is full. Visits every topic.
  model::Untracked count_untracked();

 private:
  struct RejectedTopicCounts {
    std::int64_t in_broker_stats = 0;
    std::int64_t in_last_list = 0;
    std::int64_t in_current_list = 0;
  };

  std::span<topics::TopicRecord* const> entries_with_prefix(std::string_view prefix);
  // Changes the topic's size to `size` if that fits. Otherwise counts its `subscriptions` as untracked.
  bool resize(topics::TopicRecord& entry, const topics::TopicSize& size, std::size_t subscriptions,
              Source source = Source::kOther);
  // The limit on `used_bytes_`. Data that is new or optional has a lower one.
  std::size_t limit_bytes(bool is_new_or_optional) const;
  void set_size(topics::TopicRecord& entry, const topics::TopicSize& size);
  // Charges the topic for replacing a response of `old_bytes` by one of `new_bytes`, if that fits.
  bool charge_response(topics::TopicRecord& entry, std::size_t old_bytes, std::size_t new_bytes);
  template <class Response>
  bool charge_with_ledgers(topics::TopicRecord& entry, std::size_t old_bytes, Response& response);
  bool has_expired_inspection(const topics::TopicRecord& entry) const;
  void drop_old_ledgers(topics::TopicRecord& entry);
  bool should_evict(const topics::TopicRecord& entry, OptionalTime metadata_read_ms) const;

  const Options& options_;
  Topology& topology_;
  TimeMs now_ = 0;
  topics::TopicTable& entries_;
  bool may_hold_unselected_topics_ = false;
  // Counts of the topics that did not fit in the cache, by namespace.
  std::map<std::string, RejectedTopicCounts> rejected_;
  // When each namespace's topic list was last read completely.
  std::map<std::string, TimeMs> listed_ms_;
  std::size_t used_bytes_ = 0;  // the sum of MemoryBudget::estimate_topic_bytes() over all entries
  std::size_t topology_bytes_ = 0;
  std::size_t measured_limit_bytes_ = SIZE_MAX;  // see set_free_memory()
  // The sum of TopicSize::ledgers over the topics whose inspection is optional, and what is charged for everything
  // else.
  std::size_t optional_ledgers_ = 0;
  std::size_t required_bytes_ = 0;
  bool keeps_all_ledgers_ = false;  // see update_inspected_topics()
  // The initial reload counter (`epoch`) of a newly cached topic. It exceeds that of every evicted topic, so a topic
  // that is evicted and added again counts as reloaded.
  std::uint64_t initial_epoch_ = 0;
};

}  // namespace tidemark::inventory
