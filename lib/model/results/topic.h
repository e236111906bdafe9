#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/finding.h"
#include "model/freed_by_removal.h"
#include "model/results/forecast.h"
#include "model/results/totals.h"

namespace tidemark::model {
struct TopicView;
}

namespace tidemark::results {

// The teams that are responsible for a topic's data (not the owning broker). A name is empty if the team is unknown.
struct StorageOwners {
  std::string backlog;       // the owner of the slowest cursor
  std::string acknowledged;  // the owner of the topic
};

// The result for one partition or non-partitioned topic.
struct Topic {
  // Returns the verdict of the cursor with this name, or nullptr.
  const model::CursorVerdict* find(std::string_view cursor) const;
  // Returns what is freed if the selected cursors are removed, or have caught up.
  model::FreedStorage freed_without(const std::function<bool(const model::CursorVerdict&)>& is_removed) const;

  std::string_view name;
  model::Loaded loaded = model::Loaded::kUnknown;
  Totals totals;
  StorageOwners owners;
  std::vector<model::CursorVerdict> cursors;  // sorted by name, like model::TopicView::cursors
  model::FreedByRemoval freed = {};           // empty if all cursors are healthy and have a consumer
  bool has_own_projection = false;            // the forecast counts the topic individually
  // The inputs for forecasting the topic's size. Set only if `has_own_projection` and there is enough data: the publish
  // rate must be known, and the topic must have ledger close times or a growing backlog.
  std::optional<TopicProjection> projection = {};
  bool needed_by_rule = false;  // a cluster-wide rule reads the topic; see detector::Rule::needs_topic
};

using TopicPtr = std::shared_ptr<const Topic>;

// What a search can test without unpacking the topic.
struct TopicFlags {
  static TopicFlags of(const Topic& topic);

  model::StateSet states;                     // the last_known_state() of each cursor
  bool notable : 1 = false;                   // a cursor appears in reports; see model::is_notable()
  bool has_leftover : 1 = false;              // see model::may_be_leftover()
  bool has_named_cause : 1 = false;           // see model::names_cursor()
  bool restored_from_prometheus : 1 = false;  // see model::CursorVerdict
  bool has_owner : 1 = false;                 // a cursor has one
  bool has_projection : 1 = false;
  bool has_projected_backlog : 1 = false;
  bool needed_by_rule : 1 = false;
};

}  // namespace tidemark::results
