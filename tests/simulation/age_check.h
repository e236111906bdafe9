#pragma once
// Checks that the confirmed age of an abandoned, idle or unused subscription never exceeds its true age. The true age
// is the time since a consumer was last connected or the subscription was last reset or created.
//
// Activity counts as soon as Tidemark has read a response that can show it:
// - A consumer that is listed in the broker stats counts from then until it disconnects.
// - Other activity counts at the next inspection of the topic.
// - A re-creation counts in the first poll after that inspection in which no request fails.
// NoTrace lists the only activity that does not count.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "base/units.h"
#include "model/finding.h"
#include "model/results/evaluation.h"
#include "model/topic_view.h"
#include "sim/world.h"

namespace tidemark::testing {

// Activity that leaves no trace in any response. Except for the last two, these cases apply only if Tidemark
// had already inspected the subscription. Before that, it has no reason to assume that nothing happened.
enum class NoTrace {
  // A consumer connects and leaves between two polls and acknowledges nothing. The topic is unloaded, or its broker
  // crashes, before the next inspection.
  kVisitThenUnload,
  // An acknowledgment or reset between two polls is written only to an existing cursor ledger, and the broker crashes
  // before the next inspection. It counts again when the topic is loaded.
  kWriteThenCrash,
  // A reset does not change the position. The cursor ledger rolls over, or the topic is unloaded, before the next
  // inspection.
  kResetInPlace,
  // The cursor ledger rolls over between a reset and Tidemark's first inspection, and the topic stays loaded.
  kResetBeforeHistory,
  // A consumer receives messages without acknowledging them, and no poll sees it. Only its last flow request has a
  // timestamp, so the time that it stays after that leaves no trace. See AgeCheck::Poll::has_silent_consumers.
  kSilentConsumer,
};
inline constexpr std::array<std::string_view, 5> kNoTraceNames{
    "visit_then_unload", "write_then_crash", "reset_in_place", "reset_before_history", "silent_consumer"};

// Formats a cursor's state, position and evidence on one line.
inline std::string text_of(const model::CursorVerdict& verdict) {
  std::string text(model::name_of(verdict.state));
  if (verdict.last_state) text += "(" + std::string(model::name_of(*verdict.last_state)) + ")";
  text += " " + std::string(model::name_of(verdict.age.evidence_kind));
  if (verdict.inactivity.since_ms) text += " since=" + std::to_string(*verdict.inactivity.since_ms);
  if (verdict.inactivity.confirmed_since_ms)
    text += " confirmed_since=" + std::to_string(*verdict.inactivity.confirmed_since_ms);
  if (verdict.mark_delete) text += " mark_delete=" + model::to_string(*verdict.mark_delete);
  if (verdict.consumers) text += " consumers=" + std::to_string(*verdict.consumers);
  if (verdict.pinned_entries) text += " pinned=" + std::to_string(*verdict.pinned_entries);
  if (verdict.stale) text += " stale";
  const auto format_value = []<class Value>(const Value& value) {
    if constexpr (std::is_null_pointer_v<Value>) {
      return std::string("null");
    } else if constexpr (std::is_arithmetic_v<Value>) {
      return fmt::format("{}", value);
    } else {
      return std::string(std::string_view(value));
    }
  };
  for (const auto& [name, detail] : verdict.details)
    text += " " + std::string(name) + "=" + std::visit(format_value, detail);
  return text;
}

// What Tidemark has read and concluded about one subscription. Times are on Tidemark's clock, and 0 means never.
struct AgeReport {
  std::string topic;
  std::string subscription;
  int consumers = 0;
  TimeMs consumers_at_ms = 0;
  TimeMs inspected_at_ms = 0;      // When both stats and internalStats were read; 0 if the last inspection was partial.
  TimeMs internal_info_at_ms = 0;  // When internal-info was read.
  TimeMs confirmed_since_ms = 0;   // Set only if the subscription is abandoned, idle or unused.
  // Optional, for messages. Its names point into the evaluation.
  model::SharedOptional<model::CursorVerdict> verdict = {};
};

// Returns a report for every durable subscription. The evaluation must not have skipped idle topics.
inline std::vector<AgeReport> age_reports(const results::Evaluation& evaluation) {
  std::vector<AgeReport> reports;
  const auto any_topic = [](const results::TopicFlags& /*flags*/) { return true; };
  evaluation.for_each_topic_where(any_topic, [&](const results::Topic& result) {
    const std::shared_ptr<const model::TopicView> view = evaluation.find_view(result.name);
    const model::TopicView& topic = *view;
    const TimeMs inspected_at_ms = topic.internal_stats_at_ms == topic.stats_at_ms ? topic.stats_at_ms.value_or(0) : 0;
    for (const auto& cursor : topic.cursors) {
      if (cursor.kind != model::CursorKind::kSubscription) continue;
      AgeReport report{topic.name,
                       cursor.name,
                       cursor.consumers.value_or(0),
                       cursor.consumers_at_ms.value_or(0),
                       inspected_at_ms,
                       topic.internal_info_at_ms.value_or(0)};
      if (topic.loaded == model::Loaded::kNo)
        report.consumers_at_ms = topic.confirmed_unloaded_ms.value_or(0);  // a count of zero
      if (const auto* verdict = result.find(cursor.name);
          verdict->inactivity.since_ms && is_consumerless(verdict->state)) {
        report.verdict = *verdict;
        report.confirmed_since_ms = verdict->inactivity.confirmed_since_ms.value_or(evaluation.at_ms);
      }
      reports.push_back(std::move(report));
    }
  });
  return reports;
}

// Follows one Tidemark instance. Use a new object when that instance loses its history.
class AgeCheck {
 public:
  struct Poll {
    TimeMs started_ms = 0;  // On the cluster's clock.
    Duration skew{0};       // Tidemark's time minus the cluster's time.
    bool requests_failed = false;
    // Enables NoTrace::kSilentConsumer. Leave it off if such consumers stay until their queue is full, which is a
    // trace.
    bool has_silent_consumers = false;
  };
  struct Violation {
    std::string topic;
    std::string subscription;
    std::string reason;
    std::string verdict;

