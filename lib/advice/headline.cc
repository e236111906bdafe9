#include "advice/headline.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "advice/risk.h"
#include "advice/usage/backlogs.h"
#include "base/units.h"
#include "detector/bookie/disks.h"
#include "detector/forecast/forecast.h"
#include "detector/forecast/forecast_text.h"

namespace tidemark::advice {
namespace {

bool is_on_read_only_bookie(const model::Snapshot& snapshot, const results::Disk& disk) {
  const auto bookie = std::ranges::find(snapshot.bookies, disk.bookie, &model::BookieView::name);
  return bookie->state() == model::BookieState::kReadOnly;
}

const results::Disk& fullest_disk_of(const results::Evaluation& evaluation) {
  return *std::ranges::max_element(evaluation.disks, {}, &results::Disk::usage);
}

// Describes the most urgent disk. Also names the fullest disk if it is read-only or near its limit.
std::string disk_line(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  const results::Disk& fullest = fullest_disk_of(evaluation);
  const results::DiskForecast& first = *detector::most_urgent_disk(evaluation);
  const bool fullest_is_read_only = is_on_read_only_bookie(snapshot, fullest);
  std::vector<std::string> sentences;
  if (fullest_is_read_only) sentences.push_back(detector::usage_text(fullest) + "; the bookie is read-only.");
  const bool first_has_finding = first.full_ms || first.severity != model::Severity::kInfo;
  if (!fullest_is_read_only || (first_has_finding && !is_on_read_only_bookie(snapshot, first))) {
    sentences.push_back(detector::usage_and_outlook_text(snapshot, evaluation, first));
  }
  if (!fullest_is_read_only && detector::is_near_limit(fullest) && fullest.usage >= first.usage + 0.01)
    sentences.push_back(detector::usage_text(fullest) + ".");
  return fmt::to_string(fmt::join(sentences, " "));
}

// Returns a report line that says why no bookie has reported its disk usage, and what the operator can try.
std::string missing_disks_line(const model::Snapshot& snapshot) {
  if (snapshot.is_standalone) {
    return "Pulsar standalone reports no disk usage, so run du on its data folder. Deleted messages stay in the "
           "journal and the entry logs for a while.";
  }
  const auto& bookies = snapshot.bookies;
  if (bookies.empty()) {
    if (snapshot.filtered || !snapshot.shard.reads_bookies()) return "Disk usage is unknown: no bookie was checked.";
    return "Disk usage is unknown: no bookie was found. Add --set clusters.0.bookies.urls.0=http://HOST:PORT.";
  }
  const auto& first = bookies.front();
  if (first.reachable) return fmt::format("Disk usage is unknown: bookie {} does not report it yet.", first.name);
  if (bookies_may_be_down(snapshot)) return "Disk usage is unknown: the bookies are down, or use another HTTP port.";
  return fmt::format(
      "Disk usage is unknown: the bookies may be down or out of reach. Run Tidemark in the cluster's network, or "
      "forward their HTTP ports and add --set clusters.0.bookies.urls.0=URL, with urls.1 and so on. The first error: "
      "{}.",
      first.problem);
}

// Adds the lines that say what uses the space, and what a removal would change.
void add_cause_lines(const Situation& situation, const DiskUsage& usage, const MainCause& main,
                     std::vector<std::string>& lines) {
  const std::string_view description = descriptor_of(main.bar.category).description;
  if (main.owner_bytes) {
    lines.push_back(fmt::format("For {}, about {} is {}.", listing_name(situation.listed()),
                                format_bytes(*main.owner_bytes), description));
  } else {
    const std::string share = share_text(main.bar.disk_bytes, usage.total_disk_bytes);
    lines.push_back(fmt::format("{} of the {} is {}.", share, usage.total_name(), description));
  }
  if (main.removal) lines.push_back(outcome_sentence("Removing them", *main.removal));
}

bool has_all_topics(const results::Evaluation& evaluation) {
  return evaluation.coverage.unknown == 0 && !evaluation.storage.may_omit_topics();
}

// True if all topics and bookies were read.
bool has_complete_data(const Situation& situation) {
  return has_all_topics(situation.evaluation) && situation.snapshot.omitted_bookies == 0 &&
         std::ranges::all_of(situation.snapshot.bookies, &model::BookieView::reachable);
}

// Returns the last line about a cluster without warnings, or an empty string if its disks may be in danger.
std::string all_clear_line(const Situation& situation) {
  const results::Evaluation& evaluation = situation.evaluation;
  if (!detector::disks_are_safe_for_now(evaluation)) return {};
  const bool has_reliable_forecast = !evaluation.disks.empty() && !evaluation.growth.is_incomplete();
  if (!has_reliable_forecast) return has_all_topics(evaluation) ? "No topic or subscription has a warning." : "";
  const bool has_date = detector::most_urgent_disk(evaluation)->full_ms.has_value();
  if (has_complete_data(situation)) return has_date ? "Nothing is urgent yet." : "Nothing is urgent.";
  // The unread data can make a date earlier.
  return has_date ? "" : "Nothing is urgent in the data that was read.";
}

}  // namespace

bool is_in_headline(const Situation& situation, const model::Finding& finding) {
  const results::Evaluation& evaluation = situation.evaluation;
  if (blocks_producers(finding) || reports_failing_writes(finding)) return true;
  if (finding.rule == model::RuleId::kWritableBookiesLow && evaluation.outage) return true;
  if (finding.cause == model::FindingCause::kMetadataStore) return true;
  if (evaluation.disks.empty()) return false;
  if (finding.rule == model::RuleId::kDiskFullForecast) return true;
  if (finding.rule == model::RuleId::kDiskGrowthFlatTraffic)
    return detector::most_urgent_disk(evaluation)->full_ms.has_value();
  return finding.rule == model::RuleId::kBookieReadOnly &&
         is_on_read_only_bookie(situation.snapshot, fullest_disk_of(evaluation));
}

std::vector<std::string> build_headline(const Situation& situation, const DiskUsage& usage,
                                        const std::optional<MainCause>& main, bool is_healthy) {
  const results::Evaluation& evaluation = situation.evaluation;
  std::vector<std::string> lines;
  // The finding about too few bookies ends with the cause of an outage.
  const auto shortage =
      std::ranges::find(evaluation.findings, model::RuleId::kWritableBookiesLow, &model::Finding::rule);
  if (shortage != evaluation.findings.end() && is_in_headline(situation, *shortage)) {
    lines.push_back(shortage->summary);
  } else if (evaluation.outage) {
    lines.push_back(evaluation.outage->cause);
  }
  std::set<std::string_view> blocked;
  for (const auto& finding : situation.listed().findings | std::views::filter(blocks_producers))
    blocked.insert(model::without_partition(finding.topic.value()));
  if (!blocked.empty())
    lines.push_back(fmt::format("A backlog quota blocks the producers of {}.", counted(blocked.size(), "topic")));
  if (main && main->owner_bytes) add_cause_lines(situation, usage, *main, lines);
  if (!evaluation.disks.empty()) lines.push_back(disk_line(situation.snapshot, evaluation));
  if (main && !main->owner_bytes) add_cause_lines(situation, usage, *main, lines);
  const bool sees_whole_cluster = situation.snapshot.covers_all_topics();
  if (evaluation.is_mostly_unknown()) {
    if (!evaluation.outage) lines.emplace_back("The reclaimable space is unknown for most topics.");
  } else if (is_healthy && sees_whole_cluster && !situation.requests_failed &&
             !bookies_may_be_down(situation.snapshot)) {
    std::string line = all_clear_line(situation);
    if (!line.empty()) lines.push_back(std::move(line));
  }
  if (evaluation.disks.empty()) lines.push_back(missing_disks_line(situation.snapshot));
  lines.insert(lines.end(), situation.snapshot.scope_notes.begin(), situation.snapshot.scope_notes.end());
  return lines;
}

std::string listing_name(const results::Evaluation& listed) {
  std::string owners = fmt::to_string(fmt::join(listed.listed_owners(), ", "));
  if (listed.listed_groups().empty()) return owners;
  return fmt::format("'{}'{}{}", fmt::join(listed.listed_groups(), "', '"), owners.empty() ? "" : " of ", owners);
}

}  // namespace tidemark::advice
