#pragma once
// The result of one run of tidemark-cleanup, for --format json. docs/reference/plan.md describes the fields.

#include <optional>
#include <string>
#include <vector>

#include "daemon/cleanup/removal_text.h"
#include "model/freed_storage.h"
#include "plan/approvals.h"
#include "plan/notice_schedule.h"
#include "plan/plan.h"

namespace tidemark::daemon {

// It points into the plan.
struct RunRecord {
  bool is_dry_run = true;
  plan::Removals members = {};
  plan::Approvals approvals = {};
  Outcomes outcomes = {};
  std::vector<plan::MemberNotice> notices = {};
  std::optional<model::FreedStorage> freed = {};  // set once the run has measured it
};

// Returns one JSON object. `error` says why the run was refused or has stopped, and may be empty.
std::string run_record_json(const RunRecord& record, int exit_status, const std::string& error);

}  // namespace tidemark::daemon
