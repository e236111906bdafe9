#pragma once

#include <string>

#include "daemon/cli/options.h"

namespace tidemark::daemon {

// The arguments of tidemark-cleanup. The help texts in daemon/parser/command_line.cc describe them.
struct CleanupArguments {
  ConfigArguments common;
  std::string plan;
  bool apply = false;
  bool yes = false;
  double rate = 5;
  std::string max_age = "7d";
  std::string wait = "30s";
  std::string audit_log;
};

}  // namespace tidemark::daemon
