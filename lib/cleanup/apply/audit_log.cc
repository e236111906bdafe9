#include "cleanup/apply/audit_log.h"

#include <pwd.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

namespace tidemark::cleanup {
namespace {

bool ends_in_partial_line(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return false;
  std::ifstream file(path);
  return file.seekg(-1, std::ios::end) && file.get() != '\n';
}

}  // namespace

Result<AuditLog> AuditLog::open(const std::string& path, const std::string& url) {
  AuditLog audit;
  audit.path_ = path;
  audit.url_ = url;
  const auto* account = getpwuid(getuid());  // NOLINT(concurrency-mt-unsafe): no other thread looks up users
  audit.user_ = account != nullptr ? account->pw_name : std::to_string(getuid());
  audit.file_.reset(std::fopen(path.c_str(), "ae"));
  if (!audit.file_) return audit.last_error();
  if (flock(fileno(audit.file_.get()), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    return Error{Errc::kIo, path + ": another tidemark-cleanup is using this audit log. Wait until it has finished."};
  if (ends_in_partial_line(path) && std::fputc('\n', audit.file_.get()) == EOF) return audit.last_error();
  return audit;
}

Result<void> AuditLog::write(std::string_view event, const PlannedRemoval& removal, const PlannedCursor& cursor,
                             std::string_view reason) {
  formats::JsonWriter json;
  begin_entry(json, event);
  json.member("topic", cursor.topic);
  json.member("subscription", removal.subscription);
  json.member("position", cursor.position_text());
  if (!reason.empty()) json.member("reason", reason);
  return end_entry(json);
}

Result<void> AuditLog::write(std::string_view event, std::string_view bookie, std::string_view request) {
  formats::JsonWriter json;
  begin_entry(json, event);
  json.member("bookie", bookie);
  json.member("request", request);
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
    return last_error();
  if (fdatasync(fileno(file_.get())) != 0 && errno != EINVAL) return last_error();  // EINVAL: a pipe or terminal
  return {};
}

Error AuditLog::last_error() const {
  const auto cause = std::generic_category().message(errno);
  return {Errc::kIo, path_ + ": cannot write the audit log: " + cause + ". Choose another file with --audit-log."};
}

}  // namespace tidemark::cleanup
