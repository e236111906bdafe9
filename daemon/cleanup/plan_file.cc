#include "daemon/cleanup/plan_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "base/units.h"
#include "cleanup/plan_formats.h"

namespace tidemark::daemon {
namespace {

Result<std::vector<std::string>> read_plan_lines(const std::string& path) {
  std::ifstream file(path);
  if (!file) return Error{Errc::kIo, path + ": cannot be read: " + std::generic_category().message(errno)};
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  return lines;
}

std::string joined_lines(const std::vector<std::string>& lines) { return fmt::format("{}\n", fmt::join(lines, "\n")); }

}  // namespace

Result<PlanFile> PlanFile::load(const std::string& path, Duration max_age) {
  auto lines = read_plan_lines(path);
  if (!lines) return lines.error();
  auto plan = cleanup::parse_plan(joined_lines(*lines), path);
  if (!plan) return plan.error();
  const Duration age{SystemClock{}.now() - plan->created_ms};
  if (age > max_age) {
    return Error{Errc::kConfig,
                 fmt::format("{}: the plan is {} old, and the limit is {}. Write a new plan, or raise --max-age.", path,
                             format_duration(age), format_duration(max_age))};
  }
  if (age < -std::chrono::hours{1})
    return Error{Errc::kConfig,
                 path + ": 'created' is in the future. Check this machine's clock, or write a new plan."};
  PlanFile file;
  file.plan = std::move(*plan);
  file.lines_ = std::move(*lines);
  if (std::error_code ignored; std::filesystem::is_regular_file(path, ignored)) file.path_ = path;
  return file;
}

Result<void> PlanFile::check_unchanged() const {
  if (path_.empty()) return {};
  if (const auto lines = read_plan_lines(path_); lines && *lines == lines_) return {};
  return Error{Errc::kConfig, path_ + " was edited during the review, so nothing was changed. Run the command again."};
}

}  // namespace tidemark::daemon
