"""Memory limits: when topics or subscriptions exceed a limit, known ones stay monitored and the limit is logged once."""
import unittest

from support.fake_broker import Broker, Subscription, Topic, default_topics
from support.program import Daemon
from support.waiting import wait_until

# The smallest limit leaves 1 MiB for the cluster: 256 KiB of history, 32 deleted subscriptions and fewer than OBJECTS objects.
SMALLEST = {"memory__max_bytes": "41MiB"}
HISTORY_BYTES, OBJECTS = 256 << 10, 4000


def flood(prefix, count, length=100):
    """Returns a topic with `count` newly idle subscriptions whose names have `length` characters."""
    return Topic("zz-flood", *(Subscription(f"{prefix}-{i}-".ljust(length, "x"), backlog=10) for i in range(count)), first_ledger=50)


class Limits(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(Broker())

    def cursors(self, daemon, prefix):
        return [cursor for cursor in daemon.findings()["cursors"] if cursor["cursor"].startswith(prefix)]

    def test_history_at_its_memory_limit_keeps_known_cursors_and_does_not_track_new_ones(self):
        with Daemon(self.broker.url, poll__remember_consumers="false", **SMALLEST) as daemon:
            before = next(cursor for cursor in daemon.wait_states(gone="abandoned")["cursors"] if cursor["cursor"] == "gone")
            for limit in ("cursors", "topics", "series"):
                self.assertEqual(daemon.total("tidemark_history_untracked", kind=limit), 0)
            # Topics take more history than subscriptions, so together they fill it before the limit on objects.
            healthy = [Topic(f"healthy-{i}-".ljust(100, "x"), Subscription("x" * 120, consumers=1)) for i in range(600)]
            self.broker.topics = default_topics() + healthy + [flood("many", 600, length=120)]
            daemon.wait_total(100, "tidemark_history_untracked", kind="cursors")
            daemon.wait_polls(3)
            self.assertLess(daemon.total("tidemark_history_bytes"), HISTORY_BYTES * 1.5)
            self.assertEqual(len(daemon.log_lines("limit=history ")), 1)
            found = self.cursors(daemon, "many")
            self.assertEqual(len(found), 600)
            self.assertEqual({item["state"] for item in found}, {"idle"})
            after = next(cursor for cursor in daemon.findings()["cursors"] if cursor["cursor"] == "gone")
            for key in ("state", "since_ms", "state_since_ms", "evidence"):
                self.assertEqual(after[key], before[key], key)
            # Untracked cursors have no history, so their state_since_ms changes with every poll.
            since = {item["cursor"]: item["state_since_ms"] for item in found}
            daemon.wait_polls(1)
            moved = [cursor for cursor in self.cursors(daemon, "many") if cursor["state_since_ms"] != since[cursor["cursor"]]]
            self.assertEqual(len(moved), daemon.total("tidemark_history_untracked", kind="cursors"))
            # Deleting the subscriptions frees capacity.
            self.broker.topics = default_topics() + [flood("few", 1)]
            wait_until(lambda: daemon.total("tidemark_history_untracked", kind="cursors") == 0, "all cursors are tracked")

    def test_topics_over_the_limit_are_counted_but_not_evaluated(self):
        with Daemon(self.broker.url, poll__topology_interval="1s", **SMALLEST) as daemon:
            before = daemon.wait_states(gone="abandoned")
            self.assertEqual(daemon.total("tidemark_topics", state="untracked"), 0)
            added = [Topic(f"aa-{i}", Subscription("new", consumers=1)) for i in range(OBJECTS // 2)]
            self.broker.topics = default_topics() + added
            daemon.wait_total(0, "tidemark_topics", state="untracked")
            wait_until(lambda: daemon.total("tidemark_topics", state="listed") == len(self.broker.topics), "all topics are counted")
            untracked = daemon.total("tidemark_topics", state="untracked")
            after = daemon.wait_states(gone="abandoned")
            known, evaluated = ({cursor["topic"] for cursor in report["cursors"]} for report in (before, after))
            self.assertLessEqual(known, evaluated)
            self.assertEqual((len(evaluated), after["coverage"]["unknown"]), (len(self.broker.topics) - untracked, untracked))
            self.assertEqual(len(daemon.log_lines("are not monitored. Raise memory.max_bytes. limit=topics ")), 1)
            self.broker.topics = default_topics()
            wait_until(lambda: daemon.total("tidemark_topics", state="untracked") == 0, "all topics are tracked")

    def test_topic_with_too_many_subscriptions_is_unknown(self):
        with Daemon(self.broker.url, **SMALLEST) as daemon:
            daemon.wait_states(gone="abandoned")
            few = self.broker.topics[0].subscriptions
            self.broker.topics[0].subscriptions = few + [Subscription(f"new-{i}", backlog=10) for i in range(OBJECTS)]
            daemon.wait_total(0, "tidemark_topics", state="untracked")
            after = daemon.wait_states(gone="unknown", billing="ok")
            self.assertEqual(self.cursors(daemon, "gone")[0]["last_state"], "abandoned")
            self.assertEqual((after["coverage"]["listed"], after["coverage"]["unknown"], after["removed"]), (2, 1, []))
            self.broker.topics[0].subscriptions = few
            daemon.wait_states(gone="abandoned")
            self.assertEqual(daemon.total("tidemark_topics", state="untracked"), 0)

    def test_subscription_churn_does_not_grow_memory(self):
        with Daemon(self.broker.url, **SMALLEST) as daemon:
            daemon.wait_states(gone="abandoned")
            for i in range(8):
                self.broker.topics = default_topics() + [flood(f"wave{i}", 100)]
                wait_until(lambda prefix=f"wave{i}": len(self.cursors(daemon, prefix)) == 100, f"wave {i} is seen")
            self.broker.topics = default_topics() + [flood("last", 1)]
            wait_until(lambda: not self.cursors(daemon, "wave"), "the last wave is gone")
            daemon.wait_polls(2)
            self.assertLessEqual(len(daemon.findings()["removed"]), 32)
            self.assertLess(daemon.total("tidemark_history_bytes"), 300 * 300)
            self.assertEqual(len(daemon.log_lines("limit=removed ")), 1)
            daemon.wait_states(gone="abandoned")
