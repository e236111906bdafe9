"""Unit tests of the Prometheus rules. In promtool's notation, "1x9" is ten samples of 1 and "_x3" is three missing samples."""

import json
import re
import subprocess
import urllib.parse

import pytest
from alert_rules import (
    ALERTS,
    CLUSTER,
    DEPLOY,
    METRICS,
    RULES,
    RULES_FILE,
    TARGET,
    check,
    ever_fired,
    firing,
    query,
    rendered,
    selector,
    series,
)

from support.conda import debian_only
from support.program import ROOT
from support.prometheus import documented_join

pytestmark = pytest.mark.alerts

RUNBOOKS = ROOT / "docs/runbooks"
RUNBOOK_BASE = "https://runbooks.example.com/tidemark/"
UI_BASE = "https://tidemark.example.com/#/"

NAMESPACE = CLUSTER | {"tenant": "shop", "pulsar_namespace": "shop/eu"}
TOPIC = NAMESPACE | {"topic": "persistent://shop/eu/orders"}
CURSOR = TOPIC | {"subscription": "billing", "group": "billing", "subscription_owner": "payments"}
GROUP = NAMESPACE | {"group": "pod-*"}
BOOKIE = CLUSTER | {"bookie": "bookie-0:8000"}
BROKER = CLUSTER | {"broker": "broker-0:8080"}
JOB = {"job": TARGET["job"]}

# Alert, rule, severity, object, minutes until the alert fires, minutes that it outlasts the finding, part of its summary.
FINDING_ALERTS = [
    ("TidemarkConsumerBehind", "ack_hole", "warning", CURSOR, 15, 20, "is stuck at an unacknowledged message."),
    ("TidemarkConsumerBehind", "unacked_blocked", "warning", CURSOR, 15, 20, "has consumers that do not acknowledge."),
    ("TidemarkConsumerBehind", "lagging", "warning", CURSOR, 15, 20, "is not keeping up"),
    ("TidemarkCursorFault", "stalled", "warning", CURSOR, 20, 15, "is not advancing."),
    ("TidemarkCursorFault", "leftover_replicator", "warning", CURSOR, 20, 15, "removed from replication."),
    ("TidemarkCursorFault", "dangling_position", "warning", CURSOR, 20, 15, "points to a deleted ledger."),
    ("TidemarkCursorFault", "position_not_persisted", "warning", CURSOR, 20, 15, "is not being saved."),
    (
        "TidemarkDataNotDeleted",
        "held_without_cursor",
        "warning",
        TOPIC | {"cause": "unloaded"},
        30,
        15,
        "no subscription needs (cause: unloaded).",
    ),
    (
        "TidemarkDataNotDeleted",
        "expiration_ineffective",
        "warning",
        NAMESPACE | {"cause": "unloaded"},
        30,
        15,
        "are not expiring",
    ),
    ("TidemarkDataNotDeleted", "ttl_overdue", "warning", CURSOR, 30, 15, "older than the TTL."),
    ("TidemarkMessagesMayExpire", "expiration_at_risk", "warning", CURSOR, 3, 15, "while it is still needed."),
    ("TidemarkMessagesMayExpire", "delayed_outlives_ttl", "warning", CURSOR, 3, 15, "may expire before delivery."),
    ("TidemarkDelayedMessagesLost", "delayed_outlives_ttl", "critical", CURSOR, 1, 15, "expired before delivery."),
    ("TidemarkBacklogQuota", "quota_forecast", "warning", TOPIC, 15, 125, "is approaching a backlog quota"),
    (
        "TidemarkWritesFail",
        "quota_forecast",
        "warning",
        CURSOR | {"cause": "blocks_producers"},
        2,
        10,
        "which stops its producers. The backlog belongs to billing.",
    ),
    ("TidemarkBacklogQuota", "quota_eviction", "warning", CURSOR, 15, 125, "discards unread messages of billing."),
    (
        "TidemarkCompactionSuspended",
        "reclaim_pending",
        "info",
        BOOKIE | {"cause": "compaction_suspended"},
        60,
        15,
        "Compaction is suspended",
    ),
    ("TidemarkOrphanLedgers", "orphan_ledgers", "warning", CLUSTER, 60, 365, "nothing in Pulsar references."),
    (
        "TidemarkReclaimStuck",
        "reclaim_stuck",
        "warning",
        BOOKIE | {"cause": "collector_stopped"},
        15,
        20,
        "is not freeing",
    ),
    ("TidemarkReadCacheThrash", "read_cache_thrash", "warning", BOOKIE, 15, 35, "is thrashing."),
    ("TidemarkBookieLost", "writable_bookies_low", "warning", CLUSTER, 10, 10, "found no spare writable bookie"),
    ("TidemarkBookieLost", "bookie_unregistered", "critical", BOOKIE, 10, 10, "was not registered"),
    ("TidemarkBookieLost", "bookie_read_only", "warning", BOOKIE, 10, 10, "read-only, although it had ample space."),
    ("TidemarkWritesFail", "writable_bookies_low", "critical", CLUSTER, 2, 10, "too few writable bookies."),
    (
        "TidemarkWritesFail",
        "writable_bookies_low",
        "critical",
        CLUSTER | {"cause": "unconfirmed"},
        2,
        10,
        "so writes may fail.",
    ),
    ("TidemarkBookieReadOnly", "bookie_read_only", "critical", BOOKIE, 2, 10, "is read-only."),
    ("TidemarkAdminApiStall", "admin_api_stall", "warning", BROKER, 3, 10, "been slow or timing out."),
    ("TidemarkAdminApiStall", "admin_api_stall", "warning", CLUSTER, 3, 10, "appears to have gone down."),
]


def with_gaps(value):
    """Returns values for minutes 0 to 80 in which three of every nine scrapes fail."""
    return f"{value}x5 stale _x2 " * 8 + f"{value}x8 stale"


def steps(minutes, *values):
    """Returns promtool values that hold each of `values` for `minutes` minutes."""
    return " ".join(f"{value}x{minutes - 1}" for value in values)


