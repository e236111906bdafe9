#include "detector/topic_groups.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "detector/naming/learned_groups.h"

namespace tidemark::detector {
namespace {

// While the broker cannot be read, the last consumer count applies.
bool has_consumer(const CursorContext& c) {
  if (c.consumers_fresh) return !c.is_known_to_have_no_consumer();
  return c.history.consumers.connected_ms && c.history.consumers.is_connected();
}

bool is_leftover(const CursorContext& c) { return c.is_subscription() && !has_consumer(c); }

OptionalTime creation_time(const CursorContext& c) {
  const OptionalTime stored_ms = c.cursor.created_ms.or_else(c.history.lifetime.metadata_created_ms);
  // A daemon reads the metadata of a new subscription up to an hour late.
  return stored_ms.or_else(c.first_seen_ms());
}

// Returns the time up to which the subscription is proven to have been in use, if that is after its creation.
OptionalTime proven_use(const CursorContext& c) {
  if (has_consumer(c) && c.consumers_fresh) return c.now;
  // Prefer what consumers did, because an administrator who clears the backlogs uses all leftovers at once.
  const bool may_be_expiry = history::last_advance_may_be_expiry(c.cursor);
  const OptionalTime acknowledged_ms = may_be_expiry ? std::nullopt : c.cursor.mark_delete_advanced_ms;
  const OptionalTime traffic_ms = later_of(c.cursor.flow_ms, acknowledged_ms);
  const OptionalTime consumer_ms = later_of(traffic_ms, c.history.consumers.connected_ms);
  const OptionalTime used_ms = consumer_ms.or_else(c.inactivity.used_ms);
  return is_after(used_ms, creation_time(c)) ? used_ms : std::nullopt;
}

// Without a proof, the subscription counts as used until its backlog began. Otherwise, any that lost their timestamps,
// or were created together and never used, would seem to have replaced one another.
TimeMs used_until(const CursorContext& c, TimeMs created_ms) {
  const OptionalTime stopped_ms = earlier_of(c.inactivity.since_ms, c.backlog_since_ms());
  const TimeMs possible_ms = std::max(stopped_ms.value_or(c.now), created_ms + kMaxHandoverTime.count());
  const TimeMs until_ms = proven_use(c).value_or(std::min(possible_ms, c.now));
  return std::max(until_ms, created_ms);
}

// A periodic job returns to its subscription, so it does not choose a new name at each start.
bool may_have_random_name(const CursorContext& c) {
  const bool is_job = c.expected_pause && c.history.pauses.has_consumer_returned();
  return c.is_subscription() && !is_job && !c.history.verdict.is_lookalike;
}

// Returns the groups by name that have several members. A single member may have a further random part in its name.
std::set<std::string> shared_groups_by_name(std::span<const model::CursorVerdict> verdicts) {
  std::set<std::string_view> seen;
  std::set<std::string> shared;
  for (const model::CursorVerdict& verdict : verdicts) {
    if (!seen.insert(verdict.group).second) shared.insert(verdict.group);
  }
  return shared;
}

bool may_have_unrecognized_leak(std::span<const CursorContext> cursors,
                                std::span<const model::CursorVerdict> verdicts) {
  if (std::cmp_less(std::ranges::count_if(cursors, is_leftover), kMinLeftovers)) return false;
  const std::set<std::string> shared = shared_groups_by_name(verdicts);
  for (std::size_t i = 0; i < cursors.size(); ++i) {
    if (is_leftover(cursors[i]) && !shared.contains(verdicts[i].group)) return true;
  }
  return false;
}

}  // namespace

GroupMemory assign_learned_groups(std::span<const CursorContext> cursors, const OriginPatterns& origins,
                                  const std::vector<history::LearnedGroup>& known,
                                  std::span<model::CursorVerdict> verdicts) {
  GroupMemory memory{.groups = known, .new_lookalikes = {}};
  if (cursors.empty() || (known.empty() && !may_have_unrecognized_leak(cursors, verdicts))) return memory;

  std::vector<ComparedSubscription> compared;
  std::vector<std::size_t> indices;
  for (std::size_t i = 0; i < cursors.size(); ++i) {
    const CursorContext& c = cursors[i];
    model::CursorVerdict& verdict = verdicts[i];
    if (c.history.verdict.is_lookalike) verdict.group_basis = model::GroupBasis::kLookalike;
    const OptionalTime created_ms = creation_time(c);
    if (!created_ms || !may_have_random_name(c) || origins.configures_group_of(verdict.cursor)) continue;
    compared.push_back({.name = verdict.cursor,
                        .group_by_name = verdict.group,
                        .created_ms = *created_ms,
                        .used_until_ms = used_until(c, *created_ms),
                        .is_leftover = is_leftover(c)});
    indices.push_back(i);
  }
  const std::set<std::string> shared = shared_groups_by_name(verdicts);
  for (ComparedSubscription& subscription : compared) {
    if (!shared.contains(std::string(subscription.group_by_name))) subscription.group_by_name = {};
  }
  const CursorContext& any = cursors.front();
  learn_groups(compared, memory.groups, any.now, any.thresholds.leak_ends_after());

  for (std::size_t i = 0; i < compared.size(); ++i) {
    ComparedSubscription& subscription = compared[i];
    model::CursorVerdict& verdict = verdicts[indices[i]];
    if (subscription.is_lookalike && proven_use(cursors[indices[i]])) {
      verdict.group_basis = model::GroupBasis::kLookalike;
      memory.new_lookalikes.push_back(indices[i]);
    }
    if (subscription.learned_group.empty() || subscription.learned_group == verdict.group) continue;
    verdict.group = std::move(subscription.learned_group);
    verdict.group_basis = model::GroupBasis::kComparison;
    verdict.origin = origins.configured_origin(verdict.cursor).value_or(model::Origin::kPerInstance);
  }
  return memory;
}

}  // namespace tidemark::detector
