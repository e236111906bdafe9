#pragma once

#include <cstdio>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json/json_writer.h"
#include "base/result.h"
#include "plan/plan.h"

namespace tidemark::cleanup {

struct KeepResult;

// The events before a forced major compaction, and after it has succeeded.
inline constexpr std::string_view kCompactEvent = "compact";
inline constexpr std::string_view kCompactedEvent = "compacted";

// What earlier runs of tidemark-cleanup have recorded about a bookie in their audit logs.
struct BookieRecord {
  // The start times of the bookie processes that were seen with a full disk. If the running process is among them, the
  // bookie still needs a restart. The times are on the bookie's clock.
  std::vector<OptionalTime> start_times_with_full_disk;
  // The disk space used by files other than closed entry logs, such as the journal. This is the smallest value recorded
  // within the last day.
  std::optional<std::int64_t> other_bytes;
  // True if a run has forced a major compaction, and no run has seen one succeed since. The bookie may have crashed.
  bool has_unconfirmed_compaction = false;
  OptionalTime last_compaction_event_ms;  // the time of the entry that decided `has_unconfirmed_compaction`
};
using BookieRecords = std::map<std::string, BookieRecord>;  // by "host:port"

// Reads the bookie records from the audit log `path`, and from all other *.audit.jsonl files in its directory, because
// each plan has its own log. Ignores missing files and damaged lines. Returns kIo if a file is unreadable.
Result<BookieRecords> read_bookie_records(const std::string& path);

// An entry about a removal notice.
struct NoticeEntry {
  std::string_view event;
  model::NoticeProperty property;
  const plan::PlannedRemoval* member = nullptr;  // null if the entry is about the whole notice
  std::size_t subscriptions = 0;                 // the members that such an entry stands for
  OptionalTime due_ms = {};
  std::string reason = {};
};

// An append-only file with one JSON object per line. Removals are never read back: a repeated run gets the state of
// each subscription from the brokers. Errors are kIo and name the file. Not thread-safe.
class AuditLog {
 public:
  // Opens or creates the file and locks it against a concurrent run. Every entry includes `url`.
  static Result<AuditLog> open(const std::string& path, const std::string& url);

  // Appends an entry and waits until it is on disk. `reason` may be empty. `frees` is set only after a removal.
  Result<void> write(std::string_view event, const plan::PlannedRemoval& removal, const plan::PlannedCursor& cursor,
                     std::string_view reason, const std::optional<model::FreedStorage>& frees = {});
  // Appends an entry for a request to `bookie` ("host:port") with the body `request`, which may be empty.
  Result<void> write(std::string_view event, std::string_view bookie, std::string_view request);
  // Records that a keep was stored, or why it was not.
  Result<void> write_keep(const KeepResult& keep);
  Result<void> write_notice(const NoticeEntry& entry);
  // Records that a bookie's disk is full. Later runs get this entry from read_bookie_records().
  Result<void> write_full_disk(std::string_view bookie, OptionalTime started_ms);
  // Records the disk space that a bookie uses outside its entry logs. Later runs get it from read_bookie_records().
  Result<void> write_other_bytes(std::string_view bookie, std::int64_t bytes);

 private:
  AuditLog() = default;
  void begin_entry(formats::JsonWriter& json, std::string_view event) const;
  Result<void> end_entry(formats::JsonWriter& json);
  Error write_error_from_errno() const;

  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_{nullptr, std::fclose};
  std::string path_;
  std::string url_;
  std::string user_;
};

}  // namespace tidemark::cleanup
