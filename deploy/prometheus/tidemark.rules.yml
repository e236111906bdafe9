# Recording and alerting rules for Tidemark. They work under any job name and need Prometheus 2.42 or later.
#
# Every runbook_url starts with the same placeholder. Replace it with the address where you publish docs/runbooks:
#   sed 's|https://runbooks.example.com/tidemark|https://YOUR-HOST/docs/runbooks|' tidemark.rules.yml
# Likewise, replace https://tidemark.example.com in every ui_url with the address of Tidemark's web UI.
#
# The daemon decides what is wrong and how urgent it is. A rule only selects a series, waits, and words the alert.
# alertmanager.example.yml decides which alert replaces another. No alert has an `instance` label, so each one
# continues when a pod gets a new address.
#
# An alert outlasts its cause, and Prometheus keeps the annotations of the last evaluation that returned the alert.
# So an expression goes on to return 0 for some minutes after the cause has ended. The summary then starts with
# "No longer reported", and the other texts are empty. An alert without that step has no figure, and uses the past tense.
#
# Annotations use the units of the web UI: the pipelines around `humanize` print "20.7 GB" and "6d 3h".
groups:
  - name: tidemark-findings
    rules:
      # The size floor of TidemarkSubscriptionAbandoned, in bytes.
      - record: tidemark:abandoned_alert_min_bytes
        expr: vector(50000000)

      # The clusters whose shards all report. Elsewhere, a missing series does not mean that its problem has ended.
      - record: cluster:tidemark_up:complete
        expr: count by (pulsar_cluster) (tidemark_up == 1) >= max by (pulsar_cluster) (tidemark_shards)

      # One series per finding, without target labels. The window keeps a failed scrape from resetting `for`.
      # The value is 1, or 0 once the finding has ended.
      # Alerts that must not fire for a brief finding read tidemark_finding instead.
      - record: object:tidemark_finding:recent
        expr: |
          max by (pulsar_cluster, tenant, pulsar_namespace, topic, subscription, group, subscription_owner, bookie, broker, cause, rule, severity) (
            0 * last_over_time(tidemark_finding[5m]) unless tidemark_finding and on (pulsar_cluster) cluster:tidemark_up:complete
            or sgn(last_over_time(tidemark_finding[5m]))
          )

      # 0 after the end of a finding that has lasted two minutes. It comes too late to complete the `for` of a briefer one.
      - record: object:tidemark_finding:ended
        expr: |
          0 * group by (pulsar_cluster, tenant, pulsar_namespace, topic, subscription, group, subscription_owner, bookie, broker, cause, rule, severity) (
            tidemark_finding offset 3m and tidemark_finding offset 4m and tidemark_finding offset 5m unless tidemark_finding
          ) and on (pulsar_cluster) cluster:tidemark_up:complete

      - record: group:tidemark_group_subscriptions:abandoned_or_suspect
        expr: |
          sum without (state) (max by (pulsar_cluster, tenant, pulsar_namespace, group, subscription_owner, state) (
            tidemark_group_subscriptions{state=~"abandoned|suspect"}
          ))

      # A shard adds up only its own groups. These three rules add what the same tenant and owner have below the floor
      # on the other shards. The largest cumulative size of a shard is the total of its groups.
      - record: group:tidemark_group_cumulative_pinned_bytes:below_floor
        expr: |
          max by (pulsar_cluster, tenant, pulsar_namespace, group, subscription_owner, shard) (
            (tidemark_group_cumulative_pinned_bytes < scalar(tidemark:abandoned_alert_min_bytes))
            * on (job, instance, pulsar_cluster) group_left (shard) group by (job, instance, pulsar_cluster, shard) (tidemark_shards)
          )

      - record: shard:tidemark_group_cumulative_pinned_bytes:below_floor
        expr: max without (pulsar_namespace, group) (group:tidemark_group_cumulative_pinned_bytes:below_floor)

      - record: group:tidemark_group_cumulative_pinned_bytes:cluster_wide
        expr: |
          group:tidemark_group_cumulative_pinned_bytes:below_floor + ignoring (pulsar_namespace, group) group_left () (
            sum without (shard) (shard:tidemark_group_cumulative_pinned_bytes:below_floor)
            - ignoring (shard) group_right () shard:tidemark_group_cumulative_pinned_bytes:below_floor
          )

      # A group whose size is unknown counts as above the floor.
      - record: group:tidemark_group_subscriptions:above_floor
        expr: |
          group:tidemark_group_subscriptions:abandoned_or_suspect
          unless on (pulsar_cluster, pulsar_namespace, group, subscription_owner) (
            last_over_time(tidemark_group_cumulative_pinned_bytes[5m]) < scalar(tidemark:abandoned_alert_min_bytes)
            unless on (pulsar_cluster, pulsar_namespace, group, subscription_owner)
            last_over_time(group:tidemark_group_cumulative_pinned_bytes:cluster_wide[5m]) >= scalar(tidemark:abandoned_alert_min_bytes))

      - record: group:tidemark_group_pinned_bytes:largest
        expr: |
          topk by (pulsar_cluster, tenant, subscription_owner) (5,
            0 * group:tidemark_group_subscriptions:abandoned_or_suspect + on (pulsar_cluster, pulsar_namespace, group) group_left ()
            max by (pulsar_cluster, pulsar_namespace, group) (tidemark_group_pinned_bytes)
          )

      # One alert per subscription name and namespace. Generated names, such as worker-1 and worker-2, share an alert.
      - alert: TidemarkSubscriptionAbandoned
        expr: |
          group:tidemark_group_subscriptions:above_floor
          or 0 * last_over_time(group:tidemark_group_subscriptions:above_floor[5m]) and on (pulsar_cluster) cluster:tidemark_up:complete
          or last_over_time(group:tidemark_group_subscriptions:above_floor[5m])
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            {{ if gt $value 1.0 }}{{ $value }} subscriptions{{ with $labels.group }} named '{{ . }}'{{ end }} in {{ $labels.pulsar_namespace }} are
            {{- else }}{{ with $labels.group }}The subscription '{{ . }}'{{ else }}A subscription{{ end }} in {{ $labels.pulsar_namespace }} is{{ end }}
            {{- $states := printf `group by (state) (tidemark_group_subscriptions{state=~"abandoned|suspect",pulsar_cluster=%q,pulsar_namespace=%q,group=%q,subscription_owner=%q})`
            $labels.pulsar_cluster $labels.pulsar_namespace $labels.group $labels.subscription_owner | query }}
            {{ if and $value (eq (len $states) 1) }}{{ $states | first | label "state" }}{{ else }}abandoned or suspect{{ end }}.
          description: >-
            {{ if $value -}}
            No consumer is connected.
            {{- with printf `tidemark_group_backlog_age_seconds{pulsar_cluster=%q,pulsar_namespace=%q,group=%q} >= 1` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            The backlog has been unread for at least {{ . | first | value | printf "%.0f" | humanizeDuration | reReplaceAll "^([^ ]+ [^ ]+) .*" "$1" }}.{{ end }}
            {{- with printf `tidemark_group_reclaimable_bytes{pulsar_cluster=%q,pulsar_namespace=%q,group=%q}` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            A removal would free {{ if . | first | value }}{{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B{{ else }}no space yet{{ end }}.{{ end }}
            {{- with printf `tidemark_group_pinned_bytes{pulsar_cluster=%q,pulsar_namespace=%q,group=%q} unless tidemark_group_reclaimable_bytes > 0`
            $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            The backlog pins {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B.{{ end }}
            {{- with printf `tidemark_group_reclaimable_offloaded_bytes{pulsar_cluster=%q,pulsar_namespace=%q,group=%q}` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            Of that, {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B is in tiered storage.{{ end }}
            {{ if printf `last_over_time(tidemark_notice_subscriptions{pulsar_cluster=%q,pulsar_namespace=%q,subscription_owner=%q,group=%q}[5m])
            or last_over_time(tidemark_notice_subscriptions{pulsar_cluster=%[1]q,pulsar_namespace=%[2]q,subscription_owner=%[3]q,group=""}[5m])`
            $labels.pulsar_cluster $labels.pulsar_namespace $labels.subscription_owner $labels.group | query -}}
            A removal is announced. The alert TidemarkRemovalAnnounced lists the subscriptions, the date and your choices.
            {{- else }}Fix the client, keep the subscription, or agree to its removal.{{ end }}
            {{- end }}
          # The same for all alerts of an owner, so it is among the CommonAnnotations of their notification.
          # Without an owner, it covers one tenant.
          largest_groups: &largest_groups >-
            {{ if $value -}}
            {{ $tenant := "" }}{{ if not $labels.subscription_owner }}{{ $tenant = printf ",tenant=%q" $labels.tenant }}{{ end -}}
            {{ range $index, $group := printf `sort_desc(topk(5, group:tidemark_group_pinned_bytes:largest{pulsar_cluster=%q,subscription_owner=%q%s}))`
            $labels.pulsar_cluster $labels.subscription_owner $tenant | query }}{{ if $index }}, {{ end }}
            {{- label "group" $group }} in {{ label "pulsar_namespace" $group }} ({{ value $group | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B){{ end }}
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/abandoned.md#tidemarksubscriptionabandoned
          ui_url: https://tidemark.example.com/#/subscriptions?cluster={{ urlquery $labels.pulsar_cluster }}&namespace={{ urlquery $labels.pulsar_namespace }}&group={{ urlquery $labels.group }}

      # The namespaces in which a missing notice may only be unread: a new daemon is still reading their topics, or
      # requests for policies fail. The storage metric is absent during the first pass.
      - record: namespace:tidemark_topics:notices_unknown
        expr: |
          group by (pulsar_cluster, pulsar_namespace) (
            tidemark_topics{state="pending"} > 0 unless on (pulsar_cluster, pulsar_namespace) tidemark_namespace_storage_bytes
            or tidemark_topics and on (pulsar_cluster) tidemark_discovery_requests_failing{endpoint="policies"} > 0
          )

      # One alert per group, owner and date, so a later notice notifies again. There is no size floor, because the owner
      # loses the subscription. The queries in the text look back as far as the expression, so that a restart changes nothing.
      - alert: TidemarkRemovalAnnounced
        expr: |
          max by (pulsar_cluster, tenant, pulsar_namespace, group, subscription_owner, due) (tidemark_notice_subscriptions
            or 0 * last_over_time(tidemark_notice_subscriptions[5m]) and on (pulsar_cluster) cluster:tidemark_up:complete
              unless on (pulsar_cluster, pulsar_namespace) namespace:tidemark_topics:notices_unknown
            or last_over_time(tidemark_notice_subscriptions[5m])
          )
        for: 15m # The same as TidemarkSubscriptionAbandoned, so that they share a notification.
        keep_firing_for: 30m # Covers a restart of the daemon.
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: The removal notice for {{ with $labels.group }}'{{ . }}'{{ else }}subscriptions{{ end }} in {{ $labels.pulsar_namespace }}.
            {{- else -}}
            {{ if gt $value 1.0 }}{{ printf "%.0f" $value }} subscriptions{{ with $labels.group }} named '{{ . }}'{{ end }} in {{ $labels.pulsar_namespace }} are
            {{- else }}{{ with $labels.group }}The subscription '{{ . }}'{{ else }}A subscription{{ end }} in {{ $labels.pulsar_namespace }} is{{ end }}
            due for removal on {{ reReplaceAll "T(..:..).*" " $1 UTC" $labels.due }}.
            {{- end }}
          description: |-
            {{ if $value -}}
            {{ $ticket := printf `{pulsar_cluster=%q,pulsar_namespace=%q,group=%q,subscription_owner=%q,due=%q}` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group $labels.subscription_owner $labels.due -}}
            {{ $latest := `%[1]s%[2]s or on () last_over_time(%[1]s%[2]s[5m])` -}}
            {{ $info := printf $latest "tidemark_notice_info" $ticket | query -}}
            {{ $them := "the subscription" }}{{ if gt $value 1.0 }}{{ $them = "the subscriptions" }}{{ end -}}
            The operator of the Pulsar cluster {{ $labels.pulsar_cluster }} plans to remove {{ $them }} below, which no consumer appears to use.

            Namespace: {{ $labels.pulsar_namespace }}
            {{ with $info -}}
            Topics: {{ . | first | label "topics" }}
            Subscriptions: {{ . | first | label "subscriptions" }}
            {{ end -}}
            Unread messages: {{ with printf $latest "tidemark_notice_backlog_entries" $ticket | query }}{{ with . | first | value }}at least {{ printf "%.0f" . }}{{ else }}none{{ end }}{{ else }}unknown{{ end }}
            {{- with printf $latest "tidemark_notice_backlog_age_seconds" $ticket | printf "(%s) >= 1" | query }}, the oldest at least {{ . | first | value | printf "%.0f" | humanizeDuration | reReplaceAll "^([^ ]+ [^ ]+) .*" "$1" }} old{{ end }}
            Removal: on or after {{ reReplaceAll "T(..:..).*" " $1 UTC" $labels.due }}
            {{- if printf $latest "tidemark_notice_due_timestamp_seconds" $ticket | printf "(%s) <= time()" | query }}. That time has passed, so answer now.{{ end }}

            Choose one of three answers:
            1. Use {{ $them }}: connect a consumer and acknowledge a message before the removal. That cancels the notice for each subscription that you use.
            2. Keep {{ $them }} without a consumer, for example for a job that runs rarely.
            {{- with $info }}{{ $command := . | first | label "keep_command" }} Run this command as an admin of the tenant {{ $labels.tenant }}, or ask the cluster's operator to run it. Replace REASON with a few words.
            {{- if match "[*]" $command }} The command also keeps every other subscription that matches its *, now and later.{{ end }}

            {{ $command }}
            {{ else }} Ask the cluster's operator for that.{{ end }}
            3. Do nothing. A cleanup then removes {{ $them }}, and the unread messages cannot be recovered.

            This alert ends within an hour of a use, a keep or the removal.
            {{- end }}
          largest_groups: *largest_groups
          runbook_url: https://runbooks.example.com/tidemark/abandoned.md#tidemarkremovalannounced
          ui_url: https://tidemark.example.com/#/subscriptions?cluster={{ urlquery $labels.pulsar_cluster }}&namespace={{ urlquery $labels.pulsar_namespace }}&group={{ urlquery $labels.group }}

      - alert: TidemarkSubscriptionCountGrowth
        expr: max without (rule) (object:tidemark_finding:recent{rule="subscription_count_growth", severity!="info"})
        for: 15m # The same as TidemarkSubscriptionAbandoned, so that they share a notification.
        keep_firing_for: 1h # Covers a broker outage. Tidemark itself holds the finding until a cleanup.
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            {{ if $labels.topic }}The topic {{ $labels.topic }} is too large to track, probably because of leaked subscriptions.
            {{- else }}A client has left subscriptions{{ with $labels.group }} named '{{ . }}'{{ end }} behind in {{ $labels.pulsar_namespace }}.{{ end }}
          description: >-
            {{ if $value -}}
            {{ $of_topics := match "[{]on:[^{]*[}]$" $labels.group -}}
            {{ if $of_topics }}They are on topics with generated names, which the broker therefore cannot delete.{{ else }}Each one retains every new message.{{ end }}
            {{- with printf `tidemark_group_backlog_age_seconds{pulsar_cluster=%q,pulsar_namespace=%q,group=%q} >= 1` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            The oldest backlog has been unread for at least {{ . | first | value | printf "%.0f" | humanizeDuration | reReplaceAll "^([^ ]+ [^ ]+) .*" "$1" }}.{{ end }}
            {{- with printf `tidemark_group_reclaimable_bytes{pulsar_cluster=%q,pulsar_namespace=%q,group=%q} > 0` $labels.pulsar_cluster $labels.pulsar_namespace $labels.group | query }}
            A removal would free {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B.{{ end }}
            {{ if $of_topics }}Make the client unsubscribe when it is done with a topic{{ else }}Give the client a fixed subscription name{{ end }}, and then remove the leftovers.
            {{- end }}
          largest_groups: *largest_groups
          runbook_url: https://runbooks.example.com/tidemark/abandoned.md#tidemarksubscriptioncountgrowth
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule=subscription_count_growth&namespace={{ urlquery $labels.pulsar_namespace }}&topic={{ urlquery $labels.topic }}&group={{ urlquery $labels.group }}

      # Such a subscription is in no group, so no alert offers its removal. There is no size floor, because a running
      # service is missing messages.
      - alert: TidemarkPartitionsUnread
        expr: |
          max by (pulsar_cluster, tenant, pulsar_namespace, topic, subscription, subscription_owner) (
            tidemark_subscription_unread_partitions
            or 0 * last_over_time(tidemark_subscription_unread_partitions[5m]) and on (pulsar_cluster) cluster:tidemark_up:complete
            or last_over_time(tidemark_subscription_unread_partitions[5m])
          )
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            Subscription {{ $labels.subscription }} reads only some partitions of {{ $labels.topic }}.
          description: >-
            {{ if $value -}}
            {{ with printf `tidemark_subscription_unread_partitions{pulsar_cluster=%q,topic=%q,subscription=%q}`
            $labels.pulsar_cluster $labels.topic $labels.subscription | query -}}
            It has a backlog and no consumer on {{ . | first | label "partitions" | reReplaceAll "[0-9]+" "partition-$0" | reReplaceAll "," ", " | reReplaceAll "[.]+" "and others" }}.
            {{ end -}}
            Make its consumers subscribe to every partition. It is in use, so do not remove it.
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/stuck.md#tidemarkpartitionsunread
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkConsumerBehind
        expr: object:tidemark_finding:recent{rule=~"ack_hole|unacked_blocked|lagging", severity="warning"}
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            Cursor {{ $labels.subscription }} on {{ $labels.topic }}
            {{ if eq $labels.rule "ack_hole" }}is stuck at an unacknowledged message.
            {{- else if eq $labels.rule "lagging" }}is not keeping up with producers.
            {{- else }}has consumers that do not acknowledge.{{ end }}
          description: >-
            {{ if $value -}}
            The broker retains all data from the oldest unacknowledged message onward.
            Check the {{ if match "^pulsar[.]repl[.]" $labels.subscription }}connection to the remote cluster{{ else }}consumers{{ end }}.
            {{- end }}
          pinned_storage: &pinned_storage >-
            {{ if $value -}}
            {{ with printf `max(tidemark_cursor_pinned_bytes{pulsar_cluster=%q,topic=%q,subscription=%q})`
            $labels.pulsar_cluster $labels.topic $labels.subscription | query }}{{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B{{ else }}unknown{{ end }}
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/stuck.md#tidemarkconsumerbehind
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkCursorFault
        expr: |
          max without (severity) (
            object:tidemark_finding:recent{rule=~"stalled|leftover_replicator|dangling_position|position_not_persisted", severity!="info"}
          )
        for: 20m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            Cursor {{ $labels.subscription }} on {{ $labels.topic }}
            {{ if eq $labels.rule "stalled" }}has a backlog but is not advancing.
            {{- else if eq $labels.rule "leftover_replicator" }}targets a cluster that was removed from replication.
            {{- else if eq $labels.rule "dangling_position" }}points to a deleted ledger.
            {{- else }}advances, but its position is not being saved.{{ end }}
          description: >-
            {{ if $value -}}
            {{ if eq $labels.rule "position_not_persisted" }}After a broker restart, acknowledged messages will be delivered again.
            {{- else }}The topic retains every new message.{{ end }}
            {{ if eq $labels.rule "leftover_replicator" }}Confirm that no topic policy replicates to that cluster, then unload and
            load the topic so that the broker deletes the cursor.{{ else }}Search the broker log for the topic.{{ end }}
            {{- end }}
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
            {{ if not $value }}No longer reported: {{ end -}}
            {{ if eq $labels.rule "ttl_overdue" }}Subscription {{ $labels.subscription }} on {{ $labels.topic }} has messages older than the TTL
            {{- else if eq $labels.rule "held_without_cursor" }}Topic {{ $labels.topic }} retains data that no subscription needs
            {{- else }}Inactive subscriptions in {{ $labels.pulsar_namespace }} are not expiring{{ end }}
            {{- with $labels.cause }} (cause: {{ . }}){{ end }}.
          description: >-
            {{ if $value -}}
            The brokers keep data that they should have deleted. It uses storage and may violate retention requirements.
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/storage.md#tidemarkdatanotdeleted
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}&namespace={{ urlquery $labels.pulsar_namespace }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkMessagesMayExpire
        expr: object:tidemark_finding:recent{rule=~"expiration_at_risk|delayed_outlives_ttl", severity="warning"}
        for: 3m # Expired messages cannot be recovered.
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            {{ if eq $labels.rule "expiration_at_risk" }}Subscription {{ $labels.subscription }} on {{ $labels.topic }} may expire while it is still needed.
            {{- else }}Delayed messages for {{ $labels.subscription }} on {{ $labels.topic }} may expire before delivery.{{ end }}
          description: >-
            {{ if $value -}}
            {{ if eq $labels.rule "expiration_at_risk" }}Pulsar ignores tidemark.keep, silences and overrides. Turn off the
            subscription expiration, or raise its time well above the consumer's longest pause.
            {{- else }}Raise the TTL above the longest delivery delay.{{ end }}
            {{- end }}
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
          runbook_url: https://runbooks.example.com/tidemark/policies.md#tidemarkdelayedmessageslost
          ui_url: https://tidemark.example.com/#/subscription?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&subscription={{ urlquery $labels.subscription }}

      - alert: TidemarkBacklogQuota
        expr: max without (severity) (object:tidemark_finding:recent{rule=~"quota_forecast|quota_eviction", severity!="info", cause!="blocks_producers"})
        for: 15m
        keep_firing_for: 2h # Covers the move of a topic to another broker.
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            Topic {{ $labels.topic }}
            {{ if eq $labels.rule "quota_eviction" }}is near or at a backlog quota that discards unread messages{{ with $labels.subscription }} of {{ . }}{{ end }}.
            {{- else }}is approaching a backlog quota that stops its producers.{{ end }}
          description: >-
            {{ if $value -}}
            Consume or remove the oldest backlog, or raise the quota.
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/policies.md#tidemarkbacklogquota
          ui_url: https://tidemark.example.com/#/topic?cluster={{ urlquery $labels.pulsar_cluster }}&topic={{ urlquery $labels.topic }}&rule={{ urlquery $labels.rule }}

      # The next three alerts are the stages of a filling disk. Each is one alert per cluster. A later stage fires sooner
      # and resolves later than the stages that it inhibits. `keep_firing_for` covers a restart without state.
      - alert: TidemarkDiskGrowthFlatTraffic
        expr: max by (pulsar_cluster) (object:tidemark_finding:recent{rule="disk_growth_flat_traffic", severity="warning"})
        for: 30m
        keep_firing_for: 20m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            Disk usage in cluster {{ $labels.pulsar_cluster }} is growing
            {{- if printf `tidemark_finding{rule="disk_growth_flat_traffic",cause!="unattributed",pulsar_cluster=%q}` $labels.pulsar_cluster | query }}, even at constant traffic.
            {{- else }} steadily.{{ end }}
          description: >-
            {{ if $value -}}
            If the growth continues, bookies become read-only.
            {{- with printf `tidemark_finding{rule="disk_growth_flat_traffic",cause!="",pulsar_cluster=%q}` $labels.pulsar_cluster | query }}
            Cause: {{ . | first | label "cause" | reReplaceAll "^pinned$" "no consumer, or a stuck cursor" | reReplaceAll "^idle$" "no consumer" }}.{{ end }}
            {{- with printf `topk(1, tidemark_namespace_disk_growth_bytes_per_second{pulsar_cluster=%q} > 0)` $labels.pulsar_cluster | query }}
            The fastest-growing namespace is {{ . | first | label "pulsar_namespace" }}.{{ end }}
            {{- end }}
          largest_disk_use: &largest_disk_use >-
            {{ if $value -}}
            {{ with printf `topk(1, tidemark_namespace_storage_bytes{pulsar_cluster=%q})` $labels.pulsar_cluster | query -}}
            Most topic data: {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B
            in {{ . | first | label "pulsar_namespace" }} (cause: {{ . | first | label "cause" | reReplaceAll "^pinned$" "no consumer, or a stuck cursor" | reReplaceAll "^idle$" "no consumer" }}).
            {{- else }}The size of the topic data is unknown.{{ end }}
            {{- with printf `topk(1, tidemark_largest_backlog_bytes{pulsar_cluster=%q})` $labels.pulsar_cluster | query }}
            Largest backlog: {{ . | first | label "group" }} in {{ . | first | label "pulsar_namespace" }}
            ({{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B).{{ end }}
            {{- with printf `topk(1, tidemark_disk_used_bytes{pulsar_cluster=%q,part=~"deleted|unreferenced"} > 0)` $labels.pulsar_cluster | query }}
            The disks also hold {{ . | first | value | printf "%.3g" | humanize | reReplaceAll "[0-9.]+" "$0 " }}B
            of {{ . | first | label "part" }} data.{{ end }}
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkdiskgrowthflattraffic
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule=disk_growth_flat_traffic

      # The ticket. It stays open while the page fires.
      - alert: TidemarkDiskFullForecast
        expr: |
          max by (pulsar_cluster) (
            tidemark_finding{rule="disk_full_forecast", severity!="info"} or object:tidemark_finding:ended{rule="disk_full_forecast", severity!="info"}
          )
        for: 5m
        keep_firing_for: 27m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            A bookie in cluster {{ $labels.pulsar_cluster }} is at risk of running out of disk space.
          description: &disk_outlook >-
            {{ if $value -}}
            When a ledger or index disk is full, the bookie becomes read-only or fails.
            {{- $first := "" }}
            {{- with printf `bottomk(1, clamp_min(tidemark_bookie_full_timestamp_seconds{pulsar_cluster=%q} - time(), 0)
            and on (pulsar_cluster, bookie) tidemark_finding{rule="disk_full_forecast"})` $labels.pulsar_cluster | query }}
            {{- $first = . | first | label "bookie" }}
            Bookie {{ $first }} fills first.
            Estimated time left: {{ . | first | value | humanizeDuration | reReplaceAll "^([^ ]+ [^ ]+) .*" "$1" }}.{{ end }}
            {{- if printf `tidemark_finding{rule="disk_full_forecast",cause="held",pulsar_cluster=%q}
            unless on (pulsar_cluster, severity) tidemark_finding{rule="disk_full_forecast",cause!="held"}` $labels.pulsar_cluster | query }}
            In case the growth returns, a critical alert stays active for up to a day, and a warning for up to three.{{ end }}
            {{- with printf `topk(1, 100 * tidemark_bookie_dir_usage_ratio{pulsar_cluster=%q})` $labels.pulsar_cluster | query }}
            The fullest disk is at {{ . | first | value | printf "%.0f" }}%
            {{- with . | first | label "bookie" }}{{ if ne . $first }}, on bookie {{ . }}{{ end }}{{ end }}.{{ end }}
            {{- end }}
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkdiskfullforecast
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&rule=disk_full_forecast

      # The page. When a bookie becomes read-only, TidemarkBookieReadOnly pages, and this alert covers the other bookies.
      # A disk that pages only because it is near its limit, or is held, has no reliable date, so the summary gives its usage.
      - alert: TidemarkDiskFullSoon
        expr: |
          max by (pulsar_cluster) (
            tidemark_finding{rule="disk_full_forecast", severity="critical"} or object:tidemark_finding:ended{rule="disk_full_forecast", severity="critical"}
          )
        for: 2m # A fast fill leaves only minutes.
        keep_firing_for: 30m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            A bookie disk in cluster {{ $labels.pulsar_cluster }}
            {{ with printf `bottomk(1, tidemark_bookie_full_timestamp_seconds{pulsar_cluster=%q} - time() and on (pulsar_cluster, bookie)
            tidemark_finding{rule="disk_full_forecast",severity="critical",cause=""}) > 0` $labels.pulsar_cluster | query -}}
            will be full in about {{ . | first | value | printf "%.0f" | humanizeDuration | reReplaceAll "^([^ ]+ [^ ]+) .*" "$1" }}.
            {{- else -}}
            is {{ with printf `max(100 * tidemark_bookie_dir_usage_ratio{pulsar_cluster=%q} and on (pulsar_cluster, bookie)
            tidemark_finding{rule="disk_full_forecast",severity="critical"})` $labels.pulsar_cluster | query -}}
            {{ . | first | value | printf "%.0f" }}% full{{ else }}at risk of filling up{{ end }}.
            {{- end }}
          description: *disk_outlook
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkdiskfullsoon
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&rule=disk_full_forecast

      - alert: TidemarkReclaimStuck
        expr: object:tidemark_finding:recent{rule="reclaim_stuck", severity="warning"}
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            Bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} is not freeing the space of deleted data.
          description: >-
            {{ if $value -}}
            {{ if eq $labels.cause "collector_stopped" }}Its garbage collector has stopped. Restart the bookie, and then force a compaction.
            {{- else }}The disk is nearly full, which suspends compaction. Force a compaction.{{ end }}
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkreclaimstuck
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      - alert: TidemarkCompactionSuspended
        expr: max without (severity) (object:tidemark_finding:recent{rule="reclaim_pending", cause="compaction_suspended"})
        for: 1h # A cleanup can suspend compaction for a short time.
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            Compaction is suspended on bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }}.
          description: >-
            {{ if $value -}}
            Deleted data stays on its disks. Force a compaction, which also resumes it.
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkcompactionsuspended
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
            {{ if not $value }}No longer reported: {{ end -}}
            Cluster {{ $labels.pulsar_cluster }} has ledgers that nothing in Pulsar references.
          description: >-
            {{ if $value -}}
            The ledgers use bookie disk space, and Pulsar will never delete them. The finding lists their IDs and
            total size.
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/storage.md#tidemarkorphanledgers
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}

      - alert: TidemarkReadCacheThrash
        expr: object:tidemark_finding:recent{rule="read_cache_thrash", severity="warning"}
        for: 15m
        keep_firing_for: 30m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            The read-ahead cache of bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} is thrashing.
          description: >-
            {{ if $value -}}
            Entries are evicted before they are read. The extra disk reads slow down consumers that are catching up.
            {{- end }}
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkreadcachethrash
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      # TidemarkReadsFail reports a bookie that only does not respond to Tidemark.
      - alert: TidemarkBookieLost
        expr: |
          group by (pulsar_cluster, bookie, rule) (
            tidemark_finding{rule="bookie_unregistered", severity="critical"}
            or tidemark_finding{rule=~"bookie_read_only|writable_bookies_low", severity="warning", cause!="unconfirmed"}
          )
        for: 10m # Allows for a rolling restart.
        keep_firing_for: 10m
        labels:
          severity: warning # If too few bookies remain, TidemarkWritesFail pages.
        annotations:
          summary: >-
            {{ with $labels.bookie }}Tidemark found that bookie {{ . }} in cluster {{ $labels.pulsar_cluster }} was
            {{ if eq $labels.rule "bookie_read_only" }}read-only, although it had ample space.{{ else }}not registered in the metadata store.{{ end }}
            {{- else }}Tidemark found no spare writable bookie in cluster {{ $labels.pulsar_cluster }}.{{ end }}
          description: >-
            Restore or replace the bookie. Producers fail if fewer bookies are writable than the ensemble size.
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkbookielost
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      - alert: TidemarkWritesFail
        expr: |
          max by (pulsar_cluster, tenant, pulsar_namespace, topic, subscription, group, subscription_owner, cause, rule) (
            tidemark_finding{rule="writable_bookies_low", severity="critical"} or object:tidemark_finding:ended{rule="writable_bookies_low", severity="critical"}
            or tidemark_finding{rule="quota_forecast", severity!="info", cause="blocks_producers"}
            or object:tidemark_finding:ended{rule="quota_forecast", severity!="info", cause="blocks_producers"}
          )
        for: 2m # Bookies register again after a pause of the metadata store, and a quota can hold producers briefly.
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            {{ if $labels.topic }}Topic {{ $labels.topic }} has reached its backlog quota, which stops its producers.
            {{- with $labels.subscription }} The backlog belongs to {{ . }}.{{ end }}
            {{- else if eq $labels.cause "unconfirmed" }}Too few bookies in cluster {{ $labels.pulsar_cluster }} respond, so writes may fail.
            {{- else if $labels.cause }}A topic in cluster {{ $labels.pulsar_cluster }} cannot create a ledger.
            {{- else }}Cluster {{ $labels.pulsar_cluster }} has too few writable bookies.{{ end }}
          description: >-
            {{ if $value -}}
            {{ if $labels.topic }}Consume or remove the oldest backlog, or raise the quota.
            {{- else if eq $labels.cause "unconfirmed" }}The bookies are down, or Tidemark cannot reach their metrics port. Check whether producers can write.
            {{- else }}Topics cannot create ledgers. Producers fail or hang, and brokers cannot trim old data.{{ end }}
            {{- end }}
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkwritesfail
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule={{ urlquery $labels.rule }}&topic={{ urlquery $labels.topic }}

      - alert: TidemarkBookieReadOnly
        expr: |
          max by (pulsar_cluster, bookie, rule) (
            tidemark_finding{rule="bookie_read_only", severity="critical"} or object:tidemark_finding:ended{rule="bookie_read_only", severity="critical"}
          )
        for: 2m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ if not $value }}No longer reported: {{ end -}}
            Bookie {{ $labels.bookie }} in cluster {{ $labels.pulsar_cluster }} is read-only.
          description: >-
            {{ if $value -}}
            A ledger or index disk is probably full. The other bookies now fill faster, and producers fail if fewer
            bookies are writable than the ensemble size.
            {{- end }}
          largest_disk_use: *largest_disk_use
          runbook_url: https://runbooks.example.com/tidemark/bookies.md#tidemarkbookiereadonly
          ui_url: https://tidemark.example.com/#/bookies?cluster={{ urlquery $labels.pulsar_cluster }}&bookie={{ urlquery $labels.bookie }}

      - alert: TidemarkAdminApiStall
        expr: group by (pulsar_cluster, broker, rule) (tidemark_finding{rule="admin_api_stall", severity="warning"})
        for: 3m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if $labels.broker }}The admin API of broker {{ $labels.broker }} in cluster {{ $labels.pulsar_cluster }} has been slow or timing out.
            {{- else }}The metadata store of cluster {{ $labels.pulsar_cluster }} appears to have gone down.{{ end }}
          description: >-
            Client lookups may be affected too. Findings for the affected topics may be out of date.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkadminapistall
          ui_url: https://tidemark.example.com/#/findings?cluster={{ urlquery $labels.pulsar_cluster }}&rule=admin_api_stall&subject={{ urlquery $labels.broker }}

  - name: tidemark-health
    rules:
      # The `up` series of Tidemark's targets. The first clause selects targets that have exported tidemark_build_info.
      # The second adds targets that never started, if their job scrapes only Tidemark.
      - record: instance:tidemark_target:up
        expr: |
          up and on (job, instance) last_over_time(tidemark_build_info[1d])
          or
          up and on (job) last_over_time(tidemark_build_info[1d]) unless on (job) (up == 1 unless on (job, instance) tidemark_build_info)

      # In order: a target is down; a job has lost its targets; there has been none for a day.
      - alert: TidemarkDown
        expr: |
          group by (job) (instance:tidemark_target:up == 0)
          or group by (job) (last_over_time(tidemark_build_info[1d])) unless on (job) instance:tidemark_target:up
          or absent_over_time(tidemark_build_info[1d])
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with printf `instance:tidemark_target:up{job=%q} == 0` $labels.job | query -}}
            Prometheus could not scrape Tidemark at {{ range $index, $target := sortByLabel "instance" . }}{{ if $index }}, {{ end }}{{ label "instance" $target }}{{ end }}.
            {{- else }}Prometheus could not find a Tidemark target{{ with $labels.job }} in job {{ . }}{{ end }}.{{ end }}
          description: >-
            A missing instance detects no problems, and its alerts resolve even if their cause remains. Check the
            deployment and the scrape configuration.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkdown

      - alert: TidemarkShardsIncomplete
        expr: |
          count by (pulsar_cluster) (group by (pulsar_cluster, shard) (tidemark_shards)) < max by (pulsar_cluster) (tidemark_shards)
          or count by (pulsar_cluster) (tidemark_shards) > min by (pulsar_cluster) (tidemark_shards)
        for: 15m # Allows for a rolling restart.
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The Tidemark instances for cluster {{ $labels.pulsar_cluster }} have been incomplete or duplicated.
          description: >-
            A missing shard detects no problems in its namespaces. A duplicate doubles the totals.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkshardsincomplete
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}&problem=shards

      # The last successful poll is old, or there has been none. The value of tidemark_up is ignored: it stays 1 while a
      # poll hangs. The timestamp is the start of a poll, so it gets ten minutes old if each poll takes five.
      - alert: TidemarkSnapshotStale
        expr: |
          group by (pulsar_cluster) (time() - tidemark_snapshot_timestamp_seconds > clamp_min(2.5 * tidemark_poll_interval_seconds, 600))
          or group by (pulsar_cluster) (tidemark_up unless tidemark_snapshot_timestamp_seconds)
          or group by (job) (tidemark_build_info unless on (job, instance) tidemark_up)
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark could not get recent data from {{ with $labels.pulsar_cluster }}cluster {{ . }}{{ else }}any cluster{{ end }}.
          description: >-
            The brokers were unreachable, rejected requests or responded too slowly. Until a poll succeeds, new problems
            are not detected, and firing alerts may resolve even if their cause remains.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarksnapshotstale
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}&problem=no_data

      # min_over_time resets `for` whenever a poll has read all topics. Topics are stale until the first pass reaches them.
      - record: cluster:tidemark_topics:unread
        expr: |
          sum by (pulsar_cluster) (min_over_time(tidemark_topics{state="unknown"}[5m])) > 0
          or sum by (pulsar_cluster) (min_over_time(tidemark_topics_stale[5m])) > 0
            unless on (pulsar_cluster) max_over_time(tidemark_topics{state="pending"}[5m]) > 0

      # While no broker responds, every discovery request fails, and TidemarkSnapshotStale says so once.
      - alert: TidemarkReadsFail
        expr: |
          min by (pulsar_cluster, broker) (last_over_time(tidemark_broker_up[5m])) == 0
          or max by (pulsar_cluster, bookie) (last_over_time(tidemark_bookie_up[5m])) == 0
          or max by (pulsar_cluster, endpoint) (last_over_time(tidemark_discovery_requests_failing[5m])) > 0
            unless on (pulsar_cluster) max by (pulsar_cluster) (last_over_time(tidemark_up[5m])) == 0
          or cluster:tidemark_topics:unread
        for: 30m # Allows for a rolling restart.
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark could not read
            {{ if $labels.broker }}all topic stats of broker {{ $labels.broker }}
            {{- else if $labels.bookie }}the metrics of bookie {{ $labels.bookie }}
            {{- else if $labels.endpoint }}the {{ reReplaceAll "_" " " $labels.endpoint }}
            {{- else }}the current state of some topics{{ end }} in cluster {{ $labels.pulsar_cluster }}.
          description: >-
            What Tidemark cannot read raises no alert. Run `tidemark check` to find the cause.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkreadsfail
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}&problem=reads_fail

      - alert: TidemarkTopicsNotReadYet
        expr: sum by (pulsar_cluster) (min_over_time(tidemark_topics{state="pending"}[5m])) > 0
        for: 6h # Allows for the first pass over a large cluster.
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            Some topics in cluster {{ $labels.pulsar_cluster }} have waited long for Tidemark to read them.
          description: >-
            Their requests did not fail, but the queue did not empty for six hours. Check the latency of the metadata store.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarktopicsnotreadyet
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}&problem=not_read_yet

      # TidemarkSubscriptionAbandoned does not use tidemark_finding, so the series limit does not affect it.
      - alert: TidemarkLimitReached
        expr: |
          max by (pulsar_cluster, kind) (last_over_time(tidemark_untracked[5m])) > 0
          or max by (pulsar_cluster, rule) (last_over_time(tidemark_findings_overflow{rule!~"abandoned|suspect", severity!="info"}[5m])) > 0
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if $labels.rule }}Some {{ $labels.rule }} findings in cluster {{ $labels.pulsar_cluster }} got no alert. Raise metrics.max_finding_series.
            {{- else if eq $labels.kind "histories" }}Tidemark could not restore some saved histories of cluster {{ $labels.pulsar_cluster }}. Raise memory.max_bytes, and restore the backup as the runbook describes.
            {{- else }}Tidemark could not monitor some {{ $labels.kind }} in cluster {{ $labels.pulsar_cluster }}. Raise memory.max_bytes.{{ end }}
          description: >-
            Problems beyond the limit raise no alert. Restart Tidemark after you change the setting.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarklimitreached
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}&problem=limit_reached

      - alert: TidemarkStateNotWritten
        expr: |
          min by (pulsar_cluster) (last_over_time(tidemark_state_write_success[5m])) == 0
          or max by (pulsar_cluster) (last_over_time(tidemark_state_damaged[5m])) == 1
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if eq $value 1.0 }}Tidemark found its state file for cluster {{ $labels.pulsar_cluster }} damaged.
            {{- else }}Tidemark could not write its state file for cluster {{ $labels.pulsar_cluster }}.{{ end }}
          description: >-
            Monitoring continues, but lost history can delay the detection of abandoned subscriptions. Check the log
            and the disk.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkstatenotwritten
          ui_url: https://tidemark.example.com/#/status?cluster={{ urlquery $labels.pulsar_cluster }}&problem=state_file

      - alert: TidemarkConfigReloadFailed
        expr: min by (job) (tidemark_config_reload_success) == 0
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Tidemark in job {{ $labels.job }} could not reload its configuration.
          description: >-
            It keeps the previous configuration until a reload succeeds. The log names the setting that was invalid or
            needed a restart.
          runbook_url: https://runbooks.example.com/tidemark/daemon.md#tidemarkconfigreloadfailed
