#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cassert>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/text/gzip.h"
#include "base/thread_checker.h"
#include "base/time.h"
#include "exporter/cluster_metrics.h"
#include "http/server/server.h"
#include "monitor/cluster_monitor.h"
#include "monitor/credential_paths.h"
#include "web/audience.h"

namespace tidemark::web {

// What a start could not restore from a cluster's state file.
struct StateDamage {
  bool was_damaged = false;            // the file was damaged or unreadable
  std::int64_t omitted_histories = 0;  // topics whose history did not fit in memory
};

// The latest poll result of one cluster, and the state needed to export it.
struct PublishedCluster {
  monitor::PollResult result;
  TimeMs poll_end_ms = 0;  // End of the poll, measured by Clock::steady().
  std::shared_ptr<exporter::CardinalityLimiter> limiter = std::make_shared<exporter::CardinalityLimiter>();
  std::string state_file_error = {};       // Why the state file cannot be written. Empty if it can.
  OptionalTime state_file_error_since_ms;  // Start of the poll after which `state_file_error` appeared.
  // How many of PageCache::pending_clusters() precede this cluster in the configuration.
  std::size_t pending_before = 0;
  bool has_configured_name = false;
  StateDamage state_damage = {};
  exporter::FindingCounts findings_without_series = {};  // set by PageCache::publish()
};

// The immutable data from which HTTP responses are built.
struct Pages {
  // When this data was created, on the steady clock. Responses carry it as http::ServerResponse::data_version.
  TimeMs version = SystemClock().steady();
  exporter::RenderedMetrics metrics;
  formats::GzipPrefix metrics_gzip;
  std::vector<PublishedCluster> clusters;
  monitor::CredentialPaths credential_paths;

  // Returns the result of one of `clusters` as `audience` may see it. Call on the API thread only.
  const monitor::PollResult& result_for(const PublishedCluster& cluster, web::Audience audience) const;

  // The responses to /api/v1/overview that have been built, by result_for(). Use on the API thread only.
  mutable std::map<const monitor::PollResult*, http::ServerResponse> overviews;

 private:
  // Made on the first request that needs one. Most daemons only get scrapes from other hosts.
  mutable std::map<const PublishedCluster*, monitor::PollResult> results_for_anyone_;
};

// Renders the cluster metrics once per poll, so that a scrape only sends text. A poll's metrics are served until
// the next poll ends, however long it takes, so that a slow cluster resolves no alert. Use on the I/O thread only.
class PageCache {
 public:
  // `worker` must have one thread, so that renders finish in order. Both arguments must outlive the cache.
  PageCache(boost::asio::thread_pool& worker, const Clock& clock) : worker_(worker), clock_(clock) {}

  // Returns the latest data for HTTP responses, or nullptr if no cluster has completed a poll.
  std::shared_ptr<const Pages> pages() const {
    assert(io_thread_.is_owner());
    return pages_;
  }

  // The names of the configured clusters that pages() lacks, because their first poll has not ended.
  const std::vector<std::string>& pending_clusters() const { return pending_; }
  const Clock& clock() const { return clock_; }
  // The paths to hide from web::Audience::kAnyone. Add those of a configuration before it is used.
  monitor::CredentialPaths& credential_paths() { return credential_paths_; }
  const monitor::CredentialPaths& credential_paths() const { return credential_paths_; }

  // Replaces the poll results that are served over HTTP. Completes once their metrics have been rendered.
  // Both lists are in the order of the configuration.
  boost::asio::awaitable<void> publish(std::vector<PublishedCluster> clusters, std::vector<std::string> pending,
                                       exporter::MetricLimits limits);

 private:
  boost::asio::thread_pool& worker_;
  const Clock& clock_;
  std::shared_ptr<const Pages> pages_;
  std::vector<std::string> pending_;
  monitor::CredentialPaths credential_paths_;
  ThreadChecker io_thread_;
};

}  // namespace tidemark::web
