"""What the API says about removal notices and removed subscriptions."""

import json

import pytest

from support.announced import DUE, WEB, announce, leak
from support.fake_broker import NAMESPACE, Subscription, Topic, topic_name
from support.openapi import Api
from support.program import Daemon, run
from support.waiting import wait_until

DUE_MS = DUE * 1000


def api_of(daemon):
    return Api(f"http://{daemon.address}")


def removals(daemon):
    return api_of(daemon).get("overview")["removals"]


def counts(daemon):
    total = removals(daemon)["total"]
    return total["removed"], total["freed_bytes"]


def test_every_list_has_the_date_of_a_notice(broker, serve):
    announce(broker)
    daemon = serve(broker.url)
    api = api_of(daemon)
    daemon.wait_states(**dict.fromkeys(["export", "half", *WEB], "abandoned"))
    wait_until(lambda: removals(daemon)["total"]["announced"] == 3, "three notices")

    def dates(rows):
        return {row["subscription"]: row["notice_due_ms"] for row in rows}

    expected = {"export": DUE_MS, WEB[0]: DUE_MS, WEB[1]: DUE_MS, WEB[2]: None, "half": None, "live": None}
    assert dates(api.get("subscriptions")["subscriptions"]) == expected
    for topic in "orders", "clicks", "parts-partition-0":
        assert dates(api.get("topic", topic=topic_name(topic))["cursors"]).items() <= expected.items()
    for topic, name in ("orders", "export"), ("parts-partition-0", "half"):
        details = api.get("subscription", topic=topic_name(topic), subscription=name)
        assert details["subscription"]["notice_due_ms"] == expected[name]
    [group] = api.get("subscriptions", group="web-*", collapse="true")["subscriptions"]
    assert (group["members"], group["announced"], group["notice_due_ms"]) == (3, 2, DUE_MS)
    findings = api.get("findings/search", rule="abandoned")["findings"]
    assert {row["group"]: row["notice_due_ms"] for row in findings} == {"export": DUE_MS, "web-*": DUE_MS, "half": None}
    assert [(row["name"], row["announced"], row["notice_due_ms"]) for row in removals(daemon)["owners"]] == [
        ("team-billing", 1, DUE_MS),
        ("team-search", 2, DUE_MS),
    ]


def test_a_removal_counts_what_the_plan_predicted_across_a_reload_and_restarts(broker, tmp_path):
    broker.topics = [
        Topic(f"parts-partition-{number}", leak("old", 190), leak("older", 150), first_ledger=10 + 10 * number)
        for number in range(2)
    ]
    broker.topics.append(Topic("temporary", leak("reply"), first_ledger=50))
    settings = {"state__path": str(tmp_path), "poll__topology_interval": "1s", "url_settings": "    name: blue"}
    with Daemon(broker.url, **settings) as daemon:
        daemon.wait_states(old="abandoned", older="abandoned", reply="abandoned")
        daemon.wait_polls(2)
        predicted = api_of(daemon).get("overview")["reclaimable_bytes"]
        assert predicted > 0 and counts(daemon) == (0, 0)
        since = removals(daemon)["since_ms"]
        for topic in broker.topics[:2]:
            topic.subscriptions.pop(0)
            daemon.wait_polls(2)
        assert counts(daemon) == (1, 0)
        assert daemon.request("/-/reload", "POST")[0] == 200
    broker.topics.pop()
    for topic in broker.topics:
        topic.subscriptions = [Subscription("live", consumers=1)]
    for _ in range(2):
        with Daemon(broker.url, **settings) as daemon:
            daemon.wait_ready()
            wait_until(lambda: counts(daemon)[0] >= 3, "three removals")
            daemon.wait_polls(2)
            assert counts(daemon) == (3, predicted)
            assert removals(daemon)["since_ms"] == since
            for topic, name in ("parts", "old"), ("parts-partition-1", "older"), ("temporary", "reply"):
                status, _, body = api_of(daemon).request(
                    "subscription", topic=f"{NAMESPACE}/{topic}", subscription=name
                )
                assert status == 404 and body["removed"]["state"] == "abandoned"
                assert since <= body["removed"]["seen_ms"] < body["removed"]["removed_ms"]
                arguments = [*daemon.target(), "--daemon", f"http://{daemon.address}", "--format", "json"]
                explained = run("explain", f"{NAMESPACE}/{topic}", name, *arguments)
                assert json.dumps(body["removed"]["removed_ms"]) in explained.out, explained
            assert (
                "removed" not in api_of(daemon).request("subscription", topic=topic_name("parts"), subscription="x")[2]
            )


@pytest.mark.parametrize("change", ["unloaded", "unreachable", "excluded"])
def test_a_topic_that_cannot_be_seen_is_no_removal(broker, serve, change):
    broker.topics = [Topic("orders", leak("old"))]
    daemon = serve(broker.url, poll__topology_interval="1s")
    daemon.wait_states(old="abandoned")
    original = daemon.config.read_text()

    def reload(text):
        daemon.folder.write(daemon.config.name, text)
        assert daemon.request("/-/reload", "POST")[0] == 200

    if change == "unloaded":
        broker.loaded = []
    elif change == "unreachable":
        broker.override(".*", status=503)
    else:
        reload(original.replace(broker.url, f"{broker.url}\n    namespaces: {{exclude: [{NAMESPACE}]}}"))
    daemon.wait_polls(5)
    assert counts(daemon) == (0, 0)
    broker.loaded = None
    broker.clear_overrides()
    reload(original)
    daemon.wait_states(old="abandoned")
    daemon.wait_polls(2)
    assert counts(daemon) == (0, 0)
    broker.topics[0].subscriptions.clear()
    wait_until(lambda: counts(daemon)[0] == 1, "the removal is counted")
