#include "report/explanation.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/units.h"
#include "detect/cursor/verdict.h"
#include "detect/naming/name_glob.h"
#include "detect/rules/registry.h"
#include "model/consumer_identity.h"
#include "report/overview.h"
#include "report/text/display_text.h"

namespace tidemark::report {
namespace {

using model::State;

std::string remedy_of_state(State state, std::string_view topic, model::Symptom symptom = {}) {
  switch (state) {
    case State::kAbandoned:
    case State::kUnused:
      return fmt::format(
          "Remove the subscription if it is no longer needed; its unread messages cannot be recovered. To keep it, "
          "{}add a silence.",
          model::is_scalable(topic) ? "" : "set its tidemark.keep property or ");
    case State::kIdle:
      return "Check whether the consumer is meant to be running. If the subscription is no longer needed, remove it; "
             "its unread messages cannot be recovered.";
    case State::kUnackedBlocked:
      return "Make the client acknowledge the messages that it receives. A Flink job does that only at a checkpoint, "
             "so "
             "enable checkpointing. If the consumer hangs, restart it so that its messages are redelivered.";
    case State::kAckHole:
      return "Restart the consumer that holds the unacknowledged message. Make the client acknowledge or negatively "
             "acknowledge every message.";
    case State::kStalled:
      return "Search the broker log for the topic name. For a replicator, restore the connection to the remote "
             "cluster, unless that cluster was removed from replication. For a subscription, check for open "
             "transactions and dispatch rate limits.";
    case State::kLagging:
      return "Add consumers or speed up message processing. If the consumers have available permits, check the "
             "dispatch rate limits.";
    case State::kRewound:
      return "No action is needed if the seek or reset was intended.";
    case State::kDelayed:
      return "The storage is freed after the delayed messages are acknowledged. If the topic has a message TTL, check "
             "that it is longer than the delay.";
    case State::kUnknown:
      if (symptom == model::Symptom::kTopicUnloaded) {
        return "The topic looks unloaded, so the subscription's position or backlog is unknown. To load the topic, add "
               "--set poll.load_topics=true, or run `pulsar-admin topics stats` and wait a minute. If the state stays "
               "unknown, run `tidemark check`.";
      }
      return "Run `tidemark check` to find out why the data is missing.";
    case State::kOk:
      break;
  }
  return {};
}

// `scope` is a --topic or --namespace option.
std::vector<std::string> removal_commands(std::string_view plan_command, const std::string& scope,
                                          const std::string& glob) {
  return {fmt::format("{} {} --subscription {} --out plan.yaml", plan_command, scope, shell_word(glob)),
          "tidemark-cleanup plan.yaml"};
}

// Writes the sentences about one subscription. The arguments must outlive it.
class Explainer {
 public:
  Explainer(const results::Evaluation& evaluation, const model::CursorVerdict& verdict)
      : evaluation_(evaluation), verdict_(verdict), state_(counted_state(verdict)) {}

  Explanation explain(std::string_view plan_command) && {
    out_.summary = is_notable(verdict_) ? detect::finding_of(verdict_).summary
                                        : std::string(model::descriptor_of(verdict_.state).description);
    if (const auto& partitions = verdict_.partitions; partitions.count > 1) {
      add("The subscription is in this state on {} of {} partitions. Consumers, backlog and sizes are totals. "
          "Positions and times are those of {}.",
          partitions.in_state, partitions.count, verdict_.topic.substr(results::topic_of(verdict_).size() + 1));
    }
    if (verdict_.state != state_) add("The last confirmed state is {}.", model::name_of(state_));
    if (verdict_.stale) add("Some values are missing or outdated.");
    add_consumers();
    if (const auto& last = verdict_.last_consumer)
      add("Its last known consumer was seen {}: {}.",
          last->seen_ms < evaluation_.at_ms ? time_since(last->seen_ms) + " ago" : "in this poll", to_string(*last));
    add_position();
    add_activity();
    add_storage();
    add_findings();
    add_remedy(plan_command);
    for (const auto& remedy : other_remedies_) out_.remedy.emplace_back(remedy);
    return std::move(out_);
  }

