#include "detector/topic_evaluator.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/log.h"
#include "base/rounded.h"
#include "base/text/escape.h"
#include "detector/cursor/notice.h"
#include "detector/cursor/usual_pause.h"
#include "detector/cursor/verdict.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/hold.h"
#include "detector/forecast/projected_size.h"
#include "detector/forecast/topic_projection.h"
#include "detector/removed.h"
#include "detector/retained_findings.h"
#include "detector/rules/rule.h"
#include "detector/storage/backlog_causes.h"
#include "detector/storage/topic_storage.h"
#include "detector/topic_totals.h"
#include "model/policies.h"
#include "model/snapshot.h"
#include "pulsar/retention/reclaim.h"
#include "pulsar/retention/removal.h"
#include "pulsar/retention/view.h"

namespace tidemark::detector {
namespace {

using model::State;

// An empty history for Pulsar readers, whose cursors are not tracked between polls.
const history::CursorHistory kNoHistory;

bool build_trim_view(const model::Snapshot& snapshot, const model::TopicView& topic,
                     const history::TopicHistory& topic_history, TrimView& view) {
  if (!retention::fill_trim_inputs(snapshot, topic, view.topic, view.cursor_indices)) return false;
  if (!topic_history.has_observed_close_times()) return true;
  auto list = topic.ledgers.list();
  for (auto& ledger : list) {
    if (!ledger.closed_ms) ledger.closed_ms = topic_history.closed_ms(ledger.id);
  }
  view.ledgers_with_close_times = std::make_unique<model::Ledgers>(std::move(list));
  view.topic.ledgers = view.ledgers_with_close_times.get();
  return true;
}

// Records the difference between the broker's backlog counter and the backlog computed from positions.
void record_backlog_counter(const CursorContext& c, history::CursorHistory& history) {
  const auto& cursor = c.cursor;
  const auto at = cursor.position_at_ms;
  const bool same_poll = at && cursor.stats_at_ms == at && cursor.backlog_at_ms == at;
  const bool all_ranges = cursor.acked_ranges <= static_cast<std::int64_t>(cursor.acked.size());
  if (!same_poll || !all_ranges || !c.position_fresh) return;
  if (!c.pin.entries || !cursor.backlog_entries) return;
  const auto acked = c.hole ? c.hole->acked_entries_behind : 0;
  constexpr double kSecondsBetweenRequests = 5;  // generous, because traffic comes in bursts
  const auto in_flight = std::ceil(kSecondsBetweenRequests * std::max(c.topic.rate_in, cursor.load.rate_out));
  history.backlog.check_backlog_counter({at, *cursor.backlog_entries - (*c.pin.entries - acked), *c.pin.entries, acked},
                                        history.position.unchanged_since_ms, in_flight);
}

// Returns the list of cursors that are tied for slowest, or null if there are fewer than two. `tied` holds their
// indices into `verdicts`.
std::shared_ptr<const model::Tie> make_slowest_cursor_tie(const std::vector<std::size_t>& tied,
                                                          std::span<const model::CursorVerdict> verdicts) {
  if (tied.size() < 2) return nullptr;
  auto tie = std::make_shared<model::Tie>();
  tie->count = tied.size();
  for (const auto i : tied) {
    if (tie->cursors.size() < model::Tie::kMaxNames) tie->cursors.push_back(verdicts[i].cursor);
  }
  return tie;
}

// True if removing the slowest cursors would free closed ledgers without the retention policy.
bool frees_without_retention(retention::Topic topic, const retention::SlowestCursors& slowest) {
  topic.retention = model::Retention{};
  const auto is_slowest = [&](std::size_t i) { return std::ranges::binary_search(slowest.cursors, i); };
  return retention::freed_from_closed_ledgers(topic).without(is_slowest).bytes > 0;
}

// Returns the durable cursors of a scalable topic that have the largest backlog.
std::vector<std::size_t> find_largest_backlogs(std::span<const model::CursorVerdict> verdicts) {
  std::vector<std::size_t> largest;
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    if (verdicts[i].kind == model::CursorKind::kReader || !verdicts[i].pinned_bytes) continue;
    if (!largest.empty() && verdicts[i].pinned_bytes > verdicts[largest.front()].pinned_bytes) largest.clear();
    if (largest.empty() || verdicts[i].pinned_bytes == verdicts[largest.front()].pinned_bytes) largest.push_back(i);
  }
  return largest;
}

// True if an output may ask what the cursor's removal frees.
bool may_be_removed_or_repaired(const model::CursorVerdict& verdict) {
  return is_notable(verdict) || names_cursor(verdict.cause) || verdict.consumers == 0;
}

// Fills `verdict` with the cursor's last known state and severity. Used when this poll could not determine the state.
void retain_last_verdict(const CursorContext& c, model::CursorVerdict& verdict) {
  const auto& history = c.history;
  verdict.last_state = history.verdict.state;
  verdict.severity = history.verdict.severity;
  verdict.drain = history.verdict.drain;
  verdict.state_since_ms = history.verdict.state_since_ms;
  // A cursor that was used within detect.abandoned_after cannot still be abandoned, unused or suspect, so it is kept as
  // idle. That activity can come from a poll, from the broker's timestamps or from another instance's metrics.
  const bool used_recently = c.is_recent(c.inactivity.used_ms);
  verdict.consumer_gone =
      (history.verdict.consumer_gone || is_abandoned_or_unused(history.verdict.state)) && !used_recently;
  if (is_abandoned_unused_or_suspect(history.verdict.state) && used_recently) {
    verdict.last_state = State::kIdle;
    verdict.severity = model::descriptor_of(State::kIdle).severity;
  }
  // After Tidemark restarts, report the saved mark-delete position until a new one is read. Omit it if the topic was
  // unloaded after a position was read, because the cursor may have moved.
  const bool may_have_moved = c.topic.loaded == model::Loaded::kNo && c.cursor.position_at_ms;
  if (verdict.mark_delete || !history.position.mark_delete || may_have_moved) return;
  verdict.mark_delete = history.position.mark_delete;
  verdict.pinned_bytes = history.pinned.bytes;
  if (history.pinned.offloaded.pinned > 0)
    verdict.offloaded = history.pinned.reclaimable ? history.pinned.offloaded
                                                   : model::OffloadedBytes{.pinned = history.pinned.offloaded.pinned};
  verdict.stale = true;
  if (history.pinned.bytes) verdict.measured_ms = history.position.read_ms;
  if (!history.pinned.reclaimable) return;
  verdict.reclaimable_bytes = history.pinned.reclaimable->reclaimable_bytes;
  verdict.topic_reclaimable_bytes = history.pinned.reclaimable->topic_reclaimable_bytes;
}

// Removes from a retained verdict the claim that the cursor can be removed to free storage. Used for a topic with
// untracked cursors, any of which may hold the same data.
void withdraw_removal(model::CursorVerdict& verdict) {
  verdict.consumer_gone = false;
  verdict.reclaimable_bytes = std::nullopt;
  verdict.topic_reclaimable_bytes = std::nullopt;
  if (verdict.offloaded) verdict.offloaded = model::OffloadedBytes{.pinned = offloaded_or_zero(verdict).pinned};
}

// Saves the sizes that retain_last_verdict() reports while the cursor cannot be read.
void store_reclaimable(const CursorContext& c, const model::CursorVerdict& verdict, history::PinnedStorage& pinned) {
  if (!is_abandoned_unused_or_suspect(last_known_state(verdict))) {
    pinned.reclaimable.reset();
  } else if (c.position_fresh) {
    pinned.offloaded.reclaimable = offloaded_or_zero(verdict).reclaimable;
    pinned.offloaded.topic_reclaimable = offloaded_or_zero(verdict).topic_reclaimable;
    pinned.reclaimable = {verdict.reclaimable_bytes, verdict.topic_reclaimable_bytes};
  }
}

void store_verdict(const CursorContext& c, const model::CursorVerdict& verdict, model::Severity severity,
                   history::CursorHistory& history) {
  if (c.pins_fresh && c.pin.bytes) {
    history.pinned.bytes = c.pin.bytes;
    history.pinned.offloaded.pinned = c.pin.offloaded_bytes;
    history.pinned.samples.add({c.snapshot.at_ms, *c.pin.bytes}, c.abandoned_after);
  }
  history.verdict.leftover_since_ms = verdict.leftover_since_ms;
  if (verdict.silence && is_consumerless(last_known_state(verdict))) history.verdict.kept_ms = c.now;
  if (verdict.state == State::kUnknown) return;
  if (log::debug_enabled() && history.verdict.state != verdict.state) {
    log::debug("detect",
               formats::escape_unprintable(fmt::format(
                   "Cursor state changed. topic=\"{}\" cursor=\"{}\" from={} to={}", c.topic.name, c.cursor.name,
                   history.verdict.is_known() ? name_of(history.verdict.state) : "none", name_of(verdict.state))));
  }
  history.verdict.state = verdict.state;
  history.verdict.state_since_ms = *verdict.state_since_ms;
  if (is_stuck(verdict.state)) history.verdict.stuck_since_ms = verdict.age.since_ms;
  history.verdict.severity = severity;
  history.verdict.drain = verdict.drain;
  history.verdict.consumer_gone = verdict.consumer_gone;
}

bool matters_for_expiration(const model::CursorVerdict& verdict, const history::SubscriptionAnnotations& annotations) {
  const bool has_no_consumer = verdict.kind == model::CursorKind::kSubscription && verdict.consumers == 0;
  return has_no_consumer || !annotations.keep_reason.empty() || annotations.namespace_keep;
}

}  // namespace

