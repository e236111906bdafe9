"""A daemon without history pages about a filling disk, through a real Prometheus with the shipped rules."""
import json

import pytest

from alerts_stack import Stack
from support.aged_topic import AgedTopic
from support.fake_bookie import Bookie
from support.fake_broker import Broker, Subscription
from support.program import Daemon

pytestmark = pytest.mark.slow


def test_the_page_names_the_leak_and_ends_after_its_removal(tmp_path):
    def disk_alerts():
        alerts = json.loads(stack.get("prometheus", "/api/v1/alerts"))["data"]["alerts"]
        return {alert["labels"]["alertname"]: alert["labels"] for alert in alerts if "Disk" in alert["labels"]["alertname"]}

    topic = AgedTopic("orders", Subscription("debug", backlog=200, idle_days=20))
    with Broker([topic]) as broker, Bookie(85) as bookie, Stack(tmp_path, ["new"]) as stack:
        broker.configuration["managedLedgerDefaultWriteQuorum"] = "1"
        daemon = stack.enter_context(Daemon(broker.url, url_settings=f"    bookies: {{urls: ['{bookie.url}']}}"))
        stack.addresses["new"] = daemon.address
        stack.start_prometheus()
        page = stack.wait(lambda: disk_alerts().get("TidemarkBacklogFillsDisk"), "the page is pending")
        assert (page["severity"], page["group"]) == ("critical", "debug")
        topic.subscriptions.clear()
        stack.wait(lambda: not disk_alerts(), "the disk alerts end")
