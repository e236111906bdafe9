#include "history/state/converter.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>

#include "base/wrapping_add.h"
#include "history/series/series.h"
#include "history/state/saved_enums.h"
#include "history/state/state.pb.h"
#include "history/topic/topic.h"

namespace tidemark::history {
namespace {

using google::protobuf::RepeatedPtrField;

// The saved time that stands for the topic's `seen_ms`.
constexpr TimeMs kSavedSeenTime = -1;

template <class Part>
bool is_default(const Part& part) {
  return part == Part{};
}

// Appends to a static_vector, and drops its oldest item if it is full. Another version may save longer lists.
template <class List>
void append_newest(List& list, const typename List::value_type& item) {
  if (list.size() == list.capacity()) list.erase(list.begin());
  list.push_back(item);
}

SourceId read_source(std::uint32_t saved) {
  constexpr std::uint32_t kMaxId = std::numeric_limits<SourceId>::max();
  return static_cast<SourceId>(std::min(saved, kMaxId));
}

}  // namespace

// Has a write() and a read() function for each part of the history. write() expects an empty message, and read() a
// default-constructed part.
class Converter {
 public:
  // `seen_ms` is the last poll that included the topic. `shift` is added to the times that are read.
  explicit Converter(TimeMs seen_ms, Duration shift = Duration{0}) : seen_ms_(seen_ms), shift_(shift) {}

  void write(const TopicHistory& history, state::Topic& out) const {
    if (history.producers_read_ms_) out.set_producers_read_ms(write_advancing_time(*history.producers_read_ms_));
    if (history.messages_in_ != 0) out.set_messages_in(history.messages_in_);
    if (history.epoch_ != 0) out.set_epoch(history.epoch_);
    if (history.no_producer_since_ms_) out.set_no_producer_since_ms(write_time(*history.no_producer_since_ms_));
    if (history.last_size.total_bytes) out.set_total_bytes(*history.last_size.total_bytes);
    if (history.last_size.backlog_bytes != 0) out.set_backlog_bytes(history.last_size.backlog_bytes);
    if (history.last_size.compacted_bytes != 0) out.set_compacted_bytes(history.last_size.compacted_bytes);
    if (!is_default(history.growth)) write(history.growth, *out.mutable_growth());
    if (history.ledgers_read_ms_) out.set_ledgers_read_ms(write_time(*history.ledgers_read_ms_));
    if (history.first_ledger_ != -1) out.set_first_ledger_id(history.first_ledger_);
    if (history.last_ledger_ != -1) out.set_last_ledger_id(history.last_ledger_);
    if (history.last_ledger_entries_) out.set_last_ledger_entries(*history.last_ledger_entries_);
    if (history.last_ledger_bytes_) out.set_last_ledger_bytes(*history.last_ledger_bytes_);
    if (history.first_unneeded_since_ms_)
      out.set_first_ledger_unneeded_since_ms(write_time(*history.first_unneeded_since_ms_));
    write(history.oldest_needed_ledger, *out.mutable_oldest_needed_ledger());
    for (const auto& finding : history.last_findings) write(finding, *out.add_findings());
    for (const auto& [ledger_id, closed_ms] : history.ledger_close_times_) {
      state::Topic::LedgerClose& close = *out.add_ledger_closes();
      close.set_ledger_id(ledger_id);
      close.set_closed_ms(write_time(closed_ms));
    }
    for (const LearnedGroup& group : history.learned_groups) write(group, *out.add_learned_groups());
  }
  void read(const state::Topic& in, TopicHistory& history) const {
    if (in.has_producers_read_ms()) history.producers_read_ms_ = read_time(in.producers_read_ms());
    history.messages_in_ = in.messages_in();
    history.epoch_ = in.epoch();
    if (in.has_no_producer_since_ms()) history.no_producer_since_ms_ = read_time(in.no_producer_since_ms());
    if (in.has_total_bytes()) history.last_size.total_bytes = in.total_bytes();
    history.last_size.backlog_bytes = in.backlog_bytes();
    history.last_size.compacted_bytes = in.compacted_bytes();
    if (in.has_growth()) read(in.growth(), history.growth);
    if (in.has_ledgers_read_ms()) history.ledgers_read_ms_ = read_time(in.ledgers_read_ms());
    history.first_ledger_ = in.first_ledger_id();
    history.last_ledger_ = in.last_ledger_id();
    if (in.has_last_ledger_entries()) history.last_ledger_entries_ = in.last_ledger_entries();
    if (in.has_last_ledger_bytes()) history.last_ledger_bytes_ = in.last_ledger_bytes();
    if (in.has_first_ledger_unneeded_since_ms())
      history.first_unneeded_since_ms_ = read_time(in.first_ledger_unneeded_since_ms());
    read(in.oldest_needed_ledger(), history.oldest_needed_ledger);
    for (const auto& finding : in.findings()) append(finding, history.last_findings);
    for (const state::Topic::LedgerClose& close : in.ledger_closes())
      history.ledger_close_times_.emplace_back(close.ledger_id(), read_time(close.closed_ms()));
    for (const state::LearnedGroup& group : in.learned_groups()) read(group, history.learned_groups.emplace_back());
  }

