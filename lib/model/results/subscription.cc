#include "model/results/subscription.h"

#include <algorithm>
#include <ranges>
#include <tuple>
#include <utility>

#include "base/ascii.h"
#include "model/consumer_identity.h"
#include "model/name_glob.h"
#include "model/results/totals.h"

namespace tidemark::results {
namespace {

// True if `text` contains `wanted`, ignoring case. An asterisk in `wanted` matches any text.
bool contains_ignoring_case(std::string_view text, std::string_view wanted) {
  for (const auto part : std::views::split(wanted, '*')) {
    const auto found = std::ranges::search(text, part, {}, lower, lower);
    if (found.size() != part.size()) return false;
    text = {found.end(), text.end()};
  }
  return true;
}

// True if `word` ends with "-partition-N", and the rest is the end of the name of the cursor's partitioned topic.
bool names_a_partition_of(std::string_view word, const model::CursorVerdict& verdict) {
  const std::string_view suffix = word.substr(model::without_partition(word).size());
  if (suffix.empty() || topic_of(verdict) == verdict.topic) return false;
  return contains_ignoring_case(std::string(topic_of(verdict)).append(suffix), word);
}

bool is_found_by(std::string_view search, const model::CursorVerdict& verdict) {
  return std::ranges::all_of(std::views::split(search, ' '), [&](const auto& part) {
    const std::string_view word(part.begin(), part.end());
    return contains_ignoring_case(verdict.cursor, word) || contains_ignoring_case(topic_of(verdict), word) ||
           (verdict.owner && contains_ignoring_case(*verdict.owner, word)) || names_a_partition_of(word, verdict);
  });
}

// An empty member of a Filter accepts any value.
bool is_unset_or_equal(std::string_view wanted, std::string_view value) { return wanted.empty() || value == wanted; }

// Ranks how well a partition can decide the subscription's group. On a partition that is quiet or was added later, any
// subscription seems to have been used briefly. So only a clearly longer use overrules a learned group.
std::int64_t rank_of_group(const model::CursorVerdict& partition) {
  constexpr Duration kClearlyLonger = std::chrono::hours{1};
  if (partition.group_basis == model::GroupBasis::kLookalike) return INT64_MAX;
  const OptionalTime used_ms = partition.inactivity.used_ms;
  const std::int64_t in_use_ms = used_ms ? elapsed_ms(partition.created_ms, *used_ms).value_or(0) : 0;
  const bool is_learned = partition.group_basis == model::GroupBasis::kComparison;
  return is_learned ? in_use_ms + kClearlyLonger.count() : in_use_ms;
}

void copy_group(const model::CursorVerdict& from, Subscription& to) {
  to.group = from.group;
  to.origin = from.origin;
  to.group_basis = from.group_basis;
}

void add_partition(Subscription& to, const model::CursorVerdict& other) {
  using Verdict = model::CursorVerdict;
  for (const auto member :
       {&Verdict::backlog_entries, &Verdict::pinned_entries, &Verdict::pinned_bytes, &Verdict::min_pinned_bytes,
        &Verdict::reclaimable_bytes, &Verdict::topic_reclaimable_bytes, &Verdict::growth_bytes_per_day}) {
    to.*member = plus(to.*member, other.*member);
  }
  if (other.held) {
    const model::HeldBytes own = to.held.value_or(model::HeldBytes{});
    to.held = model::HeldBytes{own.bytes + other.held->bytes, own.disk_bytes + other.held->disk_bytes,
                               own.disk_bytes_per_day + other.held->disk_bytes_per_day};
  }
  if (!names_cursor(to.cause) && names_cursor(other.cause)) to.cause = other.cause;
  if (other.consumers) to.consumers = to.consumers.value_or(0) + *other.consumers;
  if (other.load) {
    model::SubscriptionLoad sum = to.load.value_or(model::SubscriptionLoad{});
    sum += *other.load;
    to.load = sum;
  }
  if (other.offloaded) {
    const auto own = offloaded_or_zero(to);
    to.offloaded =
        model::OffloadedBytes{own.pinned + other.offloaded->pinned, own.reclaimable + other.offloaded->reclaimable,
                              own.topic_reclaimable + other.offloaded->topic_reclaimable};
  }
  to.connection = std::max(to.connection, other.connection);
  to.longest_pause_ms = std::max(to.longest_pause_ms, other.longest_pause_ms);
  to.backlog_age_ms = std::max(to.backlog_age_ms, other.backlog_age_ms);
  to.measured_ms = earlier_of(to.measured_ms, other.measured_ms);
  if (!to.tie && other.reclaimable_bytes > 0) to.tie = other.tie;
  const auto seen_ms = [](const Verdict& one) {
    return one.last_consumer ? OptionalTime(one.last_consumer->seen_ms) : std::nullopt;
  };
  const bool has_newer_consumer = is_newer(seen_ms(other), seen_ms(to));
  // Prefer the owner from the partition with the most recently seen consumer. The owner may be derived from that
  // consumer's metadata, so `owner` and `last_consumer` must match.
  if (other.owner && (!to.owner || has_newer_consumer)) to.owner = other.owner;
  if (has_newer_consumer) to.last_consumer = other.last_consumer;
  if (!to.silence) to.silence = other.silence;
  if (!to.expired_silence) to.expired_silence = other.expired_silence;
  if (to.silence) to.expired_silence = std::nullopt;
  if (to.protection == model::Protection::kNone) to.protection = other.protection;
  to.consumer_gone = to.consumer_gone && other.consumer_gone;
  to.reconnect_wait_end_ms = later_of(to.reconnect_wait_end_ms, other.reconnect_wait_end_ms);
  for (const auto time : {&Verdict::leftover_since_ms, &Verdict::notice_due_ms})
    to.*time = other.*time ? not_before(to.*time, other.*time) : std::nullopt;
  to.stale = to.stale || other.stale;
}

// Returns the cause of the worst partition, unless another partition contradicts it.
model::Cause cause_on_all_partitions(const Subscription& merged) {
  using model::Cause;
  if (!names_cursor(merged.cause) || category_of(merged.cause) == model::Category::kKept) return merged.cause;
  if (has_kept_backlog(merged)) return Cause::kKept;
  if (!is_consumerless(last_known_state(merged))) return merged.cause;
  if (merged.connection == model::Connection::kConnected) return Cause::kPartlyConsumed;
  if (merged.cause != Cause::kLeak && merged.cause != Cause::kReconnecting) return merged.cause;
  if (!is_reclaimable(merged)) return Cause::kIdle;
  return is_plannable(merged) ? Cause::kLeak : Cause::kReconnecting;
}

}  // namespace

model::SelectionSubject subject_of(const Subscription& subscription) {
  const std::string_view owner = subscription.owner ? std::string_view(*subscription.owner) : std::string_view();
  return {subscription.topic, subscription.cursor, subscription.group, owner};
}

std::string_view group_of(const Subscription& subscription) {
  const bool grouped =
      subscription.kind == model::CursorKind::kSubscription && is_consumerless(last_known_state(subscription));
  return grouped || is_unverified(subscription) ? subscription.group : std::string_view();
}

std::weak_ordering compare_urgency(const Subscription& a, const Subscription& b) {
  const auto needs_action = [](const Subscription& one) { return is_finding(last_known_state(one)) && !is_muted(one); };
  if (needs_action(a) != needs_action(b)) return needs_action(a) <=> needs_action(b);
  if (last_known_state(a) != last_known_state(b))
    return is_worse(last_known_state(a), last_known_state(b)) ? std::weak_ordering::greater : std::weak_ordering::less;
  return std::tuple(a.reclaimable_bytes, known_pinned_bytes(a)) <=>
         std::tuple(b.reclaimable_bytes, known_pinned_bytes(b));
}

void PartitionMerger::add(const model::CursorVerdict& partition) {
  const auto state = last_known_state(partition);
  const auto merged_state = last_known_state(merged);
  auto partitions = merged.partitions;
  const bool is_worst = state != merged_state
                            ? is_worse(state, merged_state)
                            : std::tuple(partition.severity, is_notable(partition), partition.pinned_bytes) >
                                  std::tuple(merged.severity, is_notable(merged), worst_pinned_bytes);
  if (partitions.count == 0) {
    merged = partition;
    worst_pinned_bytes = partition.pinned_bytes;
  } else if (is_worst) {
    const auto earlier = std::exchange(merged, partition);
    add_partition(merged, earlier);
    copy_group(earlier, merged);
    if (state != merged_state) partitions.count_in_worst_state = 0;
    worst_pinned_bytes = partition.pinned_bytes;
  } else {
    add_partition(merged, partition);
  }
  const std::int64_t rank = rank_of_group(partition);
  if (partitions.count > 0 && rank > group_rank) copy_group(partition, merged);
  group_rank = std::max(rank, group_rank.value_or(rank));
  ++partitions.count;
  partitions.count_in_worst_state += state == last_known_state(merged) ? 1 : 0;
  partitions.states.add(state);
  if (state != model::State::kOk && (!partition.pinned_bytes || !partition.backlog_entries)) partitions.unsized = true;
  merged.partitions = partitions;
  if (partitions.count > 1) merged.cause = cause_on_all_partitions(merged);
}

bool Filter::matches_topic(std::string_view topic_name) const {
  if (selection != nullptr && !selection->covers(model::without_partition(topic_name))) return false;
  if (tenant.empty() && ns.empty() && topic.empty()) return true;
  const model::TopicPlaces places(topic_name);
  return is_unset_or_equal(tenant, places.tenant) && (ns.empty() || std::ranges::count(places.namespaces, ns) > 0) &&
         (topic.empty() || std::ranges::count(places.topics, topic) > 0);
}

bool Filter::matches(const model::CursorVerdict& verdict) const {
  return (!notable || is_notable(verdict)) && (!has_named_cause || names_cursor(verdict.cause)) &&
         (!leftovers || may_be_leftover(verdict)) && (states.empty() || states.contains(last_known_state(verdict))) &&
         (partition_states.empty() || partition_states.intersects(verdict.partitions.states)) &&
         is_unset_or_equal(owner, verdict.owner.value_or("")) &&
         (!has_owner || *has_owner == verdict.owner.has_value()) &&
         (group.empty() || model::is_group_named(group, verdict.cursor, group_of(verdict))) &&
         is_unset_or_equal(name, verdict.cursor) && (search.empty() || is_found_by(search, verdict)) &&
         matches_topic(verdict.topic);
}

}  // namespace tidemark::results
