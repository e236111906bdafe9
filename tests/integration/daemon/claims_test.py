"""A scan claims no more about the disks than it has read, and is critical only if writes are at risk."""

import contextlib
import json

import pytest

from integration.daemon.forecast_test import GB, leaking_broker, leaking_topic, retaining_topic, retention
from support.daily_topic import DailyTopic
from support.fake_bookie import Bookie
from support.fake_broker import TOPOLOGY, Subscription, Topic
from support.headline import days_in, headline_of
from support.program import run


@contextlib.contextmanager
def bookies_at(*usages):
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(Bookie(usage)) for usage in usages]


def target(broker, bookies):
    return [broker.url, *(f"--set=clusters.0.bookies.urls.{i}={bookie.url}" for i, bookie in enumerate(bookies))]


def list_bookies(broker, bookies, listed, registered):
    """The brokers list `listed` bookies, of which the first `registered` are running."""
    ids = [f"bookie-{i}:3181" for i in range(listed)]
    broker.override(TOPOLOGY["bookies"], body=json.dumps({"bookies": [{"bookieId": one} for one in ids]}))
    for bookie in bookies:
        bookie.list_as_registered(*ids[:registered])


def target_with_lost_bookie(broker, bookies, replacements=()):
    """The brokers and the URLs also list a bookie that is neither running nor registered."""
    registered = [f"127.0.0.1:{3181 + i}" for i in range(len(bookies))] + list(replacements)
    listed = [{"bookieId": one} for one in [*registered, "127.0.0.9:3181"]]
    broker.override(TOPOLOGY["bookies"], body=json.dumps({"bookies": listed}))
    for bookie in bookies:
        bookie.list_as_registered(*registered)
    return [*target(broker, bookies), f"--set=clusters.0.bookies.urls.{len(bookies)}=http://127.0.0.9:1"]


def severities(arguments, rule):
    findings = run("scan", *arguments, "--format", "json").json()["findings"]
    return [finding["severity"] for finding in findings if finding["rule"] == rule]


def test_unread_backlog_is_unknown_growth_and_the_first_step_names_its_topic():
    stuck = DailyTopic("orders", Subscription("stuck", consumers=1, backlog=1990, idle_days=20))
    healthy = [Topic(f"t{i}", Subscription("live", consumers=1), first_ledger=500 + 10 * i) for i in range(6)]
    with leaking_broker(stuck, *healthy) as broker, bookies_at(85) as bookies:
        broker.override(".*/orders/internalStats", status=500)
        result = run("scan", *target(broker, bookies))
    assert result.code == 4, result
    assert "It is unknown when it will be full." in headline_of(result.out)
    assert result.next_command().startswith("tidemark check")
    assert "The largest topic that could not be read is acme/shop/orders." in result.out


@pytest.mark.parametrize("registered, scan_status, check_status", [(3, 4, 1), (2, 0, 0)], ids=["running", "stopped"])
def test_bookie_that_the_urls_omit_makes_the_scan_incomplete(registered, scan_status, check_status):
    with leaking_broker(DailyTopic("orders", days=1)) as broker, bookies_at(3, 3) as bookies:
        list_bookies(broker, bookies, listed=3, registered=registered)
        scanned, checked = (run(command, *target(broker, bookies)) for command in ("scan", "check"))
    assert (scanned.code, checked.code) == (scan_status, check_status), (scanned, checked)
    assert ("clusters[].bookies.urls omits 1 bookie" in scanned.out) == (registered == 3)
    assert ("the cluster has 3 bookies, but clusters[].bookies.urls lists 2" in checked.out) == (registered == 3)


def test_replacement_that_the_urls_omit_is_reported():
    """The URLs have three bookies, of which one is lost. Three are registered."""
    with leaking_broker(DailyTopic("orders", days=1)) as broker, bookies_at(3, 3) as bookies:
        scanned = run("scan", *target_with_lost_bookie(broker, bookies, replacements=["bookie-3:3181"]))
    assert "clusters[].bookies.urls omits 1 bookie" in scanned.out