  void write(const LearnedGroup& group, state::LearnedGroup& out) const {
    if (!group.name.empty()) out.set_name(group.name);
    if (group.name_length) out.set_name_length(*group.name_length);
    if (group.leaked_ms) out.set_leaked_ms(write_time(*group.leaked_ms));
    if (group.max_lifetime.count() != 0) out.set_max_lifetime_ms(group.max_lifetime.count());
    if (group.has_mixed_characters) out.set_mixed_characters(true);
  }
  void read(const state::LearnedGroup& in, LearnedGroup& group) const {
    group.name = in.name();
    if (in.has_name_length()) group.name_length = in.name_length();
    if (in.has_leaked_ms()) group.leaked_ms = read_time(in.leaked_ms());
    group.max_lifetime = Duration{in.max_lifetime_ms()};
    group.has_mixed_characters = in.mixed_characters();
  }

  void write(const Growth& growth, state::Growth& out) const {
    if (growth.epoch_ != 0) out.set_epoch(growth.epoch_);
    if (growth.newest_.at) out.set_newest_ms(write_advancing_time(*growth.newest_.at));
    if (growth.newest_.total != 0) out.set_newest_total_bytes(growth.newest_.total);
    if (growth.newest_.published != 0) out.set_newest_published_bytes(growth.newest_.published);
    if (growth.baseline_.at) out.set_baseline_ms(write_advancing_time(*growth.baseline_.at));
    if (growth.baseline_.total != 0) out.set_baseline_total_bytes(growth.baseline_.total);
    if (growth.baseline_.published != 0) out.set_baseline_published_bytes(growth.baseline_.published);
    if (growth.last_excess_growth_ms_)
      out.set_last_excess_growth_ms(write_advancing_time(*growth.last_excess_growth_ms_));
  }
  void read(const state::Growth& in, Growth& growth) const {
    growth.epoch_ = in.epoch();
    if (in.has_newest_ms()) growth.newest_.at = read_time(in.newest_ms());
    growth.newest_.total = in.newest_total_bytes();
    growth.newest_.published = in.newest_published_bytes();
    if (in.has_baseline_ms()) growth.baseline_.at = read_time(in.baseline_ms());
    growth.baseline_.total = in.baseline_total_bytes();
    growth.baseline_.published = in.baseline_published_bytes();
    if (in.has_last_excess_growth_ms()) growth.last_excess_growth_ms_ = read_time(in.last_excess_growth_ms());
  }

  void write(const CursorHistory& cursor, state::Cursor& out) const {
    write(cursor.lifetime, out);
    write(cursor.verdict, out);
    write(cursor.evidence, out);
    write(cursor.pauses, out);
    write(cursor.consumers, out);
    write(cursor.coverage, out);
    write(cursor.backlog, out);
    write(cursor.pinned, out);
    if (!is_default(cursor.position)) write(cursor.position, *out.mutable_position());
    if (!is_default(cursor.cursor_ledger)) write(cursor.cursor_ledger, *out.mutable_cursor_ledger());
    if (!is_default(cursor.dispatch)) write(cursor.dispatch, *out.mutable_dispatch());
    if (!is_default(cursor.commits)) write(cursor.commits, *out.mutable_commit_pauses());
    write(cursor.rules, out);
  }
  void read(const state::Cursor& in, CursorHistory& cursor) const {
    read(in, cursor.lifetime);
    read(in, cursor.verdict);
    read(in, cursor.evidence);
    read(in, cursor.pauses);
    read(in, cursor.consumers);
    read(in, cursor.coverage);
    read(in, cursor.backlog);
    read(in, cursor.pinned);
    if (in.has_position()) read(in.position(), cursor.position);
    if (in.has_cursor_ledger()) read(in.cursor_ledger(), cursor.cursor_ledger);
    if (in.has_dispatch()) read(in.dispatch(), cursor.dispatch);
    if (in.has_commit_pauses()) read(in.commit_pauses(), cursor.commits);
    read(in, cursor.rules);
  }

  void write(const Lifetime& lifetime, state::Cursor& out) const {
    if (lifetime.seen_ms) out.set_seen_ms(write_advancing_time(*lifetime.seen_ms));
    if (lifetime.removed_ms) out.set_removed_ms(write_time(*lifetime.removed_ms));
    if (lifetime.metadata_created_ms) out.set_metadata_created_ms(*lifetime.metadata_created_ms);
  }
  void read(const state::Cursor& in, Lifetime& lifetime) const {
    if (in.has_seen_ms()) lifetime.seen_ms = read_time(in.seen_ms());
    if (in.has_removed_ms()) lifetime.removed_ms = read_time(in.removed_ms());
    if (in.has_metadata_created_ms()) lifetime.metadata_created_ms = from_reported_ms(in.metadata_created_ms());
  }

