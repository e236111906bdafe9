#include "daemon/web/page_cache.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

namespace tidemark::daemon {
namespace {

namespace asio = boost::asio;

asio::awaitable<std::shared_ptr<const Pages>> render_pages(std::vector<PublishedCluster> clusters,
                                                           report::MetricLimits limits,
                                                           std::shared_ptr<const Pages> previous) {
  if (clusters.empty()) co_return nullptr;
  std::vector<report::ClusterMetricsInput> parts;
  for (const auto& cluster : clusters) {
    const auto* evaluation = cluster.expired ? nullptr : cluster.result.evaluation.get();
    parts.push_back({cluster.result.snapshot.get(), evaluation, cluster.limiter.get()});
  }
  auto pages = std::make_shared<Pages>();
  const report::RenderedMetrics none;
  pages->metrics = report::update_cluster_metrics(parts, limits, previous ? previous->metrics : none);
  pages->metrics_gzip = formats::GzipPrefix(pages->metrics.text);
  pages->clusters = std::move(clusters);
  co_return pages;
}

}  // namespace

bool PageCache::is_expired(const PublishedCluster& cluster) const {
  constexpr int kPeriodsUntilExpiry = 3;
  // If a poll takes longer than poll.interval, base the expiry on its duration, so that the cluster's series do not
  // disappear from /metrics between slow polls.
  const auto period = std::max(cluster.result.snapshot->interval, cluster.result.took);
  return Duration{clock_.steady() - cluster.poll_end_ms} > kPeriodsUntilExpiry * period;
}

asio::awaitable<void> PageCache::publish(std::vector<PublishedCluster> clusters, std::vector<std::string> pending,
                                         report::MetricLimits limits) {
  clusters_ = std::move(clusters);
  pending_after_render_ = pending;
  if (clusters_.empty()) pending_ = pending;
  limits_ = limits;
  for (auto& cluster : clusters_) cluster.expired = is_expired(cluster);
  auto job = render_pages(clusters_, limits_, pages_);
  auto rendered = co_await asio::co_spawn(worker_, std::move(job), asio::use_awaitable);
  assert(io_thread_.is_owner());
  pending_ = std::move(pending);
  // Destroy the previous pages on the worker thread, because freeing a large cluster's results would stall the I/O
  // thread.
  asio::post(worker_, [previous = std::exchange(pages_, std::move(rendered))] {});
}

asio::awaitable<void> PageCache::drop_expired_metrics() {
  const auto newly_expired = [this](const auto& cluster) { return !cluster.expired && is_expired(cluster); };
  if (std::ranges::none_of(clusters_, newly_expired)) co_return;
  auto job = publish(clusters_, pending_after_render_, limits_);
  co_await std::move(job);
}

}  // namespace tidemark::daemon
