#pragma once
// What tidemark-cleanup prints about the bookies. The functions send no requests. Returned strings are escaped for a
// terminal, and end with a line feed unless empty.

#include <string>

#include "cleanup/bookies/bookie_set.h"
#include "daemon/cli/admin_session.h"

namespace tidemark::daemon {

// Returns a warning about the bookies that would start compacting on their own once subscriptions are removed, and
// how to prevent that. `curl_command` is "curl" and its proxy options. `will_compact` is true in a run with --compact.
std::string removal_warning(const cleanup::BookieSet& bookies, const AdminSession& session,
                            const std::string& curl_command, bool will_compact);
// If a bookie is read-only or down, returns a warning that readers may not be protected.
std::string reader_warning(const cleanup::BookieSet& bookies);
// Names the bookies that are missing from the cluster. For a dry run, also says what --yes would do.
std::string missing_bookies_note(const cleanup::BookieSet& bookies, bool is_dry_run);

// Decides which lines of compaction_preview() apply.
struct CompactionPreviewOptions {
  bool has_refusals = true;  // false if no question follows the preview, because compaction_summary() has them too
  bool is_dry_run = false;
  bool has_removal_warning = false;  // removal_warning() follows
};
// Lists the bookies that compact() would compact. For each bookie that is unsafe to compact, says what to fix.
std::string compaction_preview(const cleanup::BookieSet& bookies, const CompactionPreviewOptions& options);
// Returns the reason and the fix for each bookie that is unsafe to compact or whose compaction has failed.
std::string refusal_reasons(const cleanup::BookieSet& bookies);
// Returns the advice to restart each bookie whose open entry log may be damaged. Once a removal frees space, such a
// bookie would append new messages to the damaged log.
std::string restart_advice(const cleanup::BookieSet& bookies);
// Returns advice for the operator on each bookie that has become read-only during this run.
std::string newly_read_only_advice(const cleanup::BookieSet& bookies);
// Returns the report to print after compact(): what the operator must still do for each bookie, and each disk's usage
// before and after.
std::string compaction_summary(const cleanup::BookieSet& bookies);

}  // namespace tidemark::daemon
