#include "web/page_cache.h"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <ranges>
#include <utility>

namespace tidemark::web {
namespace {

namespace asio = boost::asio;

asio::awaitable<std::shared_ptr<const Pages>> render_pages(std::vector<PublishedCluster> clusters,
                                                           exporter::MetricLimits limits,
                                                           monitor::CredentialPaths credential_paths,
                                                           std::shared_ptr<const Pages> previous) {
  if (clusters.empty()) co_return nullptr;
  std::vector<exporter::ClusterMetricsInput> parts;
  for (auto& cluster : clusters) {
    parts.push_back({cluster.result.snapshot.get(), cluster.result.evaluation.get(), cluster.limiter.get()});
    cluster.findings_without_series = exporter::count_findings_without_series(*cluster.result.evaluation, limits);
  }
  auto pages = std::make_shared<Pages>();
  const exporter::RenderedMetrics none;
  pages->metrics = exporter::update_cluster_metrics(parts, limits, previous ? previous->metrics : none);
  pages->metrics_gzip = formats::GzipPrefix(pages->metrics.text);
  pages->clusters = std::move(clusters);
  pages->credential_paths = std::move(credential_paths);
  co_return pages;
}

// Hides the paths in the suggested commands, and in each error of a request.
void hide_credential_paths(const monitor::CredentialPaths& paths, monitor::PollResult& result) {
  const auto hide = [&](std::string& message) { message = paths.hide_in(std::move(message)); };
  auto snapshot = std::make_shared<model::Snapshot>(*result.snapshot);
  for (model::BrokerView& broker : snapshot->brokers) hide(broker.problem);
  for (model::BookieView& bookie : snapshot->bookies) hide(bookie.problem);
  std::ranges::for_each(snapshot->missing_data_notes, hide);
  result.snapshot = std::move(snapshot);
  std::ranges::for_each(std::views::values(result.problems), hide);
  auto details = std::make_shared<monitor::PollDetails>(*result.details);
  for (monitor::RecentError& error : details->errors) hide(error.message);
  details->invocation = monitor::without_credential_paths(std::move(details->invocation));
  result.details = std::move(details);
}

}  // namespace

const monitor::PollResult& Pages::result_for(const PublishedCluster& cluster, web::Audience audience) const {
  if (audience == web::Audience::kTrusted) return cluster.result;
  if (const auto made = results_for_anyone_.find(&cluster); made != results_for_anyone_.end()) return made->second;
  monitor::PollResult result = cluster.result;
  result.evaluation = std::make_shared<const results::Evaluation>(result.evaluation->without_private_consumer_fields());
  hide_credential_paths(credential_paths, result);
  return results_for_anyone_.emplace(&cluster, std::move(result)).first->second;
}

asio::awaitable<void> PageCache::publish(std::vector<PublishedCluster> clusters, std::vector<std::string> pending,
                                         exporter::MetricLimits limits) {
  if (clusters.empty()) pending_ = pending;
  auto job = render_pages(std::move(clusters), limits, credential_paths_, pages_);
  auto rendered = co_await asio::co_spawn(worker_, std::move(job), asio::use_awaitable);
  assert(io_thread_.is_owner());
  pending_ = std::move(pending);
  // Destroy the previous pages on the worker thread, because freeing a large cluster's results would stall the I/O
  // thread.
  asio::post(worker_, [previous = std::exchange(pages_, std::move(rendered))] {});
}

}  // namespace tidemark::web
