#include <fmt/format.h>

#include <optional>
#include <string>

#include "base/units.h"
#include "detector/bookie/outage.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::writable_bookies_low {
namespace {

// Returns the names of the topics that could not create a ledger.
std::vector<std::string_view> failing_topics(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  std::vector<std::string_view> failing;
  for_each_needed_topic(evaluation, [&](const model::TopicView& view, const results::Topic& topic) {
    const Duration max_age = view.refresh_interval + 2 * snapshot.interval;
    const bool is_fresh = is_at_or_before(snapshot.at_ms, view.internal_stats_at_ms + max_age);
    if (view.last_ledger_failed && is_fresh && view.loaded != model::Loaded::kNo) failing.push_back(topic.name);
  });
  return failing;
}

std::string summarize_bookie_shortage(const WriteCapacity& bookies, std::span<const std::string_view> failing) {
  if (bookies.has_too_few_writable()) return bookies.shortage_text();
  if (!failing.empty())
    return fmt::format("{} cannot create a ledger{} {}.", counted(failing.size(), "topic"),
                       failing.size() > 1 ? ", including" : ":", failing.front());
  return fmt::format("Only {} of {} {} writes. Writes will fail if one more bookie is lost.", bookies.writable(),
                     counted(bookies.all, "bookie"), bookies.is_unconfirmed() ? "are known to accept" : "can accept");
}

void check(const ClusterContext& c, RuleOutput& out) {
  const WriteCapacity bookies(c.snapshot);
  const auto failing = failing_topics(c.snapshot, c.evaluation);
  const bool low = !failing.empty() || bookies.has_too_few_writable();
  // A small cluster may have no spare bookie by design, so warn only after one has been lost.
  const bool no_spare = bookies.unwritable_count() > 0 && bookies.spare_count() == 0;
  // bookie_unregistered names a lost bookie, so a warning would report the same problem twice.
  if (!low && (!no_spare || bookies.unregistered > 0)) return;
  auto& finding = out.add(c.snapshot.cluster);
  if (failing.empty() && !bookies.is_shortage_proven()) finding.severity = model::Severity::kWarning;
  finding.summary = summarize_bookie_shortage(bookies, failing);
  if (c.evaluation.outage) finding.summary += " " + c.evaluation.outage->cause;
  finding.details = {{"bookies", bookies.all},
                     {"writable", bookies.writable()},
                     {"read_only", bookies.read_only},
                     {"unregistered", bookies.unregistered},
                     {"unreachable", bookies.not_responding},
                     {"ensemble_size", value_or_null(bookies.ensemble)},
                     {"topics_without_ledger", std::ssize(failing)}};
  // Only a confirmed shortage has no cause. The example routes let it mute the disk page.
  if (failing.empty() && bookies.is_unconfirmed()) finding.cause = model::FindingCause::kUnconfirmed;
  if (!failing.empty() && !bookies.has_too_few_writable()) finding.cause = model::FindingCause::kLedgerCreation;
  if (finding.cause != model::FindingCause::kNone) finding.details.emplace_back("cause", name_of(finding.cause));
  if (!bookies.too_large.empty()) finding.details.emplace_back("ensemble_too_large", bookies.too_large);
  if (c.snapshot.largest_topics_in_ledger_list.empty()) return;
  finding.details.emplace_back("largest_topic", c.snapshot.largest_topics_in_ledger_list.front().topic);
  finding.details.emplace_back("largest_topic_bytes", c.snapshot.largest_topics_in_ledger_list.front().bytes);
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kWritableBookiesLow,
    .level = model::Level::kCluster,
    .severity = model::Severity::kCritical,
    .description = "Fewer bookies are writable than the ensemble size requires, or the last spare bookie is lost.",
    .needs =
        "One poll. If too few bookies respond, the cause is `unconfirmed`, and the finding is only a warning until "
        "writes fail.",
    .remedy = "Free disk space, start any stopped bookies, or add bookies.",
    .needs_topic = [](const TopicContext& c) { return c.topic.last_ledger_failed; },
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::writable_bookies_low
