#include "history/cursor/exported.h"

#include <algorithm>
#include <utility>

#include "history/cursor/age.h"
#include "model/snapshot.h"

namespace tidemark::history {
namespace {

// Times this close together describe the same event. The broker's timestamps for a new subscription and for its first
// consumer were measured to differ by 2 to 6 ms.
constexpr TimeMs kSameEventMs = 1000;

// True if the cursor has neither moved nor acknowledged entries behind a hole since the export.
bool is_unchanged(const CursorHistory& history, const model::TopicView& topic, const model::CursorView& cursor,
                  const Exported& exported) {
  // Only the first model::kMaxAckRanges ranges are parsed. The history counts one entry for each other range, and the
  // export counts none, so subtract those to make the two counts comparable.
  const auto unlisted_ranges = std::max<std::int64_t>(0, cursor.acked_ranges - std::ssize(cursor.acked));
  if (history.acked_entries.value_or(0) - unlisted_ranges > exported.acked_entries) return false;
  return *exported.mark_delete == *history.mark_delete ||
         topic.ledgers.normalise(*exported.mark_delete) == topic.ledgers.normalise(*history.mark_delete);
}

}  // namespace

std::size_t ExportedCursors::cursors() const {
  std::size_t count = 0;
  for (const auto& [name, topic] : topics) count += topic.cursors.size();
  return count;
}

void ExportedCursors::add(ExportedCursors others) {
  for (auto& [name, topic] : others.topics) {
    auto& known = topics[name];
    known.queried_ms = topic.queried_ms;
    for (auto& [cursor, exports] : topic.cursors) {
      auto& all = known.cursors[cursor];
      all.insert(all.end(), exports.begin(), exports.end());
      std::stable_sort(all.begin(), all.end(), [](const Exported& a, const Exported& b) { return a.at > b.at; });
    }
  }
}

void ExportedCursors::shift(Duration by) {
  for (auto& [name, topic] : topics) {
    topic.queried_ms += by.count();
    for (auto& [cursor, exports] : topic.cursors) {
      for (auto& item : exports) {
        item.at += by.count();
        item.latest += by.count();
        if (item.earliest) *item.earliest += by.count();
        if (item.state != model::State::kUnknown) item.state_since_ms += by.count();
      }
    }
  }
}

TimeMs newest_list(const model::TopicView& topic) {
  return std::max({topic.broker_stats_at_ms, topic.stats_at_ms, topic.internal_at_ms, topic.info_at_ms});
}

void ExportedCursors::retain_monitored(model::TopicSource& monitored, TimeMs now) {
  if (topics.empty()) return;
  decltype(topics) kept;
  for (std::size_t i = 0; i < monitored.size(); ++i) {
    const auto known = topics.find(monitored.name(i));
    if (known == topics.end()) continue;
    const auto topic = monitored.view(i);
    auto& [queried_ms, cursors] = known->second;
    const auto listed_ms = newest_list(*topic);
    const auto monitored_ms = std::max({queried_ms, listed_ms, topic->absent_at_ms});
    if (now - monitored_ms > kExportGap.count()) continue;
    // Drop samples of deleted cursors: a later cursor with the same name is a different subscription.
    if (listed_ms != 0)
      std::erase_if(cursors, [&](const auto& cursor) { return !model::find_cursor(*topic, cursor.first); });
    if (!cursors.empty()) kept.insert(topics.extract(known));
  }
  topics = std::move(kept);
}

void restore_state(CursorHistory& history, const Exported& newest) {
  if (history.evaluated || !model::is_leftover(newest.state)) return;
  history.evaluated = true;
  history.state = newest.state;
  history.severity = model::descriptor_of(newest.state).severity;
  history.state_since_ms = newest.state_since_ms;
}

std::optional<Interval> missed_activity(const CursorHistory& history, const model::TopicView& topic,
                                        const model::CursorView& cursor, std::span<const Exported> exports) {
  const auto newest = std::ranges::max_element(exports, {}, &Exported::earliest);
  const auto known = last_activity(history, topic, cursor).latest;
  if (newest == exports.end() || !known || newest->earliest <= *known + kSameEventMs) return std::nullopt;
  return Interval{*newest->earliest, std::max(*newest->earliest, newest->latest)};
}

void restore_activity(CursorHistory& history, const model::TopicView& topic, const model::CursorView& cursor,
                      std::span<const Exported> newest_first, TimeMs queried_ms) {
  // Without a position, nothing confirms that a scalable topic's subscription has stayed idle since it was exported.
  if (topic.scalable && !history.activity && newest_first.front().at + kExportGap.count() >= queried_ms)
    history.no_activity_since_ms = newest_first.front().latest;
  if (!history.mark_delete) return;
  auto known = last_activity(history, topic, cursor);
  // The cursor is known to have been idle since this time. Prometheus samples may move it earlier.
  auto idle_since = std::min(known.confirmed.value_or(queried_ms), queried_ms);
  TimeMs unobserved_until_ms = 0;
  auto earliest = known.earliest;
  auto frozen_since = history.frozen_since_ms;
  // A Prometheus sample without a cursor position cannot prove that the cursor stayed idle, but it still gives a lower
  // bound on the time of the cursor's last activity.
  for (const auto& exported : newest_first) {
    if (!exported.mark_delete) earliest = std::max(earliest, exported.earliest);
  }
  // Extend the cursor's idle period backwards using the samples of earlier Tidemark instances. Stop at a monitoring gap
  // or at a different cursor position.
  for (const auto& exported : newest_first) {
    if (!exported.mark_delete) continue;
    // Several Tidemark instances may have exported the cursor at the same time. All must match its current position.
    const bool elsewhere = std::any_of(newest_first.begin(), newest_first.end(), [&](const auto& other) {
      return other.at == exported.at && other.mark_delete && !is_unchanged(history, topic, cursor, other);
    });
    if (elsewhere) break;
    if (earliest && exported.latest + kSameEventMs < *earliest) break;
    if (exported.earliest) earliest = std::max(*exported.earliest, earliest.value_or(*exported.earliest));
    // Unconfirmed broker timestamps can bridge a gap, but the time before it is then an estimate too.
    const auto covered_ms = exported.at + kExportGap.count();
    if (covered_ms < std::min(idle_since, known.latest.value_or(idle_since))) break;
    if (covered_ms < idle_since) unobserved_until_ms = std::max(unobserved_until_ms, idle_since);
    idle_since = std::min(idle_since, exported.latest);
    frozen_since = std::min(frozen_since, exported.at);
  }
  if (idle_since >= known.confirmed.value_or(queried_ms)) return;
  if (history.activity) {
    // This process observed the cursor's last activity itself, so Prometheus data may only make its time more precise.
    if (idle_since < queried_ms && idle_since > history.activity->earliest)
      history.activity = Interval{std::min(earliest.value_or(idle_since), idle_since), idle_since};
    return;
  }
  history.frozen_since_ms = frozen_since;
  history.confirmed_since_ms = idle_since;
  history.unobserved_until_ms = unobserved_until_ms;
  if (earliest) history.activity_at_ms = std::min(*earliest, idle_since);
  history.from_export = true;
}

}  // namespace tidemark::history
