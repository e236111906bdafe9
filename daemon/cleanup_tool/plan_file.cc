#include "daemon/cleanup_tool/plan_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <system_error>

#include "base/units.h"
#include "cleanup/plan_formats.h"
#include "daemon/cli/output_file.h"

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

// Replaces the lowercase word that starts at `column`. Returns false if there is none.
bool replace_word(std::string& line, std::size_t column, std::string_view word) {
  const auto end = std::min(line.size(), line.find_first_not_of("abcdefghijklmnopqrstuvwxyz", column));
  if (end <= column) return false;
  line.replace(column, end - column, word);
  return true;
}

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
  file.loaded_lines_ = *lines;
  file.lines_ = std::move(*lines);
  if (std::error_code ignored; std::filesystem::is_regular_file(path, ignored)) file.path_ = path;
  return file;
}

Result<void> PlanFile::save() {
  if (path_.empty()) return Error{Errc::kIo, "the plan is not a regular file"};
  // Replace from the end of the file, so that a replacement does not move the values that are still to be replaced.
  std::map<cleanup::FilePosition, std::string_view, std::greater<>> values;
  for (const auto& group : plan.groups) {
    values[group.answer_position] = approved_field_text(group.answer);
    for (const auto& member : group.members) {
      for (const auto& cursor : member.cursors) {
        if (cursor.keep_flag_location) {
          values[*cursor.keep_flag_location] = member.kept ? "true" : "false";
        } else if (member.kept) {
          return Error{Errc::kIo, fmt::format("the plan has no `keep` for '{}'", member.subscription)};
        }
      }
    }
  }
  auto lines = loaded_lines_;
  for (const auto& [position, value] : values) {
    if (position.line >= lines.size() || !replace_word(lines[position.line], position.column, value))
      return Error{Errc::kIo,
                   fmt::format("{}:{}: `approved` and `keep` need unquoted values", path_, position.line + 1)};
  }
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
