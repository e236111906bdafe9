#pragma once
// Logging to stderr, one line per event. Callers must keep secrets out of messages. Wraps spdlog, which is slow to
// compile.

#include <cstdint>
#include <string>
#include <string_view>

namespace tidemark::log {

enum class Level { kDebug, kInfo, kWarning, kError, kOff };
// kJson writes one object per line, with the members `time`, `level`, `module` and `msg`.
enum class Format : std::uint8_t { kText, kJson };

// Sets the minimum level that is logged. Thread-safe.
void set_level(Level level);
// Sets the format of the following lines. Thread-safe.
void set_format(Format format);
// True if debug messages are logged. Use it to avoid formatting a message that would be discarded. Thread-safe.
bool debug_enabled();

// Each function writes one log line tagged with the module name. Thread-safe.
void debug(std::string_view module_name, std::string_view text);
void info(std::string_view module_name, std::string_view text);
void warning(std::string_view module_name, std::string_view text);
void error(std::string_view module_name, std::string_view text);

}  // namespace tidemark::log
