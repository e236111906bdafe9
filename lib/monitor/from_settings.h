#pragma once
// Converts the configuration into the option structs of the library modules.

#include "base/result.h"
#include "config/settings.h"
#include "detector/thresholds.h"
#include "exporter/cluster_metrics.h"
#include "history/cursor/cursor_history.h"
#include "http/client/client.h"
#include "http/client/credentials.h"
#include "model/shard.h"
#include "poller/inventory/options.h"
#include "poller/prometheus_reader/prometheus_history_client.h"

namespace tidemark::monitor {

// Ignores the `cluster` of silences and overrides, so pass the result of config::with_rules_for_cluster().
detector::Thresholds thresholds_from_settings(const config::Settings& settings);
history::HistoryOptions history_options_from_settings(const config::Settings& settings);
exporter::MetricLimits metric_limits_from_settings(const config::Settings& settings);

// The addresses and credentials for one cluster.
struct Connection {
  // Returns "host:port" of the URL's first host. It names the state file of a cluster without a configured name.
  std::string identity() const { return seed.hosts.front().authority(); }

  // The configured URL, through which the other brokers are discovered.
  urls::ClusterUrl seed;
  std::vector<urls::HostPattern> broker_hosts;
  model::Shard shard;                           // The part of the cluster that this process monitors.
  std::map<std::string, urls::Origin> bookies;  // Bookie HTTP addresses, keyed by host:port.
  http::Credentials credentials;
  http::TlsOptions tls;
  std::optional<urls::Proxy> proxy;
};
std::string host_name();
// Returns which shard of the cluster this process monitors: the configured index, or else the ordinal of a StatefulSet
// host name such as "tidemark-2". Returns kConfig if neither is a valid shard index.
Result<model::Shard> resolve_shard(const config::Cluster& cluster, std::string_view host);
Result<Connection> connection_from_settings(const config::Settings& settings, const config::Cluster& cluster);

// These convert the `auth`, `tls` and `proxy_url` keys of a section that config::validate() has accepted.
http::Credentials make_http_credentials(const config::Auth& auth, const config::Tls& tls,
                                        const std::optional<urls::Proxy>& proxy);
http::TlsOptions make_tls_options(const config::Tls& tls);
std::optional<urls::Proxy> parse_optional_proxy(const std::string& url);  // nullopt if `url` is empty

// Returns "curl" with the cluster's proxy options, if any, for commands suggested to the user. Contains no secrets.
std::string make_curl_command(const config::Cluster& cluster);

// Creates the client that restores cursor history from Prometheus. Returns nullptr if restore.prometheus_url is not
// set.
Result<std::unique_ptr<prometheus_reader::PrometheusHistoryClient>> make_prometheus_history_client(
    boost::asio::any_io_executor io, const config::Restore& restore);

inventory::MemoryBudget memory_budget_from_settings(const config::Settings& settings);
inventory::Options inventory_options_from_settings(const config::Settings& settings, const config::Cluster& cluster,
                                                   const Connection& connection);

}  // namespace tidemark::monitor
