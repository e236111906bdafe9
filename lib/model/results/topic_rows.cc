#include "model/results/topic_rows.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/sorted.h"
#include "model/consumer_identity.h"
#include "model/names.h"
#include "model/topic_view.h"

namespace tidemark::results {

TopicRows::TopicRows(std::vector<TopicRow> rows, TimeMs at_ms)
    : rows_(std::make_shared<const std::vector<TopicRow>>(std::move(rows))), at_ms_(at_ms) {}

std::shared_ptr<const TopicRows> TopicRows::without_private_consumer_fields() const {
  auto copy = std::make_shared<TopicRows>(std::vector<TopicRow>(), at_ms_);
  copy->rows_ = rows_;
  copy->withholds_private_fields_ = true;
  return copy;
}

std::span<const TopicRow> TopicRows::starting_with(std::string_view prefix) const {
  if (prefix.empty()) return *rows_;
  const auto start_of_name = [&](const TopicRow& row) { return row.name().substr(0, prefix.size()); };
  return std::ranges::equal_range(*rows_, prefix, {}, start_of_name);
}

const TopicRow* TopicRows::find(std::string_view name) const { return find_sorted(*rows_, name, &TopicRow::name); }

TopicRows::UnpackedRow& TopicRows::find_recent(const TopicRow& row) const {
  const std::string_view topic = model::without_partition(row.name());
  if (topic != recent_topic_) recent_partitions_.clear();
  recent_topic_ = topic;
  return recent_partitions_[&row];
}

void TopicRows::unpack_into(const TopicRow& row, Topic& topic) const {
  row.unpack(at_ms_, topic);
  if (!withholds_private_fields_) return;
  for (model::CursorVerdict& verdict : topic.cursors) {
    for (auto* consumer : {&verdict.last_consumer, &verdict.holder}) {
      if (*consumer) *consumer = std::make_shared<model::ConsumerIdentity>(without_private_fields(**consumer));
    }
  }
}

TopicPtr TopicRows::unpack(const TopicRow& row) const {
  const std::lock_guard lock(mutex_);
  UnpackedRow& recent = find_recent(row);
  if (recent.topic) return recent.topic;
  const std::shared_ptr<Topic> topic = std::make_shared<Topic>();
  unpack_into(row, *topic);
  recent.topic = topic;
  return recent.topic;
}

std::shared_ptr<const model::TopicView> TopicRows::unpack_view(const TopicRow& row) const {
  const std::lock_guard lock(mutex_);
  UnpackedRow& recent = find_recent(row);
  if (recent.view) return recent.view;
  const auto view = std::make_shared<model::TopicView>(row.unpack_view());
  if (withholds_private_fields_) {
    for (model::CursorView& cursor : view->cursors) {
      for (model::Consumer& consumer : cursor.consumer_list) consumer.address.clear();
    }
  }
  recent.view = view;
  return recent.view;
}

}  // namespace tidemark::results
