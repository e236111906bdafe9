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
    "Name or RE2 pattern for the whole `tenant/namespace/topic`, with or without `persistent://`, or the topic's short "
    "name; includes the partitions.";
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
                                           {"warn", log::Level::kWarning},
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
// that section's fields in Settings.
template <class Peer, class In>
std::vector<Key> auth_tls_and_proxy_keys(const std::string& path, In in) {
  const auto name = [&](const char* key) { return path + key; };
  return {
      row(name(".auth.token_file"), in(&Peer::auth, &Auth::token_file), kFilePathType, "File containing a bearer token, reloaded when it changes."),
      row(name(".auth.basic.user"), in(&Peer::auth, &Auth::basic, &Basic::user), kOptionalText, "User name for HTTP basic authentication, as an alternative to a token."),
      row(name(".auth.basic.password_file"), in(&Peer::auth, &Auth::basic, &Basic::password_file), kFilePathType, "File containing the basic authentication password, reloaded when it changes."),
      row(name(".tls.ca_file"), in(&Peer::tls, &Tls::ca_file), kFilePathType, "PEM file of CA certificates to trust instead of the system trust store."),
      row(name(".tls.verify"), in(&Peer::tls, &Tls::verify), Flag{}, "Verify the server's certificate and host name; `false` exposes credentials to interception."),
      row(name(".tls.verify_hostname"), in(&Peer::tls, &Tls::verify_hostname), Flag{}, "Verify that the certificate names the host; `false` is meant for a port forward with a private CA."),
      row(name(".tls.cert_file"), in(&Peer::tls, &Tls::cert_file), kFilePathType, "PEM client certificate for mutual TLS."),
      row(name(".tls.key_file"), in(&Peer::tls, &Tls::key_file), kFilePathType, "PEM private key of the client certificate."),
      mark_url_credentials_secret(row(name(".proxy_url"), in(&Peer::proxy_url), Text{check_proxy_url}, "HTTP or SOCKS5 [proxy](../connecting.md#proxies) for all connections of this section, such as `socks5://localhost:1080` for `ssh -D 1080`.")),
  };
}

// These functions build the chain of member pointers to a setting in the `clusters`, `restore` or `daemon` section.
constexpr auto kInCluster = [](auto... members) { return at(&Settings::clusters, members...); };
constexpr auto kInRestore = [](auto... members) { return at(&Settings::restore, members...); };
constexpr auto kInDaemon = [](auto... members) { return at(&Settings::daemon, members...); };

std::vector<Key> cluster_section_keys() {
  const auto in = kInCluster;
  return {
      row("clusters[].url", in(&Cluster::url), Text{check_broker_url, true}, "Admin URL of a broker or of a service in front of the brokers; it can list [several hosts](../connecting.md#several-hosts)."),
      row("clusters[].broker_hosts[]", in(&Cluster::broker_hosts), Text{check_host_pattern, true}, "Further hosts of [advertised listeners](../connecting.md#advertised-listeners) to which a redirect may take the credentials, each as `HOST` or `*.DOMAIN` with an optional `:PORT`."),
      row("clusters[].name", in(&Cluster::name), kOptionalText, "Value of the `pulsar_cluster` label; required for multiple clusters, otherwise read from the cluster."),
      row("clusters[].tenant", in(&Cluster::tenant), kOptionalText, "Monitor only this tenant; required with a tenant admin's credentials."),
      row("clusters[].namespaces.include[]", in(&Cluster::namespaces, &NamespaceSelection::include), WholeNamePattern{true}, "RE2 patterns for the whole `tenant/namespace`; if any is given, only the [matching namespaces](../configuration.md#namespaces) are monitored."),
      row("clusters[].namespaces.exclude[]", in(&Cluster::namespaces, &NamespaceSelection::exclude), WholeNamePattern{true}, "RE2 patterns for the whole `tenant/namespace`; matching namespaces are neither monitored nor cleaned up, even if they are included."),
      row("clusters[].shards", in(&Cluster::shards), IntegerRange{1, 1000}, "Number of Tidemark instances that divide the cluster's namespaces between them."),
      row("clusters[].shard", in(&Cluster::shard), Text{check_shard_index}, "Zero-based shard index of this instance; defaults to the number at the end of the host name, as in a StatefulSet."),
      row("clusters[].prometheus_selector", in(&Cluster::prometheus_selector), kOptionalText, "Label matchers, such as `env=\"prod\"`, that select this cluster's brokers and bookies in Prometheus if the cluster name is not enough."),
      row("clusters[].bookies.urls[]", in(&Cluster::bookies, &Bookies::urls), Text{check_bookie_url, true}, "HTTP URLs of the bookies; if omitted, bookies are discovered through the broker."),
      row("clusters[].bookies.metrics_port", in(&Cluster::bookies, &Bookies::metrics_port), IntegerRange{1, 65535}, "HTTP port (`prometheusStatsHttpPort`) of discovered bookies; use `urls` if a host runs several bookies."),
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
      row("clusters[].auth.oauth2.ca_file", in(&Cluster::auth, &Auth::oauth2, &OAuth2::ca_file), kFilePathType, "PEM file of CAs to trust for the issuer in addition to the system trust store; defaults to `tls.ca_file`."),
  };
}

