#include "detector/healthy_topics.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <optional>
#include <utility>

#include "detector/bookie/measure_disks.h"
#include "detector/cursor/cursor_context.h"
#include "detector/forecast/publish_history.h"
#include "detector/storage/topic_storage.h"
#include "detector/topic_totals.h"
#include "model/disk_size.h"
#include "model/names.h"
#include "model/policies.h"
#include "topics/in_flight.h"

namespace tidemark::detector {
namespace {

using model::Cause;
using model::namespace_of;

constexpr int kPhases = 128;

// Returns `ns` without its fetch time and topic list checks, so that comparing two polls finds only relevant changes.
model::NamespaceView without_fetch_details(model::NamespaceView ns) {
  ns.policies_at_ms.reset();
  ns.latest_list_check = ns.previous_list_check = nullptr;
  return ns;
}

// True if the cursor has a connected client, unless the broker itself advances it, and no backlog that is being
// watched.
bool keeps_up(const model::CursorView& cursor, const history::CursorHistory* history) {
  const bool is_internal = cursor.kind == model::CursorKind::kDedup || cursor.kind == model::CursorKind::kCompaction;
  const bool has_client = cursor.consumers > 0 || cursor.connected == true;
  if (cursor.backlog_entries.value_or(0) == 0) return is_internal || has_client;
  // The history has samples of every backlog beyond the messages in flight, unless some are delayed.
  return cursor.consumers > 0 && history != nullptr && history->backlog.is_unwatched();
}

bool is_healthy(const model::Snapshot& snapshot, const model::TopicView& view, const results::Topic& result,
                const history::Topic& history) {
  const results::TopicFlags flags = results::TopicFlags::of(result);
  const bool is_shown = flags.notable || flags.restored_from_prometheus;
  const bool is_input_of_others = flags.needed_by_rule || result.has_own_projection;
  if (is_shown || is_input_of_others) return false;
  // The responses of an inspection expire, which can change a verdict.
  if (!has_only_broker_stats(snapshot, view) || !history.topic_level.growth.is_explained()) return false;
  for (const model::CursorView& cursor : view.cursors) {
    if (!keeps_up(cursor, history.find(cursor.name))) return false;
  }
  for (const model::CursorVerdict& verdict : result.cursors) {
    if (verdict.state != model::State::kOk) return false;
  }
  // Every poll must count the deleted cursors against the limits of the history.
  const auto is_deleted = [](const auto& cursor) { return cursor.second.lifetime.removed_ms.has_value(); };
  return std::ranges::none_of(history.cursors, is_deleted);
}

int binary_digits(std::int64_t bytes) { return static_cast<int>(std::bit_width(static_cast<std::uint64_t>(bytes))); }

// Returns how many binary digits a backlog size can have without reaching half of the quota, where rules may report it.
std::uint8_t max_backlog_bits(const model::Snapshot& snapshot, const model::TopicView& view) {
  const std::int64_t quota_bytes = model::effective_quota(snapshot, view).limits.bytes.value_or(INT64_MAX);
  return static_cast<std::uint8_t>(binary_digits(quota_bytes / 4));
}

// Adds the copies and entry headers of `added_bytes`, as model::size_on_disk() would. Call it before `stored` grows.
void add_disk_overhead(const topics::CarryOver& known, std::int64_t added_bytes, std::optional<double> message_bytes,
                       results::TopicTotals& totals) {
  const std::int64_t old_bytes = totals.stored.total();
  const std::int64_t bytes_left_in_list = std::max<std::int64_t>(0, std::llround(known.listed_bytes) - old_bytes);
  const std::int64_t listed_bytes = std::min(added_bytes, bytes_left_in_list);
  const std::int64_t unlisted_bytes = added_bytes - listed_bytes;
  const double extra_per_byte = static_cast<double>(totals.extra_copies_bytes) / static_cast<double>(old_bytes);
  totals.extra_copies_bytes += std::llround(extra_per_byte * static_cast<double>(listed_bytes));
  totals.extra_copies_bytes += model::size_on_disk(unlisted_bytes, /*entries=*/0, known.copies) - unlisted_bytes;
  totals.max_uncounted_header_bytes += model::max_header_bytes(unlisted_bytes, message_bytes, known.copies);
}

// Updates the totals of a topic whose data is a backlog in flight and one kind of acknowledged data. It has not shrunk.
void follow_traffic(const topics::TopicRecord& record, results::TopicTotals& totals) {
  const topics::CarryOver& known = record.carry_over;
  results::StoredBytes& stored = totals.stored;
  const std::optional<double> message_bytes = model::bytes_per_message(record.bytes_in, record.messages_in);
  add_disk_overhead(known, record.storage_bytes - stored.total(), message_bytes, totals);
  stored[Cause::kActiveBacklog] = std::min(record.backlog_bytes, record.storage_bytes);
  stored[known.acknowledged_cause] = record.storage_bytes - stored[Cause::kActiveBacklog];
  if (known.acknowledged_cause != Cause::kUnread) stored.estimated = stored[known.acknowledged_cause];

  // Three decimals pack into few bytes.
  const double published = to_bytes_per_second(record.rate_in, message_bytes.value_or(0));
  totals.published_bytes_per_second = std::round(published * 1000) / 1000;
}

}  // namespace

HealthyTopics::HealthyTopics(const model::Snapshot& snapshot, const model::Snapshot* before,
                             const history::History& history, GrowthSum& growth)
    : snapshot_(snapshot),
      history_(history),
      growth_(growth),
      min_recorded_bytes_(min_recorded_topic_bytes(last_known_disk_capacity_bytes(snapshot))) {
  if (before == nullptr) return;
  // Reuse verdicts only if the previous poll was recent. After a longer gap, every topic must be evaluated so that its
  // history records the gap.
  const Duration elapsed{snapshot.at_ms - before->at_ms};
  const Duration max_elapsed = std::min(2 * snapshot.interval, history.options().rhythm_merge);
  if (elapsed.count() <= 0 || elapsed > max_elapsed) return;
  if (snapshot.interval != before->interval) return;
  if (snapshot.version != before->version || snapshot.defaults != before->defaults) return;
  previous_poll_ms_ = before->at_ms;
  find_changed_namespaces(*before);
}

void HealthyTopics::find_changed_namespaces(const model::Snapshot& before) {
  const auto add_differences = [this](const model::Snapshot& a, const model::Snapshot& b) {
    for (const auto& [name, ns] : a.namespaces) {
      const auto other = b.namespaces.find(name);
      if (other == b.namespaces.end() || without_fetch_details(other->second) != without_fetch_details(ns))
        changed_namespaces_.insert(name);
    }
    for (const auto& [topic, policies] : a.topic_policies) {
      const auto other = b.topic_policies.find(topic);
      if (other == b.topic_policies.end() || other->second != policies)
        changed_namespaces_.emplace(namespace_of(topic));
    }
    for (const auto& mark : a.protection_marks.all) {
      if (!b.protection_marks.all.contains(mark)) changed_namespaces_.emplace(namespace_of(std::get<0>(mark)));
    }
  };
  add_differences(snapshot_, before);
  add_differences(before, snapshot_);
}

bool HealthyTopics::is_unchanged(const topics::TopicRecord& record) const {
  // Responses that no broker has confirmed in this poll grow older, which is a change too.
  if (record.broker_stats.at_ms != snapshot_.at_ms || record.history.seen_ms() != previous_poll_ms_) return false;
  if (history_.has_queued_cursors(record.name)) return false;
  if (changed_namespaces_.empty()) return true;
  // A topic with a slash in its name has its keeps in the namespace of two parts.
  const auto has_changed = [&](std::string_view ns) { return changed_namespaces_.contains(ns); };
  return std::ranges::none_of(namespace_spellings(namespace_of(record.name)), has_changed);
}

bool HealthyTopics::has_harmless_traffic(const topics::TopicRecord& record) const {
  const topics::CarryOver& known = record.carry_over;
  if (!known.follows_traffic || record.storage_bytes > kMaxTopicBytes) return false;
  if (record.schedule.reason != topics::InspectionReason::kNone) return false;
  return topics::is_in_flight(record.backlog_seconds, history_.options().lag_floor) &&
         binary_digits(record.backlog_bytes) <= known.max_backlog_bits;
}

bool HealthyTopics::is_due(const topics::TopicRecord& record) const {
  constexpr int kPollsPerEvaluation = 30;
  const TimeMs period_ms = kPollsPerEvaluation * snapshot_.interval.count();
  const TimeMs offset_ms = period_ms * record.carry_over.phase / kPhases;
  return (snapshot_.at_ms + offset_ms) / period_ms != (*previous_poll_ms_ + offset_ms) / period_ms;
}

bool HealthyTopics::try_carry_over(topics::TopicRecord& record, topics::Change change) {
  topics::CarryOver& known = record.carry_over;
  if (!known.is_healthy || change == topics::Change::kOther || !is_unchanged(record) || is_due(record)) return false;
  if (min_recorded_bytes_ > 0 && record.storage_bytes >= min_recorded_bytes_) return false;
  const bool has_new_traffic = change == topics::Change::kTraffic;
  if (has_new_traffic && !has_harmless_traffic(record)) return false;

  record.history.mark_seen(snapshot_.at_ms);
  if (!has_new_traffic && !known.affects_forecast) return true;
  record.result.read_totals(totals_);
  if (has_new_traffic) {
    follow_traffic(record, totals_.topics);
    record.result.set_totals(totals_);
    known.affects_forecast = true;
  }
  growth_.add_healthy(snapshot_, record, totals_.topics, known.has_uncounted_cursor || record.backlog_seconds > 0);
  return true;
}

topics::CarryOver HealthyTopics::prepare(const model::TopicView& view, const results::Topic& result,
                                         const history::Topic& history) const {
  topics::CarryOver known;
  if (!is_healthy(snapshot_, view, result, history)) return known;
  const results::TopicTotals& totals = result.totals.topics;
  const results::StoredBytes& stored = totals.stored;
  known.is_healthy = true;
  known.phase = std::hash<std::string>{}(view.name) & (kPhases - 1U);
  known.max_backlog_bits = max_backlog_bits(snapshot_, view);
  known.listed_bytes = static_cast<float>(std::min(view.ledgers.sums().bytes, kMaxTopicBytes));
  known.acknowledged_cause = cause_by_policy(snapshot_, view);
  known.copies = model::copies_on_disk(model::effective_write_quorum(snapshot_, view).value.value_or(1));
  known.has_uncounted_cursor =
      std::ranges::any_of(view.cursors, std::logical_not{}, &model::CursorView::backlog_entries);

  const std::int64_t plain_bytes = stored[Cause::kActiveBacklog] + stored[known.acknowledged_cause];
  known.follows_traffic = plain_bytes > 0 && plain_bytes == view.total_bytes && !view.last_offload_failed;
  known.affects_forecast = totals.published_bytes_per_second > 0 ||
                           stored.total() != stored[known.acknowledged_cause] || stored[Cause::kUnread] > 0;
  return known;
}

}  // namespace tidemark::detector