TopicEvaluator::TopicEvaluator(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                               const Patterns& patterns, const Thresholds& thresholds, GrowthSum& growth,
                               results::Evaluation& out)
    : snapshot_(snapshot),
      store_(store),
      patterns_(patterns),
      thresholds_(thresholds),
      growth_(growth),
      out_(out),
      protections_(snapshot) {
  disk_full_ms_ = earliest_warned_fill_ms(store, snapshot);
  trim_.topic.behavior = retention::trim_behavior_for_version(snapshot.version);
}

void TopicEvaluator::update_history(const model::TopicView& topic, const history::History::OpenTopic& unpacked) {
  topic_ = &topic;
  result_.name = topic_->name;
  result_.loaded = topic_->loaded;
  const auto ns = snapshot_.namespaces.find(topic_->ns);
  const bool has_policies = ns != snapshot_.namespaces.end() && ns->second.policies_known;
  ns_properties_ = has_policies ? &ns->second.properties : nullptr;
  // In most namespaces, this saves a lookup for each cursor.
  has_no_keeps_ = has_policies && !ns->second.keeps && namespace_spellings(topic_->ns).back() == topic_->ns;
  cursors_.clear();
  for (std::size_t i = 0; i < topic_->cursors.size(); ++i) {
    auto* history = unpacked.cursors[i];
    cursors_.push_back(make_cursor_context(snapshot_, *topic_, topic_->cursors[i],
                                           history != nullptr ? *history : kNoHistory, unpacked.topic.topic_level,
                                           thresholds_));
    if (history == nullptr) continue;
    record_backlog_counter(cursors_.back(), *history);
    record_commit_pause(cursors_.back(), history->commits);
    for (const auto* rule : all_rules()) {
      if (rule->update_cursor != nullptr) rule->update_cursor(cursors_.back(), history->rules);
    }
    auto annotations = read_annotations(topic_->cursors[i], history);
    // One glob can cover every subscription, and those with a consumer have no finding for a keep to mute.
    if (topic_->cursors[i].consumers > 0) annotations.namespace_keep.reset();
    history->verdict.annotations =
        annotations == history::SubscriptionAnnotations{} ? std::nullopt : std::optional(annotations);
  }
  slowest_.reset();
  if (topic_->has_untracked_cursors()) return;
  if (protections_.is_shadow(*topic_) || !build_trim_view(snapshot_, *topic_, unpacked.topic.topic_level, trim_))
    return;
  slowest_ = retention::find_slowest_cursors(trim_.topic);
  // Broker-wide stats contain no cursor positions, and the old ones add no information.
  if (has_only_broker_stats(snapshot_, *topic_)) return;
  const Duration two_checks{2000 * retention_check_seconds(snapshot_)};
  unpacked.topic.topic_level.oldest_needed_ledger.add({snapshot_.at_ms, slowest_->bound}, two_checks);
}

