// Reports deleted data that still occupies bookie disks. Space is freed in three stages: brokers trim ledgers, bookie
// garbage collection deletes the entry logs without live data, and compaction rewrites the partly live logs.
// The rules reclaim_pending and reclaim_stuck differ only in whether the bookie needs an operator.
#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/text/display_text.h"
#include "base/units.h"
#include "detector/bookie/garbage.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules {
namespace {

using model::FindingCause;

// Why a bookie has not freed the space of deleted ledgers.
struct Garbage {
  const model::BookieView& bookie;    // refers into the cluster snapshot, which must outlive this struct
  const results::BookieDisks& disks;  // refers into the evaluation, which must outlive this struct
  std::optional<results::DeletedBytes> deleted;
  bool stuck = false;  // true if the space will not be freed without an operator (rule reclaim_stuck)
  FindingCause cause = FindingCause::kNone;
  std::string summary = {};
  std::optional<std::string> command = {};  // the remedy, if it is a shell command
  // Since when the bookie has reclaimed no significant disk space.
  OptionalTime since_ms = {};
  // The number of garbage collection runs since `since_ms`.
  std::optional<std::int64_t> collections = {};
};

// Returns the cause, and a sentence about it, for entry logs that are at least half garbage.
std::pair<FindingCause, std::string_view> explain_garbage(const model::BookieView& bookie,
                                                          const results::UnreclaimedSpace& space) {
  if (is_compaction_suspended(bookie) == true) return {FindingCause::kCompactionSuspended, "Compaction is suspended."};
  if (space.is_stuck) return {FindingCause::kCompactionSuspended, "The full disk has probably suspended compaction."};
  if (space.awaits_compaction) return {FindingCause::kGarbage, "The space is waiting for compaction."};
  return {FindingCause::kReclaiming, "Garbage collection is in progress."};
}

void describe_half_garbage(Garbage& garbage, const results::UnreclaimedSpace& space) {
  garbage.since_ms = space.since_ms;
  garbage.collections = space.collections;
  garbage.stuck = space.is_stuck;
  const auto [cause, explanation] = explain_garbage(garbage.bookie, space);
  const auto [bytes, estimated] = *garbage.deleted;
  garbage.cause = cause;
  garbage.summary = fmt::format("Deleted data takes up {}{} of {} in entry logs. {}", estimated ? "about " : "",
                                format_bytes(bytes), format_bytes(*garbage.bookie.live_bytes + bytes), explanation);
}

void describe_suspension(Garbage& garbage) {
  garbage.cause = FindingCause::kCompactionSuspended;
  garbage.summary =
      fmt::format("{} compaction is suspended.", garbage.bookie.compaction.major_suspended == true ? "Major" : "Minor");
}

void add_compaction_command(const model::Snapshot& snapshot, Garbage& garbage) {
  if (!garbage.bookie.has_admin_api()) return;
  garbage.command = force_compaction_command(snapshot);
  if (is_nearly_full(garbage.bookie)) {
    garbage.summary += " To free deleted data, run: " + *garbage.command;
  } else if (garbage.cause == FindingCause::kCompactionSuspended) {
    // BookKeeper resumes compaction automatically only after the disk was full (apache/bookkeeper#4018).
    garbage.command =
        resume_compaction_curl(snapshot) + " " + formats::quote_for_shell(resume_compaction_url(garbage.bookie.name));
    garbage.summary += " Resume it: " + *garbage.command;
  }
}

Garbage garbage_of_stopped_collector(const model::BookieView& bookie, const results::BookieDisks& disks, TimeMs now) {
  const results::StoppedCollector& collector = disks.stopped_collector.value();
  Garbage garbage{.bookie = bookie,
                  .disks = disks,
                  .deleted = {},
                  .stuck = true,
                  .cause = FindingCause::kCollectorStopped,
                  .since_ms = collector.since_ms};
  if (collector.deleted_bytes) garbage.deleted = {*collector.deleted_bytes, true};
  garbage.summary = fmt::format(
      "No garbage collection has finished for about {}. The disk is {:.0f}% full, and those of the other bookies "
      "{:.0f}%. Restart the bookie.",
      format_duration(Duration{now - collector.since_ms}), disks.mean_usage.value_or(0) * kPercent,
      collector.peer_usage * kPercent);
  return garbage;
}

// Returns nullopt unless the bookie's garbage collector has stopped, its compaction is suspended, or its entry logs are
// at least half garbage.
std::optional<Garbage> find_garbage(const ClusterContext& c, const model::BookieView& bookie) {
  const results::BookieDisks& disks = c.evaluation.measured_disks.of(bookie.name);
  if (disks.stopped_collector) return garbage_of_stopped_collector(bookie, disks, c.snapshot.at_ms);
  Garbage garbage{bookie, disks, disks.deleted};
  if (disks.unreclaimed) {
    describe_half_garbage(garbage, *disks.unreclaimed);
  } else if (is_compaction_suspended(bookie) == true) {
    describe_suspension(garbage);
  } else {
    return std::nullopt;
  }
  add_compaction_command(c.snapshot, garbage);
  return garbage;
}

model::Cause stored_as(const Garbage& garbage) {
  if (garbage.cause == FindingCause::kCollectorStopped) return model::Cause::kCollectorStopped;
  // On a full disk, resuming would not help.
  const bool can_resume = garbage.cause == FindingCause::kCompactionSuspended && !garbage.stuck;
  return can_resume ? model::Cause::kCompactionSuspended : model::Cause::kDeleted;
}

void add_garbage_finding(const Garbage& garbage, RuleOutput& out) {
  const auto& bookie = garbage.bookie;
  auto& finding = out.add(bookie.name);
  finding.cause = garbage.cause;
  finding.stored_as = stored_as(garbage);
  finding.summary = garbage.summary;
  finding.since_ms = garbage.since_ms;
  if (const auto usage = garbage.disks.fullest_ledger_usage) finding.usage_percent = *usage * kPercent;
  finding.details = {
      {"cause", name_of(finding.cause)},
      {"usage_percent", value_or_null(finding.usage_percent)},
      {"live_bytes", value_or_null(bookie.live_bytes)},
      {"command", value_or_null(garbage.command)},
      {"garbage_collections", value_or_null(garbage.collections)},
      {"major_compaction_suspended", value_or_null(known_suspension(bookie, bookie.compaction.major_suspended))},
      {"minor_compaction_suspended", value_or_null(known_suspension(bookie, bookie.compaction.minor_suspended))},
      {"isForceGCAllowWhenNoSpace", value_or_null(bookie.compaction.forced_when_full)}};
  if (!garbage.deleted) return;
  finding.bytes = garbage.deleted->bytes;
  finding.details.emplace_back("stored_bytes", bookie.live_bytes.value_or(0) + garbage.deleted->bytes);
  finding.details.emplace_back("garbage_bytes", garbage.deleted->bytes);
  finding.details.emplace_back("estimated", garbage.deleted->estimated);
}

void check_garbage(const ClusterContext& c, RuleOutput& out) {
  for (const model::BookieView& bookie : c.snapshot.bookies) {
    const std::optional<Garbage> garbage = find_garbage(c, bookie);
    if (garbage && garbage->stuck == (out.rule.id == model::RuleId::kReclaimStuck)) add_garbage_finding(*garbage, out);
  }
}

}  // namespace

namespace reclaim_pending {
extern constexpr Rule kRule{
    .id = model::RuleId::kReclaimPending,
    .level = model::Level::kBookie,
    .severity = model::Severity::kInfo,
    .description = "Deleted ledgers still take space on the bookies, or a bookie has suspended compaction.",
    .needs = "One poll.",
    .remedy = kRemedyByCause,
    .check_cluster = check_garbage,
};
}  // namespace reclaim_pending

namespace reclaim_stuck {
extern constexpr Rule kRule{
    .id = model::RuleId::kReclaimStuck,
    .level = model::Level::kBookie,
    .severity = model::Severity::kWarning,
    .description =
        "A bookie's disk is full of deleted data that is not being compacted, or its garbage collector has stopped.",
    .needs =
        "One poll. If the data was deleted while Tidemark was running, the rule first waits for two garbage "
        "collections.",
    .remedy = kRemedyByCause,
    .check_cluster = check_garbage,
};
}  // namespace reclaim_stuck

}  // namespace tidemark::detector::rules
