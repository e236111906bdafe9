#!/usr/bin/env python3
"""Generates the Grafana dashboards. Needs Python 3.11 and the packages in requirements.txt.

Queries use only the series that Tidemark exports: no recording rules, Pulsar metrics or job names.
"""

import argparse
import pathlib

from grafana_foundation_sdk.cog.encoder import JSONEncoder
from panels import Query, build_dashboard, graph_panel, link, stat_panel, table_panel, value_names, variable

DAY = 86400
BY_NAMESPACE = "pulsar_namespace"
BY_CURSOR = "topic, subscription"
BY_GROUP = "pulsar_namespace, group"
BY_DIRECTORY = "bookie, dir"
# The colors of the web UI's dark theme. Grafana cannot draw stripes, so two causes share a color.
STORAGE_CAUSES = {
    "pinned": "#f0a132",
    "idle": "#d8c35a",
    "lagging": "#5b9cf0",
    "replication": "#a98aeb",
    "retention": "#6b788b",
    "open_ledger": "#3cc4c4",
    "partial_ledger": "#e58cc0",
    "awaiting_trim": "#b08d68",
    "compacted": "#6b788b",
    "unknown": "#8792a2",
}
# The causes that a table column adds up. One column for each cause would not fit on a laptop's screen.
STORAGE_COLUMNS = {
    **{cause: cause for cause in ("pinned", "idle", "lagging", "replication", "retention")},
    "acknowledged": "open_ledger|partial_ledger|awaiting_trim|compacted",
    "unknown": "unknown",
}
GROWTH_CAUSES = {
    **{cause: STORAGE_CAUSES[cause] for cause in ("pinned", "idle", "lagging", "replication", "retention")},
    "unexplained": STORAGE_CAUSES["unknown"],
}


def cluster(metric, *matchers):
    """Selects a Tidemark metric for the chosen cluster."""
    return f"tidemark_{metric}{{" + ", ".join(['pulsar_cluster="$cluster"', *matchers]) + "}"


def selected(metric, *matchers):
    """Selects a Tidemark metric for the chosen cluster, tenants and namespaces."""
    return cluster(metric, 'tenant=~"$tenant"', 'pulsar_namespace=~"$namespace"', *matchers)


def aggregate(operator, expr, by=""):
    return f"{operator} by ({by}) ({expr})" if by else f"{operator}({expr})"


def total(metric, by=""):
    return aggregate("sum", selected(metric), by)


def used_disk_space():
    """The remainder of the instance that reads the bookies includes the topics of the other shards."""
    topics, remainder, others = (
        cluster("disk_used_bytes", matcher) for matcher in ('part="topics"', 'part="remainder"', 'part!="remainder"')
    )
    # Unmeasured topics make the remainder unknown, but not the other parts.
    unmeasured = f"{cluster('namespace_unmeasured_topics')} > 0 and on () {cluster('bookie_dir_usage_ratio')}"
    return (
        f"sum by (part) ({others}) and on () ({remainder} or {unmeasured}) or max by (part) ({remainder}) "
        f"- on () group_left () (sum({topics}) - sum({topics} and ignoring (part) {remainder}))"
    )


def highest(metric, by):
    return aggregate("max", cluster(metric), by)


def per_instance(expr):
    """Restricts a metric that has no pulsar_cluster label to the instances that monitor the chosen cluster."""
    return f"{expr} and on (job, instance) {cluster('up')}"


def seconds_until_full():
    return f"clamp_min({highest('bookie_full_timestamp_seconds', BY_DIRECTORY)} - time(), 0)"


def leftover_count(by):
    """Counts abandoned, suspect and unused subscriptions, except those that a silence or a protection mutes."""
    return aggregate("sum", selected("group_subscriptions", 'state=~"abandoned|suspect|unused"'), by)


def state_count(state):
    """A monitored namespace without such subscriptions counts 0. If monitoring stops, the result is empty instead."""
    counts = aggregate("sum", selected("subscriptions", f'state="{state}"'), BY_NAMESPACE)
    return f"{counts} or 0 * {total('topics', BY_NAMESPACE)}"


ABANDONED, SUSPECT = state_count("abandoned"), state_count("suspect")

