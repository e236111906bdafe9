#include "detector/forecast/topic_pools.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "base/rounded.h"
#include "detector/constants.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/traffic.h"
#include "detector/rule_state.h"
#include "detector/storage/topic_storage.h"

namespace tidemark::detector {
namespace {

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
  const auto day = thresholds.day();
  if (rates.empty() || Duration{rates.back().at - rates.front().at} < day) return std::nullopt;
  const auto rate_of = [&](const auto& bytes) {
    return predict_traffic(bytes, day).value_or(results::Traffic{}).bytes_per_day;
  };
  return std::max(rate_of(integrate(rates)), rate_of(sizes));
}

// What the broker stats say about retained data with a time limit. Sizes count one copy.
struct RetainedData {
  double bytes = 0;
  double bytes_per_day = 0;
  double limit_days = 0;
};

// Returns the days until the oldest data expires, given its mean publish rate. Returns nullopt if there is far more
// data than the limit explains, as when the broker does not trim the topics.
std::optional<double> days_to_time_limit(const RetainedData& data, Duration day) {
  const double max_days = kMaxRateError * (data.limit_days + in_days(day));
  if (data.bytes > data.bytes_per_day * max_days) return std::nullopt;
  const double stored_days = data.bytes / data.bytes_per_day;
  return std::max(0.0, data.limit_days - stored_days);
}

// Like days_to_time_limit(), for a momentary rate. That rate alone cannot tell a busy hour from data that is still
// building up, so `bytes_in`, the bytes published since the topics were loaded, must confirm it.
std::optional<double> days_to_time_limit_by_counter(const RetainedData& data, double bytes_in) {
  const double stored_days = data.bytes / data.bytes_per_day;
  const double share_published = bytes_in / data.bytes;
  const bool has_deleted_nothing = std::abs(share_published - 1) <= kCounterTolerance;
  if (has_deleted_nothing && stored_days < data.limit_days) return data.limit_days - stored_days;
  const bool has_deleted_data = share_published > 1 + kCounterTolerance;
  if (has_deleted_data && kTolerance * stored_days >= data.limit_days) return 0;
  return std::nullopt;
}

}  // namespace

void TopicPools::add(const results::TopicTotals& topic, const model::Retention& retention, double bytes_in) {
  const double bytes = static_cast<double>(topic.stored.total());
  const double bytes_per_day = topic.published_bytes_per_second * kSecondsPerDay;
  const double room_bytes = std::max(0.0, retention_bytes(retention) - bytes);
  Pool& pool = pools_[std::ilogb(room_bytes / bytes_per_day)];
  for (Pool* sum : {&pool, &pooled_}) {
    sum->bytes += bytes;
    sum->bytes_per_day += bytes_per_day;
    sum->room_bytes += room_bytes;
  }
  bytes_in_ += bytes_in;
  ++added_count_;
}

void TopicPools::exclude(const results::TopicTotals& topic, double bytes_per_day) {
  excluded_.bytes += static_cast<double>(topic.stored.total());
  excluded_.bytes_per_day += bytes_per_day;
  ++added_count_;
}

TopicPools::Projection TopicPools::project(const std::string& ns, const results::TopicTotals& all,
                                           const model::Retention& retention, TimeMs now, const Thresholds& thresholds,
                                           history::TimeSeriesStore& store) const {
  record_namespace_rate_and_size(ns, all, now, thresholds.disk_window, store);
  const double all_bytes = static_cast<double>(all.stored.total());
  const double bytes = all_bytes - excluded_.bytes;
  if (bytes <= 0) return {};
  const double copies = static_cast<double>(all.disk_bytes()) / all_bytes;
  const Duration day = thresholds.day();

  // Topics without a rate are idle, or their producers connect only briefly. Only the mean rate includes the latter.
  std::map<int, Pool> pools = pools_;
  const double silent_bytes = bytes - pooled_.bytes;
  const std::optional<double> mean_rate = mean_published_bytes_per_day(ns, store, thresholds);
  RetainedData data{.limit_days = retention_days(retention)};
  Projection projection;
  if (mean_rate) {
    data.bytes = bytes;
    data.bytes_per_day = std::max(0.0, *mean_rate - excluded_.bytes_per_day);
    const double silent_count = static_cast<double>(all.topics) - added_count_;
    if (silent_count > 0) {
      Pool& silent = pools[std::ilogb(results::kUnlimited) - 1];
      silent.bytes = silent_bytes;
      silent.room_bytes = std::max(0.0, silent_count * retention_bytes(retention) - silent_bytes);
    }
  } else {
    projection.unknown_bytes = silent_bytes * copies;
    if (pools.empty()) return projection;
    data.bytes = pooled_.bytes;
    // The sample may fall within a burst, so a day's traffic is capped at the stored size.
    data.bytes_per_day = std::min(pooled_.bytes_per_day, pooled_.bytes / in_days(day));
  }

  std::optional<double> growing_days = results::kUnlimited;
  if (data.limit_days != results::kUnlimited)
    growing_days = mean_rate ? days_to_time_limit(data, day) : days_to_time_limit_by_counter(data, bytes_in_);
  if (!growing_days) return {.pools = {}, .unknown_bytes = bytes * copies};

  for (const auto& [key, pool] : pools) {
    const double share_of_traffic = pools_.empty() ? 1 : pool.bytes_per_day / pooled_.bytes_per_day;
    results::TopicProjection& topic = projection.pools.emplace_back();
    topic.copies = copies;
    topic.traffic.bytes_per_day = share_of_traffic * data.bytes_per_day;
    topic.retained_bytes = pool.bytes;
    if (topic.traffic.bytes_per_day > 0)
      topic.horizon_days = kMaxExtrapolation * pool.bytes / topic.traffic.bytes_per_day;
    double room_bytes = pool.room_bytes;
    if (*growing_days != results::kUnlimited)
      room_bytes = std::min(room_bytes, topic.traffic.bytes_per_day * *growing_days);
    topic.max_retained_bytes = pool.bytes + room_bytes;
  }
  return projection;
}

}  // namespace tidemark::detector
