#include "advice/backlogs.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <span>

#include "advice/disk_space.h"
#include "detector/forecast/topic_projection.h"
#include "detector/storage/topic_storage.h"
#include "detector/thresholds.h"

namespace tidemark::advice {
namespace {

using model::State;
using results::Subscription;

// Returns why a subscription's state is unknown: a broker could not be read, or else the topic is unloaded.
BacklogCause cause_if_unknown(const results::Evaluation& evaluation, const Subscription& one) {
  for (const auto name : evaluation.partitions_of(one.topic)) {
    const auto partition = evaluation.find_topic(name);
    const auto* cursor = partition->find(one.cursor);
    if (cursor != nullptr && cursor->state == State::kUnknown && cursor->symptom != model::Symptom::kTopicUnloaded)
      return BacklogCause::kUnread;
  }
  return BacklogCause::kUnloaded;
}

BacklogCause cause_without_consumer(const results::Evaluation& evaluation, const Subscription& one) {
  if (is_plannable(one)) return BacklogCause::kLeak;
  if (one.connection == model::Connection::kConnected) return BacklogCause::kPartlyConsumed;
  if (one.partitions.states.contains(State::kUnknown)) return cause_if_unknown(evaluation, one);
  if (is_in_allowed_pause(one)) return BacklogCause::kKept;
  if (detector::is_within_schedule(*evaluation.find_topic(one.topic), one, evaluation.at_ms))
    return BacklogCause::kScheduledJob;
  const Duration unused{evaluation.at_ms - one.inactivity.used_ms.value_or(0)};
  return unused < detector::kMaxReconnectTime ? BacklogCause::kJustUsed : BacklogCause::kIdle;
}

BacklogCause diagnose_backlog(const results::Evaluation& evaluation, const Subscription& one, bool fills_quota) {
  if (is_silenced_or_protected(one)) return BacklogCause::kKept;
  if (one.state != State::kUnknown) {
    if (one.kind == model::CursorKind::kReplicator) return BacklogCause::kReplication;
    if (one.kind == model::CursorKind::kCompaction) return BacklogCause::kTopicCompaction;
    if (one.kind == model::CursorKind::kDedup) return BacklogCause::kDeduplication;
  }
  switch (one.state) {
    case State::kUnknown:
      return cause_if_unknown(evaluation, one);
    case State::kAbandoned:
    case State::kSuspect:
    case State::kIdle:
    case State::kUnused:
      return cause_without_consumer(evaluation, one);
    case State::kAckHole:
    case State::kUnackedBlocked:
      return BacklogCause::kUnacknowledged;
    case State::kStalled:
      return BacklogCause::kStalled;
    case State::kDelayed:
      return BacklogCause::kDelayed;
    case State::kRewound:
    case State::kLagging:
    case State::kOk:
      break;
  }
  if (one.connection == model::Connection::kIdle) return BacklogCause::kJustUsed;
  // A consumer that does not acknowledge can fill a quota long before detect.stuck_after marks the cursor as stuck.
  return fills_quota && one.holder ? BacklogCause::kUnacknowledged : BacklogCause::kLagging;
}

// Returns the bytes that the cursor pins on the bookies (one copy). Falls back to an upper bound, which is all that is
// known for an unloaded topic after a broker crash.
std::int64_t pinned_bookie_bytes(const model::CursorVerdict& cursor) {
  const auto known = known_pinned_bytes(cursor);
  return (known > 0 ? known : cursor.max_pinned_bytes.value_or(0)) - offloaded_or_zero(cursor).pinned;
}

// The findings about reached backlog quotas, keyed by the topic and name of the cursor whose backlog fills the quota.
using Quotas = std::map<std::pair<std::string_view, std::string_view>, const model::Finding*>;

Quotas reached_quotas(const results::Evaluation& evaluation) {
  Quotas quotas;
  for (const auto& finding : evaluation.findings | std::views::filter(is_reached_quota)) {
    if (!finding.cursor) continue;
    auto& quota = quotas[{model::without_partition(finding.topic.value()), *finding.cursor}];
    if (quota == nullptr || blocks_producers(finding)) quota = &finding;
  }
  return quotas;
}

class BacklogFinder {
 public:
  explicit BacklogFinder(const results::Evaluation& evaluation) : evaluation_(evaluation) {}

  Backlogs find() && {
    evaluation_.subscriptions_by_topic({.notable = true}, [&](auto subscriptions) { add_topic(subscriptions); });
    // Also add two kinds of cursors that have no finding: those in state `unknown` that may pin data, and those
    // that fill a quota.
    const auto unknown = model::StateSet::where([](State state) { return state == State::kUnknown; });
    evaluation_.for_each_subscription({.states = unknown}, [&](const Subscription& one) {
      if (!is_notable(one) && one.max_pinned_bytes > 0 && !must_not_expire(one)) add_topic({&one, 1});
    });
    for (const auto& [topic, name] : std::views::keys(quotas_)) {
      const auto holder = evaluation_.find_subscription(topic, name);
      if (holder && !is_notable(*holder)) add_topic({&*holder, 1});
    }
    for (const auto& source : evaluation_.growth.sources) add_growth(source);
    return std::move(backlogs_);
  }

 private:
  using IndexByName = std::map<std::string_view, std::size_t>;

