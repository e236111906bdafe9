"""tidemark-cleanup checks a crowded topic once per batch, and limits only the rate of deletions."""

import pytest

from integration.daemon.cleanup.plan_file import abandoned, after_removal, live
from support.fake_broker import Topic
from support.program import run_cleanup


def crowded(count):
    return Topic("orders", *[abandoned(f"export-1760000000{i:03}") for i in range(count)], live())


@pytest.mark.parametrize("stats_seconds", [0, 1.1])
def test_cleanup_reads_a_topic_once_per_batch_of_removals(cleanup, broker, stats_seconds):
    cleanup.plan(crowded(200))
    broker.override(".*/stats", delay=stats_seconds)
    result = cleanup.run("--apply", "--yes")
    assert (result.code, len(broker.removed), "the predicted 20.0 kB" in result.out) == (0, 200, True), result
    max_batches = 1 + int((result.ended - result.began) / (1 + stats_seconds))
    assert len(broker.requests_to(".*/stats")) <= max_batches
    # The sample of the messages needs one more.
    assert len(broker.requests_to(".*/internalStats")) <= max_batches + 1
    # The metadata also identifies the cluster, confirms the last batch, and shows the freed ledgers.
    assert len(broker.requests_to(".*/internal-info")) <= max_batches + 3


def test_dry_run_reads_the_topic_once_and_has_no_rate_limit(cleanup, broker):
    cleanup.plan(crowded(100))
    assert "Approved: 100 subscriptions, freeing 20.0 kB." in run_cleanup(cleanup.file, "--rate", "0.001").out
    assert len(broker.requests_to(".*/stats")) == 1


def test_slow_cleanup_rechecks_the_remaining_subscriptions_after_a_second(cleanup, broker):
    cleanup.plan(crowded(4))
    changed = broker.topics[0].subscriptions[1]
    after_removal(broker, 1, lambda: changed.properties.update({"tidemark.keep": "audit"}))
    result = run_cleanup(cleanup.file, "--apply", "--yes", "--rate", "0.9", "--wait", "0s")
    assert "3 of 4 removed, 1 skipped" in result.out, result


def test_one_failed_read_of_a_topic_fails_no_removal(cleanup, broker):
    cleanup.plan(crowded(10))
    broker.override(".*/internalStats", status=500, times=1)
    cleanup.apply(removed=10)


def test_unreadable_topic_is_requested_twice_in_total_and_not_once_per_subscription(cleanup, broker):
    cleanup.plan(crowded(10))
    broker.override(".*/internalStats", status=500)
    cleanup.apply(failed=10)
    assert len(broker.requests_to(".*/internalStats")) == 2
