#pragma once
// The commands and their parsed arguments. Each run() executes one command and returns the process exit code. The
// help texts in daemon/parser/command_line.cc describe the arguments.

#include <cstdint>
#include <optional>
#include <string>

#include "daemon/cli/options.h"

namespace tidemark::daemon {

struct ServeArguments {
  Common common;
  bool enable_reload = false;
};
int run(const ServeArguments& arguments);

struct ScanArguments {
  Common common;
  FilterText filter;
  Printing printing;
};
int run(const ScanArguments& arguments);

struct CheckArguments {
  Common common;
};
int run(const CheckArguments& arguments);

struct PlanArguments {
  Common common;
  FilterText filter;
  Recording from;
  std::string via = "pulsar-admin";
  std::string what_if;
  std::string format = "text";
  std::string out;
};
int run(const PlanArguments& command);

struct RecordArguments {
  Common common;
  FilterText filter;
  std::string out;
  std::string duration = "0s";
  std::string from;
  bool anonymize = false;
};
int run(const RecordArguments& arguments);

struct ReplayArguments {
  Common common;
  FilterText filter;
  Printing printing;
  Recording recording;
  bool each = false;
};
int run(const ReplayArguments& arguments);

struct DemoArguments {
  Common common;
  bool serve = false;
  std::string duration;
  std::optional<double> days_per_second;
  std::uint64_t seed = 1;
};
int run(const DemoArguments& arguments);

}  // namespace tidemark::daemon