  void write(const LastVerdict& verdict, state::Cursor& out) const {
    if (verdict.state != model::State::kUnknown) out.set_state(to_saved(verdict.state));
    if (verdict.state_since_ms) out.set_state_since_ms(write_time(*verdict.state_since_ms));
    if (verdict.stuck_since_ms) out.set_stuck_since_ms(write_time(*verdict.stuck_since_ms));
    if (verdict.leftover_since_ms) out.set_leftover_since_ms(write_time(*verdict.leftover_since_ms));
    if (verdict.kept_ms) out.set_kept_ms(write_time(*verdict.kept_ms));
    if (verdict.leftover_owner) out.set_leftover_owner(*verdict.leftover_owner);
    if (verdict.severity != model::Severity::kInfo) out.set_severity(to_saved(verdict.severity));
    if (verdict.drain != model::Drain::kNone) out.set_drain(to_saved(verdict.drain));
    if (verdict.consumer_gone) out.set_consumer_gone(true);
    if (verdict.is_lookalike) out.set_is_lookalike(true);
    if (verdict.protection != model::Protection::kNone) out.set_protection(to_saved(verdict.protection));
    if (verdict.annotations) write(*verdict.annotations, *out.mutable_annotations());
    for (const auto& finding : verdict.findings) write(finding, *out.add_findings());
  }
  void read(const state::Cursor& in, LastVerdict& verdict) const {
    verdict.state = from_saved(in.state());
    if (in.has_state_since_ms()) verdict.state_since_ms = read_time(in.state_since_ms());
    if (in.has_stuck_since_ms()) verdict.stuck_since_ms = read_time(in.stuck_since_ms());
    if (in.has_leftover_since_ms()) verdict.leftover_since_ms = read_time(in.leftover_since_ms());
    if (in.has_kept_ms()) verdict.kept_ms = read_time(in.kept_ms());
    if (in.has_leftover_owner()) verdict.leftover_owner = in.leftover_owner();
    verdict.severity = from_saved(in.severity());
    verdict.drain = from_saved(in.drain());
    verdict.consumer_gone = in.consumer_gone();
    verdict.is_lookalike = in.is_lookalike();
    verdict.protection = from_saved(in.protection());
    if (in.has_annotations()) read(in.annotations(), verdict.annotations.emplace());
    for (const auto& finding : in.findings()) append(finding, verdict.findings);
  }

  static void write(const SubscriptionAnnotations& annotations, state::Annotations& out) {
    if (!annotations.keep_reason.empty()) out.set_keep_reason(annotations.keep_reason);
    if (!annotations.owner.empty()) out.set_owner(annotations.owner);
    if (annotations.is_owner_inherited) out.set_is_owner_inherited(true);
    if (const std::optional<model::KeepTerms>& keep = annotations.namespace_keep) {
      out.set_namespace_keep_reason(keep->reason);
      if (keep->until_ms) out.set_namespace_keep_until_ms(*keep->until_ms);
    }
  }
  static void read(const state::Annotations& in, SubscriptionAnnotations& annotations) {
    annotations.keep_reason = in.keep_reason();
    annotations.owner = in.owner();
    annotations.is_owner_inherited = in.is_owner_inherited();
    if (!in.has_namespace_keep_reason()) return;
    model::KeepTerms& keep = annotations.namespace_keep.emplace(model::KeepTerms{in.namespace_keep_reason()});
    if (in.has_namespace_keep_until_ms()) keep.until_ms = from_reported_ms(in.namespace_keep_until_ms());
  }

  void write(const LastFinding& finding, state::Finding& out) const {
    out.set_rule(std::string(name_of(finding.rule)));
    if (finding.severity != model::Severity::kInfo) out.set_severity(to_saved(finding.severity));
    if (finding.since_ms) out.set_since_ms(write_time(*finding.since_ms));
  }
  // Skips the finding of a rule that this version does not have.
  void append(const state::Finding& in, std::vector<LastFinding>& findings) const {
    const std::optional<model::RuleId> rule = model::parse_rule_name(in.rule());
    if (!rule) return;
    LastFinding& finding = findings.emplace_back();
    finding.rule = *rule;
    finding.severity = from_saved(in.severity());
    if (in.has_since_ms()) finding.since_ms = read_time(in.since_ms());
  }

  void write(const ActivityEvidence& evidence, state::Cursor& out) const {
    if (evidence.used_from_.at) out.set_used_from_ms(write_advancing_time(*evidence.used_from_.at));
    if (evidence.used_from_.source != 0) out.set_used_from_source(evidence.used_from_.source);
    if (evidence.used_until_.at) out.set_used_until_ms(write_advancing_time(*evidence.used_until_.at));
    if (evidence.used_until_.source != 0) out.set_used_until_source(evidence.used_until_.source);
    if (evidence.possible_use_ms_) out.set_possible_use_ms(write_advancing_time(*evidence.possible_use_ms_));
    if (evidence.timestamps_doubted_ms_) out.set_timestamps_doubted_ms(write_time(*evidence.timestamps_doubted_ms_));
    const auto& [proven, likely, no_traffic] = evidence.inactive_periods_;
    write(proven, *out.mutable_proven_periods());
    write(likely, *out.mutable_likely_periods());
    write(no_traffic, *out.mutable_no_traffic_periods());
  }
  void read(const state::Cursor& in, ActivityEvidence& evidence) const {
    if (in.has_used_from_ms()) evidence.used_from_.at = read_time(in.used_from_ms());
    evidence.used_from_.source = read_source(in.used_from_source());
    if (in.has_used_until_ms()) evidence.used_until_.at = read_time(in.used_until_ms());
    evidence.used_until_.source = read_source(in.used_until_source());
    if (in.has_possible_use_ms()) evidence.possible_use_ms_ = read_time(in.possible_use_ms());
    if (in.has_timestamps_doubted_ms()) evidence.timestamps_doubted_ms_ = read_time(in.timestamps_doubted_ms());
    auto& [proven, likely, no_traffic] = evidence.inactive_periods_;
    read(in.proven_periods(), proven);
    read(in.likely_periods(), likely);
    read(in.no_traffic_periods(), no_traffic);
  }

