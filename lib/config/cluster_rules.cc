#include "config/cluster_rules.h"

#include <algorithm>
#include <vector>

namespace tidemark::config {
namespace {

bool needs_selector(const Silence& silence) { return silence.rule.empty(); }
bool needs_selector(const Override& /*entry*/) { return true; }

}  // namespace

Settings with_rules_for_cluster(Settings settings, std::string_view cluster_name) {
  const bool is_known =
      !cluster_name.empty() && std::ranges::count(settings.clusters, cluster_name, &Cluster::name) > 0;
  const auto narrow = [&](auto& entries, const auto& protects) {
    std::erase_if(entries, [&](const auto& entry) {
      return !entry.cluster.empty() && (is_known ? entry.cluster != cluster_name : !protects(entry));
    });
    for (auto& entry : entries) {
      // Without its `cluster`, the entry still needs a field that selects.
      if (!entry.cluster.empty() && entry.selector.empty() && needs_selector(entry))
        entry.selector.ns = NamePattern::compile(".*").value();
      entry.cluster.clear();
    }
  };
  narrow(settings.silences, [](const Silence& silence) { return silence.rule.empty(); });
  narrow(settings.detect.overrides,
         [&](const Override& entry) { return entry.abandoned_after > settings.detect.abandoned_after; });
  return settings;
}

}  // namespace tidemark::config