void TopicEvaluator::run_rules(const history::Topic& topic_history) {
  result_.cursors.clear();
  unmuted_severities_.clear();
  findings_.clear();
  for (const auto& cursor : cursors_) classify(cursor, result_.cursors.emplace_back());
  groups_ =
      assign_learned_groups(cursors_, patterns_.origins, topic_history.topic_level.learned_groups, result_.cursors);
  if (has_overrides_of_groups_) apply_overrides_of_groups(topic_history.topic_level);
  for (std::size_t i = 0; i < cursors_.size(); ++i) {
    unmuted_severities_.push_back(result_.cursors[i].severity);
    annotate(cursors_[i], result_.cursors[i]);
  }
  fill_protections();
  fill_notices();
  fill_reclaimable();
  const bool shadow = !slowest_ && protections_.is_shadow(*topic_);
  for (auto& verdict : result_.cursors) {
    verdict.on_shadow_topic = shadow;
    if (is_finding(last_known_state(verdict))) add_storage_details(verdict);
  }
  const EvaluatedTopic evaluated{snapshot_,
                                 *topic_,
                                 result_.cursors,
                                 slowest_ ? &trim_.topic : nullptr,
                                 topic_history.topic_level.last_size,
                                 topic_history.topic_level.growth.sampled_ms()};
  result_.totals.topics = compute_topic_totals(evaluated);
  const auto min_age =
      find_namespace_override(thresholds_.overrides, evaluated.topic.ns).value_or(thresholds_.abandoned_after);
  result_.totals.topics.long_empty = is_long_empty(evaluated, result_.totals.topics, min_age) ? 1 : 0;
  result_.has_own_projection = needs_own_projection(evaluated, result_.totals.topics, thresholds_);
  result_.projection.reset();
  if (result_.has_own_projection) project_topic_growth(evaluated);
  const auto* trim = slowest_ ? &trim_ : nullptr;
  const results::TopicProjection* projection = result_.projection ? &*result_.projection : nullptr;
  const TopicContext context{snapshot_, *topic_,    thresholds_,   cursors_, result_.cursors,
                             trim,      projection, topic_history, store_};
  for (const auto* rule : all_rules()) {
    if (rule->check_topic == nullptr || (topic_->scalable && !rule->checks_scalable_topics)) continue;
    RuleOutput output{*rule, findings_, out_};
    rule->check_topic(context, output);
  }
  add_retained_findings(context, findings_, out_);
  size_ = size_to_remember(*topic_, result_.totals.topics).value_or(evaluated.last_size);
  assign_backlog(evaluated, findings_, result_);
  if (std::ranges::none_of(result_.cursors, may_be_removed_or_repaired)) result_.freed = {};
  growth_.add(snapshot_, *topic_, result_);
  assign_storage_to_teams();
  const auto needs_topic = [&](const Rule* rule) { return rule->needs_topic != nullptr && rule->needs_topic(context); };
  result_.needed_by_rule = std::ranges::any_of(all_rules(), needs_topic);
}

