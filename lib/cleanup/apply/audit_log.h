#pragma once

#include <cstdio>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cleanup/plan.h"
#include "formats/json/json_writer.h"

namespace tidemark::cleanup {

// An append-only file with one JSON object per line. It is never read back: a repeated run gets the state of each
// subscription from the brokers. Errors are kIo and name the file. Not thread-safe.
class AuditLog {
 public:
  // Opens or creates the file and locks it against a concurrent run. Every entry includes `url`.
  static Result<AuditLog> open(const std::string& path, const std::string& url);

  // Appends an entry and waits until it is on disk. `reason` may be empty.
  Result<void> write(std::string_view event, const PlannedRemoval& removal, const PlannedCursor& cursor,
                     std::string_view reason);
  // The same for a request to `bookie` ("host:port") with the body `request`.
  Result<void> write(std::string_view event, std::string_view bookie, std::string_view request);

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
