#include "detect/evaluate.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "detect/cursor/cursor_context.h"
#include "detect/cursor/states.h"
#include "detect/cursor/verdict.h"
#include "detect/removed.h"
#include "detect/retained_findings.h"
#include "detect/rules/bookie/bookie_status.h"
#include "detect/rules/bookie/garbage.h"
#include "detect/rules/bookie/read_caches.h"
#include "detect/rules/broker/calls.h"
#include "detect/rules/disk/disk_growth.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/rules.h"
#include "detect/rules/subscription/counts.h"
#include "detect/rules/topic/quotas.h"
#include "detect/scope_filter.h"
#include "detect/trend/traffic.h"
#include "model/lookup.h"
#include "model/policies.h"
#include "retention/protection.h"
#include "retention/reclaim.h"
#include "retention/view.h"

namespace tidemark::detect {
namespace {

using model::State;

const history::CursorHistory kNoHistory;  // readers have none

constexpr std::array<std::pair<State, bool (*)(const CursorContext&)>, 10> kQuestions{{
    {State::kUnknown, states::is_unknown},
    {State::kRewound, states::is_rewound},
    {State::kDelayed, states::is_delayed},
    {State::kAbandoned, states::is_abandoned},
    {State::kIdle, states::is_idle},
    {State::kUnused, states::is_unused},
    {State::kUnackedBlocked, states::is_unacked_blocked},
    {State::kAckHole, states::is_ack_hole},
    {State::kStalled, states::is_stalled},
    {State::kLagging, states::is_lagging},
}};

State state_of(const CursorContext& c) {
  for (const auto& [state, holds] : kQuestions) {
    if (holds(c)) return state;
  }
  return State::kOk;
}

// The topic's ledgers with the close times that only we know; empty when there are none such.
std::unique_ptr<model::Ledgers> dated_ledgers(const model::TopicView& topic, const history::TopicHistory& past) {
  if (!past.saw_closings()) return nullptr;
  auto list = topic.ledgers.list();
  bool dated = false;
  for (auto& ledger : list) {
    if (ledger.closed_ms) continue;
    ledger.closed_ms = past.closed_ms(ledger.id);
    dated = dated || ledger.closed_ms;
  }
  return dated ? std::make_unique<model::Ledgers>(std::move(list)) : nullptr;
}

bool see_trim(const model::Snapshot& snapshot, const model::TopicView& topic, const history::TopicHistory& past,
              rules::TrimView& view) {
  if (!retention::fill_topic(snapshot, topic, view.topic, view.cursor_of)) return false;
  view.dated = dated_ledgers(topic, past);
  if (view.dated) view.topic.ledgers = view.dated.get();
  return true;
}

// The broker's count of what waits beside the one by positions.
void remember_counter(const CursorContext& c, history::CursorHistory& history) {
  const auto& cursor = c.cursor;
  const auto at = cursor.position_at_ms;
  const bool one_poll = at != 0 && cursor.stats_at_ms == at && cursor.backlog_at_ms == at;
  const bool all_ranges = cursor.acked_ranges <= static_cast<std::int64_t>(cursor.acked.size());
  if (!one_poll || !all_ranges || !c.position_fresh) return;
  if (!c.pin.entries || !cursor.backlog_entries) return;
  const auto acked = c.hole ? c.hole->acked_entries_behind : 0;
  history.compare_counter({at, *cursor.backlog_entries - (*c.pin.entries - acked), *c.pin.entries, acked});
}

// How far trimming may go, for those who ask what went free lately.
void remember_bound(const model::Snapshot& snapshot, std::int64_t bound, history::TopicHistory& past) {
  const Duration window{2000 * rules::retention_check_seconds(snapshot)};
  past.bound.add({snapshot.at_ms, bound}, window);
}

std::shared_ptr<const model::Tie> tie_of(const rules::TrimView& trim, const std::vector<std::size_t>& tied,
                                         std::span<const model::CursorVerdict> evaluation) {
  constexpr std::size_t kMostNames = 100;
  if (tied.size() < 2) return nullptr;
  auto tie = std::make_shared<model::Tie>();
  tie->count = tied.size();
  for (const auto i : tied) {
    if (tie->cursors.size() < kMostNames) tie->cursors.push_back(evaluation[trim.cursor_of[i]].cursor);
  }
  return tie;
}

// What one topic's judgement needs and the next one's can use again.
struct Scratch {
  explicit Scratch(const model::Snapshot& snapshot) : protections(snapshot) {}