# Until it reaches a broker, Tidemark uses the broker's address as the cluster name. Only the Health dashboard lists such names.
HEALTH_VARIABLES = [variable("cluster", "tidemark_up", "pulsar_cluster", multi=False)]
VARIABLES = [
    variable("cluster", "tidemark_snapshot_timestamp_seconds", "pulsar_cluster", multi=False),
    variable("tenant", cluster("topics"), "tenant"),
    variable("namespace", cluster("topics", 'tenant=~"$tenant"'), "pulsar_namespace"),
]


def reclaimable_storage():
    return stat_panel(
        "Reclaimable storage",
        "Storage freed by removing the inactive subscriptions. Includes tiered storage.",
        total("namespace_reclaimable_bytes"),
        "decbytes",
    )


def topic_data_by_cause():
    return graph_panel(
        "Topic data by cause",
        "Why data is still on the bookies. A backlog that retention would keep anyway counts as retention. "
        "For topics that were not inspected, the cause is estimated from broker statistics and policies.",
        Query("{{cause}}", total("namespace_storage_bytes", "cause"), "decbytes"),
        stacked=True,
        colors=STORAGE_CAUSES,
    )


def storage_table(title, description, label, column, select):
    """Has one row for each value of `label`, and the columns in STORAGE_COLUMNS. `select` turns label matchers into a selector."""

    def summed(*matchers):
        return aggregate("sum", select(*matchers), label)

    # A cause without data has no series.
    columns = [
        Query(name, summed(f'cause=~"{causes}"') + f" or 0 * {summed()}", "decbytes")
        for name, causes in STORAGE_COLUMNS.items()
    ]
    description += " The column acknowledged has the data in open, partly needed, untrimmed or compacted ledgers."
    return table_panel(title, description, {label: column}, Query("Total", summed(), "decbytes"), *columns)


def findings_table():
    """Has one row per group of subscriptions or other object, so that partitions and generated names do not fill it."""
    urgent = 'severity!="info"'
    findings = " or ".join([selected("finding", urgent), cluster("finding", urgent, 'tenant=""')])
    named = f"group without (job, instance) ({findings})"
    for label in (
        "pulsar_cluster",
        "tenant",
        "pulsar_namespace",
        "bookie",
        "broker",
        "topic",
        "group",
    ):  # the most specific label wins
        named = f'label_replace({named}, "object", "$1", "{label}", "(.+?)(-partition-[0-9]+)?")'
    columns = {
        "severity": "Severity",
        "rule": "Rule",
        "pulsar_namespace": "Namespace",
        "object": "Object",
        "cause": "Cause",
    }
    return table_panel(
        "Findings",
        "Warnings and critical findings, up to metrics.max_finding_series per rule. "
        "Click a rule to read the findings and their next step.",
        columns,
        Query("Findings", aggregate("count", named, ", ".join(columns))),
        sort_label="severity",
    )


def fullest_disk():
    return stat_panel(
        "Fullest disk",
        "Highest disk usage of any ledger or index directory.",
        f"max({cluster('bookie_dir_usage_ratio')})",
        "percentunit",
        "green",
        {0.8: "orange", 0.9: "red"},
    )


def abandoned_subscriptions():
    return stat_panel(
        "Abandoned subscriptions",
        "Subscriptions that pin storage and have been inactive for detect.abandoned_after, "
        "including silenced and protected ones. A subscription on a partitioned topic counts once.",
        f"sum({ABANDONED})",
        "locale",
        "green",
        {1: "orange"},
    )


def suspect_subscriptions():
    return stat_panel(
        "Suspect subscriptions",
        "Subscriptions with an old backlog and no known activity, whose inactivity is not proven, "
        "including silenced and protected ones. A subscription on a partitioned topic counts once.",
        f"sum({SUSPECT})",
        "locale",
        "green",
        {1: "orange"},
    )


def time_until_first_full_disk():
    expected = seconds_until_full()
    full = f"({cluster('bookie_dir_usage_ratio')} >= {cluster('bookie_dir_usage_limit_ratio')}) * 0"
    return stat_panel(
        "First disk full in",
        "Expected time until a ledger or index disk reaches its usage limit, or 0 if one has reached "
        "it or a bookie is read-only. A forecast needs an old backlog or some history, so a disk "
        "without a forecast may still be filling.",
        f"min({cluster('bookie_state')} == 0\nor {full}\nor {expected})",
        "dtdurations",
        "red",
        {3 * DAY: "orange", 10 * DAY: "green"},
    ).no_value("No forecast")


