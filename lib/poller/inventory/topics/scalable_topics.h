#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "poller/inventory/schedule/request.h"
#include "poller/inventory/topics/topic_cache.h"
#include "topics/assemble.h"
#include "topics/merge_segments.h"

namespace tidemark::inventory {

// Presents each scalable topic (Pulsar 5) as one topic, so that its subscriptions keep their history when segments are
// split or merged. The statistics of the segments arrive in the broker stats and are stored in the TopicCache. This
// class adds each topic's layout (its list of segments). The layout shows whether all segments were seen, and which are
// "legacy segments": "persistent://" topics from before a migration.
class ScalableTopics {
 public:
  // The arguments must outlive this object.
  ScalableTopics(const Options& options, TopicCache& cache) : options_(options), cache_(cache) {}

  void begin_poll(TimeMs now) { now_ = now; }
  bool may_exist(const std::string& name) const { return topics_.contains(name) && !topics_.at(name).not_found; }
  void restore(topics::RestoredTopic saved);
  // Call between polls, after Filter::namespaces has changed.
  void drop_unselected_topics();
  // Ingests a response of kScalableTopics, kSegmentLayout or kSegmentStats, with any status. Fails if it is invalid.
  Result<void> ingest(const model::Exchange& exchange, const pulsar::Route& route);
  // Call after the broker stats of a poll, and before TopicCache::evict(). Assigns the segments to their topics, and
  // queues the requests of this poll. `per_topic` is AccessDetector::is_per_topic().
  void update(bool per_topic);

  // Removes and returns the next queued request for a layout or segment stats, which any broker can serve. A request
  // loads a segment only if Options::load_topics is set.
  std::optional<Request> next_request();
  std::size_t queue_length() const { return requests_.size(); }

  // Call after the last response of a poll. Returns the names of the topics to evaluate, in order. They are valid until
  // the next update().
  std::vector<std::string_view> finish_poll();
  // Returns the scalable topic that a classic topic or partition is a segment of, or an empty string.
  std::string_view scalable_topic_containing(std::string_view classic) const;
  // Whether the topic's layout, or the stats of any segment, are unknown. Here and in view(), `name` must come from
  // finish_poll().
  bool has_unseen_segments(std::string_view name) const;
  // Returns the merged view of the topic's segments.
  model::TopicView view(std::string_view name, const topics::AssembleContext& context);
  // Frees the newly read consumer identities of the topic's segments, so that later views lack them.
  void drop_consumer_identities(std::string_view name);

 private:
  struct Topic {
    std::map<std::int64_t, std::string> entries;  // the name in the TopicCache of each segment that has been seen
    model::Packed<std::vector<pulsar::Segment>> layout;
    OptionalTime layout_ms;  // when a broker last returned the layout, or said that the topic does not exist
    bool layout_due = true;
    bool not_found = false;
    bool listed = false;  // the topic was in its namespace's latest list, and has not been deleted since
    // Cursor names from the state file, kept until all segments have been seen.
    std::vector<std::string> restored_cursors;
  };

  // Returns nullptr if the topic is not monitored or there are too many topics.
  Topic* find_or_add_topic(const std::string& name);
  bool is_loaded_in_this_poll(const topics::TopicRecord* entry) const;
  topics::TopicRecord* find_segment_entry(const Topic& topic, const pulsar::Segment& segment) const;
  std::vector<pulsar::Segment> known_segments(const Topic& topic) const;
  void assign_segments_to_topics();
  void queue_segment_stats(const std::string& name, const Topic& topic);
  Result<void> ingest_list(const model::Exchange& exchange, const std::string& ns);
  Result<void> ingest_layout(const model::Exchange& exchange, const std::string& name, Topic& topic);
  Result<void> ingest_stats(const model::Exchange& exchange, const pulsar::Route& route, Topic& topic);

  const Options& options_;
  TopicCache& cache_;
  TimeMs now_ = 0;
  bool per_topic_ = false;
  std::map<std::string, Topic, std::less<>> topics_;
  // Scalable topic names, by migrated topic or partition.
  std::map<std::string, std::string, std::less<>> scalable_by_migrated_topic_;
  std::deque<Request> requests_;
};

}  // namespace tidemark::inventory
