#pragma once
// A cluster whose topics and disks a forecast test describes in days and gigabytes.

#include <algorithm>
#include <cmath>
#include <functional>

#include "detector/forecast/forecast.h"
#include "unit/detector/rules/full_bookie.h"

namespace forecast_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Severity;

inline constexpr double kNever = results::kUnlimited;
inline constexpr std::int64_t kDaySeconds = 86400;

struct TestCursor {
  std::string name;
  double backlog_days = 0;
  std::function<void(model::CursorView&)> edit = [](auto&) {};
};

// A topic with a ledger for every four hours. Days count from kStart.
struct TestTopic {
  std::string name = "orders";
  double gb_per_day = 3;
  double stored_days = 20;
  std::optional<double> backlog_days = 20;    // backlog age of the subscription 'crm-sync'; empty for no subscription
  std::optional<double> consumed_share = {};  // share of the traffic that is consumed; empty for no consumer
  std::function<double(double day)> traffic = [](double) { return 1; };  // a factor for `gb_per_day`
  std::function<void(model::NamespaceView&)> set_policies = [](auto&) {};
  std::function<void(model::Ledger&)> edit_ledger = [](auto&) {};
  std::function<void(model::CursorView&)> edit_cursor = [](auto&) {};
  std::vector<TestCursor> other_cursors = {};
  bool has_only_broker_stats = false;
  bool has_rate = true;                       // false if the producers connect too briefly for the broker's rate
  std::optional<std::int64_t> bytes_in = {};  // the broker's counter of published bytes; defaults to the stored size
  TimeMs inspection_age_ms = 0;
  std::optional<std::int64_t> backlog_bytes = {};  // in the broker stats, if it has changed since the inspection
};

// By default, two bookies of 100 GB are 86% full. The unconsumed backlog of the subscription 'crm-sync' adds 3 GB per
// day to each, so they reach their limit of 95% in three days. They keep compacting when they are nearly full.
struct TestCluster : ClusterBuilder {
  std::vector<TestTopic> topics{{}};
  double usage = 0.86;
  double imbalance = 0;    // the first disk has this much more usage, and the second this much less
  OptionalTime loaded_ms;  // if set, the subscriptions without a consumer have had none since then

  TestCluster() {
    snapshot.cluster = "west";
    snapshot.defaults.write_quorum = 2;
    snapshot.defaults.ttl_seconds = 0;
    for (const auto* name : {"bookie-1:8000", "bookie-2:8000"}) {
      auto& view = snapshot.bookies.emplace_back(testing::bookie(1));
      view.name = name;
      view.capacity_bytes = 100 * kGb;
      view.has_settings = true;
      view.compaction.forced_when_full = true;
    }
  }

  Evaluated scan(double day = 0) {
    const auto now = kStart + std::llround(day * kDay);
    snapshot.topics.clear();
    for (const auto& one : topics) add_topic(one, now);
    for (auto& view : snapshot.bookies) view.dir_usage_ratio["_data"] = usage - imbalance;
    snapshot.bookies.front().dir_usage_ratio["_data"] = usage + imbalance;
    return poll_without_data(now);
  }

  // Polls every hour from day 0, and returns the last result. `change` gets the day before each poll.
  Evaluated watch(double days, const std::function<void(double)>& change) {
    snapshot.interval = std::chrono::hours{1};
    for (int hour = 0;; ++hour) {
      change(hour / 24.0);
      auto evaluation = scan(hour / 24.0);
      if (hour >= days * 24) return evaluation;
    }
  }

 private:
  static std::vector<model::Ledger> ledgers_of(const TestTopic& spec, TimeMs now) {
    std::vector<model::Ledger> ledgers;
    for (auto age = std::llround(spec.stored_days * 6) - 1; age >= 0; --age) {
      const auto closed_ms = now - age * 4 * kHour;
      const auto gb = spec.gb_per_day / 6 * spec.traffic(static_cast<double>(closed_ms - kStart - 1) / kDay);
      spec.edit_ledger(ledgers.emplace_back(std::ssize(ledgers), 100, std::llround(gb * kGb), closed_ms, false));
    }
    ledgers.push_back({std::ssize(ledgers), 0, 0, {}, false});
    return ledgers;
  }