std::vector<model::Finding> TopicEvaluator::commit(const history::History::OpenTopic& unpacked) {
  for (std::size_t i = 0; i < cursors_.size(); ++i) {
    auto* history = unpacked.cursors[i];
    if (history == nullptr) continue;
    store_verdict(cursors_[i], result_.cursors[i], unmuted_severities_[i], *history);
    if (slowest_) store_reclaimable(cursors_[i], result_.cursors[i], history->pinned);
    const auto protection = result_.cursors[i].protection;
    history->verdict.protection = descriptor_of(protection).mutes_finding ? protection : model::Protection::kNone;
  }
  unpacked.topic.topic_level.learned_groups = std::move(groups_.groups);
  for (const std::size_t i : groups_.new_lookalikes) unpacked.cursors[i]->verdict.is_lookalike = true;
  unpacked.topic.topic_level.last_size = size_;
  prepare_for_removals(result_, unpacked);
  // Save the findings before applying silences. A saved finding is repeated while its topic cannot be read, and must
  // regain its severity when the silence ends.
  store_findings(*topic_, findings_, unpacked);
  std::vector<model::Finding> findings;
  for (const auto& verdict : result_.cursors) {
    if (is_finding(last_known_state(verdict))) findings.push_back(make_state_finding(verdict));
  }
  for (auto& finding : findings_) {
    annotate(unpacked.topic, finding);
    findings.push_back(std::move(finding));
  }
  return findings;
}

