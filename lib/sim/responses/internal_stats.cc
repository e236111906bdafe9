// Renders internalStats (from broker memory) and internal-info (from the metadata store).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "base/url.h"
#include "sim/broker/topic.h"
#include "sim/responses/java_json.h"
#include "sim/responses/responses.h"
#include "sim/world.h"

namespace tidemark::sim {
namespace {

// True if a connected consumer has read all entries.
bool waits_for_entries(const SimSubscription& subscription, const ManagedLedger& ledger) {
  return !subscription.consumers.empty() && subscription.cursor.read_index() >= ledger.end_index();
}

std::string format_position_range(const PositionRange& range) {
  return fmt::format("({}..{}]", to_string(range.after), to_string(range.through));
}

void write_cursor(JavaJson& json, const Topic& topic, const SimSubscription& subscription) {
  const auto& cursor = subscription.cursor;
  const auto& ledger = topic.ledger();
  const bool attached = !subscription.consumers.empty();
  const bool waiting = waits_for_entries(subscription, ledger);
  const auto ranges = cursor.acked_ranges(ledger);
  const auto text = fmt::format("[{}]", fmt::join(ranges | std::views::transform(format_position_range), ","));
  json.key(urls::form_encode(subscription.name())).begin_object();
  json.member("markDeletePosition", to_string(cursor.mark_delete()));
  json.member("readPosition", to_string(ledger.read_position_at(std::max(cursor.read_index(), ledger.begin_index()))));
  json.member("waitingReadOp", waiting);
  json.member("pendingReadOps", 0);
  // messagesConsumedCounter is the number of entries added since the topic was loaded, minus the backlog. It can be
  // negative, as on a real broker.
  json.member("messagesConsumedCounter", ledger.entries_since_load() - cursor.backlog(ledger));
  json.member("cursorLedger", cursor.cursor_ledger());
  json.member("cursorLedgerLastEntry", cursor.cursor_ledger_last_entry());
  json.member("individuallyDeletedMessages", text);
  json.member("lastLedgerSwitchTimestamp", java_time(cursor.ledger_switched_ms()));
  json.member("state", cursor.is_open() ? "Open" : "NoLedger");
  json.member("active", attached);
  json.member(
      "numberOfEntriesSinceFirstNotAckedMessage",
      std::max<std::int64_t>(cursor.read_index() - std::max(cursor.mark_delete_index(), ledger.begin_index()), 0) + 1);
  json.member("totalNonContiguousDeletedMessagesRange", static_cast<std::int64_t>(ranges.size()));
  json.member("subscriptionHavePendingRead", waiting);
  json.member("subscriptionHavePendingReplayRead", false);
  json.empty_object("properties");
  json.end_object();
}

void write_ledger(JavaJson& json, std::int64_t id, std::int64_t entries, std::int64_t bytes, bool offloaded = false) {
  json.begin_object();
  json.member("ledgerId", id);
  json.member("entries", entries);
  json.member("size", bytes);
  json.member("offloaded", offloaded);
  json.member("underReplicated", false);
  json.end_object();
}

void write_position(JavaJson& json, std::string_view name, const Position& position) {
  json.key(name).begin_object();
  json.member("ledgerId", position.ledger_id);
  json.member("entryId", position.entry_id);
  json.end_object();
}

void write_stored_cursor(JavaJson& json, const Cursor& cursor) {
  const auto& stored = cursor.stored();
  json.key(urls::form_encode(cursor.name())).begin_object();
  json.member("version", stored.version);
  json.member("creationDate", java_time(stored.created_ms));
  json.member("modificationDate", java_time(stored.modified_ms));
  json.member("cursorsLedgerId", stored.cursors_ledger_id);
  write_position(json, "markDelete", stored.mark_delete);
  if (!stored.acked.empty()) {
    json.key("individualDeletedMessages").array(stored.acked, [&](const auto& range) {
      json.begin_object();
      write_position(json, "from", range.after);
      write_position(json, "to", range.through);
      json.end_object();
    });
  }
  json.end_object();
}

void write_internal_info(JavaJson& json, const Topic& topic, TimeMs now) {
  const auto& ledger = topic.ledger();
  json.begin_object();
  json.member("version", ledger.version());
  json.member("creationDate", java_time(ledger.created_ms()));
  json.member("modificationDate", java_time(ledger.modified_ms()));
  json.key("ledgers").array(ledger.ledgers(), [&](const auto& info) {
    const bool last = &info == &ledger.last();
    json.begin_object();
    json.member("ledgerId", info.id);
    if (!last) {
      json.member("entries", info.entries);
      json.member("size", info.bytes);
    }
    // Pulsar reports the time of the request as the timestamp of the last ledger.
    json.member("timestamp", last ? now : info.closed_ms);
    json.member("isOffloaded", info.offloaded);
    json.end_object();
  });
  json.key("cursors").object(topic.subscriptions(), [&](const auto& sub) {
    if (sub->durable()) write_stored_cursor(json, sub->cursor);
  });
  json.end_object();
}

}  // namespace

std::string internal_stats_response(const Topic& topic) {
  const auto& ledger = topic.ledger();
  const std::int64_t waiting =
      std::ranges::count_if(topic.subscriptions(), [&](const auto& sub) { return waits_for_entries(*sub, ledger); });
  JavaJson json;
  json.begin_object();
  json.member("entriesAddedCounter", ledger.entries_since_load());
  json.member("numberOfEntries", ledger.total_entries());
  json.member("totalSize", ledger.total_bytes());
  json.member("currentLedgerEntries", ledger.last().entries);
  json.member("currentLedgerSize", ledger.last().bytes);
  json.member("lastLedgerCreatedTimestamp", java_time(ledger.last().opened_ms));
  json.member("waitingCursorsCount", waiting);
  json.member("pendingAddEntriesCount", 0);
  json.member("lastConfirmedEntry", to_string(ledger.last_confirmed()));
  json.member("state", "LedgerOpened");
  json.key("ledgers").array(ledger.ledgers(), [&](const auto& info) {
    const bool last = &info == &ledger.last();
    write_ledger(json, info.id, last ? 0 : info.entries, last ? 0 : info.bytes, info.offloaded);
  });
  json.key("cursors").object(topic.subscriptions(), [&](const auto& sub) { write_cursor(json, topic, *sub); });
  json.empty_array("schemaLedgers");
  json.key("compactedLedger");
  write_ledger(json, -1, -1, -1);
  json.end_object();
  return json.take();
}

std::string internal_info_response(const Topic& topic, TimeMs now) {
  JavaJson json;
  write_internal_info(json, topic, now);
  return json.take();
}

std::string partitioned_internal_info_response(const World& world, const std::string& parent, TimeMs now) {
  JavaJson json;
  json.begin_object();
  json.member("version", 0);
  json.key("partitions").begin_object();
  const int partitions = world.partitioned().at(parent);
  for (int i = 0; i < partitions; ++i) {
    const auto* topic = world.find(parent + "-partition-" + std::to_string(i));
    if (topic == nullptr) continue;
    json.key(topic->name());
    write_internal_info(json, *topic, now);
  }
  json.end_object();
  json.end_object();
  return json.take();
}

}  // namespace tidemark::sim
