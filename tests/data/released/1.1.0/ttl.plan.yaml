# The plan lists 1 subscription in 1 group. Approving all would free 20.0 kB.
# The effect on the disks is unknown, because no bookie reported its disk usage.
# A monthly job looks like a leak, and a recent consumer can go unnoticed. Ask the owner if you are not sure.
# A suspect has an old backlog and no known activity, but its inactivity is not proven.
# Only approved groups are removed, and a removal cannot be undone. To approve a group, answer at the
# prompt or change `approved` to true. To keep one of its subscriptions, change that one's `keep` to true.
#   tidemark-cleanup FILE                     dry run
#   tidemark-cleanup FILE --apply             ask about each group, and remove it
tidemark_plan: 3
created: "2027-01-01T00:00:03.942Z"
cluster: "fake"
url: "http://127.0.0.1:37147"
bookies: {metrics_port: 8000, urls: []}
reached_bookie_admin_api: false
include: []

remove:
  - group: "dashboard"
    namespace: "acme/ttl"
    approved: false
    evidence: "1 suspect subscription on acme/ttl/metrics. The backlog age is at least 38d. Inactive for 1m 3s. Frees 20.0 kB."
    connected: 0
    frees_bytes: 20000
    risks:
      - "It is listed only because of --subscription. Its consumer may be restarting or paused."
      - "No acknowledgment is known. Its owner may use it only to retain messages."
    warnings:
      - "acme/ttl/metrics: 'dashboard' may belong to a running application. The plan found no proof that it is unused."
    prevention: "When you retire an application, remove its subscriptions."
    cursors:
      - {subscription: "dashboard", topic: "persistent://acme/ttl/metrics", keep: false, state: "suspect", no_consumer_since: "2027-01-01T00:00:03.942Z", inactive_since: "2026-12-31T23:59:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, may_be_in_use: true, position: "10:79", frees_bytes: 20000, topic_created: "2026-11-02T00:00:00Z", moved_by_ttl: true, cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.942Z"}

skipped: []

end_of_plan: true