def data_age():
    return stat_panel(
        "Data age",
        "Time since the last successful poll of the instance that is furthest behind. "
        "It is normally below two poll intervals.",
        f"time() - min({cluster('snapshot_timestamp_seconds')})",
        "s",
        "green",
        {300: "orange", 900: "red"},
    )


def subscriptions_and_consumers():
    return graph_panel(
        "Subscriptions and consumers",
        "If subscriptions grow while consumers stay flat, clients are creating "
        "subscriptions without deleting them. Both are counted once per partition.",
        Query("Subscriptions", total("subscription_cursors")),
        Query("Consumers", total("namespace_consumers")),
    )


def disk_and_traffic():
    usage = highest("bookie_dir_usage_ratio", BY_DIRECTORY)
    ledgers = aggregate("max", cluster("bookie_dir_usage_ratio", 'dir!~"index:.*"'), BY_DIRECTORY)
    return graph_panel(
        "Disk usage and traffic",
        "If disk usage rises while publish throughput stays flat, old data is not being "
        "deleted. This panel always shows the whole cluster.",
        Query("Fullest disk", f"max({usage})", "percentunit"),
        Query("Average ledger disk", f"avg({ledgers})", "percentunit"),
        Query("Publish throughput", f"sum({cluster('namespace_publish_bytes_per_second')})", "Bps"),
    )


def share_without_consumer():
    used = f"sum({cluster('disk_category_bytes')})"
    held = aggregate("sum", cluster("disk_category_bytes", 'category="no_consumer"'))
    return stat_panel(
        "Held without a consumer",
        "Share of the used space that subscriptions without a consumer hold, as in the headline of tidemark scan. "
        "With shards or without the bookies' metrics, it is a share of the stored data. "
        "This panel always shows the whole cluster.",
        f"({held} or 0 * {used}) / {used}",
        "percentunit",
    )


def recent_removals(counter, by=""):
    return aggregate("sum", f"round(increase({cluster(counter)}[30d]))", by)


def notices_table():
    columns = {"due": "Due", "pulsar_namespace": "Namespace", "group": "Group", "subscription_owner": "Owner"}
    # This row tells a cluster without notices from one that is not monitored.
    no_notice = f"0 * {total('topics')}"
    for label in columns:
        no_notice = f'label_replace({no_notice}, "{label}", "none", "", "")'
    return table_panel(
        "Pending removal notices",
        "Subscriptions that a cleanup may remove from the due time (UTC) on, unless they are used or kept.",
        columns,
        Query("Subscriptions", f"{total('notice_subscriptions', ', '.join(columns))} or on () {no_notice}"),
        sort_label="due",
    )


def removal_rows():
    whole_cluster = "This panel always shows the whole cluster."
    return (
        [
            stat_panel(
                "Announced for removal",
                "Subscriptions that have a pending removal notice.",
                f"{total('notice_subscriptions')} or 0 * {total('topics')}",
                "locale",
            ),
            stat_panel(
                "Removed in 30 days",
                f"Abandoned subscriptions that were removed in the last 30 days. {whole_cluster}",
                recent_removals("removed_subscriptions_total"),
                "locale",
            ),
            stat_panel(
                "Freed in 30 days",
                f"Storage that those removals freed, counting one copy. {whole_cluster}",
                recent_removals("freed_bytes_total"),
                "decbytes",
            ),
        ],
        [notices_table()],
        [
            table_panel(
                "Removals by owner",
                f"Abandoned subscriptions that were removed in the last 30 days, and the storage that this freed. {whole_cluster}",
                {"subscription_owner": "Owner"},
                Query("Freed", recent_removals("freed_bytes_total", "subscription_owner"), "decbytes"),
                Query("Removed", recent_removals("removed_subscriptions_total", "subscription_owner")),
            )
        ],
    )


