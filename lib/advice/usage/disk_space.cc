#include "advice/usage/disk_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <vector>

#include "detector/storage/freed_in_order.h"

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
  std::map<std::string_view, std::vector<std::string_view>> by_topic;
  for (const auto& [topic, cursor] : cursors) by_topic[topic].push_back(cursor);
  model::FreedStorage sum;
  for (const auto& [topic, all_names] : by_topic) {
    for (const std::string_view partition : situation.evaluation.partitions_of(topic)) {
      const std::shared_ptr<const model::TopicView> view = situation.evaluation.find_view(partition);
      if (!view->shadow_source.empty()) continue;  // it has no ledgers of its own
      std::vector<std::string_view> names = all_names;
      std::erase_if(names, [&](std::string_view name) { return model::find_cursor(*view, name) == nullptr; });
      for (const model::FreedStorage& freed : detector::freed_in_order(situation.snapshot, view.get(), names))
        sum += freed;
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