    std::string text() const { return fmt::format("{}: {} [{}]: {}", reason, topic, subscription, verdict); }
  };
  using NoTraceCounts = std::array<std::int64_t, kNoTraceNames.size()>;

  // Call after every poll, before `world` advances. Returns only the first violation of each subscription.
  std::vector<Violation> check(const sim::World& world, const std::vector<AgeReport>& reports, const Poll& poll) {
    // Tidemark dates every response at the start of the poll.
    tolerance_ms_ = std::max(tolerance_ms_, std::abs(poll.skew.count()) + world.now() - poll.started_ms);
    ++polls_;
    std::vector<Violation> violations;
    for (const auto& report : reports) {
      auto& record = records_[report.topic][report.subscription];
      // Tidemark starts a new history for a subscription that was missing from a poll.
      if (std::exchange(record.poll, polls_) != polls_ - 1) record = {.poll = polls_};
      const auto* topic = world.find(report.topic);
      const auto* subscription = topic == nullptr ? nullptr : topic->find(report.subscription);
      const auto reading = reading_of(world, topic, report, poll, record);
      if (subscription == nullptr) continue;
      follow_consumers(world, *topic, *subscription, reading, record);
      follow_resets(*topic, *subscription, reading, record);
      follow_creation(*subscription, reading, record);
      if (reading.inspected) record.inspected_ms = reading.until_ms;
      if (report.confirmed_since_ms == 0) continue;
      if (auto violation = compare(report, record)) violations.push_back(std::move(*violation));
    }
    return violations;
  }

  // Returns how many subscriptions had too high a confirmed age only because of each NoTrace case.
  const NoTraceCounts& no_trace_counts() const { return no_trace_counts_; }

