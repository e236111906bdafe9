#pragma once

#include <cstddef>
#include <string>

#include "base/result.h"

namespace tidemark {

// Reads a file or pipe unchanged. Returns kTooLarge if it has more than `max_bytes`, or kIo with the system's message.
// The caller adds the path to the error. Blocking and thread-safe.
Result<std::string> read_file_bytes(const std::string& path, std::size_t max_bytes);

// Returns the content of a text file as UTF-8 without a byte order mark, which editors on Windows add. Converts UTF-16
// that starts with such a mark, as PowerShell writes it. Thread-safe.
std::string decode_text_file(std::string bytes);

// Reads a text file or pipe of at most 1 MiB, and applies decode_text_file().
// Returns kConfig with the message "<path>: cannot read the <kind>: <reason>".
// A pipe can be read only once, so later calls return its first content. Blocking and thread-safe.
Result<std::string> read_small_file(const std::string& path, const std::string& kind);

}  // namespace tidemark
