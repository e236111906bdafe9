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
      # It is therefore unknown while another instance waits for the sizes of its topics.
      - record: part:tidemark_disk_used_bytes:sum
        expr: |
          sum by (pulsar_cluster, part) (tidemark_disk_used_bytes{part!="remainder"})
            and on (pulsar_cluster) (tidemark_disk_used_bytes{part="remainder"} or tidemark_namespace_unmeasured_topics > 0)
          or
          max by (pulsar_cluster, part) (tidemark_disk_used_bytes{part="remainder"}) - on (pulsar_cluster) group_left () (
            sum by (pulsar_cluster) (tidemark_disk_used_bytes{part="topics"})
            - sum by (pulsar_cluster) (tidemark_disk_used_bytes{part="topics"} and ignoring (part) tidemark_disk_used_bytes{part="remainder"})
          )
          unless on (pulsar_cluster) (tidemark_topics{state="pending"} > 0 unless on (pulsar_cluster, instance) tidemark_disk_used_bytes)
      - record: namespace:tidemark_oldest_abandoned_timestamp_seconds:min
        expr: min by (pulsar_cluster, tenant, pulsar_namespace) (tidemark_oldest_abandoned_timestamp_seconds)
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

  # vmalert sees a recorded series one evaluation late. A recording rule that decides an alert's labels must therefore
  # read only scraped series.
  - name: tidemark-findings
    rules:
      # The size floor of TidemarkSubscriptionAbandoned, in bytes.
      - record: tidemark:abandoned_alert_min_bytes
        expr: vector(50000000)

      # One series per finding, without target labels, so that an alert survives a pod restart or a topic's move to
      # another sidecar. The five-minute window keeps a failed scrape or a slow poll from resetting `for`.
      - record: object:tidemark_finding:recent
        expr: |
          group by (pulsar_cluster, tenant, pulsar_namespace, topic, subscription, group, subscription_owner, bookie, broker, cause, rule, severity) (
            last_over_time(tidemark_finding[5m])
          )

      # The window applies only to a group that is missing, so that a subscription that changes its state counts once.
      - record: group:tidemark_group_subscriptions:sum
        expr: |
          sum by (pulsar_cluster, tenant, pulsar_namespace, group, subscription_owner, state) (
            tidemark_group_subscriptions or ignoring (state) last_over_time(tidemark_group_subscriptions[5m])
          )

      # Bytes that each subscription name, or group of generated names, pins in a namespace: the larger of two lower
      # bounds. The first lacks the cursors that are in use, and the second those beyond the series limits.
      # Cursors of one topic pin the same bytes, so only the largest counts.
      - record: group:tidemark_cursor_pinned_bytes:sum
        expr: |
          max without (source) (
            label_replace(sum by (pulsar_cluster, tenant, pulsar_namespace, group) (last_over_time(tidemark_group_pinned_bytes[5m])), "source", "group", "group", ".*")
            or
            sum without (topic) (
              max by (pulsar_cluster, tenant, pulsar_namespace, topic, group) (
                group without (job, instance) (last_over_time(tidemark_finding[5m])) * on (pulsar_cluster, topic, subscription) group_left ()
                  max by (pulsar_cluster, topic, subscription) (last_over_time(tidemark_cursor_pinned_bytes[5m]))
                or on (pulsar_cluster, topic, subscription)
                label_replace(last_over_time(tidemark_cursor_pinned_bytes[5m]), "group", "$1", "subscription", "(.+)")
              )
            )
          )

      # The part that subscriptions without a consumer pin, or the total if that part is unknown.
      - record: group:tidemark_pinned_bytes:sum
        expr: |
          sum by (pulsar_cluster, tenant, pulsar_namespace, group) (last_over_time(tidemark_group_pinned_bytes[5m]))
          or group:tidemark_cursor_pinned_bytes:sum

      # The size of each namespace's backlogs on the bookies.
      - record: namespace:tidemark_storage_bytes:backlog
        expr: |
          sum by (pulsar_cluster, pulsar_namespace) (
            last_over_time(tidemark_namespace_storage_bytes{cause=~"pinned|idle|lagging|replication"}[5m])
          )

      # Only for shards and sidecars, which each see a part of the topics. Seconds until a ledger disk reaches its limit:
      # free share * size of all disks / growth of all topics. It assumes disks of equal size, and that the consumers of
      # young backlogs return. min_over_time keeps a topic that moves between sidecars from counting twice.
      - record: dir:tidemark_disk_full_in_seconds:sharded
        expr: |
          min by (pulsar_cluster, bookie, dir) (tidemark_bookie_dir_usage_limit_ratio - tidemark_bookie_dir_usage_ratio{dir!~"index:.*"})
          * on (pulsar_cluster) group_left () (
            sum by (pulsar_cluster) (tidemark_disk_used_bytes and ignoring (part) tidemark_disk_used_bytes{part="remainder"})
            / avg by (pulsar_cluster) (tidemark_bookie_dir_usage_ratio{dir!~"index:.*"})
            / (sum by (pulsar_cluster) (
              min_over_time(tidemark_disk_growth_bytes_per_second{cause!~"idle|unattributed"}[10m]) and tidemark_disk_growth_bytes_per_second
            ) > 0)
            and on (pulsar_cluster) tidemark_disk_growth_bytes_per_second{cause="unattributed"}
          )
          and on (pulsar_cluster, bookie) tidemark_bookie_state == 1

      # An instance has been missing for 5 to 60 minutes, or has started and does not know the sizes of its topics yet.
      # A firing disk alert continues during that time. `keep_firing_for` alone cannot tell a restart from a cleanup.
      - record: cluster:tidemark_instances:restarting
        expr: |
          group by (pulsar_cluster) (
            last_over_time(tidemark_snapshot_timestamp_seconds[1h]) unless last_over_time(tidemark_snapshot_timestamp_seconds[5m])
            or
            tidemark_topics{state="pending"} > 0 unless on (pulsar_cluster, instance) tidemark_namespace_storage_bytes
          )

      # Only annotations use the next two rules.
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

      # One alert per subscription name and namespace. Generated names, such as worker-1 and worker-2, share an alert.
      # A group is skipped if its measured size is small. Groups beyond metrics.max_cursor_series have no name and no
      # size, so the size of their namespace counts.
      # An owner's small groups also alert if they reach the floor together. Groups of one topic pin the same bytes, so
      # their namespaces must reach it too.
      - alert: TidemarkSubscriptionAbandoned
        expr: |
          sum without (state) (group:tidemark_group_subscriptions:sum{state=~"abandoned|suspect"})
          unless on (pulsar_cluster, pulsar_namespace, group)
          max by (pulsar_cluster, pulsar_namespace, group) (
            group:tidemark_pinned_bytes:sum
            or sum by (pulsar_cluster, pulsar_namespace, group) (last_over_time(tidemark_group_reclaimable_bytes[5m]))
            or sum by (pulsar_cluster, pulsar_namespace) (last_over_time(tidemark_namespace_pinned_bytes[5m]))
          ) < scalar(tidemark:abandoned_alert_min_bytes)
          or
          sum without (state) (group:tidemark_group_subscriptions:sum{state=~"abandoned|suspect"})
          and on (pulsar_cluster, tenant, subscription_owner) (
            sum by (pulsar_cluster, tenant, subscription_owner) (
              group without (state) (group:tidemark_group_subscriptions:sum{state=~"abandoned|suspect"})
              * on (pulsar_cluster, tenant, pulsar_namespace, group) group_left ()
              (group:tidemark_pinned_bytes:sum < scalar(tidemark:abandoned_alert_min_bytes))
            ) >= scalar(tidemark:abandoned_alert_min_bytes)
            unless
            sum by (pulsar_cluster, tenant, subscription_owner) (
              group without (state, group) (group:tidemark_group_subscriptions:sum{state=~"abandoned|suspect"})
              * on (pulsar_cluster, pulsar_namespace) group_left ()
              sum by (pulsar_cluster, pulsar_namespace) (last_over_time(tidemark_namespace_pinned_bytes[5m]))
            ) < scalar(tidemark:abandoned_alert_min_bytes)
          )
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }}
            {{- if printf `group:tidemark_group_subscriptions:sum{state="suspect",pulsar_cluster=%q,pulsar_namespace=%q,group=%q,subscription_owner=%q}`
            $labels.pulsar_cluster $labels.pulsar_namespace $labels.group $labels.subscription_owner | query }} possibly{{ end }}
            abandoned subscription{{ if gt $value 1.0 }}s{{ end }}{{ with $labels.group }} named {{ . }}{{ end }} in {{ $labels.pulsar_namespace }}.
          description: >-
            No consumer is connected, and no recent use is known. Unsubscribe if the backlog is not needed.
            {{- with printf `group:tidemark_pinned_bytes:sum{pulsar_cluster=%q,pulsar_namespace=%q,group=%q}` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            The backlog pins {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B.{{ end }}
            {{- with printf `sum(tidemark_group_reclaimable_bytes{pulsar_cluster=%q,pulsar_namespace=%q,group=%q}) > 0` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            The default cleanup plan would free {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B.{{ end }}
            {{- with printf `sum(tidemark_group_reclaimable_offloaded_bytes{pulsar_cluster=%q,pulsar_namespace=%q,group=%q})` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            Of that, {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B is in tiered storage.{{ end }}
          # The same for all alerts of a tenant and owner, so it is among the CommonAnnotations of their notification.
          largest_groups: &largest_groups >-
            {{ range $index, $group := printf `sort_desc(topk(5, group:tidemark_pinned_bytes:sum{pulsar_cluster=%q,tenant=%q}
            and on (pulsar_namespace, group) group:tidemark_group_subscriptions:sum{state=~"abandoned|suspect",pulsar_cluster=%[1]q,tenant=%[2]q,subscription_owner=%[3]q}))`
            $labels.pulsar_cluster $labels.tenant $labels.subscription_owner | query }}{{ if $index }}, {{ end }}
            {{- label "group" $group }} in {{ label "pulsar_namespace" $group }} ({{ value $group | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B){{ end }}
          runbook_url: https://runbooks.example.com/tidemark/abandoned.md#abandoned
          ui_url: https://tidemark.example.com/#/subscriptions?cluster={{ urlquery $labels.pulsar_cluster }}&namespace={{ urlquery $labels.pulsar_namespace }}&group={{ urlquery $labels.group }}

      - alert: TidemarkSubscriptionCountGrowth
        expr: group without (rule) (object:tidemark_finding:recent{rule="subscription_count_growth"})
        for: 15m # The same as TidemarkSubscriptionAbandoned, so that they share a notification.
        keep_firing_for: 1h # Covers a broker outage. Tidemark itself holds the finding until a cleanup.
        labels:
          severity: warning
        annotations:
          summary: >-
            Subscriptions{{ with $labels.group }} named {{ . }}{{ end }} are accumulating without a consumer in {{ $labels.pulsar_namespace }}.
          description: >-
            Each one retains every new message. If a client creates one on each start, give it a stable subscription
            name, or use a reader.
          largest_groups: *largest_groups
          runbook_url: https://runbooks.example.com/tidemark/abandoned.md#subscription_count_growth
          ui_url: https://tidemark.example.com/#/subscriptions?cluster={{ urlquery $labels.pulsar_cluster }}&namespace={{ urlquery $labels.pulsar_namespace }}&group={{ urlquery $labels.group }}&state=abandoned,suspect,unused,idle

      - alert: TidemarkConsumerBehind
        expr: object:tidemark_finding:recent{rule=~"ack_hole|unacked_blocked|lagging", severity="warning"}
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Cursor {{ $labels.subscription }} on {{ $labels.topic }}
            {{ if eq $labels.rule "ack_hole" }}is stuck at an unacknowledged message.
            {{- else if eq $labels.rule "lagging" }}is not keeping up with producers.
            {{- else }}has consumers that do not acknowledge.{{ end }}
          description: >-
            The broker retains all data from the oldest unacknowledged message onward.
            Check the {{ if match "^pulsar[.]repl[.]" $labels.subscription }}connection to the remote cluster{{ else }}consumers{{ end }}.
          pinned_storage: &pinned_storage >-
            {{ with printf `max(tidemark_cursor_pinned_bytes{pulsar_cluster=%q,topic=%q,subscription=%q})`
            $labels.pulsar_cluster $labels.topic $labels.subscription | query }}{{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B{{ else }}unknown{{ end }}
          runbook_url: https://runbooks.example.com/tidemark/stuck.md#tidemarkconsumerbehind
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      # A leftover replicator is also stalled. Only the more specific finding alerts.
      - alert: TidemarkCursorFault
        expr: |
          group without (severity) (
            object:tidemark_finding:recent{rule=~"leftover_replicator|dangling_position|position_not_persisted", severity!="info"}
            or on (pulsar_cluster, topic, subscription) object:tidemark_finding:recent{rule="stalled", severity!="info"}
          )
        for: 20m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Cursor {{ $labels.subscription }} on {{ $labels.topic }}
            {{ if eq $labels.rule "stalled" }}has a backlog but is not advancing.
            {{- else if eq $labels.rule "leftover_replicator" }}targets a cluster that was removed from replication.
            {{- else if eq $labels.rule "dangling_position" }}points to a deleted ledger.
            {{- else }}advances, but its position is not being saved.{{ end }}
          description: >-
            {{ if eq $labels.rule "position_not_persisted" }}After a broker restart, acknowledged messages will be delivered again.
            {{- else }}The topic retains every new message.{{ end }}
            {{ if eq $labels.rule "leftover_replicator" }}Confirm that no topic policy replicates to that cluster, then unload and
            load the topic so that the broker deletes the cursor.{{ else }}Search the broker log for the topic.{{ end }}
          pinned_storage: *pinned_storage
          runbook_url: https://runbooks.example.com/tidemark/stuck.md#tidemarkcursorfault
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkDataNotDeleted
        expr: object:tidemark_finding:recent{rule=~"held_without_cursor|ttl_overdue|expiration_ineffective", severity="warning"}
        for: 30m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if eq $labels.rule "ttl_overdue" }}Subscription {{ $labels.subscription }} on {{ $labels.topic }} has messages older than the TTL
            {{- else if eq $labels.rule "held_without_cursor" }}Topic {{ $labels.topic }} retains data that no subscription needs
            {{- else }}Inactive subscriptions in {{ $labels.pulsar_namespace }} are not expiring{{ end }}
            {{- with $labels.cause }} (cause: {{ . }}){{ end }}.
          description: >-
            The brokers keep data that they should have deleted. It uses storage and may violate retention requirements.
          runbook_url: https://runbooks.example.com/tidemark/storage.md#tidemarkdatanotdeleted
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}&namespace={{ urlquery $labels.pulsar_namespace }}

      - alert: TidemarkMessagesMayExpire
        expr: object:tidemark_finding:recent{rule=~"expiration_at_risk|delayed_outlives_ttl", severity="warning"}
        for: 3m # Expired messages cannot be recovered.
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if eq $labels.rule "expiration_at_risk" }}Subscription {{ $labels.subscription }} on {{ $labels.topic }} may expire while it is still needed.
            {{- else }}Delayed messages for {{ $labels.subscription }} on {{ $labels.topic }} may expire before delivery.{{ end }}
          description: >-
            {{ if eq $labels.rule "expiration_at_risk" }}Raise the subscription expiration time above 1.5 times the consumer's longest pause.
            {{- else }}Raise the TTL above the longest delivery delay.{{ end }}
          runbook_url: https://runbooks.example.com/tidemark/policies.md#tidemarkmessagesmayexpire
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
          runbook_url: https://runbooks.example.com/tidemark/policies.md#delayed_outlives_ttl
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkBacklogQuota
        expr: group without (severity) (object:tidemark_finding:recent{rule=~"quota_forecast|quota_eviction", severity!="info", cause!="blocks_producers"})
        for: 15m
        keep_firing_for: 2h # Covers the move of a topic to another broker.
        labels:
          severity: warning
        annotations:
          summary: >-
            Topic {{ $labels.topic }}
            {{ if eq $labels.rule "quota_eviction" }}is near or at a backlog quota that discards unread messages{{ with $labels.subscription }} of {{ . }}{{ end }}.
            {{- else }}is approaching a backlog quota that stops its producers.{{ end }}
          description: >-
            Consume or remove the oldest backlog, or raise the quota.
          runbook_url: https://runbooks.example.com/tidemark/policies.md#tidemarkbacklogquota
          ui_url: https://tidemark.example.com/#/topic?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}

      - alert: TidemarkNotice
        expr: |
          object:tidemark_finding:recent{rule=~"growth_without_publishers|stale_topic_metadata|ttl_retention", severity="info"}
          or
          object:tidemark_finding:recent{rule="reclaim_pending", severity="info", cause="compaction_suspended"}
          or
          increase(tidemark_topics_loaded_total[90m]) > 0
        for: 1h
        keep_firing_for: 1h # After a restart, Tidemark must read the topic lists twice.
        labels:
          severity: info
        annotations:
          summary: >-
            {{ if eq $labels.rule "growth_without_publishers" }}Topic {{ $labels.topic }} is growing faster than producers publish.
            {{- else if eq $labels.cause "empty_topics" }}Most topics in {{ $labels.pulsar_namespace }} look empty and unused.
            {{- else if eq $labels.rule "stale_topic_metadata" }}Topic metadata in {{ $labels.pulsar_namespace }} is inconsistent (cause: {{ $labels.cause }}).
            {{- else if eq $labels.rule "ttl_retention" }}Namespace {{ $labels.pulsar_namespace }} stores {{ $labels.cause }} data that is older than its policies allow.
            {{- else if eq $labels.rule "reclaim_pending" }}Compaction is suspended on bookie {{ $labels.bookie }}.
            {{- else }}Tidemark instance {{ $labels.instance }} may have caused a topic load in cluster {{ $labels.pulsar_cluster }}.{{ end }}
          description: >-
            Review this during routine maintenance.
          runbook_url: https://runbooks.example.com/tidemark/storage.md#tidemarknotice
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}&namespace={{ urlquery $labels.pulsar_namespace }}

      # The next three alerts are the stages of a filling disk. Each is one alert per cluster and follows the severity of
      # the daemon's finding. A later stage fires sooner and resolves later than the stages that it inhibits.
      #
      # A shard or companion reports the growth as unattributed. It is then a leak if the pinned backlogs of all instances
      # explain more than half of it, or if the remainder grows faster than the topics. 14d is the default detect.disk_window.
      - alert: TidemarkDiskGrowthFlatTraffic
        expr: |
          group by (pulsar_cluster) (
            object:tidemark_finding:recent{rule="disk_growth_flat_traffic", severity="warning"}
            or
            object:tidemark_finding:recent{rule="disk_growth_flat_traffic", cause="unattributed"} and on (pulsar_cluster) (
              sum by (pulsar_cluster) (last_over_time(tidemark_disk_growth_bytes_per_second{cause="pinned"}[5m]))
                > 0.5 * max by (pulsar_cluster) (last_over_time(tidemark_disk_growth_bytes_per_second{cause="unattributed"}[5m]) > 0)
              or
              deriv(part:tidemark_disk_used_bytes:sum{part="remainder"}[14d])
                > ignoring (part) abs(deriv(part:tidemark_disk_used_bytes:sum{part="topics"}[14d]))
            )
            or
            ALERTS{alertname="TidemarkDiskGrowthFlatTraffic", alertstate="firing"} and on (pulsar_cluster) cluster:tidemark_instances:restarting
          )
        for: 30m
        keep_firing_for: 4m
        labels:
          severity: warning
        annotations:
          summary: >-
            Disk usage in cluster {{ $labels.pulsar_cluster }} is growing while traffic is flat.
          description: >-
            If the growth continues, bookies become read-only.
            {{- with printf `tidemark_finding{rule="disk_growth_flat_traffic",cause!="",pulsar_cluster=%q}` $labels.pulsar_cluster | query }}
            Cause: {{ . | first | label "cause" }}.{{ end }}
            {{- with printf `topk(1, 86400 * sum by (pulsar_namespace) (tidemark_namespace_disk_growth_bytes_per_second{pulsar_cluster=%q}) > 0)` $labels.pulsar_cluster | query }}
            The fastest-growing namespace is {{ . | first | label "pulsar_namespace" }}, at
            {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B per day.{{ end }}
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

      # The ticket. It stays open while the page fires. TidemarkReclaimStuck covers a disk that is nearly full of deleted
      # data, but a collector can stop at any usage. Only the date of shards and sidecars needs thresholds here.
      - alert: TidemarkDiskFullForecast
        expr: |
          group by (pulsar_cluster) (
            tidemark_finding{rule="disk_full_forecast", severity!="info", cause=""}
            or
            tidemark_finding{rule="disk_full_forecast", severity!="info", cause="near_limit"}
              unless on (pulsar_cluster, bookie) tidemark_finding{rule="reclaim_stuck", severity="warning", cause!="collector_stopped"}
            or
            dir:tidemark_disk_full_in_seconds:sharded < 10 * 86400
            or
            ALERTS{alertname="TidemarkDiskFullForecast", alertstate="firing"}
              and on (pulsar_cluster) (cluster:tidemark_instances:restarting or dir:tidemark_disk_full_in_seconds:sharded < 12 * 86400)
          )
        for: 5m
        keep_firing_for: 12m
        labels:
          severity: warning
        annotations:
          summary: >-
            A bookie in cluster {{ $labels.pulsar_cluster }} is running out of disk space.
          description: &disk_outlook >-
            When a ledger or index disk is full, the bookie becomes read-only or fails.
            {{- with printf `bottomk(1, clamp_min(dir:tidemark_disk_full_in_seconds:sharded{pulsar_cluster=%q}
            or tidemark_bookie_full_timestamp_seconds{pulsar_cluster=%[1]q} - scalar(max(tidemark_snapshot_timestamp_seconds{pulsar_cluster=%[1]q})), 0)
            unless on (bookie) tidemark_bookie_state{pulsar_cluster=%[1]q} != 1)` $labels.pulsar_cluster | query }}
            Disk {{ . | first | label "dir" }} of bookie {{ . | first | label "bookie" }} fills first.
            Estimated time left: {{ . | first | value | humanizeDuration | reReplaceAll "^([^ ]+ [^ ]+) .*" "$1" }}.
            This can assume that an idle consumer does not return; the finding says which.{{ end }}
            {{- with printf `topk(1, 100 * tidemark_bookie_dir_usage_ratio{pulsar_cluster=%q})` $labels.pulsar_cluster | query }}
            The fullest disk is at {{ . | first | value | printf "%.0f" }}%, on bookie {{ . | first | label "bookie" }}.{{ end }}
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#disk_full_forecast
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}

      # The page. When a bookie becomes read-only, TidemarkBookieReadOnly pages, and this alert covers the other bookies.
      - alert: TidemarkDiskFullSoon
        expr: |
          group by (pulsar_cluster) (
            tidemark_finding{rule="disk_full_forecast", severity="critical"}
            or
            dir:tidemark_disk_full_in_seconds:sharded < 3 * 86400
            or
            ALERTS{alertname="TidemarkDiskFullSoon", alertstate="firing"}
              and on (pulsar_cluster) (cluster:tidemark_instances:restarting or dir:tidemark_disk_full_in_seconds:sharded < 4 * 86400)
          )
        for: 2m # A fast fill leaves only minutes.
        keep_firing_for: 15m
        labels:
          severity: critical
        annotations:
          summary: >-
            A bookie in cluster {{ $labels.pulsar_cluster }} is forecast to run out of disk space within about three days.
          description: *disk_outlook
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#disk_full_forecast
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}

      - alert: TidemarkReclaimStuck
        expr: object:tidemark_finding:recent{rule="reclaim_stuck", severity="warning"}
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} is not freeing the space of deleted data.
          description: >-
            {{ if eq $labels.cause "collector_stopped" }}Its garbage collector has stopped. Restart the bookie, and then force a compaction.
            {{- else }}The disk is nearly full, which suspends compaction. Force a compaction.{{ end }}
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#reclaim_stuck
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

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

      # The next four alerts read tidemark_finding directly. With the five-minute window, a single sample would fire them.
      #
      # The lack of a spare bookie alerts after ten minutes, unless this alert already names a bookie.
      # A shortage that is only forecast raises the alerts about the filling disks instead.
      - alert: TidemarkBookieLost
        expr: |
          group by (pulsar_cluster, bookie, rule) (tidemark_finding{rule="bookie_unregistered", severity="critical"})
          or
          group by (pulsar_cluster, rule) (tidemark_finding{rule="writable_bookies_low", severity="warning"})
          and on (pulsar_cluster) object:tidemark_finding:recent{rule="writable_bookies_low"} offset 7m
          unless on (pulsar_cluster) ALERTS{alertname="TidemarkBookieLost", alertstate="firing", bookie!=""}
          unless on (pulsar_cluster) (
            object:tidemark_finding:recent{rule="disk_full_forecast", severity!="info", cause=""}
            unless on (pulsar_cluster) object:tidemark_finding:recent{rule=~"bookie_read_only|bookie_unregistered"}
            unless on (pulsar_cluster) tidemark_bookie_up == 0
          )
        for: 3m # A bookie is briefly unregistered while it starts.
        keep_firing_for: 10m
        labels:
          severity: warning # If too few bookies remain, TidemarkWritesFail pages.
        annotations:
          summary: >-
            {{ with $labels.bookie }}Bookie {{ . }} in cluster {{ $labels.pulsar_cluster }} is not registered in the metadata store.
            {{- if printf `object:tidemark_finding:recent{rule="writable_bookies_low",pulsar_cluster=%q}` $labels.pulsar_cluster | query }}
            The cluster is running out of writable bookies.{{ end }}
            {{- else }}Cluster {{ $labels.pulsar_cluster }} has no spare writable bookie.{{ end }}
          description: >-
            Restore or replace the bookie. Producers fail if fewer bookies are writable than the ensemble size.
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkbookielost
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      # A backlog quota pages after three minutes, because it may hold producers briefly while a consumer catches up.
      - alert: TidemarkWritesFail
        expr: |
          group by (pulsar_cluster, rule) (tidemark_finding{rule="writable_bookies_low", severity="critical"})
          or
          group without (severity) (object:tidemark_finding:recent{rule="quota_forecast", cause="blocks_producers", severity!="info"} offset 2m)
          and on (pulsar_cluster, topic, subscription) tidemark_finding{rule="quota_forecast", cause="blocks_producers"}
        for: 1m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.topic }}Topic {{ . }} has reached its backlog quota, which stops its producers.
            {{- with $labels.subscription }} The backlog belongs to {{ . }}.{{ end }}
            {{- else }}Cluster {{ $labels.pulsar_cluster }} has too few writable bookies.{{ end }}
          description: >-
            {{ if $labels.topic }}Consume or remove the oldest backlog, or raise the quota.
            {{- else }}Topics cannot create ledgers. Producers fail or hang, and brokers cannot trim old data.{{ end }}
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#writable_bookies_low
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}

      - alert: TidemarkBookieReadOnly
        expr: group by (pulsar_cluster, bookie, rule) (tidemark_finding{rule="bookie_read_only", severity="critical"})
        for: 2m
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

      - alert: TidemarkAdminApiStall
        expr: group by (pulsar_cluster, broker, rule) (tidemark_finding{rule="admin_api_stall", severity="warning"})
        for: 3m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if $labels.broker }}The admin API of broker {{ $labels.broker }} in cluster {{ $labels.pulsar_cluster }} is slow or timing out.
            {{- else }}The metadata store of cluster {{ $labels.pulsar_cluster }} appears to be down.{{ end }}
          description: >-
            Client lookups may be affected too. Findings for the affected topics may be out of date.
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

      # In order: a target is down; there has been none for a day; a job has lost its targets; sidecars have no companion,
      # or the reverse (the Helm chart sets sidecar_role); a shard is missing, duplicated or misconfigured.
      - alert: TidemarkDown
        expr: |
          instance:tidemark_target:up == 0
          or
          absent_over_time(tidemark_build_info[1d])
          or
          group by (job) (last_over_time(tidemark_build_info[1d])) unless on (job) instance:tidemark_target:up
          or
          count by (job) (group by (job, sidecar_role) (instance:tidemark_target:up{sidecar_role!=""})) == 1
          or
          (
            count by (pulsar_cluster) (group by (pulsar_cluster, shard) (last_over_time(tidemark_shards[10m]))) < max by (pulsar_cluster) (tidemark_shards)
            unless on () instance:tidemark_target:up == 0
          )
          or
          count by (pulsar_cluster) (tidemark_shards and tidemark_shards offset 10m) > min by (pulsar_cluster) (tidemark_shards)
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if $labels.instance }}Prometheus cannot scrape Tidemark instance {{ $labels.instance }}.
            {{- else if $labels.pulsar_cluster }}The Tidemark shards for cluster {{ $labels.pulsar_cluster }} are incomplete or duplicated.
            {{- else }}Prometheus is missing a Tidemark target{{ with $labels.job }} in job {{ . }}{{ end }}.{{ end }}
          description: >-
            A missing instance detects no problems, and its alerts resolve even if their cause remains. Check the
            deployment and the scrape configuration.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkdown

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

      # If no broker responds, TidemarkSnapshotStale fires instead. For an unregistered bookie, TidemarkBookieLost does.
      # Topics alert only if no broker explains them. min_over_time resets `for` whenever a poll has read them all.
      - alert: TidemarkReadsFail
        expr: |
          min by (pulsar_cluster, broker) (last_over_time(tidemark_broker_up[5m])) == 0
          and on (pulsar_cluster) last_over_time(tidemark_up[5m]) == 1
          or on (pulsar_cluster)
          sum by (pulsar_cluster) (min_over_time(tidemark_topics{state="unknown"}[5m])) > 0
          or on (pulsar_cluster)
          sum by (pulsar_cluster) (min_over_time(tidemark_topics_stale[5m])) > 0
          unless on (pulsar_cluster) max_over_time(tidemark_topics{state="pending"}[5m]) > 0
          or
          max by (pulsar_cluster, bookie) (last_over_time(tidemark_bookie_up[5m])) == 0
          unless on (pulsar_cluster, bookie) last_over_time(tidemark_bookie_state[5m]) == -1
        for: 30m # Allows for a rolling restart.
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark cannot read
            {{ if $labels.broker }}all topic stats of broker {{ $labels.broker }}
            {{- else if $labels.bookie }}the metrics of bookie {{ $labels.bookie }}
            {{- else }}the current state of {{ $value }} topic{{ if gt $value 1.0 }}s{{ end }}{{ end }} in cluster {{ $labels.pulsar_cluster }}.
          description: >-
            Problems there raise no alert. Run `tidemark check` to find the cause.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkreadsfail
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}

      - alert: TidemarkTopicsNotReadYet
        expr: sum by (pulsar_cluster) (min_over_time(tidemark_topics{state="pending"}[5m])) > 0
        for: 6h # Allows for the first pass over a large cluster.
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark has not yet read {{ $value }} topic{{ if gt $value 1.0 }}s{{ end }} in cluster {{ $labels.pulsar_cluster }}.
          description: >-
            Their requests have not failed, but the queue has not emptied for six hours. Check the latency of the metadata store.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarktopicsnotreadyet
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}

      # TidemarkSubscriptionAbandoned does not use tidemark_finding, so the series limit does not affect it.
      - alert: TidemarkLimitReached
        expr: |
          sum by (pulsar_cluster, rule) (last_over_time(tidemark_findings_overflow{rule!~"abandoned|suspect", severity!="info"}[5m])) > 0
          or
          last_over_time(tidemark_history_untracked[5m]) > 0
          or
          sum without (tenant, pulsar_namespace, state) (last_over_time(tidemark_topics{state="untracked"}[5m])) > 0
          or
          last_over_time(tidemark_memory_limited_topics[5m]) > 0
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if $labels.rule }}{{ $value }} {{ $labels.rule }} findings in cluster {{ $labels.pulsar_cluster }} have no alert of their own.
            {{- else }}Tidemark instance {{ $labels.instance }} cannot fully monitor {{ $value }} {{ or $labels.kind "topics" }} in cluster {{ $labels.pulsar_cluster }}.{{ end }}
          description: >-
            Some problems raise no alert. Raise {{ if $labels.rule }}metrics.max_finding_series{{ else }}memory.max_bytes{{ end }}.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarklimitreached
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
