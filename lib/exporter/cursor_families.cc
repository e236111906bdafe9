// Metrics for individual cursors and subscription groups. metrics.max_cursor_series limits both.
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "exporter/metric_families.h"
#include "exporter/partly_read.h"

namespace tidemark::exporter {
namespace {

template <auto field>
void export_cursor_field(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) out.add(labels, (cursor->*field).get());
}

// Exports the ledger ID or the entry ID of each cursor's mark-delete position.
template <auto field>
void export_mark_delete_field(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    if (cursor->mark_delete) out.add(labels, (*cursor->mark_delete).*field);
  }
}

// Adds a sample of bytes in tiered storage, unless it is 0. Clusters without tiered storage then have no such series.
void add_offloaded_bytes_sample(Samples& out, const LabelSet& labels, std::int64_t bytes) {
  if (bytes > 0) out.add(labels, bytes);
}

void export_cursor_reclaimable_bytes(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    if (results::lacks_consumer(*cursor)) out.add(labels, cursor->reclaimable_bytes.get());
  }
}

void export_cursor_offloaded_bytes(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    if (results::lacks_consumer(*cursor))
      add_offloaded_bytes_sample(out, labels, offloaded_or_zero(*cursor).reclaimable);
  }
}

void export_group_offloaded_bytes(Samples& out, const MetricSource& source) {
  for (const auto& [key, group] : source.groups)
    add_offloaded_bytes_sample(out, group.second, group.first.offloaded.reclaimable);
}

// Exports the age that decides each cursor's state. For a suspect, that is the age of its backlog, which proves no
// inactivity. The restore from Prometheus does not read this metric; see export_last_activity().
void export_cursor_age(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    std::optional<std::int64_t> age_ms;
    if (const std::optional<Duration> age = model::age_to_display(*cursor, source.evaluation->at_ms))
      age_ms = age->count();
    bool is_confirmed = !cursor->age.confirmed_since_ms && !cursor->assumes_inactivity;
    if (last_known_state(*cursor) == model::State::kSuspect && cursor->backlog_age_ms.get() > age_ms) {
      age_ms = cursor->backlog_age_ms.get();
      is_confirmed = false;
    }
    out.add(labels.with("confirmed", is_confirmed ? "true" : "false"), seconds(age_ms));
  }
}

void export_backlog_age(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) out.add(labels, seconds(cursor->backlog_age_ms.get()));
}

// Exports each cursor's last activity time. Other Tidemark instances read it back from Prometheus, so it is converted
// to the brokers' clock, which they all share.
void export_last_activity(Samples& out, const MetricSource& source) {
  const auto clock_offset = source.snapshot->clock_offset;
  for (const auto& [cursor, labels] : source.cursors) {
    // Skip cursors whose inactivity is assumed rather than proven. A Tidemark instance that restores its history from
    // these series takes them as proof that the cursor was inactive until the last sample.
    const auto& inactivity = cursor->inactivity;
    if (!inactivity.confirmed_since_ms || cursor->assumes_inactivity) continue;
    out.add(labels.with("bound", "earliest"), seconds(inactivity.used_ms + clock_offset));
    out.add(labels.with("bound", "latest"), seconds(inactivity.confirmed_since_ms + clock_offset));
  }
}

void export_individually_acked_entries(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    if (cursor->hole) out.add(labels, cursor->hole->acked_entries_behind);
  }
}

void export_state_start_time(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    out.add(labels.with("state", model::name_of(last_known_state(*cursor))), seconds(cursor->state_since_ms));
  }
}

template <auto field>
void export_group_field(Samples& out, const MetricSource& source) {
  for (const auto& [key, group] : source.groups) out.add(group.second, group.first.*field);
}

void export_group_backlog_age(Samples& out, const MetricSource& source) {
  for (const auto& [key, group] : source.groups) out.add(group.second, seconds(group.first.backlog_age_ms));
}