 private:
  template <class... Values>
  void add(fmt::format_string<Values...> format, Values&&... values) {
    out_.evidence.push_back(fmt::format(format, std::forward<Values>(values)...));
  }

  template <class T>
  std::optional<T> fact(std::string_view name) const {
    return verdict_.evidence.get<T>(name);
  }

  const char* at_least() const { return has_partial_sums(verdict_) ? "at least " : ""; }

  std::string time_since(TimeMs at) const {
    return format_duration(Duration{std::max<TimeMs>(0, evaluation_.at_ms - at)});
  }

  void add_consumers() {
    if (fact<bool>("topic_loaded") == false)
      add("The topic looks unloaded. The brokers' statistics can be a minute old.");
    if (fact<bool>("connected") == false) add("The replicator is not connected to the remote cluster.");
    if (verdict_.kind != model::CursorKind::kSubscription || !verdict_.consumers) return;
    if (*verdict_.consumers > 0)
      return add("{} connected.", counted(*verdict_.consumers, "consumer is", "consumers are"));
    const auto seen = verdict_.last_consumer ? std::nullopt : fact<std::int64_t>("consumer_last_seen_ms");
    add("No consumer is connected.{}", seen ? " Tidemark last saw one " + time_since(*seen) + " ago." : "");
  }

  void add_position() {
    if (verdict_.mark_delete) {
      const auto since = fact<std::int64_t>("position_first_seen_ms");
      const auto read = fact<std::int64_t>("position_read_ms");
      const Duration unchanged{since && read ? *read - *since : 0};
      add("The mark-delete position is {}{}.", model::to_string(*verdict_.mark_delete),
          unchanged.count() > 0 ? " and has not changed for at least " + format_duration(unchanged) : "");
    }
    if (const auto from = fact<std::string>("rewound_from")) add("A seek or reset moved it back from {}.", *from);
    if (verdict_.backlog_entries)
      add("The backlog has {}{}.", at_least(), counted(*verdict_.backlog_entries, "entry", "entries"));
    const auto before = fact<std::int64_t>("backlog_entries_before");
    if (const auto start = fact<std::int64_t>("window_start_ms"); start && before && verdict_.partitions.count <= 1)
      add("It had {} {} ago.", counted(*before, "entry", "entries"), time_since(*start));
    if (verdict_.backlog_age_ms >= 1000)
      add("The oldest unacknowledged message is at least {} old.", format_duration(Duration{*verdict_.backlog_age_ms}));
    if (verdict_.hole) {
      add("Entry {} is not acknowledged, although {}.", model::to_string(verdict_.hole->first),
          counted(verdict_.hole->acked_entries_behind, "later entry is", "later entries are"));
    }
    if (verdict_.holder) add("The consumer {} holds unacknowledged messages.", verdict_.holder->name);
  }

  void add_activity() {
    if (verdict_.drain == model::Drain::kTtl) add("Only the message TTL advances the cursor.");
    if (verdict_.drain == model::Drain::kEviction) add("Only backlog quota eviction advances the cursor.");
    if (!is_consumerless(state_)) return;
    const auto source = fact<std::string_view>("not_active_after_source");
    if (source && verdict_.age.since_ms && *verdict_.age.since_ms < evaluation_.at_ms) {
      add("There has been no activity for {} {} (source: {}).", verdict_.age.confirmed_since_ms ? "about" : "at least",
          time_since(*verdict_.age.since_ms), *source == "observed" ? "Tidemark's own polls" : *source);
      if (const auto confirmed = verdict_.age.confirmed_since_ms) {
        add("{} is confirmed. A waiting consumer or a cursor reset may have gone unnoticed.",
            *confirmed < evaluation_.at_ms ? "Only the last " + time_since(*confirmed) + " of that age"
                                           : "None of that age");
      }
    }
    if (verdict_.created_ms) add("The subscription was created {} ago.", time_since(*verdict_.created_ms));
    if (const auto seconds = fact<std::int64_t>("longest_pause_seconds"))
      add("Its longest recent pause before a consumer returned was {}.", format_duration(Duration{*seconds * 1000}));
    if (!verdict_.group.empty() && detect::glob_of_name(verdict_.cursor) != verdict_.group)
      add("Its name looks generated and matches {}.", verdict_.group);
  }

