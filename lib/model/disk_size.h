#pragma once
// Converts the sizes that Pulsar reports to disk space on the bookies. Pulsar counts one copy, and omits the header
// that BookKeeper stores with each entry. The results include all copies and their headers, but not the bookies'
// indexes. Arguments must not be negative. The functions are thread-safe.

#include <cstdint>
#include <optional>

#include "model/snapshot.h"
#include "model/stored_ledgers.h"
#include "model/topic_view.h"

namespace tidemark::model {

// The entry's size (4 bytes), its ledger ID, entry ID, last confirmed entry and ledger length (8 each), and a CRC32C.
inline constexpr std::int64_t kEntryHeaderBytes = 40;

// Returns the write quorum, limited to a plausible range.
std::uint8_t copies_on_disk(std::int64_t write_quorum);

// Returns the disk space of `entries` entries that have `bytes` in total.
std::int64_t size_on_disk(std::int64_t bytes, double entries, std::int64_t write_quorum);

// Returns the disk space of a ledger, or 0 if its size is unknown.
std::int64_t size_on_disk(const StoredLedger& ledger);

// Returns the disk space of `bytes` of the topic's data, at the mean entry size of its ledgers. An unknown write quorum
// counts as 1. Only a ledger list shows the number of entries, so bytes in excess of that list get no headers.
std::int64_t size_on_disk(const Snapshot& snapshot, const TopicView& topic, std::int64_t bytes);

// Returns the most disk space that the headers of `bytes` of a topic's data can take if its entries are unknown. That
// is the case of one message per entry. Producers that batch messages write fewer entries, and so fewer headers.
std::int64_t max_header_bytes(std::int64_t bytes, std::optional<double> message_bytes, std::int64_t write_quorum);

}  // namespace tidemark::model