// Returns the subscription's keeps and its `owner` property. After Tidemark restarts, the values saved in `history`
// apply until the topic stats and the namespace policies are fetched again.
history::SubscriptionAnnotations TopicEvaluator::read_annotations(const model::CursorView& cursor,
                                                                  const history::CursorHistory* history) const {
  history::SubscriptionAnnotations annotations;
  if (history != nullptr && history->verdict.annotations) annotations = *history->verdict.annotations;
  if (cursor.stats_at_ms) {
    annotations.keep_reason = Silences::keep_reason(cursor.properties);
    const std::string own = OwnerMatcher::find_owner_in_properties(cursor.properties);
    if (!own.empty() || !annotations.is_owner_inherited) {
      annotations.owner = own;
      annotations.is_owner_inherited = false;
    }
  }
  const bool inherits_owner = annotations.owner.empty() || annotations.is_owner_inherited;
  if (inherits_owner && ns_properties_ != nullptr) {
    annotations.owner = OwnerMatcher::find_owner_in_properties(*ns_properties_);
    annotations.is_owner_inherited = !annotations.owner.empty();
  }
  if (has_no_keeps_ || cursor.kind != model::CursorKind::kSubscription) {
    annotations.namespace_keep.reset();
  } else if (const model::FoundKeeps keeps = model::find_keeps(snapshot_, topic_->name, cursor.name); keeps.is_known) {
    const model::Keep* keep = keeps.longest();
    annotations.namespace_keep = keep != nullptr ? std::optional(keep->terms) : std::nullopt;
  }
  return annotations;
}

void TopicEvaluator::classify(const CursorContext& c, model::CursorVerdict& verdict) const {
  verdict.topic = topic_->name;
  verdict.cursor = c.cursor.name;
  fill_verdict(c, verdict);
  const auto state = verdict.state;
  escalate_replicator_stall(c, disk_full_ms_, verdict);
  if (state == State::kUnknown) {
    if (c.history.verdict.is_known()) retain_last_verdict(c, verdict);
    if (topic_->has_untracked_cursors()) withdraw_removal(verdict);
  } else if (&c.history != &kNoHistory) {
    verdict.state_since_ms =
        c.last_state_was(state) ? c.history.verdict.state_since_ms.value_or(c.now) : snapshot_.at_ms;
  }
  // Most subscriptions are healthy and connected. A copy of their consumers in the results would cost too much memory.
  if (last_known_state(verdict) != State::kOk || verdict.consumers == 0)
    verdict.last_consumer = c.history.consumers.last();
  NameOrigin origin = c.is_subscription() ? patterns_.origins.infer_origin(c.cursor.name, topic_->name)
                                          : patterns_.origins.infer_origin(c.cursor.name);
  verdict.origin = origin.origin;
  verdict.group = std::move(origin.group);
}

void TopicEvaluator::apply_overrides_of_groups(const history::TopicHistory& topic_history) {
  for (std::size_t i = 0; i < cursors_.size(); ++i) {
    model::CursorVerdict& verdict = result_.cursors[i];
    const Duration threshold = thresholds_.effective_abandoned_after(topic_->name, verdict.cursor, verdict.group);
    if (threshold == cursors_[i].abandoned_after) continue;
    set_abandoned_after(cursors_[i], threshold, topic_history);
    model::CursorVerdict grouped = std::exchange(verdict, {});
    classify(cursors_[i], verdict);
    verdict.group = std::move(grouped.group);
    verdict.group_basis = grouped.group_basis;
    verdict.origin = grouped.origin;
  }
}

std::optional<std::string> TopicEvaluator::find_owner(const history::SubscriptionAnnotations& annotations,
                                                      std::string_view cursor, std::string_view group,
                                                      const history::CursorHistory& history) const {
  if (!annotations.owner.empty()) return annotations.owner;
  return patterns_.owners.find_owner_by_pattern(topic_->name, cursor, group, history.consumers.last().get());
}

