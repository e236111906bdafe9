#include "plan/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <utility>

#include "base/lookup.h"
#include "base/text/display_text.h"
#include "base/units.h"
#include "detector/bookie/disks.h"
#include "detector/cursor/recent_use.h"
#include "detector/cursor/verdict.h"
#include "detector/forecast/topic_projection.h"
#include "detector/storage/freed_in_order.h"
#include "detector/thresholds.h"
#include "history/cursor/observation.h"
#include "model/name_glob.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/snapshot.h"
#include "plan/expiration_advice.h"
#include "plan/plan_groups.h"
#include "plan/risks.h"
#include "pulsar/retention/open_ledger.h"
#include "pulsar/retention/pins.h"
#include "pulsar/retention/protection.h"

namespace tidemark::plan {
namespace {

// Shows the warning in the plan, so that an approval covers its cautions.
void add_warning(PlannedRemoval& removal, const Warning& warning) {
  removal.cautions.merge(warning.cautions());
  removal.notes.warnings.insert(warning);
}

// A subscription that the plan lists or skips.
struct Candidate {
  PlannedRemoval removal;
  std::string skip_reason;  // empty if the subscription is planned
  model::ProtectionSet protections;
  model::SharedOptional<model::Silence> expired_silence;  // the last keep or silence, if it has ended
  bool has_acknowledged = false;
  bool lacks_shadow_lookup = false;  // its topic is unloaded, and has not been checked for shadow topics

