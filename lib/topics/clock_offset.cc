#include "topics/clock_offset.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <vector>

namespace tidemark::topics {
namespace {

constexpr std::int64_t kHalfSecondMs = 500;  // the Date header is truncated to whole seconds
constexpr std::int64_t kIgnoredOffsetMs = 1500;

void subtract_offset(OptionalTime& at, Duration offset) { at = at - offset; }

}  // namespace

void ClockOffset::add_sample(const std::string& broker, TimeMs date, TimeMs sent, TimeMs received) {
  const auto measured = date + kHalfSecondMs - (sent + received) / 2;
  const auto tolerance = (received - sent) / 2 + kHalfSecondMs + kIgnoredOffsetMs;
  const auto [item, first] = offset_by_broker_.try_emplace(broker, 0);
  auto& kept = item->second;
  changed_ = changed_ || first;
  if (std::llabs(measured - kept.count()) <= tolerance) return;
  kept = Duration{std::llabs(measured) <= tolerance ? 0 : measured};
  changed_ = true;
}

Duration ClockOffset::broker_offset(const std::string& broker) const {
  const auto known = offset_by_broker_.find(broker);
  return known != offset_by_broker_.end() ? known->second : median_offset();
}

Duration ClockOffset::median_offset() const {
  if (offset_by_broker_.empty()) return Duration{0};
  std::vector<Duration> all;
  for (const auto& [broker, offset] : offset_by_broker_) all.push_back(offset);
  const auto middle = all.begin() + static_cast<std::ptrdiff_t>(all.size() / 2);
  std::nth_element(all.begin(), middle, all.end());
  return *middle;
}

void to_local_time(model::TopicView& view, Duration offset) {
  for (auto* at : {&view.epoch_started_ms, &view.last_ledger_created_ms, &view.modified_ms, &view.compacted_ms})
    subtract_offset(*at, offset);
  auto ledgers = view.ledgers.list();
  for (auto& ledger : ledgers) subtract_offset(ledger.closed_ms, offset);
  view.ledgers = model::Ledgers(std::move(ledgers), view.ledgers.omitted());
  for (auto& cursor : view.cursors) {
    for (auto* at : {&cursor.ledger_switched_ms, &cursor.flow_ms, &cursor.mark_delete_advanced_ms, &cursor.expired_ms,
                     &cursor.earliest_publish_ms, &cursor.connected_since_ms, &cursor.created_ms, &cursor.modified_ms,
                     &cursor.copied_ms, &cursor.dispatched_ms}) {
      subtract_offset(*at, offset);
    }
    for (auto& consumer : cursor.consumer_list) {
      subtract_offset(consumer.connected_ms, offset);
      subtract_offset(consumer.acked_ms, offset);
    }
  }
}

}  // namespace tidemark::topics
