"""Which subscriptions a plan lists, what it tells the reviewer, and which ones the cleanup keeps even if they are approved."""

import contextlib
import datetime
import os
import random
import re
import signal
import string
import subprocess
import time
import uuid

import pulsar
import pytest

from e2e.infra import monitor
from e2e.infra.client import Admin, consume_and_disconnect, path_of_subscription, receive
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
EXPIRATION_PREVIEW = "--what-if expire="


@pytest.fixture(scope="module")
def standalone(version):
    """Deletes inactive topics, which Pulsar does by default."""
    config = {
        "brokerDeleteInactiveTopicsEnabled": "true",
        "brokerDeleteInactiveTopicsFrequencySeconds": 2,
        "brokerDeleteInactiveTopicsMaxInactiveDurationSeconds": 86400,
        "maxMessageSize": 1_000_000,
    }
    with Standalone(version, config=config) as broker:
        yield broker


class Namespace:
    """The namespace of one test. Topics are given by their local names."""

    def __init__(self, broker, clients, name, file):
        self.broker, self.clients, self.name, self.file = broker, clients, name, file
        self.admin = Admin(broker)
        self.admin.make_namespace(name)
        self.set_topic_deletion(None)  # otherwise, a topic disappears with its last subscription

    def set_topic_deletion(self, mode):
        self.admin.set_policy(
            self.name,
            "inactiveTopicPolicies",
            {
                "inactiveTopicDeleteMode": mode or "delete_when_no_subscriptions",
                "maxInactiveDurationSeconds": 1,
                "deleteWhileInactive": bool(mode),
            },
        )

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

        wait_until(
            lambda: consumers.items() <= current().items(), lambda: f"{consumers} in the broker stats; got {current()}"
        )

    def plan(self, *selection, after=SHORT):
        """Writes a plan. Repeats the command only if the broker's log confirms that its stats were malformed."""
        scope = selection or ("--namespace", self.name)

        def run_on_valid_stats():
            result = run("plan", self.admin.url, *scope, "--abandoned-after", f"{after}s", "--out", self.file)
            broker_failed = "malformed" in result.err and self.broker.has_failed_stats_update()
            return None if broker_failed else result

        result = wait_until(run_on_valid_stats, "a plan without malformed broker stats")
        assert result.code == 0, result
        return Plan(self.file)

    def wait_for_plan(self, listed, after=SHORT):
        """Returns the first plan that has all subscriptions in `listed` under `remove` or `skipped`."""

        def complete():
            plan = self.plan(after=after)
            return plan if set(listed) <= {*plan.entries, *plan.skipped} else None

        return wait_until(complete, lambda: f"a plan with {listed}: {self.file.read_text()}", 90, every=1)

    def cleanup(self, *arguments):
        result = run_cleanup(self.file, *arguments)
        print(self.file.read_text(), result.out)
        assert result.code == 0, result
        return result.out

    def apply(self, *arguments, wait="0s"):
        """A run that waits for the freed bytes also prints their exact number."""
        exact_sizes = [] if wait == "0s" else ["-v"]
        return self.cleanup("--apply", "--yes", "--wait", wait, *exact_sizes, *arguments)


@pytest.fixture
def namespace(standalone, clients, request, tmp_path):
    name = f"approval/{request.node.originalname}-{request.node.callspec.id}"
    return Namespace(standalone, clients, name, tmp_path / "plan.yaml")


def confirms_ages(version):
    """Pulsar 2.8 does not report enough to confirm an age without history. See docs/detection.md."""
    return version_tuple(version) >= (2, 10)


@pytest.fixture
def confirmed_ages(version):
    if not confirms_ages(version):
        pytest.skip("a scan of this version confirms no age")


def on(local, names):
    return {(local, name) for name in names}


def random_names(prefix, count):
    return [f"{prefix}-{uuid.uuid4()}" for _ in range(count)]


def wait_until_older(seconds, since):
    wait_until(lambda: time.time() - since > seconds, f"{seconds} seconds have passed", seconds + 60)


