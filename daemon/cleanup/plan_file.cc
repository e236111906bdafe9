#include "daemon/cleanup/plan_file.h"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>

#include "base/units.h"
#include "daemon/cli/plan_bytes.h"
#include "plan/narrow_plan.h"
#include "plan/plan_formats.h"

namespace tidemark::daemon {

Result<PlanFile> PlanFile::load(const std::string& path, const model::Selection& selection) {
  const FileStamp stamp = stamp_of(path);
  auto bytes = read_plan_bytes(path);
  if (!bytes) return bytes.error();
  auto plan = plan::parse_plan(*bytes, path);
  if (plan) plan = plan::narrow_plan(std::move(*plan), selection);
  if (!plan) return plan.error();
  PlanFile file;
  file.plan_ = std::move(*plan);
  file.stamp_ = stamp;
  file.bytes_ = std::move(*bytes);
  if (std::error_code ignored; std::filesystem::is_regular_file(path, ignored)) file.path_ = path;
  return file;
}

Result<void> PlanFile::check_unchanged() const {
  if (path_.empty() || stamp_of(path_) == stamp_) return {};
  if (const auto bytes = read_plan_bytes(path_); bytes && *bytes == bytes_) return {};
  return Error{Errc::kConfig, path_ + " was edited while the cleanup was running. Run the command again."};
}

Result<void> check_plan_age(const plan::Plan& plan, const std::string& path, Duration max_age) {
  const Duration age{SystemClock{}.now() - plan.created_ms};
  if (age > max_age) {
    return Error{Errc::kConfig,
                 fmt::format("{}: the plan is {} old, and the limit is {}. Write a new plan, or raise --max-age.", path,
                             format_duration(age), format_duration(max_age))};
  }
  if (age < -std::chrono::hours{1})
    return Error{Errc::kConfig,
                 path + ": 'created' is in the future. Check this machine's clock, or write a new plan."};
  return {};
}

}  // namespace tidemark::daemon
