"""A hazard stops a removal even if it affects only one partition or one backlog, or appears between two removals."""
import time

import pytest

from integration.daemon.cleanup.plan_file import abandoned, after_removal, live, message, save_history
from support.fake_broker import Subscription, Topic

# Without the hazard, the same steps must remove the subscription.
pytestmark = pytest.mark.parametrize("has_hazard", [False, True])


def two_partitions():
    return [Topic(f"parts-partition-{i}", abandoned("gone"), live()) for i in range(2)]


def connected_reader():
    return Subscription("reader-1", consumers=1, backlog=150, extra_stats={"isDurable": False})


def test_delayed_messages_on_the_first_partition(cleanup, broker, has_hazard):
    first, second = two_partitions()
    cleanup.plan(first, second)
    if has_hazard:
        first.subscriptions[0].extra_stats = {"msgDelayed": 5}
    cleanup.run("--apply", "--yes")
    assert (broker.removed == []) == has_hazard


def test_reader_on_the_first_partition(cleanup, broker, has_hazard):
    first, second = two_partitions()
    cleanup.plan(first, second)
    if has_hazard:
        first.subscriptions.append(connected_reader())
    cleanup.run("--apply", "--yes")
    assert (broker.removed == []) == has_hazard


def test_consumer_that_the_daemon_saw_on_one_partition(cleanup, broker, tmp_path, has_hazard):
    first, second = two_partitions()
    cleanup.plan(first, second)
    state = tmp_path / "state"
    save_history(broker, state)
    first.subscriptions[0].consumers = int(has_hazard)
    save_history(broker, state)
    first.subscriptions[0].consumers = 0
    cleanup.run("--apply", "--yes", "--state", state)
    assert (broker.removed == []) == has_hazard


def test_reader_that_connects_between_two_removals(cleanup, broker, has_hazard):
    topic = Topic("orders", abandoned("a", 150), abandoned("b", 120), live())
    cleanup.plan(topic)

    def after_first_removal():
        if has_hazard:
            topic.subscriptions.append(connected_reader())
        time.sleep(1.2)  # delays the response until the cleanup's last reading of the topic has expired
    after_removal(broker, 1, after_first_removal)
    cleanup.run("--apply", "--yes")
    assert len(broker.removed) == (1 if has_hazard else 2)


def test_dead_letters_in_only_the_longer_backlog(cleanup, broker, has_hazard):
    cleanup.plan(Topic("failed", abandoned("a", 150), abandoned("b", 50)))
    if has_hazard:
        broker.override(".*/ledger/10/entry/.*", raw=message(b'X-Pulsar-PROPERTY: {"REAL_TOPIC":"t"}'))
    cleanup.run("--apply", "--yes")
    assert (broker.removed == []) == has_hazard
