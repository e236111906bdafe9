"""The demo with all incidents has data for every page, and its responses agree with /api/v1/cursors and /metrics."""

import collections
import re
import subprocess
import urllib.request

import pytest

from support.openapi import Api
from support.program import INCIDENT_DEMO, parse_metrics
from support.waiting import SLOWDOWN, wait_until

DAY_MS = 86400000

pytestmark = pytest.mark.xdist_group("demo")


@pytest.fixture(scope="module")
def api(tmp_path_factory):
    output = tmp_path_factory.mktemp("demo") / "stdout"
    with (
        output.open("w") as stream,
        subprocess.Popen([INCIDENT_DEMO, "demo", "--serve", "--set", "listen=127.0.0.1:0"], stdout=stream) as process,
    ):
        try:
            yield Api(
                wait_until(
                    lambda: re.search(r"Serving .* (http://\S+) ", output.read_text()),
                    "the demo prints its URL",
                    300 * SLOWDOWN,
                )[1]
            )
        finally:
            process.kill()


def from_one_poll(api, read):
    """Returns the result of `read()` from an attempt during which no poll ended."""

    def attempt():
        before = api.get("bookies")["at_ms"]
        result = read()
        return result if api.get("bookies")["at_ms"] == before else None

    return wait_until(attempt, "responses from the same poll")


def metrics(api):
    with urllib.request.urlopen(api.url + "/metrics") as response:
        return parse_metrics(response.read().decode())


def test_overview_agrees_with_the_metrics(api):
    overview, samples = from_one_poll(api, lambda: (api.get("overview"), metrics(api)))
    counts = collections.Counter()
    for name, labels, value in samples:
        if name == "tidemark_subscriptions":
            counts[labels["state"]] += value
    assert overview["subscriptions"] == dict(+counts)
    assert (
        overview["reclaimable_bytes"]
        == sum(value for name, _, value in samples if name == "tidemark_namespace_reclaimable_bytes")
        > 0
    )


def test_disks_have_history_and_a_forecast(api):
    overview, bookies = from_one_poll(api, lambda: (api.get("overview"), api.get("bookies")["bookies"]))
    assert sorted(bookie["name"].partition(":")[0] for bookie in bookies) == ["127.0.1.1", "127.0.1.2", "127.0.1.3"]
    assert bookies[0] == overview["first_full"]
    for series in [
        overview["disk_usage_ratio"],
        overview["published_bytes_per_second"],
        *(bookie["disks"][0]["history"] for bookie in bookies),
    ]:
        assert len(series) > 20 and series[-1][0] - series[0][0] > 7 * DAY_MS and series[-1][1] > 0
    [growth] = api.get("findings/search", rule="disk_growth_flat_traffic")["findings"]
    assert growth["evidence"]["cause"] == "pinned"
    first = overview["first_full"]
    dates = [bookie["disks"][0]["forecast"]["full_ms"] for bookie in bookies]  # None if over 30 days away
    assert first["disks"][0]["forecast"]["full_ms"] == min(filter(None, dates)) > overview["at_ms"]
    assert overview["disk_usage_ratio"][-1][0] == overview["at_ms"]
    for disk in (bookie["disks"][0] for bookie in [first, *bookies]):
        time_ms, usage = disk["history"][-1]
        assert time_ms == overview["at_ms"] and usage == pytest.approx(disk["usage_ratio"], abs=1e-6)


def test_subscriptions_agree_with_the_cursors(api):
    states = "abandoned,suspect,idle,unused,rewound,delayed,unacked_blocked,ack_hole,stalled,lagging"
    everything, with_findings, cursors = from_one_poll(
        api,
        lambda: (
            api.get("subscriptions", limit=1000),
            api.get("subscriptions", limit=1000, state=states),
            api.get("cursors", limit=10000)["cursors"],
        ),
    )
    expected = collections.Counter(
        (re.sub(r"-partition-\d+$", "", cursor["topic"]), cursor["cursor"])
        for cursor in cursors
        if cursor["kind"] != "reader"
    )
    assert {(row["topic"], row["subscription"]): row["partitions"] for row in everything["subscriptions"]} == expected
    assert with_findings["subscriptions"] == [
        row for row in everything["subscriptions"] if row["state"] in states.split(",")
    ]


def test_every_subscription_has_a_topic_page_and_an_explanation(api):
    rows = api.get("subscriptions", collapse="true", limit=1000)["subscriptions"]
    assert {"abandoned", "ok"} < {row["state"] for row in rows} and max(row["members"] for row in rows) > 1
    for row in rows:
        details = api.get("subscription", topic=row["topic"], subscription=row["subscription"])
        is_healthy = row["state"] == "ok" and details["explanation"]["summary"].startswith(
            "No problem"
        )  # "ok" also covers old backlogs
        evidence = details["explanation"]["evidence"]
        will_leak = any(sentence.startswith("Its name is generated") for sentence in evidence)
        assert evidence and bool(details["explanation"]["remedy"]) == (will_leak or not is_healthy), details
        if row["state"] == "abandoned":
            assert details["history"][-1]["at_ms"] - details["history"][0]["at_ms"] > 7 * DAY_MS
            topic = api.get("topic", topic=row["topic"])
            assert sum(ledger["bytes"] for ledger in topic["ledgers"] if ledger["part"] == "reclaimable") == (
                topic["reclaimable_bytes"] or 0
            )
            cursor = topic["cursors"][0]
            assert cursor["offset_bytes"] + cursor["pinned_bytes"] == sum(
                ledger["bytes"] or 0 for ledger in topic["ledgers"]
            )


def test_explanation_of_a_delayed_subscription_includes_the_remedy_of_its_critical_finding(api):
    subscription = {"topic": "persistent://shop/invitations/sent-0", "subscription": "sender"}
    [finding] = api.get("findings/search", severity="critical", **subscription)["findings"]
    details = api.get("subscription", **subscription)
    assert (details["subscription"]["state"], details["explanation"]["remedy"][-1]) == ("delayed", finding["remedy"])


def test_remedy_for_delayed_messages_names_the_ttl(api):
    """Pulsar does not report delivery times, so Tidemark cannot rule out that the messages expire first."""
    findings = api.get("findings/search", rule="delayed")["findings"]
    assert findings and all("TTL" in finding["remedy"] for finding in findings)


def test_what_if_findings_and_status_endpoints_have_data(api):
    assert api.get("what-if", expire="2d")["deleted"]
    assert api.get("findings")["findings"]
    assert all(finding["remedy"] for finding in api.get("findings/search", limit=1000)["findings"])
    assert api.get("status")["clusters"][0]["poll"]["coverage"]["evaluated"] > 0
