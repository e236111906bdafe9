#include "plan/planner.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "base/text/display_text.h"
#include "base/units.h"
#include "detector/cursor/verdict.h"
#include "detector/forecast/topic_projection.h"
#include "detector/thresholds.h"
#include "model/name_glob.h"
#include "model/names.h"
#include "plan/safeguards.h"
#include "pulsar/retention/protection.h"

namespace tidemark::plan {
namespace {

using model::CursorVerdict;
using results::Subscription;

bool has_current_position(const CursorVerdict& verdict, const model::CursorView& cursor) {
  return !verdict.stale && (verdict.mark_delete || !cursor.segments.empty());
}

// True if the topic's stats, which show the cursor's last use, exist but were not read.
bool lacks_stats(const model::TopicView& topic, const model::CursorView& cursor) {
  return topic.loaded == model::Loaded::kYes && !topic.scalable && !cursor.stats_at_ms;
}

Skip unread(std::string text) { return {SkipReason::kUnread, std::move(text)}; }

// Says why the default plan skips a subscription that may be in use on this partition. The state of a cursor that was
// not read would be `idle` even if it is abandoned, so the text then omits it.
Skip skip_for_partition(const CursorVerdict& verdict, const model::TopicView& topic) {
  const model::CursorView* cursor = model::find_cursor(topic, verdict.cursor);
  const bool is_read = cursor != nullptr && has_current_position(verdict, *cursor) && !lacks_stats(topic, *cursor);
  if (model::is_consumerless(verdict.state) && !is_read)
    return unread(fmt::format("partition {} was not read completely, so its last use is unknown", verdict.topic));
  return {verdict.reconnect_wait_end_ms ? SkipReason::kRecentlyUsed : SkipReason::kInUse,
          fmt::format("it may still be in use on partition {} (state: {})", verdict.topic, name_of(verdict.state))};
}

std::optional<Skip> check_cursor(const model::Snapshot& snapshot, const CursorVerdict& verdict,
                                 const model::TopicView& topic) {
  if (verdict.consumers > 0) return Skip{SkipReason::kInUse, "a consumer is connected"};
  if (verdict.silence) return Skip{SkipReason::kKept, "kept or silenced: " + verdict.silence->reason};
  std::string damage = unreadable_keep_skip_reason(model::find_keeps(snapshot, verdict.topic, verdict.cursor));
  if (!damage.empty()) return Skip{SkipReason::kKept, std::move(damage)};
  const model::CursorView* cursor = model::find_cursor(topic, verdict.cursor);
  const bool is_unknown = cursor == nullptr || verdict.state == model::State::kUnknown;
  const bool is_unloaded = !topic.scalable && topic.loaded == model::Loaded::kNo;
  if (cursor != nullptr && (cursor->position_is_lower_bound || (is_unknown && is_unloaded))) {
    return unread(
        "the topic looks unloaded, so the position or the backlog is unknown; to load it, plan with --topic and "
        "--set poll.load_topics=true");
  }
  if (is_unknown) return unread("no recent broker response confirms that the subscription is still inactive");
  if (topic.has_unseen_segments)
    return unread("not all segments of the topic were read; to load them, plan with --set poll.load_topics=true");
  if (!has_current_position(verdict, *cursor)) return unread("the current mark-delete position is unknown");
  if (!are_names_safe_in_url(verdict.topic, verdict.cursor))
    return Skip{SkipReason::kFailedCheck, "the topic or subscription name cannot be used safely in a URL"};
  return std::nullopt;
}

// Returns a sign that the cursor belongs to a running application. Having no consumer right now proves nothing, because
// consumers reconnect constantly while bookies are read-only.
std::optional<Skip> find_recent_use(const results::Evaluation& evaluation, const CursorVerdict& verdict,
                                    const model::TopicView& topic) {
  if (last_known_state(verdict) == model::State::kOk) return Skip{SkipReason::kRecentlyUsed, "its state is ok"};
  const Duration threshold{
      verdict.shortened_pause_ms.value_or(verdict.allowed_pause_ms.value_or(evaluation.abandoned_after.count()))};
  const Duration window = std::min(detector::kMaxReconnectTime, threshold);
  const auto time_since = [&](TimeMs at) { return Duration{std::max<TimeMs>(0, evaluation.at_ms - at)}; };
  const model::CursorView& cursor = *model::find_cursor(topic, verdict.cursor);
  // The broker forgets when a consumer last requested messages when it reloads the topic, but the history does not.
  const OptionalTime used_ms = later_of(cursor.flow_ms, verdict.inactivity.used_ms);
  if (used_ms && time_since(*used_ms) < window) {
    return Skip{SkipReason::kRecentlyUsed,
                fmt::format("its last activity was {} ago", format_duration(time_since(*used_ms)))};
  }
  if (is_gone_and_not_reconnecting(verdict)) return std::nullopt;
  if (lacks_stats(topic, cursor)) return unread("the topic's stats, which show its last use, were not read");
  if (time_since(verdict.inactivity.since_ms.value_or(evaluation.at_ms)) < window)
    return Skip{SkipReason::kRecentlyUsed, "a topic load has erased the time of its last use"};
  return std::nullopt;
}

// Decides on the selected subscriptions of one topic. The constructor's arguments must outlive it.
class TopicPlanner {
 public:
  TopicPlanner(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const Request& request,
               std::string_view topic)
      : snapshot_(snapshot), evaluation_(evaluation), request_(request) {
    for (const std::string_view name : evaluation.partitions_of(topic))
      partitions_.push_back({evaluation.find_topic(name), evaluation.find_view(name)});
  }

