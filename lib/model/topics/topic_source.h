#pragma once

#include <cstddef>
#include <memory>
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
  // Release a view before requesting the next one, if possible, so that the source can reuse its memory.
  virtual std::shared_ptr<const TopicView> view(std::size_t index) = 0;
  // True if the only news about the topic in this poll is broker stats with the same values as before.
  virtual bool is_unchanged(std::size_t index) const = 0;
};

// Presents Snapshot::topics as a TopicSource. The snapshot must outlive it.
class SnapshotTopics final : public TopicSource {
 public:
  explicit SnapshotTopics(const Snapshot& snapshot) : snapshot_(snapshot) {}

  std::size_t size() const override { return snapshot_.topics.size(); }
  std::string_view name(std::size_t index) const override { return snapshot_.topics[index]->name; }
  std::shared_ptr<const TopicView> view(std::size_t index) override { return snapshot_.topics[index]; }
  bool is_unchanged(std::size_t /*index*/) const override { return false; }

 private:
  const Snapshot& snapshot_;
};

}  // namespace tidemark::model
