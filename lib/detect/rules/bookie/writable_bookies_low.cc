#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "base/units.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/write_stop.h"
#include "detect/rules/rule.h"

namespace tidemark::detect::rules::writable_bookies_low {
namespace {

// Grace period for unregistered bookies, because a bookie is briefly unregistered while it starts.
constexpr Duration kStartupGrace{5LL * 60000};

struct Bookies {
  std::int64_t all = 0;
  std::int64_t read_only = 0;
  std::int64_t unregistered = 0;
  std::int64_t unreachable = 0;  // unreachable bookies, which are assumed to be writable
  std::int64_t filling = 0;      // writable bookies whose writes are forecast to stop

  std::int64_t lost() const { return read_only + unregistered; }
  std::int64_t writable() const { return all - lost(); }
};

Bookies count(const ClusterContext& c) {
  Bookies bookies;
  for (const auto& bookie : c.snapshot.bookies) {
    ++bookies.all;
    if (bookie.status == kReadOnly) {
      ++bookies.read_only;
    } else if (bookie.status == kUnregistered && c.snapshot.at_ms - bookie.status_since_ms >= kStartupGrace.count()) {
      ++bookies.unregistered;
    } else {
      bookies.unreachable += bookie.reachable ? 0 : 1;
      bookies.filling += will_stop_writes(bookie, c.evaluation.disks) ? 1 : 0;
    }
  }
  return bookies;
}

struct Ensemble {
  std::optional<std::int64_t> size;
  std::string too_large;  // a namespace whose ensemble size exceeds the number of bookies
};

// Returns the largest configured ensemble size, ignoring namespaces that need more bookies than exist.
Ensemble largest_ensemble(const model::Snapshot& snapshot, std::int64_t bookies) {
  Ensemble largest{snapshot.defaults.ensemble, {}};
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (ns.ensemble <= bookies) {
      largest.size = std::max(largest.size, ns.ensemble);
    } else if (largest.too_large.empty()) {
      largest.too_large = name;
    }
  }
  return largest;
}

// Returns the names of the topics that could not create a ledger.
std::vector<std::string_view> failing_topics(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  std::vector<std::string_view> failing;
  for (const auto& detailed : evaluation.detailed_topics()) {
    const auto& topic = detailed->view;
    const bool fresh =
        snapshot.at_ms - topic->internal_at_ms <= (topic->refresh_interval + 2 * snapshot.interval).count();
    if (!topic->last_ledger_failed || !fresh || topic->loaded == model::Loaded::kNo) continue;
    failing.emplace_back(topic->name);
  }
  return failing;
}

std::string summary_of(const Bookies& bookies, std::optional<std::int64_t> ensemble,
                       std::span<const std::string_view> failing) {
  if (!failing.empty())
    return fmt::format("{} cannot create a ledger{} {}.", counted(failing.size(), "topic"),
                       failing.size() > 1 ? ", including" : ":", failing.front());
  const auto all = counted(bookies.all, "bookie");
  if (bookies.writable() < *ensemble) {
    return fmt::format("Only {} of {} can accept writes, but the ensemble size is {}.", bookies.writable(), all,
                       *ensemble);
  }
  if (bookies.writable() - bookies.filling < *ensemble && bookies.filling > 0) {
    return fmt::format("{} of {} can accept writes, but {} will run out of disk space. The ensemble size is {}.",
                       bookies.writable(), all, bookies.filling, *ensemble);
  }
  return fmt::format("Only {} of {} can accept writes. Writes will fail if one more bookie is lost.",
                     bookies.writable(), all);
}

void check(const ClusterContext& c, RuleOutput& out) {
  const auto bookies = count(c);
  const auto failing = failing_topics(c.snapshot, c.evaluation);
  const auto [ensemble, too_large] = largest_ensemble(c.snapshot, bookies.all);
  // If fewer bookies are known than the default ensemble size, the bookie list must be incomplete.
  const bool countable = ensemble && bookies.all >= *ensemble;
  const bool low = !failing.empty() || (countable && bookies.writable() < *ensemble);
  // A small cluster may have no spare bookie by design, so warn only after one has been lost.
  const bool no_spare = countable && bookies.lost() > 0 && bookies.writable() == *ensemble;
  const bool shortage_forecast = countable && bookies.filling > 0 && bookies.writable() - bookies.filling < *ensemble;
  if (!low && !no_spare && !shortage_forecast) return;
  auto& finding = out.add(c.snapshot.cluster);
  if (!low) finding.severity = model::Severity::kWarning;
  finding.summary = summary_of(bookies, ensemble, failing);
  finding.evidence = {{"bookies", bookies.all},
                      {"writable", bookies.writable()},
                      {"read_only", bookies.read_only},
                      {"unregistered", bookies.unregistered},
                      {"unreachable", bookies.unreachable},
                      {"filling", bookies.filling},
                      {"ensemble_size", fact_of(ensemble)},
                      {"topics_without_ledger", std::ssize(failing)}};
  if (!too_large.empty()) finding.evidence.emplace_back("ensemble_too_large", too_large);
}

}  // namespace

extern constexpr Rule kRule{
    .name = "writable_bookies_low",
    .level = model::Level::kCluster,
    .severity = model::Severity::kCritical,
    .inputs = kBookieMetrics | kPolicies | kBrokerConfiguration,
    .description = "Fewer bookies are writable than the ensemble size requires, or this is about to happen.",
    .remedy = "Restore the read-only or unregistered bookies, or add bookies.",
    .needs_topic = [](const TopicContext& c) { return c.topic.last_ledger_failed; },
    .check_cluster = check,
};

}  // namespace tidemark::detect::rules::writable_bookies_low
