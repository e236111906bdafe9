#pragma once

#include <string>
#include <vector>

#include "daemon/cli/options.h"

namespace tidemark::daemon {

// The arguments of tidemark-cleanup. The help texts in daemon/parser/command_line.cc describe them.
struct CleanupArguments {
  ConfigArguments common;
  std::string plan;  // empty to compact only
  std::vector<std::string> approve;
  bool compact = false;
  bool apply = false;
  bool yes = false;
  double rate = 100;
  std::string max_age = "7d";
  std::string wait;  // empty for the default, which depends on `compact`
  std::string audit_log;
};

}  // namespace tidemark::daemon