  retention::Protections protections;
  std::vector<CursorContext> cases;
  rules::TrimView trim;
  std::vector<std::size_t> leftovers;  // but the silenced ones
  std::vector<std::size_t> followed;   // those too
  rules::Findings found;
  std::optional<TimeMs> disk_full_ms;  // of all topics
};

// The cursors of one topic, judged together because what one frees depends on the others.
class TopicEvaluator {
 public:
  TopicEvaluator(const model::Snapshot& snapshot, const std::shared_ptr<const model::TopicView>& topic,
                 const history::History::Seen& seen, const history::TimeSeriesStore& figures, const Patterns& patterns,
                 const Thresholds& limits, Scratch& scratch)
      : snapshot_(snapshot),
        owner_(topic),
        topic_(*topic),
        past_(seen.topic),
        histories_(seen.cursors),
        figures_(figures),
        patterns_(patterns),
        limits_(limits),
        scratch_(scratch) {
    const auto ns = snapshot.namespaces.find(topic->ns);
    if (ns != snapshot.namespaces.end()) ns_properties_ = &ns->second.properties;
  }

  // Whether all of it is known. `out.cursors` has room for every cursor.
  bool run(model::Evaluation& out) {
    const auto first = out.cursors.size();
    scratch_.cases.clear();
    scratch_.cases.reserve(topic_.cursors.size());
    for (std::size_t i = 0; i < topic_.cursors.size(); ++i) {
      auto* history = histories_[i];
      scratch_.cases.push_back(make_cursor_context(snapshot_, topic_, topic_.cursors[i],
                                                   history != nullptr ? *history : kNoHistory, limits_));
      judge_cursor(scratch_.cases.back(), history, out.cursors.emplace_back());
      const auto pause = history != nullptr ? history->activity_gaps.longest_gap() : std::nullopt;
      if (pause) out.pauses.push_back({out.cursors.back().topic, out.cursors.back().cursor, *pause});
    }
    const auto evaluation = std::span(out.cursors).subspan(first);
    scratch_.leftovers.clear();
    scratch_.followed.clear();
    settle(past_, snapshot_.at_ms);
    const bool trims =
        !scratch_.protections.is_shadow(topic_) && see_trim(snapshot_, topic_, past_.whole, scratch_.trim);
    if (trims) {
      const auto slowest = retention::slowest(scratch_.trim.topic);
      fill_reclaimable(scratch_.trim, slowest, evaluation);
      follow_leftovers({topic_, scratch_.trim, scratch_.followed, scratch_.cases, evaluation}, histories_, past_.whole);
      remember_bound(snapshot_, slowest.bound, past_.whole);
    }
    for (auto& verdict : evaluation) add_finding(verdict, out);
    scratch_.found.clear();
    const rules::TopicContext whole{snapshot_,
                                    topic_,
                                    limits_,
                                    patterns_,
                                    scratch_.cases,
                                    evaluation,
                                    trims ? &scratch_.trim : nullptr,
                                    past_,
                                    figures_,
                                    out.held_by_namespace[topic_.ns]};
    for (const auto rule : rules::kTopicRules) rule(whole, scratch_.found);
    keep_findings(topic_, evaluation, histories_, past_.whole, scratch_.found);
    for (auto& finding : scratch_.found) {
      apply_contract(finding);
      out.findings.push_back(std::move(finding));
    }
    const bool removed = add_removed(topic_.name, past_, snapshot_.at_ms, out);
    if (trims && !removed && scratch_.followed.empty()) end_receipt(past_);
    return is_known(evaluation);
  }

