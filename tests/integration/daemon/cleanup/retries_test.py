"""Plans and cleanups on a broker that rejects, drops or fails requests."""

import json
import time

import pytest

from integration.daemon.cleanup.plan_file import abandoned, live, partitions
from support.fake_broker import TOPIC_PATHS, TOPOLOGY, Override, Topic, topic_path
from support.program import run

REMOVAL = topic_path("orders", "subscription/gone")
TRANSIENT = [{"status": 429, "body": ""}, {"status": 503, "body": ""}, {"raw": b""}]


def leaks(count):
    return [Topic(f"t{i}", abandoned("gone"), live()) for i in range(count)]


def before_each_response(broker, action):
    """Calls `action(path)` before each response of the broker. If it returns an Override, that replaces the response."""
    send = broker._send
    broker._send = lambda handler, path, fault: send(handler, path, action(path) or fault)


@pytest.mark.parametrize(
    "fault",
    [{"status": 500, "body": '{"reason":"Internal error"}', "delay": 0.3}, {"hang": True}],
    ids=["error", "hang"],
)
@pytest.mark.parametrize("endpoints", [".*", "internal-info"])
def test_plan_lists_the_readable_topics_and_names_the_others(broker, fault, endpoints):
    broker.topics = [Topic(f"big-partition-{i}", abandoned("gone", 190)) for i in range(2)] + leaks(10)
    broker.override(topic_path("big-partition-.", endpoints), **fault)
    result = run("plan", broker.url, "--format", "json", "--set", "poll.request_timeout=2s")
    assert (result.code, len(result.json()["remove"])) == (4, 10), result
    assert "2 topics could not be read completely" in result.err and "The plan is incomplete" in result.err
    assert "metadata store" not in result.err and "idle subscription" not in result.err
    assert run("plan", broker.url, "--topic", "acme/shop/t1").code == 0


@pytest.mark.parametrize("status", [403, 500])
@pytest.mark.parametrize(
    "path, missed",
    [
        (".*/entry/.*", "acme/shop/orders: cannot check for dead letters and delayed messages"),
        ("/admin/v3/.*", "acme/shop: cannot check whether a function or sink"),
    ],
    ids=["messages", "functions"],
)
def test_plan_with_a_failed_safety_check_is_incomplete(cleanup, broker, path, missed, status):
    broker.override(path, status=status, body="")
    assert len(cleanup.plan(code=4)["remove"]) == 1
    for text in (cleanup.summary, cleanup.file.read_text()):
        assert "The plan is incomplete, because 1 safety check failed" in text and missed in text


@pytest.mark.parametrize("status", [404, 409])
def test_plan_of_a_cluster_without_a_function_worker_is_complete(cleanup, broker, status):
    broker.override("/admin/v3/.*", status=status, body="")
    cleanup.plan(code=0)
    assert "incomplete" not in cleanup.summary


def test_unreadable_partition_is_not_called_idle(cleanup, broker):
    broker.override(topic_path("parts-partition-1", ".*"), status=500, body='{"reason":"Internal error"}')
    assert not cleanup.plan(*partitions(2), code=4)["remove"]
    assert "parts-partition-1 was not read completely" in cleanup.summary and "idle" not in cleanup.summary


def test_subscription_is_not_planned_if_an_unloaded_partition_is_unreadable(cleanup, broker):
    broker.loaded = {"parts-partition-0"}
    broker.override(topic_path("parts-partition-1", ".*"), status=500, body='{"reason":"Internal error"}')
    assert not cleanup.plan(*partitions(2), code=4)["remove"]
    assert "parts-partition-1 are unknown" in cleanup.summary


def test_plan_without_the_namespace_policies_is_incomplete(cleanup, broker):
    broker.override("/admin/v2/namespaces/acme/shop", status=500, body='{"reason":"Internal error"}')
    cleanup.plan(code=4)
    assert "The plan is incomplete" in cleanup.summary