@pytest.mark.parametrize("case", FINDING_ALERTS, ids=lambda case: "-".join(case[:2]))
def test_finding_alert_fires_per_object_and_survives_failed_scrapes(tmp_path, case):
    alert, rule, severity, labels, delay, hold, phrase = case
    name = next(
        name
        for name in ("subscription", "topic", "pulsar_namespace", "bookie", "broker", "pulsar_cluster")
        if name in labels
    )
    own_severity = {
        "TidemarkBookieLost": "warning",
        "TidemarkCompactionSuspended": "warning",
        "TidemarkWritesFail": "critical",
    }
    assert ALERTS[alert]["labels"] == {"severity": own_severity.get(alert, severity)}
    first = labels | {"rule": rule}
    second = first | {name: "second"}
    # This alert needs ten minutes without a gap, or a rolling restart of the bookies would fire it.
    values = "1x17 " + "1x5 stale _x2 " * 6 + "1x8 stale" if alert == "TidemarkBookieLost" else with_gaps(1)
    inputs = [
        series("tidemark_finding", values, severity=severity, **finding)
        for finding in (first, second, first | {"instance": "b"}, first | {"rule": "other"})
    ]
    for lower in {"info": [], "warning": ["info"], "critical": ["info", "warning"]}[severity]:
        inputs.append(series("tidemark_finding", "1x80", severity=lower, **first | {name: "less-severe"}))
    check(
        tmp_path,
        inputs,
        [
            firing(alert, delay - 1),
            *(firing(alert, minute, first, second) for minute in (delay, 71, 79 + hold)),
            firing(alert, 82 + hold),
        ],
    )
    # promtool cannot search an annotation, but it can search a label with the same template.
    labeled = [
        item | {"labels": {"summary": item["annotations"]["summary"]}} if item.get("alert") == alert else item
        for item in RULES
    ]
    matchers = ",".join(f"summary=~`.*\\Q{text}\\E.*`" for text in (phrase, labels[name]))
    check(tmp_path, inputs[:1], [query(f'count(ALERTS{{alertname="{alert}",{matchers}}})', delay, ({}, 1))], labeled)


@pytest.mark.parametrize(
    "alert, rule", [("TidemarkCursorFault", "stalled"), ("TidemarkBacklogQuota", "quota_forecast")]
)
def test_alert_continues_when_its_finding_becomes_critical(tmp_path, alert, rule):
    labels = CURSOR | {"rule": rule}
    check(
        tmp_path,
        [
            series("tidemark_finding", "1x19 stale", severity="warning", **labels),
            series("tidemark_finding", "_x20 1x40", severity="critical", **labels),
        ],
        [firing(alert, minute, labels) for minute in (20, 22, 60)],
    )


SNAPSHOT, INTERVAL = "tidemark_snapshot_timestamp_seconds", "tidemark_poll_interval_seconds"
DISCOVERY = "tidemark_discovery_requests_failing"
WRITTEN, CUMULATIVE = "tidemark_state_write_success", "tidemark_group_cumulative_pinned_bytes"
UNREAD = "tidemark_subscription_unread_partitions"
SCRAPED = [series("up", "1x200"), series("tidemark_build_info", "1x200")]
RUNNING = [*SCRAPED, series("tidemark_up", "1x200")]
GB = 10**9
LEAK = GROUP | {"subscription_owner": "payments"}
NOTICE, ANNOUNCED = LEAK | {"due": "2027-01-23T05:00:00Z"}, "tidemark_notice_subscriptions"
FORECAST = BOOKIE | {"rule": "disk_full_forecast"}
DISK_FULL = "When a ledger or index disk is full, the bookie becomes read-only or fails."
UNKNOWN_USE = "The size of the topic data is unknown."


def constant(name, value, **labels):
    return series(name, f"{value}x30", **labels)


def filling_disk(days_left=6, severity="warning", **finding):
    """Returns the series of a disk that is 88% full. At minute 30, it has `days_left` days and 30 minutes left."""
    return [
        constant("tidemark_finding", 1, severity=severity, **FORECAST | finding),
        constant("tidemark_bookie_dir_usage_ratio", 0.88, dir="/data", **BOOKIE),
        constant("tidemark_bookie_full_timestamp_seconds", days_left * 86400 + 3600, dir="/data", **BOOKIE),
    ]


def moving(name, value, **labels):
    """Returns a constant series whose pod gets a new address at minutes 10 and 40, each time after two minutes without one."""
    return [
        series(name, f"{value}x7 stale", **labels),
        series(name, f"_x10 {value}x27 stale", instance="b", **labels),
        series(name, f"_x40 {value}x30", instance="c", **labels),
    ]


def disk_findings(values, **target):
    """Returns the findings that raise all three disk alerts."""
    return [
        series("tidemark_finding", values, severity="critical", **FORECAST | target),
        series("tidemark_finding", values, severity="warning", cause="pinned", **GROWTH | target),
    ]


GROWTH = CLUSTER | {"rule": "disk_growth_flat_traffic"}
COUNT_GROWTH = {"rule": "subscription_count_growth", "severity": "warning"}
# Alert: the last minute at which it fires if its finding ends after minute 40.
DISK_STAGES = {"TidemarkDiskGrowthFlatTraffic": 64, "TidemarkDiskFullForecast": 66, "TidemarkDiskFullSoon": 69}
# The daemon stops after minute 40, and returns without state and under another address. It has read its topics at minute 63.
RESTART = [*disk_findings("1x40 stale"), *disk_findings("_x63 1x60", instance="b")]

