#include "report/text/tables.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "report/overview.h"
#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::report {
namespace {

std::string title(const std::string& text, const TableOptions& options) {
  const auto line = wrap(text, options.width);
  return "\n" + (options.color ? "\x1b[1m" + line.substr(0, line.size() - 1) + "\x1b[0m\n" : line);
}

// Drops "persistent://" on a terminal to save space. pulsar-admin accepts the short form too.
std::string topic_text(std::string_view topic, const TableOptions& options) {
  constexpr std::string_view kScheme = "persistent://";
  if (options.width > 0 && topic.starts_with(kScheme)) topic.remove_prefix(kScheme.size());
  return std::string(topic);
}

std::string group_topics_text(const results::Group& group, const TableOptions& options) {
  const auto& shown = group.largest_topics;
  std::string text = shown.size() == 1 ? "Topic: " : "Topics, largest first: ";
  for (std::size_t i = 0; i < shown.size(); ++i) text += (i == 0 ? "" : ", ") + topic_text(shown[i].second, options);
  if (group.topics > shown.size()) text += fmt::format(" and {} more", group.topics - shown.size());
  return text;
}

TableRow row_of(const results::Group& group, const TableOptions& options) {
  const auto& worst = group.worst;
  TableRow row;
  row.head = model::name_of(counted_state(worst));
  row.severity = group.severity;
  row.names = {worst.group, std::string(model::namespace_of(worst.topic))};
  row.values = {std::to_string(group.members.total()), age_text(group), bytes_text(group.pinned.pinned_bytes),
                bytes_text(group.pinned.reclaimable_bytes), model::name_of(worst.origin)};
  if (group.members[counted_state(worst)] < group.members.total() || group.topics > 1 ||
      group.silenced + group.protected_members > 0 || (group.has_one_owner && worst.owner) ||
      group.pinned.offloaded.pinned > 0)
    row.notes = {members_text(group)};
  row.notes.push_back(group_topics_text(group, options));
  return row;
}

TableRow row_of(const results::Subscription& subscription, TimeMs now, const TableOptions& options) {
  const bool single = subscription.partitions.count == 1;
  std::string position = "-";
  if (!single) {
    position = counted(subscription.partitions.count, "partition");
  } else if (subscription.mark_delete) {
    position = model::to_string(*subscription.mark_delete);
  }
  TableRow row;
  row.head = state_text(subscription);
  row.severity = subscription.severity;
  row.names = {topic_text(single ? subscription.topic : results::topic_of(subscription), options),
               std::string(subscription.cursor)};
  const std::string bound = has_partial_sums(subscription) ? ">= " : "";
  row.values = {age_text(subscription, now), position,
                subscription.backlog_entries ? bound + std::to_string(*subscription.backlog_entries) : "-",
                subscription.pinned_bytes ? bound + bytes_text(subscription.pinned_bytes) : "-",
                bytes_text(subscription.reclaimable_bytes)};
  row.notes = {reason_text(subscription)};
  return row;
}

TableRow row_of(const model::Finding& finding, const TableOptions& options) {
  TableRow row;
  row.head = finding.rule;
  row.severity = finding.severity;
  row.names = {topic_text(finding.subject, options)};
  row.values = {model::name_of(finding.severity)};
  row.notes = {finding.summary};
  return row;
}

// Renders the first `options.rows` items as a table with a title. Returns an empty string if there are no items.
template <class Items, class MakeRow>
std::string section(const std::string& name, const TableHeader& header, const Items& items, const TableOptions& options,
                    MakeRow make_row) {
  if (items.empty()) return {};
  std::vector<TableRow> rows;
  for (std::size_t i = 0; i < std::min(items.size(), options.rows); ++i) rows.push_back(make_row(items[i]));
  auto text = title(name, options) + lay_out(header, std::move(rows), options.width, options.color);
  if (items.size() > options.rows) {
    text +=
        wrap(fmt::format("... and {} more; the JSON report lists all.", items.size() - options.rows), options.width);
  }
  return text;
}

TableRow row_of(const model::RemovedCursor& removed, const TableOptions& options) {
  TableRow row;
  row.head = model::name_of(removed.state);
  row.severity = model::Severity::kInfo;
  row.names = {topic_text(removed.topic, options), removed.cursor};
  row.values = {bytes_text(removed.removed_reclaimable_bytes), bytes_text(removed.freed_bytes),
                bytes_text(removed.freed_open_bytes)};
  if (const auto offloaded = removed.removed_reclaimable_offloaded_bytes.value_or(0); offloaded > 0) {
    row.notes.emplace_back() =
        fmt::format("Expected {}; freed {}.", bytes_text(removed.removed_reclaimable_bytes, offloaded),
                    bytes_text(removed.freed_bytes, removed.freed_offloaded_bytes.value_or(0)));
  }
  return row;
}

}  // namespace

std::string findings_table(const results::Evaluation& evaluation, const TableOptions& options) {
  const Overview overview(evaluation);
  std::string text = wrap(fmt::format("{}  {}{}", format_iso8601(evaluation.at_ms),
                                      options.interrupted ? "PARTIAL: " : "", overview.headline),
                          options.width);
  text += section(
      "Groups of subscriptions with similar names",
      {"STATE", {"GROUP", "NAMESPACE"}, {"COUNT", "AGE", "PINNED", "RECLAIMABLE", "ORIGIN"}, {"ORIGIN", "PINNED"}},
      overview.groups, options, [&](const results::Group& group) { return row_of(group, options); });
  text += section("Subscriptions",
                  {"STATE",
                   {"TOPIC", "SUBSCRIPTION"},
                   {"AGE", "MARK-DELETE", "BACKLOG", "PINNED", "RECLAIMABLE"},
                   {"MARK-DELETE", "BACKLOG", "PINNED"}},
                  overview.subscriptions, options,
                  [&](const results::Subscription& row) { return row_of(row, evaluation.at_ms, options); });
  text += section("Other findings", {"RULE", {"SUBJECT"}, {"SEVERITY"}}, overview.findings, options,
                  [&](const model::Finding* finding) { return row_of(*finding, options); });
  text += section(
      "Deleted in the last 24 hours",
      {"LAST STATE", {"TOPIC", "SUBSCRIPTION"}, {"EXPECTED", "FREED", "FROM OPEN LEDGER"}, {"FROM OPEN LEDGER"}},
      evaluation.removed, options, [&](const model::RemovedCursor& removed) { return row_of(removed, options); });
  if (overview.groups.empty() && overview.subscriptions.empty() && overview.findings.empty()) {
    text += title(options.interrupted ? "No findings so far." : "No findings.", options);
  }
  // The coverage counts a topic as evaluated before it is inspected, which would overstate an interrupted scan.
  const auto coverage = options.interrupted ? "The scan was interrupted, so these results are partial. Abandoned "
                                              "subscriptions that it did not reach are missing or shown as idle."
                                            : coverage_text(evaluation);
  text += "\n" + wrap(escape_unprintable(coverage), options.width);
  for (const auto& problem : options.problems)
    text += wrap("Incomplete data: " + escape_unprintable(problem), options.width);
  return text;
}

}  // namespace tidemark::report
