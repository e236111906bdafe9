#pragma once
// The configuration in the terms of the rooms that work by it.

#include "base/result.h"
#include "collect/fetch.h"
#include "collect/poller.h"
#include "detect/thresholds.h"
#include "history/cursor/cursor_history.h"
#include "http/client/client.h"
#include "http/client/credentials.h"
#include "inventory/options.h"
#include "model/monitoring_scope.h"
#include "report/metrics/cluster_metrics.h"
#include "restore/prometheus_history_client.h"
#include "settings/settings.h"

namespace tidemark::daemon {

detect::Thresholds limits_of(const settings::Settings& settings);
history::HistoryOptions tuning_of(const settings::Settings& settings);
report::MetricLimits metric_limits_of(const settings::Settings& settings);

struct Connection {
  http::Origin seed;
  model::MonitoringScope share;                 // of the cluster
  std::map<std::string, http::Origin> bookies;  // by authority
  http::Credentials credentials;
  http::TlsOptions tls;
  collect::FetchOptions fetch;
};
std::string host_name();
// `host`: of this process, where a shard is told by it.
Result<model::Shard> shard_of(const settings::Cluster& cluster, std::string_view host);
Result<Connection> connection_of(const settings::Settings& settings, const settings::Cluster& cluster);

// Null: ages are restored from nowhere.
Result<std::unique_ptr<restore::PrometheusHistoryClient>> export_source_of(boost::asio::any_io_executor io,
                                                                           const settings::Restore& restore);

inventory::Options survey_options_of(const settings::Settings& settings, const settings::Cluster& cluster,
                                     const Connection& connection);
collect::PollOptions poll_options_of(const settings::Settings& settings, const settings::Cluster& cluster);

}  // namespace tidemark::daemon
