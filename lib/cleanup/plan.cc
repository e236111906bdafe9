#include "cleanup/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/units.h"
#include "cleanup/advice.h"
#include "cleanup/risks.h"
#include "detect/cursor/verdict.h"
#include "history/cursor/advance_cause.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/snapshot.h"
#include "retention/protection.h"

namespace tidemark::cleanup {
namespace {

// A subscription that is abandoned or unused on at least one partition, or that its owner has released.
struct Candidate {
  PlannedRemoval removal;
  std::string skip_reason;  // empty if the subscription is planned
  model::ProtectionSet protections;
  std::int64_t topic_reclaimable_bytes = 0;
  bool age_confirmed = true;
  bool has_acknowledged = false;

  void skip(std::string_view reason) {
    if (skip_reason.empty()) skip_reason = reason;
  }
  void add_risk(std::string_view risk) {
    if (std::ranges::count(removal.risks, risk) == 0) removal.risks.emplace_back(risk);
  }
};

// The planned removals from one partition or non-partitioned topic.
using TopicRemovals = std::vector<std::pair<Candidate*, PlannedCursor*>>;

template <class Names>
Names subscriptions_of(const TopicRemovals& removals) {
  Names names;
  for (const auto& entry : removals) names.insert(names.end(), entry.first->removal.subscription);
  return names;
}

// A sort key. On a scalable topic all positions are equal, so the size decides.
std::pair<model::Position, std::int64_t> slowest_first(const PlannedCursor& cursor) {
  return {cursor.mark_delete, cursor.segments.empty() ? 0 : -cursor.pinned_bytes.value_or(0)};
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

bool has_fact(const model::CursorVerdict& verdict, std::string_view name) {
  return verdict.evidence.get<std::int64_t>(name).value_or(0) != 0;
}

class Planner {
 public:
  Planner(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const PlanOptions& options)
      : snapshot_(snapshot), evaluation_(evaluation), options_(options), disposable_(evaluation) {
    results::Filter filter{.name = options.released.value_or("")};
    if (!options.released) filter.partition_states = model::StateSet::where(model::is_leftover);
    evaluation.subscriptions_by_topic(filter, [&](std::span<const results::Subscription> subscriptions) {
      std::vector<results::TopicPtr> partitions;
      for (const auto& subscription : subscriptions) {
        if (!is_selected(subscription)) continue;
        if (partitions.empty()) {
          for (const auto name : evaluation.partitions_of(subscription.topic))
            partitions.push_back(evaluation.find_topic(name));
        }
        add_candidate(subscription, partitions);
      }
    });
  }

  // Fills `plan.removals` and `plan.skipped`.
  void fill(Plan& plan) && {
    sort_largest_first();
    apply_protections();
    auto topics = by_topic();
    for (const auto& [topic, removals] : topics) check_last_subscription(*evaluation_.find_view(topic), removals);
    decide_approvals(topics);
    for (auto& [topic, removals] : topics) describe_effects(*evaluation_.find_view(topic), removals);
    for (auto& candidate : candidates_) {
      auto& removal = candidate.removal;
      if (candidate.skip_reason.empty()) {
        if (const auto offloaded = removal.frees().offloaded_bytes; offloaded > 0)
          removal.warnings.insert(fmt::format("Deletes {} from tiered storage.", format_bytes(offloaded)));
        plan.removals.push_back(std::move(removal));
        continue;
      }
      for (const auto& cursor : removal.cursors)
        plan.skipped.push_back({cursor.topic, removal.subscription, candidate.skip_reason});
    }
  }

 private:
  bool is_selected(const results::Subscription& subscription) const {
    if (options_.released) return subscription.kind != model::CursorKind::kReader;
    return subscription.kind == model::CursorKind::kSubscription &&
           (!options_.selection || options_.selection->contains({std::string(results::topic_of(subscription)),
                                                                 std::string(subscription.cursor)}));
  }

  void add_candidate(const results::Subscription& subscription, const std::vector<results::TopicPtr>& partitions) {
    auto& candidate = candidates_.emplace_back();
    candidate.topic_reclaimable_bytes = subscription.topic_reclaimable_bytes.value_or(0);
    auto& removal = candidate.removal;
    removal.topic = results::topic_of(subscription);
    removal.subscription = subscription.cursor;
    removal.owner = subscription.owner.value_or("");
    if (subscription.last_consumer) {
      auto consumer = *subscription.last_consumer;
      consumer.seen_ms += snapshot_.clock_offset.count();
      removal.last_consumer_text = to_string(consumer) + ", seen " + format_iso8601(consumer.seen_ms);
      removal.last_consumer = std::make_shared<model::ConsumerIdentity>(std::move(consumer));
    }
    removal.origin = subscription.origin;
    removal.group = subscription.group;
    if (!disposable_.contains(subscription)) candidate.add_risk(kMayReturnRisk);
    for (const auto& partition : partitions) {
      const auto* verdict = partition->find(subscription.cursor);
      if (verdict == nullptr) continue;
      if (options_.released || is_leftover(counted_state(*verdict))) {
        add_cursor(*verdict, partition->view.get(), candidate);
      } else {
        candidate.skip(fmt::format("the state on partition {} is {}", verdict->topic, model::name_of(verdict->state)));
      }
    }
    const auto inactive = format_duration(Duration{snapshot_.at_ms - removal.inactive_since_ms});
    removal.inactive_since_ms += snapshot_.clock_offset.count();
    removal.evidence =
        removal.cursors.size() == 1
            ? removal.cursors.front().evidence
            : fmt::format("Inactive for about {}{}, and no consumer is connected to its {} partitions.", inactive,
                          candidate.age_confirmed ? "" : " (unconfirmed)", removal.cursors.size());
    if (const auto lookup = options_.lookups.find(removal.topic); lookup != options_.lookups.end())
      candidate.skip(lookup->second);
  }

  void add_cursor(const model::CursorVerdict& verdict, const model::TopicView* topic, Candidate& candidate) const {
    auto& removal = candidate.removal;
    removal.inactive_since_ms = std::max(removal.inactive_since_ms, verdict.since_ms.value_or(snapshot_.at_ms));
    auto& planned = removal.cursors.emplace_back();
    planned.topic = verdict.topic;
    planned.state = verdict.state;
    planned.mark_delete = verdict.mark_delete.value_or(model::Position{});
    planned.pinned_bytes = verdict.pinned_bytes;
    if (verdict.backlog_age_ms) planned.backlog_age_seconds = *verdict.backlog_age_ms / 1000;
    planned.moved_by_ttl = verdict.drain == model::Drain::kTtl;
    planned.evidence =
        is_finding(counted_state(verdict)) ? detect::finding_of(verdict).summary : "No consumer is connected.";
    // The daemon can remember such a protection from responses that it no longer has.
    if (descriptor_of(verdict.protection).mutes_finding) candidate.protections.insert(verdict.protection);
    if (verdict.silence) candidate.skip("silenced: " + verdict.silence->reason);

    const auto* cursor = topic != nullptr ? model::find_cursor(*topic, verdict.cursor) : nullptr;
    const bool is_unknown = cursor == nullptr || verdict.state == model::State::kUnknown;
    const bool unloaded = cursor != nullptr && !topic->scalable && topic->loaded == model::Loaded::kNo;
    if ((cursor != nullptr && cursor->position_is_lower_bound) || (is_unknown && unloaded)) {
      candidate.skip(
          "the topic looks unloaded, so the position or the backlog is unknown; to load it, plan with --topic and "
          "--set poll.load_topics=true");
    }
    if (is_unknown) return candidate.skip("no recent broker response confirms that the subscription is still inactive");
    check(verdict, *topic, *cursor, candidate);
    planned.segments = cursor->segments;
    if (topic->scalable) candidate.add_risk(kScalableTopicRisk);
    planned.acked_entries = history::individually_acked_entries(topic->ledgers, *cursor);
    if (cursor->cursor_ledger >= 0) planned.cursor_ledger = {cursor->cursor_ledger, cursor->cursor_ledger_last_entry};
    planned.position_ms = cursor->position_at_ms + snapshot_.clock_offset.count();
    candidate.age_confirmed = candidate.age_confirmed && !verdict.relies_on_estimate;
    candidate.has_acknowledged = candidate.has_acknowledged || !may_never_have_acknowledged(snapshot_, *topic, *cursor);
    const auto delayed = options_.last_delayed.find(planned.topic);
    if (has_fact(verdict, "delayed_entries") ||
        (delayed != options_.last_delayed.end() && delayed->second > planned.mark_delete))
      removal.has_delayed_messages = true;
    if (has_fact(verdict, "longest_pause_seconds")) candidate.add_risk(kMayReturnRisk);
  }

  void check(const model::CursorVerdict& verdict, const model::TopicView& topic, const model::CursorView& cursor,
             Candidate& candidate) const {
    if (verdict.kind != model::CursorKind::kSubscription) candidate.skip("the cursor is not a durable subscription");
    if (verdict.consumers != 0) candidate.skip("a consumer is connected");
    candidate.skip(silence_objection(options_.silences, topic, cursor, snapshot_.at_ms));
    if (topic.has_unseen_segments)
      candidate.skip("not all segments of the topic were read; to load them, plan with --set poll.load_topics=true");
    if (verdict.stale || (!verdict.mark_delete && cursor.segments.empty()))
      candidate.skip("the current mark-delete position is unknown");
    if (!is_addressable(verdict.topic, verdict.cursor))
      candidate.skip("the topic or subscription name cannot be used safely in a URL");
    if (options_.require_metadata && topic.info_at_ms == 0)
      candidate.skip("the topic's internal-info could not be read, so it may be a shadow topic");
    if (options_.require_metadata && topic.loaded == model::Loaded::kNo && !topic.scalable &&
        !options_.lookups.contains(model::without_partition(topic.name))) {
      candidate.skip(
          "the topic is unloaded and may be the source of a shadow topic; to check that, run `tidemark plan` "
          "with the daemon's configuration");
    }
  }

  // Every topic in the result has a view, because add_cursor() has rejected the others.
  std::map<std::string_view, TopicRemovals> by_topic() {
    std::map<std::string_view, TopicRemovals> topics;
    for (auto& candidate : candidates_) {
      if (!candidate.skip_reason.empty()) continue;
      for (auto& cursor : candidate.removal.cursors) topics[cursor.topic].emplace_back(&candidate, &cursor);
    }
    return topics;
  }

  void apply_protections() {
    const retention::Protections protections(snapshot_, options_.include);
    for (const auto& [name, removals] : by_topic()) {
      const auto& topic = *evaluation_.find_view(name);
      const auto leaving = subscriptions_of<std::set<std::string_view>>(removals);
      auto found = protections.classify(topic, [&](std::size_t i) { return leaving.contains(topic.cursors[i].name); });
      for (const auto& [candidate, planned] : removals) {
        const auto* cursor = model::find_cursor(topic, candidate->removal.subscription);
        candidate->protections.merge(found[static_cast<std::size_t>(cursor - topic.cursors.data())]);
      }
    }
    for (auto& candidate : candidates_) {
      // A protection is the more useful reason, because planning again does not remove it.
      if (auto reason = protection_objection(candidate.protections, options_.include); !reason.empty())
        candidate.skip_reason = std::move(reason);
      if (!candidate.age_confirmed) candidate.add_risk(kUnconfirmedAgeRisk);
      if (candidate.removal.has_delayed_messages) candidate.add_risk(kDelayedMessagesRisk);
      for (const auto protection : candidate.protections)
        candidate.add_risk(fmt::format("Included on request, although {}.", descriptor_of(protection).reason));
    }
  }

  // Approved removals run first. The topic is therefore emptied by one that needs approval anyway, or by the last one.
  void check_last_subscription(const model::TopicView& topic, const TopicRemovals& removals) const {
    const auto emptied = emptied_topic(snapshot_, topic, subscriptions_of<std::set<std::string_view>>(removals));
    if (!emptied) return;
    auto last = removals.back();
    for (const auto& entry : removals) {
      if (!entry.first->removal.risks.empty()) last = entry;
    }
    last.second->last_subscription = emptied->last_subscription;
    last.second->topic_deleted = emptied->deleted;
    if (emptied->needs_approval) {
      last.first->add_risk(emptied->warning);
    } else {
      last.first->removal.warnings.insert(emptied->warning);
    }
  }

  // Returns the removals that help to free storage. With the slowest cursor first, one helps only if it or a later
  // removal on the same topic frees bytes.
  std::set<const Candidate*> freeing_storage(std::map<std::string_view, TopicRemovals> topics) const {
    std::set<const Candidate*> needed;
    for (auto& [topic, removals] : topics) {
      std::ranges::sort(removals, {}, [](const auto& entry) { return slowest_first(*entry.second); });
      const auto freed = freed_in_order(snapshot_, evaluation_.find_view(topic),
                                        subscriptions_of<std::vector<std::string_view>>(removals));
      Freed from_here;
      for (auto i = removals.size(); i-- > 0;) {
        from_here += freed[i];
        const bool may_free = !from_here.known && removals[i].second->state == model::State::kAbandoned;
        if (from_here.bytes > 0 || may_free) needed.insert(removals[i].first);
      }
    }
    return needed;
  }

  // Approves the removals without a risk. The others also get the risks that only inform the reviewer.
  void decide_approvals(const std::map<std::string_view, TopicRemovals>& topics) {
    const auto needed = freeing_storage(topics);
    for (auto& candidate : candidates_) {
      auto& removal = candidate.removal;
      removal.automatic = removal.risks.empty() && !options_.released;
      removal.approved = options_.released ? !removal.has_delayed_messages : removal.automatic;
      if (removal.risks.empty()) continue;
      if (!needed.contains(&candidate)) candidate.add_risk(kFreesNothingRisk);
      if (!candidate.has_acknowledged) candidate.add_risk(kNeverAcknowledgedRisk);
    }
  }

  // Sorts owners, groups and topics by their largest reclaimable size. Within a topic the slowest cursor comes first,
  // because nothing is freed until it is removed.
  void sort_largest_first() {
    std::map<std::string, std::int64_t> of_owner;
    std::map<std::string, std::map<std::string, std::int64_t>> of_group;
    for (const auto& candidate : candidates_) {
      const auto& removal = candidate.removal;
      for (auto* largest : {&of_owner[removal.owner], &of_group[removal.owner][removal.group]})
        *largest = std::max(*largest, candidate.topic_reclaimable_bytes);
    }
    std::ranges::sort(candidates_, {}, [&](const Candidate& candidate) {
      const auto& removal = candidate.removal;
      return std::tuple(-of_owner[removal.owner], std::string_view(removal.owner),
                        -of_group[removal.owner][removal.group], std::string_view(removal.group),
                        -candidate.topic_reclaimable_bytes, std::string_view(removal.topic),
                        slowest_first(removal.cursors.front()), std::string_view(removal.subscription));
    });
  }

  void describe_effects(const model::TopicView& topic, TopicRemovals& removals) const {
    std::ranges::stable_partition(removals, [](const auto& entry) { return entry.first->removal.approved; });
    const auto freed = freed_in_order(snapshot_, &topic, subscriptions_of<std::vector<std::string_view>>(removals));
    for (std::size_t i = 0; i < removals.size(); ++i) {
      const auto& [candidate, planned] = removals[i];
      planned->frees = freed[i];
      planned->unloaded = topic.loaded == model::Loaded::kNo;
      if (topic.metadata_created_ms > 0) planned->topic_created_ms = topic.metadata_created_ms;
      candidate->removal.retention = retention_text(model::retention_of(snapshot_, topic));
    }
  }

  const model::Snapshot& snapshot_;
  const results::Evaluation& evaluation_;
  const PlanOptions& options_;
  DisposableNames disposable_;
  std::vector<Candidate> candidates_;
};

}  // namespace

Freed PlannedRemoval::frees() const {
  Freed total;
  for (const auto& cursor : cursors) total += cursor.frees;
  return total;
}

Tally Plan::tally(bool approved) const {
  Tally tally;
  for (const auto& removal : removals) {
    if (removal.approved != approved) continue;
    ++tally.subscriptions;
    tally.frees += removal.frees();
  }
  return tally;
}

std::string approval_text(const Tally& approved, const Tally& waiting) {
  return fmt::format("Approved: {}, freeing {}. Waiting for approval: {}, freeing {} more.",
                     counted(approved.subscriptions, "subscription"), to_text(approved.frees),
                     counted(waiting.subscriptions, "subscription"), to_text(waiting.frees));
}

Plan make_plan(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const PlanOptions& options) {
  Plan plan;
  plan.created_ms = evaluation.at_ms + snapshot.clock_offset.count();
  plan.cluster = snapshot.defaults.cluster;
  plan.url = options.url;
  plan.include = options.include;
  Planner(snapshot, evaluation, options).fill(plan);
  if (options.min_expiration) plan.advice = expiration_advice(plan, snapshot, evaluation, *options.min_expiration);
  for (const auto& finding : evaluation.findings) {
    if (finding.rule == "stale_topic_metadata" && !options.selection)
      plan.advice.push_back("Stale topic metadata, not fixed by this plan: " + finding.subject + ": " +
                            finding.summary);
  }
  return plan;
}

}  // namespace tidemark::cleanup
