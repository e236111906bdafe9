#include "model/results/packed/topic_rows.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/sorted.h"
#include "model/names.h"

namespace tidemark::results {

TopicRows::TopicRows(std::vector<TopicRow> rows, TimeMs at_ms) : rows_(std::move(rows)), at_ms_(at_ms) {}

std::span<const TopicRow> TopicRows::starting_with(std::string_view prefix) const {
  if (prefix.empty()) return rows_;
  const auto start_of_name = [&](const TopicRow& row) { return row.name().substr(0, prefix.size()); };
  return std::ranges::equal_range(rows_, prefix, {}, start_of_name);
}

const TopicRow* TopicRows::find(std::string_view name) const { return find_sorted(rows_, name, &TopicRow::name); }

TopicRows::UnpackedRow& TopicRows::find_recent(const TopicRow& row) const {
  const std::string_view topic = model::without_partition(row.name());
  if (topic != recent_topic_) recent_partitions_.clear();
  recent_topic_ = topic;
  return recent_partitions_[&row];
}

TopicPtr TopicRows::unpack(const TopicRow& row) const {
  const std::lock_guard lock(mutex_);
  UnpackedRow& recent = find_recent(row);
  if (recent.topic) return recent.topic;
  const std::shared_ptr<Topic> topic = std::make_shared<Topic>();
  row.unpack(at_ms_, *topic);
  recent.topic = topic;
  return recent.topic;
}

std::shared_ptr<const model::TopicView> TopicRows::unpack_view(const TopicRow& row) const {
  const std::lock_guard lock(mutex_);
  UnpackedRow& recent = find_recent(row);
  if (!recent.view) recent.view = std::make_shared<const model::TopicView>(row.unpack_view());
  return recent.view;
}

}  // namespace tidemark::results
