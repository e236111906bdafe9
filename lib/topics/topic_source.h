#pragma once

#include <cstddef>

#include "model/topic_view.h"
#include "topics/topic_record.h"

namespace tidemark::topics {

// The topics of one poll, sorted by name, as the poller passes them to the detector. A TopicView takes kilobytes, so a
// source builds each one on request. Not thread-safe.
class TopicSource {
 public:
  virtual ~TopicSource() = default;

  virtual std::size_t size() const = 0;
  // Returns the record of the topic at `index`, which is in the table of the cluster's History.
  virtual TopicRecord& record(std::size_t index) = 0;
  // Overwrites `view` with the topic at `index`, reusing its memory. A source may hand over each
  // CursorView::consumer_identity only once, so only the evaluation should call this.
  virtual void take_view(std::size_t index, model::TopicView& view) = 0;
  // Like take_view(), but a later view of the topic still has its consumer identities.
  virtual void peek_view(std::size_t index, model::TopicView& view) = 0;
};

}  // namespace tidemark::topics
