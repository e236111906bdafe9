"""Which subscriptions a cleanup removes by default, which need approval, and which it keeps even if they are approved.

A test that expects disposable names to stay also has a control topic with the same names, from which they must be removed.
"""
import contextlib
import datetime
import signal
import time

import pulsar
import pytest

from e2e.infra import monitor
from e2e.infra.client import consume_and_disconnect, path_of_subscription, receive
from e2e.infra.jvm import version_tuple
from e2e.infra.plan import Plan, predicted_and_freed
from e2e.infra.standalone import Standalone
from support.program import run, run_cleanup
from support.waiting import wait_until

ENTRIES = 70  # three closed ledgers and an open one
PODS = ["cache-6tqg7r5tvm-blgsd", "cache-6tqg7r5tvm-x2k9p", "cache-6tqg7r5tvm-q7wzn"]
SHORT = 3  # seconds; the threshold of tests that only need the subscriptions to be abandoned
LONG = 15  # seconds; the threshold of tests that must write a plan before it has passed
TOPIC_DELETION = "delete the topic"


@pytest.fixture(scope="module")
def standalone(version):
    """Deletes inactive topics, which Pulsar does by default."""
    config = {"brokerDeleteInactiveTopicsEnabled": "true", "brokerDeleteInactiveTopicsFrequencySeconds": 2,
              "brokerDeleteInactiveTopicsMaxInactiveDurationSeconds": 86400}
    with Standalone(version, config=config) as broker:
        yield broker


class Namespace:
    """The namespace of one test. Topics are given by their local names."""

    def __init__(self, admin, clients, name, file):
        self.admin, self.clients, self.name, self.file = admin, clients, name, file
        admin.make_namespace(name)
        self.set_topic_deletion(None)  # otherwise, a topic's last subscription always needs approval

    def set_topic_deletion(self, mode):
        self.admin.set_policy(self.name, "inactiveTopicPolicies", {
            "inactiveTopicDeleteMode": mode or "delete_when_no_subscriptions", "maxInactiveDurationSeconds": 1, "deleteWhileInactive": bool(mode)})

    def topic(self, local):
        return f"persistent://{self.name}/{local}"

    def leak(self, local, names, acknowledged=5, entries=ENTRIES):
        """Creates a topic whose subscriptions have a backlog and no consumer. Returns its full name."""
        topic = self.topic(local)
        self.admin.make_topic(topic)
        for name in names:
            self.admin.make_subscription(topic, name)
        self.clients.publish(topic, entries)
        for name in names if acknowledged else ():
            consume_and_disconnect(self.clients, topic, name, acknowledged)
        return topic

    def subscriptions(self, local):
        return set(self.admin.subscriptions(self.topic(local)))

    def exists(self, local):
        return self.topic(local) in self.admin.call("GET", f"persistent/{self.name}")

    def subscription_stats(self, local, name):
        return self.admin.stats(self.topic(local))["subscriptions"][name]

    def stored_bytes(self, local):
        return self.admin.internal_stats(self.topic(local))["totalSize"]

    def wait_for_broker_stats(self, local, consumers):
        """Waits until the broker's periodic statistics show the given {subscription: number of consumers}."""
        def current():
            subscriptions = self.admin.broker_stats().get(self.topic(local), {}).get("subscriptions", {})
            return {name: len(stats["consumers"]) for name, stats in subscriptions.items()}
        wait_until(lambda: consumers.items() <= current().items(), lambda: f"{consumers} in the broker stats; got {current()}")

    def plan(self, *selection, after=SHORT):
        result = run("plan", self.admin.url, *(selection or ("--namespace", self.name)), "--abandoned-after", f"{after}s", "--out", self.file)
        assert result.code == 0, result
        return Plan(self.file)

    def wait_for_plan(self, listed, after=SHORT):
        """Returns the first plan that has all subscriptions in `listed` under `remove` or `skipped`."""
        def complete():
            plan = self.plan(after=after)
            return plan if set(listed) <= {*plan.entries, *plan.skipped} else None
        return wait_until(complete, lambda: f"a plan with {listed}: {self.file.read_text()}", 90, every=1)

    def cleanup(self, *arguments):
        result = run_cleanup(self.file, "--rate", "100", *arguments)
        print(self.file.read_text(), result.out)
        assert result.code == 0, result
        return result.out

    def apply(self, wait="0s"):
        return self.cleanup("--apply", "--yes", "--wait", wait)