def overview():
    to_namespace = [link("Show subscriptions", "tidemark-namespace")]
    to_bookies = [link("Show bookies", "tidemark-bookies")]
    cursor_age = aggregate("max", selected("cursor_age_seconds"), BY_NAMESPACE)
    backlog_age = aggregate("max", selected("cursor_backlog_age_seconds"), BY_NAMESPACE)
    return build_dashboard(
        "Overview",
        "Where the bookies' disk space went, and the subscriptions that pin it.",
        VARIABLES,
        [
            fullest_disk().data_links(to_bookies),
            stat_panel(
                "Limit of the fullest disk",
                "Usage at which the fullest disk counts as full.",
                f"min({cluster('bookie_dir_usage_limit_ratio')} and on ({BY_DIRECTORY}) topk(1, {cluster('bookie_dir_usage_ratio')}))",
                "percentunit",
            ),
            time_until_first_full_disk().data_links(to_bookies),
            data_age().data_links([link("Show Tidemark health", "tidemark-health", "")]),
        ],
        [
            share_without_consumer().data_links(to_namespace),
            reclaimable_storage().data_links(to_namespace),
        ],
        [
            abandoned_subscriptions().data_links(to_namespace),
            suspect_subscriptions().data_links(to_namespace),
            stat_panel(
                "Topics of unknown size",
                "Topics and partitions whose size is entirely or partly unknown, so that the storage panels are too low.",
                total("namespace_unmeasured_topics"),
                "locale",
                steps={1: "orange"},
            ),
        ],
        [findings_table()],
        "Where the disk space went",
        [
            graph_panel(
                "Used space by category",
                "The bars of tidemark scan over time, including replicas. This panel always shows the whole cluster.",
                Query("{{category}}", aggregate("sum", cluster("disk_category_bytes"), "category"), "decbytes"),
                stacked=True,
                colors={"no_consumer": STORAGE_CAUSES["pinned"], "stuck_cursor": "red"},
            ),
            topic_data_by_cause(),
        ],
        [
            storage_table(
                "Topic data by namespace",
                "Each namespace's data on the bookies, by cause.",
                BY_NAMESPACE,
                "Namespace",
                lambda *matchers: selected("namespace_storage_bytes", *matchers),
            )
        ],
        [
            storage_table(
                "Topic data by owner",
                "Each owner's data on the bookies, by cause. The row without an owner has the unknown owners "
                "and those beyond the 100 largest. This panel always shows the whole cluster.",
                "subscription_owner",
                "Owner",
                lambda *matchers: cluster("owner_storage_bytes", *matchers),
            )
        ],
        "Notices and removals",
        *removal_rows(),
        "Signs of a subscription leak",
        [
            graph_panel(
                "Longest inactive cursor",
                "Longest time, confirmed or estimated, that a cursor with a finding has been inactive, for the top ten namespaces. "
                "A line that keeps rising indicates a backlog that is not being consumed.",
                Query("{{pulsar_namespace}}", f"topk(10, {cursor_age})", "s"),
            ),
            subscriptions_and_consumers().data_links(to_namespace),
            disk_and_traffic().data_links(to_bookies),
        ],
        "Namespaces",
        [
            table_panel(
                "Worst namespaces",
                "Namespaces sorted by reclaimable storage. Click a namespace to see its subscriptions.",
                {"pulsar_namespace": "Namespace"},
                Query("Reclaimable", total("namespace_reclaimable_bytes", BY_NAMESPACE), "decbytes"),
                Query("On bookies", total("namespace_reclaimable_bookie_bytes", BY_NAMESPACE), "decbytes"),
                Query("Offloaded", total("namespace_reclaimable_offloaded_bytes", BY_NAMESPACE), "decbytes"),
                Query("Abandoned", ABANDONED),
                Query("Suspect", SUSPECT),
                Query("Inactive for", cursor_age, "s"),
                Query("Backlog age", backlog_age, "s"),
            )
        ],
        [
            graph_panel(
                "Reclaimable storage by namespace",
                "The ten namespaces in which a cleanup would free the most storage.",
                Query(
                    "{{pulsar_namespace}}",
                    f"topk(10, {total('namespace_reclaimable_bytes', BY_NAMESPACE)} > 0)",
                    "decbytes",
                ),
            )
        ],
    )


