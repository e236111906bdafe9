#include "report/text/tables.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/units.h"
#include "detect/rules/disk/disks.h"
#include "report/overview.h"
#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::report {
namespace {

constexpr std::size_t kScreenLines = 36;  // The caller adds about four lines for the next command.
constexpr std::size_t kMaxRows = 12;      // of one section, unless everything is listed

// Returns an empty line and the heading of a section. `text` must be escaped.
std::string title(const std::string& text, const TableOptions& options) {
  const auto line = wrap(text, options.width);
  return "\n" + (options.color ? "\x1b[1m" + line.substr(0, line.size() - 1) + "\x1b[0m\n" : line);
}

// Drops "persistent://" on a terminal to save space. pulsar-admin accepts the short form too.
std::string short_topic_name(std::string_view topic, const TableOptions& options) {
  constexpr std::string_view kScheme = "persistent://";
  if (options.width > 0 && topic.starts_with(kScheme)) topic.remove_prefix(kScheme.size());
  return std::string(topic);
}

std::string paragraph(const std::string& text, const TableOptions& options) {
  return wrap(escape_unprintable(text), options.width);
}

std::string fullest_disk_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  const auto usage = [](const model::BookieView& bookie) {
    return bookie.reachable ? std::max(detect::usage_of(bookie), detect::index_usage_of(bookie)) : std::nullopt;
  };
  const auto fullest = std::ranges::max_element(snapshot.bookies, {}, usage);
  if (fullest == snapshot.bookies.end() || !usage(*fullest)) return {};
  const bool read_only = fullest->status == 0;
  const bool has_finding = std::ranges::any_of(evaluation.findings, [&](const model::Finding& finding) {
    return finding.subject == fullest->name && finding.severity > model::Severity::kInfo;
  });
  auto outlook = detect::outlook_text(*fullest, evaluation.disks, evaluation.at_ms);
  if (snapshot.filtered && std::ranges::any_of(evaluation.disks, &model::DiskForecast::reconstructed))
    outlook += " This counts only the selected topics, so the disk may fill sooner.";
  return fmt::format("Fullest disk: {:.1f}% on {}{}, with a limit of {:g}%. {}{}", 100 * *usage(*fullest),
                     fullest->name, usage(*fullest) > detect::usage_of(*fullest) ? " (index)" : "",
                     100 * detect::usage_limit_of(*fullest), read_only ? "The bookie is read-only." : outlook,
                     has_finding ? " See docs/disk-full.md." : "");
}

std::string disk_use_text(const results::DiskUse& disks) {
  auto topics = disks.topic_bytes.text();
  topics[0] = static_cast<char>(std::toupper(topics[0]));
  auto text = fmt::format("All disks: {} of {} used. {} is topic data with all its copies",
                          format_bytes(disks.used_bytes), format_bytes(disks.capacity_bytes), topics);
  if (disks.deleted_bytes) {
    text += fmt::format(", {}{} awaited compaction at the last garbage collection",
                        disks.deleted_is_estimate ? "about " : "", format_bytes(*disks.deleted_bytes));
  }
  if (disks.unreferenced_bytes > 0)
    text += fmt::format(", {} is live but in no topic", format_bytes(*disks.unreferenced_bytes));
  if (!disks.remainder_bytes) return text + ".";
  if (disks.remainder_bytes < 0)
    return text + fmt::format(". These figures exceed the used space by {}, so some copies are overcounted.",
                              format_bytes(-*disks.remainder_bytes));
  return text + fmt::format(", and {} is a remainder, such as indexes and newly deleted data.",
                            format_bytes(*disks.remainder_bytes));
}

std::string share_text(std::int64_t bytes, std::int64_t total) {
  const auto percent = 100 * static_cast<double>(bytes) / static_cast<double>(total);
  return percent < 1 ? "<1%" : fmt::format("{:.0f}%", percent);
}

std::string causes_table(const results::StoredBytes& stored, const TableOptions& options) {
  auto causes = results::kStorageCauses;
  std::ranges::stable_sort(causes, std::greater{}, [&](const auto& cause) { return stored[cause.cause]; });
  std::vector<TableRow> rows;
  auto left = stored.total();
  const auto add_row = [&](std::string_view name, std::string_view meaning, std::int64_t bytes, bool leak) {
    rows.push_back({std::string(name),
                    leak ? model::Severity::kWarning : model::Severity::kInfo,
                    {std::string(meaning)},
                    {format_bytes(bytes), share_text(bytes, stored.total())},
                    {}});
    left -= bytes;
  };
  for (const auto& [cause, name, description] : causes) {
    if (left == 0) break;
    if (!options.all && left < stored.total() / 100 && stored[cause] < left) {
      add_row("(others)", "--all lists them", left, false);
    } else {
      add_row(name, description, stored[cause], cause == results::StorageCause::kPinned);
    }
  }
  return lay_out({"CAUSE", {"MEANING"}, {"SIZE", "SHARE"}, {"SHARE"}}, std::move(rows), options.width, options.color);
}