// Adds to `verdict` the subscription's owner, and any silence that has a finding to mute or an expiration to prevent.
void TopicEvaluator::annotate(const CursorContext& c, model::CursorVerdict& verdict) const {
  const history::SubscriptionAnnotations annotations = read_annotations(c.cursor, &c.history);
  const std::string& name = c.cursor.name;
  verdict.owner = find_owner(annotations, name, verdict.group, c.history);
  const bool needs_attention = verdict.state != State::kOk && is_notable(verdict);
  if (!needs_attention && !matters_for_expiration(verdict, annotations)) return;
  const model::SelectionSubject subject{topic_->name, name, verdict.group};
  KeepStatus keep =
      patterns_.silences.find_keep({annotations.keep_reason, annotations.namespace_keep}, subject, snapshot_.at_ms);
  verdict.silence = std::move(keep.active);
  verdict.expired_silence = std::move(keep.expired);
  verdict.rule_silence = patterns_.silences.find_for_rule(name_of(last_known_state(verdict)), subject, snapshot_.at_ms);
  if (muting_silence(verdict)) verdict.severity = model::Severity::kInfo;
}

// Adds to a rule's finding the responsible team, any reason to keep the subscription, and any matching silence.
void TopicEvaluator::annotate(const history::Topic& topic_history, model::Finding& finding) const {
  const auto name = finding.affected_cursor();
  static const model::CursorView kNoCursor;
  const auto* cursor = model::find_cursor(*topic_, name);
  const auto* history = topic_history.find(name);
  const auto annotations = read_annotations(cursor != nullptr ? *cursor : kNoCursor, history);
  const model::CursorVerdict* verdict = cursor != nullptr ? result_.find(name) : nullptr;
  const std::string_view group = verdict != nullptr ? verdict->group : std::string_view();
  const auto owner = find_owner(annotations, name, group, history != nullptr ? *history : kNoHistory);
  finding.owner = owner.value_or("");
  finding.details.add_if_known("owner", owner);
  const auto protection = verdict != nullptr ? verdict->protection : model::Protection::kNone;
  if (descriptor_of(protection).mutes_finding && !rule_with(finding.rule).ignores_protections)
    apply_protection(finding, protection);
  if (const auto silence =
          patterns_.silences.find_for_rule(finding.rule_name(), {topic_->name, name, group}, snapshot_.at_ms)) {
    apply_silence(finding, *silence);
  }
}

void TopicEvaluator::fill_protections() {
  const auto reasons_not_to_expire = protections_.reasons_not_to_expire(*topic_);
  for (std::size_t i = 0; i < cursors_.size(); ++i) result_.cursors[i].expiration_protection = reasons_not_to_expire[i];
  const auto is_inactive = [](const model::CursorVerdict& verdict) {
    return is_consumerless(last_known_state(verdict));
  };
  if (std::ranges::none_of(result_.cursors, is_inactive)) return;
  for (std::size_t i = 0; i < cursors_.size(); ++i) {
    if (is_inactive(result_.cursors[i]) && !cursors_[i].cursor.stats_at_ms)
      result_.cursors[i].protection = cursors_[i].history.verdict.protection;
  }
  const auto found = protections_.classify(*topic_, [&](std::size_t i) { return is_reclaimable(result_.cursors[i]); });
  for (std::size_t i = 0; i < cursors_.size(); ++i) {
    auto& verdict = result_.cursors[i];
    if (!is_inactive(verdict)) continue;
    if (!found[i].empty() && verdict.protection == model::Protection::kNone) verdict.protection = *found[i].begin();
    if (is_muted(verdict)) verdict.severity = model::Severity::kInfo;
  }
}

void TopicEvaluator::fill_notices() {
  for (std::size_t i = 0; i < cursors_.size(); ++i) {
    model::CursorVerdict& verdict = result_.cursors[i];
    verdict.leftover_since_ms = leftover_since(cursors_[i], verdict);
    const std::vector<model::FoundNotice> notices = notices_for(snapshot_, verdict);
    if (!notices.empty()) verdict.notice_due_ms = notices.front().notice.due_ms;
  }
}

