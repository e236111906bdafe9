// Reports read-only bookies. An unreachable bookie keeps its last status, so the finding stays until the bookie reports
// that it is writable.
#include <fmt/format.h>

#include "detect/forecast/disks.h"
#include "detect/rules/bookie/garbage.h"
#include "detect/rules/constants.h"
#include "detect/rules/rule.h"

namespace tidemark::detect::rules::bookie_read_only {
namespace {

// Once a directory is full, it stays unwritable until its usage falls to diskUsageLwmThreshold.
bool is_index_full(const model::BookieView& bookie) {
  return bookie.writable_index_dirs == 0 || fullest_index_dir_usage(bookie).value_or(0) >= disk_usage_limit(bookie);
}

// Returns true if the read-only bookie has enough disk space to accept writes again.
bool has_space_to_be_writable(const model::BookieView& bookie) {
  const auto usage = fullest_ledger_dir_usage(bookie);
  return usage && *usage < disk_usage_limit(bookie) && bookie.writable_dirs.value_or(0) > 0 && !is_index_full(bookie);
}

std::string summarize_read_only_bookie(const model::BookieView& bookie) {
  const auto usage = fullest_ledger_dir_usage(bookie);
  if (is_index_full(bookie)) {
    const auto index = fullest_index_dir_usage(bookie);
    auto text = index ? fmt::format("Bookie is read-only. Its fullest index disk is {:.1f}% full.", *index * kPercent)
                      : "Bookie is read-only. None of its index directories is writable.";
    if (usage) text += fmt::format(" Its fullest ledger disk is {:.1f}% full.", *usage * kPercent);
    return text;
  }
  if (!usage) return "Bookie is read-only. Its disk usage is unknown.";
  const auto percent = *usage * kPercent;
  if (!has_space_to_be_writable(bookie))
    return fmt::format("Bookie is read-only. Its fullest ledger disk is {:.1f}% full.", percent);
  return fmt::format("Bookie is still read-only although disk usage ({:.1f}%) is below its limit of {:.0f}%.", percent,
                     disk_usage_limit(bookie) * kPercent);
}

void check(const ClusterContext& c, RuleOutput& out) {
  for (const auto& bookie : c.snapshot.bookies) {
    if (bookie.status != kReadOnly) continue;
    auto& finding = out.add_bookie_status(bookie);
    finding.summary = summarize_read_only_bookie(bookie) + compaction_hint(bookie, c);
    auto percent = fullest_ledger_dir_usage(bookie);
    if (percent) *percent *= kPercent;
    finding.usage_percent = percent;
    finding.details = {{"stuck", has_space_to_be_writable(bookie)},
                       {"usage_percent", value_or_null(percent)},
                       {"writable_dirs", value_or_null<std::int64_t>(bookie.writable_dirs)},
                       {"threshold_percent", disk_usage_limit(bookie) * kPercent},
                       {"reachable", bookie.reachable}};
    if (const auto index = fullest_index_dir_usage(bookie))
      finding.details.emplace_back("index_usage_percent", *index * kPercent);
    if (bookie.writable_index_dirs)
      finding.details.emplace_back("writable_index_dirs", std::int64_t{*bookie.writable_index_dirs});
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "bookie_read_only",
    .level = model::Level::kBookie,
    .severity = model::Severity::kCritical,
    .description = "A bookie is read-only.",
    .needs = "One poll.",
    .remedy =
        "Delete data and force a compaction, or enlarge the disk and then restart the bookie. If `stuck` is true in "
        "the "
        "evidence, make the bookie writable again or restart it.",
    .check_cluster = check,
};

}  // namespace tidemark::detect::rules::bookie_read_only
