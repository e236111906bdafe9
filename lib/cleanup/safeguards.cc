#include "cleanup/safeguards.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/pattern.h"
#include "formats/text/escape.h"
#include "formats/text/utf8.h"
#include "history/cursor/advance_cause.h"
#include "model/names.h"

namespace tidemark::cleanup {
namespace {

// Recognizes common custom names, also with a version or delay such as "-v2" or ".5m". retention::Protections knows the
// names that Pulsar's clients generate.
bool has_dead_letter_name(std::string_view topic) {
  static const auto pattern = Pattern::compile(
      R"((?i)dead[-_.]?letter|^dl[qt][-_.]|(^|[-_./])(dlq|dlt|retry)([-_.]?v?\d+[a-z]*)?(-partition-\d+)?$)");
  const auto name = model::parse_topic(topic);
  return name && pattern->found_in(name->local);
}

bool is_geo_replicated(const model::Snapshot& snapshot, const model::TopicView& topic) {
  const auto ns = snapshot.namespaces.find(topic.ns);
  if (ns != snapshot.namespaces.end() && ns->second.replication_clusters.size() > 1) return true;
  return std::ranges::any_of(topic.cursors,
                             [](const auto& cursor) { return cursor.kind == model::CursorKind::kReplicator; });
}

// Pulsar 4.0.7 does not persist the replicated flag after a cursor reset, a skip or a creation through the admin API.
// A missing flag therefore counts only if the subscription was created or had a consumer since the topic was loaded.
bool replicated_flag_is_reliable(const model::TopicView& topic, const model::CursorView& cursor) {
  if (topic.loaded == model::Loaded::kNo || cursor.stats_at_ms == 0) return false;
  return cursor.flow_ms || (topic.epoch_started_ms && cursor.created_ms >= topic.epoch_started_ms);
}

}  // namespace

Result<OptIn> parse_opt_in(std::string_view name) {
  const auto found = std::ranges::find(kOptInNames, name);
  if (found != kOptInNames.end()) return static_cast<OptIn>(found - kOptInNames.begin());
  return Error{Errc::kConfig,
               fmt::format("'{}' is not one of {}", formats::escape_unprintable(name), fmt::join(kOptInNames, ", "))};
}

void Objections::forbid(std::string_view reason) {
  if (forbidden_.empty()) forbidden_ = reason;
}

void Objections::require(OptIn kind, std::string_view reason) {
  if (included_->contains(kind)) {
    warnings_.insert(fmt::format("Included on request: {}.", reason));
  } else if (not_included_.empty()) {
    not_included_ = fmt::format("{}; to remove it, plan with --include {}", reason, name_of(kind));
  }
}

void Objections::add_silence(std::string_view reason) {
  if (reason == retention::kDeadLetterReason) {
    require(OptIn::kDeadLetter, reason);
  } else if (reason == retention::kReplicatedReason) {
    require(OptIn::kReplicated, reason);
  } else if (reason == retention::kShadowReason || reason == retention::kShadowSourceReason) {
    forbid(reason);
  } else {
    forbid(fmt::format("silenced: {}", reason));
  }
}

void Safeguards::check(const model::TopicView& topic, const model::CursorView& cursor, Objections& objections) const {
  const auto silence = silences_.find(detect::Silences::keep_reason(cursor.properties),
                                      detect::Subject(topic.name, cursor.name), snapshot_.at_ms);
  if (silence) objections.forbid("silenced: " + silence->reason);
  for (const auto reason : protections_.reasons(topic, cursor)) objections.add_silence(reason);
  if (has_dead_letter_name(topic.name)) objections.require(OptIn::kDeadLetter, retention::kDeadLetterReason);
  if (!cursor.replicated && !replicated_flag_is_reliable(topic, cursor) && is_geo_replicated(snapshot_, topic)) {
    objections.require(
        OptIn::kReplicated,
        "the subscription may be replicated: the topic is geo-replicated, and an unload can lose the replicated flag");
  }
}

bool is_addressable(std::string_view topic, std::string_view subscription) {
  for (const auto text : {topic, subscription}) {
    if (text.empty() || text.find('\0') != std::string_view::npos || !formats::is_utf8(text)) return false;
  }
  const auto name = model::parse_topic(topic);
  const auto path = std::string(topic) + "/";
  return name && name->persistent && path.find("/./") == std::string::npos && path.find("/../") == std::string::npos;
}

bool loses_last_subscription(const model::TopicView& topic, const std::set<std::string_view>& removed) {
  return std::ranges::all_of(topic.cursors, [&](const auto& cursor) {
    return cursor.kind != model::CursorKind::kSubscription || removed.contains(cursor.name);
  });
}

bool may_only_retain_data(const model::Snapshot& snapshot, const model::TopicView& topic,
                          const model::CursorView& cursor) {
  if (topic.loaded == model::Loaded::kNo || topic.publishers.value_or(0) == 0 || cursor.acked_ranges > 0) return false;
  if (cursor.mark_delete_advanced_ms) return history::last_advance_was_expiry(cursor);
  // A topic load resets the time of the last advance, so look at the position instead. If it is inside a ledger that
  // was opened after the cursor was created, the cursor must have advanced. Pulsar reports only the close time, and a
  // ledger is opened at most managedLedgerMaxLedgerRolloverTimeMinutes before that.
  if (!cursor.mark_delete || cursor.mark_delete->entry_id < 0 || !cursor.created_ms) return true;
  constexpr std::int64_t kDefaultRolloverMinutes = 240;
  const auto* ledger = topic.ledgers.find(cursor.mark_delete->ledger_id);
  if (ledger == nullptr || !ledger->closed_ms) return true;
  return (*ledger->closed_ms - *cursor.created_ms) / 60000 <=
         snapshot.defaults.max_rollover_minutes.value_or(kDefaultRolloverMinutes);
}

}  // namespace tidemark::cleanup
