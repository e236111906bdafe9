#include "pulsar/internal_stats.h"

#include "base/units.h"
#include "pulsar/fields.h"

namespace tidemark::pulsar {
namespace {

using formats::Scalar;
using formats::Shape;

void set_acked(InternalCursor& self, const Scalar& value) {
  self.acked = parse_ack_ranges(value.as_text().value_or(""), model::kMaxAckRanges);
}

const Shape<InternalCursor>& internal_cursor_shape() {
  static const auto properties = Shape<InternalCursor>().set<set_replicated<InternalCursor>>(kReplicatedProperty);
  using C = InternalCursor;
  static const auto shape = Shape<C>()
                                .set<set_position<&C::mark_delete, C>>("markDeletePosition")
                                .set<set_position<&C::read_position, C>>("readPosition")
                                .set_in_place<set_acked>("individuallyDeletedMessages")
                                .value<&C::acked_ranges>("totalNonContiguousDeletedMessagesRange")
                                .value<&C::cursor_ledger>("cursorLedger")
                                .value<&C::cursor_ledger_last_entry>("cursorLedgerLastEntry")
                                .value<&C::state>("state")
                                .flat("properties", properties)
                                .set<set_iso<&C::ledger_switched_ms, C>>("lastLedgerSwitchTimestamp");
  return shape;
}

}  // namespace

Result<InternalStats> decode_internal_stats(std::string_view body) {
  static const auto ledger = ledger_shape().value<&model::Ledger::offloaded>("offloaded");
  using S = InternalStats;
  static const auto shape = Shape<S>()
                                .value<&S::entries_added>("entriesAddedCounter")
                                .value<&S::entries>("numberOfEntries")
                                .value<&S::total_bytes>("totalSize")
                                .set<set_position<&S::last_confirmed, S>>("lastConfirmedEntry")
                                .value<&S::state>("state")
                                .set<set_iso<&S::last_ledger_created_ms, S>>("lastLedgerCreatedTimestamp")
                                .set<set_iso<&S::last_ledger_failed_ms, S>>("lastLedgerCreationFailureTimestamp")
                                .list<&S::ledgers>("ledgers", ledger)
                                .required()
                                .list<&S::schema_ledgers>("schemaLedgers", ledger)
                                .object<&S::compacted_ledger>("compactedLedger", ledger)
                                .named<&S::cursors, &InternalCursor::name>("cursors", internal_cursor_shape())
                                .required();
  InternalStats stats;
  if (auto done = read_shape("internalStats", body, shape, stats); done.has_error()) return done.error();
  // Accepting an empty ledger list would make every cursor look caught up.
  if (stats.ledgers.empty() && stats.entries > 0) {
    return Error{Errc::kTruncated, "internalStats: " + counted(stats.entries, "entry", "entries") +
                                       " reported, but the ledger list is empty"};
  }
  decode_names(stats.cursors);
  return stats;
}

std::vector<std::string> shadow_topics(const InternalStats& stats, const std::string& replicator_prefix) {
  const auto prefix = replicator_prefix + "-";
  std::vector<std::string> topics;
  for (const auto& cursor : stats.cursors) {
    if (cursor.name.starts_with(prefix)) topics.push_back(cursor.name.substr(prefix.size()));
  }
  return topics;
}

}  // namespace tidemark::pulsar
