# The plan lists 1 subscription in 1 group. Approving all would free 40.0 kB.
# The effect on the disks is unknown, because no bookie reported its disk usage.
# A monthly job looks like a leak, and a recent consumer can go unnoticed. Ask the owner if you are not sure.
# Only approved groups are removed, and a removal cannot be undone. To approve a group, answer at the
# prompt or change `approved` to true. To keep one of its subscriptions, change that one's `keep` to true.
#   tidemark-cleanup FILE                     dry run
#   tidemark-cleanup FILE --apply             ask about each group, and remove it
tidemark_plan: 3
created: "2027-01-01T00:00:03.044Z"
cluster: "fake"
url: "http://127.0.0.1:37147"
bookies: {metrics_port: 8000, urls: []}
reached_bookie_admin_api: false
include: []

remove:
  - group: "indexer"
    namespace: "acme/shop"
    approved: false
    evidence: "1 idle subscription on acme/shop/stream. Inactive for an unknown time. Frees 40.0 kB."
    connected: 0
    frees_bytes: 40000
    risks:
      - "A scalable topic reports no subscription properties or delayed messages, so none were checked. The freed size is an estimate, and segments on which the subscription has no cursor may hold more unread messages."
      - "It is listed only because of --subscription. Its consumer may be restarting or paused."
    warnings:
      - "acme/shop/stream: 'indexer' may belong to a running application. The plan found no proof that it is unused."
    prevention: "When you retire an application, remove its subscriptions."
    cursors:
      - {subscription: "indexer", topic: "topic://acme/shop/stream", keep: false, state: "idle", no_consumer_since: "2027-01-01T00:00:03.044Z", inactive_since: "2027-01-01T00:00:03.044Z", backlog_age_seconds: 0, backlog_bytes: 40000, backlog_entries: 40, may_be_in_use: true, frees_bytes: 40000, topic_created: "2026-11-12T00:00:00Z", segments: [{segment: 1, backlog_entries: 40, had_consumer: true}]}

skipped: []

end_of_plan: true