def test_lost_bookie_takes_no_share_of_the_growth():
    with leaking_broker(leaking_topic()) as broker, bookies_at(83) as bookies:
        alone = run("scan", *target(broker, bookies))
        beside_lost = run("scan", *target_with_lost_bookie(broker, bookies))
    assert days_in(headline_of(beside_lost.out)) == days_in(headline_of(alone.out))


def test_omitted_bookies_take_their_share_of_the_growth():
    with leaking_broker(leaking_topic()) as broker, bookies_at(83, 83, 83) as bookies:
        list_bookies(broker, bookies, listed=3, registered=3)
        headlines = [headline_of(run("scan", *target(broker, bookies[:count])).out) for count in (3, 1)]
    assert [days_in(headline) for headline in headlines] == [9, 9]


@pytest.mark.parametrize("usage, severity", [(30, "warning"), (96, "critical")])
def test_read_only_bookie_with_ample_space_needs_neither_a_page_nor_more_space(usage, severity):
    with leaking_broker(DailyTopic("orders", days=1)) as broker, bookies_at(30, 30, usage) as bookies:
        bookies[2].read_only = True
        assert severities(target(broker, bookies), "bookie_read_only") == [severity]
        assert ("Add disk space" in run("scan", *target(broker, bookies)).out) == (severity == "critical")


@pytest.mark.parametrize(
    "threshold, promise",
    [
        ("0.8", "would leave the disk about 52% full, and would free 16.0 GB."),
        (
            "0.5",
            "would free 16.0 GB, which may be too little for the bookies to compact (majorCompactionThreshold=0.5).",
        ),
        (None, "would leave the disk about 52% full, and would free 16.0 GB."),
    ],
)
def test_usage_is_promised_only_if_the_compaction_threshold_allows_it(threshold, promise):
    """The leak has 40% of every entry log. A bookie that lists no threshold has BookKeeper's default of 0.8."""
    leak = DailyTopic("orders", Subscription("gone", backlog=1990, idle_days=20), gb=0.8)
    with leaking_broker(leak, retaining_topic(1, 1.2, retention(20 * 1440))) as broker, bookies_at(84) as bookies:
        bookies[0].live_bytes = 40 * GB
        bookies[0].configuration.pop("majorCompactionThreshold", None)
        if threshold:
            bookies[0].configuration["majorCompactionThreshold"] = threshold
        assert headline_of(run("scan", *target(broker, bookies)).out).endswith(promise)


@pytest.mark.parametrize("threshold, needs_space", [("0.8", False), ("0.5", True)])
def test_removal_that_may_stay_on_a_full_disk_is_not_enough(threshold, needs_space):
    leak = DailyTopic("orders", Subscription("gone", backlog=1990, idle_days=20), gb=0.8)
    with leaking_broker(leak, retaining_topic(1, 1.2, retention(20 * 1440))) as broker, bookies_at(84) as bookies:
        bookies[0].live_bytes = 40 * GB
        bookies[0].configuration["majorCompactionThreshold"] = threshold
        assert ("Add disk space" in run("scan", *target(broker, bookies)).out) == needs_space


def test_headline_names_a_paging_disk_beside_a_read_only_bookie():
    with leaking_broker(DailyTopic("orders", days=1)) as broker, bookies_at(96, 92, 30) as bookies:
        bookies[0].read_only = True
        assert f"Disk 92% full on {bookies[1].authority}" in headline_of(run("scan", *target(broker, bookies)).out)


def test_quota_that_blocks_producers_is_critical():
    quota = {"destination_storage": {"limitSize": 39 * GB, "limitTime": -1, "policy": "producer_request_hold"}}
    with leaking_broker(leaking_topic(), backlog_quota_map=quota) as broker:
        assert run("scan", broker.url, "--fail-on", "critical").code == 1
