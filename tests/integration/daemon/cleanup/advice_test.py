"""The disk estimate, the prevention advice and the expiration command."""

import json

import pytest

from integration.daemon.cleanup.plan_file import PODS, LongTopic, abandoned, after_removal, live
from support.daily_topic import DailyTopic
from support.fake_bookie import Bookie
from support.fake_broker import BROKER_STATS, NAMESPACE, TOPOLOGY, Subscription, Topic, topic_name
from support.program import run

EXPIRATION = "pulsar-admin namespaces set-subscription-expiration-time"


@pytest.mark.parametrize("urls_list_it", [True, False], ids=["in the URLs", "omitted from the URLs"])
@pytest.mark.parametrize("second_gb, percent_left", [(40, 55), (20, 35)], ids=["even bookies", "uneven bookies"])
def test_copies_on_a_stopped_bookie_are_not_freed_on_the_others(cleanup, broker, urls_list_it, second_gb, percent_left):
    """The stopped bookie holds a third of the leak's 38 GB, and two disks of 50 GB share the rest by their live data.

    The rest of their live data is in no topic.
    """
    broker.configuration.update(managedLedgerDefaultEnsembleSize="2", managedLedgerDefaultWriteQuorum="2")
    running = ["127.0.0.1:3181", "127.0.0.1:3182"]
    listed = [{"bookieId": one} for one in [*running, "127.0.0.9:3181"]]
    broker.override(TOPOLOGY["bookies"], body=json.dumps({"bookies": listed}))
    with Bookie(80) as first, Bookie(2 * second_gb) as second:
        first.live_bytes = 40 * 10**9
        second.live_bytes = second_gb * 10**9
        for bookie in first, second:
            bookie.configuration["majorCompactionThreshold"] = "0.8"
            bookie.list_as_registered(*running)
        urls = [first.url, second.url, "http://127.0.0.9:1"] if urls_list_it else [first.url, second.url]
        arguments = [f"--set=clusters.0.bookies.urls.{i}={url}" for i, url in enumerate(urls)]
        cleanup.plan(LongTopic("orders", abandoned("old", 1950), live()), arguments=arguments)
        for text in (cleanup.summary, cleanup.run().out):
            assert f"would leave the disk about {percent_left}% full" in text


@pytest.mark.parametrize("urls_list_it", [True, False], ids=["in the URLs", "omitted from the URLs"])
@pytest.mark.parametrize("low_water_mark, stays_read_only", [("0.85", True), ("0.9", False)])
def test_compaction_check_counts_the_copies_on_a_stopped_bookie(
    cleanup, broker, urls_list_it, low_water_mark, stays_read_only
):
    """Each of three bookies loses a third of 38 GB. It must lose 13.25 GB to get below 85%, and 11.25 GB for 90%."""
    broker.configuration.update(managedLedgerDefaultEnsembleSize="2", managedLedgerDefaultWriteQuorum="2")
    running = ["127.0.0.1:3181", "127.0.0.1:3182"]
    listed = [{"bookieId": one} for one in [*running, "127.0.0.9:3181"]]
    broker.override(TOPOLOGY["bookies"], body=json.dumps({"bookies": listed}))
    with Bookie(94.5) as first, Bookie(94.5) as second:
        for bookie in first, second:
            bookie.live_bytes = 47_250 * 10**6
            bookie.configuration.update(majorCompactionThreshold="0.8", diskUsageLwmThreshold=low_water_mark)
            bookie.list_as_registered(*running)
        urls = [first.url, second.url, "http://127.0.0.9:1"] if urls_list_it else [first.url, second.url]
        arguments = [f"--set=clusters.0.bookies.urls.{i}={url}" for i, url in enumerate(urls)]
        cleanup.plan(LongTopic("orders", abandoned("old", 1950), live()), arguments=arguments)
        dry_run = cleanup.run("--compact")
        for text in (cleanup.summary, dry_run.out):
            warns = "the bookie then stays read-only" in text
            assert warns == stays_read_only, text


def test_plan_and_dry_run_promise_only_the_bytes_without_the_admin_api(cleanup, broker):
    """The removal frees 7 of the topic's 20 GB."""
    broker.configuration.update(managedLedgerDefaultEnsembleSize="1", managedLedgerDefaultWriteQuorum="1")
    with Bookie(80) as bookie:
        bookie.override("/api/v1/.*", status=404)
        bookie.live_bytes = 20 * 10**9
        slow = Subscription("slow", consumers=1, backlog=1250)
        topic = DailyTopic("orders", abandoned("old", 1950), slow, gb=1)
        cleanup.plan(topic, arguments=[f"--set=clusters.0.bookies.urls.0={bookie.url}"])
        for text in (cleanup.summary, cleanup.run().out):
            assert "would free 7.0 GB; a disk estimate needs httpServerEnabled=true on the bookies." in text