  void write(const ActivityEvidence::Periods& periods, RepeatedPtrField<state::Period>& out) const {
    for (const ActivityEvidence::Period& period : periods) {
      state::Period& saved = *out.Add();
      saved.set_from_ms(write_time(period.from));
      saved.set_to_ms(write_time(period.to));
      if (period.source != 0) saved.set_source(period.source);
    }
  }
  void read(const RepeatedPtrField<state::Period>& in, ActivityEvidence::Periods& periods) const {
    for (const state::Period& saved : in)
      append_newest(periods, {read_time(saved.from_ms()), read_time(saved.to_ms()), read_source(saved.source())});
  }

  void write(const Pauses& pauses, state::Cursor& out) const {
    if (pauses.last_use_ms_) out.set_last_use_ms(write_advancing_time(*pauses.last_use_ms_));
    for (const Duration length : pauses.lengths_) out.add_pauses_ms(length.count());
    if (pauses.has_consumer_returned_) out.set_consumer_returned(true);
  }
  void read(const state::Cursor& in, Pauses& pauses) const {
    if (in.has_last_use_ms()) pauses.last_use_ms_ = read_time(in.last_use_ms());
    for (const std::int64_t length_ms : in.pauses_ms()) append_newest(pauses.lengths_, Duration{length_ms});
    pauses.has_consumer_returned_ = in.consumer_returned();
  }

  void write(const ConsumerHistory& consumers, state::Cursor& out) const {
    if (consumers.counted_ms) out.set_consumers_counted_ms(write_advancing_time(*consumers.counted_ms));
    if (consumers.connected_ms) out.set_connected_ms(write_advancing_time(*consumers.connected_ms));
    if (!consumers.encoded_last_consumer_.empty()) out.set_last_consumer(consumers.encoded_last_consumer_);
    if (consumers.last_seen_ms_) out.set_last_consumer_seen_ms(write_time(*consumers.last_seen_ms_));
    if (consumers.stats_read_ms_) out.set_consumer_stats_read_ms(write_time(*consumers.stats_read_ms_));
    if (consumers.flow_ms_) out.set_flow_ms(write_time(*consumers.flow_ms_));
  }
  void read(const state::Cursor& in, ConsumerHistory& consumers) const {
    if (in.has_consumers_counted_ms()) consumers.counted_ms = read_time(in.consumers_counted_ms());
    if (in.has_connected_ms()) consumers.connected_ms = read_time(in.connected_ms());
    consumers.encoded_last_consumer_ = in.last_consumer();
    if (in.has_last_consumer_seen_ms()) consumers.last_seen_ms_ = read_time(in.last_consumer_seen_ms());
    if (in.has_consumer_stats_read_ms()) consumers.stats_read_ms_ = read_time(in.consumer_stats_read_ms());
    if (in.has_flow_ms()) consumers.flow_ms_ = read_time(in.flow_ms());
  }

  void write(const Coverage& coverage, state::Cursor& out) const {
    if (coverage.use_end_ms) out.set_use_end_ms(write_advancing_time(*coverage.use_end_ms));
    if (coverage.first_position_check_ms)
      out.set_first_position_check_ms(write_time(*coverage.first_position_check_ms));
    if (coverage.last_position_check_ms) out.set_last_position_check_ms(write_time(*coverage.last_position_check_ms));
    if (coverage.was_unloaded) out.set_was_unloaded(true);
    if (coverage.gap_end_ms) out.set_gap_end_ms(write_time(*coverage.gap_end_ms));
    if (coverage.crash_end_ms) out.set_crash_end_ms(write_time(*coverage.crash_end_ms));
    if (coverage.follows_crash) out.set_follows_crash(true);
  }
  void read(const state::Cursor& in, Coverage& coverage) const {
    if (in.has_use_end_ms()) coverage.use_end_ms = read_time(in.use_end_ms());
    if (in.has_first_position_check_ms()) coverage.first_position_check_ms = read_time(in.first_position_check_ms());
    if (in.has_last_position_check_ms()) coverage.last_position_check_ms = read_time(in.last_position_check_ms());
    coverage.was_unloaded = in.was_unloaded();
    if (in.has_gap_end_ms()) coverage.gap_end_ms = read_time(in.gap_end_ms());
    if (in.has_crash_end_ms()) coverage.crash_end_ms = read_time(in.crash_end_ms());
    coverage.follows_crash = in.follows_crash();
  }

  void write(const BacklogHistory& backlog, state::Cursor& out) const {
    if (backlog.backlog_read_ms_) out.set_backlog_read_ms(write_advancing_time(*backlog.backlog_read_ms_));
    if (backlog.entries_at_last_move) out.set_entries_at_last_move(*backlog.entries_at_last_move);
    write(backlog.samples, *out.mutable_backlog_samples());
    if (backlog.began_ms) out.set_backlog_began_ms(write_time(*backlog.began_ms));
    if (backlog.stats_read_ms_) out.set_backlog_stats_read_ms(write_time(*backlog.stats_read_ms_));
    if (backlog.delayed) out.set_delayed_entries(*backlog.delayed);
    if (backlog.has_ttl) out.set_has_ttl(true);
    if (backlog.oldest_publish_ms) out.set_oldest_publish_ms(write_time(*backlog.oldest_publish_ms));
    if (backlog.oldest_reported_ms) out.set_oldest_reported_ms(write_time(*backlog.oldest_reported_ms));
    if (!is_default(backlog.counter)) write(backlog.counter, *out.mutable_counter_check());
    if (backlog.counter_error != 0) out.set_counter_error(backlog.counter_error);
  }
  void read(const state::Cursor& in, BacklogHistory& backlog) const {
    if (in.has_backlog_read_ms()) backlog.backlog_read_ms_ = read_time(in.backlog_read_ms());
    if (in.has_entries_at_last_move()) backlog.entries_at_last_move = in.entries_at_last_move();
    read(in.backlog_samples(), backlog.samples);
    if (in.has_backlog_began_ms()) backlog.began_ms = read_time(in.backlog_began_ms());
    if (in.has_backlog_stats_read_ms()) backlog.stats_read_ms_ = read_time(in.backlog_stats_read_ms());
    if (in.has_delayed_entries()) backlog.delayed = in.delayed_entries();
    backlog.has_ttl = in.has_ttl();
    if (in.has_oldest_publish_ms()) backlog.oldest_publish_ms = read_time(in.oldest_publish_ms());
    if (in.has_oldest_reported_ms()) backlog.oldest_reported_ms = read_time(in.oldest_reported_ms());
    if (in.has_counter_check()) read(in.counter_check(), backlog.counter);
    backlog.counter_error = in.counter_error();
  }

