#include "daemon/cleanup/preview.h"

#include "daemon/cleanup/console.h"

namespace tidemark::daemon {

Result<Preview::Effects> Preview::predict_approved_removals(const std::set<std::string_view>& topics) {
  auto approved = plan_.removals();
  std::erase_if(approved, [&](const auto* removal) {
    const bool is_wanted = topics.empty() || topics.contains(removal->topic);
    return !removal->approved || !is_wanted;
  });
  SubscriptionProgress progress("Checking subscriptions", approved.size());
  auto options = options_;
  Effects total;
  for (const auto& removals : cleanup::removals_by_topic(approved)) {
    auto& effects = cached_effects_[removals];
    if (effects.outcomes.empty()) {
      options.report = [&](const auto& removal, const auto& outcome) {
        effects.outcomes.emplace(&removal, outcome);
        progress.advance();
      };
      const auto summary = cleanup::execute(plan_, removals, cluster_, options, namesakes_);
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
