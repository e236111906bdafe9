# The plan lists 1 subscription in 1 group. Approving all would free no space yet.
# A retention policy or another subscription may keep the messages.
# The effect on the disks is unknown, because no bookie reported its disk usage.
# A monthly job looks like a leak, and a recent consumer can go unnoticed. Ask the owner if you are not sure.
# Only approved groups are removed, and a removal cannot be undone. To approve a group, answer at the
# prompt or change `approved` to true. To keep one of its subscriptions, change that one's `keep` to true.
#   tidemark-cleanup FILE                     dry run
#   tidemark-cleanup FILE --apply             ask about each group, and remove it
tidemark_plan: 3
created: "2027-01-01T00:00:04.624Z"
cluster: "fake"
url: "http://127.0.0.1:37147"
bookies: {metrics_port: 8000, urls: []}
reached_bookie_admin_api: false
proxy_url: "http://127.0.0.1:21620"
include: []

remove:
  - group: "report"
    namespace: "acme/shop"
    approved: false
    evidence: "1 abandoned subscription on acme/shop/orders. The backlog age is at least 37d. Inactive for 30d. Frees 0 B."
    connected: 0
    frees_bytes: 0
    prevention: "When you retire an application, remove its subscriptions."
    cursors:
      - {subscription: "report", topic: "persistent://acme/shop/orders", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:04.624Z", inactive_since: "2026-12-02T00:00:00Z", backlog_age_seconds: 3196804, backlog_bytes: 10000, backlog_entries: 50, position: "11:49", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:04.624Z"}

skipped: []

# Some topics have no current statistics, so the plan may omit their subscriptions. If a topic was just created, loaded or unloaded, plan again in a minute.
end_of_plan: true
