#include "poller/prometheus_reader/backfill_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <span>
#include <utility>

#include "base/text/escape.h"
#include "base/units.h"
#include "http/spawn.h"
#include "poller/prometheus_reader/trend_queries.h"

namespace tidemark::prometheus_reader {
namespace {

Result<void> require_subscription_metrics(const ClusterLabels& labels) {
  for (const auto* metric : {kBacklogMetric, kLastFlowTimeMetric, labels.consumer_metric()}) {
    if (labels.metrics.contains(metric)) continue;
    return Error{Errc::kConfig,
                 fmt::format("Prometheus has no {} for cluster '{}', so idle times come from the brokers only; set "
                             "exposeTopicLevelMetricsInPrometheus=true on the brokers and do not drop this metric",
                             metric, labels.name)};
  }
  return {};
}

std::size_t hash_subscription_key(const SubscriptionKey& key) {
  const auto& [topic, name] = key;
  return std::hash<std::string>{}(topic + '\n' + name);
}

// Look back further than detect.abandoned_after. A shorter history cannot show that a subscription is abandoned.
Duration lookback_for(Duration abandoned_after) { return std::max(kLookback, 2 * abandoned_after); }

constexpr int kAwaitedQueriesInFlight = 4;  // a fifth of Prometheus's default for query.max-concurrency

}  // namespace

// The progress of the searches that run side by side.
struct BackfillReader::Searches {
  std::span<const IdleSubscription> unstarted;
  std::size_t finished = 0;  // the number of subscriptions
  std::optional<Error> error = {};
};

BackfillReader::BackfillReader(PrometheusHistoryClient& client, std::string selector, inventory::Filter filter,
                               config::Detect thresholds, bool is_awaited)
    : client_(client),
      selector_(std::move(selector)),
      filter_(std::move(filter)),
      thresholds_(std::move(thresholds)),
      queries_in_flight_(is_awaited ? kAwaitedQueriesInFlight : 1) {
  if (selector_.starts_with('{') && selector_.ends_with('}')) selector_ = selector_.substr(1, selector_.size() - 2);
}

boost::asio::awaitable<BackfillReader::Response> BackfillReader::read(std::shared_ptr<const model::Snapshot> snapshot,
                                                                      model::TopicViewList idle_topics,
                                                                      std::string cluster, Deadline deadline) {
  Response response;
  const Result<void> restored = co_await read_exported_disks(snapshot.get(), deadline, &response.backfill);
  if (!restored) {
    response.problem = restored.error().at("disk history is incomplete");
    co_return response;
  }
  if (!labels_) {
    const auto found = co_await find_labels(cluster, snapshot->at_ms + snapshot->clock_offset.count(), deadline);
    if (!found) {
      response.problem = found.error();
      co_return response;
    }
  }
  if (!labels_) {
    response.no_metrics = true;
    response.problem.emplace(
        Errc::kConfig, fmt::format("{} has no broker metrics for cluster '{}'; check that it scrapes the brokers, "
                                   "or set clusters[].prometheus_selector to the cluster's labels",
                                   client_.base_url(), cluster));
    co_return response;
  }
  if (trend_reads_to_skip_ > 0) {
    --trend_reads_to_skip_;
  } else if (!has_trends_) {
    // The trend queries may use only half of the remaining time. The rest is for finding inactive subscriptions.
    const auto halfway = deadline - (deadline - std::chrono::steady_clock::now()) / 2;
    if (!response.backfill.trends) response.backfill.trends.emplace();
    history::TrendBackfill* trends = &*response.backfill.trends;
    const auto done = co_await read_trends(snapshot.get(), halfway, trends);
    has_trends_ = done.has_value();
    if (!done) {
      constexpr int kFailuresPerSkippedRead = 3;
      trend_reads_to_skip_ = ++trend_failures_ / kFailuresPerSkippedRead;
      trend_error_ = done.error().at("growth and disk history is incomplete");
    }
  }
  if (!has_trends_) response.problem = trend_error_;
  const auto done = co_await read_inactivity(snapshot.get(), &idle_topics, deadline, &response.backfill);
  if (!done)
    response.problem = response.problem ? done.error().at("growth and disk history is incomplete") : done.error();
  co_return response;
}

// Restores the disks' history from Tidemark's own metrics, once for each bookie. Only an instance that monitors some of
// the topics can use it. Any other instance compares the disks with the topics' sizes, which these metrics lack.
boost::asio::awaitable<Result<void>> BackfillReader::read_exported_disks(const model::Snapshot* snapshot,
                                                                         Deadline deadline,
                                                                         history::Backfill* backfill) {
  if (snapshot->covers_all_topics() || !reads_disk_history(*snapshot, filter_)) co_return Result<void>{};
  std::vector<std::string> new_bookies;
  for (const model::BookieView& bookie : snapshot->bookies) {
    const bool has_usage = bookie.reachable && !bookie.dir_usage_ratio.empty();
    if (has_usage && !restored_bookies_.contains(bookie.name)) new_bookies.push_back(bookie.name);
  }
  if (new_bookies.empty()) co_return Result<void>{};
  const TrendQuery trend = exported_disk_query(*snapshot, thresholds_.disk_window);
  const Result<QueryResult> result = co_await client_.query(trend.query, deadline);
  if (!result) co_return result.error();
  trend.ingest(*result, backfill->trends.emplace());
  restored_bookies_.insert(new_bookies.begin(), new_bookies.end());
  co_return Result<void>{};
}

boost::asio::awaitable<Result<void>> BackfillReader::find_labels(std::string cluster, TimeMs now, Deadline deadline) {
  const auto candidates = candidate_labels(cluster, selector_);
  // Search the last 15 minutes first, which is cheap. Search the whole lookback period only if that finds no
  // subscription metrics, as happens when all topics are unloaded.
  const std::array<Duration, 2> windows{std::chrono::minutes{15}, lookback_for(thresholds_.abandoned_after)};
  std::optional<ClusterLabels> found;  // not kept if a query fails, because it may lack metrics
  for (const auto window : windows) {
    for (const auto& candidate : candidates) {
      const auto query = labels_query(candidate, window, now);
      const auto result = co_await client_.query(query, deadline);
      if (!result) co_return result.error();
      if (result->empty()) continue;
      auto labels = complete_labels(candidate, *result);
      if (!labels)
        co_return Error(Errc::kConfig, formats::escape_for_log(labels.error().text())).at(client_.base_url());
      found = std::move(*labels);
      break;
    }
    if (found && found->metrics.contains(kBacklogMetric)) break;
  }
  labels_ = std::move(found);
  co_return Result<void>{};
}

boost::asio::awaitable<Result<void>> BackfillReader::read_trends(const model::Snapshot* snapshot, Deadline deadline,
                                                                 history::TrendBackfill* trends) {
  const auto queries = trend_queries(*labels_, *snapshot, filter_, thresholds_);
  for (const auto& trend : queries) {
    const auto result = co_await client_.query(trend.query, deadline);
    if (!result) co_return result.error();
    trend.ingest(*result, *trends);
  }
  co_return Result<void>{};
}

// Returns the idle subscriptions in `topics` whose history has not been fetched yet. `searched_subscriptions_` forgets
// a subscription only after a day without seeing it idle, because on a large cluster each call gets only some topics.
std::vector<IdleSubscription> BackfillReader::idle_subscriptions_to_backfill(const model::Snapshot& snapshot,
                                                                             const model::TopicViewList& topics) {
  auto idle = idle_subscriptions(snapshot, topics, thresholds_);
  for (const auto& subscription : idle) {
    if (const auto found = searched_subscriptions_.find(hash_subscription_key(subscription.key));
        found != searched_subscriptions_.end())
      found->second = snapshot.at_ms;
  }
  std::erase_if(searched_subscriptions_,
                [&](const auto& item) { return Duration{snapshot.at_ms - item.second} > std::chrono::days{1}; });
  std::erase_if(idle, [&](const auto& subscription) {
    return searched_subscriptions_.contains(hash_subscription_key(subscription.key));
  });
  return idle;
}

boost::asio::awaitable<Result<void>> BackfillReader::read_inactivity(const model::Snapshot* snapshot,
                                                                     const model::TopicViewList* topics,
                                                                     Deadline deadline, history::Backfill* backfill) {
  const auto idle = idle_subscriptions_to_backfill(*snapshot, *topics);
  if (auto usable = require_subscription_metrics(*labels_); !usable && !idle.empty()) co_return usable;
  Searches searches{.unstarted = idle};
  const auto executor = co_await boost::asio::this_coro::executor;
  async::Tasks tasks(executor);
  for (int i = 0; i < queries_in_flight_; ++i)
    tasks.spawn("inactivity search", run_searches(&searches, snapshot, deadline, backfill));
  co_await tasks.join();
  if (!searches.error) co_return Result<void>{};
  co_return searches.error->at(fmt::format("Prometheus history is missing for {} of {}",
                                           idle.size() - searches.finished, counted(idle.size(), "idle subscription")));
}

// Runs one search after another, until none is left or one has failed.
boost::asio::awaitable<void> BackfillReader::run_searches(Searches* searches, const model::Snapshot* snapshot,
                                                          Deadline deadline, history::Backfill* backfill) {
  while (!searches->unstarted.empty() && !searches->error) {
    // Query subscriptions with the same `abandoned_after` together, so that a long threshold for a few subscriptions
    // does not lengthen the queried time range for all others.
    const auto threshold = searches->unstarted.front().abandoned_after;
    const std::span<const IdleSubscription> alike =
        std::ranges::equal_range(searches->unstarted, threshold, {}, &IdleSubscription::abandoned_after);
    InactivitySearch search(*labels_, alike, lookback_for(threshold), snapshot->at_ms + snapshot->clock_offset.count());
    searches->unstarted = searches->unstarted.subspan(search.size());
    for (auto query = search.next_query(); query; query = search.next_query()) {
      const auto result = co_await client_.query(*query, deadline);
      if (!result) {
        if (!searches->error) searches->error = result.error();
        co_return;
      }
      search.ingest(*result);
    }
    search.add_results(*backfill, snapshot->clock_offset);
    for (const auto& subscription : alike.first(search.size()))
      searched_subscriptions_[hash_subscription_key(subscription.key)] = snapshot->at_ms;
    searches->finished += search.size();
  }
}

}  // namespace tidemark::prometheus_reader
