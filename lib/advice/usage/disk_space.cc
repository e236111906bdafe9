#include "advice/usage/disk_space.h"

#include <fmt/format.h>

#include <algorithm>

namespace tidemark::advice {

Size& Size::operator+=(const Size& other) {
  topic_bytes += other.topic_bytes;
  disk_bytes += other.disk_bytes;
  return *this;
}

std::string share_text(std::int64_t bytes, std::int64_t total) {
  const double share = static_cast<double>(bytes) / static_cast<double>(total);
  const double percent = std::min(100.0, 100 * share);
  return percent < 1 ? "<1%" : fmt::format("{:.0f}%", percent);
}

model::FreedStorage freed_without(const Situation& situation, const CursorSet& cursors) {
  std::set<std::string_view> topics;
  for (const auto& [topic, cursor] : cursors) topics.insert(topic);
  model::FreedStorage sum;
  for (const std::string_view topic : topics) {
    for (const std::string_view name : situation.evaluation.partitions_of(topic)) {
      const results::TopicPtr partition = situation.evaluation.find_topic(name);
      const auto is_removed = [&](const model::CursorVerdict& cursor) { return contains(cursors, cursor); };
      const auto removed = std::ranges::find_if(partition->cursors, is_removed);
      // A shadow topic has no ledgers of its own.
      if (removed != partition->cursors.end() && !removed->on_shadow_topic) sum += partition->freed_without(is_removed);
    }
  }
  return sum;
}

detector::RemovalOutcome outcome_of(const Situation& situation, const model::FreedStorage& freed,
                                    std::int64_t deleted_bytes) {
  const detector::ClusterSize cluster = detector::cluster_size(situation.snapshot, situation.evaluation);
  return detector::predict_removal({situation.snapshot.bookies, cluster}, freed, deleted_bytes);
}

detector::RemovalOutcome outcome_of_compaction(const Situation& situation) {
  const results::Storage& storage = situation.evaluation.storage;
  return outcome_of(situation, {.disk_bytes = storage.outside_bytes(model::Cause::kUncollected)},
                    storage.outside_bytes(model::Cause::kDeleted));
}

}  // namespace tidemark::advice
