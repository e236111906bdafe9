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
#include "detector/cursor/expiration.h"
#include "detector/cursor/job_schedule.h"
#include "detector/naming/connected_members.h"
#include "detector/naming/succession.h"
#include "detector/rules/rule.h"
#include "model/name_glob.h"
#include "model/policies.h"

namespace tidemark::detector::rules::subscription_count_growth {
namespace {

// A finding needs a chain of this many subscriptions that replaced one another, as in successive deployments.
constexpr std::size_t kMinGenerations = 3;
// This many leaked subscriptions, as after a crash loop, need no such chain and are reported however quickly they came.
constexpr std::int64_t kManySubscriptions = 50;
// At the memory limit, any topic can be untracked. Only one with this many subscriptions is a cause of that.
constexpr std::int64_t kMinUntrackedSubscriptions = 500;

// A subscription without a consumer.
struct LeftoverSubscription {
  TimeMs created_ms = 0;
  TimeMs used_ms = 0;       // the last known use
  Duration min_unused_for;  // by its inactivity or the age of its backlog
  std::string_view topic;
  std::string name;
  std::string owner;
  bool has_generated_topic = false;  // its group is a model::group_of_topics()
};
using LeftoverSubscriptions = std::vector<LeftoverSubscription>;
using LeftoversByNamePattern = std::map<std::string, LeftoverSubscriptions>;

bool is_expected_to_return(const results::Subscription& subscription, Duration unused_for) {
  if (!subscription.longest_pause_ms) return false;
  return job_status(unused_for, Duration{*subscription.longest_pause_ms}) != JobStatus::kGone;
}

std::map<std::string, LeftoversByNamePattern> leftovers_by_namespace(const ClusterContext& c) {
  std::map<std::string, LeftoversByNamePattern> namespaces;
  c.evaluation.for_each_subscription({.leftovers = true}, [&](const results::Subscription& one) {
    const bool is_leftover = one.connection != model::Connection::kConnected;
    const OptionalTime created_ms = approximate_creation_ms(one);
    if (!is_leftover || may_lack_consumer(one) || !created_ms) return;
    const auto used_ms = *later_of(one.inactivity.used_ms, created_ms);
    if (is_expected_to_return(one, Duration{c.snapshot.at_ms - used_ms})) return;
    const TimeMs inactive_ms = elapsed_ms(one.inactivity.since_ms, c.snapshot.at_ms).value_or(0);
    const Duration stopped_for{std::max(inactive_ms, one.backlog_age_ms.value_or(0))};
    // A backlog can be older than its subscription.
    const Duration min_unused_for = std::min(stopped_for, Duration{c.snapshot.at_ms - used_ms});
    namespaces[std::string(model::namespace_of(one.topic))][one.group].push_back(
        {*created_ms, used_ms, min_unused_for, results::topic_of(one), std::string(one.cursor), one.owner.value_or(""),
         !model::topics_of_group(one.group).empty()});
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
bool is_steady_leak(const LeftoverSubscriptions& members, const Thresholds& thresholds, TimeMs now) {
  const Duration window = thresholds.growth_window;
  const LeftoverSubscriptions generations = find_replacement_chain(members, window);
  if (members.size() < kMinLeftovers || generations.size() < kMinGenerations) return false;
  const Duration accumulated_for{generations.back().used_ms - generations.front().used_ms};
  const Duration newest{now - generations.back().used_ms};
  return accumulated_for >= window / 2 && newest <= thresholds.leak_ends_after();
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
  // Leaked topics all have one name too, but a consumer subscribes to all its topics at once.
  const auto [first, last] = std::ranges::minmax_element(members, {}, &LeftoverSubscription::created_ms);
  if (first->has_generated_topic) return Duration{last->created_ms - first->created_ms} <= kMaxHandoverTime;
  std::set<std::string_view> names;
  for (const LeftoverSubscription& member : members) names.insert(member.name);
  return names.size() == 1 && find_replacement_chain(members, window).size() == 1;
}

// True if many more subscriptions were recently left behind than the client uses side by side.
bool is_large_leak(const LeftoverSubscriptions& members, const Thresholds& thresholds, TimeMs now) {
  const Duration window = thresholds.growth_window;
  LeftoverSubscriptions recent;
  for (const LeftoverSubscription& member : members) {
    const Duration unused_for{now - member.used_ms};
    if (unused_for <= thresholds.leak_ends_after()) recent.push_back(member);
  }
  const std::int64_t leaked = std::ssize(recent) - count_used_side_by_side(recent, window);
  return leaked >= kManySubscriptions && !may_be_one_consumer(recent, window);
}

// True if subscription expiration probably keeps the count from growing further. An `oldest` age of half the expiration
// time is enough, because subscriptions expire in batches. A member that has long outlived that time disproves it.
bool is_limited_by_expiration(const model::Snapshot& snapshot, const LeftoverSubscriptions& members, Duration oldest) {
  return std::ranges::all_of(members, [&](const LeftoverSubscription& member) {
    const std::chrono::minutes expiration{
        model::effective_expiration_minutes(snapshot, member.topic).value.value_or(0)};
    const Duration max_age = 2 * expiration + kMaxReconnectTime;  // brokers check for expired ones every few minutes
    return expiration.count() > 0 && 2 * oldest >= expiration && member.min_unused_for <= max_age;
  });
}

// Returns the owner that the subscriptions share, or "" if no owner is known or the known owners differ.
std::string common_owner(const LeftoverSubscriptions& members) {
  std::set<std::string_view> owners;
  for (const auto& member : members) owners.insert(member.owner);
  owners.erase("");
  return owners.size() == 1 ? std::string(*owners.begin()) : "";
}

void name_group(const std::string& pattern, std::optional<std::int64_t> connected, model::Finding& finding) {
  finding.group = pattern;
  finding.subject += " [" + pattern + "]";
  finding.details.emplace_back("group", pattern);
  finding.details.emplace_back("connected", value_or_null(connected));
}

std::string describe_leftovers(const std::string& pattern, const std::string& example) {
  if (pattern.empty()) return "subscriptions with unrelated names";
  const std::string_view topics = model::topics_of_group(pattern);
  if (topics.empty()) return "subscriptions named " + pattern;
  return fmt::format("topics named {} with the subscription {}", topics, example);
}

// Adds a finding if a client has left the subscriptions in `members` behind. `pattern` is their common name pattern, or
// empty if their names are unrelated.
void check_accumulating_subscriptions(const ClusterContext& c, const std::string& ns, const std::string& pattern,
                                      const LeftoverSubscriptions& members, ConnectedMembers& connected,
                                      RuleOutput& out) {
  const auto window = c.thresholds.growth_window;
  const TimeMs now = c.snapshot.at_ms;
  if (!is_steady_leak(members, c.thresholds, now) && !is_large_leak(members, c.thresholds, now)) return;
  const auto generations = find_replacement_chain(members, window);
  const Duration oldest{now - generations.front().used_ms};
  if (is_limited_by_expiration(c.snapshot, members, oldest)) return;
  auto& finding = out.add_namespace(ns);
  finding.owner = common_owner(members);
  finding.since_ms = generations.front().used_ms;
  const LeftoverSubscription& newest = *std::ranges::max_element(members, {}, &LeftoverSubscription::created_ms);
  finding.summary = fmt::format("{} {} were left behind; the newest was created {} ago.", members.size(),
                                describe_leftovers(pattern, newest.name),
                                format_duration(Duration{*elapsed_ms(newest.created_ms, now)}));
  finding.details = {{"count", std::ssize(members)},
                     {"generations", std::ssize(generations)},
                     {"newest_created_ms", newest.created_ms}};
  if (!finding.owner.empty()) finding.details.emplace_back("owner", finding.owner);
  if (pattern.empty()) return;
  std::set<std::string_view> topics;
  for (const LeftoverSubscription& member : members) topics.insert(member.topic);
  const results::Subscription example = c.evaluation.find_subscription(newest.topic, newest.name).value();
  if (!model::topics_of_group(pattern).empty()) {
    // Its connected members are on other topics, which are not read here.
    name_group(pattern, std::nullopt, finding);
    finding.remedy = fmt::format("{} Then remove the leftovers.", prevention_advice_for(example));
    return;
  }
  const std::optional<std::int64_t> count = connected.count(pattern, topics);
  name_group(pattern, count, finding);
  if (!count || !model::has_generated_names(pattern)) return;
  const Naming naming = naming_of(example);
  finding.has_stopped = *count == 0;
  finding.summary += " " + connected_members_sentence(naming, *count);
}

// Returns the leftovers that may be one leak although their names are unrelated. Leaves out those last used very
// recently or very long ago, because every large namespace has many of them. Many recent ones on one topic do count.
LeftoverSubscriptions find_unrelated_leftovers(const ClusterContext& c, const LeftoversByNamePattern& patterns) {
  const Duration window = c.thresholds.growth_window;
  LeftoverSubscriptions unrelated;
  std::map<std::string_view, LeftoverSubscriptions> recent_by_topic;
  for (const auto& [pattern, members] : patterns) {
    const LeftoverSubscriptions generations = find_replacement_chain(members, window);
    const LeftoverSubscription& first = generations.front();
    const Duration unused_for{c.snapshot.at_ms - first.used_ms};
    if (generations.size() > 1 || unused_for > 8 * window) continue;
    if (unused_for >= window / 2) {
      unrelated.push_back(first);
    } else if (first.min_unused_for >= kMaxReconnectTime) {
      recent_by_topic[first.topic].push_back(first);
    }
  }
  for (const auto& [topic, recent] : recent_by_topic) {
    const bool is_leak = is_large_leak(recent, c.thresholds, c.snapshot.at_ms);
    if (is_leak) unrelated.insert(unrelated.end(), recent.begin(), recent.end());
  }
  return unrelated;
}

// A cleanup ends a leak's warning, but not its cause. Reports the clients on cleaned topics that will leak again.
void check_cleaned_topics(const ClusterContext& c, ConnectedMembers& connected, RuleOutput& out) {
  using NamespaceAndGroup = std::pair<std::string, std::string>;
  std::set<std::string_view> cleaned;
  for (const model::RemovedCursor& removed : c.evaluation.removed)
    cleaned.insert(model::without_partition(removed.topic));
  std::map<NamespaceAndGroup, std::set<std::string_view>> topics_by_group;
  for (const std::string_view topic : cleaned) {
    for (const std::string& group : connected.leaking_groups_on(topic))
      topics_by_group[{std::string(model::namespace_of(topic)), group}].insert(topic);
  }
  for (const model::Finding& finding : out.findings) {
    if (finding.rule == out.rule.id) topics_by_group.erase({finding.ns.value(), finding.group});
  }
  for (const auto& [key, topics] : topics_by_group) {
    const auto& [ns, group] = key;
    const std::optional<std::int64_t> count = connected.count(group, topics);
    if (!count) continue;
    model::Finding& finding = out.add_namespace(ns);
    finding.severity = model::Severity::kInfo;
    finding.summary = leaking_client_sentence(group, *count);
    finding.remedy = "Give the client a fixed subscription name, or use a reader.";
    name_group(group, count, finding);
  }
}

void check(const ClusterContext& c, RuleOutput& out) {
  ConnectedMembers connected(c.evaluation);
  for (const auto& [ns, patterns] : leftovers_by_namespace(c)) {
    for (const auto& [pattern, members] : patterns)
      check_accumulating_subscriptions(c, ns, pattern, members, connected, out);
    check_accumulating_subscriptions(c, ns, "", find_unrelated_leftovers(c, patterns), connected, out);
  }
  check_cleaned_topics(c, connected, out);
}

// Reports a topic that exceeds one of Tidemark's limits, because the largest leaks do.
void check_untracked_topic(const TopicContext& c, RuleOutput& out) {
  const bool exceeds_memory = c.topic.untracked_subscriptions >= kMinUntrackedSubscriptions;
  if (!exceeds_memory && !c.topic.has_too_large_stats) return;
  model::Finding& finding = out.add_topic(c.topic);
  finding.level = model::Level::kTopic;
  finding.cause = model::FindingCause::kUntracked;
  finding.bytes = c.topic.backlog_bytes;
  finding.details.emplace_back("cause", name_of(finding.cause));
  finding.details.add_if_known("backlog_bytes", finding.bytes);
  if (c.topic.untracked_subscriptions > 0) finding.details.emplace_back("count", c.topic.untracked_subscriptions);
  if (c.topic.has_too_large_stats) {
    finding.details.emplace_back("setting", std::string_view("poll.max_response_bytes"));
    finding.summary =
        "The topic's stats are too large to read, probably because of leaked subscriptions. To list them, raise "
        "poll.max_response_bytes to eight times the size of those stats.";
    return;
  }
  finding.details.emplace_back("setting", std::string_view("memory.max_bytes"));
  finding.summary = fmt::format(
      "The topic has {} subscriptions, too many to track. Raise memory.max_bytes to monitor them, or to plan their "
      "removal.",
      c.topic.untracked_subscriptions);
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kSubscriptionCountGrowth,
    .level = model::Level::kNamespace,
    .severity = model::Severity::kWarning,
    .checks_scalable_topics = true,
    .description =
        "A client keeps creating new subscriptions and leaves the old ones behind, or a topic has too many "
        "subscriptions to track. For a day after a cleanup, the finding stays as `info` if the client is still "
        "connected under generated subscription names, because it will leak again.",
    .needs = "One poll.",
    .remedy = "Make sure that the client uses a fixed subscription name or a reader. Then remove the leftovers.",
    .check_topic = check_untracked_topic,
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::subscription_count_growth
