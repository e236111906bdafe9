# Example routing for Tidemark's alerts. Replace the tenants and receivers with your own.
route:
  receiver: platform
  group_by: [alertname, pulsar_cluster]
  group_wait: 1m
  group_interval: 10m
  repeat_interval: 1d
  routes:
    # Writes are at risk or messages are being lost.
    - matchers: ['severity="critical"']
      receiver: pager
      group_wait: 10s
      repeat_interval: 4h
    - matchers: ['severity="info"']
      receiver: discard
    # Alerts about a subscription, topic or namespace go to the tenant's team. Subscriptions with the same name, or with
    # generated names such as worker-1 and worker-2, have the same `group` label and share one notification.
    - matchers: ['tenant!=""']
      receiver: platform
      group_by: [alertname, pulsar_cluster, tenant, group, subscription_owner]
      repeat_interval: 4d # Must be shorter than Alertmanager's --data.retention, five days by default.
      routes:
        - matchers: ['tenant="shop"']
          receiver: team-shop
        - matchers: ['tenant=~"iot|analytics"']
          receiver: team-data

# One problem sends one notification: while a source alert fires, Alertmanager mutes the targets that have equal labels.
inhibit_rules:
  # Disks and bookies: the most urgent alert replaces the earlier stages.
  - source_matchers: ['alertname="TidemarkWritesFail"']
    target_matchers: ['alertname=~"Tidemark(WritableBookiesLow|BookieReadOnly|BookieUnregistered|DiskFullSoon|PositionNotPersisted)"']
    equal: [pulsar_cluster]
  - source_matchers: ['alertname="TidemarkBookieReadOnly"']
    target_matchers: ['alertname=~"Tidemark(DiskFullSoon|DiskFullForecast|ReclaimStuck)"']
    equal: [pulsar_cluster, bookie]
  - source_matchers: ['alertname=~"Tidemark(BookieReadOnly|DiskFullSoon|DiskFullForecast|ReclaimStuck)"']
    target_matchers: ['alertname="TidemarkDiskNearLimit"']
    equal: [pulsar_cluster, bookie]
  - source_matchers: ['alertname=~"Tidemark(WritesFail|BookieReadOnly|DiskFullSoon)"']
    target_matchers: ['alertname="TidemarkBacklogFillsDisk"']
    equal: [pulsar_cluster]
  - source_matchers: ['alertname=~"Tidemark(DiskFullSoon|BacklogFillsDisk)"']
    target_matchers: ['alertname="TidemarkDiskFullForecast"']
    equal: [pulsar_cluster]
  - source_matchers: ['alertname=~"Tidemark(DiskFullSoon|BacklogFillsDisk|DiskFullForecast)"']
    target_matchers: ['alertname="TidemarkDiskGrowthFlatTraffic"']
    equal: [pulsar_cluster]
  - source_matchers: ['alertname="TidemarkDiskGrowthFlatTraffic"', 'bookie=""']
    target_matchers: ['alertname="TidemarkDiskGrowthFlatTraffic"', 'bookie!=""']
    equal: [pulsar_cluster]

  # Subscriptions: a page or a cause replaces the other alerts about the same subscriptions.
  - source_matchers: ['alertname="TidemarkBacklogFillsDisk"']
    target_matchers: ['alertname=~"Tidemark(SubscriptionAbandoned|AckHole|UnackedBlocked|Lagging|Stalled|LeftoverReplicator)"']
    equal: [pulsar_cluster, pulsar_namespace, group, subscription_owner]
  - source_matchers: ['alertname=~"Tidemark(BacklogFillsDisk|SubscriptionAbandoned)"']
    target_matchers: ['alertname=~"Tidemark(TtlOverdue|DanglingPosition)"']
    equal: [pulsar_cluster, pulsar_namespace, group, subscription_owner]
  - source_matchers: ['alertname="TidemarkLeftoverReplicator"']
    target_matchers: ['alertname="TidemarkStalled"']
    equal: [pulsar_cluster, topic, subscription]
  - source_matchers: ['alertname="TidemarkDelayedMessagesLost"']
    target_matchers: ['alertname="TidemarkDelayedOutlivesTtl"']
    equal: [pulsar_cluster, pulsar_namespace, group]

  # A client that leaks subscriptions raises the count of its topic, namespace and tenant. Keep the most specific alert.
  - source_matchers: ['alertname="TidemarkSubscriptionCountGrowth"', 'topic!=""']
    target_matchers: ['alertname="TidemarkSubscriptionCountGrowth"', 'topic=""']
    equal: [pulsar_cluster, pulsar_namespace]
  - source_matchers: ['alertname="TidemarkSubscriptionCountGrowth"', 'pulsar_namespace!=""']
    target_matchers: ['alertname="TidemarkSubscriptionCountGrowth"', 'pulsar_namespace=""']
    equal: [pulsar_cluster, tenant]
  # Its subscriptions have generated names, so their group contains a *.
  - source_matchers: ['alertname="TidemarkSubscriptionCountGrowth"']
    target_matchers: ['alertname="TidemarkSubscriptionAbandoned"', 'group=~".*[*].*"']
    equal: [pulsar_cluster, pulsar_namespace]
  - source_matchers: ['alertname="TidemarkBacklogFillsDisk"', 'group=~".*[*].*"']
    target_matchers: ['alertname="TidemarkSubscriptionCountGrowth"']
    equal: [pulsar_cluster, pulsar_namespace]

  # Monitoring: the cause of missing data replaces its effects.
  - source_matchers: ['alertname="TidemarkAdminApiStall"']
    target_matchers: ['alertname="TidemarkBrokersPartial"']
    equal: [pulsar_cluster, broker]
  - source_matchers: ['alertname=~"Tidemark(SnapshotStale|BrokersPartial|HistoryFull)"']
    target_matchers: ['alertname="TidemarkTopicsUnknown"']
    equal: [pulsar_cluster]
  # TidemarkDown has no cluster label.
  - source_matchers: ['alertname="TidemarkDown"']
    target_matchers: ['alertname="TidemarkShardsIncomplete"']

receivers:
  - name: platform
    webhook_configs: [{url: 'http://localhost:8060/platform'}]
  - name: pager
    webhook_configs: [{url: 'http://localhost:8060/pager'}]
  - name: team-shop
    webhook_configs: [{url: 'http://localhost:8060/team-shop'}]
  - name: team-data
    webhook_configs: [{url: 'http://localhost:8060/team-data'}]
  - name: discard
