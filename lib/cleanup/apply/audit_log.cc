#include "cleanup/apply/audit_log.h"

#include <pwd.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "base/json/shape.h"
#include "base/private_file.h"
#include "cleanup/keep_store.h"

namespace tidemark::cleanup {
namespace {

// Returns false for an empty file, a pipe or a terminal, because the seek fails.
bool ends_in_partial_line(const std::string& path) {
  std::ifstream file(path);
  return file.seekg(-1, std::ios::end) && file.get() != '\n';
}

constexpr std::string_view kFullDiskEvent = "disk_full";
constexpr std::string_view kDiskUseEvent = "disk_use";

struct BookieAuditEntry {
  std::string time;
  std::string event;
  std::string bookie;
  OptionalTime started_ms;
  std::int64_t other_bytes = -1;
};

// The entries of several audit logs arrive in no particular order, so the newest one decides.
void merge_compaction_entry(const BookieAuditEntry& entry, BookieRecord& record) {
  const OptionalTime at_ms = parse_iso8601(entry.time);
  if (is_newer(record.last_compaction_event_ms, at_ms)) return;
  record.last_compaction_event_ms = at_ms;
  record.has_unconfirmed_compaction = entry.event == kCompactEvent;
}

void merge_audit_entry(const BookieAuditEntry& entry, BookieRecords& records) {
  // Ignore an `other_bytes` value that is more than a day old, because the files outside the entry logs may have grown.
  constexpr Duration kMaxAge = std::chrono::days{1};
  if (entry.event == kFullDiskEvent) records[entry.bookie].start_times_with_full_disk.push_back(entry.started_ms);
  if (entry.event == kCompactEvent || entry.event == kCompactedEvent)
    merge_compaction_entry(entry, records[entry.bookie]);
  const bool is_recent = is_within(kMaxAge, parse_iso8601(entry.time), SystemClock{}.now());
  if (entry.event != kDiskUseEvent || !is_recent || entry.other_bytes < 0) return;
  auto& bytes = records[entry.bookie].other_bytes;
  bytes = std::min(entry.other_bytes, bytes.value_or(entry.other_bytes));
}

Result<void> read_audit_file_into(const std::filesystem::path& path, BookieRecords& records) {
  static const auto shape = formats::Shape<BookieAuditEntry>()
                                .value<&BookieAuditEntry::time>("time")
                                .value<&BookieAuditEntry::event>("event")
                                .value<&BookieAuditEntry::bookie>("bookie")
                                .value<&BookieAuditEntry::started_ms>("bookie_started_ms")
                                .value<&BookieAuditEntry::other_bytes>("other_bytes");
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) return {};
  std::ifstream file(path);
  if (!file) {
    return Error{Errc::kIo, path.string() +
                                ": cannot read this audit log, which may list bookies that need a restart: " +
                                std::generic_category().message(errno) + ". Make it readable, or move it away."};
  }
  for (std::string line; std::getline(file, line);) {
    if (BookieAuditEntry entry; read_shape("audit log", line, shape, entry)) merge_audit_entry(entry, records);
  }
  return {};
}

}  // namespace

Result<BookieRecords> read_bookie_records(const std::string& path) {
  std::set<std::filesystem::path> files{path};
  std::error_code ignored;
  const auto folder = std::filesystem::absolute(path, ignored).parent_path();
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored)) {
    if (entry.path().string().ends_with(".audit.jsonl")) files.insert(entry.path());
  }
  BookieRecords found;
  for (const auto& file : files) {
    if (const auto added = read_audit_file_into(file, found); !added) return added.error();
  }
  return found;
}

