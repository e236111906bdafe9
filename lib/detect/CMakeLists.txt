room(detect
     SRCS judge.cc share.cc removed.cc case.cc trend.cc disks.cc slopes.cc bookie_status.cc filling.cc stored.cc traffic.cc disk_growth.cc quotas.cc garbage.cc read_caches.cc calls.cc counts.cc verdict.cc kept_findings.cc hole.cc origin.cc owner.cc exceptions.cc expiration.cc cursor_pattern.cc generated.cc
          generated_hosts.cc generated_tokens.cc states/rewound.cc states/delayed.cc states/consumerless.cc
          states/lagging.cc states/stalled.cc states/stuck.cc states/unknown.cc rules/finding.cc
          rules/held_without_cursor.cc
          rules/positions.cc
          rules/deletion_blocked.cc
          rules/policy_audit.cc rules/expiration.cc
          message_age.cc rules/ttl_overdue.cc rules/ttl_retention.cc rules/delayed_outlives_ttl.cc
          rules/growth_without_publishers.cc rules/leftover_replicator.cc
          rules/bookie_read_only.cc rules/bookie_unregistered.cc rules/disk_full_forecast.cc rules/disk_growth_flat_traffic.cc rules/writable_bookies_low.cc rules/orphan_ledgers.cc rules/dead_space.cc rules/reclaim_pending.cc rules/reclaim_stuck.cc rules/read_cache_thrash.cc rules/admin_api_stall.cc rules/stale_topic_metadata.cc rules/subscription_count_growth.cc rules/creation_burst.cc rules/quota_forecast.cc rules/expiration_ineffective.cc rules/expiration_at_risk.cc
     DEPS base model history trim
     LIBS fmt::fmt)
