#pragma once

#include <optional>

#include "daemon/cli/cleanup_arguments.h"

namespace tidemark::daemon {

struct DemoArguments;

// Parses the command line, runs the selected command and returns the process exit code.
int run_command_line(int argc, const char* const* argv);
// The same, but `tidemark demo` starts from `demo_defaults`, so that tests can simulate another cluster.
int run_command_line(int argc, const char* const* argv, const DemoArguments& demo_defaults);

// Parses the arguments of tidemark-cleanup. Returns an exit code if it has printed the help text or an error.
std::optional<int> parse_cleanup_command_line(int argc, const char* const* argv, CleanupArguments& arguments);

}  // namespace tidemark::daemon