  void write(const BacklogCounterCheck& check, state::CounterCheck& out) const {
    if (check.at) out.set_at_ms(write_time(*check.at));
    if (check.excess != 0) out.set_excess(check.excess);
    if (check.behind != 0) out.set_behind(check.behind);
    if (check.acked != 0) out.set_acked(check.acked);
  }
  void read(const state::CounterCheck& in, BacklogCounterCheck& check) const {
    if (in.has_at_ms()) check.at = read_time(in.at_ms());
    check.excess = in.excess();
    check.behind = in.behind();
    check.acked = in.acked();
  }

  void write(const CommitPauses& pauses, state::CommitPauses& out) const {
    if (pauses.began_ms) out.set_began_ms(write_time(*pauses.began_ms));
    if (pauses.read_ms) out.set_read_ms(write_time(*pauses.read_ms));
    for (const Duration length : pauses.lengths) out.add_lengths_ms(length.count());
    if (pauses.ended_ms) out.set_ended_ms(write_time(*pauses.ended_ms));
    if (pauses.only_seeks) out.set_only_seeks(true);
  }
  void read(const state::CommitPauses& in, CommitPauses& pauses) const {
    if (in.has_began_ms()) pauses.began_ms = read_time(in.began_ms());
    if (in.has_read_ms()) pauses.read_ms = read_time(in.read_ms());
    for (const std::int64_t length_ms : in.lengths_ms()) append_newest(pauses.lengths, Duration{length_ms});
    if (in.has_ended_ms()) pauses.ended_ms = read_time(in.ended_ms());
    pauses.only_seeks = in.only_seeks();
  }

  void write(const PinnedStorage& pinned, state::Cursor& out) const {
    write(pinned.samples, *out.mutable_pinned_samples());
    if (pinned.bytes) out.set_pinned_bytes(*pinned.bytes);
    if (pinned.reclaimable) write(*pinned.reclaimable, *out.mutable_reclaimable());
    if (pinned.offloaded.pinned != 0) out.set_offloaded_pinned_bytes(pinned.offloaded.pinned);
    if (pinned.offloaded.reclaimable != 0) out.set_offloaded_reclaimable_bytes(pinned.offloaded.reclaimable);
    if (pinned.offloaded.topic_reclaimable != 0)
      out.set_offloaded_topic_reclaimable_bytes(pinned.offloaded.topic_reclaimable);
    if (pinned.dependent_bytes != 0) out.set_dependent_bytes(pinned.dependent_bytes);
  }
  void read(const state::Cursor& in, PinnedStorage& pinned) const {
    read(in.pinned_samples(), pinned.samples);
    if (in.has_pinned_bytes()) pinned.bytes = in.pinned_bytes();
    if (in.has_reclaimable()) read(in.reclaimable(), pinned.reclaimable.emplace());
    pinned.offloaded.pinned = in.offloaded_pinned_bytes();
    pinned.offloaded.reclaimable = in.offloaded_reclaimable_bytes();
    pinned.offloaded.topic_reclaimable = in.offloaded_topic_reclaimable_bytes();
    pinned.dependent_bytes = in.dependent_bytes();
  }

  static void write(const ReclaimableBytes& reclaimable, state::Reclaimable& out) {
    if (reclaimable.reclaimable_bytes) out.set_bytes(*reclaimable.reclaimable_bytes);
    if (reclaimable.topic_reclaimable_bytes) out.set_topic_bytes(*reclaimable.topic_reclaimable_bytes);
  }
  static void read(const state::Reclaimable& in, ReclaimableBytes& reclaimable) {
    if (in.has_bytes()) reclaimable.reclaimable_bytes = in.bytes();
    if (in.has_topic_bytes()) reclaimable.topic_reclaimable_bytes = in.topic_bytes();
  }

  void write(const SampleWindow& window, RepeatedPtrField<state::Sample>& out) const {
    for (const Sample& sample : window.samples_) {
      state::Sample& saved = *out.Add();
      saved.set_at_ms(write_time(sample.at));
      if (sample.value != 0) saved.set_value(sample.value);
      if (sample.counter != 0) saved.set_counter(sample.counter);
    }
  }
  void read(const RepeatedPtrField<state::Sample>& in, SampleWindow& window) const {
    for (const state::Sample& saved : in)
      append_newest(window.samples_, {read_time(saved.at_ms()), saved.value(), saved.counter()});
  }

