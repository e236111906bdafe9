# Recording and alerting rules for Tidemark. They work under any job name and need Prometheus 2.42 or later.
#
# Every runbook_url starts with the same placeholder. Replace it with the address where you publish docs/runbooks:
#   sed 's|https://runbooks.example.com/tidemark|https://YOUR-HOST/docs/runbooks|' tidemark.rules.yml
# Likewise, replace https://tidemark.example.com in every ui_url with the address of Tidemark's web UI.
#
# Annotations use the units of the web UI: the pipelines around `humanize` print "20.7 GB" and "6d 3h".
groups:
  # Totals across shards and sidecars. While a topic moves between brokers, two sidecars report it for a few polls, or
  # none does. A plain sum is too high or too low during that time.
  - name: tidemark-totals
    rules:
      - record: namespace:tidemark_subscriptions:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace, state) (tidemark_subscriptions)
      - record: namespace:tidemark_subscriptions_muted:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace, state) (tidemark_subscriptions_muted)
      # Counts a subscription once even if several sidecars report its partitions. Includes muted subscriptions.
      # Exact while tidemark_series_suppressed is 0.
      - record: namespace:tidemark_subscriptions:abandoned
        expr: |
          count by (pulsar_cluster, tenant, pulsar_namespace) (
            count by (pulsar_cluster, tenant, pulsar_namespace, parent, subscription) (
              label_replace(
                tidemark_cursor_state_since_timestamp_seconds{state="abandoned"}, "parent", "$1", "topic", "(.+?)(-partition-[0-9]+)?"
              )
            )
          )
      - record: namespace:tidemark_topics:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace, state) (tidemark_topics)
      # The next two totals count a moving topic once. They add three terms, which `or` keeps because their labels differ:
      #   1. The namespace gauge of each instance.
      #   2. Minus the topics for which that instance exports series. Topics without series stay in the total.
      #   3. Plus each of those topics once, if any instance reported it in the last 10 minutes.
      # A cleanup therefore takes up to 10 minutes to show. A total could be negative without clamp_min, because a gauge
      # leaves out some bytes that have series, such as those of shadow topics.
      - record: namespace:tidemark_namespace_pinned_bytes:sum
        expr: |
          clamp_min(sum by (pulsar_cluster, tenant, pulsar_namespace) (
            tidemark_namespace_pinned_bytes
            or -max without (subscription) (tidemark_cursor_pinned_bytes)
            or max by (pulsar_cluster, tenant, pulsar_namespace, topic) (last_over_time(tidemark_cursor_pinned_bytes[10m]))
          ), 0)
      - record: namespace:tidemark_namespace_reclaimable_bytes:sum
        expr: |
          clamp_min(sum by (pulsar_cluster, tenant, pulsar_namespace) (
            tidemark_namespace_reclaimable_bytes
            or -tidemark_topic_reclaimable_bytes
            or max by (pulsar_cluster, tenant, pulsar_namespace, topic) (last_over_time(tidemark_topic_reclaimable_bytes[10m]))
          ), 0)
      - record: namespace:tidemark_namespace_storage_bytes:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace, cause) (tidemark_namespace_storage_bytes)
      # The remainder of the instance that reads the bookies includes the topics of the other instances.
      - record: part:tidemark_disk_used_bytes:sum
        expr: |
          sum by (pulsar_cluster, part) (tidemark_disk_used_bytes{part!="remainder"})
            and on (pulsar_cluster) (tidemark_disk_used_bytes{part="remainder"} or tidemark_namespace_unmeasured_topics > 0)
          or
          max by (pulsar_cluster, part) (tidemark_disk_used_bytes{part="remainder"}) - on (pulsar_cluster) group_left () (
            sum by (pulsar_cluster) (tidemark_disk_used_bytes{part="topics"})
            - sum by (pulsar_cluster) (tidemark_disk_used_bytes{part="topics"} and ignoring (part) tidemark_disk_used_bytes{part="remainder"})
          )
      # With shards or sidecars, the trends of the next three series attribute disk growth. They are 0 rather than
      # absent if there is no backlog, so that a trend can start from 0.
      - record: cluster:tidemark_storage_bytes:sum
        expr: sum by (pulsar_cluster) (tidemark_namespace_storage_bytes)
      - record: cluster:tidemark_storage_bytes:pinned
        expr: sum by (pulsar_cluster) (tidemark_namespace_storage_bytes{cause="pinned"}) or 0 * cluster:tidemark_storage_bytes:sum
      - record: cluster:tidemark_storage_bytes:backlog
        expr: |
          sum by (pulsar_cluster) (tidemark_namespace_storage_bytes{cause=~"pinned|idle|lagging|replication"})
          or 0 * cluster:tidemark_storage_bytes:sum
      - record: namespace:tidemark_oldest_abandoned_timestamp_seconds:min
        expr: min by (pulsar_cluster, tenant, pulsar_namespace) (tidemark_oldest_abandoned_timestamp_seconds)
      - record: namespace:tidemark_subscription_growth_per_second:sum
        expr: sum by (pulsar_cluster, tenant, pulsar_namespace) (tidemark_subscription_growth_per_second)
      - record: tenant:tidemark_subscription_growth_per_second:sum
        expr: sum by (pulsar_cluster, tenant) (tidemark_subscription_growth_per_second)
      - record: tenant:tidemark_namespace_reclaimable_bytes:sum
        expr: sum by (pulsar_cluster, tenant) (namespace:tidemark_namespace_reclaimable_bytes:sum)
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

  - name: tidemark-findings
    rules:
      # One series per finding, without target labels, so that an alert survives a pod restart or a topic's move to
      # another sidecar. The five-minute window keeps a failed scrape or a slow poll from resetting `for`.
      - record: object:tidemark_finding:recent
        expr: |
          group by (pulsar_cluster, tenant, pulsar_namespace, topic, subscription, group, subscription_owner, bookie, broker, cause, rule, severity) (
            last_over_time(tidemark_finding[5m])
          )

      # Bytes that each subscription name, or group of generated names, pins in a namespace. The cursors of one topic pin
      # the same bytes, so only the largest counts. A cursor without a finding series counts under its own name.
      - record: group:tidemark_cursor_pinned_bytes:sum
        expr: |
          sum without (topic) (
            max by (pulsar_cluster, tenant, pulsar_namespace, topic, group, subscription_owner) (
              object:tidemark_finding:recent * on (pulsar_cluster, topic, subscription) group_left ()
                max by (pulsar_cluster, topic, subscription) (last_over_time(tidemark_cursor_pinned_bytes[5m]))
              or on (pulsar_cluster, topic, subscription)
              label_replace(last_over_time(tidemark_cursor_pinned_bytes[5m]), "group", "$1", "subscription", "(.+)")
            )
          )

      # The size of each namespace's backlogs on the bookies.
      - record: namespace:tidemark_storage_bytes:backlog
        expr: |
          sum by (pulsar_cluster, pulsar_namespace) (
            last_over_time(tidemark_namespace_storage_bytes{cause=~"pinned|idle|lagging|replication"}[5m])
          )

      # The group whose backlog uses the most space on the bookies. Pinned bytes include tiered storage, so a group is
      # ranked by its pinned bytes or by the backlogs of its namespace on the bookies, whichever is smaller.
      - record: cluster:tidemark_cursor_pinned_bytes:largest
        expr: |
          group:tidemark_cursor_pinned_bytes:sum > 0
          and topk by (pulsar_cluster) (1,
            group:tidemark_cursor_pinned_bytes:sum <= on (pulsar_cluster, pulsar_namespace) group_left () namespace:tidemark_storage_bytes:backlog
            or 0 * group:tidemark_cursor_pinned_bytes:sum + on (pulsar_cluster, pulsar_namespace) group_left () namespace:tidemark_storage_bytes:backlog
          )

      # The largest use of disk space: one namespace and cause, unless deleted or unknown data exceeds all topic data.
      - record: cluster:tidemark_disk_used_bytes:largest
        expr: |
          max by (pulsar_cluster, part) (
            topk by (pulsar_cluster) (1, last_over_time(part:tidemark_disk_used_bytes:sum[5m]))
            unless last_over_time(part:tidemark_disk_used_bytes:sum{part="topics"}[5m])
          )
          or on (pulsar_cluster)
          topk by (pulsar_cluster) (1, sum by (pulsar_cluster, pulsar_namespace, cause) (last_over_time(tidemark_namespace_storage_bytes[5m])))

      # The size floor of TidemarkSubscriptionAbandoned, in bytes. For 1 GB, replace the 0 with 1e9.
      - record: tidemark:abandoned_alert_min_bytes
        expr: vector(0)

      # One alert per subscription name and namespace. Generated names, such as worker-1 and worker-2, share an alert.
      # The floor considers pinned bytes too: of two groups on the same topic, neither frees anything by itself.
      - alert: TidemarkSubscriptionAbandoned
        expr: |
          sum by (pulsar_cluster, tenant, pulsar_namespace, group, subscription_owner) (
            last_over_time(tidemark_group_subscriptions{state="abandoned"}[5m])
          ) > 0
          unless on (pulsar_cluster, pulsar_namespace, group) (
            sum by (pulsar_cluster, pulsar_namespace, group) (last_over_time(tidemark_group_reclaimable_bytes[5m]))
              < scalar(tidemark:abandoned_alert_min_bytes)
            unless
            sum by (pulsar_cluster, pulsar_namespace, group) (group:tidemark_cursor_pinned_bytes:sum)
              >= scalar(tidemark:abandoned_alert_min_bytes)
          )
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} abandoned subscription{{ if gt $value 1.0 }}s{{ end }}{{ with $labels.group }} named {{ . }}{{ end }} in {{ $labels.pulsar_namespace }}.
          description: >-
            The backlog uses storage, and no consumer activity has been seen for detect.abandoned_after (8 days by default).
            {{- with printf `sum(tidemark_group_reclaimable_bytes{pulsar_cluster=%q,pulsar_namespace=%q,group=%q})` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            Unsubscribing would free {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B.{{ end }}
            {{- with printf `sum(tidemark_group_reclaimable_offloaded_bytes{pulsar_cluster=%q,pulsar_namespace=%q,group=%q})` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            Of that, {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B is in tiered storage.{{ end }}
            {{- with printf `topk(1, tidemark_topic_reclaimable_bytes{pulsar_cluster=%q,pulsar_namespace=%q} > 0)` $labels.pulsar_cluster $labels.pulsar_namespace | query }}
            Worst topic in the namespace: {{ . | first | label "topic" }} ({{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B).{{ end }}
          runbook_url: https://runbooks.example.com/tidemark/abandoned.md#abandoned
          ui_url: https://tidemark.example.com/#/subscriptions?cluster={{ urlquery $labels.pulsar_cluster }}&namespace={{ urlquery $labels.pulsar_namespace }}&group={{ urlquery $labels.group }}&state=abandoned

      # A tenant's trend can be detected a few polls before that of the leaking namespace. It waits an hour longer, so that
      # the more specific alert fires first and inhibits it.
      - alert: TidemarkSubscriptionCountGrowth
        expr: |
          object:tidemark_finding:recent{rule="subscription_count_growth", severity="warning"}
          unless (object:tidemark_finding:recent{pulsar_namespace=""} unless object:tidemark_finding:recent{pulsar_namespace=""} offset 1h)
        for: 15m # No longer than that of TidemarkSubscriptionAbandoned, which this alert inhibits.
        keep_firing_for: 1h # Covers a broker outage. Tidemark itself holds the finding until a cleanup.
        labels:
          severity: warning
        annotations:
          summary: >-
            Subscriptions without a consumer are accumulating in {{ or $labels.topic $labels.pulsar_namespace $labels.tenant }}.
          description: >-
            A client creates subscriptions and does not unsubscribe. Each one retains every message published after
            it was last used.
            {{- with printf `sum(tidemark_namespace_reclaimable_bytes{pulsar_cluster=%q,pulsar_namespace=%q}) > 0` $labels.pulsar_cluster $labels.pulsar_namespace | query }}
            Deleting the namespace's abandoned and unused subscriptions would free {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B.{{ end }}
          runbook_url: https://runbooks.example.com/tidemark/abandoned.md#subscription_count_growth
          ui_url: https://tidemark.example.com/#/subscriptions?cluster={{ urlquery $labels.pulsar_cluster }}&namespace={{ urlquery $labels.pulsar_namespace }}&topic={{ urlquery $labels.topic }}&search={{ urlquery $labels.tenant }}&state=abandoned,unused,idle

      - alert: TidemarkAckHole
        expr: object:tidemark_finding:recent{rule="ack_hole", severity="warning"}
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Subscription {{ $labels.subscription }} on {{ $labels.topic }} is stuck at an unacknowledged message.
          description: >-
            Later messages are acknowledged, so the backlog looks small, but the broker retains all data from that
            message onward.
          pinned_storage: &pinned_storage >-
            {{ with printf `max(tidemark_cursor_pinned_bytes{pulsar_cluster=%q,topic=%q,subscription=%q})`
            $labels.pulsar_cluster $labels.topic $labels.subscription | query }}{{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B{{ else }}unknown{{ end }}
          runbook_url: https://runbooks.example.com/tidemark/stuck.md#ack_hole
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkUnackedBlocked
        expr: object:tidemark_finding:recent{rule="unacked_blocked", severity="warning"}
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Subscription {{ $labels.subscription }} on {{ $labels.topic }} is not acknowledging the messages that it receives.
          description: >-
            The backlog grows. If the consumers reach the limit of unacknowledged messages, the broker also stops
            delivering to them.
          pinned_storage: *pinned_storage
          runbook_url: https://runbooks.example.com/tidemark/stuck.md#unacked_blocked
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkLagging
        expr: object:tidemark_finding:recent{rule="lagging", severity="warning"}
        for: 30m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Cursor {{ $labels.subscription }} on {{ $labels.topic }} is not keeping up with producers.
          description: >-
            The backlog is not shrinking. Messages are delivered late, use more storage, and may expire before they
            are read.
          pinned_storage: *pinned_storage
          runbook_url: https://runbooks.example.com/tidemark/stuck.md#lagging
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkStalled
        expr: group without (severity) (object:tidemark_finding:recent{rule="stalled", severity!="info"})
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Cursor {{ $labels.subscription }} on {{ $labels.topic }} has a backlog but is not advancing.
          description: >-
            Replication, compaction, deduplication or message dispatch has stopped. The topic retains every new
            message until the cursor advances.
          pinned_storage: *pinned_storage
          runbook_url: https://runbooks.example.com/tidemark/stuck.md#stalled
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkLeftoverReplicator
        expr: object:tidemark_finding:recent{rule="leftover_replicator", severity="warning"}
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Replicator {{ $labels.subscription }} on {{ $labels.topic }} targets a cluster that was removed from replication.
          description: >-
            Its cursor retains every new message. Confirm that no topic policy replicates to that cluster, then unload and
            load the topic so that the broker deletes the cursor.
          pinned_storage: *pinned_storage
          runbook_url: https://runbooks.example.com/tidemark/replication.md#leftover_replicator
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkGrowthWithoutPublishers
        expr: object:tidemark_finding:recent{rule="growth_without_publishers", severity="info"}
        for: 1h
        keep_firing_for: 15m
        labels:
          severity: info
        annotations:
          summary: >-
            Topic {{ $labels.topic }} is growing faster than producers publish.
          description: >-
            The broker is writing its own entries, usually markers for replicated subscriptions. They use storage
            until every subscription has passed them.
          runbook_url: https://runbooks.example.com/tidemark/replication.md#growth_without_publishers
          ui_url: https://tidemark.example.com/#/topic?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}

      - alert: TidemarkHeldWithoutCursor
        expr: object:tidemark_finding:recent{rule="held_without_cursor", severity="warning"}
        for: 1h
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Topic {{ $labels.topic }} retains data that no subscription needs (cause: {{ $labels.cause }}).
          description: >-
            The data uses bookie disk space, and deleting subscriptions will not free it.
          runbook_url: https://runbooks.example.com/tidemark/storage.md#held_without_cursor
          ui_url: https://tidemark.example.com/#/topic?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}

      - alert: TidemarkDanglingPosition
        expr: object:tidemark_finding:recent{rule="dangling_position", severity="warning"}
        for: 30m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Cursor {{ $labels.subscription }} on {{ $labels.topic }} points to a deleted ledger.
          description: >-
            The cursor was rewound or lost its position. It prevents the deletion of every ledger of the topic until
            it advances.
          pinned_storage: *pinned_storage
          runbook_url: https://runbooks.example.com/tidemark/storage.md#dangling_position
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkPositionNotPersisted
        expr: object:tidemark_finding:recent{rule="position_not_persisted", severity="warning"}
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            The position of cursor {{ $labels.subscription }} on {{ $labels.topic }} is not being saved.
          description: >-
            The position advances only in broker memory. After a broker restart or a topic unload, acknowledged
            messages will be delivered again.
          runbook_url: https://runbooks.example.com/tidemark/storage.md#position_not_persisted
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkStaleTopicMetadata
        expr: object:tidemark_finding:recent{rule="stale_topic_metadata", severity="info"}
        for: 1h
        keep_firing_for: 1h # After a restart, Tidemark must read the topic lists twice.
        labels:
          severity: info
        annotations:
          summary: >-
            Topic metadata in {{ $labels.pulsar_namespace }} is inconsistent (cause: {{ $labels.cause }}).
          description: >-
            Clients may fail on a missing partition, or data may be unreachable. A loaded topic that is not listed
            loses its data when it is unloaded.
          runbook_url: https://runbooks.example.com/tidemark/storage.md#stale_topic_metadata
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}&namespace={{ urlquery $labels.pulsar_namespace }}

      - alert: TidemarkQuotaForecast
        expr: object:tidemark_finding:recent{rule="quota_forecast", severity="warning"}
        for: 30m
        keep_firing_for: 2h # Covers the move of a topic to another broker.
        labels:
          severity: warning
        annotations:
          summary: >-
            Topic {{ $labels.topic }} is approaching or has reached its backlog quota.
          description: >-
            At the quota, the broker blocks or disconnects producers until the backlog shrinks.
          runbook_url: https://runbooks.example.com/tidemark/storage.md#quota_forecast
          ui_url: https://tidemark.example.com/#/topic?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}

      # Only confirmed orphans have no cause. The other findings may be about data that was just deleted.
      - alert: TidemarkOrphanLedgers
        expr: object:tidemark_finding:recent{rule="orphan_ledgers", severity="warning", cause=""}
        for: 1h
        keep_firing_for: 6h # After a restart, Tidemark must scan all ledgers twice.
        labels:
          severity: warning
        annotations:
          summary: >-
            Cluster {{ $labels.pulsar_cluster }} has ledgers that nothing in Pulsar references.
          description: >-
            The ledgers use bookie disk space, and Pulsar will never delete them. The finding lists their IDs and
            total size.
          runbook_url: https://runbooks.example.com/tidemark/storage.md#orphan_ledgers
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}

      - alert: TidemarkExpirationIneffective
        expr: object:tidemark_finding:recent{rule="expiration_ineffective", severity="warning"}
        for: 30m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Inactive subscriptions in {{ $labels.pulsar_namespace }} are not expiring (cause: {{ $labels.cause }}).
          description: >-
            Subscription expiration is configured, but the brokers do not delete these subscriptions. Their backlog
            keeps using storage.
          runbook_url: https://runbooks.example.com/tidemark/expiration.md#expiration_ineffective
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}&namespace={{ urlquery $labels.pulsar_namespace }}

      - alert: TidemarkExpirationAtRisk
        expr: object:tidemark_finding:recent{rule="expiration_at_risk", severity="warning"}
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Subscription {{ $labels.subscription }} on {{ $labels.topic }} may expire while it is still needed.
          description: >-
            Its consumer connects periodically and may stay disconnected for longer than the expiration time. If the
            subscription expires, its unread messages are lost.
          runbook_url: https://runbooks.example.com/tidemark/expiration.md#expiration_at_risk
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkTtlOverdue
        expr: object:tidemark_finding:recent{rule="ttl_overdue", severity="warning"}
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Subscription {{ $labels.subscription }} on {{ $labels.topic }} has messages older than the TTL.
          description: >-
            The broker is not expiring them. They use storage and may violate data retention requirements.
          pinned_storage: *pinned_storage
          runbook_url: https://runbooks.example.com/tidemark/ttl.md#ttl_overdue
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkDelayedOutlivesTtl
        expr: group without (severity) (object:tidemark_finding:recent{rule="delayed_outlives_ttl", severity!="info"})
        for: 1m # Expired messages cannot be recovered.
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Delayed messages for {{ $labels.subscription }} on {{ $labels.topic }} may expire before delivery.
          description: >-
            Raise the TTL above the longest delivery delay.
          runbook_url: https://runbooks.example.com/tidemark/ttl.md#delayed_outlives_ttl
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkDelayedMessagesLost
        expr: object:tidemark_finding:recent{rule="delayed_outlives_ttl", severity="critical"}
        for: 1m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            Delayed messages for {{ $labels.subscription }} on {{ $labels.topic }} expired before delivery.
          description: >-
            The expired messages cannot be recovered. Raise the TTL above the longest delivery delay.
          runbook_url: https://runbooks.example.com/tidemark/ttl.md#delayed_outlives_ttl
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkTtlRetention
        expr: object:tidemark_finding:recent{rule="ttl_retention", severity="info"}
        for: 1h
        keep_firing_for: 15m
        labels:
          severity: info
        annotations:
          summary: >-
            Namespace {{ $labels.pulsar_namespace }} stores {{ $labels.cause }} data that is older than its policies allow.
          description: >-
            The data uses storage and may violate data retention requirements. The usual cause is an unloaded topic,
            which brokers do not trim.
          runbook_url: https://runbooks.example.com/tidemark/ttl.md#ttl_retention
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}&namespace={{ urlquery $labels.pulsar_namespace }}

      # A shard or companion reports the growth as unattributed. It is then a leak if pinned backlog explains more than
      # half of the growth of all topics, or if the remainder grows faster than they do. After a cleanup, the cause falls
      # below its average, which ends the alert. The ranges match the default of detect.disk_window.
      - alert: TidemarkDiskGrowthFlatTraffic
        expr: |
          group without (cause, severity) (
            object:tidemark_finding:recent{rule="disk_growth_flat_traffic", severity="warning"}
            or
            object:tidemark_finding:recent{rule="disk_growth_flat_traffic", cause="unattributed", bookie=""} and on (pulsar_cluster) (
              deriv(cluster:tidemark_storage_bytes:pinned[14d]) > 0.5 * abs(deriv(cluster:tidemark_storage_bytes:sum[14d]))
                and cluster:tidemark_storage_bytes:pinned > avg_over_time(cluster:tidemark_storage_bytes:pinned[14d])
              or
              deriv(part:tidemark_disk_used_bytes:sum{part="remainder"}[14d])
                > ignoring (part) abs(deriv(part:tidemark_disk_used_bytes:sum{part="topics"}[14d]))
            )
          )
        for: 30m
        keep_firing_for: 2h
        labels:
          severity: warning
        annotations:
          summary: >-
            Disk usage of {{ with $labels.bookie }}bookie {{ . }} in {{ end }}cluster {{ $labels.pulsar_cluster }} is growing while traffic is flat.
          description: >-
            The cause is pinned backlog, uncompacted garbage or unreferenced ledgers. If the growth continues,
            bookies become read-only.
          largest_disk_use: &largest_disk_use >-
            {{ with printf `cluster:tidemark_disk_used_bytes:largest{pulsar_cluster=%q}` $labels.pulsar_cluster | query -}}
            {{ $use := first . }}{{ value $use | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B of
            {{ if eq (label "part" $use) "deleted" }}deleted data that awaits compaction.
            {{- else if label "part" $use }}data that belongs to no known topic.
            {{- else }}topic data in {{ label "pulsar_namespace" $use }} (cause: {{ label "cause" $use }}).{{ end }}
            {{- else }}Unknown.{{ end }}
            {{- with printf `cluster:tidemark_cursor_pinned_bytes:largest{pulsar_cluster=%q}` $labels.pulsar_cluster | query }}
            Largest backlog: {{ . | first | label "group" }} in {{ . | first | label "pulsar_namespace" }}
            ({{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B).{{ end }}
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#disk_growth_flat_traffic
          ui_url: https://tidemark.example.com/#/?cluster={{ urlquery $labels.pulsar_cluster }}

      # Needs no history. A disk that has a forecast raises one of the next two alerts instead.
      - alert: TidemarkDiskNearLimit
        expr: object:tidemark_finding:recent{rule="disk_full_forecast", severity="warning", cause="near_limit"}
        for: 5m
        keep_firing_for: 1h # Lasts until TidemarkDiskFullForecast fires, and covers a bookie restart.
        labels:
          severity: warning
        annotations:
          summary: >-
            A disk of bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} is nearly full.
          description: >-
            A ledger or index disk is close to its usage limit, at which the bookie becomes read-only or fails.
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#disk_full_forecast
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      - alert: TidemarkDiskFullForecast
        expr: group without (severity) (object:tidemark_finding:recent{rule="disk_full_forecast", severity!="info", cause=""})
        for: 30m
        keep_firing_for: 3h
        labels:
          severity: warning
        annotations:
          summary: >-
            Bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} is forecast to run out of disk space.
          description: >-
            When a ledger or index disk is full, the bookie becomes read-only or fails.
            {{- with printf `min(tidemark_bookie_full_timestamp_seconds{bound="expected",pulsar_cluster=%q,bookie=%q}) - time() > 0` $labels.pulsar_cluster $labels.bookie | query }}
            Estimated time left: {{ . | first | value | humanizeDuration | reReplaceAll "^([^ ]+ [^ ]+) .*" "$1" }}.{{ end }}
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#disk_full_forecast
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      # Pages earlier than TidemarkDiskFullSoon, because removing a backlog needs its owner's consent and then a compaction.
      # The 30-minute window keeps two backlogs of similar size from resetting each other's `for`.
      - alert: TidemarkBacklogFillsDisk
        expr: |
          last_over_time(cluster:tidemark_cursor_pinned_bytes:largest[30m])
          and on (pulsar_cluster) (
            sum by (pulsar_cluster) (namespace:tidemark_storage_bytes:backlog)
              > 0.1 * sum by (pulsar_cluster) (last_over_time(tidemark_namespace_storage_bytes[5m]))
          )
          and on (pulsar_cluster) (
            sum by (pulsar_cluster) (last_over_time(tidemark_disk_growth_bytes_per_second{cause=~"pinned|lagging|replication"}[5m]))
              > 0.5 * sum by (pulsar_cluster) (last_over_time(tidemark_disk_growth_bytes_per_second[5m]))
            or
            deriv(cluster:tidemark_storage_bytes:backlog[14d]) > 0.5 * abs(deriv(cluster:tidemark_storage_bytes:sum[14d]))
              and on (pulsar_cluster) object:tidemark_finding:recent{rule="disk_growth_flat_traffic", cause="unattributed"}
          )
          and on (pulsar_cluster) (
            min by (pulsar_cluster, bookie) (last_over_time(tidemark_bookie_full_timestamp_seconds{bound="earliest"}[5m]))
              - on (pulsar_cluster) group_left () max by (pulsar_cluster) (last_over_time(tidemark_snapshot_timestamp_seconds[5m])) < 10 * 86400
            and on (pulsar_cluster, bookie) object:tidemark_finding:recent{rule="disk_full_forecast", severity!="info", cause=""}
          )
        for: 15m
        keep_firing_for: 3h
        labels:
          severity: critical
        annotations:
          summary: >-
            Backlogs are filling the disks of cluster {{ $labels.pulsar_cluster }}. The largest is {{ $labels.group }} in
            {{ $labels.pulsar_namespace }}, which pins {{ $value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B.
          description: >-
            Backlogs cause most of the disk growth. When a disk is full, its bookie becomes read-only or fails.
            {{- with printf `bottomk(1, tidemark_bookie_full_timestamp_seconds{bound="expected",pulsar_cluster=%q}) - time() > 0` $labels.pulsar_cluster | query }}
            Estimated time left on {{ . | first | label "bookie" }}: {{ . | first | value | humanizeDuration | reReplaceAll "^([^ ]+ [^ ]+) .*" "$1" }}.{{ end }}
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkbacklogfillsdisk
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&namespace={{ urlquery $labels.pulsar_namespace }}

      - alert: TidemarkDiskFullSoon
        expr: object:tidemark_finding:recent{rule="disk_full_forecast", severity="critical"}
        for: 1m # A fast fill leaves only minutes.
        keep_firing_for: 6h # Lower traffic at night can push the forecast beyond 24 hours.
        labels:
          severity: critical
        annotations:
          summary: >-
            Bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} will run out of disk space within 24 hours.
          description: >-
            When a ledger or index disk is full, the bookie becomes read-only or fails.
            {{- with printf `min(tidemark_bookie_full_timestamp_seconds{bound="expected",pulsar_cluster=%q,bookie=%q}) - time() > 0` $labels.pulsar_cluster $labels.bookie | query }}
            Estimated time left: {{ . | first | value | humanizeDuration | reReplaceAll "^([^ ]+ [^ ]+) .*" "$1" }}.{{ end }}
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#disk_full_forecast
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      - alert: TidemarkReclaimStuck
        expr: object:tidemark_finding:recent{rule="reclaim_stuck", severity="warning"}
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} does not free the space of deleted data.
          description: >-
            {{ if eq $labels.cause "collector_stopped" }}Its garbage collector has stopped. Restart the bookie.
            {{- else }}Compaction is suspended because the disk is full. Force a compaction.{{ end }}
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#reclaim_stuck
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      - alert: TidemarkReadCacheThrash
        expr: object:tidemark_finding:recent{rule="read_cache_thrash", severity="warning"}
        for: 15m
        keep_firing_for: 30m
        labels:
          severity: warning
        annotations:
          summary: >-
            The read-ahead cache of bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} is thrashing.
          description: >-
            Entries are evicted before they are read. The extra disk reads slow down consumers that are catching up.
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#read_cache_thrash
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      # A shortage that is only forecast raises the alerts about the filling disks instead.
      - alert: TidemarkWritableBookiesLow
        expr: |
          object:tidemark_finding:recent{rule="writable_bookies_low", severity="warning"}
          unless on (pulsar_cluster) (
            object:tidemark_finding:recent{rule="disk_full_forecast", severity!="info", cause=""}
            unless on (pulsar_cluster) object:tidemark_finding:recent{rule=~"bookie_read_only|bookie_unregistered"}
            unless on (pulsar_cluster) tidemark_bookie_up == 0
          )
        for: 15m
        keep_firing_for: 6h # A restarted bookie reports no disk usage for a while.
        labels:
          severity: warning
        annotations:
          summary: >-
            Cluster {{ $labels.pulsar_cluster }} has no spare writable bookie.
          description: >-
            If one more bookie fails or fills up, topics cannot create ledgers and producers fail.
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#writable_bookies_low
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}

      # The next four alerts read tidemark_finding directly. With the five-minute window, a single sample would fire them.
      - alert: TidemarkWritesFail
        expr: group by (pulsar_cluster, rule) (tidemark_finding{rule="writable_bookies_low", severity="critical"})
        for: 1m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            Cluster {{ $labels.pulsar_cluster }} has too few writable bookies.
          description: >-
            Topics cannot create ledgers. Producers fail or hang, and brokers cannot trim old data.
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#writable_bookies_low
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}

      - alert: TidemarkBookieReadOnly
        expr: group by (pulsar_cluster, bookie, rule) (tidemark_finding{rule="bookie_read_only", severity="critical"})
        for: 1m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            Bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} is read-only.
          description: >-
            A ledger or index disk is probably full. The other bookies now fill faster, and producers fail if fewer
            bookies are writable than the ensemble size.
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#bookie_read_only
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      - alert: TidemarkBookieUnregistered
        expr: group by (pulsar_cluster, bookie, rule) (tidemark_finding{rule="bookie_unregistered", severity="critical"})
        for: 3m # A bookie is briefly unregistered while it starts.
        keep_firing_for: 10m
        labels:
          severity: warning # If too few bookies remain, TidemarkWritesFail pages.
        annotations:
          summary: >-
            Bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} is not registered in the metadata store.
          description: >-
            Brokers cannot write to it. Its ledgers have one replica fewer until it returns or autorecovery copies
            them.
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#bookie_unregistered
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      - alert: TidemarkAdminApiStall
        expr: group by (pulsar_cluster, broker, rule) (tidemark_finding{rule="admin_api_stall", severity="warning"})
        for: 3m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            The admin API of broker {{ $labels.broker }} in cluster {{ $labels.pulsar_cluster }} is slow or timing out.
          description: >-
            Client lookups may be affected too. Findings for the topics on this broker may be out of date.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#admin_api_stall
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}

  - name: tidemark-health
    rules:
      # The `up` series of Tidemark's targets. The first clause selects targets that have exported tidemark_build_info.
      # The second adds targets that never started, if their job scrapes only Tidemark.
      - record: instance:tidemark_target:up
        expr: |
          up and on (job, instance) last_over_time(tidemark_build_info[1d])
          or
          up and on (job) last_over_time(tidemark_build_info[1d]) unless on (job) (up == 1 unless on (job, instance) tidemark_build_info)

      - alert: TidemarkDown
        expr: instance:tidemark_target:up == 0
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Prometheus cannot scrape Tidemark instance {{ $labels.instance }}.
          description: >-
            New problems are not detected, and the alerts from this instance will resolve even if their cause
            remains.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkdown

      # The last clause detects sidecars without a companion, and the reverse. The Helm chart sets the sidecar_role label.
      - alert: TidemarkAbsent
        expr: |
          absent_over_time(tidemark_build_info[1d])
          or
          group by (job) (last_over_time(tidemark_build_info[1d])) unless on (job) instance:tidemark_target:up
          or
          count by (job) (group by (job, sidecar_role) (instance:tidemark_target:up{sidecar_role!=""})) == 1
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Prometheus is missing a Tidemark target{{ with $labels.job }} in job {{ . }}{{ end }}.
          description: >-
            Tidemark is not running or is not scraped, so its alerts cannot fire. In sidecar mode, both the sidecars and
            the companion are required.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkabsent

      # The last successful poll is old, or there has been none. The value of tidemark_up is ignored: it stays 1 while a poll hangs.
      - alert: TidemarkSnapshotStale
        expr: |
          time() - tidemark_snapshot_timestamp_seconds > clamp_min(2.5 * tidemark_poll_interval_seconds, 300)
          or
          tidemark_up unless tidemark_snapshot_timestamp_seconds
          or
          group by (job, instance) (tidemark_build_info unless on (job, instance) tidemark_up)
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark instance {{ $labels.instance }} has no recent data from {{ or $labels.pulsar_cluster "its cluster" }}.
          description: >-
            The brokers are unreachable, reject requests or respond too slowly. New problems are not detected, and
            firing alerts may resolve even if their cause remains.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarksnapshotstale
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}

      # If no broker responds, TidemarkSnapshotStale fires instead.
      - alert: TidemarkBrokersPartial
        expr: |
          min by (pulsar_cluster, broker) (last_over_time(tidemark_broker_up[5m])) == 0
          and on (pulsar_cluster) last_over_time(tidemark_up[5m]) == 1
        for: 30m # Allows for a rolling restart.
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark cannot read all topic stats of broker {{ $labels.broker }} in cluster {{ $labels.pulsar_cluster }}.
          description: >-
            New problems on this broker's topics are not detected. Tidemark's log gives the cause.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkbrokerspartial
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}

      # The first clause finds subscriptions that have never had a state, and the second those that keep an outdated one.
      # min_over_time resets `for` whenever a poll has no stale topic.
      - alert: TidemarkTopicsUnknown
        expr: |
          sum by (pulsar_cluster, pulsar_namespace) (last_over_time(tidemark_subscription_cursors{state="unknown"}[5m])) > 0
          or
          sum by (pulsar_cluster) (min_over_time(tidemark_topics_stale[5m])) > 0
        for: 6h # Allows for the first inspection of a large cluster.
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark cannot determine the current state of some topics in {{ with $labels.pulsar_namespace }}namespace {{ . }} of {{ end }}cluster {{ $labels.pulsar_cluster }}.
          description: >-
            Their subscriptions could be abandoned or stuck without an alert. Run `tidemark check` to find out why the
            data is missing.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarktopicsunknown
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}

      # For an unregistered bookie, TidemarkBookieUnregistered fires instead.
      - alert: TidemarkBookiesUnreadable
        expr: |
          max by (pulsar_cluster, bookie) (last_over_time(tidemark_bookie_up[5m])) == 0
          unless on (pulsar_cluster, bookie) last_over_time(tidemark_bookie_state[5m]) == -1
        for: 30m # Allows for a rolling restart.
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark cannot read the metrics of bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }}.
          description: >-
            The bookie could fill up or become read-only without an alert.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkbookiesunreadable
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      # TidemarkSubscriptionAbandoned does not use tidemark_finding, so the limit does not affect it. Idle findings have
      # no alert, even as suspects.
      - alert: TidemarkFindingsOverflow
        expr: sum by (pulsar_cluster, rule) (last_over_time(tidemark_findings_overflow{rule!~"abandoned|idle", severity!="info"}[5m])) > 0
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} {{ $labels.rule }} findings in cluster {{ $labels.pulsar_cluster }} have no alert of their own.
          description: >-
            The rule has more findings than metrics.max_finding_series allows. /api/v1/findings lists all of them.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkfindingsoverflow
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}

      - alert: TidemarkHistoryFull
        expr: |
          last_over_time(tidemark_history_untracked[5m]) > 0
          or
          sum without (tenant, pulsar_namespace, state) (last_over_time(tidemark_topics{state="untracked"}[5m])) > 0
          or
          last_over_time(tidemark_memory_limited_topics[5m]) > 0
        for: 1h
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark instance {{ $labels.instance }} cannot fully monitor {{ $value }} {{ or $labels.kind "topics" }} in cluster {{ $labels.pulsar_cluster }}.
          description: >-
            It has reached memory.max_bytes. Abandoned subscriptions and other problems may raise no alert.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkhistoryfull
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}

      # The state file is an hour and at least two polls behind, or no write has ever succeeded.
      - alert: TidemarkStateNotWritten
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
          summary: >-
            Tidemark instance {{ $labels.instance }} cannot write its state file for cluster {{ $labels.pulsar_cluster }}.
          description: >-
            Monitoring continues, but a restart would lose recent history and delay the detection of abandoned
            subscriptions.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkstatenotwritten
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}

      # A shard is missing or duplicated, or the instances disagree on the number of shards.
      - alert: TidemarkShardsIncomplete
        expr: |
          count by (pulsar_cluster) (tidemark_shards) != min by (pulsar_cluster) (tidemark_shards)
          or
          count by (pulsar_cluster) (group by (pulsar_cluster, shard) (tidemark_shards)) != max by (pulsar_cluster) (tidemark_shards)
        for: 15m # Allows for a rolling update.
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The Tidemark shards for cluster {{ $labels.pulsar_cluster }} are incomplete or duplicated.
          description: >-
            Some namespaces are not monitored, or are counted twice.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkshardsincomplete
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}

      - alert: TidemarkTopicsLoaded
        expr: increase(tidemark_topics_loaded_total[30m]) > 0
        for: 0m
        keep_firing_for: 5m
        labels:
          severity: info
        annotations:
          summary: >-
            Tidemark instance {{ $labels.instance }} may have caused a topic load in cluster {{ $labels.pulsar_cluster }}.
          description: >-
            A topic load writes metadata and resets the broker's last-activity timestamps. An occasional load is
            harmless; report frequent ones as a bug.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarktopicsloaded
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}
