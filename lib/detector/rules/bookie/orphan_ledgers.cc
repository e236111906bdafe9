// A ledger is orphaned when its reference is removed but its deletion fails. Confirming an orphan takes two scans,
// because every ledger is briefly unreferenced while it is being created or deleted.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <memory>
#include <ranges>
#include <string>
#include <vector>

#include "base/lookup.h"
#include "base/rounded.h"
#include "base/units.h"
#include "detector/rules/rule.h"
#include "model/disk_size.h"

namespace tidemark::detector::rules::orphan_ledgers {
namespace {

using model::LedgerUse;
using model::Unreferenced;
using model::UnreferencedLedger;

// Minimum time between the two scans that confirm an orphaned ledger. It lets a deletion in progress finish.
constexpr Duration kMinScanGap{3600000};
constexpr std::size_t kMaxListed = 100;  // maximum number of ledger IDs in a finding
// Orphaned schema ledgers below this total size are reported only as `info`. Even a healthy cluster leaves small
// duplicate schema ledgers behind, and deleting them is not worth the risk.
constexpr std::int64_t kHarmlessSchemaBytes = 100'000'000;

bool is_proven_orphan(const UnreferencedLedger& unreferenced, TimeMs at_ms) {
  return unreferenced.why != Unreferenced::kUnproven && model::is_at_least_a_day_old(unreferenced.ledger, at_ms);
}

using Orphans = std::vector<const UnreferencedLedger*>;

// Returns the old ledgers that one scan shows to be unreferenced, sorted by ID.
Orphans find_orphans_in_scan(const model::LedgerScanResult& scan) {
  Orphans orphans;
  for (const auto& unreferenced : scan.unreferenced) {
    if (is_proven_orphan(unreferenced, scan.at_ms)) orphans.push_back(&unreferenced);
  }
  return orphans;
}

Orphans orphans_in_both_scans(const Orphans& now, const Orphans& before) {
  const auto id_of = [](const auto* orphan) { return orphan->ledger.id; };
  Orphans both;
  std::ranges::set_intersection(now, before, std::back_inserter(both), {}, id_of, id_of);
  return both;
}

struct OrphanTotals {
  std::int64_t bytes = 0;
  std::int64_t physical_bytes = 0;
  std::int64_t ledgers_without_size = 0;
  std::map<Unreferenced, std::int64_t> by_reason;
  std::map<LedgerUse, std::int64_t> by_use;
  std::int64_t oldest_ms = std::numeric_limits<std::int64_t>::max();