def test_client_with_random_names_is_one_group_beside_a_needed_lookalike(namespace, admin, clients, confirmed_ages):
    topic = namespace.leak("logs", ["sub_invoices"], acknowledged=0, entries=3)
    names = ["sub_" + "".join(random.choices(string.ascii_letters + string.digits, k=8)) for _ in range(30)]
    for restart, name in enumerate(names):
        consumer = clients.subscribe(topic, name)
        clients.publish(topic, 2)
        consumer.acknowledge(consumer.receive(timeout_millis=30_000))
        consumer.close()
        if restart == 20:
            consume_and_disconnect(clients, topic, "sub_invoices", 3)
    clients.publish(topic, ENTRIES)
    namespace.wait_for_plan(on("logs", [*names, "sub_invoices"]))

    options = ("--namespace", namespace.name, "--abandoned-after", f"{SHORT}s")
    rows = [
        line.split()[1] for line in run("scan", admin.url, *options).out.splitlines() if line.startswith("abandoned ")
    ]
    assert sorted(rows) == ["sub_invoices", "sub_{random}"]
    namespace.apply("--approve", "sub_{random}")
    assert namespace.subscriptions("logs") == {"sub_invoices"}
    assert namespace.subscription_stats("logs", "sub_invoices")["msgBacklog"] == 2 * len(names) + ENTRIES


def test_each_approved_group_frees_its_predicted_size(namespace, admin, clients):
    admin.call("DELETE", f"namespaces/{namespace.name}/inactiveTopicPolicies")
    current = "cache-8fd4c7b9d6-m4vtj"
    topic = namespace.leak("clicks", [*PODS, "exporter", current])
    consume_and_disconnect(clients, topic, "exporter", 20)  # pins all but the first ledger
    with contextlib.closing(clients.live(topic, current)):
        wait_until(
            lambda: namespace.subscription_stats("clicks", current)["msgBacklog"] == 0, "the current pod catches up"
        )
        namespace.wait_for_broker_stats("clicks", {current: 1})
        first, *others, _ = (ledger["size"] for ledger in admin.internal_stats(topic)["ledgers"])
        stored = namespace.stored_bytes("clicks")
        plan = namespace.wait_for_plan(on("clicks", [*PODS, "exporter"]))

        out = namespace.apply("--approve", "cache-*", wait="60s")
        assert namespace.subscriptions("clicks") == {"exporter", current}
        assert [group["group"] for group in plan.groups] == ["cache-*", "exporter"]
        assert predicted_and_freed(out) == (first, first)
        assert plan.groups[0]["frees_bytes"] == first == stored - namespace.stored_bytes("clicks")
        assert ", 1 not approved" in out and EXPIRATION_PREVIEW in out

        plan.approve_all()
        out = namespace.apply(wait="60s")
        assert namespace.subscriptions("clicks") == {current}
        assert predicted_and_freed(out) == (sum(others), sum(others))
        assert (
            plan.frees_bytes(("clicks", "exporter"))
            == sum(others)
            == stored - first - namespace.stored_bytes("clicks")
            > 0
        )
        assert EXPIRATION_PREVIEW not in out  # `exporter` is no leak


@pytest.mark.parametrize("case", ["offline-device", "connected-elsewhere"])
def test_generated_names_of_a_running_application_stay_without_approval(namespace, clients, case):
    """Permanent IDs look like the names of replaced pods."""
    offline = random_names("client", 3)
    topic = namespace.leak("commands", offline)
    local, online = ("commands", random_names("client", 3)) if case == "offline-device" else ("orders", offline)
    with contextlib.ExitStack() as consumers:
        for name in online:
            consumers.callback(clients.live(namespace.topic(local), name).close)
        namespace.wait_for_broker_stats(local, dict.fromkeys(online, 1))
        plan = namespace.wait_for_plan(on("commands", offline))
        namespace.apply()
    assert "Other members of this group are in use" in plan.risks(("commands", offline[0]))
    assert namespace.subscriptions("commands") >= set(offline)
    for name in offline:
        consume_and_disconnect(clients, topic, name, ENTRIES - 5)


