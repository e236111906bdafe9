#include "cleanup/apply/recheck.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "history/cursor/eviction.h"
#include "history/cursor/source.h"
#include "model/policies.h"
#include "plan/risks.h"
#include "plan/safeguards.h"
#include "pulsar/retention/pins.h"
#include "pulsar/retention/protection.h"
#include "pulsar/retention/removal.h"

namespace tidemark::cleanup {
namespace {

// Allows for differences between the brokers' clocks when a timestamp is compared with `inactive_since`.
constexpr TimeMs kClockToleranceMs = 60000;

// True if the cursor's mark-delete position has changed since the plan was written.
bool has_moved(const plan::PlannedCursor& planned, const LiveTopic::Partition& partition,
               const model::CursorView& cursor) {
  const auto now = *cursor.mark_delete;
  if (now == planned.mark_delete) return false;
  // A dry run may see only the position in the metadata store, which can be older than the position in the plan.
  if (cursor.position_is_lower_bound && now < planned.mark_delete) return false;
  // A topic load or ledger rollover can move a cursor without any consumer, from the end of one ledger to the start of
  // the next. normalise() treats those two positions as equal, but needs the old ledger to do so. If that ledger has
  // been deleted, assume that a consumer moved the cursor, unless the position stored before the load matches the plan.
  const auto& ledgers = partition.view->ledgers;
  const bool stored_unchanged = std::ranges::any_of(partition.stored.cursors, [&](const auto& stored) {
    return stored.name == cursor.name && stored.cursor_ledger == -1 && stored.mark_delete == planned.mark_delete;
  });
  if (ledgers.find(planned.mark_delete.ledger_id) == nullptr && !stored_unchanged) return true;
  return ledgers.normalise(now) != ledgers.normalise(planned.mark_delete);
}

// True if message expiry (TTL) alone explains why the cursor has moved since the plan. The caller has ruled out a
// consumer, so the other possible cause is a cursor reset. Either of these signs indicates a reset:
// - The broker's last mark-delete advance time is older than the plan's position. A reset does not update that time.
// - The cursor has passed messages that were too young to expire.
bool has_moved_only_by_ttl(const plan::PlannedCursor& planned, const model::TopicView& topic,
                           const model::CursorView& cursor) {
  constexpr Duration kMaxExpiryDelay = std::chrono::minutes{10};  // twice the broker's default expiry check interval
  const auto position = *cursor.mark_delete;
  const OptionalTime advanced_ms = cursor.mark_delete_advanced_ms;
  if (!planned.moved_by_ttl || position <= planned.mark_delete) return false;
  if (!history::last_advance_may_be_expiry(cursor) || is_before(advanced_ms, planned.position_ms)) return false;
  auto written_ms = history::earliest_write_time(topic.ledgers, position);
  const auto& ledgers = topic.ledgers.list();
  if (position.entry_id >= 0 && !ledgers.empty() && position.ledger_id == ledgers.back().id)
    written_ms = written_ms.or_else(topic.last_ledger_created_ms);
  // The plan does not record the TTL, so the backlog's age serves as an estimate. If the cursor has skipped a message
  // younger than half that estimate, assume a cursor reset rather than expiry.
  const std::chrono::seconds age{std::min<std::int64_t>(planned.backlog_age_seconds.value_or(0), INT32_MAX)};
  return !is_after(written_ms + std::max(Duration{0}, (age - kMaxExpiryDelay) / 2), advanced_ms);
}

// True if the backlog in the plan has grown enough to be evicted, and the cursor has then passed as much as an eviction
// would. A reset within a backlog that is merely near the quota fails one of these.
bool has_lost_backlog_above_quota(const plan::PlannedCursor& planned, const history::Observation& seen) {
  constexpr double kMinQuotaShareBeforeEviction = 0.98;  // below 100%, because a part of a ledger has an estimated size
  constexpr double kMaxQuotaShareAfterEviction = 0.95;   // above the broker's 90%, because entry sizes vary
  if (!planned.last_confirmed || !planned.backlog_bytes) return false;
  const auto bytes_after = [&](model::Position position) {
    return static_cast<double>(retention::pinned_at_least(seen.topic.ledgers, position).bytes.value_or(0));
  };
  const auto quota_bytes = static_cast<double>(seen.drains.quota.bytes.value());
  const double written_since_plan = bytes_after(*planned.last_confirmed);
  const double backlog_if_unmoved = static_cast<double>(*planned.backlog_bytes) + written_since_plan;
  const double left_of_planned_backlog = bytes_after(*seen.cursor.mark_delete) - written_since_plan;
  if (backlog_if_unmoved < kMinQuotaShareBeforeEviction * quota_bytes) return false;
  return left_of_planned_backlog <= kMaxQuotaShareAfterEviction * quota_bytes;
}

// True if the backlog quota alone explains why the cursor has moved since the plan. The caller has ruled out a
// consumer.
bool has_moved_only_by_eviction(const plan::PlannedCursor& planned, const model::Snapshot& snapshot,
                                const model::TopicView& topic, const model::CursorView& cursor) {
  if (*cursor.mark_delete <= planned.mark_delete) return false;
  const history::Observation seen{topic, cursor, snapshot.at_ms, history::resolve_drain_policies(snapshot, topic)};
  if (history::age_quota_explains_position(seen, planned.position_ms)) return true;
  return history::size_quota_explains_position(seen) && has_lost_backlog_above_quota(planned, seen);
}

// Compares a scalable topic's subscription with the plan.
GuardResult check_segments_unchanged(Duration plan_age, const plan::PlannedCursor& planned,
                                     const LiveTopic::Partition& partition,
                                     std::vector<model::SegmentCursor> segments) {
  if (std::ranges::count(partition.segments, planned.topic_created_ms, &pulsar::Segment::created_ms) == 0)
    return GuardResult::unsafe("the topic's segments have been replaced; write a new plan");
  bool unverified = false;
  for (auto& own : segments) {
    const auto before = std::ranges::find(planned.segments, own.segment, &model::SegmentCursor::segment);
    if (before == planned.segments.end()) continue;
    // A consumer that connected after the plan was written can be detected in two ways. The broker may report the time
    // of the last consumer request (`flow_ms`), which the caller has checked. Or `had_consumer` was false in the plan,
    // so a new consumer would have set it.
    const bool verified = own.flow_ms || !before->had_consumer;
    unverified = unverified || (!verified && own.backlog_entries != before->backlog_entries);
    own.has_expired = verified && planned.moved_by_ttl;  // segment stats do not report expiry
  }
  if (progress_between(planned.segments, segments) == model::SegmentProgress::kClient)
    return GuardResult::unsafe("a consumer has connected, or the backlog has shrunk; write a new plan");
  if (unverified && plan_age > std::chrono::hours{1})
    return GuardResult::unknown(
        "the backlog has changed, and the broker's metrics do not show when a consumer was last connected; write a "
        "new plan and apply it within an hour");
  return GuardResult::safe();
}

GuardResult check_unchanged_since_plan(TimeMs inactive_ms, Duration plan_age, const plan::PlannedCursor& planned,
                                       const model::Snapshot& snapshot, const LiveTopic::Partition& partition,
                                       const model::CursorView& cursor) {
  if (cursor.kind != model::CursorKind::kSubscription)
    return GuardResult::unsafe(fmt::format("it is a {} cursor", model::name_of(cursor.kind)));
  if (cursor.consumers > 0)
    return GuardResult::unsafe(counted(*cursor.consumers, "consumer is", "consumers are") + " connected");
  if (is_after(cursor.flow_ms, inactive_ms))
    return GuardResult::unsafe("a consumer was connected at " + format_iso8601(*cursor.flow_ms));
  if (partition.view->scalable) return check_segments_unchanged(plan_age, planned, partition, cursor.segments);
  if (planned.topic_created_ms && planned.topic_created_ms != partition.stored.created_ms)
    return GuardResult::unsafe("the topic was deleted and created again");
  if (is_after(cursor.created_ms, inactive_ms))
    return GuardResult::unsafe("the subscription was deleted and created again");
  if (!cursor.mark_delete) return GuardResult::unknown_for_now("the current mark-delete position is unknown");
  if (!has_moved(planned, partition, cursor)) {
    const auto acked = history::individually_acked_entries(partition.view->ledgers, cursor);
    if (acked != planned.acked_entries && !cursor.position_is_lower_bound) {
      return GuardResult::unsafe(fmt::format("the acknowledged ranges changed from {} to {}", planned.acked_entries,
                                             counted(acked, "entry", "entries")));
    }
    const auto before = planned.cursor_ledger.value_or(model::Position{-1, -1});
    const history::DrainPolicies drains = history::resolve_drain_policies(snapshot, *partition.view);
    const bool written = cursor.mark_delete == planned.mark_delete &&
                         history::wrote_to_cursor_ledger(cursor, drains, before, planned.position_ms);
    if (written) return GuardResult::unsafe("the cursor was probably reset to the same position; write a new plan");
    return GuardResult::safe();
  }
  const model::TopicView& topic = *partition.view;
  const bool is_moved_by_broker =
      has_moved_only_by_ttl(planned, topic, cursor) || has_moved_only_by_eviction(planned, snapshot, topic, cursor);
  if (!is_moved_by_broker) {
    return GuardResult::unsafe(fmt::format("the position moved from {} to {}; if no client moved it, write a new plan",
                                           model::to_string(planned.mark_delete),
                                           model::to_string(*cursor.mark_delete)));
  }
  if (is_at_or_before(topic.epoch_started_ms, planned.position_ms)) return GuardResult::safe();
  return GuardResult::unknown(
      "the position moved, probably by the TTL or the backlog quota. But the topic may have been loaded again, which "
      "would hide a consumer; write a new plan");
}

// Any activity after this time prevents the removal. Comparing with the plan's creation time alone would miss a
// consumer that connected after the scan read the topic, but before the plan was written.
TimeMs last_accepted_activity_ms(const plan::Plan& plan, const plan::PlannedRemoval& removal) {
  return std::min(plan.created_ms, removal.inactive_since_ms + kClockToleranceMs);
}

GuardResult naming_partition(GuardResult guard, const plan::PlannedRemoval& removal, const std::string& partition) {
  if (!guard.is_safe() && partition != removal.topic)
    guard.reason += fmt::format(" ({})", partition.substr(removal.topic.size() + 1));
  return guard;
}

// Adapts the checks that `tidemark plan` shares, which return their objection or an empty string.
GuardResult unsafe_if_reason(std::string reason) {
  if (reason.empty()) return GuardResult::safe();
  return GuardResult::unsafe(std::move(reason));
}

GuardResult check_overrides(const plan::Plan& plan, const plan::PlannedRemoval& removal,
                            const config::Overrides& overrides) {
  const std::optional<Duration> allowed = removal.longest_override(overrides);
  if (!allowed || allowed <= removal.abandoned_after) return GuardResult::safe();
  const Duration inactive{plan.created_ms - removal.inactive_since_ms};
  if (inactive >= *allowed) return GuardResult::safe();
  return GuardResult::unsafe(plan::allowed_pause_text(*allowed) + "; write a new plan with this configuration");
}

// Checks that the partition's messages were inspected. A dead letter there protects the subscriptions of all
// partitions. Adds the reason of a failed inspection to `warnings`.
GuardResult check_inspected(const LiveTopic::Partition& partition, plan::Warnings& warnings) {
  if (!partition.sample) return GuardResult::unknown("only the topic's metadata was read", BlindSpot::kUnloadedTopic);
  const std::string_view obstacle = partition.sample->obstacle;
  if (obstacle.empty()) return GuardResult::safe();
  const plan::Warning warning{plan::Risk::kUninspected, std::string(obstacle)};
  warnings.insert(warning);
  return GuardResult::unknown(warning.sentence(), BlindSpot::kMessages);
}

// The protection of readers needs the positions of all durable cursors.
GuardResult check_positions_for_readers(const model::TopicView& topic) {
  const bool has_reader = std::ranges::count(topic.cursors, model::CursorKind::kReader, &model::CursorView::kind) > 0;
  if (!has_reader) return GuardResult::safe();
  for (const model::CursorView& other : topic.cursors) {
    if (other.kind == model::CursorKind::kReader) continue;
    if (!other.mark_delete || other.position_is_lower_bound)
      return GuardResult::unknown_for_now(
          fmt::format("the effect on a reader is unknown, because '{}' has no known position", other.name));
  }
  return GuardResult::safe();
}

// True if the broker may have lost the activity timestamps on which the plan relied.
bool may_have_been_unloaded(const plan::Plan& plan, const plan::PlannedCursor& planned,
                            const LiveTopic::Partition& partition, const model::CursorView& cursor) {
  const TimeMs planned_ms = *later_of(plan.created_ms, planned.position_ms);
  // An unload rewrites the cursor's metadata, and a load does not. So a newer time shows another unload.
  if (planned.unloaded) return is_after(cursor.modified_ms, planned_ms);
  if (!partition.sample) return pulsar::infer_load_state(partition.stored) == pulsar::LoadHint::kUnloaded;
  return is_after(partition.view->epoch_started_ms, planned_ms);
}

bool has_delayed_backlog(const LiveTopic::Partition& partition, const model::CursorView& cursor) {
  if (cursor.delayed_entries > 0) return true;
  return partition.sample && partition.sample->newest_delayed > cursor.mark_delete;
}

// Either sign is enough, because the broker's counter can drift and is read after the position.
bool has_unread_messages(const plan::PlannedCursor& planned, const model::TopicView& topic,
                         const model::CursorView& cursor) {
  const std::int64_t planned_count = std::max<std::int64_t>(0, planned.backlog_entries.value_or(0));
  if (cursor.backlog_entries > planned_count) return true;
  return history::has_exact_position(cursor) && retention::pins_entries(topic.ledgers, *cursor.mark_delete) == true;
}

// Pulsar writes an unlimited retention as -1.
bool is_lower_limit(std::int64_t limit, std::int64_t other) { return limit >= 0 && (other < 0 || limit < other); }

bool has_shorter_retention(const plan::PlannedRemoval& removal, const model::Snapshot& snapshot,
                           const model::TopicView& topic) {
  if (!removal.retention_policy) return false;
  const model::Retention shown = *removal.retention_policy;
  const model::Retention current = model::effective_retention(snapshot, topic).value.value_or(model::Retention{});
  return is_lower_limit(current.minutes, shown.minutes) || is_lower_limit(current.megabytes, shown.megabytes);
}

// Adds the cautions of `found` to `result`, with a guard for each that the approval does not cover.
void check_cautions_were_shown(const plan::Warnings& found, const plan::PlannedRemoval& removal,
                               const RemovalTracker& removing, Recheck& result) {
  for (const plan::Warning& warning : found) {
    for (const plan::Risk caution : warning.cautions()) {
      result.cautions.insert(caution);
      if (removing.was_shown(caution, removal)) continue;
      result.warnings.insert(warning);
      result.guards.push_back(GuardResult::unknown("the approval does not cover this risk: " + warning.sentence(),
                                                   BlindSpot::kUnseenCaution));
    }
  }
}

}  // namespace

void RemovalTracker::add_expected_removal(const plan::PlannedRemoval& removal) {
  expected_removals_.insert(removal.subscription);
  order_.push_back(removal.subscription);
  shown_for_any_removal_.merge(approvals_->covered(removal));
  cached_protections_.clear();
  cached_freed_.clear();
}

void RemovalTracker::cancel_removal(std::string_view subscription) {
  expected_removals_.erase(subscription);
  removed.erase(subscription);
  cached_protections_.clear();
  cached_freed_.clear();
}

bool RemovalTracker::was_shown(plan::Risk caution, const plan::PlannedRemoval& removal) const {
  if (plan::is_joint_effect(caution)) return shown_for_any_removal_.contains(caution);
  return approvals_->covered(removal).contains(caution);
}

const std::vector<model::ProtectionSet>& RemovalTracker::protections(
    const plan::Plan& plan, const model::Snapshot& snapshot, const std::shared_ptr<const model::TopicView>& partition) {
  auto& known = cached_protections_[partition->name];
  if (known.view != partition || known.marks.all != snapshot.protection_marks.all) {
    const auto is_expected = [&](std::size_t i) { return expected_removals_.contains(partition->cursors[i].name); };
    known = {partition, snapshot.protection_marks,
             retention::Protections(snapshot, plan.include).classify(*partition, is_expected)};
  }
  return known.protections;
}

model::FreedStorage RemovalTracker::freed_by(std::string_view subscription, const model::Snapshot& snapshot,
                                             const std::shared_ptr<const model::TopicView>& partition) {
  CachedFreed& known = cached_freed_[partition->name];
  if (known.view != partition) {
    std::vector<std::string_view> order;
    for (const std::string_view name : order_) {
      const model::CursorView* cursor = model::find_cursor(*partition, name);
      const bool is_durable = cursor != nullptr && cursor->kind != model::CursorKind::kReader;
      if (is_durable && expected_removals_.contains(name)) order.push_back(name);
    }
    const std::vector<model::FreedStorage> freed =
        retention::freed_by_removal(snapshot, *partition).in_order(retention::indices_of(*partition, order));
    known = {partition, {}};
    for (std::size_t i = 0; i < order.size(); ++i) known.by_subscription.emplace(order[i], freed[i]);
  }
  const auto found = known.by_subscription.find(subscription);
  return found != known.by_subscription.end() ? found->second : model::kUnknownSize;
}

GuardResults check_partition_list(const plan::PlannedRemoval& removal, const LiveTopic& topic) {
  std::set<std::string_view> planned;
  for (const plan::PlannedCursor& cursor : removal.cursors) planned.insert(cursor.topic);
  GuardResults guards;
  for (const auto& [name, partition] : topic.partitions()) {
    if (planned.contains(name) || topic.find(name, removal.subscription) == nullptr) continue;
    guards.push_back(GuardResult::unsafe("the subscription also exists on " + name + ", which is not in the plan"));
  }
  return guards;
}

GuardResults check_unused_on_broker(const plan::Plan& plan, const plan::PlannedRemoval& removal, Cursors cursors,
                                    const LiveTopic& topic, const model::Snapshot& snapshot) {
  const TimeMs inactive_ms = last_accepted_activity_ms(plan, removal);
  const Duration plan_age{snapshot.at_ms - plan.created_ms};
  GuardResults guards;
  for (const plan::PlannedCursor& planned : cursors) {
    const model::CursorView* cursor = topic.find(planned.topic, removal.subscription);
    if (cursor == nullptr) continue;
    const LiveTopic::Partition& partition = topic.partitions().at(planned.topic);
    GuardResult unused = check_unchanged_since_plan(inactive_ms, plan_age, planned, snapshot, partition, *cursor);
    guards.push_back(naming_partition(std::move(unused), removal, planned.topic));
  }
  return guards;
}

GuardResult check_unused_in_history(const plan::Plan& plan, const plan::PlannedRemoval& removal, Cursors cursors,
                                    const RecordedActivity& history) {
  const TimeMs inactive_ms = last_accepted_activity_ms(plan, removal);
  for (const plan::PlannedCursor& planned : cursors) {
    const OptionalTime used_ms = history.last_use_ms(planned.topic, removal.subscription);
    if (!is_after(used_ms, inactive_ms)) continue;
    const std::string reason =
        fmt::format("the daemon saw it in use at or after {}; write a new plan with the daemon's history",
                    format_iso8601(*used_ms));
    return naming_partition(GuardResult::unsafe(reason), removal, planned.topic);
  }
  return GuardResult::safe();
}

Recheck recheck(const plan::Plan& plan, const plan::PlannedRemoval& removal, const LiveTopic& topic,
                RemovalTracker& removing, const Rules& rules) {
  Recheck result = recheck_partitions(plan, removal, removal.cursors, topic, removing, rules);
  GuardResults guards = check_partition_list(removal, topic);
  guards.insert(guards.begin(), check_overrides(plan, removal, rules.overrides));
  for (const auto& [name, partition] : topic.partitions()) {
    if (topic.find(name, removal.subscription) == nullptr)
      result.guards.push_back(check_inspected(partition, result.warnings));
  }
  result.guards.insert(result.guards.begin(), guards.begin(), guards.end());
  return result;
}

Recheck recheck_partitions(const plan::Plan& plan, const plan::PlannedRemoval& removal, Cursors cursors,
                           const LiveTopic& topic, RemovalTracker& removing, const Rules& rules) {
  const auto snapshot = topic.snapshot();
  Recheck result;
  GuardResults& guards = result.guards;
  guards = check_unused_on_broker(plan, removal, cursors, topic, snapshot);
  guards.push_back(check_unused_in_history(plan, removal, cursors, rules.history));
  model::ProtectionSet protections;
  plan::Warnings cautions;
  bool has_backlog = false;
  bool has_delayed_messages = false;
  // The plan may have been written with other origins than those of today's silences.
  const std::set<std::string> groups{removal.group,
                                     rules.origins.infer_origin(removal.subscription, removal.topic).group};
  for (const plan::PlannedCursor& planned : cursors) {
    const model::CursorView* cursor = topic.find(planned.topic, removal.subscription);
    if (cursor == nullptr) continue;
    const LiveTopic::Partition& partition = topic.partitions().at(planned.topic);
    guards.push_back(check_inspected(partition, result.warnings));
    const model::TopicView& view = *partition.view;
    if (partition.sample && !view.scalable) guards.push_back(check_positions_for_readers(view));
    for (const std::string& group : groups)
      guards.push_back(unsafe_if_reason(plan::silence_skip_reason(rules.silences, snapshot, view, *cursor, group)));

    const auto cursor_index = static_cast<std::size_t>(cursor - view.cursors.data());
    const model::ProtectionSet& found = removing.protections(plan, snapshot, partition.view)[cursor_index];
    protections.insert(found.begin(), found.end());

    if (const std::optional<plan::Warning> emptied = plan::predict_topic_deletion(snapshot, view, removing.removed)) {
      result.warnings.insert(*emptied);
      cautions.insert(*emptied);
    }
    const bool has_offloaded_data = view.ledgers.sums().offloaded_bytes > 0;
    if (has_offloaded_data && removing.freed_by(removal.subscription, snapshot, partition.view).offloaded_bytes > 0)
      cautions.insert(plan::Warning{plan::Risk::kTieredStorage});
    if (retention::is_geo_replicated(snapshot, view)) cautions.insert(plan::Warning{plan::Risk::kGeoReplicated});
    if (may_have_been_unloaded(plan, planned, partition, *cursor))
      cautions.insert(plan::Warning{plan::Risk::kUnloadedSincePlan});
    if (has_shorter_retention(removal, snapshot, view)) cautions.insert(plan::Warning{plan::Risk::kShorterRetention});
    if (has_unread_messages(planned, view, *cursor)) has_backlog = true;
    if (has_delayed_backlog(partition, *cursor)) has_delayed_messages = true;
  }
  guards.push_back(unsafe_if_reason(plan::protection_skip_reason(protections, plan.include)));
  for (const model::Protection protection : protections) {
    if (const std::optional<plan::Warning> waived = plan::warning_for_waiving(protection)) cautions.insert(*waived);
  }
  const TimeMs now = std::max(snapshot.at_ms, plan.created_ms);
  const auto notices = model::find_notices(snapshot, removal.notice_subject(), removal.leftover_since_ms, now);
  if (!notices.empty() && notices.front().notice.due_ms > now) {
    const plan::Warning pending{.risk = plan::Risk::kPendingNotice, .until_ms = notices.front().notice.due_ms};
    result.warnings.insert(pending);
    cautions.insert(pending);
  }
  check_cautions_were_shown(cautions, removal, removing, result);
  if (has_backlog && !removal.shows_backlog())
    guards.push_back(GuardResult::unsafe("it has unread messages, but the plan showed none; write a new plan"));
  if (has_delayed_messages && !removal.has_delayed_messages) {
    guards.push_back(
        GuardResult::unsafe("it has delayed messages that the plan did not show; to remove it anyway, write a new plan "
                            "with --subscription, which will show them"));
  }
  if (has_delayed_messages) result.warnings.insert(plan::Warning{plan::Risk::kDelayedMessages});
  if (removal.may_be_in_use) result.warnings.insert(plan::Warning{plan::Risk::kMayBeInUse, removal.subscription});
  return result;
}

}  // namespace tidemark::cleanup
