#include "cleanup/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "base/units.h"
#include "cleanup/advice.h"
#include "model/lookup.h"
#include "model/names.h"
#include "model/policies.h"
#include "report/logical.h"
#include "report/summaries.h"

namespace tidemark::cleanup {
namespace {

// A subscription that is abandoned or unused on at least one partition.
struct Candidate {
  PlannedRemoval removal;
  Objections objections;
  std::int64_t topic_reclaimable_bytes = 0;

  bool is_planned() const { return objections.skip_reason().empty(); }
  bool is_named() const { return removal.origin == model::Origin::kNamed; }
};

// The planned removals from one partition or non-partitioned topic.
using TopicRemovals = std::vector<std::pair<Candidate*, PlannedCursor*>>;

template <class Names>
Names subscriptions_of(const TopicRemovals& removals) {
  Names names;
  for (const auto& entry : removals) names.insert(names.end(), entry.first->removal.subscription);
  return names;
}

std::string retention_text(const model::Policy<model::Retention>& policy) {
  if (!policy.value) return "unknown";
  if (*policy.value == model::Retention{})
    return policy.source == model::PolicySource::kTopic ? "none (topic policy)" : "";
  const auto [minutes, megabytes] = *policy.value;
  return fmt::format("{}, {} ({} policy)", minutes < 0 ? "unlimited time" : counted(minutes, "minute"),
                     megabytes < 0 ? "unlimited size" : fmt::format("{} MiB", megabytes),
                     model::name_of(policy.source));
}

std::string last_subscription_warning(std::optional<bool> deleted) {
  const std::string text = "The topic loses its last subscription. ";
  if (!deleted) return text + "The broker may then delete the topic; its policies could not be read.";
  if (!*deleted) return text + "The broker will keep the topic.";
  return text + "The broker will delete the topic once it has no producer and any retention time has passed.";
}

class Planner {
 public:
  Planner(const model::Snapshot& snapshot, const model::Evaluation& evaluation, const PlanOptions& options)
      : snapshot_(snapshot),
        options_(options),
        safeguards_(snapshot, options.silences),
        summaries_(report::state_summaries(evaluation)) {
    for (const auto& subscription : report::logical_subscriptions(evaluation)) add_candidate(subscription);
  }

  // Fills `plan.removals` and `plan.skipped`.
  void fill(Plan& plan) && {
    keep_retaining_subscriptions();
    keep_subscriptions_that_free_nothing();
    sort_largest_first();
    for (const auto& [topic, removals] : by_topic()) describe_effects(*model::find_topic(snapshot_, topic), removals);
    for (auto& candidate : candidates_) {
      auto& removal = candidate.removal;
      if (candidate.is_planned()) {
        removal.warnings.insert(candidate.objections.warnings().begin(), candidate.objections.warnings().end());
        if (const auto offloaded = removal.frees().offloaded_bytes; offloaded > 0)
          removal.warnings.insert(fmt::format("Deletes {} from tiered storage.", format_bytes(offloaded)));
        plan.removals.push_back(std::move(removal));
        continue;
      }
      for (const auto& cursor : removal.cursors)
        plan.skipped.push_back({cursor.topic, removal.subscription, candidate.objections.skip_reason()});
    }
  }

 private:
  void add_candidate(const report::LogicalSubscription& subscription) {
    const auto is_inactive = [](const model::CursorVerdict* verdict) {
      return verdict->kind == model::CursorKind::kSubscription && is_leftover(counted_state(*verdict));
    };
    if (std::ranges::none_of(subscription.partitions, is_inactive)) return;
    Candidate candidate{{}, Objections(options_.include), subscription.topic_reclaimable_bytes.value_or(0)};
    auto& removal = candidate.removal;
    removal.topic = subscription.location.parent;
    removal.subscription = subscription.worst->cursor.str();
    if (options_.selection && !options_.selection->contains({removal.topic, removal.subscription})) return;
    removal.origin = subscription.worst->origin;
    removal.group = subscription.worst->group;
    for (const auto* verdict : subscription.partitions) {
      if (is_inactive(verdict)) {
        add_cursor(*verdict, candidate);
      } else {
        candidate.objections.forbid(
            fmt::format("the state on partition {} is {}", verdict->topic.str(), model::name_of(verdict->state)));
      }
    }
    const Duration inactive{snapshot_.at_ms - removal.inactive_since_ms};
    removal.inactive_since_ms += snapshot_.clock_offset.count();
    removal.evidence = removal.cursors.size() == 1
                           ? removal.cursors.front().evidence
                           : fmt::format("No consumer and no activity on {} partitions for at least {}.",
                                         removal.cursors.size(), format_duration(inactive));
    if (const auto lookup = options_.lookups.find(removal.topic); lookup != options_.lookups.end())
      candidate.objections.forbid(lookup->second.skip_reason);
    candidates_.push_back(std::move(candidate));
  }

