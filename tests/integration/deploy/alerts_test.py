"""Fires and resolves every alert through real Tidemark, Prometheus and Alertmanager processes. Only Pulsar is simulated.

The tests share one stack in which the demo scenario keeps playing, so they must run in order and in one process.
Inhibition is disabled so that every alert is delivered; alertmanager_test.py and demo_notifications_test.py cover it.
"""

import contextlib
import json
import re
import signal
import urllib.error
import urllib.parse

import pytest
from alert_rules import ALERTS
from alerts_stack import Stack, request
from faulty_cluster import FaultyCluster, crowded_topic

from support.program import INCIDENT_DEMO, options, parse_metrics

pytestmark = pytest.mark.slow

DEMO_COMMAND = [
    "demo",
    "--days-per-second",
    "0.3",
    *options({"poll.interval": "1600ms", "poll.request_timeout": "1100ms", "poll.broker_stats_idle_timeout": "1100ms"}),
]

# Alerts that the demo scenario fires and resolves without intervention: name, rule label, and the label that identifies their object.
DEMO_ALERTS = [
    ("TidemarkConsumerBehind", "ack_hole", "subscription"),
    ("TidemarkConsumerBehind", "unacked_blocked", "subscription"),
    ("TidemarkConsumerBehind", "lagging", "subscription"),
    ("TidemarkCursorFault", "stalled", "subscription"),
    ("TidemarkCursorFault", "leftover_replicator", "subscription"),
    ("TidemarkDataNotDeleted", "ttl_overdue", "subscription"),
    ("TidemarkDelayedMessagesLost", "delayed_outlives_ttl", "subscription"),
    ("TidemarkAdminApiStall", "admin_api_stall", "broker"),
    ("TidemarkReadsFail", None, "broker"),
    ("TidemarkBookieLost", "bookie_unregistered", "bookie"),
    ("TidemarkReadCacheThrash", "read_cache_thrash", "bookie"),
    ("TidemarkBacklogQuota", "quota_forecast", "topic"),
    ("TidemarkDiskGrowthFlatTraffic", None, "pulsar_cluster"),
    ("TidemarkDiskFullForecast", None, "pulsar_cluster"),
    ("TidemarkReclaimStuck", "reclaim_stuck", "bookie"),
]
# Alerts of the faulty cluster, with their receiver and labels.
FAULT_ALERTS = [
    ("TidemarkCursorFault", "platform", {"rule": "dangling_position", "subscription": "audit"}),
    ("TidemarkCursorFault", "platform", {"rule": "position_not_persisted", "subscription": "billing"}),
    (
        "TidemarkDataNotDeleted",
        "platform",
        {"rule": "held_without_cursor", "topic": "persistent://acme/archive/year-2019"},
    ),
    ("TidemarkDataNotDeleted", "platform", {"rule": "expiration_ineffective", "pulsar_namespace": "acme/archive"}),
    ("TidemarkPartitionsUnread", "platform", {"subscription": "etl"}),
    ("TidemarkRemovalAnnounced", "platform", {"group": "export"}),
    ("TidemarkCompactionSuspended", "platform", {}),
    ("TidemarkReadsFail", "platform", {}),
    ("TidemarkDiskFullSoon", "pager", {}),
    ("TidemarkDiskFullForecast", "platform", {}),
    ("TidemarkMessagesMayExpire", "platform", {"subscription": "forecast"}),
    # In the demo, this warning turns critical within two polls, so a scrape can miss it.
    ("TidemarkMessagesMayExpire", "platform", {"rule": "delayed_outlives_ttl", "subscription": "sender"}),
]


@pytest.fixture(scope="module")
def clusters():
    with FaultyCluster() as running:
        yield running


@pytest.fixture(scope="module")
def stack(tidemark, clusters, tmp_path_factory):
    daemons = {**clusters.daemons(), "demo": DEMO_COMMAND}
    with Stack(tmp_path_factory.mktemp("alerts"), list(daemons)) as running:
        running.start_alertmanager(inhibit=False)
        running.start_prometheus()
        running.wait_firing("platform", "TidemarkDown")
        for name, arguments in daemons.items():
            program = INCIDENT_DEMO if name == "demo" else tidemark
            running.start(name, [program, *arguments, f"--set=listen={running.addresses[name]}"])
        yield running


def demo_bookies(stack):
    """Returns the names of the demo's bookies, emptiest first."""
    return [
        bookie
        for _, bookie in sorted(
            (value, labels["bookie"])
            for name, labels, value in parse_metrics(stack.get("demo", "/metrics"))
            if name == "tidemark_bookie_dir_usage_ratio"
        )
    ]


