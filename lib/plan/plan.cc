#include "plan/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <utility>

#include "base/lookup.h"
#include "base/units.h"
#include "detector/bookie/disks.h"
#include "detector/cursor/verdict.h"
#include "detector/forecast/topic_projection.h"
#include "history/cursor/observation.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/snapshot.h"
#include "plan/expiration_advice.h"
#include "plan/plan_groups.h"
#include "plan/plan_notices.h"
#include "plan/planner.h"
#include "plan/risks.h"
#include "pulsar/retention/pins.h"
#include "pulsar/retention/protection.h"
#include "pulsar/retention/removal.h"

namespace tidemark::plan {
namespace {

// Shows the warning in the plan, so that an approval covers its cautions.
void add_warning(PlannedRemoval& removal, const Warning& warning) {
  removal.cautions.merge(warning.cautions());
  removal.notes.warnings.insert(warning);
}

// A planned removal from one partition or non-partitioned topic.
struct TopicRemoval {
  PlannedGroup* group;
  PlannedRemoval* removal;
  PlannedCursor* cursor;
};
using TopicRemovals = std::vector<TopicRemoval>;

template <class Names>
Names collect_subscription_names(const TopicRemovals& removals) {
  Names names;
  for (const auto& entry : removals) names.insert(names.end(), entry.removal->subscription);
  return names;
}

// Notes an open ledger that only several groups of the plan free together.
void note_shared_open_ledger(const results::Topic& topic, const TopicRemovals& removals) {
  std::map<std::string_view, PlannedGroup*> groups;  // by subscription name
  for (const TopicRemoval& entry : removals) groups[entry.removal->subscription] = entry.group;
  for (const model::FreedByRemoval::Chain& chain : topic.freed.chains) {
    if (chain.empty() || chain.back().frees.after_rollover_bytes == 0) continue;
    std::set<PlannedGroup*> holders;
    for (const auto& step : chain) holders.insert(groups[topic.cursors[step.cursor].cursor]);
    if (holders.size() == 1 || holders.contains(nullptr)) continue;
    for (PlannedGroup* group : holders) {
      if (group->overlap.empty())
        group->overlap = "Shares an open ledger with other groups, which must be removed too.";
    }
  }
}

std::string retention_text(const model::Policy<model::Retention>& policy) {
  if (!policy.value) return "unknown";
  if (*policy.value == model::Retention{})
    return policy.source == model::PolicySource::kTopic ? "none (topic policy)" : "";
  const auto [minutes, megabytes] = *policy.value;
  return fmt::format("{}, {} ({} policy)", minutes < 0 ? "unlimited time" : counted(minutes, "minute"),
                     megabytes < 0 ? "unlimited size" : fmt::format("{} MiB", megabytes),
                     policy.source == model::PolicySource::kUnknown ? "applied" : model::name_of(policy.source));
}

// Returns the state that the plan shows. A subscription that is abandoned or unused on only some partitions is shown as
// suspect, because its inactivity is not proven.
model::State shown_state(const results::Subscription& subscription) {
  static const auto kNeitherAbandonedNorUnused =
      model::StateSet::where([](model::State state) { return !is_abandoned_or_unused(state); });
  const bool is_partial = is_abandoned_or_unused(subscription.state) &&
                          subscription.partitions.states.intersects(kNeitherAbandonedNorUnused);
  return is_partial ? model::State::kSuspect : subscription.state;
}

// True if a suspect subscription's cursor may have moved after its last consumer left. That can mean it is still in
// use, because some jobs commit their progress by resetting the cursor.
bool may_have_moved_without_consumer(const model::CursorVerdict& verdict) {
  constexpr TimeMs kMaxLoadTimeMs = 10000;  // from the start of a topic's load to the opening of its cursors
  if (verdict.state != model::State::kSuspect || !verdict.no_consumer_since_ms) return false;
  return !verdict.inactivity.since_ms || *verdict.inactivity.since_ms > *verdict.no_consumer_since_ms + kMaxLoadTimeMs;
}

// Writes down the planner's decision, with all that the cleanup checks and a reviewer needs.
class PlanBuilder {
 public:
  PlanBuilder(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const PlanOptions& options,
              Plan& plan)
      : snapshot_(snapshot), evaluation_(evaluation), options_(options), plan_(plan) {}