  void decide(std::span<const Subscription* const> selected, Decision& decision) && {
    for (const Subscription* subscription : selected) members_.emplace(subscription->cursor, check(*subscription));
    apply_protections();
    for (Partition& partition : partitions_) measure(partition);
    for (const Partition& partition : partitions_) decision.frees += partition.frees;
    for (const Subscription* subscription : selected) {
      Member& member = members_.at(subscription->cursor);
      if (request_.on_member) request_.on_member(*subscription, member, partitions_);
      (member.skip ? decision.skipped : decision.listed).push_back(std::move(member));
    }
  }

 private:
  Member check(const Subscription& subscription) const {
    Member member{results::topic_of(subscription), subscription.cursor};
    for (const auto& [partition, view, frees] : partitions_) {
      if (!member.skip && partition->cursors.empty() && partition->totals.topics.evaluated == 0)
        member.skip = unread(fmt::format("the subscriptions of partition {} are unknown", partition->name));
      const CursorVerdict* verdict = partition->find(member.name);
      if (verdict == nullptr) continue;
      const bool is_eligible = request_.selection.has_names() || is_gone_and_not_reconnecting(*verdict);
      // A protection that the daemon saw earlier counts, even if the current responses do not show it.
      if (is_eligible && descriptor_of(verdict->protection).mutes_finding)
        member.protections.insert(verdict->protection);
      if (!member.skip)
        member.skip = is_eligible ? check_cursor(snapshot_, *verdict, *view) : skip_for_partition(*verdict, *view);
    }
    if (!member.skip && request_.selection.has_names()) check_possible_use(subscription, member);
    if (!member.skip && request_.live_check) {
      if (std::string text = request_.live_check(subscription, partitions_); !text.empty())
        member.skip = {SkipReason::kFailedCheck, std::move(text)};
    }
    return member;
  }

  std::optional<Skip> find_possible_use(const Subscription& subscription) const {
    if (is_in_allowed_pause(subscription))
      return Skip{SkipReason::kPausing, allowed_pause_text(Duration{*subscription.allowed_pause_ms})};
    const results::Topic* worst = nullptr;
    for (const auto& [partition, view, frees] : partitions_) {
      if (partition->name == subscription.topic) worst = partition.get();
      const CursorVerdict* verdict = partition->find(subscription.cursor);
      std::optional<Skip> use = verdict != nullptr ? find_recent_use(evaluation_, *verdict, *view) : std::nullopt;
      if (use && partitions_.size() > 1)
        use->text += fmt::format(" ({})", verdict->topic.substr(results::topic_of(subscription).size() + 1));
      if (use) return use;
    }
    if (is_plannable(subscription) || !detector::is_within_schedule(*worst, subscription, evaluation_.at_ms))
      return std::nullopt;
    return Skip{SkipReason::kPausing, "it is a periodic job within its usual pause"};
  }

  // Keeps a name or glob from selecting a subscription whose application may still be running.
  void check_possible_use(const Subscription& subscription, Member& member) const {
    std::optional<Skip> use = find_possible_use(subscription);
    member.may_be_in_use = use && !request_.skips_in_use && request_.selection.singles_out(member.name);
    if (!use || member.may_be_in_use) return;
    use->text += fmt::format(
        ", so its application may be running and would lose its unread messages; to accept that risk, select it "
        "only with --topic {} --subscription {}",
        formats::quote_for_shell(model::short_topic_name(member.topic)),
        formats::quote_for_shell(model::escape_as_glob(member.name)));
    member.skip = std::move(use);
  }

  Member* find_listed(std::string_view name) {
    const auto found = members_.find(name);
    return found != members_.end() && !found->second.skip ? &found->second : nullptr;
  }