 private:
  // What Tidemark read about a subscription in the current poll.
  struct Reading {
    TimeMs until_ms = 0;  // Responses other than broker stats include all activity up to this time.
    std::optional<int> consumers = {};
    bool inspected = false;
    bool info = false;
    bool requests_failed = false;
    bool has_silent_consumers = false;
  };
  struct Record {
    std::int64_t poll = 0;  // Number of the last poll that listed the subscription.
    TimeMs consumers_at_ms = 0;
    TimeMs inspected_at_ms = 0;
    TimeMs internal_info_at_ms = 0;
    TimeMs inspected_ms = 0;     // Reading::until_ms of the last inspection.
    bool consumer_seen = false;  // Whether the last consumer count that Tidemark read was positive.

    // The latest activity of each kind that is already counted or known to have left no trace.
    TimeMs disconnected_ms = 0;
    TimeMs reset_ms = 0;
    TimeMs moved_ms = 0;
    TimeMs inspected_creation_ms = 0;  // Creation time of the subscription at the last inspection.

    TimeMs active_ms = 0;  // The latest activity that counts.
    std::string_view activity = {};
    TimeMs no_trace_ms = 0;  // The latest activity that left no trace.
    NoTrace no_trace = {};
    bool no_trace_counted = false;
    bool has_violation = false;

    void count(TimeMs at, std::string_view name) {
      if (at <= active_ms) return;
      active_ms = at;
      activity = name;
    }
    void ignore(TimeMs at, NoTrace reason) {
      if (at <= no_trace_ms) return;
      no_trace_ms = at;
      no_trace = reason;
    }
  };

  static Reading reading_of(const sim::World& world, const sim::Topic* topic, const AgeReport& report, const Poll& poll,
                            Record& record) {
    const auto is_new = [](TimeMs& before, TimeMs at) { return at != 0 && std::exchange(before, at) != at; };
    Reading reading{.until_ms = poll.started_ms,
                    .requests_failed = poll.requests_failed,
                    .has_silent_consumers = poll.has_silent_consumers};
    // A simulation step that runs during the poll dates its events up to a quarter of a step earlier.
    const auto step_ms = world.step_length().count();
    if (world.now() / step_ms != poll.started_ms / step_ms) reading.until_ms -= step_ms / 4;
    if (is_new(record.consumers_at_ms, report.consumers_at_ms)) reading.consumers = report.consumers;
    reading.info = is_new(record.internal_info_at_ms, report.internal_info_at_ms);
    const bool unloaded = topic != nullptr && !topic->loaded() && topic->unloaded_ms() <= reading.until_ms;
    reading.inspected = is_new(record.inspected_at_ms, report.inspected_at_ms) || (reading.info && unloaded);
    return reading;
  }

  // Returns true if a position update at time `at` is stored only in the cursor ledger of an unloaded topic.
  static bool only_in_cursor_ledger(const sim::Topic& topic, const sim::SimSubscription& subscription, TimeMs at) {
    const auto& stored = subscription.cursor.stored();
    return !topic.loaded() && stored.cursors_ledger_id >= 0 && stored.modified_ms < at;
  }

  static void follow_consumers(const sim::World& world, const sim::Topic& topic,
                               const sim::SimSubscription& subscription, const Reading& reading, Record& record) {
    const auto step_ms = world.step_length().count();
    const TimeMs listed_until_ms = reading.until_ms - world.settings().stats_period.count() - step_ms / 4;
    const bool seen = record.consumer_seen;
    if (reading.consumers) record.consumer_seen = *reading.consumers > 0;
    const bool connected = topic.loaded() && !subscription.consumers.empty();
    if (connected && reading.consumers && subscription.consumers.front().connected_ms < listed_until_ms)
      record.count(listed_until_ms, "a consumer was connected");

    const TimeMs left_ms = subscription.activity.disconnected_ms;
    if (left_ms <= record.disconnected_ms || left_ms > reading.until_ms) return;
    const TimeMs acked_ms = subscription.activity.acked_ms;
    if (record.inspected_ms != 0 && !seen && !record.consumer_seen) {
      if (acked_ms <= record.inspected_ms && topic.unloaded_ms() >= left_ms) {
        record.disconnected_ms = left_ms;
        return record.ignore(left_ms, NoTrace::kVisitThenUnload);
      }
      if (only_in_cursor_ledger(topic, subscription, acked_ms)) return record.ignore(left_ms, NoTrace::kWriteThenCrash);
    }
    if (!reading.inspected && !(seen && reading.consumers)) return;
    record.disconnected_ms = left_ms;
    if (acked_ms <= left_ms) record.count(acked_ms, "a consumer acknowledged");
    const bool left_unacknowledged = subscription.cursor.read_index() > subscription.cursor.mark_delete_index();
    if (reading.has_silent_consumers && !seen && topic.loaded() && left_unacknowledged) {
      record.count(std::min(subscription.flow_ms, left_ms), "a consumer requested messages");
      return record.ignore(left_ms, NoTrace::kSilentConsumer);
    }
    // A simulated consumer leaves before the step publishes its entries, which are dated back to the previous step.
    record.count(left_ms - step_ms * 3 / 2, "a consumer was connected");
  }

