#include "oracle.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>
#include <variant>

#include "model/lookup.h"
#include "sim/broker/topic.h"

namespace tidemark::weeks {
namespace {

using model::State;

constexpr Duration kMaxRefreshInterval = std::chrono::hours{6};
constexpr Duration kMaxUnconfirmed = std::chrono::hours{24};
// Covers a clock skew of up to 90 seconds in either direction at both ends of an idle period.
constexpr Duration kClockTolerance = std::chrono::minutes{4};
constexpr int kDiscoveryPolls = 6;  // Injected faults can delay topic discovery at startup.
constexpr int kRunsToLearnPeriod = 3;
constexpr Duration kFlapWindow = std::chrono::hours{2};
constexpr std::size_t kMaxAppearances = 6;

template <class... Kinds>
struct Overloaded : Kinds... {
  using Kinds::operator()...;
};

std::string text_of(const model::Fact& fact) {
  return std::visit(Overloaded{[](std::nullptr_t) { return std::string("null"); },
                               [](bool flag) { return std::string(flag ? "true" : "false"); },
                               [](std::int64_t number) { return std::to_string(number); },
                               [](double number) { return std::to_string(number); },
                               [](std::string_view text) { return std::string(text); }},
                    fact);
}

bool before(const model::CursorVerdict& verdict, const std::pair<std::string_view, std::string_view>& wanted) {
  return std::pair{verdict.topic.view(), verdict.cursor.view()} < wanted;
}

const model::CursorVerdict* verdict_of(const model::Evaluation& evaluation, const sim::GroundTruth& truth) {
  const auto& list = evaluation.cursors;
  const auto at = std::lower_bound(
      list.begin(), list.end(), std::pair<std::string_view, std::string_view>(truth.topic, truth.subscription), before);
  return at != list.end() && at->topic == truth.topic && at->cursor == truth.subscription ? &*at : nullptr;
}

}  // namespace

std::string text_of(const model::CursorVerdict& verdict) {
  std::string text(model::name_of(verdict.state));
  if (verdict.last_state) text += "(" + std::string(model::name_of(*verdict.last_state)) + ")";
  text += " " + std::string(model::name_of(verdict.evidence_kind));
  if (verdict.since_ms) text += " since=" + std::to_string(*verdict.since_ms);
  if (verdict.mark_delete) text += " mark_delete=" + model::to_string(*verdict.mark_delete);
  if (verdict.consumers) text += " consumers=" + std::to_string(*verdict.consumers);
  if (verdict.pinned_entries) text += " pinned=" + std::to_string(*verdict.pinned_entries);
  if (verdict.stale) text += " stale";
  for (const auto& [name, fact] : verdict.evidence) text += " " + std::string(name) + "=" + text_of(fact);
  return text;
}

Oracle::Oracle(const sim::World& world, Duration interval, Duration abandoned_after)
    : world_(world), interval_(interval), abandoned_after_(abandoned_after) {}

void Oracle::check(const model::Snapshot& snapshot, const model::Evaluation& evaluation) {
  now_ = world_.now();
  poll_before_ms_ = std::exchange(poll_ms_, snapshot.at_ms);
  max_topics_ = std::max(max_topics_, snapshot.topics.size());
  max_cursors_ = std::max(max_cursors_, evaluation.cursors.size());
  cursors_evaluated_ += static_cast<std::int64_t>(evaluation.cursors.size());
  for (const auto& verdict : evaluation.cursors) ++states_.at(static_cast<std::size_t>(verdict.state));
  for (const auto& finding : evaluation.findings) check_flapping(finding);

  check_topics(snapshot);
  const auto truths = world_.ground_truth();
  std::set<const model::CursorVerdict*> explained;
  for (const auto& truth : truths) {
    auto [at, fresh] = records_[truth.topic].try_emplace(truth.subscription);
    at->second.seen_ms = now_;
    if (fresh || at->second.scenario != truth.scenario) ++scenarios_[truth.scenario].cursors;
    at->second.scenario = truth.scenario;
    const auto* view = model::find_topic(snapshot, truth.topic);
    if (view == nullptr) continue;  // check_topics() reports missing topics.
    CursorCheck c{truth, *view, verdict_of(evaluation, truth), at->second};
    if (c.verdict != nullptr && c.verdict->state == State::kAbandoned) explained.insert(c.verdict);
    check_cursor(c);
  }
  for (const auto& verdict : evaluation.cursors) {
    if (verdict.state != State::kAbandoned || explained.contains(&verdict)) continue;
    // Without fresh broker stats, Tidemark cannot know that the subscription was deleted.
    const auto* view = model::find_topic(snapshot, verdict.topic);
    if (view == nullptr || view->broker_stats_at_ms != poll_ms_) continue;
    sim::GroundTruth subject;
    subject.topic = verdict.topic.str();
    subject.subscription = verdict.cursor.str();
    CursorRecord record;
    CursorCheck c{subject, *view, &verdict, record};
    add_violation(c, "reported as abandoned but has no simulated client");
  }
}

void Oracle::check_topics(const model::Snapshot& snapshot) {
  ++polls_;
  for (const auto* topic : world_.topics()) {
    const bool present = model::find_topic(snapshot, topic->name()) != nullptr;
    if (!present && polls_ <= kDiscoveryPolls && !present_.contains(topic->name())) continue;
    const bool was_present = std::exchange(present_.try_emplace(topic->name(), true).first->second, present);
    if (present || !was_present) continue;
    sim::GroundTruth subject;
    subject.topic = topic->name();
    violations_.push_back({world_.seed(), now_, "topic is missing from the snapshot", subject, "not evaluated"});
  }
}

void Oracle::check_flapping(const model::Finding& finding) {
  if (finding.severity < model::Severity::kWarning) return;
  auto& appearances = appearances_[{std::string(finding.rule), finding.subject}];
  if (std::exchange(appearances.seen_ms, poll_ms_) == poll_before_ms_) return;
  appearances.at.push_back(now_);
  while (now_ - appearances.at.front() > kFlapWindow.count()) appearances.at.pop_front();
  if (appearances.at.size() <= kMaxAppearances) return;
  appearances.at.clear();
  sim::GroundTruth subject;
  subject.topic = finding.subject;
  violations_.push_back({world_.seed(), now_, "finding is flapping", subject, std::string(finding.rule)});
}

void Oracle::check_cursor(CursorCheck& c) {
  const auto& view = c.view;
  const bool unloaded = view.loaded == model::Loaded::kNo && view.absent_at_ms == poll_ms_;
  c.fresh = view.broker_stats_at_ms == poll_ms_ || unloaded;
  const bool read = unloaded ? view.read_since_absent : view.internal_at_ms == poll_ms_ && view.stats_at_ms == poll_ms_;
  if (read) c.record.last_inspection_ms = now_;
  c.record.polls_connected = c.truth.connected ? c.record.polls_connected + (c.fresh ? 1 : 0) : 0;
  if (c.verdict != nullptr && c.verdict->state == State::kAbandoned) check_false_positive(c);
  if (c.truth.abandoned_since) check_false_negative(c);
}

void Oracle::check_false_positive(CursorCheck& c) {
  auto& record = c.record;
  if (!std::exchange(record.reported, true)) ++scenarios_[c.truth.scenario].reported;
  if (c.truth.abandoned_since) {
    const auto idle = Duration{now_ - *c.truth.abandoned_since};
    if (idle + interval_ + kClockTolerance < abandoned_after_) add_violation(c, "reported as abandoned too early");
    return;
  }
  // Allow one poll for Tidemark to notice a consumer that has just reconnected.
  if (c.truth.connected && record.polls_connected <= 1) return;
  const bool period_unknown =
      c.truth.period > abandoned_after_ && c.truth.runs < kRunsToLearnPeriod && !c.truth.connected;
  if (!period_unknown) return add_violation(c, "reported as abandoned but still in use");
  if (!std::exchange(record.reported_early, true)) ++scenarios_[c.truth.scenario].reported_early;
}

bool Oracle::pins(const sim::GroundTruth& truth) const {
  const auto* topic = world_.find(truth.topic);
  const auto& cursor = topic->find(truth.subscription)->cursor;
  // No API reports the size of the last ledger of an unloaded topic.
  if (!topic->loaded()) return cursor.index() < topic->ledger().last().first_index;
  return cursor.backlog(topic->ledger()) > 0;
}

void Oracle::check_false_negative(CursorCheck& c) {
  auto& record = c.record;
  const TimeMs last_activity = *c.truth.abandoned_since;
  if (record.last_activity_ms != last_activity) {
    record.last_activity_ms = last_activity;
    record.first_inspection_ms = 0;
    record.polls_due = 0;
    record.unconfirmed_since_ms = 0;
  }
  if (record.first_inspection_ms == 0 && record.last_inspection_ms >= last_activity + interval_.count())
    record.first_inspection_ms = record.last_inspection_ms;
  if (!c.fresh || !pins(c.truth)) return;

  auto threshold = abandoned_after_;
  // Tidemark measures both the longest pause and the last activity to within one refresh interval.
  if (c.truth.runs >= kRunsToLearnPeriod)
    threshold = std::max(threshold, (c.truth.longest_pause + kMaxRefreshInterval) * 3 / 2 + kMaxRefreshInterval);
  const TimeMs due = std::max(last_activity, record.first_inspection_ms) + threshold.count() + kClockTolerance.count();
  if (now_ < due) return;
  const bool detected =
      c.verdict != nullptr && (c.verdict->state == State::kAbandoned || c.verdict->last_state == State::kAbandoned);
  if (detected) {
    if (record.polls_due == 0 || record.unconfirmed_since_ms != 0) slowest_ = std::max(slowest_, Duration{now_ - due});
    record.unconfirmed_since_ms = 0;
    ++record.polls_due;
    return;
  }
  if (record.unconfirmed_since_ms == 0) record.unconfirmed_since_ms = now_;
  // Topic details stay valid for the topic's refresh interval plus two polls.
  const auto valid_for = c.view.refresh_interval + 2 * interval_;
  const bool confirmed = record.first_inspection_ms != 0 && now_ - record.last_inspection_ms <= valid_for.count();
  if (confirmed && record.polls_due++ >= 1) return add_violation(c, "abandoned subscription was not reported");
  if (now_ - record.unconfirmed_since_ms >= kMaxUnconfirmed.count())
    add_violation(c, "abandoned subscription was not inspected for a day");
}

// Records only the first violation for each cursor.
void Oracle::add_violation(CursorCheck& c, const std::string& reason) {
  if (std::exchange(c.record.has_violation, true)) return;
  violations_.push_back(
      {world_.seed(), now_, reason, c.truth, c.verdict != nullptr ? text_of(*c.verdict) : "not evaluated"});
}

std::size_t Oracle::cursors_seen_within(Duration keep) const {
  std::size_t count = 0;
  for (const auto& [topic, records] : records_) {
    for (const auto& [name, record] : records) count += now_ - record.seen_ms <= keep.count() ? 1U : 0U;
  }
  return count;
}

}  // namespace tidemark::weeks
