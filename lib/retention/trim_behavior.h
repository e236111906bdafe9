#pragma once
// Differences in ledger trimming between Pulsar versions. An unknown version is treated as a recent one.

#include <string_view>

namespace tidemark::retention {

struct TrimBehavior {
  // In Pulsar 2.x, a cursor on the last entry of a closed ledger still pins that ledger.
  bool boundary_pins = false;
  // Trimming continues past a retained ledger in Pulsar 2.8.1 to 2.10.5, 2.11.0 to 2.11.2, 3.0.0, 3.0.1 and 3.1.
  bool skips_retained = false;
  // Pulsar 2.8.0 compares the retention size limit with the total size, without subtracting the ledgers it deletes.
  bool compares_whole_size = false;
  // Before Pulsar 2.8.2, a non-durable reader could prevent the deletion of ledgers.
  bool readers_pin = false;
};

TrimBehavior trim_behavior_of(std::string_view version);

}  // namespace tidemark::retention
