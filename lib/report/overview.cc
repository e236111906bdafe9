#include "report/overview.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "base/units.h"
#include "detect/cursor/verdict.h"

namespace tidemark::report {
namespace {

constexpr std::size_t kNamesShown = 3;

// Formats a duration with its largest unit only, such as "8d".
std::string coarse(Duration length) {
  const auto text = format_duration(length);
  return text.substr(0, text.find(' '));
}

// Lists the states that occur, worst first.
std::string counts_text(const results::StateCounts& counts) {
  auto states = model::kStates;
  std::ranges::sort(states, model::is_worse, &model::StateDescriptor::state);
  std::string text;
  for (const auto& state : states) {
    if (counts[state.state] > 0)
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", counts[state.state], state.name);
  }
  return text;
}

// Formats a shortened list of names, such as "a, b, c and 4 more".
template <class Name>
std::string names_text(const std::vector<Name>& names, std::size_t count) {
  const auto shown = std::min(names.size(), kNamesShown);
  std::string text;
  for (std::size_t i = 0; i < shown; ++i) text += fmt::format("{}{}", i == 0 ? "" : ", ", names[i]);
  if (count > shown) text += fmt::format(" and {} more", count - shown);
  return text;
}

// `internal` counts the broker's internal cursors that have a finding.
std::string headline_of(const results::Totals& totals, const results::StateCounts& internal) {
  const auto& counts = totals.subscriptions.by_state;
  auto text = counts.total() == 0
                  ? std::string("No subscriptions seen")
                  : fmt::format("{} of {}", counts_text(counts), counted(counts.total(), "subscription"));
  if (internal.total() > 0) text += "; internal cursors: " + counts_text(internal);
  if (counts.total() == 0 && internal.total() == 0) return text + ".";
  const auto& pinned = totals.pinned;
  const auto* qualifier = pinned.pinned_complete ? "" : "at least ";
  if (pinned.pinned_bytes)
    text += fmt::format("; {}{} pinned", qualifier, bytes_text(pinned.pinned_bytes, pinned.offloaded.pinned));
  if (pinned.reclaimable_bytes)
    text += ", " + bytes_text(pinned.reclaimable_bytes, pinned.offloaded.reclaimable) + " reclaimable";
  if (pinned.unsized_topics > 0)
    text += fmt::format("; reclaimable bytes unknown for {}", counted(pinned.unsized_topics, "topic"));
  return text + ".";
}

}  // namespace

Overview::Overview(const results::Evaluation& evaluation) {
  results::StateCounts internal;
  const auto add = [&](const results::Subscription& subscription) {
    if (subscription.kind != model::CursorKind::kSubscription) ++internal[counted_state(subscription)];
    subscriptions.push_back(subscription);
  };
  for (auto& [key, group] : results::find_groups(evaluation, results::with_findings(), add)) {
    if (group.members.total() == 1) add(group.worst);
    if (group.members.total() > 1) groups.push_back(std::move(group));
  }
  std::ranges::stable_sort(groups, std::greater{}, [](const results::Group& group) {
    return std::tuple(group.pinned.reclaimable_bytes, group.pinned.pinned_bytes, group.members.total());
  });
  std::ranges::sort(subscriptions, [](const auto& a, const auto& b) {
    const auto order = results::compare_urgency(a, b);
    return std::is_neq(order) ? std::is_gt(order) : std::tie(a.topic, a.cursor) < std::tie(b.topic, b.cursor);
  });
  for (const auto& finding : evaluation.findings) {
    if (!finding.is_state()) findings.push_back(&finding);
  }
  headline = headline_of(evaluation.totals(), internal);
}

std::string age_text(const model::CursorVerdict& verdict, TimeMs now) {
  const auto age = age_of(verdict, now);
  if (!age) return "-";
  // Showing a cursor's age as ">= 0s" would say nothing, so show its upper bound instead.
  const bool unproven = age->count() <= 0 && verdict.age_high_ms.value_or(0) > 0;
  if (unproven) return "<= " + format_duration(Duration{*verdict.age_high_ms});
  if (verdict.confirmed_since_ms) return "~ " + format_duration(*age);
  return (verdict.evidence_kind == model::EvidenceKind::kBounded ? ">= " : "") + format_duration(*age);
}

std::string age_text(const results::Group& group) {
  if (!group.min_age || !group.max_age) return "-";
  const auto shortest = coarse(*group.min_age);
  const auto longest = coarse(*group.max_age);
  const auto range = shortest == longest ? shortest : shortest + " to " + longest;
  if (group.estimated) return "~ " + range;
  return (group.bounded ? ">= " : "") + range;
}

std::string bytes_text(std::optional<std::int64_t> bytes, std::int64_t offloaded) {
  return bytes ? format_stored_bytes(*bytes, offloaded) : "-";
}

std::string state_text(const results::Subscription& subscription) {
  std::string text{model::name_of(counted_state(subscription))};
  if (subscription.state == model::State::kUnknown) text += " (last known)";
  if (subscription.protection != model::Protection::kNone) return text + " (protected)";
  if (subscription.silence) text += " (silenced)";
  return text;
}

std::string coverage_text(const results::Evaluation& evaluation) {
  const auto& all = evaluation.coverage;
  auto text = fmt::format("Evaluated {} of {}; {} unknown", all.evaluated,
                          counted(all.listed, "topic or partition", "topics and partitions"), all.unknown);
  if (all.unknown == 0) return text + ".";
  std::vector<std::pair<std::int64_t, std::string>> worst;
  for (const auto& [ns, coverage] : evaluation.coverage_by_namespace) {
    if (coverage.unknown > 0) worst.emplace_back(coverage.unknown, ns);
  }
  std::ranges::stable_sort(worst, [](const auto& a, const auto& b) { return a.first > b.first; });
  std::vector<std::string> names;
  names.reserve(worst.size());
  for (const auto& [count, ns] : worst) names.push_back(fmt::format("{} {}", ns, count));
  return names.empty() ? text + "." : fmt::format("{} ({}).", text, names_text(names, names.size()));
}

std::string reason_text(const results::Subscription& subscription) {
  auto text = detect::finding_of(subscription).summary;
  const bool is_sentence = text.ends_with('.');
  if (is_sentence) text.pop_back();
  if (subscription.drain == model::Drain::kTtl) text += "; only message TTL advances the cursor";
  if (subscription.drain == model::Drain::kEviction) text += "; only backlog quota eviction advances the cursor";
  if (offloaded_of(subscription).reclaimable > 0)
    text += "; reclaimable " + bytes_text(subscription.reclaimable_bytes, offloaded_of(subscription).reclaimable);
  if (subscription.tie && subscription.protection == model::Protection::kNone) {
    text += "; the oldest ledger is also needed by " + names_text(tied_with(subscription), subscription.tie->count - 1);
  }
  if (const auto& partitions = subscription.partitions; partitions.count > 1) {
    text += fmt::format("; {} on {} of {} partitions", model::name_of(counted_state(subscription)), partitions.in_state,
                        partitions.count);
  }
  if (subscription.owner) text += "; owner " + *subscription.owner;
  return is_sentence ? text + "." : text;
}

std::string members_text(const results::Group& group) {
  auto text = fmt::format("{} on {}", counts_text(group.members), counted(group.topics, "topic"));
  const auto& sizes = group.pinned;
  if (sizes.offloaded.pinned > 0) text += "; pinned " + bytes_text(sizes.pinned_bytes, sizes.offloaded.pinned);
  if (sizes.offloaded.reclaimable > 0)
    text += "; reclaimable " + bytes_text(sizes.reclaimable_bytes, sizes.offloaded.reclaimable);
  if (group.silenced > 0) text += fmt::format("; {} silenced", group.silenced);
  if (group.protected_members > 0) text += fmt::format("; {} protected", group.protected_members);
  if (group.has_one_owner && group.worst.owner) text += "; owner " + *group.worst.owner;
  return text;
}

}  // namespace tidemark::report