def namespace():
    def per_cursor(metric, by=BY_CURSOR):
        return aggregate("max", selected(f"cursor_{metric}"), by)

    cursor_rows = "Cursors with a current or recent finding, one row per partition, up to metrics.max_cursor_series."
    return build_dashboard(
        "Namespace",
        "Subscriptions, groups, owners and cleanup results of the selected namespaces.",
        VARIABLES,
        [
            reclaimable_storage(),
            abandoned_subscriptions(),
            suspect_subscriptions(),
            stat_panel(
                "Oldest abandoned subscription",
                "Time since the last activity of the oldest abandoned subscription that is neither silenced nor protected.",
                f"time() - min({selected('oldest_abandoned_timestamp_seconds')})",
                "dtdurations",
            ),
        ],
        [topic_data_by_cause()],
        "Subscriptions",
        [
            table_panel(
                "Subscriptions by size",
                f"{cursor_rows} Do not add up the rows: cursors on one topic can pin the same bytes.",
                {"topic": "Topic", "subscription": "Subscription"},
                Query("Pinned", per_cursor("pinned_bytes"), "decbytes"),
                Query("Reclaimable", per_cursor("reclaimable_bytes"), "decbytes"),
                Query(
                    "Of which offloaded",
                    per_cursor("reclaimable_offloaded_bytes") + " or 0 * " + per_cursor("reclaimable_bytes"),
                    "decbytes",
                ),
                Query("Backlog entries", per_cursor("backlog_entries")),
            )
        ],
        [
            table_panel(
                "Subscriptions by inactivity",
                f"{cursor_rows} A cursor age that is not confirmed is an estimate. "
                "The backlog age is a lower bound on the age of the oldest unacknowledged message.",
                {"topic": "Topic", "subscription": "Subscription", "state": "State", "confirmed": "Confirmed"},
                Query("Inactive for", per_cursor("age_seconds", f"{BY_CURSOR}, confirmed"), "s"),
                Query("Backlog age", per_cursor("backlog_age_seconds"), "s"),
                Query(
                    "Time in state",
                    "time() - " + per_cursor("state_since_timestamp_seconds", f"{BY_CURSOR}, state"),
                    "s",
                ),
            )
        ],
        [
            graph_panel(
                "Subscriptions by state",
                "All durable subscriptions, counted once per partition.",
                Query("{{state}}", total("subscription_cursors", "state")),
                stacked=True,
            ),
            subscriptions_and_consumers(),
        ],
        "Groups and owners",
        [
            table_panel(
                "Groups",
                "Abandoned, suspect and unused subscriptions, grouped by name with the generated part replaced by *. "
                "Subscriptions that raise no alert because they are silenced or protected are not counted.",
                {"pulsar_namespace": "Namespace", "group": "Group"},
                Query("Reclaimable at least", total("group_reclaimable_bytes", BY_GROUP), "decbytes"),
                Query(
                    "Of which offloaded",
                    total("group_reclaimable_offloaded_bytes", BY_GROUP)
                    + " or 0 * "
                    + total("group_reclaimable_bytes", BY_GROUP),
                    "decbytes",
                ),
                Query("Subscriptions", leftover_count(BY_GROUP)),
            )
        ],
        [
            table_panel(
                "Owners",
                "Abandoned, suspect and unused subscriptions by owner. The owner is empty if it is unknown. "
                "Subscriptions that raise no alert because they are silenced or protected are not counted.",
                {"subscription_owner": "Owner", "pulsar_namespace": "Namespace", "group": "Group"},
                Query("Subscriptions", leftover_count(f"subscription_owner, {BY_GROUP}")),
            )
        ],
        "Cleanup",
        [
            graph_panel(
                "Pinned and reclaimable storage",
                "Both fall after a cleanup. If they rise again, a client is still leaking subscriptions.",
                Query("Pinned on bookies", total("namespace_pinned_bookie_bytes"), "decbytes"),
                Query("Pinned in tiered storage", total("namespace_pinned_offloaded_bytes"), "decbytes"),
                Query("Reclaimable on bookies", total("namespace_reclaimable_bookie_bytes"), "decbytes"),
                Query("Reclaimable in tiered storage", total("namespace_reclaimable_offloaded_bytes"), "decbytes"),
            )
        ],
    )