@pytest.fixture
def namespace(admin, clients, request, tmp_path):
    name = f"approval/{request.node.originalname}-{request.node.callspec.id}"
    return Namespace(admin, clients, name, tmp_path / "plan.yaml")


def confirms_ages(version):
    """Pulsar 2.8 does not report enough to confirm an age without history. See docs/detection.md."""
    return version_tuple(version) >= (2, 10)


@pytest.fixture
def automatic_approval(version):
    if not confirms_ages(version):
        pytest.skip("a scan of this version confirms no age, so it approves no removal automatically")


def on(local, names):
    return {(local, name) for name in names}


def wait_until_older(seconds, since):
    wait_until(lambda: time.time() - since > seconds, f"{seconds} seconds have passed", seconds + 60)


def test_disposable_names_are_removed_only_with_a_confirmed_age(namespace, version):
    namespace.leak("clicks", PODS)
    plan = namespace.wait_for_plan(on("clicks", PODS))
    namespace.apply()
    assert namespace.subscriptions("clicks") == (set() if confirms_ages(version) else set(PODS))
    assert all("estimate" in plan.risks(key) for key in plan.entries.keys() - plan.approved)


@pytest.mark.usefixtures("automatic_approval")
def test_default_plan_removes_replaced_pods_and_a_stable_name_needs_approval(namespace, admin, clients):
    admin.call("DELETE", f"namespaces/{namespace.name}/inactiveTopicPolicies")
    current = "cache-8fd4c7b9d6-m4vtj"
    topic = namespace.leak("clicks", [*PODS, "exporter", current])
    consume_and_disconnect(clients, topic, "exporter", 20)  # pins all but the first ledger
    with contextlib.closing(clients.live(topic, current)):
        wait_until(lambda: namespace.subscription_stats("clicks", current)["msgBacklog"] == 0, "the current pod catches up")
        namespace.wait_for_broker_stats("clicks", {current: 1})
        first, *others, _ = (ledger["size"] for ledger in admin.internal_stats(topic)["ledgers"])
        stored = namespace.stored_bytes("clicks")
        plan = namespace.wait_for_plan(on("clicks", [*PODS, "exporter"]))

        out = namespace.apply(wait="60s")
        assert namespace.subscriptions("clicks") == {"exporter", current}
        assert plan.approved == on("clicks", PODS) and "may return" in plan.risks(("clicks", "exporter"))
        assert predicted_and_freed(out) == (first, first)
        assert sum(plan.entries[key]["frees_bytes"] for key in plan.approved) == first == stored - namespace.stored_bytes("clicks")
        assert "Waiting for approval: 1 subscription" in out

        plan.approve_all()
        out = namespace.apply(wait="60s")
        assert namespace.subscriptions("clicks") == {current}
        assert predicted_and_freed(out) == (sum(others), sum(others))
        assert plan.entries["clicks", "exporter"]["frees_bytes"] == sum(others) == stored - first - namespace.stored_bytes("clicks") > 0


@pytest.mark.usefixtures("automatic_approval")
def test_common_words_and_numbers_do_not_make_a_name_disposable(namespace):
    names = ["invoicing", "invoicing-v3", "us-east-2-invoicing", "retail/prod/score-orders", "flink-sessions", "spark-nightly-load",
             "ab-test-assignments", "dev-rel-newsletter", "demo-bookings", "beam-alignment", "my-subscription", "airflow-sensor",
             "ledger-2023", "ledger-2024", "ledger-2025", "erp-4711", "worker-0", "worker-1", "worker-2"]
    namespace.leak("backlog", names + PODS, acknowledged=0)
    namespace.leak("caught-up", names, acknowledged=2, entries=2)
    stable = on("backlog", names) | on("caught-up", names)
    plan = namespace.wait_for_plan(stable | on("backlog", PODS))
    namespace.apply()
    assert namespace.subscriptions("backlog") == namespace.subscriptions("caught-up") == set(names)
    assert [key for key in stable if "may return" not in plan.risks(key)] == []


