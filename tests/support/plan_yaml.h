#pragma once

#include <sstream>
#include <string>
#include <utility>

#include "plan/plan.h"
#include "plan/plan_formats.h"

namespace tidemark::plan {

// Returns the text that write_plan_yaml() writes.
inline std::string plan_yaml(const Plan& plan) {
  std::ostringstream out;
  write_plan_yaml(plan, out);
  return std::move(out).str();
}

}  // namespace tidemark::plan
