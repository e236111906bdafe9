# Every key with its default and why it is what it is. Copy what you change; leave out the rest. Paths and hosts are examples.
# Lengths of time: 500ms, 90s, 30m, 6h, 8d, 2w, 1d12h. Sizes: 512KiB, 8MiB, 1GiB.
# On the command line the same keys are written  --set poll.interval=30s --set clusters.0.url=http://broker:8080

# Metrics, API and page. Nothing here changes anything, but subscription names are to be seen: keep it inside.
listen: 0.0.0.0:10920

clusters:
  # The only key without a default: the admin URL of any broker, or of a service before them. The brokers are found from it
  # and then asked directly, so this process must reach each of them.
  - url: https://pulsar.example:8443
    # The label `pulsar_cluster`. Default: what the cluster calls itself, else the URL's host. Of several clusters each needs one.
    name: blue
    # Default: every broker is polled. `sidecar`: only the broker at `url`, and of it what it has loaded; one beside each broker.
    # `sidecar_companion`: one daemon for what they leave, unloaded topics, bookies and policies. docs/scale.md says which is for whom.
    mode: cluster
    # Default: one daemon for all of it. With 3, three daemons split the cluster by namespaces, each told here which it is;
    # without `shard` it is the number at the end of the host's name, as pods of a StatefulSet have it.
    shards: 1
    shard: 0
    auth:
      # No default. A file, never the token itself: it is read again when it changes, so a rotated secret needs no restart.
      token_file: /run/secrets/tidemark/token
    tls:
      # Default: the system's authorities.
      ca_file: /etc/tidemark/ca.pem
      # Default. With false anyone on the way can read the token.
      verify: true
      # No default. For brokers that ask for a client certificate; both or none.
      cert_file: /etc/tidemark/tls.crt
      key_file: /etc/tidemark/tls.key
    bookies:
      # Default: the broker is asked which bookies there are, and each one's metrics are read at this port.
      metrics_port: 8000

  - url: http://pulsar-green.example:8080
    name: green
    auth:
      # Instead of a token, for proxies that want it. A token and this together are refused: only one can be sent.
      basic: {user: watcher, password_file: /run/secrets/tidemark/password}
    bookies:
      # Default: none. For bookies that listen where the broker does not say.
      urls: [http://bookie-0.example:8000, http://bookie-1.example:8000]

# How often and how hard the cluster is asked. The defaults cost a broker a few requests a second.
poll:
  # Brokers renew their statistics once a minute; asking more often reads the same again.
  interval: 1m
  # Brokers, namespaces, policies and topic lists change slowly and are the dearer question.
  topology_interval: 10m
  # Calls a second to one broker about single topics that look stuck: few enough not to be seen in its latency.
  topic_requests_per_second: 5
  # Calls a second to the whole cluster about topics that are not loaded: each reads metadata, none loads the topic.
  metadata_requests_per_second: 20
  # To one broker at once. More only queues in its admin threads.
  requests_in_flight: 2
  # For one document.
  request_timeout: 30s
  # A sweep may be hundreds of megabytes, so it is a silence that ends it early, not its length ...
  broker_stats_idle_timeout: 30s
  # ... but no sweep is waited for longer than this.
  broker_stats_timeout: 5m
  # Topics and subscriptions, some 5 kB of memory each. What comes beyond is only counted: a hostile stream of names ends no container.
  max_tracked_objects: 5000000
  # One topic with more statistics than this (some 20,000 consumers) is reported as unknown; memory stays bounded.
  max_topic_bytes: 8MiB
  # Default: never. Ledgers that nothing refers to are found by two looks through all of the cluster's ledgers, this far
  # apart. The list is read from one bookie's admin API, a hundred ledgers at a time; that bookie walks through the metadata
  # of all of them for each page, and one with little memory may not survive it. Once a day is often enough.
  ledger_list_interval: 0s
  # Any other document: a namespace's topic list is the largest.
  max_response_bytes: 64MiB
  # gzip saves network and costs the broker CPU; worth it across zones. Brokers before 3.0 ignore it.
  compression: none
  # true asks unloaded topics for exact figures, which loads them: it writes metadata, opens a ledger, resets their clocks.
  load_topics: false
  # Share of topic_requests_per_second for topics that look healthy, so that one that hides from the suspicions is found in time.
  healthy_sample_ratio: 0.02

# When something is worth a word.
detect:
  # Longer than a week, so that a weekly job with a late run is not called a leak.
  abandoned_after: 8d
  # Longer than a redeployment or a rebalance.
  stuck_after: 30m
  # Compaction started by hand, and the cursors of system topics, have no measure but time.
  internal_stuck_after: 1d
  # Not worked off over the window, and worth more than the floor of publishing: a lag.
  lag_window: 30m
  lag_floor: 10m
  # A batch job reads many times in one run; runs, not reads, make its rhythm.
  rhythm_merge: 1h
  # A week holds a weekend, which is no growth.
  growth_window: 7d
  # Subscriptions that were made together and that nobody used for this long are a `creation_burst`.
  burst_after: 1d
  # A bookie whose read-ahead cache is of no use for this long has `read_cache_thrash`.
  thrash_after: 10m
  # Two weeks hold two weekends, so that what fills on workdays and empties on Sundays is no growth.
  disk_window: 14d
  disk_min_history: 3d
  # Storage that no cursor pins is normal in small amounts: the open ledger alone.
  held_min_bytes: 1GiB

# Default: none. What made a subscription, by its name, where the built-in patterns do not know your names. First match wins.
# origin: per_instance, batch_job, test_or_dev, function_or_sink, reader_like or named.
origins:
  - {pattern: '^etl-\d{8}', origin: batch_job}

# Default: none. Whom to ask, where neither the subscription nor its namespace has a property `owner`. First match wins.
owners:
  - {pattern: '^persistent://shop/orders/', owner: team-orders}

# Default: none. What is meant to be as it is: its findings are only `info`, and it counts among no leftovers.
silences:
  - pattern: '^persistent://shop/audit/.* \[ledger-.*\]$'
    # Default: for good. To the end of that day in UTC; then it speaks again.
    until: 2026-12-31
    # No default: it is shown beside every finding that this silences.
    reason: read once a year by the auditors

metrics:
  # Series are what Prometheus pays for; totals always cover every cursor.
  max_cursor_series: 5000

# Bounds of what is remembered of one cluster, whatever names come and go. Who has no place is judged as just seen, and said so.
history:
  # Some 100 bytes a subscription are enough. Who is remembered is not forgotten for who comes.
  max_bytes: 1GiB
  # Those that are gone and remembered for `removed` and the receipts of clean-ups.
  max_removed: 100000
  # Followed over time: counts of topics, namespaces and tenants, storage, disks.
  max_series: 20000

# Default: none, and a restart forgets. On a volume that outlives the pod: local or attached, not shared by two daemons.
state:
  # A folder, made when it is not there; one file a cluster, named by it, so give clusters names.
  path: /var/lib/tidemark
  # Of one such file. What does not fit is not written, and said so; the last good file stays.
  max_bytes: 1GiB

# Default: none. Ages that a former self or a sibling exported are taken from Prometheus, for cursors that stand where they stood.
restore:
  prometheus_url: http://prometheus.monitoring:9090
  # How long ago that may have been at most.
  lookback: 7d
  # A poll waits no longer than this for it.
  timeout: 15s
  # New subscriptions are everyday life, and each question goes over all series of the cluster.
  interval: 5m
  auth:
    # The clusters' tokens are never sent to Prometheus: it has its own.
    token_file: /var/run/secrets/prometheus/token
  tls:
    ca_file: /etc/ssl/prometheus-ca.pem
    # As for clusters: `false` lets anyone in between read the token.
    verify: true

log:
  # debug, info, warning, error or off.
  level: info