def set_read_only(bookie, read_only):
    request(f"http://{bookie}/api/v1/bookie/state/readonly", "PUT", {"readOnly": read_only})


def unsubscribe(stack, namespace, prefix=""):
    """Tries to delete the demo's subscriptions that start with `prefix` and have no consumer. Returns their number."""
    broker = re.search(r"simulated cluster at (http://\S+?),", stack.log("demo"))[1]
    cursors = json.loads(stack.get("demo", f"/api/v1/cursors?namespace={namespace}"))["cursors"]
    unused = [cursor for cursor in cursors if cursor["cursor"].startswith(prefix) and not cursor["consumers"]]
    for cursor in unused:
        name = urllib.parse.quote(
            urllib.parse.quote(cursor["cursor"], safe=""), safe=""
        )  # Brokers decode the name twice.
        # The subscription may have been deleted since the last poll, and the demo restarts its brokers. Callers try again.
        with contextlib.suppress(urllib.error.URLError, ConnectionError):
            request(f"{broker}/admin/v2/{cursor['topic'].replace('://', '/')}/subscription/{name}", "DELETE")
    return len(unused)


def test_read_only_bookie_alerts_reach_the_pager_and_resolve_when_the_bookies_are_writable(stack):
    stack.wait(lambda: len(demo_bookies(stack)) == 3, "the demo exports three bookies")
    first, second, _ = demo_bookies(stack)
    set_read_only(first, True)
    stack.wait_firing("pager", "TidemarkBookieReadOnly", bookie=first)
    stack.wait_firing("platform", "TidemarkBookieLost", pulsar_cluster="demo")
    set_read_only(second, True)
    stack.wait_firing("pager", "TidemarkWritesFail", pulsar_cluster="demo", rule="writable_bookies_low")
    for bookie in (first, second):
        set_read_only(bookie, False)
    for name in ("TidemarkBookieReadOnly", "TidemarkWritesFail", "TidemarkBookieLost"):
        stack.wait_resolved(name, pulsar_cluster="demo")


def test_findings_of_one_owner_share_one_notification(stack):
    labels = {
        "alertname": "TidemarkConsumerBehind",
        "severity": "warning",
        "pulsar_cluster": "injected",
        "injected": "true",
        "tenant": "shop",
    }
    names = {f"pod-{index}": "web" for index in range(143)} | {"billing": "payments"}
    request(
        f"http://{stack.addresses['alertmanager']}/api/v2/alerts",
        "POST",
        [
            {"labels": labels | {"subscription": name, "group": name, "subscription_owner": owner}}
            for name, owner in names.items()
        ],
    )

    def group_keys():
        return {
            alert["labels"]["subscription"]: alert["group_key"]
            for alert in stack.alerts("TidemarkConsumerBehind", injected="true")
        }

    stack.wait(lambda: len(group_keys()) == len(names), "all injected alerts are delivered")
    assert len(set(group_keys().values())) == 2


def test_abandoned_subscriptions_resolve_after_cleanup(stack):
    group = {
        "tenant": "analytics",
        "pulsar_namespace": "analytics/archive",
        "group": "loader",
        "subscription_owner": "team-archive",
    }
    stack.wait_firing("team-data", "TidemarkSubscriptionAbandoned", **group)
    annotations = stack.alerts("TidemarkSubscriptionAbandoned", **group)[-1]["annotations"]
    assert "'loader' in analytics/archive" in annotations["summary"]
    assert "would free" in annotations["description"] and "loader in analytics/archive" in annotations["largest_groups"]
    stack.wait(lambda: unsubscribe(stack, "analytics/archive", "loader") == 0, "all loader subscriptions are deleted")
    stack.wait_resolved("TidemarkSubscriptionAbandoned", **group)


def test_orphan_ledgers_resolve_after_deletion(stack, clusters):
    stack.wait_firing("platform", "TidemarkOrphanLedgers")
    clusters.orphan_ledgers.clear()
    stack.wait_resolved("TidemarkOrphanLedgers")


