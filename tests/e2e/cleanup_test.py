"""Approves and applies a plan with ordinary leftovers and every protected kind, directly and through pulsar-proxy."""

import contextlib
import subprocess
import sys

import pulsar
import pytest

from e2e.infra.client import Admin, Clients, consume_and_disconnect, path_of, path_of_subscription, receive
from e2e.infra.cluster import Cluster
from e2e.infra.jvm import version_tuple
from e2e.infra.network import only_route_to
from e2e.infra.plan import Plan, predicted_and_freed
from support.program import run, run_cleanup
from support.waiting import wait_until

ENTRIES = 45  # two closed ledgers and an open one
NAMES = ["plain", "two\nlines", "a+b", "a b", "50%off", "team/a", "été", "-f", "v1.2"]
POD = "web-6tqg7r5tvm-blgsd"
# The subscriptions that the reviewer does not approve, and the risk that the plan must list for each.
UNAPPROVED = {("history", "archive"): "No acknowledgment is known"}


class Scenario:
    """One namespace. Subscriptions are given as (local topic name, subscription name)."""

    def __init__(self, brokers, clients, tenant, names):
        self.broker, admin = brokers[0], Admin(brokers[0])
        self.admin, self.clients, self.namespace = admin, clients, f"{tenant}/app"
        self.ordinary = {
            *(("names$1", name) for name in names),
            ("staggered", "slow"),
            ("staggered", "fast"),
            ("parts", "old"),
            ("parked", "old"),
        }
        self.skipped_by_plan = {
            ("orders-DLQ", "old"),
            ("orders-RETRY", "old"),
            ("failures", "old"),
            ("replicated", "old"),
        }
        self.skipped_by_cleanup = {("returning", "job"), ("visited", "report"), ("late-failures", "old")}
        self.unloaded = ["parked"]
        self.modern = version_tuple(admin.version) >= (3,)  # has shadow topics, and topic-level policies by default
        admin.make_namespace(self.namespace)
        admin.make_topic(self.topic("parts"), 2)
        clients.client.subscribe(self.topic("replicated"), "old", replicate_subscription_state_enabled=True).close()
        if self.modern:
            self.ordinary.add(("retained", POD))
            self.skipped_by_plan.add(("source", "old"))
            self.skipped_by_cleanup.add(("marked", "old"))
            self.unloaded.append("source")
        subscriptions = self.ordinary | self.skipped_by_plan | self.skipped_by_cleanup | {("history", "archive")}
        for local, name in subscriptions - {("replicated", "old")}:
            clients.subscribe(self.topic(local), name).close()
        if self.modern:
            self.set_policy("POST", "retained", "retention", {"retentionTimeInMinutes": -1, "retentionSizeInMB": -1})
        for local in {local for local, _ in subscriptions} - {"parts", "failures"} | {
            "parts-partition-0",
            "parts-partition-1",
        }:
            clients.publish(self.topic(local), ENTRIES)
        self.send_dead_letters("failures")
        consume_and_disconnect(clients, self.topic("staggered"), "fast", 25)
        consume_and_disconnect(clients, self.topic("staggered"), "scaled-to-zero", ENTRIES)
        self.producer = clients.producer(self.topic("history"))
        if self.modern:
            self.add_shadow_topic(f"{tenant}/shadows")
        for local in self.unloaded:
            admin.unload(self.topic(local))
        for broker in brokers:
            Admin(broker).wait_unloaded([self.topic(local) for local in self.unloaded])

    def topic(self, local):
        return f"persistent://{self.namespace}/{local}"

    def set_policy(self, method, local, policy, value):
        path = f"{path_of(self.topic(local))}/{policy}"
        self.admin.call(method, path, value)
        wait_until(lambda: self.admin.call("GET", path) == value, f"{path} is set")

    def send_dead_letters(self, local):
        """Fills a dead-letter topic that has a custom name, and disconnects its producer."""
        admin, jobs, dead_letters = self.admin, self.topic("jobs"), self.topic(local)
        admin.make_topic(jobs)
        admin.make_subscription(jobs, "worker")
        self.clients.publish(jobs, ENTRIES)
        command = [
            sys.executable,
            "-m",
            "e2e.infra.rejecting_consumer",
            self.broker.binary_url,
            self.broker.token or "",
            jobs,
            "worker",
            dead_letters,
        ]
        with subprocess.Popen(command) as consumer:
            try:
                wait_until(
                    lambda: admin.stats(dead_letters)["msgInCounter"] >= ENTRIES,
                    "the messages reach the dead-letter topic",
                )
            finally:
                consumer.kill()
        wait_until(
            lambda: (
                not admin.stats(dead_letters)["publishers"]
                and not admin.stats(jobs)["subscriptions"]["worker"]["consumers"]
            ),
            "the consumer and its dead-letter producer disconnect",
        )
        admin.remove_subscription(jobs, "worker")

    def add_shadow_topic(self, namespace):
        """The shadow topic is in another namespace, so the plan for this one does not read it."""
        self.admin.make_namespace(namespace)
        self.shadow = f"persistent://{namespace}/view"
        # Until the subscription exists, only retention keeps the broker from trimming the shadow topic, which deletes the source's ledgers.
        self.admin.set_policy(namespace, "retention", {"retentionTimeInMinutes": -1, "retentionSizeInMB": -1})
        self.admin.call("PUT", path_of(self.shadow), {"PULSAR.SHADOW_SOURCE": self.topic("source")})
        self.admin.make_subscription(self.shadow, "old")
        self.admin.set_policy(namespace, "retention", {"retentionTimeInMinutes": 0, "retentionSizeInMB": 0})
        self.set_policy("PUT", "source", "shadowTopics", [self.shadow])

    def stored_bytes(self):
        """Returns the size of each loaded topic that has ordinary leftovers."""

        def size(local):
            names = [f"parts-partition-{i}" for i in range(2)] if local == "parts" else [local]
            return sum(self.admin.internal_stats(self.topic(name))["totalSize"] for name in names)

        return {local: size(local) for local in {local for local, _ in self.ordinary} - {"parked"}}


