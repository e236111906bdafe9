#include "report/explanation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <optional>
#include <set>
#include <utility>

#include "advice/dispatch.h"
#include "advice/keep_commands.h"
#include "advice/remedy.h"
#include "advice/young_subscriptions.h"
#include "base/time.h"
#include "base/units.h"
#include "detector/cursor/expiration.h"
#include "detector/cursor/verdict.h"
#include "detector/naming/connected_members.h"
#include "detector/naming/naming.h"
#include "detector/naming/silences.h"
#include "detector/thresholds.h"
#include "model/consumer_identity.h"
#include "model/keeps.h"
#include "model/name_glob.h"
#include "plan/group_text.h"
#include "report/evidence.h"
#include "report/notice.h"
#include "report/overview.h"
#include "report/text/display_text.h"

namespace tidemark::report {
namespace {

// Returns a keep's glob for the members of `member`'s group, or an empty string if the group's name gives none.
std::string keep_glob_for_group(const results::Subscription& member) {
  // A keep on every topic would also cover the namesakes outside the group.
  if (!model::topics_of_group(member.group).empty()) return "";
  if (!model::has_generated_names(member.group)) return model::keep_glob_for(member.cursor);
  const std::string name = model::group_name_with_stars(member.group);
  std::string glob;
  for (std::string_view rest = name; !rest.empty();) {
    const std::string_view literal = rest.substr(0, rest.find('*'));
    glob += literal.empty() ? "*" : model::keep_glob_for(literal);
    rest.remove_prefix(literal.empty() ? 1 : literal.size());
  }
  const bool is_too_wide = glob.find_first_not_of("*?") == std::string::npos;
  return is_too_wide || name.find('\\') != std::string::npos ? "" : glob;
}

KeepCommands commands_for_keep(const model::Snapshot& snapshot, const results::Subscription& subscription,
                               std::string_view name_glob, bool is_for_every_topic) {
  KeepCommands commands;
  if (subscription.kind != model::CursorKind::kSubscription) return commands;
  const model::FoundKeeps found = model::find_keeps(snapshot, subscription.topic, subscription.cursor);
  for (const auto& [ns, keep] : found.entries) {
    if (!keep->terms.has_ended(snapshot.at_ms)) commands.end.push_back(advice::end_keep_command(ns, keep->key).text());
  }
  if (!commands.end.empty() || subscription.silence || subscription.consumers > 0 || name_glob.empty()) return commands;
  const std::string key = model::keep_key(is_for_every_topic ? "" : found.place.topic, name_glob);
  if (key.size() > model::kMaxKeepKeyBytes) return commands;
  return {advice::set_keep_command(found.place.ns, key).text(), {advice::end_keep_command(found.place.ns, key).text()}};
}

using model::State;

// Returns the owner's three answers to a notice, and then the operator's alternative to waiting.
std::vector<std::string> answers_to_notice(const results::Subscription& subscription, const KeepCommands& keep) {
  std::vector<std::string> sentences{
      "To use the subscription, connect a consumer and acknowledge a message. That cancels the notice.",
      keep.set.empty()
          ? "To keep it without a consumer, ask the operator."
          : "To keep it without a consumer, run the keep command as a tenant admin, or ask the operator to run it.",
      "To give it up, do nothing. Its removal deletes the unread messages for good."};
  if (detector::naming_of(subscription) == detector::Naming::kNewEachStart)
    sentences.emplace_back(detector::prevention_advice_for(subscription));
  sentences.emplace_back("To remove it without waiting for the notice, write a plan.");
  return sentences;
}

// Set `out.keep` and `out.notice_due_ms` first.
void add_remedy(const advice::Situation& situation, const results::Group& group, Explanation& out) {
  const advice::Remedy remedy = remedy_for(situation, group);
  const bool is_announced = out.notice_due_ms && remedy.effect == advice::Effect::kRemoves;
  out.remedy = is_announced ? answers_to_notice(group.worst, out.keep) : advice::explain_remedy(remedy, group.worst);
  if (!remedy.command.empty()) out.commands = {remedy.command.text()};
  if (remedy.effect != advice::Effect::kRemoves) return;
  // The details have the size already, unless the command's plan differs from what they describe.
  const plan::Decision decision = situation.decide(remedy.selection);
  const std::size_t described = group.listed > 0 ? group.listed : static_cast<std::size_t>(group.members.total());
  if (decision.listed.size() == described && decision.skipped.empty()) return;
  const bool skips_only_one = decision.listed.empty() && decision.skipped.size() == 1;
  out.remedy.push_back(skips_only_one ? fmt::format("A plan skips it now: {}.", decision.skipped[0].skip->text)
                                      : describe(decision));
  const auto is_recent = [](const plan::Member& one) { return one.skip->reason == plan::SkipReason::kRecentlyUsed; };
  if (std::ranges::none_of(decision.skipped, is_recent)) return;
  const Duration threshold = situation.evaluation.abandoned_after;
  out.remedy.push_back(
      fmt::format("A plan lists a subscription only {} after its last use, in case its consumer is reconnecting.",
                  threshold < detector::kMaxReconnectTime ? format_duration(threshold) : "an hour"));
}

void for_each_member(const results::Evaluation& evaluation, const results::Group& group,
                     const std::function<void(const results::Subscription&)>& visit) {
  results::Filter members;
  members.ns = model::namespace_of(group.worst.topic);
  members.group = group.worst.group;
  evaluation.for_each_subscription(members, visit);
}

detector::PredictedExpiry predict_expiry(const advice::Situation& situation, const results::Subscription& one) {
  const auto policy = detector::expiration_in_force(situation.snapshot, one.topic);
  if (!policy || one.kind != model::CursorKind::kSubscription) return {};
  return detector::predict_first_expiry(situation.evaluation, *policy, one);
}

// Returns the sentence about the member that can expire first, or an empty string.
std::string first_expiry_sentence(const advice::Situation& situation, const results::Group& group) {
  detector::PredictedExpiry first;
  std::string name;
  for_each_member(situation.evaluation, group, [&](const results::Subscription& one) {
    const detector::PredictedExpiry own = predict_expiry(situation, one);
    if (!own.precedes(first)) return;
    first = own;
    name = one.cursor;
  });
  return detector::expiry_sentence(first, fmt::format("'{}'", name));
}

std::set<std::string> expired_silence_sentences(const results::Evaluation& evaluation, const results::Group& group) {
  constexpr std::size_t kMaxSentences = 5;
  std::set<std::string> sentences;
  for_each_member(evaluation, group, [&](const results::Subscription& one) {
    if (one.expired_silence && sentences.size() < kMaxSentences)
      sentences.insert(detector::expired_silence_sentence(*one.expired_silence));
  });
  return sentences;
}

// Builds the Explanation of one subscription, sentence by sentence. The constructor's arguments must outlive it.
class Explainer {
 public:
  Explainer(const results::Evaluation& evaluation, const model::CursorVerdict& verdict)
      : evaluation_(evaluation), verdict_(verdict), state_(last_known_state(verdict)) {}

