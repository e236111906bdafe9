# Example routing for Tidemark's alerts. Replace the owners, tenants and receivers with your own.
route:
  receiver: discard # Drops every alert that is not Tidemark's. Replace it with your default receiver.
  routes:
    - matchers: ['alertname=~"Tidemark.*"']
      receiver: platform
      group_by: [alertname, pulsar_cluster]
      group_wait: 1m
      group_interval: 10m
      repeat_interval: 1d
      routes:
        # Writes are at risk or messages are being lost. If the alert has a tenant, its team is notified too.
        - matchers: ['severity="critical"']
          receiver: pager
          group_by: [alertname, pulsar_cluster, rule]
          group_wait: 10s
          repeat_interval: 4h
          continue: true
        # These name a tenant's topics, but the fix needs access to the brokers or bookies.
        - matchers: ['alertname=~"Tidemark(CursorFault|DataNotDeleted)"']
          receiver: platform
        # This usually repeats a leak, so it reminds no more often than the leak's own ticket.
        - matchers: ['alertname="TidemarkDiskGrowthFlatTraffic"']
          repeat_interval: 4d
        # An owner's leaks and removal notices in all tenants share one notification.
        - matchers:
            - &leaks 'alertname=~"Tidemark(SubscriptionAbandoned|SubscriptionCountGrowth|RemovalAnnounced)"'
            - 'subscription_owner!=""'
          group_by: [pulsar_cluster, subscription_owner]
          repeat_interval: 4d # Must be shorter than Alertmanager's --data.retention, five days by default.
          routes: &teams # The first match wins, so the tenant decides only if the owner has no route.
            - matchers: ['subscription_owner="team-shop"']
              receiver: team-shop
            - matchers: ['subscription_owner="team-data"']
              receiver: team-data
            - matchers: ['tenant="shop"']
              receiver: team-shop
            - matchers: ['tenant=~"iot|analytics"']
              receiver: team-data
        # Those without an owner share one notification per tenant.
        - matchers: [*leaks]
          group_by: [pulsar_cluster, tenant]
          repeat_interval: 4d
          routes: *teams
        - matchers: ['tenant!=""']
          group_by: [alertname, pulsar_cluster, subscription_owner]
          repeat_interval: 4d
          routes: *teams

# While a source alert fires, Alertmanager mutes the targets that have equal labels. No target has a shorter `for` than
# its source, so none notifies first. Nothing mutes the alerts that name an owner's leaks or removal notices.
inhibit_rules:
  # Disks and bookies: the most urgent alert replaces the earlier stages. An outage has no cause once it is confirmed.
  - source_matchers: &confirmed_outage ['alertname="TidemarkWritesFail"', 'rule="writable_bookies_low"', 'cause=""']
    target_matchers: ['alertname=~"Tidemark(BookieLost|BookieReadOnly|DiskFullSoon)"']
    equal: [pulsar_cluster]
  - source_matchers: *confirmed_outage
    target_matchers: ['alertname="TidemarkCursorFault"', 'rule="position_not_persisted"']
    equal: [pulsar_cluster]
  # A read-only bookie does not mute the forecasts, because they are about the bookies that are still writable.
  - source_matchers: ['alertname="TidemarkBookieReadOnly"']
    target_matchers: ['alertname=~"Tidemark(ReclaimStuck|CompactionSuspended)"']
    equal: [pulsar_cluster, bookie]
  - source_matchers: ['alertname="TidemarkDiskFullSoon"']
    target_matchers: ['alertname="TidemarkDiskFullForecast"']
    equal: [pulsar_cluster]
  - source_matchers: ['alertname=~"Tidemark(DiskFullSoon|DiskFullForecast)"']
    target_matchers: ['alertname="TidemarkDiskGrowthFlatTraffic"']
    equal: [pulsar_cluster]

  # Subscriptions: a cause replaces its effects on the same subscriptions.
  - source_matchers: ['alertname="TidemarkSubscriptionAbandoned"']
    target_matchers: ['alertname=~"Tidemark(DataNotDeleted|CursorFault)"', 'rule=~"ttl_overdue|dangling_position"']
    equal: [pulsar_cluster, pulsar_namespace, group, subscription_owner]
  - source_matchers: ['alertname="TidemarkCursorFault"', 'rule!="stalled"']
    target_matchers: ['alertname="TidemarkCursorFault"', 'rule="stalled"']
    equal: [pulsar_cluster, topic, subscription]
  - source_matchers: ['alertname="TidemarkDelayedMessagesLost"']
    target_matchers: ['alertname="TidemarkMessagesMayExpire"']
    equal: [pulsar_cluster, pulsar_namespace, group, subscription_owner, rule]
  - source_matchers: ['alertname="TidemarkWritesFail"']
    target_matchers: ['alertname="TidemarkBacklogQuota"']
    equal: [pulsar_cluster, topic, rule]

  # Monitoring: the cause of missing data replaces its effects.
  - source_matchers: ['alertname="TidemarkAdminApiStall"']
    target_matchers: ['alertname="TidemarkReadsFail"']
    equal: [pulsar_cluster, broker]
  - source_matchers: ['alertname="TidemarkBookieLost"', 'bookie!=""']
    target_matchers: ['alertname="TidemarkReadsFail"']
    equal: [pulsar_cluster, bookie]
  - source_matchers: ['alertname="TidemarkSnapshotStale"']
    target_matchers: ['alertname=~"Tidemark(ReadsFail|TopicsNotReadYet)"', 'bookie=""']
    equal: [pulsar_cluster]
  - source_matchers: ['alertname="TidemarkLimitReached"', 'rule=""']
    target_matchers: ['alertname=~"Tidemark(ReadsFail|TopicsNotReadYet)"', 'broker=""', 'bookie=""']
    equal: [pulsar_cluster]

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
  # A template for your pager. A webhook has no title, and the other integrations build theirs from the alert's name and
  # labels. This title is the summary instead, such as "A bookie disk in cluster prod will be full in about 2d 6h."
  # Use the same text for Slack's `title` or Opsgenie's `message`.
  - name: pagerduty
    pagerduty_configs:
      - routing_key: YOUR-KEY
        description: >-
          {{ with .Alerts.Firing }}{{ (index . 0).Annotations.summary }}{{ if gt (len .) 1 }} ({{ len . }} alerts){{ end }}
          {{- else }}Resolved: {{ (index .Alerts 0).Annotations.summary }}{{ end }}
