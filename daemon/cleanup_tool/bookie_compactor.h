#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "cleanup/apply/audit_log.h"
#include "cleanup/compaction_safety.h"
#include "daemon/cleanup_tool/bookie_reader.h"
#include "daemon/cli/admin_session.h"

namespace tidemark::daemon {

// The connection, audit log and output that all BookieCompactors of one tidemark-cleanup run share.
struct CompactionContext {
  AdminSession& session;
  cleanup::AuditLog* audit;             // null in a dry run
  std::function<bool(Duration)> sleep;  // returns false after Ctrl-C
  std::ostream& out;                    // receives progress
  std::string curl_command;             // "curl" and its proxy options, for printed commands

  // Sleeps, and returns kCancelled after Ctrl-C.
  Result<void> pause(Duration length) const;
};

// Compacts one bookie through its admin API, if cleanup::check_compaction() allows it. If a method returns an error,
// the caller must not compact any further bookie: this bookie may still be compacting, or the audit log cannot be
// written. refusal_reason() reports all other failures. All methods block, and none is thread-safe.
class BookieCompactor {
 public:
  // `context` must outlive the compactor.
  BookieCompactor(const CompactionContext& context, std::string name, cleanup::BookieRecord record);

  // Reads the bookie's state. Also writes two facts to the audit log, which later cleanup runs read: whether the disk
  // is full, and how much of it holds files other than closed entry logs.
  Result<void> read();
  // Predicts the disk usage after removing subscriptions frees `bytes` on this bookie. safety_check() uses the
  // prediction.
  void predict_usage_after_removal(std::int64_t bytes);

  // Waits until the bookie's current garbage collection has ended.
  Result<void> wait_until_idle();
  // Like compact(), but returns as soon as the bookie is writable.
  Result<void> make_writable();
  // Forces a major compaction if that is safe and this object has not done so yet, and waits for it to end. Then
  // resumes the bookie's suspended compactions, again only if that is safe.
  Result<void> compact();

  const std::string& name() const { return name_; }
  // first_reading() is the earliest reading of the bookie that has a disk usage, and latest() is the most recent
  // reading.
  const BookieReading& first_reading() const { return first_; }
  const BookieReading& latest() const { return latest_; }
  // Returns whether the bookie is safe to compact, according to the latest reading.
  cleanup::CompactionCheck safety_check() const;
  // Returns why the bookie is not compacted and how to fix that, or an empty string. Escape it before printing.
  std::string refusal_reason() const;

  // Whether a major compaction was requested.
  bool was_compaction_requested() const { return was_compaction_requested_; }
  // True from the request for a garbage collection until this object has seen that collection end.
  bool has_pending_forced_gc() const { return reading_before_forced_run_.has_value(); }
  bool is_compacted() const { return is_compacted_; }
  bool became_read_only() const {
    return first_.view.state() == model::BookieState::kWritable && latest_.is_read_only();
  }

 private:
  // When to stop waiting: when the garbage collection ends, or as soon as the bookie is writable.
  enum class WaitUntil : std::uint8_t { kCollectionEnds, kWritable };
  // What a forced garbage collection does: only delete the entry logs without live data, or also compact.
  enum class CollectionKind : std::uint8_t { kDeleteOnly, kMajor };

  Result<void> compact_until(WaitUntil goal);
  Result<void> start_compaction_if_safe(WaitUntil goal);
  // Measures the bytes per second written to the bookie, if the safety check depends on that rate.
  Result<void> measure_write_rate();
  Result<void> force_garbage_collection(CollectionKind pass);
  Result<void> wait_for_forced_gc(CollectionKind pass, WaitUntil goal);
  Result<bool> wait_for_gc_to_end(const BookieReading& since, Duration max_start_delay, WaitUntil goal);
  Result<void> resume_suspended_compaction();
  // Writes `event` to the audit log, then sends the PUT request to the bookie.
  Result<void> send_audited_put(std::string_view event, const std::string& path, const std::string& json);
  // If the disk is full, records that in the audit log, once per bookie start.
  Result<void> record_full_disk();
  // Records once in the audit log how much of the disk holds files other than closed entry logs.
  Result<void> record_bytes_outside_entry_logs();
  // True if the bookie's disk has been recorded as full since the bookie last started.
  bool was_full_since_start() const;
  void print(const std::string& text) const;

  const CompactionContext* context_;
  std::string name_;
  // What this and earlier cleanup runs have recorded about the bookie for the audit log.
  cleanup::BookieRecord audit_record_;
  // The predicted disk usage (0 to 1) after the subscriptions are removed and the bookie is compacted.
  std::optional<double> expected_usage_;
  BookieReading first_;
  BookieReading latest_;
  // The bookie's state just before the forced garbage collection. Set only until that collection has ended.
  std::optional<BookieReading> reading_before_forced_run_;
  std::string failure_;                  // why a request or a forced run failed, and the fix
  double written_bytes_per_second_ = 0;  // the bookie's write rate just before the compaction
  bool tried_deleting_unused_logs_ = false;
  bool was_compaction_requested_ = false;
  bool is_compacted_ = false;
};

}  // namespace tidemark::daemon
