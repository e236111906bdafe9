#include "detector/forecast/growth.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "base/rounded.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/topic_projection.h"
#include "detector/forecast/traffic.h"
#include "detector/rules/constants.h"
#include "detector/rules/rule_state.h"
#include "model/policies.h"

namespace tidemark::detector {
namespace {

using results::Scenario;

// Time series for each namespace that has a retention policy: the publish rate that brokers report, in bytes per day,
// and the stored bytes (one copy).
constexpr SeriesTable kNamespaceRate{"published to"};
constexpr SeriesTable kNamespaceSize{"stored in"};

// Converts samples of a rate in bytes per day into cumulative bytes.
std::vector<history::Point> integrate(std::vector<history::Point> per_day) {
  double bytes = 0;
  auto previous_ms = per_day.front().at;
  for (auto& [at, value] : per_day) {
    bytes += static_cast<double>(value) * in_days(Duration{at - std::exchange(previous_ms, at)});
    value = rounded(bytes);
  }
  return per_day;
}

void record_namespace_rate_and_size(const std::string& ns, const results::TopicTotals& totals, TimeMs now,
                                    Duration window, history::TimeSeriesStore& store) {
  store.add(kNamespaceRate.name(ns), now, rounded(totals.published_bytes_per_second * kSecondsPerDay), window);
  store.add(kNamespaceSize.name(ns), now, totals.stored.total(), window);
}

// Returns the namespace's mean publish rate in bytes per day, or nullopt on the first day. The brokers' rates miss
// producers that connect only briefly, so the result is at least the growth of the size.
std::optional<double> mean_published_bytes_per_day(const std::string& ns, const history::TimeSeriesStore& store,
                                                   const Thresholds& thresholds) {
  const auto rates = points_in(store, kNamespaceRate.name(ns));
  const auto sizes = points_in(store, kNamespaceSize.name(ns));
  const auto day = daily_cycle_length(thresholds);
  if (rates.empty() || Duration{rates.back().at - rates.front().at} < day) return std::nullopt;
  const auto rate_of = [&](const auto& bytes) {
    return predict_traffic(bytes, day).value_or(results::Traffic{}).bytes_per_day;
  };
  return std::max(rate_of(integrate(rates)), rate_of(sizes));
}

// Returns the backlog that will determine the topic's size, or nullptr if retention will.
const results::BacklogProjection* largest_backlog(const results::TopicProjection& topic, Scenario scenario) {
  const results::BacklogProjection* largest = nullptr;
  auto most = retained_bytes(topic, kOutlookDays);
  for (const auto& backlog : topic.backlogs) {
    const auto bytes = backlog_bytes(backlog, topic.traffic, scenario, {0, kOutlookDays});
    if (bytes <= most) continue;
    most = bytes;
    largest = &backlog;
  }
  return largest;
}

}  // namespace

std::span<const double> forecast_days() {
  static const auto kDays = [] {
    std::vector<double> days{0};
    while (days.back() < 365) days.push_back(days.back() + std::max(2.0 / 24, days.back() / 16));
    return days;
  }();
  return kDays;
}

void add_projected_growth(const results::TopicProjection& topic, double factor, results::Growth& growth) {
  const auto grows = [](const auto& backlog) { return backlog.bytes_per_day > 0; };
  if (topic.max_retained_bytes == 0 && std::ranges::none_of(topic.backlogs, grows)) return;
  const auto days = forecast_days();
  const auto now = disk_bytes(topic, Scenario::kNone, {});
  std::vector<double> retained(days.size());
  std::ranges::transform(days, retained.begin(), [&](double day) { return retained_bytes(topic, day); });
  std::vector<double> gains(days.size());
  for (const auto scenario : results::kScenarios) {
    const auto changes = [&](const auto& backlog) { return differs_from_previous_scenario(backlog, scenario); };
    if (scenario == Scenario::kNone || std::ranges::any_of(topic.backlogs, changes)) {
      for (std::size_t i = 1; i < days.size(); ++i)
        gains[i] = factor * (disk_bytes(topic, scenario, {days[i - 1], days[i]}, retained[i]) - now);
    }
    auto& gained = growth.gained_bytes.at(static_cast<std::size_t>(scenario));
    gained.resize(days.size());
    std::ranges::transform(gained, gains, gained.begin(), std::plus{});
  }
}

void GrowthSum::add(const results::Topic& topic, const std::string& ns) {
  const auto& totals = topic.totals.topics;
  auto& added = added_by_namespace_[ns];
  ++added.count;
  added.bytes += static_cast<double>(totals.stored.total());
  if (topic.projection) {
    added.bytes_per_day += topic.projection->traffic.bytes_per_day;
    add_projection(*topic.projection, ns, topic.name, topic.cursors);
  } else {
    added.bytes_per_day += totals.published_bytes_per_second * kSecondsPerDay;
    growth_.unknown_bytes += static_cast<double>(totals.disk_bytes());
  }
}

// Adds the topic's growth to the total, and records which backlog or retention policy causes it. Goes through the
// scenarios from optimistic to pessimistic, and attributes each one's additional growth to the topic's largest backlog
// in that scenario, or else to retention.
void GrowthSum::add_projection(results::TopicProjection topic, const std::string& ns, std::string_view name,
                               std::span<const model::CursorVerdict> cursors) {
  if (has_bookies_) add_projected_growth(topic, 1, growth_);
  auto before = disk_bytes(topic, Scenario::kNone, {});
  growth_.projected_bytes += before;
  topic.traffic.cycle.clear();  // The rate of a source must not depend on the day of the week.
  for (const auto scenario : {Scenario::kNone, Scenario::kYoungBacklogsGrow, Scenario::kAllBacklogsGrow}) {
    const auto bytes = disk_bytes(topic, scenario, {0, kOutlookDays});
    const auto per_day = (bytes - std::exchange(before, bytes)) / kOutlookDays;
    if (per_day == 0) continue;
    results::GrowthSource source{results::GrowthCause::kRetention, results::Permanence::kLasting, ns, ""};
    double in_a_year = 0;
    if (const auto* backlog = largest_backlog(topic, scenario); backlog != nullptr && per_day > 0) {
      const auto& cursor = cursors[backlog->cursor];
      source = {backlog->cause, backlog->permanence, ns,
                cursor.group.empty() ? std::string(cursor.cursor) : cursor.group};
    } else {
      if (topic.has_own_retention) source.topic = model::without_partition(name);
      in_a_year = topic.copies * (retained_bytes(topic, forecast_days().back()) - retained_bytes(topic, 0));
    }
    auto& sum =
        sources_.try_emplace({source.cause, source.permanence, ns, source.group, source.topic}, source).first->second;
    sum.bytes_per_day += per_day;
    sum.bytes_in_a_year += in_a_year;
  }
}

void GrowthSum::add_unprojected_topics(const std::string& ns, const results::TopicTotals& all,
                                       const model::Retention& retention, const history::TimeSeriesStore& store,
                                       const Thresholds& thresholds) {
  const auto added = value_or_default(added_by_namespace_, ns);
  const auto stored = static_cast<double>(all.stored.total());
  if (stored <= added.bytes) return;
  const auto day = daily_cycle_length(thresholds);
  const auto mean_rate = mean_published_bytes_per_day(ns, store, thresholds);
  const bool is_mean = mean_rate.has_value();
  const auto per_day = mean_rate.value_or(current_published_bytes_per_day(all, thresholds));
  const RemainingTopics rest{static_cast<double>(all.topics) - added.count, stored - added.bytes,
                             std::max(0.0, per_day - added.bytes_per_day), stored / per_day};
  // If the topics hold far more than their retention time explains, the broker is not trimming them. Skip the
  // projection, so that their growth is measured as unexplained. This check needs a nonzero publish rate, because the
  // brokers' rates miss producers that connect only briefly.
  if (is_mean && all.published_bytes_per_second > 0 && retention.minutes > 0 &&
      rest.bytes > 2 * rest.bytes_per_day * in_days(std::chrono::minutes{retention.minutes} + day))
    return;
  auto projection = project_namespace(rest, retention);
  projection.copies = static_cast<double>(all.disk_bytes()) / stored;
  // Projecting a time-limited retention needs the mean publish rate. A momentary rate can easily be twice the mean, or
  // be 0 although a producer publishes now and then.
  if (is_mean || (retention.minutes < 0 && rest.bytes_per_day > 0)) {
    add_projection(projection, ns, {}, {});
  } else if (projection.max_retained_bytes > 2 * rest.bytes) {
    growth_.unknown_bytes += rest.bytes * projection.copies;
  } else {
    growth_.projected_bytes += rest.bytes * projection.copies;
  }
}

results::Growth GrowthSum::finish(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                  const Thresholds& thresholds, history::TimeSeriesStore& store) && {
  for (auto& gained : growth_.gained_bytes) gained.resize(forecast_days().size());
  for (const auto& [name, ns] : snapshot.namespaces) {
    const auto* totals = find_value(evaluation.namespaces(), name);
    const auto retention = model::effective_retention(ns, snapshot.defaults).value.value_or(model::Retention{});
    if (totals == nullptr || !retains_acknowledged_data(retention)) continue;
    record_namespace_rate_and_size(name, totals->topics, snapshot.at_ms, thresholds.disk_window, store);
    add_unprojected_topics(name, totals->topics, retention, store, thresholds);
  }
  // Estimate how much the remaining topics, which hold little more than their open ledgers, can fluctuate. Use twice
  // their size, because open ledgers are half full on average and stay on the disks for a while after deletion.
  const auto all_bytes = static_cast<double>(evaluation.totals().topics.disk_bytes());
  growth_.fluctuation_bytes = 2 * std::max(0.0, all_bytes - growth_.projected_bytes - growth_.unknown_bytes);
  for (auto& [key, source] : sources_) growth_.sources.push_back(std::move(source));
  std::ranges::stable_sort(growth_.sources, std::greater{}, &results::GrowthSource::bytes_per_day);
  return std::move(growth_);
}

}  // namespace tidemark::detector