# Description: alert, its labels, minutes at which it fires, minutes at which it does not, input series.
SCENARIOS = {
    "abandoned group": (
        "TidemarkSubscriptionAbandoned",
        GROUP,
        [15, 71, 94],
        [14, 97],
        [series("tidemark_group_subscriptions", with_gaps(3), state="abandoned", **GROUP)],
    ),
    "unused or briefly abandoned group": (
        "TidemarkSubscriptionAbandoned",
        GROUP,
        [],
        range(30),
        [
            series("tidemark_group_subscriptions", "3x7 stale", state="abandoned", **GROUP),
            series("tidemark_group_subscriptions", "3x30", state="unused", **GROUP),
        ],
    ),
    "large suspects": (
        "TidemarkSubscriptionAbandoned",
        LEAK,
        [15],
        [14],
        [constant("tidemark_group_subscriptions", 3, state="suspect", **LEAK), constant(CUMULATIVE, 10**8, **LEAK)],
    ),
    "suspects become abandoned": (
        "TidemarkSubscriptionAbandoned",
        LEAK,
        range(15, 60),
        [14],
        [
            series("tidemark_group_subscriptions", "3x19 stale", state="suspect", **LEAK),
            series("tidemark_group_subscriptions", "_x20 3x40", state="abandoned", **LEAK),
        ],
    ),
    "small suspects, also beyond the series limit": (
        "TidemarkSubscriptionAbandoned",
        LEAK,
        [],
        [30],
        [
            *(constant("tidemark_group_subscriptions", 3, state="suspect", **labels) for labels in (LEAK, NAMESPACE)),
            constant(CUMULATIVE, 2000, **LEAK),
            constant(CUMULATIVE, 4000, **NAMESPACE),
        ],
    ),
    "only another owner's subscriptions of the group are small": (
        "TidemarkSubscriptionAbandoned",
        LEAK,
        [15],
        [14],
        [
            *(constant("tidemark_group_subscriptions", 3, state="abandoned", **labels) for labels in (LEAK, GROUP)),
            constant(CUMULATIVE, GB, **LEAK),
            constant(CUMULATIVE, 2000, **GROUP),
        ],
    ),
    "abandoned group while the pod moves": (
        "TidemarkSubscriptionAbandoned",
        LEAK,
        range(15, 71),
        [14],
        [*moving("tidemark_group_subscriptions", 15, state="abandoned", **LEAK), *moving(CUMULATIVE, GB, **LEAK)],
    ),
    "a notice survives failed scrapes, and has no size floor": (
        "TidemarkRemovalAnnounced",
        NOTICE,
        [15, 71, 114],
        [14, 117],
        [series(ANNOUNCED, with_gaps(3), **NOTICE), series(CUMULATIVE, "0x80", **LEAK)],
    ),
    "a notice survives a restart of 22 minutes under another address": (
        "TidemarkRemovalAnnounced",
        NOTICE,
        range(15, 121),
        [14],
        [series(ANNOUNCED, "3x40 stale", **NOTICE), series(ANNOUNCED, "_x63 3x60", instance="b", **NOTICE)],
    ),
    "unread partitions stay one alert when their list changes": (
        "TidemarkPartitionsUnread",
        TOPIC | {"subscription": "billing"},
        [15, 40, 71, 94],
        [14, 97],
        [
            series(UNREAD, values, subscription="billing", partitions=partitions, **TOPIC)
            for partitions, values in [("2,3", "2x29 stale"), ("3", "_x30 " + "1x5 stale _x2 " * 5 + "1x5 stale")]
        ],
    ),
    "a leak lasts until a cleanup": (
        "TidemarkSubscriptionCountGrowth",
        LEAK,
        [15, 100],
        [14, 110, 200],
        [series("tidemark_finding", "1x40 stale", **COUNT_GROWTH, **LEAK)],
    ),
    "leaked names have no pattern": (
        "TidemarkSubscriptionCountGrowth",
        NAMESPACE,
        [15],
        [14],
        [constant("tidemark_finding", 1, **COUNT_GROWTH, **NAMESPACE)],
    ),
    "a topic has too many subscriptions to track": (
        "TidemarkSubscriptionCountGrowth",
        {**TOPIC, "cause": "untracked"},
        [15],
        [14],
        [constant("tidemark_finding", 1, **COUNT_GROWTH, **TOPIC, cause="untracked")],
    ),
    "lost messages raise only the page": (
        "TidemarkMessagesMayExpire",
        CURSOR,
        [],
        [30],
        [constant("tidemark_finding", 1, rule="delayed_outlives_ttl", severity="critical", **CURSOR)],
    ),
    "a reached quota raises only the page": (
        "TidemarkBacklogQuota",
        CURSOR,
        [],
        [30],
        [
            constant(
                "tidemark_finding", 1, rule="quota_forecast", severity="critical", cause="blocks_producers", **CURSOR
            )
        ],
    ),
    "a quota holds producers briefly, or is only forecast": (
        "TidemarkWritesFail",
        CURSOR,
        [],
        range(30),
        [
            series(
                "tidemark_finding",
                "1x1 stale",
                rule="quota_forecast",
                severity="critical",
                cause="blocks_producers",
                **CURSOR,
            ),
            constant("tidemark_finding", 1, rule="quota_forecast", severity="warning", **TOPIC),
        ],
    ),
    "orphans are not confirmed": (
        "TidemarkOrphanLedgers",
        CLUSTER,
        [],
        [70],
        [
            series("tidemark_finding", "1x70", rule="orphan_ledgers", severity="warning", cause=cause)
            for cause in ("uncollected", "unlisted", "unconfirmed", "unattributed")
        ],
    ),
    "forecast that is critical for hours": (
        "TidemarkDiskFullForecast",
        CLUSTER,
        [5, 280],
        [4],
        [
            series("tidemark_finding", "1x39 stale", severity="warning", **FORECAST),
            series("tidemark_finding", "_x40 1x240", severity="critical", **FORECAST),
        ],
    ),
    "critical forecast": (
        "TidemarkDiskFullSoon",
        CLUSTER,
        [2, 71],
        [1],
        [series("tidemark_finding", with_gaps(1), severity="critical", **FORECAST)],
    ),
    "near its limit without a forecast": (
        "TidemarkDiskFullForecast",
        CLUSTER,
        [5, 71],
        [4],
        [series("tidemark_finding", with_gaps(1), severity="critical", cause="near_limit", **FORECAST)],
    ),
    "an info finding with a near date opens no ticket": (
        "TidemarkDiskFullForecast",
        CLUSTER,
        [],
        [30],
        filling_disk(6, severity="info"),
    ),
    "a warning with a far date keeps the ticket": ("TidemarkDiskFullForecast", CLUSTER, [5, 30], [4], filling_disk(11)),
    "a warning with a near date does not page": ("TidemarkDiskFullSoon", CLUSTER, [], range(31), filling_disk(1)),
    "a critical finding pages whatever its date": (
        "TidemarkDiskFullSoon",
        CLUSTER,
        [2, 30],
        [1],
        filling_disk(3.5, severity="critical"),
    ),
    **{
        f"{alert} stays one alert when a second bookie fills and the first is read-only": (
            alert,
            CLUSTER,
            range(5, 81),
            [1],
            [
                series("tidemark_finding", "1x40 stale", severity="critical", **FORECAST),
                series("tidemark_finding", "_x20 1x60", severity="critical", **FORECAST | {"bookie": "second"}),
                series("tidemark_finding", "_x41 1x39", severity="critical", rule="bookie_read_only", **BOOKIE),
            ],
        )
        for alert in ("TidemarkDiskFullForecast", "TidemarkDiskFullSoon")
    },
    **{
        f"{alert} survives failed scrapes": (alert, CLUSTER, range(30, 81), [1], disk_findings(with_gaps(1)))
        for alert in DISK_STAGES
    },
    **{
        f"{alert} survives a restart without state": (alert, CLUSTER, range(30, 121), [1], RESTART)
        for alert in DISK_STAGES
    },
    **{
        f"{alert} ends after a cleanup": (alert, CLUSTER, [30, last], [last + 2, 90], disk_findings("1x40 stale"))
        for alert, last in DISK_STAGES.items()
    },
    "near its limit without history": (
        "TidemarkDiskFullSoon",
        CLUSTER,
        [2],
        [1],
        [constant("tidemark_finding", 1, severity="critical", cause="near_limit", **FORECAST)],
    ),
    "deleted data awaits a compaction that is not suspended": (
        "TidemarkCompactionSuspended",
        BOOKIE,
        [],
        [70],
        [series("tidemark_finding", "1x70", rule="reclaim_pending", severity="info", cause="garbage", **BOOKIE)],
    ),
    "last spare bookie is lost while a disk fills": (
        "TidemarkBookieLost",
        CLUSTER | {"rule": "writable_bookies_low"},
        [10],
        [9],
        [*filling_disk(), constant("tidemark_finding", 1, rule="writable_bookies_low", severity="warning")],
    ),
    "spare bookie only does not respond to Tidemark": (
        "TidemarkBookieLost",
        CLUSTER,
        [],
        range(31),
        [constant("tidemark_finding", 1, rule="writable_bookies_low", severity="warning", cause="unconfirmed")],
    ),
    "rolling restart of the bookies": (
        "TidemarkBookieLost",
        BOOKIE,
        [],
        range(30),
        [
            series("tidemark_finding", "1x5 stale _x2 " * 3, rule="writable_bookies_low", severity="warning"),
            series("tidemark_finding", "1x5 stale", rule="bookie_unregistered", severity="critical", **BOOKIE),
        ],
    ),
    "a bookie is unregistered while the metadata store pauses": (
        "TidemarkWritesFail",
        CLUSTER,
        [],
        range(10),
        [series("tidemark_finding", "1x1 stale", rule="writable_bookies_low", severity="critical")],
    ),
    "target is down in a job shared with other programs": (
        "TidemarkDown",
        JOB,
        [17],
        [10, 15, 38],
        [
            series("up", "1x10 0x20 1x10"),
            series("tidemark_build_info", "1x10 stale _x20 1x10"),
            series("up", "1x40", instance="web-1"),
            series("up", "0x40", instance="web-2"),
            series("up", "0x40", job="other"),
        ],
    ),
    "a second instance never starts, under changing addresses": (
        "TidemarkDown",
        JOB,
        range(5, 31),
        [4],
        [*SCRAPED, series("up", "0x9 stale", instance="b"), series("up", "_x10 0x20", instance="c")],
    ),
    "short restart": (
        "TidemarkDown",
        JOB,
        [],
        range(15),
        [series("up", "1x5 0x2 1x9"), series("tidemark_build_info", "1x5 stale _x2 1x9")],
    ),
    "never scraped": (
        "TidemarkDown",
        {},
        [5],
        [4, 20],
        [series("up", "0x9 1x20"), series("tidemark_build_info", "_x10 1x20")],
    ),
    "target disappears": (
        "TidemarkDown",
        JOB,
        [17],
        [10, 15],
        [series("up", "1x10 stale"), series("tidemark_build_info", "1x10 stale")],
    ),
    "poll hangs while tidemark_up is 1": (
        "TidemarkSnapshotStale",
        CLUSTER,
        [26, 30],
        [12, 25, 38],
        [*RUNNING, series(SNAPSHOT, "0+60x10 600x20 1860+60x30"), series(INTERVAL, "60x60")],
    ),
    "each poll takes five minutes": (
        "TidemarkSnapshotStale",
        CLUSTER,
        [],
        range(40),
        [*RUNNING, series(SNAPSHOT, steps(6, *range(-360, 2400, 360))), series(INTERVAL, "60x60")],
    ),
    "snapshot time disappears while tidemark_up is 1": (
        "TidemarkSnapshotStale",
        CLUSTER,
        [17],
        [10],
        [*RUNNING, series(SNAPSHOT, "0+60x10 stale"), series(INTERVAL, "60x10 stale")],
    ),
    "long poll interval": (
        "TidemarkSnapshotStale",
        CLUSTER,
        [95],
        [*range(87), 115],
        [*RUNNING, series(SNAPSHOT, steps(15, 0, 900, 1800) + " 2700x60 6300x30"), series(INTERVAL, "900x140")],
    ),
    "no cluster is exported": ("TidemarkSnapshotStale", JOB, [5], [4], SCRAPED),
    "second cluster was never reached": (
        "TidemarkSnapshotStale",
        {"pulsar_cluster": "other"},
        [10],
        [4, 25],
        [
            *RUNNING,
            series(SNAPSHOT, "0+60x30"),
            series("tidemark_up", "0x14 1x16", pulsar_cluster="other"),
            series(SNAPSHOT, "_x14 840+60x16", pulsar_cluster="other"),
        ],
    ),
    "a broker fails": (
        "TidemarkReadsFail",
        BROKER,
        [30, 71],
        [29, 100],
        [series("tidemark_broker_up", with_gaps(0) + " 1x39", **BROKER)],
    ),
    "topics cannot be read": (
        "TidemarkReadsFail",
        CLUSTER,
        [30, 71],
        [29, 100],
        [
            series("tidemark_topics", with_gaps(6), state="unknown", **NAMESPACE),
            series("tidemark_topics", "6x100", state="pending", **NAMESPACE),
        ],
    ),
    "a list cannot be read": (
        "TidemarkReadsFail",
        CLUSTER | {"endpoint": "bookies"},
        [30, 71],
        [29, 100],
        [
            series(DISCOVERY, with_gaps(1) + " 0x39", endpoint="bookies"),
            series(DISCOVERY, "0x100", endpoint="topics"),
            series("tidemark_up", "1x100"),
        ],
    ),
    "lists fail with the whole cluster": (
        "TidemarkReadsFail",
        CLUSTER | {"endpoint": "bookies"},
        [],
        [40],
        [series(DISCOVERY, "1x50", endpoint="bookies"), series("tidemark_up", "0x50")],
    ),
    "first pass is no failure": (
        "TidemarkReadsFail",
        CLUSTER,
        [],
        [30],
        [constant("tidemark_topics", 6, state="pending", **NAMESPACE), constant("tidemark_topics_stale", 6)],
    ),
    "first pass takes hours": (
        "TidemarkTopicsNotReadYet",
        CLUSTER,
        [360, 400],
        [359, 430],
        [
            series("tidemark_topics", "6x319 " + with_gaps(6), state="pending", **NAMESPACE),
            series("tidemark_topics", "6x430", state="unknown", **NAMESPACE),
        ],
    ),
    "topics stay stale": (
        "TidemarkReadsFail",
        CLUSTER,
        [30, 71],
        [29, 100],
        [series("tidemark_topics_stale", with_gaps(2) + " 0x30")],
    ),
    "topics are stale most of the time, but recover": (
        "TidemarkReadsFail",
        CLUSTER,
        [],
        [200],
        [series("tidemark_topics_stale", "2x28 0 " * 7)],
    ),
    "bookie is unreadable": (
        "TidemarkReadsFail",
        BOOKIE,
        [30, 71],
        [29, 90],
        [series("tidemark_bookie_up", with_gaps(0) + " 1x15", **BOOKIE)],
    ),
    "too many findings": (
        "TidemarkLimitReached",
        CLUSTER | {"rule": "lagging"},
        [15, 71],
        [14, 105],
        [
            series("tidemark_findings_overflow", with_gaps(count), rule=rule, severity=severity)
            for rule, severity, count in [
                ("lagging", "warning", 9),
                ("stalled", "warning", 0),
                ("delayed", "info", 9),
                ("suspect", "warning", 9),
                ("abandoned", "warning", 9),
            ]
        ],
    ),
    "oversized state": (
        "TidemarkLimitReached",
        CLUSTER | {"kind": "histories"},
        [15, 71],
        [14, 100],
        [series("tidemark_untracked", with_gaps(7) + " 0x30", kind="histories")],
    ),
    "memory limit": (
        "TidemarkLimitReached",
        CLUSTER | {"kind": "topics"},
        [15, 71],
        [14, 100],
        [
            series("tidemark_untracked", with_gaps(7) + " 0x30", kind="topics"),
            series("tidemark_untracked", "0x110", kind="subscriptions"),
        ],
    ),
    "memory limit while the pod moves": (
        "TidemarkLimitReached",
        CLUSTER | {"kind": "topics"},
        range(15, 71),
        [14],
        moving("tidemark_untracked", 7, kind="topics"),
    ),
    "state writes start failing": (
        "TidemarkStateNotWritten",
        CLUSTER,
        [25, 69],
        [24, 90],
        [series(WRITTEN, "1x9 0x59 1x30")],
    ),
    "state writes fail while the pod moves": (
        "TidemarkStateNotWritten",
        CLUSTER,
        range(15, 71),
        [14],
        moving(WRITTEN, 0),
    ),
    "a damaged state file": (
        "TidemarkStateNotWritten",
        CLUSTER,
        [25, 69],
        [24, 90],
        [series(WRITTEN, "1x100"), series("tidemark_state_damaged", "0x9 1x59 0x30")],
    ),
    "every second state write fails": (
        "TidemarkStateNotWritten",
        CLUSTER,
        [],
        range(60),
        [series(WRITTEN, "0 1 " * 30)],
    ),
    "reload fails": (
        "TidemarkConfigReloadFailed",
        JOB,
        [15, 29],
        [14, 36],
        [
            series("tidemark_config_reload_success", "1x9 0x19 1x10"),
            series("tidemark_config_reload_success", "1x40", instance="b"),
        ],
    ),
    "single instance moves": (
        "TidemarkShardsIncomplete",
        CLUSTER,
        [],
        range(70),
        moving("tidemark_shards", 1, shard="0"),
    ),
    "shard is missing, duplicated, then misconfigured": (
        "TidemarkShardsIncomplete",
        CLUSTER,
        [40, 118, 190],
        [20, 34, 90],
        [
            series("tidemark_shards", values, shard=shard, instance=instance)
            for instance, shard, values in [
                ("a", "0", "3x200"),
                ("b", "1", "3x200"),
                ("c", "2", "3x20 stale _x28 3x70 stale"),
                ("d", "1", "_x100 3x19 stale"),
                ("e", "2", "_x121 4x79"),
            ]
        ],
    ),
}


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_alert_fires_at_the_expected_minutes_and_is_silent_at_the_others(tmp_path, scenario):
    alert, labels, active, inactive, inputs = SCENARIOS[scenario]
    check(
        tmp_path,
        inputs,
        [firing(alert, minute, labels) for minute in active] + [firing(alert, minute) for minute in inactive],
    )


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_late_recording_rules_raise_the_same_alerts(tmp_path, scenario):
    """On vmalert, a rule sees recorded series one evaluation late."""
    alert, labels, active, inactive, inputs = SCENARIOS[scenario]
    check(
        tmp_path,
        inputs,
        [ever_fired(alert, max([*active, *inactive]) + 2, *([labels] if active else []))],
        delayed=True,
    )


