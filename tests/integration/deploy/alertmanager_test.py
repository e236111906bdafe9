"""Checks the routes and inhibition rules of the example Alertmanager configuration. alerts_test.py covers grouping."""

import json
import re
import subprocess

import pytest
import yaml
from alert_rules import ALERTS, DEPLOY
from alerts_stack import UNIT_MS, Stack, request
from dashboards import eventually

from support.conda import debian_only

EXAMPLE = DEPLOY / "alertmanager.example.yml"


def test_example_alertmanager_configuration_passes_amtool():
    subprocess.run([debian_only("amtool"), "check-config", EXAMPLE], check=True)


def test_repeat_intervals_are_shorter_than_the_default_retention():
    """Alertmanager forgets a sent notification after 120 hours by default."""
    intervals = re.findall(r"repeat_interval: (\d+)(\w+)", EXAMPLE.read_text())
    assert max(int(count) * {"h": 1, "d": 24}[unit] for count, unit in intervals) < 120


def test_flat_traffic_ticket_repeats_no_more_often_than_its_leak():
    routes = yaml.safe_load(EXAMPLE.read_text())["route"]["routes"][0]["routes"]

    def interval_of(alert):
        return next(route["repeat_interval"] for route in routes if alert in route["matchers"][0])

    assert interval_of("DiskGrowthFlatTraffic") == interval_of("SubscriptionAbandoned")


@pytest.mark.parametrize(
    "alert, label, receivers",
    [
        ("TidemarkSubscriptionAbandoned", "tenant=shop", "team-shop"),
        ("TidemarkSubscriptionAbandoned", "tenant=analytics", "team-data"),
        ("TidemarkSubscriptionAbandoned", "tenant=other", "platform"),
        *(
            (alert, labels, receiver)
            for alert in ("TidemarkSubscriptionAbandoned", "TidemarkRemovalAnnounced")
            for labels, receiver in [
                ("tenant=shop subscription_owner=team-data", "team-data"),
                ("tenant=shop subscription_owner=unlisted", "team-shop"),
                ("tenant=other subscription_owner=unlisted", "platform"),
            ]
        ),
        ("TidemarkRemovalAnnounced", "tenant=iot", "team-data"),
        ("TidemarkPartitionsUnread", "tenant=shop", "team-shop"),
        ("TidemarkBacklogQuota", "tenant=iot", "team-data"),
        ("TidemarkCursorFault", "tenant=shop", "platform"),
        ("TidemarkDataNotDeleted", "tenant=iot", "platform"),
        ("TidemarkDiskFullSoon", "pulsar_cluster=prod", "pager"),
        ("TidemarkDelayedMessagesLost", "tenant=shop", "pager,team-shop"),
        ("TidemarkBookieLost", "bookie=bookie-0", "platform"),
        ("TidemarkCompactionSuspended", "bookie=bookie-0", "platform"),
        ("TidemarkDiskFullForecast", "pulsar_cluster=prod", "platform"),
        ("TidemarkBookieReadOnly", "bookie=bookie-0", "pager"),
        ("TidemarkWritesFail", "pulsar_cluster=prod", "pager"),
        ("TidemarkWritesFail", "tenant=shop", "pager,team-shop"),
        ("TidemarkDown", "job=a", "platform"),
        ("TidemarkConfigReloadFailed", "job=a", "platform"),
    ],
)
def test_alert_reaches_the_receivers_for_its_name_severity_and_tenant(alert, label, receivers):
    subprocess.run(
        [
            debian_only("amtool"),
            "config",
            "routes",
            "test",
            f"--config.file={EXAMPLE}",
            f"--verify.receivers={receivers}",
            f"alertname={alert}",
            f"severity={ALERTS[alert]['labels']['severity']}",
            *label.split(),
        ],
        check=True,
    )


@pytest.mark.parametrize("labels", ["severity=critical", "severity=none", "severity=warning tenant=shop"])
def test_other_alerts_reach_none_of_the_receivers_for_tidemark(labels):
    subprocess.run(
        [
            debian_only("amtool"),
            "config",
            "routes",
            "test",
            f"--config.file={EXAMPLE}",
            "--verify.receivers=discard",
            "alertname=KubeSchedulerDown",
            *labels.split(),
        ],
        check=True,
    )


def test_no_alert_fires_before_one_that_inhibits_it():
    def delays(matchers):
        pattern = matchers[0].split('"')[1]
        return [
            int(rule["for"][:-1]) * UNIT_MS[rule["for"][-1]]
            for name, rule in ALERTS.items()
            if re.fullmatch(pattern, name)
        ]

    for rule in yaml.safe_load(EXAMPLE.read_text())["inhibit_rules"]:
        assert max(delays(rule["source_matchers"])) <= min(delays(rule["target_matchers"])), rule


def test_inhibit_rules_name_existing_alerts():
    for names in re.findall(r'alertname=~?"Tidemark([^.]*?)"', EXAMPLE.read_text()):
        assert {f"Tidemark{name}" for name in names.strip("()").split("|")} <= ALERTS.keys()


@pytest.mark.parametrize(
    "statuses, title",
    [
        (["firing"], "Summary 0."),
        (["resolved", "firing", "firing"], "Summary 1. (2 alerts)"),
        (["resolved"], "Resolved: Summary 0."),
    ],
)
def test_title_of_a_page_is_the_summary_without_the_name_of_the_alert(tmp_path, statuses, title):
    [receiver] = [item for item in yaml.safe_load(EXAMPLE.read_text())["receivers"] if item["name"] == "pagerduty"]
    alerts = [
        {
            "status": status,
            "labels": {"alertname": "TidemarkDiskFullSoon"},
            "annotations": {"summary": f"Summary {index}."},
        }
        for index, status in enumerate(statuses)
    ]
    (tmp_path / "data.json").write_text(json.dumps({"alerts": alerts}))
    (tmp_path / "empty.tmpl").touch()
    rendered = subprocess.check_output(
        [
            debian_only("amtool"),
            "template",
            "render",
            f"--template.glob={tmp_path}/empty.tmpl",
            f"--template.data={tmp_path}/data.json",
            f"--template.text={receiver['pagerduty_configs'][0]['description']}",
        ],
        text=True,
    )
    assert rendered == title


