#include "report/text/tables.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "report/overview.h"
#include "report/overview_text.h"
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

std::string group_topics_text(const GroupRow& group, const TableOptions& options) {
  constexpr std::size_t kTopicsShown = 5;
  const auto shown = std::min(group.topics.size(), kTopicsShown);
  std::string text = shown == 1 ? "Topic: " : "Topics, largest first: ";
  for (std::size_t i = 0; i < shown; ++i) text += (i == 0 ? "" : ", ") + topic_text(group.topics[i], options);
  if (group.topics.size() > shown) text += fmt::format(" and {} more", group.topics.size() - shown);
  return text;
}

TableRow row_of(const GroupRow& group, const TableOptions& options) {
  TableRow row;
  row.head = model::name_of(group.state);
  row.severity = group.severity;
  row.names = {std::string(group.group), std::string(group.ns)};
  row.values = {std::to_string(group.members), age_text(group), bytes_text(group.pinned_bytes),
                bytes_text(group.reclaimable_bytes), model::name_of(group.origin)};
  if (group.counts.size() > 1 || group.topics.size() > 1 || group.silenced + group.protected_members > 0 ||
      group.owner || group.offloaded.pinned > 0)
    row.notes = {members_text(group)};
  row.notes.push_back(group_topics_text(group, options));
  return row;
}

TableRow row_of(const SubscriptionRow& line, TimeMs now, const TableOptions& options) {
  const auto& subscription = line.subscription;
  const auto& worst = *subscription.worst;
  const bool single = subscription.partitions.size() == 1;
  std::string position = "-";
  if (!single) {
    position = counted(subscription.partitions.size(), "partition");
  } else if (worst.mark_delete) {
    position = model::to_string(*worst.mark_delete);
  }
  TableRow row;
  row.head = state_text(subscription);
  row.severity = worst.severity;
  row.names = {topic_text(single ? worst.topic.view() : subscription.location.parent, options), worst.cursor.str()};
  row.values = {age_text(worst, now), position,
                subscription.backlog_entries ? std::to_string(*subscription.backlog_entries) : "-",
                bytes_text(subscription.pinned_bytes), bytes_text(subscription.reclaimable_bytes)};
  row.notes = {line.reason};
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

std::string findings_table(const model::Evaluation& evaluation, const TableOptions& options) {
  const auto overview = overview_of(evaluation);
  std::string text = wrap(fmt::format("{}  {}{}", format_iso8601(evaluation.at_ms),
                                      options.interrupted ? "PARTIAL: " : "", summary_text(overview)),
                          options.width);
  text += section(
      "Groups of subscriptions with similar names",
      {"STATE", {"GROUP", "NAMESPACE"}, {"COUNT", "AGE", "PINNED", "RECLAIMABLE", "ORIGIN"}, {"ORIGIN", "PINNED"}},
      overview.groups, options, [&](const GroupRow& group) { return row_of(group, options); });
  text += section("Subscriptions",
                  {"STATE",
                   {"TOPIC", "SUBSCRIPTION"},
                   {"AGE", "MARK-DELETE", "BACKLOG", "PINNED", "RECLAIMABLE"},
                   {"MARK-DELETE", "BACKLOG", "PINNED"}},
                  overview.rows, options,
                  [&](const SubscriptionRow& row) { return row_of(row, evaluation.at_ms, options); });
  text += section("Other findings", {"RULE", {"SUBJECT"}, {"SEVERITY"}}, overview.findings, options,
                  [&](const model::Finding* finding) { return row_of(*finding, options); });
  text += section(
      "Deleted in the last 24 hours",
      {"LAST STATE", {"TOPIC", "SUBSCRIPTION"}, {"EXPECTED", "FREED", "FROM OPEN LEDGER"}, {"FROM OPEN LEDGER"}},
      evaluation.removed, options, [&](const model::RemovedCursor& removed) { return row_of(removed, options); });
  if (overview.groups.empty() && overview.rows.empty() && overview.findings.empty()) {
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
