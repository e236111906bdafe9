#include "advice/cursor_steps.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "advice/dispatch.h"
#include "base/formats/text/display_text.h"
#include "base/formats/text/escape.h"
#include "base/units.h"
#include "detector/naming/name_glob.h"
#include "model/consumer_identity.h"

namespace tidemark::advice {
namespace {

using formats::quote_for_shell;

// Only `tidemark plan` reads messages, so only it can recognize a dead-letter topic that has a custom name.
constexpr std::string_view kDeadLetterCaveat = "The plan skips a topic if it finds dead letters.";

// Returns a --subscription pattern that matches the backlog's subscriptions.
std::string make_subscription_glob(const Backlog& backlog) {
  const auto& one = backlog.largest;
  return backlog.has_several_names ? detector::group_name_to_glob(one.group) : detector::escape_as_glob(one.cursor);
}

bool are_on_one_topic(std::span<const Backlog* const> backlogs) {
  const std::string_view topic = results::topic_of(backlogs.front()->largest);
  return std::ranges::all_of(backlogs, [&](const Backlog* one) {
    return !one->has_several_topics && results::topic_of(one->largest) == topic;
  });
}

// Returns the option that limits a plan to the backlog's topic, or else to its namespace.
std::string scope_option(const Backlog& backlog, bool selects_topic) {
  const std::string_view topic = results::topic_of(backlog.largest);
  if (selects_topic) return "\n--topic " + quote_for_shell(topic);
  return "\n--namespace " + quote_for_shell(model::namespace_of(topic));
}

// True if the namespace and one name select the backlog's subscription, and are known to select no other.
bool has_unique_name(const Situation& situation, const Backlog& backlog) {
  if (situation.snapshot.filtered || backlog.has_several_names) return false;
  results::Filter same_name;
  same_name.ns = model::namespace_of(backlog.largest.topic);
  same_name.name = backlog.largest.cursor;
  int count = 0;
  situation.evaluation.for_each_subscription(same_name, [&](const results::Subscription&) { ++count; });
  return count == 1;
}

// Returns the options that make `tidemark plan` select these backlogs. They never combine --topic with an exact name.
// That would waive the check for recent use, and a consumer can return before the operator runs the command.
std::string plan_filter_options(const Situation& situation, std::span<const Backlog* const> backlogs) {
  const auto is_unique = [&](const Backlog* one) { return has_unique_name(situation, *one); };
  const bool selects_topic = are_on_one_topic(backlogs) && !std::ranges::all_of(backlogs, is_unique);
  std::set<std::string> globs;
  for (const Backlog* backlog : backlogs) {
    if (selects_topic && !backlog->has_several_names) {
      globs.insert(detector::inexact_glob_for(backlog->largest.cursor));
    } else {
      globs.insert(make_subscription_glob(*backlog));
    }
  }
  std::string options = scope_option(*backlogs.front(), selects_topic);
  for (const std::string& glob : globs) options += "\n--subscription " + quote_for_shell(glob);
  return options;
}

// Returns the display name of several backlogs, such as "'audit' on shop/orders/created and 2 more groups".
std::string format_backlog_names(std::span<const Backlog* const> backlogs) {
  std::set<std::pair<std::string_view, std::string_view>> groups;
  for (const auto* one : backlogs)
    groups.emplace(model::namespace_of(one->largest.topic), name_pattern_or_name(one->largest));
  if (groups.size() == 2 && backlogs.size() == 2)
    return backlogs[0]->display_label() + " and " + backlogs[1]->display_label();
  return backlogs.front()->display_label() +
         (groups.size() > 1 ? " and " + counted(groups.size() - 1, "more group") : "");
}

// Builds the recommended Action for backlogs that one step can address. Its text describes the largest subscription.
class CursorSteps {
 public:
  CursorSteps(const Situation& situation, std::span<const Backlog* const> backlogs)
      : situation_(situation), backlogs_(backlogs) {}