// Lists the first shares in `max_lines` lines. With `options.all`, lists each share on its own line.
std::string shares_text(std::string_view noun, const std::vector<results::StorageShare>& shares, int max_lines,
                        const TableOptions& options) {
  constexpr std::size_t kShown = 3;
  auto text = fmt::format("Largest {}:", noun);
  std::string lines;
  for (std::size_t i = 0; i < shares.size() && (options.all || i < kShown); ++i) {
    const auto& [name, stored] = shares[i];
    const auto item = fmt::format("{} {} ({})", name.empty() ? "unknown" : short_topic_name(name, options),
                                  format_bytes(stored.total()), descriptor_of(stored.largest_cause()).name);
    if (options.all) {
      lines += wrap(escape_unprintable(item), options.width, 2);
      continue;
    }
    auto longer = fmt::format("{}{}{}", text, i == 0 ? " " : ", ", item);
    if (i > 0 && std::ranges::count(paragraph(longer, options), '\n') > max_lines) break;
    text = std::move(longer);
  }
  return paragraph(text, options) + lines;
}

// Returns lines about the fullest disk and the used space of all disks, or nothing if no disk usage is known.
std::string disks_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                       const TableOptions& options) {
  const auto fullest = fullest_disk_text(snapshot, evaluation);
  if (fullest.empty()) return {};
  const auto& disks = evaluation.storage.disks;
  return "\n" + paragraph(fullest, options) + (disks ? paragraph(disk_use_text(*disks), options) : "");
}

// Returns the topic data by cause, the largest namespaces, topics and owners, and what could not be measured.
std::string storage_text(const results::Storage& storage, const TableOptions& options) {
  const auto& stored = storage.stored;
  std::string text;
  if (stored.total() > 0) {
    auto heading = fmt::format("Topic data: {} in one copy", storage.measured(stored.total()).text());
    if (stored.estimated > 0)
      heading += fmt::format("; for {} of it, the cause is estimated", format_bytes(stored.estimated));
    text = title(heading, options) + causes_table(stored, options);
    if (storage.namespaces.size() > 1) text += shares_text("namespaces", storage.namespaces, 1, options);
    text += shares_text("topics", storage.largest_topics, 2, options);
    if (std::ranges::any_of(storage.owners, [](const auto& owner) { return !owner.name.empty(); }))
      text += shares_text("owners", storage.owners, 1, options);
  } else if (!storage.not_seen.empty()) {
    text = "\n";
  }
  for (const auto& sentence : storage.not_seen) text += paragraph(sentence, options);
  return text;
}

// Decides which rows are left out if the report is longer than a screen.
enum class Priority { kLow, kNormal, kAlways };

// A table with a title. `rows` may be only some of the `total_rows`.
struct Section {
  std::string name;
  TableHeader header;
  std::size_t total_rows = 0;
  std::vector<TableRow> rows = {};
  std::vector<Priority> priorities = {};  // one for each row
};

// `priority_of` is called once for each item, in order.
template <class Items, class PriorityOf, class MakeRow>
Section with_rows(Section section, const Items& items, const TableOptions& options, PriorityOf priority_of,
                  MakeRow make_row) {
  section.total_rows = items.size();
  for (const auto& item : items) {
    const auto priority = priority_of(item);
    if (!options.all && section.rows.size() >= kMaxRows && priority != Priority::kAlways) continue;
    section.rows.push_back(make_row(item));
    section.priorities.push_back(priority);
  }
  return section;
}

std::string text_of(const Section& section, const TableOptions& options) {
  if (section.total_rows == 0) return {};
  auto name = section.name;
  if (section.rows.size() < section.total_rows)
    name += fmt::format(": {} of {} shown; --all lists everything", section.rows.size(), section.total_rows);
  auto text = title(name, options);
  if (!section.rows.empty()) text += lay_out(section.header, section.rows, options.width, options.color);
  if (std::ranges::any_of(section.rows, [](const auto& row) { return row.head.ends_with(kSuspectMark); }))
    text += wrap("A suspect has an old backlog and no known activity, but may still be needed.", options.width);
  return text;
}

