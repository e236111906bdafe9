"""Checks the example Alertmanager configuration with amtool. alerts_test.py covers grouping and inhibition."""
import re
import subprocess

import pytest

from alert_rules import ALERTS, DEPLOY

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
    for pattern in re.findall(r'alertname=~?"(.*?)"', EXAMPLE.read_text()):
        assert any(re.fullmatch(pattern, alert) for alert in ALERTS), pattern