def test_released_subscription_is_removed_while_it_is_idle(namespace, clients):
    topic = namespace.leak("orders", ["released", "other", "connected"])
    consume_and_disconnect(clients, topic, "other", 40)
    with contextlib.closing(clients.live(topic, "connected")):
        wait_until(lambda: namespace.subscription_stats("orders", "connected")["msgBacklog"] == 0, "the consumer catches up")
        namespace.wait_for_broker_stats("orders", {"released": 0, "other": 0, "connected": 1})
        assert not namespace.plan(after=3600).entries
        plan = namespace.plan("--topic", topic, "--subscription", "connected", after=3600)
        assert not plan.entries and "consumer is connected" in plan.skipped["orders", "connected"]

        stored = namespace.stored_bytes("orders")
        plan = namespace.plan("--topic", topic, "--subscription", "released", after=3600)
        assert plan.approved == set(plan.entries) == {("orders", "released")}
        predicted, freed = predicted_and_freed(namespace.apply(wait="60s"))
        assert namespace.subscriptions("orders") == {"other", "connected"}
        assert predicted == freed == stored - namespace.stored_bytes("orders") > 0


@pytest.mark.usefixtures("automatic_approval")
def test_consumer_of_a_quiet_topic_can_restart(namespace, clients):
    """The broker's timestamps are older than the threshold, although the consumers have only just disconnected."""
    quiet = namespace.leak("quiet", PODS, acknowledged=0, entries=5)
    consumers = [clients.live(quiet, name) for name in PODS]
    wait_until(lambda: all(namespace.subscription_stats("quiet", name)["msgBacklog"] == 0 for name in PODS), "the consumers catch up")
    namespace.leak("control", PODS)
    namespace.wait_for_plan(on("control", PODS), after=LONG)

    disconnected = time.time()
    for consumer in consumers:
        consumer.close()
    clients.publish(quiet, ENTRIES)
    namespace.wait_for_broker_stats("quiet", dict.fromkeys(PODS, 0))
    plan = namespace.plan(after=LONG)
    assert time.time() - disconnected < LONG, "the machine is too slow for this test"
    plan.approve_all()
    namespace.apply()
    assert (namespace.subscriptions("quiet"), namespace.subscriptions("control")) == (set(PODS), set())
    assert plan.approved == on("control", PODS)
    for name in PODS:
        with contextlib.closing(clients.subscribe(quiet, name)) as consumer:
            receive(consumer, ENTRIES)


@pytest.mark.usefixtures("automatic_approval")
def test_recent_cursor_reset_prevents_automatic_approval(namespace, admin):
    """A reset sets no timestamp. Some jobs commit their progress with resets, and operators use them for a replay."""
    acknowledged = {"committed": 2, "never-connected": 0, "rewound": 15, "control": 2}
    for local, count in acknowledged.items():
        namespace.leak(local, PODS, count)
    created = time.time()

    def reset(local, entry):
        topic = namespace.topic(local)
        for name in PODS:
            admin.reset_cursor(topic, name, admin.internal_stats(topic)["ledgers"][0]["ledgerId"], entry)

    for step in 1, 2, 3:
        wait_until_older(step * (LONG + 2) / 3, since=created)
        last_commit = time.time()
        reset("committed", 5 * step)
        reset("never-connected", 5 * step)
    reset("rewound", 1)
    plan = namespace.plan(after=LONG)
    assert time.time() - last_commit < LONG, "the machine is too slow for this test"
    namespace.apply()
    assert {local: namespace.subscriptions(local) for local in acknowledged} == {**dict.fromkeys(acknowledged, set(PODS)), "control": set()}
    assert all("estimate" in plan.risks(key) for key in plan.entries.keys() - plan.approved)


@pytest.mark.parametrize("case", ["dispatched", "reloaded", "never-dispatched"])
@pytest.mark.usefixtures("automatic_approval")
def test_delayed_messages_prevent_automatic_approval(namespace, admin, clients, case):
    """The broker counts delayed messages only after it has tried to dispatch them, and forgets the count on a reload."""
    topic = namespace.leak("reminders", PODS, acknowledged=0, entries=0)
    consumers = [clients.subscribe(topic, name, shared=True) for name in PODS if case != "never-dispatched"]
    with contextlib.closing(clients.producer(topic)) as producer:
        for _ in range(25):
            producer.send(b"reminder", deliver_after=datetime.timedelta(days=30))
    for name, consumer in zip(PODS, consumers):
        wait_until(lambda: namespace.subscription_stats("reminders", name)["msgDelayed"] == 25, "the broker counts the delayed messages")
        consumer.close()
    if case == "reloaded":
        admin.unload(topic)
        admin.stats(topic)  # loads the topic
    namespace.leak("control", PODS)

    plan = namespace.wait_for_plan(on("reminders", PODS) | on("control", PODS))
    namespace.apply()
    assert (namespace.subscriptions("reminders"), namespace.subscriptions("control")) == (set(PODS), set())
    assert plan.approved == on("control", PODS)
    assert all("delayed" in plan.risks(key) for key in on("reminders", PODS))


