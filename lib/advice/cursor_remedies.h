#pragma once
// The remedies for the backlog of cursors. The functions are thread-safe.

#include <span>
#include <string>

#include "advice/action.h"
#include "advice/situation.h"
#include "advice/usage/usage_row.h"

namespace tidemark::advice {

// Rows that one remedy addresses, most important first. All have Usage::cursors.
using CursorRows = std::span<const Usage* const>;

// remedy_for() chooses one of these by the cause. Each row must have Usage::cursors, and the text describes the largest
// subscription of the first row.
Remedy review_default_plan(const Situation& situation, CursorRows rows);
Remedy ask_about_consumer(const Situation& situation, CursorRows rows);
Remedy read_unknown_state(const Situation& situation, const Usage& row);
Remedy wait_for_next_run(const Usage& row);
Remedy ask_about_kept_backlog(const Usage& row);
Remedy subscribe_to_all_partitions(const Usage& row);
Remedy load_to_read_backlog(const Situation& situation, const Usage& row);
Remedy fix_acknowledgments(const Situation& situation, const Usage& row);
Remedy end_stall(const Situation& situation, const Usage& row);
Remedy catch_up(const Situation& situation, const Usage& row);
Remedy separate_delayed_messages(const Usage& row);
Remedy restore_replication(const Usage& row);
Remedy inspect_topic_compaction(const Usage& row);
Remedy compact_topic(const Situation& situation, const Usage& row);
Remedy take_deduplication_snapshots(const Situation& situation, const Usage& row);

// Returns the remedy that plans the removal of these subscriptions, none of which may have a consumer.
Remedy removal_remedy(const Situation& situation, CursorRows rows);

// True if the plan skips a subscription of the rows until it has been unused for an hour.
bool must_wait(const plan::Decision& decision, CursorRows rows);

// True if all cursors of the rows are on the same topic.
bool are_on_one_topic(CursorRows rows);

// Returns the leading rows that label_of() names.
CursorRows named_rows(CursorRows rows);

// Returns the display name of the rows, such as "'audit' on shop/orders/created and 2 more subscriptions".
std::string label_of(CursorRows rows);

// Describes a consumer, such as "consumer sender-1 at /10.0.0.7:41234".
std::string consumer_identity_text(const model::ConsumerIdentity& consumer);

}  // namespace tidemark::advice
