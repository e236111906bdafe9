# An example of every configuration section. Copy only the keys that you need to change.
# Numbers, durations and booleans show the defaults. Names, URLs, paths and patterns are examples.
# See docs/reference/configuration.md for details.

# Address for metrics, the API and the web page. Without web.config_file, keep the port on a trusted network.
listen: 0.0.0.0:10920
web:
  # TLS, client certificates and passwords in the Prometheus web configuration format. See docs/configuration.md#https-and-authentication.
  config_file: /etc/tidemark/web.yml
  # Serves only /-/healthy and /-/ready, without TLS or authentication.
  probe_listen: 0.0.0.0:10921

clusters:
  # Required: the admin URL of a broker, a Pulsar proxy or a load balancer. It can list several hosts, as in
  # https://a.example:8443,b.example:8443.
  - url: https://pulsar.example:8443
    # Value of the pulsar_cluster label. Required if more than one cluster is configured.
    name: blue
    # Hosts of advertised listeners that may receive the credentials. Needed only if an error asks for them.
    broker_hosts: ['*.brokers.pulsar.example']
    # Divides the namespaces between several instances. If shard is omitted, the numeric suffix of the host name is
    # used.
    shards: 1
    shard: 0
    # Selects this cluster's metrics at restore.prometheus_url. Needed only if the cluster name is not enough.
    prometheus_selector: env="prod"
    # HTTP or SOCKS5 proxy for the brokers, the bookies and the OAuth2 issuer. This one is `ssh -D 1080`.
    proxy_url: socks5://localhost:1080
    # Regular expressions for the whole tenant/namespace. Omit both lists to monitor every namespace.
    namespaces:
      include: ['shop/.*', 'billing/.*']
      exclude: ['.*/scratch']
    auth:
      # The token file is reloaded when it changes, so rotation needs no restart.
      token_file: /run/secrets/tidemark/token
    tls:
      # Omit to use the system trust store.
      ca_file: /etc/tidemark/ca.pem
      # Disabling certificate verification exposes the token to interception.
      verify: true
      verify_hostname: true
      # Client certificate and key for mutual TLS.
      cert_file: /etc/tidemark/tls.crt
      key_file: /etc/tidemark/tls.key
    bookies:
      # HTTP port of the bookies discovered through the broker.
      metrics_port: 8000

  - url: http://pulsar-green.example:8080
    name: green
    # Monitors only this tenant. Required with a tenant admin's credentials.
    tenant: acme
    auth:
      # HTTP basic authentication. Cannot be combined with token_file.
      basic: {user: watcher, password_file: /run/secrets/tidemark/password}
    bookies:
      # Lists the bookies explicitly instead of discovering them.
      urls: [http://bookie-0.example:8000, http://bookie-1.example:8000]

  - url: https://pulsar-cloud.example
    name: cloud
    auth:
      # OAuth2 client credentials. Only key_file is required.
      oauth2:
        key_file: /run/secrets/tidemark/oauth2.json
        issuer_url: https://login.example
        # Omit for OpenID Connect discovery.
        metadata_path: /.well-known/oauth-authorization-server
        audience: urn:example:pulsar
        scope: admin
        ca_file: /etc/tidemark/issuer-ca.pem

# Polling frequency and limits. The defaults send each broker a few requests per second.
poll:
  # Brokers refresh their stats once per minute by default, so faster polling returns the same data.
  interval: 1m
  # How often to list namespaces, policies and topics.
  topology_interval: 10m
  # Rate limit per broker for detailed stats of individual topics. auto starts at 5 and rises to 500 as requests queue up.
  topic_requests_per_second: auto
  # Rate limit per cluster for reading the metadata of unloaded topics. auto starts at 20 and rises to 500 as requests queue up.
  metadata_requests_per_second: auto
  # Maximum concurrent stats requests per broker. auto is 2 for the daemon, and rises to 16 in a scan while the broker responds quickly.
  requests_in_flight: auto
  # Timeout for each request other than broker stats.
  request_timeout: 30s
  # Broker stats can be hundreds of megabytes, so they have separate idle and total timeouts.
  broker_stats_idle_timeout: 30s
  broker_stats_timeout: 5m
  # How often to list all ledgers to find orphans. 0s disables it; 1d is usually enough. Listing can exhaust the memory
  # of a small bookie.
  ledger_list_interval: 0s
  # Maximum size of a response other than broker stats. In broker stats, a topic that exceeds an eighth of this size
  # (about 20,000 consumers) is reported as unknown.
  max_response_bytes: 64MiB
  # gzip saves bandwidth but costs broker CPU. It requires Pulsar 3.0 or later.
  compression: none
  # Loading an unloaded topic gives exact stats, but writes metadata and resets its last-activity timestamps.
  load_topics: false
  # Skips namespaces without a loaded topic. Reading one makes Pulsar 4 load its __change_events topic.
  skip_unloaded_namespaces: false
  # Keeps the identity of each subscription's last consumer. false also erases the saved ones.
  remember_consumers: true
  # Fraction of topic_requests_per_second used to inspect apparently healthy topics in rotation.
  # 0 also disables the periodic test of the metadata store.
  healthy_sample_ratio: 0.02

# Detection thresholds.
detect:
  # Idle time after which a subscription is abandoned. Eight days allows for a weekly job that runs late.
  abandoned_after: 8d
  # Replaces abandoned_after where the regular expressions match the whole names. The first match wins.
  overrides:
    - {namespace: 'billing/.*', topic: '.*/invoices', subscription: 'monthly-.*', abandoned_after: 35d}
    - {cluster: green, abandoned_after: 14d}
  # Time without progress after which a cursor is stuck. Keep it longer than a redeployment takes.
  stuck_after: 30m
  # Time without progress after which an internal cursor, such as a system topic's, is stalled.
  internal_stuck_after: 1d
  # A subscription lags if its backlog has not shrunk for lag_window and took longer than lag_floor to publish.
  lag_window: 30m
  lag_floor: 10m
  # Activity separated by less than this counts as one run of a periodic job.
  rhythm_merge: 1h
  # Subscriptions without a consumer must accumulate for half of this period to be reported, unless there are fifty.
  growth_window: 7d
  # Disk forecasts use two weeks of history so that weekly cycles are not mistaken for growth.
  disk_window: 14d
  disk_min_history: 3d
  # Minimum size at which to report topic storage that no cursor pins.
  held_min_bytes: 1GiB

# Classifies subscriptions by name. The first match wins.
# Origins: per_instance, batch_job, test_or_dev, function_or_sink, reader_like, named.
origins:
  - {pattern: '^etl-\d{8}', origin: batch_job}
  # "group" puts all matching subscriptions of a namespace in one group.
  - {pattern: '^kiosk-', origin: per_instance, group: kiosks}

# Assigns an owner if neither the subscription nor its namespace has an "owner" property. The first match wins.
# "consumer" matches the name or another field of the last consumer.
owners:
  - {namespace: shop/orders, owner: team-orders}
  - {topic: 'billing/eu/.*', subscription: 'export-.*', consumer: 'billing-.*', owner: team-billing}

# Keeps subscriptions out of every cleanup, and mutes the findings that say that they are not used.
silences:
  - namespace: shop/audit
    topic: '.*/entries'
    subscription: 'ledger-.*'
    # Last day of the silence, in UTC. Omit for a permanent silence.
    until: 2027-12-31
    # The reason is required and is shown with each silenced finding.
    reason: read once a year by the auditors
  # A group's name as the scan prints it. This covers the pods' subscriptions, but not replay-admin.
  - group: 'replay-*'
    # Limits the silence to the cluster with this name.
    cluster: blue
    reason: kept until the migration ends
  # Mutes one rule or cursor state instead, and keeps nothing.
  - subscription: reindex
    rule: lagging
    reason: reprocesses the archive

metrics:
  # Maximum number of cursors exported as individual series. Totals always include every cursor.
  max_cursor_series: 5000
  # Maximum number of findings per rule that get their own series and alert.
  max_finding_series: 500

memory:
  # Approximate limit for the whole daemon. At the limit, it takes on no further topics or subscriptions.
  max_bytes: 4GiB

# Saves history across restarts. Disabled unless path is set.
state:
  # A directory on a persistent volume, created if missing. Instances cannot share it.
  path: /var/lib/tidemark

# Reads idle times and trends from Prometheus. Disabled unless prometheus_url is set. See docs/prometheus-history.md.
restore:
  prometheus_url: http://prometheus.monitoring:9090
  # Maximum time that a poll waits for Prometheus.
  timeout: 15s
  # Minimum time between restore attempts.
  interval: 5m
  auth:
    # Credentials for Prometheus. Cluster credentials are never sent to it.
    token_file: /var/run/secrets/prometheus/token
  tls:
    ca_file: /etc/ssl/prometheus-ca.pem
    verify: true
  # A cluster's proxy_url does not apply to Prometheus.
  proxy_url: http://proxy.example:3128
  # Headers for each query, in the format of Prometheus. All values are treated as secrets.
  http_headers:
    X-Scope-OrgID: {values: [messaging]}
    X-Client-Id: {secrets: [tidemark]}
    X-Api-Key: {files: [/var/run/secrets/prometheus/api-key]}

# How commands log in to the daemons in --daemon or $TIDEMARK_DAEMON. `tidemark serve` ignores this section.
daemon:
  auth:
    basic: {user: anna, password_file: /var/run/secrets/tidemark/password}
  tls:
    ca_file: /etc/ssl/tidemark-ca.pem

log:
  # debug, info, warning, error or off.
  level: info
  # text, or json for one object per line.
  format: text