def test_every_alert_is_tested():
    assert {
        *(alert for alert, *_ in FINDING_ALERTS),
        *(alert for alert, _, active, *_ in SCENARIOS.values() if active),
    } == set(ALERTS)


def notification(alert, labels, ui_url, **annotations):
    """Expects the alert to fire after 30 minutes. Annotations that are not given must not contain a template."""
    annotations["ui_url"] = UI_BASE + ui_url
    return {
        "alertname": alert,
        "eval_time": "30m",
        "exp_alerts": [
            {
                "exp_labels": labels | ALERTS[alert]["labels"],
                "exp_annotations": ALERTS[alert]["annotations"] | annotations,
            }
        ],
    }


def test_annotations_name_the_object_and_the_cost(tmp_path):
    stalled, delayed, disk = (
        CURSOR | {"rule": "stalled"},
        CURSOR | {"rule": "delayed_outlives_ttl"},
        BOOKIE | {"rule": "disk_full_forecast"},
    )
    group_page = "subscriptions?cluster=prod&namespace=shop%2Feu&group=pod-%2A"
    choices = "Fix the client, keep the subscription, or agree to its removal."
    cursor_page = "subscription?cluster=prod&topic=persistent%3A%2F%2Fshop%2Feu%2Forders&subscription=billing"
    check(
        tmp_path,
        [
            constant("tidemark_group_subscriptions", 143, state="abandoned", **GROUP),
            constant("tidemark_group_reclaimable_bytes", 314572800, **GROUP),
            constant("tidemark_group_pinned_bytes", 4 * 10**8, **GROUP),
            constant("tidemark_group_backlog_age_seconds", 30.5 * 86400 + 70, **GROUP),
            *(
                item
                for name, owner in [("small", {}), ("foreign", {"subscription_owner": "other"})]
                for item in (
                    constant("tidemark_group_subscriptions", 1, state="abandoned", group=name, **NAMESPACE | owner),
                    constant("tidemark_group_pinned_bytes", 2000, group=name, **NAMESPACE),
                    constant(CUMULATIVE, 2000, group=name, **NAMESPACE | owner),
                )
            ),
            series("tidemark_cursor_pinned_bytes", "5242880x30", subscription="billing", **TOPIC),
            series("tidemark_bookie_full_timestamp_seconds", "174600x30", dir="/data", **BOOKIE),
            series("tidemark_bookie_full_timestamp_seconds", "9000x30", dir="/data", bookie="read-only"),
            constant("tidemark_bookie_state", 0, bookie="read-only"),
            constant("tidemark_bookie_dir_usage_ratio", 0.7, dir="/data", **BOOKIE),
            constant("tidemark_bookie_dir_usage_ratio", 0.91, dir="/data", bookie="fullest"),
            series("tidemark_bookie_full_timestamp_seconds", "900000x30", dir="fills_later", **BOOKIE),
            series("tidemark_finding", "1x30", severity="warning", **stalled),
            series("tidemark_finding", "1x30", severity="warning", **delayed),
            series("tidemark_finding", "1x30", severity="warning", **disk),
        ],
        [
            notification(
                "TidemarkSubscriptionAbandoned",
                GROUP,
                group_page,
                summary="143 subscriptions named 'pod-*' in shop/eu are abandoned.",
                description="No consumer is connected. The backlog has been unread for at least 30d 12h. "
                f"A removal would free 315 MB. {choices}",
                largest_groups="pod-* in shop/eu (400 MB), small in shop/eu (2 kB)",
            ),
            notification(
                "TidemarkCursorFault",
                stalled,
                cursor_page,
                summary="Cursor billing on persistent://shop/eu/orders has a backlog but is not advancing.",
                description="The topic retains every new message. Search the broker log for the topic.",
                pinned_storage="5.24 MB",
            ),
            notification(
                "TidemarkMessagesMayExpire",
                delayed,
                cursor_page,
                summary="Delayed messages for billing on persistent://shop/eu/orders may expire before delivery.",
                description="Raise the TTL above the longest delivery delay.",
            ),
            notification(
                "TidemarkDiskFullForecast",
                CLUSTER,
                "bookies?cluster=prod&rule=disk_full_forecast",
                summary="A bookie in cluster prod is at risk of running out of disk space.",
                description=f"{DISK_FULL} Bookie bookie-0:8000 fills first. Estimated time left: 2d 0h. "
                "The fullest disk is at 91%, on bookie fullest.",
                largest_disk_use=UNKNOWN_USE,
            ),
        ],
    )
    # Without the byte metrics, the sentences about cost are omitted.
    check(
        tmp_path,
        [series("tidemark_group_subscriptions", "1x30", state="suspect", **GROUP)],
        [
            notification(
                "TidemarkSubscriptionAbandoned",
                GROUP,
                group_page,
                summary="The subscription 'pod-*' in shop/eu is suspect.",
                description=f"No consumer is connected. {choices}",
                largest_groups="",
            )
        ],
    )
    check(
        tmp_path,
        [
            constant("tidemark_group_subscriptions", 1, state="abandoned", **GROUP),
            constant("tidemark_group_reclaimable_bytes", 0, **GROUP),
            constant("tidemark_group_pinned_bytes", 4 * 10**8, **GROUP),
        ],
        [
            notification(
                "TidemarkSubscriptionAbandoned",
                GROUP,
                group_page,
                summary="The subscription 'pod-*' in shop/eu is abandoned.",
                description=f"No consumer is connected. A removal would free no space yet. The backlog pins 400 MB. {choices}",
                largest_groups="pod-* in shop/eu (400 MB)",
            )
        ],
    )


