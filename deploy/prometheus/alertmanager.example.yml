# How Alertmanager may treat Tidemark's alerts: what belongs to a tenant goes to its people, one message for each group of names and owner; disks and
# bookies go to who runs the cluster, and only what threatens writes wakes somebody. Put your receivers in. Tried by tests/integration/deploy/alertmanager_test.sh.
route:
  receiver: platform
  group_by: [alertname, pulsar_cluster]
  group_wait: 1m
  group_interval: 10m
  repeat_interval: 1d
  routes:
    - matchers: ['severity="critical"']
      receiver: pager
      group_wait: 10s
      repeat_interval: 4h
    - matchers: ['severity="info"']
      receiver: nobody
    # Leftovers grow for weeks: a message in some days is enough, and the same leak in ten namespaces is one message. Alertmanager remembers what it
    # sent for five days (--data.retention): a repeat_interval must be shorter.
    - matchers: ['tenant!=""']
      receiver: platform
      group_by: [alertname, pulsar_cluster, group, subscription_owner]
      repeat_interval: 4d
      routes:
        - matchers: ['tenant="shop"']
          receiver: team-shop
        - matchers: ['tenant=~"iot|analytics"']
          receiver: team-data

inhibit_rules:
  # What is there needs no forecast, and what comes today none for next week.
  - source_matchers: ['alertname="TidemarkBookieReadOnly"']
    target_matchers: ['alertname=~"TidemarkDiskFull(Forecast|Soon)"']
    equal: [pulsar_cluster, bookie]
  - source_matchers: ['alertname="TidemarkDiskFullSoon"']
    target_matchers: ['alertname="TidemarkDiskFullForecast"']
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
  - name: nobody