  void write(const PositionHistory& position, state::PositionHistory& out) const {
    if (position.first_read_ms) out.set_first_read_ms(write_time(*position.first_read_ms));
    if (position.unchanged_since_ms) out.set_unchanged_since_ms(write_time(*position.unchanged_since_ms));
    if (position.moved_after_ms) out.set_moved_after_ms(write_time(*position.moved_after_ms));
    if (position.read_ms) out.set_read_ms(write_time(*position.read_ms));
    if (position.mark_delete) write(*position.mark_delete, *out.mutable_mark_delete());
    for (const auto& segment : position.segments_) write(segment, *out.add_segments());
    if (position.acked_entries != 0) out.set_acked_entries(position.acked_entries);
    if (position.at_end_of_ledger_) out.set_at_end_of_ledger(true);
    if (position.backlog_ledger_) out.set_backlog_ledger_id(*position.backlog_ledger_);
    if (position.epoch_ != 0) out.set_epoch(position.epoch_);
    if (position.expired_total_ != 0) out.set_expired_messages(position.expired_total_);
    if (position.expiry_moved_ms) out.set_expiry_moved_ms(write_time(*position.expiry_moved_ms));
    if (position.eviction_moved_ms) out.set_eviction_moved_ms(write_time(*position.eviction_moved_ms));
    if (position.backward_move.at) out.set_moved_back_ms(write_time(*position.backward_move.at));
    if (position.backward_move.from) write(*position.backward_move.from, *out.mutable_moved_back_from());
    if (position.backward_move.during_reload) out.set_moved_back_during_reload(true);
  }
  void read(const state::PositionHistory& in, PositionHistory& position) const {
    if (in.has_first_read_ms()) position.first_read_ms = read_time(in.first_read_ms());
    if (in.has_unchanged_since_ms()) position.unchanged_since_ms = read_time(in.unchanged_since_ms());
    if (in.has_moved_after_ms()) position.moved_after_ms = read_time(in.moved_after_ms());
    if (in.has_read_ms()) position.read_ms = read_time(in.read_ms());
    if (in.has_mark_delete()) position.mark_delete = read_position(in.mark_delete());
    for (const auto& segment : in.segments()) read(segment, position.segments_.emplace_back());
    position.acked_entries = in.acked_entries();
    position.at_end_of_ledger_ = in.at_end_of_ledger();
    if (in.has_backlog_ledger_id()) position.backlog_ledger_ = in.backlog_ledger_id();
    position.epoch_ = in.epoch();
    position.expired_total_ = in.expired_messages();
    if (in.has_expiry_moved_ms()) position.expiry_moved_ms = read_time(in.expiry_moved_ms());
    if (in.has_eviction_moved_ms()) position.eviction_moved_ms = read_time(in.eviction_moved_ms());
    if (in.has_moved_back_ms()) position.backward_move.at = read_time(in.moved_back_ms());
    if (in.has_moved_back_from()) position.backward_move.from = read_position(in.moved_back_from());
    position.backward_move.during_reload = in.moved_back_during_reload();
  }

  static void write(const model::SegmentCursor& cursor, state::PositionHistory::Segment& out) {
    if (cursor.segment != 0) out.set_id(cursor.segment);
    if (cursor.backlog_entries != 0) out.set_backlog_entries(cursor.backlog_entries);
    if (cursor.messages_in != 0) out.set_messages_in(cursor.messages_in);
    if (cursor.had_consumer) out.set_had_consumer(true);
    if (cursor.read_ahead != 0) out.set_read_ahead(cursor.read_ahead);
    if (cursor.created) out.set_created_ms(*cursor.created);
  }
  static void read(const state::PositionHistory::Segment& in, model::SegmentCursor& cursor) {
    cursor.segment = in.id();
    cursor.backlog_entries = in.backlog_entries();
    cursor.messages_in = in.messages_in();
    cursor.had_consumer = in.had_consumer();
    cursor.read_ahead = in.read_ahead();
    cursor.created = from_reported_ms(in.created_ms());
  }

  void write(const CursorLedgerHistory& ledger, state::CursorLedger& out) const {
    if (ledger.read_ms_) out.set_read_ms(write_time(*ledger.read_ms_));
    if (ledger.epoch_ != 0) out.set_epoch(ledger.epoch_);
    if (ledger.is_open_) out.set_is_open(true);
    if (ledger.may_be_rolling_over_) out.set_may_be_rolling_over(true);
    if (ledger.last_persisted_position_)
      write(*ledger.last_persisted_position_, *out.mutable_last_persisted_position());
    if (!is_default(ledger.last_entry_)) write(ledger.last_entry_, *out.mutable_last_entry());
  }
  void read(const state::CursorLedger& in, CursorLedgerHistory& ledger) const {
    if (in.has_read_ms()) ledger.read_ms_ = read_time(in.read_ms());
    ledger.epoch_ = in.epoch();
    ledger.is_open_ = in.is_open();
    ledger.may_be_rolling_over_ = in.may_be_rolling_over();
    if (in.has_last_persisted_position()) ledger.last_persisted_position_ = read_position(in.last_persisted_position());
    if (in.has_last_entry()) ledger.last_entry_ = read_position(in.last_entry());
  }

