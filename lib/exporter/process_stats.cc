#include "exporter/process_stats.h"

#include <sys/resource.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

namespace tidemark::exporter {
namespace {

std::string read_file(const char* path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

// Returns the machine's boot time in Unix seconds.
std::optional<double> boot_time() {
  const auto text = read_file("/proc/stat");
  constexpr std::string_view kKey = "\nbtime ";
  const auto at = text.find(kKey);
  if (at == std::string::npos) return std::nullopt;
  return std::strtod(text.c_str() + at + kKey.size(), nullptr);
}

std::optional<double> count_open_fds() {
  std::error_code failed;
  std::filesystem::directory_iterator entry("/proc/self/fd", failed);
  if (failed) return std::nullopt;
  double count = -1;  // Start at -1, because listing /proc/self/fd opens a file descriptor of its own.
  for (; entry != std::filesystem::directory_iterator{}; entry.increment(failed)) {
    if (failed) return std::nullopt;
    ++count;
  }
  return count;
}

std::optional<double> fd_limit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return std::nullopt;
  return static_cast<double>(limit.rlim_cur);
}

}  // namespace

std::optional<StatFields> parse_stat(std::string_view text) {
  const auto name_end = text.rfind(')');
  if (name_end == std::string_view::npos) return std::nullopt;
  std::istringstream stream{std::string(text.substr(name_end + 1))};
  const std::vector<std::string> fields(std::istream_iterator<std::string>(stream), {});
  // Returns a field of /proc/self/stat by its number in proc(5). `fields` starts at number 3, after the process name.
  const auto field = [&](std::size_t number) { return std::strtod(fields[number - 3].c_str(), nullptr); };
  if (fields.size() <= 24 - 3) return std::nullopt;
  return StatFields{field(14) + field(15), field(22), field(23), field(24)};
}

ProcessStats read_process_stats() {
  ProcessStats stats;
  const auto ticks = static_cast<double>(sysconf(_SC_CLK_TCK));
  if (const auto fields = parse_stat(read_file("/proc/self/stat")); fields && ticks > 0) {
    stats.cpu_seconds = fields->cpu_ticks / ticks;
    stats.virtual_bytes = fields->virtual_bytes;
    stats.resident_bytes = fields->resident_pages * static_cast<double>(sysconf(_SC_PAGESIZE));
    if (const auto boot = boot_time()) stats.start_time_seconds = *boot + fields->start_ticks / ticks;
  }
  stats.open_fds = count_open_fds();
  stats.max_fds = fd_limit();
  return stats;
}

}  // namespace tidemark::exporter
