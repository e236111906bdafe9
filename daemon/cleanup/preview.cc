#include "daemon/cleanup/preview.h"

#include <algorithm>

#include "daemon/cleanup/console.h"

namespace tidemark::daemon {

Result<void> Preview::read(const plan::Removals& removals) {
  SubscriptionProgress progress("Checking subscriptions", removals.size());
  cleanup::ExecuteOptions options = options_;
  options.advance_progress = [&] { progress.advance(); };
  Result<void> read = cleanup::read_for_dry_runs(plan_, removals, cluster_, options, observations_);
  if (read) read_removals_.insert(removals.begin(), removals.end());
  return read;
}

Result<Preview::Effects> Preview::predict_approved_removals(const plan::Approvals& approvals,
                                                            const std::set<std::string_view>& topics) {
  plan::Removals wanted = plan_.removals();
  if (!topics.empty()) std::erase_if(wanted, [&](const auto* removal) { return !topics.contains(removal->topic); });
  const plan::Removals approved = approvals.approved_among(std::move(wanted));
  if (!std::ranges::all_of(approved, [&](const auto* removal) { return read_removals_.contains(removal); })) {
    if (const Result<void> done = read(approved); !done) return done.error();
  }
  auto options = options_;
  Effects total;
  for (const auto& removals : cleanup::removals_by_topic(approved, approvals)) {
    auto& effects = cached_effects_[removals];
    if (effects.outcomes.empty()) {
      options.report = [&](const auto& removal, const auto& outcome) { effects.outcomes.emplace(&removal, outcome); };
      const auto summary = cleanup::execute(plan_, approvals, removals, cluster_, options, observations_);
      if (summary.stopped) {
        cached_effects_.erase(removals);
        return *summary.stopped;
      }
      effects.removed = {summary.removed, summary.storage.predicted()};
      if (summary.failed != 0) effects.removed.frees.known = false;
      effects.connected.assign(summary.connected.begin(), summary.connected.end());
    }
    total.outcomes.insert(effects.outcomes.begin(), effects.outcomes.end());
    total.removed.subscriptions += effects.removed.subscriptions;
    total.removed.frees += effects.removed.frees;
    total.connected.insert(total.connected.end(), effects.connected.begin(), effects.connected.end());
  }
  return total;
}

}  // namespace tidemark::daemon
