#pragma once
// The configuration and its defaults, structured like the YAML file. keys.cc documents and validates every member. An
// empty string means "not set". Most configuration keys refer to secrets by file path; see Key::is_secret for the
// others.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.h"
#include "base/name_pattern.h"
#include "base/time.h"
#include "config/selector.h"

namespace tidemark::config {

enum class Compression { kNone, kGzip };

// HTTP basic authentication.
struct Basic {
  bool operator==(const Basic&) const = default;

  std::string user;
  std::string password_file;
};

// How Tidemark identifies itself to an OAuth2 issuer that requires mutual TLS. Only client.conf sets these values.
struct IssuerTlsClient {
  bool operator==(const IssuerTlsClient&) const = default;

  std::string cert_file;
  std::string key_file;
  std::string client_id;  // Set if the certificate replaces the OAuth2 key, which RFC 8705 calls tls_client_auth.
};

// The OAuth2 client credentials flow.
struct OAuth2 {
  bool operator==(const OAuth2&) const = default;

  std::string key_file;
  std::string issuer_url;  // If empty, the URL in the key file is used.
  std::string audience;
  std::string scope;
  std::string ca_file;        // If empty, Tls::ca_file is used.
  std::string metadata_path;  // If empty, OpenID Connect discovery is used.
  IssuerTlsClient tls_client;
};

inline constexpr const char* kTokenVariable = "PULSAR_TOKEN";

// Secrets from $PULSAR_TOKEN or client.conf. They have no configuration key. Never log them.
struct InlineSecrets {
  bool operator==(const InlineSecrets&) const = default;

  std::string source;  // The environment variable or file that held the secrets, for error messages.
  std::string token;
  std::string password;
  std::string oauth2_key;
};

// HTTP credentials: at most one of a bearer token, basic authentication and OAuth2.
struct Auth {
  bool operator==(const Auth&) const = default;

  std::string token_file;
  Basic basic;
  OAuth2 oauth2;
  InlineSecrets inline_secrets;

  bool uses_oauth2() const {
    return !oauth2.key_file.empty() || !inline_secrets.oauth2_key.empty() || !oauth2.tls_client.client_id.empty();
  }
};

struct Tls {
  bool operator==(const Tls&) const = default;

  std::string ca_file;  // PEM file of trusted CAs. If empty, the system trust store is used.
  bool verify = true;
  bool verify_hostname = true;
  std::string cert_file;
  std::string key_file;
};

struct Bookies {
  bool operator==(const Bookies&) const = default;

  std::vector<std::string> urls;  // If empty, bookies are discovered through the broker.
  int metrics_port = 8000;
};

struct Cluster {
  bool operator==(const Cluster&) const = default;

  bool has_credentials() const { return auth != Auth{} || !tls.key_file.empty(); }

  std::string name;                       // If empty, the name is read from the cluster.
  std::string url;                        // Can list several hosts.
  std::vector<std::string> broker_hosts;  // Further redirect targets, each a urls::HostPattern.
  std::string tenant;                     // If not empty, only this tenant is monitored.
  NamespaceSelection namespaces;
  // Number of Tidemark instances among which the cluster's namespaces are divided.
  int shards = 1;
  std::string shard;  // Zero-based shard index. If empty, the numeric suffix of the host name is used.
  Auth auth;
  Tls tls;
  std::string proxy_url;  // Can contain a password. Never log it.
  Bookies bookies;
  // PromQL label matchers that select this cluster's brokers and bookies in Prometheus, such as env="prod".
  std::string prometheus_selector;
};

struct Poll {
  Duration interval = std::chrono::seconds{60};
  // How often to list the brokers, namespaces, policies and topics.
  Duration topology_interval = std::chrono::minutes{10};
  std::optional<double> topic_requests_per_second;     // Rate limit per broker. Empty means "auto".
  std::optional<double> metadata_requests_per_second;  // Rate limit per cluster. Empty means "auto".
  std::optional<int> requests_in_flight;               // Concurrency limit per broker. Empty means "auto".
  Duration request_timeout = std::chrono::seconds{30};
  // Maximum time without receiving data during a broker stats request.
  Duration broker_stats_idle_timeout = std::chrono::seconds{30};
  Duration broker_stats_timeout = std::chrono::minutes{5};
  std::int64_t max_response_bytes = 64LL << 20;
  Compression compression = Compression::kNone;
  // If true, unloaded topics are loaded to get exact stats, which resets their last-activity timestamps.
  bool load_topics = false;
  // If true, namespaces without a loaded topic are not read, because Pulsar 4 would load their __change_events topic.
  bool skip_unloaded_namespaces = false;
  bool remember_consumers = true;  // Keep the identity of each subscription's last consumer.
  // Fraction of topic_requests_per_second that is used to inspect topics that look healthy.
  double healthy_sample_ratio = 0.02;
  Duration ledger_list_interval{0};  // How often to list all BookKeeper ledgers to find orphaned ones; 0 means never.
};

// Replaces Detect::abandoned_after for the selected subscriptions.
struct Override {
  bool operator==(const Override&) const = default;

