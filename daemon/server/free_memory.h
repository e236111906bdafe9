#pragma once

#include <cstddef>
#include <optional>

namespace tidemark::daemon {

// Returns by how many bytes the process may still grow if it is to stay within `max_bytes` of resident memory. A tenth
// of `max_bytes` is set aside for the peak of a poll. Returns nullopt if the memory cannot be measured, as under a
// sanitizer. Can take tens of milliseconds near the limit. Thread-safe.
std::optional<std::size_t> measure_free_memory(std::size_t max_bytes);

}  // namespace tidemark::daemon
