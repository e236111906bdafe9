#pragma once
// Compares the bytes that deleting a topic's abandoned subscriptions was expected to free with the bytes actually
// freed. All counters are cumulative logical bytes.

#include <cstdint>
#include <optional>

#include "base/time.h"
#include "model/snapshot.h"

namespace tidemark::history {

class ReclaimTracker {
 public:
  // Starts tracking the deletion of ledgers with IDs below `bound`. `bound` is the first ledger still needed once the
  // topic's abandoned and unused subscriptions are deleted. `all_bytes` is the storage that deleting them should free.
  void follow(const model::TopicView& topic, std::int64_t bound, std::optional<std::int64_t> all_bytes);

  // Adds the size of newly deleted ledgers to freed_bytes(). Repeated calls with the same topic stats have no effect.
  void observe(const model::TopicView& topic);
  // Records that subscriptions were deleted and are expected to free `bytes` (empty if unknown).
  void add_due(std::optional<std::int64_t> bytes);
  // Records that the topic was deleted, and counts the ledgers that were awaiting deletion as freed.
  void record_topic_deletion();

  std::optional<std::int64_t> all_bytes() const { return all_bytes_; }
  // Total bytes that past subscription deletions were expected to free. Empty if any amount was unknown.
  std::optional<std::int64_t> due_bytes() const { return due_unknown_ ? std::nullopt : std::optional(due_bytes_); }
  std::int64_t freed_bytes() const { return freed_bytes_; }
  // The part of freed_bytes() that was in the open ledger, which only deleting the topic can free.
  std::int64_t freed_open_bytes() const { return freed_open_bytes_; }
  // The value that freed_bytes() should reach once the broker has trimmed the ledgers of the subscriptions deleted so
  // far.
  std::int64_t settled_bytes() const { return settled_bytes_; }

  bool operator==(const ReclaimTracker&) const = default;

  // Serializes the members; see history/encoding/packing.h.
  template <class Archive>
  void fields(Archive& archive) {
    archive.time(response_ms_);
    archive.number(bound_);
    archive.number(freed_bytes_);
    archive.number(kept_bytes_);
    archive.number(open_bytes_);
    archive.number(freed_open_bytes_);
    archive.number(all_bytes_);
    archive.number(due_bytes_);
    archive.number(settled_bytes_);
    archive.flag(due_unknown_);
  }

 private:
  void count_kept(const model::TopicView& topic);

  TimeMs response_ms_ = 0;
  std::int64_t bound_ = 0;
  std::int64_t freed_bytes_ = 0;
  std::int64_t kept_bytes_ = 0;  // total size of the ledgers that are expected to be freed but still exist
  std::int64_t open_bytes_ = 0;  // size of the open ledger if deleting the topic is expected to free it, otherwise 0
  std::int64_t freed_open_bytes_ = 0;
  std::optional<std::int64_t> all_bytes_;
  std::int64_t due_bytes_ = 0;
  std::int64_t settled_bytes_ = 0;
  bool due_unknown_ = false;
};

}  // namespace tidemark::history
