#include "model/disk_size.h"

#include <algorithm>

#include "base/rounded.h"
#include "model/policies.h"

namespace tidemark::model {

std::uint8_t copies_on_disk(std::int64_t write_quorum) {
  constexpr std::int64_t kMaxCopies = 16;
  return static_cast<std::uint8_t>(std::clamp<std::int64_t>(write_quorum, 1, kMaxCopies));
}

std::int64_t size_on_disk(std::int64_t bytes, double entries, std::int64_t write_quorum) {
  const double copies = copies_on_disk(write_quorum);
  const double data_bytes = static_cast<double>(bytes);
  // Pulsar's own metadata makes even an empty message about as large as the header, so more entries are implausible.
  const double header_bytes = std::min(entries * static_cast<double>(kEntryHeaderBytes), data_bytes);
  return rounded(copies * (data_bytes + header_bytes));
}

std::int64_t size_on_disk(const StoredLedger& ledger) {
  return size_on_disk(ledger.bytes.value_or(0), static_cast<double>(ledger.entries), ledger.copies);
}

std::int64_t size_on_disk(const Snapshot& snapshot, const TopicView& topic, std::int64_t bytes) {
  const LedgerSums listed = topic.ledgers.sums();
  const double listed_bytes = static_cast<double>(std::max<std::int64_t>(1, listed.bytes));
  const double share_of_list = std::min(1.0, static_cast<double>(bytes) / listed_bytes);
  const double entries = share_of_list * static_cast<double>(listed.entries);
  const std::int64_t write_quorum = effective_write_quorum(snapshot, topic).value.value_or(1);
  return size_on_disk(bytes, entries, write_quorum);
}

std::int64_t max_header_bytes(std::int64_t bytes, std::optional<double> message_bytes, std::int64_t write_quorum) {
  // If nothing was published since the topic was loaded, the messages can have any size.
  const double messages = static_cast<double>(bytes) / message_bytes.value_or(1);
  return size_on_disk(bytes, messages, write_quorum) - size_on_disk(bytes, /*entries=*/0, write_quorum);
}

}  // namespace tidemark::model
