#include "report/text/subscriptions_section.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>
#include <utility>

#include "advice/cursor_remedies.h"
#include "advice/young_subscriptions.h"
#include "base/units.h"
#include "detector/naming/naming.h"
#include "plan/group_text.h"
#include "report/notice.h"
#include "report/overview.h"
#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::report {
namespace {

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
  return {group.common_owner(),
          group.members.total() > 1 ? age_text(group) : age_text(group.worst, now),
          group.backlog_entries ? bound + std::to_string(*group.backlog_entries) : "-",
          group.backlog_age_ms > 0 ? at_least + format_duration(Duration{*group.backlog_age_ms}) : "-",
          group.growth_bytes_per_day > 0 ? "+" + bytes_text(group.growth_bytes_per_day) : "",
          size_cell(group, group.pinned.pinned_bytes, group.pinned.pinned_complete),
          size_cell(group, group.frees_bytes(), !group.frees || group.frees->known)};
}

std::string place_text(const results::Group& group) {
  if (group.topics > 1) return fmt::format("{} ({} topics)", model::namespace_of(group.worst.topic), group.topics);
  return short_topic_name(results::topic_of(group.worst));
}

// Returns the detailed table row that --all shows for a subscription group, with explanations.
TableRow full_row(const results::Group& group, TimeMs now) {
  auto worst = group.worst;
  // `tie` lists the other subscriptions that need the same oldest ledger. Clear it, so that the row does not name them
  // twice: overlap_text() below also does.
  if (group.overlap) worst.tie = nullptr;
  TableRow row{state_text(worst), group.severity, {}, value_cells(group, now), {}};
  if (group.members.total() == 1) {
    row.names = {short_topic_name(worst.partitions.count == 1 ? worst.topic : results::topic_of(worst))};
    row.notes = row_notes(worst, now);
  } else {
    row.names = {place_text(group)};
    row.notes = {members_text(group)};
    if (group.topics > 1) row.notes.push_back(largest_topics_text(group));
  }
  row.names.emplace(row.names.begin(), group.name());
  if (group.overlap) row.notes.push_back(plan::overlap_text(*group.overlap));
  row.notes.push_back(notice_sentence(group));
  return row;
}

// True if deleting the group's subscriptions frees at least half of the bytes that they keep from being deleted.
bool frees_half_of_pinned_bytes(const results::Group& group) {
  return group.frees_bytes() >= group.pinned.pinned_bytes.value_or(0) / 2;
}

std::string rounded_age_text(const results::Group& group) {
  const Duration age{group.backlog_age_ms.value_or(0)};
  if (age < std::chrono::minutes{1}) return "-";
  // If the broker could not be read, the backlog age is only an estimate, because the stored position can be hours old.
  return (is_unverified(group.worst) ? "~ " : "") + one_unit_text(age);
}

// Returns the compact row that is shown without --all. It has notes only if the size alone would mislead, to name the
// consumer that blocks the cursor, or for a notice.
TableRow short_row(const results::Group& group) {
  const results::Subscription& worst = group.worst;
  TableRow row;
  row.head = is_unverified(worst) ? "unverified" : state_text(worst);
  row.severity = group.severity;
  std::string name(group.name());
  const bool has_several_per_topic = std::cmp_greater(group.members.total(), std::max<std::size_t>(1, group.topics));
  const std::int64_t in_worst_state = group.members[last_known_state(worst)];
  if (in_worst_state > 0 && in_worst_state < group.members.total()) {
    name += fmt::format(" ({} of {})", in_worst_state, group.members.total());
  } else if (has_several_per_topic) {
    name += fmt::format(" ({})", group.members.total());
  }
  row.names = {name, place_text(group)};
  row.values = {group.common_owner(), rounded_age_text(group),
                size_cell(group, group.pinned.pinned_bytes, group.pinned.pinned_complete)};

  if (is_held_by_consumer(worst)) row.notes.push_back("held by " + advice::consumer_identity_text(*worst.holder));
  if (const std::size_t kept = group.silenced + group.protected_members; kept > 0 && !is_muted(worst))
    row.notes.push_back("PINNED includes " + counted(kept, "silenced or protected member"));
  if (worst.kept_by_retention) row.notes.emplace_back(kKeptByRetentionNote);
  const std::int64_t offloaded = std::max(group.pinned.offloaded.pinned, offloaded_or_zero(worst).pinned);
  if (offloaded > 0) row.notes.push_back("pins " + bytes_text(group.pinned.pinned_bytes, offloaded));
  if (group.overlap && !frees_half_of_pinned_bytes(group)) row.notes.push_back(plan::overlap_text(*group.overlap));
  row.notes.push_back(notice_sentence(group));
  return row;
}