def summary_is(folder, alert, inputs, minute, expected):
    """promtool compares only all annotations together, but it can select a label with the same template."""
    labeled = [
        rule | {"labels": {"summary": rule["annotations"]["summary"]}} if rule.get("alert") == alert else rule
        for rule in RULES
    ]
    check(
        folder,
        inputs,
        [query(f'count by (summary) (ALERTS{{alertname="{alert}"}})', minute, ({"summary": expected}, 1))],
        labeled,
    )


OTHER_BOOKIE = [
    constant("tidemark_finding", 1, severity="warning", **FORECAST | {"bookie": "other"}),
    constant("tidemark_bookie_full_timestamp_seconds", 9 * 86400, dir="/data", bookie="other"),
]


@pytest.mark.parametrize(
    "inputs, outlook",
    [
        pytest.param(filling_disk(2.25, "critical") + OTHER_BOOKIE, "will be full in about 2d 6h.", id="days"),
        pytest.param(filling_disk(0, "critical"), "will be full in about 59m 0s.", id="minutes"),
        pytest.param(filling_disk(-1, "critical"), "is 88% full.", id="the date has passed"),
        pytest.param(
            filling_disk(40, "critical", cause="near_limit") + OTHER_BOOKIE,
            "is 88% full.",
            id="near the limit with an unreliable date",
        ),
        pytest.param(
            filling_disk(40, "critical", cause="near_limit")[:2], "is 88% full.", id="near the limit without a date"
        ),
        pytest.param(filling_disk(40, "critical")[:1], "is at risk of filling up.", id="the other series are dropped"),
    ],
)
def test_title_of_the_disk_page_has_the_time_left_or_else_the_usage(tmp_path, inputs, outlook):
    summary_is(tmp_path, "TidemarkDiskFullSoon", inputs, 1, f"A bookie disk in cluster prod {outlook}")


