# Unit tests of the alert rules. Not read by promtool as it stands: rules_from_metrics.py puts the demo's own series in, see there.
# One step is 1 min; `_` is a scrape that was missed, `stale` what Prometheus writes when a series ends or a scrape fails.
rule_files:
  - tidemark.rules.yml
evaluation_interval: 1m

tests:
  - name: an abandoned subscription fires once it has stood for ten minutes, and says what it costs
    interval: 1m
    input_series:
      # the demo's series with values of our own, since they are spelled out below
      - series: tidemark_group_subscriptions{group="loader",state="abandoned"}
        values: '3x30'
      - series: tidemark_group_reclaimable_bytes{group="loader"}
        values: '3145728x30'
      - series: tidemark_topic_reclaimable_bytes{pulsar_namespace="analytics/archive",topic="persistent://analytics/archive/year-2018"}
        values: '1048576x30'
      - series: tidemark_topic_reclaimable_bytes{pulsar_namespace="analytics/archive",topic="persistent://analytics/archive/year-2019"}
        values: '2097152x30'
    alert_rule_test:
      - eval_time: 9m
        alertname: TidemarkSubscriptionAbandoned
        exp_alerts: []
      - eval_time: 11m
        alertname: TidemarkSubscriptionAbandoned
        exp_alerts:
          - exp_labels:
              severity: warning
              pulsar_cluster: demo
              tenant: analytics
              pulsar_namespace: analytics/archive
              group: loader
              subscription_owner: team-archive
            exp_annotations:
              summary: 3 abandoned subscriptions loader in analytics/archive
              description: >-
                Nobody has consumed from them and they have not moved for detect.abandoned_after, so the brokers of demo keep every
                message since. Removing the group would free 3MiB. Worst topic of the namespace:
                persistent://analytics/archive/year-2019 (2MiB).
              runbook_url: docs/runbooks/abandoned.md#tidemarksubscriptionabandoned

  - name: everything that the demo exports at that moment; a group with an abandoned subscription is one alert
    interval: 1m
    input_series:
      - series: tidemark_group_subscriptions
        values: 'Vx30'
      - series: tidemark_group_reclaimable_bytes
        values: 'Vx30'
      - series: tidemark_topic_reclaimable_bytes
        values: 'Vx30'
    promql_expr_test:
      - expr: |
          count(ALERTS{alertname="TidemarkSubscriptionAbandoned",alertstate="firing"})
          - count(tidemark_group_subscriptions{state="abandoned"})
        eval_time: 15m
        exp_samples: [{value: 0}]

  - name: what is unused is no abandoned subscription
    interval: 1m
    input_series:
      - series: tidemark_group_subscriptions{state:="unused"}
        values: 'Vx60'
    alert_rule_test:
      - eval_time: 60m
        alertname: TidemarkSubscriptionAbandoned
        exp_alerts: []

  - name: missed scrapes do not resolve it, its end does
    interval: 1m
    input_series:
      # fires at 10 m; nothing at 20 m to 23 m; gone for good at 40 m, since states without any subscription are not exported
      - series: tidemark_group_subscriptions{group="loader",state="abandoned"}
        values: 'Vx19 stale _x3 Vx15 stale _x60'
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkSubscriptionAbandoned",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="TidemarkSubscriptionAbandoned",alertstate="firing"})
        eval_time: 22m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="TidemarkSubscriptionAbandoned",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="TidemarkSubscriptionAbandoned",alertstate="firing"})
        eval_time: 50m # within keep_firing_for
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="TidemarkSubscriptionAbandoned"})
        eval_time: 60m
        exp_samples: []

  - name: one that went away within ten minutes never fires
    interval: 1m
    input_series:
      - series: tidemark_group_subscriptions{group="loader",state="abandoned"}
        values: 'Vx7 stale _x30'
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkSubscriptionAbandoned",alertstate="firing"})
        eval_time: 12m
        exp_samples: []

  - name: cursors that somebody uses and that do not move, by namespace; what an exception silences is none
    interval: 1m
    input_series:
      - series: tidemark_subscriptions{state:="ack_hole"}
        values: '3x70 stale _x60'
      - series: tidemark_subscriptions_silenced{state:="ack_hole"}
        values: '1x70 stale _x60'
      - series: tidemark_findings{rule:="ack_hole",severity:="warning"}
        values: '5x70 stale _x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: TidemarkAckHole
        exp_alerts: []
      - eval_time: 60m
        alertname: TidemarkAckHole
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo, tenant: analytics, pulsar_namespace: analytics/archive}
            exp_annotations:
              summary: 2 cursors of analytics/archive stand before a message that nobody acknowledges
              description: >-
                Later messages are acknowledged, so the backlog looks small, and everything from the first one that is not is kept. The finding
                says which message it is and who holds it.
              runbook_url: docs/runbooks/stuck.md#ack_hole
      - eval_time: 120m
        alertname: TidemarkAckHole
        exp_alerts: []

  - name: of a replicator, which is of no namespace, by cluster, through a missed scrape
    interval: 1m
    input_series:
      - series: tidemark_subscriptions{state:="ack_hole"}
        values: '1x60'
      - series: tidemark_subscriptions_silenced{state:="ack_hole"}
        values: '1x60'
      - series: tidemark_findings{rule:="ack_hole",severity:="warning"}
        values: '1x20 stale _x3 1x60'
    alert_rule_test:
      - eval_time: 50m
        alertname: TidemarkAckHole
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: 1 cursor of demo stands before a message that nobody acknowledges
              description: >-
                Later messages are acknowledged, so the backlog looks small, and everything from the first one that is not is kept. The finding
                says which message it is and who holds it.
              runbook_url: docs/runbooks/stuck.md#ack_hole
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkAckHole",alertstate="firing"})
        eval_time: 22m
        exp_samples: [{value: 1}]

  - name: cursors that somebody uses and that do not move, by namespace; what an exception silences is none
    interval: 1m
    input_series:
      - series: tidemark_subscriptions{state:="unacked_blocked"}
        values: '3x70 stale _x60'
      - series: tidemark_subscriptions_silenced{state:="unacked_blocked"}
        values: '1x70 stale _x60'
      - series: tidemark_findings{rule:="unacked_blocked",severity:="warning"}
        values: '5x70 stale _x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: TidemarkUnackedBlocked
        exp_alerts: []
      - eval_time: 60m
        alertname: TidemarkUnackedBlocked
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo, tenant: analytics, pulsar_namespace: analytics/archive}
            exp_annotations:
              summary: 2 subscriptions of analytics/archive get no more messages
              description: >-
                Their consumers hold as many unacknowledged messages as they may and acknowledge none. The finding names the holder.
              runbook_url: docs/runbooks/stuck.md#unacked_blocked
      - eval_time: 120m
        alertname: TidemarkUnackedBlocked
        exp_alerts: []

  - name: cursors that somebody uses and that do not move, by namespace; what an exception silences is none
    interval: 1m
    input_series:
      - series: tidemark_subscriptions{state:="lagging"}
        values: '3x70 stale _x60'
      - series: tidemark_subscriptions_silenced{state:="lagging"}
        values: '1x70 stale _x60'
      - series: tidemark_findings{rule:="lagging",severity:="warning"}
        values: '5x70 stale _x60'
    alert_rule_test:
      - eval_time: 29m
        alertname: TidemarkLagging
        exp_alerts: []
      - eval_time: 60m
        alertname: TidemarkLagging
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo, tenant: analytics, pulsar_namespace: analytics/archive}
            exp_annotations:
              summary: 2 cursors of analytics/archive do not keep up
              description: >-
                The backlog is worth more than detect.lag_floor of publishing and did not shrink over detect.lag_window.
              runbook_url: docs/runbooks/stuck.md#lagging
      - eval_time: 120m
        alertname: TidemarkLagging
        exp_alerts: []

  - name: what stands still with something to do
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="stalled",severity:="warning"}
        values: '2x70 stale _x60'
      - series: tidemark_findings{rule:="stalled",severity:="info"}
        values: '7x130'
    alert_rule_test:
      - eval_time: 9m
        alertname: TidemarkStalled
        exp_alerts: []
      - eval_time: 65m
        alertname: TidemarkStalled
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: 2 cursors of demo stand still with something to do
              description: >-
                A replicator, a compaction, a deduplication snapshot or the dispatch to consumers who ask does not move, and pins what is published.
              runbook_url: docs/runbooks/stuck.md#stalled
      - eval_time: 130m
        alertname: TidemarkStalled
        exp_alerts: []

  - name: a replicator that stands while the disks fill pages once, and not for the others or without a forecast
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="stalled",severity:="critical"}
        values: '_x20 1x20 stale _x200 1x20 stale _x10'
      - series: tidemark_findings{rule:="stalled",severity:="warning"}
        values: '2x700'
    alert_rule_test:
      - eval_time: 19m
        alertname: TidemarkReplicationFillsDisk
        exp_alerts: []
      - eval_time: 35m
        alertname: TidemarkReplicationFillsDisk
        exp_alerts:
          - exp_labels: {severity: critical, pulsar_cluster: demo}
            exp_annotations:
              summary: 1 replicator of demo stands still while the disks fill
              description: >-
                What is published for the other cluster stays until it was sent there, and a ledger disk is full in sight. No clean-up of
                subscriptions frees it.
              runbook_url: docs/runbooks/stuck.md#stalled
      - eval_time: 680m
        alertname: TidemarkReplicationFillsDisk
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkReplicationFillsDisk",alertstate="firing"})
        eval_time: 200m
        exp_samples: [{value: 1}]

  - name: bytes that no cursor needs; those that wait for the next trim are none
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="held_without_cursor",severity:="warning"}
        values: '2x70 stale _x60'
      - series: tidemark_findings{rule:="held_without_cursor",severity:="info"}
        values: '7x130'
    alert_rule_test:
      - eval_time: 59m
        alertname: TidemarkHeldWithoutCursor
        exp_alerts: []
      - eval_time: 65m
        alertname: TidemarkHeldWithoutCursor
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: On 2 topics of demo bytes stay that no cursor needs
              description: >-
                A rollover that is overdue, a reader of an old broker, or an unloaded topic keeps them. The finding says which, and how many.
              runbook_url: docs/runbooks/storage.md#held_without_cursor
      - eval_time: 130m
        alertname: TidemarkHeldWithoutCursor
        exp_alerts: []

  - name: positions before the first ledger
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="dangling_position",severity:="warning"}
        values: '2x70 stale _x60'
      - series: tidemark_findings{rule:="dangling_position",severity:="info"}
        values: '7x130'
    alert_rule_test:
      - eval_time: 29m
        alertname: TidemarkDanglingPosition
        exp_alerts: []
      - eval_time: 65m
        alertname: TidemarkDanglingPosition
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: 2 cursors of demo stand before the first ledger that is left
              description: >-
                They were moved back, or lost a position with a broker, and hold every ledger of their topics until they move forward.
              runbook_url: docs/runbooks/storage.md#dangling_position
      - eval_time: 130m
        alertname: TidemarkDanglingPosition
        exp_alerts: []

  - name: positions that are not saved
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="position_not_persisted",severity:="warning"}
        values: '2x70 stale _x60'
      - series: tidemark_findings{rule:="position_not_persisted",severity:="info"}
        values: '7x130'
    alert_rule_test:
      - eval_time: 9m
        alertname: TidemarkPositionNotPersisted
        exp_alerts: []
      - eval_time: 65m
        alertname: TidemarkPositionNotPersisted
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: The position of 2 cursors of demo is not saved
              description: >-
                It moves in the broker only. A restart would go back, and deliver again what was acknowledged since.
              runbook_url: docs/runbooks/storage.md#position_not_persisted
      - eval_time: 130m
        alertname: TidemarkPositionNotPersisted
        exp_alerts: []

  - name: expiration that does not act
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="expiration_ineffective",severity:="warning"}
        values: '1x59 stale _x60'
    alert_rule_test:
      - eval_time: 29m
        alertname: TidemarkExpirationIneffective
        exp_alerts: []
      - eval_time: 32m
        alertname: TidemarkExpirationIneffective
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: Subscriptions of demo outlive their expiration
              description: >-
                The brokers will not delete them: their topics are unloaded or loaded anew too often, or they are replicated. Whoever
                relies on expiration has a leak.
              runbook_url: docs/runbooks/expiration.md#expiration_ineffective
      - eval_time: 90m
        alertname: TidemarkExpirationIneffective
        exp_alerts: []

  - name: expiration that does not wait; what an exception silences is none
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="expiration_at_risk",severity:="warning"}
        values: '2x59 stale _x60'
      - series: tidemark_findings{rule:="expiration_at_risk",severity:="info"}
        values: '1x120'
    alert_rule_test:
      - eval_time: 9m
        alertname: TidemarkExpirationAtRisk
        exp_alerts: []
      - eval_time: 12m
        alertname: TidemarkExpirationAtRisk
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: Expiration is about to delete 2 subscriptions of demo in use
              description: >-
                They are used now and then, after pauses that the expiration of their namespaces does not wait for. What they have not
                read would go with them.
              runbook_url: docs/runbooks/expiration.md#expiration_at_risk
      - eval_time: 90m
        alertname: TidemarkExpirationAtRisk
        exp_alerts: []

  - name: messages beyond their TTL; what an exception silences is none
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="ttl_overdue",severity:="warning"}
        values: '2x29 stale _x60'
      - series: tidemark_findings{rule:="ttl_overdue",severity:="info"}
        values: '1x90'
    alert_rule_test:
      - eval_time: 9m
        alertname: TidemarkTtlOverdue
        exp_alerts: []
      - eval_time: 12m
        alertname: TidemarkTtlOverdue
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: Messages of 2 subscriptions of demo outlive their TTL
              description: >-
                They are older than the TTL and one check of the broker, and nothing expires. Whoever relies on the TTL, for space or
                for privacy, does not get it.
              runbook_url: docs/runbooks/ttl.md#ttl_overdue
      - eval_time: 60m
        alertname: TidemarkTtlOverdue
        exp_alerts: []

  - name: delayed messages that the TTL will take, and took
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="delayed_outlives_ttl",severity:="warning"}
        values: '3x9 2x10 stale _x60'
      - series: tidemark_findings{rule:="delayed_outlives_ttl",severity:="critical"}
        values: '_x9 1x10 stale _x60'
    alert_rule_test:
      - eval_time: 5m
        alertname: TidemarkDelayedOutlivesTtl
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: Delayed messages of 3 subscriptions of demo meet their TTL
              description: "They wait longer than the TTL allows. None was lost yet: raise the TTL first."
              runbook_url: docs/runbooks/ttl.md#delayed_outlives_ttl
      - eval_time: 15m
        alertname: TidemarkDelayedOutlivesTtl
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: Delayed messages of 3 subscriptions of demo meet their TTL
              description: They wait longer than the TTL allows. Of 1 some expired already, and nobody ever got them.
              runbook_url: docs/runbooks/ttl.md#delayed_outlives_ttl
      - eval_time: 60m
        alertname: TidemarkDelayedOutlivesTtl
        exp_alerts: []

  - name: replicators that were left
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="leftover_replicator",severity:="warning"}
        values: '1x29 stale _x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: TidemarkLeftoverReplicator
        exp_alerts: []
      - eval_time: 12m
        alertname: TidemarkLeftoverReplicator
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: 1 replicator of demo to clusters that are not replicated to
              description: >-
                Their cursors were left when the cluster was taken out, and keep every message since. No client can unsubscribe them.
              runbook_url: docs/runbooks/replication.md#leftover_replicator
      - eval_time: 60m
        alertname: TidemarkLeftoverReplicator
        exp_alerts: []

  - name: metadata that was left is told to who looks
    interval: 1m
    input_series:
      # for an hour and a half, with a restart of the daemon within; then it is over
      - series: tidemark_findings{rule:="stale_topic_metadata",severity:="info"}
        values: '2x70 stale _x20 2x20 stale _x90'
    alert_rule_test:
      - eval_time: 59m
        alertname: TidemarkStaleTopicMetadata
        exp_alerts: []
      - eval_time: 61m
        alertname: TidemarkStaleTopicMetadata
        exp_alerts:
          - exp_labels: {severity: info, pulsar_cluster: demo}
            exp_annotations:
              summary: Metadata of topics of demo was left or lost
              description: >-
                Lists of topics, lists of partitioned topics and what brokers have loaded contradict each other in 2 cases. The finding names
                topics and partitions; one that is loaded and not listed is gone with its next load.
              runbook_url: docs/runbooks/storage.md#stale_topic_metadata
      - eval_time: 190m
        alertname: TidemarkStaleTopicMetadata
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkStaleTopicMetadata",alertstate="firing"})
        eval_time: 85m # keep_firing_for bridges the gap
        exp_samples: [{value: 1}]

  - name: data that outlives its policies is told to who looks, and pages nobody
    interval: 1m
    input_series:
      # for an hour and a half, with a scrape that was missed; then it is over
      - series: tidemark_findings{rule:="ttl_retention",severity:="info"}
        values: '3x70 stale _x3 3x20 stale _x60'
    alert_rule_test:
      - eval_time: 59m
        alertname: TidemarkTtlRetention
        exp_alerts: []
      - eval_time: 61m
        alertname: TidemarkTtlRetention
        exp_alerts:
          - exp_labels: {severity: info, pulsar_cluster: demo}
            exp_annotations:
              summary: Data of demo outlives the policies of its namespaces
              description: >-
                It is older than TTL and retention, a ledger's rollover and one check allow. Mostly its topics are unloaded, which nobody trims; else
                the broker fails to. The finding names the oldest topic of each namespace.
              runbook_url: docs/runbooks/ttl.md#ttl_retention
      - eval_time: 130m
        alertname: TidemarkTtlRetention
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkTtlRetention",alertstate="firing"})
        eval_time: 72m # keep_firing_for bridges the gap
        exp_samples: [{value: 1}]

  - name: a topic into which the brokers write is told to who looks
    interval: 1m
    input_series:
      # for an hour and a half, with a scrape that was missed; then it is over
      - series: tidemark_findings{rule:="growth_without_publishers",severity:="info"}
        values: '1x70 stale _x3 1x20 stale _x60'
    alert_rule_test:
      - eval_time: 59m
        alertname: TidemarkGrowthWithoutPublishers
        exp_alerts: []
      - eval_time: 61m
        alertname: TidemarkGrowthWithoutPublishers
        exp_alerts:
          - exp_labels: {severity: info, pulsar_cluster: demo}
            exp_annotations:
              summary: 1 topic of demo grows by more than is published
              description: >-
                The brokers write into them, mostly markers for replicated subscriptions, which pile up where nobody reads. The finding names such
                subscriptions.
              runbook_url: docs/runbooks/replication.md#growth_without_publishers
      - eval_time: 130m
        alertname: TidemarkGrowthWithoutPublishers
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkGrowthWithoutPublishers",alertstate="firing"})
        eval_time: 72m # keep_firing_for bridges the gap
        exp_samples: [{value: 1}]

  - name: bookies that take no writes, through a missed scrape
    interval: 1m
    input_series:
      - series: tidemark_bookie_findings{bookie:="bookie-0:8000",rule:="bookie_read_only",severity:="critical"}
        values: '_x5 1x10 stale _x2 2x10 stale _x60'
    alert_rule_test:
      - eval_time: 5m
        alertname: TidemarkBookieReadOnly
        exp_alerts: []
      - eval_time: 8m
        alertname: TidemarkBookieReadOnly
        exp_alerts:
          - exp_labels: {severity: critical, pulsar_cluster: demo, bookie: "bookie-0:8000"}
            exp_annotations:
              summary: Bookie bookie-0:8000 of demo takes no writes
              description: >-
                A bookie turns read-only when its ledger disks are full. The others take its share and fill sooner; with fewer writable
                ones than an ensemble needs every producer fails.
              runbook_url: docs/runbooks/bookies.md#bookie_read_only
      - eval_time: 60m
        alertname: TidemarkBookieReadOnly
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkBookieReadOnly",alertstate="firing"})
        eval_time: 18m
        exp_samples: [{value: 1}]

  - name: a count that grows warns once it lasts, and ends a day after
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="subscription_count_growth",severity:="warning"}
        values: '3x30 stale _x40 3x100 stale _x30 3x30 stale _x1600'
    alert_rule_test:
      - eval_time: 50m
        alertname: TidemarkSubscriptionCountGrowth
        exp_alerts: []
      - eval_time: 140m
        alertname: TidemarkSubscriptionCountGrowth
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: Ever more subscriptions of demo are left without a consumer
              description: >-
                Their number grew over a week, and neither growing use nor a deploy explains it: clients leave subscriptions behind. The findings
                name topics, namespaces and tenants, and how many it are each day.
              runbook_url: docs/runbooks/abandoned.md#subscription_count_growth
      - eval_time: 1750m
        alertname: TidemarkSubscriptionCountGrowth
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkSubscriptionCountGrowth",alertstate="firing"})
        eval_time: 190m
        exp_samples: [{value: 1}]

  - name: a burst of subscriptions, through a missed scrape
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="creation_burst",severity:="warning"}
        values: '_x5 2x20 stale _x2 2x10 stale _x90'
    alert_rule_test:
      - eval_time: 12m
        alertname: TidemarkCreationBurst
        exp_alerts: []
      - eval_time: 20m
        alertname: TidemarkCreationBurst
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: Many subscriptions of demo were made at once and are not used
              description: >-
                On 2 topics five or more subscriptions of one group were made within ten minutes, and nobody has used them for a day.
              runbook_url: docs/runbooks/abandoned.md#creation_burst
      - eval_time: 110m
        alertname: TidemarkCreationBurst
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkCreationBurst",alertstate="firing"})
        eval_time: 29m
        exp_samples: [{value: 1}]

  - name: too few bookies page at once, one that may be too many warns
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="writable_bookies_low",severity:="warning"}
        values: '1x30 stale _x300 1x30 stale _x90'
      - series: tidemark_findings{rule:="writable_bookies_low",severity:="critical"}
        values: '_x30 1x10 stale _x2 1x5 stale _x90'
    alert_rule_test:
      - eval_time: 15m
        alertname: TidemarkWritableBookiesLow
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: With one bookie less writes to demo fail
              description: >-
                As many bookies take writes as a ledger is spread over, or their disks will be full: when the next one is lost, topics cannot begin
                ledgers.
              runbook_url: docs/runbooks/bookies.md#writable_bookies_low
      - eval_time: 15m
        alertname: TidemarkWritesFail
        exp_alerts: []
      - eval_time: 34m
        alertname: TidemarkWritesFail
        exp_alerts:
          - exp_labels: {severity: critical, pulsar_cluster: demo}
            exp_annotations:
              summary: Too few bookies of demo take writes
              description: >-
                Fewer bookies take writes than a ledger is spread over, or topics say that they cannot begin one: producers fail or hang, and nothing
                is trimmed any more.
              runbook_url: docs/runbooks/bookies.md#writable_bookies_low
      - eval_time: 800m
        alertname: TidemarkWritableBookiesLow
        exp_alerts: []
      - eval_time: 100m
        alertname: TidemarkWritesFail
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkWritableBookiesLow",alertstate="firing"})
        eval_time: 300m # a night
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="TidemarkWritesFail",alertstate="firing"})
        eval_time: 43m
        exp_samples: [{value: 1}]

  - name: a disk that will be full warns once it lasts, comes and goes as one alert, and ends with the clean-up
    interval: 1m
    input_series:
      - series: tidemark_bookie_findings{bookie:="bookie-0:8000",rule:="disk_full_forecast",severity:="warning"}
        values: '1x10 stale _x20 2x60 stale _x5000 2x30 stale _x500'
    alert_rule_test:
      - eval_time: 25m
        alertname: TidemarkDiskFullForecast
        exp_alerts: []
      - eval_time: 65m
        alertname: TidemarkDiskFullForecast
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo, bookie: "bookie-0:8000"}
            exp_annotations:
              summary: A disk of bookie bookie-0:8000 of demo will be full
              description: >-
                At the present slope a ledger disk reaches the usage at which its bookie takes no more writes, within as long a time as that
                slope was watched. The finding says when, with a range, and what removing the worst group of leftovers would change.
              runbook_url: docs/runbooks/bookies.md#disk_full_forecast
      - eval_time: 65m
        alertname: TidemarkDiskFullSoon
        exp_alerts: []
      - eval_time: 11000m
        alertname: TidemarkDiskFullForecast
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkDiskFullForecast",alertstate="firing"})
        eval_time: 5000m # a long weekend
        exp_samples: [{value: 1}]

  - name: a disk that will be full within a day is critical, and one alert through a quiet night
    interval: 1m
    input_series:
      - series: tidemark_bookie_findings{bookie:="bookie-0:8000",rule:="disk_full_forecast",severity:="critical"}
        values: '_x5 1x15 stale _x270 1x10 stale _x90'
    alert_rule_test:
      - eval_time: 10m
        alertname: TidemarkDiskFullSoon
        exp_alerts: []
      - eval_time: 18m
        alertname: TidemarkDiskFullSoon
        exp_alerts:
          - exp_labels: {severity: critical, pulsar_cluster: demo, bookie: "bookie-0:8000"}
            exp_annotations:
              summary: A disk of bookie bookie-0:8000 of demo will be full within 24 hours
              description: >-
                At the present slope a ledger disk reaches the usage at which its bookie takes no more writes within 24 hours. The others take
                its share and fill sooner.
              runbook_url: docs/runbooks/bookies.md#disk_full_forecast
      - eval_time: 690m
        alertname: TidemarkDiskFullSoon
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkDiskFullSoon",alertstate="firing"})
        eval_time: 200m
        exp_samples: [{value: 1}]

  - name: disks that grow under flat traffic warn once it lasts, comes and goes as one alert, and end with the clean-up
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="disk_growth_flat_traffic",severity:="warning"}
        values: '4x10 stale _x20 4x60 stale _x5000 1x30 stale _x500'
    alert_rule_test:
      - eval_time: 25m
        alertname: TidemarkDiskGrowthFlatTraffic
        exp_alerts: []
      - eval_time: 65m
        alertname: TidemarkDiskGrowthFlatTraffic
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: The disks of demo grow while no more is published than before
              description: >-
                Mostly by what leftover or stuck subscriptions pin, by garbage that is not compacted, or by ledgers that no topic accounts for. The
                finding says which, and the share of each namespace.
              runbook_url: docs/runbooks/bookies.md#disk_growth_flat_traffic
      - eval_time: 11000m
        alertname: TidemarkDiskGrowthFlatTraffic
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkDiskGrowthFlatTraffic",alertstate="firing"})
        eval_time: 5000m # a long weekend
        exp_samples: [{value: 1}]

  - name: growth that goes by itself, or that somebody works at, is no alert
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="disk_growth_flat_traffic",severity:="info"}
        values: '4x100'
    alert_rule_test:
      - eval_time: 90m
        alertname: TidemarkDiskGrowthFlatTraffic
        exp_alerts: []

  - name: a quota that will stop producers warns, through polls that do not tell, until the backlog is gone
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="quota_forecast",severity:="warning"}
        values: '_x5 1x40 stale _x80 1x10 stale _x150'
    alert_rule_test:
      - eval_time: 30m
        alertname: TidemarkQuotaForecast
        exp_alerts: []
      - eval_time: 40m
        alertname: TidemarkQuotaForecast
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: 1 topic of demo will hold or fail producers
              description: >-
                The backlog reaches its quota at the present slope, or has reached it, and the policy stops producers instead of evicting. The
                finding names the topic, the quota with its source, and the time that is left.
              runbook_url: docs/runbooks/storage.md#quota_forecast
      - eval_time: 270m
        alertname: TidemarkQuotaForecast
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkQuotaForecast",alertstate="firing"})
        eval_time: 125m
        exp_samples: [{value: 1}]

  - name: a bookie that starts is no unregistered one, one that stays so is
    interval: 1m
    input_series:
      - series: tidemark_bookie_findings{bookie:="bookie-0:8000",rule:="bookie_unregistered",severity:="critical"}
        values: '1x1 stale _x8 1x20 stale _x60'
    alert_rule_test:
      - eval_time: 5m
        alertname: TidemarkBookieUnregistered
        exp_alerts: []
      - eval_time: 15m
        alertname: TidemarkBookieUnregistered
        exp_alerts:
          - exp_labels: {severity: critical, pulsar_cluster: demo, bookie: "bookie-0:8000"}
            exp_annotations:
              summary: Bookie bookie-0:8000 of demo is not registered
              description: >-
                Clients do not know it, whether it runs or is gone: no writes, and reads of its ledgers go to the other copies. Once
                autorecovery starts, all its ledgers are copied anew. The finding says whether it answers.
              runbook_url: docs/runbooks/bookies.md#bookie_unregistered
      - eval_time: 60m
        alertname: TidemarkBookieUnregistered
        exp_alerts: []

  - name: a full disk that nothing compacts, through a missed scrape and a restart, until it is forced
    interval: 1m
    input_series:
      - series: tidemark_bookie_findings{bookie:="bookie-1:8000",rule:="reclaim_stuck",severity:="warning"}
        values: '_x5 1x20 _x2 1x10 stale _x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: TidemarkReclaimStuck
        exp_alerts: []
      - eval_time: 30m
        alertname: TidemarkReclaimStuck
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo, bookie: "bookie-1:8000"}
            exp_annotations:
              summary: The disk of bookie bookie-1:8000 of demo is full of what nobody needs
              description: >-
                Most of its entry logs is dead, and nothing comes back: a disk as full as this suspends compaction. Forced compaction frees it; the
                finding names the request.
              runbook_url: docs/runbooks/bookies.md#reclaim_stuck
      - eval_time: 90m
        alertname: TidemarkReclaimStuck
        exp_alerts: []

  - name: a cache that is worth nothing, and one that is again
    interval: 1m
    input_series:
      - series: tidemark_bookie_findings{bookie:="bookie-1:8000",rule:="read_cache_thrash",severity:="warning"}
        values: '_x5 1x30 stale _x90'
    alert_rule_test:
      - eval_time: 10m
        alertname: TidemarkReadCacheThrash
        exp_alerts: []
      - eval_time: 30m
        alertname: TidemarkReadCacheThrash
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo, bookie: "bookie-1:8000"}
            exp_annotations:
              summary: Bookie bookie-1:8000 of demo reads ahead for nothing
              description: >-
                What it reads ahead is gone from its cache before it is asked for, so its disk does many times what is asked of it, and consumers
                that catch up wait for it.
              runbook_url: docs/runbooks/bookies.md#read_cache_thrash
      - eval_time: 2h
        alertname: TidemarkReadCacheThrash
        exp_alerts: []

  - name: a broker that hangs, and one that answers again
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="admin_api_stall",severity:="warning"}
        values: '_x5 1x15 stale _x60'
    alert_rule_test:
      - eval_time: 7m
        alertname: TidemarkAdminApiStall
        exp_alerts: []
      - eval_time: 15m
        alertname: TidemarkAdminApiStall
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: 1 broker of demo answers late, or not at all
              description: >-
                At three polls in a row its admin API took three times as long as usual, or gave no answer in time. Verdicts about its topics are kept
                as they were; clients may be waiting, too.
              runbook_url: docs/runbooks/daemon.md#admin_api_stall
      - eval_time: 45m
        alertname: TidemarkAdminApiStall
        exp_alerts: []

  - name: ledgers that nothing refers to, until they are deleted
    interval: 1m
    input_series:
      - series: tidemark_findings{rule:="orphan_ledgers",severity:="warning"}
        values: '_x60 1x200 stale _x500'
    alert_rule_test:
      - eval_time: 90m
        alertname: TidemarkOrphanLedgers
        exp_alerts: []
      - eval_time: 3h
        alertname: TidemarkOrphanLedgers
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: Nothing refers to some ledgers of demo
              description: >-
                Two looks through all ledgers found some that no topic, cursor, schema or compaction lists. Nothing in Pulsar deletes them;
                the finding says how many, of what, and how large.
              runbook_url: docs/runbooks/storage.md#orphan_ledgers
      - eval_time: 12h
        alertname: TidemarkOrphanLedgers
        exp_alerts: []

  - name: failed scrapes and restarts of the daemon keep no alert from firing, resolve none, and are none themselves
    interval: 1m
    input_series:
      # A scrape fails at 12, 40 and 75 m; the daemon is away for three minutes from 25, 52 and 85 m on.
      - series: tidemark_findings{rule:="ack_hole|unacked_blocked|lagging|stalled|held_without_cursor|dangling_position|position_not_persisted|stale_topic_metadata|expiration_ineffective|expiration_at_risk|ttl_overdue|delayed_outlives_ttl|ttl_retention|leftover_replicator|growth_without_publishers|subscription_count_growth|creation_burst|writable_bookies_low|admin_api_stall|orphan_ledgers|disk_growth_flat_traffic|quota_forecast",severity:="warning|critical"}
        values: '1x11 stale 1x11 stale _x2 1x11 stale 1x10 stale _x2 1x19 stale 1x8 stale _x2 1x20'
      - series: tidemark_bookie_findings{rule:="bookie_read_only|bookie_unregistered|disk_full_forecast|reclaim_stuck|read_cache_thrash",severity:="warning|critical"}
        values: '1x11 stale 1x11 stale _x2 1x11 stale 1x10 stale _x2 1x19 stale 1x8 stale _x2 1x20'
      - series: tidemark_subscriptions{state:="ack_hole|unacked_blocked|lagging",pulsar_cluster:="other"}
        values: '1x11 stale 1x11 stale _x2 1x11 stale 1x10 stale _x2 1x19 stale 1x8 stale _x2 1x20'
      - series: tidemark_subscriptions_silenced{state:="ack_hole|unacked_blocked|lagging",pulsar_cluster:="other"}
        values: '0x11 stale 0x11 stale _x2 0x11 stale 0x10 stale _x2 0x19 stale 0x8 stale _x2 0x20'
      - series: tidemark_group_subscriptions{group="loader",state="abandoned"}
        values: '1x11 stale 1x11 stale _x2 1x11 stale 1x10 stale _x2 1x19 stale 1x8 stale _x2 1x20'
      - series: tidemark_bookie_up{bookie:="silent:8000"}
        values: '0x11 stale 0x11 stale _x2 0x11 stale 0x10 stale _x2 0x19 stale 0x8 stale _x2 0x20'
      - series: tidemark_brokers_partial
        values: '1x11 stale 1x11 stale _x2 1x11 stale 1x10 stale _x2 1x19 stale 1x8 stale _x2 1x20'
      - series: tidemark_history_untracked{what="cursors"}
        values: '1x11 stale 1x11 stale _x2 1x11 stale 1x10 stale _x2 1x19 stale 1x8 stale _x2 1x20'
      - series: tidemark_state_write_errors_total
        values: '1+1x11 stale 1+1x11 stale _x2 1+1x11 stale 1+1x10 stale _x2 1+1x19 stale 1+1x8 stale _x2 1+1x20'
      - series: tidemark_up
        values: '1x11 stale 1x11 stale _x2 1x11 stale 1x10 stale _x2 1x19 stale 1x8 stale _x2 1x20'
      - series: up{job="tidemark",instance="localhost:10920"}
        values: '1x11 0 1x11 0x2 1x11 0 1x10 0x2 1x19 0 1x8 0x2 1x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 61m
        exp_samples: &all
          - {labels: '{alertname="TidemarkAckHole"}', value: 2}
          - {labels: '{alertname="TidemarkUnackedBlocked"}', value: 2}
          - {labels: '{alertname="TidemarkLagging"}', value: 2}
          - {labels: '{alertname="TidemarkSubscriptionAbandoned"}', value: 1}
          - {labels: '{alertname="TidemarkStalled"}', value: 1}
          - {labels: '{alertname="TidemarkReplicationFillsDisk"}', value: 1}
          - {labels: '{alertname="TidemarkHeldWithoutCursor"}', value: 1}
          - {labels: '{alertname="TidemarkDanglingPosition"}', value: 1}
          - {labels: '{alertname="TidemarkPositionNotPersisted"}', value: 1}
          - {labels: '{alertname="TidemarkStaleTopicMetadata"}', value: 1}
          - {labels: '{alertname="TidemarkExpirationIneffective"}', value: 1}
          - {labels: '{alertname="TidemarkExpirationAtRisk"}', value: 1}
          - {labels: '{alertname="TidemarkTtlOverdue"}', value: 1}
          - {labels: '{alertname="TidemarkDelayedOutlivesTtl"}', value: 1}
          - {labels: '{alertname="TidemarkTtlRetention"}', value: 1}
          - {labels: '{alertname="TidemarkLeftoverReplicator"}', value: 1}
          - {labels: '{alertname="TidemarkGrowthWithoutPublishers"}', value: 1}
          - {labels: '{alertname="TidemarkBookieReadOnly"}', value: 1}
          - {labels: '{alertname="TidemarkSubscriptionCountGrowth"}', value: 1}
          - {labels: '{alertname="TidemarkCreationBurst"}', value: 1}
          - {labels: '{alertname="TidemarkWritableBookiesLow"}', value: 1}
          - {labels: '{alertname="TidemarkWritesFail"}', value: 1}
          - {labels: '{alertname="TidemarkDiskFullForecast"}', value: 1}
          - {labels: '{alertname="TidemarkDiskFullSoon"}', value: 1}
          - {labels: '{alertname="TidemarkReclaimStuck"}', value: 1}
          - {labels: '{alertname="TidemarkReadCacheThrash"}', value: 1}
          - {labels: '{alertname="TidemarkAdminApiStall"}', value: 1}
          - {labels: '{alertname="TidemarkOrphanLedgers"}', value: 1}
          - {labels: '{alertname="TidemarkDiskGrowthFlatTraffic"}', value: 1}
          - {labels: '{alertname="TidemarkQuotaForecast"}', value: 1}
          - {labels: '{alertname="TidemarkBookieUnregistered"}', value: 1}
          - {labels: '{alertname="TidemarkBrokersPartial"}', value: 1}
          - {labels: '{alertname="TidemarkBookiesUnreadable"}', value: 1}
          - {labels: '{alertname="TidemarkHistoryFull"}', value: 1}
          - {labels: '{alertname="TidemarkStateNotWritten"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 87m
        exp_samples: *all
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 100m
        exp_samples: *all

  - name: a daemon that does not answer, and one that is not scraped at all
    interval: 1m
    input_series:
      - series: up{job="tidemark",instance="localhost:10920"}
        values: '1x10 0x20 1x10 stale'
    alert_rule_test:
      - eval_time: 10m
        alertname: TidemarkDown
        exp_alerts: []
      - eval_time: 17m
        alertname: TidemarkDown
        exp_alerts:
          - exp_labels: {severity: warning, job: tidemark, instance: "localhost:10920"}
            exp_annotations:
              summary: Tidemark localhost:10920 cannot be scraped
              description: >-
                Prometheus gets no metrics from Tidemark, so nobody watches for abandoned subscriptions. Alerts that were firing
                resolve without anything being better.
              runbook_url: docs/runbooks/daemon.md#tidemarkdown
      - eval_time: 38m
        alertname: TidemarkDown
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkDown",alertstate="firing"})
        eval_time: 50m
        exp_samples: [{value: 1}]

  - name: a snapshot that gets old, and one that is fresh again
    interval: 1m
    input_series:
      # a step is the poll of that minute; from 10 m on the time stands still for 20 min
      - series: tidemark_snapshot_timestamp_seconds
        values: '0+60x10 600x20 1860+60x30'
      - series: tidemark_poll_interval_seconds
        values: '60x60'
      - series: up{job="tidemark",instance="localhost:10920"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 12m
        alertname: TidemarkSnapshotStale
        exp_alerts: []
      - eval_time: 25m
        alertname: TidemarkSnapshotStale
        exp_alerts:
          - exp_labels: {severity: warning, job: tidemark, instance: "localhost:10920", pulsar_cluster: demo}
            exp_annotations:
              summary: Tidemark localhost:10920 has no fresh picture of demo
              description: >-
                The last poll in which a broker answered is older than five minutes, and than two and a half times poll.interval:
                the brokers cannot be reached, refuse, or take too long. Verdicts are the last known ones.
              runbook_url: docs/runbooks/daemon.md#tidemarksnapshotstale
      - eval_time: 38m
        alertname: TidemarkSnapshotStale
        exp_alerts: []

  - name: polls that are a quarter of an hour apart are no stale ones, and those that stop are
    interval: 1m
    input_series:
      # 15 min each of 0, 15 and 30 min, then a last poll at 45 min that stays the newest for an hour
      - series: tidemark_snapshot_timestamp_seconds
        values: '0x14 900x14 1800x14 2700x60 6300x30'
      - series: tidemark_poll_interval_seconds
        values: '900x140'
      - series: up{job="tidemark",instance="localhost:10920"}
        values: '1x140'
    alert_rule_test:
      - eval_time: 86m
        alertname: TidemarkSnapshotStale
        exp_alerts: []
      - eval_time: 115m
        alertname: TidemarkSnapshotStale
        exp_alerts: []
    promql_expr_test:
      # not before two and a half intervals, nor within them
      - expr: max_over_time(count(ALERTS{alertname="TidemarkSnapshotStale"})[80m:1m])
        eval_time: 80m
        exp_samples: []
      - expr: count(ALERTS{alertname="TidemarkSnapshotStale",alertstate="firing"})
        eval_time: 90m
        exp_samples: [{value: 1}]

  - name: a daemon that answers and shows no cluster is stale too
    interval: 1m
    input_series:
      - series: tidemark_snapshot_timestamp_seconds
        values: '0+60x10 stale'
      - series: up{job="tidemark",instance="localhost:10920"}
        values: '1x30'
    alert_rule_test:
      - eval_time: 10m
        alertname: TidemarkSnapshotStale
        exp_alerts: []
    promql_expr_test:
      - expr: ALERTS{alertname="TidemarkSnapshotStale",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: >-
              ALERTS{alertname="TidemarkSnapshotStale",alertstate="firing",severity="warning",job="tidemark",instance="localhost:10920"}
            value: 1

  - name: one of two clusters was not reached since the daemon started
    interval: 1m
    input_series:
      - series: tidemark_snapshot_timestamp_seconds
        values: '0+60x30'
      - series: tidemark_up
        values: '1x30'
      - series: tidemark_up{pulsar_cluster:="other"}
        values: '0x14 1x16'
      - series: tidemark_snapshot_timestamp_seconds{pulsar_cluster:="other"}
        values: '_x14 840+60x16'
      - series: up{job="tidemark",instance="localhost:10920"}
        values: '1x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: TidemarkSnapshotStale
        exp_alerts: []
      - eval_time: 25m
        alertname: TidemarkSnapshotStale
        exp_alerts: []
    promql_expr_test:
      - expr: ALERTS{alertname="TidemarkSnapshotStale",alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: >-
              ALERTS{alertname="TidemarkSnapshotStale",alertstate="firing",severity="warning",job="tidemark",instance="localhost:10920",pulsar_cluster="other"}
            value: 1

  - name: a bookie that cannot be read is told after half an hour, unless it is known to be gone
    interval: 1m
    input_series:
      - series: tidemark_bookie_up{bookie:="silent:8000"}
        values: '0x20 1x10 0x40 1x20 0x40'
      - series: tidemark_bookie_state{bookie:="silent:8000"}
        values: '1x93 -1x40'
    alert_rule_test:
      - {eval_time: 20m, alertname: TidemarkBookiesUnreadable, exp_alerts: []}
      - eval_time: 70m
        alertname: TidemarkBookiesUnreadable
        exp_alerts:
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: Tidemark does not see all disks of demo
              description: >-
                The metrics of 1 of its bookies cannot be read: they may fill or turn read-only without a page.
              runbook_url: docs/runbooks/daemon.md#tidemarkbookiesunreadable
      - {eval_time: 90m, alertname: TidemarkBookiesUnreadable, exp_alerts: []}
      - {eval_time: 132m, alertname: TidemarkBookiesUnreadable, exp_alerts: []}

  - name: a broker that tells nothing, or not of all its topics, is told after half an hour, unless none answers
    interval: 1m
    input_series:
      - series: tidemark_brokers_partial
        values: '0x10 1x20 0x10 1x60 0x20 2x60'
      - series: tidemark_up
        values: '1x120 0x60'
    alert_rule_test:
      - eval_time: 29m
        alertname: TidemarkBrokersPartial
        exp_alerts: []
      - eval_time: 80m
        alertname: TidemarkBrokersPartial
        exp_alerts:
          - exp_labels:
              severity: warning
              pulsar_cluster: demo
            exp_annotations:
              summary: Tidemark does not see all topics of demo
              description: >-
                The statistics of 1 of its brokers cannot be read, or some topics in them: what is found there is as old, and what
                began since is not seen. Tidemark's log names the broker and the cause.
              runbook_url: docs/runbooks/daemon.md#tidemarkbrokerspartial
      - eval_time: 115m
        alertname: TidemarkBrokersPartial
        exp_alerts: []
      - eval_time: 170m
        alertname: TidemarkBrokersPartial
        exp_alerts: []

  - name: memory that is full is told once it is so for an hour
    interval: 1m
    input_series:
      - series: tidemark_history_untracked{what="cursors"}
        values: '7x90 0x60'
    alert_rule_test:
      - eval_time: 50m
        alertname: TidemarkHistoryFull
        exp_alerts: []
      - eval_time: 70m
        alertname: TidemarkHistoryFull
        exp_alerts:
          - exp_labels:
              severity: warning
              pulsar_cluster: demo
            exp_annotations:
              summary: Tidemark has no room for 7 new names of demo
              description: >-
                A limit is met: history.max_bytes, history.max_series or poll.max_tracked_objects; the log says which. Who is known is watched on.
                Who is new is judged as just seen at each poll, so what only watching proves is not found there; beyond poll.max_tracked_objects not at all.
              runbook_url: docs/runbooks/daemon.md#tidemarkhistoryfull
      - eval_time: 140m
        alertname: TidemarkHistoryFull
        exp_alerts: []

  - name: a state that cannot be written is told once no write succeeded for an hour, and over with the next that does
    interval: 1m
    input_series:
      - series: tidemark_state_write_errors_total
        values: '0x10 1+1x120 121x90'
      - series: tidemark_state_last_write_timestamp_seconds
        values: '0+60x10 600x120 7860+60x90'
      - series: tidemark_snapshot_timestamp_seconds
        values: '0+60x221'
      - series: tidemark_poll_interval_seconds
        values: '60x221'
    alert_rule_test:
      - eval_time: 60m
        alertname: TidemarkStateNotWritten
        exp_alerts: []
      - eval_time: 90m
        alertname: TidemarkStateNotWritten
        exp_alerts:
          - exp_labels: {severity: warning, job: tidemark, instance: "localhost:10920", pulsar_cluster: demo}
            exp_annotations:
              summary: Tidemark localhost:10920 cannot write down what it knows of demo
              description: >-
                Its state file was not written for an hour and two polls, or never since the start. Verdicts are good as ever; a restart
                would begin with the last good state, or with nothing, and what only watching proves would be found late.
              runbook_url: docs/runbooks/daemon.md#tidemarkstatenotwritten
      - eval_time: 150m
        alertname: TidemarkStateNotWritten
        exp_alerts: []

  - name: a state that could never be written is told, with polls a quarter of an hour apart, too
    interval: 1m
    input_series:
      - series: tidemark_state_write_errors_total
        values: '1x14 2x14 3x14 4x14 5x14 6x14'
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkStateNotWritten",alertstate="firing"})
        eval_time: 40m
        exp_samples: [{value: 1}]

  - name: a write that fails now and then is made up for by the next poll
    interval: 1m
    input_series:
      # polls a quarter of an hour apart, of which every other one cannot write
      - series: tidemark_state_write_errors_total
        values: '0x14 1x29 2x29 3x29 4x29 5x29 6x20'
      - series: tidemark_state_last_write_timestamp_seconds
        values: '0x29 1800x29 3600x29 5400x29 7200x29 9000x30'
      - series: tidemark_snapshot_timestamp_seconds
        values: '0x14 900x14 1800x14 2700x14 3600x14 4500x14 5400x14 6300x14 7200x14 8100x14 9000x30'
      - series: tidemark_poll_interval_seconds
        values: '900x180'
    promql_expr_test:
      - expr: max_over_time(count(ALERTS{alertname="TidemarkStateNotWritten",alertstate="firing"})[170m:1m])
        eval_time: 170m
        exp_samples: []

  - name: a state that is not written any more is one alert, with polls two hours apart, too
    interval: 1m
    input_series:
      # the write of 2 h is the last one before that of 10 h; the alert came and went between two polls
      - series: tidemark_state_write_errors_total
        values: '0x239 1x119 2x119 3x240'
      - series: tidemark_state_last_write_timestamp_seconds
        values: '0x119 7200x479 36000x120'
      - series: tidemark_snapshot_timestamp_seconds
        values: '0x119 7200x119 14400x119 21600x119 28800x119 36000x120'
      - series: tidemark_poll_interval_seconds
        values: '7200x720'
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="TidemarkStateNotWritten",alertstate="firing"}[719m:1m])
        eval_time: 719m
        exp_samples: # from a quarter of an hour after the second write that failed to as long after the next good one
          - labels: '{alertname="TidemarkStateNotWritten",alertstate="firing",severity="warning",job="tidemark",instance="localhost:10920",pulsar_cluster="demo"}'
            value: 240

  - name: a load that may be ours is told, and forgotten after half an hour
    interval: 1m
    input_series:
      - series: tidemark_topics_loaded_total
        values: '0x10 1x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: TidemarkTopicsLoaded
        exp_alerts: []
      - eval_time: 60m
        alertname: TidemarkTopicsLoaded
        exp_alerts: []
    promql_expr_test:
      - expr: count(ALERTS{alertname="TidemarkTopicsLoaded",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{value: 1}]

  - name: what sidecars and the daemon beside them export is one view; a partition on each broker is one subscription, a topic that moves counts once
    interval: 1m
    input_series:
      - series: tidemark_subscriptions{pulsar_namespace="analytics/archive",state="abandoned"}
        values: '3x5'
      - series: tidemark_subscriptions{pulsar_namespace="analytics/archive",state="abandoned",instance:="b"}
        values: '2x5'
      - series: tidemark_topics{pulsar_namespace="analytics/archive",state="listed"}
        values: '0x5'
      - series: tidemark_topics{pulsar_namespace="analytics/archive",state="listed",instance:="c"}
        values: '9x5'
      - series: tidemark_namespace_reclaimable_bytes{pulsar_namespace="analytics/archive"}
        values: '100x5'
      - series: tidemark_namespace_reclaimable_bytes{pulsar_namespace="analytics/archive",instance:="b"}
        values: '50x5'
      - series: tidemark_namespace_reclaimable_bytes{pulsar_namespace:="analytics/other",tenant:="analytics",instance:="b"}
        values: '7x5'
      - series: tidemark_oldest_abandoned_timestamp_seconds{pulsar_namespace="analytics/archive"}
        values: '7000x5'
      - series: tidemark_oldest_abandoned_timestamp_seconds{pulsar_namespace="analytics/archive",instance:="b"}
        values: '6000x5'
      - series: tidemark_findings{rule="abandoned",severity="warning"}
        values: '3x5'
      - series: tidemark_findings{rule="abandoned",severity="warning",instance:="b"}
        values: '2x5'
      # Two partitions, one on each broker; a topic that both have for the moment; and one that only one has.
      - series: tidemark_cursor_state_since_timestamp_seconds{state:="abandoned",tenant:="analytics",pulsar_namespace:="analytics/archive",instance:="a",topic:="persistent://analytics/archive/p-partition-0",subscription:="s"}
        values: '1x5'
      - series: tidemark_cursor_state_since_timestamp_seconds{state:="abandoned",tenant:="analytics",pulsar_namespace:="analytics/archive",instance:="b",topic:="persistent://analytics/archive/p-partition-1",subscription:="s"}
        values: '1x5'
      - series: tidemark_cursor_state_since_timestamp_seconds{state:="abandoned",tenant:="analytics",pulsar_namespace:="analytics/archive",instance:="a",topic:="persistent://analytics/archive/moving",subscription:="s"}
        values: '1x5'
      - series: tidemark_cursor_state_since_timestamp_seconds{state:="abandoned",tenant:="analytics",pulsar_namespace:="analytics/archive",instance:="b",topic:="persistent://analytics/archive/moving",subscription:="s"}
        values: '1x5'
      - series: tidemark_cursor_state_since_timestamp_seconds{state:="abandoned",tenant:="analytics",pulsar_namespace:="analytics/archive",instance:="b",topic:="persistent://analytics/archive/other",subscription:="s"}
        values: '1x5'
      - series: tidemark_topic_reclaimable_bytes{pulsar_namespace="analytics/archive",instance:="a",topic:="persistent://analytics/archive/moving"}
        values: '70x5'
      - series: tidemark_topic_reclaimable_bytes{pulsar_namespace="analytics/archive",instance:="b",topic:="persistent://analytics/archive/moving"}
        values: '70x5'
    promql_expr_test:
      - expr: namespace:tidemark_subscriptions:sum
        eval_time: 3m
        exp_samples: [{labels: 'namespace:tidemark_subscriptions:sum{pulsar_cluster="demo",pulsar_namespace="analytics/archive",tenant="analytics",state="abandoned"}', value: 5}]
      - expr: namespace:tidemark_subscriptions:abandoned
        eval_time: 3m
        exp_samples: [{labels: 'namespace:tidemark_subscriptions:abandoned{pulsar_cluster="demo",pulsar_namespace="analytics/archive",tenant="analytics"}', value: 3}]
      - expr: namespace:tidemark_topics:sum
        eval_time: 3m
        exp_samples: [{labels: 'namespace:tidemark_topics:sum{pulsar_cluster="demo",pulsar_namespace="analytics/archive",tenant="analytics",state="listed"}', value: 9}]
      - expr: namespace:tidemark_namespace_reclaimable_bytes:sum
        eval_time: 3m
        exp_samples:
          - {labels: 'namespace:tidemark_namespace_reclaimable_bytes:sum{pulsar_cluster="demo",pulsar_namespace="analytics/archive",tenant="analytics"}', value: 150}
          - {labels: 'namespace:tidemark_namespace_reclaimable_bytes:sum{pulsar_cluster="demo",pulsar_namespace="analytics/other",tenant="analytics"}', value: 7}
      - expr: tenant:tidemark_namespace_reclaimable_bytes:sum
        eval_time: 3m
        exp_samples: [{labels: 'tenant:tidemark_namespace_reclaimable_bytes:sum{pulsar_cluster="demo",tenant="analytics"}', value: 157}]
      - expr: namespace:tidemark_oldest_abandoned_timestamp_seconds:min
        eval_time: 3m
        exp_samples: [{labels: 'namespace:tidemark_oldest_abandoned_timestamp_seconds:min{pulsar_cluster="demo",pulsar_namespace="analytics/archive",tenant="analytics"}', value: 6000}]
      - expr: topic:tidemark_topic_reclaimable_bytes:max
        eval_time: 3m
        exp_samples:
          - {labels: 'topic:tidemark_topic_reclaimable_bytes:max{pulsar_cluster="demo",pulsar_namespace="analytics/archive",tenant="analytics",topic="persistent://analytics/archive/moving"}', value: 70}
      - expr: cluster:tidemark_findings:sum
        eval_time: 3m
        exp_samples: [{labels: 'cluster:tidemark_findings:sum{pulsar_cluster="demo",rule="abandoned",severity="warning"}', value: 5}]

  - name: one daemon for a cluster is all its shards
    interval: 1m
    input_series:
      - series: tidemark_shards
        values: 'Vx60'
    alert_rule_test:
      - eval_time: 60m
        alertname: TidemarkShardsIncomplete
        exp_alerts: []

  - name: three shards, of which one goes and comes again, is there twice, and says another number
    interval: 1m
    input_series:
      - series: tidemark_shards{shard:="0",instance:="a"}
        values: '3x200'
      - series: tidemark_shards{shard:="1",instance:="b"}
        values: '3x200'
      - series: tidemark_shards{shard:="2",instance:="c"}
        values: '3x20 stale _x28 3x70 stale'
      - series: tidemark_shards{shard:="1",instance:="d"}
        values: '_x100 3x19 stale'
      - series: tidemark_shards{shard:="2",instance:="e"}
        values: '_x121 4x79'
    alert_rule_test:
      - eval_time: 20m
        alertname: TidemarkShardsIncomplete
        exp_alerts: []
      - eval_time: 34m
        alertname: TidemarkShardsIncomplete
        exp_alerts: []
      - eval_time: 40m
        alertname: TidemarkShardsIncomplete
        exp_alerts: &shards
          - exp_labels: {severity: warning, pulsar_cluster: demo}
            exp_annotations:
              summary: The shards of Tidemark do not cover demo exactly once
              description: >-
                The daemons that watch demo are not one for each shard: a part of its namespaces is watched by nobody, or twice.
              runbook_url: docs/runbooks/daemon.md#tidemarkshardsincomplete
      - eval_time: 90m
        alertname: TidemarkShardsIncomplete
        exp_alerts: []
      - eval_time: 118m
        alertname: TidemarkShardsIncomplete
        exp_alerts: *shards
      - eval_time: 190m
        alertname: TidemarkShardsIncomplete
        exp_alerts: *shards
