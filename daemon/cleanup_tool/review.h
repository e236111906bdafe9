#pragma once

#include <istream>
#include <ostream>

#include "cleanup/plan.h"

namespace tidemark::daemon {

// Shows each unapproved removal on `out` with its evidence, size and risks, and approves it if the answer on `in` is
// "y" or "yes". Stops asking at "q" or at the end of the input. The plan file is not changed.
void review_removals(cleanup::Plan& plan, std::istream& in, std::ostream& out);

// Reads the answer to the final question. Returns true for `yes`, and asks again on `out` after `y`.
bool read_confirmation(std::istream& in, std::ostream& out);

}  // namespace tidemark::daemon
