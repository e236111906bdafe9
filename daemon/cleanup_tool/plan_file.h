#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "cleanup/plan.h"

namespace tidemark::daemon {

enum class Answer : std::uint8_t { kNone, kYes, kNo };

// Returns kYes if all members are approved, and kNo if any was declined at the prompt.
Answer answer_of(const cleanup::PlannedGroup& group);

// A plan and its file, in which the answers from the prompt are saved. Not thread-safe.
class PlanFile {
 public:
  // Returns kIo if the file is unreadable, kMalformed if it is invalid, and kConfig if it is older than `max_age`.
  static Result<PlanFile> load(const std::string& path, Duration max_age);

  // Rewrites the group's `approved` line. After an error, the file is unchanged.
  Result<void> save(const cleanup::PlannedGroup& group, Answer answer);

  // Returns kConfig if the file was edited after it was loaded. Such an edit may keep a subscription.
  Result<void> check_unchanged() const;

  cleanup::Plan plan;

 private:
  std::string path_;  // empty unless the plan comes from a regular file
  std::vector<std::string> lines_;
};

}  // namespace tidemark::daemon