def test_degraded_shards_raise_health_alerts(stack, clusters):
    """Shard 1 freezes. Shard 0 exceeds its limits, loses its state directory, and refuses to reload other limits."""
    names = ("TidemarkLimitReached", "TidemarkStateNotWritten", "TidemarkShardsIncomplete")
    clusters.healthy.topics.append(crowded_topic())
    moved = clusters.state.rename(clusters.folder.path / "moved")
    stack.processes["shard-1"].send_signal(signal.SIGSTOP)
    for name in names:
        stack.wait_firing("platform", name, pulsar_cluster="healthy")
    stack.wait_firing("platform", "TidemarkDown")
    stack.wait(
        lambda: (
            stack.addresses["shard-1"] in stack.get("alertmanager", "/api/v2/alerts?filter=alertname%3DTidemarkDown")
        ),
        "TidemarkDown names shard 1",
    )
    stack.wait(
        lambda: {"rule" in alert["labels"] for alert in stack.alerts("TidemarkLimitReached")} == {True, False},
        "both limits alert",
    )
    clusters.healthy.topics.pop()
    clusters.configure_shard(0)
    shard = stack.processes["shard-0"]
    shard.send_signal(signal.SIGHUP)
    stack.wait_firing("platform", "TidemarkConfigReloadFailed")
    shard.terminate()
    shard.wait()
    moved.rename(clusters.state)
    stack.start("shard-0", shard.args)
    stack.processes["shard-1"].send_signal(signal.SIGCONT)
    for name in names:
        stack.wait_resolved(name, pulsar_cluster="healthy")
    for name in ("TidemarkDown", "TidemarkConfigReloadFailed"):
        stack.wait_resolved(name)


def test_unresponsive_brokers_make_the_snapshot_stale(stack, clusters):
    """The shards' requests time out. The poll of the daemon with long timeouts hangs, so its tidemark_up stays 1."""
    names = ("healthy", "long-timeouts")
    clusters.healthy.override(".*", hang=True)
    for name in names:
        stack.wait_firing("platform", "TidemarkSnapshotStale", pulsar_cluster=name)
    stack.wait_firing("platform", "TidemarkReadsFail", pulsar_cluster="healthy")
    assert ("tidemark_up", {"pulsar_cluster": "long-timeouts"}, 1) in parse_metrics(
        stack.get("long-timeouts", "/metrics")
    )
    clusters.healthy.clear_overrides()
    for name in ("TidemarkSnapshotStale", "TidemarkReadsFail"):
        stack.wait_resolved(name, pulsar_cluster="healthy")


def test_alerts_fire_for_a_faulty_cluster_and_resolve_after_its_repair(stack, clusters):
    for name, receiver, labels in FAULT_ALERTS:
        stack.wait_delivered(receiver, name, pulsar_cluster="faulty", **labels)
    clusters.repair()
    for name, _, labels in FAULT_ALERTS:
        stack.wait_resolved(name, pulsar_cluster="faulty", **labels)


@pytest.mark.parametrize("name, rule, label", DEMO_ALERTS)
def test_demo_alert_names_its_object(stack, name, rule, label):
    def delivered():
        return [
            alert
            for alert in stack.alerts(name, pulsar_cluster="demo")
            if alert["labels"].get("rule") == rule and label in alert["labels"]
        ]

    for alert in stack.wait(delivered, f"{name} {rule} fires"):
        assert alert["labels"][label] in alert["annotations"]["summary"]
        assert ("tenant" in alert["labels"]) == (label in ("subscription", "topic", "pulsar_namespace"))


def test_subscription_growth_resolves_with_regular_cleanup(stack):
    def clean_up():
        for namespace in ("analytics/reports", "shop/orders"):
            unsubscribe(stack, namespace)
        return stack.status("TidemarkSubscriptionCountGrowth") == "resolved"

    stack.wait(lambda: stack.alerts("TidemarkSubscriptionCountGrowth"), "TidemarkSubscriptionCountGrowth fires")
    stack.wait(clean_up, "TidemarkSubscriptionCountGrowth resolves")


def test_every_alert_resolves(stack):
    for name in ALERTS.keys() - {"TidemarkTopicsNotReadYet"}:  # These clusters are read within one poll.
        labels = {"pulsar_cluster": "demo"} if any(name in row for row in DEMO_ALERTS) else {}
        stack.wait(
            lambda: any(
                alert["status"] == "resolved" and "injected" not in alert["labels"]
                for alert in stack.alerts(name, **labels)
            ),
            f"{name} resolves",
        )


def test_every_notification_was_routed_and_rendered_correctly(stack):
    teams = {"shop": "team-shop", "iot": "team-data", "analytics": "team-data"}
    for alert in stack.received:
        is_broker_fault = alert["labels"]["alertname"] in ("TidemarkCursorFault", "TidemarkDataNotDeleted")
        team = "platform" if is_broker_fault else teams.get(alert["labels"].get("tenant"), "platform")
        paged = {"pager", team} if "tenant" in alert["labels"] else {"pager"}
        assert alert["receiver"] in {"warning": {team}, "critical": paged}[alert["labels"]["severity"]], alert
        assert not re.search("<error|<no value>|  ", "|".join(alert["annotations"].values())), alert
    assert "Evaluating rule failed" not in stack.log("prometheus")
