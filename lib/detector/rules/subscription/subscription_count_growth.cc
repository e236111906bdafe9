// Finds clients that keep leaving subscriptions behind. Such a subscription is last used at about the time when the
// client creates the next one, whereas the subscriptions of periodic jobs stay in use side by side. The rule needs only
// each subscription's creation and last-use times, so it keeps no state and works in a first scan.
#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/units.h"
#include "detector/cursor/job_schedule.h"
#include "detector/rules/policy/expiration.h"
#include "detector/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detector::rules::subscription_count_growth {
namespace {

// A finding needs at least this many subscriptions without a consumer.
constexpr std::size_t kMinSubscriptions = 5;
// A finding needs a chain of this many subscriptions that replaced one another, as in successive deployments.
constexpr std::size_t kMinGenerations = 3;
// This many leaked subscriptions, as after a crash loop, need no such chain and are reported however quickly they came.
constexpr std::int64_t kManySubscriptions = 50;
// A finding ends when no subscription was left behind for this many times detect.growth_window.
constexpr int kWindowsUntilResolved = 3;

// A subscription without a consumer.
struct LeftoverSubscription {
  TimeMs created_ms = 0;
  TimeMs used_ms = 0;  // the last known use
  std::string name;
  std::string owner;
};
using LeftoverSubscriptions = std::vector<LeftoverSubscription>;
using LeftoversByNamePattern = std::map<std::string, LeftoverSubscriptions>;

bool is_expected_to_return(const results::Subscription& subscription, Duration unused_for) {
  if (!subscription.longest_pause_ms) return false;
  return job_status(unused_for, Duration{*subscription.longest_pause_ms}) != JobStatus::kGone;
}

std::map<std::string, LeftoversByNamePattern> leftovers_by_namespace(const ClusterContext& c) {
  std::map<std::string, LeftoversByNamePattern> namespaces;
  const results::Filter filter{.states = model::StateSet::where(model::is_consumerless)};
  c.evaluation.for_each_subscription(filter, [&](const results::Subscription& one) {
    if (results::group_of(one).empty() || one.connection == model::Connection::kConnected || is_muted(one) ||
        !one.created_ms)
      return;
    const auto used_ms = *later_of(one.inactivity.used_ms, *one.created_ms);
    if (is_expected_to_return(one, Duration{c.snapshot.at_ms - used_ms})) return;
    namespaces[std::string(model::namespace_of(one.topic))][one.group].push_back(
        {*one.created_ms, used_ms, std::string(one.cursor), one.owner.value_or("")});
  });
  return namespaces;
}

// The time that one rollout may take, during which old and new pods overlap. Six hours by default.
TimeMs max_rollout_ms(Duration window) { return window.count() / 28; }

// Returns a chain of subscriptions that replaced one another, oldest first. Each was created at about or after the last
// use of its predecessor.
LeftoverSubscriptions find_replacement_chain(LeftoverSubscriptions members, Duration window) {
  const TimeMs rollout_ms = max_rollout_ms(window);
  std::ranges::sort(members, {}, &LeftoverSubscription::used_ms);
  LeftoverSubscriptions generations;
  for (const auto& member : members) {
    if (generations.empty() || member.created_ms > std::max(generations.back().created_ms + rollout_ms,
                                                            generations.back().used_ms - rollout_ms))
      generations.push_back(member);
  }
  return generations;
}

// True if the subscriptions have kept replacing one another for half of detect.growth_window, and still do.
bool is_steady_leak(const LeftoverSubscriptions& members, Duration window, TimeMs now) {
  const LeftoverSubscriptions generations = find_replacement_chain(members, window);
  if (members.size() < kMinSubscriptions || generations.size() < kMinGenerations) return false;
  const Duration accumulated_for{generations.back().used_ms - generations.front().used_ms};
  const Duration newest{now - generations.back().used_ms};
  return accumulated_for >= window / 2 && newest <= kWindowsUntilResolved * window;
}

// Returns the largest number of subscriptions that were in use side by side for longer than a rollout takes, like the
// pods of one deployment or a set of periodic jobs.
std::int64_t count_used_side_by_side(const LeftoverSubscriptions& members, Duration window) {
  std::map<TimeMs, std::int64_t> changes_by_time;
  for (const LeftoverSubscription& member : members) {
    const TimeMs rolled_out_ms = member.created_ms + max_rollout_ms(window);
    if (member.used_ms <= rolled_out_ms) continue;
    ++changes_by_time[rolled_out_ms];
    --changes_by_time[member.used_ms];
  }
  std::int64_t in_use = 0;
  std::int64_t most_in_use = 0;
  for (const auto& [at_ms, change] : changes_by_time) {
    in_use += change;
    most_in_use = std::max(most_in_use, in_use);
  }
  return most_in_use;
}

// True if the subscriptions may belong to one consumer of many topics: they have one name, and none replaced another.
bool may_be_one_consumer(const LeftoverSubscriptions& members, Duration window) {
  std::set<std::string_view> names;
  for (const LeftoverSubscription& member : members) names.insert(member.name);
  return names.size() == 1 && find_replacement_chain(members, window).size() == 1;
}

// True if many more subscriptions were recently left behind than the client uses side by side.
bool is_large_leak(const LeftoverSubscriptions& members, Duration window, TimeMs now) {
  LeftoverSubscriptions recent;
  for (const LeftoverSubscription& member : members) {
    const Duration unused_for{now - member.used_ms};
    if (unused_for <= kWindowsUntilResolved * window) recent.push_back(member);
  }
  const std::int64_t leaked = std::ssize(recent) - count_used_side_by_side(recent, window);
  return leaked >= kManySubscriptions && !may_be_one_consumer(recent, window);
}

// True if subscription expiration probably keeps the count from growing further. An `oldest` age of half the expiration
// time is enough, because subscriptions expire in batches.
bool is_limited_by_expiration(const model::Snapshot& snapshot, const std::string& ns, Duration oldest) {
  const auto view = snapshot.namespaces.find(ns);
  if (view == snapshot.namespaces.end()) return false;
  const std::chrono::minutes expiration{model::effective_expiration_minutes(snapshot, view->second).value.value_or(0)};
  return expiration.count() > 0 && 2 * oldest >= expiration;
}

// Returns the owner that the subscriptions share, or "" if no owner is known or the known owners differ.
std::string common_owner(const LeftoverSubscriptions& members) {
  std::set<std::string_view> owners;
  for (const auto& member : members) owners.insert(member.owner);
  owners.erase("");
  return owners.size() == 1 ? std::string(*owners.begin()) : "";
}

// Adds a finding if the subscriptions in `members` keep accumulating. `pattern` is their common name pattern, or empty
// if their names are unrelated.
void check_accumulating_subscriptions(const ClusterContext& c, const std::string& ns, const std::string& pattern,
                                      const LeftoverSubscriptions& members, RuleOutput& out) {
  const auto window = c.thresholds.growth_window;
  const TimeMs now = c.snapshot.at_ms;
  if (!is_steady_leak(members, window, now) && !is_large_leak(members, window, now)) return;
  const auto generations = find_replacement_chain(members, window);
  const Duration oldest{now - generations.front().used_ms};
  if (is_limited_by_expiration(c.snapshot, ns, oldest)) return;
  auto& finding = out.add_namespace(ns);
  finding.group = pattern;
  finding.owner = common_owner(members);
  finding.since_ms = generations.front().used_ms;
  finding.summary =
      fmt::format("{} subscriptions {} have accumulated without a consumer over about {}.", members.size(),
                  pattern.empty() ? "with unrelated names" : "named " + pattern, format_duration(oldest));
  finding.details = {{"count", std::ssize(members)}, {"generations", std::ssize(generations)}};
  if (!finding.owner.empty()) finding.details.emplace_back("owner", finding.owner);
  if (pattern.empty()) return;
  finding.subject += " [" + pattern + "]";
  finding.details.emplace_back("group", pattern);
}

void check(const ClusterContext& c, RuleOutput& out) {
  const auto window = c.thresholds.growth_window;
  for (const auto& [ns, patterns] : leftovers_by_namespace(c)) {
    // Leaked subscriptions may have unrelated names, so also check them across name patterns. Leave out those last used
    // very recently or very long ago, because every large namespace has many of them.
    LeftoverSubscriptions unrelated;
    for (const auto& [pattern, members] : patterns) {
      check_accumulating_subscriptions(c, ns, pattern, members, out);
      const auto generations = find_replacement_chain(members, window);
      const Duration unused_for{c.snapshot.at_ms - generations.front().used_ms};
      if (generations.size() == 1 && unused_for >= window / 2 && unused_for <= 8 * window)
        unrelated.push_back(generations.front());
    }
    check_accumulating_subscriptions(c, ns, "", unrelated, out);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "subscription_count_growth",
    .level = model::Level::kNamespace,
    .severity = model::Severity::kWarning,
    .description = "New subscriptions keep replacing old ones, which remain without a consumer.",
    .needs = "One poll.",
    .remedy =
        "Find the client that creates a new subscription on each start, and give it a stable name or use a reader.",
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::subscription_count_growth
