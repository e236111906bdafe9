#pragma once
// Suggests the command to run after a scan.

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "results/evaluation.h"

namespace tidemark::daemon {

// An argument from the command line. `name` is empty for a positional argument, and `value` is empty for a flag.
struct GivenArgument {
  std::string name;
  std::string value;
};

// Maps each command's name to those arguments of the running command that it also accepts.
using ReusableArguments = std::map<std::string, std::vector<GivenArgument>>;

// Returns a sentence and a shell command. It is the first that applies: a forced compaction if deleted data fills a
// disk, `plan` if there are subscriptions to remove, `scan` of a crashed topic that may pin the most, `explain` if a
// subscription with a finding pins storage, `check` if requests failed, or else `serve`. The command is broken between
// arguments to fit `width` columns; 0 means unlimited.
std::string next_step(const results::Evaluation& evaluation, bool requests_failed, const ReusableArguments& arguments,
                      std::size_t width);

}  // namespace tidemark::daemon