def check_cleanup(scenario, folder, route, *credentials):
    """`route()` returns a context manager that yields the cluster's URL."""
    admin, clients, topic, file = scenario.admin, scenario.clients, scenario.topic, folder / "plan.yaml"

    def plan_of(namespace, expected):
        def complete():
            with route() as url:
                result = run(
                    "plan",
                    url,
                    "--namespace",
                    namespace,
                    "--set",
                    "detect.abandoned_after=3s",
                    "--out",
                    file,
                    *credentials,
                )
            assert result.code == 0, result
            plan = Plan(file)
            return plan if expected <= {*plan.entries, *plan.skipped} else None

        return wait_until(complete, lambda: f"a plan with {expected}: {file.read_text()}", 60, every=1)

    def cleanup(*arguments):
        with route():
            result = run_cleanup(file, "--wait", "90s", *credentials, *arguments)
        print(result.out)
        assert result.code == 0, result
        return result.out

    planned = scenario.ordinary | scenario.skipped_by_cleanup
    if scenario.modern:
        assert plan_of(scenario.shadow.split("//")[1].rpartition("/")[0], {("view", "old")}).entries == {}
    plan = plan_of(scenario.namespace, planned | scenario.skipped_by_plan | UNAPPROVED.keys())
    print(file.read_text())
    assert plan.entries.keys() == planned | UNAPPROVED.keys()
    assert all(risk in plan.risks(key) for key, risk in UNAPPROVED.items())
    plan.approve(planned)

    with contextlib.closing(
        clients.producer(topic("late-failures"))
    ) as producer:  # the first dead letter arrives after the plan
        producer.send(b"failed", properties={"REAL_TOPIC": topic("jobs")})
    parked = admin.internal_info(topic("parked"))["version"]  # a load changes the version
    unapproved = f", {len(plan.entries) - len(planned)} not approved" if len(plan.entries) > len(planned) else ""
    assert f"{len(planned) - 1} of {len(plan.entries)} to be removed{unapproved}, 1 skipped" in cleanup()
    assert admin.internal_info(topic("parked"))["version"] == parked

    returned = clients.subscribe(topic("returning"), "job")
    consume_and_disconnect(clients, topic("visited"), "report", 1, acknowledge=lambda _: False)
    if scenario.modern:
        admin.call("PUT", f"{path_of_subscription(topic('marked'), 'old')}/properties", {"tidemark.keep": "audit"})
    expected = scenario.stored_bytes()
    for local, name in planned:
        if local in expected:
            expected[local] -= plan.frees_bytes((local, name))

    out = cleanup("--apply", "--yes", "-v")
    skipped = len(scenario.skipped_by_cleanup)
    assert f"{len(scenario.ordinary)} of {len(plan.entries)} removed{unapproved}, {skipped} skipped" in out
    predicted, freed = predicted_and_freed(out)
    assert predicted == freed > 0
    assert scenario.stored_bytes() == expected
    assert {name for local, _ in scenario.ordinary for name in admin.subscriptions(topic(local))} == {"scaled-to-zero"}
    assert f"{len(scenario.ordinary)} already gone" in cleanup("--apply", "--yes")

    returned.close()
    for local, name in scenario.skipped_by_plan | scenario.skipped_by_cleanup | {("history", "archive")}:
        assert name in admin.subscriptions(topic(local))
        with contextlib.closing(clients.subscribe(topic(local), name)) as consumer:
            receive(consumer, ENTRIES)
    if scenario.modern:
        clients.reader(topic("retained"), read=ENTRIES).close()


def test_cleanup(standalone, admin, clients, tmp_path):
    names = NAMES + ([".."] if version_tuple(admin.version) >= (2, 11) else [])  # ZooKeeper rejects this name
    check_cleanup(
        Scenario([standalone], clients, "cleaned", names), tmp_path, lambda: contextlib.nullcontext(standalone.url)
    )


