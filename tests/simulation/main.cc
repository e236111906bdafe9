// Runs one of the simulations that README.md describes. They share a program, so that they are compiled only once.
#define CATCH_CONFIG_RUNNER
#include <fmt/format.h>

#include <string_view>

#include "simulation/commands.h"
#include "support/catch.h"

int main(int argc, char** argv) {
  const std::string_view command = argc > 1 ? argv[1] : "";
  const int count = argc - 1;
  char** const words = argv + 1;
  if (command == "advice_scores") return tidemark::generated::advice_scores::run_command(count, words);
  if (command == "compact") return Catch::Session().run(count, words);
  if (command == "dense_faults") return tidemark::weeks::dense_faults::run_command(count, words);
  if (command == "first_scans") return tidemark::weeks::first_scans::run_command(count, words);
  if (command == "forecast_scores") return tidemark::generated::forecast_scores::run_command(count, words);
  if (command == "notices") return tidemark::weeks::notices::run_command(count, words);
  if (command == "page_scores") return tidemark::generated::page_scores::run_command(count, words);
  if (command == "soak_node") return tidemark::soak::run_command(count, words);
  if (command == "weeks") return tidemark::weeks::workloads::run_command(count, words);
  if (command == "year") return tidemark::weeks::year::run_command(count, words);
  fmt::print(stderr, "Usage: simulate COMMAND [ARGUMENT...]\ntests/simulation/README.md lists the commands.\n");
  return 2;
}
