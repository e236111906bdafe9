#pragma once

#include <memory>
#include <vector>

#include "poller/inventory/topics/scalable_topics.h"
#include "topics/assemble.h"
#include "topics/topic_source.h"

namespace tidemark::inventory {

// The topics of a finished poll. It builds each view on request from the topic table, so it is valid only until the
// next poll begins.
class TopicViews final : public topics::TopicSource {
 public:
  // `scalable` must outlive the views.
  explicit TopicViews(ScalableTopics& scalable) : scalable_(scalable) {}

  // Clears the list for a new poll.
  void reset(topics::AssembleContext context);
  // Appends a classic or scalable topic, and returns its index. Topics must be added in name order.
  std::size_t add(topics::TopicRecord& record);

  std::size_t size() const override { return records_.size(); }
  topics::TopicRecord& record(std::size_t index) override { return *records_[index]; }
  void take_view(std::size_t index, model::TopicView& view) override;
  void peek_view(std::size_t index, model::TopicView& view) override;

  // Returns the views of up to `count` topics that may have a subscription without consumers, sorted by name. The first
  // call returns the largest backlogs, and later calls continue with the remaining topics in rotation.
  model::TopicViewList next_idle_topics(std::size_t count);

 private:
  ScalableTopics& scalable_;
  topics::AssembleContext context_;
  std::vector<topics::TopicRecord*> records_;
  std::size_t next_idle_topic_index_ = 0;
  topics::TopicResponses responses_;
};

}  // namespace tidemark::inventory
