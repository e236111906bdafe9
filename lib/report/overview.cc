#include "report/overview.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "advice/cursor_remedies.h"
#include "advice/headline.h"
#include "base/text/abbreviated_list.h"
#include "base/tokens.h"
#include "base/units.h"
#include "detector/cursor/summary.h"
#include "detector/cursor/verdict.h"
#include "detector/naming/silences.h"
#include "detector/storage/backlog_causes.h"
#include "model/consumer_identity.h"
#include "plan/removable.h"
#include "report/text/display_text.h"

namespace tidemark::report {
namespace {

constexpr std::size_t kMaxNamesInSummary = 3;
// Inactivity below one second is not displayed, because it only reflects the delay between two of Tidemark's requests.
constexpr Duration kMinDisplayedAge = std::chrono::seconds{1};

// Formats a duration with its largest unit only, such as "8d".
std::string coarse_duration(Duration length) {
  using namespace std::chrono_literals;
  for (const Duration unit : {Duration{24h}, Duration{1h}, Duration{1min}, Duration{1s}}) {
    if (length >= unit) return format_duration(length - length % unit);
  }
  return format_duration(length);
}

// Formats the nonzero counts with the worst state first, such as "3 abandoned, 2 idle, 97 ok".
std::string state_counts_text(const results::StateCounts& counts) {
  auto states = model::kStates;
  std::ranges::sort(states, model::is_worse, &model::StateDescriptor::state);
  std::string text;
  for (const auto& state : states) {
    if (counts[state.state] > 0)
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", counts[state.state], state.name);
  }
  return text;
}

bool row_shows_size(const results::Subscription& subscription) {
  return subscription.pinned_bytes || known_pinned_bytes(subscription) > 0;
}

// Returns the summary of the subscription's finding, without the sentences that its row has as columns.
std::string summary_beside_row(const results::Subscription& subscription) {
  detector::StateDescription description = detector::describe_cursor_state(subscription);
  if (row_shows_size(subscription)) description.extent.clear();
  model::Finding finding;
  finding.summary = description.text();
  detector::apply_protection(finding, subscription.protection);
  if (const auto silence = muting_silence(subscription)) detector::apply_silence(finding, *silence);
  return std::string(trimmed(finding.summary));
}

std::vector<std::string> subscription_notes(const results::Subscription& subscription, TimeMs now) {
  constexpr Duration kMinSizeAgeToMention = std::chrono::minutes{2};
  std::vector<std::string> details;
  if (const std::int64_t offloaded = offloaded_or_zero(subscription).pinned;
      offloaded > 0 && row_shows_size(subscription))
    details.push_back("pins " + bytes_text(known_pinned_bytes(subscription), offloaded));
  if (subscription.drain == model::Drain::kTtl) details.emplace_back("only message TTL advances the cursor");
  if (subscription.drain == model::Drain::kEviction)
    details.emplace_back("only backlog quota eviction advances the cursor");
  if (results::lacks_consumer(subscription) && offloaded_or_zero(subscription).reclaimable > 0) {
    details.push_back("reclaimable " +
                      bytes_text(subscription.reclaimable_bytes, offloaded_or_zero(subscription).reclaimable));
  }
  if (subscription.kept_by_retention) details.emplace_back(kKeptByRetentionNote);
  if (subscription.tie && subscription.protection == model::Protection::kNone) {
    details.push_back((model::is_scalable(subscription.topic) ? "the same data is also needed by "
                                                              : "the oldest ledger is also needed by ") +
                      formats::abbreviated_list(tied_with(subscription), {.max_shown = kMaxNamesInSummary,
                                                                          .total = subscription.tie->count - 1}));
  }
  if (const auto& partitions = subscription.partitions; partitions.count_in_worst_state < partitions.count) {
    details.push_back(fmt::format("{} on {} of {} partitions", model::name_of(last_known_state(subscription)),
                                  partitions.count_in_worst_state, partitions.count));
  }
  if (const Duration age{now - subscription.measured_ms.value_or(now)}; age >= kMinSizeAgeToMention)
    details.push_back(fmt::format("sizes measured {} ago", coarse_duration(age)));
  if (is_held_by_consumer(subscription))
    details.push_back("held by " + advice::consumer_identity_text(*subscription.holder));
  if (const auto& consumer = subscription.last_consumer;
      consumer && !subscription.owner && subscription.consumers <= 0) {
    details.push_back("last " + advice::consumer_identity_text(*consumer));
  }
  return details;
}

// The subscriptions that are in state `ok`, but that a report should not count as such.
struct DoubtfulCounts {
  std::int32_t with_old_backlog = 0;
  std::int32_t at_quota = 0;
};

DoubtfulCounts count_ok_with_backlog_problem(const results::Evaluation& evaluation) {
  std::set<std::pair<std::string, std::string>> doubtful;
  const auto add = [&](const results::Subscription& one) {
    if (one.kind == model::CursorKind::kSubscription && last_known_state(one) == model::State::kOk)
      doubtful.emplace(results::topic_of(one), one.cursor);
  };
  evaluation.for_each_subscription({.notable = true}, add);
  const auto with_old_backlog = static_cast<std::int32_t>(doubtful.size());
  for (const auto& finding : evaluation.findings | std::views::filter(detector::is_reached_quota)) {
    const auto topic = model::without_partition(finding.topic.value());
    if (!finding.cursor) continue;
    if (const auto holder = evaluation.find_subscription(topic, *finding.cursor)) add(*holder);
  }
  return {with_old_backlog, static_cast<std::int32_t>(doubtful.size()) - with_old_backlog};
}

results::StateCounts count_listed_subscriptions(const results::Evaluation& evaluation) {
  if (evaluation.lists_everything()) return evaluation.totals().subscriptions.by_state;
  results::SubscriptionCounts counts;
  evaluation.for_each_subscription({}, [&](const results::Subscription& one) { counts.add(one); });
  return counts.by_state;
}

}  // namespace

std::vector<results::Group> groups_in_display_order(const model::Snapshot& snapshot,
                                                    const results::Evaluation& evaluation) {
  const plan::Removable removable(snapshot, evaluation);
  std::vector<results::Group> groups;
  auto grouped =
      removable.ranked_groups({{.notable = true}, [&](const auto& one) { groups.push_back(removable.single(one)); }});
  std::ranges::move(grouped, std::back_inserter(groups));
  std::ranges::sort(groups, results::ranks_before);
  return groups;
}

std::string subscription_counts_text(const results::Evaluation& evaluation) {
  results::StateCounts internal;
  evaluation.for_each_subscription(results::with_findings(), [&](const results::Subscription& one) {
    if (one.kind != model::CursorKind::kSubscription) ++internal[last_known_state(one)];
  });
  auto counts = count_listed_subscriptions(evaluation);
  const auto doubtful = count_ok_with_backlog_problem(evaluation);
  counts[model::State::kOk] -= doubtful.with_old_backlog + doubtful.at_quota;
  std::vector<std::string> parts;
  if (counts.total() > 0) parts.push_back(state_counts_text(counts));
  if (doubtful.with_old_backlog > 0) parts.push_back(fmt::format("{} with an old backlog", doubtful.with_old_backlog));
  if (doubtful.at_quota > 0) parts.push_back(fmt::format("{} at a backlog quota", doubtful.at_quota));
  if (parts.empty()) parts.emplace_back(evaluation.coverage.unknown == 0 ? "none seen" : "none could be evaluated");
  auto text = fmt::format("Subscriptions{}{}: {}", evaluation.lists_everything() ? "" : " of ",
                          advice::listing_name(evaluation), fmt::join(parts, ", "));
  if (internal.total() > 0) text += "; internal cursors: " + state_counts_text(internal);
  return text + ".";
}

std::string age_text(const model::CursorVerdict& verdict, TimeMs now) {
  const auto age = age_to_display(verdict, now);
  if (!age) return "-";
  const Duration most{verdict.age.high_ms.value_or(0)};
  if (age < kMinDisplayedAge) return most < kMinDisplayedAge ? "-" : "<= " + format_duration(most);
  if (verdict.age.confirmed_since_ms) return "~ " + format_duration(*age);
  return (verdict.age.evidence_kind == model::EvidenceKind::kBounded ? ">= " : "") + format_duration(*age);
}

std::string age_text(const results::Group& group) {
  if (group.min_age < kMinDisplayedAge) return "-";
  if (group.estimated) return "~ " + coarse_duration(*group.min_age);
  return ">= " + coarse_duration(*group.min_age);
}

std::string one_unit_text(Duration length) {
  using namespace std::chrono;
  if (length < hours{2}) return counted(floor<minutes>(length).count(), "minute");
  if (length < days{2}) return counted(floor<hours>(length).count(), "hour");
  return counted(floor<days>(length).count(), "day");
}

std::string bytes_text(std::optional<std::int64_t> bytes, std::int64_t offloaded) {
  return bytes ? format_stored_bytes(*bytes, offloaded) : "-";
}

std::string state_text(const results::Subscription& subscription) {
  std::string text{model::name_of(last_known_state(subscription))};
  if (is_unverified(subscription)) return text + " (unverified)";
  if (needs_more_history(subscription)) return "old backlog";
  if (subscription.state == model::State::kUnknown) text += " (last known)";
  if (subscription.protection != model::Protection::kNone) return text + " (protected)";
  return muting_silence(subscription) ? text + " (silenced)" : text;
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
  return names.empty()
             ? text + "."
             : fmt::format("{} ({}).", text, formats::abbreviated_list(names, {.max_shown = kMaxNamesInSummary}));
}

std::vector<std::string> row_notes(const results::Subscription& subscription, TimeMs now) {
  return {summary_beside_row(subscription), fmt::to_string(fmt::join(subscription_notes(subscription, now), "; "))};
}

std::string largest_topics_text(const results::Group& group) {
  const std::size_t namespace_length = model::namespace_of(group.worst.topic).size() + 1;
  std::vector<std::string> topics;
  for (const auto& [bytes, topic] : group.largest_topics) {
    const std::string name = model::short_topic_name(topic);
    const std::string size = bytes > 0 ? fmt::format(" ({})", format_bytes(*bytes)) : "";
    topics.push_back((model::is_scalable(topic) ? name : name.substr(namespace_length)) + size);
  }
  return fmt::format("Topics: {}.",
                     formats::abbreviated_list(topics, {.max_shown = kMaxNamesInSummary, .total = group.topics}));
}

std::string members_text(const results::Group& group) {
  auto text = fmt::format("{} on {}", state_counts_text(group.members), counted(group.topics, "topic"));
  const auto& sizes = group.pinned;
  if (sizes.offloaded.pinned > 0) text += "; pinned " + bytes_text(sizes.pinned_bytes, sizes.offloaded.pinned);
  if (sizes.offloaded.reclaimable > 0)
    text += "; reclaimable " + bytes_text(sizes.reclaimable_bytes, sizes.offloaded.reclaimable);
  if (group.silenced > 0) text += fmt::format("; {} silenced", group.silenced);
  if (group.protected_members > 0) text += fmt::format("; {} protected", group.protected_members);
  return text;
}

}  // namespace tidemark::report
