#pragma once
// Reads the standard Prometheus process_* values from /proc, because prometheus-cpp has no process collector. A value
// is empty if the system does not provide it.

#include <optional>
#include <string_view>

namespace tidemark::exporter {

struct ProcessStats {
  std::optional<double> cpu_seconds;
  std::optional<double> resident_bytes;
  std::optional<double> virtual_bytes;
  std::optional<double> start_time_seconds;  // Process start time in seconds since the Unix epoch.
  std::optional<double> open_fds;
  std::optional<double> max_fds;
};

ProcessStats read_process_stats();

// Selected fields of /proc/self/stat; see proc(5). parse_stat() returns nullopt for malformed input.
struct StatFields {
  double cpu_ticks = 0;
  double start_ticks = 0;  // Process start time, in clock ticks since boot.
  double virtual_bytes = 0;
  double resident_pages = 0;
};
std::optional<StatFields> parse_stat(std::string_view text);

}  // namespace tidemark::exporter
