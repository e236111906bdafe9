# The plan lists 15 subscriptions in 7 groups. Approving all would free 100.0 kB.
# 3 subscriptions would lose delayed messages that are not yet due.
# These numbers include 2 subscriptions with `keep: true`.
# The effect on the disks is unknown, because no bookie reported its disk usage.
# A monthly job looks like a leak, and a recent consumer can go unnoticed. Ask the owner if you are not sure.
# Only approved groups are removed, and a removal cannot be undone. To approve a group, answer at the
# prompt or change `approved` to true. To keep one of its subscriptions, change that one's `keep` to true.
#   tidemark-cleanup FILE                     dry run
#   tidemark-cleanup FILE --apply             ask about each group, and remove it
tidemark_plan: 3
created: "2027-01-01T00:00:03.237Z"
cluster: "fake"
url: "http://BROKER_ADDRESS"
config: "/etc/tidemark/tidemark.yml"
state: "/etc/tidemark/state"
bookies: {metrics_port: 8000, urls: []}
reached_bookie_admin_api: false
include: []

remove:
  - group: "legacy"
    namespace: "acme/shop"
    approved: false
    evidence: "1 abandoned subscription on acme/shop/parked. The backlog age is at least 38d. Inactive for at least 34d. Frees 40.0 kB."
    connected: 0
    frees_bytes: 40000
    warnings:
      - "acme/shop/parked: The topic loses its last subscription. The broker will delete the topic with its schema, permissions and policies."
    prevention: "When you retire an application, remove its subscriptions."
    cursors:
      - {subscription: "legacy", topic: "persistent://acme/shop/parked", keep: false, state: "abandoned", no_consumer_since: "2026-11-28T00:00:00Z", inactive_since: "2026-11-28T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, cautions: [last_subscription, topic_deletion], position: "10:79", frees_bytes: 40000, topic_created: "2026-11-02T00:00:00Z", unloaded: true, position_read: "2027-01-01T00:00:03.237Z"}

  - group: "sub_{random}"
    namespace: "acme/shop"
    approved: false
    evidence: "7 abandoned subscriptions on acme/shop/sessions. The backlog age is at least 38d. Inactive for 20d (oldest member: 26d); no consumer for at least 2s. Frees 0 B."
    connected: 0
    frees_bytes: 0
    connected_lookalikes:
      - "sub_payments"
    overlap: "Shares ledgers with sub_invoices. Removing them together frees 20.0 kB."
    risks:
      - "The members are grouped because they were used one after another. Check the list for a name that a person chose."
    prevention: "Give the client a fixed subscription name. If each instance needs every message, use a reader."
    cursors:
      - {subscription: "sub_Bv7LmQ2z", topic: "persistent://acme/shop/sessions", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-11T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "sub_{random}", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}
      - {subscription: "sub_Hj2KdF6u", topic: "persistent://acme/shop/sessions", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-09T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "sub_{random}", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}
      - {subscription: "sub_Mw4VbC7o", topic: "persistent://acme/shop/sessions", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-07T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "sub_{random}", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}
      - {subscription: "sub_Qe8JxN3y", topic: "persistent://acme/shop/sessions", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-06T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "sub_{random}", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}
      - {subscription: "sub_Rt5NcW8e", topic: "persistent://acme/shop/sessions", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-10T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "sub_{random}", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}
      - {subscription: "sub_Xk3PqT9a", topic: "persistent://acme/shop/sessions", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-12T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "sub_{random}", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}
      - {subscription: "sub_Zp9SgY4i", topic: "persistent://acme/shop/sessions", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-08T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "sub_{random}", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}

  - group: "mailer"
    namespace: "acme/shop"
    approved: false
    delayed_messages: true
    evidence: "1 abandoned subscription on acme/shop/reminders. The backlog age is at least 38d. Inactive for 30d; no consumer for at least 2s. Frees 20.0 kB."
    connected: 0
    frees_bytes: 20000
    risks:
      - "The backlog has delayed messages that are not yet due."
    prevention: "When you retire an application, remove its subscriptions."
    cursors:
      - {subscription: "mailer", topic: "persistent://acme/shop/reminders", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-02T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, position: "10:79", frees_bytes: 20000, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}

  - group: "sub_invoices"
    namespace: "acme/shop"
    approved: false
    evidence: "1 abandoned subscription on acme/shop/sessions. The backlog age is at least 38d. Inactive for 12d; no consumer for at least 2s. Frees 0 B."
    connected: 0
    frees_bytes: 0
    overlap: "Shares ledgers with sub_{random}. Removing them together frees 20.0 kB."
    prevention: "When you retire an application, remove its subscriptions."
    cursors:
      - {subscription: "sub_invoices", topic: "persistent://acme/shop/sessions", keep: true, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-20T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, position: "10:79", frees_bytes: 20000, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}

  - group: "web-6tqg7r5tvm-blgsd"
    namespace: "acme/shop"
    approved: false
    pattern: "web-*"
    delayed_messages: true
    evidence: "1 abandoned subscription on acme/shop/timed. The backlog age is at least 38d. Inactive for 30d; no consumer for at least 2s. Frees 0 B."
    connected: 0
    frees_bytes: 0
    overlap: "Shares ledgers with web-6tqg7r5tvm-x2k4p. Removing them together frees 20.0 kB."
    owner: "storefront"
    risks:
      - "The backlog has delayed messages that are not yet due."
    prevention: "Give the client a fixed subscription name. If each instance needs every message, use a reader."
    cursors:
      - {subscription: "web-6tqg7r5tvm-blgsd", topic: "persistent://acme/shop/timed", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-02T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "web-*", owner: "storefront", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}

  - group: "web-6tqg7r5tvm-x2k4p"
    namespace: "acme/shop"
    approved: false
    pattern: "web-*"
    delayed_messages: true
    evidence: "1 abandoned subscription on acme/shop/timed. The backlog age is at least 38d. Inactive for 30d; no consumer for at least 2s. Frees 0 B."
    connected: 0
    frees_bytes: 0
    overlap: "Shares ledgers with web-6tqg7r5tvm-blgsd. Removing them together frees 20.0 kB."
    owner: "storefront"
    risks:
      - "The backlog has delayed messages that are not yet due."
    prevention: "Give the client a fixed subscription name. If each instance needs every message, use a reader."
    cursors:
      - {subscription: "web-6tqg7r5tvm-x2k4p", topic: "persistent://acme/shop/timed", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-02T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "web-*", owner: "storefront", position: "10:79", frees_bytes: 20000, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}

  - group: "web-*"
    namespace: "acme/shop"
    approved: false
    evidence: "3 abandoned subscriptions on acme/shop/orders. The backlog age is at least 38d. Inactive for 30d; no consumer for at least 2s. Frees 0 B."
    connected: 0
    frees_bytes: 0
    idle_not_listed: 1
    owner: "storefront"
    prevention: "Give the client a fixed subscription name. If each instance needs every message, use a reader."
    cursors:
      - {subscription: "web-6tqg7r5tvm-blgsd", topic: "persistent://acme/shop/orders", keep: true, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-02T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "web-*", owner: "storefront", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}
      - {subscription: "web-6tqg7r5tvm-q9z7w", topic: "persistent://acme/shop/orders", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-02T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "web-*", owner: "storefront", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}
      - {subscription: "web-6tqg7r5tvm-x2k4p", topic: "persistent://acme/shop/orders", keep: false, state: "abandoned", no_consumer_since: "2027-01-01T00:00:00.481Z", inactive_since: "2026-12-02T00:00:00Z", backlog_age_seconds: 3283203, backlog_bytes: 24000, backlog_entries: 120, group: "web-*", owner: "storefront", position: "10:79", frees_bytes: 0, topic_created: "2026-11-02T00:00:00Z", cursor_ledger: "5:3", last_confirmed: "11:99", position_read: "2027-01-01T00:00:03.237Z"}

skipped:
  - topic: "persistent://acme/geo/ledger"
    subscription: "mirror"
    reason: "protected: the subscription is replicated, and consumers in another cluster need it after a failover; to remove it, plan with --include replicated"
  - topic: "persistent://acme/shop/events-partition-0"
    subscription: "export"
    reason: "silenced: read once a year"
  - topic: "persistent://acme/shop/events-partition-1"
    subscription: "export"
    reason: "silenced: read once a year"
  - topic: "persistent://acme/shop/input"
    subscription: "acme/shop/enricher"
    reason: "protected: the subscription belongs to a function or sink that is still registered"
  - topic: "persistent://acme/shop/pods"
    subscription: "web-6tqg7r5tvm-blgsd"
    reason: "silenced: debugging"
    group: "web-*"
  - topic: "persistent://acme/shop/pods"
    subscription: "web-6tqg7r5tvm-x2k4p"
    reason: "silenced: debugging"
    group: "web-*"
  - topic: "persistent://acme/shop/refunds"
    subscription: "audit"
    reason: "silenced: legal hold"
  - topic: "persistent://acme/shop/refunds-DLQ"
    subscription: "inspect"
    reason: "protected: the subscription keeps the failed messages of a dead-letter or retry topic; to remove it, plan with --include dead-letter"

# Left out by clusters[].namespaces: acme/quota.
# Some topics have no current statistics, so the plan may omit their subscriptions. If a topic was just created, loaded or unloaded, plan again in a minute.
# The plan is waiting for 1 subscription whose consumer may only be reconnecting, as after a broker restart. The wait ends in 59m 57s, at 2027-01-01T01:00:00.782Z; write a new plan then.
end_of_plan: true