  void add_topic(const TestTopic& spec, TimeMs now) {
    constexpr std::int64_t kMessageBytes = 1000;
    topic.ns = "acme/" + std::string(model::without_partition(spec.name));
    topic.name = "persistent://" + topic.ns + "/" + spec.name;
    auto& policies = snapshot.namespaces[topic.ns] = ns;
    policies.name = topic.ns;
    spec.set_policies(policies);
    topic.ledgers = model::Ledgers(ledgers_of(spec, now - spec.inspection_age_ms));
    topic.last_confirmed = model::Position{topic.ledgers.list().back().id - 1, 99};
    topic.total_bytes = topic.ledgers.sums().bytes;
    topic.bytes_in = spec.bytes_in ? spec.bytes_in : topic.total_bytes;
    topic.messages_in = *topic.bytes_in / kMessageBytes;
    topic.rate_in = spec.has_rate ? spec.gb_per_day * kGb / kMessageBytes / kDaySeconds : 0;
    topic.cursors.clear();
    const auto first_unread = std::llround((spec.stored_days - spec.backlog_days.value_or(0)) * 6);
    topic.backlog_bytes = topic.ledgers.sums_from(first_unread).bytes;
    if (spec.backlog_days) {
      auto& cursor = add_cursor({.name = "crm-sync", .mark_delete = {first_unread, -1}});
      cursor.backlog_entries = topic.ledgers.sums_from(first_unread).entries;
      cursor.consumers = spec.consumed_share ? 1 : 0;
      cursor.load.rate_out = topic.rate_in * spec.consumed_share.value_or(0);
      spec.edit_cursor(cursor);
    }
    for (const TestCursor& other : spec.other_cursors) {
      const auto first = std::llround((spec.stored_days - other.backlog_days) * 6);
      auto& cursor = add_cursor({.name = other.name, .mark_delete = {first, -1}});
      cursor.backlog_entries = topic.ledgers.sums_from(first).entries;
      topic.backlog_bytes = std::max(*topic.backlog_bytes, topic.ledgers.sums_from(first).bytes);
      other.edit(cursor);
    }
    if (loaded_ms) topic.epoch_started_ms = loaded_ms;
    for (model::CursorView& cursor : topic.cursors) {
      if (loaded_ms && cursor.consumers == 0) cursor.type = "None";
    }
    broker_stats_only = spec.has_only_broker_stats;
    if (broker_stats_only) topic.ledgers = {}, topic.stats_at_ms = topic.internal_stats_at_ms = std::nullopt;
    const auto view = fetch(now);
    const Duration inspection_age{spec.inspection_age_ms};
    view->stats_at_ms = view->stats_at_ms - inspection_age;
    view->internal_stats_at_ms = view->internal_stats_at_ms - inspection_age;
    for (auto& cursor : view->cursors) cursor.position_at_ms = cursor.position_at_ms - inspection_age;
    if (spec.backlog_bytes) view->backlog_bytes = spec.backlog_bytes;
    snapshot.topics.push_back(view);
  }
};

// A TestCluster in which a plan no longer waits for consumers to reconnect, so that an old backlog is a leak.
struct LeakingCluster : TestCluster {
  LeakingCluster() { loaded_ms = kStart - 2 * kHour; }
};

// A limit of -1 means unlimited, as in Pulsar.
struct RetentionLimits {
  std::int64_t days = -1;
  std::int64_t gb = -1;
};

inline auto retention(RetentionLimits limits) {
  return [=](model::NamespaceView& ns) {
    ns.retention = model::Retention{.minutes = limits.days < 0 ? -1 : limits.days * 1440,
                                    .megabytes = limits.gb < 0 ? -1 : limits.gb * kGb >> 20};
  };
}

inline auto unlimited_retention() { return retention({}); }

inline auto ttl_days(std::int64_t days) {
  return [=](model::NamespaceView& ns) { ns.ttl_seconds = days * kDaySeconds; };
}

inline auto quota_gb(std::int64_t gb) {
  return [=](model::NamespaceView& ns) {
    ns.quota = model::BacklogQuota{.bytes = gb * kGb, .evicts_by_size = true, .seconds = {}, .size_configured = true};
  };
}

inline double days_left(const results::DiskForecast& disk, TimeMs now) {
  return disk.full_ms ? static_cast<double>(*disk.full_ms - now) / kDay : kNever;
}

inline double days_left(const Evaluated& evaluation) {
  return days_left(*detector::most_urgent_disk(evaluation), evaluation.at_ms);
}

// Returns the days left in the first scan of a default cluster that has only this topic.
inline double days_left_with(const TestTopic& topic) {
  TestCluster cluster;
  cluster.topics = {topic};
  return days_left(cluster.scan());
}

inline bool is_about(double days, double expected, double tolerance = 0.1) {
  UNSCOPED_INFO(days << " instead of " << expected);
  return days == expected || std::abs(days / expected - 1) < tolerance;
}

inline Severity severity_of(const Evaluated& evaluation, const std::string& rule = "disk_full_forecast") {
  const auto found = findings_of(evaluation, rule);
  return found.empty() ? Severity::kInfo : found.front().severity;
}

inline bool says(const Evaluated& evaluation, const std::string& rule, std::string_view text) {
  const auto summary = findings_of(evaluation, rule).at(0).summary;
  UNSCOPED_INFO(summary);
  return summary.find(text) != std::string::npos;
}

}  // namespace forecast_test