  void add_topic(std::span<const Subscription> subscriptions) {
    IndexByName indices;
    for (const auto& one : subscriptions) indices[one.cursor] = add_member(one);
    for (const auto name : evaluation_.partitions_of(subscriptions.front().topic))
      add_sizes(name, *evaluation_.find_topic(name), indices);
  }

  // Adds the subscription to the Backlog for its name pattern and cause. Returns that Backlog's index.
  std::size_t add_member(const Subscription& one) {
    const std::pair member(results::topic_of(one), one.cursor);
    const auto* quota = quotas_.contains(member) ? quotas_.at(member) : nullptr;
    const auto cause = diagnose_backlog(evaluation_, one, quota != nullptr);
    auto& by_cause = index_[{model::namespace_of(one.topic), std::string(name_pattern_or_name(one))}];
    const auto [entry, is_new] = by_cause.try_emplace(cause, backlogs_.list.size());
    if (is_new) backlogs_.list.emplace_back().largest = one;
    auto& backlog = backlogs_.list[entry->second];
    backlog.cause = cause;
    backlog.members.insert(member);
    if (member.first != results::topic_of(backlog.largest)) backlog.has_several_topics = true;
    if (member.second != backlog.largest.cursor) backlog.has_several_names = true;
    if (pinned_bookie_bytes(one) > pinned_bookie_bytes(backlog.largest)) backlog.largest = one;
    backlog.severity = std::max(backlog.severity, one.severity);
    if (quota != nullptr && (backlog.quota == nullptr || blocks_producers(*quota))) backlog.quota = quota;
    return entry->second;
  }

  void add_sizes(std::string_view name, const results::Topic& partition, const IndexByName& indices) {
    const auto& totals = partition.totals.topics;
    std::map<std::size_t, std::int64_t> pinned;
    for (const auto& [cursor_name, index] : indices) {
      const auto* cursor = partition.find(cursor_name);
      if (cursor != nullptr && !cursor->on_shadow_topic)
        pinned[index] = std::max(pinned[index], disk_bytes(totals, pinned_bookie_bytes(*cursor)));
    }
    for (const auto& [index, bytes] : pinned) backlogs_.list[index].pinned_bytes += bytes;

    const auto* slowest = detector::slowest_cursor(partition.cursors);
    if (slowest == nullptr || !indices.contains(slowest->cursor) || !backlogs_.covered_partitions.insert(name).second)
      return;
    auto& owner = backlogs_.list[indices.at(slowest->cursor)];
    const auto held = disk_bytes(totals, backlog_bytes(totals.stored));
    if (slowest->kept_by_retention) {
      backlogs_.retained_bytes[name] = held;
      owner.retained_bytes += held;
    } else {
      owner.bytes_as_slowest_cursor += held;
    }
    pinned.erase(indices.at(slowest->cursor));
    for (const auto& [index, bytes] : pinned) owner.shared_bytes[index] += bytes;
  }

  // Adds the forecast growth of a subscription group, such as "web-*", to one of the group's Backlogs (it has one per
  // cause). Growth from idle subscriptions prefers an idle Backlog, and other growth prefers a non-idle one. Ties go to
  // the Backlog that pins the most bytes.
  void add_growth(const results::GrowthSource& source) {
    const auto by_cause = index_.find({source.ns, source.group});
    if (by_cause == index_.end() || !is_expected_growth(source)) return;
    const auto match_score = [&](std::size_t index) {
      const auto& backlog = backlogs_.list[index];
      const bool is_idle = backlog.largest.state == State::kIdle;
      return std::pair(is_idle == (source.cause == results::GrowthCause::kIdle), backlog.pinned_bytes);
    };
    backlogs_.list[std::ranges::max(std::views::values(by_cause->second), {}, match_score)].bytes_per_day +=
        source.bytes_per_day;
  }

  const results::Evaluation& evaluation_;
  const Quotas quotas_ = reached_quotas(evaluation_);
  std::map<results::GroupKey, std::map<BacklogCause, std::size_t>> index_;  // indices into `backlogs_.list`
  Backlogs backlogs_;
};

}  // namespace

std::string Backlog::display_label() const {
  const auto name = has_several_names ? name_pattern_or_name(largest) : largest.cursor;
  if (has_several_topics) return fmt::format("'{}' in {}", name, model::namespace_of(largest.topic));
  return fmt::format("'{}' on {}", name, model::short_topic_name(results::topic_of(largest)));
}

Backlogs find_backlogs(const results::Evaluation& evaluation) { return BacklogFinder(evaluation).find(); }

Backlog make_unsized_backlog(const results::Evaluation& evaluation, const results::Group& group) {
  const auto& worst = group.worst;
  Backlog backlog;
  backlog.cause = diagnose_backlog(evaluation, worst,
                                   reached_quotas(evaluation).contains({results::topic_of(worst), worst.cursor}));
  backlog.largest = worst;
  backlog.has_several_names = group.members.total() > 1;
  backlog.has_several_topics = group.topics > 1;
  return backlog;
}

std::int64_t backlog_bytes(const results::StoredBytes& stored) {
  using enum results::StorageCause;
  return stored.total() - stored.acknowledged() + stored[kPartialLedger] + stored[kUnknown];
}

}  // namespace tidemark::advice