def test_plan_says_that_disk_usage_cannot_be_estimated_without_bookies(cleanup):
    cleanup.plan()
    assert "Disk usage cannot be estimated" in cleanup.summary


@pytest.mark.parametrize(
    "name, advice",
    [
        (PODS[0], "one shared subscription name"),
        ("export-20250101", "for every run of a job"),
        ("test", "For tests and debugging"),
        ("billing", "when an application is retired"),
    ],
)
def test_prevention_advice_depends_on_the_kind_of_subscription_name(cleanup, name, advice):
    [group] = cleanup.plan(Topic("orders", abandoned(name), live()))["remove"]
    assert advice in group["prevention"] and advice in cleanup.apply(removed=1)


def test_expiration_policy_is_suggested_only_after_the_removals_and_where_no_idle_subscription_remains(cleanup):
    cleanup.plan(
        Topic("orders", abandoned("gone"), live()),
        Topic("books", abandoned("gone"), Subscription("monthly"), ns="acme/books"),
    )
    assert EXPIRATION not in cleanup.summary + cleanup.file.read_text() + cleanup.run().out
    assert [line.strip() for line in cleanup.apply(removed=2).splitlines() if EXPIRATION in line] == [
        f"{EXPIRATION} -t MINUTES {NAMESPACE}"
    ]


# Topics outside the plan, each with a subscription that an expiration policy could delete.
LEFT = {
    "connected and marked": Topic(
        "other", Subscription("monthly", consumers=1, properties={"tidemark.keep": "monthly"})
    ),
    "caught up": Topic("other", Subscription("monthly", idle_days=5)),
    "idle": Topic("other", Subscription("nightly", backlog=5)),
    "unloaded": Topic("other", Subscription("monthly"), parked=True),
    "dead letters": Topic("orders-DLQ", abandoned("parked")),
    "connected to dead letters": Topic("orders-DLQ", live()),
}


@pytest.mark.parametrize("case", LEFT)
def test_expiration_policy_is_not_suggested_if_it_endangers_a_subscription_outside_the_plan(cleanup, broker, case):
    broker.topics.append(LEFT[case])
    broker.loaded = {topic.local for topic in broker.topics if not topic.parked}
    cleanup.plan(arguments=["--topic", topic_name("orders")])
    assert EXPIRATION not in cleanup.apply(removed=1)


def test_expiration_policy_is_not_suggested_if_a_subscription_is_silenced_even_if_connected(cleanup, broker, tmp_path):
    config = tmp_path / "tidemark.yml"
    config.write_text("silences: [{subscription: billing, reason: monthly}]\n")
    cleanup.plan(arguments=["--config", config])
    assert EXPIRATION not in cleanup.apply(removed=1)


def test_expiration_policy_is_not_suggested_while_an_unapproved_subscription_remains(cleanup):
    cleanup.plan(Topic("orders", abandoned("gone"), abandoned("monthly")), approve=False)
    assert EXPIRATION not in cleanup.apply("--approve", "gone", removed=1, waiting=1)


@pytest.mark.parametrize(
    "path, response",
    [
        (TOPOLOGY["topics"], {"status": 403}),
        (f"{BROKER_STATS}|.*/payments/.*", {"status": 403}),
        (TOPOLOGY["policies"], {"body": '{"subscription_expiration_time_minutes": 90000}'}),
    ],
    ids=["topic list", "topic", "already set"],
)
def test_expiration_policy_is_not_suggested_after_an_incomplete_scan_or_if_already_set(cleanup, broker, path, response):
    cleanup.plan()
    after_removal(broker, 1, lambda: broker.override(path, **response))
    assert EXPIRATION not in cleanup.apply(removed=1)


@pytest.mark.parametrize("consumers", [0, 1])
def test_expiration_advice_notices_a_disconnect_that_cached_broker_stats_do_not_show(cleanup, broker, consumers):
    job = Subscription("job", consumers=1)
    cleanup.plan(Topic("orders", abandoned("gone"), live()), Topic("other", job))
    broker.override(BROKER_STATS, body=json.dumps(broker.broker_stats()))
    job.consumers = consumers
    assert (EXPIRATION in cleanup.apply(removed=1)) == bool(consumers)
    assert ("[job]" in run("plan", broker.url, "--what-if", "expire=8d").out) != bool(consumers)
