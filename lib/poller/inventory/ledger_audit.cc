#include "poller/inventory/ledger_audit.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>

#include "base/sorted.h"
#include "model/names.h"
#include "model/version.h"

namespace tidemark::inventory {
namespace {

using model::LedgerUse;
using model::StoredLedger;
using model::Unreferenced;

// Whether an admin API response refers to a ledger. If responses disagree, the highest enum value wins.
enum class LedgerReference { kUnknown, kAbsent, kCursorAbsent, kPresent };

LedgerReference present_if(bool present) { return present ? LedgerReference::kPresent : LedgerReference::kAbsent; }

// Looks for a data ledger in an internal-info or internalStats response.
LedgerReference find_ledger(const auto& response, std::int64_t id) {
  const std::vector<model::Ledger>& sorted = response.ledgers;
  if (response.omitted_ledgers && id < sorted.front().id) return LedgerReference::kUnknown;
  return present_if(std::ranges::binary_search(sorted, id, {}, &model::Ledger::id));
}

LedgerReference find_reference(const StoredLedger& ledger, const pulsar::InternalInfo& info) {
  const auto use = ledger.use;
  if (use == LedgerUse::kData) return find_ledger(info, ledger.id);
  if (use != LedgerUse::kCursor && use != LedgerUse::kCompacted && use != LedgerUse::kDelayedIndex)
    return LedgerReference::kUnknown;
  const auto* cursor = find_named(info.cursors, use == LedgerUse::kCompacted ? "__compaction" : ledger.cursor);
  if (cursor == nullptr) return LedgerReference::kCursorAbsent;
  if (use == LedgerUse::kCursor) return present_if(cursor->cursor_ledger == ledger.id);
  // No admin API response lists the delayed-delivery index ledgers of a cursor.
  if (use == LedgerUse::kDelayedIndex || !cursor->compacted_ledger) return LedgerReference::kUnknown;
  return present_if(*cursor->compacted_ledger == ledger.id);
}

LedgerReference find_reference(const StoredLedger& ledger, const pulsar::InternalStats& internal) {
  const auto uses_ledger = [&](const auto& cursor) { return cursor.cursor_ledger == ledger.id; };
  switch (ledger.use) {
    case LedgerUse::kData:
      return find_ledger(internal, ledger.id);
    case LedgerUse::kCursor:
      if (const auto* own = find_named(internal.cursors, ledger.cursor); own != nullptr && uses_ledger(*own))
        return LedgerReference::kPresent;
      // A cursor ledger that is missing from internalStats may still be referenced in the metadata store.
      return std::ranges::any_of(internal.cursors, uses_ledger) ? LedgerReference::kPresent : LedgerReference::kUnknown;
    case LedgerUse::kCompacted:
      return internal.compacted_ledger ? present_if(internal.compacted_ledger->id == ledger.id)
                                       : LedgerReference::kUnknown;
    case LedgerUse::kSchema:
      if (internal.schema_ledgers.empty()) return LedgerReference::kUnknown;
      return present_if(std::ranges::count(internal.schema_ledgers, ledger.id, &model::Ledger::id) > 0);
    default:
      return LedgerReference::kUnknown;
  }
}

// A topic counts as deleted only if it is absent from the metadata store, the topic list and all broker stats.
bool is_topic_deleted(const ClusterState& state, const std::string& topic,
                      const std::vector<topics::TopicRecord*>& entries) {
  // The metadata of a schema ledger names the topic without "persistent://" or "topic://". Even if the persistent topic
  // does not exist, the ledger may belong to a scalable topic of the same name.
  if (!state.ledger_scan.was_not_found(topic) || state.scalable.may_exist(model::to_scalable_topic_name(topic)))
    return false;
  const auto name = model::parse_topic(topic);
  if (!name) return false;
  const auto listed_ms = state.topics.listed_ms(std::string(name->ns));
  const bool namespace_deleted = state.topology.lacks_namespace(std::string(name->tenant), std::string(name->ns));
  if (!namespace_deleted && !listed_ms) return false;
  for (const topics::TopicRecord* entry : entries) {
    const bool is_listed = !namespace_deleted && !entry->is_missing_from_list(*listed_ms);
    const bool was_loaded = is_at_or_before(state.ledger_scan.began_ms(), entry->broker_stats.at_ms);
    if (is_listed || was_loaded) return false;
  }
  return true;
}

std::deque<topics::TopicResponses> unpack_responses(const std::vector<topics::TopicRecord*>& entries) {
  std::deque<topics::TopicResponses> responses;
  for (const auto* entry : entries) responses.emplace_back(*entry);
  return responses;
}

// Returns why a ledger appears to be unused, or nullopt if Pulsar still refers to it. `entries` are the cache entries
// of the ledger's topic and of that topic's partitions.
std::optional<Unreferenced> why_unreferenced(const ClusterState& state, const StoredLedger& ledger,
                                             const std::vector<topics::TopicRecord*>& entries,
                                             const std::deque<topics::TopicResponses>& responses) {
  if (ledger.use == LedgerUse::kUnknown) return Unreferenced::kUnproven;
  const auto* schema_ledgers = state.ledger_scan.schema_ledgers(ledger.topic);
  if (ledger.use == LedgerUse::kSchema && schema_ledgers != nullptr)
    return std::ranges::count(*schema_ledgers, ledger.id) > 0 ? std::nullopt : std::optional(Unreferenced::kUnlisted);
  if (is_topic_deleted(state, ledger.topic, entries)) return Unreferenced::kTopicDeleted;
  // A response older than the ledger scan can show that a ledger is in use, but cannot prove that it is unused.
  auto recent = LedgerReference::kUnknown;
  auto older = LedgerReference::kUnknown;
  const auto consider = [&](const auto* response, OptionalTime at_ms) {
    auto& result = is_at_or_before(state.ledger_scan.began_ms(), at_ms) ? recent : older;
    if (response != nullptr) result = std::max(result, find_reference(ledger, *response));
  };
  for (std::size_t i = 0; i < entries.size(); ++i) {
    // A data ledger names its own partition. Another one may lack it while the own one has dropped its old ledgers.
    if (ledger.use == LedgerUse::kData && entries[i]->name != ledger.topic) continue;
    consider(responses[i].info, entries[i]->info.at_ms);
    consider(responses[i].internal, entries[i]->internal.at_ms);
  }
  if (recent == LedgerReference::kAbsent) return Unreferenced::kUnlisted;
  if (recent == LedgerReference::kCursorAbsent) return Unreferenced::kCursorDeleted;
  if (recent == LedgerReference::kPresent || older == LedgerReference::kPresent) return std::nullopt;
  return Unreferenced::kUnproven;
}

}  // namespace

void begin_ledger_audit(ClusterState& state) {
  const auto version = model::parse_version(state.topology.version());
  const bool has_schema_api = version && *version >= model::Version{4, 0, 0};
  auto& pending = state.ledger_scan.pending();
  for (const auto& [topic, ledgers] : state.ledger_scan.ledgers()) {
    const auto name = model::parse_topic(topic);
    if (!name || model::is_excluded_topic(*name) || !state.options.filter.matches_topic(topic)) continue;
    const auto entries = state.topics.find_topic_and_partitions(topic);
    const auto responses = unpack_responses(entries);
    for (const auto& ledger : ledgers) {
      if (!model::is_at_least_a_day_old(ledger, state.ledger_scan.began_ms())) continue;
      if (why_unreferenced(state, ledger, entries, responses) != Unreferenced::kUnproven) continue;
      const bool schema = ledger.use == LedgerUse::kSchema;
      if (schema && has_schema_api) pending.schemas.insert(topic);
      if (!schema || entries.empty()) pending.infos.insert(topic);
      if (ledger.use == LedgerUse::kCompacted || (schema && !has_schema_api)) pending.stats.insert(topic);
    }
  }
}

void finish_ledger_audit(ClusterState& state) {
  if (!state.ledger_scan.is_complete()) return;
  auto scan_result = std::make_shared<model::LedgerScanResult>();
  scan_result->at_ms = state.ledger_scan.began_ms();
  std::map<std::int64_t, model::UnreferencedLedger> by_id;  // a ledger can appear on two pages of the list
  for (const auto& [topic, ledgers] : state.ledger_scan.ledgers()) {
    scan_result->ledgers += std::ssize(ledgers);
    if (!topic.empty() && !state.options.filter.matches_topic(topic)) continue;
    const auto entries = state.topics.find_topic_and_partitions(topic);
    const auto responses = unpack_responses(entries);
    for (const auto& ledger : ledgers) {
      if (const auto reason = why_unreferenced(state, ledger, entries, responses)) by_id[ledger.id] = {ledger, *reason};
    }
  }
  for (auto& [id, ledger] : by_id) scan_result->unreferenced.push_back(std::move(ledger));
  state.ledger_scan.finish(std::move(scan_result));
}

}  // namespace tidemark::inventory