  std::int64_t count_ledgers_with(LedgerUse use) const { return value_or_default(by_use, use); }
  std::int64_t count_ledgers_with(Unreferenced why) const { return value_or_default(by_reason, why); }
};

OrphanTotals sum_orphan_sizes(const Orphans& orphans) {
  OrphanTotals sums;
  for (const auto* orphan : orphans) {
    const auto& ledger = orphan->ledger;
    sums.bytes += ledger.bytes.value_or(0);
    sums.physical_bytes += model::size_on_disk(ledger);
    sums.ledgers_without_size += ledger.bytes ? 0 : 1;
    ++sums.by_reason[orphan->why];
    ++sums.by_use[ledger.use];
    sums.oldest_ms = std::min(sums.oldest_ms, *ledger.created_ms);
  }
  return sums;
}

std::string format_ids(const Orphans& orphans) {
  std::vector<std::int64_t> ids;
  std::ranges::transform(orphans | std::views::take(kMaxListed), std::back_inserter(ids),
                         [](const auto* orphan) { return orphan->ledger.id; });
  return fmt::to_string(fmt::join(ids, ", "));
}

std::string summarize_orphans(std::size_t count, const OrphanTotals& sums) {
  const auto open = sums.ledgers_without_size > 0
                        ? fmt::format(" The size of {} is unknown.", counted(sums.ledgers_without_size, "ledger"))
                        : "";
  return fmt::format("Found {} with {} of data.{}", counted(count, "orphan ledger"), format_bytes(sums.bytes), open);
}

// The ledgers without a known reference that are not proven to be orphans.
struct PossibleOrphans {
  model::UnattributedLedgers unattributed;
  std::int64_t physical_bytes = 0;  // all copies; includes unreferenced ledgers that are too new to count as orphans
};

PossibleOrphans possible_orphans(const model::LedgerScanResult& scan) {
  PossibleOrphans doubtful;
  auto& sums = doubtful.unattributed;
  for (const auto& [ledger, why] : scan.unreferenced) {
    const bool young = ledger.created_ms && !model::is_at_least_a_day_old(ledger, scan.at_ms);
    const bool checked = why != Unreferenced::kUnproven;
    if (checked && !young) continue;  // a proven orphan
    if (!checked && young) continue;  // normal, because the scan does not read the topics of new ledgers
    doubtful.physical_bytes += model::size_on_disk(ledger);
    if (young) continue;
    ++sums.count;
    sums.bytes += ledger.bytes.value_or(0);
    if (ledger.created_ms) sums.oldest_ms = std::min(sums.oldest_ms.value_or(*ledger.created_ms), *ledger.created_ms);
  }
  return doubtful;
}

void report_orphans(const ClusterContext& c, Orphans orphans, RuleOutput& out) {
  const auto& now = c.snapshot.ledgers;
  const auto& before = c.snapshot.previous_ledger_scan;
  const bool confirmed = before && now->at_ms - before->at_ms >= kMinScanGap.count();
  if (confirmed) orphans = orphans_in_both_scans(orphans, find_orphans_in_scan(*before));
  if (orphans.empty()) return;
  std::ranges::stable_sort(orphans, std::greater{}, [](const auto* orphan) { return orphan->ledger.bytes; });
  const auto sums = sum_orphan_sizes(orphans);
  auto& finding = out.add(c.snapshot.cluster);
  finding.summary = summarize_orphans(orphans.size(), sums);
  finding.bytes = sums.physical_bytes;
  finding.stored_as = model::Cause::kOrphans;
  const bool only_schemas = sums.count_ledgers_with(LedgerUse::kSchema) == std::ssize(orphans);
  if (only_schemas && sums.physical_bytes < kHarmlessSchemaBytes) finding.severity = model::Severity::kInfo;
  finding.details = {{"ledgers", static_cast<std::int64_t>(orphans.size())},
                     {"bytes", sums.bytes},
                     {"physical_bytes", sums.physical_bytes},
                     {"ledgers_without_size", sums.ledgers_without_size},
                     {"data", sums.count_ledgers_with(LedgerUse::kData)},
                     {"cursor", sums.count_ledgers_with(LedgerUse::kCursor)},
                     {"schema", sums.count_ledgers_with(LedgerUse::kSchema)},
                     {"compacted", sums.count_ledgers_with(LedgerUse::kCompacted)},
                     {"delayed_index", sums.count_ledgers_with(LedgerUse::kDelayedIndex)},
                     {"topic_gone", sums.count_ledgers_with(Unreferenced::kTopicDeleted)},
                     {"cursor_gone", sums.count_ledgers_with(Unreferenced::kCursorDeleted)},
                     {"oldest_ms", sums.oldest_ms},
                     {"ledger_ids", format_ids(orphans)},
                     {"largest_ledger_topic", orphans.front()->ledger.topic},
                     {"confirmed", confirmed},
                     {"scanned_ms", now->at_ms}};
  if (confirmed) {
    finding.details.emplace_back("scanned_before_ms", before->at_ms);
  } else {
    finding.cause = model::FindingCause::kUnconfirmed;
    finding.details.emplace_back("cause", name_of(finding.cause));
    finding.summary += " This is unconfirmed until a second ledger list, an hour later, agrees.";
  }
}

// A possible reason why the bookies hold live data that belongs to no topic.
struct Cause {
  model::FindingCause kind;
  model::Cause stored_as;
  std::string_view text;
};

constexpr Cause kNotGarbageCollected{
    model::FindingCause::kUncollected, model::Cause::kUncollected,
    "It may be newly deleted data or orphan ledgers. Force a compaction, or scan with --set "
    "poll.ledger_list_interval=1h."};
constexpr Cause kLedgerListNotFetched{
    model::FindingCause::kUnlisted, model::Cause::kUnreferenced,
    "To tell orphan ledgers from newly deleted data, scan with --set poll.ledger_list_interval=1h."};
constexpr Cause kNoMatchingOrphans{
    model::FindingCause::kUncollected, model::Cause::kUncollected,
    "The ledger list has no orphans of that size, so it is probably newly deleted data. Force a compaction."};
constexpr Cause kUnattributed{model::FindingCause::kUnattributed, model::Cause::kOrphans,
                              "Its ledgers are less than a day old, or their owner is unknown. Do not delete them."};
constexpr Cause kOffloaded{model::FindingCause::kOffloaded, model::Cause::kMarkedOffloaded,
                           "Check that offloading works, and do not delete them."};

// True if `bytes` of disk space are enough for a finding.
bool is_worth_reporting(const ClusterContext& c, std::int64_t bytes) {
  const results::DiskUse disks = c.evaluation.storage.known_disk_use();
  return bytes > std::max(disks.used_bytes / 10, disks.capacity_bytes / 20);
}

// Returns text such as "40% of the bookies' data" for `bytes` of disk space.
std::string share_of_data_text(const ClusterContext& c, std::int64_t bytes) {
  const std::int64_t used_bytes = std::max(bytes, c.evaluation.storage.known_disk_use().used_bytes);
  const double share = static_cast<double>(bytes) / static_cast<double>(used_bytes);
  return fmt::format("{:.0f}% of the bookies' data", 100 * share);
}

// Adds a finding, without a summary, for `bytes` of disk space that no topic's size includes.
model::Finding& add_unreferenced(const ClusterContext& c, const Cause& cause, std::int64_t bytes, RuleOutput& out) {
  const results::Storage& storage = c.evaluation.storage;
  model::Finding& finding = out.add(c.snapshot.cluster);
  // The seemingly unreferenced bytes may be in the last ledgers of unloaded topics, whose sizes are unknown.
  const bool all_measured = storage.unmeasured_last_ledgers == 0;
  if (!all_measured || bytes < storage.known_disk_use().used_bytes / 2) finding.severity = model::Severity::kInfo;
  finding.cause = cause.kind;
  finding.stored_as = cause.stored_as;
  finding.bytes = bytes;
  finding.details = {{"cause", name_of(finding.cause)},
                     {"physical_bytes", bytes},
                     {"unmeasured_last_ledgers", storage.unmeasured_last_ledgers}};
  return finding;
}

void report_unreferenced(const ClusterContext& c, const Cause& cause, std::int64_t bytes, RuleOutput& out) {
  if (!is_worth_reporting(c, bytes)) return;
  model::Finding& finding = add_unreferenced(c, cause, bytes, out);
  const std::string share = share_of_data_text(c, bytes);
  const std::int64_t unmeasured = c.evaluation.storage.unmeasured_last_ledgers;
  if (unmeasured == 0) {
    finding.summary = fmt::format("About {} is live, but in no topic. {}", share, cause.text);
  } else {
    finding.summary = fmt::format(
        "Up to {} is live, but in no topic. It may instead be the last ledger of {}, whose size is unknown. Do not "
        "delete it.",
        share, counted(unmeasured, "unloaded topic"));
  }
}

// The ledgers that are marked as offloaded. No topic's size on the bookies includes them, but they may still be there:
// Pulsar deletes them only after a delay, and the metadata of an unloaded topic has the mark after a failed offload
// too.
struct OffloadedLedgers {
  std::int64_t physical_bytes = 0;  // their disk space if the bookies hold all of them
  std::string largest_topic;
};

// Unpacks every topic, so call it only for a finding. With Rule::needs_topic, no offloaded topic could ever be idle.
OffloadedLedgers sum_offloaded_ledgers(const ClusterContext& c) {
  OffloadedLedgers offloaded;
  std::int64_t largest_bytes = 0;
  double physical_bytes = 0;
  const auto every_topic = [](const results::TopicFlags& /*flags*/) { return true; };
  c.evaluation.for_each_topic_where(every_topic, [&](const results::Topic& topic) {
    const std::shared_ptr<const model::TopicView> view = c.evaluation.find_view(topic.name);
    const std::int64_t bytes = view->ledgers.sums().offloaded_bytes;
    physical_bytes += static_cast<double>(model::size_on_disk(c.snapshot, *view, bytes));
    if (bytes <= largest_bytes) return;
    largest_bytes = bytes;
    offloaded.largest_topic = topic.name;
  });
  offloaded.physical_bytes = rounded(physical_bytes);
  return offloaded;
}

// Reports `bytes` of disk space for which no ledger list has an explanation. Only the part that cannot be offloaded
// ledgers gets `cause`.
void report_unexplained(const ClusterContext& c, const Cause& cause, std::int64_t bytes, RuleOutput& out) {
  if (!is_worth_reporting(c, bytes)) return;
  const OffloadedLedgers offloaded = sum_offloaded_ledgers(c);
  const std::int64_t maybe_offloaded = std::min(bytes, offloaded.physical_bytes);
  report_unreferenced(c, cause, bytes - maybe_offloaded, out);
  if (!is_worth_reporting(c, maybe_offloaded)) return;

  model::Finding& finding = add_unreferenced(c, kOffloaded, maybe_offloaded, out);
  finding.summary = fmt::format(
      "Up to {} may be ledgers that are marked as offloaded, but are still on the bookies. {} has the most. {}",
      share_of_data_text(c, maybe_offloaded), offloaded.largest_topic, kOffloaded.text);
  finding.details.emplace_back("largest_offloaded_topic", offloaded.largest_topic);
  finding.rule_values = model::RuleValues{.largest_offloaded_topic = std::string(offloaded.largest_topic)};
}

// True if a bookie's admin API, which lists the ledgers, is available. A known disk capacity proves that, because no
// other source reports it.
bool can_list_ledgers(const model::Snapshot& snapshot) {
  return std::ranges::any_of(snapshot.bookies, [](const auto& bookie) { return bookie.capacity_bytes.has_value(); });
}

void check(const ClusterContext& c, RuleOutput& out) {
  const auto unreferenced = c.evaluation.storage.known_disk_use().unreferenced_bytes.value_or(0);
  const auto& scan = c.snapshot.ledgers;
  if (!scan)
    return report_unexplained(c, can_list_ledgers(c.snapshot) ? kLedgerListNotFetched : kNotGarbageCollected,
                              unreferenced, out);

  const auto orphans = find_orphans_in_scan(*scan);
  const auto doubtful = possible_orphans(*scan);
  const auto rest = unreferenced - sum_orphan_sizes(orphans).physical_bytes;
  out.measurements.unattributed_ledgers = doubtful.unattributed;
  report_orphans(c, orphans, out);
  report_unreferenced(c, kUnattributed, std::min(rest, doubtful.physical_bytes), out);
  report_unexplained(c, kNoMatchingOrphans, rest - doubtful.physical_bytes, out);
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kOrphanLedgers,
    .level = model::Level::kCluster,
    .severity = model::Severity::kWarning,
    .description = "BookKeeper holds ledgers that no topic, cursor or schema is known to refer to.",
    .needs = "One poll. The orphans are confirmed when two ledger lists, read an hour apart, both have them.",
    .remedy = kRemedyByCause,
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::orphan_ledgers
