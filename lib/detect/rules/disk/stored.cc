#include "detect/rules/disk/stored.h"

#include <array>

namespace tidemark::detect {

std::string total_series(std::string_view ns) { return "stored " + std::string(ns); }

std::string acknowledged_series(std::string_view ns) { return "kept " + std::string(ns); }

std::string backlog_series(StorageCause cause, std::string_view ns) {
  // State files contain these names.
  constexpr std::array<std::string_view, kBacklogCauses.size()> kNames{"pinned ", "paused ", "lagging ",
                                                                       "replication "};
  return std::string(kNames.at(static_cast<std::size_t>(cause))).append(ns);
}

void observe_stored(const results::Evaluation& evaluation, const Thresholds& thresholds,
                    history::TimeSeriesStore& store) {
  constexpr std::int64_t kTopicsPerUnknown = 20;  // skip a namespace if more than 1 in 20 topics has an unknown size
  const auto add_part = [&](const std::string& name, std::int64_t bytes) {
    if (bytes != 0 || store.find(name) != nullptr) store.add(name, evaluation.at_ms, bytes, thresholds.disk_window);
  };
  for (const auto& [ns, totals] : evaluation.namespaces()) {
    const auto& topics = totals.topics;
    if ((topics.unknown_size + topics.unknown_last_ledger) * kTopicsPerUnknown > topics.topics) continue;
    store.add(total_series(ns), evaluation.at_ms, topics.stored.total(), thresholds.disk_window);
    add_part(acknowledged_series(ns), topics.stored.acknowledged());
    for (const auto cause : kBacklogCauses) add_part(backlog_series(cause, ns), topics.stored[cause]);
  }
}

}  // namespace tidemark::detect