Result<AuditLog> AuditLog::open(const std::string& path, const std::string& url) {
  AuditLog audit;
  audit.path_ = path;
  audit.url_ = url;
  const auto* account = getpwuid(getuid());  // NOLINT(concurrency-mt-unsafe): no other thread looks up users
  audit.user_ = account != nullptr ? account->pw_name : std::to_string(getuid());
  create_private_file(path, ExistingFile::kKeepMode);
  audit.file_.reset(std::fopen(path.c_str(), "ae"));
  if (!audit.file_) return audit.write_error_from_errno();
  if (flock(fileno(audit.file_.get()), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    return Error{Errc::kIo, path + ": another tidemark-cleanup is using this audit log. Wait until it has finished."};
  if (ends_in_partial_line(path) && std::fputc('\n', audit.file_.get()) == EOF) return audit.write_error_from_errno();
  return audit;
}

Result<void> AuditLog::write(std::string_view event, const plan::PlannedRemoval& removal,
                             const plan::PlannedCursor& cursor, std::string_view reason,
                             const std::optional<model::FreedStorage>& frees) {
  formats::JsonWriter json;
  begin_entry(json, event);
  json.member("topic", cursor.topic);
  json.member("subscription", removal.subscription);
  json.member("owner", formats::or_null(removal.owner));
  json.member("position", cursor.position_text());
  if (frees) write_members(json, *frees);
  if (!reason.empty()) json.member("reason", reason);
  return end_entry(json);
}

Result<void> AuditLog::write(std::string_view event, std::string_view bookie, std::string_view request) {
  formats::JsonWriter json;
  begin_entry(json, event);
  json.member("bookie", bookie);
  if (!request.empty()) json.member("request", request);
  return end_entry(json);
}

Result<void> AuditLog::write_keep(const KeepResult& keep) {
  formats::JsonWriter json;
  begin_entry(json, keep.error ? "keep_failed" : "kept");
  json.member("topic", keep.request.topic);
  json.member("subscription", keep.request.subscription);
  json.member("property", formats::or_null(keep.key));
  json.member("reason", keep.error ? keep.error->text() : keep.request.value);
  return end_entry(json);
}

Result<void> AuditLog::write_notice(const NoticeEntry& entry) {
  formats::JsonWriter json;
  begin_entry(json, entry.event);
  json.member("namespace", entry.property.ns);
  json.member("property", entry.property.key);
  if (entry.member != nullptr) {
    json.member("topic", entry.member->topic);
    json.member("subscription", entry.member->subscription);
    json.member("owner", formats::or_null(entry.member->owner));
  }
  if (entry.subscriptions > 0) json.member("subscriptions", static_cast<std::int64_t>(entry.subscriptions));
  if (entry.due_ms) json.member("due", format_iso8601(*entry.due_ms));
  if (!entry.reason.empty()) json.member("reason", entry.reason);
  return end_entry(json);
}

Result<void> AuditLog::write_full_disk(std::string_view bookie, OptionalTime started_ms) {
  formats::JsonWriter json;
  begin_entry(json, kFullDiskEvent);
  json.member("bookie", bookie);
  json.member("bookie_started_ms", started_ms);
  return end_entry(json);
}

Result<void> AuditLog::write_other_bytes(std::string_view bookie, std::int64_t bytes) {
  formats::JsonWriter json;
  begin_entry(json, kDiskUseEvent);
  json.member("bookie", bookie);
  json.member("other_bytes", bytes);
  return end_entry(json);
}

void AuditLog::begin_entry(formats::JsonWriter& json, std::string_view event) const {
  json.begin_object();
  json.member("time", format_iso8601(SystemClock{}.now()));
  json.member("event", event);
  json.member("user", user_);
  json.member("url", url_);
}

Result<void> AuditLog::end_entry(formats::JsonWriter& json) {
  json.end_object();
  if (std::fputs((json.take() + "\n").c_str(), file_.get()) == EOF || std::fflush(file_.get()) != 0)
    return write_error_from_errno();
  // EINVAL is harmless: the audit log is a pipe or a terminal, which cannot be synced.
  if (fdatasync(fileno(file_.get())) != 0 && errno != EINVAL) return write_error_from_errno();
  return {};
}

Error AuditLog::write_error_from_errno() const {
  const auto cause = std::generic_category().message(errno);
  return {Errc::kIo, path_ + ": cannot write the audit log: " + cause + ". Choose another file with --audit-log."};
}

}  // namespace tidemark::cleanup
