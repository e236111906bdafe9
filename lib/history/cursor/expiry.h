#pragma once
// Tracks message expiry for one cursor with a TTL: the oldest backlog message, whether the expired counter is rising,
// and delayed messages that expired before delivery.

#include <cstdint>
#include <optional>

#include "base/time.h"
#include "model/snapshot.h"

namespace tidemark::history {

class Expiry {
 public:
  // Updates from the cursor's stats if they are new. `check` is the broker's message expiry check interval.
  void observe(const model::TopicView& topic, const model::CursorView& cursor, Duration check);

  // Publish time of the oldest backlog message, as reported at time `at`.
  struct Oldest {
    TimeMs publish_ms = 0;
    TimeMs at = 0;

    bool operator==(const Oldest&) const = default;
    template <class Archive>
    void fields(Archive& archive) {
      archive.next_time(at);
      archive.next_time(publish_ms);
    }
  };
  std::optional<Oldest> oldest() const { return oldest_; }

  // Number of messages that expired since the topic was loaded, as of at_ms().
  std::int64_t expired() const { return expired_; }
  TimeMs unchanged_since_ms() const { return unchanged_since_ms_; }
  TimeMs at_ms() const { return at_ms_; }

  // Returns the time of the latest poll that found no message expiry during the preceding `check` interval. Returns 0
  // if there was no such poll or messages have expired since. Topic reloads do not reset the result.
  TimeMs nothing_expired_ms(Duration check) const;

  // Counts delayed messages that expired before delivery. The count restarts if a day passes between two such expiries.
  struct Loss {
    std::int64_t messages = 0;
    TimeMs at = 0;  // when a delayed message was last seen to have expired undelivered

    bool operator==(const Loss&) const = default;
    template <class Archive>
    void fields(Archive& archive) {
      archive.next_time(at);
      archive.next_to(messages, 0);
    }
  };
  std::optional<Loss> loss() const { return loss_; }

  bool operator==(const Expiry&) const = default;

  // Serializes the members; see history/encoding/packing.h.
  template <class Archive>
  void fields(Archive& archive) {
    archive.time(at_ms_);
    archive.time(unchanged_since_ms_);
    archive.count(epoch_);
    archive.number(expired_);
    archive.part(oldest_);
    archive.part(counts_);
    archive.part(loss_);
  }

  // Serializes the member added in state file format 3, which is stored at the end of the cursor record.
  template <class Archive>
  void later_fields(Archive& archive) {
    archive.time(nothing_expired_before_reload_ms_);
  }

 private:
  // A subscription's numbers of delayed, deliverable and dispatched messages, from one stats response.
  struct Counts {
    std::int64_t delayed = 0;
    std::int64_t due = 0;
    std::int64_t sent = 0;

    bool operator==(const Counts&) const = default;
    template <class Archive>
    void fields(Archive& archive) {
      archive.next_to(delayed, 0);
      archive.next_to(due, 0);
      archive.next_to(sent, 0);
    }
  };

  static std::optional<Counts> counts_of(const model::CursorView& cursor);
  static std::int64_t undelivered(const Counts& before, const Counts& now, std::int64_t expired);

  TimeMs at_ms_ = 0;
  std::uint64_t epoch_ = 0;
  std::optional<Oldest> oldest_;
  std::int64_t expired_ = 0;
  TimeMs unchanged_since_ms_ = 0;
  // Last time before the latest topic reload at which messages were confirmed not to be expiring.
  TimeMs nothing_expired_before_reload_ms_ = 0;
  std::optional<Counts> counts_;
  std::optional<Loss> loss_;
};

}  // namespace tidemark::history
