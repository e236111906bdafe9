#pragma once
// Reads the bytes of a plan file. Errors name the file. Thread-safe.

#include <string>

#include "base/result.h"

namespace tidemark::daemon {

// Returns the file's bytes unchanged, because yaml-cpp detects their encoding.
Result<std::string> read_plan_bytes(const std::string& path);

}  // namespace tidemark::daemon