 private:
  bool is_known(std::span<const model::CursorVerdict> evaluation) const {
    const bool documents = topic_.broker_stats_at_ms != 0 || topic_.stats_at_ms != 0 || topic_.internal_at_ms != 0 ||
                           topic_.info_at_ms != 0;
    return documents && std::none_of(evaluation.begin(), evaluation.end(),
                                     [](const auto& verdict) { return verdict.state == State::kUnknown; });
  }

  void judge_cursor(const CursorContext& c, history::CursorHistory* history, model::CursorVerdict& verdict) {
    const auto& cursor = c.cursor;
    const auto state = cursor.kind == model::CursorKind::kReader ? State::kOk : state_of(c);
    verdict.topic = {owner_, topic_.name};
    verdict.cursor = {owner_, cursor.name};
    fill_verdict(c, state, verdict);
    escalate_replicator_stall(c, scratch_.disk_full_ms, verdict);
    if (history != nullptr && c.position_fresh && c.pin.bytes) {
      history->pin_bytes = c.pin.bytes;
      history->pinned_bytes.add({snapshot_.at_ms, *c.pin.bytes}, limits_.abandoned_after);
    }
    if (history != nullptr) remember_counter(c, *history);
    if (history != nullptr) remember(*history, cursor, state, verdict);
    auto contract = contract_of(cursor, history);
    scratch_.protections.annotate(topic_, cursor, counted_state(verdict), contract.keep_reason);
    if (history != nullptr)
      history->annotations = contract == history::SubscriptionAnnotations{} ? std::nullopt : std::optional(contract);
    if (!contract.owner.empty()) verdict.owner = contract.owner;
    if (state != State::kOk) match_patterns(cursor, contract, verdict);
  }

  // After a restart nobody has told the properties yet: then those of before stand.
  history::SubscriptionAnnotations contract_of(const model::CursorView& cursor,
                                               const history::CursorHistory* history) const {
    if (cursor.stats_at_ms == 0 && history != nullptr && history->annotations) return *history->annotations;
    return {Silences::keep_reason(cursor.properties),
            Owners::by_property(&cursor.properties, ns_properties_).value_or("")};
  }

  void match_patterns(const model::CursorView& cursor, const history::SubscriptionAnnotations& contract,
                      model::CursorVerdict& verdict) const {
    auto origin = patterns_.origins.of(cursor.name);
    verdict.origin = origin.origin;
    verdict.group = std::move(origin.group);
    if (!model::word_of(counted_state(verdict)).is_finding) return;  // patterns are for findings only
    const Subject subject(topic_.name, cursor.name);
    if (!verdict.owner) verdict.owner = patterns_.owners.by_pattern(subject);
    verdict.exception = patterns_.silences.find(contract.keep_reason, subject, snapshot_.at_ms);
    if (verdict.exception) verdict.severity = model::Severity::kInfo;
  }

  // The same for a finding about the topic, or of a rule about one of its cursors.
  void apply_contract(model::Finding& finding) const {
    const Subject subject(topic_.name, finding.cursor.value_or(""));
    static const model::CursorView kNobody;
    const auto* cursor = finding.cursor ? model::find_cursor(topic_, *finding.cursor) : nullptr;
    const auto contract =
        cursor != nullptr ? contract_of(*cursor, past_.find(cursor->name)) : contract_of(kNobody, nullptr);
    auto owner = contract.owner.empty() ? patterns_.owners.by_pattern(subject) : contract.owner;
    if (owner) finding.evidence.emplace_back("owner", std::move(*owner));
    if (const auto exception = patterns_.silences.find(contract.keep_reason, subject, snapshot_.at_ms)) {
      silence(finding, *exception);
    }
  }

