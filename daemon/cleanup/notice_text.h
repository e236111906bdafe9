#pragma once
// What tidemark-cleanup prints about removal notices. The text is not escaped.

#include <string>
#include <vector>

#include "daemon/cleanup/removal_text.h"
#include "plan/notice_schedule.h"

namespace tidemark::daemon {

// Returns one line for the members of each group that have the same status and date.
std::vector<std::string> notice_lines(const std::vector<plan::MemberNotice>& members, RemovalStage stage);

}  // namespace tidemark::daemon
