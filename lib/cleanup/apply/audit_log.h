#pragma once

#include <cstdio>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cleanup/plan.h"
#include "formats/json/json_writer.h"

namespace tidemark::cleanup {

// For each bookie that a run has found with a full disk, when that bookie had started. The times are Unix milliseconds
// on the bookie's clock, or 0 if unknown.
using FullDisks = std::map<std::string, std::set<TimeMs>>;

// Reads the entries of AuditLog::write_full_disk() from `path` and from every *.audit.jsonl beside it, because each
// plan has its own audit log. Missing files and damaged lines count as empty. Returns kIo if a file is unreadable.
Result<FullDisks> read_full_disks(const std::string& path);

// An append-only file with one JSON object per line. Removals are never read back: a repeated run gets the state of
// each subscription from the brokers. Errors are kIo and name the file. Not thread-safe.
class AuditLog {
 public:
  // Opens or creates the file and locks it against a concurrent run. Every entry includes `url`.
  static Result<AuditLog> open(const std::string& path, const std::string& url);

  // Appends an entry and waits until it is on disk. `reason` may be empty.
  Result<void> write(std::string_view event, const PlannedRemoval& removal, const PlannedCursor& cursor,
                     std::string_view reason);
  // The same for a request to `bookie` ("host:port") with the body `request`.
  Result<void> write(std::string_view event, std::string_view bookie, std::string_view request);
  // The same for an entry of FullDisks.
  Result<void> write_full_disk(std::string_view bookie, TimeMs started_ms);

 private:
  AuditLog() = default;
  void begin_entry(formats::JsonWriter& json, std::string_view event) const;
  Result<void> end_entry(formats::JsonWriter& json);
  Error last_error() const;

  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_{nullptr, std::fclose};
  std::string path_;
  std::string url_;
  std::string user_;
};

}  // namespace tidemark::cleanup
