#pragma once

#include <optional>

#include "daemon/shared/parser/cleanup_arguments.h"

namespace tidemark::daemon {

// Parses the command line, runs the selected command and returns the process exit code.
int run_command_line(int argc, const char* const* argv);

// Parses the arguments of tidemark-cleanup. Returns an exit code if it has printed the help text or an error.
std::optional<int> parse_cleanup_command_line(int argc, const char* const* argv, CleanupArguments& arguments);

}  // namespace tidemark::daemon