std::string backlog_age_text(std::optional<std::int64_t> ms) {
  return ms > 0 ? ">= " + format_duration(Duration{*ms}) : "-";
}

std::string group_topics_text(const results::Group& group, const TableOptions& options) {
  std::vector<std::string> names;
  for (const auto& [bytes, topic] : group.largest_topics) {
    if (options.all || names.empty()) names.push_back(short_topic_name(topic, options));
  }
  const auto more = group.topics - names.size();
  return fmt::format("{}{}", fmt::join(names, ", "), more > 0 ? fmt::format(" and {} more", more) : "");
}

// Formats one of the group's sizes, marked as a lower bound or an estimate where that applies.
std::string size_cell(const results::Group& group, std::optional<std::int64_t> bytes, bool is_complete) {
  if (bytes.value_or(0) == 0) return is_complete ? bytes_text(bytes) : "-";
  if (!is_complete) return ">= " + bytes_text(bytes);
  return (has_estimated_sizes(group.worst) ? "~ " : "") + bytes_text(bytes);
}

TableRow group_row(const results::Group& group, const TableOptions& options) {
  const auto& worst = group.worst;
  TableRow row;
  row.head = is_unverified(worst) ? state_text(worst) : std::string(model::name_of(counted_state(worst)));
  row.head += worst.suspect ? kSuspectMark : "";
  row.severity = group.severity;
  row.names = {group_topics_text(group, options), worst.group};
  row.values = {age_text(group), group.backlog_entries ? std::to_string(*group.backlog_entries) : "-",
                backlog_age_text(group.backlog_age_ms)};
  row.notes = {members_text(group)};
  return row;
}

TableRow subscription_row(const results::Group& single, TimeMs now, const TableOptions& options) {
  auto subscription = single.worst;
  if (single.overlap) subscription.tie = nullptr;  // The note on the overlap names the same subscriptions.
  const auto topic = subscription.partitions.count == 1 ? subscription.topic : results::topic_of(subscription);
  TableRow row;
  row.head = state_text(subscription);
  row.severity = subscription.severity;
  row.names = {short_topic_name(topic, options), std::string(single.name())};
  const std::string bound = has_partial_sums(subscription) ? ">= " : "";
  row.values = {age_text(subscription, now),
                subscription.backlog_entries ? bound + std::to_string(*subscription.backlog_entries) : "-",
                backlog_age_text(subscription.backlog_age_ms)};
  // For most subscriptions without a consumer, the summary would only repeat the columns.
  const bool plain =
      is_consumerless(subscription.state) && !is_kept(subscription) && offloaded_of(subscription).pinned == 0;
  row.notes = {plain && !options.all ? fmt::to_string(fmt::join(details_of(subscription, now), "; "))
                                     : reason_text(subscription, now)};
  return row;
}

Section subscriptions_section(const results::Evaluation& evaluation, const TableOptions& options) {
  // Below this width the topic goes into the note, which leaves room for the subscription and all sizes.
  constexpr std::size_t kWidthForTopicColumn = 120;
  const bool narrow = options.width > 0 && options.width < kWidthForTopicColumn;
  TableHeader header{
      "STATE", {"TOPIC", "SUBSCRIPTION"}, {"AGE", "BACKLOG", "BACKLOG AGE", "PINNED", "RECLAIMABLE"}, {"BACKLOG"}};
  if (narrow) header.names = {"SUBSCRIPTION"};
  const auto make_row = [&](const results::Group& group) {
    auto row =
        group.members.total() > 1 ? group_row(group, options) : subscription_row(group, evaluation.at_ms, options);
    row.values.push_back(size_cell(group, group.pinned.pinned_bytes, group.pinned.pinned_complete));
    row.values.push_back(size_cell(group, group.frees_bytes, group.frees_complete));
    if (group.growth_bytes_per_day > 0)
      row.notes[0].insert(0, fmt::format("grows {} per day{}", bytes_text(group.growth_bytes_per_day),
                                         row.notes[0].empty() ? "" : "; "));
    if (group.overlap) row.notes.push_back(overlap_text(*group.overlap));
    if (narrow) {
      row.notes[0] = "on " + row.names[0] + (row.notes[0].empty() ? "" : ": ") + row.notes[0];
      row.names.erase(row.names.begin());
    }
    return row;
  };
  const auto groups = largest_first(evaluation);
  // Always show the first row, the one that pins the most, and the first of each kind of warning. A removal frees
  // nothing under a long retention, and a stuck consumer can still be small.
  const auto pins_most = std::ranges::max_element(groups, {}, [](const auto& one) { return one.pinned.pinned_bytes; });
  constexpr std::ptrdiff_t kLeaksShown = 6;  // The findings about a filling disk must not displace its causes.
  const bool has_estimate = std::ranges::any_of(evaluation.disks, &model::DiskForecast::reconstructed);
  std::set<std::pair<model::State, model::CursorKind>> shown;
  const auto priority_of = [&](const results::Group& group) {
    const bool new_warning =
        group.severity > model::Severity::kInfo && shown.emplace(counted_state(group.worst), group.worst.kind).second;
    const bool is_large_leak = has_estimate && group.listed > 0 && &group - groups.data() < kLeaksShown;
    return is_large_leak || &group == groups.data() || &group == &*pins_most || new_warning ? Priority::kAlways
                                                                                            : Priority::kNormal;
  };
  return with_rows({"Subscriptions", header}, groups, options, priority_of, make_row);
}