  void add_cursor(const model::CursorVerdict& verdict, Candidate& candidate) const {
    auto& removal = candidate.removal;
    if (verdict.owner) removal.owner = *verdict.owner;
    removal.inactive_since_ms = std::max(removal.inactive_since_ms, verdict.since_ms.value_or(snapshot_.at_ms));
    auto& planned = removal.cursors.emplace_back();
    planned.topic = verdict.topic.str();
    planned.state = verdict.state;
    planned.mark_delete = verdict.mark_delete.value_or(model::Position{});
    planned.pinned_bytes = verdict.pinned_bytes;
    planned.moved_by_ttl = verdict.drain == model::Drain::kTtl;
    if (const auto summary = summaries_.find({verdict.topic, verdict.cursor}); summary != summaries_.end())
      planned.evidence = summary->second;
    check(verdict, candidate.objections);
  }

  void check(const model::CursorVerdict& verdict, Objections& objections) const {
    if (verdict.silence) objections.add_silence(verdict.silence->reason);
    const auto* topic = model::find_topic(snapshot_, verdict.topic);
    const auto* cursor = topic != nullptr ? model::find_cursor(*topic, verdict.cursor) : nullptr;
    if (cursor == nullptr || !is_leftover(verdict.state)) {
      objections.forbid("no recent broker response confirms that the subscription is still inactive");
      return;
    }
    safeguards_.check(*topic, *cursor, objections);
    if (verdict.stale || !verdict.mark_delete) objections.forbid("the current mark-delete position is unknown");
    if (!is_addressable(verdict.topic, verdict.cursor))
      objections.forbid("the topic or subscription name cannot be used safely in a URL");
    if (options_.require_metadata && topic->info_at_ms == 0)
      objections.forbid("the topic's internal-info could not be read, so it may be a shadow topic");
    if (options_.require_metadata && topic->loaded == model::Loaded::kNo &&
        !options_.lookups.contains(model::without_partition(topic->name))) {
      objections.forbid(
          "the topic is unloaded and may be the source of a shadow topic; to check that, run `tidemark plan` "
          "with the daemon's configuration");
    }
    if (verdict.age_estimated)
      objections.require(OptIn::kEstimatedAge, "the age is an estimate, because the history in Prometheus has a gap");
  }

  // Every topic in the result is in the snapshot, because check() has rejected the others.
  std::map<std::string_view, TopicRemovals> by_topic() {
    std::map<std::string_view, TopicRemovals> topics;
    for (auto& candidate : candidates_) {
      if (!candidate.is_planned()) continue;
      for (auto& cursor : candidate.removal.cursors) topics[cursor.topic].emplace_back(&candidate, &cursor);
    }
    return topics;
  }

  void keep_retaining_subscriptions() {
    for (const auto& [name, removals] : by_topic()) {
      const auto& topic = *model::find_topic(snapshot_, name);
      if (!loses_last_subscription(topic, subscriptions_of<std::set<std::string_view>>(removals))) continue;
      for (const auto& [candidate, planned] : removals) {
        const auto& cursor = *model::find_cursor(topic, candidate->removal.subscription);
        if (candidate->is_named() && may_only_retain_data(snapshot_, topic, cursor))
          candidate->objections.require(OptIn::kNeverAcknowledged, kNeverAcknowledgedReason);
      }
    }
  }

  // Drops the removals that do not help to free storage. Removals are ordered slowest cursor first, so one helps only
  // if it or a later removal on the same topic frees bytes.
  void keep_subscriptions_that_free_nothing() {
    std::set<const Candidate*> needed;
    for (auto& [topic, removals] : by_topic()) {
      std::ranges::sort(removals, {}, [](const auto& entry) { return entry.second->mark_delete; });
      const auto freed = freed_in_order(snapshot_, topic, subscriptions_of<std::vector<std::string_view>>(removals));
      Freed from_here;
      for (auto i = removals.size(); i-- > 0;) {
        from_here += freed[i];
        const bool may_free = !from_here.known && removals[i].second->state == model::State::kAbandoned;
        if (from_here.bytes > 0 || may_free) needed.insert(removals[i].first);
      }
    }
    for (auto& candidate : candidates_) {
      if (candidate.is_named() && !needed.contains(&candidate))
        candidate.objections.require(OptIn::kFreesNothing, kFreesNothingReason);
    }
  }