std::vector<Key> restore_section_keys() {
  const auto in = kInRestore;
  return {
      row("restore.prometheus_url", in(&Restore::prometheus_url), Text{check_prometheus_url}, "Base URL, without `/api/v1/query`, of a Prometheus-compatible server from which to read idle times and trends; same as `--prometheus`."),
      row("restore.timeout", in(&Restore::timeout), kTimeoutRange, "Timeout for all queries of one restore attempt, after which the poll continues without them."),
      row("restore.interval", in(&Restore::interval), kIntervalRange, "Minimum time between restore attempts."),
      http_header_key("values", &HttpHeader::values, Text{check_no_control_characters, true}, "Values of a [request header](../prometheus-history.md#headers-for-prometheus), such as Mimir's `X-Scope-OrgID`; they are secrets, so `--set` refuses them."),
      http_header_key("secrets", &HttpHeader::secrets, Text{check_no_control_characters, true}, "Same as `values`, for a section that is copied from a Prometheus configuration."),
      http_header_key("files", &HttpHeader::files, Text{check_file_path, true}, "Files that each contain one value of the header, read before each request."),
  };
}

std::vector<Key> poll_section_keys() {
  const auto in = [](auto member) { return at(&Settings::poll, member); };
  return {
      row("poll.interval", in(&Poll::interval), kIntervalRange, "How often to fetch broker stats, which brokers refresh once per minute by default."),
      row("poll.topology_interval", in(&Poll::topology_interval), kIntervalRange, "How often to list namespaces, policies and topics. Every poll lists the brokers and bookies."),
      row("poll.topic_requests_per_second", in(&Poll::topic_requests_per_second), NumberOrAuto<double>{kRequestRateRange}, "Rate limit per broker for detailed stats requests about individual topics; `auto` starts at 5 and rises to 500 as requests queue up."),
      row("poll.metadata_requests_per_second", in(&Poll::metadata_requests_per_second), NumberOrAuto<double>{kRequestRateRange}, "Rate limit per cluster for `internal-info` requests, which read unloaded topics from the metadata store; `auto` starts at 20 and rises to 500 as requests queue up."),
      row("poll.requests_in_flight", in(&Poll::requests_in_flight), NumberOrAuto<int>{{1, 64}}, "Maximum number of concurrent stats requests per broker; `auto` is 2 for the daemon, and rises to 16 in a scan while the broker responds quickly."),
      row("poll.request_timeout", in(&Poll::request_timeout), kTimeoutRange, "Timeout for each request other than broker stats."),
      row("poll.broker_stats_idle_timeout", in(&Poll::broker_stats_idle_timeout), kTimeoutRange, "Maximum time without receiving data during a broker stats request."),
      row("poll.broker_stats_timeout", in(&Poll::broker_stats_timeout), kTimeoutRange, "Timeout for a complete broker stats request."),
      row("poll.max_response_bytes", in(&Poll::max_response_bytes), SizeRange{64LL << 10, 8LL << 30}, "Maximum size of a response other than broker stats; each topic in broker stats may use an eighth of this size."),
      row("poll.compression", in(&Poll::compression), kCompressionChoices, "Compression of broker stats; `gzip` (Pulsar 3.0 or later) saves bandwidth but costs broker CPU."),
      row("poll.load_topics", in(&Poll::load_topics), Flag{}, "Load unloaded topics to get exact stats, which writes metadata and resets their last-activity timestamps."),
      row("poll.skip_unloaded_namespaces", in(&Poll::skip_unloaded_namespaces), Flag{}, "Report namespaces without a loaded topic as unknown, because reading them makes Pulsar 4 load their `__change_events` topic."),
      row("poll.remember_consumers", in(&Poll::remember_consumers), Flag{}, "Keep the name, address, client version, role and metadata of each subscription's last consumer; `false` also erases the saved ones."),
      row("poll.healthy_sample_ratio", in(&Poll::healthy_sample_ratio), NumberRange{0, 1}, "Fraction of `poll.topic_requests_per_second` used to inspect apparently healthy topics in rotation. 0 also disables the periodic test of the metadata store."),
      row("poll.ledger_list_interval", in(&Poll::ledger_list_interval), DurationRange{0s, 24h * 30}, "How often to list all ledgers for `orphan_ledgers` (`0s` disables it); listing can exhaust a small bookie's memory."),
  };
}

