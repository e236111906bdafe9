#include "daemon/cleanup/member_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "base/units.h"
#include "model/names.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

using plan::PlannedCursor;
using plan::PlannedRemoval;

// Sums the field `value` over the subscription's partitions. Returns nullopt if any partition's value is unknown, or if
// the sum overflows, which an edited plan can cause.
std::optional<std::int64_t> sum_over_partitions(const PlannedRemoval& member,
                                                std::optional<std::int64_t> PlannedCursor::* value) {
  std::int64_t total = 0;
  for (const auto& cursor : member.cursors) {
    const auto& own = cursor.*value;
    if (!own || *own > INT64_MAX - total) return std::nullopt;
    total += *own;
  }
  return total;
}

std::string age_cell(Duration age) { return age.count() > 0 ? format_duration(age) : "-"; }

std::vector<std::string> state_and_backlog_cells(const PlannedRemoval& member, TimeMs now) {
  const std::string about = std::ranges::any_of(member.cursors, &PlannedCursor::unloaded) ? "~" : "";
  const auto bytes = sum_over_partitions(member, &PlannedCursor::backlog_bytes);
  const auto entries = sum_over_partitions(member, &PlannedCursor::backlog_entries);
  return {std::string(model::name_of(member.state)), bytes ? about + format_bytes(*bytes) : "unknown",
          entries ? about + std::to_string(*entries) : "unknown", age_cell(member.backlog_age()),
          age_cell(Duration{now - member.inactive_since_ms})};
}

}  // namespace

plan::Removals members_by_backlog(const plan::PlannedGroup& group) {
  plan::Removals order = group.removals();
  // A subscription whose backlog size is unknown comes first, because it may be the largest.
  std::ranges::stable_sort(order, std::greater<>(), [](const PlannedRemoval* member) {
    return sum_over_partitions(*member, &PlannedCursor::backlog_bytes).value_or(INT64_MAX);
  });
  return order;
}

std::string member_table(const plan::PlannedGroup& group, const plan::Approvals& approvals, TimeMs now,
                         std::size_t max_rows, std::size_t width) {
  const bool has_own_names =
      std::ranges::any_of(group.members, [&](const auto& member) { return member.subscription != group.name; });
  report::TableHeader header{
      "  #", {"TOPIC"}, {"STATE", "PINNED", "BACKLOG", "BACKLOG AGE", "INACTIVE FOR"}, {"STATE", "BACKLOG AGE"}};
  if (has_own_names) header.names.emplace_back("SUBSCRIPTION");
  std::vector<report::TableRow> rows;
  for (const PlannedRemoval* member : members_by_backlog(group)) {
    if (rows.size() == max_rows) break;
    report::TableRow row;
    row.head = fmt::format("  {}{}", rows.size() + 1, approvals.is_kept(*member) ? " (kept)" : "");
    row.names.emplace_back(model::without_domain(member->topic).substr(group.ns.size() + 1));
    if (has_own_names) row.names.push_back(member->subscription);
    row.values = state_and_backlog_cells(*member, now);
    rows.push_back(std::move(row));
  }
  return report::render_table(header, std::move(rows), width, false);
}

}  // namespace tidemark::daemon
