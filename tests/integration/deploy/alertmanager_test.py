"""Checks the routes and inhibition rules of the example Alertmanager configuration. alerts_test.py covers grouping."""
import json
import re
import subprocess

import pytest

from alert_rules import ALERTS, DEPLOY
from alerts_stack import Stack, request
from dashboards import eventually

EXAMPLE = DEPLOY / "alertmanager.example.yml"


def test_example_is_valid():
    subprocess.run(["amtool", "check-config", EXAMPLE], check=True)


def test_repeat_intervals_are_shorter_than_the_default_retention():
    intervals = re.findall(r"repeat_interval: (\d+)(\w+)", EXAMPLE.read_text())
    assert max(int(count) * {"h": 1, "d": 24}[unit] for count, unit in intervals) < 120


@pytest.mark.parametrize("alert, label, receivers", [
    ("TidemarkSubscriptionAbandoned", "tenant=shop", "team-shop"),
    ("TidemarkSubscriptionAbandoned", "tenant=analytics", "team-data"),
    ("TidemarkSubscriptionAbandoned", "tenant=other", "platform"),
    ("TidemarkQuotaForecast", "tenant=iot", "team-data"),
    ("TidemarkBacklogFillsDisk", "tenant=shop", "pager"),
    ("TidemarkDelayedMessagesLost", "tenant=shop", "pager"),
    ("TidemarkBookieUnregistered", "bookie=bookie-0", "platform"),
    ("TidemarkTtlRetention", "tenant=shop", "discard"),
    ("TidemarkDiskFullForecast", "bookie=bookie-0", "platform"),
    ("TidemarkBookieReadOnly", "bookie=bookie-0", "pager"),
    ("TidemarkWritesFail", "pulsar_cluster=prod", "pager"),
    ("TidemarkDown", "instance=a", "platform"),
    ("TidemarkTopicsLoaded", "instance=a", "discard"),
])
def test_routing(alert, label, receivers):
    subprocess.run(["amtool", "config", "routes", "test", f"--config.file={EXAMPLE}", f"--verify.receivers={receivers}",
                    f"alertname={alert}", f"severity={ALERTS[alert]['labels']['severity']}", label], check=True)


def test_inhibit_rules_name_existing_alerts():
    for names in re.findall(r'alertname=~?"Tidemark(.*?)"', EXAMPLE.read_text()):
        assert {f"Tidemark{name}" for name in names.strip("()").split("|")} <= ALERTS.keys()


TENANT = "tenant=shop"
NAMESPACE = f"{TENANT} pulsar_namespace=shop/eu"
TOPIC = f"{NAMESPACE} topic=orders"
GROUP = f"{NAMESPACE} group=billing"
CURSOR = f"{GROUP} topic=orders subscription=billing"

# Description: the alerts that notify, and the alerts that are muted. An alert is its name without "Tidemark", then its labels.
INHIBITIONS = {
    "writes fail": (["WritesFail"], [
        "WritableBookiesLow", "BookieReadOnly bookie=a", "BookieUnregistered bookie=b", "DiskFullSoon bookie=c", f"PositionNotPersisted {CURSOR}"]),
    "bookie is read-only": (["BookieReadOnly bookie=a", "DiskFullForecast bookie=b", "DiskNearLimit bookie=c"], [
        "DiskFullForecast bookie=a", "DiskNearLimit bookie=a", "ReclaimStuck bookie=a"]),
    "forecast came true": (["BookieReadOnly bookie=a", "DiskFullSoon bookie=b"], ["DiskFullSoon bookie=a"]),
    "disk is full within a day": (["DiskFullSoon bookie=a"], [
        f"BacklogFillsDisk {GROUP}", "DiskFullForecast bookie=a", "DiskFullForecast bookie=b", "DiskNearLimit bookie=a", "DiskGrowthFlatTraffic"]),
    "leak fills a disk": ([f"BacklogFillsDisk {GROUP}", f"SubscriptionAbandoned {NAMESPACE} group=other", f"SubscriptionCountGrowth {TOPIC}"], [
        f"SubscriptionAbandoned {GROUP}", f"TtlOverdue {CURSOR}", "DiskFullForecast bookie=a", "DiskGrowthFlatTraffic", "DiskGrowthFlatTraffic bookie=a"]),
    "leaking client fills a disk": ([f"BacklogFillsDisk {NAMESPACE} group=pod-*"], [
        f"SubscriptionAbandoned {NAMESPACE} group=pod-*", f"SubscriptionCountGrowth {TOPIC}", f"SubscriptionCountGrowth {TENANT}"]),
    "disk is forecast to fill": (["DiskFullForecast bookie=a"], ["DiskNearLimit bookie=a", "DiskGrowthFlatTraffic"]),
    "disk is full of deleted data": (["ReclaimStuck bookie=a"], ["DiskNearLimit bookie=a"]),
    "all disks grow": (["DiskGrowthFlatTraffic"], ["DiskGrowthFlatTraffic bookie=a"]),
    "only some disks grow": (["DiskGrowthFlatTraffic bookie=a", "DiskGrowthFlatTraffic bookie=b"], []),
    "subscription is abandoned": ([f"SubscriptionAbandoned {GROUP}", f"TtlOverdue {TOPIC} group=other"], [f"TtlOverdue {CURSOR}", f"DanglingPosition {CURSOR}"]),
    "replicator is left over": ([f"LeftoverReplicator {CURSOR}", f"Stalled {TOPIC} subscription=other"], [f"Stalled {CURSOR}"]),
    "delayed messages are lost": ([f"DelayedMessagesLost {CURSOR}", f"DelayedOutlivesTtl {TOPIC} group=other"], [f"DelayedOutlivesTtl {CURSOR}"]),
    "client leaks subscriptions": ([
        f"SubscriptionCountGrowth {TOPIC}", f"SubscriptionCountGrowth {TENANT} pulsar_namespace=shop/us", "SubscriptionCountGrowth tenant=iot",
        f"SubscriptionAbandoned {GROUP}", f"SubscriptionAbandoned {TENANT} pulsar_namespace=shop/asia group=pod-*"], [
        f"SubscriptionCountGrowth {NAMESPACE}", f"SubscriptionCountGrowth {TENANT}", f"SubscriptionAbandoned {NAMESPACE} group=pod-*"]),
    "broker hangs": (["AdminApiStall broker=a", "BrokersPartial broker=b"], ["BrokersPartial broker=a", "TopicsUnknown"]),
    "topics are unknown for another reason": (["TopicsUnknown"], []),
    "shard is down": (["Down"], ["ShardsIncomplete"]),
}


def test_inhibition(tmp_path):
    """Each case is a separate cluster, so the test also fails if an alert mutes one of another cluster."""
    def alert(cluster, text):
        name, *labels = text.split()
        return {"labels": dict(label.split("=") for label in labels) | {"alertname": f"Tidemark{name}", "pulsar_cluster": cluster},
                "annotations": {"text": text}}

    with Stack(tmp_path, []) as stack:
        stack.start_alertmanager()
        request(f"http://{stack.addresses['alertmanager']}/api/v2/alerts", "POST",
                [alert(cluster, text) for cluster, (notify, muted) in INHIBITIONS.items() for text in notify + muted])

        def check_notifying():
            assert {(item["labels"]["pulsar_cluster"], item["annotations"]["text"])
                    for item in json.loads(stack.get("alertmanager", "/api/v2/alerts?inhibited=false"))} == {
                        (cluster, text) for cluster, (notify, _) in INHIBITIONS.items() for text in notify}
        eventually(check_notifying)  # Alertmanager finds the inhibiting alerts in the background.
