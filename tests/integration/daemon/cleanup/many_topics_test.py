"""A cleanup of many topics on a distant broker overlaps its requests, and repeats none that it need not."""

import json
import random
import signal
import threading
import time

import pytest

from integration.daemon.cleanup.plan_file import CONFIRMATION, abandoned, after_removal, live
from support.fake_broker import Topic, topic_path

COUNT = 24


class Distance:
    """Delays each response by a random time, and counts the DELETEs in flight."""

    def __init__(self, broker, seed=1):
        self.most_deletes, self._deletes, self._lock = 0, 0, threading.Lock()
        send, generator = broker._send, random.Random(seed)

        def delayed_send(handler, path, fault):
            is_delete = handler.command == "DELETE"
            with self._lock:
                self._deletes += is_delete
                self.most_deletes = max(self.most_deletes, self._deletes)
            time.sleep(generator.uniform(0.01, 0.03) + 0.1 * is_delete)
            with self._lock:
                self._deletes -= is_delete
            send(handler, path, fault)

        broker._send = delayed_send


def topics(names=("close",)):
    return [Topic(f"t{i:02}", *map(abandoned, names), live(), first_ledger=10 * i + 10) for i in range(COUNT)]


def logged(cleanup, event):
    entries = map(json.loads, cleanup.log.read_text().splitlines())
    return sorted((one["topic"].rpartition("/")[2], one["subscription"]) for one in entries if one["event"] == event)


@pytest.mark.parametrize("seed", [1, 2])
def test_overlapping_topics_give_the_same_output_as_one_at_a_time(cleanup, broker, seed):
    def clean_up(*arguments):
        broker.clear_overrides()
        broker.removed.clear()
        cleanup.plan(*[Topic(f"t{i:02}", abandoned(f"job-{chr(97 + i % 8)}"), live()) for i in range(COUNT)])
        used, *broken = random.Random(seed).sample(broker.topics, 5)
        used.subscriptions[0].consumers = 1
        for topic, path in zip(broken, ("stats", "retention", "ledger/.*", "subscription/.*"), strict=True):
            broker.override(topic_path(topic.local, path), status=500, body="")
        lines = cleanup.run("--apply", "--yes", "--verbose", *arguments).out.splitlines()
        return sorted(broker.removed), [line for line in lines if "[job-" in line]

    removed, lines = clean_up("--set", "poll.requests_in_flight=1")
    assert 0 < len(removed) < len(lines) == COUNT
    distance = Distance(broker, seed)
    assert clean_up() == (removed, lines)
    assert distance.most_deletes > 1


def test_interrupt_finishes_and_logs_the_removals_under_way(cleanup, broker):
    cleanup.plan(*topics())
    Distance(broker)
    with cleanup.terminal("--yes") as terminal:
        after_removal(broker, 6, lambda: terminal.process.send_signal(signal.SIGINT))
        text = terminal.finish(code=1)
    assert 6 <= len(broker.removed) < COUNT
    assert logged(cleanup, "removed") == sorted(broker.removed)
    assert set(broker.removed) <= set(logged(cleanup, "removing"))
    assert f"{len(broker.removed)} of {COUNT} removed" in text


def test_no_answer_causes_a_request_about_a_topic(cleanup, broker):
    about_topics = "/admin/v2/persistent/acme/shop/.*"
    cleanup.plan(*topics(("audit", "export", "report")), approve=False)
    with cleanup.terminal() as terminal:
        terminal.wait_for("Remove? [y]es")
        requests = len(broker.requests_to(about_topics))
        terminal.answer("y", "n", "b", "y", "y")
        terminal.wait_for(CONFIRMATION)
        assert len(broker.requests_to(about_topics)) == requests
        assert len(broker.requests_to(".*/stats")) == COUNT
        terminal.finish("yes")
    assert len(broker.removed) == 3 * COUNT