  void remember(history::CursorHistory& history, const model::CursorView& cursor, State state,
                model::CursorVerdict& verdict) const {
    if (state == State::kUnknown) {
      if (history.evaluated) keep_last(history, cursor, verdict);
      return;
    }
    if (!history.evaluated || history.state != state) history.state_since_ms = snapshot_.at_ms;
    history.evaluated = true;
    history.state = state;
    history.severity = verdict.severity;
    history.drain = verdict.drain;
    verdict.state_since_ms = history.state_since_ms;
  }

  void keep_last(const history::CursorHistory& history, const model::CursorView& cursor,
                 model::CursorVerdict& verdict) const {
    verdict.last_state = history.state;
    verdict.severity = history.severity;
    verdict.drain = history.drain;
    verdict.state_since_ms = history.state_since_ms;
    // After a restart no document may tell its place exactly yet: then the last one that did stands, old as it is.
    // Of an unloaded topic it may have moved since.
    const bool may_have_moved = topic_.loaded == model::Loaded::kNo && cursor.position_at_ms != 0;
    if (verdict.mark_delete || !history.mark_delete || may_have_moved) return;
    verdict.mark_delete = history.mark_delete;
    verdict.pinned_bytes = history.pin_bytes;
    verdict.stale = true;
    if (!history.leftover) return;
    verdict.reclaimable_bytes = history.leftover->reclaimable_bytes;
    verdict.topic_reclaimable_bytes = history.leftover->topic_reclaimable_bytes;
  }

  void fill_reclaimable(const rules::TrimView& trim, const retention::Slowest& slowest,
                        std::span<model::CursorVerdict> evaluation) const {
    auto& leftovers = scratch_.leftovers;
    for (std::size_t i = 0; i < trim.cursor_of.size(); ++i) {
      auto& verdict = evaluation[trim.cursor_of[i]];
      if (verdict.mark_delete) verdict.reclaimable_bytes = 0;
      if (!is_leftover(counted_state(verdict))) continue;
      scratch_.followed.push_back(i);
      if (!verdict.exception) leftovers.push_back(i);
    }
    const auto tie = tie_of(trim, slowest.cursors, evaluation);
    for (const auto i : slowest.cursors) {
      auto& verdict = evaluation[trim.cursor_of[i]];
      if (verdict.mark_delete) verdict.reclaimable_bytes = slowest.bytes;
      verdict.tie = tie;
    }
    const auto together = retention::reclaimable_together(trim.topic, leftovers);
    for (auto& verdict : evaluation) verdict.topic_reclaimable_bytes = together;
    if (leftovers.empty()) return;
    const auto copies = model::write_quorum_of(snapshot_, topic_).value;
    if (!copies || *copies < 1) return;
    const auto on_disks = retention::reclaimable_together(trim.topic, leftovers, *copies);
    if (!on_disks) return;
    for (const auto i : leftovers) {
      evaluation[trim.cursor_of[i]].evidence.emplace_back("topic_reclaimable_physical_bytes", *on_disks);
    }
  }

  // `unknown` itself is no finding, but what was found before it does not clear by silence.
  void add_finding(model::CursorVerdict& verdict, model::Evaluation& out) const {
    const auto state = counted_state(verdict);
    if (!model::word_of(state).is_finding) return;
    add_storage_evidence(verdict);
    auto finding = finding_of(verdict, topic_, state);
    if (verdict.exception) silence(finding, *verdict.exception);
    out.findings.push_back(std::move(finding));
  }

