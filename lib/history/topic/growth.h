#pragma once
// Detects topic storage that grows by more than the bytes published to the topic.

#include <cstdint>
#include <optional>

#include "base/time.h"
#include "model/topic_view.h"

namespace tidemark::history {

// Detects whether a topic's storage grows by more than the bytes published to it.
class Growth {
 public:
  // Updates from the topic's stats if they are new. Samples more than `max_gap` apart are compared only if the topic is
  // known to have stayed loaded between them.
  void observe(const model::TopicView& topic, Duration window, Duration max_gap);

  // Storage growth and published bytes since `since_ms`.
  struct UnexplainedGrowth {
    TimeMs since_ms = 0;
    std::int64_t grown_bytes = 0;
    std::int64_t published_bytes = 0;
  };
  // Returns the topic's storage growth and published bytes if storage keeps growing faster than publishing explains.
  // Returns nullopt until that has lasted for `window`.
  std::optional<UnexplainedGrowth> unexplained_growth(Duration window) const;

  // True if the published bytes explain all growth so far.
  bool is_explained() const { return baseline_ == newest_; }

  // When a broker last reported the topic's size.
  OptionalTime sampled_ms() const { return newest_.at; }

  bool operator==(const Growth&) const = default;

 private:
  friend class Converter;

  struct Sample {
    OptionalTime at;             // when the topic's stats were read
    std::int64_t total = 0;      // the topic's storage size in bytes
    std::int64_t published = 0;  // bytes published since the topic was loaded

    bool operator==(const Sample&) const = default;
  };

  // Bytes of storage growth, and bytes published, since the `baseline_` sample.
  std::int64_t growth_since_baseline() const;
  std::int64_t published_since_baseline() const;
  bool has_excess_growth() const;
  void skip_interval(const Sample& now);

  std::uint64_t epoch_ = 0;  // the topic's reload count at the newest sample
  Sample baseline_;          // baseline from which the topic's storage growth is measured
  Sample newest_;
  OptionalTime last_excess_growth_ms_;  // last time storage grew by more than the published bytes
};

}  // namespace tidemark::history
