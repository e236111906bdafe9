#pragma once
// Builds a cleanup plan: the subscriptions to remove, their order, and the bytes that each removal frees. Sizes are
// logical bytes (one replica). The functions do no I/O and are thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::cleanup {

struct PlannedRemoval {
  std::string topic;
  std::string subscription;
  model::State state = model::State::kAbandoned;
  // The mark-delete position when the plan was made. The cleanup script skips the subscription if it has changed.
  model::Position mark_delete;
  std::optional<std::int64_t> pinned_bytes;
  // Bytes freed by removing this subscription after the earlier ones in the plan. Empty if unknown.
  std::optional<std::int64_t> frees_bytes;
  std::string reason;  // summary of the finding, not escaped
};

// A section of the cleanup plan. Its subscriptions have the same owner and the same name pattern.
struct PlanSection {
  std::string owner;  // empty if the owner is unknown
  std::string group;
  std::vector<PlannedRemoval> removals;
};

// An abandoned or unused subscription that the plan does not remove.
struct SkippedSubscription {
  std::string topic;
  std::string subscription;
  std::string reason;
};

// The data needed to recommend a subscription expiration time for a namespace.
struct PlanNamespace {
  std::string name;
  bool policies_known = false;
  std::optional<std::int64_t> expiration_minutes;  // namespace policy; empty if the broker default applies
  std::optional<std::int64_t> broker_expiration_minutes;
  std::optional<Duration> longest_pause;  // longest inactivity after which a consumer returned
  // True if an expiration policy could delete a subscription that keeps needed data, e.g. on a dead-letter topic.
  bool has_protected = false;
  std::vector<SkippedSubscription> kept;  // silenced subscriptions that an expiration policy would delete
};

struct Plan {
  TimeMs at_ms = 0;         // when the cluster was evaluated, on the local clock
  TimeMs broker_at_ms = 0;  // when the cluster was evaluated, on the brokers' clock
  std::string cluster;
  std::string pulsar_cluster;        // cluster name reported by the brokers; empty if unknown
  std::vector<std::string> brokers;  // "host:port" addresses to which the script may send a token
  std::vector<PlanSection> sections;
  std::vector<SkippedSubscription> skipped;
  std::vector<PlanNamespace> namespaces;
  // Findings of the stale_topic_metadata rule. The cleanup plan lists them but does not fix them.
  std::vector<std::string> stale;
  std::size_t removals = 0;
  // Total bytes that the plan frees. Removals of unknown size are not counted.
  std::int64_t frees_bytes = 0;
  bool all_sizes_known = true;
};

// Plans the removal of abandoned and unused subscriptions. Skips those that are silenced or keep needed data (see
// retention::Protections). Unless `use_curl` is set, skips names that pulsar-admin would misinterpret. If
// `require_metadata` is set, skips topics whose internal-info was not read, because they could be shadow topics.
Plan make_plan(const model::Snapshot& snapshot, const model::Evaluation& evaluation, bool use_curl,
               bool require_metadata = false);

// Renders the plan as a JSON object with the arrays `remove` and `skipped`.
std::string plan_json(const Plan& plan);

}  // namespace tidemark::cleanup
