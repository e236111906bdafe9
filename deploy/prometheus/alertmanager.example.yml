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

# Suppress an early warning while the more urgent alert for the same object is firing.
inhibit_rules:
  - source_matchers: ['alertname="TidemarkBookieReadOnly"']
    target_matchers: ['alertname=~"TidemarkDiskFull(Forecast|Soon)"']
    equal: [pulsar_cluster, bookie]
  - source_matchers: ['alertname="TidemarkDiskFullSoon"']
    target_matchers: ['alertname="TidemarkDiskFullForecast"']
    equal: [pulsar_cluster, bookie]
  - source_matchers: ['alertname=~"Tidemark(BookieReadOnly|DiskFullSoon|DiskFullForecast|ReclaimStuck)"']
    target_matchers: ['alertname="TidemarkDiskNearLimit"']
    equal: [pulsar_cluster, bookie]
  - source_matchers: ['alertname="TidemarkWritesFail"']
    target_matchers: ['alertname="TidemarkWritableBookiesLow"']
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