def test_topic_that_is_newer_than_the_broker_stats_is_not_a_failed_read(cleanup, broker):
    broker.loaded = {"t0"}
    cleanup.plan(*leaks(2), code=0)
    assert "incomplete" not in cleanup.summary and "Some topics have no current statistics" in cleanup.summary


@pytest.mark.parametrize("endpoint", ["version", "runtime_configuration"])
def test_cleanup_does_not_start_if_the_broker_settings_cannot_be_read(cleanup, broker, endpoint):
    cleanup.plan()
    broker.override(TOPOLOGY[endpoint], status=500, body="")
    cleanup.assert_refused(": 500", code=3)


@pytest.mark.parametrize(
    "path",
    [
        ".*/partitions",
        TOPOLOGY["policies"],
        ".*/retention",
        ".*/inactiveTopicPolicies",
        "/admin/v3/sinks/acme/shop",
        "/admin/v3/functions/acme/shop/enrich",
    ],
)
def test_failed_safety_check_prevents_the_removal_and_names_the_http_status(cleanup, broker, path):
    cleanup.plan(*partitions(2))
    broker.override("/admin/v3/functions/acme/shop", body='["enrich"]')
    broker.override(path, status=500, body="")
    assert ": 500" in cleanup.apply(failed=1)
    assert broker.methods == {"GET"}


NO_OWNER = {"status": 412, "body": json.dumps({"reason": "Can't find owner for topic persistent://acme/shop/orders"})}


@pytest.mark.parametrize("policy", ["retention", "backlogQuotaMap", "shadowTopics", "inactiveTopicPolicies"])
def test_policy_of_a_topic_without_an_owner_is_unknown(cleanup, broker, policy):
    cleanup.plan()
    broker.override(topic_path("orders", policy), **NO_OWNER)
    assert "Can't find owner" in cleanup.apply(failed=1)
    broker.clear_overrides()
    broker.override(topic_path("orders", policy), **NO_OWNER, times=1)
    cleanup.apply(removed=1)


def test_removal_from_a_topic_without_an_owner_fails_and_can_be_repeated(cleanup, broker):
    cleanup.plan()
    broker.override(REMOVAL, **NO_OWNER, times=1)
    assert "Can't find owner" in cleanup.apply(failed=1)
    assert "consumer has" not in cleanup.log.read_text()
    cleanup.apply(removed=1)


def test_cleanup_finishes_under_a_rate_limit(cleanup, broker):
    seconds = []

    def allow_30_per_second(_):
        seconds.append(int(time.monotonic()))
        return Override(429, "") if seconds.count(seconds[-1]) > 30 else None

    cleanup.plan(*leaks(8))
    before_each_response(broker, allow_30_per_second)
    cleanup.apply(removed=8)


@pytest.mark.parametrize("fault", TRANSIENT, ids=str)
@pytest.mark.parametrize("used_meanwhile", [False, True])
def test_failed_removal_is_retried_only_if_the_subscription_is_still_unused(cleanup, broker, fault, used_meanwhile):
    def acknowledge(path):
        if path == REMOVAL and used_meanwhile:
            subscription.backlog -= 1

    subscription = abandoned("gone")
    cleanup.plan(Topic("orders", subscription, live()))
    broker.override(REMOVAL, times=1, **fault)
    before_each_response(broker, acknowledge)
    cleanup.apply(**{"skipped" if used_meanwhile else "removed": 1})
    assert len(broker.requests_to(REMOVAL)) == (1 if used_meanwhile else 2)


