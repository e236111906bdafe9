#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "daemon/cli/options.h"
#include "daemon/cli/selection_options.h"

namespace tidemark::daemon {

// The arguments of tidemark-cleanup. The help texts in daemon/cli/command_line.cc describe them.
struct CleanupArguments {
  ConfigArguments common;
  std::string plan;  // path of the plan file; empty to only compact the bookies
  SelectionArguments selection;
  std::vector<std::string> approve;
  std::vector<std::string> keep;
  std::string reason;                       // the value of the keeps that `keep` sets
  bool keeps_only = false;                  // store the keeps, and remove nothing
  std::string notice;                       // the notice period; empty to remove at once
  std::optional<std::size_t> max_removals;  // a run with more due removals changes nothing
  bool compact = false;
  bool apply = false;
  bool verbose = false;
  bool yes = false;            // do not ask for confirmation
  double rate = 100;           // maximum removals per second
  std::string max_age = "7d";  // an older plan is refused
  std::string wait;            // how long to wait for ledger deletion; if empty, the default depends on `compact`
  std::string format = "text";
  std::string audit_log;
  std::vector<std::string> as_given;  // the words after the program's name, for printing the command again
};

}  // namespace tidemark::daemon
