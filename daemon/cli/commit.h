#pragma once

namespace tidemark::daemon {

// The Git commit of this build, with the suffix "-dirty" if tracked files were changed, or "unknown".
extern const char* const kCommit;

}  // namespace tidemark::daemon