def test_connected_reader_keeps_its_ledgers(namespace, clients):
    key = ("events", "replay")
    topic = namespace.leak("events", ["replay"], acknowledged=0)
    namespace.wait_for_plan({key}).approve_all()
    with contextlib.closing(clients.client.create_reader(topic, pulsar.MessageId.earliest, receiver_queue_size=2)) as reader:
        reader.read_next(30_000)
        out = namespace.apply()
        assert "replay" in namespace.subscriptions("events") and "connected reader" in out
        namespace.wait_for_broker_stats("events", dict.fromkeys(namespace.subscriptions("events") - {"replay"}, 1))
        assert "connected reader" in namespace.plan().skipped[key]
        for _ in range(ENTRIES - 1):
            reader.read_next(30_000)


def test_last_backlog_stays_if_the_broker_would_delete_other_subscriptions(namespace, clients):
    """In the mode delete_when_subscriptions_caught_up, the abandoned backlog is all that keeps the broker from deleting the topic."""
    topic = namespace.leak("orders", ["exporter", "billing"])
    consume_and_disconnect(clients, topic, "billing", ENTRIES - 5)
    key = ("orders", "exporter")
    namespace.wait_for_plan({key}).approve({key})
    namespace.leak("control", ["billing"], acknowledged=2, entries=2)
    namespace.set_topic_deletion("delete_when_subscriptions_caught_up")
    wait_until(lambda: not namespace.exists("control"), "the broker deletes a topic without a backlog")

    out = namespace.apply()
    assert namespace.exists("orders") and namespace.subscriptions("orders") == {"exporter", "billing"}
    assert "delete_when_subscriptions_caught_up" in out
    assert "delete_when_subscriptions_caught_up" in namespace.plan().skipped[key]


def test_topic_deletion_is_announced_even_if_the_plan_did_not_expect_it(namespace, clients):
    namespace.leak("alone", ["exporter"])
    visitor = clients.live(namespace.leak("later", ["exporter"]), "visitor")
    namespace.set_topic_deletion("delete_when_no_subscriptions")
    namespace.wait_for_broker_stats("later", {"visitor": 1})
    plan = namespace.wait_for_plan({("alone", "exporter"), ("later", "exporter")})
    visitor.unsubscribe()
    plan.approve_all()

    for out in namespace.cleanup(), namespace.apply():
        lines = out.splitlines()
        warned = [removal for removal, following in zip(lines, lines[1:]) if TOPIC_DELETION in following]
        assert [local for local in ("alone", "later") if any(namespace.topic(local) in line for line in warned)] == ["alone", "later"]
    assert TOPIC_DELETION in plan.risks(("alone", "exporter")) and TOPIC_DELETION not in plan.risks(("later", "exporter"))
    wait_until(lambda: not namespace.exists("alone") and not namespace.exists("later"), "the broker deletes both topics")


def test_consumer_that_returns_after_the_plan_keeps_its_subscription(namespace, admin, clients):
    """An unload resets the broker's timestamps, so only the acknowledgments show the visit."""
    returned = ["connected", "visited", "acknowledged", "acknowledged-unloaded", "hole-unloaded"]
    topics = {local: namespace.leak(local, ["billing"], acknowledged=0) for local in [*returned, "control-unloaded"]}
    namespace.wait_for_plan({(local, "billing") for local in topics}).approve_all()

    with contextlib.closing(clients.subscribe(topics["connected"], "billing")):
        consume_and_disconnect(clients, topics["visited"], "billing", 5, acknowledge=lambda _: False)
        consume_and_disconnect(clients, topics["acknowledged"], "billing", 30)
        consume_and_disconnect(clients, topics["acknowledged-unloaded"], "billing", 30)
        consume_and_disconnect(clients, topics["hole-unloaded"], "billing", 30, shared=True, acknowledge=lambda index: index > 0)
        for local, topic in topics.items():
            if local.endswith("-unloaded"):
                admin.unload(topic)
        out = namespace.apply()
    assert [local for local in topics if namespace.subscriptions(local)] == returned
    assert "acknowledged ranges changed" in out


