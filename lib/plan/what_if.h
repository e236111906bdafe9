#pragma once
// Previews a subscription expiration policy. Sizes are logical bytes. The functions do no I/O and are thread-safe.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "detector/cursor/expiration.h"
#include "model/freed_storage.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::plan {

using detector::Expiry;

struct ExpiringSubscription {
  std::string topic;  // without "-partition-N"
  std::string subscription;
  std::string group;  // such as "web-*"; the subscription's name if it is in no group
  std::string owner;  // empty if unknown
  model::State state = model::State::kUnknown;
  Expiry expiry = Expiry::kConnected;  // the outcome on the partition that expires first
  // The earliest time at which a broker could delete the subscription from a partition. Never in the past.
  OptionalTime expires_ms;
  std::int64_t partitions = 0;
  std::int64_t affected_partitions = 0;
  std::optional<std::int64_t> longest_pause_seconds;  // the longest pause after which a consumer returned
  std::optional<std::int64_t> pinned_bytes;
  model::FreedStorage frees;               // bytes freed on the partitions where it expires at once; 0 if protected
  std::optional<std::string> keep_reason;  // the reason of the silence, if the subscription is silenced
  model::Protection protection = model::Protection::kNone;
  detector::KeptBecause kept = detector::KeptBecause::kNotKept;
  std::optional<Duration> topic_expire;  // the topic's own expiration time, which overrides the previewed one
};

// The subscriptions that a subscription expiration time of `expire` would affect.
struct ExpirationPreview {
  Duration expire{0};
  // Each list starts with the kept subscriptions, and is then sorted by date and by size.
  std::map<Expiry, std::vector<ExpiringSubscription>> subscriptions_by_expiry;
  std::size_t omitted = 0;  // entries left out of the lists
  std::int64_t subscriptions = 0;
  // The number of subscriptions at risk of expiring, including those omitted from the lists.
  std::int64_t expiring = 0;
  std::int64_t protected_or_silenced_count = 0;  // those that are protected or silenced, and that `expire` applies to
  std::int64_t overridden_count = 0;             // the same, for the others whose override allows a longer pause
  model::FreedStorage frees;
  std::vector<std::string> not_evaluated;  // one sentence for each reason why subscriptions may be missing
};

// Parses an expiration time such as "7d". Fails with kConfig if it is invalid or shorter than one minute.
Result<Duration> parse_expiration(std::string_view text);

// Predicts which subscriptions the brokers would delete if their namespaces had the expiration time `expire`. To bound
// memory, each list keeps only its first `max_entries` entries; the totals still count all subscriptions.
ExpirationPreview what_if(const model::Snapshot& snapshot, const results::Evaluation& evaluation, Duration expire,
                          std::size_t max_entries = SIZE_MAX);

std::string what_if_json(const ExpirationPreview& result);

}  // namespace tidemark::plan
