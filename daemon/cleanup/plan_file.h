#pragma once

#include <string>

#include "base/file_stamp.h"
#include "base/result.h"
#include "model/selection.h"
#include "plan/plan.h"

namespace tidemark::daemon {

// A cleanup plan loaded from a file. Not thread-safe.
class PlanFile {
 public:
  // Reads a plan, and narrows it to `selection`. Returns kIo if the file is unreadable, kMalformed if it is invalid,
  // and the errors of plan::narrow_plan().
  static Result<PlanFile> load(const std::string& path, const model::Selection& selection);

  // Returns kConfig if the file was edited after it was loaded, because the user may have marked a subscription to
  // keep.
  Result<void> check_unchanged() const;

  const plan::Plan& plan() const { return plan_; }

 private:
  plan::Plan plan_;
  std::string path_;      // empty unless the plan comes from a regular file
  FileStamp stamp_ = {};  // from before the file was read
  std::string bytes_;     // the file as it was loaded
};

// Returns kConfig, naming `path`, if the plan is older than `max_age` or dated over an hour in the future.
Result<void> check_plan_age(const plan::Plan& plan, const std::string& path, Duration max_age);

}  // namespace tidemark::daemon
