#pragma once
// What the last evaluation concluded about a cursor. It is reported again while the cursor cannot be read.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "history/series/sample_window.h"
#include "history/topic/last_finding.h"
#include "model/keeps.h"
#include "model/ledgers.h"
#include "model/protection.h"
#include "model/states.h"

namespace tidemark::history {

// Bytes that deleting an abandoned, unused or suspect subscription is expected to free, as of its last evaluation.
struct ReclaimableBytes {
  std::optional<std::int64_t> reclaimable_bytes;  // bytes freed by deleting only this subscription
  // Bytes freed on the topic by removing all reclaimable subscriptions.
  std::optional<std::int64_t> topic_reclaimable_bytes;

  bool operator==(const ReclaimableBytes&) const = default;
};

// Cached subscription properties. They are only available from per-topic stats, which are not fetched in every poll.
struct SubscriptionAnnotations {
  std::string keep_reason;          // from the `tidemark.keep` property; empty if not set
  std::string owner;                // from the subscription's or namespace's `owner` property; empty if not set
  bool is_owner_inherited = false;  // `owner` is the namespace's
  // The namespace's keep for the subscription. It applies after a restart, until the policies have been read.
  std::optional<model::KeepTerms> namespace_keep = {};

  bool operator==(const SubscriptionAnnotations&) const = default;
};

// The cursor's state and findings as of the last poll that could evaluate it.
struct LastVerdict {
  model::State state = model::State::kUnknown;  // the last known state; kUnknown if there has been none
  OptionalTime state_since_ms;
  // Since when the cursor has not advanced, as last reported while it was stuck. Empty once it moves. The broker's
  // timestamps that showed this are lost when the topic is reloaded.
  OptionalTime stuck_since_ms;
  OptionalTime leftover_since_ms;  // see model::CursorVerdict
  OptionalTime kept_ms;            // the last poll at which a keep or a silence applied while no consumer was connected
  // Set only for an abandoned, unused or suspect subscription: the owner for which its removal counts, or "".
  std::optional<std::string> leftover_owner;
  model::Severity severity = model::Severity::kInfo;
  model::Drain drain = model::Drain::kNone;
  bool consumer_gone = false;  // see model::CursorVerdict
  // The subscription stayed in use while others with similar names replaced one another. It never joins a learned
  // group.
  bool is_lookalike = false;
  // The next two members come from topic stats. They are saved so that they also apply right after Tidemark restarts,
  // before the stats have been read again.
  std::optional<SubscriptionAnnotations> annotations;
  model::Protection protection = model::Protection::kNone;
  std::vector<LastFinding> findings;  // the findings of cursor-level rules

  bool is_known() const { return state != model::State::kUnknown; }

  bool operator==(const LastVerdict&) const = default;
};

// The bytes that a cursor keeps from being deleted.
struct PinnedStorage {
  std::optional<std::int64_t> bytes;  // the last known value
  SampleWindow samples;               // the pinned bytes over the last detect.abandoned_after
  std::optional<ReclaimableBytes> reclaimable;
  model::OffloadedBytes offloaded;  // the parts of `bytes` and `reclaimable` that are in tiered storage
  // The bytes that stay if this subscription is kept, and the topic's other abandoned, unused or suspect ones are
  // removed; see model::FreedByRemoval::dependent_bytes(). 0 for a cursor in another state.
  std::int64_t dependent_bytes = 0;

  bool operator==(const PinnedStorage&) const = default;
};

}  // namespace tidemark::history