  // Fills `plan.groups` and `plan.skipped`.
  void build() && {
    decide(snapshot_, evaluation_,
           {.selection = options_.selection,
            .include = options_.include,
            .skips_in_use = options_.skips_in_use,
            .live_check = std::bind_front(&PlanBuilder::check_lookups, this),
            .on_member = std::bind_front(&PlanBuilder::add_member, this)});
    // Drop the small groups first, because plan_lookups() does not check their topics.
    const std::size_t listed_count = listed_.size();
    if (options_.min_bytes > 0) listed_ = without_small_groups(std::move(listed_), evaluation_, options_.min_bytes);
    plan_.notes.below_min_bytes = listed_count - listed_.size();
    std::erase_if(listed_, std::bind_front(&PlanBuilder::skip_without_lookup, this));
    limit_notice_scopes(evaluation_, options_.selection, listed_);
    plan_.groups = group_removals(std::move(listed_), evaluation_);
    suggest_expirations(plan_.groups, snapshot_, evaluation_);
    std::map<std::string_view, TopicRemovals> topics;
    for (auto& group : plan_.groups) {
      for (auto& member : group.members) {
        for (auto& cursor : member.cursors) topics[cursor.topic].push_back({&group, &member, &cursor});
      }
    }
    for (const auto& [topic, of_topic] : topics) fill_removal_effects(*evaluation_.find_view(topic), of_topic);
    std::ranges::for_each(plan_.groups, describe_risks);
  }

 private:
  std::string check_lookups(const results::Subscription& subscription, std::span<const Partition> partitions) const {
    for (const Partition& partition : partitions) {
      if (!options_.require_metadata || partition.view->internal_info_at_ms) continue;
      if (partition.result->find(subscription.cursor) != nullptr)
        return "the topic's internal-info could not be read, so it may be a shadow topic";
    }
    const auto lookup = options_.lookups.find(results::topic_of(subscription));
    return lookup != options_.lookups.end() ? lookup->second : "";
  }

  // Returns whether the removal is skipped.
  bool skip_without_lookup(const PlannedRemoval& removal) {
    if (!options_.require_metadata || options_.lookups.contains(removal.topic)) return false;
    if (model::is_scalable(removal.topic) || std::ranges::none_of(removal.cursors, &PlannedCursor::unloaded))
      return false;
    for (const PlannedCursor& cursor : removal.cursors) {
      plan_.skipped.push_back({cursor.topic, removal.subscription,
                               "the topic is unloaded, and was not checked for being the source of a shadow topic",
                               removal.group});
    }
    return true;
  }

  void add_member(const results::Subscription& subscription, const Member& member,
                  std::span<const Partition> partitions) {
    if (!member.skip) return add_removal(subscription, member, partitions);
    for (const Partition& partition : partitions) {
      const model::CursorVerdict* verdict = partition.result->find(member.name);
      if (verdict == nullptr || !(options_.selection.has_names() || is_gone_and_not_reconnecting(*verdict))) continue;
      plan_.skipped.push_back(
          {std::string(verdict->topic), std::string(member.name), member.skip->text, subscription.group});
    }
  }

  void add_removal(const results::Subscription& subscription, const Member& member,
                   std::span<const Partition> partitions) {
    PlannedRemoval& removal = listed_.emplace_back();
    removal.topic = member.topic;
    removal.subscription = member.name;
    removal.owner = subscription.owner.value_or("");
    if (subscription.last_consumer) {
      auto consumer = *subscription.last_consumer;
      consumer.seen_ms += snapshot_.clock_offset.count();
      removal.notes.last_consumer = std::make_shared<model::ConsumerIdentity>(std::move(consumer));
    }
    removal.state = shown_state(subscription);
    removal.group = subscription.group;
    removal.may_be_in_use = member.may_be_in_use;
    bool has_acknowledged = false;
    for (const Partition& partition : partitions) {
      const model::CursorVerdict* verdict = partition.result->find(member.name);
      if (verdict == nullptr) continue;
      const model::CursorView& cursor = *model::find_cursor(*partition.view, member.name);
      add_cursor(*verdict, *partition.view, cursor, removal);
      has_acknowledged = has_acknowledged || !may_never_have_acknowledged(snapshot_, *partition.view, cursor);
    }
    removal.abandoned_after = removal.longest_override(options_.overrides);
    removal.inactive_since_ms += snapshot_.clock_offset.count();
    removal.no_consumer_since_ms += snapshot_.clock_offset.count();
    removal.leftover_since_ms = subscription.leftover_since_ms + snapshot_.clock_offset;
    removal.notice_due_ms = subscription.notice_due_ms;
    if (is_after(removal.notice_due_ms, plan_.created_ms))
      add_warning(removal, {.risk = Risk::kPendingNotice, .until_ms = *removal.notice_due_ms});
    if (!has_acknowledged) add_warning(removal, {Risk::kNeverAcknowledged});
    add_risks(subscription, member, removal);
  }

