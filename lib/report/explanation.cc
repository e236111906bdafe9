#include "report/explanation.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "advice/remedy.h"
#include "advice/usage/disk_space.h"
#include "advice/young_subscriptions.h"
#include "base/time.h"
#include "base/units.h"
#include "cleanup/group_text.h"
#include "detector/cursor/verdict.h"
#include "model/consumer_identity.h"
#include "model/name_glob.h"
#include "report/overview.h"
#include "report/text/display_text.h"

namespace tidemark::report {
namespace {

using model::State;

void add_remedy(const advice::Situation& situation, const results::Group& group, Explanation& out) {
  const advice::Remedy remedy = remedy_for(situation, group);
  out.remedy = explain_remedy(situation, remedy, group);
  if (!remedy.command.empty()) out.commands = {remedy.command.text()};
}

// Returns the members whose removal results::Group::frees_bytes assumes.
advice::CursorSet removable_members(const results::Evaluation& evaluation, const results::Group& group) {
  results::Filter members;
  members.ns = model::namespace_of(group.worst.topic);
  members.group = group.worst.group;
  advice::CursorSet removable;
  evaluation.for_each_subscription(members, [&](const results::Subscription& one) {
    const bool is_removed = group.listed > 0 ? is_plannable(one) : results::could_be_removed(one);
    if (is_removed) removable.emplace(results::topic_of(one), one.cursor);
  });
  return removable;
}

// Builds the Explanation of one subscription, sentence by sentence. The constructor's arguments must outlive it.
class Explainer {
 public:
  Explainer(const results::Evaluation& evaluation, const model::CursorVerdict& verdict)
      : evaluation_(evaluation), verdict_(verdict), state_(last_known_state(verdict)) {}

  Explanation explain(const advice::Situation& situation) && {
    out_.summary = is_notable(verdict_) ? detector::make_state_finding(verdict_).summary
                                        : std::string(model::descriptor_of(verdict_.state).description);
    if (const auto& partitions = verdict_.partitions; partitions.count > 1) {
      add("The subscription is in this state on {} of {} partitions. Consumers, backlog and sizes are totals. "
          "Positions and times are those of {}.",
          partitions.count_in_worst_state, partitions.count,
          verdict_.topic.substr(results::topic_of(verdict_).size() + 1));
    }
    if (verdict_.state != state_) add("The last confirmed state is {}.", model::name_of(state_));
    if (verdict_.stale) add("Some values are missing or outdated.");
    explain_consumers();
    if (const auto& last = verdict_.last_consumer)
      add("Its last known consumer was seen {}: {}.",
          last->seen_ms < evaluation_.at_ms ? time_since(last->seen_ms) + " ago" : "in this poll", to_string(*last));
    explain_position_and_backlog();
    explain_inactivity();
    explain_pinned_storage(situation);
    explain_rule_findings(situation);
    if (verdict_.state != State::kOk || needs_more_history(verdict_) || !other_remedies_.empty())
      add_remedy(situation, results::make_single_member_group(verdict_, evaluation_.at_ms), out_);
    for (const auto& remedy : other_remedies_) out_.remedy.emplace_back(remedy);
    return std::move(out_);
  }

 private:
  template <class... Values>
  void add(fmt::format_string<Values...> format, Values&&... values) {
    out_.details.push_back(fmt::format(format, std::forward<Values>(values)...));
  }

  template <class T>
  std::optional<T> detail_of(std::string_view name) const {
    return verdict_.details.get<T>(name);
  }

  const char* lower_bound_prefix() const { return has_partial_sums(verdict_) ? "at least " : ""; }

  std::string time_since(TimeMs at) const {
    return format_duration(Duration{std::max<TimeMs>(0, evaluation_.at_ms - at)});
  }

  void explain_consumers() {
    if (detail_of<bool>("topic_loaded") == false)
      add("The topic looks unloaded. The brokers' statistics can be a minute old.");
    if (detail_of<bool>("connected") == false) add("The replicator is not connected to the remote cluster.");
    if (verdict_.kind != model::CursorKind::kSubscription || !verdict_.consumers) return;
    if (*verdict_.consumers > 0)
      return add("{} connected.", counted(*verdict_.consumers, "consumer is", "consumers are"));
    const auto seen = verdict_.last_consumer ? std::nullopt : detail_of<std::int64_t>("consumer_last_seen_ms");
    add("No consumer is connected.{}", seen ? " Tidemark last saw one " + time_since(*seen) + " ago." : "");
  }

