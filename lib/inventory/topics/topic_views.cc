#include "inventory/topics/topic_views.h"

#include <algorithm>
#include <utility>

namespace tidemark::inventory {

void TopicViews::reset(AssembleContext context, std::vector<std::string_view> scalable_names) {
  scalable_names_ = std::move(scalable_names);
  context_ = std::move(context);
  entries_.clear();
  changed_.clear();
}

std::size_t TopicViews::add(TopicCacheEntry& entry) {
  entries_.push_back(&entry);
  const bool was_reported = entry.broker_stats.at_ms == context_.now;
  changed_.push_back(entry.changed || !was_reported);
  entry.changed = false;
  return entries_.size() - 1;
}

void TopicViews::take_view(std::size_t index, model::TopicView& view) {
  peek_view(index, view);
  if (index < entries_.size()) {
    entries_[index]->new_consumers.reset();
  } else {
    scalable_.drop_consumer_identities(name(index));
  }
}

void TopicViews::peek_view(std::size_t index, model::TopicView& view) {
  if (index >= entries_.size()) {
    view = scalable_.view(name(index), context_);
    return;
  }
  responses_.unpack(*entries_[index]);
  assemble_into(view, *entries_[index], responses_, context_);
  view.segment_of = scalable_.scalable_topic_containing(view.name);
}

model::TopicViewList TopicViews::next_idle_topics(std::size_t count) {
  std::vector<const TopicCacheEntry*> idle;
  for (const auto* entry : entries_) {
    if (entry->looks_unhealthy() || entry->broker_stats.at_ms != context_.now) idle.push_back(entry);
  }
  std::ranges::stable_sort(idle, std::greater{}, &TopicCacheEntry::backlog_bytes);
  if (next_idle_topic_index_ >= idle.size() || idle.size() <= count) next_idle_topic_index_ = 0;
  model::TopicViewList views;
  while (next_idle_topic_index_ < idle.size() && views.size() < count)
    views.push_back(assemble(*idle[next_idle_topic_index_++], context_));
  std::ranges::sort(views, {}, &model::TopicView::name);
  return views;
}

}  // namespace tidemark::inventory
