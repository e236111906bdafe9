# Alerts on Tidemark's own series, and one view of a cluster that several daemons watch (docs/scale.md). Load with `rule_files:` (see prometheus.example.yml); the job must be called `tidemark`.
# runbook_url is a path in Tidemark's repository: put the address in front of it under which your people can read it.
# Unit tests: tests/integration/deploy/rules_test.yml.
groups:
  # Each daemon exports its part, and these join them; of one daemon that watches all they are its own figures. While a topic changes hands two
  # daemons have it for some minutes, and sums count it twice; what is counted by name or is a `max` does not.
  - name: tidemark-cluster-view
    rules:
      - record: namespace:tidemark_subscriptions:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace, state) (tidemark_subscriptions)
      - record: namespace:tidemark_subscriptions_silenced:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace, state) (tidemark_subscriptions_silenced)
      # Partitions on several brokers are one subscription; what an exception silences is among them. Exact while tidemark_series_suppressed is 0.
      - record: namespace:tidemark_subscriptions:abandoned
        expr: |
          count by (pulsar_cluster, tenant, pulsar_namespace) (
            count by (pulsar_cluster, tenant, pulsar_namespace, topic, subscription) (
              label_replace(
                tidemark_cursor_state_since_timestamp_seconds{state="abandoned"}, "topic", "$1", "topic", "(.+)-partition-[0-9]+"
              )
            )
          )
      - record: namespace:tidemark_topics:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace, state) (tidemark_topics)
      - record: namespace:tidemark_namespace_pinned_bytes:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace) (tidemark_namespace_pinned_bytes)
      - record: namespace:tidemark_namespace_reclaimable_bytes:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace) (tidemark_namespace_reclaimable_bytes)
      - record: namespace:tidemark_namespace_held_bytes:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace, cause) (tidemark_namespace_held_bytes)
      - record: namespace:tidemark_oldest_abandoned_timestamp_seconds:min
        expr: min by (pulsar_cluster, tenant, pulsar_namespace) (tidemark_oldest_abandoned_timestamp_seconds)
      - record: namespace:tidemark_subscription_growth_per_day:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace) (tidemark_subscription_growth_per_day)
      - record: tenant:tidemark_subscription_growth_per_day:sum
        expr: sum by (pulsar_cluster, tenant) (tidemark_subscription_growth_per_day)
      # A topic lies in one namespace and a namespace in one tenant: what the tenant's leftovers free is the sum, exactly.
      - record: tenant:tidemark_namespace_reclaimable_bytes:sum
        expr: sum by (pulsar_cluster, tenant) (tidemark_namespace_reclaimable_bytes)
      - record: group:tidemark_group_reclaimable_bytes:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace, group) (tidemark_group_reclaimable_bytes)
      - record: topic:tidemark_topic_reclaimable_bytes:max
        expr: max by (pulsar_cluster, tenant, pulsar_namespace, topic) (tidemark_topic_reclaimable_bytes)
      - record: cluster:tidemark_findings:sum
        expr: sum by (pulsar_cluster, rule, severity) (tidemark_findings)
      - record: cluster:tidemark_topics_stale:sum
        expr: sum by (pulsar_cluster) (tidemark_topics_stale)
      - record: cluster:tidemark_inspection_queue_length:sum
        expr: sum by (pulsar_cluster) (tidemark_inspection_queue_length)
      - record: cluster:tidemark_series_suppressed:sum
        expr: sum by (pulsar_cluster) (tidemark_series_suppressed)

  # A scrape that fails ends all series at once, and so does a restart: what is to last for half an hour or more goes by the last five minutes,
  # or its `for` would begin anew each time.
  - name: tidemark
    rules:
      # One for each group of names and whom to ask: that is whose leak it is. Groups beyond metrics.max_cursor_series are one, without a name.
      - alert: TidemarkSubscriptionAbandoned
        expr: |
          sum by (pulsar_cluster, tenant, pulsar_namespace, group, subscription_owner) (
            tidemark_group_subscriptions{state="abandoned"}
          ) > 0
        # The verdict itself took days (detect.abandoned_after); this only rides out a restart, and keep_firing_for a missed scrape.
        for: 10m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} abandoned subscription{{ if gt $value 1.0 }}s{{ end }}{{ with $labels.group }} {{ . }}{{ end }} in {{ $labels.pulsar_namespace }}
          description: >-
            Nobody has consumed from them and they have not moved for detect.abandoned_after, so the brokers of
            {{ $labels.pulsar_cluster }} keep every message since.
            {{ with printf `sum(tidemark_group_reclaimable_bytes{pulsar_cluster=%q,pulsar_namespace=%q,group=%q})` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}Removing the group would free {{ . | first | value | humanize1024 }}B.{{ end }}
            {{ with printf `topk(1, tidemark_topic_reclaimable_bytes{pulsar_cluster=%q,pulsar_namespace=%q} > 0)` $labels.pulsar_cluster $labels.pulsar_namespace | query }}Worst topic of the namespace: {{ . | first | label "topic" }} ({{ . | first | value | humanize1024 }}B).{{ end }}
          runbook_url: docs/runbooks/abandoned.md#tidemarksubscriptionabandoned

      # Cursors that somebody uses. By namespace where it is subscriptions; replicators, which belong to none, by cluster.
      - alert: TidemarkAckHole
        expr: |
          sum by (pulsar_cluster, tenant, pulsar_namespace) (
            tidemark_subscriptions{state="ack_hole"} - tidemark_subscriptions_silenced{state="ack_hole"}
          ) > 0
          or
          sum by (pulsar_cluster) (tidemark_findings{rule="ack_hole",severity="warning"}) > 0
            unless on (pulsar_cluster) (tidemark_subscriptions{state="ack_hole"} - tidemark_subscriptions_silenced{state="ack_hole"} > 0)
        for: 10m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} cursor{{ if gt $value 1.0 }}s{{ end }} of {{ or $labels.pulsar_namespace $labels.pulsar_cluster }} stand{{ if eq $value 1.0 }}s{{ end }} before a message that nobody acknowledges
          description: >-
            Later messages are acknowledged, so the backlog looks small, and everything from the first one that is not is kept. The finding says
            which message it is and who holds it.
          runbook_url: docs/runbooks/stuck.md#ack_hole

      - alert: TidemarkUnackedBlocked
        expr: |
          sum by (pulsar_cluster, tenant, pulsar_namespace) (
            tidemark_subscriptions{state="unacked_blocked"} - tidemark_subscriptions_silenced{state="unacked_blocked"}
          ) > 0
          or
          sum by (pulsar_cluster) (tidemark_findings{rule="unacked_blocked",severity="warning"}) > 0
            unless on (pulsar_cluster) (tidemark_subscriptions{state="unacked_blocked"} - tidemark_subscriptions_silenced{state="unacked_blocked"} > 0)
        for: 10m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} subscription{{ if gt $value 1.0 }}s{{ end }} of {{ or $labels.pulsar_namespace $labels.pulsar_cluster }} get{{ if eq $value 1.0 }}s{{ end }} no more messages
          description: >-
            Their consumers hold as many unacknowledged messages as they may and acknowledge none. The finding names the holder.
          runbook_url: docs/runbooks/stuck.md#unacked_blocked

      - alert: TidemarkLagging
        expr: |
          sum by (pulsar_cluster, tenant, pulsar_namespace) (
            last_over_time(tidemark_subscriptions{state="lagging"}[5m]) - last_over_time(tidemark_subscriptions_silenced{state="lagging"}[5m])
          ) > 0
          or
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="lagging",severity="warning"}[5m])) > 0
            unless on (pulsar_cluster) (
              last_over_time(tidemark_subscriptions{state="lagging"}[5m]) - last_over_time(tidemark_subscriptions_silenced{state="lagging"}[5m]) > 0
            )
        for: 30m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} cursor{{ if gt $value 1.0 }}s{{ end }} of {{ or $labels.pulsar_namespace $labels.pulsar_cluster }} do{{ if eq $value 1.0 }}es{{ end }} not keep up
          description: >-
            The backlog is worth more than detect.lag_floor of publishing and did not shrink over detect.lag_window.
          runbook_url: docs/runbooks/stuck.md#lagging

      - alert: TidemarkStalled
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="stalled",severity!="info"}) > 0
        for: 10m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} cursor{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} stand{{ if eq $value 1.0 }}s{{ end }} still with something to do
          description: >-
            A replicator, a compaction, a deduplication snapshot or the dispatch to consumers who ask does not move, and pins what is published.
          runbook_url: docs/runbooks/stuck.md#stalled

      # Beside the one before, whose count it is part of.
      - alert: TidemarkReplicationFillsDisk
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="stalled",severity="critical"}) > 0
        for: 10m
        keep_firing_for: 6h # as of the forecast of the disk
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $value }} replicator{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} stand{{ if eq $value 1.0 }}s{{ end }} still while the disks fill
          description: >-
            What is published for the other cluster stays until it was sent there, and a ledger disk is full in sight. No clean-up of
            subscriptions frees it.
          runbook_url: docs/runbooks/stuck.md#stalled

      - alert: TidemarkHeldWithoutCursor
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="held_without_cursor",severity!="info"}[5m])) > 0
        for: 1h
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            On {{ $value }} topic{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} bytes stay that no cursor needs
          description: >-
            A rollover that is overdue, a reader of an old broker, or an unloaded topic keeps them. The finding says which, and how many.
          runbook_url: docs/runbooks/storage.md#held_without_cursor

      - alert: TidemarkDanglingPosition
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="dangling_position",severity!="info"}[5m])) > 0
        for: 30m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} cursor{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} stand{{ if eq $value 1.0 }}s{{ end }} before the first ledger that is left
          description: >-
            They were moved back, or lost a position with a broker, and hold every ledger of their topics until they move forward.
          runbook_url: docs/runbooks/storage.md#dangling_position

      - alert: TidemarkPositionNotPersisted
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="position_not_persisted",severity!="info"}) > 0
        for: 10m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            The position of {{ $value }} cursor{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} is not saved
          description: >-
            It moves in the broker only. A restart would go back, and deliver again what was acknowledged since.
          runbook_url: docs/runbooks/storage.md#position_not_persisted

      # Info, as the finding is: most of it is a deletion that failed, and nothing happens by itself but at a load.
      - alert: TidemarkStaleTopicMetadata
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="stale_topic_metadata"}[5m])) > 0
        for: 1h
        keep_firing_for: 1h # a restart of the daemon needs two readings of the lists again
        labels:
          severity: info
        annotations:
          summary: >-
            Metadata of topics of {{ $labels.pulsar_cluster }} was left or lost
          description: >-
            Lists of topics, lists of partitioned topics and what brokers have loaded contradict each other in {{ $value }} case{{ if gt $value 1.0 }}s{{ end }}. The finding names
            topics and partitions; one that is loaded and not listed is gone with its next load.
          runbook_url: docs/runbooks/storage.md#stale_topic_metadata

      # What an exception silences is info, and no alert.
      - alert: TidemarkExpirationIneffective
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="expiration_ineffective",severity!="info"}[5m])) > 0
        for: 30m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Subscriptions of {{ $labels.pulsar_cluster }} outlive their expiration
          description: >-
            The brokers will not delete them: their topics are unloaded or loaded anew too often, or they are replicated. Whoever relies
            on expiration has a leak.
          runbook_url: docs/runbooks/expiration.md#expiration_ineffective

      - alert: TidemarkExpirationAtRisk
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="expiration_at_risk",severity!="info"}) > 0
        for: 10m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Expiration is about to delete {{ $value }} subscription{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} in use
          description: >-
            They are used now and then, after pauses that the expiration of their namespaces does not wait for. What they have not read
            would go with them.
          runbook_url: docs/runbooks/expiration.md#expiration_at_risk

      - alert: TidemarkTtlOverdue
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="ttl_overdue",severity!="info"}) > 0
        for: 10m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Messages of {{ $value }} subscription{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} outlive their TTL
          description: >-
            They are older than the TTL and one check of the broker, and nothing expires. Whoever relies on the TTL, for space or for
            privacy, does not get it.
          runbook_url: docs/runbooks/ttl.md#ttl_overdue

      - alert: TidemarkDelayedOutlivesTtl
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="delayed_outlives_ttl",severity!="info"}) > 0
        # What is about to expire cannot be brought back: no ten minutes.
        for: 1m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Delayed messages of {{ $value }} subscription{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} meet their TTL
          description: >-
            They wait longer than the TTL allows.
            {{ with printf `sum(tidemark_findings{rule="delayed_outlives_ttl",severity="critical",pulsar_cluster=%q})` $labels.pulsar_cluster | query }}Of {{ . | first | value }} some expired already, and nobody ever got them.{{ else }}None was lost yet: raise the TTL first.{{ end }}
          runbook_url: docs/runbooks/ttl.md#delayed_outlives_ttl

      # Somebody has to load or unload a topic, some day: info, as the finding is.
      - alert: TidemarkTtlRetention
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="ttl_retention"}[5m])) > 0
        for: 1h
        keep_firing_for: 15m
        labels:
          severity: info
        annotations:
          summary: >-
            Data of {{ $labels.pulsar_cluster }} outlives the policies of its namespaces
          description: >-
            It is older than TTL and retention, a ledger's rollover and one check allow. Mostly its topics are unloaded, which nobody trims; else
            the broker fails to. The finding names the oldest topic of each namespace.
          runbook_url: docs/runbooks/ttl.md#ttl_retention

      - alert: TidemarkLeftoverReplicator
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="leftover_replicator",severity!="info"}) > 0
        for: 10m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} replicator{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} to clusters that are not replicated to
          description: >-
            Their cursors were left when the cluster was taken out, and keep every message since. No client can unsubscribe them.
          runbook_url: docs/runbooks/replication.md#leftover_replicator

      # Info, as the finding is: it is the leak that is left where nobody publishes, and slow.
      - alert: TidemarkGrowthWithoutPublishers
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="growth_without_publishers"}[5m])) > 0
        for: 1h
        keep_firing_for: 15m
        labels:
          severity: info
        annotations:
          summary: >-
            {{ $value }} topic{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} grow{{ if eq $value 1.0 }}s{{ end }} by more than is published
          description: >-
            The brokers write into them, mostly markers for replicated subscriptions, which pile up where nobody reads. The finding names such
            subscriptions.
          runbook_url: docs/runbooks/replication.md#growth_without_publishers

      - alert: TidemarkBookieReadOnly
        expr: |
          sum by (pulsar_cluster, bookie) (tidemark_bookie_findings{rule="bookie_read_only",severity="critical"}) > 0
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical # with one more, or two, every producer fails
        annotations:
          summary: >-
            Bookie {{ $labels.bookie }} of {{ $labels.pulsar_cluster }} takes no writes
          description: >-
            A bookie turns read-only when its ledger disks are full. The others take its share and fill sooner; with fewer writable ones
            than an ensemble needs every producer fails.
          runbook_url: docs/runbooks/bookies.md#bookie_read_only

      - alert: TidemarkSubscriptionCountGrowth
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="subscription_count_growth",severity="warning"}[5m])) > 0
        for: 1h
        keep_firing_for: 1d # a slope near the edge comes and goes
        labels:
          severity: warning
        annotations:
          summary: Ever more subscriptions of {{ $labels.pulsar_cluster }} are left without a consumer
          description: >-
            Their number grew over a week, and neither growing use nor a deploy explains it: clients leave subscriptions behind. The findings
            name topics, namespaces and tenants, and how many it are each day.
          runbook_url: docs/runbooks/abandoned.md#subscription_count_growth

      - alert: TidemarkCreationBurst
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="creation_burst",severity="warning"}) > 0
        for: 10m
        keep_firing_for: 30m
        labels:
          severity: warning
        annotations:
          summary: Many subscriptions of {{ $labels.pulsar_cluster }} were made at once and are not used
          description: >-
            On {{ $value }} topic{{ if gt $value 1.0 }}s{{ end }} five or more subscriptions of one group were made within ten minutes, and nobody
            has used them for a day.
          runbook_url: docs/runbooks/abandoned.md#creation_burst

      - alert: TidemarkWritableBookiesLow
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="writable_bookies_low",severity="warning"}) > 0
        for: 10m
        keep_firing_for: 6h # the finding rides out a weekend by itself; a bookie that restarts tells nothing of its disks for a while
        labels:
          severity: warning
        annotations:
          summary: With one bookie less writes to {{ $labels.pulsar_cluster }} fail
          description: >-
            As many bookies take writes as a ledger is spread over, or their disks will be full: when the next one is lost, topics cannot begin
            ledgers.
          runbook_url: docs/runbooks/bookies.md#writable_bookies_low

      - alert: TidemarkWritesFail
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="writable_bookies_low",severity="critical"}) > 0
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Too few bookies of {{ $labels.pulsar_cluster }} take writes
          description: >-
            Fewer bookies take writes than a ledger is spread over, or topics say that they cannot begin one: producers fail or hang, and nothing
            is trimmed any more.
          runbook_url: docs/runbooks/bookies.md#writable_bookies_low

      - alert: TidemarkDiskFullForecast
        expr: |
          sum by (pulsar_cluster, bookie) (last_over_time(tidemark_bookie_findings{rule="disk_full_forecast",severity="warning"}[5m])) > 0
        for: 30m
        keep_firing_for: 4d # less is published at weekends, and a slope near the edge goes with it and comes back on Monday
        labels:
          severity: warning
        annotations:
          summary: >-
            A disk of bookie {{ $labels.bookie }} of {{ $labels.pulsar_cluster }} will be full
          description: >-
            At the present slope a ledger disk reaches the usage at which its bookie takes no more writes, within as long a time as that
            slope was watched. The finding says when, with a range, and what removing the worst group of leftovers would change.
          runbook_url: docs/runbooks/bookies.md#disk_full_forecast

      - alert: TidemarkDiskFullSoon
        expr: |
          sum by (pulsar_cluster, bookie) (tidemark_bookie_findings{rule="disk_full_forecast",severity="critical"}) > 0
        for: 10m
        keep_firing_for: 6h # by night less is published, and it is more than a day again
        labels:
          severity: critical
        annotations:
          summary: >-
            A disk of bookie {{ $labels.bookie }} of {{ $labels.pulsar_cluster }} will be full within 24 hours
          description: >-
            At the present slope a ledger disk reaches the usage at which its bookie takes no more writes within 24 hours. The others take its
            share and fill sooner.
          runbook_url: docs/runbooks/bookies.md#disk_full_forecast

      - alert: TidemarkReclaimStuck
        expr: |
          sum by (pulsar_cluster, bookie) (tidemark_bookie_findings{rule="reclaim_stuck",severity="warning"}) > 0
        for: 10m
        keep_firing_for: 15m # a restarted bookie knows nothing of its logs for two runs of its garbage collection
        labels:
          severity: warning
        annotations:
          summary: >-
            The disk of bookie {{ $labels.bookie }} of {{ $labels.pulsar_cluster }} is full of what nobody needs
          description: >-
            Most of its entry logs is dead, and nothing comes back: a disk as full as this suspends compaction. Forced compaction frees it; the finding
            names the request.
          runbook_url: docs/runbooks/bookies.md#reclaim_stuck

      - alert: TidemarkReadCacheThrash
        expr: |
          sum by (pulsar_cluster, bookie) (tidemark_bookie_findings{rule="read_cache_thrash",severity="warning"}) > 0
        for: 10m
        keep_firing_for: 30m
        labels:
          severity: warning
        annotations:
          summary: >-
            Bookie {{ $labels.bookie }} of {{ $labels.pulsar_cluster }} reads ahead for nothing
          description: >-
            What it reads ahead is gone from its cache before it is asked for, so its disk does many times what is asked of it, and consumers that
            catch up wait for it.
          runbook_url: docs/runbooks/bookies.md#read_cache_thrash

      - alert: TidemarkAdminApiStall
        expr: |
          sum by (pulsar_cluster) (tidemark_findings{rule="admin_api_stall",severity="warning"}) > 0
        for: 3m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} broker{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} answer{{ if eq $value 1.0 }}s{{ end }} late, or not at all
          description: >-
            At three polls in a row its admin API took three times as long as usual, or gave no answer in time. Verdicts about its topics are kept as
            they were; clients may be waiting, too.
          runbook_url: docs/runbooks/daemon.md#admin_api_stall

      - alert: TidemarkOrphanLedgers
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="orphan_ledgers",severity="warning"}[5m])) > 0
        for: 1h
        keep_firing_for: 6h # a restart of the daemon needs two looks again
        labels:
          severity: warning
        annotations:
          summary: Nothing refers to some ledgers of {{ $labels.pulsar_cluster }}
          description: >-
            Two looks through all ledgers found some that no topic, cursor, schema or compaction lists. Nothing in Pulsar deletes them; the
            finding says how many, of what, and how large.
          runbook_url: docs/runbooks/storage.md#orphan_ledgers

      # Info where it is retention that fills, copies, or consumers and replicators behind: these have alerts of their own or go by themselves.
      - alert: TidemarkDiskGrowthFlatTraffic
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="disk_growth_flat_traffic",severity="warning"}[5m])) > 0
        for: 30m
        keep_firing_for: 4d # as of a forecast
        labels:
          severity: warning
        annotations:
          summary: >-
            The disks of {{ $labels.pulsar_cluster }} grow while no more is published than before
          description: >-
            Mostly by what leftover or stuck subscriptions pin, by garbage that is not compacted, or by ledgers that no topic accounts for. The finding
            says which, and the share of each namespace.
          runbook_url: docs/runbooks/bookies.md#disk_growth_flat_traffic

      - alert: TidemarkQuotaForecast
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_findings{rule="quota_forecast",severity="warning"}[5m])) > 0
        for: 30m
        keep_firing_for: 2h # a topic that moves to another broker is known again only after some polls
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} topic{{ if gt $value 1.0 }}s{{ end }} of {{ $labels.pulsar_cluster }} will hold or fail producers
          description: >-
            The backlog reaches its quota at the present slope, or has reached it, and the policy stops producers instead of evicting. The finding names
            the topic, the quota with its source, and the time that is left.
          runbook_url: docs/runbooks/storage.md#quota_forecast

      - alert: TidemarkBookieUnregistered
        expr: |
          sum by (pulsar_cluster, bookie) (tidemark_bookie_findings{rule="bookie_unregistered",severity="critical"}) > 0
        # A bookie that starts is unregistered for some seconds.
        for: 3m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            Bookie {{ $labels.bookie }} of {{ $labels.pulsar_cluster }} is not registered
          description: >-
            Clients do not know it, whether it runs or is gone: no writes, and reads of its ledgers go to the other copies. Once
            autorecovery starts, all its ledgers are copied anew. The finding says whether it answers.
          runbook_url: docs/runbooks/bookies.md#bookie_unregistered

      - alert: TidemarkDown
        expr: |
          up{job="tidemark"} == 0 or absent(up{job="tidemark"})
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning # leaks grow for days before they hurt: nobody need be woken for this
        annotations:
          summary: Tidemark {{ $labels.instance }} cannot be scraped
          description: >-
            Prometheus gets no metrics from Tidemark, so nobody watches for abandoned subscriptions. Alerts that were firing
            resolve without anything being better.
          runbook_url: docs/runbooks/daemon.md#tidemarkdown

      - alert: TidemarkSnapshotStale
        # A cluster whose series are gone while the daemon answers is as stale as one with an old time; so is one of several that was never reached.
        expr: |
          time() - tidemark_snapshot_timestamp_seconds > clamp_min(2.5 * tidemark_poll_interval_seconds, 300)
          or
          tidemark_up == 0 unless on (job, instance, pulsar_cluster) tidemark_snapshot_timestamp_seconds
          or
          up{job="tidemark"} == 1 unless on (job, instance) (tidemark_snapshot_timestamp_seconds or tidemark_up)
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Tidemark {{ $labels.instance }} has no fresh picture of {{ or $labels.pulsar_cluster "its cluster" }}
          description: >-
            The last poll in which a broker answered is older than five minutes, and than two and a half times poll.interval: the
            brokers cannot be reached, refuse, or take too long. Verdicts are the last known ones.
          runbook_url: docs/runbooks/daemon.md#tidemarksnapshotstale

      - alert: TidemarkBrokersPartial
        # Where no broker answers, TidemarkSnapshotStale says so.
        expr: |
          max by (pulsar_cluster) (last_over_time(tidemark_brokers_partial[5m])) > 0
          and
          max by (pulsar_cluster) (last_over_time(tidemark_up[5m])) == 1
        for: 30m # a rolling restart
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Tidemark does not see all topics of {{ $labels.pulsar_cluster }}
          description: >-
            The statistics of {{ $value }} of its brokers cannot be read, or some topics in them: what is found there is as old, and what
            began since is not seen. Tidemark's log names the broker and the cause.
          runbook_url: docs/runbooks/daemon.md#tidemarkbrokerspartial

      - alert: TidemarkBookiesUnreadable
        # Of one that is known to be gone, TidemarkBookieUnregistered says so.
        expr: |
          count by (pulsar_cluster) (
            max by (pulsar_cluster, bookie) (last_over_time(tidemark_bookie_up[5m])) == 0
            unless on (pulsar_cluster, bookie)
            last_over_time(tidemark_bookie_state[5m]) == -1
          )
        for: 30m # a rolling restart
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Tidemark does not see all disks of {{ $labels.pulsar_cluster }}
          description: >-
            The metrics of {{ $value }} of its bookies cannot be read: they may fill or turn read-only without a page.
          runbook_url: docs/runbooks/daemon.md#tidemarkbookiesunreadable

      - alert: TidemarkHistoryFull
        expr: |
          sum by (pulsar_cluster) (last_over_time(tidemark_history_untracked[5m])) > 0
          or
          sum by (pulsar_cluster) (last_over_time(tidemark_topics{state="refused"}[5m])) > 0
        for: 1h
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark has no room for {{ $value }} new names of {{ $labels.pulsar_cluster }}
          description: >-
            A limit is met: history.max_bytes, history.max_series or poll.max_tracked_objects; the log says which. Who is known is watched on.
            Who is new is judged as just seen at each poll, so what only watching proves is not found there; beyond poll.max_tracked_objects not at all.
          runbook_url: docs/runbooks/daemon.md#tidemarkhistoryfull

      - alert: TidemarkStateNotWritten
        # Held against the last poll, however far polls are apart; a write that fails once is made up for by the next one.
        expr: |
          last_over_time(tidemark_snapshot_timestamp_seconds[5m]) - last_over_time(tidemark_state_last_write_timestamp_seconds[5m])
            > clamp_min(1.5 * last_over_time(tidemark_poll_interval_seconds[5m]), 3600)
          or
          max_over_time(tidemark_state_write_errors_total[5m]) > 1 unless last_over_time(tidemark_state_last_write_timestamp_seconds[5m])
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: Tidemark {{ $labels.instance }} cannot write down what it knows of {{ $labels.pulsar_cluster }}
          description: >-
            Its state file was not written for an hour and two polls, or never since the start. Verdicts are good as ever; a restart would begin
            with the last good state, or with nothing, and what only watching proves would be found late.
          runbook_url: docs/runbooks/daemon.md#tidemarkstatenotwritten

      - alert: TidemarkShardsIncomplete
        # One is missing, one is there twice, or they do not agree how many they are.
        expr: |
          count by (pulsar_cluster) (tidemark_shards) != max by (pulsar_cluster) (tidemark_shards)
          or
          count by (pulsar_cluster) (count by (pulsar_cluster, shard) (tidemark_shards)) != max by (pulsar_cluster) (tidemark_shards)
          or
          min by (pulsar_cluster) (tidemark_shards) != max by (pulsar_cluster) (tidemark_shards)
        for: 15m # a rolling update, restarts included
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: The shards of Tidemark do not cover {{ $labels.pulsar_cluster }} exactly once
          description: >-
            The daemons that watch {{ $labels.pulsar_cluster }} are not one for each shard: a part of its namespaces is watched by nobody, or
            twice.
          runbook_url: docs/runbooks/daemon.md#tidemarkshardsincomplete

      - alert: TidemarkTopicsLoaded
        expr: |
          increase(tidemark_topics_loaded_total[30m]) > 0
        for: 0m # it is over when it is seen
        keep_firing_for: 5m
        labels:
          severity: info
        annotations:
          summary: Tidemark may have loaded a topic of {{ $labels.pulsar_cluster }}
          description: >-
            A topic was loaded while Tidemark was asking about it. Its rules are made to avoid that; a load writes metadata and
            resets clocks that verdicts rest on. Once is a race with somebody else's load; often is a fault worth a report.
          runbook_url: docs/runbooks/daemon.md#tidemarktopicsloaded
