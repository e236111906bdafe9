#include "daemon/server/free_memory.h"

#include <algorithm>
#include <cstdlib>
#ifdef __GLIBC__
#include <malloc.h>
#endif

#include "exporter/process_stats.h"

namespace tidemark::daemon {
namespace {

#ifdef TIDEMARK_SANITIZED
constexpr bool kIsSanitized = true;
#else
constexpr bool kIsSanitized = false;
#endif

std::optional<std::size_t> bytes_below(std::size_t limit) {
  const std::optional<double> resident = exporter::read_process_stats().resident_bytes;
  if (!resident) return std::nullopt;
  return limit - std::min(limit, static_cast<std::size_t>(*resident));
}

}  // namespace

std::optional<std::size_t> measure_free_memory(std::size_t max_bytes) {
  if (kIsSanitized) return std::nullopt;
  const std::size_t margin = max_bytes / 10;
  const std::optional<std::size_t> free_bytes = bytes_below(max_bytes - margin);
  if (!free_bytes || *free_bytes >= margin) return free_bytes;
#ifdef __GLIBC__
  // Freed memory stays resident, and must not keep the daemon at its limit after the cluster has shrunk.
  malloc_trim(0);
#endif
  return bytes_below(max_bytes - margin);
}

}  // namespace tidemark::daemon