def test_disk_page_keeps_its_text_while_the_daemon_restarts(tmp_path):
    inputs = [item | {"values": item["values"].replace("x30", "x10 stale")} for item in filling_disk(2.25, "critical")]
    check(
        tmp_path,
        inputs,
        [
            notification(
                "TidemarkDiskFullSoon",
                CLUSTER,
                "bookies?cluster=prod&rule=disk_full_forecast",
                largest_disk_use=UNKNOWN_USE,
                summary="A bookie disk in cluster prod will be full in about 2d 6h.",
                description=f"{DISK_FULL} Bookie bookie-0:8000 fills first. Estimated time left: 2d 6h. The fullest disk is at 88%.",
            )
        ],
    )


@pytest.mark.parametrize(
    "alert, scenario, minute, expected",
    [
        (
            "TidemarkLimitReached",
            "memory limit",
            0,
            "Tidemark could not monitor some topics in cluster prod. Raise memory.max_bytes.",
        ),
        (
            "TidemarkLimitReached",
            "oversized state",
            0,
            "Tidemark could not restore some saved histories of cluster prod. "
            "Raise memory.max_bytes, and restore the backup as the runbook describes.",
        ),
        (
            "TidemarkLimitReached",
            "too many findings",
            0,
            "Some lagging findings in cluster prod got no alert. Raise metrics.max_finding_series.",
        ),
        (
            "TidemarkStateNotWritten",
            "state writes start failing",
            25,
            "Tidemark could not write its state file for cluster prod.",
        ),
        (
            "TidemarkStateNotWritten",
            "a damaged state file",
            25,
            "Tidemark found its state file for cluster prod damaged.",
        ),
        (
            "TidemarkDown",
            "a second instance never starts, under changing addresses",
            20,
            "Prometheus could not scrape Tidemark at c.",
        ),
        (
            "TidemarkDown",
            "target disappears",
            20,
            "Prometheus could not find a Tidemark target in job monitoring/any-name.",
        ),
    ],
)
def test_summary_names_the_setting_or_the_target(tmp_path, alert, scenario, minute, expected):
    summary_is(tmp_path, alert, SCENARIOS[scenario][-1], minute, expected)


