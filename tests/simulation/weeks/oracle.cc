#include "oracle.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "age_scenarios.h"
#include "sim/broker/topic.h"
#include "support/test_cluster.h"

namespace tidemark::weeks {
namespace {

using model::State;

constexpr Duration kMaxRefreshInterval = std::chrono::hours{6};
constexpr Duration kMaxUnconfirmed = std::chrono::hours{24};
// Covers a clock skew of up to 90 seconds in either direction at both ends of an idle period.
constexpr Duration kClockTolerance = std::chrono::minutes{4};
constexpr Duration kMinMonitoringGap = std::chrono::minutes{15};
constexpr int kDiscoveryPolls = 6;  // Injected faults can delay topic discovery at startup.
constexpr int kRunsToLearnPeriod = 3;
constexpr Duration kFlapWindow = std::chrono::hours{2};
constexpr std::size_t kMaxAppearances = 6;

bool before(const model::CursorVerdict& verdict, const std::pair<std::string_view, std::string_view>& wanted) {
  return std::pair{verdict.topic, verdict.cursor} < wanted;
}

const model::CursorVerdict* verdict_of(const testing::Evaluated& evaluation, const sim::GroundTruth& truth) {
  const auto& list = evaluation.cursors;
  const auto at = std::lower_bound(
      list.begin(), list.end(), std::pair<std::string_view, std::string_view>(truth.topic, truth.subscription), before);
  return at != list.end() && at->topic == truth.topic && at->cursor == truth.subscription ? &*at : nullptr;
}

}  // namespace

Oracle::Oracle(const sim::World& world, Duration interval, Duration abandoned_after)
    : world_(world), interval_(interval), abandoned_after_(abandoned_after) {}

void Oracle::forget_history() {
  no_trace_before_ = no_trace_counts();
  ages_ = {};
  polls_ = 0;
  present_.clear();
  records_.clear();
}

testing::AgeCheck::NoTraceCounts Oracle::no_trace_counts() const {
  auto counts = ages_.no_trace_counts();
  for (std::size_t i = 0; i < counts.size(); ++i) counts.at(i) += no_trace_before_.at(i);
  return counts;
}

void Oracle::check(const testing::Poll& snapshot, const testing::Evaluated& evaluation,
                   const testing::AgeCheck::Poll& poll) {
  now_ = world_.now();
  poll_before_ms_ = std::exchange(poll_ms_, snapshot.at_ms);
  max_topics_ = std::max(max_topics_, snapshot.topics.size());
  max_cursors_ = std::max(max_cursors_, evaluation.cursors.size());
  cursors_evaluated_ += static_cast<std::int64_t>(evaluation.cursors.size());
  for (const auto& verdict : evaluation.cursors) ++states_.at(static_cast<std::size_t>(verdict.state));
  for (const auto& finding : evaluation.findings) check_flapping(finding);

  check_topics(snapshot);
  const auto truths = test::ground_truth(world_);
  for (const auto& violation : ages_.check(world_, testing::age_reports(evaluation), poll)) {
    const auto truth = std::ranges::find_if(truths, [&](const auto& other) {
      return other.topic == violation.topic && other.subscription == violation.subscription;
    });
    auto subject = truth != truths.end() ? *truth : sim::GroundTruth{};
    subject.topic = violation.topic;
    subject.subscription = violation.subscription;
    violations_.push_back({world_.seed(), now_, violation.reason, subject, violation.verdict});
  }
  std::set<const model::CursorVerdict*> explained;
  for (const auto& truth : truths) {
    auto [at, fresh] = records_[truth.topic].try_emplace(truth.subscription);
    at->second.seen_ms = now_;
    if (fresh) at->second.runs_before = truth.runs;
    if (fresh || at->second.scenario != truth.scenario) ++scenarios_[truth.scenario].cursors;
    at->second.scenario = truth.scenario;
    const auto* view = testing::find_topic(snapshot, truth.topic);
    if (view == nullptr) continue;  // check_topics() reports missing topics.
    CursorCheck c{truth, *view, verdict_of(evaluation, truth), at->second};
    if (c.verdict != nullptr && c.verdict->state == State::kAbandoned) explained.insert(c.verdict);
    check_cursor(c);
  }
  for (const auto& verdict : evaluation.cursors) {
    if (verdict.state != State::kAbandoned || explained.contains(&verdict)) continue;
    // Without fresh broker stats, Tidemark cannot know that the subscription was deleted.
    const auto* view = testing::find_topic(snapshot, verdict.topic);
    if (view == nullptr || view->broker_stats_at_ms != poll_ms_) continue;
    sim::GroundTruth subject;
    subject.topic = verdict.topic;
    subject.subscription = verdict.cursor;
    CursorRecord record;
    CursorCheck c{subject, *view, &verdict, record};
    add_violation(c, "reported as abandoned but has no simulated client");
  }
}

void Oracle::check_topics(const testing::Poll& snapshot) {
  ++polls_;
  for (const auto* topic : world_.topics()) {
    const bool present = testing::find_topic(snapshot, topic->name()) != nullptr;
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
  auto& appearances = appearances_[{std::string(finding.rule_name()), finding.subject}];
  if (std::exchange(appearances.seen_ms, poll_ms_) == poll_before_ms_) return;
  appearances.at.push_back(now_);
  while (now_ - appearances.at.front() > kFlapWindow.count()) appearances.at.pop_front();
  if (appearances.at.size() <= kMaxAppearances) return;
  appearances.at.clear();
  sim::GroundTruth subject;
  subject.topic = finding.subject;
  violations_.push_back({world_.seed(), now_, "finding is flapping", subject, std::string(finding.rule_name())});
}

// True if the topic was loaded, consumed and crashed between two polls, and its daily read is not yet due. Nothing
// records the time of a crash, so the inactivity can be proven only from that read on.
bool Oracle::has_unseen_crash(const CursorCheck& c) const {
  const sim::Topic& topic = *world_.find(c.truth.topic);
  const bool has_open_cursor_ledger = topic.find(c.truth.subscription)->cursor.stored().cursors_ledger_id != -1;
  if (topic.loaded() || !has_open_cursor_ledger) return false;
  const bool has_seen_last_load = c.view.ledgers.find(topic.ledger().last().id) != nullptr;
  return !has_seen_last_load && is_at_or_before(poll_ms_, c.view.internal_info_at_ms + kMaxUnconfirmed);
}

void Oracle::check_cursor(CursorCheck& c) {
  const auto& view = c.view;
  const bool unloaded = view.loaded == model::Loaded::kNo && view.confirmed_unloaded_ms == poll_ms_;
  c.fresh = view.broker_stats_at_ms == poll_ms_ || unloaded;
  const bool read = unloaded ? view.positions_read_since_unload && !has_unseen_crash(c)
                             : view.internal_stats_at_ms == poll_ms_ && view.stats_at_ms == poll_ms_;
  if (read) c.record.last_inspection_ms = now_;
  c.record.polls_connected = c.truth.connected ? c.record.polls_connected + (c.fresh ? 1 : 0) : 0;
  if (c.verdict != nullptr && c.verdict->state == State::kAbandoned) check_false_positive(c);
  if (!c.truth.abandoned_since) return;
  check_false_negative(c);
  check_unloaded_after_crash(c);
  check_never_used(c);
}

void Oracle::check_false_positive(CursorCheck& c) {
  auto& record = c.record;
  if (!std::exchange(record.reported, true)) ++scenarios_[c.truth.scenario].reported;
  if (c.truth.abandoned_since) {
    if (may_be_reported_early(c.truth.scenario)) return;
    const auto idle = Duration{now_ - *c.truth.abandoned_since};
    if (idle + interval_ + kClockTolerance < abandoned_after_) add_violation(c, "reported as abandoned too early");
    return;
  }
  // Allow one poll for Tidemark to notice a consumer that has just reconnected.
  if (c.truth.connected && record.polls_connected <= 1) return;
  const bool period_unknown =
      c.truth.period > abandoned_after_ && c.truth.runs - record.runs_before < kRunsToLearnPeriod && !c.truth.connected;
  if (!period_unknown) return add_violation(c, "reported as abandoned but still in use");
  if (!std::exchange(record.reported_early, true)) ++scenarios_[c.truth.scenario].reported_early;
}

bool Oracle::pins(const sim::GroundTruth& truth) const {
  const auto* topic = world_.find(truth.topic);
  const auto& cursor = topic->find(truth.subscription)->cursor;
  // No API reports the size of the last ledger of an unloaded topic.
  if (!topic->loaded()) return cursor.mark_delete_index() < topic->ledger().last().first_index;
  return cursor.backlog(topic->ledger()) > 0;
}

Duration Oracle::idle_threshold(const sim::GroundTruth& truth) const {
  if (truth.runs < kRunsToLearnPeriod) return abandoned_after_;
  // Tidemark measures both the longest pause and the last activity to within one refresh interval.
  return std::max(abandoned_after_, (truth.longest_pause + kMaxRefreshInterval) * 3 / 2 + kMaxRefreshInterval);
}

void Oracle::check_unloaded_after_crash(CursorCheck& c) {
  const auto& topic = *world_.find(c.truth.topic);
  auto& watched_since_ms = c.record.unloaded_since_ms;
  const bool crashed = topic.find(c.truth.subscription)->cursor.stored().modified_ms < topic.unloaded_ms();
  if (topic.loaded() || !crashed || watched_since_ms < topic.unloaded_ms()) watched_since_ms = 0;
  if (topic.loaded() || !crashed || !c.fresh || c.view.loaded != model::Loaded::kNo ||
      !c.view.positions_read_since_unload)
    return;
  if (watched_since_ms == 0) watched_since_ms = now_;
  if (Duration{now_ - watched_since_ms} < idle_threshold(c.truth) + kClockTolerance + interval_) return;
  const auto state = c.verdict != nullptr ? model::last_known_state(*c.verdict) : State::kUnknown;
  if (state != State::kAbandoned && state != State::kUnused)
    add_violation(c, "subscription was not reported although its topic stayed unloaded after a crash");
}

// Needs no history: the broker shows that no consumer has connected since the topic was loaded.
void Oracle::check_never_used(CursorCheck& c) {
  const auto& topic = *world_.find(c.truth.topic);
  const auto& subscription = *topic.find(c.truth.subscription);
  const auto& cursor = subscription.cursor;
  const bool used = subscription.activity.disconnected_ms != 0 || subscription.activity.reset_ms != 0;
  if (used || !topic.loaded() || cursor.backlog(topic.ledger()) == 0) return;
  const TimeMs since_ms = std::max(
      {topic.loaded_ms(), cursor.stored().created_ms, topic.ledger().published_ms(cursor.mark_delete_index())});
  // Ledger timestamps date a topic load to within one ledger rollover, which Pulsar delays by up to 5%.
  const auto precision = world_.settings().ledgers.max_rollover_age * 21 / 20 + kClockTolerance;
  if (Duration{c.record.last_inspection_ms - since_ms} < abandoned_after_ + precision) return;
  if (c.verdict != nullptr && model::last_known_state(*c.verdict) == State::kAbandoned) return;
  if (c.fresh && ++c.record.polls_never_used > kDiscoveryPolls)
    add_violation(c, "subscription was not reported although it was never used and its backlog is old");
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
  if (c.fresh) {
    // A consumer on a quiet topic could have been connected throughout the gap.
    const bool had_gap = record.empty_at_ms != 0 && now_ - record.empty_at_ms > kMinMonitoringGap.count();
    if (had_gap && record.first_inspection_ms != 0) record.first_inspection_ms = now_;
    record.empty_at_ms = pins(c.truth) ? 0 : now_;
  }
  if (!c.fresh || !pins(c.truth)) return;

  const auto threshold = idle_threshold(c.truth);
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
      {world_.seed(), now_, reason, c.truth, c.verdict != nullptr ? testing::text_of(*c.verdict) : "not evaluated"});
}

std::size_t Oracle::cursors_seen_within(Duration keep) const {
  std::size_t count = 0;
  for (const auto& [topic, records] : records_) {
    for (const auto& [name, record] : records) count += now_ - record.seen_ms <= keep.count() ? 1U : 0U;
  }
  return count;
}

}  // namespace tidemark::weeks
