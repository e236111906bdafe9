#include "report/text/tables.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <tuple>

#include "base/text/abbreviated_list.h"
#include "base/units.h"
#include "report/overview.h"
#include "report/text/display_text.h"
#include "report/text/subscriptions_section.h"
#include "report/text/table_layout.h"
#include "report/text/usage_section.h"

namespace tidemark::report {
namespace {

// Formats the opening lines. The first has the color of the most severe finding, if that is at least a warning.
std::string headline_text(const results::Evaluation& evaluation, const std::vector<std::string>& lines,
                          const TableOptions& options) {
  model::Severity severity = model::Severity::kInfo;
  for (const model::Finding& finding : evaluation.findings) severity = std::max(severity, finding.severity);
  std::string text;
  for (const std::string& line : lines) {
    std::string paragraph = styled(format_paragraph(line, options), kBold, options);
    if (text.empty() && severity > model::Severity::kInfo) paragraph = styled(paragraph, color_of(severity), options);
    text += paragraph;
  }
  return text;
}

// Describes the warnings that neither the headline nor the table of subscriptions shows.
std::string warnings_section(const std::vector<advice::Warning>& warnings, const TableOptions& options) {
  constexpr std::size_t kMaxShown = 3;
  if (warnings.empty()) return {};
  std::string text = format_heading("Other warnings", options);
  for (const advice::Warning& warning : warnings | std::views::take(kMaxShown)) {
    const std::string line = fmt::format("{}: {}", warning.subject(), warning.largest->summary);
    text += wrap_with_hanging_indent(escape_unprintable(line), options.width, "  ", 4);
  }
  if (warnings.size() > kMaxShown) {
    const std::string hidden = counted(warnings.size() - kMaxShown, "more warning");
    text += format_paragraph(fmt::format("Use --all for {}.", hidden), options);
  }
  return text;
}

std::string short_subject(const model::Finding& finding) {
  return finding.topic ? model::short_topic_name(finding.subject) : finding.subject;
}

// Returns one row for the findings that differ from `finding` only in their subject.
TableRow finding_row(const model::Finding& finding, const std::vector<std::string>& subjects) {
  const std::string severity(model::name_of(finding.severity));
  const std::string subject = formats::abbreviated_list(subjects, {.max_shown = 1});
  TableRow row{std::string(finding.rule_name()), finding.severity, {subject}, {severity}, {finding.summary}};
  if (subjects.size() == 1) return row;
  row.notes.push_back(fmt::format("Also: {}.", fmt::join(subjects | std::views::drop(1), ", ")));
  return row;
}

// Lists all findings other than cursor states, most severe first.
std::string findings_section(const results::Evaluation& evaluation, const TableOptions& options) {
  std::vector<const model::Finding*> findings;
  for (const model::Finding& finding : evaluation.findings) {
    if (!finding.is_state()) findings.push_back(&finding);
  }
  if (findings.empty()) return {};
  std::ranges::stable_sort(findings, [](const auto* a, const auto* b) { return advice::is_listed_before(*a, *b); });
  using Wording = std::tuple<model::RuleId, model::Severity, std::string_view>;
  std::map<Wording, std::vector<std::string>> subjects;
  const auto wording_of = [](const model::Finding* one) { return Wording(one->rule, one->severity, one->summary); };
  for (const model::Finding* finding : findings) subjects[wording_of(finding)].push_back(short_subject(*finding));
  std::vector<TableRow> rows;
  for (const model::Finding* finding : findings) {
    if (const auto identical = subjects.extract(wording_of(finding)))
      rows.push_back(finding_row(*finding, identical.mapped()));
  }
  const TableHeader header{"RULE", {"SUBJECT"}, {"SEVERITY"}};
  return format_heading("Other findings", options) + render_table(header, rows, options.width, options.color);
}

TableRow deleted_cursor_row(const model::RemovedCursor& removed) {
  TableRow row;
  row.head = model::name_of(removed.state);
  row.names = {removed.cursor, model::short_topic_name(removed.topic)};
  row.values = {bytes_text(removed.pinned_bytes)};
  return row;
}

std::string deleted_cursors_section(const std::vector<model::RemovedCursor>& removed, const TableOptions& options) {
  if (removed.empty()) return {};
  std::vector<TableRow> rows;
  std::ranges::transform(removed, std::back_inserter(rows), deleted_cursor_row);
  const TableHeader header{"LAST STATE", {"SUBSCRIPTION", "TOPIC"}, {"PINNED"}};
  const std::string heading = "Removed in the last 24 hours: " + counted(removed.size(), "cursor");
  return format_heading(heading, options) + render_table(header, rows, options.width, options.color);
}

// Returns a sentence that says what the report lacks, or an empty string if it is complete.
std::string incomplete_data_notice(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                   const TableOptions& options) {
  if (options.interrupted) return "PARTIAL: the scan was interrupted.";
  std::vector<std::string> gaps;
  if (const auto& coverage = evaluation.coverage; coverage.unknown > 0)
    gaps.push_back(
        fmt::format("the state of {} of {} is unknown", coverage.unknown, counted(coverage.listed, "topic")));
  if (const auto inconclusive = evaluation.totals().topics.inconclusive)
    gaps.push_back(
        fmt::format("the metadata of {} does not show the backlog", counted(inconclusive, "unloaded topic")));
  if (const auto brokers = std::ranges::count_if(snapshot.brokers, &model::BrokerView::partial))
    gaps.push_back(fmt::format("no complete statistics from {}", counted(brokers, "broker")));
  const auto lacks_usage = [](const results::BookieDisks& disks) { return !disks.mean_usage; };
  // Count the bookies that did not report their disk usage. If none reported it, the report's headline already says so.
  if (const auto bookies = std::ranges::count_if(evaluation.measured_disks.bookies, lacks_usage);
      bookies > 0 && !evaluation.disks.empty())
    gaps.push_back(fmt::format("the disk usage of {} is unknown", counted(bookies, "bookie")));
  if (snapshot.omitted_bookies > 0)
    gaps.push_back(fmt::format("clusters[].bookies.urls omits {}", counted(snapshot.omitted_bookies, "bookie")));
  if (gaps.empty() && !options.problems.empty()) gaps.emplace_back("some requests failed");
  return gaps.empty() ? "" : fmt::format("Incomplete: {}.", fmt::join(gaps, "; "));
}

std::string format_coverage_and_errors(const results::Evaluation& evaluation, const TableOptions& options) {
  constexpr std::size_t kMaxProblems = 2;
  // For an interrupted scan, omit the number of evaluated topics, which includes topics whose cursors were not read
  // yet.
  const auto coverage = options.interrupted ? "The scan was interrupted, so these results are partial. Abandoned "
                                              "subscriptions that it did not reach are missing or shown as idle."
                                            : coverage_text(evaluation);
  std::string text;
  if (options.all || options.interrupted || evaluation.coverage.unknown > 0) text = format_paragraph(coverage, options);
  const auto& problems = options.problems;
  const auto shown = options.all || problems.size() <= kMaxProblems + 1 ? problems.size() : kMaxProblems;
  for (std::size_t i = 0; i < shown; ++i) text += format_paragraph("Incomplete data: " + problems[i], options);
  if (shown < problems.size())
    text +=
        wrap(fmt::format("... and {} more errors; --all lists everything.", problems.size() - shown), options.width);
  return text.empty() ? text : "\n" + text;
}

}  // namespace

std::string next_steps_text(std::span<const advice::Action> actions, const TableOptions& options) {
  if (actions.empty()) return {};
  const bool is_list = actions.size() > 1;
  std::string text = format_heading(is_list ? "Next steps" : "Next step", options);
  int number = 0;
  for (const advice::Action& action : actions) {
    std::string prefix = is_list ? fmt::format("{:3}. ", ++number) : "  ";
    const std::size_t indent = prefix.size();
    for (const std::string& sentence : sentences_of(action.remedy)) {
      text += wrap_with_hanging_indent(escape_unprintable(sentence), options.width, prefix, indent);
      prefix.assign(indent, ' ');
    }
    text += styled(action.remedy.command.wrapped(options.width, indent + 2), kCyan, options);
  }
  return text;
}

std::string render_terminal_report(const advice::Situation& situation, const TableOptions& options) {
  const results::Evaluation& evaluation = situation.listed();
  const advice::Advice advice = advise(situation);
  std::vector<advice::Action> steps;
  for (const advice::Action& action : advice.actions) {
    if (options.all || action.is_essential) steps.push_back(action);
  }

  std::string text = headline_text(evaluation, advice.headline, options);
  const std::string gaps = incomplete_data_notice(situation.snapshot, evaluation, options);
  if (!gaps.empty()) text += format_paragraph(gaps, options);
  const std::string cluster_usage = usage_section(situation, advice.usage, options);
  if (situation.listing == nullptr) text += cluster_usage;
  text += subscriptions_section(situation, advice, options);
  text += options.all ? findings_section(evaluation, options) : warnings_section(advice.warnings, options);
  if (options.all) text += deleted_cursors_section(evaluation.removed, options);
  text += format_coverage_and_errors(evaluation, options);
  text += next_steps_text(steps, options);
  const std::size_t hidden = advice.actions.size() - steps.size();
  if (hidden > 0) text += format_paragraph(fmt::format("Use --all for {}.", counted(hidden, "more step")), options);
  if (situation.listing != nullptr) text += cluster_usage;
  return text;
}

}  // namespace tidemark::report
