#pragma once

#include <string>

#include "base/result.h"

namespace tidemark {

// Reads a file or pipe of at most 1 MiB. Returns kConfig with the message "<path>: cannot read the <kind>: <reason>".
// A pipe can be read only once, so later calls return its first content. Blocking and thread-safe.
Result<std::string> read_small_file(const std::string& path, const std::string& kind);

}  // namespace tidemark