def bookies():
    usage = highest("bookie_dir_usage_ratio", BY_DIRECTORY)
    limit = highest("bookie_dir_usage_limit_ratio", BY_DIRECTORY)
    state, reachable = highest("bookie_state", "bookie"), highest("bookie_up", "bookie")
    namespace_growth = total("namespace_disk_growth_bytes_per_second", BY_NAMESPACE)
    cause_growth = aggregate("sum", cluster("disk_growth_bytes_per_second"), "cause")
    growth_note = "The mean expected in the next ten days at constant traffic."
    return build_dashboard(
        "Bookies",
        "Bookie disk usage, its forecast and the causes of its growth.",
        VARIABLES,
        [
            fullest_disk(),
            time_until_first_full_disk(),
            stat_panel(
                "Bookies not writable",
                "Bookies that are read-only, unregistered or down.",
                f"sum({state} != bool 1 or (1 - {reachable} and on () {state}))",
                color="green",
                steps={1: "red"},
            ),
            stat_panel(
                "Bookies not responding",
                "Bookies whose metrics could not be read. Other panels show their last known values.",
                f"sum(1 - {reachable})",
                color="green",
                steps={1: "orange"},
            ),
        ],
        [
            graph_panel(
                "Used disk space",
                "The space on all ledger disks that is taken by topics, deleted data that awaits "
                "compaction, unreferenced data that is live but in no topic, and the remainder. Deleted data may be an estimate. "
                "An unknown part is left out, and the web UI gives the reason.",
                Query("{{part}}", used_disk_space(), "decbytes"),
                stacked=True,
            )
        ],
        "Usage and forecast",
        [
            graph_panel(
                "Disk usage",
                "Usage of each ledger and index directory, and the lowest usage limit.",
                Query("{{bookie}} {{dir}}", usage, "percentunit"),
                Query("Limit", f"min({limit})", "percentunit"),
            ).max(1),
            disk_and_traffic(),
        ],
        [
            table_panel(
                "Forecast",
                "Time until each directory reaches its usage limit. The time is empty if its usage is not growing.",
                {"bookie": "Bookie", "dir": "Directory"},
                Query("Usage", usage, "percentunit"),
                Query("Limit", limit, "percentunit"),
                Query(
                    "Growth per day",
                    f"{highest('bookie_dir_usage_slope_per_second', BY_DIRECTORY)} * {DAY}",
                    "percentunit",
                ),
                Query("Full in", seconds_until_full(), "s"),
            )
        ],
        "Growth",
        [
            graph_panel(
                "Daily growth by cause",
                f"Disk growth per day of all bookies. {growth_note} With shards, it shows only the growth of topics.",
                Query("{{cause}}", f"{cause_growth} * {DAY}", "decbytes"),
                stacked=True,
                colors=GROWTH_CAUSES,
            ),
            graph_panel(
                "Daily growth by namespace",
                f"Disk growth per day of the ten fastest-growing namespaces. {growth_note}",
                Query("{{pulsar_namespace}}", f"topk(10, {namespace_growth}) * {DAY}", "decbytes"),
            ),
        ],
        "Status",
        [
            table_panel(
                "Bookie status",
                "State of each bookie, and whether the last poll read its metrics.",
                {"bookie": "Bookie"},
                Query("State", state),
                Query("Responding", reachable),
            )
            .override_by_name("State", [value_names({1: "Writable", 0: "Read-only", -1: "Unregistered"})])
            .override_by_name("Responding", [value_names({1: "Yes", 0: "No"})])
        ],
    )