def test_deleted_line_keeps_the_subscription_of_a_checkpointed_job(namespace, clients):
    """The job takes a new name on each start. Only its last subscription keeps the messages after its checkpoint."""
    *earlier, last = names = random_names("spark-pulsar", 3)
    topic = namespace.leak("clicks", names)
    consume_and_disconnect(clients, topic, last, 20)
    plan = namespace.wait_for_plan(on("clicks", names))
    namespace.apply()
    assert len(plan.groups) == 1 and namespace.subscriptions("clicks") == set(names)

    plan.approve(on("clicks", earlier))
    predicted, freed = predicted_and_freed(namespace.apply(wait="60s"))
    assert predicted == freed > 0 and namespace.subscriptions("clicks") == {last}
    clients.reader(topic, read=ENTRIES - 20).close()


def test_crowded_topic_frees_its_predicted_size(namespace, admin):
    """The removals take several batches, and the members pin different ledgers."""
    names = sorted(random_names("web", 130))
    topic = namespace.leak("clicks", names, acknowledged=0)
    closed = admin.internal_stats(topic)["ledgers"][:-1]
    for index, name in enumerate(names):
        admin.reset_cursor(topic, name, closed[index * len(closed) // len(names)]["ledgerId"], 5)
    stored, size = namespace.stored_bytes("clicks"), sum(ledger["size"] for ledger in closed)
    plan = namespace.wait_for_plan(on("clicks", names))
    assert [(group["group"], group["frees_bytes"]) for group in plan.groups] == [("web-*", size)]
    assert predicted_and_freed(namespace.apply("--approve", "web-*", wait="60s")) == (size, size)
    assert not namespace.subscriptions("clicks") and namespace.stored_bytes("clicks") == stored - size


def test_leak_on_an_unloaded_topic_is_ranked_by_its_size(namespace, admin, clients):
    """Its name also occurs on a small loaded topic, and the scan's table has no room for all groups."""
    big = namespace.leak("big", ["export"], acknowledged=0, entries=0)
    clients.publish(big, 21, size=100_000)
    size = admin.internal_stats(big)["ledgers"][0]["size"]
    namespace.leak("tiny", ["export"], acknowledged=0, entries=1)
    for index in range(30):
        namespace.leak(f"other-{index}", ["job" + "x" * index], acknowledged=0, entries=21)
    admin.unload_and_wait(big)
    table = run("scan", admin.url, "--namespace", namespace.name).out.partition("\nSubscriptions")[2]
    assert "export" in table.partition("job")[0], table
    largest = namespace.wait_for_plan({("big", "export"), ("tiny", "export"), ("other-0", "job")}).groups[0]
    assert largest["group"] == "export" and largest["frees_bytes"] >= size


@pytest.mark.usefixtures("confirmed_ages")
def test_suspect_is_listed_once_it_has_provably_had_no_consumer(namespace, admin):
    """After an unload, the backlog is old, but a consumer may only be reconnecting."""
    topic, key = namespace.leak("orders", ["exporter"]), ("orders", "exporter")
    namespace.wait_for_plan({key}, after=LONG)
    unloaded = time.time()
    admin.unload(topic)
    stored = namespace.stored_bytes("orders")  # loads the topic
    wait_until_older(3, since=unloaded)  # longer than the broker's statistics interval
    early = namespace.plan(after=LONG)
    selected = namespace.plan("--topic", topic, "--subscription", "exporter", after=LONG)
    assert time.time() - unloaded < LONG, "the machine is too slow for this test"
    assert not early.entries and selected.state(key) == "suspect"

    plan = namespace.wait_for_plan({key}, after=LONG)
    assert time.time() - unloaded >= LONG and re.search("Inactive for.* at least", plan.group_of[key]["evidence"])
    predicted, freed = predicted_and_freed(namespace.apply("--approve", "exporter", wait="60s"))
    assert predicted == freed == stored - namespace.stored_bytes("orders") > 0


def test_released_subscription_is_removed_while_it_is_idle(namespace, clients):
    topic = namespace.leak("orders", ["released", "other", "connected"])
    consume_and_disconnect(clients, topic, "other", 40)
    with contextlib.closing(clients.live(topic, "connected")):
        wait_until(
            lambda: namespace.subscription_stats("orders", "connected")["msgBacklog"] == 0, "the consumer catches up"
        )
        namespace.wait_for_broker_stats("orders", {"released": 0, "other": 0, "connected": 1})
        assert not namespace.plan(after=3600).entries
        plan = namespace.plan("--topic", topic, "--subscription", "connected", after=3600)
        assert not plan.entries and "consumer is connected" in plan.skipped["orders", "connected"]

        plan = namespace.plan("--topic", topic, "--subscription", "rel*", after=3600)
        assert not plan.entries and "--subscription released" in plan.skipped["orders", "released"]

        stored = namespace.stored_bytes("orders")
        plan = namespace.plan("--topic", topic, "--subscription", "released", after=3600)
        assert set(plan.entries) == {("orders", "released")}
        plan.approve_all()
        predicted, freed = predicted_and_freed(namespace.apply(wait="60s"))
        assert namespace.subscriptions("orders") == {"other", "connected"}
        assert predicted == freed == stored - namespace.stored_bytes("orders") > 0


@pytest.mark.usefixtures("confirmed_ages")
def test_consumer_of_a_quiet_topic_can_restart(namespace, clients):
    """The broker's timestamps are older than the threshold, although the consumers have only just disconnected."""
    quiet = namespace.leak("quiet", PODS, acknowledged=0, entries=5)
    consumers = [clients.live(quiet, name) for name in PODS]
    wait_until(
        lambda: all(namespace.subscription_stats("quiet", name)["msgBacklog"] == 0 for name in PODS),
        "the consumers catch up",
    )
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
    assert set(plan.entries) == on("control", PODS)
    for name in PODS:
        with contextlib.closing(clients.subscribe(quiet, name)) as consumer:
            receive(consumer, ENTRIES)


def test_recent_cursor_reset_leaves_the_age_unconfirmed(namespace, admin, version):
    """A reset sets no timestamp. Some jobs commit their progress with resets, and operators use them for a replay."""
    acknowledged = {"committed": 2, "never-connected": 0, "rewound": 15, "control": 2}
    for local, count in acknowledged.items():
        namespace.leak(local, [local], count)
    created = time.time()

    def reset(local, entry):
        topic = namespace.topic(local)
        admin.reset_cursor(topic, local, admin.internal_stats(topic)["ledgers"][0]["ledgerId"], entry)

    for step in 1, 2, 3:
        wait_until_older(step * (LONG + 2) / 3, since=created)
        last_commit = time.time()
        reset("committed", 5 * step)
        reset("never-connected", 5 * step)
    reset("rewound", 1)
    plan = namespace.plan(after=LONG)
    assert time.time() - last_commit < LONG, "the machine is too slow for this test"
    confirmed = [key for key in plan.entries if "estimate" not in plan.risks(key)]
    assert confirmed == ([("control", "control")] if confirms_ages(version) else []), plan


@pytest.mark.parametrize("case", ["dispatched", "reloaded", "never-dispatched"])
def test_delayed_messages_need_their_own_approval(namespace, admin, clients, case):
    """The broker counts delayed messages only after it has tried to dispatch them, and forgets the count on a reload."""
    topic = namespace.leak("reminders", PODS, acknowledged=0, entries=0)
    consumers = [clients.subscribe(topic, name, shared=True) for name in PODS if case != "never-dispatched"]
    with contextlib.closing(clients.producer(topic)) as producer:
        for _ in range(25):
            producer.send(b"reminder", deliver_after=datetime.timedelta(days=30))
    for name, consumer in zip(PODS, consumers):
        wait_until(
            lambda: namespace.subscription_stats("reminders", name)["msgDelayed"] == 25,
            "the broker counts the delayed messages",
        )
        consumer.close()
    if case == "reloaded":
        admin.unload(topic)
        admin.stats(topic)  # loads the topic
    namespace.leak("control", PODS)

    plan = namespace.wait_for_plan(on("reminders", PODS) | on("control", PODS))
    plan.approve(on("control", PODS))
    namespace.apply("--approve", "cache-*")
    assert (namespace.subscriptions("reminders"), namespace.subscriptions("control")) == (set(PODS), set())
    assert all(
        "delayed" in plan.risks(key) and len(plan.group_of[key]["cursors"]) == 1 for key in on("reminders", PODS)
    )

    plan.approve({("reminders", PODS[0])})
    namespace.apply("--approve", PODS[1])  # In this plan, the name also matches a subscription of the other topic.
    assert namespace.subscriptions("reminders") == set(PODS)
    namespace.apply()
    assert namespace.subscriptions("reminders") == set(PODS[1:])

    namespace.wait_for_plan(on("reminders", PODS[1:]))
    namespace.apply("--approve", PODS[1])
    assert namespace.subscriptions("reminders") == {PODS[2]}


def test_connected_reader_keeps_its_ledgers(namespace, clients):
    key = ("events", "replay")
    topic = namespace.leak("events", ["replay"], acknowledged=0)
    namespace.wait_for_plan({key}).approve_all()
    with contextlib.closing(
        clients.client.create_reader(topic, pulsar.MessageId.earliest, receiver_queue_size=2)
    ) as reader:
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

    warned = " ".join(line for line in namespace.cleanup().splitlines() if TOPIC_DELETION in line)
    assert all(f"{namespace.name}/{local}" in warned for local in ("alone", "later")), warned
    unattended = namespace.apply()
    assert namespace.subscriptions("later") == {"exporter"}, unattended
    confirmed = run_cleanup(namespace.file, "--apply", "--wait", "0s", answer="yes\n")
    assert TOPIC_DELETION in " ".join((confirmed.out + confirmed.err).split()), confirmed
    (group,) = plan.groups
    assert [warning.partition(":")[0] for warning in group["warnings"] if TOPIC_DELETION in warning] == [
        f"{namespace.name}/alone"
    ]
    wait_until(
        lambda: not namespace.exists("alone") and not namespace.exists("later"), "the broker deletes both topics"
    )


def test_consumer_that_returns_after_the_plan_keeps_its_subscription(namespace, admin, clients):
    """An unload resets the broker's timestamps, so only the acknowledgments show the visit."""
    returned = ["connected", "visited", "acknowledged", "acknowledged-unloaded", "hole-unloaded"]
    topics = {
        local: namespace.leak(local, [local], acknowledged=0) for local in [*returned, "control", "control-unloaded"]
    }
    namespace.wait_for_plan({(local, local) for local in topics}).approve_all()

    with contextlib.closing(clients.subscribe(topics["connected"], "connected")):
        consume_and_disconnect(clients, topics["visited"], "visited", 5, acknowledge=lambda _: False)
        consume_and_disconnect(clients, topics["acknowledged"], "acknowledged", 30)
        consume_and_disconnect(clients, topics["acknowledged-unloaded"], "acknowledged-unloaded", 30)
        consume_and_disconnect(
            clients, topics["hole-unloaded"], "hole-unloaded", 30, shared=True, acknowledge=lambda index: index > 0
        )
        for local, topic in topics.items():
            if local.endswith("-unloaded"):
                admin.unload(topic)
        out = namespace.apply()
        assert [local for local in topics if namespace.subscriptions(local)] == [*returned, "control-unloaded"]
        confirmed = run_cleanup(namespace.file, "--apply", "--wait", "0s", answer="yes\n")
    assert "acknowledged ranges changed" in out
    assert re.findall(
        r"/([\w-]+) \[\1\]: the approval does not cover this risk: The topic may have been unloaded", out
    ) == ["control-unloaded"], out
    assert [local for local in topics if namespace.subscriptions(local)] == returned, confirmed


@pytest.mark.usefixtures("confirmed_ages")
def test_job_that_returns_to_one_topic_keeps_its_subscriptions_on_the_others(namespace, admin, clients):
    topics = {local: namespace.leak(local, ["close", "old"]) for local in ("invoices", "payments", "refunds")}
    admin.unload_and_wait(topics["payments"])
    namespace.wait_for_plan({(local, name) for local in topics for name in ("close", "old")}).approve_all()
    consume_and_disconnect(clients, topics["refunds"], "close", 5)
    assert namespace.apply().count("the same name may be in use") == 2
    assert [namespace.subscriptions(local) for local in topics] == [{"close"}] * 3


@pytest.mark.usefixtures("confirmed_ages")
def test_visit_to_a_topic_that_the_plan_saw_unloaded_is_not_hidden_by_another_unload(namespace, admin, clients):
    topics = {local: namespace.leak(local, [local]) for local in ("visited", "visited-and-loaded", "only-loaded")}
    for topic in topics.values():
        admin.unload_and_wait(topic)
    namespace.wait_for_plan({(local, local) for local in topics}).approve_all()
    for local in ("visited", "visited-and-loaded"):
        consume_and_disconnect(clients, topics[local], local, 5, acknowledge=lambda _: False)
        admin.unload_and_wait(topics[local])
    for local in ("visited-and-loaded", "only-loaded"):
        clients.publish(topics[local], 1)
    namespace.apply()
    assert [local for local in topics if namespace.subscriptions(local)] == ["visited", "visited-and-loaded"]


def test_backlog_that_arrives_after_the_plan_keeps_a_subscription_that_had_none(namespace, clients):
    topics = {
        "filled": namespace.leak("filled", PODS[:1], acknowledged=ENTRIES),
        "empty": namespace.leak("empty", PODS[:1], acknowledged=ENTRIES),
        "growing": namespace.leak("growing", PODS[:1]),
    }
    namespace.wait_for_plan({(local, PODS[0]) for local in topics}).approve_all()
    for local in ("filled", "growing"):
        clients.publish(topics[local], 500)
    assert "the plan showed none" in namespace.apply()
    assert [local for local in topics if namespace.subscriptions(local)] == ["filled"]


def test_reset_to_the_planned_position_keeps_a_subscription(namespace, admin):
    """An operator resets a cursor to its first unacknowledged message to have the backlog delivered again."""
    topics = {local: namespace.leak(local, [local]) for local in ("reset", "control")}
    admin.unload(topics["reset"])  # After a recent acknowledgment, one write could be the broker's own flush.
    namespace.wait_for_plan({(local, local) for local in topics}).approve_all()
    admin.reset_cursor(topics["reset"], "reset", admin.internal_stats(topics["reset"])["ledgers"][0]["ledgerId"], 5)
    assert "reset to the same position" in namespace.apply()
    assert [local for local in topics if namespace.subscriptions(local)] == ["reset"]


@pytest.mark.parametrize("consumer_returns", [False, True])
def test_ttl_and_a_reload_do_not_hide_a_consumer(namespace, admin, clients, consumer_returns):
    """Expiry may move a cursor after the plan is written. After a reload, it can no longer be told apart from a consumer."""
    admin.set_policy(namespace.name, "messageTTL", 3600)
    topic = namespace.leak("orders", ["billing"], acknowledged=2)

    def expire(entries=3):
        """Does what the broker's periodic TTL check does."""

        def position():
            return admin.internal_stats(topic)["cursors"]["billing"]["markDeletePosition"]

        before = position()
        ledger, entry = map(int, before.split(":"))
        admin.call(
            "POST",
            f"{path_of_subscription(topic, 'billing')}/expireMessages",
            {"ledgerId": ledger, "entryId": entry + entries},
        )
        wait_until(lambda: position() != before, f"messages expire on {topic}")

    namespace.wait_for_plan({("orders", "billing")})
    expire()
    plan = namespace.plan("--topic", topic, "--subscription", "billing", after=3600)
    assert [cursors[0].get("moved_by_ttl") for cursors in plan.entries.values()] == [True]
    plan.approve_all()

    if consumer_returns:
        consume_and_disconnect(clients, topic, "billing", 20)
        admin.unload(topic)
    expire()
    out = namespace.apply()
    assert namespace.subscriptions("orders") == ({"billing"} if consumer_returns else set())
    assert ("would hide a consumer" in out) == consumer_returns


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
        daemon.follow(
            lambda report: report.state(*key) == report.state(*control) == "abandoned",
            "both subscriptions are abandoned",
        )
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


def test_messages_that_cannot_be_inspected_are_removed_only_after_a_confirmation(
    namespace, standalone, version, tmp_path
):
    subprocess.run(
        "openssl genrsa -out private.pem 2048 && openssl rsa -in private.pem -pubout -out public.pem",
        shell=True,
        cwd=tmp_path,
        check=True,
    )
    keys = pulsar.CryptoKeyReader(str(tmp_path / "public.pem"), str(tmp_path / "private.pem"))
    encrypted_batches = {
        "encryption_key": "key",
        "crypto_key_reader": keys,
        "batching_enabled": True,
        "compression_type": pulsar.CompressionType.LZ4,
    }
    formats = {"encrypted": (encrypted_batches, {"properties": {"REAL_TOPIC": "orders"}})}
    if version_tuple(version) <= (4, 0, 7):  # Later versions can send these as headers.
        formats["binary-key"] = ({}, {"partition_key": "a\x01b"})
        formats["large-property"] = ({}, {"properties": {"trace": "x" * 9000}})
    with contextlib.closing(pulsar.Client(standalone.binary_url)) as client:
        for local, (producer_options, message_options) in formats.items():
            producer = client.create_producer(namespace.leak(local, ["old"], entries=10), **producer_options)
            for _ in range(30):
                producer.send(b"payload", **message_options)
    namespace.wait_for_plan({(local, "old") for local in formats}).approve_all()
    assert f"{len(formats)} skipped" in namespace.apply()
    assert all(namespace.subscriptions(local) for local in formats)
    result = run_cleanup(namespace.file, "--apply", "--wait", "0s", answer="yes\n")
    assert result.code == 0 and not any(namespace.subscriptions(local) for local in formats), result


def test_compressed_chunks_are_removed_only_after_a_confirmation(namespace, standalone):
    """The broker never responds to a request for such an entry."""
    with contextlib.closing(pulsar.Client(standalone.binary_url)) as client:
        topic = namespace.leak("chunks", ["old"], entries=30)
        producer = client.create_producer(topic, chunking_enabled=True, compression_type=pulsar.CompressionType.LZ4)
        producer.send(os.urandom(1_500_000))
    wait_until_older(SHORT + 1, since=time.time())
    options = ["--set=poll.request_timeout=5s"]
    namespace.plan("--namespace", namespace.name, *options).approve_all()
    assert "could not be inspected" in run_cleanup(namespace.file, "--apply", "--yes", "--wait", "0s", *options).out
    assert namespace.subscriptions("chunks")
    result = run_cleanup(namespace.file, "--apply", "--wait", "0s", *options, answer="yes\n")
    assert result.code == 0 and not namespace.subscriptions("chunks"), result


def test_dead_letters_with_a_binary_key_are_kept(namespace, standalone):
    """Pulsar 4.0 cannot show such a message. Later versions can, and it is then recognized as a dead letter."""
    with contextlib.closing(pulsar.Client(standalone.binary_url)) as client:
        producer = client.create_producer(namespace.leak("failed", ["old"], entries=10))
        for _ in range(30):
            producer.send(b"payload", partition_key="a\x01b", properties={"REAL_TOPIC": "orders"})
    namespace.leak("control", ["old"], entries=40)
    wait_until_older(SHORT + 1, since=time.time())
    namespace.plan("--namespace", namespace.name).approve_all()
    namespace.apply()
    assert not namespace.subscriptions("control")
    assert namespace.subscriptions("failed")