  static void add_risks(const results::Subscription& subscription, const Member& member, PlannedRemoval& removal) {
    if (member.may_be_in_use) add_warning(removal, {Risk::kMayBeInUse, removal.subscription});
    if (!is_plan_candidate(subscription))
      add_warning(removal, {may_be_scaled_to_zero(subscription) ? Risk::kNoBacklog : Risk::kSelectedOnlyByName});
    if (subscription.longest_pause_ms) add_warning(removal, {Risk::kPeriodicJob});
    if (removal.has_delayed_messages) add_warning(removal, {Risk::kDelayedMessages});
    if (const auto& ended = subscription.expired_silence)
      add_warning(removal, {Risk::kExpiredSilence, ended->reason, *ended->until_ms});
    for (const model::Protection protection : member.protections) {
      if (const std::optional<Warning> waived = warning_for_waiving(protection)) add_warning(removal, *waived);
    }
  }

  void add_cursor(const model::CursorVerdict& verdict, const model::TopicView& topic, const model::CursorView& cursor,
                  PlannedRemoval& removal) const {
    removal.inactive_since_ms =
        std::max(removal.inactive_since_ms, verdict.inactivity.since_ms.value_or(snapshot_.at_ms));
    removal.no_consumer_since_ms =
        std::max(removal.no_consumer_since_ms, verdict.no_consumer_since_ms.value_or(snapshot_.at_ms));
    auto& planned = removal.cursors.emplace_back();
    planned.topic = verdict.topic;
    planned.notes.state = verdict.state;
    planned.mark_delete = verdict.mark_delete.value_or(model::Position{});
    planned.notes.pinned_bytes = verdict.pinned_bytes;
    if (verdict.backlog_age_ms) planned.backlog_age_seconds = *verdict.backlog_age_ms / 1000;
    planned.moved_by_ttl = verdict.drain == model::Drain::kTtl;
    planned.notes.summary = is_finding(last_known_state(verdict)) ? detector::make_state_finding(verdict).summary
                                                                  : "No consumer is connected.";
    planned.segments = cursor.segments;
    planned.unloaded = topic.loaded == model::Loaded::kNo;
    planned.topic_created_ms = topic.metadata_created_ms;
    if (topic.scalable) add_warning(removal, {Risk::kScalableTopic});
    if (retention::is_geo_replicated(snapshot_, topic)) add_warning(removal, {Risk::kGeoReplicated});
    planned.backlog_bytes = verdict.pinned_bytes;
    planned.backlog_entries = verdict.backlog_entries;
    if (planned.unloaded && !topic.scalable) {
      const auto pin = retention::pinned_at_least(topic.ledgers, planned.mark_delete);
      if (!planned.backlog_bytes) planned.backlog_bytes = pin.bytes;
      if (!planned.backlog_entries) planned.backlog_entries = pin.entries;
    }
    planned.acked_entries = history::individually_acked_entries(topic.ledgers, cursor);
    if (cursor.cursor_ledger >= 0) planned.cursor_ledger = {cursor.cursor_ledger, cursor.cursor_ledger_last_entry};
    planned.last_confirmed = topic.last_confirmed;
    // A position is dated from the start of its poll, and that poll can itself load the topic.
    const OptionalTime read_ms = later_of(cursor.position_at_ms, topic.epoch_started_ms);
    planned.position_ms = read_ms + snapshot_.clock_offset;
    const bool is_estimate = verdict.relies_on_estimate && is_abandoned_or_unused(verdict.state);
    if (is_estimate || may_have_moved_without_consumer(verdict)) add_warning(removal, {Risk::kUnconfirmedAge});
    const MessageSample sample = value_or_default(options_.message_samples, planned.topic);
    if (verdict.has_delayed_messages || sample.newest_delayed > planned.mark_delete)
      removal.has_delayed_messages = true;
    if (!sample.obstacle.empty()) add_warning(removal, {Risk::kUninspected, std::string(sample.obstacle)});
  }

  void fill_removal_effects(const model::TopicView& topic, const TopicRemovals& removals) const {
    const auto emptied =
        predict_topic_deletion(snapshot_, topic, collect_subscription_names<std::set<std::string_view>>(removals));
    if (emptied) {
      removals.back().cursor->notes.topic = emptied->topic;
      add_warning(*removals.back().removal, *emptied);
    }
    const results::TopicPtr result = evaluation_.find_topic(topic.name);
    const auto names = collect_subscription_names<std::vector<std::string_view>>(removals);
    const auto freed = result->freed.in_order(retention::indices_of(topic, names));
    note_shared_open_ledger(*result, removals);
    const model::Policy<model::Retention> retention = model::effective_retention(snapshot_, topic);
    for (std::size_t i = 0; i < removals.size(); ++i) {
      PlannedRemoval* removal = removals[i].removal;
      removals[i].cursor->frees = freed[i];
      if (freed[i].offloaded_bytes > 0) add_warning(*removal, {Risk::kTieredStorage});
      removal->notes.retention = retention_text(retention);
      if (retention.value != model::Retention{}) removal->retention_policy = retention.value;
    }
  }