// Findings with the same rule, severity and cause. The one about the most bytes or the fullest disk stands for all of
// them.
struct Repeats {
  const model::Finding* largest = nullptr;
  std::size_t others = 0;
};

std::vector<Repeats> other_findings(const results::Evaluation& evaluation, bool merge) {
  std::vector<Repeats> list;
  std::map<std::tuple<std::string_view, model::Severity, std::string>, std::size_t> index;
  const auto size_of = [](const model::Finding& finding) { return std::pair(finding.bytes, finding.usage_percent); };
  for (const auto& finding : evaluation.findings) {
    if (finding.is_state()) continue;
    const auto [found, is_new] = index.try_emplace({finding.rule, finding.severity, finding.cause}, list.size());
    if (is_new || !merge) {
      list.push_back({&finding});
      continue;
    }
    auto& repeats = list[found->second];
    ++repeats.others;
    if (size_of(finding) > size_of(*repeats.largest)) repeats.largest = &finding;
  }
  // Among findings of equal severity, those about a bookie matter most when a disk is filling.
  std::ranges::stable_sort(list, std::greater{}, [&](const Repeats& repeats) {
    const auto& finding = *repeats.largest;
    return std::tuple(finding.severity, finding.level == model::Level::kBookie, size_of(finding));
  });
  return list;
}

Section findings_section(const results::Evaluation& evaluation, const TableOptions& options) {
  constexpr int kAlwaysShown = 4;  // of the warnings and critical findings
  const auto priority_of = [count = 0](const Repeats& repeats) mutable {
    if (repeats.largest->severity == model::Severity::kInfo) return Priority::kLow;
    return ++count <= kAlwaysShown ? Priority::kAlways : Priority::kNormal;
  };
  const auto make_row = [&](const Repeats& repeats) {
    const auto& finding = *repeats.largest;
    auto subject = short_topic_name(finding.subject, options);
    if (repeats.others > 0) subject += fmt::format(" (and {} more)", repeats.others);
    return TableRow{finding.rule, finding.severity, {subject}, {model::name_of(finding.severity)}, {finding.summary}};
  };
  return with_rows({"Other findings", {"RULE", {"SUBJECT"}, {"SEVERITY"}}}, other_findings(evaluation, !options.all),
                   options, priority_of, make_row);
}

Section removed_section(const results::Evaluation& evaluation, const TableOptions& options) {
  const auto make_row = [&](const model::RemovedCursor& removed) {
    TableRow row;
    row.head = model::name_of(removed.state);
    row.names = {short_topic_name(removed.topic, options), removed.cursor};
    row.values = {bytes_text(removed.removed_reclaimable_bytes), bytes_text(removed.freed_bytes),
                  bytes_text(removed.freed_open_bytes)};
    if (const auto offloaded = removed.removed_reclaimable_offloaded_bytes.value_or(0); offloaded > 0) {
      row.notes.emplace_back() =
          fmt::format("Expected {}; freed {}.", bytes_text(removed.removed_reclaimable_bytes, offloaded),
                      bytes_text(removed.freed_bytes, removed.freed_offloaded_bytes.value_or(0)));
    }
    return row;
  };
  const TableHeader header{
      "LAST STATE", {"TOPIC", "SUBSCRIPTION"}, {"EXPECTED", "FREED", "FROM OPEN LEDGER"}, {"FROM OPEN LEDGER"}};
  const auto priority_of = [](const model::RemovedCursor&) { return Priority::kNormal; };
  return with_rows({"Deleted in the last 24 hours", header}, evaluation.removed, options, priority_of, make_row);
}

