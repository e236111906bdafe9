"""tidemark-cleanup checks a crowded topic once per batch, and limits only the rate of deletions."""
import re

import pytest

from integration.daemon.cleanup.plan_file import abandoned, after_removal, live
from support.fake_broker import Topic
from support.program import run_cleanup

BATCH = 50


def crowded(count):
    return Topic("orders", *[abandoned(f"export-1760000000{i:03}") for i in range(count)], live())


def test_cleanup_reads_a_topic_once_per_batch_of_removals(cleanup, broker):
    cleanup.plan(crowded(4 * BATCH))
    result = cleanup.run("--apply", "--yes")
    assert (result.code, len(broker.removed), "Predicted: 20000 bytes" in result.out) == (0, 4 * BATCH, True), result
    batches = 4 + int(result.ended - result.began)  # On a slow machine, a batch ends after one second.
    for endpoint in ("stats", "internalStats", "internal-info"):
        assert len(broker.requests_to(f".*/{endpoint}")) <= batches + 3, endpoint


def test_dry_run_reads_the_topic_once_and_has_no_rate_limit(cleanup, broker):
    cleanup.plan(crowded(2 * BATCH))
    assert "Approved: 100 subscriptions, freeing 20.0 kB." in run_cleanup(cleanup.file, "--rate", "0.001").out
    assert len(broker.requests_to(".*/internalStats")) == 1


@pytest.mark.parametrize("change", [{"idle_days": 0}, {"backlog": 119}, {"properties": {"tidemark.keep": "audit"}}, {"extra_stats": {"msgDelayed": 1}}],
                         ids=["visited", "moved", "silenced", "delayed"])
def test_subscription_that_changes_during_one_batch_is_skipped_in_the_next(cleanup, broker, change):
    cleanup.plan(crowded(BATCH + 2))
    changed = broker.topics[0].subscriptions[BATCH]
    after_removal(broker, 1, lambda: vars(changed).update(change))
    assert "Predicted: 0 bytes" in cleanup.apply(removed=BATCH + 1, skipped=1)
    assert changed in broker.topics[0].subscriptions


def test_slow_cleanup_rechecks_the_remaining_subscriptions_after_a_second_and_prints_progress(cleanup, broker):
    cleanup.plan(crowded(4))
    changed = broker.topics[0].subscriptions[1]
    after_removal(broker, 1, lambda: changed.properties.update({"tidemark.keep": "audit"}))
    result = run_cleanup(cleanup.file, "--apply", "--yes", "--rate", "0.9", "--wait", "0s")
    assert "3 of 4 removed, 1 skipped" in result.out, result
    assert re.search(r"Progress: \d of 4 subscriptions, about \d+s remaining", result.out), result


def test_topic_is_checked_again_after_the_broker_refuses_a_removal(cleanup, broker):
    cleanup.plan(crowded(3))
    _, connected, visited, _ = broker.topics[0].subscriptions

    def application_returns():
        connected.consumers, visited.idle_days = 1, 0
    after_removal(broker, 1, application_returns)
    cleanup.apply(removed=1, skipped=2)


def test_one_failed_read_of_a_topic_fails_no_removal(cleanup, broker):
    cleanup.plan(crowded(10))
    broker.override(".*/internalStats", status=500, times=1)
    cleanup.apply(removed=10)


def test_unreadable_topic_is_requested_twice_in_total_and_not_once_per_subscription(cleanup, broker):
    cleanup.plan(crowded(10))
    broker.override(".*/internalStats", status=500)
    cleanup.apply(failed=10)
    assert len(broker.requests_to(".*/internalStats")) == 2