  Explanation explain(const advice::Situation& situation) && {
    out_.summary = is_notable(verdict_) ? detector::make_state_finding(verdict_).summary
                                        : std::string(model::descriptor_of(verdict_.state).description);
    out_.keep = keep_commands_for(situation.snapshot, verdict_, KeepScope::kSubscription);
    out_.notice_due_ms = NoticeDates(evaluation_).of(verdict_);
    if (out_.notice_due_ms) add("{}", notice_sentence(*out_.notice_due_ms));
    if (verdict_.partitions.count > 1 && !is_consumerless(state_)) {
      add("It is in this state on {} of {} partitions.", verdict_.partitions.count_in_worst_state,
          verdict_.partitions.count);
    }
    if (verdict_.state != state_) add("The last confirmed state is {}.", model::name_of(state_));
    if (verdict_.stale) add("Some values are missing or outdated.");
    if (verdict_.owner) add("Owner: {}.", *verdict_.owner);
    explain_keep();
    explain_consumers(situation);
    explain_backlog();
    std::ranges::move(evidence_sentences(verdict_, evaluation_.at_ms), std::back_inserter(out_.details));
    if (!is_consumerless(state_)) explain_position();
    explain_inactivity();
    explain_sizes();
    explain_removal(situation);
    explain_rule_findings(situation);
    if (verdict_.state != State::kOk || needs_more_history(verdict_))
      add_remedy(situation, results::make_single_member_group(verdict_, evaluation_.at_ms), out_);
    if (verdict_.state == State::kOk && detector::naming_of(verdict_) == detector::Naming::kNewEachStart) {
      add("Its name is generated, so the client's next start leaves it behind.");
      out_.remedy.emplace_back(detector::prevention_advice_for(verdict_));
    }
    // They come first, because the remedy of the state ends in its command.
    out_.remedy.insert(out_.commands.empty() ? out_.remedy.end() : out_.remedy.begin(), other_remedies_.begin(),
                       other_remedies_.end());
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

  // The summary of a muted finding already has the reason.
  void explain_keep() {
    if (verdict_.expired_silence) add("{}", detector::expired_silence_sentence(*verdict_.expired_silence));
    if (verdict_.silence && (!is_notable(verdict_) || has_finding_about_use(verdict_)))
      add("No cleanup removes it: {}", verdict_.silence->reason);
  }

  void explain_consumers(const advice::Situation& situation) {
    if (detail_of<bool>("topic_loaded") == false) add("The topic is unloaded.");
    if (detail_of<bool>("connected") == false) add("The replicator is not connected to the remote cluster.");
    if (verdict_.kind != model::CursorKind::kSubscription) return;
    const bool is_in_trouble = is_notable(verdict_) && !is_consumerless(state_) && verdict_.consumers > 0;
    const std::string rates = is_in_trouble ? advice::collect_dispatch_stats(situation, verdict_).text() : "";
    if (!rates.empty()) {
      add("{}", rates);
    } else if (verdict_.consumers > 0) {
      add("{} connected.", counted(*verdict_.consumers, "consumer is", "consumers are"));
    } else if (verdict_.consumers == 0 && !is_consumerless(state_)) {
      add("No consumer is connected.");
    }
    if (const auto& last = verdict_.last_consumer) {
      add("Its last known consumer was seen {}: {}.",
          last->seen_ms < evaluation_.at_ms ? time_since(last->seen_ms) + " ago" : "in this poll", to_string(*last));
      if (last->has_withheld_fields) add("For that consumer's address, pass the daemon's folder with --state.");
    }
  }

  void explain_backlog() {
    if (!verdict_.backlog_entries && verdict_.backlog_age_ms < 1000) return;
    std::vector<std::string> parts;
    if (verdict_.backlog_entries)
      parts.push_back(lower_bound_prefix() + counted(*verdict_.backlog_entries, "entry", "entries"));
    if (verdict_.backlog_age_ms >= 1000)
      parts.push_back(fmt::format("at least {} old", format_duration(Duration{*verdict_.backlog_age_ms})));
    add("Backlog: {}.", fmt::join(parts, ", "));
    const auto before = detail_of<std::int64_t>("backlog_entries_before");
    const auto start = detail_of<std::int64_t>("window_start_ms");
    if (start && before && verdict_.partitions.count <= 1)
      add("It had {} {} ago.", counted(*before, "entry", "entries"), time_since(*start));
  }

  void explain_position() {
    if (const auto from = detail_of<std::string>("rewound_from")) add("A seek or reset moved it back from {}.", *from);
    if (verdict_.hole) add("Entry {} is not acknowledged.", model::to_string(verdict_.hole->first));
    if (verdict_.holder) add("The consumer {} holds unacknowledged messages.", verdict_.holder->name);
  }

  void explain_inactivity() {
    if (verdict_.drain == model::Drain::kTtl) add("Only the message TTL advances the cursor.");
    if (verdict_.drain == model::Drain::kEviction) add("Only backlog quota eviction advances the cursor.");
    if (!is_consumerless(state_)) return;
    if (const std::string note = advice::abandonment_note(evaluation_, verdict_); !note.empty()) add("{}", note);
    if (const auto seconds = detail_of<std::int64_t>("longest_pause_seconds"))
      add("Its consumer has returned after a pause of {}.", format_duration(Duration{*seconds * 1000}));
    if (verdict_.group_basis == model::GroupBasis::kComparison) {
      add("It is in the group {}, whose members were used one after another.", verdict_.group);
    } else if (model::has_generated_names(verdict_.group)) {
      add("Group: {}.", verdict_.group);
    }
  }

  void explain_sizes() {
    if (has_estimated_sizes(verdict_)) add("On a scalable topic, sizes are estimates.");
    if (detail_of<bool>("lacks_segments") && verdict_.state != State::kUnused)
      add("It has no cursor on the newest segments, so its backlog leaves out their unread messages.");
    if (model::is_scalable(verdict_.topic) && verdict_.consumers > 0)
      add("Tidemark cannot check whether its consumers acknowledge messages.");
    if (verdict_.measured_ms) add("Its sizes were measured {} ago.", time_since(*verdict_.measured_ms));
  }

  void explain_removal(const advice::Situation& situation) {
    if (verdict_.kept_by_retention) add("The retention policy would keep its backlog after a removal.");
    if (!results::could_be_removed(verdict_) || !verdict_.reclaimable_bytes) return;
    model::Selection itself{.topics = {std::string(results::topic_of(verdict_))}};
    itself.names.add(model::escape_as_glob(verdict_.cursor));
    const plan::Decision decision = situation.decide(std::move(itself));
    if (decision.listed.empty()) return;
    const model::FreedStorage& freed = decision.frees;
    const bool shares_ledgers = verdict_.tie && known_pinned_bytes(verdict_) > 0;
    if (freed.has_data()) {
      const bool exceeds_backlog = freed.bytes + freed.after_rollover_bytes > known_pinned_bytes(verdict_);
      add("A removal frees {}{}.",
          freed.offloaded_bytes > 0 ? bytes_text(freed.bytes, freed.offloaded_bytes) : to_text(freed),
          exceeds_backlog ? ", including acknowledged messages" : "");
    } else if (shares_ledgers) {
      add("Removing only this one frees no space, because {} the same ledger.",
          counted(verdict_.tie->count - 1, "other cursor needs", "other cursors need"));
    } else if (freed.known && !verdict_.kept_by_retention) {
      add("A removal frees no space yet.");
    }
    if (verdict_.topic_reclaimable_bytes > freed.bytes) {
      add("On this topic, up to {} is reclaimable.",
          bytes_text(verdict_.topic_reclaimable_bytes, offloaded_or_zero(verdict_).topic_reclaimable));
    }
  }

  void explain_rule_findings(const advice::Situation& situation) {
    // The rules already mentioned. If a rule has a finding on several partitions, only the first is shown.
    std::set<model::RuleId> rules;
    for (const auto& finding : evaluation_.findings) {
      if (finding.is_state() || !is_finding_for_subscription(finding, verdict_) || !rules.insert(finding.rule).second)
        continue;
      add("{} (rule {})", finding.summary, finding.rule_name());
      if (!finding.is_silenced) other_remedies_.push_back(describe_remedy(situation, finding));
    }
    if (rules.contains(model::RuleId::kExpirationAtRisk)) return;
    const std::string expiry = detector::expiry_sentence(predict_expiry(situation, verdict_), "it");
    if (!expiry.empty()) add("{}", expiry);
  }

  const results::Evaluation& evaluation_;
  const model::CursorVerdict& verdict_;
  State state_;
  // Advice for the subscription's findings other than its state. It is appended to the advice for the state.
  std::vector<std::string> other_remedies_;
  Explanation out_;
};

}  // namespace

KeepCommands keep_commands_for(const model::Snapshot& snapshot, const results::Subscription& subscription,
                               KeepScope scope) {
  const bool is_for_group = scope == KeepScope::kGroup;
  const std::string glob = is_for_group ? keep_glob_for_group(subscription) : model::keep_glob_for(subscription.cursor);
  return commands_for_keep(snapshot, subscription, glob, /*is_for_every_topic=*/is_for_group);
}

Explanation explain(const advice::Situation& situation, const results::Subscription& subscription) {
  return Explainer(situation.evaluation, subscription).explain(situation);
}

Explanation explain(const advice::Situation& situation, const results::Group& group,
                    std::optional<std::int64_t> connected) {
  const results::Evaluation& evaluation = situation.evaluation;
  Explanation out;
  out.summary = members_text(group) + ".";
  const bool has_several = group.members.total() > 1;
  out.keep =
      keep_commands_for(situation.snapshot, group.worst, has_several ? KeepScope::kGroup : KeepScope::kSubscription);
  out.notice_due_ms = group.notice_due_ms;
  std::vector<std::string>& details = out.details;
  if (group.notice_due_ms) details.push_back(notice_sentence(group));
  if (const std::string owner = group.common_owner(); !owner.empty())
    details.push_back(fmt::format("Owner: {}.", owner));
  if (group.min_age >= std::chrono::seconds{1})
    details.push_back(
        fmt::format("Inactive for {} {}.", group.estimated ? "about" : "at least", format_duration(*group.min_age)));
  if (group.backlog_age_ms > 0)
    details.push_back(fmt::format("Backlog: at least {} old.", format_duration(Duration{*group.backlog_age_ms})));
  if (group.topics > 1) details.push_back(largest_topics_text(group));
  if (detector::naming_of(group.worst) == detector::Naming::kNewEachStart) {
    if (const std::optional<std::int64_t> age_ms = elapsed_ms(group.newest_created_ms, evaluation.at_ms))
      details.push_back(fmt::format("The newest leftover was created {} ago.", format_duration(Duration{*age_ms})));
    if (connected) details.push_back(detector::connected_members_sentence(detector::Naming::kNewEachStart, *connected));
  }
  if (group.frees_bytes()) {
    std::string members = fmt::format("the {} in the default plan", group.listed);
    if (group.listed == 0) members = fmt::format("the {} that a plan can list", group.listed_by_name);
    if (std::cmp_equal(group.listed > 0 ? group.listed : group.listed_by_name, group.members.total())) members = "them";
    details.push_back(fmt::format("Removing {} frees {}.", members, to_text(*group.frees)));
  }
  if (group.overlap) details.push_back(plan::overlap_text(*group.overlap));
  if (std::string expiry = first_expiry_sentence(situation, group); !expiry.empty())
    details.push_back(std::move(expiry));
  std::ranges::copy(expired_silence_sentences(evaluation, group), std::back_inserter(details));
  if (std::vector<std::string> evidence = evidence_sentences(group.worst, evaluation.at_ms); !evidence.empty()) {
    details.push_back(fmt::format("The following evidence is for '{}' on {}.", group.worst.cursor,
                                  short_topic_name(results::topic_of(group.worst))));
    std::ranges::move(evidence, std::back_inserter(details));
  }
  add_remedy(situation, group, out);
  return out;
}

Explanation explain_leaking_client(const results::Subscription& member, std::int64_t connected) {
  Explanation out;
  out.summary = detector::leaking_client_sentence(member.group, connected);
  out.remedy.emplace_back(detector::prevention_advice_for(member));
  return out;
}

Explanation explain_removed(std::span<const model::RemovedCursor> removed, TimeMs now) {
  std::set<std::pair<std::string_view, std::string_view>> subscriptions;
  for (const model::RemovedCursor& cursor : removed)
    subscriptions.emplace(model::without_partition(cursor.topic), cursor.cursor);
  const model::RemovedCursor& last = *std::ranges::max_element(removed, {}, &model::RemovedCursor::removed_ms);
  // Only this scan has missed the cursor, so the history does not tell when it went.
  const std::string when = last.removed_ms >= now
                               ? "after the last poll in the daemon's history"
                               : fmt::format("no later than {} ({} ago)", utc_minute_text(last.removed_ms),
                                             format_duration(Duration{now - last.removed_ms}));
  Explanation out;
  if (subscriptions.size() > 1) {
    out.summary =
        fmt::format("{} subscriptions were removed. The last one was removed {}.", subscriptions.size(), when);
    return out;
  }
  out.summary = fmt::format("The subscription was removed {}.", when);
  out.details.push_back(fmt::format("Its last state was {}.", model::name_of(last.state)));
  std::int64_t pinned_bytes = 0;
  for (const model::RemovedCursor& cursor : removed) pinned_bytes += cursor.pinned_bytes.value_or(0);
  const bool is_sized =
      std::ranges::all_of(removed, [](const auto& cursor) { return cursor.pinned_bytes.has_value(); });
  if (pinned_bytes > 0)
    out.details.push_back(fmt::format("It pinned {}{}.", is_sized ? "" : "at least ", format_bytes(pinned_bytes)));
  return out;
}

}  // namespace tidemark::report
