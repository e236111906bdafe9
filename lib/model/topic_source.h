#pragma once

#include <cstddef>
#include <string_view>

#include "model/snapshot.h"

namespace tidemark::model {

// The topics of one poll, sorted by name. A TopicView takes kilobytes, so a source may build each one on request.
// Not thread-safe.
class TopicSource {
 public:
  virtual ~TopicSource() = default;

  virtual std::size_t size() const = 0;
  virtual std::string_view name(std::size_t index) const = 0;
  // Overwrites `view` with the topic at `index`, reusing its memory. A source may hand over each
  // CursorView::consumer_identity only once, so only the evaluation should call this.
  virtual void take_view(std::size_t index, TopicView& view) = 0;
  // Like take_view(), but a later view of the topic still has its consumer identities.
  virtual void peek_view(std::size_t index, TopicView& view) = 0;
  // False if the topic's broker has reported the same stats as in the previous poll, and nothing else was read.
  virtual bool has_changed(std::size_t index) const = 0;
};

}  // namespace tidemark::model