LabelSet owned_group_labels(const MetricSource& source, const OwnedGroupKey& key) {
  const auto& [ns, group] = key.group;
  return source.namespace_labels(ns).with("group", group).with("subscription_owner", key.owner);
}

// Exports the number of subscriptions without a consumer per name pattern, such as "web-*". Muted ones are left out.
// Patterns beyond metrics.max_cursor_series get no `group` label, but still count in the totals.
void export_group_subscription_counts(Samples& out, const MetricSource& source) {
  for (const auto& [key, group] : source.owned_groups) {
    const LabelSet labels = owned_group_labels(source, key);
    for (const auto& [state, count] : group.subscriptions) out.add(labels.with("state", state), count);
  }
}

void export_group_cumulative_pinned_bytes(Samples& out, const MetricSource& source) {
  for (const auto& [key, group] : source.owned_groups)
    out.add(owned_group_labels(source, key), group.cumulative_pinned_bytes);
}

// Returns a label value such as "2,3,5". A long list is cut, and then ends with ",...".
std::string partition_list(std::span<const int> indices) {
  constexpr std::size_t kMaxListed = 32;
  const auto listed = indices.first(std::min(indices.size(), kMaxListed));
  return fmt::format("{}{}", fmt::join(listed, ","), indices.size() > kMaxListed ? ",..." : "");
}

// Each series raises an alert, so the limit is that of the findings.
void export_unread_partitions(Samples& out, const MetricSource& source) {
  std::vector<PartlyReadSubscription> subscriptions = find_partly_read(*source.evaluation);
  subscriptions.resize(std::min(subscriptions.size(), source.limits.max_finding_series));
  for (const PartlyReadSubscription& one : subscriptions) {
    out.add(source.namespace_labels(model::namespace_of(one.topic))
                .with("topic", one.topic)
                .with("subscription", one.name)
                .with("subscription_owner", one.owner)
                .with("partitions", partition_list(one.unread_partitions)),
            one.unread_partitions.size());
  }
}

// Exports the group or cursor name whose backlog uses the most space on the bookies. Both are candidates, because the
// groups lack the cursors that are in use, and the cursors lack those beyond metrics.max_cursor_series.
void export_largest_backlog(Samples& out, const MetricSource& source) {
  std::map<std::pair<std::string_view, std::string_view>, std::int64_t> by_cursor_name;
  for (const auto& [cursor, labels] : source.cursors) {
    if (cursor->on_shadow_topic) continue;
    const std::int64_t on_bookies = known_pinned_bytes(*cursor) - offloaded_or_zero(*cursor).pinned;
    by_cursor_name[{model::namespace_of(cursor->topic), cursor->cursor}] += on_bookies;
  }

  LabelSet largest;
  std::int64_t largest_bytes = 0;
  const auto consider = [&](std::string_view ns, std::string_view name, std::int64_t bytes) {
    if (bytes <= largest_bytes) return;
    largest = source.namespace_labels(ns).with("group", name);
    largest_bytes = bytes;
  };
  for (const auto& [key, group] : source.groups) {
    const results::PinnedTotals& sizes = group.first;
    consider(key.first, key.second, sizes.pinned_bytes.value_or(0) - sizes.offloaded.pinned);
  }
  for (const auto& [key, bytes] : by_cursor_name) consider(key.first, key.second, bytes);
  if (largest_bytes > 0) out.add(largest, largest_bytes);
}

