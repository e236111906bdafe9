#pragma once
// Compares the ledger list from BookKeeper with the ledgers that topics, cursors and schemas refer to.

#include "poller/inventory/cluster_state.h"

namespace tidemark::inventory {

// Starts the search for orphan ledgers once BookKeeper's ledger list is complete. Adds the topics whose ledger
// references must still be read to LedgerScan::pending().
void begin_ledger_audit(ClusterState& state);

// Finds the ledgers that no topic, cursor or schema refers to, and stores them as the result of the ledger scan. Does
// nothing until LedgerScan::is_complete().
void finish_ledger_audit(ClusterState& state);

}  // namespace tidemark::inventory