  void skip(std::string_view reason) {
    if (skip_reason.empty()) skip_reason = reason;
  }
  void add_risk(Risk risk) { add_warning(removal, {risk}); }
};

// The result and the brokers' data of one partition or non-partitioned topic.
struct UnpackedPartition {
  results::TopicPtr result;
  std::shared_ptr<const model::TopicView> view;
};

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

// Adds the open ledger to what a group frees, if removing only that group releases it. If that takes several groups of
// the plan, notes their overlap.
void add_open_ledger_to_groups(const retention::OpenLedger& open, const TopicRemovals& removals) {
  std::map<std::string_view, PlannedGroup*> groups;  // by subscription name
  for (const TopicRemoval& entry : removals) groups[entry.removal->subscription] = entry.group;
  const auto is_planned = [&](std::string_view name) { return groups.contains(name); };
  if (!open.is_freed_by(is_planned)) return;
  std::set<PlannedGroup*> holders;
  for (const std::string_view name : open.holders) holders.insert(groups.at(name));
  for (PlannedGroup* group : holders) {
    if (holders.size() == 1) {
      group->frees.after_rollover_bytes += open.bytes;
    } else if (group->overlap.empty()) {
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

bool has_current_position(const model::CursorVerdict& verdict, const model::CursorView& cursor) {
  return !verdict.stale && (verdict.mark_delete || !cursor.segments.empty());
}

// True if the topic's stats, which show the cursor's last use, exist but were not read.
bool lacks_stats(const model::TopicView& topic, const model::CursorView& cursor) {
  return topic.loaded == model::Loaded::kYes && !topic.scalable && !cursor.stats_at_ms;
}

// Returns why a subscription is skipped when it may still be in use on this partition. If the cursor's position or
// stats were not read, the text says so. It then omits the state, which would be `idle` even for an abandoned cursor.
std::string partition_skip_reason(const model::CursorVerdict& verdict, const model::TopicView& topic) {
  const model::CursorView* cursor = model::find_cursor(topic, verdict.cursor);
  const bool is_read = cursor != nullptr && has_current_position(verdict, *cursor) && !lacks_stats(topic, *cursor);
  if (model::is_consumerless(verdict.state) && !is_read)
    return fmt::format("partition {} was not read completely, so its last use is unknown", verdict.topic);
  return fmt::format("it may still be in use on partition {} (state: {})", verdict.topic,
                     model::name_of(verdict.state));
}

// Selects the subscriptions for a cleanup plan, and skips those that fail a safety check.
class Planner {
 public:
  Planner(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const PlanOptions& options)
      : snapshot_(snapshot), evaluation_(evaluation), options_(options) {
    results::Filter filter;
    if (!options.selection.has_names()) filter.partition_states = model::StateSet::where(model::is_consumerless);
    evaluation.subscriptions_by_topic(filter, [&](std::span<const results::Subscription> subscriptions) {
      std::vector<UnpackedPartition> partitions;
      for (const auto& subscription : subscriptions) {
        if (!is_selected(subscription)) continue;
        if (partitions.empty()) {
          for (const auto name : evaluation.partitions_of(subscription.topic))
            partitions.push_back({evaluation.find_topic(name), evaluation.find_view(name)});
        }
        add_candidate(subscription, partitions);
      }
    });
  }

  // Fills `plan.groups` and `plan.skipped`.
  void fill(Plan& plan) && {
    apply_protections();
    plan.groups = group_removals(take_removals(plan), evaluation_);
    suggest_expirations(plan.groups, snapshot_, evaluation_);
    std::map<std::string_view, TopicRemovals> topics;
    for (auto& group : plan.groups) {
      for (auto& member : group.members) {
        for (auto& cursor : member.cursors) topics[cursor.topic].push_back({&group, &member, &cursor});
      }
    }
    for (const auto& [topic, of_topic] : topics) fill_removal_effects(*evaluation_.find_view(topic), of_topic);
    std::ranges::for_each(plan.groups, describe_risks);
  }

 private:
  // Returns the subscriptions to list, and records in `plan` why the others are left out.
  std::deque<PlannedRemoval> take_removals(Plan& plan) {
    const auto skip = [&](const PlannedRemoval& removal, const std::string& reason) {
      for (const auto& cursor : removal.cursors)
        plan.skipped.push_back({cursor.topic, removal.subscription, reason, removal.group});
    };
    std::deque<PlannedRemoval> allowed;
    std::set<std::string> topics_without_lookup;
    for (; !candidates_.empty(); candidates_.pop_front()) {
      Candidate& candidate = candidates_.front();
      if (candidate.lacks_shadow_lookup) topics_without_lookup.insert(candidate.removal.topic);
      if (candidate.skip_reason.empty()) {
        allowed.push_back(std::move(candidate.removal));
      } else {
        skip(candidate.removal, candidate.skip_reason);
      }
    }
    // Drop the small groups first, because plan_lookups() does not check their topics.
    const std::size_t allowed_count = allowed.size();
    if (options_.min_bytes > 0) allowed = without_small_groups(std::move(allowed), evaluation_, options_.min_bytes);
    plan.notes.below_min_bytes = allowed_count - allowed.size();
    std::erase_if(allowed, [&](const PlannedRemoval& removal) {
      if (!topics_without_lookup.contains(removal.topic)) return false;
      skip(removal, "the topic is unloaded, and was not checked for being the source of a shadow topic");
      return true;
    });
    return allowed;
  }

  bool is_selected(const results::Subscription& subscription) const {
    if (subscription.kind != model::CursorKind::kSubscription) return false;
    if (!options_.selection.has_names() && !is_plan_candidate(subscription)) return false;
    return options_.selection.contains(results::subject_of(subscription));
  }

  void add_candidate(const results::Subscription& subscription, const std::vector<UnpackedPartition>& partitions) {
    auto& candidate = candidates_.emplace_back();
    auto& removal = candidate.removal;
    removal.topic = results::topic_of(subscription);
    removal.subscription = subscription.cursor;
    removal.owner = subscription.owner.value_or("");
    if (subscription.last_consumer) {
      auto consumer = *subscription.last_consumer;
      consumer.seen_ms += snapshot_.clock_offset.count();
      removal.notes.last_consumer = std::make_shared<model::ConsumerIdentity>(std::move(consumer));
    }
    removal.state = shown_state(subscription);
    removal.group = subscription.group;
    for (const auto& [partition, view] : partitions) {
      const auto* verdict = partition->find(subscription.cursor);
      if (partition->cursors.empty() && partition->totals.topics.evaluated == 0)
        candidate.skip(fmt::format("the subscriptions of partition {} are unknown", partition->name));
      if (verdict == nullptr) continue;
      if (options_.selection.has_names() || is_gone_and_not_reconnecting(*verdict)) {
        add_cursor(*verdict, *view, candidate);
      } else {
        candidate.skip(partition_skip_reason(*verdict, *view));
      }
    }
    removal.abandoned_after = removal.longest_override(options_.overrides);
    if (options_.selection.has_names()) skip_or_warn_if_possibly_in_use(subscription, partitions, candidate);
    add_risks(subscription, candidate);
    removal.inactive_since_ms += snapshot_.clock_offset.count();
    removal.no_consumer_since_ms += snapshot_.clock_offset.count();
    if (const auto lookup = options_.lookups.find(removal.topic); lookup != options_.lookups.end())
      candidate.skip(lookup->second);
  }

  // Returns why the cursor may belong to a running application, or an empty string. Having no consumer right now proves
  // nothing, because consumers reconnect constantly while bookies are read-only.
  std::string describe_possible_use(const model::CursorVerdict& verdict, const model::TopicView& topic,
                                    Duration abandoned_after) const {
    const auto window = std::min(detector::kMaxReconnectTime, abandoned_after);
    if (last_known_state(verdict) == model::State::kOk) return "its state is ok";
    const model::CursorView* cursor = model::find_cursor(topic, verdict.cursor);
    if (cursor == nullptr) return {};  // add_cursor() has already excluded the subscription from the plan
    // Find the last use. The broker reports when a consumer last requested messages, but forgets that time when it
    // reloads the topic, so also consult Tidemark's history.
    if (const auto used_ms = later_of(cursor->flow_ms, verdict.inactivity.used_ms)) {
      const Duration age{std::max<TimeMs>(0, snapshot_.at_ms - *used_ms)};
      if (age < window) return fmt::format("its last activity was {} ago", format_duration(age));
    }
    if (lacks_stats(topic, *cursor) && !is_gone_and_not_reconnecting(verdict))
      return "the topic's stats, which show its last use, were not read";
    if (detector::may_have_been_used_within(verdict, snapshot_.at_ms, window))
      return "a topic load has erased the time of its last use";
    return {};
  }

  bool is_between_runs(const results::Subscription& subscription) const {
    if (is_plannable(subscription)) return false;
    return detector::is_within_schedule(*evaluation_.find_topic(subscription.topic), subscription, evaluation_.at_ms);
  }

  // Keeps --subscription from selecting a subscription whose application may still be running. Such a subscription is
  // skipped, unless the user passed its topic and its exact name; then it is planned with a warning.
  void skip_or_warn_if_possibly_in_use(const results::Subscription& subscription,
                                       const std::vector<UnpackedPartition>& partitions, Candidate& candidate) const {
    auto& removal = candidate.removal;
    const auto abandoned_after = removal.abandoned_after.value_or(options_.abandoned_after);
    std::string sign;
    for (const auto& [partition, view] : partitions) {
      const auto* verdict = partition->find(removal.subscription);
      if (verdict == nullptr) continue;
      sign = describe_possible_use(*verdict, *view, abandoned_after);
      if (sign.empty()) continue;
      if (partitions.size() > 1) sign += fmt::format(" ({})", verdict->topic.substr(removal.topic.size() + 1));
      break;
    }
    if (sign.empty() && is_between_runs(subscription)) sign = "it is a periodic job within its usual pause";
    if (is_in_allowed_pause(subscription)) sign = allowed_pause_text(abandoned_after);
    if (sign.empty()) return;
    const auto name = model::escape_as_glob(removal.subscription);
    if (options_.selection.singles_out(removal.subscription) && !options_.skips_in_use) {
      removal.may_be_in_use = true;
      add_warning(removal, {Risk::kMayBeInUse, removal.subscription});
    } else {
      candidate.skip(fmt::format(
          "{}, so its application may be running and would lose its unread messages; to accept that risk, select it "
          "only with --topic {} --subscription {}",
          sign, formats::quote_for_shell(model::short_topic_name(removal.topic)), formats::quote_for_shell(name)));
    }
  }

  static void add_risks(const results::Subscription& subscription, Candidate& candidate) {
    auto& removal = candidate.removal;
    if (!is_plan_candidate(subscription))
      candidate.add_risk(may_be_scaled_to_zero(subscription) ? Risk::kNoBacklog : Risk::kSelectedOnlyByName);
    if (subscription.longest_pause_ms) candidate.add_risk(Risk::kPeriodicJob);
    if (!candidate.has_acknowledged) candidate.add_risk(Risk::kNeverAcknowledged);
    if (removal.has_delayed_messages) candidate.add_risk(Risk::kDelayedMessages);
    if (const auto& ended = candidate.expired_silence)
      add_warning(removal, {Risk::kExpiredSilence, ended->reason, *ended->until_ms});
  }

  void add_cursor(const model::CursorVerdict& verdict, const model::TopicView& topic, Candidate& candidate) const {
    auto& removal = candidate.removal;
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
    // Include a reason to keep the subscription that the daemon saw earlier, even if the current responses do not show
    // it.
    if (descriptor_of(verdict.protection).mutes_finding) candidate.protections.insert(verdict.protection);
    if (verdict.consumers > 0) candidate.skip("a consumer is connected");
    if (verdict.silence) candidate.skip("silenced: " + verdict.silence->reason);
    candidate.skip(unreadable_keep_skip_reason(model::find_keeps(snapshot_, verdict.topic, verdict.cursor)));
    if (verdict.expired_silence) candidate.expired_silence = verdict.expired_silence;

    const model::CursorView* cursor = model::find_cursor(topic, verdict.cursor);
    const bool is_unknown = cursor == nullptr || verdict.state == model::State::kUnknown;
    const bool unloaded = cursor != nullptr && !topic.scalable && topic.loaded == model::Loaded::kNo;
    if ((cursor != nullptr && cursor->position_is_lower_bound) || (is_unknown && unloaded)) {
      candidate.skip(
          "the topic looks unloaded, so the position or the backlog is unknown; to load it, plan with --topic and "
          "--set poll.load_topics=true");
    }
    if (is_unknown) return candidate.skip("no recent broker response confirms that the subscription is still inactive");
    skip_if_unverifiable(verdict, topic, *cursor, candidate);
    planned.segments = cursor->segments;
    if (topic.scalable) candidate.add_risk(Risk::kScalableTopic);
    if (retention::is_geo_replicated(snapshot_, topic)) candidate.add_risk(Risk::kGeoReplicated);
    planned.backlog_bytes = verdict.pinned_bytes;
    planned.backlog_entries = verdict.backlog_entries;
    if (unloaded) {
      const auto pin = retention::pinned_at_least(topic.ledgers, planned.mark_delete);
      if (!planned.backlog_bytes) planned.backlog_bytes = pin.bytes;
      if (!planned.backlog_entries) planned.backlog_entries = pin.entries;
    }
    planned.acked_entries = history::individually_acked_entries(topic.ledgers, *cursor);
    if (cursor->cursor_ledger >= 0) planned.cursor_ledger = {cursor->cursor_ledger, cursor->cursor_ledger_last_entry};
    planned.last_confirmed = topic.last_confirmed;
    // A position is dated from the start of its poll, and that poll can itself load the topic.
    const OptionalTime read_ms = later_of(cursor->position_at_ms, topic.epoch_started_ms);
    planned.position_ms = read_ms + snapshot_.clock_offset;
    const bool is_estimate = verdict.relies_on_estimate && is_abandoned_or_unused(verdict.state);
    if (is_estimate || may_have_moved_without_consumer(verdict)) candidate.add_risk(Risk::kUnconfirmedAge);
    candidate.has_acknowledged = candidate.has_acknowledged || !may_never_have_acknowledged(snapshot_, topic, *cursor);
    const MessageSample sample = value_or_default(options_.message_samples, planned.topic);
    if (verdict.has_delayed_messages || sample.newest_delayed > planned.mark_delete)
      removal.has_delayed_messages = true;
    if (!sample.obstacle.empty()) add_warning(removal, {Risk::kUninspected, std::string(sample.obstacle)});
  }

  void skip_if_unverifiable(const model::CursorVerdict& verdict, const model::TopicView& topic,
                            const model::CursorView& cursor, Candidate& candidate) const {
    if (topic.has_unseen_segments)
      candidate.skip("not all segments of the topic were read; to load them, plan with --set poll.load_topics=true");
    if (!has_current_position(verdict, cursor)) candidate.skip("the current mark-delete position is unknown");
    if (!are_names_safe_in_url(verdict.topic, verdict.cursor))
      candidate.skip("the topic or subscription name cannot be used safely in a URL");
    if (options_.require_metadata && !topic.internal_info_at_ms)
      candidate.skip("the topic's internal-info could not be read, so it may be a shadow topic");
    if (options_.require_metadata && topic.loaded == model::Loaded::kNo && !topic.scalable &&
        !options_.lookups.contains(model::without_partition(topic.name))) {
      candidate.lacks_shadow_lookup = true;
    }
  }

  void apply_protections() {
    // The candidates by partition and subscription name.
    std::map<std::string_view, std::map<std::string_view, Candidate*>> topics;
    for (auto& candidate : candidates_) {
      if (!candidate.skip_reason.empty()) continue;
      for (const auto& cursor : candidate.removal.cursors)
        topics[cursor.topic][candidate.removal.subscription] = &candidate;
    }
    const retention::Protections protections(snapshot_, options_.include);
    for (const auto& entry : topics) {
      const std::shared_ptr<const model::TopicView> view = evaluation_.find_view(entry.first);
      const model::TopicView& topic = *view;
      const auto& leaving = entry.second;
      auto found = protections.classify(topic, [&](std::size_t i) { return leaving.contains(topic.cursors[i].name); });
      for (const auto& [name, candidate] : leaving)
        candidate->protections.merge(
            found[static_cast<std::size_t>(model::find_cursor(topic, name) - topic.cursors.data())]);
    }
    for (auto& candidate : candidates_) {
      // A protection, such as "replicated", replaces any other skip reason. Other reasons may suggest planning again,
      // which would not help a protected subscription.
      if (auto reason = protection_skip_reason(candidate.protections, options_.include); !reason.empty())
        candidate.skip_reason = std::move(reason);
      for (const model::Protection protection : candidate.protections) {
        if (const std::optional<Warning> waived = warning_for_waiving(protection))
          add_warning(candidate.removal, *waived);
      }
    }
  }

  void fill_removal_effects(const model::TopicView& topic, const TopicRemovals& removals) const {
    const auto emptied =
        predict_topic_deletion(snapshot_, topic, collect_subscription_names<std::set<std::string_view>>(removals));
    if (emptied) {
      removals.back().cursor->notes.topic = emptied->topic;
      add_warning(*removals.back().removal, *emptied);
    }
    const auto freed = detector::freed_in_order(snapshot_, &topic,
                                                collect_subscription_names<std::vector<std::string_view>>(removals));
    add_open_ledger_to_groups(retention::find_open_ledger(snapshot_, topic), removals);
    const model::Policy<model::Retention> retention = model::effective_retention(snapshot_, topic);
    for (std::size_t i = 0; i < removals.size(); ++i) {
      PlannedRemoval* removal = removals[i].removal;
      PlannedCursor* planned = removals[i].cursor;
      planned->frees = freed[i];
      planned->unloaded = topic.loaded == model::Loaded::kNo;
      planned->topic_created_ms = topic.metadata_created_ms;
      if (freed[i].offloaded_bytes > 0) add_warning(*removal, {Risk::kTieredStorage});
      removal->notes.retention = retention_text(retention);
      if (retention.value != model::Retention{}) removal->retention_policy = retention.value;
    }
  }

  const model::Snapshot& snapshot_;
  const results::Evaluation& evaluation_;
  const PlanOptions& options_;
  std::deque<Candidate> candidates_;
};

}  // namespace

model::FreedStorage PlannedRemoval::frees() const {
  model::FreedStorage total;
  for (const auto& cursor : cursors) total += cursor.frees;
  return total;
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
  Planner(snapshot, evaluation, options).fill(plan);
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