  const model::Snapshot& snapshot_;
  const results::Evaluation& evaluation_;
  const PlanOptions& options_;
  Plan& plan_;
  std::deque<PlannedRemoval> listed_;
};

}  // namespace

model::FreedStorage PlannedRemoval::frees() const {
  model::FreedStorage total;
  for (const auto& cursor : cursors) total += cursor.frees;
  return total;
}

model::NoticeSubject PlannedRemoval::notice_subject() const {
  return {topic, subscription, group, cautions.contains(Risk::kReplicated) || cautions.contains(Risk::kDeadLetter)};
}

bool PlannedRemoval::shows_backlog() const {
  return std::ranges::any_of(cursors, [](const PlannedCursor& cursor) {
    // The size follows from the position, so it outranks the broker's counter, which can drift.
    const bool has_position = cursor.segments.empty();
    if (has_position && cursor.backlog_bytes) return *cursor.backlog_bytes > 0;
    return cursor.backlog_entries > 0;
  });
}

Duration PlannedRemoval::backlog_age() const {
  std::int64_t seconds = 0;
  for (const auto& cursor : cursors) seconds = std::max(seconds, cursor.backlog_age_seconds.value_or(0));
  // Cap the age, because a value from an edited plan could overflow when it is converted to milliseconds.
  return std::chrono::seconds{std::min<std::int64_t>(seconds, INT32_MAX)};
}

std::vector<std::string> namespaces_of(const Removals& removals) {
  std::set<std::string_view> names;
  for (const PlannedRemoval* removal : removals) names.insert(model::namespace_of(removal->topic));
  return {names.begin(), names.end()};
}

std::optional<Duration> PlannedRemoval::longest_override(const config::Overrides& overrides) const {
  std::optional<Duration> longest;
  for (const PlannedCursor& cursor : cursors)
    longest = std::max(longest, find_override(overrides, cursor.topic, subscription, group));
  return longest;
}

Removals PlannedGroup::removals() const {
  Removals all;
  for (const PlannedRemoval& member : members) all.push_back(&member);
  return all;
}

Removals Plan::removals() const {
  Removals all;
  for (const auto& group : groups) {
    for (const auto& member : group.members) all.push_back(&member);
  }
  return all;
}

Removals Plan::all_members() const {
  Removals all = removals();
  for (const PlannedRemoval& member : unselected) all.push_back(&member);
  return all;
}

model::FreedStorage Plan::frees() const {
  model::FreedStorage total;
  for (const auto* removal : removals()) total += removal->frees();
  return total;
}

std::string reconnect_wait_note(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  std::size_t waiting = 0;
  TimeMs last_end_ms = 0;
  evaluation.for_each_subscription(results::with_findings(), [&](const results::Subscription& subscription) {
    if (!is_reclaimable(subscription) || !subscription.reconnect_wait_end_ms) return;
    ++waiting;
    last_end_ms = std::max(last_end_ms, *subscription.reconnect_wait_end_ms);
  });
  if (waiting == 0) return {};
  return fmt::format(
      "The plan is waiting for {} whose consumer may only be reconnecting, as after a broker restart. The wait ends in "
      "{}, at {}; write a new plan then.",
      counted(waiting, "subscription"), format_duration(Duration{last_end_ms - evaluation.at_ms}),
      format_iso8601(last_end_ms + snapshot.clock_offset.count()));
}

Plan make_plan(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const PlanOptions& options) {
  Plan plan;
  plan.created_ms = evaluation.at_ms + snapshot.clock_offset.count();
  plan.cluster = snapshot.defaults.cluster;
  plan.source = options.source;
  if (!snapshot.has_all_bookies) plan.listed_bookies = snapshot.listed_bookies;
  const detector::ClusterSize cluster = detector::cluster_size(snapshot, evaluation);
  plan.include = options.include;
  plan.notes.is_standalone = snapshot.is_standalone;
  PlanBuilder(snapshot, evaluation, options, plan).build();
  plan.finished_notices = find_finished_notices(snapshot, evaluation, options.selection);
  plan.notes.outcome = detector::predict_removal({snapshot.bookies, cluster}, plan.frees());
  plan.reached_bookie_admin_api = plan.notes.outcome.compaction.has_admin_api;
  if (!snapshot.selection_note.empty()) plan.notes.comments.push_back(snapshot.selection_note);
  for (const auto& finding : evaluation.findings) {
    if (finding.rule == model::RuleId::kStaleTopicMetadata)
      plan.notes.comments.push_back("Stale topic metadata, not fixed by this plan: " + finding.subject + ": " +
                                    finding.summary);
  }
  return plan;
}

}  // namespace tidemark::plan
