#include "cleanup/apply/recheck.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/units.h"
#include "cleanup/safeguards.h"
#include "history/cursor/advance_cause.h"

namespace tidemark::cleanup {
namespace {

// Allows for differences between the brokers' clocks when a timestamp is compared with `inactive_since`.
constexpr TimeMs kClockToleranceMs = 60000;

bool has_moved(const PlannedCursor& planned, const LiveTopic::Partition& partition, const model::CursorView& cursor) {
  const auto now = *cursor.mark_delete;
  if (now == planned.mark_delete) return false;
  if (cursor.position_is_lower_bound && now < planned.mark_delete) return false;  // only in a dry run
  if (planned.moved_by_ttl && now > planned.mark_delete && history::last_advance_was_expiry(cursor)) return false;
  // A load or rollover moves a cursor from the end of a ledger to the start of the next one. If the old ledger is gone,
  // a consumer may have read the rest of it instead. Only the position stored before the load rules that out.
  const auto& ledgers = partition.view->ledgers;
  const bool stored_unchanged = std::ranges::any_of(partition.stored.cursors, [&](const auto& stored) {
    return stored.name == cursor.name && stored.cursor_ledger == -1 && stored.mark_delete == planned.mark_delete;
  });
  if (ledgers.find(planned.mark_delete.ledger_id) == nullptr && !stored_unchanged) return true;
  return ledgers.normalise(now) != ledgers.normalise(planned.mark_delete);
}

// Describes how the cursor differs from the plan, or returns an empty string.
std::string change_since(TimeMs inactive_ms, const PlannedCursor& planned, const LiveTopic::Partition& partition,
                         const model::CursorView& cursor) {
  if (cursor.kind != model::CursorKind::kSubscription)
    return fmt::format("it is a {} cursor", model::name_of(cursor.kind));
  if (cursor.consumers > 0) return counted(*cursor.consumers, "consumer is", "consumers are") + " connected";
  if (cursor.flow_ms > inactive_ms) return "a consumer was connected at " + format_iso8601(*cursor.flow_ms);
  if (planned.topic_created_ms && planned.topic_created_ms != partition.stored.created_ms)
    return "the topic was deleted and created again";
  if (cursor.created_ms > inactive_ms) return "the subscription was deleted and created again";
  if (!cursor.mark_delete) return "the current mark-delete position is unknown";
  if (!has_moved(planned, partition, cursor)) return {};
  return fmt::format("the position moved from {} to {}", model::to_string(planned.mark_delete),
                     model::to_string(*cursor.mark_delete));
}

// True if the other `leaving` subscriptions are known to free the same bytes without this one. False once it is gone
// from a partition, so that an interrupted removal can finish.
bool frees_nothing(const model::Snapshot& snapshot, const PlannedRemoval& removal, const LiveTopic& topic,
                   const std::set<std::string_view>& leaving) {
  return std::ranges::all_of(removal.cursors, [&](const PlannedCursor& planned) {
    const auto* cursor = topic.find(planned.topic, removal.subscription);
    if (cursor == nullptr || cursor->stats_at_ms == 0) return false;  // the metadata omits the last ledger's size
    std::vector<std::string_view> order;
    for (const auto name : leaving) {
      if (name != removal.subscription && topic.find(planned.topic, name) != nullptr) order.push_back(name);
    }
    order.emplace_back(removal.subscription);
    return freed_in_order(snapshot, planned.topic, order).back() == Freed{};
  });
}

}  // namespace

std::string recheck(const Plan& plan, const PlannedRemoval& removal, const LiveTopic& topic,
                    const std::set<std::string_view>& leaving, const detect::Silences& silences) {
  const auto snapshot = topic.snapshot();
  const Safeguards safeguards(snapshot, silences);
  // The plan can be based on statistics that were read some time before it was written.
  const auto inactive_ms = std::min(plan.created_ms, removal.inactive_since_ms + kClockToleranceMs);
  Objections objections(plan.include);
  if (topic.is_shadow_source()) objections.forbid(retention::kShadowSourceReason);
  for (const auto& [name, partition] : topic.partitions()) {
    if (partition.holds_dead_letters == true) objections.require(OptIn::kDeadLetter, retention::kDeadLetterReason);
    const auto* cursor = topic.find(name, removal.subscription);
    if (cursor == nullptr) continue;
    const auto planned = std::ranges::find(removal.cursors, name, &PlannedCursor::topic);
    if (planned == removal.cursors.end())
      return "the subscription also exists on " + name + ", which is not in the plan";
    if (auto change = change_since(inactive_ms, *planned, partition, *cursor); !change.empty())
      return name == removal.topic ? change : fmt::format("{} ({})", change, name.substr(removal.topic.size() + 1));
    const auto& view = *partition.view;
    safeguards.check(view, *cursor, objections);
    if (removal.origin == model::Origin::kNamed && may_only_retain_data(snapshot, view, *cursor) &&
        loses_last_subscription(view, leaving))
      objections.require(OptIn::kNeverAcknowledged, kNeverAcknowledgedReason);
  }
  if (removal.origin == model::Origin::kNamed && frees_nothing(snapshot, removal, topic, leaving))
    objections.require(OptIn::kFreesNothing, kFreesNothingReason);
  return objections.skip_reason();
}

}  // namespace tidemark::cleanup