def wait_for_plan(file, count, *arguments):
    """Returns the first plan that lists `count` subscriptions."""

    def complete():
        result = run("plan", *arguments, "--out", file)
        assert result.code == 0, result
        plan = Plan(file)
        return plan if len(plan.entries) + len(plan.skipped) == count else None

    return wait_until(complete, lambda: f"a complete plan: {file.read_text()}", 60, every=1)


def test_unusual_topics(standalone, admin, clients, tmp_path):
    """The check for dead letters reads the newest message, whatever its format."""
    namespace, file = "unusual/app", tmp_path / "plan.yaml"
    admin.make_namespace(namespace)
    producers = {
        "compressed": {"batching_enabled": True, "compression_type": pulsar.CompressionType.LZ4},
        "large": {},
        "terminated": {},
        "a+b:c=d": {},
    }
    if version_tuple(admin.version) < (4, 2):  # later versions reject a slash
        producers.update({"devices/d1": {}, "devices/d1/state": {}})
    for local, options in producers.items():
        topic = f"persistent://{namespace}/{local}"
        clients.subscribe(topic, POD).close()
        with contextlib.closing(clients.client.create_producer(topic, **options)) as producer:
            for size in [100] * ENTRIES + [4_000_000 if local == "large" else 100]:
                producer.send(b"x" * size)
    admin.call("POST", f"persistent/{namespace}/terminated/terminate")

    migrated = version_tuple(admin.version) >= (5,)  # Pulsar 5 terminates a topic when it migrates it
    count = len(producers) - migrated
    plan = wait_for_plan(file, len(producers), standalone.url, "--tenant", "unusual", "--abandoned-after", "3s")
    assert {local: "migrated" in reason for (local, _), reason in plan.skipped.items()} == (
        {"terminated": True} if migrated else {}
    )
    plan.approve_all()
    planned = sum(map(plan.frees_bytes, plan.entries))
    result = run_cleanup(file, "--apply", "--yes", "-v")
    print(file.read_text(), result.out)
    assert f"{count} of {count} removed" in result.out, result
    assert predicted_and_freed(result.out) == (planned, planned)
    assert f"{count} already gone" in run_cleanup(file).out


def test_dry_run_loads_no_topic_of_an_unloaded_namespace(standalone, admin, clients, tmp_path):
    namespace, file = "cleaned/unloaded", tmp_path / "plan.yaml"
    admin.make_namespace(namespace)
    topics = [
        f"persistent://{namespace}/topic-{i}" for i in range(8)
    ]  # at least one shares a bundle with __change_events
    for topic in topics:
        clients.subscribe(topic, POD).close()
        clients.publish(topic, 1)
    wait_for_plan(file, len(topics), standalone.url, "--namespace", namespace, "--abandoned-after", "1s").approve_all()

    def loaded():
        return set(admin.call("GET", "broker-stats/bookieops").get(namespace, {}))

    def stays_unloaded():  # the broker's own reader can load a bundle again
        admin.call("PUT", f"namespaces/{namespace}/unload")
        with contextlib.suppress(TimeoutError):
            return not wait_until(loaded, "a reload", 5)
        return True

    assert loaded() >= set(topics)
    wait_until(stays_unloaded, "the namespace stays unloaded", 120)
    assert "8 of 8 to be removed" in run_cleanup(file).out
    assert not loaded() & set(topics)


@pytest.fixture(scope="module")
def secure_cluster(version):
    """Has the ledger size of the standalone broker, and no timed rollover between the plan and its application."""
    with Cluster(
        version,
        secure=True,
        bookie_config={"diskUsageThreshold": 0.999, "diskUsageWarnThreshold": 0.99},
        broker_config={
            "managedLedgerMaxEntriesPerLedger": 20,
            "managedLedgerMaxLedgerRolloverTimeMinutes": 240,
            "enableShadowTopics": "true",
        },
    ) as running:
        yield running


@pytest.mark.cluster
@pytest.mark.parametrize("access, role", [("proxy", "admin"), ("proxy", "tenant_admin"), ("direct", "admin")])
def test_cleanup_with_tls_and_tokens(secure_cluster, request, tmp_path, access, role):
    proxy = request.getfixturevalue("proxy") if access == "proxy" else None

    def route():
        return only_route_to(proxy.tls_url) if proxy else contextlib.nullcontext(broker.tls_url)

    broker, token = secure_cluster.brokers[0], tmp_path / "token"
    token.write_text(getattr(secure_cluster.tokens, role))
    with Clients(broker) as clients:
        scenario = Scenario(secure_cluster.brokers, clients, f"{access}-{role}", NAMES)
        check_cleanup(scenario, tmp_path, route, "--token-file", token, "--ca-file", secure_cluster.certificate.path)
