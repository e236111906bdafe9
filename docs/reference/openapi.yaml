openapi: 3.1.0
info:
  title: Tidemark
  version: v1
  description: |
    The HTTP API of `tidemark serve`. Responses come from the last poll; a request never contacts Pulsar.

    Every listed property is always present, unless it has `x-optional`. An unknown value is `null`.
    Names that end in `_ms` are Unix milliseconds. Sizes count one copy of the data, except those of bookie disks.
    An empty text or list in the query counts as absent. A topic, subscription or group in the query may be escaped as in the metrics' labels.
    Ratios range from 0 to 1. Names come from the cluster and may contain any character, so escape them for display.

paths:
  /api/v1/status:
    get:
      summary: The version and the state of each cluster. Also works before the first poll.
      responses:
        "200":
          description: The status.
          content:
            application/json:
              schema:
                type: object
                properties:
                  version: {type: string}
                  now_ms: {type: integer}
                  clusters: {description: In the order of the configuration., type: array, items: {$ref: "#/components/schemas/ClusterStatus"}}
              example:
                version: 1.2.0
                now_ms: 1767225612000
                clusters:
                  - name: prod
                    poll:
                      at_ms: 1767225600000
                      duration_seconds: 0.42
                      interval_seconds: 60
                      stale: false
                      reached_ms: 1767225600000
                      name_may_change: false
                      pulsar_version: 4.0.7
                      shard: {index: 0, count: 1}
                      not_monitored: []
                      access:
                        mode: direct
                        description: "direct (reading the stats of each broker)"
                        not_visible: []
                      coverage: {listed: 120, evaluated: 118, unknown: 2}
                      inspection_queue_length: 0
                      pending_topics: 0
                      pending_time_left_ms: null
                      untracked_topics: 0
                      untracked_subscriptions: 0
                      brokers:
                        - {name: "broker-0:8080", reachable: true, partial: false, topics: 118, problem: null}
                      errors:
                        - {message: "broker-1:8080: timed out", first_ms: 1767225000000, last_ms: 1767225540000, active: false}
                      problems:
                        - {kind: reads_fail, summary: Cannot read the metrics of 1 bookie., details: ["bookie-2:8000: timed out"],
                           remedy: "Check that each bookie is running, and allow access to its metrics port."}
                  - {name: "staging:8080", poll: null}
        "400": {$ref: "#/components/responses/BadRequest"}

  /api/v1/unread-topics:
    get:
      summary: One page of the topics and partitions whose current state could not be read, sorted by namespace.
      description: Topics whose first request is still queued are not listed.
      parameters:
        - $ref: "#/components/parameters/cluster"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The page.
          content:
            application/json:
              schema:
                type: object
                properties:
                  at_ms: {type: integer}
                  total: {type: integer}
                  offset: {type: integer}
                  limit: {type: integer}
                  topics:
                    type: array
                    items: {type: object, properties: {topic: {type: string}, reason: {type: string}, remedy: {type: string}}}
              example:
                at_ms: 1767225600000
                total: 1
                offset: 0
                limit: 50
                topics: [{topic: "persistent://shop/orders/created", reason: Its stats are too large., remedy: Raise poll.max_response_bytes.}]
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/state:
    get:
      summary: The history and settings of one cluster, for the commands scan, explain, plan and tidemark-cleanup.
      description: >-
        The body has the format of the state file, which lib/history/state/state.proto describes. It has the owner of each subscription instead
        of the owner rules. Without `tenant`, `namespace` and `topic`, it has all topics and the time series.
      parameters:
        - {name: position, in: query, description: "The cluster's position in the configuration, from 0.", schema: {type: integer, minimum: 0, maximum: 9999, default: 0}}
        - {name: history, in: query, description: "`false` leaves out the topics and the time series.", schema: {type: boolean, default: true}}
        - {name: tenant, in: query, description: Include the topics of these tenants., schema: {type: array, items: {type: string}}}
        - {name: namespace, in: query, description: Include the topics of these namespaces., schema: {type: array, items: {type: string}}}
        - {name: topic, in: query, description: "Include these topics. A name may omit `persistent://`.", schema: {type: array, items: {type: string}}}
      responses:
        "200":
          description: The state.
          content:
            application/zstd:
              schema: {type: string, format: binary}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/overview:
    get:
      summary: Totals and trends of a cluster.
      parameters:
        - $ref: "#/components/parameters/cluster"
      responses:
        "200":
          description: The overview.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Overview"}
              example:
                at_ms: 1767225600000
                answer: ["Disk 56% full on bookie-0:8000, and read-only in about 10 days."]
                usage:
                  covers_disks: true
                  bars: [{label: No consumer, description: held by subscriptions without a consumer, needs_attention: true, ratio: 0.8}]
                warnings: []
                actions: []
                pinned_bytes: 912000000000
                pinned_complete: true
                plan_command: tidemark plan http://broker:8080
                reclaimable_bytes: 640000000000
                reclaimable_offloaded_bytes: 0
                subscriptions: {abandoned: 41, idle: 7, ok: 230}
                storage:
                  topic_bytes: 1000000000000
                  by_cause: &causes {pinned: 850000000000, idle: 50000000000, lagging: 12000000000, replication: 0, retention: 80000000000,
                                     open_ledger: 7000000000, partial_ledger: 1000000000, awaiting_trim: 0, compacted: 0, unknown: 0}
                  estimated_bytes: 0
                  unmeasured_topics: 0
                  unmeasured_last_ledgers: 0
                  reclaimable_bytes: 640000000000
                  disks: {capacity_bytes: 4000000000000, used_bytes: 2240000000000, topic_bytes: 2000000000000,
                          deleted_bytes: 210000000000, deleted_is_estimate: false, unreferenced_bytes: 0, remainder_bytes: 30000000000}
                  namespaces:
                    - name: shop/orders
                      topic_bytes: 1000000000000
                      by_cause: *causes
                      estimated_bytes: 0
                      bars: &bars
                        - {label: No consumer, needs_attention: true, bytes: 900000000000}
                        - {label: Retention, needs_attention: false, bytes: 80000000000}
                        - {label: Backlog, needs_attention: false, bytes: 12000000000}
                        - {label: Acknowledged, needs_attention: false, bytes: 8000000000}
                  owners: [{name: team-checkout, topic_bytes: 1000000000000, by_cause: *causes, estimated_bytes: 0, bars: *bars}]
                  largest_topics: [{name: "persistent://shop/orders/created", topic_bytes: 1000000000000, by_cause: *causes, estimated_bytes: 0, bars: *bars}]
                  not_seen: []
                findings_by_severity: {critical: 0, warning: 44, info: 9}
                findings_by_rule:
                  - {rule: abandoned, severity: warning, count: 41}
                disk_usage_ratio: [[1767139200000, 0.52], [1767225600000, 0.56]]
                published_bytes_per_second: [[1767139200000, 1210000], [1767225600000, 1190000]]
                disk_after_step: {step: 1, bookie: "bookie-0:8000", directory: /data/ledgers, usage_ratio: 0.24, ratio_per_day: 0.001, conditional: false}
                first_full: &bookie
                  name: "bookie-0:8000"
                  reachable: true
                  problem: null
                  status: writable
                  capacity_bytes: 1000000000000
                  live_bytes: 540000000000
                  limit_ratio: 0.95
                  disks:
                    - directory: /data/ledgers
                      index: false
                      usage_ratio: 0.56
                      history: [[1767139200000, 0.52], [1767225600000, 0.56]]
                      forecast:
                        ratio_per_day: 0.041
                        full_ms: 1768050000000
                        severity: warning
                        condition: null
                        summary: At the current traffic, read-only in about 10 days.
                namespaces:
                  - {name: shop/orders, pinned_bytes: 700000000000, reclaimable_bytes: 640000000000, subscriptions: {abandoned: 41, ok: 12}}
                owners:
                  - {name: team-checkout, subscriptions: {abandoned: 40}}
                removals:
                  since_ms: 1764547200000
                  total: {removed: 220, freed_bytes: 411400000, announced: 40, notice_due_ms: 1769817600000}
                  owners:
                    - {name: team-checkout, removed: 220, freed_bytes: 411400000, announced: 40, notice_due_ms: 1769817600000}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/subscriptions:
    get:
      summary: One page of subscriptions and internal cursors. The partitions of a topic are merged, and readers are left out.
      parameters:
        - $ref: "#/components/parameters/cluster"
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/states"
        - $ref: "#/components/parameters/namespace"
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/owner"
        - $ref: "#/components/parameters/unknown_owner"
        - $ref: "#/components/parameters/group"
        - name: collapse
          in: query
          description: |
            Returns one row for the subscriptions without a consumer that share a namespace and a name group. To list
            them, repeat the request with `namespace` and `group` instead. At most 10,000 groups are collapsed.
          schema: {type: boolean, default: false}
        - name: sort
          in: query
          description: |
            `state` orders by how bad the state is, and then by size. `reclaimable` is the order of `tidemark scan`, and
            `frees` that of `frees_bytes`. A collapsed group sorts by its name and its namespace. Unknown values count as the smallest,
            and so does the `age` of a subscription that is `ok`.
          schema: {enum: [state, reclaimable, frees, pinned, backlog, backlog_age, age, topic, subscription], default: state}
        - name: order
          in: query
          description: The default is `asc` for `topic` and `subscription`, and otherwise `desc`.
          schema: {enum: [asc, desc]}
        - $ref: "#/components/parameters/limit"
        - {name: offset, in: query, schema: {type: integer, minimum: 0, maximum: 10000, default: 0}}
      responses:
        "200":
          description: The page.
          content:
            application/json:
              schema:
                type: object
                properties:
                  at_ms: {type: integer}
                  total: {type: integer, description: The number of rows on all pages.}
                  total_subscriptions: {type: integer, description: "The number of matching subscriptions, without internal cursors."}
                  offset: {type: integer}
                  limit: {type: integer}
                  not_monitored: {$ref: "#/components/schemas/NotMonitored"}
                  subscriptions: {type: array, items: {$ref: "#/components/schemas/Subscription"}}
              example:
                at_ms: 1767225600000
                total: 239
                total_subscriptions: 278
                offset: 0
                limit: 50
                not_monitored: null
                subscriptions:
                  - &subscription
                    topic: persistent://shop/orders/created
                    namespace: shop/orders
                    subscription: checkout-7d9f8b6c5d-x2k4q
                    kind: subscription
                    state: abandoned
                    severity: warning
                    stale: false
                    plannable: true
                    silenced: null
                    protected: null
                    owner: team-checkout
                    last_consumer:
                      name: checkout-1
                      address: /10.20.3.7:41822
                      client_version: Pulsar-Java-v4.0.7
                      role: null
                      metadata: {team: team-checkout}
                      seen_ms: 1766016000000
                    origin: per_instance
                    group: checkout-*
                    members: 1
                    members_in_state: 1
                    partitions: 4
                    consumers: 0
                    notice_due_ms: 1769817600000
                    age_seconds: 1209600
                    age_is_lower_bound: false
                    age_is_estimate: false
                    backlog_entries: 18400000
                    backlog_age_seconds: 1209000
                    size_age_seconds: null
                    sizes_estimated: false
                    pinned_bytes: 700000000000
                    reclaimable_bytes: 32000000000
                    frees_bytes: 32000000000
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/topic:
    get:
      summary: The ledgers and cursors of one topic or partition.
      parameters:
        - $ref: "#/components/parameters/cluster"
        - name: topic
          in: query
          required: true
          description: For a partitioned topic, the response describes the partition with the most reclaimable bytes.
          schema: {$ref: "#/components/schemas/TopicName"}
        - &remove
          name: remove
          in: query
          description: A subscription to select. Repeat the parameter for each subscription.
          schema: {type: array, items: {type: string}}
        - &candidates
          name: candidates
          in: query
          description: Also selects every subscription that the default plan lists, and that `candidates_search` finds.
          schema: {type: boolean, default: false}
        - &candidates_search
          name: candidates_search
          in: query
          description: Narrows `candidates`, with the syntax of `search`. The default is the value of `search`, and `*` finds all.
          schema: {type: string}
        - &keep
          name: keep
          in: query
          description: A subscription to leave out of the selection. Repeat the parameter for each subscription.
          schema: {type: array, items: {type: string}}
        - name: ignore_missing
          in: query
          description: Lists the unknown names of `remove` in `missing`, instead of responding with 404.
          schema: {type: boolean, default: false}
        - $ref: "#/components/parameters/search"
        - {name: limit, in: query, description: The most cursors to list., schema: {type: integer, minimum: 0, maximum: 1000, default: 1000}}
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The topic.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Topic"}
              example:
                at_ms: 1767225600000
                topic: persistent://shop/orders/created-partition-0
                parent: persistent://shop/orders/created
                namespace: shop/orders
                loaded: true
                stored_bytes: 1500
                pinned_bytes: 2500
                reclaimable_bytes: 2000
                last_confirmed: "1103:49"
                retention: {minutes: 0, megabytes: 0}
                partitions:
                  - {topic: "persistent://shop/orders/created-partition-0", pinned_bytes: 2500, reclaimable_bytes: 2000}
                ledgers:
                  - {id: 1041, entries: 100, bytes: 1000, offloaded: true, part: reclaimable, freed: true}
                  - {id: 1077, entries: 100, bytes: 1000, offloaded: false, part: reclaimable, freed: true}
                  - {id: 1103, entries: 50, bytes: 500, offloaded: false, part: pinned, freed: false}
                candidates: 1
                total_cursors: 1
                matching_cursors: 1
                cursors:
                  - subscription: checkout-7d9f8b6c5d-x2k4q
                    kind: subscription
                    state: abandoned
                    severity: warning
                    plannable: true
                    candidate: true
                    selected: true
                    notice_due_ms: 1769817600000
                    silenced: null
                    protected: null
                    owner: team-checkout
                    consumers: 0
                    mark_delete: "1041:-1"
                    offset_bytes: 0
                    backlog_entries: 250
                    pinned_bytes: 2500
                total_on_other_partitions: 0
                on_other_partitions: []
                missing: []
                selection:
                  summary: Removing 1 subscription frees 2.0 kB (1.0 kB on bookies, 1.0 kB offloaded).
                  subscriptions: 1
                  removable: 1
                  total_skipped: 0
                  skipped: []
                  partition: {frees_bytes: 2000, frees_bookie_bytes: 1000, frees_offloaded_bytes: 1000, frees_after_rollover_bytes: 0}
                  all_partitions: {frees_bytes: 2000, frees_bookie_bytes: 1000, frees_offloaded_bytes: 1000, frees_after_rollover_bytes: 0}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/plan-command:
    get:
      summary: The `tidemark plan` command for some subscriptions.
      description: |
        With `remove` or `candidates`, the command names each selected subscription within the filter. It also names each
        match of `search`, `state` or `unknown_owner`. Otherwise it selects by namespace, topic, owner and group.
      parameters:
        - $ref: "#/components/parameters/cluster"
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/states"
        - $ref: "#/components/parameters/namespace"
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/owner"
        - $ref: "#/components/parameters/unknown_owner"
        - $ref: "#/components/parameters/group"
        - *remove
        - *candidates
        - *candidates_search
        - *keep
      responses:
        "200":
          description: The command.
          content:
            application/json:
              schema:
                type: object
                properties:
                  at_ms: {type: integer}
                  description: {type: string, description: "What the command selects, or why there is none."}
                  command: {type: [string, "null"]}
                  plan:
                    description: What the command's plan has, as of the last poll. The command reads the cluster again, so its plan can differ.
                    type: [object, "null"]
                    properties:
                      summary: {type: string}
                      subscriptions: {type: integer, description: Those that the plan lists.}
                      frees_bytes: {type: [integer, "null"]}
                      frees_bookie_bytes: {type: [integer, "null"]}
                      frees_offloaded_bytes: {type: [integer, "null"]}
                      frees_after_rollover_bytes: {type: [integer, "null"]}
                      total_skipped: {type: integer}
                      skipped: {$ref: "#/components/schemas/Skipped"}
              example:
                at_ms: 1767225600000
                description: This command selects the inactive subscriptions of team-checkout in shop/orders.
                command: tidemark plan http://broker:8080 --owner team-checkout --namespace shop/orders --out plan.yaml
                plan:
                  summary: The plan lists 2 subscriptions, whose removal frees 2.0 kB. The plan skips 1 subscription (kept).
                  subscriptions: 2
                  frees_bytes: 2000
                  frees_bookie_bytes: 2000
                  frees_offloaded_bytes: 0
                  frees_after_rollover_bytes: 0
                  total_skipped: 1
                  skipped: [{topic: "persistent://shop/orders/created", subscription: audit, reason: "kept or silenced: read once a year"}]
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/subscription:
    get:
      summary: The state of one subscription, with its evidence, remedy and history.
      parameters:
        - $ref: "#/components/parameters/cluster"
        - name: topic
          in: query
          required: true
          description: For a partitioned topic, the explanation and history describe the partition in the worst state.
          schema: {$ref: "#/components/schemas/TopicName"}
        - {name: subscription, in: query, required: true, schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: The subscription.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SubscriptionDetails"}
              example:
                at_ms: 1767225600000
                subscription: *subscription
                partition: persistent://shop/orders/created-partition-0
                partitions:
                  - {topic: "persistent://shop/orders/created-partition-0", state: abandoned, mark_delete: "1041:77", backlog_entries: 4600000, pinned_bytes: 175000000000}
                explanation:
                  summary: Inactive for 14d, and no consumer is connected. Pins 175.0 GB.
                  evidence:
                    - No consumer is connected. Tidemark last saw one 14d ago.
                    - The mark-delete position is 1041:77 and has not changed for at least 14d.
                  remedy:
                    - Ask team-checkout whether the subscription is still needed.
                  commands:
                    - tidemark plan --config tidemark.yml --topic persistent://shop/orders/created --out plan.yaml
                  keep_command: pulsar-admin namespaces set-properties shop/orders -p 'tidemark.keep:created:export=REASON'
                  end_keep_commands:
                    - pulsar-admin namespaces remove-property shop/orders -k tidemark.keep:created:export
                history:
                  - {at_ms: 1767139200000, mark_delete: "1041:77", last_confirmed: "2203:5", backlog_entries: 4270000, pinned_bytes: 162000000000, consumers: 0}
                  - {at_ms: 1767225600000, mark_delete: "1041:77", last_confirmed: "2291:40", backlog_entries: 4600000, pinned_bytes: 175000000000, consumers: 0}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/bookies:
    get:
      summary: All bookies with their disks and forecasts, the most urgent first.
      parameters:
        - $ref: "#/components/parameters/cluster"
      responses:
        "200":
          description: The bookies.
          content:
            application/json:
              schema:
                type: object
                properties:
                  at_ms: {type: integer}
                  bookies: {type: array, items: {$ref: "#/components/schemas/Bookie"}}
              example: {at_ms: 1767225600000, bookies: [*bookie]}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/findings/search:
    get:
      summary: One page of findings with their remedies, highest severity first.
      description: >-
        The largest finding stands for those on the other partitions of its topic, or on the other members of its name group.
        Within a severity, findings without a namespace come first, and then those with the most pinned bytes.
      parameters:
        - $ref: "#/components/parameters/cluster"
        - {name: severity, in: query, schema: {$ref: "#/components/schemas/Severity"}}
        - {name: rule, in: query, description: The name of a rule or cursor state., schema: {type: string}}
        - {name: level, in: query, schema: {$ref: "#/components/schemas/Level"}}
        - $ref: "#/components/parameters/namespace"
        - $ref: "#/components/parameters/topic"
        - {name: subscription, in: query, schema: {type: string}}
        - {name: subject, in: query, description: "Only the findings with this `subject`, such as a broker's name.", schema: {type: string}}
        - {name: group, in: query, description: Only the findings about this name group., schema: {type: string}}
        - name: cursor_states
          in: query
          description: Whether to include the findings that report a cursor state, such as `abandoned`.
          schema: {type: boolean, default: true}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The page.
          content:
            application/json:
              schema:
                type: object
                properties:
                  at_ms: {type: integer}
                  total: {type: integer}
                  offset: {type: integer}
                  limit: {type: integer}
                  not_monitored: {$ref: "#/components/schemas/NotMonitored"}
                  findings:
                    type: array
                    items:
                      type: object
                      properties:
                        rule: {type: string}
                        level: {$ref: "#/components/schemas/Level"}
                        severity: {$ref: "#/components/schemas/Severity"}
                        subject: {type: string}
                        namespace: &text {type: [string, "null"]}
                        topic: *text
                        subscription: *text
                        since_ms: &integer {type: [integer, "null"]}
                        summary: {type: string}
                        evidence: {$ref: "#/components/schemas/Facts"}
                        remedy: {type: string}
                        count: {type: integer, description: The number of findings that this one stands for.}
                        min_pinned_bytes: {type: integer, description: A lower bound on what their cursors pin together.}
                        group: {type: string, description: The name group. Empty if there is none.}
                        notice_due_ms: {$ref: "#/components/schemas/NoticeDue"}
              example:
                at_ms: 1767225600000
                total: 1
                offset: 0
                limit: 50
                not_monitored: null
                findings:
                  - rule: disk_full_forecast
                    level: bookie
                    severity: warning
                    subject: "bookie-0:8000"
                    namespace: null
                    topic: null
                    subscription: null
                    since_ms: 1766620800000
                    summary: Disk is 56.0% full and growing 4.1% per day. Its limit is 95%. At the current traffic, read-only in about 10 days.
                    evidence: {directory: /data/ledgers, usage_percent: 56.0, full_ms: 1768050000000}
                    remedy: Remove the subscriptions that pin the most storage, reduce retention or add capacity.
                    count: 1
                    min_pinned_bytes: 0
                    group: ""
                    notice_due_ms: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/findings:
    get:
      summary: The findings and unhealthy cursors of the last poll. `docs/reference/api.md` describes the fields.
      parameters:
        - $ref: "#/components/parameters/cluster"
        - {name: include, in: query, description: Adds the cursors in state `ok`., schema: {type: string, enum: [healthy]}}
      responses:
        "200":
          description: The result of the poll.
          content:
            application/json:
              schema:
                type: object
                properties:
                  at_ms: {type: integer}
                  actions: {$ref: "#/components/schemas/Actions"}
                  cursors: {type: array, items: {$ref: "#/components/schemas/Cursor"}}
                  findings: {type: array, items: {$ref: "#/components/schemas/Finding"}}
                  removed: {type: array, items: {$ref: "#/components/schemas/RemovedCursor"}}
                  storage: {$ref: "#/components/schemas/Storage"}
                  coverage: {$ref: "#/components/schemas/Coverage"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/cursors:
    get:
      summary: One page of cursors, with one entry per partition.
      parameters:
        - $ref: "#/components/parameters/cluster"
        - {name: tenant, in: query, schema: {type: string}}
        - $ref: "#/components/parameters/namespace"
        - $ref: "#/components/parameters/topic"
        - {name: cursor, in: query, schema: {type: string}}
        - $ref: "#/components/parameters/states"
        - {name: limit, in: query, schema: {type: integer, minimum: 0, maximum: 2147483647, default: 1000}}
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The page.
          content:
            application/json:
              schema:
                type: object
                properties:
                  at_ms: {type: integer}
                  cursors: {type: array, items: {$ref: "#/components/schemas/Cursor"}}
                  total: {type: integer}
                  offset: {type: integer}
                  limit: {type: integer}
                  coverage: {$ref: "#/components/schemas/Coverage"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /api/v1/what-if:
    get:
      summary: Every subscription without a consumer, and when an expiration policy could delete it.
      parameters:
        - $ref: "#/components/parameters/cluster"
        - {name: expire, in: query, required: true, schema: {type: string, pattern: "^([1-9][0-9]{0,5}[wdhm])+$"}, example: 7d}
      responses:
        "200":
          description: The simulation.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/WhatIf"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /metrics:
    get:
      summary: Prometheus metrics.
      responses:
        "200": {description: The metrics., content: &plain {text/plain: {schema: {type: string}}}}
  /-/healthy:
    get:
      summary: Liveness probe.
      responses:
        "200": {description: The daemon is running., content: *plain}
  /-/ready:
    get:
      summary: Readiness probe.
      responses:
        "200": {description: A poll has ended., content: *plain}
        "503": {description: No poll has ended yet., content: *plain}
  /-/reload:
    post: &reload
      summary: Reloads the configuration.
      responses:
        "200": {description: The configuration applies from the next poll., content: *plain}
        "403": {description: "The daemon was started without `--enable-reload`, or another web site sent the request.", content: *plain}
        "500": {description: "The configuration is invalid, or a changed key needs a restart.", content: *plain}
    put: *reload

components:
  parameters:
    cluster: {name: cluster, in: query, description: Required if several clusters are configured., schema: {type: string}}
    search:
      name: search
      in: query
      description: Words that must each occur in the topic, the subscription or the owner, ignoring ASCII case. An asterisk matches any text, and a partition's name matches its topic.
      schema: {type: string}
    states:
      name: state
      in: query
      description: A comma-separated list of states.
      explode: false
      schema: {type: array, items: {$ref: "#/components/schemas/State"}}
    namespace: {name: namespace, in: query, schema: {type: string, pattern: "^([^/]+(/[^/]+){1,2})?$"}, example: shop/orders}
    topic:
      name: topic
      in: query
      description: The name of a partitioned topic matches all its partitions.
      schema: {type: string, anyOf: [{$ref: "#/components/schemas/TopicName"}, {maxLength: 0}]}
      example: persistent://shop/orders/created
    owner: {name: owner, in: query, schema: {type: string}}
    unknown_owner:
      name: unknown_owner
      in: query
      description: Matches the subscriptions that have no owner.
      schema: {type: boolean, default: false}
    group:
      name: group
      in: query
      description: Matches the subscriptions of this name group that have no consumer.
      schema: {type: string}
      example: checkout-*
    limit: {name: limit, in: query, schema: {type: integer, minimum: 0, maximum: 1000, default: 50}}
    offset: {name: offset, in: query, schema: {type: integer, minimum: 0, maximum: 2147483647, default: 0}}

  responses:
    BadRequest:
      description: A parameter is unknown, repeated, missing or invalid. The error names it.
      content: &error
        application/json:
          schema: {type: object, properties: {error: {type: string}}}
          example: {error: "limit must be an integer from 0 to 1000"}
    NotFound:
      description: The cluster, topic or subscription does not exist or is not monitored, or the rule does not exist.
      content:
        application/json:
          schema:
            type: object
            properties:
              error: {type: string}
              not_monitored: {type: string, x-optional: true, description: Present if this instance does not monitor the topic's namespace. It names the shard that does.}
              removed: {$ref: "#/components/schemas/Removal", x-optional: true}
    Unavailable: {description: "The cluster's first poll has not ended yet, or too many requests are in progress.", content: *error}

  schemas:
    TopicName:
      description: |
        A topic or partition in a query, such as `persistent://shop/orders/created` or `shop/orders/created-partition-0`.
        A scalable topic is also found by its name without `topic://`, by its name before a migration, and by a segment's name.
      type: string
      pattern: "^((persistent|non-persistent|topic|segment)://)?[^/]+/[^/]+/[\\s\\S]"
    NotMonitored:
      description: Says which part of the requested objects this instance does not monitor, and which shard does. Null if it monitors all of them.
      type: [string, "null"]
    NoticeDue:
      description: |
        The time from which a cleanup may remove the subscription, on the brokers' clock. It can be in the past.
        For a group, it is the earliest time of any member. Null if there is no removal notice.
      type: [integer, "null"]
    Removal:
      description: Says when the requested subscription was removed. That was after `seen_ms` and by `removed_ms`.
      type: object
      properties:
        state: {$ref: "#/components/schemas/State", description: Its last state.}
        seen_ms: {type: [integer, "null"], description: The last poll that listed the subscription.}
        removed_ms: {type: integer, description: The first poll that did not list it.}
    State: {enum: [unknown, rewound, delayed, abandoned, suspect, idle, unused, unacked_blocked, ack_hole, stalled, lagging, ok]}
    Severity: {enum: [info, warning, critical]}
    Level: {enum: [cursor, subscription, topic, namespace, bookie, broker, cluster]}
    Kind: {enum: [subscription, replicator, dedup, compaction, system, reader]}
    Origin: {enum: [per_instance, batch_job, test_or_dev, function_or_sink, reader_like, named]}
    Position: {type: [string, "null"], pattern: "^-?[0-9]+:-?[0-9]+$", description: The ledger ID and the entry ID.}
    Counts: {type: object, additionalProperties: {type: integer}}
    StateCounts:
      description: Numbers of subscriptions by state. States without a subscription are left out.
      type: object
      propertyNames: {$ref: "#/components/schemas/State"}
      additionalProperties: {type: integer}
    Series:
      description: Up to about 200 pairs of time and average value, oldest first. A series of disk usage ends with the latest measurement.
      type: array
      items: {type: array, prefixItems: [{type: integer}, {type: number}], minItems: 2, maxItems: 2}
    Freed:
      type: object
      properties: {frees_bytes: *integer, frees_bookie_bytes: *integer, frees_offloaded_bytes: *integer, frees_after_rollover_bytes: *integer}
    Skipped:
      description: The first 20 selected subscriptions that the plan skips.
      type: array
      items: {type: object, properties: {topic: {type: string}, subscription: {type: string}, reason: {type: string}}}
    LastConsumer:
      description: |
        The consumer that was seen last, on any partition. It is null if Tidemark saw none, if the subscription is `ok` and has
        a consumer, or if `poll.remember_consumers` is false. Clients choose the name and the metadata.
      type: [object, "null"]
      properties:
        name: *text
        address: *text
        client_version: *text
        role: *text
        metadata: {type: object, additionalProperties: {type: string}, description: "Only `owner`, `team` and the keys that an `owners` rule names."}
        seen_ms: {type: integer, description: The last poll that saw it connected.}
        withheld: {const: true, x-optional: true, description: "Present if the address, role and metadata were left out, because the request is not authenticated."}
    TopicCounts:
      type: object
      properties: {listed: {type: integer}, evaluated: {type: integer}, unknown: {type: integer}}

    ClusterStatus:
      type: object
      properties:
        name: {type: string, description: The value for the `cluster` parameter. It may change with the first poll.}
        poll:
          description: The last poll, or null before the first one has ended.
          type: [object, "null"]
          properties:
            at_ms: {type: integer}
            duration_seconds: {type: number}
            interval_seconds: {type: number}
            stale: {type: boolean, description: "True if no broker responded, or if the next poll is long overdue."}
            reached_ms: {type: [integer, "null"], description: The last poll in which a broker responded.}
            name_may_change: {type: boolean, description: "True if the cluster has no configured name, and no broker has responded yet."}
            pulsar_version: *text
            shard: {type: object, properties: {index: {type: integer}, count: {type: integer}}}
            not_monitored: {type: array, items: {type: string}, description: Says which topics a shard or a filter leaves out.}
            access:
              type: object
              properties:
                mode: {enum: [direct, restarted, proxy, tenant-admin]}
                description: {type: string}
                not_visible: &texts {type: array, items: {type: string}}
            coverage: {$ref: "#/components/schemas/TopicCounts"}
            inspection_queue_length: {type: integer}
            pending_topics: {type: integer, description: The part of `coverage.unknown` that has not been read yet.}
            pending_time_left_ms: {type: [integer, "null"], description: The time to read them at the pace of the last poll.}
            untracked_topics: {type: integer, description: Topics that do not fit in `memory.max_bytes`.}
            untracked_subscriptions: {type: integer, description: Subscriptions of the topics whose latest statistics do not fit.}
            brokers:
              type: array
              items:
                type: object
                properties:
                  name: {type: string}
                  reachable: {type: boolean}
                  partial: {type: boolean}
                  topics: {type: integer}
                  problem: *text
            errors:
              description: Up to 50 errors, the most recent first. `active` ones occurred in the last poll.
              type: array
              items:
                type: object
                properties: {message: {type: string}, first_ms: {type: integer}, last_ms: {type: integer}, active: {type: boolean}}
            problems:
              description: The current problems of Tidemark itself. Each `kind` belongs to one alert.
              type: array
              items:
                type: object
                properties:
                  kind: {enum: [no_data, reads_fail, not_read_yet, limit_reached, state_file]}
                  summary: {type: string}
                  details: *texts
                  remedy: {type: string}

    Actions:
      description: The next steps, in the order in which to take them. See commands.md.
      type: array
      items:
        type: object
        properties:
          cause: {type: string, description: causes.md lists the values for data on the disks.}
          object: {type: string}
          summary: {type: string, description: "At most three sentences: what to do, why, and what it loses."}
          blocks_writes: {type: boolean, description: The cause makes producers fail now.}
          held_bytes: {type: integer, description: "The disk space that the cause is known to take, counting all copies."}
          frees_bytes: {type: [integer, "null"], description: "The disk space that the action frees after a compaction, counting all copies. Null if unknown."}
          loses: {type: string, description: Empty if nothing is lost.}
          essential: {type: boolean, description: A shortened list must keep this step.}
          command: {type: string, description: Empty if the step has no command.}

    Overview:
      type: object
      properties:
        at_ms: {type: integer}
        answer: {type: array, items: {type: string}, description: "The opening lines of `tidemark scan`."}
        usage:
          description: The bars of `tidemark scan`.
          type: object
          properties:
            covers_disks: {type: boolean, description: False if the bars divide only the known data instead of the used space.}
            bars:
              type: array
              items:
                type: object
                properties: {label: {type: string}, description: {type: string}, needs_attention: {type: boolean}, ratio: {type: number}}
        warnings:
          description: The warnings of rules that `answer` and the essential `actions` do not describe. Highest severity first.
          type: array
          items:
            type: object
            properties: {rule: {type: string}, severity: {$ref: "#/components/schemas/Severity"}, subject: {type: string}, summary: {type: string}}
        actions: {$ref: "#/components/schemas/Actions"}
        pinned_bytes: *integer
        plan_command: {type: string, description: The shell command that prints the default cleanup plan.}
        pinned_complete: {type: boolean, description: False if `pinned_bytes` is a lower bound.}
        reclaimable_bytes: *integer
        reclaimable_offloaded_bytes: {type: integer}
        subscriptions: {$ref: "#/components/schemas/StateCounts"}
        storage: {$ref: "#/components/schemas/Storage"}
        findings_by_severity:
          type: object
          properties: {critical: {type: integer}, warning: {type: integer}, info: {type: integer}}
        findings_by_rule:
          description: Counted as in /api/v1/findings/search. Highest severity first.
          type: array
          items:
            type: object
            properties: {rule: {type: string}, severity: {$ref: "#/components/schemas/Severity"}, count: {type: integer}}
        disk_usage_ratio: {$ref: "#/components/schemas/Series", description: The usage of all ledger disks together.}
        published_bytes_per_second: {$ref: "#/components/schemas/Series"}
        disk_after_step:
          description: >-
            The outcome of the first essential step that promises a disk usage, and the most urgent disk's growth after that step.
            Null if there is none, if the disks have room, or if the most urgent disk holds only indexes.
          type: [object, "null"]
          properties:
            step: {type: integer, description: "The position in `actions`, starting at 1."}
            bookie: {type: string}
            directory: {type: string}
            usage_ratio: {type: number, description: "The usage of that disk after the step and a compaction."}
            ratio_per_day: {type: number}
            conditional: {type: boolean, description: The growth assumes that the remaining young backlogs keep growing.}
        first_full:
          description: A read-only bookie with a critical finding, or else the one whose disk is forecast to fill first. Null if no disk has a date.
          oneOf: [{$ref: "#/components/schemas/Bookie"}, {type: "null"}]
        namespaces:
          description: Up to 1,000 namespaces, those with the most reclaimable bytes first.
          type: array
          items:
            type: object
            properties:
              name: {type: string}
              pinned_bytes: *integer
              reclaimable_bytes: *integer
              subscriptions: {$ref: "#/components/schemas/StateCounts"}
        owners:
          description: Up to 1,000 owners of subscriptions, by name.
          type: array
          items:
            type: object
            properties: {name: {type: string}, subscriptions: {$ref: "#/components/schemas/StateCounts"}}
        removals:
          description: The abandoned, unused or suspect subscriptions that were removed, and those whose removal is announced.
          type: object
          properties:
            since_ms: {type: integer, description: When the daemon began to count. The state file keeps the counts across restarts.}
            total:
              type: object
              properties:
                removed: &removed {type: integer, description: A partitioned subscription counts once.}
                freed_bytes: &freed {type: integer, description: The size of the ledgers that the removals let the brokers delete. It includes open ledgers.}
                announced: &announced {type: integer, description: The subscriptions that have a removal notice now.}
                notice_due_ms: {$ref: "#/components/schemas/NoticeDue"}
            owners:
              description: Up to 1,000 owners, first those with the earliest notice, and then those with the most freed bytes.
              type: array
              items:
                type: object
                properties:
                  name: {type: [string, "null"], description: Null for the subscriptions without an owner.}
                  removed: *removed
                  freed_bytes: *freed
                  announced: *announced
                  notice_due_ms: {$ref: "#/components/schemas/NoticeDue"}

    Storage:
      description: Where the space on the bookies went. Only `disks` counts all copies, and only the reclaimable sizes include tiered storage.
      type: object
      properties:
        topic_bytes: {type: [integer, "null"], description: The data of all monitored topics. Null if none could be read.}
        by_cause: {$ref: "#/components/schemas/StorageByCause"}
        estimated_bytes: {type: integer, description: The part of `topic_bytes` whose cause is estimated without the topic's ledger list.}
        unmeasured_topics: {type: integer, description: Topics and partitions whose size in `topic_bytes` is missing or outdated.}
        unmeasured_last_ledgers: {type: integer, description: Topics and partitions whose last ledger is missing from `topic_bytes`.}
        reclaimable_bytes: {type: [integer, "null"], description: "What a cleanup of the inactive subscriptions frees, counting one copy."}
        disks:
          description: The sums over all ledger disks. Null if they cannot be compared with the topics; `not_seen` then says why.
          type: [object, "null"]
          properties:
            capacity_bytes: {type: integer}
            used_bytes: {type: integer, description: "The sum of `topic_bytes`, `deleted_bytes`, `unreferenced_bytes` and `remainder_bytes`."}
            topic_bytes: {type: [integer, "null"], description: "Each topic's data and known entry headers, times its write quorum."}
            deleted_bytes: {type: [integer, "null"], description: "Deleted data that awaits compaction. If null, it is part of the remainder."}
            deleted_is_estimate: {type: boolean}
            unreferenced_bytes: {type: [integer, "null"], description: "Live on the bookies, but in no topic. If null, it is part of the remainder."}
            remainder_bytes: {type: [integer, "null"], description: "Everything else, such as indexes and journals. It can be negative. Null if a topic could not be read."}
        namespaces: {$ref: "#/components/schemas/StorageShares"}
        owners: {$ref: "#/components/schemas/StorageShares"}
        largest_topics: {$ref: "#/components/schemas/StorageShares"}
        not_seen: {type: array, items: {type: string}, description: One sentence for each part that could not be measured.}
    StorageByCause:
      description: The values add up to `topic_bytes`. causes.md explains the keys.
      type: object
      properties:
        pinned: {type: integer}
        idle: {type: integer}
        lagging: {type: integer}
        replication: {type: integer}
        retention: {type: integer}
        open_ledger: {type: integer}
        partial_ledger: {type: integer}
        awaiting_trim: {type: integer}
        compacted: {type: integer}
        unknown: {type: integer}
    StorageShares:
      description: The namespaces, owners or topics that store data, largest first.
      type: array
      items:
        type: object
        properties:
          name: {type: [string, "null"], description: Null for the data without a known owner.}
          topic_bytes: {type: integer}
          by_cause: {$ref: "#/components/schemas/StorageByCause"}
          estimated_bytes: {type: integer}
          bars:
            description: The same bytes, divided as by the bars of `tidemark scan`. Largest first, without empty bars.
            type: array
            items:
              type: object
              properties: {label: {type: string}, needs_attention: {type: boolean}, bytes: {type: integer}}

    Bookie:
      type: object
      properties:
        name: {type: string}
        reachable: {type: boolean}
        problem: *text
        status: {enum: [writable, read_only, unregistered, not_responding, null]}
        capacity_bytes: *integer
        live_bytes: *integer
        limit_ratio: {type: number, description: The usage above which a disk counts as full.}
        disks:
          description: The most urgent first.
          type: array
          items:
            type: object
            properties:
              directory: {type: string}
              index: {type: boolean}
              usage_ratio: {type: number}
              history: {$ref: "#/components/schemas/Series"}
              forecast:
                description: Null if neither the topics nor the history show whether the disk is filling.
                type: [object, "null"]
                properties:
                  ratio_per_day: {type: number}
                  full_ms: {type: [integer, "null"], description: When the disk reaches its limit.}
                  severity: {$ref: "#/components/schemas/Severity"}
                  condition: {type: [string, "null"], description: "What `full_ms` assumes about young backlogs or the disk's trend."}
                  summary: {type: string}

    Subscription:
      description: |
        Sizes and counts are sums over the partitions, and the other values are those of the partition in the worst state.
        The subscription is silenced or protected if any partition is.
        A collapsed group has the sizes of its matching members, and the other values of the worst one. Members on the same
        topic pin the same messages, which count once. The group's `reclaimable_bytes` is what removing its
        plannable members frees, or, if there is none, the members that a plan for its name lists. It is null if no plan lists one.
      type: object
      properties:
        topic: {type: string, description: The name without `-partition-N`.}
        namespace: {type: string}
        subscription: {type: string}
        kind: {$ref: "#/components/schemas/Kind"}
        state: {$ref: "#/components/schemas/State", description: The last known state.}
        severity: {$ref: "#/components/schemas/Severity"}
        stale: {type: boolean}
        plannable: {type: boolean, description: "`tidemark plan` lists the subscription, or a member of the group, by default."}
        growth_bytes_per_day:
          x-optional: true
          description: The expected growth of a backlog that is older than a day, in one copy. Only `/api/v1/subscriptions` has this field.
          type: [integer, "null"]
        overlap:
          x-optional: true
          description: The other groups that pin some of the same ledgers. Only `/api/v1/subscriptions` has this field.
          type: [object, "null"]
          properties:
            groups: {type: array, items: {type: string}, description: Up to three names.}
            group_count: {type: integer}
            joint_bytes: {type: integer, description: The storage that removing this group and all of them frees.}
        silenced: {type: [string, "null"], description: The reason of the keep or silence that mutes the subscription's state.}
        protected: {type: [string, "null"], description: Why cleanup must keep the subscription.}
        owner: *text
        owners:
          x-optional: true
          description: Up to ten owners of the members, with null for those without one. Only `/api/v1/subscriptions` has this field.
          type: array
          items: *text
        owner_count: {x-optional: true, type: integer, description: "The length of `owners` without its limit. Only `/api/v1/subscriptions` has this field."}
        last_consumer: {$ref: "#/components/schemas/LastConsumer"}
        origin: {$ref: "#/components/schemas/Origin"}
        group: {type: [string, "null"], description: "The name group, if the subscription is abandoned, unused, suspect or idle."}
        members: {type: integer, description: "The number of subscriptions in a collapsed group, otherwise 1."}
        members_in_state: {type: integer, description: How many of the members are in `state`.}
        notice_due_ms: {$ref: "#/components/schemas/NoticeDue"}
        announced: {x-optional: true, type: integer, description: "How many of the members have a removal notice. Only `/api/v1/subscriptions` has this field."}
        partitions: {type: integer, description: 1 for a topic that is not partitioned.}
        consumers: *integer
        age_seconds: {type: [integer, "null"], description: "The time since the last activity, or since a stuck cursor advanced."}
        age_is_lower_bound: {type: boolean, description: "True if the real age may be greater, as when the last use was before Tidemark's first poll."}
        age_is_estimate: {type: boolean, description: Part or all of the age is unconfirmed.}
        backlog_entries: *integer
        backlog_age_seconds: {type: [integer, "null"], description: A lower bound on the age of the oldest unacknowledged message on any partition.}
        sizes_estimated: &estimated {type: boolean, description: "The pinned and reclaimable bytes are estimates, as on a scalable topic."}
        size_age_seconds: {type: [integer, "null"], description: The time since the sizes were measured. Null if they are current.}
        pinned_bytes: *integer
        pinned_complete: {x-optional: true, type: boolean, description: "False if `pinned_bytes` is a lower bound. Only `/api/v1/subscriptions` has this field."}
        frees_bytes: {type: [integer, "null"], description: The storage freed by removing only this subscription or group. Null if it is in use.}
        reclaimable_bytes:
          description: |
            The storage freed by removing the subscription together with any that pin the same oldest ledger. It is given
            in every state, and does not mean that the subscription may be removed.
          type: [integer, "null"]

    SubscriptionDetails:
      type: object
      properties:
        at_ms: {type: integer}
        subscription: {$ref: "#/components/schemas/Subscription"}
        partition: {type: string, description: The topic or partition that `explanation` and `history` describe.}
        partitions:
          type: array
          items:
            type: object
            properties:
              topic: {type: string}
              state: {$ref: "#/components/schemas/State"}
              mark_delete: &position {$ref: "#/components/schemas/Position"}
              backlog_entries: *integer
              pinned_bytes: *integer
        explanation:
          description: Plain sentences and shell commands, as `tidemark explain` prints them.
          type: object
          properties:
            summary: {type: string}
            evidence: *texts
            remedy: *texts
            commands: *texts
            keep_command:
              type: [string, "null"]
              description: The pulsar-admin command that keeps the subscription. Null if it is kept already, or has a consumer.
            end_keep_commands:
              type: array
              items: {type: string}
              description: The commands that end its keeps in Pulsar, or else the keep that `keep_command` sets.
        history:
          description: |
            Up to 64 samples, oldest first. Only 1,000 cursors have more than the sample of the last poll;
            those with a finding and the most pinned bytes are preferred. Ledger IDs increase over time.
          type: array
          items:
            type: object
            properties:
              at_ms: {type: integer}
              mark_delete: *position
              last_confirmed: *position
              backlog_entries: *integer
              pinned_bytes: *integer
              consumers: *integer

    Topic:
      type: object
      properties:
        at_ms: {type: integer}
        topic: {type: string, description: The topic or partition that the response describes.}
        parent: {type: string, description: The name without `-partition-N`.}
        namespace: {type: string}
        loaded: {type: [boolean, "null"]}
        stored_bytes:
          description: The size without the ledgers that are known to be offloaded. It is 0 for a shadow topic.
          type: [integer, "null"]
        pinned_bytes: *integer
        reclaimable_bytes: *integer
        last_confirmed: *position
        retention:
          description: The effective policy, in which -1 means unlimited. Null if unknown or if `ledgers` is null.
          type: [object, "null"]
          properties: {minutes: {type: integer}, megabytes: {type: integer}}
        partitions:
          description: Empty for a topic that is not partitioned.
          type: array
          items: {type: object, properties: {topic: {type: string}, pinned_bytes: *integer, reclaimable_bytes: *integer}}
        ledgers:
          description: Oldest first. Null unless Tidemark has inspected the topic recently. Healthy topics are rarely inspected.
          type: [array, "null"]
          items:
            type: object
            properties:
              id: {type: integer}
              entries: *integer
              bytes: *integer
              offloaded: {type: boolean}
              part:
                description: |
                  `reclaimable`: deleted by a cleanup of the inactive subscriptions.
                  `pinned`: needed by a cursor, and not reclaimable. `retained`: needed by no cursor, but not yet deleted.
                  `unknown`: the position of a cursor is unknown.
                enum: [reclaimable, pinned, retained, unknown]
              freed: {type: boolean, description: True if removing the subscriptions in `remove` deletes the ledger.}
        candidates: {type: integer, description: The subscriptions on all partitions that the default plan lists and `candidates_search` finds.}
        total_cursors: {type: integer}
        matching_cursors: {type: integer, description: The cursors that match `search`.}
        cursors:
          description: One page of the matching cursors, the slowest first.
          type: array
          items:
            type: object
            properties:
              subscription: {type: string}
              kind: {$ref: "#/components/schemas/Kind"}
              state: {$ref: "#/components/schemas/State"}
              severity: {$ref: "#/components/schemas/Severity"}
              plannable: {type: boolean, description: As in `Subscription`.}
              candidate: {type: boolean, description: It is one of `candidates`.}
              selected: {type: boolean, description: "See `remove`, `candidates` and `keep`."}
              notice_due_ms: {$ref: "#/components/schemas/NoticeDue"}
              silenced: *text
              protected: *text
              owner: *text
              consumers: *integer
              mark_delete: *position
              offset_bytes: {type: [integer, "null"], description: The bytes in `ledgers` up to the mark-delete position.}
              backlog_entries: *integer
              pinned_bytes: *integer
        total_on_other_partitions: {type: integer}
        on_other_partitions:
          description: Up to `limit` matching subscriptions that this partition lacks, by name.
          type: array
          items:
            type: object
            properties:
              subscription: {type: string}
              kind: {$ref: "#/components/schemas/Kind"}
              state: {$ref: "#/components/schemas/State"}
              severity: {$ref: "#/components/schemas/Severity"}
              plannable: {type: boolean}
              candidate: {type: boolean}
              selected: {type: boolean}
              notice_due_ms: {$ref: "#/components/schemas/NoticeDue"}
              silenced: *text
              protected: *text
              owner: *text
              partition: {type: string, description: The partition on which its state is the worst.}
        missing: {type: array, items: {type: string}, description: See `ignore_missing`.}
        selection:
          description: What a plan for the selected subscriptions lists, skips and frees. Null if none is selected.
          type: [object, "null"]
          properties:
            subscriptions: {type: integer}
            summary: {type: string}
            removable: {type: integer, description: Those that the plan lists. The sizes assume only their removal.}
            total_skipped: {type: integer}
            skipped: {$ref: "#/components/schemas/Skipped"}
            partition: {$ref: "#/components/schemas/Freed"}
            all_partitions: {$ref: "#/components/schemas/Freed"}

    Facts: {type: object, additionalProperties: {type: [string, number, boolean, "null"]}}
    Protection:
      description: Why cleanup must keep a subscription, or null. See `docs/cleanup-checks.md`.
      enum: [shadow_topic, shadow_source, migrated_topic, replicated, dead_letter, function, reader, topic_deletion, maybe_replicated, amqp_queue, maybe_function, null]
    Cursor:
      type: object
      properties:
        topic: {type: string}
        cursor: {type: string}
        kind: {$ref: "#/components/schemas/Kind"}
        state: {$ref: "#/components/schemas/State"}
        last_state: {oneOf: [{$ref: "#/components/schemas/State"}, {type: "null"}]}
        state_since_ms: *integer
        severity: {$ref: "#/components/schemas/Severity"}
        drain: {enum: [none, ttl, eviction]}
        origin: {$ref: "#/components/schemas/Origin"}
        group: {type: string}
        owner: *text
        last_consumer: {$ref: "#/components/schemas/LastConsumer"}
        silence: {type: [object, "null"], properties: {reason: {type: string}, until_ms: *integer}}
        protection: {$ref: "#/components/schemas/Protection"}
        notice_due_ms: {type: [integer, "null"], description: From when a cleanup may remove the announced subscription. It is the same on all partitions.}
        since_ms: *integer
        created_ms: *integer
        age_seconds: {type: object, properties: {low: {type: [number, "null"]}, high: {type: [number, "null"]}}}
        age_confirmed: {type: boolean, description: False if any part of the age is an estimate.}
        backlog_age_seconds: {type: [number, "null"], description: A lower bound on the age of the oldest unacknowledged message.}
        sizes_estimated: *estimated
        measured_ms: {type: [integer, "null"], description: When the sizes were measured. Null if they are current.}
        evidence: {enum: [observed, bounded]}
        mark_delete: *position
        last_confirmed: *position
        consumers: *integer
        backlog_entries: *integer
        pinned_entries: *integer
        pinned_bytes: *integer
        pinned_bookie_bytes: *integer
        pinned_offloaded_bytes: *integer
        reclaimable_bytes: *integer
        reclaimable_bookie_bytes: *integer
        reclaimable_offloaded_bytes: *integer
        topic_reclaimable_bytes: *integer
        topic_reclaimable_bookie_bytes: *integer
        topic_reclaimable_offloaded_bytes: *integer
        reclaimable_shared_with: *texts
        hole:
          type: [object, "null"]
          properties:
            first: *position
            last: *position
            entries: {type: integer}
            holes: {type: integer}
            acked_entries_behind: {type: integer}
            holder: *text
            inconsistent_ranges: {type: boolean}
        stale: {type: boolean}
        evidence_facts: {$ref: "#/components/schemas/Facts"}
    Finding:
      type: object
      properties:
        rule: {type: string}
        level: {$ref: "#/components/schemas/Level"}
        severity: {$ref: "#/components/schemas/Severity"}
        topic: *text
        cursor: *text
        namespace: *text
        subject: {type: string}
        since_ms: *integer
        summary: {type: string}
        evidence: {$ref: "#/components/schemas/Facts"}
    RemovedCursor:
      type: object
      properties:
        topic: {type: string}
        cursor: {type: string}
        state: {$ref: "#/components/schemas/State"}
        removed_ms: {type: integer}
        since_ms: *integer
        pinned_bytes: *integer
    Coverage:
      type: object
      properties:
        listed: {type: integer}
        evaluated: {type: integer}
        unknown: {type: integer}
        unattributed_ledgers:
          type: [object, "null"]
          properties: {count: {type: integer}, bytes: {type: integer}, oldest_ms: *integer}
        by_namespace: {type: object, additionalProperties: {$ref: "#/components/schemas/TopicCounts"}}
    WhatIf:
      type: object
      properties:
        expire_seconds: {type: integer}
        subscriptions: {type: integer}
        expiring: {type: integer, description: Subscriptions in all lists except `replicated`. Each is in one list.}
        protected_or_silenced: {type: integer, description: Subscriptions in `expiring` that are protected or silenced.}
        overridden: {type: integer, description: Other subscriptions in `expiring` whose override allows a longer pause.}
        frees_bytes: {type: integer}
        frees_bookie_bytes: {type: integer}
        frees_offloaded_bytes: {type: integer}
        frees_after_rollover_bytes: {type: integer, description: Data in open ledgers. `frees_bytes` does not include it.}
        frees_complete: {type: boolean, description: False if the sizes are lower bounds.}
        not_evaluated: {type: array, items: {type: string}, description: Why subscriptions may be missing.}
        deleted: {$ref: "#/components/schemas/Expired", description: Can expire at once. Only these count as freed bytes.}
        later: {$ref: "#/components/schemas/Expired", description: Expire unless a consumer connects first.}
        unloaded: {$ref: "#/components/schemas/Expired", description: Expire only after the topic is loaded.}
        unknown: {$ref: "#/components/schemas/Expired", description: May have no consumer.}
        resumed: {$ref: "#/components/schemas/Expired", description: Are connected but would have expired during an earlier pause.}
        replicated: {$ref: "#/components/schemas/Expired", description: Have no consumer but never expire.}
        omitted: {type: integer, description: Entries left out because a list has more than 1000.}
    Expired:
      type: array
      items:
        type: object
        properties:
          topic: {type: string, description: The name without `-partition-N`.}
          subscription: {type: string}
          state: {$ref: "#/components/schemas/State"}
          expires_ms: {type: [integer, "null"], description: The earliest time at which a broker could delete it.}
          partitions: {type: integer}
          affected_partitions: {type: integer}
          longest_pause_seconds: *integer
          pinned_bytes: *integer
          frees_bytes: *integer
          frees_bookie_bytes: *integer
          frees_offloaded_bytes: *integer
          frees_after_rollover_bytes: *integer
          overridden: {type: boolean}
          silence: *text
          protection: {$ref: "#/components/schemas/Protection"}
