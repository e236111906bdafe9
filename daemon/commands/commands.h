#pragma once
// The commands and their parsed arguments. Each run() executes one command and returns the process exit code. The
// help texts in daemon/cli/command_line.cc describe the arguments.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "advice/command.h"
#include "daemon/cli/options.h"
#include "daemon/cli/selection_options.h"
#include "sim/scenarios/demo_scenario.h"

namespace tidemark::daemon {

struct ServeArguments {
  ConfigArguments common;
  bool enable_reload = false;
  std::string web_config_file;
  advice::Invocation invocation;  // the user's arguments, repeated in suggested commands
};
int run(const ServeArguments& arguments);

struct ScanArguments {
  ConfigArguments common;
  SelectionArguments selection;
  OutputArguments output;
  advice::Invocation invocation;  // the user's arguments, repeated in suggested commands
};
int run(const ScanArguments& arguments);

struct ExplainArguments {
  ConfigArguments common;
  std::string topic;
  std::string subscription;
  std::string format = "text";
  advice::Invocation invocation;  // the user's arguments, repeated in suggested commands
};
int run(const ExplainArguments& arguments);

struct CheckArguments {
  ConfigArguments common;
  bool offline = false;
  std::string format = "text";
};
int run(const CheckArguments& arguments);

struct PlanArguments {
  advice::Invocation invocation;  // the user's arguments, repeated in suggested commands
  ConfigArguments common;
  SelectionArguments selection;
  Recording from;                    // a recording to read instead of a cluster
  std::vector<std::string> include;  // protected kinds of subscriptions to list too, such as "dead-letter"
  bool skip_in_use = false;
  std::string min_bytes = "0";
  std::string what_if;  // an expiration time to simulate, such as "expire=7d"
  std::string format;   // empty if not given
  std::string out;
};
int run(const PlanArguments& command);

struct RecordArguments {
  ConfigArguments common;
  SelectionArguments selection;
  std::string out;
  std::string duration = "0s";
};
int run(const RecordArguments& arguments);

struct ReplayArguments {
  ConfigArguments common;
  SelectionArguments selection;
  OutputArguments output;
  Recording recording;
  bool each = false;  // print the findings of every poll, not only the last
};
int run(const ReplayArguments& arguments);

struct DemoArguments {
  static constexpr const char* kDefaultListen = "127.0.0.1:10920";

  ConfigArguments common;
  bool serve = false;  // keep serving the web UI after the scan
  std::string duration;
  std::optional<double> days_per_second;
  std::uint64_t seed = 1;
  // Returns the cluster to simulate. Only tests replace it.
  std::function<sim::ClusterOptions(TimeMs start, std::uint64_t seed)> make_cluster = sim::demo_cluster_options;
  advice::Invocation invocation;  // the user's arguments, repeated in suggested commands
};
int run(const DemoArguments& arguments);

}  // namespace tidemark::daemon
