#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "model/snapshot.h"

namespace tidemark::model {

// How the responses for a topic differ from those of the previous poll.
enum class TopicChange : std::uint8_t {
  kNone,     // the broker reported the same stats again
  kTraffic,  // only the storage size, the publish counters and the message rates changed
  kOther,
};

// The topics of one poll, sorted by name. A TopicView takes kilobytes, so a source may build each one on request.
// Not thread-safe.
class TopicSource {
 public:
  virtual ~TopicSource() = default;

  virtual std::size_t size() const = 0;
  virtual std::string_view name(std::size_t index) const = 0;
  // Returns the topic at `index`. If possible, release the previous view first, so that the source can reuse its
  // memory.
  // A source may hand over each CursorView::consumer_identity only once, so only the evaluation should call this.
  virtual std::shared_ptr<const TopicView> view(std::size_t index) = 0;
  // Like view(), but a later view of the topic still has its consumer identities.
  virtual std::shared_ptr<const TopicView> peek_view(std::size_t index) = 0;
  // Returns how the responses for the topic at `index` differ from those of the previous poll.
  virtual TopicChange change(std::size_t index) const = 0;
  // Returns a view with only the topic's traffic counters and rates, and each cursor's `rate_out`. It is much cheaper
  // to build than view(), and is valid until the next call. Call only if change(index) is kNone or kTraffic.
  virtual const TopicView& traffic_view(std::size_t index) = 0;
};

}  // namespace tidemark::model
