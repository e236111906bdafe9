#include "report/text/tables.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include "advice/backlogs.h"
#include "advice/disk_space.h"
#include "base/units.h"
#include "report/overview.h"
#include "report/text/display_text.h"
#include "report/text/section.h"
#include "report/text/table_layout.h"

namespace tidemark::report {
namespace {

constexpr std::size_t kScreenLines = 30;

std::string format_paragraph(const std::string& text, const TableOptions& options) {
  return wrap(escape_unprintable(text), options.width);
}

// Returns a report section that always shows `text`, even when the report is shortened to fit the screen.
Section always_shown_section(std::string text) {
  return {{}, [text = std::move(text)](const auto&) { return text; }};
}

std::string storage_causes_table(const results::Evaluation& evaluation, const TableOptions& options) {
  constexpr std::size_t kMaxCauses = 5;
  auto shares = advice::disk_shares(evaluation);
  if (shares.empty()) return {};
  const auto total = sum_share_bytes(shares);
  // Hide storage causes below 1% of the total, to leave room on the screen for the table of subscriptions.
  if (!options.all) std::erase_if(shares, [&](const auto& share) { return share.bytes < total / 100; });
  if (!options.all && shares.size() > kMaxCauses) {
    shares.resize(kMaxCauses - 1);
    shares.push_back({"other", "smaller causes, which --all lists", total - sum_share_bytes(shares)});
  }
  std::vector<TableRow> rows;
  rows.reserve(shares.size());
  for (const auto& [name, description, bytes, is_backlog] : shares) {
    rows.push_back({.head = std::string(name),
                    .names = {std::string(description)},
                    .values = {format_bytes(bytes), advice::share_text(bytes, total)},
                    .notes = {}});
  }
  return "\n" +
         render_table({"CAUSE", {"MEANING"}, {"ALL COPIES", "SHARE"}, {"SHARE"}}, rows, options.width, options.color);
}

std::string storage_ranking_text(std::string_view noun, const std::vector<results::StorageShare>& shares,
                                 const TableOptions& options) {
  if (std::ranges::all_of(shares, [](const auto& share) { return share.name.empty(); })) return {};
  auto text = format_paragraph(fmt::format("Largest {}, counting one copy:", noun), options);
  for (const auto& [name, stored] : shares) {
    const auto item = fmt::format("{} {} ({})", name.empty() ? "unknown" : name, format_bytes(stored.total()),
                                  descriptor_of(stored.largest_cause()).name);
    text += wrap(escape_unprintable(item), options.width, 2);
  }
  return text;
}

// Formats the storage totals and the largest namespaces, topics and owners. They are shown only with --all.
std::string storage_details(const results::Storage& storage, const TableOptions& options) {
  std::string text = "\n";
  if (const auto& disks = storage.disks) {
    text += format_paragraph(
        fmt::format("All disks: {} of {} used.", format_bytes(disks->used_bytes), format_bytes(disks->capacity_bytes)),
        options);
  }
  text += format_paragraph(
      fmt::format("Topic data, counting one copy: {}.", storage.measured(storage.stored.total()).text()), options);
  return text + storage_ranking_text("namespaces", storage.namespaces, options) +
         storage_ranking_text("topics", storage.largest_topics, options) +
         storage_ranking_text("owners", storage.owners, options);
}

// Returns the report section that says which storage figures are missing or estimated. Without --all, it omits
// inaccuracies that affect only a minor part of the stored bytes.
Section caveats_section(const advice::Situation& situation, const TableOptions& options) {
  const auto& evaluation = situation.evaluation;
  const auto& storage = evaluation.storage;
  auto sentences = storage.missing_data_notes;
  // Leave out the sentences that the report's headline already shows.
  std::erase(sentences, evaluation.outage.value_or(results::Outage{}).cause);
  for (const std::string& note : situation.snapshot.scope_notes) std::erase(sentences, note);
  if (evaluation.disks.empty()) std::erase(sentences, storage.why_no_disks);
  const auto matters = [&](std::int64_t bytes) {
    return !advice::is_minor(bytes, options.all ? 0 : storage.stored.total());
  };
  if (const auto bytes = storage.stored.estimated; matters(bytes))
    sentences.push_back(fmt::format("The breakdown by cause is an estimate for {} of the topic data.",
                                    advice::share_text(bytes, storage.stored.total())));
  const auto disks = storage.disks.value_or(results::DiskUse{});
  if (const auto excess = -disks.remainder_bytes.value_or(0); matters(excess))
    sentences.push_back(fmt::format("These figures exceed the used space by {}.", format_bytes(excess)));
  // Mention disk space that belongs to no topic only if it is at least 5% of the used space. A few percent are normal,
  // because of indexes and entry headers.
  const auto unexplained = disks.remainder_bytes.value_or(disks.used_bytes) + disks.unreferenced_bytes.value_or(0);
  const auto remainder_note_priority = unexplained < disks.used_bytes / 20 ? Priority::kHidden : Priority::kLow;
  const auto other_note_priority = storage.may_omit_topics() ? Priority::kAlways : Priority::kNormal;
  Section section{{}, [&options, sentences](const std::vector<std::size_t>& shown) {
                    std::string text;
                    for (const auto index : shown) text += format_paragraph(sentences[index], options);
                    return text;
                  }};
  for (const auto& sentence : sentences)
    section.priorities.push_back(std::ranges::count(storage.remainder_notes, sentence) > 0 ? remainder_note_priority
                                                                                           : other_note_priority);
  return section;
}

// Findings with the same rule, severity and cause, shown as one row. The row describes `largest`, the finding with the
// most bytes or the fullest disk, and counts the `others`.
struct SimilarFindings {
  const model::Finding* largest = nullptr;
  std::size_t others = 0;
};

// Returns the findings other than cursor states, most severe first. With `merge`, similar findings become one entry.
std::vector<SimilarFindings> ranked_rule_findings(const results::Evaluation& evaluation, bool merge) {
  std::vector<SimilarFindings> list;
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
  // Sort by severity. Within a severity, bookie findings come first, because they matter most when a disk is filling,
  // and policy advice comes last.
  std::ranges::stable_sort(list, std::greater{}, [&](const SimilarFindings& repeats) {
    const auto& finding = *repeats.largest;
    return std::tuple(finding.severity, finding.level == model::Level::kBookie, finding.rule != "policy_audit",
                      size_of(finding));
  });
  return list;
}

Section findings_section(const results::Evaluation& evaluation, const TableOptions& options) {
  constexpr std::size_t kAlwaysShownFindings = 2;
  // These warnings get a lower priority, because they mostly repeat the headline and the table of subscriptions.
  static const std::set<std::string_view> kRedundantWarningRules{"disk_growth_flat_traffic",
                                                                 "subscription_count_growth"};
  auto findings = ranked_rule_findings(evaluation, !options.all);
  Section section;
  std::size_t urgent = 0;
  for (const auto& [finding, others] : findings) {
    const auto min_severity =
        kRedundantWarningRules.contains(finding->rule) ? model::Severity::kCritical : model::Severity::kWarning;
    auto& priority = section.priorities.emplace_back(Priority::kLow);
    // Leave disk forecasts and blocked producers at low priority: the report's headline and "Next steps" show them.
    if (finding->rule == "disk_full_forecast" || advice::blocks_producers(*finding)) continue;
    if (finding->severity >= min_severity)
      priority = ++urgent <= kAlwaysShownFindings ? Priority::kAlways : Priority::kNormal;
  }
  section.text = [&options, findings = std::move(findings)](const auto& shown) {
    std::vector<TableRow> rows;
    // The rules whose warnings do not fit on the screen, with the highest severity of each.
    std::map<std::string, model::Severity> hidden_warnings;
    bool has_topic_sizes = false;
    for (std::size_t i = 0; i < findings.size(); ++i) {
      const auto& finding = *findings[i].largest;
      auto subject = finding.subject;
      if (findings[i].others > 0) subject += fmt::format(" (and {} more)", findings[i].others);
      if (std::ranges::binary_search(shown, i)) {
        if (finding.ns && finding.bytes) has_topic_sizes = true;
        rows.push_back(
            {finding.rule, finding.severity, {subject}, {model::name_of(finding.severity)}, {finding.summary}});
      } else if (finding.severity > model::Severity::kInfo) {
        auto& severity = hidden_warnings[finding.rule];
        severity = std::max(severity, finding.severity);
      }
    }
    std::string text = "\n";
    if (!rows.empty())
      text = format_section_heading(
                 has_topic_sizes ? "Other findings. Their topic sizes count one copy." : "Other findings", options) +
             render_table({"RULE", {"SUBJECT"}, {"SEVERITY"}}, rows, options.width, options.color);
    std::vector<std::string> rules;
    rules.reserve(hidden_warnings.size());
    for (const auto& [rule, severity] : hidden_warnings)
      rules.push_back(severity == model::Severity::kCritical ? rule + " (critical)" : rule);
    if (!rules.empty())
      return text + format_paragraph(fmt::format("More warnings (see --all): {}.", fmt::join(rules, ", ")), options);
    return rows.empty() ? "" : text;
  };
  return section;
}

TableRow deleted_cursor_row(const model::RemovedCursor& removed) {
  TableRow row;
  row.head = model::name_of(removed.state);
  row.names = {removed.topic, removed.cursor};
  row.values = {bytes_text(removed.pinned_bytes)};
  return row;
}

Section deleted_cursors_section(const std::vector<model::RemovedCursor>& removed, const TableOptions& options) {
  const auto text = [&](const std::vector<std::size_t>& shown) -> std::string {
    if (shown.empty()) return {};
    const TableHeader header{"LAST STATE", {"TOPIC", "SUBSCRIPTION"}, {"PINNED"}};
    const auto rows = shown | std::views::transform([&](auto index) { return deleted_cursor_row(removed[index]); });
    return format_section_heading("Deleted in the last 24 hours: " + counted(removed.size(), "cursor"), options) +
           render_table(header, {rows.begin(), rows.end()}, options.width, options.color);
  };
  return {std::vector(removed.size(), Priority::kNormal), text};
}

Section actions_section(std::vector<advice::Action> actions, const TableOptions& options) {
  constexpr std::size_t kMaxShown = 3;
  if (actions.empty()) return always_shown_section("");
  Section section;
  for (const auto& action : actions) {
    const auto by_rank = section.priorities.size() < kMaxShown ? Priority::kNormal : Priority::kHidden;
    section.priorities.push_back(action.is_essential ? Priority::kAlways : by_rank);
  }
  section.text = [&options, actions = std::move(actions)](const std::vector<std::size_t>& indices) {
    std::vector<advice::Action> shown;
    shown.reserve(indices.size());
    for (const auto index : indices) shown.push_back(actions[index]);
    const auto text = format_section_heading("Next steps", options) + actions_text(shown, options.width);
    const auto hidden = actions.size() - shown.size();
    return hidden == 0 ? text : text + fmt::format("Use --all for {}.\n", counted(hidden, "more step"));
  };
  return section;
}

// Returns a sentence that says what the report lacks, or an empty string if it is complete.
std::string incomplete_data_notice(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                   const TableOptions& options) {
  if (options.interrupted) return "PARTIAL: the scan was interrupted.";
  std::vector<std::string> gaps;
  if (const auto& coverage = evaluation.coverage; coverage.unknown > 0)
    gaps.push_back(fmt::format("{} of {} not evaluated", coverage.unknown, counted(coverage.listed, "topic")));
  if (const auto inconclusive = evaluation.totals().topics.inconclusive)
    gaps.push_back(
        fmt::format("the metadata of {} does not show the backlog", counted(inconclusive, "unloaded topic")));
  if (const auto brokers = std::ranges::count_if(snapshot.brokers, &model::BrokerView::partial))
    gaps.push_back(fmt::format("no complete statistics from {}", counted(brokers, "broker")));
  const auto lacks_usage = [](const results::BookieDisks& disks) { return !disks.mean_usage; };
  // Count the bookies that did not report their disk usage. If none reported it, the report's headline already says so.
  if (const auto bookies = std::ranges::count_if(evaluation.measured_disks.bookies, lacks_usage);
      bookies > 0 && !evaluation.disks.empty())
    gaps.push_back(fmt::format("no disk usage from {}", counted(bookies, "bookie")));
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

std::string actions_text(std::span<const advice::Action> actions, std::size_t width) {
  constexpr std::size_t kIndent = 4;
  std::string text;
  int number = 0;
  for (const auto& action : actions) {
    const auto sentences = escape_unprintable(describe_action(action));
    text += wrap(sentences, width, kIndent).replace(0, kIndent, fmt::format("{:2}. ", ++number));
    text += action.command.wrapped(width, kIndent + 2);
  }
  return text;
}

std::string render_terminal_report(const advice::Situation& situation, const TableOptions& options) {
  const auto& evaluation = situation.evaluation;
  auto result = advise(situation);
  std::string top;
  for (const auto& line : result.headline) top += format_section_heading(escape_unprintable(line), options).substr(1);
  const auto gaps = incomplete_data_notice(situation.snapshot, evaluation, options);
  if (!gaps.empty()) top += format_paragraph(gaps, options);
  top += storage_causes_table(evaluation, options);
  if (options.all) top += storage_details(evaluation.storage, options);
  return render_within_line_limit(
      {always_shown_section(top), caveats_section(situation, options), subscriptions_section(evaluation, options),
       findings_section(evaluation, options), deleted_cursors_section(evaluation.removed, options),
       always_shown_section(format_coverage_and_errors(evaluation, options)),
       actions_section(std::move(result.actions), options)},
      kScreenLines, options);
}

}  // namespace tidemark::report