  void apply_protections() {
    const retention::Protections protections(snapshot_, request_.include);
    for (const Partition& partition : partitions_) {
      const std::vector<model::CursorView>& cursors = partition.view->cursors;
      const auto is_listed = [&](std::size_t i) { return find_listed(cursors[i].name) != nullptr; };
      std::vector<model::ProtectionSet> found = protections.classify(*partition.view, is_listed);
      for (std::size_t i = 0; i < cursors.size(); ++i) {
        if (Member* member = find_listed(cursors[i].name)) member->protections.merge(found[i]);
      }
    }
    // A protection replaces any other reason, because that may suggest planning again, which would not help.
    for (auto& [name, member] : members_) {
      if (std::string text = protection_skip_reason(member.protections, request_.include); !text.empty())
        member.skip = {SkipReason::kProtected, std::move(text)};
    }
  }

  void measure(Partition& partition) {
    const results::Topic& topic = *partition.result;
    bool has_listed = false;
    for (std::size_t i = 0; i < topic.cursors.size(); ++i) {
      Member* member = find_listed(topic.cursors[i].cursor);
      if (member == nullptr) continue;
      member->frees_alone += topic.freed.without([i](std::size_t other) { return other == i; });
      has_listed = true;
    }
    if (has_listed)
      partition.frees =
          topic.freed.without([&](std::size_t i) { return find_listed(topic.cursors[i].cursor) != nullptr; });
  }

  const model::Snapshot& snapshot_;
  const results::Evaluation& evaluation_;
  const Request& request_;
  std::vector<Partition> partitions_;
  std::map<std::string_view, Member> members_;  // by name
};

// Returns the namespaces to which the selection is limited, or one empty name.
std::set<std::string_view> namespaces_to_search(const model::Selection& selection) {
  std::set<std::string_view> found;
  const auto add = [&](std::string_view place) {
    const std::string_view path = model::without_domain(place);
    found.insert(path.substr(0, path.find('/', path.find('/') + 1)));
  };
  std::ranges::for_each(selection.topics.empty() ? selection.namespaces : selection.topics, add);
  std::ranges::for_each(std::views::keys(selection.members), add);
  if (found.empty()) found.emplace();
  return found;
}

}  // namespace

Decision decide(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const Request& request) {
  const model::Selection& selection = request.selection;
  results::Filter filter{.selection = &selection};
  if (!selection.has_names() || request.ignores_consumed)
    filter.partition_states = model::StateSet::where(model::is_consumerless);
  Decision decision;
  for (const std::string_view ns : namespaces_to_search(selection)) {
    filter.ns = ns;
    evaluation.subscriptions_by_topic(filter, [&](std::span<const Subscription> subscriptions) {
      std::vector<const Subscription*> selected;
      for (const Subscription& one : subscriptions) {
        if (one.kind != model::CursorKind::kSubscription || !(selection.has_names() || is_plan_candidate(one)))
          continue;
        if (selection.contains(results::subject_of(one))) selected.push_back(&one);
      }
      if (!selected.empty())
        TopicPlanner(snapshot, evaluation, request, selected.front()->topic).decide(selected, decision);
    });
  }
  return decision;
}

std::string skips_sentences(const Decision& decision) {
  // Indexed by SkipReason.
  constexpr std::array<std::string_view, 7> kReasons{
      "in use", "possibly used recently", "within an expected pause", "kept", "protected", "", "refused by a check"};
  std::map<SkipReason, std::size_t> counts;
  for (const Member& member : decision.skipped) ++counts[member.skip->reason];
  const std::size_t unread = counts[SkipReason::kUnread];
  counts.erase(SkipReason::kUnread);
  std::vector<std::string> parts;
  for (const auto& [reason, count] : counts) {
    const std::string_view text = kReasons.at(static_cast<std::size_t>(reason));
    parts.push_back(counts.size() > 1 ? fmt::format("{} {}", count, text) : std::string(text));
  }
  std::string text;
  if (!parts.empty()) {
    text = fmt::format(" The plan skips {} ({}).", counted(decision.skipped.size() - unread, "subscription"),
                       fmt::join(parts, ", "));
  }
  if (unread == 0) return text;
  return fmt::format("{} Tidemark could not read the position or the stats of {}, which a later plan may list.", text,
                     counted(unread, "subscription"));
}

std::string describe(const Decision& decision) {
  std::string text = "The plan would be empty now.";
  if (!decision.listed.empty()) {
    const bool frees_nothing = decision.frees.known && !decision.frees.has_data();
    text = fmt::format("The plan lists {}, whose removal frees {}.", counted(decision.listed.size(), "subscription"),
                       frees_nothing ? "no space yet" : to_text(decision.frees));
  }
  return text + skips_sentences(decision);
}

}  // namespace tidemark::plan
