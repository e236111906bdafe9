#pragma once
// Merges the cached responses of a topic into a model::TopicView. Per-topic responses take precedence over broker stats
// from the same poll, because brokers refresh those stats only once per stats period.

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/time.h"
#include "topics/clock_offset.h"
#include "topics/topic_record.h"

namespace tidemark::topics {

// The information about the poll and the cluster that assemble() needs to build a TopicView.
struct AssembleContext {
  TimeMs now = 0;
  Duration stats_period{60000};         // maximum age of broker stats when they are read
  const ClockOffset* clocks = nullptr;  // broker clock offsets; nullptr disables the correction
  bool broker_stats_complete = false;   // every broker reported all its topics in this poll
  // Whether broker stats are available. Without them, only per-topic responses show whether a topic is loaded.
  bool has_broker_stats = false;
  model::CursorNames cursor_names = {};
  // How long a topic counts as loaded after a successful stats request. Set only in the per-topic access modes.
  std::optional<Duration> per_topic_max_age = {};
  // True if a broker's stats are empty, so that only a topic's stored metadata can show that it is unloaded.
  bool infers_unloaded = false;
  std::optional<std::int64_t> fixed_delay_lookahead = {};  // see model::BrokerDefaults
};

// Merges a topic's cached responses into an immutable TopicView, with all timestamps on the local clock.
std::shared_ptr<const model::TopicView> assemble(const TopicRecord& entry, const AssembleContext& context);

// The responses that a command has just read from one topic, in the order of the members. They have no record.
struct FreshTopic {
  std::string name = {};
  std::string parent_shadow_source = {};  // source topic if this is a partition of a shadow topic
  std::optional<pulsar::BrokerStatsTopic> broker_stats = {};
  std::optional<pulsar::InternalInfo> info = {};
  std::optional<pulsar::InternalStats> internal = {};
  std::optional<pulsar::TopicStats> stats = {};  // needs `internal` if there is `info`
};

// Merges responses that are current at `context.now`. Timestamps stay on the broker's clock.
std::shared_ptr<const model::TopicView> assemble(FreshTopic topic, const AssembleContext& context);

// Like assemble(), but overwrites `view` and reuses its allocations. `responses` must be those of `entry`.
void assemble_into(model::TopicView& view, const TopicRecord& entry, const TopicResponses& responses,
                   const AssembleContext& context);

// Replaces `view.cursors` with the cursors from all cached responses of a topic, sorted by name. A cursor counts as
// deleted if a newer response should list it but does not. For that comparison, broker stats count as one stats period
// old, because brokers cache them. `view` must have its load state and the times of the responses.
void merge_cursors(const TopicResponses& responses, const std::set<std::string>& outdated_positions,
                   const AssembleContext& context, model::TopicView& view);

}  // namespace tidemark::topics
