"""Memory limits: when topics or subscriptions exceed a limit, known ones stay monitored and the limit is logged once."""

import json
import unittest

from support.fake_broker import Broker, Subscription, Topic, default_topics
from support.program import Daemon, Folder, run
from support.waiting import wait_until

# The smallest limit leaves 1 MiB for the cluster: 32 deleted subscriptions and fewer than OBJECTS topics and subscriptions.
SMALLEST = {"memory__max_bytes": "41MiB"}
OBJECTS = 2000


def flood(prefix, count, length=100):
    """Returns a topic with `count` newly idle subscriptions whose names have `length` characters."""
    return Topic(
        "zz-flood",
        *(Subscription(f"{prefix}-{i}-".ljust(length, "x"), backlog=10) for i in range(count)),
        first_ledger=50,
    )


class Limits(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(Broker())

    def cursors(self, daemon, prefix):
        return [cursor for cursor in daemon.findings()["cursors"] if cursor["cursor"].startswith(prefix)]

    def test_topics_over_the_limit_are_counted_but_not_evaluated(self):
        with Daemon(self.broker.url, poll__topology_interval="1s", **SMALLEST) as daemon:
            before = daemon.wait_states(gone="abandoned")
            self.assertEqual(daemon.values("tidemark_untracked"), [0, 0])
            added = [Topic(f"aa-{i}", Subscription("new", consumers=1)) for i in range(OBJECTS // 2)]
            self.broker.topics = default_topics() + added
            daemon.wait_total(0, "tidemark_topics", state="untracked")
            wait_until(
                lambda: daemon.total("tidemark_topics", state="listed") == len(self.broker.topics),
                "all topics are counted",
            )
            daemon.wait_polls(2)
            untracked = daemon.total("tidemark_topics", state="untracked")
            self.assertEqual(daemon.total("tidemark_untracked"), untracked)  # Each added topic has one subscription.
            after = daemon.wait_states(gone="abandoned")
            known, evaluated = ({cursor["topic"] for cursor in report["cursors"]} for report in (before, after))
            self.assertLessEqual(known, evaluated)
            self.assertEqual(
                (len(evaluated), after["coverage"]["unknown"]), (len(self.broker.topics) - untracked, untracked)
            )
            self.assertEqual(len(daemon.log_lines("are not monitored. Raise memory.max_bytes")), 1)
            self.broker.topics = default_topics()
            wait_until(lambda: daemon.total("tidemark_untracked") == 0, "all topics are tracked")
            wait_until(lambda: daemon.log_lines("fit in the memory limit again"), "the recovery is logged")

    def test_at_the_limit_a_scan_says_so_and_a_plan_is_refused(self):
        self.broker.topics += [Topic(f"zz-{i}", Subscription("new", consumers=1)) for i in range(8 * OBJECTS)]
        limit = ["--set", "memory.max_bytes=41MiB"]
        self.assertIn("The memory limit is reached", run("scan", self.broker.url, *limit).out)
        plan = run("plan", self.broker.url, *limit)
        self.assertEqual((plan.code, plan.out), (2, ""), plan)
        self.assertIn("--set memory.max_bytes", plan.err)

    def count_growth(self, report):
        return [finding for finding in report["findings"] if finding["rule"] == "subscription_count_growth"]

    def test_topic_with_too_many_subscriptions_is_a_finding_and_keeps_its_size(self):
        leaking = flood("new", OBJECTS, length=10)
        self.broker.topics = [leaking]
        with Daemon(self.broker.url, **SMALLEST) as daemon:
            daemon.wait_total(0, "tidemark_finding", rule="subscription_count_growth", topic=leaking.name)
            [finding] = self.count_growth(daemon.findings())
            self.assertIn(f"{OBJECTS} subscriptions, too many to track. Raise memory.max_bytes", finding["summary"])
            self.assertEqual(daemon.total("tidemark_namespace_storage_bytes"), leaking.broker_stats()["storageSize"])
            leaking.subscriptions = leaking.subscriptions[:3]
            wait_until(lambda: not self.count_growth(daemon.findings()), "the cleanup ends the finding")

    def test_topic_with_too_large_stats_is_a_finding_that_names_the_setting(self):
        leaking = flood("new", OBJECTS)
        self.broker.topics = default_topics()[1:] + [leaking]
        for is_tenant_admin, limit in [(False, "2MiB"), (True, "1MiB")]:
            with self.subTest(is_tenant_admin=is_tenant_admin):
                if is_tenant_admin:
                    self.broker.override(".*/broker-stats/.*", status=403)
                result = run(
                    "scan",
                    self.broker.url,
                    "--tenant",
                    "acme",
                    "--format",
                    "json",
                    "--set",
                    f"poll.max_response_bytes={limit}",
                )
                [finding] = self.count_growth(result.json())
                self.assertEqual(
                    (result.code, finding["topic"], finding["evidence"]["setting"]),
                    (1, leaking.name, "poll.max_response_bytes"),
                )
                commands = [action["command"] or "" for action in result.json()["actions"]]
                self.assertTrue(
                    any("://acme/shop/zz-flood --set poll.max_response_bytes=" in command for command in commands),
                    commands,
                )

    def test_topic_with_too_many_subscriptions_is_unknown_and_promises_no_reclaimable_bytes(self):
        with Daemon(self.broker.url, **SMALLEST) as daemon:
            daemon.wait_states(gone="abandoned")
            daemon.wait_total(0, "tidemark_namespace_reclaimable_bytes")
            few = self.broker.topics[0].subscriptions
            self.broker.topics[0].subscriptions = few + [Subscription(f"new-{i}", backlog=10) for i in range(OBJECTS)]
            daemon.wait_total(0, "tidemark_topics", state="untracked")
            after = daemon.wait_states(gone="unknown", billing="ok")
            gone = self.cursors(daemon, "gone")[0]
            self.assertEqual(
                (gone["last_state"], gone["reclaimable_bytes"], gone["topic_reclaimable_bytes"]),
                ("abandoned", None, None),
            )
            self.assertEqual(daemon.total("tidemark_namespace_reclaimable_bytes"), 0)
            self.assertEqual(daemon.total("tidemark_untracked", kind="subscriptions"), len(few) + OBJECTS)
            self.assertEqual((after["coverage"]["listed"], after["coverage"]["unknown"], after["removed"]), (2, 1, []))
            steps = [action["summary"] for action in json.loads(daemon.get("/api/v1/overview")[1])["actions"]]
            self.assertTrue(any(step.startswith("Raise memory.max_bytes") for step in steps), steps)
            self.broker.topics[0].subscriptions = few
            daemon.wait_states(gone="abandoned")
            self.assertEqual(daemon.total("tidemark_untracked"), 0)

    def test_restart_with_a_lower_limit_does_not_report_untracked_subscriptions_as_removed(self):
        self.broker.topics = [Topic(f"t{i}", Subscription("gone", backlog=120, idle_days=30)) for i in range(OBJECTS)]
        with Folder() as state:
            with Daemon(self.broker.url, state__path=state.path) as daemon:
                daemon.wait_ready()
                wait_until(
                    lambda: daemon.total("tidemark_subscriptions", state="unknown") == 0,
                    "every subscription has a state",
                )
                daemon.wait_total(0, "tidemark_state_last_write_timestamp_seconds")
            with Daemon(self.broker.url, state__path=state.path, **SMALLEST) as daemon:
                daemon.wait_polls(2)
                self.assertEqual(len(daemon.log_lines("Restored history")), 1)
                self.assertGreater(daemon.total("tidemark_untracked"), 0)
                self.assertEqual(daemon.findings()["removed"], [])

    def test_subscription_churn_does_not_grow_memory(self):
        with Daemon(self.broker.url, **SMALLEST) as daemon:
            daemon.wait_states(gone="abandoned")
            for i in range(8):
                self.broker.topics = default_topics() + [flood(f"wave{i}", 50)]
                wait_until(lambda prefix=f"wave{i}": len(self.cursors(daemon, prefix)) == 50, f"wave {i} is seen")
            self.broker.topics = default_topics() + [flood("last", 1)]
            wait_until(lambda: not self.cursors(daemon, "wave"), "the last wave is gone")
            daemon.wait_polls(2)
            self.assertLessEqual(len(daemon.findings()["removed"]), 32)
            self.assertLess(daemon.total("tidemark_history_bytes"), 150 * 300)
            self.assertEqual(daemon.log_lines("memory.max_bytes"), [])
            daemon.wait_states(gone="abandoned")
