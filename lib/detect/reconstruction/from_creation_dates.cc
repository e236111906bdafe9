#include <algorithm>
#include <map>
#include <utility>

#include "detect/reconstruction/reconstruction.h"
#include "detect/rules/constants.h"
#include "detect/rules/subscription/count_series.h"
#include "model/policies.h"

namespace tidemark::detect {
namespace {

// A weekly rollout leaves too few subscriptions in one detect.growth_window, so the reconstruction covers several.
constexpr int kReconstructedWindows = 8;
constexpr int kReconstructedPoints = 48;
constexpr std::int64_t kMinBatches = 4;

struct CreationDates {
  std::vector<TimeMs> idle;       // of the subscriptions without a consumer
  std::vector<TimeMs> leftovers;  // of those among them that do not look like a job between two runs

  void add(const CreationDates& other) {
    idle.insert(idle.end(), other.idle.begin(), other.idle.end());
    leftovers.insert(leftovers.end(), other.leftovers.begin(), other.leftovers.end());
  }
};

bool looks_left_behind(const model::CursorVerdict& cursor) {
  const bool has_generated_name = cursor.group != cursor.cursor;
  const bool skipped_a_night = Duration{cursor.backlog_age_ms.value_or(0)} >= 2 * kOneDay;
  return !is_kept(cursor) && (cursor.suspect || is_leftover(cursor.state) || (has_generated_name && skipped_a_night));
}

CreationDates creation_dates(const results::Topic& topic, TimeMs from_ms) {
  CreationDates dates;
  for (const auto& cursor : topic.cursors) {
    const bool is_idle =
        cursor.kind == model::CursorKind::kSubscription && cursor.connection == model::Connection::kIdle;
    if (!is_idle || cursor.created_ms.value_or(from_ms) <= from_ms) continue;
    dates.idle.push_back(*cursor.created_ms);
    if (looks_left_behind(cursor)) dates.leftovers.push_back(*cursor.created_ms);
  }
  return dates;
}

// Under subscription expiration, the survivors are always recent, although their number is constant.
bool expires_subscriptions(const model::Snapshot& snapshot, const std::string& name) {
  const auto ns = snapshot.namespaces.find(name);
  return ns != snapshot.namespaces.end() && model::expiration_minutes_of(snapshot, ns->second).value > 0;
}

// True if the leftovers were created in several batches, and the next batch is not overdue. The dates must be sorted.
bool keeps_appearing(const CreationDates& dates, TimeMs now, Duration window) {
  std::int64_t batches = 0;
  const auto& all = dates.leftovers;
  const auto batch_ms = window.count() / 28;  // six hours by default
  for (auto first = all.begin(); first != all.end(); first = std::upper_bound(first, all.end(), *first + batch_ms))
    ++batches;
  if (batches < kMinBatches || Duration{dates.idle.back() - all.front()} < window / 2) return false;
  // The newest batch is still connected, so the newest idle one is up to two intervals old.
  const Duration interval{(all.back() - all.front()) / (batches - 1)};
  return Duration{now - dates.idle.back()} <= std::max(3 * interval, window / 2);
}

void extend_count(const ClusterContext& c, model::Level level, std::string_view name, CreationDates dates,
                  Reconstruction& out) {
  std::ranges::sort(dates.idle);
  std::ranges::sort(dates.leftovers);
  if (!keeps_appearing(dates, c.snapshot.at_ms, c.thresholds.growth_window)) return;
  const auto key = count_series(kIdleCount, level, name);
  const auto* measured = c.store.find(key);
  if (measured == nullptr) return;
  const auto first = measured->first();
  const auto first_after = [&](TimeMs at) { return std::ranges::upper_bound(dates.idle, at); };
  const auto step_ms = std::max<TimeMs>(1, (c.snapshot.at_ms - dates.leftovers.front()) / kReconstructedPoints);
  for (auto at = dates.leftovers.front(); at < first.at; at += step_ms)
    out.series[key].push_back({at, std::max<std::int64_t>(0, first.value - (first_after(first.at) - first_after(at)))});
}

}  // namespace

void reconstruct_counts(const ClusterContext& c, Reconstruction& out) {
  const auto from_ms = c.snapshot.at_ms - kReconstructedWindows * c.thresholds.growth_window.count();
  std::map<std::pair<model::Level, std::string_view>, CreationDates> totals;
  std::string_view previous;
  for (const auto& topic : c.evaluation.detailed_topics()) {
    auto dates = creation_dates(*topic, from_ms);
    if (dates.idle.empty() || expires_subscriptions(c.snapshot, topic->view->ns)) continue;
    // The first partition stands for its topic, so that a subscription counts once.
    const auto parent = model::without_partition(topic->name);
    if (std::exchange(previous, parent) != parent) {
      const std::string_view ns = topic->view->ns;
      totals[{model::Level::kNamespace, ns}].add(dates);
      totals[{model::Level::kTenant, ns.substr(0, ns.find('/'))}].add(dates);
    }
    extend_count(c, model::Level::kTopic, topic->name, std::move(dates), out);
  }
  for (auto& [subject, dates] : totals) extend_count(c, subject.first, subject.second, std::move(dates), out);
}

}  // namespace tidemark::detect
