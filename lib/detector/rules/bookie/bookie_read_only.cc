// Reports read-only bookies. An unreachable bookie keeps its last status, so the finding stays until the bookie reports
// that it is writable.
#include <fmt/format.h>

#include "base/manual.h"
#include "detector/bookie/disks.h"
#include "detector/bookie/garbage.h"
#include "detector/bookie/outage.h"
#include "detector/constants.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::bookie_read_only {
namespace {

// Returns true if the read-only bookie has enough disk space to accept writes again.
bool has_space_to_be_writable(const model::BookieView& bookie, const results::BookieDisks& disks) {
  const auto usage = disks.fullest_ledger_usage;
  return usage && *usage < disks.limit && bookie.writable_dirs.value_or(0) > 0 && !is_index_full(bookie, disks);
}

// Returns the remedy for a bookie that is not read-only for lack of space, or an empty string.
std::string_view remedy_despite_space(const model::BookieView& bookie, const results::BookieDisks& disks) {
  if (has_ample_space(bookie, disks)) {
    static const std::string kRemedy =
        "Unless the bookie was drained on purpose, make it writable through its admin API, or restart it without "
        "forceReadOnlyBookie; see " +
        manual_page("docs/runbooks/bookies.md#tidemarkbookiereadonly") + ".";
    return kRemedy;
  }
  if (has_space_to_be_writable(bookie, disks))
    return "Make the bookie writable through its admin API or restart it, and then free disk space.";
  return {};
}

std::string summarize_read_only_bookie(const model::BookieView& bookie, const results::BookieDisks& disks) {
  const auto usage = disks.fullest_ledger_usage;
  if (is_index_full(bookie, disks)) {
    const auto index = disks.fullest_index_usage;
    auto text = index ? fmt::format("Bookie is read-only. Its fullest index disk is {:.1f}% full.", *index * kPercent)
                      : "Bookie is read-only. None of its index directories is writable.";
    if (usage) text += fmt::format(" Its fullest ledger disk is {:.1f}% full.", *usage * kPercent);
    return text;
  }
  if (!usage) return "Bookie is read-only. Its disk usage is unknown.";
  const auto percent = *usage * kPercent;
  if (!has_space_to_be_writable(bookie, disks))
    return fmt::format("Bookie is read-only. Its fullest ledger disk is {:.1f}% full.", percent);
  return fmt::format("Bookie is still read-only although disk usage ({:.1f}%) is below its limit of {}.", percent,
                     limit_text(disks.limit, is_limit_assumed(bookie)));
}

void check(const ClusterContext& c, RuleOutput& out) {
  const bool writes_work = WriteCapacity(c.snapshot).spare_count() >= 0;
  for (const auto& bookie : c.snapshot.bookies) {
    if (bookie.status != kReadOnly) continue;
    const results::BookieDisks& disks = c.evaluation.measured_disks.of(bookie.name);
    auto& finding = out.add_bookie_status(bookie);
    if (writes_work && has_ample_space(bookie, disks)) finding.severity = model::Severity::kWarning;
    finding.summary =
        summarize_read_only_bookie(bookie, disks) + compaction_hint(bookie, c.snapshot, c.evaluation.measured_disks);
    finding.remedy = remedy_despite_space(bookie, disks);
    auto percent = disks.fullest_ledger_usage;
    if (percent) *percent *= kPercent;
    finding.usage_percent = percent;
    finding.details = {{"stuck", has_space_to_be_writable(bookie, disks)},
                       {"usage_percent", value_or_null(percent)},
                       {"writable_dirs", value_or_null<std::int64_t>(bookie.writable_dirs)},
                       {"threshold_percent", disks.limit * kPercent},
                       {"reachable", bookie.reachable}};
    if (const auto index = disks.fullest_index_usage)
      finding.details.emplace_back("index_usage_percent", *index * kPercent);
    if (bookie.writable_index_dirs)
      finding.details.emplace_back("writable_index_dirs", std::int64_t{*bookie.writable_index_dirs});
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kBookieReadOnly,
    .level = model::Level::kBookie,
    .severity = model::Severity::kCritical,
    .description =
        "A bookie is read-only. The finding is only a warning if the bookie has ample space, and enough other bookies "
        "are writable.",
    .needs = "One poll.",
    .remedy = "Delete data and force a compaction, or enlarge the disk and then restart the bookie.",
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::bookie_read_only
