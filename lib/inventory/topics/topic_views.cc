#include "inventory/topics/topic_views.h"

#include <algorithm>
#include <utility>

namespace tidemark::inventory {

void TopicViews::reset(AssembleContext context, std::vector<std::string_view> scalable_names) {
  scalable_names_ = std::move(scalable_names);
  context_ = std::move(context);
  entries_.clear();
  changed_.clear();
  last_view_.reset();  // do not reuse the last view, which another thread may be reading
}

std::size_t TopicViews::add(TopicCacheEntry& entry) {
  entries_.push_back(&entry);
  const bool was_reported = entry.broker_stats.at_ms == context_.now;
  changed_.push_back(entry.changed || !was_reported);
  entry.changed = false;
  return entries_.size() - 1;
}

std::shared_ptr<const model::TopicView> TopicViews::view(std::size_t index) {
  auto result = peek_view(index);
  if (index >= entries_.size()) {
    scalable_.drop_consumer_identities(name(index));
    return result;
  }
  entries_[index]->new_consumers.reset();
  return result;
}

std::shared_ptr<const model::TopicView> TopicViews::peek_view(std::size_t index) {
  if (index >= entries_.size()) return scalable_.view(name(index), context_);
  if (last_view_.use_count() != 1) last_view_ = std::make_shared<model::TopicView>();
  responses_.unpack(*entries_[index]);
  assemble_into(*last_view_, *entries_[index], responses_, context_);
  last_view_->segment_of = scalable_.scalable_topic_containing(last_view_->name);
  // The reused cursor list may have the capacity of a much larger topic. Shrink it, because the caller may keep the
  // view.
  auto& cursors = last_view_->cursors;
  if (cursors.capacity() > 2 * cursors.size() + 2) cursors.shrink_to_fit();
  return last_view_;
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
