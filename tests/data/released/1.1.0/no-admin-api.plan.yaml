# The plan lists 1 subscription in 1 group. Approving all would free 19.0 GB; a disk estimate needs httpServerEnabled=true on the bookies.
# Cannot compact 127.0.0.1:41319: The admin API did not respond. Set httpServerEnabled=true in bookkeeper.conf, with httpServerPort equal to the metrics port, and restart one bookie at a time.
# A monthly job looks like a leak, and a recent consumer can go unnoticed. Ask the owner if you are not sure.
# Only approved groups are removed, and a removal cannot be undone. To approve a group, answer at the
# prompt or change `approved` to true. To keep one of its subscriptions, change that one's `keep` to true.
#   tidemark-cleanup FILE                     dry run
#   tidemark-cleanup FILE --apply             ask about each group, and remove it
tidemark_plan: 3
created: "2027-01-01T00:00:03.303Z"
cluster: "fake"
url: "http://127.0.0.1:37147"
bookies: {metrics_port: 8000, urls: ["http://127.0.0.1:41319"]}
reached_bookie_admin_api: false
include: []

remove:
  - group: "archiver"
    namespace: "acme/shop"
    approved: false
    evidence: "1 abandoned subscription on acme/shop/clicks. The backlog age is at least 38d. Inactive for 30d. Frees 19.0 GB. Retention: 60 minutes, 100 MiB (topic policy)."
    connected: 0
    frees_bytes: 19000000000
    owner: "analytics"
    prevention: "When you retire an application, remove its subscriptions."
    cursors:
      - {subscription: "archiver", topic: "persistent://acme/shop/clicks", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:03.303Z", inactive_since: "2026-12-02T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 19500000000, backlog_entries: 1950, owner: "analytics", retention: {minutes: 60, megabytes: 100}, position: "10:49", frees_bytes: 19000000000, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "29:99", position_read: "2027-01-01T00:00:03.303Z"}

skipped: []

# Some topics have no current statistics, so the plan may omit their subscriptions. If a topic was just created, loaded or unloaded, plan again in a minute.
end_of_plan: true
