// The tidemark program, except that its `demo` command simulates the cluster of support/incident_scenarios.h.
#include <algorithm>
#include <cstdint>
#include <string_view>

#include "daemon/cli/command_line.h"
#include "daemon/commands/commands.h"
#include "support/incident_scenarios.h"

int main(int argc, char** argv) {
  // Do not simulate a hung broker when fast-forwarding, because its request timeouts take real time.
  const bool hung_broker =
      std::any_of(argv, argv + argc, [](std::string_view word) { return word.starts_with("--days-per-second"); });
  tidemark::daemon::DemoArguments demo;
  demo.make_cluster = [hung_broker](tidemark::TimeMs start, std::uint64_t seed) {
    return tidemark::sim::incident_cluster_options(start, seed, hung_broker);
  };
  return tidemark::daemon::run_command_line(argc, argv, demo);
}
