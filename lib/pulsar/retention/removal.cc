#include "pulsar/retention/removal.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "model/disk_size.h"
#include "model/policies.h"
#include "pulsar/retention/pins.h"
#include "pulsar/retention/view.h"

namespace tidemark::retention {
namespace {

using Chain = model::FreedByRemoval::Chain;

// Returns the cursors that would keep the open ledger after its rollover, which by default takes at most four hours.
Chain open_ledger_chain(const model::TopicView& view, const Topic& topic, std::span<const std::size_t> cursor_indices) {
  // Loading a topic closes its last ledger, so freed_from_closed_ledgers() already has that ledger.
  if (view.terminated || topic.unloaded) return {};
  if (!topic.retention || model::retains_acknowledged_data(*topic.retention)) return {};
  const std::int64_t bytes = view.ledgers.list().back().bytes.value_or(0);
  Chain holders;
  for (const std::size_t index : cursor_indices) {
    const model::CursorView& cursor = view.cursors[index];
    // A consumer that keeps up usually has a few messages in flight.
    const bool keeps_up =
        cursor.consumers > 0 && pinned_at_least(view.ledgers, *cursor.mark_delete).bytes <= bytes / 10;
    if (!keeps_up && pins_entries(view.ledgers, *cursor.mark_delete) != false) holders.push_back({index});
  }
  if (!holders.empty()) holders.back().frees.after_rollover_bytes = bytes;
  return holders;
}

// On each segment, a removal frees the difference between the largest backlog before and after it. That includes the
// open ledger. Under a retention policy, the result depends on the age of the ledgers, which is unknown.
model::FreedByRemoval freed_from_segments(const model::Snapshot& snapshot, const model::TopicView& view) {
  std::map<std::int64_t, Chain> by_segment;
  for (std::size_t i = 0; i < view.cursors.size(); ++i) {
    if (view.cursors[i].kind == model::CursorKind::kReader) continue;
    for (const model::SegmentCursor& own : view.cursors[i].segments)
      by_segment[own.segment].push_back({i, {.bytes = std::max<std::int64_t>(0, own.backlog_bytes)}});
  }
  const std::optional<model::Retention> policy = model::effective_retention(snapshot, view).value;
  const bool keeps_nothing = policy && (policy->minutes == 0 || policy->megabytes == 0);
  const bool keeps_everything = policy && policy->minutes < 0 && policy->megabytes < 0;
  model::FreedByRemoval freed{.chains = {Chain{}}};
  if (keeps_everything) return freed;
  for (auto& [segment, chain] : by_segment) {
    std::ranges::stable_sort(chain, std::greater{}, [](const auto& step) { return step.frees.bytes; });
    for (std::size_t i = 0; i < chain.size(); ++i) {
      model::FreedStorage& frees = chain[i].frees;
      if (i + 1 < chain.size()) frees.bytes -= chain[i + 1].frees.bytes;
      frees.disk_bytes = model::size_on_disk(snapshot, view, frees.bytes);
      if (!keeps_nothing && frees.bytes > 0) frees = model::kUnknownSize;
    }
    freed.chains.push_back(std::move(chain));
  }
  return freed;
}

}  // namespace

model::FreedByRemoval freed_by_removal(const model::Snapshot& snapshot, const model::TopicView& view) {
  if (view.scalable) return freed_from_segments(snapshot, view);
  Topic topic;
  topic.behavior = trim_behavior_for_version(snapshot.version);
  std::vector<std::size_t> cursor_indices;
  if (!fill_trim_inputs(snapshot, view, topic, cursor_indices)) return {};
  return freed_by_removal(snapshot, view, topic, cursor_indices);
}

model::FreedByRemoval freed_by_removal(const model::Snapshot& snapshot, const model::TopicView& view,
                                       const Topic& topic, std::span<const std::size_t> cursor_indices) {
  model::FreedByRemoval freed = freed_from_closed_ledgers(topic);
  for (auto& [cursor, frees] : freed.chains.at(0)) {
    cursor = cursor_indices[cursor];
    if (frees.bytes > 0) frees.disk_bytes = model::size_on_disk(snapshot, view, frees.bytes - frees.offloaded_bytes);
  }
  if (Chain open = open_ledger_chain(view, topic, cursor_indices); !open.empty())
    freed.chains.push_back(std::move(open));
  return freed;
}

std::vector<std::size_t> indices_of(const model::TopicView& view, std::span<const std::string_view> names) {
  std::vector<std::size_t> indices;
  for (const std::string_view name : names)
    indices.push_back(static_cast<std::size_t>(model::find_cursor(view, name) - view.cursors.data()));
  return indices;
}

}  // namespace tidemark::retention