std::size_t lines_in(const std::string& text) { return static_cast<std::size_t>(std::ranges::count(text, '\n')); }

// Drops the last row with this priority from the section that has the most of them. Returns false if there is none.
bool drop_row(std::vector<Section>& sections, Priority priority) {
  const auto count = [&](const Section& section) { return std::ranges::count(section.priorities, priority); };
  auto& section = *std::ranges::max_element(sections.rbegin(), sections.rend(), {}, count);
  if (count(section) == 0) return false;
  const auto last = std::find(section.priorities.rbegin(), section.priorities.rend(), priority).base() - 1;
  section.rows.erase(section.rows.begin() + (last - section.priorities.begin()));
  section.priorities.erase(last);
  return true;
}

std::string fit(std::vector<Section> sections, std::size_t max_lines, const TableOptions& options) {
  while (true) {
    std::string text;
    for (const auto& section : sections) text += text_of(section, options);
    if (options.all || lines_in(text) <= max_lines) return text;
    if (!drop_row(sections, Priority::kLow) && !drop_row(sections, Priority::kNormal)) return text;
  }
}

// Returns a sentence that says what the report lacks, or an empty string if it is complete.
std::string gaps_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                      const TableOptions& options) {
  if (options.interrupted) return "PARTIAL: the scan was interrupted.";
  std::vector<std::string> gaps;
  if (const auto& coverage = evaluation.coverage; coverage.unknown > 0)
    gaps.push_back(fmt::format("{} of {} not evaluated", coverage.unknown, counted(coverage.listed, "topic")));
  if (const auto brokers = std::ranges::count_if(snapshot.brokers, &model::BrokerView::partial))
    gaps.push_back(fmt::format("no complete statistics from {}", counted(brokers, "broker")));
  const auto lacks_usage = [](const auto& bookie) { return !bookie.reachable || bookie.dir_usage_ratio.empty(); };
  if (const auto bookies = std::ranges::count_if(snapshot.bookies, lacks_usage)) {
    gaps.push_back(fmt::format("no disk usage from {}", counted(bookies, "bookie")));
  } else if (snapshot.bookies.empty() && snapshot.scope.reports_cluster()) {
    gaps.emplace_back("no bookie disk was checked");
  }
  if (gaps.empty() && !options.problems.empty()) gaps.emplace_back("some requests failed");
  return gaps.empty() ? "" : fmt::format("Incomplete: {}.", fmt::join(gaps, "; "));
}

std::string footer(const results::Evaluation& evaluation, const TableOptions& options) {
  constexpr std::size_t kMaxProblems = 2;
  // The coverage counts a topic as evaluated before it is inspected, which would overstate an interrupted scan.
  const auto coverage = options.interrupted ? "The scan was interrupted, so these results are partial. Abandoned "
                                              "subscriptions that it did not reach are missing or shown as idle."
                                            : coverage_text(evaluation);
  auto text = "\n" + paragraph(coverage, options);
  const auto& problems = options.problems;
  const auto shown = options.all || problems.size() <= kMaxProblems + 1 ? problems.size() : kMaxProblems;
  for (std::size_t i = 0; i < shown; ++i) text += paragraph("Incomplete data: " + problems[i], options);
  if (shown < problems.size())
    text +=
        wrap(fmt::format("... and {} more errors; --all lists everything.", problems.size() - shown), options.width);
  return text;
}

}  // namespace

std::string findings_table(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                           const TableOptions& options) {
  const auto gaps = gaps_text(snapshot, evaluation, options);
  auto top = title(headline(evaluation) + (gaps.empty() ? "" : " " + gaps), options).substr(1);
  top += wrap(fmt::format("{}  {}", format_iso8601(evaluation.at_ms), subscriptions_text(evaluation)), options.width);
  top += disks_text(snapshot, evaluation, options) + storage_text(evaluation.storage, options);
  const auto bottom = footer(evaluation, options);
  std::vector sections{subscriptions_section(evaluation, options), findings_section(evaluation, options),
                       removed_section(evaluation, options)};
  const bool has_findings = !sections[0].rows.empty() || !sections[1].rows.empty();
  auto middle = fit(std::move(sections), kScreenLines - std::min(kScreenLines, lines_in(top + bottom)), options);
  if (!has_findings) middle += title(gaps.empty() ? "No findings." : "No findings in the data that was read.", options);
  return top + middle + bottom;
}

}  // namespace tidemark::report