@pytest.mark.parametrize(
    "scenario, minute, count, state",
    [
        ("abandoned group while the pod moves", 39, 15, "abandoned or suspect"),
        ("abandoned group while the pod moves", 41, 15, "abandoned"),
        ("suspects become abandoned", 19, 3, "suspect"),
        ("suspects become abandoned", 21, 3, "abandoned"),
    ],
)
def test_summary_has_the_count_and_only_a_current_state(tmp_path, scenario, minute, count, state):
    [alert] = rendered(tmp_path, SCENARIOS[scenario][-1], ["TidemarkSubscriptionAbandoned"], [minute])
    assert alert.texts["summary"] == f"{count} subscriptions named 'pod-*' in shop/eu are {state}."


@pytest.mark.parametrize(
    "cause, rate, expected",
    [
        ("pinned", 10000, "Cause: no consumer, or a stuck cursor. The fastest-growing namespace is shop/eu."),
        ("unexplained", 0, "Cause: unexplained."),
    ],
)
def test_alert_for_disk_growth_with_flat_traffic_describes_the_source_of_the_growth(tmp_path, cause, rate, expected):
    growth = "tidemark_namespace_disk_growth_bytes_per_second"
    check(
        tmp_path,
        [
            constant("tidemark_finding", 1, severity="warning", cause=cause, **GROWTH),
            constant(growth, 1.5 * rate, pulsar_namespace="shop/us"),
            constant(growth, 2 * rate, instance="b", **NAMESPACE),
        ],
        [
            notification(
                "TidemarkDiskGrowthFlatTraffic",
                CLUSTER,
                "findings?cluster=prod&rule=disk_growth_flat_traffic",
                summary="Disk usage in cluster prod is growing, even at constant traffic.",
                description=f"If the growth continues, bookies become read-only. {expected}",
                largest_disk_use=UNKNOWN_USE,
            )
        ],
    )


@pytest.mark.parametrize(
    "samples", [pytest.param("1x60", id="finding"), pytest.param("1x40 stale", id="failed scrape")]
)
def test_alert_for_unattributed_disk_growth_claims_nothing_about_the_traffic(tmp_path, samples):
    finding = series("tidemark_finding", samples, severity="warning", cause="unattributed", **GROWTH)
    summary_is(
        tmp_path, "TidemarkDiskGrowthFlatTraffic", [finding], 42, "Disk usage in cluster prod is growing steadily."
    )


@pytest.mark.parametrize(
    "floor, expected",
    [
        ("0", ["empty", "small", "large", "unsized"]),
        (None, ["small", "large", "unsized"]),
        ("1e9", ["large", "unsized"]),
    ],
)
def test_minimum_alert_size_omits_only_groups_known_to_be_smaller(tmp_path, floor, expected):
    sizes = {"empty": 0, "small": GB - 1, "large": GB}
    inputs = [
        constant("tidemark_group_subscriptions", 1, state="abandoned", group=name, **NAMESPACE)
        for name in (*sizes, "unsized")
    ]
    inputs += [constant(CUMULATIVE, size, group=name, **NAMESPACE) for name, size in sizes.items()]
    rules = [
        rule | {"expr": f"vector({floor})"}
        if floor and rule.get("record") == "tidemark:abandoned_alert_min_bytes"
        else rule
        for rule in RULES
    ]
    check(
        tmp_path,
        inputs,
        [firing("TidemarkSubscriptionAbandoned", 30, *(NAMESPACE | {"group": name} for name in expected))],
        rules,
    )


@pytest.mark.parametrize(
    "parts, expected",
    [
        ({"deleted": 0}, ""),
        ({"deleted": 2000 * GB, "unreferenced": GB}, " The disks also hold 2 TB of deleted data."),
        ({"deleted": GB, "unreferenced": 2000 * GB}, " The disks also hold 2 TB of unreferenced data."),
    ],
)
def test_disk_alert_names_the_largest_uses_of_all_shards(tmp_path, parts, expected):
    archive = {"instance": "b", "pulsar_namespace": "shop/archive"}
    inputs = [
        constant("tidemark_namespace_storage_bytes", 21 * GB, cause="pinned", **NAMESPACE),
        constant("tidemark_largest_backlog_bytes", 20.68 * GB, **GROUP),
        constant("tidemark_namespace_storage_bytes", 500 * GB, cause="retention", **archive),
        constant("tidemark_largest_backlog_bytes", GB, group="a", **archive),
        *(
            constant("tidemark_disk_used_bytes", size, part=part)
            for part, size in ({"topics": 9000 * GB} | parts).items()
        ),
    ]
    check(
        tmp_path,
        filling_disk() + inputs,
        [
            notification(
                "TidemarkDiskFullForecast",
                CLUSTER,
                "bookies?cluster=prod&rule=disk_full_forecast",
                summary="A bookie in cluster prod is at risk of running out of disk space.",
                description=f"{DISK_FULL} Bookie bookie-0:8000 fills first. Estimated time left: 6d 0h. The fullest disk is at 88%.",
                largest_disk_use=f"Most topic data: 500 GB in shop/archive (cause: retention). Largest backlog: pod-* in shop/eu (20.7 GB).{expected}",
            )
        ],
    )