  void explain_position_and_backlog() {
    if (verdict_.mark_delete) {
      const auto since = detail_of<std::int64_t>("position_first_seen_ms");
      const auto read = detail_of<std::int64_t>("position_read_ms");
      const Duration unchanged{since && read ? *read - *since : 0};
      add("The mark-delete position is {}{}.", model::to_string(*verdict_.mark_delete),
          unchanged.count() > 0 ? " and has not changed for at least " + format_duration(unchanged) : "");
    }
    if (const auto from = detail_of<std::string>("rewound_from")) add("A seek or reset moved it back from {}.", *from);
    if (verdict_.backlog_entries)
      add("The backlog has {}{}.", lower_bound_prefix(), counted(*verdict_.backlog_entries, "entry", "entries"));
    const auto before = detail_of<std::int64_t>("backlog_entries_before");
    if (const auto start = detail_of<std::int64_t>("window_start_ms");
        start && before && verdict_.partitions.count <= 1)
      add("It had {} {} ago.", counted(*before, "entry", "entries"), time_since(*start));
    if (verdict_.backlog_age_ms >= 1000)
      add("The oldest unacknowledged message is at least {} old.", format_duration(Duration{*verdict_.backlog_age_ms}));
    if (verdict_.hole) {
      add("Entry {} is not acknowledged, although {}.", model::to_string(verdict_.hole->first),
          counted(verdict_.hole->acked_entries_behind, "later entry is", "later entries are"));
    }
    if (verdict_.holder) add("The consumer {} holds unacknowledged messages.", verdict_.holder->name);
  }

  void explain_inactivity() {
    if (verdict_.drain == model::Drain::kTtl) add("Only the message TTL advances the cursor.");
    if (verdict_.drain == model::Drain::kEviction) add("Only backlog quota eviction advances the cursor.");
    if (!is_consumerless(state_)) return;
    const auto source = detail_of<std::string_view>("not_active_after_source");
    if (source && is_before(verdict_.age.since_ms, evaluation_.at_ms)) {
      add("There has been no activity for {} {} (source: {}).", verdict_.age.confirmed_since_ms ? "about" : "at least",
          time_since(*verdict_.age.since_ms), *source == "observed" ? "Tidemark's own polls" : *source);
      if (const auto confirmed = verdict_.age.confirmed_since_ms) {
        add("{} is confirmed. A waiting consumer or a cursor reset may have gone unnoticed.",
            *confirmed < evaluation_.at_ms ? "Only the last " + time_since(*confirmed) + " of that age"
                                           : "None of that age");
      }
    }
    if (const std::string note = advice::abandonment_note(evaluation_, verdict_); !note.empty()) add("{}", note);
    if (verdict_.created_ms) add("The subscription was created {} ago.", time_since(*verdict_.created_ms));
    if (const auto seconds = detail_of<std::int64_t>("longest_pause_seconds"))
      add("Its longest recent pause before a consumer returned was {}.", format_duration(Duration{*seconds * 1000}));
    if (verdict_.group_basis == model::GroupBasis::kComparison) {
      add("It is in the group {}, whose members have similar names and were used one after another.", verdict_.group);
    } else if (!verdict_.group.empty() && model::escape_as_glob(verdict_.cursor) != verdict_.group) {
      add("Its name looks generated and matches {}.", verdict_.group);
    }
  }