  // Sorts owners, groups and topics by their largest reclaimable size. Within a topic the slowest cursor comes first,
  // because nothing is freed until it is removed.
  void sort_largest_first() {
    std::map<std::string, std::int64_t> of_owner;
    std::map<std::string, std::map<std::string, std::int64_t>> of_group;
    for (const auto& [removal, objections, bytes] : candidates_) {
      for (auto* largest : {&of_owner[removal.owner], &of_group[removal.owner][removal.group]})
        *largest = std::max(*largest, bytes);
    }
    std::ranges::sort(candidates_, {}, [&](const Candidate& candidate) {
      const auto& removal = candidate.removal;
      return std::tuple(-of_owner[removal.owner], std::string_view(removal.owner),
                        -of_group[removal.owner][removal.group], std::string_view(removal.group),
                        -candidate.topic_reclaimable_bytes, std::string_view(removal.topic),
                        removal.cursors.front().mark_delete, std::string_view(removal.subscription));
    });
  }

  void describe_effects(const model::TopicView& topic, const TopicRemovals& removals) const {
    const auto freed = freed_in_order(snapshot_, topic.name, subscriptions_of<std::vector<std::string_view>>(removals));
    for (std::size_t i = 0; i < removals.size(); ++i) {
      const auto& [candidate, planned] = removals[i];
      planned->frees = freed[i];
      planned->unloaded = topic.loaded == model::Loaded::kNo;
      if (topic.metadata_created_ms > 0) planned->topic_created_ms = topic.metadata_created_ms;
      candidate->removal.retention = retention_text(model::retention_of(snapshot_, topic));
    }
    if (!loses_last_subscription(topic, subscriptions_of<std::set<std::string_view>>(removals))) return;
    const auto& [candidate, last] = removals.back();
    last->last_subscription = true;
    last->topic_deleted = is_deleted_when_inactive(topic);
    candidate->removal.warnings.insert(last_subscription_warning(last->topic_deleted));
  }

  // Follows PersistentTopic.checkGC: unlimited retention time or the compactor's subscription keeps a topic.
  std::optional<bool> is_deleted_when_inactive(const model::TopicView& topic) const {
    const auto retention = model::retention_of(snapshot_, topic).value;
    if ((retention && retention->minutes < 0) || model::find_cursor(topic, "__compaction") != nullptr) return false;
    const auto lookup = options_.lookups.find(report::location_of(topic.name).parent);
    if (lookup != options_.lookups.end() && lookup->second.delete_while_inactive)
      return lookup->second.delete_while_inactive;
    const auto ns = snapshot_.namespaces.find(topic.ns);
    if (ns == snapshot_.namespaces.end() || !ns->second.policies_known) return std::nullopt;
    return ns->second.delete_inactive_topics ? ns->second.delete_inactive_topics
                                             : snapshot_.defaults.delete_inactive_topics;
  }

  const model::Snapshot& snapshot_;
  const PlanOptions& options_;
  Safeguards safeguards_;
  report::Summaries summaries_;
  std::vector<Candidate> candidates_;
};

}  // namespace

Freed PlannedRemoval::frees() const {
  Freed total;
  for (const auto& cursor : cursors) total += cursor.frees;
  return total;
}

Freed Plan::frees() const {
  Freed total;
  for (const auto& removal : removals) total += removal.frees();
  return total;
}

Plan make_plan(const model::Snapshot& snapshot, const model::Evaluation& evaluation, const PlanOptions& options) {
  Plan plan;
  plan.created_ms = evaluation.at_ms + snapshot.clock_offset.count();
  plan.cluster = snapshot.defaults.cluster;
  plan.url = options.url;
  plan.include = options.include;
  Planner(snapshot, evaluation, options).fill(plan);
  if (options.min_expiration) plan.advice = expiration_advice(plan, snapshot, evaluation, *options.min_expiration);
  for (const auto& finding : evaluation.findings) {
    if (finding.rule == "stale_topic_metadata")
      plan.advice.push_back("Stale topic metadata, not fixed by this plan: " + finding.subject + ": " +
                            finding.summary);
  }
  return plan;
}

}  // namespace tidemark::cleanup