@pytest.mark.parametrize(
    "delayed, fault, used",
    [
        ("parts-partition-0/subscription/gone", Override(503, ""), 2),
        ("parts-partition-2/stats", Override(hang=True), 2),
        ("parts-partition-2/stats", Override(hang=True), 1),
    ],
    ids=["removal", "same partition", "earlier partition"],
)
def test_no_partition_is_unsubscribed_if_any_cursor_moves_during_a_retry(cleanup, broker, delayed, fault, used):
    def fail_once_and_rewind(path):
        subscription = broker.topics[used].subscriptions[0]
        if path.endswith(delayed) and subscription.backlog == 120:
            subscription.backlog = 200
            return fault

    cleanup.plan(*[Topic(f"parts-partition-{i}", abandoned("gone", 120), live()) for i in range(3)])
    before_each_response(broker, fail_once_and_rewind)
    cleanup.apply("--set", "poll.request_timeout=3s", skipped=1)
    assert broker.removed == []


def delay_repeated_checks(broker, responses):
    """Fails the first removal. The checks before its retry get the stats in `responses`, each late enough to need another check."""
    late = Override(503, "", delay=2.1)
    confirmation = None  # the read that shows that the subscription still exists
    faults = iter([confirmation, *[fault for stats in responses for fault in (late, Override(body=json.dumps(stats)))]])
    broker.override(REMOVAL, status=503, body="", times=1)
    before_each_response(
        broker,
        lambda path: next(faults, None) if path == TOPIC_PATHS["stats"] and broker.requests_to(REMOVAL) else None,
    )


def test_consumer_that_only_one_repeated_check_saw_keeps_a_subscription(cleanup, broker):
    cleanup.plan()
    delay_repeated_checks(broker, [Topic("orders", abandoned("gone", consumers=1), live()).stats()])
    assert "consumer is connected" in cleanup.apply(skipped=1)


def test_removal_is_given_up_if_retries_delay_every_check(cleanup, broker):
    cleanup.plan()
    delay_repeated_checks(broker, [broker.topics[0].stats()] * 4)
    assert "keep delaying" in cleanup.apply(failed=1)


@pytest.mark.parametrize("fault", TRANSIENT, ids=str)
def test_removal_that_keeps_failing_is_given_up(cleanup, broker, fault):
    cleanup.plan(Topic("orders", abandoned("gone"), live()), *leaks(1))
    broker.override(REMOVAL, **fault)
    cleanup.apply(removed=1, failed=1)


def test_timed_out_removal_warns_that_the_broker_may_still_carry_it_out(cleanup, broker):
    cleanup.plan(Topic("orders", abandoned("gone"), live()))
    broker.override(REMOVAL, hang=True)
    assert "may still carry out the removal" in cleanup.apply("--set", "poll.request_timeout=2s", failed=1)


def test_failing_topics_do_not_stop_the_cleanup_of_the_others(cleanup, broker):
    cleanup.plan(*[Topic(f"bad{i}", abandoned("other", 190)) for i in range(12)], *leaks(2))
    broker.override(topic_path("bad.*", "internalStats"), status=500)
    cleanup.apply(removed=2, failed=12)


@pytest.mark.parametrize(
    "later_requests, fault, message",
    [(False, Override(403, "{}"), "denied a removal"), (True, Override(raw=b""), "the cluster keeps failing")],
    ids=["denied", "down"],
)
def test_cleanup_stops_if_no_removal_can_succeed(cleanup, broker, later_requests, fault, message):
    cleanup.plan(*leaks(5))
    removals = ".*/subscription/gone"
    before_each_response(
        broker,
        lambda path: fault if path.endswith("/gone") or (later_requests and broker.requests_to(removals)) else None,
    )
    result = cleanup.run("--apply", "--yes", "--set", "poll.request_timeout=3s")
    assert (result.code, len(broker.requests_to(removals))) == (1, 1) and message in result.err, result


def test_failed_metadata_after_a_removal_is_not_waited_for_because_the_owner_can_confirm(cleanup, broker):
    cleanup.plan()
    after_removal = []

    def fail_the_first_read(path):
        if not broker.removed:
            return None
        after_removal.append(path.partition("?")[0].rpartition("/")[2])
        return Override(status=502) if after_removal == ["internal-info"] else None

    broker.choose_fault = fail_the_first_read
    cleanup.apply(removed=1)
    assert after_removal[:2] == ["internal-info", "internalStats"]