  Action choose(bool offers_removal) const {
    switch (backlogs_.front()->cause) {
      case BacklogCause::kLeak:
        return remove_leaks();
      case BacklogCause::kIdle:
      case BacklogCause::kJustUsed:
        return offers_removal ? start_or_remove() : ask_about_consumer();
      case BacklogCause::kScheduledJob:
        return {Step::kWatchBacklog, display_name_,
                fmt::format("Wait for the next run of {}, which is within its usual pause.", display_name_)};
      case BacklogCause::kKept:
        return ask_about_kept_backlog();
      case BacklogCause::kPartlyConsumed:
        return {Step::kSubscribeToAllPartitions, display_name_,
                fmt::format("Make the consumers of {} subscribe to every partition. It is {} on {} of {}.",
                            display_name_, model::name_of(cursor_.state), cursor_.partitions.count_in_worst_state,
                            cursor_.partitions.count)};
      case BacklogCause::kUnread:
        return is_in_namespace_over_memory_limit() ? raise_memory_limit() : reach_brokers();
      case BacklogCause::kUnloaded:
        return {Step::kLoadTopic, display_name_,
                fmt::format("Load the topic of {}, whose backlog is unknown while it is unloaded. This resets the "
                            "topic's activity timestamps.",
                            display_name_),
                situation_.invocation.scan_and_load(topic_)};
      case BacklogCause::kUnacknowledged:
        return fix_acknowledgments();
      case BacklogCause::kStalled:
        return end_stall();
      case BacklogCause::kLagging:
        return catch_up();
      case BacklogCause::kDelayed:
        return {Step::kAwaitDelayed, display_name_,
                fmt::format("Wait until the delayed messages of {} are due. Until then, the broker keeps all later "
                            "messages too, so give long delays a topic of their own.{}",
                            display_name_, backlog_age_sentence())};
      case BacklogCause::kReplication:
        return restore_replication();
      case BacklogCause::kTopicCompaction:
        return {Step::kFixTopicCompaction, display_name_,
                fmt::format("Find out why topic compaction does not advance {}.{} See docs/runbooks/stuck.md#stalled.",
                            display_name_,
                            cursor_.symptom == model::Symptom::kCompactionFails ? " Its last run failed." : ""),
                pulsar_admin("topics compaction-status", cursor_.topic)};
      case BacklogCause::kDeduplication:
        break;
    }
    return {Step::kSnapshotDeduplication, display_name_,
            fmt::format("Take regular deduplication snapshots to advance {}.", display_name_),
            pulsar_admin("topicPolicies set-deduplication-snapshot-interval\n--interval 60", topic_)};
  }

 private:
  // Returns a sentence on the backlog's age with a leading space, or an empty string.
  std::string backlog_age_sentence() const {
    if (cursor_.backlog_age_ms.value_or(0) < 1000) return {};
    return fmt::format(" Its backlog is at least {} old.", format_duration(Duration{*cursor_.backlog_age_ms}));
  }

  Action remove_leaks() const {
    // Every scan suggests this removal again, even if the operator has declined it. If there is plenty of disk space,
    // explain how to keep a subscription permanently.
    const auto* hint = assess_disk_headroom(situation_) == DiskHeadroom::kAmple
                           ? " (set the property tidemark.keep on any subscription that must stay)"
                           : "";
    return {Step::kRemoveLeaks, display_name_,
            fmt::format("Plan the removal of {}{}, for your approval.", display_name_, hint),
            situation_.invocation.default_plan()};
  }

  // Suggests starting the consumers or removing the subscriptions. Uses one plan per namespace, because a subscription
  // of the same name may be in use in another namespace.
  Action start_or_remove() const {
    constexpr std::size_t kMaxPlans = 4;
    constexpr std::size_t kMaxGlobs = 12;
    std::map<std::string_view, std::vector<const Backlog*>> by_namespace;
    for (const auto* backlog : backlogs_) by_namespace[model::namespace_of(backlog->largest.topic)].push_back(backlog);
    auto summary =
        fmt::format("Start the consumers of {} if they are still needed. Otherwise plan the removal.", display_name_);
    std::vector<std::string> selections;
    if (backlogs_.size() > kMaxGlobs || by_namespace.size() > kMaxPlans) {
      summary += " The plan lists all subscriptions without a consumer, so approve only the groups that you know.";
      std::string scope;
      if (by_namespace.size() == 1) scope = scope_option(*backlogs_.front(), are_on_one_topic(backlogs_));
      selections = {scope + "\n--subscription '*'"};
    } else {
      for (const auto& [ns, backlogs] : by_namespace) selections.push_back(plan_filter_options(situation_, backlogs));
    }
    return {Step::kStartOrRemove, display_name_, summary, situation_.invocation.plans(selections)};
  }

