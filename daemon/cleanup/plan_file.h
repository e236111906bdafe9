#pragma once

#include <string>

#include "base/result.h"
#include "daemon/sources/file_stamp.h"
#include "plan/plan.h"

namespace tidemark::daemon {

// A cleanup plan loaded from a file. Not thread-safe.
class PlanFile {
 public:
  // Reads a plan. Returns kIo if the file is unreadable, and kMalformed if it is invalid.
  static Result<PlanFile> load(const std::string& path);

  // Returns kConfig if the file was edited after it was loaded, because the user may have marked a subscription to
  // keep.
  Result<void> check_unchanged() const;

  plan::Plan plan;

 private:
  std::string path_;      // empty unless the plan comes from a regular file
  FileStamp stamp_ = {};  // from before the file was read
  std::string bytes_;     // the file as it was loaded
};

// Returns kConfig, naming `path`, if the plan is older than `max_age` or dated over an hour in the future.
Result<void> check_plan_age(const plan::Plan& plan, const std::string& path, Duration max_age);

}  // namespace tidemark::daemon
