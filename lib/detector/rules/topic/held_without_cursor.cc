// Reports ledgers that remain stored although no durable cursor needs them, with one finding per cause. Acknowledged
// entries in a ledger that a cursor is still reading are not counted.
#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <string>
#include <utility>

#include "base/units.h"
#include "detector/rules/rule.h"
#include "model/policies.h"
#include "pulsar/retention/view.h"

namespace tidemark::detector::rules::held_without_cursor {
namespace {

using model::Severity;

constexpr std::int64_t kMebibyte = 1048576;

// A reason why data that no cursor needs is still stored. In the finding's summary, `text` follows the size.
struct Cause {
  model::FindingCause kind;
  Severity severity;
  std::string_view text;
  std::optional<model::Cause> stored_as = {};
  std::string_view remedy = {};  // for a cause without `stored_as`
};

constexpr Cause kOpenLedger{model::FindingCause::kOpenLedger, Severity::kInfo,
                            "of acknowledged data remains in the open ledger until the next rollover.",
                            model::Cause::kOpenLedger};
constexpr Cause kRolloverOverdue{
    model::FindingCause::kRolloverOverdue, Severity::kWarning,
    "of acknowledged data remains in an open ledger whose rollover is overdue. Unload the topic to close it.",
    model::Cause::kOpenLedger};
constexpr Cause kTerminated{kOpenLedger.kind, Severity::kInfo,
                            "of acknowledged data remains in the last ledger, which a terminated topic never closes.",
                            model::Cause::kOpenLedger};
constexpr Cause kRetention{model::FindingCause::kRetention,
                           Severity::kInfo,
                           "of acknowledged data is kept by the retention policy.",
                           {},
                           "Ask the owner whether the retention is needed. A lower one deletes messages for good."};
constexpr Cause kCompacted{model::FindingCause::kCompacted, Severity::kInfo,
                           "is in the compacted ledger, which keeps the latest message of every key.",
                           model::Cause::kCompacted};
constexpr Cause kCursorAtLedgerEnd{
    model::FindingCause::kBoundary,
    Severity::kInfo,
    "remains until the next publish because a cursor is on the last entry of a closed ledger.",
    {},
    "No action is needed."};
constexpr Cause kReader{model::FindingCause::kReader,
                        Severity::kWarning,
                        "is pinned by a slow reader. On this Pulsar version, readers prevent ledger deletion.",
                        {},
                        "Close the slow reader, or let it catch up."};
constexpr Cause kUnloaded{model::FindingCause::kUnloaded, Severity::kWarning,
                          "of acknowledged data remains because brokers do not trim unloaded topics.",
                          model::Cause::kAwaitingTrim};
constexpr Cause kPendingTrim{model::FindingCause::kPendingTrim,
                             Severity::kInfo,
                             "was released recently and will be deleted at the next retention check.",
                             {},
                             "No action is needed."};

bool reaches_held_min_bytes(std::int64_t bytes, const Thresholds& thresholds) {
  return bytes >= std::max<std::int64_t>(1, thresholds.held_min_bytes);
}

// Reports `bytes` of acknowledged data that are still stored for `cause`, unless that is below detect.held_min_bytes.
// `add_details` is a callback that extends the finding. `offloaded` is the part of `bytes` that is in tiered storage.
template <class AddDetails>
void report_held_bytes(const TopicContext& c, const Cause& cause, std::int64_t bytes, AddDetails add_details,
                       RuleOutput& out, std::int64_t offloaded = 0) {
  if (!reaches_held_min_bytes(bytes, c.thresholds)) return;
  auto& finding = out.add_topic(c.topic);
  finding.severity = cause.severity;
  finding.summary = fmt::format("{} {}", format_stored_bytes(bytes, offloaded), cause.text);
  finding.cause = cause.kind;
  finding.stored_as = cause.stored_as;
  finding.remedy = cause.remedy;
  finding.bytes = bytes;
  finding.rule_values = model::RuleValues{.offloaded_bytes = offloaded};
  finding.details = {{"cause", name_of(finding.cause)}, {"bytes", bytes}};
  if (offloaded > 0) finding.details.emplace_back("offloaded_bytes", offloaded);
  add_details(finding.details);
}

// Returns true if the cursor positions and the ledger list are recent enough to use.
bool is_fresh(const TopicContext& c) {
  bool durable = false;
  for (const auto& context : c.cursors) {
    if (context.cursor.kind == model::CursorKind::kReader) continue;
    if (!context.position_fresh) return false;
    durable = true;
  }
  const OptionalTime read_ms = later_of(c.topic.internal_stats_at_ms, c.topic.internal_info_at_ms);
  const Duration max_age = c.topic.refresh_interval + 2 * c.snapshot.interval;
  return durable || is_at_or_before(c.snapshot.at_ms, read_ms + max_age);
}

bool exceeds_ledger_size_limit(const TopicContext& c, const model::Ledger& last) {
  const auto& broker = c.snapshot.defaults;
  const auto over = [](std::optional<std::int64_t> value, std::int64_t limit) { return value && *value > limit; };
  return (broker.max_ledger_entries && over(last.entries, *broker.max_ledger_entries)) ||
         (broker.max_ledger_megabytes && over(last.bytes.value_or(0) / kMebibyte, *broker.max_ledger_megabytes));
}

std::int64_t minutes_to_ms(std::int64_t minutes) { return std::min<std::int64_t>(minutes, 1 << 30) * 60000; }

// The broker rolls a ledger over at its maximum age plus up to 5% jitter. It rolls a full ledger over at the next
// publish after the minimum age.
bool rollover_is_overdue(const TopicContext& c) {
  if (!c.topic.ledger_open || !c.topic.last_ledger_created_ms || !c.topic.internal_stats_at_ms) return false;
  const auto& broker = c.snapshot.defaults;
  const auto age =
      *c.topic.internal_stats_at_ms - *c.topic.last_ledger_created_ms - 1000 * retention_check_seconds(c.snapshot);
  if (broker.max_rollover_minutes.value_or(0) > 0 && age > minutes_to_ms(*broker.max_rollover_minutes) / 20 * 21)
    return true;
  const bool may_roll = broker.min_rollover_minutes && age > minutes_to_ms(*broker.min_rollover_minutes);
  return may_roll && c.topic.rate_in > 0 && exceeds_ledger_size_limit(c, c.trim->topic.ledgers->list().back());
}

void report_last_ledger(const TopicContext& c, const retention::UnpinnedBytes& held, RuleOutput& out) {
  const auto add_details = [&](model::Details& details) {
    details.emplace_back("ledger_id", c.trim->topic.ledgers->list().back().id);
    if (c.topic.last_ledger_created_ms) details.emplace_back("ledger_created_ms", *c.topic.last_ledger_created_ms);
    const auto limit = c.snapshot.defaults.max_rollover_minutes;
    if (limit) details.emplace_back("max_rollover_minutes", *limit);
  };
  if (c.topic.terminated) return report_held_bytes(c, kTerminated, held.last, add_details, out);
  report_held_bytes(c, rollover_is_overdue(c) ? kRolloverOverdue : kOpenLedger, held.last, add_details, out);
}

void report_retained(const TopicContext& c, const retention::UnpinnedBytes& held, RuleOutput& out) {
  const auto retention = model::effective_retention(c.snapshot, c.topic);
  if (!retention.value) return;
  const auto add_details = [&](model::Details& details) {
    details.emplace_back("retention_minutes", retention.value->minutes);
    details.emplace_back("retention_megabytes", retention.value->megabytes);
    details.emplace_back("retention_source", std::string(model::name_of(retention.source)));
  };
  report_held_bytes(c, kRetention, held.retained, add_details, out, held.retained_offloaded);
}

// Returns a reader that has not yet passed `ledger`, or nullptr.
const model::CursorView* reader_behind(const TopicContext& c, std::int64_t ledger) {
  const auto& topic = c.trim->topic;
  for (const auto& cursor : c.topic.cursors) {
    const bool reads = cursor.kind == model::CursorKind::kReader && cursor.mark_delete;
    if (reads && retention::first_needed_ledger(topic, *cursor.mark_delete) <= ledger) return &cursor;
  }
  return nullptr;
}

// Returns true if the slowest cursor moved past `ledger` or was deleted within the last two retention check intervals.
// The broker may not have had time to delete the ledger yet.
bool released_recently(const TopicContext& c, std::int64_t ledger) {
  const auto since = c.snapshot.at_ms - 2000 * retention_check_seconds(c.snapshot);
  const auto& bound = c.history.topic_level.oldest_needed_ledger;
  const auto before = bound.before(since);
  if (before && before->value > ledger) return false;
  const auto oldest = bound.oldest();
  if (oldest && oldest->value <= ledger) return true;
  const auto& removed = c.history.cursors;
  if (std::any_of(removed.begin(), removed.end(),
                  [&](const auto& context) { return is_at_or_before(since, context.second.lifetime.removed_ms); }))
    return true;
  const auto slowest = retention::oldest_needed_ledger(c.trim->topic);
  return std::any_of(c.topic.cursors.begin(), c.topic.cursors.end(), [&](const auto& cursor) {
    return cursor.kind != model::CursorKind::kReader && is_at_or_before(since, cursor.mark_delete_advanced_ms) &&
           retention::first_needed_ledger(c.trim->topic, *cursor.mark_delete) == slowest;
  });
}

void report_deletable_ledgers(const TopicContext& c, const retention::UnpinnedBytes& held, RuleOutput& out) {
  // Find the first ledger that a reader still needs, and the first that the cursors passed only recently. Each
  // condition also holds for all newer ledgers, so a binary search avoids checking every cursor for every ledger.
  const auto& ids = held.deletable_ids;
  const auto first_unread = std::ranges::partition_point(
      ids, [&](auto id) { return !c.trim->topic.behavior.readers_pin || reader_behind(c, id) == nullptr; });
  const auto first_recent = std::partition_point(ids.begin(), first_unread, [&](auto id) {
    return c.topic.loaded != model::Loaded::kYes || !released_recently(c, id);
  });
  const auto add_size = [&](std::int64_t sum, auto id) {
    return sum + c.trim->topic.ledgers->find(id)->bytes.value_or(0);
  };
  const auto recent = std::accumulate(first_recent, first_unread, std::int64_t{0}, add_size);
  const auto reader = first_unread != ids.end() ? reader_behind(c, ids.back())->name : std::string{};
  const auto name_reader = [&](model::Details& details) { details.emplace_back("reader", reader); };
  report_held_bytes(c, kReader, std::accumulate(first_unread, ids.end(), std::int64_t{0}, add_size), name_reader, out);
  const auto seconds = retention_check_seconds(c.snapshot);
  const auto when = [&](model::Details& details) { details.emplace_back("retention_check_seconds", seconds); };
  report_held_bytes(c, kPendingTrim, recent, when, out);
}

void report_unloaded(const TopicContext& c, const retention::UnpinnedBytes& held, RuleOutput& out) {
  const auto add_details = [&](model::Details& details) {
    details.add_if_known("not_loaded_at_ms", c.topic.confirmed_unloaded_ms);
  };
  report_held_bytes(c, kUnloaded, held.deletable, add_details, out, held.deletable_offloaded);
}

// Adds to `details` the durable cursors that are on the last entry of a closed, fully acknowledged ledger.
void add_boundary_cursors(const TopicContext& c, model::Details& details) {
  constexpr std::int64_t kMaxNames = 20;
  const auto& topic = c.trim->topic;
  const auto& ledgers = *topic.ledgers;
  std::string names;
  std::int64_t count = 0;
  if (topic.durable.empty()) return;
  const auto needed = ledgers.normalise(std::ranges::min(topic.durable));
  for (std::size_t i = 0; i < topic.durable.size(); ++i) {
    const auto& position = topic.durable[i];
    const bool open = c.topic.ledger_open && position.ledger_id == ledgers.list().back().id;
    if (open || position > needed || ledgers.find(position.ledger_id) == nullptr ||
        !model::at_end_of_ledger(ledgers, position))
      continue;
    if (++count <= kMaxNames) names += (count > 1 ? ", " : "") + c.topic.cursors[c.trim->cursor_indices[i]].name;
  }
  details.emplace_back("cursors", std::move(names));
  details.emplace_back("cursor_count", count);
}

void check(const TopicContext& c, RuleOutput& out) {
  report_held_bytes(c, kCompacted, c.topic.compacted_bytes, [](model::Details&) {}, out);
  if (!c.trim || !is_fresh(c)) return;
  auto held = retention::unpinned_bytes_when_read(c.trim->topic, c.topic);
  report_retained(c, held, out);
  if (c.topic.loaded == model::Loaded::kNo) return report_unloaded(c, held, out);
  if (c.trim->topic.behavior.last_entry_pins_ledger && !c.topic.ledger_open) {
    // The last ledger is full and closed. The broker creates the next one only when a message is published.
    held.boundary += std::exchange(held.last, 0);
  }
  report_held_bytes(
      c, kCursorAtLedgerEnd, held.boundary, [&](model::Details& details) { add_boundary_cursors(c, details); }, out);
  report_last_ledger(c, held, out);
  report_deletable_ledgers(c, held, out);
}

// Reports partitioned topics whose acknowledged data reaches detect.held_min_bytes in total, but on no single
// partition. The per-partition check misses those.
void check_partitioned_topics(const ClusterContext& c, RuleOutput& out) {
  for (const auto& topic : c.evaluation.storage.largest_topics) {
    const auto partitions = c.evaluation.partitions_of(topic.name);
    for (const auto& [cause, of_storage] :
         {std::pair(kRetention, model::Cause::kRetention), std::pair(kRetention, model::Cause::kOffloadFails),
          std::pair(kCompacted, model::Cause::kCompacted), std::pair(kOpenLedger, model::Cause::kOpenLedger)}) {
      const auto bytes = topic.stored[of_storage];
      if (partitions.size() < 2 || !reaches_held_min_bytes(bytes, c.thresholds) ||
          std::ranges::any_of(partitions, [&](auto partition) {
            return reaches_held_min_bytes(c.evaluation.find_topic(partition)->totals.topics.stored[of_storage],
                                          c.thresholds);
          }))
        continue;
      const bool estimated = topic.stored.estimated > 0;
      auto& finding = out.add(topic.name);
      finding.topic = topic.name;
      finding.ns = model::namespace_of(topic.name);
      finding.summary = fmt::format("On {} partitions, {}{} {}", partitions.size(), estimated ? "an estimated " : "",
                                    format_bytes(bytes), cause.text);
      finding.cause = cause.kind;
      finding.stored_as = cause.stored_as;
      finding.remedy = cause.remedy;
      finding.bytes = bytes;
      finding.details = {{"cause", name_of(finding.cause)},
                         {"bytes", bytes},
                         {"partitions", std::ssize(partitions)},
                         {"estimated", estimated}};
    }
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kHeldWithoutCursor,
    .level = model::Level::kTopic,
    .severity = model::Severity::kInfo,
    .reads_internal_stats = true,
    .description = "A topic stores data that no durable cursor pins.",
    .needs = "One poll.",
    .remedy = kRemedyByCause,
    .check_topic = check,
    .check_cluster = check_partitioned_topics,
};

}  // namespace tidemark::detector::rules::held_without_cursor