  Action ask_about_consumer() const {
    const auto& first = *backlogs_.front();
    const bool is_group = first.has_several_names || first.has_several_topics;
    return {Step::kAskAboutConsumer, display_name_,
            fmt::format("Ask {} whether the consumer of {} will return.{}", cursor_.owner.value_or("the owner"),
                        display_name_, backlog_age_sentence()),
            situation_.invocation.explain(is_group ? model::namespace_of(topic_) : topic_,
                                          is_group ? make_subscription_glob(first) : std::string(cursor_.cursor))};
  }

  Action ask_about_kept_backlog() const {
    std::string reason = cursor_.silence ? "silenced" : "allowed to be idle this long (detect.overrides)";
    if (cursor_.protection != model::Protection::kNone)
      reason = fmt::format("protected: {}", descriptor_of(cursor_.protection).reason);
    return {Step::kAskAboutKeptBacklog, display_name_,
            fmt::format("Keep {}, and ask its owner about the backlog. It is {}.{}", display_name_, reason,
                        backlog_age_sentence())};
  }

  bool is_in_namespace_over_memory_limit() const {
    const auto& namespaces = situation_.snapshot.namespaces;
    const auto found = namespaces.find(std::string(model::namespace_of(cursor_.topic)));
    return found != namespaces.end() && found->second.oversized_topics > 0;
  }

  Action raise_memory_limit() const {
    return {Step::kReachBrokers, display_name_,
            fmt::format("Raise memory.max_bytes and restart Tidemark. The state of {} is unknown, and its namespace "
                        "has subscriptions that are not monitored.",
                        backlogs_.front()->display_label())};
  }

  Action reach_brokers() const {
    const auto* known = is_consumerless(cursor_.state)
                            ? "has no consumer on the partitions that were read, but a plan needs all of them"
                            : "may have a backlog, but its broker could not be read";
    return {Step::kReachBrokers, display_name_,
            fmt::format("Scan again through the Pulsar proxy, or from a host that reaches all brokers. {} {}.",
                        backlogs_.front()->display_label(), known),
            situation_.invocation.check()};
  }

  // True if the acknowledgment hole already existed when the consumer connected. The margin excludes the first consumer
  // of a new subscription, which connects moments after the cursor is created.
  bool ack_hole_predates_connection(std::optional<TimeMs> connected_ms) const {
    constexpr TimeMs kMarginMs = 60'000;
    if (cursor_.state != model::State::kAckHole || !cursor_.age.since_ms) return false;
    const auto published_ms = cursor_.backlog_age_ms > 0 ? situation_.evaluation.at_ms - *cursor_.backlog_age_ms : 0;
    return connected_ms > std::max(*cursor_.age.since_ms, published_ms) + kMarginMs;
  }

  Action fix_acknowledgments() const {
    const auto dispatch = collect_dispatch_stats(situation_, cursor_);
    if (ack_hole_predates_connection(dispatch.connected_since_ms)) {
      const auto summary = fmt::format(
          "Run this command to see why {} does not acknowledge the oldest message of {}. A restart has not helped: the "
          "cursor has been stuck for {}, and every consumer connected within the last {}. It has {}. Fix the consumer "
          "so that it handles such messages.",
          cursor_.holder ? consumer_identity_text(*cursor_.holder) : "the consumer", display_name_,
          time_since(*cursor_.age.since_ms), time_since(*dispatch.connected_since_ms),
          counted(cursor_.hole ? cursor_.hole->holes : 1, "ack hole"));
      return {Step::kFixAcknowledgments, display_name_, summary,
              pulsar_admin(
                  fmt::format("topics peek-messages\n--subscription {}\n--count 1", quote_for_shell(cursor_.cursor)),
                  cursor_.topic)};
    }
    if (cursor_.symptom == model::Symptom::kNoAcknowledgment) {
      return {Step::kFixAcknowledgments, display_name_,
              fmt::format("Check that {} acknowledges the messages of {}. A job that commits only at a checkpoint, or "
                          "by seek, looks the same until its next commit.{}",
                          cursor_.holder ? consumer_identity_text(*cursor_.holder) : "the consumer", display_name_,
                          dispatch.text())};
    }
    const auto summary =
        cursor_.holder
            ? fmt::format("Restart or fix {}, which holds unacknowledged messages of {}.",
                          consumer_identity_text(*cursor_.holder), display_name_)
            : fmt::format("Find the consumer of {} that does not acknowledge, and fix or restart it.", display_name_);
    return {Step::kFixAcknowledgments, display_name_, summary + dispatch.text()};
  }

