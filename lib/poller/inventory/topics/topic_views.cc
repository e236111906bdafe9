#include "poller/inventory/topics/topic_views.h"

#include <algorithm>
#include <utility>

namespace tidemark::inventory {

void TopicViews::reset(topics::AssembleContext context) {
  context_ = std::move(context);
  records_.clear();
}

std::size_t TopicViews::add(topics::TopicRecord& record) {
  records_.push_back(&record);
  return records_.size() - 1;
}

void TopicViews::take_view(std::size_t index, model::TopicView& view) {
  peek_view(index, view);
  topics::TopicRecord& record = *records_[index];
  record.new_consumers.reset();
  if (view.scalable) scalable_.drop_consumer_identities(record.name);
}

void TopicViews::peek_view(std::size_t index, model::TopicView& view) {
  const topics::TopicRecord& record = *records_[index];
  if (model::is_scalable(record.name)) {
    view = scalable_.view(record.name, context_);
    return;
  }
  responses_.unpack(record);
  topics::assemble_into(view, record, responses_, context_);
  view.segment_of = scalable_.scalable_topic_containing(view.name);
}

model::TopicViewList TopicViews::next_idle_topics(std::size_t count) {
  std::vector<const topics::TopicRecord*> idle;
  for (const topics::TopicRecord* entry : records_) {
    if (model::is_scalable(entry->name)) continue;
    if (entry->looks_unhealthy() || entry->broker_stats.at_ms != context_.now) idle.push_back(entry);
  }
  std::ranges::stable_sort(idle, std::greater{}, &topics::TopicRecord::backlog_bytes);
  if (next_idle_topic_index_ >= idle.size() || idle.size() <= count) next_idle_topic_index_ = 0;
  model::TopicViewList views;
  while (next_idle_topic_index_ < idle.size() && views.size() < count)
    views.push_back(topics::assemble(*idle[next_idle_topic_index_++], context_));
  std::ranges::sort(views, {}, &model::TopicView::name);
  return views;
}

}  // namespace tidemark::inventory
