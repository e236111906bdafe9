// Reports disks that keep filling although traffic is flat. The disk forecast already assumes constant traffic, so this
// rule reports the forecast's lasting growth, by cause.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>

#include "base/units.h"
#include "detector/bookie/disks.h"
#include "detector/constants.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/extra_growth.h"
#include "detector/forecast/forecast_text.h"
#include "detector/forecast/rates.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::disk_growth_flat_traffic {
namespace {

using model::FindingCause;

// A cause of growth, such as retention, is reported once it fills this fraction of the disks in two weeks. The
// finding resolves when the growth falls below half of what is needed.
constexpr double kMinRise = 0.02;
// It must also fill the disks within this many days. Slower growth is a matter of capacity planning.
constexpr double kMaxDaysLeft = 180;

// Remembers since when one cause of disk growth, such as retention, has had a finding.
struct ReportedCauseState : RuleState {
  OptionalTime since;

  auto fields() { return std::tie(since); }
};
// Since when each cause has been reported, keyed by the cause's name.
constexpr StateTable<ReportedCauseState> kState{"disk_growth"};

// The growth per day for each model::CauseDescriptor::growth, as a fraction of the mean ledger disk.
using GrowthRateByCause = std::map<FindingCause, double>;

// Returns the key under which a finding's details list the growth rate of `cause`. It must be a string literal, because
// a finding does not copy its keys.
std::string_view rate_detail_name(FindingCause cause, const model::Snapshot& snapshot) {
  switch (cause) {
    case FindingCause::kPinned:
      return "pinned_percent_per_day";
    case FindingCause::kIdle:
      return "idle_percent_per_day";
    case FindingCause::kLagging:
      return "lagging_percent_per_day";
    case FindingCause::kReplication:
      return "replication_percent_per_day";
    case FindingCause::kRetention:
      return "retention_percent_per_day";
    default:
      return snapshot.covers_all_topics() ? "unexplained_percent_per_day" : "unattributed_percent_per_day";
  }
}

// Returns the mean of `value` over the ledger disks, or 0 if there are none.
double mean_over_disks(const results::Evaluation& evaluation, const auto& value) {
  double sum = 0;
  double count = 0;
  for (const auto& disk : evaluation.disks) {
    if (is_index_disk(disk)) continue;
    sum += value(disk);
    ++count;
  }
  return sum / std::max(1.0, count);
}

double mean_usage_per_byte(const results::Evaluation& evaluation) {
  return mean_over_disks(evaluation, [](const results::Disk& disk) { return disk.usage_per_new_byte; });
}

// Returns the daily disk growth that no monitored topic explains. Returns 0 if the bookies' overhead for these topics
// can account for it. For a new finding, the growth must have lasted a week.
double unexplained_rate(const auto& c) {
  const bool is_reported = kState.load(c.store, name_of(FindingCause::kUnexplained)).since.has_value();
  const results::ExtraGrowth& extra = c.evaluation.extra_growth;
  double rate = extra.lasting_usage_per_day;
  if (is_reported) rate = std::max(rate, extra.usage_per_day.value_or(0));
  double topic_bytes_per_day = 0;
  for (const results::GrowthSource& source : c.evaluation.growth.sources) {
    if (source.is_expected()) topic_bytes_per_day += std::max(0.0, source.bytes_per_day);
  }
  const double overhead = kMaxBookieOverhead * topic_bytes_per_day * mean_usage_per_byte(c.evaluation);
  return rate > overhead ? rate : 0;
}

bool is_lasting_growth(const results::GrowthSource& source) {
  return source.permanence == results::Permanence::kLasting && source.cause != model::Cause::kScheduledJob;
}

GrowthRateByCause lasting_growth_by_cause(const auto& context) {
  const auto& evaluation = context.evaluation;
  const double usage_per_byte = mean_usage_per_byte(evaluation);
  GrowthRateByCause rates;
  for (const model::CauseDescriptor& cause : model::kCauses) {
    if (cause.growth != FindingCause::kNone) rates[cause.growth] = 0;
  }
  for (const auto& source : evaluation.growth.sources) {
    if (is_lasting_growth(source)) rates[descriptor_of(source.cause).growth] += source.bytes_per_day * usage_per_byte;
  }
  rates[FindingCause::kUnexplained] = unexplained_rate(context);
  return rates;
}

// Returns the lowest growth per day that needs a finding.
double min_rate_to_report(const UpdateContext& c) {
  double room = 1;
  for (const results::Disk& disk : c.evaluation.disks) {
    if (!is_index_disk(disk)) room = std::min(room, disk.limit - disk.usage);
  }
  return std::max(kMinRise / in_days(2 * c.thresholds.week()), room / (kMaxDaysLeft * in_days(c.thresholds.day())));
}

void update(const UpdateContext& c) {
  const double min_rate = min_rate_to_report(c);
  for (const auto& [cause, rate] : lasting_growth_by_cause(c)) {
    auto state = kState.load(c.store, name_of(cause));
    const bool was_growing = state.since.has_value();
    state.since = true_since(state.since, rate >= (was_growing ? min_rate / 2 : min_rate), c.snapshot.at_ms);
    if (was_growing || state.since.has_value()) kState.save(c.store, name_of(cause), c.snapshot.at_ms, state);
  }
}

// Returns text that names the fastest-growing backlog or retained data with this `cause`, for the finding's summary.
std::string sources_text(const ClusterContext& c, FindingCause cause) {
  if (cause == FindingCause::kUnexplained)
    return "data that no topic explains, such as deleted ledgers, orphan ledgers or other files";
  const auto& sources = c.evaluation.growth.sources;
  const auto matches = [&](const auto& one) {
    return descriptor_of(one.cause).growth == cause && is_lasting_growth(one) && one.bytes_per_day > 0;
  };
  const auto& fastest = *std::ranges::find_if(sources, matches);  // exists, because the cause has a positive rate
  const auto others = std::ranges::count_if(sources, matches) - 1;
  if (others == 0) return source_text(fastest);
  return fmt::format("{} and {}", source_text(fastest), counted(others, "smaller source"));
}

void check(const ClusterContext& c, RuleOutput& out) {
  auto rates = lasting_growth_by_cause(c);
  const auto since_ms = [&](FindingCause cause) { return kState.load(c.store, name_of(cause)).since; };
  const auto is_leak = [](FindingCause cause) {
    return cause == FindingCause::kPinned || cause == FindingCause::kIdle || cause == FindingCause::kUnexplained;
  };
  const auto rank = [&](FindingCause cause) { return std::pair(is_leak(cause), rates[cause]); };
  std::optional<FindingCause> main;
  for (const auto& [cause, rate] : rates) {
    const bool is_growing = since_ms(cause) && rate > 0;
    if (!is_growing) continue;
    if (!main || rank(cause) > rank(*main)) main = cause;
  }
  if (!main) return;
  auto& finding = out.add(c.snapshot.cluster);
  if (!is_leak(*main)) finding.severity = model::Severity::kInfo;
  finding.since_ms = since_ms(*main);
  finding.usage_percent = kPercent * mean_over_disks(c.evaluation, [](const auto& disk) { return disk.usage; });
  const std::string rate_text = growth_rate_text(rates[*main]);
  if (*main == FindingCause::kUnexplained && !c.snapshot.covers_all_topics()) {
    finding.cause = model::FindingCause::kUnattributed;
    finding.summary = fmt::format(
        "The disks grow steadily by {} for an unknown reason. This instance does not see all topics or their traffic, "
        "so scan the whole cluster.",
        rate_text);
  } else {
    finding.cause = *main;
    finding.summary =
        fmt::format("Even at constant traffic, the disks grow by {} because of {}.", rate_text, sources_text(c, *main));
  }
  finding.details = {{"cause", name_of(finding.cause)}, {"usage_percent", *finding.usage_percent}};
  for (const auto& [cause, rate] : rates) {
    if (rate != 0) finding.details.emplace_back(rate_detail_name(cause, c.snapshot), rate * kPercent);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kDiskGrowthFlatTraffic,
    .level = model::Level::kCluster,
    .severity = model::Severity::kWarning,
    .description =
        "Bookie disk usage keeps growing even at constant traffic. If Tidemark does not see all topics, it cannot "
        "check the traffic, and reports unexplained growth with the cause `unattributed`.",
    .needs = "One poll. Growth that no topic explains needs about a week.",
    .remedy =
        "Remove or repair what the finding names. If no topic explains the growth, check that the bookies compact, and "
        "look for large indexes, journals or other files on their disks.",
    .update = update,
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::disk_growth_flat_traffic