  void write(const DispatchHistory& dispatch, state::Dispatch& out) const {
    if (dispatch.read_ms) out.set_read_ms(write_time(*dispatch.read_ms));
    if (dispatch.progress_.epoch != 0) out.set_epoch(dispatch.progress_.epoch);
    if (dispatch.progress_.read_position) write(*dispatch.progress_.read_position, *out.mutable_read_position());
    if (dispatch.progress_.messages_out) out.set_messages_out(*dispatch.progress_.messages_out);
    if (dispatch.unchanged_since_ms) out.set_unchanged_since_ms(write_time(*dispatch.unchanged_since_ms));
    if (dispatch.transaction_wait_since_ms)
      out.set_transaction_wait_since_ms(write_time(*dispatch.transaction_wait_since_ms));
    if (dispatch.disconnected_since_ms) out.set_disconnected_since_ms(write_time(*dispatch.disconnected_since_ms));
  }
  void read(const state::Dispatch& in, DispatchHistory& dispatch) const {
    if (in.has_read_ms()) dispatch.read_ms = read_time(in.read_ms());
    dispatch.progress_.epoch = in.epoch();
    if (in.has_read_position()) dispatch.progress_.read_position = read_position(in.read_position());
    if (in.has_messages_out()) dispatch.progress_.messages_out = in.messages_out();
    if (in.has_unchanged_since_ms()) dispatch.unchanged_since_ms = read_time(in.unchanged_since_ms());
    if (in.has_transaction_wait_since_ms())
      dispatch.transaction_wait_since_ms = read_time(in.transaction_wait_since_ms());
    if (in.has_disconnected_since_ms()) dispatch.disconnected_since_ms = read_time(in.disconnected_since_ms());
  }

  void write(const RuleMemory& rules, state::Cursor& out) const {
    if (!is_default(rules.ttl_overdue)) write(rules.ttl_overdue, *out.mutable_ttl_overdue());
    if (!is_default(rules.delayed_outlives_ttl)) write(rules.delayed_outlives_ttl, *out.mutable_delayed_outlives_ttl());
    if (!is_default(rules.expiration_ineffective))
      write(rules.expiration_ineffective, *out.mutable_expiration_ineffective());
  }
  void read(const state::Cursor& in, RuleMemory& rules) const {
    if (in.has_ttl_overdue()) read(in.ttl_overdue(), rules.ttl_overdue);
    if (in.has_delayed_outlives_ttl()) read(in.delayed_outlives_ttl(), rules.delayed_outlives_ttl);
    if (in.has_expiration_ineffective()) read(in.expiration_ineffective(), rules.expiration_ineffective);
  }

  void write(const RuleMemory::TtlOverdue& rule, state::TtlOverdue& out) const {
    if (!is_default(rule.expired)) write(rule.expired, *out.mutable_expired());
    if (rule.unchanged_since_ms) out.set_unchanged_since_ms(write_time(*rule.unchanged_since_ms));
    if (rule.nothing_expired_ms) out.set_nothing_expired_ms(write_time(*rule.nothing_expired_ms));
  }
  void read(const state::TtlOverdue& in, RuleMemory::TtlOverdue& rule) const {
    if (in.has_expired()) read(in.expired(), rule.expired);
    if (in.has_unchanged_since_ms()) rule.unchanged_since_ms = read_time(in.unchanged_since_ms());
    if (in.has_nothing_expired_ms()) rule.nothing_expired_ms = read_time(in.nothing_expired_ms());
  }

  void write(const RuleMemory::DelayedOutlivesTtl& rule, state::DelayedOutlivesTtl& out) const {
    if (!is_default(rule.expired)) write(rule.expired, *out.mutable_expired());
    if (rule.delayed != 0) out.set_delayed(rule.delayed);
    if (rule.not_delayed != 0) out.set_not_delayed(rule.not_delayed);
    if (rule.dispatched) out.set_dispatched(*rule.dispatched);
    if (rule.lost != 0) out.set_lost(rule.lost);
    if (rule.lost_ms) out.set_lost_ms(write_time(*rule.lost_ms));
  }
  void read(const state::DelayedOutlivesTtl& in, RuleMemory::DelayedOutlivesTtl& rule) const {
    if (in.has_expired()) read(in.expired(), rule.expired);
    rule.delayed = in.delayed();
    rule.not_delayed = in.not_delayed();
    if (in.has_dispatched()) rule.dispatched = in.dispatched();
    rule.lost = in.lost();
    if (in.has_lost_ms()) rule.lost_ms = read_time(in.lost_ms());
  }

  void write(const RuleMemory::ExpirationIneffective& rule, state::ExpirationIneffective& out) const {
    if (rule.active_ms) out.set_active_ms(write_advancing_time(*rule.active_ms));
    if (rule.active_epoch != 0) out.set_active_epoch(rule.active_epoch);
  }
  void read(const state::ExpirationIneffective& in, RuleMemory::ExpirationIneffective& rule) const {
    if (in.has_active_ms()) rule.active_ms = read_time(in.active_ms());
    rule.active_epoch = in.active_epoch();
  }

  void write(const ExpiredCounter& counter, state::ExpiredCounter& out) const {
    if (counter.read_ms) out.set_read_ms(write_time(*counter.read_ms));
    if (counter.epoch != 0) out.set_epoch(counter.epoch);
    if (counter.total != 0) out.set_messages(counter.total);
  }
  void read(const state::ExpiredCounter& in, ExpiredCounter& counter) const {
    if (in.has_read_ms()) counter.read_ms = read_time(in.read_ms());
    counter.epoch = in.epoch();
    counter.total = in.messages();
  }