std::vector<Key> other_section_keys() {
  return {
      row("listen", at(&Settings::listen), Text{check_listen_address, true}, "IP address and port for metrics, the API and the web page; use `:10920` for all IPv4 interfaces, `[::]:10920` for IPv6, or port 0 for any free port."),
      row("web.config_file", at(&Settings::web, &Web::config_file), kFilePathType, "Prometheus web configuration file that enables TLS and authentication on `listen`, reloaded when it changes."),
      row("web.probe_listen", at(&Settings::web, &Web::probe_listen), Text{check_listen_address}, "Additional IP address and port that serves only `/-/healthy` and `/-/ready`, without TLS or authentication."),
      row("detect.abandoned_after", at(&Settings::detect, &Detect::abandoned_after), kDetectionPeriodRange, "Time without consumers or activity after which a subscription is abandoned; the default allows for weekly jobs."),
      row("detect.overrides[].cluster", at(&Settings::detect, &Detect::overrides, &Override::cluster), kOptionalText, kClusterNameHelp),
      row("detect.overrides[].namespace", at(&Settings::detect, &Detect::overrides, &Override::selector, &Selector::ns), WholeNamePattern{}, kNamespacePatternHelp),
      row("detect.overrides[].topic", at(&Settings::detect, &Detect::overrides, &Override::selector, &Selector::topic), WholeNamePattern{}, kTopicPatternHelp),
      row("detect.overrides[].subscription", at(&Settings::detect, &Detect::overrides, &Override::selector, &Selector::subscription), WholeNamePattern{}, kSubscriptionPatternHelp),
      row("detect.overrides[].group", at(&Settings::detect, &Detect::overrides, &Override::selector, &Selector::group), Text{check_no_control_characters}, kGroupNameHelp),
      row("detect.overrides[].abandoned_after", at(&Settings::detect, &Detect::overrides, &Override::abandoned_after), RequiredDuration{kDetectionPeriodRange}, "Replaces `detect.abandoned_after` for the matching subscriptions; the first matching override wins."),
      row("detect.stuck_after", at(&Settings::detect, &Detect::stuck_after), kDetectionPeriodRange, "Time without progress after which a cursor with a backlog is considered stuck."),
      row("detect.internal_stuck_after", at(&Settings::detect, &Detect::internal_stuck_after), kDetectionPeriodRange, "Time without progress after which an internal cursor with a backlog is stalled, unless a more specific check applies."),
      row("detect.lag_window", at(&Settings::detect, &Detect::lag_window), kDetectionPeriodRange, "Period over which a backlog must fail to shrink before the subscription is lagging."),
      row("detect.lag_floor", at(&Settings::detect, &Detect::lag_floor), kDetectionPeriodRange, "Minimum backlog that counts as lag, measured as the time producers take to publish it."),
      row("detect.rhythm_merge", at(&Settings::detect, &Detect::rhythm_merge), DurationRange{0s, 24h * 365}, "Activity separated by less than this counts as one run when learning a periodic job's schedule."),
      row("detect.growth_window", at(&Settings::detect, &Detect::growth_window), kDetectionPeriodRange, "Subscriptions must accumulate for half of this period, or number fifty, to raise `subscription_count_growth`, which ends after three periods without another."),
      row("detect.disk_window", at(&Settings::detect, &Detect::disk_window), kDetectionPeriodRange, "Period of the stored disk usage history. A value under two days is meant for tests, and shortens the forecast's day to 1/14 of it."),
      row("detect.disk_min_history", at(&Settings::detect, &Detect::disk_min_history), kDetectionPeriodRange, "History needed to forecast a backlog quota. A disk's trend needs two thirds of it, and two days or more. At least 1/20 of `detect.disk_window`."),
      row("detect.held_min_bytes", at(&Settings::detect, &Detect::held_min_bytes), SizeRange{0, 1LL << 60}, "Minimum size at which to report topic storage that no cursor pins."),
      row("origins[].pattern", at(&Settings::origins, &Origin::pattern), Text{check_regex_syntax, true}, "RE2 pattern searched for in subscription names; the first match wins and overrides the built-in patterns."),
      row("origins[].origin", at(&Settings::origins, &Origin::origin), one_of({"per_instance", "batch_job", "test_or_dev", "function_or_sink", "reader_like", "named"}), "Kind of client that creates the matching subscriptions."),
      row("origins[].group", at(&Settings::origins, &Origin::group), Text{check_group_name}, "Puts the matching subscriptions of a namespace in one group, shown as `{group:NAME}`, which a cleanup approves at once."),
      row("owners[].namespace", at(&Settings::owners, &Owner::selector, &Selector::ns), WholeNamePattern{}, kNamespacePatternHelp),
      row("owners[].topic", at(&Settings::owners, &Owner::selector, &Selector::topic), WholeNamePattern{}, kTopicPatternHelp),
      row("owners[].subscription", at(&Settings::owners, &Owner::selector, &Selector::subscription), WholeNamePattern{}, kSubscriptionPatternHelp),
      row("owners[].group", at(&Settings::owners, &Owner::selector, &Selector::group), Text{check_no_control_characters}, kGroupNameHelp),
      row("owners[].consumer", at(&Settings::owners, &Owner::consumer), WholeNamePattern{}, "RE2 pattern for the whole name of the last consumer, or for one of its fields, such as `role=billing`."),
      row("owners[].owner", at(&Settings::owners, &Owner::owner), Text{check_no_control_characters, true}, "Team or person to contact, unless the subscription or namespace has an `owner` property."),
      row("silences[].cluster", at(&Settings::silences, &Silence::cluster), kOptionalText, kClusterNameHelp),
      row("silences[].namespace", at(&Settings::silences, &Silence::selector, &Selector::ns), WholeNamePattern{}, kNamespacePatternHelp),
      row("silences[].topic", at(&Settings::silences, &Silence::selector, &Selector::topic), WholeNamePattern{}, kTopicPatternHelp),
      row("silences[].subscription", at(&Settings::silences, &Silence::selector, &Selector::subscription), WholeNamePattern{}, kSubscriptionPatternHelp),
      row("silences[].group", at(&Settings::silences, &Silence::selector, &Selector::group), Text{check_no_control_characters}, kGroupNameHelp),
      row("silences[].rule", at(&Settings::silences, &Silence::rule), Text{check_rule_name}, "A rule or cursor state, such as `lagging`. The silence then mutes only that, and keeps nothing."),
      row("silences[].until", at(&Settings::silences, &Silence::until), Text{check_date_format}, "Last day of the silence (YYYY-MM-DD, UTC); if omitted, it never expires."),
      row("silences[].reason", at(&Settings::silences, &Silence::reason), Text{check_no_control_characters, true}, "Explanation shown with each silenced finding."),
      row("metrics.max_cursor_series", at(&Settings::metrics, &Metrics::max_cursor_series), IntegerRange{0, 1000000}, "Maximum number of cursors exported as individual series; topics with the most reclaimable storage come first."),
      row("metrics.max_finding_series", at(&Settings::metrics, &Metrics::max_finding_series), IntegerRange{0, 1000000}, "Maximum number of findings per rule exported as individual series; the most severe come first."),
      row("memory.max_bytes", at(&Settings::memory, &Memory::max_bytes), SizeRange{41LL << 20, 1LL << 50}, "Approximate memory limit, at which Tidemark takes on no further topics or subscriptions; the state file may use half of it."),
      row("state.path", at(&Settings::state, &State::path), kFilePathType, "Directory in which history is saved, one file per cluster; if omitted, history is lost on restart."),
      row("log.level", at(&Settings::log, &Log::level), kLogLevelChoices, "Minimum severity of the log messages written to stderr."),
      row("log.format", at(&Settings::log, &Log::format), kLogFormatChoices, "With `json`, each log message is one object with the fields `time`, `level`, `module` and `msg`."),
  };
}
// clang-format on

}  // namespace

const std::vector<Key>& keys() {
  static const std::vector<Key> all = [] {
    std::vector<Key> rows;
    for (auto part : {cluster_section_keys(), auth_tls_and_proxy_keys<Cluster>("clusters[]", kInCluster),
                      oauth2_section_keys(), poll_section_keys(), other_section_keys(), restore_section_keys(),
                      auth_tls_and_proxy_keys<Restore>("restore", kInRestore),
                      auth_tls_and_proxy_keys<DaemonAccess>("daemon", kInDaemon)}) {
      for (auto& key : part) rows.push_back(std::move(key));
    }
    return rows;
  }();
  return all;
}

}  // namespace tidemark::config
