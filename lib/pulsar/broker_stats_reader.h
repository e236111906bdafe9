#pragma once
// Streaming decoder for broker stats. Memory use is bounded by `max_topic_bytes` plus two chunks. Topics that are
// malformed or too large are counted and skipped. Not thread-safe.

#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/json/member_splitter.h"
#include "base/result.h"
#include "pulsar/broker_stats.h"

namespace tidemark::pulsar {

enum class BrokerStatsContent {
  kStatistics,  // topic statistics from broker-stats/topics
  kNames,       // only topic names, from broker-stats/bookieops
};

class BrokerStatsReader {
 public:
  using Sink = std::function<void(BrokerStatsTopic&& topic)>;
  // Receives each topic's raw JSON for recording, before Sink is called. `path` holds the namespace, bundle, domain and
  // topic keys. The arguments are valid only during the call.
  using RawSink =
      std::function<void(std::span<const std::string> path, std::string_view object, const std::string& topic)>;

  BrokerStatsReader(std::size_t max_topic_bytes, Sink sink, RawSink raw = {},
                    BrokerStatsContent content = BrokerStatsContent::kStatistics);

  BrokerStatsReader(const BrokerStatsReader&) = delete;
  BrokerStatsReader& operator=(const BrokerStatsReader&) = delete;

  // Sets a callback that lets the reader skip topics whose JSON has not changed since the last poll. `text` starts with
  // the JSON object of the topic `name`. The callback returns the object's length if it is unchanged, and otherwise 0.
  // An unchanged topic is counted and passed to RawSink, but not to Sink. For a changed topic, the callback may run
  // twice.
  using UnchangedFilter = std::function<std::size_t(std::string_view name, std::string_view text)>;
  // Makes the reader skip the topics that `filter` reports as unchanged.
  void skip_unchanged(UnchangedFilter filter) { unchanged_filter_ = std::move(filter); }

  // Decodes the next chunk of the response. To stop an endless response, fails with kTooLarge if no topic appears
  // within 64 * `max_topic_bytes` bytes. The last topic of a chunk may be decoded only in the next call or by finish().
  Result<void> feed(std::string_view chunk);

  // Completes decoding after the last chunk. Fails if the response was truncated or malformed, or if topics were
  // skipped.
  Result<void> finish();

  // Returns the topics skipped as malformed or too large. Empty until finish() has seen a complete response.
  SkippedTopics skipped() const {
    return complete_ ? SkippedTopics{rejected(), skipped_names_, too_large_names_} : SkippedTopics{};
  }

  // Returns the JSON object of the current topic. Valid only inside the Sink callback.
  std::string_view topic_json() const { return topic_json_; }

  std::int64_t topics() const { return topics_; }
  // The number of topics that were skipped as malformed or too large.
  std::int64_t rejected() const { return rejected_ + splitter_.skipped_items(); }

 private:
  Result<void> feed_whole_topics(std::string_view chunk);
  Result<void> ingest(std::span<const std::string> path, std::string_view item);
  std::size_t skip_if_unchanged(std::span<const std::string> path, std::string_view text);
  bool try_ingest_fast(std::span<const std::string> path, std::string_view item);
  void record_accepted_topic(std::span<const std::string> path, std::string_view item, const std::string& name);
  void record_skipped_topic(std::string_view raw_name, bool is_too_large);

  BrokerStatsContent content_;
  std::uint64_t max_bytes_without_topic_;  // decoding fails if more bytes than this arrive without a topic
  std::uint64_t bytes_since_last_topic_ = 0;
  Sink sink_;
  RawSink raw_sink_;
  UnchangedFilter unchanged_filter_;
  std::string_view topic_json_;
  std::int64_t topics_ = 0;
  std::int64_t rejected_ = 0;
  std::vector<std::string> skipped_names_;
  std::set<std::string> too_large_names_;
  bool complete_ = false;
  std::string held_back_text_;  // the end of the previous chunk, which the splitter has not seen yet
  formats::MemberSplitter splitter_;
};

}  // namespace tidemark::pulsar