  void add_storage() {
    const auto offloaded = offloaded_of(verdict_);
    if (verdict_.pinned_bytes.value_or(0) > 0)
      add("It keeps {}{} from being deleted.", at_least(), bytes_text(verdict_.pinned_bytes, offloaded.pinned));
    if (has_estimated_sizes(verdict_))
      add("Its sizes are estimates, because the segments of a scalable topic report no ledgers or positions.");
    if (fact<bool>("lacks_segments") && verdict_.state != State::kUnused)
      add("It has no cursor on the newest segments, so its backlog leaves out their unread messages.");
    if (model::is_scalable(verdict_.topic) && verdict_.consumers > 0)
      add("On a scalable topic, Tidemark cannot check whether its consumers acknowledge messages.");
    if (verdict_.kept_by_retention)
      add("The retention policy would keep its backlog after a removal. To free that storage, lower the retention "
          "too.");
    if (verdict_.measured_ms)
      add("Its sizes were measured {} ago and may have changed.", time_since(*verdict_.measured_ms));
    if (!results::could_be_removed(verdict_) || !verdict_.reclaimable_bytes) return;
    const auto freed = bytes_text(verdict_.reclaimable_bytes, offloaded.reclaimable);
    if (verdict_.tie && *verdict_.reclaimable_bytes > 0 && verdict_.partitions.count > 1) {
      add("Removing it frees less than {}, because other cursors need the same ledger on at least one partition.",
          freed);
    } else if (verdict_.tie && *verdict_.reclaimable_bytes > 0) {
      add("Removing it frees nothing while {} the same ledger. Removing all of them frees {}.",
          counted(verdict_.tie->count - 1, "other cursor needs", "other cursors need"), freed);
    } else {
      add("Removing only this subscription frees {}.", *verdict_.reclaimable_bytes > 0 ? freed : "nothing");
    }
    if (verdict_.topic_reclaimable_bytes.value_or(0) > 0 &&
        (verdict_.tie || verdict_.topic_reclaimable_bytes != verdict_.reclaimable_bytes)) {
      add("Removing all abandoned and unused subscriptions of the topic frees {}.",
          bytes_text(verdict_.topic_reclaimable_bytes, offloaded.topic_reclaimable));
    }
  }

  void add_remedy(std::string_view plan_command) {
    if (verdict_.protection != model::Protection::kNone) {
      out_.remedy.push_back(
          fmt::format("Keep the subscription. It is protected: {}.", descriptor_of(verdict_.protection).reason));
      return;
    }
    if (verdict_.silence) {
      out_.remedy.push_back(fmt::format("Keep the subscription. Its finding is silenced with the reason \"{}\".",
                                        verdict_.silence->reason));
      return;
    }
    if (verdict_.state == State::kOk) return;
    const bool is_warning = model::descriptor_of(verdict_.state).severity != model::Severity::kInfo;
    if (verdict_.owner && (is_warning || is_consumerless(verdict_.state)))
      out_.remedy.push_back(fmt::format("Contact the owner, {}.", *verdict_.owner));
    const bool used_elsewhere = is_leftover(verdict_.state) ? !is_plannable(verdict_) : verdict_.consumers > 0;
    if (is_consumerless(verdict_.state) && used_elsewhere) {
      out_.remedy.emplace_back(
          "Do not remove the subscription: it is not abandoned on all partitions, so a plan skips it. Check that its "
          "consumers subscribe to every partition.");
      return;
    }
    const bool needs_no_action = verdict_.state == State::kDelayed || verdict_.state == State::kRewound;
    if (!needs_no_action || other_remedies_.empty())
      out_.remedy.emplace_back(remedy_of_state(verdict_.state, verdict_.topic, verdict_.symptom));
    if (is_consumerless(verdict_.state)) {
      out_.remedy.emplace_back(prevention_of(verdict_.origin));
      out_.commands = removal_commands(plan_command, "--topic " + shell_word(results::topic_of(verdict_)),
                                       detect::glob_of_name(verdict_.cursor));
    } else if (is_warning) {
      if (verdict_.kind == model::CursorKind::kSubscription)
        out_.remedy.emplace_back("Do not remove the subscription: it is in use, and its messages would be lost.");
      out_.commands = {fmt::format("pulsar-admin {}topics stats {}",
                                   model::is_scalable(verdict_.topic) ? "scalable-" : "", shell_word(verdict_.topic))};
    }
  }

