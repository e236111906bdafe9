#include "report/overview_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/units.h"

namespace tidemark::report {
namespace {

constexpr std::size_t kNamesShown = 3;

// Formats a duration with its largest unit only, such as "8d".
std::string coarse(Duration length) {
  const auto text = format_duration(length);
  return text.substr(0, text.find(' '));
}

template <class Counts>
std::string counts_text(const Counts& counts) {
  std::string text;
  for (const auto& [state, count] : counts) {
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, model::name_of(state));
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

}  // namespace

std::optional<Duration> age_of(const model::CursorVerdict& verdict, TimeMs now) {
  // age_low_ms is 0 for a cursor without backlog, so fall back to the time since its last activity.
  if (verdict.age_low_ms.value_or(0) > 0) return Duration{*verdict.age_low_ms};
  if (verdict.since_ms) return Duration{std::max<TimeMs>(0, now - *verdict.since_ms)};
  if (verdict.age_low_ms) return Duration{*verdict.age_low_ms};
  return std::nullopt;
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

std::string age_text(const GroupRow& group) {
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

std::string state_text(const LogicalSubscription& subscription) {
  std::string text{model::name_of(subscription.state)};
  if (subscription.worst->state == model::State::kUnknown) text += " (last known)";
  if (subscription.worst->protection != model::Protection::kNone) return text + " (protected)";
  if (subscription.worst->silence) text += " (silenced)";
  return text;
}

std::string summary_text(const Overview& overview) {
  auto text = overview.subscriptions == 0 ? std::string("No subscriptions seen")
                                          : fmt::format("{} of {}", counts_text(overview.counts),
                                                        counted(overview.subscriptions, "subscription"));
  if (!overview.internal.empty()) text += "; internal cursors: " + counts_text(overview.internal);
  if (overview.subscriptions == 0 && overview.internal.empty()) return text + ".";
  const auto* qualifier = overview.pinned_complete ? "" : "at least ";
  if (overview.pinned_bytes)
    text += fmt::format("; {}{} pinned", qualifier, bytes_text(overview.pinned_bytes, overview.offloaded.pinned));
  if (overview.reclaimable_bytes)
    text += ", " + bytes_text(overview.reclaimable_bytes, overview.offloaded.reclaimable) + " reclaimable";
  if (overview.unsized_topics > 0) {
    text += fmt::format("; reclaimable bytes unknown for {}", counted(overview.unsized_topics, "topic"));
  }
  return text + ".";
}

std::string coverage_text(const model::Evaluation& evaluation) {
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

std::string reason_text(const LogicalSubscription& subscription, std::string_view summary) {
  const auto& worst = *subscription.worst;
  std::string text{summary.empty() ? model::descriptor_of(subscription.state).description : summary};
  const bool is_sentence = text.ends_with('.');
  if (is_sentence) text.pop_back();
  if (worst.drain == model::Drain::kTtl) text += "; only message TTL advances the cursor";
  if (worst.drain == model::Drain::kEviction) text += "; only backlog quota eviction advances the cursor";
  if (subscription.offloaded.reclaimable > 0)
    text += "; reclaimable " + bytes_text(subscription.reclaimable_bytes, subscription.offloaded.reclaimable);
  if (worst.tie && worst.protection == model::Protection::kNone) {
    text += "; to free the storage, also delete " + names_text(tied_with(worst), worst.tie->count - 1);
  }
  if (subscription.partitions.size() > 1) {
    const auto affected = std::ranges::count_if(subscription.partitions, [&](const auto* partition) {
      return counted_state(*partition) == subscription.state;
    });
    text += fmt::format("; on {} of {}", affected, counted(subscription.partitions.size(), "partition"));
  }
  if (worst.owner) text += "; owner " + *worst.owner;
  return is_sentence ? text + "." : text;
}

std::string members_text(const GroupRow& group) {
  std::vector<std::pair<model::State, std::size_t>> counts(group.counts.begin(), group.counts.end());
  std::ranges::sort(counts, [](const auto& a, const auto& b) { return is_worse(a.first, b.first); });
  auto text = fmt::format("{} on {}", counts_text(counts), counted(group.topics.size(), "topic"));
  if (group.offloaded.pinned > 0) text += "; pinned " + bytes_text(group.pinned_bytes, group.offloaded.pinned);
  if (group.offloaded.reclaimable > 0)
    text += "; reclaimable " + bytes_text(group.reclaimable_bytes, group.offloaded.reclaimable);
  if (group.silenced > 0) text += fmt::format("; {} silenced", group.silenced);
  if (group.protected_members > 0) text += fmt::format("; {} protected", group.protected_members);
  if (group.owner) text += fmt::format("; owner {}", *group.owner);
  return text;
}

}  // namespace tidemark::report
