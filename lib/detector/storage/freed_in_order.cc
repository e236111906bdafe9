#include "detector/storage/freed_in_order.h"

#include <algorithm>
#include <limits>
#include <map>
#include <numeric>

#include "base/units.h"
#include "model/disk_size.h"
#include "pulsar/retention/open_ledger.h"
#include "pulsar/retention/segments.h"
#include "pulsar/retention/view.h"

namespace tidemark::detector {
namespace {

// Credits the open ledger to the removal of its last holder. `freed` has one entry for each of `subscriptions`.
void add_open_ledger(const retention::OpenLedger& open, const std::vector<std::string_view>& subscriptions,
                     std::vector<model::FreedStorage>& freed) {
  std::map<std::string_view, std::size_t> removal_index;
  for (std::size_t i = 0; i < subscriptions.size(); ++i) removal_index.emplace(subscriptions[i], i);
  const auto is_removed = [&](std::string_view name) { return removal_index.contains(name); };
  if (!open.is_freed_by(is_removed)) return;
  std::size_t last_holder = 0;
  for (const std::string_view name : open.holders) last_holder = std::max(last_holder, removal_index.at(name));
  freed[last_holder].after_rollover_bytes = open.bytes;
}

}  // namespace

std::vector<model::FreedStorage> freed_in_order(const model::Snapshot& snapshot, const model::TopicView* view,
                                                const std::vector<std::string_view>& subscriptions) {
  std::vector<model::FreedStorage> freed(subscriptions.size(), model::kUnknownSize);
  if (view == nullptr) return freed;
  retention::Topic trimmed;
  trimmed.behavior = retention::trim_behavior_for_version(snapshot.version);
  std::vector<std::size_t> cursor_of;
  if (view->scalable) {
    cursor_of.resize(view->cursors.size());
    std::iota(cursor_of.begin(), cursor_of.end(), 0);
  } else if (!retention::fill_trim_inputs(snapshot, *view, trimmed, cursor_of)) {
    return freed;
  }
  std::map<std::string_view, std::size_t> index;
  for (std::size_t i = 0; i < cursor_of.size(); ++i) index[view->cursors[cursor_of[i]].name] = i;
  std::vector<std::size_t> order;
  for (const auto name : subscriptions) {
    const auto at = index.find(name);
    if (at == index.end()) return freed;
    order.push_back(at->second);
  }
  const auto total = view->scalable ? retention::freed_from_segments(snapshot, *view, order)
                                    : retention::freed_in_order(trimmed, order);
  const auto offloaded = view->scalable ? decltype(total)(order.size())
                                        : retention::freed_in_order(retention::offloaded_part(trimmed), order);
  for (std::size_t i = 0; i < order.size(); ++i) {
    if (!total[i]) continue;
    const std::int64_t on_bookies = *total[i] - offloaded[i].value_or(0);
    freed[i] = {*total[i], offloaded[i].value_or(0), true, model::size_on_disk(snapshot, *view, on_bookies)};
  }
  add_open_ledger(retention::find_open_ledger(snapshot, *view), subscriptions, freed);
  return freed;
}

}  // namespace tidemark::detector
