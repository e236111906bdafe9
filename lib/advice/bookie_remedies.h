#pragma once
// The remedies for data that is in no topic, such as deleted data that awaits compaction. Thread-safe.

#include "advice/action.h"
#include "advice/situation.h"
#include "advice/usage/usage_row.h"

namespace tidemark::advice {

// remedy_for() chooses one of these by the cause. The row's object is one bookie or all of them.
Remedy compact_bookies(const Situation& situation, const Usage& row);
Remedy restart_bookie(const Situation& situation, const Usage& row);
Remedy resume_compaction(const Situation& situation, const Usage& row);
Remedy list_ledgers(const Situation& situation);
Remedy list_orphan_ledgers(const Situation& situation);
Remedy check_unread_space(const Situation& situation);
Remedy find_other_files();

}  // namespace tidemark::advice