  static void write(const model::Position& position, state::Position& out) {
    if (position.ledger_id != 0) out.set_ledger_id(position.ledger_id);
    if (position.entry_id != 0) out.set_entry_id(position.entry_id);
  }
  static model::Position read_position(const state::Position& in) { return {in.ledger_id(), in.entry_id()}; }

  static void write_series(const Series& series, state::Series& out) {
    out.set_slot_ms(series.slot_ms_);
    for (const Series::Run& run : series.runs_) {
      state::Series::Run& saved = *out.add_runs();
      saved.set_first_ms(run.first);
      if (run.last != run.first) saved.set_last_ms(run.last);
      if (run.value != 0) saved.set_value(run.value);
    }
    out.set_last_sample_ms(series.last_sample_.at);
    if (series.last_sample_.value != 0) out.set_last_sample_value(series.last_sample_.value);
    if (series.slot_end_ != 0) out.set_slot_end_ms(series.slot_end_);
    if (series.slot_covered_ms_ != 0) out.set_slot_covered_ms(series.slot_covered_ms_);
    if (series.slot_mean_ != 0) out.set_slot_mean(series.slot_mean_);
    if (series.mean_ms_before_slot_end_ != 0) out.set_mean_ms_before_slot_end(series.mean_ms_before_slot_end_);
  }
  static std::optional<Series> read_series(const state::Series& in) {
    Series series;
    series.slot_ms_ = in.slot_ms();
    for (const state::Series::Run& saved : in.runs()) {
      const TimeMs last_ms = saved.has_last_ms() ? saved.last_ms() : saved.first_ms();
      series.runs_.push_back({saved.first_ms(), last_ms, saved.value()});
    }
    series.has_samples_ = in.last_sample_ms() != 0;
    series.last_sample_ = {in.last_sample_ms(), in.last_sample_value()};
    series.slot_end_ = in.slot_end_ms();
    series.slot_covered_ms_ = in.slot_covered_ms();
    series.slot_mean_ = in.slot_mean();
    series.mean_ms_before_slot_end_ = in.mean_ms_before_slot_end();
    if (!series.is_valid()) return std::nullopt;
    return series;
  }

  // A broker may report any time.
  static TimeMs write_time(TimeMs time) { return time == kSavedSeenTime ? time - 1 : time; }
  // For a time that every poll of a healthy topic renews. PackedHistory::mark_seen() then advances it.
  TimeMs write_advancing_time(TimeMs time) const { return time == seen_ms_ ? kSavedSeenTime : write_time(time); }
  TimeMs read_time(TimeMs saved) const {
    const TimeMs time = saved == kSavedSeenTime ? seen_ms_ : saved;
    if (time == 0) return 0;  // a topic that no poll has included
    return wrapping_add(time, 1, shift_.count());
  }

 private:
  TimeMs seen_ms_;
  Duration shift_;
};

void to_message(const Topic& topic, state::Topic& message) {
  const Converter converter(topic.topic_level.seen_ms.value_or(0));
  message.Clear();
  converter.write(topic.topic_level, message);
  for (const auto& [name, cursor] : topic.cursors) {
    state::Cursor& saved = *message.add_cursors();
    saved.set_name(name);
    converter.write(cursor, saved);
  }
}

void from_message(const state::Topic& message, TimeMs seen_ms, Duration shift, Topic& topic) {
  const Converter converter(seen_ms, shift);
  topic.topic_level = {};
  topic.topic_level.seen_ms = from_reported_ms(converter.read_time(kSavedSeenTime));
  converter.read(message, topic.topic_level);
  topic.cursors.resize(static_cast<std::size_t>(message.cursors_size()));
  int index = 0;
  for (auto& [name, cursor] : topic.cursors) {
    const state::Cursor& saved = message.cursors(index++);
    name = saved.name();
    // This resets the large struct faster than an assignment.
    std::destroy_at(&cursor);
    std::construct_at(&cursor);
    converter.read(saved, cursor);
  }
}

void to_message(const Series& series, state::Series& message) {
  message.Clear();
  Converter::write_series(series, message);
}

std::optional<Series> from_message(const state::Series& message) { return Converter::read_series(message); }

std::string serialize_consumer(const model::ConsumerIdentity& consumer) {
  state::Consumer message;
  if (!consumer.name.empty()) message.set_name(consumer.name);
  if (!consumer.address.empty()) message.set_address(consumer.address);
  if (!consumer.client_version.empty()) message.set_client_version(consumer.client_version);
  if (!consumer.role.empty()) message.set_role(consumer.role);
  for (const auto& [key, value] : consumer.metadata) {
    state::Consumer::Metadata& entry = *message.add_metadata();
    entry.set_key(key);
    entry.set_value(value);
  }
  if (consumer.has_withheld_fields) message.set_has_withheld_fields(true);
  return message.SerializeAsString();
}

model::ConsumerIdentity parse_consumer(const std::string& bytes) {
  state::Consumer message;
  if (!message.ParseFromString(bytes)) return {};
  model::ConsumerIdentity consumer;
  consumer.name = message.name();
  consumer.address = message.address();
  consumer.client_version = message.client_version();
  consumer.role = message.role();
  consumer.has_withheld_fields = message.has_withheld_fields();
  for (const state::Consumer::Metadata& entry : message.metadata()) consumer.metadata[entry.key()] = entry.value();
  return consumer;
}

}  // namespace tidemark::history
