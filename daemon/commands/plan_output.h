#pragma once
// Writes the output of `tidemark plan` without losing the keeps of a plan file that it replaces.

#include <functional>
#include <ostream>
#include <string>

#include "base/result.h"
#include "daemon/cli/options.h"
#include "plan/plan.h"

namespace tidemark::daemon {

// The target of --out. The functions return kConfig if a keep could be lost, kIo if the file cannot be read or written,
// and the error of a failed request. Not thread-safe.
class PlanOutput {
 public:
  // `cluster` must outlive this object. It is null for a recording, in which no keep can be looked up.
  PlanOutput(std::string file, const ClusterSettings* cluster);

  // Checks that the file holds no plan whose keeps are missing in Pulsar, so that the command can fail before it scans.
  Result<void> check() const;
  // Checks that again, and replaces the file. Says on standard error which approvals were dropped.
  Result<void> write(const plan::Plan& plan) const;
  Result<void> write(const std::string& text) const;

 private:
  Result<plan::Plan> read_replaceable_plan() const;
  Result<void> check_keeps_are_stored(const plan::Plan& replaced) const;
  Result<void> replace(const std::function<void(std::ostream&)>& write_content) const;

  std::string file_;
  const ClusterSettings* cluster_;
};

}  // namespace tidemark::daemon
