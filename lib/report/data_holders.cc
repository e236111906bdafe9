#include "report/data_holders.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <string_view>

#include "model/finding.h"
#include "model/freed_by_removal.h"
#include "model/ledgers.h"
#include "model/policies.h"
#include "model/policy_values.h"
#include "model/results/evaluation.h"
#include "model/results/topic.h"
#include "model/snapshot.h"
#include "model/states.h"
#include "model/topic_view.h"
#include "plan/plan.h"

namespace tidemark::report {
namespace {

using RemovedNames = std::set<std::string_view>;

bool has_unread_closed_ledger(const model::TopicView& view, const model::CursorVerdict& cursor) {
  // The last ledger of an unloaded topic is closed by its next load, and a scalable topic lists no ledgers.
  if (view.loaded == model::Loaded::kNo || !cursor.mark_delete) return true;
  const model::Ledger* next = view.ledgers.ledger_of_next_entry(*cursor.mark_delete);
  return next != nullptr && next != &view.ledgers.list().back();
}

bool is_chain_of_open_ledger(const model::FreedByRemoval::Chain& chain) {
  return !chain.empty() && chain.back().frees.after_rollover_bytes > 0;
}

void add_closed_ledger_holders(const results::Topic& topic, const RemovedNames& removed, DataHolders& holders) {
  const auto is_removed = [&](const auto& step) { return removed.contains(topic.cursors[step.cursor].cursor); };
  for (const model::FreedByRemoval::Chain& chain : topic.freed.chains) {
    const auto slowest_removed = std::ranges::find_if(chain, is_removed);
    if (slowest_removed == chain.end() || is_chain_of_open_ledger(chain)) continue;
    for (const auto& step : std::ranges::subrange(chain.begin(), slowest_removed))
      holders.cursors.emplace(topic.cursors[step.cursor].cursor);
    const model::CursorVerdict& cursor = topic.cursors[slowest_removed->cursor];
    holders.retention = holders.retention || cursor.kept_by_retention;
    for (const std::string_view other : tied_with(cursor)) {
      if (!removed.contains(other)) holders.cursors.emplace(other);
    }
  }
}

void add_open_ledger_holders(const results::Topic& topic, const RemovedNames& removed, DataHolders& holders) {
  holders.open_ledger = true;
  for (const model::FreedByRemoval::Chain& chain : topic.freed.chains | std::views::filter(is_chain_of_open_ledger)) {
    for (const model::FreedByRemoval::Step& step : chain) {
      const std::string_view name = topic.cursors[step.cursor].cursor;
      if (!removed.contains(name)) holders.cursors.emplace(name);
    }
  }
}

}  // namespace

DataHolders find_data_holders(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                              const plan::Removals& removals) {
  std::map<std::string_view, RemovedNames> by_partition;
  for (const plan::PlannedRemoval* removal : removals) {
    for (const plan::PlannedCursor& cursor : removal->cursors) {
      if (cursor.backlog_bytes != 0) by_partition[cursor.topic].insert(removal->subscription);
    }
  }
  DataHolders holders;
  for (const auto& [name, removed] : by_partition) {
    const results::TopicPtr topic = evaluation.find_topic(name);
    const std::shared_ptr<const model::TopicView> view = evaluation.find_view(name);
    const auto needs_closed = [&](std::string_view one) { return has_unread_closed_ledger(*view, *topic->find(one)); };
    if (std::ranges::any_of(removed, needs_closed)) {
      add_closed_ledger_holders(*topic, removed, holders);
      continue;
    }
    add_open_ledger_holders(*topic, removed, holders);
    const std::optional<model::Retention> policy = model::effective_retention(snapshot, *view).value;
    holders.retention = holders.retention || (policy && model::retains_acknowledged_data(*policy));
  }
  return holders;
}

}  // namespace tidemark::report
