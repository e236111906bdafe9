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
  // Counts future deletions of ledgers below `bound`, the first ledger that a remaining cursor needs. `all_bytes` is
  // the expected result of deleting all cleanup candidates, if known.
  void follow(const model::TopicView& topic, std::int64_t bound, std::optional<std::int64_t> all_bytes);

  // Adds the topic's newly deleted ledgers to freed_bytes(). Each response is counted once.
  void observe(const model::TopicView& topic);
  // Records that subscriptions were deleted and are expected to free `bytes` (empty if unknown).
  void add_due(std::optional<std::int64_t> bytes);
  // Counts all remaining tracked ledgers as freed.
  void record_topic_deletion();

  std::optional<std::int64_t> all_bytes() const { return all_bytes_; }
  // Total bytes that past subscription deletions were expected to free. Empty if any amount was unknown.
  std::optional<std::int64_t> due_bytes() const { return due_unknown_ ? std::nullopt : std::optional(due_bytes_); }
  std::int64_t freed_bytes() const { return freed_bytes_; }
  // The part of freed_bytes() that was in the open ledger, which only deleting the topic can free.
  std::int64_t freed_open_bytes() const { return freed_open_bytes_; }
  // The value that freed_bytes() will reach once the broker has freed everything expected so far.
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
  std::int64_t kept_bytes_ = 0;  // size of the tracked ledgers that still exist
  std::int64_t open_bytes_ = 0;  // the part of kept_bytes_ that is in the open ledger
  std::int64_t freed_open_bytes_ = 0;
  std::optional<std::int64_t> all_bytes_;
  std::int64_t due_bytes_ = 0;
  std::int64_t settled_bytes_ = 0;
  bool due_unknown_ = false;
};

}  // namespace tidemark::history