  void add_findings() {
    for (const auto& finding : evaluation_.findings) {
      if (finding.cursor != verdict_.cursor || finding.topic != verdict_.topic) continue;
      if (finding.is_state()) continue;
      add("{} (rule {})", finding.summary, finding.rule);
      if (!verdict_.silence && !finding.is_silenced) other_remedies_.push_back(remedy_of(finding));
    }
  }

  const results::Evaluation& evaluation_;
  const model::CursorVerdict& verdict_;
  State state_;
  std::vector<std::string> other_remedies_;  // of the findings that are not about the state
  Explanation out_;
};

}  // namespace

Explanation explain(const results::Evaluation& evaluation, const results::Subscription& subscription,
                    std::string_view plan_command) {
  return Explainer(evaluation, subscription).explain(plan_command);
}

Explanation explain(const results::Group& group, std::string_view plan_command) {
  const auto& worst = group.worst;
  Explanation out;
  out.summary = members_text(group) + ".";
  if (group.backlog_age_ms > 0) {
    out.evidence.push_back(fmt::format("The oldest unacknowledged message is at least {} old.",
                                       format_duration(Duration{*group.backlog_age_ms})));
  }
  for (const auto& [bytes, topic] : group.largest_topics)
    out.evidence.push_back(fmt::format("Pins {} on {}.", bytes > 0 ? format_bytes(*bytes) : "no known bytes", topic));
  out.evidence.push_back(fmt::format("One member is {}. {}", worst.cursor, detect::finding_of(worst).summary));
  if (group.frees_bytes) {
    const auto members = group.listed > 0 ? counted(group.listed, "member") + " in the default plan" : "idle members";
    out.evidence.push_back(fmt::format("Removing the {} frees {}{}.", members, group.frees_complete ? "" : "at least ",
                                       format_bytes(*group.frees_bytes)));
  }
  if (group.overlap) out.evidence.push_back(overlap_text(*group.overlap));
  if (group.listed + group.unlisted_idle == 0) return out;
  out.remedy = {
      "Remove the subscriptions if they are no longer needed; their unread messages cannot be recovered. The "
      "plan below lists every member without a consumer, however recently it was used.",
      std::string(prevention_of(worst.origin))};
  out.commands = removal_commands(plan_command, "--namespace " + shell_word(model::namespace_of(worst.topic)),
                                  detect::glob_of_group(worst.group));
  return out;
}

std::string_view prevention_of(model::Origin origin) {
  switch (origin) {
    case model::Origin::kPerInstance:
    case model::Origin::kReaderLike:
      return "Give all instances one shared subscription name. If each instance needs every message, use a "
             "non-durable subscription or a reader.";
    case model::Origin::kBatchJob:
      return "Use the same subscription name for every run of a job, or unsubscribe when a run ends.";
    case model::Origin::kTestOrDev:
      return "For tests and debugging, use a non-durable subscription or a reader.";
    default:
      return "Unsubscribe when an application is retired or stops reading a topic.";
  }
}

std::string remedy_of(const model::Finding& finding) {
  if (finding.is_silenced) return "No action is needed, because the finding is silenced.";
  if (finding.is_protected) return "Keep the subscription while the reason for its protection applies.";
  if (const auto state = model::state_named(finding.rule)) return remedy_of_state(*state, finding.topic.value_or(""));
  const auto* found = detect::find_rule(finding.rule);
  return std::string(found != nullptr ? found->remedy : std::string_view());
}

}  // namespace tidemark::report
