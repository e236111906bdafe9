"""A healthy subscription has its owner and its group in `scan` and in the API."""

import json

import pytest

from support.fake_broker import Broker, Subscription, Topic
from support.program import Daemon, run

POD = "web-6tqg7r5tvm-blgsd"
SELECTORS = {
    "namespace": "acme/shop",
    "topic": "acme/shop/orders",
    "subscription": "web-.*",
    "group": "web-*",
    "consumer": r"metadata\.host=secret-host",
}


def healthy_broker():
    return Broker(
        [
            Topic("orders", Subscription(POD, consumers=1)),
            Topic("salaries", Subscription("payroll", consumers=1), ns="other/hr", first_ledger=100),
        ]
    )


def get(daemon, path):
    status, text = daemon.get("/api/v1/" + path)
    assert status == 200, text
    return json.loads(text)


def reload(daemon, rules):
    daemon.folder.write("tidemark.yaml", daemon.config_text(rules))
    assert daemon.request("/-/reload", "POST")[0] == 200
    daemon.wait_polls(2)


@pytest.mark.parametrize("field", SELECTORS)
def test_scan_lists_the_healthy_subscription_of_an_owner(field, tmp_path):
    rule = {"namespace": "acme/.*", field: SELECTORS[field], "owner": "team-orders"}
    config = tmp_path / "tidemark.yml"
    with healthy_broker() as broker:
        config.write_text(json.dumps({"clusters": [{"url": broker.url}], "owners": [rule]}))
        scan = "scan", "--config", config, "--owner", "team-orders"
        report, table = run(*scan, "--format", "json"), run(*scan)
    rows = [(row["cursor"], row["state"], row["group"], row["owner"]) for row in report.json()["cursors"]]
    assert rows == [(POD, "ok", "web-*", "team-orders")]
    assert "--owner" not in report.err
    assert "Subscriptions of team-orders: 1 ok." in table.out


def test_reloaded_owner_rules_reach_a_topic_whose_stats_do_not_change():
    with healthy_broker() as broker, Daemon(broker.url, poll__healthy_sample_ratio=0) as daemon:
        daemon.wait_states(payroll="ok")
        daemon.wait_polls(4)  # From then on, polls reuse the verdicts.
        assert get(daemon, "subscriptions?unknown_owner=true")["total"] == 2

        reload(daemon, "owners: [{namespace: acme/shop, owner: team-orders}]\n")
        assert get(daemon, "subscriptions?owner=team-orders")["total"] == 1
        assert get(daemon, "subscriptions?unknown_owner=true")["total"] == 1
        assert get(daemon, "overview")["owners"] == [{"name": "team-orders", "subscriptions": {"ok": 1}}]

        reload(daemon, "owners: []\n")
        cursors = get(daemon, "findings?include=healthy")["cursors"]
        assert {(row["group"], row["owner"]) for row in cursors} == {("web-*", None), ("payroll", None)}