@pytest.mark.parametrize(
    "partitions",
    [
        pytest.param({"orders": "0", "audit": "-1", "live": "-1"}, id="split"),
        pytest.param({"orders-partition-0": "", "audit": "", "live": ""}, id="not split"),
    ],
)
def test_documented_join_matches_pulsar_series_of_the_helm_chart(tmp_path, partitions):
    """The scrape has overwritten Pulsar's labels `cluster` and `namespace`. Only partition 0 of `orders` is abandoned."""
    prefix = "persistent://shop/eu/"
    broker = {
        "job": "broker",
        "instance": "10.0.0.7:8080",
        "cluster": "kubernetes",
        "exported_cluster": "pulsar",
        "namespace": "pulsar",
        "exported_namespace": "shop/eu",
        "subscription": "billing",
    }
    others = [{"topic": prefix + "orders", "partition": "1"}, {"topic": prefix + "audit", "subscription": "other"}]
    pulsar = [
        broker | {"topic": prefix + topic} | ({"partition": partition} if partition else {})
        for topic, partition in partitions.items()
    ]
    inputs = [
        {"series": "pulsar_subscription_back_log" + selector(broker | labels), "values": "42x30"}
        for labels in pulsar + others
    ]
    inputs += [
        constant("tidemark_finding", 1, rule="abandoned", severity="warning", **CURSOR | {"topic": prefix + topic})
        for topic in ("orders-partition-0", "audit")
    ]
    expected = [({"topic": prefix + topic}, 42) for topic in ("orders-partition-0", "audit")]
    test = {
        "interval": "1m",
        "input_series": inputs,
        "promql_expr_test": [query(f"sum by (topic) ({documented_join()})", 5, *expected)],
    }
    (tmp_path / "test.yml").write_text(json.dumps({"tests": [test]}))
    subprocess.run([debian_only("promtool"), "test", "rules", tmp_path / "test.yml"], check=True)


def test_expressions_are_short_and_read_no_alerts():
    for rule in RULES:
        assert len(rule["expr"].splitlines()) <= 5, rule
        assert not re.search(r"ALERTS|predict_linear|deriv", json.dumps(rule)), rule


def test_rules_and_example_configuration_pass_promtool_lint():
    subprocess.run([debian_only("promtool"), "check", "rules", "--lint=all", "--lint-fatal", RULES_FILE], check=True)
    subprocess.run([debian_only("promtool"), "check", "config", DEPLOY / "prometheus.example.yml"], check=True)


def test_every_alert_links_to_a_runbook_entry_that_covers_its_rules():
    pages = set(RUNBOOKS.glob("*.md")) - {RUNBOOKS / "README.md"}
    entries, headings = {}, []
    for page in pages:
        parts = re.split(r"\n## (.*)", page.read_text())
        for heading, text in zip(parts[1::2], parts[2::2]):
            headings.append(heading)
            entries[f"{page.name}#{heading.lower()}"] = text
        assert f"]({page.name})" in (RUNBOOKS / "README.md").read_text()
    assert sorted(headings) == sorted(ALERTS)
    critical = re.findall(r"`(Tidemark\w+)`", (RUNBOOKS / "README.md").read_text())
    for alert, rule in ALERTS.items():
        _, link = rule["annotations"]["runbook_url"].split(RUNBOOK_BASE)
        assert link.endswith(f"#{alert.lower()}") and link in entries
        assert all(name in entries[link] for owner, name, *_ in FINDING_ALERTS if owner == alert), alert
        assert rule["labels"]["severity"] == ("critical" if alert in critical else "warning"), alert


def test_alerts_link_to_documented_pages_of_the_web_ui():
    rows = re.findall(r"^\| `#/(\w*)` \|(.*?)\|", (ROOT / "docs/web-ui.md").read_text(), re.M)
    documented = {page: {"cluster", *re.findall(r"`(\w+)`", parameters)} for page, parameters in rows}
    for alert in ALERTS.keys() - {"TidemarkDown", "TidemarkConfigReloadFailed"}:  # These concern a job, not a cluster.
        page, _, parameters = ALERTS[alert]["annotations"]["ui_url"].removeprefix(UI_BASE).partition("?")
        assert {"cluster"} <= urllib.parse.parse_qs(parameters).keys() <= documented[page], alert
        labels = re.findall(r"{{ urlquery \$labels\.(\w+) }}", parameters)
        assert len(labels) == parameters.count("{{"), f"{alert} must encode every label"
        if objects := [case[3] for case in FINDING_ALERTS if case[0] == alert]:
            assert set(labels) <= {"rule"}.union(*objects), alert


def test_rules_and_runbooks_use_only_existing_metrics_and_rule_names():
    rule_reference = (ROOT / "docs/reference/rules.md").read_text()
    for path in (RULES_FILE, *RUNBOOKS.glob("*.md")):
        assert set(re.findall(r"(?<![\w:])tidemark_\w+", path.read_text())) <= set(METRICS), path
        for rule in re.findall(r'rule ?=+ ?"([a-z_]+)"', path.read_text()):
            assert f"`{rule}`" in rule_reference


def test_disk_forecast_alert_never_fires_if_its_finding_ends_while_the_alert_is_pending(tmp_path):
    inputs = [series("tidemark_finding", "1x3 stale", severity="warning", **FORECAST)]
    check(
        tmp_path,
        inputs,
        [query('count_over_time(ALERTS{alertname="TidemarkDiskFullForecast", alertstate="firing"}[15m])', 15)],
    )


@pytest.mark.parametrize(
    ("group", "advice"), [("pod-*", "a fixed subscription name"), ("reply{on:temp-*}", "done with a topic")]
)
def test_advice_for_a_growing_leak_fits_its_kind(tmp_path, group, advice):
    labels = COUNT_GROWTH | NAMESPACE | {"group": group}
    [alert] = rendered(
        tmp_path, [series("tidemark_finding", "1x30", **labels)], ["TidemarkSubscriptionCountGrowth"], [30]
    )
    assert advice in alert.texts["description"]
    assert ("retains every new message" in alert.texts["description"]) == (group == "pod-*")
