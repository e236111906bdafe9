"""What one scan without history may claim: after a broker restart, and through a port-forward to one of two brokers."""

import contextlib
import time

import pytest

from e2e.infra import network
from e2e.infra.client import Admin, Clients, Publisher
from e2e.infra.cluster import Cluster
from support.program import Report, run
from support.waiting import wait_until

pytestmark = pytest.mark.cluster

STUCK_AFTER = 30  # seconds


@pytest.fixture(scope="module")
def cluster(version):
    with Cluster(version, disks_mb=(1024,)) as running:
        yield running


@pytest.fixture(scope="module")
def topics(cluster):
    return [topic for group in cluster.spread_topics("acme/far", "left-behind", 250) for topic in group]


def work_slowly(consumer, message):
    time.sleep(0.2)
    consumer.acknowledge(message)


def test_busy_consumers_cause_no_warning_after_a_restart(cluster):
    seed, restarted = cluster.brokers
    admin = Admin(seed)
    topic, names = "persistent://acme/busy/orders", ("live", "exclusive", "shared")
    admin.make_namespace("acme/busy")
    admin.make_topic(topic)
    for name in names:
        admin.make_subscription(topic, name)
    cluster.move(topic, restarted)

    def subscriptions():
        return Admin(cluster.owner(topic) or seed).broker_stats().get(topic, {}).get("subscriptions", {})

    with contextlib.ExitStack() as stack:
        # A client runs all its listeners on one thread.
        clients, *workers = (stack.enter_context(Clients(seed)) for _ in range(4))
        clients.publish(topic, 5000)
        published = time.time()
        consumers = [clients.live(topic, "live")]
        consumers += [
            worker.subscribe(topic, name, shared=name == "shared", listener=work_slowly)
            for worker, name in zip(workers, ("exclusive", "shared", "shared"))
        ]
        wait_until(
            lambda: time.time() - published > STUCK_AFTER,
            "the backlog is older than detect.stuck_after",
            2 * STUCK_AFTER,
        )
        restarted.restart()
        stack.enter_context(Publisher(clients, topic))
        wait_until(
            lambda: sum(len(one["consumers"]) for one in subscriptions().values()) == len(consumers),
            "the consumers reconnect",
            120,
        )

        for settings in ([], ["--set", f"detect.stuck_after={STUCK_AFTER}s"]):
            result = run("scan", seed.url, "--format", "json", *settings)
            report = Report(result.json())
            assert [finding for finding in report.findings if finding["severity"] != "info"] == []
            assert [report.cursors[topic, name]["state"] for name in names] == ["ok"] * 3
        facts = report.cursors[topic, "shared"]["evidence_facts"]
        assert facts["unjudged"] is True and facts["position_unchanged_since_ms"] > 1000 * published


# Tidemark uses direct mode if the forwarded address is the one that the broker advertises, and otherwise proxy mode.
@pytest.mark.parametrize("host", ["127.0.0.1", "127.0.0.9"], ids=["direct", "proxy"])
def test_port_forward_lists_the_other_brokers_subscriptions(cluster, topics, host):
    hidden = {topic for topic in topics if cluster.owner(topic) is cluster.brokers[1]}
    assert hidden
    with network.only_route_to(cluster.brokers[0].url, host=host) as url:
        report = Report(run("scan", url, "--format", "json").json())
        explained = run("explain", min(hidden), "left-behind", url)
        planned = run("plan", url, "--topic", min(hidden), "--subscription", "left-behind", "--format", "json")
    rows = {topic: report.cursors[topic, "left-behind"] for topic in topics}
    assert {topic for topic, row in rows.items() if row["evidence_facts"].get("unverified")} == hidden
    assert all(rows[topic]["evidence_facts"]["stored_backlog_bytes"] > 20_000 for topic in hidden)
    assert "Unverified" in explained.out and "unloaded" not in explained.out, explained
    assert planned.code != 0 or planned.json()["remove"] == [], planned