  const model::Snapshot& snapshot_;
  const std::shared_ptr<const model::TopicView>& owner_;  // of the names
  const model::TopicView& topic_;
  history::Topic& past_;
  std::span<history::CursorHistory* const> histories_;
  const history::TimeSeriesStore& figures_;
  const Patterns& patterns_;
  const Thresholds& limits_;
  Scratch& scratch_;
  const Properties* ns_properties_ = nullptr;
};

std::size_t cursors_in(const model::Snapshot& snapshot) {
  std::size_t count = 0;
  for (const auto& topic : snapshot.topics) count += topic->cursors.size();
  return count;
}

void judge_topics(const model::Snapshot& snapshot, history::History& history, const Patterns& patterns,
                  const Thresholds& limits, model::Evaluation& evaluation) {
  history::History::Walk walk(history, snapshot);
  Scratch scratch(snapshot);
  scratch.trim.topic.behavior = retention::trim_behavior_of(snapshot.version);
  scratch.disk_full_ms = first_full_ms(snapshot.bookies, evaluation.disks);
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (ns.refused == 0) continue;
    const model::Coverage refused{ns.refused, 0, ns.refused};
    evaluation.coverage += refused;
    evaluation.coverage_by_namespace[name] += refused;
  }
  for (const auto& topic : snapshot.topics) {
    const auto seen = walk.observe(*topic);
    const bool known =
        TopicEvaluator(snapshot, topic, seen, history.series(), patterns, limits, scratch).run(evaluation);
    const model::Coverage one{1, known ? 1 : 0, known ? 0 : 1};
    evaluation.coverage += one;
    evaluation.coverage_by_namespace[topic->ns] += one;
  }
}

void judge_cluster(const rules::ClusterCase& c, model::Evaluation& evaluation) {
  rules::Findings found;
  for (const auto rule : rules::kClusterRules) rule(c, found);
  keep_ours(c.snapshot.scope, found);
  std::move(found.begin(), found.end(), std::back_inserter(evaluation.findings));
}

// Within a severity they stay in the order of topics.
void sort_worst_first(std::vector<model::Finding>& findings) {
  std::vector<model::Finding> sorted;
  sorted.reserve(findings.size());
  for (const auto severity : {model::Severity::kCritical, model::Severity::kWarning, model::Severity::kInfo}) {
    for (auto& finding : findings) {
      if (finding.severity == severity) sorted.push_back(std::move(finding));
    }
  }
  findings = std::move(sorted);
}

}  // namespace

model::Evaluation evaluate(const model::Snapshot& snapshot, history::History& history, const Patterns& patterns,
                           const Thresholds& limits) {
  if (snapshot.clock_measured) history.adjust_to_clock({snapshot.at_ms, snapshot.clock_offset});
  model::Evaluation evaluation;
  evaluation.at_ms = snapshot.at_ms;
  evaluation.cursors.reserve(cursors_in(snapshot));
  observe_quotas(snapshot, limits, history.series());
  // Before the topics, whose weight depends on it; what they store is then that of the poll before.
  observe_disks(snapshot, limits, history.series());
  observe_bookie_status(snapshot, history.series());
  evaluation.disks = disk_outlooks(snapshot, history.series(), limits);
  keep_in_sight(evaluation.disks, snapshot, limits, history.series());
  judge_topics(snapshot, history, patterns, limits, evaluation);
  history.for_each_missing(snapshot.at_ms, [&](std::string_view topic, history::Topic& past) {
    if (snapshot.scope.can_confirm_deletion(topic)) {
      mark_removed(topic, past, snapshot.at_ms, evaluation);
    } else {
      add_removed(topic, past, snapshot.at_ms, evaluation);
    }
  });
  observe_counts(snapshot, limits, history.series());
  observe_bookies(snapshot, limits, history.series());
  observe_stored(snapshot, evaluation.cursors, limits, history.series());
  observe_traffic(snapshot, limits, history.series());
  evaluation.growths = disk_growths(snapshot, evaluation.disks, history.series(), limits);
  evaluation.counts = count_growths(snapshot, history.series(), limits);
  evaluation.thrashing = observe_read_caches(snapshot, limits, history.series());
  evaluation.slow_calls = observe_calls(snapshot, history.series());
  evaluation.garbage = observe_garbage(snapshot, limits, history.series());
  evaluation.unattributed_ledgers = rules::unattributed_ledgers(snapshot);
  judge_cluster({snapshot, evaluation, history, limits}, evaluation);
  sort_worst_first(evaluation.findings);
  return evaluation;
}

}  // namespace tidemark::detect
