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

// Returns the remedy for the cause of the first row. For idle subscriptions, it is to ask the owner whether the
// consumer will return. For leaks, it is the default cleanup plan.
Remedy cursor_remedy(const Situation& situation, CursorRows rows);

// Returns the remedy that plans the removal of these subscriptions, none of which may have a consumer.
Remedy removal_remedy(const Situation& situation, CursorRows rows);

// True if all cursors of the rows are on the same topic.
bool are_on_one_topic(CursorRows rows);

// Returns the display name of the rows, such as "'audit' on shop/orders/created and 2 more subscriptions".
std::string label_of(CursorRows rows);

// Describes a consumer, such as "consumer sender-1 at /10.0.0.7:41234".
std::string consumer_identity_text(const model::ConsumerIdentity& consumer);

}  // namespace tidemark::advice
