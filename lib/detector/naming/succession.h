#pragma once
// Decides from creation and last-use times alone whether subscriptions replaced one another, as those of a client that
// takes a new name at each start do. All functions are pure.

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace tidemark::detector {

// A leak has at least this many subscriptions without a consumer.
inline constexpr std::size_t kMinLeftovers = 5;
// A restarted client creates its next subscription at most this long before or after its last use of the previous one.
inline constexpr Duration kMaxHandoverTime = std::chrono::minutes{10};

// A durable subscription, as compared with the others of its topic. The views must outlive it.
struct ComparedSubscription {
  std::string_view name;
  std::string_view
      group_by_name;  // such as "web-*"; empty unless other names differ only in unmistakably generated parts
  TimeMs created_ms = 0;
  TimeMs used_until_ms = 0;  // the current time while it has a consumer
  bool is_leftover = false;  // it has no consumer

  // The results of learn_groups().
  std::string learned_group = {};  // empty if the comparison gives it no group
  bool is_lookalike = false;       // it is named like the members of a group, but was used differently
};
using ComparedSubscriptions = std::vector<ComparedSubscription*>;

// The creation times of a set of subscriptions.
using CreationTimes = std::multiset<TimeMs>;
CreationTimes creation_times_of(const ComparedSubscriptions& subscriptions);

// True if `subscription` is a leftover, and another one in `creations` was created at about its last use.
bool has_successor(const ComparedSubscription& subscription, const CreationTimes& creations);

// Similarly named subscriptions, divided by their use.
struct Leak {
  ComparedSubscriptions members;     // replaced one another
  ComparedSubscriptions lookalikes;  // stayed in use meanwhile, or for much longer
  Duration max_lifetime{0};          // only a member that another one has replaced was in use for longer
};

// Moves each member for which `stands_out` is true to the lookalikes, unless the client's next start replaced it.
void set_apart_unless_replaced(Leak& leak, const std::function<bool(const ComparedSubscription&)>& stands_out,
                               TimeMs now);

// Returns the leak among `subscriptions`, if there is one. Its members include kMinLeftovers leftovers, and are three
// times as many as were ever in use at once. Takes O(n log n) time.
std::optional<Leak> find_leak(const ComparedSubscriptions& subscriptions, TimeMs now);

// Like find_leak(), for a client that is already known to leak, and of which a cleanup may have left few subscriptions.
// `max_lifetime` is that of the known leak.
Leak find_rest_of_leak(const ComparedSubscriptions& subscriptions, Duration max_lifetime, TimeMs now);

}  // namespace tidemark::detector
