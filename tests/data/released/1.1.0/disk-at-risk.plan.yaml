# The plan lists 1 subscription in 1 group. Approving all would leave the disk about 8% full, and would free 40.0 GB.
# A monthly job looks like a leak, and a recent consumer can go unnoticed. Ask the owner if you are not sure.
# Only approved groups are removed, and a removal cannot be undone. To approve a group, answer at the
# prompt or change `approved` to true. To keep one of its subscriptions, change that one's `keep` to true.
#   tidemark-cleanup FILE                     dry run
#   tidemark-cleanup FILE --apply             ask about each group, and remove it
#   tidemark-cleanup FILE --apply --compact   then also compact the bookies
tidemark_plan: 3
created: "2027-01-01T00:00:00.278Z"
cluster: "fake"
url: "http://127.0.0.1:34769"
bookies: {metrics_port: 8000, urls: ["http://127.0.0.1:34337"]}
reached_bookie_admin_api: true
include: []

remove:
  - group: "sampler"
    namespace: "acme/shop"
    approved: false
    evidence: "1 abandoned subscription on acme/shop/traces. The backlog age is at least 9d. Inactive for 9d. Frees 40.0 GB."
    connected: 0
    frees_bytes: 40000000000
    risks:
      - "The inactivity is an estimate. A consumer or a cursor reset may have gone unnoticed."
    prevention: "When you retire an application, remove its subscriptions."
    cursors:
      - {subscription: "sampler", topic: "persistent://acme/shop/traces", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.278Z", inactive_since: "2026-12-23T00:00:00Z", backlog_age_seconds: 777600, backlog_bytes: 39600000000, backlog_entries: 990, position: "10:9", frees_bytes: 40000000000, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "19:99", position_read: "2027-01-01T00:00:00.278Z"}

skipped: []

# Some topics have no current statistics, so the plan may omit their subscriptions. If a topic was just created, loaded or unloaded, plan again in a minute.
end_of_plan: true
