// Checks that a damaged plan file gives a one-line error, and that an accepted plan survives a round trip.
#include <string>

#include "fuzz/fuzz.h"
#include "plan/plan_formats.h"
#include "support/plan_yaml.h"

namespace plan = tidemark::plan;
using tidemark::fuzz::require;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto plan = plan::parse_plan(std::string(tidemark::fuzz::text_of(data, size)), "plan.yaml");
  if (!plan) {
    const auto message = plan.error().text();
    require(message.starts_with("plan.yaml:") && message.find('\n') == std::string::npos,
            "the error is not one line that names the file");
    return 0;
  }
  const auto again = plan::parse_plan(plan::plan_yaml(*plan), "plan.yaml");
  require(again.has_value(), "a rewritten plan was rejected");
  require(again->include == plan->include && again->created_ms == plan->created_ms,
          "the header changed in a round trip");
  require(plan::plan_yaml(*again) == plan::plan_yaml(*plan), "an entry changed in a round trip");
  return 0;
}
