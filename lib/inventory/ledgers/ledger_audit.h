#pragma once
// Compares the ledger list from BookKeeper with the ledgers that topics, cursors and schemas refer to.

#include "inventory/cluster_state.h"

namespace tidemark::inventory {

// Call when the ledger list is complete. Adds the responses that the comparison still needs to LedgerScan::pending().
void begin_ledger_audit(ClusterState& state);

// Finds the unreferenced ledgers and ends the ledger scan. Does nothing while the scan is waiting for responses.
void finish_ledger_audit(ClusterState& state);

}  // namespace tidemark::inventory