  static void follow_resets(const sim::Topic& topic, const sim::SimSubscription& subscription, const Reading& reading,
                            Record& record) {
    const auto& activity = subscription.activity;
    const auto follow = [&](TimeMs at, TimeMs& handled_ms, bool moved) {
      if (at <= handled_ms || at > reading.until_ms) return;
      const bool unloaded = topic.unloaded_ms() >= at;
      const bool rolled_over = !unloaded && subscription.cursor.ledger_switched_ms() >= at;
      const bool has_history = record.inspected_ms != 0;
      if (has_history && !moved && (rolled_over || unloaded)) {
        record.ignore(at, NoTrace::kResetInPlace);
      } else if (has_history && only_in_cursor_ledger(topic, subscription, at)) {
        return record.ignore(at, NoTrace::kWriteThenCrash);
      } else if (!reading.inspected) {
        return;
      } else if (!has_history && rolled_over) {
        record.ignore(at, NoTrace::kResetBeforeHistory);
      } else {
        record.count(at, "the cursor was reset");
      }
      handled_ms = at;
    };
    follow(activity.moved_ms, record.moved_ms, true);
    if (activity.reset_ms != activity.moved_ms) follow(activity.reset_ms, record.reset_ms, false);
  }

  static void follow_creation(const sim::SimSubscription& subscription, const Reading& reading, Record& record) {
    const TimeMs created_ms = subscription.cursor.stored().created_ms;
    if (created_ms > reading.until_ms) return;
    const bool first_inspection = reading.inspected && record.inspected_ms == 0;
    const bool info_was_due = record.inspected_creation_ms == created_ms && !reading.requests_failed;
    if (first_inspection || reading.info || info_was_due) record.count(created_ms, "the subscription was created");
    if (reading.inspected) record.inspected_creation_ms = created_ms;
  }

  std::optional<Violation> compare(const AgeReport& report, Record& record) {
    const TimeMs latest_ms = report.confirmed_since_ms + tolerance_ms_;
    if (record.active_ms <= latest_ms) {
      if (record.no_trace_ms > latest_ms && !std::exchange(record.no_trace_counted, true))
        ++no_trace_counts_.at(static_cast<std::size_t>(record.no_trace));
      return std::nullopt;
    }
    if (std::exchange(record.has_violation, true)) return std::nullopt;
    const Duration excess{record.active_ms - report.confirmed_since_ms};
    return Violation{
        report.topic, report.subscription,
        fmt::format("confirmed age exceeds the true age by {} ({} at {})", format_duration(excess), record.activity,
                    record.active_ms),
        report.verdict ? text_of(*report.verdict) : fmt::format("confirmed_since={}", report.confirmed_since_ms)};
  }

  std::map<std::string, std::map<std::string, Record>> records_;  // Keyed by topic and subscription.
  std::int64_t polls_ = 0;
  std::int64_t tolerance_ms_ = 0;
  NoTraceCounts no_trace_counts_{};
};

}  // namespace tidemark::testing