// True if the consumer may simply be between two runs.
bool is_idle_job(const results::Group& group) {
  return last_known_state(group.worst) == model::State::kIdle &&
         detector::naming_of(group.worst) != detector::Naming::kNewEachStart;
}

std::int64_t displayed_bytes(const results::Group& group) {
  return group.pinned.pinned_bytes.value_or(group.rank_bytes);
}

// Counts the notices of all groups, because a shortened table can hide them.
std::string all_notices_text(const std::vector<results::Group>& groups) {
  std::size_t announced = 0;
  OptionalTime first_due_ms;
  for (const results::Group& group : groups) {
    announced += group.announced;
    first_due_ms = earlier_of(first_due_ms, group.notice_due_ms);
  }
  if (!first_due_ms) return {};
  return fmt::format(" In all, {} announced for removal. The earliest date is {}.",
                     counted(announced, "subscription is", "subscriptions are"), utc_minute_text(*first_due_ms));
}

// Returns the rows of a shortened table: the largest groups, one for each kind of warning, and one for each name that
// `advice` has. A small idle job does not stand in place of larger leaks.
std::vector<TableRow> main_rows(std::vector<results::Group> groups, const advice::Advice& advice) {
  constexpr std::size_t kLargestShown = 5;
  constexpr std::size_t kMaxLeaksShown = 10;
  std::ranges::stable_sort(groups, std::greater{}, displayed_bytes);
  const auto is_named = [&](const results::Group& group) { return advice.named_groups.contains(group.worst.group); };
  std::int64_t smallest_job_bytes = INT64_MAX;
  for (const results::Group& group : groups) {
    if (is_idle_job(group) && is_named(group)) smallest_job_bytes = displayed_bytes(group);
  }

  std::set<std::pair<model::State, model::CursorKind>> warnings;
  std::set<std::string_view> names;
  std::vector<TableRow> rows;
  for (const results::Group& group : groups) {
    const results::Subscription& worst = group.worst;
    const bool has_warning = group.severity > model::Severity::kInfo;
    const bool is_new_warning = has_warning && warnings.emplace(last_known_state(worst), worst.kind).second;
    const bool is_new_name = is_named(group) && names.insert(worst.group).second;
    const bool outranks_job = has_warning && displayed_bytes(group) > smallest_job_bytes;
    const bool fits = rows.size() < (outranks_job ? kMaxLeaksShown : kLargestShown);
    if (fits || is_new_warning || is_new_name) rows.push_back(short_row(group));
  }
  return rows;
}

}  // namespace

std::string subscriptions_section(const advice::Situation& situation, const advice::Advice& advice,
                                  const TableOptions& options) {
  const results::Evaluation& evaluation = situation.listed();
  std::vector<results::Group> groups = groups_in_display_order(situation.snapshot, evaluation);
  const std::size_t group_count = groups.size();
  std::string text = format_heading(subscription_counts_text(evaluation), options);
  if (groups.empty()) return text;

  TableHeader header{"STATE", {"SUBSCRIPTION", "TOPIC"}, {"OWNER", "BACKLOG AGE", "PINNED"}, {"OWNER"}};
  const std::string notices = all_notices_text(groups);
  std::vector<TableRow> rows;
  if (options.all) {
    header.values = {"OWNER", "INACTIVE FOR", "BACKLOG", "BACKLOG AGE", "PER DAY", "PINNED", "RECLAIMABLE"};
    header.optional = {"BACKLOG", "PER DAY", "INACTIVE FOR", "OWNER"};
    header.moved_below = {"INACTIVE FOR", "OWNER"};
    for (const results::Group& group : groups) rows.push_back(full_row(group, evaluation.at_ms));
  } else {
    rows = main_rows(std::move(groups), advice);
  }
  const std::size_t hidden = group_count - rows.size();
  text += render_table(header, std::move(rows), options.width, options.color);
  if (hidden > 0)
    text += format_paragraph(fmt::format("Use --all for {}.{}", counted(hidden, "more row"), notices), options);
  const std::string note = advice::abandonment_note(evaluation);
  if (!note.empty()) text += format_paragraph(note, options);
  return text;
}

}  // namespace tidemark::report
