#include "detector/storage/outside_topics.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/cause.h"
#include "model/finding.h"
#include "model/names.h"
#include "model/results/evaluation.h"
#include "model/results/storage.h"
#include "model/states.h"

namespace tidemark::detector {
namespace {

using model::Cause;
using Rows = std::vector<results::OutsideBytes>;

bool is_measured_as_deleted(const results::OutsideBytes& row) {
  return row.cause == Cause::kDeleted || row.cause == Cause::kCollectorStopped ||
         row.cause == Cause::kCompactionSuspended;
}

// Divides one part of the used space between the `reported` rows and `rest`. A part that was not measured has the size
// of the reported rows. Returns its size.
std::int64_t divide_part(std::optional<std::int64_t> measured, Rows reported, results::OutsideBytes rest, Rows& rows) {
  std::int64_t reported_bytes = 0;
  for (const results::OutsideBytes& row : reported) reported_bytes += row.disk_bytes;
  const std::int64_t size = measured.value_or(reported_bytes);
  rest.disk_bytes = size;
  for (results::OutsideBytes& row : reported) {
    // One compaction frees the deleted data of all bookies, so that data has one row.
    const bool is_compacted_with_rest = row.cause == Cause::kDeleted || row.cause == Cause::kCompactionSuspended;
    if (is_compacted_with_rest) rest.is_reported = true;
    row.disk_bytes = is_compacted_with_rest ? 0 : std::clamp<std::int64_t>(row.disk_bytes, 0, rest.disk_bytes);
    rest.disk_bytes -= row.disk_bytes;
    if (row.cause != Cause::kDeleted) rows.push_back(std::move(row));
  }
  if (rest.disk_bytes > 0 || rest.is_reported) rows.push_back(std::move(rest));
  return size;
}

Cause cause_of_remainder(const results::DiskUse& disks, std::int64_t bytes, const Rows& rows) {
  const bool were_all_topics_read = disks.remainder_bytes.has_value();
  if (!were_all_topics_read) return Cause::kUnreadSpace;
  bool has_deleted_finding = false;
  std::int64_t deleted_bytes = 0;
  for (const results::OutsideBytes& row : rows) {
    if (row.cause != Cause::kDeleted && row.cause != Cause::kUncollected) continue;
    has_deleted_finding = has_deleted_finding || row.is_reported;
    deleted_bytes += row.disk_bytes;
  }
  const bool may_be_unmeasured = has_deleted_finding && disks.deleted_is_estimate;
  return may_be_unmeasured && bytes > deleted_bytes ? Cause::kMaybeDeleted : Cause::kOtherFiles;
}

}  // namespace

std::optional<results::OutsideBytes> reported_outside_bytes(const model::Finding& finding) {
  if (!finding.stored_as || finding.level == model::Level::kTopic) return std::nullopt;
  results::OutsideBytes row{.cause = *finding.stored_as, .disk_bytes = finding.bytes.value_or(0), .is_reported = true};
  if (finding.level == model::Level::kBookie) row.bookie = finding.subject;
  row.topic = model::without_partition(finding.values().largest_offloaded_topic);
  return row;
}

Rows divide_outside_topics(const results::Evaluation& evaluation) {
  Rows deleted;
  Rows unreferenced;
  for (const model::Finding& finding : evaluation.findings) {
    if (std::optional<results::OutsideBytes> row = reported_outside_bytes(finding))
      (is_measured_as_deleted(*row) ? deleted : unreferenced).push_back(std::move(*row));
  }
  const results::DiskUse disks = evaluation.storage.known_disk_use();
  Rows rows;
  std::int64_t left = disks.used_bytes - evaluation.totals().topics.disk_bytes();
  left -= divide_part(disks.deleted_bytes, std::move(deleted), {.cause = Cause::kDeleted}, rows);
  left -= divide_part(disks.unreferenced_bytes, std::move(unreferenced), {.cause = Cause::kUnreferenced}, rows);

  const results::OutsideBytes remainder{
      .cause = cause_of_remainder(disks, left, rows),
      .disk_bytes = std::max<std::int64_t>(0, left),
      .disk_bytes_per_day = evaluation.extra_growth.unexplained_bytes_per_day.value_or(0)};
  if (remainder.disk_bytes > 0 || remainder.disk_bytes_per_day > 0) rows.push_back(remainder);
  return rows;
}

}  // namespace tidemark::detector