  void explain_pinned_storage(const advice::Situation& situation) {
    const auto offloaded = offloaded_or_zero(verdict_);
    if (verdict_.pinned_bytes.value_or(0) > 0)
      add("It keeps {}{} from being deleted.", lower_bound_prefix(),
          bytes_text(verdict_.pinned_bytes, offloaded.pinned));
    if (has_estimated_sizes(verdict_))
      add("Its sizes are estimates, because the segments of a scalable topic report no ledgers or positions.");
    if (detail_of<bool>("lacks_segments") && verdict_.state != State::kUnused)
      add("It has no cursor on the newest segments, so its backlog leaves out their unread messages.");
    if (model::is_scalable(verdict_.topic) && verdict_.consumers > 0)
      add("On a scalable topic, Tidemark cannot check whether its consumers acknowledge messages.");
    if (verdict_.kept_by_retention)
      add("The retention policy would keep its backlog after a removal. Only a lower retention frees that storage, "
          "and it deletes the topic's older messages for good.");
    if (verdict_.measured_ms)
      add("Its sizes were measured {} ago and may have changed.", time_since(*verdict_.measured_ms));
    if (!results::could_be_removed(verdict_) || !verdict_.reclaimable_bytes) return;
    const auto freed = bytes_text(verdict_.reclaimable_bytes, offloaded.reclaimable);
    const bool shares_storage = verdict_.tie && *verdict_.reclaimable_bytes > 0;
    if (shares_storage && verdict_.partitions.count > 1) {
      add("Removing it frees less than {}, because other cursors need the same ledger on at least one partition.",
          freed);
    } else if (shares_storage) {
      add("Removing it frees nothing while {} the same ledger. Removing all of them frees {}.",
          counted(verdict_.tie->count - 1, "other cursor needs", "other cursors need"), freed);
    } else {
      const std::int64_t now = *verdict_.reclaimable_bytes;
      const advice::CursorSet itself{{results::topic_of(verdict_), verdict_.cursor}};
      const std::int64_t later = advice::freed_without(situation, itself).after_rollover_bytes;
      const bool frees_nothing = now == 0 && later == 0;
      const bool shares_pinned_ledger = verdict_.tie && known_pinned_bytes(verdict_) > 0;
      if (frees_nothing && shares_pinned_ledger) {
        add("Removing only this subscription frees no space yet, because {} the same ledger.",
            counted(verdict_.tie->count - 1, "other cursor needs", "other cursors need"));
      } else {
        add("Removing only this subscription frees {}.", format_freed_bytes(now > 0 ? freed : "nothing", now, later));
      }
      if (verdict_.reclaimable_bytes > known_pinned_bytes(verdict_))
        add("That includes acknowledged messages, because the broker deletes whole ledgers.");
    }
    if (verdict_.topic_reclaimable_bytes.value_or(0) > 0 &&
        (verdict_.tie || verdict_.topic_reclaimable_bytes != verdict_.reclaimable_bytes)) {
      add("On this topic, up to {} is reclaimable.",
          bytes_text(verdict_.topic_reclaimable_bytes, offloaded.topic_reclaimable));
    }
  }

  void explain_rule_findings(const advice::Situation& situation) {
    // The rules already mentioned. If a rule has a finding on several partitions, only the first is shown.
    std::set<model::RuleId> rules;
    for (const auto& finding : evaluation_.findings) {
      if (finding.is_state() || !is_finding_for_subscription(finding, verdict_) || !rules.insert(finding.rule).second)
        continue;
      add("{} (rule {})", finding.summary, finding.rule_name());
      if (!verdict_.silence && !finding.is_silenced) other_remedies_.push_back(describe_remedy(situation, finding));
    }
  }

  const results::Evaluation& evaluation_;
  const model::CursorVerdict& verdict_;
  State state_;
  // Advice for the subscription's findings other than its state. It is appended to the advice for the state.
  std::vector<std::string> other_remedies_;
  Explanation out_;
};

}  // namespace

Explanation explain(const advice::Situation& situation, const results::Subscription& subscription) {
  return Explainer(situation.evaluation, subscription).explain(situation);
}

Explanation explain(const advice::Situation& situation, const results::Group& group) {
  const auto& worst = group.worst;
  Explanation out;
  out.summary = members_text(group) + ".";
  if (group.backlog_age_ms > 0) {
    out.details.push_back(fmt::format("The oldest unacknowledged message is at least {} old.",
                                      format_duration(Duration{*group.backlog_age_ms})));
  }
  for (const auto& [bytes, topic] : group.largest_topics)
    out.details.push_back(
        fmt::format("Pins {} on {}.", bytes > 0 ? format_bytes(*bytes) : "no storage that could be measured", topic));
  out.details.push_back(fmt::format("One member is {}. {}", worst.cursor, detector::make_state_finding(worst).summary));
  if (group.frees_bytes) {
    const auto members =
        group.listed > 0 ? counted(group.listed, "member") + " in the default plan" : "members without a consumer";
    const detector::FreedStorage freed =
        advice::freed_without(situation, removable_members(situation.evaluation, group));
    out.details.push_back(fmt::format("Removing the {} frees {}.", members, to_text(freed)));
  }
  if (group.overlap) out.details.push_back(cleanup::overlap_text(*group.overlap));
  add_remedy(situation, group, out);
  if (group.unlisted_idle > 0) {
    out.remedy.push_back(
        fmt::format("The plan below includes up to {} that the default plan omits. It skips any that may have been "
                    "used in the last hour.",
                    counted(group.unlisted_idle, "member")));
  }
  return out;
}

}  // namespace tidemark::report