void TopicEvaluator::assign_storage_to_teams() {
  auto& owners = result_.owners;
  owners = {};
  if (result_.totals.topics.stored.total() == 0) return;
  if (ns_properties_ != nullptr) owners.acknowledged = OwnerMatcher::find_owner_in_properties(*ns_properties_);
  if (owners.acknowledged.empty())
    owners.acknowledged = patterns_.owners.find_owner_by_pattern(topic_->name, {}, {}).value_or("");
  // Also without a backlog, because HealthyTopics can add one in a later poll.
  if (const auto* slowest = slowest_cursor(result_.cursors)) owners.backlog = slowest->owner.value_or("");
  if (owners.backlog.empty()) owners.backlog = owners.acknowledged;
}

void TopicEvaluator::project_topic_growth(const EvaluatedTopic& evaluated) {
  result_.projection = project_topic(evaluated, cursors_, store_, result_.totals.topics, thresholds_);
  if (!result_.projection) return;
  const results::Traffic mean{.bytes_per_day = result_.projection->traffic.bytes_per_day};
  for (const auto& backlog : result_.projection->backlogs) {
    auto& verdict = result_.cursors[backlog.cursor];
    if (!is_notable(verdict) || backlog.permanence == results::Permanence::kSameDay ||
        (backlog.permanence == results::Permanence::kLasting && backlog.period_days > 0))
      continue;
    const auto bytes =
        backlog_bytes(backlog, mean, results::Scenario::kYoungBacklogsGrow, {0, kOutlookDays}) - backlog.bytes;
    verdict.growth_bytes_per_day = std::min(rounded(bytes / kOutlookDays), kMaxTopicBytes);
  }
}

void TopicEvaluator::fill_reclaimable() {
  std::vector<model::CursorVerdict>& verdicts = result_.cursors;
  std::vector<std::size_t> slowest;
  result_.freed = {};
  if (slowest_) {
    result_.freed = retention::freed_by_removal(snapshot_, *topic_, trim_.topic, trim_.cursor_indices);
    for (const std::size_t i : slowest_->cursors) slowest.push_back(trim_.cursor_indices[i]);
  } else if (topic_->scalable && !topic_->has_untracked_cursors()) {
    slowest = find_largest_backlogs(verdicts);
    if (!slowest.empty()) result_.freed = retention::freed_by_removal(snapshot_, *topic_);
  }
  if (result_.freed.chains.empty()) return;

  const auto is_slowest = [&](std::size_t i) { return std::ranges::binary_search(slowest, i); };
  const auto is_inactive = [&](std::size_t i) { return is_consumerless(verdicts[i].state); };
  const model::FreedStorage by_slowest = result_.freed.without(is_slowest);
  const model::FreedStorage together = result_.freed_without(model::is_reclaimable);
  const auto tie = make_slowest_cursor_tie(slowest, verdicts);
  const bool is_retained = slowest_ && by_slowest.known_bytes() == 0 && std::ranges::any_of(slowest, is_inactive) &&
                           frees_without_retention(trim_.topic, *slowest_);
  const bool has_offloaded = std::ranges::any_of(topic_->ledgers.list(), &model::Ledger::offloaded);
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    model::CursorVerdict& verdict = verdicts[i];
    const model::FreedStorage own = is_slowest(i) ? by_slowest : model::FreedStorage{};
    const bool is_placed = slowest_ ? verdict.mark_delete.has_value() : verdict.pinned_bytes.has_value();
    if (is_placed && verdict.kind != model::CursorKind::kReader) verdict.reclaimable_bytes = own.known_bytes();
    verdict.topic_reclaimable_bytes = together.known_bytes();
    if (is_slowest(i)) verdict.tie = tie;
    verdict.kept_by_retention = is_retained && is_slowest(i) && is_inactive(i);
    if (verdict.kept_by_retention) verdict.details.emplace_back("kept_by_retention", true);
    if (has_offloaded) {
      verdict.offloaded = model::OffloadedBytes{offloaded_or_zero(verdict).pinned,
                                                verdict.reclaimable_bytes > 0 ? own.offloaded_bytes : 0,
                                                together.known ? together.offloaded_bytes : 0};
    }
    if (!slowest_ || !is_reclaimable(verdict) || !together.known) continue;
    // Tiered storage holds one copy.
    if (model::effective_write_quorum(snapshot_, *topic_).value > 0)
      verdict.details.emplace_back("topic_reclaimable_physical_bytes", together.offloaded_bytes + together.disk_bytes);
  }
}

}  // namespace tidemark::detector