constexpr auto kCursorFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_cursor_age_seconds",
     "Age that decides the cursor's state: how long it has been inactive or stuck, or the backlog age of a suspect. "
     "An estimate if confirmed is false.",
     export_cursor_age},
    {"tidemark_cursor_backlog_age_seconds",
     "Lower bound on the age of the cursor's oldest unacknowledged message. Absent if the cursor has no backlog.",
     export_backlog_age},
    {"tidemark_cursor_last_activity_timestamp_seconds",
     "Earliest and latest possible time of the cursor's last activity, on the brokers' clock.", export_last_activity},
    {"tidemark_cursor_state_since_timestamp_seconds", "Time when the cursor was first seen in its current state.",
     export_state_start_time},
    {"tidemark_cursor_backlog_entries", "Backlog of the cursor, as reported by the broker.",
     export_cursor_field<&model::CursorVerdict::backlog_entries>},
    {"tidemark_cursor_pinned_bytes",
     "Bytes stored after the cursor's mark-delete position. Other cursors may pin the same bytes.",
     export_cursor_field<&model::CursorVerdict::pinned_bytes>},
    {"tidemark_cursor_reclaimable_bytes",
     "Bytes freed by removing this abandoned, unused, suspect or idle subscription. If several subscriptions must all "
     "be removed to free the bytes, each reports the full amount.",
     export_cursor_reclaimable_bytes},
    {"tidemark_cursor_reclaimable_offloaded_bytes",
     "Part of tidemark_cursor_reclaimable_bytes that is in tiered storage. Absent if 0.",
     export_cursor_offloaded_bytes},
    {"tidemark_cursor_mark_delete_ledger_id", "Ledger ID of the cursor's mark-delete position.",
     export_mark_delete_field<&model::Position::ledger_id>},
    {"tidemark_cursor_mark_delete_entry_id",
     "Entry ID of the cursor's mark-delete position; -1 means the start of the ledger.",
     export_mark_delete_field<&model::Position::entry_id>},
    {"tidemark_cursor_individually_acknowledged_entries",
     "Acknowledged entries after the cursor's mark-delete position. Absent if the cursor has no acknowledgment hole.",
     export_individually_acked_entries},
    {"tidemark_group_pinned_bytes",
     "Lower bound on the bytes that the group's subscriptions without a consumer pin. Each topic counts once.",
     export_group_field<&GroupValues::pinned_bytes>},
    {"tidemark_group_backlog_age_seconds",
     "Lower bound on the age of the group's oldest unacknowledged message. If the members have different states, only "
     "the members in the worst state count.",
     export_group_backlog_age},
    {"tidemark_group_reclaimable_bytes",
     "Like tidemark_namespace_reclaimable_bytes, but if only the subscriptions of this group are removed.",
     export_group_field<&GroupValues::reclaimable_bytes>},
    {"tidemark_group_reclaimable_offloaded_bytes",
     "Part of tidemark_group_reclaimable_bytes that is in tiered storage. Absent if 0.", export_group_offloaded_bytes},
    {"tidemark_group_subscriptions",
     "Abandoned, unused, suspect and idle subscriptions. Omits those that raise no alert because of a keep, a silence "
     "or a protection such as dead_letter. A subscription on a partitioned topic counts once, and only if no partition "
     "is in use.",
     export_group_subscription_counts},
    {"tidemark_group_cumulative_pinned_bytes",
     "Lower bound on the bytes that abandoned and suspect subscriptions pin in this group and in all "
     "smaller groups of the same tenant and owner. Groups that pin 1, 2 and 5 GB on different topics report 1, 3 and 8 "
     "GB. Each topic counts once.",
     export_group_cumulative_pinned_bytes},
    {"tidemark_subscription_unread_partitions",
     "Partitions on which a subscription is abandoned or suspect, although it is in use on others. The label "
     "partitions lists the first 32. At most metrics.max_finding_series subscriptions have a series: those that pin "
     "the most.",
     export_unread_partitions},
    {"tidemark_largest_backlog_bytes",
     "Size of the cluster's largest backlog, without offloaded data. There is one series per cluster. The label group "
     "names the group or cursor that pins it. Only groups and cursors that have their own series are compared, so a "
     "healthy cursor may have a larger backlog.",
     export_largest_backlog},
});

}  // namespace

std::span<const FamilyDefinition> cursor_families() { return kCursorFamilies; }

}  // namespace tidemark::exporter
