// The table of configuration keys. To add a key, add a member with its default to settings.h, a row here and a line to
// config/example.yml. Then regenerate the reference with `tests/run.sh update`.
#include "config/keys.h"

#include "config/row.h"
#include "config/string_checks.h"
#include "config/value_types.h"

namespace tidemark::config {
namespace {

constexpr const char* kClusterNameHelp =
    "Limits the entry to [the cluster](../configuration.md#several-clusters) with this `clusters[].name`.";
constexpr const char* kNamespacePatternHelp = "RE2 pattern for the whole `tenant/namespace`.";
constexpr const char* kTopicPatternHelp =
    "A topic's name, or an RE2 pattern for the whole name. Write `shop/orders/created`, "
    "`persistent://shop/orders/created` or only `created`. The topic's partitions are included.";
constexpr const char* kSubscriptionPatternHelp = "Name or RE2 pattern for the whole subscription name.";
constexpr const char* kGroupNameHelp = "Name of a group as the scan prints it, such as `web-*`. It is not a pattern.";

using namespace std::chrono_literals;

constexpr DurationRange kTimeoutRange{100ms, 1h};
constexpr DurationRange kIntervalRange{100ms, 24h};
constexpr DurationRange kDetectionPeriodRange{1s, 24h * 3650};
constexpr NumberRange kRequestRateRange{0.01, 10000};
constexpr Text kFilePathType{check_file_path};
constexpr Text kOptionalText{check_no_control_characters};

const Choice<Compression> kCompressionChoices{{{"none", Compression::kNone}, {"gzip", Compression::kGzip}}};
const Choice<log::Level> kLogLevelChoices{{{"debug", log::Level::kDebug},
                                           {"info", log::Level::kInfo},
                                           {"warning", log::Level::kWarning},
                                           {"error", log::Level::kError},
                                           {"off", log::Level::kOff}}};
const Choice<log::Format> kLogFormatChoices{{{"text", log::Format::kText}, {"json", log::Format::kJson}}};

// Makes --set reject a value of the configuration key `url` if the value contains credentials.
Key mark_url_credentials_secret(Key url) {
  url.is_secret = [](std::string_view text) { return text.find('@') != std::string_view::npos; };
  return url;
}

// Returns the definition of the key restore.http_headers.<header>.NAME, where `name` is "values", "secrets" or "files".
// `list` is the member of HttpHeader that stores the key's values.
Key http_header_key(const char* name, std::vector<std::string> HttpHeader::* list, Text kind, std::string help) {
  Key key;
  key.path = fmt::format("restore.http_headers.{}.{}[]", kAnyHeader, name);
  key.kind = Text::describe();
  key.help = std::move(help);
  const auto find = [list](Settings& settings, const Index& index) {
    return locate_setting(settings.restore.http_headers[index.header], index.entries.data(), list);
  };
  key.set = [=](Settings& settings, const Index& index, std::string_view text) {
    return parse_and_store(find(settings, index), kind, text);
  };
  key.get = [=](Settings settings, const Index& index) { return *find(settings, index); };
  // Validation has nothing to do: headers are optional, and key.set has already checked each value.
  key.check = [](const Settings&) { return std::vector<std::pair<std::string, Error>>{}; };
  key.values = [list, path = key.path](const Settings& settings) {
    std::map<std::string, std::string> printed;
    for (const auto& [header_name, header] : settings.restore.http_headers) {
      Index index{.header = header_name};
      const auto visitor = [&](const std::string& value, const Index& entry) {
        printed[display_path(path, entry)] = value;
      };
      visit_setting(header, index, 0, visitor, list);
    }
    return printed;
  };
  key.is_secret = [list](std::string_view) { return list != &HttpHeader::files; };
  return key;
}

// clang-format off
// Returns the definitions of the auth.*, tls.* and proxy_url keys for the section `path`. The function `in` locates
// that section's fields in Settings. `requests` describes the requests to which the keys apply.
template <class Peer, class In>
std::vector<Key> auth_tls_and_proxy_keys(const std::string& path, In in, const std::string& requests) {
  const auto name = [&](const char* key) { return path + key; };
  return {
      row(name(".auth.token_file"), in(&Peer::auth, &Auth::token_file), kFilePathType, "File containing the bearer token for " + requests + ". The file is reloaded when it changes."),
      row(name(".auth.basic.user"), in(&Peer::auth, &Auth::basic, &Basic::user), kOptionalText, "User name for HTTP basic authentication, as an alternative to a token."),
      row(name(".auth.basic.password_file"), in(&Peer::auth, &Auth::basic, &Basic::password_file), kFilePathType, "File containing the basic authentication password, reloaded when it changes."),
      row(name(".tls.ca_file"), in(&Peer::tls, &Tls::ca_file), kFilePathType, "PEM file of CA certificates to trust instead of the system trust store."),
      row(name(".tls.verify"), in(&Peer::tls, &Tls::verify), Flag{}, "Whether to verify the server's certificate and host name. With `false`, others can intercept the credentials."),
      row(name(".tls.verify_hostname"), in(&Peer::tls, &Tls::verify_hostname), Flag{}, "Whether the certificate must name the host. Set `false` only for a port forward to a server with a private CA."),
      row(name(".tls.cert_file"), in(&Peer::tls, &Tls::cert_file), kFilePathType, "PEM client certificate for mutual TLS."),
      row(name(".tls.key_file"), in(&Peer::tls, &Tls::key_file), kFilePathType, "PEM private key of the client certificate."),
      mark_url_credentials_secret(row(name(".proxy_url"), in(&Peer::proxy_url), Text{check_proxy_url}, "HTTP or SOCKS5 [proxy](../connecting.md#proxies) for " + requests + ". For `ssh -D 1080`, use `socks5://localhost:1080`.")),
  };
}

// These functions build the chain of member pointers to a setting in the `clusters`, `restore` or `daemon` section.
constexpr auto kInCluster = [](auto... members) { return at(&Settings::clusters, members...); };
constexpr auto kInRestore = [](auto... members) { return at(&Settings::restore, members...); };
constexpr auto kInDaemon = [](auto... members) { return at(&Settings::daemon, members...); };

std::vector<Key> cluster_section_keys() {
  const auto in = kInCluster;
  return {
      row("clusters[].url", in(&Cluster::url), Text{check_broker_url, true}, "Web service URL of a broker, a Pulsar proxy or a load balancer. The URL can list [several hosts](../connecting.md#several-hosts)."),
      row("clusters[].broker_hosts[]", in(&Cluster::broker_hosts), Text{check_host_pattern, true}, "Hosts of [advertised listeners](../connecting.md#advertised-listeners) that may receive the credentials when a broker redirects to them. Write `HOST` or `*.DOMAIN`, with an optional `:PORT`."),
      row("clusters[].name", in(&Cluster::name), kOptionalText, "The cluster's name in the `pulsar_cluster` label. Required if you configure several clusters. The default is the name that Pulsar reports."),
      row("clusters[].tenant", in(&Cluster::tenant), kOptionalText, "Monitor only this tenant; required with a tenant admin's credentials."),
      row("clusters[].namespaces.include[]", in(&Cluster::namespaces, &NamespaceSelection::include), WholeNamePattern{true}, "Monitor only the [namespaces](../configuration.md#namespaces) that match one of these RE2 patterns, such as `shop/.*`."),
      row("clusters[].namespaces.exclude[]", in(&Cluster::namespaces, &NamespaceSelection::exclude), WholeNamePattern{true}, "Never monitor or clean up the namespaces that match one of these RE2 patterns, even if `include` matches them."),
      row("clusters[].shards", in(&Cluster::shards), IntegerRange{1, 1000}, "Number of Tidemark instances that divide the cluster's namespaces between them."),
      row("clusters[].shard", in(&Cluster::shard), Text{check_shard_index}, "Which shard this instance monitors, counted from 0. The default is the number at the end of the host name, such as 2 for `tidemark-2`."),
      row("clusters[].prometheus_selector", in(&Cluster::prometheus_selector), kOptionalText, "Label matchers, such as `env=\"prod\"`, that select this cluster's brokers and bookies in Prometheus. Needed only if the cluster's name does not identify them."),
      row("clusters[].bookies.urls[]", in(&Cluster::bookies, &Bookies::urls), Text{check_bookie_url, true}, "HTTP URLs of the bookies; if omitted, bookies are discovered through the broker."),
      row("clusters[].bookies.metrics_port", in(&Cluster::bookies, &Bookies::metrics_port), IntegerRange{1, 65535}, "The bookies' HTTP port (`prometheusStatsHttpPort`). If a host runs several bookies, list them in `urls` instead."),
  };
}

std::vector<Key> oauth2_section_keys() {
  const auto in = kInCluster;
  return {
      row("clusters[].auth.oauth2.key_file", in(&Cluster::auth, &Auth::oauth2, &OAuth2::key_file), kFilePathType, "Pulsar's OAuth2 key file: JSON with `client_id`, `client_secret` and `issuer_url`."),
      row("clusters[].auth.oauth2.issuer_url", in(&Cluster::auth, &Auth::oauth2, &OAuth2::issuer_url), Text{check_issuer_url}, "URL of the OpenID Connect issuer; overrides the URL in the key file."),
      row("clusters[].auth.oauth2.metadata_path", in(&Cluster::auth, &Auth::oauth2, &OAuth2::metadata_path), Text{check_metadata_path}, "Path of the issuer's RFC 8414 metadata, such as `/.well-known/oauth-authorization-server`; if omitted, OpenID Connect discovery is used."),
      row("clusters[].auth.oauth2.audience", in(&Cluster::auth, &Auth::oauth2, &OAuth2::audience), kOptionalText, "Audience of the requested access token."),
      row("clusters[].auth.oauth2.scope", in(&Cluster::auth, &Auth::oauth2, &OAuth2::scope), kOptionalText, "Space-separated scopes of the requested access token."),
      row("clusters[].auth.oauth2.ca_file", in(&Cluster::auth, &Auth::oauth2, &OAuth2::ca_file), kFilePathType, "PEM file of the CAs that signed the issuer's certificate. The system's CAs are also trusted. The default is `tls.ca_file`."),
  };
}

std::vector<Key> restore_section_keys() {
  const auto in = kInRestore;
  return {
      row("restore.prometheus_url", in(&Restore::prometheus_url), Text{check_prometheus_url}, "URL of a Prometheus-compatible server that has the cluster's past metrics, without `/api/v1/query`. Tidemark reads idle times and trends from that server. Same as `--prometheus`."),
      row("restore.timeout", in(&Restore::timeout), kTimeoutRange, "How long a poll waits for Prometheus. After this time, the poll continues with the metrics that it has read so far."),
      row("restore.interval", in(&Restore::interval), kIntervalRange, "Minimum time between two attempts to read past metrics."),
      http_header_key("values", &HttpHeader::values, Text{check_no_control_characters, true}, "Values of a [request header](../prometheus-history.md#headers-for-prometheus), such as Mimir's `X-Scope-OrgID`. They may be secrets, so `--set` refuses them."),
      http_header_key("secrets", &HttpHeader::secrets, Text{check_no_control_characters, true}, "Same as `values`. The key exists so that you can copy `http_headers` from a Prometheus configuration."),
      http_header_key("files", &HttpHeader::files, Text{check_file_path, true}, "Files that each contain one value of the header, read before each request."),
  };
}

std::vector<Key> poll_section_keys() {
  const auto in = [](auto member) { return at(&Settings::poll, member); };
  return {
      row("poll.interval", in(&Poll::interval), kIntervalRange, "How often to fetch broker stats. By default, brokers refresh their stats once per minute."),
      row("poll.topology_interval", in(&Poll::topology_interval), kIntervalRange, "How often to list namespaces, policies and topics. Every poll lists the brokers and bookies."),
      row("poll.topic_requests_per_second", in(&Poll::topic_requests_per_second), NumberOrAuto<double>{kRequestRateRange}, "Maximum rate of per-topic stats requests to each broker, for all of its topics together. `auto` starts at 5, and rises to 500 when many topics are waiting."),
      row("poll.metadata_requests_per_second", in(&Poll::metadata_requests_per_second), NumberOrAuto<double>{kRequestRateRange}, "Maximum rate of `internal-info` requests, per cluster. These read unloaded topics from the metadata store. `auto` starts at 20, and rises to 500 when many topics are waiting."),
      row("poll.requests_in_flight", in(&Poll::requests_in_flight), NumberOrAuto<int>{{1, 64}}, "Maximum number of concurrent stats requests per broker; `auto` is 2 for the daemon, and rises to 16 in a scan while the broker responds quickly."),
      row("poll.request_timeout", in(&Poll::request_timeout), kTimeoutRange, "Timeout for each request other than broker stats."),
      row("poll.broker_stats_idle_timeout", in(&Poll::broker_stats_idle_timeout), kTimeoutRange, "Maximum time without receiving data during a broker stats request."),
      row("poll.broker_stats_timeout", in(&Poll::broker_stats_timeout), kTimeoutRange, "Timeout for a complete broker stats request."),
      row("poll.max_response_bytes", in(&Poll::max_response_bytes), SizeRange{64LL << 10, 8LL << 30}, "Maximum size of a response. Broker stats can be larger, but each topic in them is limited to an eighth of this size (8 MiB by default)."),
      row("poll.compression", in(&Poll::compression), kCompressionChoices, "Compression of broker stats; `gzip` (Pulsar 3.0 or later) saves bandwidth but costs broker CPU."),
      row("poll.load_topics", in(&Poll::load_topics), Flag{}, "Make the brokers load unloaded topics, so that their stats are exact. Loading a topic writes metadata and resets the topic's last-activity timestamps."),
      row("poll.skip_unloaded_namespaces", in(&Poll::skip_unloaded_namespaces), Flag{}, "Do not read namespaces that have no loaded topic, and report them as unknown. On Pulsar 4, reading such a namespace loads its `__change_events` topic."),
      row("poll.remember_consumers", in(&Poll::remember_consumers), Flag{}, "Store the name, address, client version, role and metadata of each subscription's last consumer. `false` also erases the values that are already stored."),
      row("poll.healthy_sample_ratio", in(&Poll::healthy_sample_ratio), NumberRange{0, 1}, "Share of `poll.topic_requests_per_second` that is spent on spot checks of topics that look healthy. 0 turns off these checks, and also the periodic `internal-info` request that tests whether the metadata store responds."),
      row("poll.ledger_list_interval", in(&Poll::ledger_list_interval), DurationRange{0s, 24h * 30}, "How often to list all BookKeeper ledgers, to find `orphan_ledgers`. `0s` means never. The listing can exhaust a small bookie's memory."),
  };
}

std::vector<Key> other_section_keys() {
  return {
      row("listen", at(&Settings::listen), Text{check_listen_address, true}, "IP address and port of the metrics, the API and the web UI. Use `:10920` for all IPv4 interfaces, `[::]:10920` for IPv6, or port 0 for any free port."),
      row("web.config_file", at(&Settings::web, &Web::config_file), kFilePathType, "Prometheus web configuration file that enables TLS and authentication on `listen`, reloaded when it changes."),
      row("web.probe_listen", at(&Settings::web, &Web::probe_listen), Text{check_listen_address}, "Additional IP address and port that serves only `/-/healthy` and `/-/ready`, without TLS or authentication."),
      row("detect.abandoned_after", at(&Settings::detect, &Detect::abandoned_after), kDetectionPeriodRange, "A subscription is abandoned after this time without a consumer or any activity. The default is long enough for weekly jobs."),
      row("detect.overrides[].cluster", at(&Settings::detect, &Detect::overrides, &Override::cluster), kOptionalText, kClusterNameHelp),
      row("detect.overrides[].namespace", at(&Settings::detect, &Detect::overrides, &Override::selector, &Selector::ns), WholeNamePattern{}, kNamespacePatternHelp),
      row("detect.overrides[].topic", at(&Settings::detect, &Detect::overrides, &Override::selector, &Selector::topic), WholeNamePattern{}, kTopicPatternHelp),
      row("detect.overrides[].subscription", at(&Settings::detect, &Detect::overrides, &Override::selector, &Selector::subscription), WholeNamePattern{}, kSubscriptionPatternHelp),
      row("detect.overrides[].group", at(&Settings::detect, &Detect::overrides, &Override::selector, &Selector::group), Text{check_no_control_characters}, kGroupNameHelp),
      row("detect.overrides[].abandoned_after", at(&Settings::detect, &Detect::overrides, &Override::abandoned_after), RequiredDuration{kDetectionPeriodRange}, "Replaces `detect.abandoned_after` for the matching subscriptions. The first matching override wins."),
      row("detect.stuck_after", at(&Settings::detect, &Detect::stuck_after), kDetectionPeriodRange, "A cursor is stuck if it has a backlog and does not advance for this long."),
      row("detect.internal_stuck_after", at(&Settings::detect, &Detect::internal_stuck_after),
          kDetectionPeriodRange,
          "Replaces `detect.stuck_after` for system cursors, such as those of system topics, and for the compaction "
          "cursor if automatic compaction is off. It does not apply to replication or deduplication."),
      row("detect.lag_window", at(&Settings::detect, &Detect::lag_window), kDetectionPeriodRange, "A subscription is lagging if its backlog does not shrink for this long."),
      row("detect.lag_floor", at(&Settings::detect, &Detect::lag_floor), kDetectionPeriodRange, "A backlog counts as lag only if producers need at least this long to publish it. At 100 messages per second, `10m` means 60,000 messages."),
      row("detect.rhythm_merge", at(&Settings::detect, &Detect::rhythm_merge), DurationRange{0s, 24h * 365}, "When Tidemark learns a periodic job's schedule, a pause that is shorter than this does not end the job's run."),
      row("detect.growth_window", at(&Settings::detect, &Detect::growth_window), kDetectionPeriodRange,
          "Period over which the rule `subscription_count_growth` looks for leaks. A leak is reported once a client "
          "has been leaving subscriptions behind for half of this period (3.5 days by default), or at 50 leftover "
          "subscriptions. The finding ends after three periods (21 days) without a new leftover."),
      row("detect.disk_window", at(&Settings::detect, &Detect::disk_window), kDetectionPeriodRange,
          "How much history of disk usage Tidemark stores. A value under two days is only for tests, because the "
          "forecast then treats 1/14 of the value as one day. With `14m`, it expects daily traffic to repeat every "
          "minute."),
      row("detect.disk_min_history", at(&Settings::detect, &Detect::disk_min_history), kDetectionPeriodRange, "History that Tidemark needs to forecast a backlog quota. A disk trend needs two days of history, or two thirds of this value if that is longer. Must be at least 1/20 of `detect.disk_window`."),
      row("detect.held_min_bytes", at(&Settings::detect, &Detect::held_min_bytes), SizeRange{0, 1LL << 60}, "The rule `held_without_cursor` reports a topic only if the topic stores at least this much acknowledged data."),
      row("origins[].pattern", at(&Settings::origins, &Origin::pattern), Text{check_regex_syntax, true}, "RE2 pattern that can match any part of a subscription's name. The first matching entry wins, and overrides the built-in patterns."),
      row("origins[].origin", at(&Settings::origins, &Origin::origin), one_of({"per_instance", "batch_job", "test_or_dev", "function_or_sink", "reader_like", "named"}), "Kind of client that creates the matching subscriptions."),
      row("origins[].group", at(&Settings::origins, &Origin::group), Text{check_group_name}, "Puts the matching subscriptions of each namespace in one group, which the scan shows as `{group:NAME}`. A cleanup asks once for the whole group."),
      row("owners[].namespace", at(&Settings::owners, &Owner::selector, &Selector::ns), WholeNamePattern{}, kNamespacePatternHelp),
      row("owners[].topic", at(&Settings::owners, &Owner::selector, &Selector::topic), WholeNamePattern{}, kTopicPatternHelp),
      row("owners[].subscription", at(&Settings::owners, &Owner::selector, &Selector::subscription), WholeNamePattern{}, kSubscriptionPatternHelp),
      row("owners[].group", at(&Settings::owners, &Owner::selector, &Selector::group), Text{check_no_control_characters}, kGroupNameHelp),
      row("owners[].consumer", at(&Settings::owners, &Owner::consumer), WholeNamePattern{}, "RE2 pattern for the last consumer's whole name, or for one of [that consumer's fields](../configuration.md#the-last-consumer), such as `role=billing`."),
      row("owners[].owner", at(&Settings::owners, &Owner::owner), Text{check_no_control_characters, true}, "Team or person to contact. An `owner` property of the subscription or namespace takes precedence."),
      row("silences[].cluster", at(&Settings::silences, &Silence::cluster), kOptionalText, kClusterNameHelp),
      row("silences[].namespace", at(&Settings::silences, &Silence::selector, &Selector::ns), WholeNamePattern{}, kNamespacePatternHelp),
      row("silences[].topic", at(&Settings::silences, &Silence::selector, &Selector::topic), WholeNamePattern{}, kTopicPatternHelp),
      row("silences[].subscription", at(&Settings::silences, &Silence::selector, &Selector::subscription), WholeNamePattern{}, kSubscriptionPatternHelp),
      row("silences[].group", at(&Settings::silences, &Silence::selector, &Selector::group), Text{check_no_control_characters}, kGroupNameHelp),
      row("silences[].rule", at(&Settings::silences, &Silence::rule), Text{check_rule_name}, "A rule or cursor state, such as `lagging`. With this key, the silence only mutes those findings, and does not protect a subscription from a cleanup."),
      row("silences[].until", at(&Settings::silences, &Silence::until), Text{check_date_format}, "Last day of the silence (YYYY-MM-DD, UTC). Without this key, the silence never expires."),
      row("silences[].reason", at(&Settings::silences, &Silence::reason), Text{check_no_control_characters, true}, "Explanation shown with each silenced finding."),
      row("metrics.max_cursor_series", at(&Settings::metrics, &Metrics::max_cursor_series), IntegerRange{0, 1000000}, "Maximum number of cursors that get their own series. The topics with the most reclaimable storage come first."),
      row("metrics.max_finding_series", at(&Settings::metrics, &Metrics::max_finding_series), IntegerRange{0, 1000000}, "Maximum number of findings per rule that get their own series. The most severe findings come first."),
      row("memory.max_bytes", at(&Settings::memory, &Memory::max_bytes), SizeRange{41LL << 20, 1LL << 50}, "Approximate memory limit. At the limit, Tidemark does not start monitoring further topics or subscriptions. The state file on disk is limited to half of this size."),
      row("state.path", at(&Settings::state, &State::path), kFilePathType, "Directory in which the daemon saves its history, with one file per cluster. Without this key, a restart loses the history."),
      row("log.level", at(&Settings::log, &Log::level), kLogLevelChoices, "Minimum severity of the log messages written to stderr."),
      row("log.format", at(&Settings::log, &Log::format), kLogFormatChoices, "With `json`, each log message is one object with the fields `time`, `level`, `module` and `msg`."),
  };
}
// clang-format on

}  // namespace

const std::vector<Key>& keys() {
  static const std::vector<Key> all = [] {
    std::vector<Key> rows;
    for (auto part :
         {cluster_section_keys(), auth_tls_and_proxy_keys<Cluster>("clusters[]", kInCluster, "requests to Pulsar"),
          oauth2_section_keys(), poll_section_keys(), other_section_keys(), restore_section_keys(),
          auth_tls_and_proxy_keys<Restore>("restore", kInRestore, "requests to Prometheus"),
          auth_tls_and_proxy_keys<DaemonAccess>("daemon", kInDaemon, "a command's requests to the daemon")}) {
      for (auto& key : part) rows.push_back(std::move(key));
    }
    return rows;
  }();
  return all;
}

}  // namespace tidemark::config