def health():
    def rate(metric, by=""):
        return aggregate("sum", f"rate({cluster(metric)}[$__rate_interval])", by)

    def summed(metric):
        return f"sum({cluster(metric)})"

    def or_zero(expr):
        """For series that exist only after their first event."""
        return f"{expr} or 0 * {summed('up')}"

    def topics(state):
        return aggregate("sum", cluster("topics", f'state="{state}"'))

    yes_no = [value_names({1: "Yes", 0: "No"})]
    return build_dashboard(
        "Health",
        "Freshness, completeness and resource usage of the Tidemark instances that monitor a cluster.",
        HEALTH_VARIABLES,
        [
            stat_panel(
                "Instances polling",
                "Instances that reached a broker in their last poll. If this is below the number that you "
                "deployed, totals on the other dashboards are incomplete.",
                summed("up"),
                color="red",
                steps={1: "text"},
                empty_color="red",
            ).no_value("0"),
            data_age(),
            stat_panel(
                "Brokers not responding",
                "Brokers whose topic stats were missing or incomplete in the last poll.",
                f"sum(1 - min by (broker) ({cluster('broker_up')}))",
                color="green",
                steps={1: "red"},
            ),
            stat_panel(
                "Stale topics",
                "Topics with a cursor that keeps its previous state because fresh stats are missing.",
                summed("topics_stale"),
                color="green",
                steps={1: "orange"},
            ),
            stat_panel(
                "Topics not read yet",
                "Topics whose first request is still queued. This is normal after a start.",
                topics("pending"),
            ),
            stat_panel(
                "Topics that could not be read",
                "Topics that were not evaluated for another reason. Run tidemark check.",
                topics("unknown"),
                color="green",
                steps={1: "orange"},
            ),
        ],
        [
            table_panel(
                "Instances",
                "Every scraped instance that monitors this cluster. The clock offset is broker time minus local time.",
                {"instance": "Instance", "version": "Version"},
                Query("Data age", f"time() - {highest('snapshot_timestamp_seconds', 'instance')}", "s"),
                Query(
                    "Polling",
                    f"max by (instance, version) ({cluster('up')} * on (job, instance) group_left (version) tidemark_build_info)",
                ),
                Query("Configuration loaded", f"min by (instance) ({per_instance('tidemark_config_reload_success')})"),
                Query("Uptime", f"time() - max by (instance) ({per_instance('process_start_time_seconds')})", "s"),
                Query("Clock offset", highest("clock_offset_seconds", "instance"), "s"),
            )
            .override_by_name("Polling", yes_no)
            .override_by_name("Configuration loaded", yes_no)
            .height(6)
        ],
        "Polling",
        # The minimum interval makes each rate window span several polls.
        [
            graph_panel(
                "Poll duration",
                "Average duration of a poll. Consider shards if it approaches poll.interval.",
                Query(
                    "{{instance}}",
                    f"{rate('poll_duration_seconds_sum', 'instance')} / "
                    f"({rate('poll_duration_seconds_count', 'instance')} > 0)",
                    "s",
                ),
            ).interval("2m"),
            graph_panel(
                "Requests by result",
                "Requests to brokers and bookies, by HTTP status or kind of error.",
                Query("{{code}}", rate("requests_total", "code"), "reqps"),
                stacked=True,
            ).interval("2m"),
            graph_panel(
                "Request duration",
                "95th percentile by endpoint, including the time to read the response body.",
                Query(
                    "{{endpoint}}",
                    f"histogram_quantile(0.95, {rate('request_duration_seconds_bucket', 'endpoint, le')}) >= 0",
                    "s",
                ),
            ).interval("2m"),
        ],
        "Completeness",
        [
            graph_panel(
                "Inspection queue",
                "Queued reads of cursor positions or stored metadata. If the queue keeps growing, "
                "check the latency of the brokers and the metadata store.",
                Query("{{instance}}", highest("inspection_queue_length", "instance")),
            ),
            graph_panel(
                "Objects beyond limits",
                "Objects omitted because of a configured limit. The legend names the setting to raise.",
                Query("metrics.max_cursor_series", summed("series_suppressed")),
                Query("metrics.max_finding_series", or_zero(summed("findings_overflow"))),
                Query("memory.max_bytes ({{kind}})", aggregate("sum", cluster("untracked"), "kind")),
            ),
            graph_panel(
                "Errors",
                "Responses that could not be decoded, and failed writes of the state file. See the log for the cause.",
                Query("Decode errors", or_zero(rate("decode_errors_total")), "cps"),
                Query("State write errors", or_zero(rate("state_write_errors_total")), "cps"),
            ).interval("2m"),
        ],
        "Resources",
        [
            graph_panel(
                "Memory",
                "Resident memory of each instance, and the part used by this cluster's cursor history.",
                Query("{{instance}} resident", per_instance("process_resident_memory_bytes"), "bytes"),
                Query("{{instance}} history", highest("history_bytes", "instance"), "bytes"),
            ),
            graph_panel(
                "CPU",
                "CPU usage of each instance. 100% is one core.",
                Query("{{instance}}", per_instance("rate(process_cpu_seconds_total[$__rate_interval])"), "percentunit"),
            ).interval("2m"),
        ],
        time_range="6h",
    )


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--output", type=pathlib.Path, default=pathlib.Path(__file__).parent, help="folder for the JSON files"
    )
    output = parser.parse_args().output
    for dashboard in (overview(), namespace(), bookies(), health()):
        (output / f"{dashboard.uid}.json").write_text(JSONEncoder(sort_keys=True, indent=2).encode(dashboard) + "\n")


if __name__ == "__main__":
    main()