  Action end_stall() const {
    const auto& bookies = situation_.snapshot.bookies;
    const auto down = std::ranges::find_if(bookies, &model::BookieView::down);
    const auto rates = collect_dispatch_stats(situation_, cursor_).text();
    if (cursor_.symptom == model::Symptom::kOpenTransaction) {
      return {Step::kEndStall, display_name_,
              fmt::format("Make the producer end the open transaction that blocks {}.{}", display_name_, rates)};
    }
    if (cursor_.symptom == model::Symptom::kBookiesDown && down != bookies.end()) {
      return {Step::kInspectStall, display_name_,
              fmt::format("Start bookie {}, which may store the backlog of {}.{}", down->name, display_name_, rates)};
    }
    return {Step::kInspectStall, display_name_,
            fmt::format("Search the broker log for why {} does not advance.{}", display_name_, rates)};
  }

  Action catch_up() const {
    const auto dispatch = collect_dispatch_stats(situation_, cursor_);
    if (dispatch.is_throttled()) {
      return {Step::kCatchUp, display_name_,
              fmt::format("Raise the dispatch rate limit that throttles {}. More consumers would not help.{}",
                          display_name_, dispatch.text()),
              Command(fmt::format("pulsar-admin topicPolicies get-dispatch-rate --applied\n{0}\n&& pulsar-admin "
                                  "topicPolicies get-subscription-dispatch-rate --applied\n--subscription {1}\n{0}",
                                  quote_for_shell(topic_), quote_for_shell(cursor_.cursor)))};
    }
    const bool falls_behind = cursor_.state == model::State::kLagging || cursor_.growth_bytes_per_day > 0;
    if (!falls_behind && dispatch.rate_out >= dispatch.rate_in)
      return {Step::kWatchBacklog, display_name_,
              fmt::format("Scan again later, to see whether {} catches up.{}", display_name_, dispatch.text())};
    return {Step::kCatchUp, display_name_,
            fmt::format("Speed up the consumers of {} until they have caught up.{}", display_name_, dispatch.text())};
  }

  Action restore_replication() const {
    const auto* state = cursor_.symptom == model::Symptom::kDisconnected ? " The replicator is not connected." : "";
    return {Step::kRestoreReplication, display_name_,
            fmt::format("Make sure that the remote cluster receives the backlog of {}.{}{}", display_name_, state,
                        backlog_age_sentence())};
  }

  std::string time_since(TimeMs at) const {
    return format_duration(Duration{std::max<TimeMs>(0, situation_.evaluation.at_ms - at)});
  }

  const Situation& situation_;
  std::span<const Backlog* const> backlogs_;
  const results::Subscription& cursor_ = backlogs_.front()->largest;
  const std::string_view topic_ = results::topic_of(cursor_);
  const std::string display_name_ = format_backlog_names(backlogs_);
};

}  // namespace

Action cursor_step(const Situation& situation, std::span<const Backlog* const> backlogs, bool offers_removal) {
  return CursorSteps(situation, backlogs).choose(offers_removal);
}

Action single_removal_step(const Situation& situation, const Backlog& backlog) {
  return {Step::kRemoveLeaks, backlog.display_label(),
          fmt::format("If {} is no longer needed, plan its removal. {}", backlog.display_label(), kDeadLetterCaveat),
          situation.invocation.plans({plan_filter_options(situation, std::array{&backlog})})};
}

std::string consumer_identity_text(const model::ConsumerIdentity& consumer) {
  return "consumer " + consumer.name + (consumer.address.empty() ? "" : " at " + consumer.address);
}

}  // namespace tidemark::advice
