# The plan lists 1 subscription in 1 group. Approving all would free 20.0 kB; a disk estimate needs httpServerEnabled=true on the bookies.
# Cannot compact 127.0.0.1:41319: The admin API did not respond. Set httpServerEnabled=true in bookkeeper.conf, with httpServerPort equal to the metrics port, and restart one bookie at a time.
# A monthly job looks like a leak, and a recent consumer can go unnoticed. Ask the owner if you are not sure.
# Only approved groups are removed, and a removal cannot be undone. To approve a group, answer at the
# prompt or change `approved` to true. To keep one of its subscriptions, change that one's `keep` to true.
#   tidemark-cleanup FILE                     dry run
#   tidemark-cleanup FILE --apply             ask about each group, and remove it
tidemark_plan: 3
created: "2027-01-01T00:00:02.776Z"
cluster: "fake"
url: "http://127.0.0.1:37147"
config: "/etc/tidemark/tidemark.yml"
state: "/var/lib/tidemark"
bookies: {metrics_port: 8000, urls: ["http://127.0.0.1:41319"]}
reached_bookie_admin_api: false
include: []

remove:
  - group: "nightly"
    namespace: "acme/shop"
    approved: false
    evidence: "1 idle subscription on acme/shop/jobs. The backlog age is at least 38d. Inactive for at least 598ms. Frees 20.0 kB."
    connected: 0
    frees_bytes: 20000
    owner: "ana"
    last_consumer: "name=client-0, address=/192.0.2.77:40000, client_version=Pulsar-CPP-v4.2.0, role=billing-role, metadata.owner=ana, metadata.team=payments, seen 2027-01-01T00:00:01.876Z"
    risks:
      - "It is listed only because of --subscription. Its consumer may be restarting or paused."
    warnings:
      - "acme/shop/jobs: 'nightly' may belong to a running application. The plan found no proof that it is unused."
    prevention: "When you retire an application, remove its subscriptions."
    cursors:
      - {subscription: "nightly", topic: "persistent://acme/shop/jobs", keep: false, state: "idle", no_consumer_since: "2027-01-01T00:00:02.178Z", inactive_since: "2027-01-01T00:00:02.178Z", backlog_age_seconds: 3283202, backlog_bytes: 24000, backlog_entries: 120, owner: "ana", abandoned_after: "20d", may_be_in_use: true, position: "10:79", frees_bytes: 20000, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:02.776Z"}

skipped: []

end_of_plan: true