def test_reset_to_the_planned_position_keeps_a_subscription(namespace, admin):
    """An operator resets a cursor to its first unacknowledged message to have the backlog delivered again."""
    topics = {local: namespace.leak(local, ["billing"]) for local in ("reset", "control")}
    admin.unload(topics["reset"])  # After a recent acknowledgment, one write could be the broker's own flush.
    namespace.wait_for_plan({(local, "billing") for local in topics}).approve_all()
    admin.reset_cursor(topics["reset"], "billing", admin.internal_stats(topics["reset"])["ledgers"][0]["ledgerId"], 5)
    assert "reset to the same position" in namespace.apply()
    assert [local for local in topics if namespace.subscriptions(local)] == ["reset"]


def test_ttl_and_a_reload_do_not_hide_a_consumer(namespace, admin, clients):
    """Expiry may move a cursor after the plan is written. After a reload, it can no longer be told apart from a consumer."""
    admin.set_policy(namespace.name, "messageTTL", 3600)
    topics = {local: namespace.leak(local, ["billing"], acknowledged=2) for local in ("returned", "control")}

    def expire(topic, entries=3):
        """Does what the broker's periodic TTL check does."""
        def position():
            return admin.internal_stats(topic)["cursors"]["billing"]["markDeletePosition"]
        before = position()
        ledger, entry = map(int, before.split(":"))
        admin.call("POST", f"{path_of_subscription(topic, 'billing')}/expireMessages", {"ledgerId": ledger, "entryId": entry + entries})
        wait_until(lambda: position() != before, f"messages expire on {topic}")

    with monitor.daemon(admin.url, f"{SHORT}s", "1s", {"poll.topic_requests_per_second": 100}) as daemon:
        def downloaded_plan(complete):
            def download():
                namespace.file.write_text(daemon.get(f"/api/v1/plan?namespace={namespace.name}")[1])
                plan = Plan(namespace.file)
                return plan if len(plan.entries) == len(topics) and all(map(complete, plan.entries.values())) else None
            return wait_until(download, lambda: f"a complete plan: {namespace.file.read_text()}", 90, every=0.5)

        daemon.wait_ready()
        downloaded_plan(lambda _: True)
        for topic in topics.values():
            expire(topic)
        downloaded_plan(lambda entry: entry.get("moved_by_ttl")).approve_all()

    consume_and_disconnect(clients, topics["returned"], "billing", 20)
    admin.unload(topics["returned"])
    for topic in topics.values():
        expire(topic)
    out = namespace.apply()
    assert (namespace.subscriptions("returned"), namespace.subscriptions("control")) == ({"billing"}, set())
    assert "would hide a consumer" in out


def test_plan_that_removes_and_skips_a_subscription_is_rejected(namespace):
    topic = namespace.leak("orders", ["billing"])
    namespace.wait_for_plan({("orders", "billing")}).approve_all()
    skipped = f'skipped:\n  - {{topic: "{topic}", subscription: billing, reason: still needed}}'
    namespace.file.write_text(namespace.file.read_text().replace("skipped: []", skipped))
    result = run_cleanup(namespace.file, "--apply", "--yes", "--wait", "0s")
    assert namespace.subscriptions("orders") == {"billing"}
    assert result.code == 2 and "both 'remove' and 'skipped'" in result.err, result


def test_recreated_subscription_starts_a_new_history(namespace, admin):
    """The new subscription has the old one's name, position and backlog, and no poll finds it missing."""
    topic = namespace.leak("orders", ["recreated", "control"], acknowledged=0)
    key, control = (topic, "recreated"), (topic, "control")
    with monitor.daemon(admin.url, f"{LONG}s", "1s", {"poll.topic_requests_per_second": 100}) as daemon:
        daemon.wait_ready()
        daemon.follow(lambda report: report.state(*key) == report.state(*control) == "abandoned", "both subscriptions are abandoned")
        daemon.process.send_signal(signal.SIGSTOP)
        try:
            recreated = time.time()
            admin.remove_subscription(*key)
            admin.make_subscription(*key)
            wait_until_older(3, since=recreated)  # longer than the broker's statistics interval
        finally:
            daemon.process.send_signal(signal.SIGCONT)

        def restarted(report):
            age = report.cursors.get(key, {}).get("age_seconds")
            return age and age["low"] is not None and age["low"] <= report.at - recreated + 1
        report = daemon.follow(restarted, "the age starts at the second creation")[-1]
        assert report.cursors[control]["age_seconds"]["low"] >= LONG + report.at - recreated - 1
        assert report.state(*key) == "idle" or report.at - recreated >= LONG
