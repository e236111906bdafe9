#include "detector/naming/succession.h"

#include <algorithm>
#include <utility>

namespace tidemark::detector {
namespace {

// A leak has this many times as many members as were in use at once. Likewise, no member stayed in use while more than
// one in this many was created.
constexpr std::size_t kMinGenerations = 3;

std::vector<TimeMs> sorted_times(const ComparedSubscriptions& subscriptions, TimeMs ComparedSubscription::* time) {
  std::vector<TimeMs> times;
  times.reserve(subscriptions.size());
  for (const ComparedSubscription* subscription : subscriptions) times.push_back(subscription->*time);
  std::ranges::sort(times);
  return times;
}

bool has_enough_leftovers(const ComparedSubscriptions& subscriptions) {
  const std::ptrdiff_t leftovers = std::ranges::count_if(subscriptions, &ComparedSubscription::is_leftover);
  return std::cmp_greater_equal(leftovers, kMinLeftovers);
}

std::size_t most_in_use_at_once(const ComparedSubscriptions& subscriptions) {
  const std::vector<TimeMs> starts = sorted_times(subscriptions, &ComparedSubscription::created_ms);
  const std::vector<TimeMs> ends = sorted_times(subscriptions, &ComparedSubscription::used_until_ms);
  std::size_t most = 0;
  std::size_t ended = 0;
  for (std::size_t started = 1; started <= starts.size(); ++started) {
    while (ends[ended] < starts[started - 1]) ++ended;
    most = std::max(most, started - ended);
  }
  return most;
}

// Moves the members for which `is_lookalike` is true to the lookalikes. Returns whether there were any.
bool set_apart(Leak& leak, const auto& is_lookalike) {
  ComparedSubscriptions members;
  const std::size_t before = leak.lookalikes.size();
  for (ComparedSubscription* subscription : leak.members) {
    ComparedSubscriptions& side = is_lookalike(*subscription) ? leak.lookalikes : members;
    side.push_back(subscription);
  }
  leak.members = std::move(members);
  return leak.lookalikes.size() > before;
}

// Sets apart each member that stayed in use while more than `max_creations` others were created.
bool set_apart_survivors(Leak& leak, std::size_t max_creations) {
  const std::vector<TimeMs> creations = sorted_times(leak.members, &ComparedSubscription::created_ms);
  return set_apart(leak, [&](const ComparedSubscription& member) {
    const auto first = std::ranges::upper_bound(creations, member.created_ms);
    const auto last = std::ranges::upper_bound(creations, member.used_until_ms);
    return std::cmp_greater(last - first, max_creations);
  });
}

// Sets apart each leftover that was in use for longer than the leak has lasted, unless a member replaced it. A job that
// runs rarely may have had its last run before the leak began.
void set_apart_long_lived(Leak& leak, TimeMs now) {
  const std::vector<TimeMs> sorted = sorted_times(leak.members, &ComparedSubscription::created_ms);
  const CreationTimes creations(sorted.begin(), sorted.end());
  // The oldest creations may be those of lookalikes, so extrapolate from the newer half.
  const TimeMs leak_duration_ms = 2 * (sorted.back() - sorted[sorted.size() / 2]);
  set_apart(leak, [&](const ComparedSubscription& member) {
    const bool is_long_lived = member.used_until_ms - member.created_ms > leak_duration_ms;
    const bool may_still_be_replaced = Duration{now - member.used_until_ms} <= kMaxHandoverTime;
    return is_long_lived && !may_still_be_replaced && !has_successor(member, creations);
  });
}

}  // namespace

CreationTimes creation_times_of(const ComparedSubscriptions& subscriptions) {
  const std::vector<TimeMs> sorted = sorted_times(subscriptions, &ComparedSubscription::created_ms);
  return {sorted.begin(), sorted.end()};
}

bool has_successor(const ComparedSubscription& subscription, const CreationTimes& creations) {
  if (!subscription.is_leftover) return false;
  const TimeMs from_ms = std::max(subscription.used_until_ms - kMaxHandoverTime.count(), subscription.created_ms + 1);
  const auto next = creations.lower_bound(from_ms);
  return next != creations.end() && *next <= subscription.used_until_ms + kMaxHandoverTime.count();
}

std::optional<Leak> find_leak(const ComparedSubscriptions& subscriptions, TimeMs now) {
  // Many lookalikes raise the limit for a survivor, so it is applied again to the rest.
  constexpr int kMaxRounds = 8;
  if (!has_enough_leftovers(subscriptions)) return std::nullopt;
  Leak leak{.members = subscriptions, .lookalikes = {}};
  for (int round = 0; round < kMaxRounds; ++round) {
    if (!set_apart_survivors(leak, leak.members.size() / kMinGenerations)) break;
  }
  if (!has_enough_leftovers(leak.members)) return std::nullopt;
  set_apart_long_lived(leak, now);
  if (!has_enough_leftovers(leak.members)) return std::nullopt;
  if (leak.members.size() < kMinGenerations * most_in_use_at_once(leak.members)) return std::nullopt;
  return leak;
}

Leak find_rest_of_leak(const ComparedSubscriptions& subscriptions, TimeMs now) {
  if (std::optional<Leak> whole = find_leak(subscriptions, now)) return std::move(*whole);
  // The replicas of a client see one another's creation, which is a large share of a small set.
  Leak leak{.members = subscriptions, .lookalikes = {}};
  const std::size_t rollout = 2 * most_in_use_at_once(subscriptions);
  set_apart_survivors(leak, std::max(rollout, subscriptions.size() / kMinGenerations));
  return leak;
}

}  // namespace tidemark::detector