TENANT = "tenant=shop"
NAMESPACE = f"{TENANT} pulsar_namespace=shop/eu"
TOPIC = f"{NAMESPACE} topic=orders"
GROUP = f"{NAMESPACE} group=billing"
CURSOR = f"{GROUP} topic=orders subscription=billing"

# Description: the alerts that notify, and the alerts that are muted. An alert is its name without "Tidemark", then its labels.
INHIBITIONS = {
    "writes fail": (
        ["WritesFail rule=writable_bookies_low", f"CursorFault {TOPIC} subscription=other rule=stalled"],
        [
            "BookieLost",
            "BookieReadOnly bookie=a",
            "BookieLost bookie=b",
            "DiskFullSoon",
            f"CursorFault {CURSOR} rule=position_not_persisted",
        ],
    ),
    "outage is not confirmed": (
        [
            "WritesFail rule=writable_bookies_low cause=unconfirmed",
            "DiskFullSoon",
            "BookieReadOnly bookie=a",
            f"CursorFault {CURSOR} rule=position_not_persisted",
        ],
        [],
    ),
    "bookie is read-only": (
        ["BookieReadOnly bookie=a", "DiskFullForecast", "ReclaimStuck bookie=b"],
        ["ReclaimStuck bookie=a", "CompactionSuspended bookie=a"],
    ),
    "leftover replicator is also stalled": (
        [f"CursorFault {CURSOR} rule=leftover_replicator", f"CursorFault {TOPIC} subscription=other rule=stalled"],
        [f"CursorFault {CURSOR} rule=stalled"],
    ),
    "bookie is unregistered": (
        ["BookieLost bookie=a", "BookieLost", "ReadsFail bookie=b", "ReadsFail"],
        ["ReadsFail bookie=a"],
    ),
    "no broker responds": (
        ["SnapshotStale", "ReadsFail bookie=a", "DiskFullSoon"],
        ["ReadsFail broker=a", "ReadsFail"],
    ),
    "another bookie fills while one is read-only": (["BookieReadOnly bookie=a", "DiskFullSoon"], ["DiskFullForecast"]),
    "leaking client fills a disk": (
        [
            "DiskFullSoon",
            f"SubscriptionAbandoned {NAMESPACE} group=pod-*",
            f"SubscriptionCountGrowth {NAMESPACE} group=pod-*",
            f"ConsumerBehind {CURSOR}",
        ],
        ["DiskFullForecast", "DiskGrowthFlatTraffic"],
    ),
    "disk is forecast to fill": (["DiskFullForecast"], ["DiskGrowthFlatTraffic"]),
    "disks grow": (["DiskGrowthFlatTraffic"], []),
    "subscription is abandoned": (
        [f"SubscriptionAbandoned {GROUP}", f"DataNotDeleted {TOPIC} group=other rule=ttl_overdue"],
        [f"DataNotDeleted {CURSOR} rule=ttl_overdue", f"CursorFault {CURSOR} rule=dangling_position"],
    ),
    "delayed messages are lost": (
        [
            f"DelayedMessagesLost {CURSOR} rule=delayed_outlives_ttl",
            f"MessagesMayExpire {CURSOR} rule=expiration_at_risk",
        ],
        [f"MessagesMayExpire {CURSOR} rule=delayed_outlives_ttl"],
    ),
    "quota is reached": (
        [
            f"WritesFail {CURSOR} rule=quota_forecast cause=blocks_producers",
            f"BacklogQuota {CURSOR} rule=quota_eviction",
            "DiskFullSoon",
            f"CursorFault {CURSOR} rule=position_not_persisted",
        ],
        [f"BacklogQuota {TOPIC} rule=quota_forecast"],
    ),
    "broker hangs": (["AdminApiStall broker=a", "ReadsFail broker=b"], ["ReadsFail broker=a"]),
    "memory is full": (["LimitReached", "ReadsFail bookie=a"], ["ReadsFail", "TopicsNotReadYet"]),
    "topics are unknown for another reason": (["ReadsFail", "LimitReached rule=lagging"], []),
}


def test_inhibit_rules_mute_exactly_the_expected_alerts(tmp_path):
    """Each case is a separate cluster, so the test also fails if an alert mutes one of another cluster."""

    def alert(cluster, text):
        name, *labels = text.split()
        return {
            "labels": dict(label.split("=") for label in labels)
            | {"alertname": f"Tidemark{name}", "pulsar_cluster": cluster},
            "annotations": {"text": text},
        }

    with Stack(tmp_path, []) as stack:
        stack.start_alertmanager()
        request(
            f"http://{stack.addresses['alertmanager']}/api/v2/alerts",
            "POST",
            [alert(cluster, text) for cluster, (notify, muted) in INHIBITIONS.items() for text in notify + muted],
        )

        def check_notifying():
            assert {
                (item["labels"]["pulsar_cluster"], item["annotations"]["text"])
                for item in json.loads(stack.get("alertmanager", "/api/v2/alerts?inhibited=false"))
            } == {(cluster, text) for cluster, (notify, _) in INHIBITIONS.items() for text in notify}

        eventually(check_notifying)  # Alertmanager finds the inhibiting alerts in the background.
