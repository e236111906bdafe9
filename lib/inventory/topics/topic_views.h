#pragma once

#include <memory>
#include <vector>

#include "inventory/scalable/scalable_topics.h"
#include "inventory/topics/assemble.h"
#include "model/topic_source.h"

namespace tidemark::inventory {

// The topics of a finished poll. It builds each view on request from the topic cache, so it is valid only until the
// next poll begins.
class TopicViews final : public model::TopicSource {
 public:
  // `scalable` must outlive the views.
  explicit TopicViews(ScalableTopics& scalable) : scalable_(scalable) {}

  // Clears the list for a new poll, and fills it with `scalable_names` from ScalableTopics::finish_poll(). Topics that
  // add() inserts later come before these scalable topics.
  void reset(AssembleContext context, std::vector<std::string_view> scalable_names);
  // Appends a classic topic and clears its flag `changed`. Topics must be added in name order. Returns its index.
  std::size_t add(TopicCacheEntry& entry);

  std::size_t size() const override { return entries_.size() + scalable_names_.size(); }
  std::string_view name(std::size_t index) const override {
    return index < entries_.size() ? entries_[index]->name : scalable_names_[index - entries_.size()];
  }
  void take_view(std::size_t index, model::TopicView& view) override;
  void peek_view(std::size_t index, model::TopicView& view) override;
  bool has_changed(std::size_t index) const override { return index >= changed_.size() || changed_[index]; }

  // Returns the views of up to `count` topics that may have a subscription without consumers, sorted by name. The first
  // call returns the largest backlogs, and later calls continue with the remaining topics in rotation.
  model::TopicViewList next_idle_topics(std::size_t count);

 private:
  ScalableTopics& scalable_;
  std::vector<std::string_view> scalable_names_;
  AssembleContext context_;
  std::vector<TopicCacheEntry*> entries_;
  std::vector<bool> changed_;  // one for each of `entries_`
  std::size_t next_idle_topic_index_ = 0;
  TopicResponses responses_;
};

}  // namespace tidemark::inventory