  Selector selector;
  std::optional<Duration> abandoned_after;  // Mandatory: validate() rejects an override without it.
  // `source` and `must_exceed` have no configuration key. add_rules() sets them.
  std::size_t source = 0;    // The overrides of one configuration are adjacent, and have the same number.
  Duration must_exceed{0};   // A shorter `abandoned_after` can only lengthen another source's override.
  std::string cluster = {};  // A Cluster::name. Empty means every cluster. See config/cluster_rules.h.
};
using Overrides = std::vector<Override>;

// Returns the threshold that the overrides which `applies` accepts set, if any. Within a source, the first one counts.
// Among the sources, the longest threshold wins.
std::optional<Duration> resolve_overrides(const Overrides& overrides, const auto& applies) {
  std::optional<Duration> longest;
  std::optional<std::size_t> matched_source;
  bool replaces_threshold = false;
  for (const Override& entry : overrides) {
    if (entry.source == matched_source || !applies(entry.selector)) continue;
    matched_source = entry.source;
    longest = std::max(longest, entry.abandoned_after);
    replaces_threshold = replaces_threshold || entry.abandoned_after > entry.must_exceed;
  }
  return replaces_threshold ? longest : std::nullopt;
}

// Returns the threshold that the overrides set for the subscription, if any does. `topic` is the full name of a topic
// or partition. For `group`, see Selector::matches(). Thread-safe.
inline std::optional<Duration> find_override(const Overrides& overrides, std::string_view topic,
                                             std::string_view subscription, std::string_view group = {}) {
  return resolve_overrides(overrides, [&](const Selector& one) { return one.matches(topic, subscription, group); });
}

// Like find_override(), for the overrides that apply to the whole namespace `ns`.
inline std::optional<Duration> find_namespace_override(const Overrides& overrides, std::string_view ns) {
  return resolve_overrides(overrides, [&](const Selector& one) { return one.matches_whole_namespace(ns); });
}

// Thresholds and time windows of the detection rules.
struct Detect {
  // Returns `abandoned_after`, or the override that applies to the subscription.
  Duration effective_abandoned_after(std::string_view topic, std::string_view subscription,
                                     std::string_view group = {}) const {
    return find_override(overrides, topic, subscription, group).value_or(abandoned_after);
  }

