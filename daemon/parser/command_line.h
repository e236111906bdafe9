#pragma once

namespace tidemark::daemon {

// Parses the command line, runs the selected command and returns the process exit code.
int run_command_line(int argc, const char* const* argv);

}  // namespace tidemark::daemon
