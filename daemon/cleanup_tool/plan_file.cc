#include "daemon/cleanup_tool/plan_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "base/pattern.h"
#include "base/units.h"
#include "cleanup/plan_formats.h"
#include "daemon/cli/output_file.h"

namespace tidemark::daemon {
namespace {

// In the order of Answer.
constexpr std::array<std::string_view, 3> kAnswerLines{"approved: false", "approved: true", cleanup::kDeclinedLine};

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

Answer answer_of(const cleanup::PlannedGroup& group) {
  if (std::ranges::all_of(group.members, &cleanup::PlannedRemoval::approved)) return Answer::kYes;
  return std::ranges::any_of(group.members, &cleanup::PlannedRemoval::declined) ? Answer::kNo : Answer::kNone;
}

Result<void> PlanFile::save(const cleanup::PlannedGroup& group, Answer answer) {
  static const auto kOwnLine = Pattern::compile(R"(^[ -]*approved: +(true|false)\s*(#.*)?$)");
  auto lines = lines_;
  auto& line = lines.at(group.approved_line);
  if (path_.empty() || !kOwnLine->found_in(line))
    return Error{Errc::kIo, "the plan is not a file with `approved` on a line of its own"};
  line.replace(line.find("approved"), std::string::npos, kAnswerLines.at(static_cast<std::size_t>(answer)));
  if (auto unchanged = check_unchanged(); !unchanged) return unchanged;
  OutputFile out;
  if (auto opened = out.open(path_, OutputFile::Mode::kAtomic); !opened) return opened;
  out.stream() << joined_lines(lines);
  auto written = out.finish();
  if (written) lines_ = std::move(lines);
  return written;
}

Result<void> PlanFile::check_unchanged() const {
  if (path_.empty()) return {};
  if (const auto lines = read_plan_lines(path_); lines && *lines == lines_) return {};
  return Error{Errc::kConfig, path_ + " was edited during the review, so nothing was changed. Run the command again."};
}

}  // namespace tidemark::daemon
