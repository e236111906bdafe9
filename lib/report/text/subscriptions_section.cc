#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "advice/cursor_steps.h"
#include "advice/disk_space.h"
#include "base/units.h"
#include "cleanup/group_text.h"
#include "report/overview.h"
#include "report/text/display_text.h"
#include "report/text/section.h"
#include "report/text/table_layout.h"

namespace tidemark::report {
namespace {

// Multiplies a subscription group's sizes by the number of replicas on the bookies, so that they show disk space, like
// the rest of the report. Data in tiered storage still counts once.
results::Group with_replicated_sizes(results::Group group, const results::Evaluation& evaluation) {
  const auto convert = [&](auto& bytes, std::int64_t offloaded) {
    if (bytes > offloaded) bytes = offloaded + advice::disk_bytes(evaluation, group.worst.topic, *bytes - offloaded);
  };
  auto& worst = group.worst;
  const auto offloaded = std::max(group.pinned.offloaded.pinned, offloaded_or_zero(worst).pinned);
  convert(group.growth_bytes_per_day, 0);
  for (auto* bytes : {&group.frees_bytes, &group.pinned.pinned_bytes, &group.pinned.reclaimable_bytes})
    convert(*bytes, offloaded);
  for (auto* bytes : {&worst.pinned_bytes, &worst.min_pinned_bytes, &worst.reclaimable_bytes})
    convert(*bytes, offloaded_or_zero(worst).pinned);
  if (group.overlap) {
    std::optional joint = group.overlap->joint_bytes;
    convert(joint, offloaded);
    group.overlap->joint_bytes = *joint;
  }
  return group;
}

// Formats a size of a subscription group, with ">= " before a lower bound and "~ " before an estimate.
std::string size_cell(const results::Group& group, std::optional<std::int64_t> bytes, bool is_complete) {
  if (bytes.value_or(0) == 0) return is_complete ? bytes_text(bytes) : "-";
  if (is_unverified(group.worst)) return "~ " + bytes_text(bytes);
  if (!is_complete) return ">= " + bytes_text(bytes);
  return (has_estimated_sizes(group.worst) ? "~ " : "") + bytes_text(bytes);
}

std::vector<std::string> value_cells(const results::Group& group, TimeMs now) {
  // If the broker could not be read, the backlog age is only an estimate, because the stored position can be hours old.
  const std::string at_least = is_unverified(group.worst) ? "~ " : ">= ";
  const std::string bound = has_partial_sums(group.worst) ? ">= " : "";
  return {group.has_one_owner ? group.worst.owner.value_or("") : "",
          group.members.total() > 1 ? age_text(group) : age_text(group.worst, now),
          group.backlog_entries ? bound + std::to_string(*group.backlog_entries) : "-",
          group.backlog_age_ms > 0 ? at_least + format_duration(Duration{*group.backlog_age_ms}) : "-",
          group.growth_bytes_per_day > 0 ? "+" + bytes_text(group.growth_bytes_per_day) : "",
          size_cell(group, group.pinned.pinned_bytes, group.pinned.pinned_complete),
          size_cell(group, group.frees_bytes, group.frees_complete)};
}

// Returns the detailed table row that --all shows for a subscription group, with full topic names and explanations.
TableRow full_row(const results::Group& group, TimeMs now) {
  auto worst = group.worst;
  // `tie` lists the other subscriptions that need the same oldest ledger. Clear it, so that the row does not name them
  // twice: overlap_text() below also does.
  if (group.overlap) worst.tie = nullptr;
  TableRow row{state_text(worst), group.severity, {}, value_cells(group, now), {}};
  if (group.members.total() == 1) {
    row.names.emplace_back(worst.partitions.count == 1 ? worst.topic : results::topic_of(worst));
    row.notes = {reason_text(worst, now)};
  } else {
    const auto topics = std::views::values(group.largest_topics);
    row.names = {fmt::to_string(fmt::join(topics, ", "))};
    if (group.topics > topics.size()) row.names[0] += fmt::format(" and {} more", group.topics - topics.size());
    row.notes = {members_text(group)};
  }
  row.names.emplace_back(group.name());
  if (group.overlap) row.notes.push_back(cleanup::overlap_text(*group.overlap));
  return row;
}

// True if deleting the group's subscriptions frees at least half of the bytes that they keep from being deleted.
bool frees_half_of_pinned_bytes(const results::Group& group) {
  return group.frees_bytes >= group.pinned.pinned_bytes.value_or(0) / 2;
}

// Returns the compact row that is shown without --all. It has notes only if the sizes alone would mislead, or to name
// the consumer that blocks the cursor.
TableRow short_row(const results::Group& group, TimeMs now) {
  const auto& worst = group.worst;
  TableRow row{state_text(worst), group.severity, {}, value_cells(group, now), {}};
  if (is_unverified(worst)) row.head = "unverified";
  row.names = {short_topic_name(results::topic_of(worst)), std::string(group.name())};
  if (group.topics > 1) row.names[0] = fmt::format("{} ({} topics)", model::namespace_of(worst.topic), group.topics);
  if (std::cmp_greater(group.members.total(), std::max<std::size_t>(1, group.topics)))
    row.names[1] += fmt::format(" ({})", group.members.total());
  if (is_held_by_consumer(worst)) row.notes.push_back("held by " + advice::consumer_identity_text(*worst.holder));
  if (worst.kept_by_retention) row.notes.emplace_back(kKeptByRetentionNote);
  if (const auto offloaded = std::max(group.pinned.offloaded.pinned, offloaded_or_zero(worst).pinned))
    row.notes.push_back("pins " + bytes_text(group.pinned.pinned_bytes, offloaded));
  if (group.overlap && !frees_half_of_pinned_bytes(group)) row.notes.push_back(cleanup::overlap_text(*group.overlap));
  return row;
}

// Decides which subscription groups stay in the table when the report is shortened. It keeps the first few groups, the
// group that pins the most bytes, and one group for each cursor state and kind that has a warning. Small groups with
// severity `info` are an exception: they are dropped first.
std::vector<Priority> assign_row_priorities(const std::vector<results::Group>& groups, std::int64_t stored_bytes) {
  constexpr std::size_t kAlwaysShownCleanupCandidates = 8;
  const auto pins_most = std::ranges::max_element(groups, {}, [](const auto& one) { return one.pinned.pinned_bytes; });
  std::set<std::pair<model::State, model::CursorKind>> kinds;
  std::vector<Priority> priorities;
  for (const auto& group : groups) {
    const bool is_new_warning = group.severity > model::Severity::kInfo &&
                                kinds.emplace(last_known_state(group.worst), group.worst.kind).second;
    const bool may_be_leak =
        group.listed > 0 || group.members[model::State::kSuspect] > 0 || is_unverified(group.worst);
    const bool is_among_largest = priorities.size() < (may_be_leak ? kAlwaysShownCleanupCandidates : 3);
    const bool is_essential = is_new_warning || is_among_largest || &group == &*pins_most;
    priorities.push_back(is_essential ? Priority::kAlways : Priority::kNormal);
    const bool is_small = advice::is_minor(group.pinned.pinned_bytes.value_or(stored_bytes), stored_bytes);
    if (is_small && group.severity == model::Severity::kInfo) priorities.back() = Priority::kLow;
  }
  return priorities;
}

}  // namespace

Section subscriptions_section(const results::Evaluation& evaluation, const TableOptions& options) {
  auto ranked = groups_in_display_order(evaluation);
  Section section{assign_row_priorities(ranked, evaluation.storage.stored.total()), {}};
  section.text = [&, groups = std::move(ranked), counts = subscription_counts_text(evaluation)](const auto& shown) {
    const auto hidden = groups.size() - shown.size();
    const auto more = hidden > 0 ? fmt::format(" Use --all for {}.", counted(hidden, "more row")) : "";
    if (shown.empty()) return format_section_heading(counts + more, options);
    TableHeader header{"STATE",
                       {"TOPIC", "SUBSCRIPTION"},
                       {"OWNER", "AGE", "BACKLOG", "BACKLOG AGE", "PER DAY", "PINNED", "RECLAIMABLE"},
                       {"BACKLOG", "AGE", "PER DAY", "OWNER", "RECLAIMABLE"}};
    if (std::ranges::all_of(shown, [&](auto index) { return frees_half_of_pinned_bytes(groups[index]); }))
      header.optional = {"BACKLOG", "PINNED", "AGE", "PER DAY", "OWNER"};
    std::vector<TableRow> rows;
    rows.reserve(shown.size());
    for (const auto index : shown)
      rows.push_back(
          (options.all ? full_row : short_row)(with_replicated_sizes(groups[index], evaluation), evaluation.at_ms));
    return format_section_heading(counts + " Sizes count all copies." + more, options) +
           render_table(header, std::move(rows), options.width, options.color);
  };
  return section;
}

}  // namespace tidemark::report