  Duration abandoned_after = std::chrono::hours{8 * 24};
  Overrides overrides;
  // Time without progress after which a cursor with a backlog counts as stuck.
  Duration stuck_after = std::chrono::minutes{30};
  // Time without progress after which one of the broker's internal cursors counts as stalled, if it has a backlog.
  Duration internal_stuck_after = std::chrono::hours{24};
  // A subscription is lagging if its backlog does not shrink for this long.
  Duration lag_window = std::chrono::minutes{30};
  // A backlog counts as lag only if producers need at least this long to publish that many messages.
  Duration lag_floor = std::chrono::minutes{10};
  // Bursts of activity less than this far apart count as one run when Tidemark learns a periodic job's schedule.
  Duration rhythm_merge = std::chrono::hours{1};
  // The period over which a growing number of subscriptions is detected.
  Duration growth_window = std::chrono::hours{7 * 24};
  // How much disk usage history is kept.
  Duration disk_window = std::chrono::hours{14 * 24};
  // The period over which Tidemark measures the part of disk growth that cannot be attributed to any topic.
  Duration disk_min_history = std::chrono::hours{3 * 24};
  // Minimum size at which Tidemark reports storage that a topic keeps although no cursor needs it.
  std::int64_t held_min_bytes = 1LL << 30;
};

// A rule that attributes subscriptions to a kind of client: names that match `pattern` get the `origin`, such as
// "batch_job". These rules are tried in order, before the built-in patterns.
struct Origin {
  bool operator==(const Origin&) const = default;

  std::string pattern;
  std::string origin;
  std::string group;  // If set, the matching subscriptions of a namespace form one group.
};

// Assigns an owner, such as a team, to the selected subscriptions.
struct Owner {
  bool operator==(const Owner&) const = default;

  Selector selector;
  NamePattern consumer;  // Must match the last consumer's name, or one of its fields such as "role=billing".
  std::string owner;
};

// Keeps the selected subscriptions out of cleanup plans, and lowers the findings that say that they are not used to the
// severity `info`.
struct Silence {
  bool operator==(const Silence&) const = default;

  Selector selector;
  std::string until;  // Last day of the silence as YYYY-MM-DD in UTC. Empty means no expiry.
  std::string reason;
  // The name of a rule or a cursor state. If set, the silence lowers only those findings, and keeps nothing.
  std::string rule = {};
  std::string cluster = {};  // A Cluster::name. Empty means every cluster. See config/cluster_rules.h.
};

// Cardinality limits of the exported Prometheus metrics.
struct Metrics {
  int max_cursor_series = 5000;
  int max_finding_series = 500;
};

// The values of one HTTP header sent to Prometheus, in the format of Prometheus' own `http_headers` setting. All three
// lists are treated as secrets.
struct HttpHeader {
  std::vector<std::string> values;
  std::vector<std::string> secrets;
  std::vector<std::string> files;  // Paths of files that each contain one header value.
};
using HttpHeaders = std::map<std::string, HttpHeader>;  // Keyed by header name.

// Restores idle times from metrics previously exported to Prometheus. Disabled if the URL is empty.
struct Restore {
  std::string prometheus_url;
  Duration timeout = std::chrono::seconds{15};
  Duration interval = std::chrono::minutes{5};
  Auth auth;  // Credentials for Prometheus. The Pulsar cluster's credentials are never sent there.
  Tls tls;
  std::string proxy_url;  // Can contain a password. Never log it.
  HttpHeaders http_headers;
};

// How a command logs in to the daemons that --daemon or $TIDEMARK_DAEMON names. No other server gets these credentials.
struct DaemonAccess {
  Auth auth;
  Tls tls;
  std::string proxy_url;  // Can contain a password. Never log it.
};

struct Memory {
  std::int64_t max_bytes = 4LL << 30;
};

// Saves history to disk across restarts. Disabled if the path is empty.
struct State {
  std::string path;
};

// TLS, authentication and health probe settings of Tidemark's own HTTP server.
struct Web {
  bool operator==(const Web&) const = default;

  std::string config_file;
  // An additional address that serves only /-/healthy and /-/ready, without TLS or authentication.
  std::string probe_listen;
};

struct Log {
  log::Level level = log::Level::kInfo;
  log::Format format = log::Format::kText;
};

struct Settings {
  std::string listen = "0.0.0.0:10920";
  Web web;
  std::vector<Cluster> clusters;
  Poll poll;
  Detect detect;
  std::vector<Origin> origins;
  std::vector<Owner> owners;
  std::vector<Silence> silences;
  Metrics metrics;
  Memory memory;
  State state;
  Restore restore;
  DaemonAccess daemon;
  Log log;
};

}  // namespace tidemark::config
