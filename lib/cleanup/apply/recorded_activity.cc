#include "cleanup/apply/recorded_activity.h"

#include <algorithm>

#include "base/wrapping_add.h"
#include "history/cursor/source.h"

namespace tidemark::cleanup {
namespace {

// Ignores activity that the daemon inferred only from a change in the cursor's stored metadata, because TTL expiry also
// changes it. recheck() compares the positions itself.
OptionalTime last_use_by_client(const history::CursorHistory& cursor) {
  const auto inactivity = cursor.inactivity();
  const bool is_from_metadata = inactivity.used_source == history::kStoredMetadataSourceId;
  return is_from_metadata ? cursor.consumers.connected_ms : inactivity.used_ms;
}

}  // namespace

RecordedActivity::RecordedActivity(history::History& history) : poll_ms_(history.clock().at_ms.value_or(0)) {
  history::Topic topic;
  history.for_each_packed([&](std::string_view partition, const topics::PackedHistory& packed) {
    history::unpack(packed, topic);
    UseBySubscription& uses = by_partition_[std::string(partition)];
    for (const auto& [name, cursor] : topic.cursors) {
      const OptionalTime used_ms = last_use_by_client(cursor) + history.clock().ahead;
      if (!used_ms) continue;
      const auto& pauses = cursor.pauses.lengths();
      uses[name] = {used_ms, pauses.empty() ? std::nullopt : std::optional(pauses.back())};
    }
  });
}

void RecordedActivity::add(const RecordedActivity& other) {
  poll_ms_ = wrapping_add(poll_ms_, 1, other.poll_ms_);
  for (const auto& [partition, uses] : other.by_partition_) {
    for (const auto& [subscription, use] : uses) {
      Use& known = by_partition_[partition][subscription];
      known = {later_of(known.last_ms, use.last_ms), std::max(known.last_pause, use.last_pause)};
    }
  }
}

RecordedActivity::Use RecordedActivity::find(std::string_view partition, std::string_view subscription) const {
  const auto uses = by_partition_.find(partition);
  if (uses == by_partition_.end()) return {};
  const auto found = uses->second.find(subscription);
  return found == uses->second.end() ? Use{} : found->second;
}

OptionalTime RecordedActivity::last_use_ms(std::string_view partition, std::string_view subscription) const {
  return find(partition, subscription).last_ms;
}

std::optional<Duration> RecordedActivity::last_pause(std::string_view partition, std::string_view subscription) const {
  return find(partition, subscription).last_pause;
}

}  // namespace tidemark::cleanup
