#include "advice/bookie_remedies.h"

#include <fmt/format.h>

#include <algorithm>

#include "advice/risk.h"
#include "base/manual.h"
#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "detector/bookie/garbage.h"
#include "detector/compaction/compaction_safety.h"

namespace tidemark::advice {
namespace {

// Returns the bookie with this name, or an unreachable placeholder if the snapshot lacks it.
model::BookieView bookie_named(const Situation& situation, const std::string& name) {
  const auto& bookies = situation.snapshot.bookies;
  const auto found = std::ranges::find(bookies, name, &model::BookieView::name);
  return found == bookies.end() ? model::BookieView{} : *found;
}

Remedy raise_compaction_threshold(const Situation& situation, const detector::RemovalOutcome& outcome) {
  const bool is_safe = std::ranges::all_of(registered_bookies(situation), detector::can_raise_compaction_threshold);
  const std::string_view start = is_safe ? "Set" : "Add disk space, then set";
  return {
      .instruction = fmt::format("{} majorCompactionThreshold={} in bookkeeper.conf, and restart one bookie at a time.",
                                 start, detector::kDefaultCompactionThreshold),
      .effect = Effect::kReleases,
      .reason =
          fmt::format("Compaction skips entry logs with at least {:.0f}% live data, and these have about {:.0f}%.",
                      100 * outcome.read_threshold.value(), 100 * outcome.live_share)};
}

}  // namespace

// Compacts with tidemark-cleanup, which checks the free space first.
Remedy compact_bookies(const Situation& situation, const Usage& row) {
  const results::Storage& storage = situation.evaluation.storage;
  const detector::RemovalOutcome outcome = outcome_of_compaction(situation);
  const bool is_measured = row.cause != Cause::kMaybeDeleted;
  // The last garbage collection has seen most of the data, and could not free it without a compaction.
  const bool was_collected = storage.outside_bytes(Cause::kDeleted) > storage.outside_bytes(Cause::kUncollected);
  const bool was_skipped = is_measured && was_collected && !outcome.threshold_allows;
  if (was_skipped && outcome.live_share < detector::kDefaultCompactionThreshold)
    return raise_compaction_threshold(situation, outcome);

  if (!outcome.compaction.has_admin_api) {
    return {
        "Set httpServerEnabled=true in bookkeeper.conf and restart one bookie at a time, so that a compaction can be "
        "forced.",
        situation.invocation.compact(DryRun::kYes), Effect::kInvestigates};
  }
  if (!outcome.compaction.has_safe_bookie) {
    return {"A compaction is not safe yet. Do this dry run to see what each bookie needs.",
            situation.invocation.compact(DryRun::kYes), Effect::kInvestigates};
  }
  const Command command = situation.invocation.compact(DryRun::kNo);
  if (was_skipped)
    return {"Compact the bookies. That may free little, because they skip files that are mostly still in use.",
            command};
  if (!is_measured)
    return {"Compact the bookies, because the data that is in no topic may be ledgers that Pulsar has deleted.",
            command, Effect::kReleases};
  return {"Compact the bookies to free deleted data.", command,
          outcome.is_promised() ? Effect::kCompacts : Effect::kReleases};
}

Remedy restart_bookie(const Situation& situation, const Usage& row) {
  const bool can_compact = bookie_named(situation, row.object).has_admin_api();
  return {fmt::format("Restart bookie {}, whose garbage collector has stopped, and then {}; writes fail meanwhile if "
                      "too few other bookies are writable.",
                      row.object, can_compact ? "compact" : "scan again"),
          can_compact ? situation.invocation.compact(DryRun::kNo) : situation.invocation.scan(), Effect::kReleases};
}

Remedy resume_compaction(const Situation& situation, const Usage& row) {
  // While a disk is nearly full, the bookie would suspend compaction again.
  const bool can_resume = !is_short_of_space(assess_disk_headroom(situation)) &&
                          detector::check_compaction(bookie_named(situation, row.object)).is_safe();
  if (!can_resume) return {fmt::format("Free space on bookie {}, which has suspended compaction.", row.object)};
  const std::string curl = formats::escape_unprintable(detector::resume_compaction_curl(situation.snapshot));
  const Command command(curl + "\n" + formats::quote_for_shell(detector::resume_compaction_url(row.object)));
  return {fmt::format("Resume the suspended compaction on bookie {}.", row.object), command, Effect::kReleases};
}

Remedy list_ledgers(const Situation& situation) {
  const std::string_view purpose = situation.evaluation.storage.unmeasured_last_ledgers > 0
                                       ? "to check whether the uncounted data belongs to unloaded topics"
                                       : "to tell orphans from newly deleted data";
  return {fmt::format("List the ledgers on the bookies, {}.", purpose), situation.invocation.scan_with_ledger_list(),
          Effect::kInvestigates};
}

Remedy list_orphan_ledgers(const Situation& situation) {
  return {"List the orphan ledgers, and check them as in " +
              manual_page("docs/runbooks/storage.md#tidemarkorphanledgers") + ".",
          situation.invocation.scan_with_ledger_list(
              "\n--format json\n| jq '.findings[] | select(.rule == \"orphan_ledgers\")'")};
}

Remedy check_unread_space(const Situation& situation) {
  return {"Find out what else is on the disks; it may be the topics that were not read.", situation.invocation.check()};
}

Remedy find_other_files() {
  return {
      "Run du on the bookies' ledger disks to find the data that is in no topic, but do not delete "
      "BookKeeper's own files; to shrink its index or journal, see " +
          manual_page("docs/bookie-files.md") + ".",
      {},
      Effect::kStopsGrowth};
}

}  // namespace tidemark::advice
