#include "monitor/from_settings.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <optional>
#include <string>
#include <utility>

#include "base/text.h"
#include "base/text/display_text.h"
#include "config/cluster_rules.h"
#include "config/metadata_keys.h"
#include "http/client/oauth2.h"

namespace tidemark::monitor {

std::optional<urls::Proxy> parse_optional_proxy(const std::string& url) {
  if (url.empty()) return std::nullopt;
  return urls::parse_proxy_url(url).value();
}

http::Credentials make_http_credentials(const config::Auth& auth, const config::Tls& tls,
                                        const std::optional<urls::Proxy>& proxy) {
  const auto& secrets = auth.inline_secrets;
  if (auth.uses_oauth2()) {
    const auto& oauth2 = auth.oauth2;
    const bool in_file = !oauth2.key_file.empty();
    return http::Credentials::oauth2({.key_file = in_file ? oauth2.key_file : secrets.source,
                                      .key = in_file ? "" : secrets.oauth2_key,
                                      .issuer_url = oauth2.issuer_url,
                                      .audience = oauth2.audience,
                                      .scope = oauth2.scope,
                                      .ca_file = oauth2.ca_file.empty() ? tls.ca_file : oauth2.ca_file,
                                      .proxy = proxy,
                                      .metadata_path = oauth2.metadata_path,
                                      .tls_cert_file = oauth2.tls_client.cert_file,
                                      .tls_key_file = oauth2.tls_client.key_file,
                                      .tls_client_id = in_file ? "" : oauth2.tls_client.client_id});
  }
  if (!auth.token_file.empty()) return http::Credentials::token_file(auth.token_file);
  if (!auth.basic.password_file.empty()) return http::Credentials::basic(auth.basic.user, auth.basic.password_file);
  if (!secrets.password.empty()) return http::Credentials::fixed(auth.basic.user, secrets.password, secrets.source);
  if (!secrets.token.empty()) return http::Credentials::fixed("", secrets.token, secrets.source);
  return {};
}

http::TlsOptions make_tls_options(const config::Tls& tls) {
  return {tls.ca_file, tls.verify, tls.cert_file, tls.key_file, tls.verify_hostname};
}

namespace {

std::optional<int> parse_index(std::string_view text) {
  const auto number = parse_number<int>(text);
  return number >= 0 ? number : std::nullopt;
}

}  // namespace

inventory::MemoryBudget memory_budget_from_settings(const config::Settings& settings) {
  return {static_cast<std::size_t>(settings.memory.max_bytes), settings.clusters.size()};
}

detector::Thresholds thresholds_from_settings(const config::Settings& settings) {
  detector::Thresholds limits;
  static_cast<config::Detect&>(limits) = settings.detect;
  limits.owners = settings.owners;
  for (const auto& origin : settings.origins) {
    const model::Origin kind = model::parse_origin_name(origin.origin).value_or(model::Origin::kNamed);
    limits.origins.push_back({origin.pattern, kind, origin.group});
  }
  for (const config::Silence& silence : settings.silences) {
    limits.silences.push_back({silence.selector, {silence.reason, parse_end_of_day(silence.until)}, silence.rule});
  }
  return limits;
}

history::HistoryOptions history_options_from_settings(const config::Settings& settings) {
  const auto budget = memory_budget_from_settings(settings);
  history::HistoryOptions options;
  options.rhythm_merge = settings.detect.rhythm_merge;
  options.lag_window = settings.detect.lag_window;
  options.lag_floor = settings.detect.lag_floor;
  options.remember_consumers = settings.poll.remember_consumers;
  options.metadata_keys = config::named_metadata_keys(settings.owners);
  options.max_removed = budget.max_removed();
  options.max_series = budget.max_series();
  return options;
}

exporter::MetricLimits metric_limits_from_settings(const config::Settings& settings) {
  exporter::MetricLimits limits;
  limits.max_cursor_series = static_cast<std::size_t>(settings.metrics.max_cursor_series);
  limits.max_finding_series = static_cast<std::size_t>(settings.metrics.max_finding_series);
  return limits;
}

// Returns this machine's host name. Prefers $HOSTNAME, which Kubernetes sets to the pod name.
std::string host_name() {
  if (const char* given = std::getenv("HOSTNAME"); given != nullptr && *given != '\0')
    return given;  // NOLINT(concurrency-mt-unsafe)
  std::array<char, 256> name{};
  return gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

Result<model::Shard> resolve_shard(const config::Cluster& cluster, std::string_view host) {
  if (cluster.shards <= 1) return model::Shard{};
  const auto dash = host.rfind('-');
  const auto ordinal = dash == std::string_view::npos ? std::nullopt : parse_index(host.substr(dash + 1));
  const auto index = cluster.shard.empty() ? ordinal : parse_index(cluster.shard);
  if (index && *index < cluster.shards) return model::Shard{*index, cluster.shards};
  return Error{Errc::kConfig,
               fmt::format("cannot select one of {} shards: the host name '{}' {}. Set shard to a value from 0 to {}, "
                           "or set 'shards: 1'",
                           cluster.shards, host,
                           ordinal ? "ends in a number that is out of range" : "does not end in '-' and a number",
                           cluster.shards - 1)};
}

Result<Connection> connection_from_settings(const config::Settings& settings, const config::Cluster& cluster) {
  Connection connection;
  auto url = urls::parse_cluster_url(cluster.url);
  if (!url) return url.error();
  connection.seed = *url;
  for (const auto& host : cluster.broker_hosts)
    connection.broker_hosts.push_back(urls::parse_host_pattern(host).value());
  const Result<model::Shard> shard = resolve_shard(cluster, host_name());
  if (!shard) return shard.error().at(cluster.url);
  connection.shard = *shard;
  for (const auto& text : cluster.bookies.urls) {
    auto bookie = urls::parse_url(text);
    if (!bookie) return bookie.error();
    connection.bookies[bookie->origin.authority()] = bookie->origin;
  }
  connection.proxy = parse_optional_proxy(cluster.proxy_url);
  connection.credentials = make_http_credentials(cluster.auth, cluster.tls, connection.proxy);
  connection.tls = make_tls_options(cluster.tls);
  connection.tls.ca_advice = "pass --ca-file ca.crt (tls.ca_file)";
  if (!cluster.tls.ca_file.empty()) {
    const auto index =
        std::ranges::find(settings.clusters, cluster.url, &config::Cluster::url) - settings.clusters.begin();
    connection.tls.hostname_advice =
        fmt::format(", or for a port forward pass --set clusters.{}.tls.verify_hostname=false", index);
  }
  return connection;
}

std::string make_curl_command(const config::Cluster& cluster) {
  const auto proxy = parse_optional_proxy(cluster.proxy_url);
  if (!proxy) return "curl";
  return fmt::format("curl --proxy {}{}", formats::quote_for_shell(proxy->url()),
                     proxy->has_credentials() ? " --proxy-user USER:PASSWORD" : "");
}

Result<std::unique_ptr<prometheus_reader::PrometheusHistoryClient>> make_prometheus_history_client(
    boost::asio::any_io_executor io, const config::Restore& restore) {
  if (restore.prometheus_url.empty()) return std::unique_ptr<prometheus_reader::PrometheusHistoryClient>{};
  auto base = urls::parse_url(restore.prometheus_url);
  if (!base) return base.error().at("restore.prometheus_url");
  prometheus_reader::PrometheusClientOptions options;
  options.base = *base;
  options.headers = restore.http_headers;
  options.proxy = parse_optional_proxy(restore.proxy_url);
  options.credentials = make_http_credentials(restore.auth, restore.tls, options.proxy);
  options.tls = make_tls_options(restore.tls);
  options.tls.ca_advice = "pass --set restore.tls.ca_file=ca.crt";
  options.timeout = restore.timeout;
  return prometheus_reader::PrometheusHistoryClient::create(std::move(io), std::move(options));
}

inventory::Options inventory_options_from_settings(const config::Settings& settings, const config::Cluster& cluster,
                                                   const Connection& connection) {
  inventory::Options options;
  static_cast<config::Poll&>(options) = settings.poll;
  options.seed = connection.seed.authority();
  options.cluster = cluster.name;
  options.curl_command = make_curl_command(cluster);
  options.abandoned_after = settings.detect.abandoned_after;
  options.overrides = config::with_rules_for_cluster(settings, cluster.name).detect.overrides;
  options.stuck_after = settings.detect.stuck_after;
  options.metadata_keys = config::named_metadata_keys(settings.owners);
  options.has_prometheus = !settings.restore.prometheus_url.empty();
  options.memory = memory_budget_from_settings(settings);
  if (!cluster.tenant.empty()) options.filter.only_tenants = {cluster.tenant};
  options.filter.namespaces = cluster.namespaces;
  options.shard = connection.shard;
  for (const auto& [authority, origin] : connection.bookies) options.bookies.push_back(authority);
  options.bookie_metrics_port = cluster.bookies.metrics_port;
  return options;
}

}  // namespace tidemark::monitor
