#include "detector/forecast/growth.h"

#include <algorithm>
#include <utility>

#include "base/lookup.h"
#include "detector/constants.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/projected_size.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/topic_projection.h"
#include "model/policies.h"

namespace tidemark::detector {
namespace {

using results::Scenario;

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

// Returns the disk space that is neither projected nor bounded by a ledger's size. A backlog without a finding is
// assumed to keep its size, but nothing makes it do so.
double bytes_without_growth_model(const results::TopicTotals& totals) {
  using model::Cause;
  const std::int64_t backlog = totals.stored[Cause::kActiveBacklog] + totals.stored[Cause::kActiveReplication];
  return static_cast<double>(totals.disk_bytes_of(backlog) + totals.disk_bytes(Cause::kCompacted));
}

// Returns the disk space that a cursor whose position is unknown may hold.
std::int64_t possible_backlog_bytes(const results::TopicTotals& totals) {
  return totals.disk_bytes_of(totals.stored.backlog() + totals.stored[model::Cause::kUnread]);
}

}  // namespace

std::span<const double> forecast_days() {
  static const auto kDays = [] {
    std::vector<double> days{0};
    while (days.back() < in_days(kForecastHorizon)) days.push_back(days.back() + std::max(2.0 / 24, days.back() / 16));
    return days;
  }();
  return kDays;
}

void add_projected_growth(const results::TopicProjection& topic, double factor, results::Growth& growth) {
  const auto grows = [](const auto& backlog) { return backlog.bytes_per_day > 0; };
  if (topic.max_retained_bytes == 0 && std::ranges::none_of(topic.backlogs, grows)) return;
  std::vector<double> days;
  for (const double day : forecast_days()) days.push_back(std::min(day, topic.horizon_days));
  const auto now = disk_bytes(topic, Scenario::kNone, {});
  std::vector<double> gains(days.size());
  for (const auto scenario : results::kScenarios) {
    if (scenario == Scenario::kNone || std::ranges::any_of(topic.backlogs, may_be_consumed)) {
      for (std::size_t i = 1; i < days.size(); ++i)
        gains[i] = factor * (disk_bytes(topic, scenario, {days[i - 1], days[i]}) - now);
    }
    auto& gained = growth.gained_bytes.at(static_cast<std::size_t>(scenario));
    gained.resize(days.size());
    std::ranges::transform(gained, gains, gained.begin(), std::plus{});
  }
}

void GrowthSum::add(const model::Snapshot& snapshot, const model::TopicView& view, results::Topic& topic) {
  const results::TopicTotals& totals = topic.totals.topics;
  if (!topic.has_own_projection) add_to_pool(snapshot, view.classic_name(), view.ns, view.bytes_in.value_or(0), totals);
  double unknown_bytes = std::max(add_unread_data(snapshot, topic), bytes_without_growth_model(totals));
  if (topic.projection) {
    pools_[view.ns].exclude(totals, topic.projection->traffic.bytes_per_day);
    add_projection(*topic.projection, view.ns, topic.name, topic.cursors);
  } else if (topic.has_own_projection) {
    pools_[view.ns].exclude(totals, totals.published_bytes_per_second * kSecondsPerDay);
    unknown_bytes = static_cast<double>(totals.disk_bytes());
  }
  growth_.unknown_bytes += unknown_bytes;
}

void GrowthSum::add_healthy(const model::Snapshot& snapshot, const topics::ReportedTopic& topic,
                            const results::TopicTotals& totals, bool has_unread_backlog) {
  add_to_pool(snapshot, topic.name, topic.ns, topic.bytes_in, totals);
  const double unread_bytes = has_unread_backlog ? add_unread_bytes(topic.name, possible_backlog_bytes(totals)) : 0;
  growth_.unknown_bytes += std::max(unread_bytes, bytes_without_growth_model(totals));
}

void GrowthSum::add_to_pool(const model::Snapshot& snapshot, std::string_view name, const std::string& ns,
                            std::int64_t bytes_in, const results::TopicTotals& totals) {
  if (totals.published_bytes_per_second <= 0 || totals.stored.retained() == 0) return;
  const std::optional<model::Retention> retention = model::effective_retention(snapshot, name).value;
  if (retention) pools_[ns].add(totals, *retention, static_cast<double>(bytes_in));
}

double GrowthSum::add_unread_data(const model::Snapshot& snapshot, const results::Topic& topic) {
  const results::TopicTotals& totals = topic.totals.topics;
  const auto is_unread = [](const model::CursorVerdict& cursor) {
    if (cursor.mark_delete || cursor.kind == model::CursorKind::kReader || has_estimated_sizes(cursor)) return false;
    return cursor.backlog_entries != 0;
  };
  // Without the retention policy, a projection assumes that there is none.
  const bool lacks_retention = topic.projection && !model::effective_retention(snapshot, topic.name).value;
  if (!lacks_retention && std::ranges::none_of(topic.cursors, is_unread)) return 0;
  return add_unread_bytes(topic.name, lacks_retention ? totals.disk_bytes() : possible_backlog_bytes(totals));
}

double GrowthSum::add_unread_bytes(std::string_view topic, std::int64_t disk_bytes) {
  const auto bytes = static_cast<double>(disk_bytes);
  growth_.unread_bytes += bytes;
  if (bytes > largest_unread_bytes_) {
    largest_unread_bytes_ = bytes;
    growth_.largest_unread_topic = topic;
  }
  return bytes;
}

// Adds the topic's growth to the total, and records which backlog or retention policy causes it. Goes through the
// scenarios from optimistic to pessimistic, and attributes each one's additional growth to the topic's largest backlog
// in that scenario, or else to retention.
void GrowthSum::add_projection(results::TopicProjection topic, const std::string& ns, std::string_view name,
                               std::span<model::CursorVerdict> cursors) {
  if (has_bookies_) add_projected_growth(topic, 1, growth_);
  auto before = disk_bytes(topic, Scenario::kNone, {});
  growth_.projected_bytes += before;
  constexpr double kWeekDays = 7;
  const double horizon_days = in_days(kForecastHorizon);
  const bool is_new = topic.horizon_days < horizon_days;
  if (is_new) growth_.new_traffic_bytes += disk_bytes(topic, Scenario::kNone, {0, horizon_days}) - before;
  if (is_new || topic.retention_days < kWeekDays)
    growth_.short_history_bytes += std::min(before, topic.copies * topic.retained_bytes);
  topic.traffic.cycle.clear();  // The rate of a source must not depend on the day of the week.
  if (const double written = topic.copies * topic.traffic.bytes_per_day; written > 0) {
    const double lifetime_days = disk_bytes(topic, Scenario::kYoungBacklogsGrow, {0, kOutlookDays}) / written;
    growth_.written_by_lifetime[static_cast<int>(std::round(std::min(lifetime_days, horizon_days)))] += written;
  }
  if (growth_ends_within(topic, horizon_days)) {
    growth_.limited_bytes += before;
    growth_.explained_bytes += before - final_disk_bytes(topic, horizon_days);
  } else {
    const double gained = disk_bytes(topic, Scenario::kYoungBacklogsGrow, {0, kOutlookDays}) - before;
    growth_.unlimited_bytes_per_day += gained / kOutlookDays;
    growth_.explained_bytes += before;
  }
  for (const auto scenario : {Scenario::kNone, Scenario::kYoungBacklogsGrow, Scenario::kAllBacklogsGrow}) {
    const auto bytes = disk_bytes(topic, scenario, {0, kOutlookDays});
    const auto per_day = (bytes - std::exchange(before, bytes)) / kOutlookDays;
    if (per_day == 0) continue;
    results::GrowthSource source{model::Cause::kRetention, results::Permanence::kLasting, ns, ""};
    double in_a_year = 0;
    if (const auto* backlog = largest_backlog(topic, scenario); backlog != nullptr && per_day > 0) {
      model::CursorVerdict& cursor = cursors[backlog->cursor];
      source = {cursor.cause, backlog->permanence, ns, cursor.group};
      if (source.is_expected() && names_cursor(cursor.cause)) {
        model::HeldBytes held = cursor.held.value_or(model::HeldBytes{});
        held.disk_bytes_per_day += per_day;
        cursor.held = held;
      }
    } else {
      if (topic.has_own_retention) source.topic = model::without_partition(name);
      in_a_year = topic.copies * (retained_bytes(topic, 365) - retained_bytes(topic, 0));
    }
    auto& sum =
        sources_.try_emplace({source.cause, source.permanence, ns, source.group, source.topic}, source).first->second;
    sum.bytes_per_day += per_day;
    sum.bytes_in_a_year += in_a_year;
  }
}

results::Growth GrowthSum::finish(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                  const Thresholds& thresholds, history::TimeSeriesStore& store) && {
  for (auto& gained : growth_.gained_bytes) gained.resize(forecast_days().size());
  for (const auto& [name, ns] : snapshot.namespaces) {
    const auto* totals = find_value(evaluation.namespaces(), name);
    const auto retention = model::effective_retention(ns, snapshot.defaults).value.value_or(model::Retention{});
    if (totals == nullptr || !model::retains_acknowledged_data(retention)) continue;
    const TopicPools::Projection pooled =
        pools_[name].project(name, totals->topics, retention, snapshot.at_ms, thresholds, store);
    for (const results::TopicProjection& pool : pooled.pools) add_projection(pool, name, {}, {});
    growth_.unknown_bytes += pooled.unknown_bytes;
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
