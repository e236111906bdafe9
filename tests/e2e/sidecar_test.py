"""Two sidecars and a companion share a two-broker cluster.

Exactly one of them reports each abandoned subscription. When a bundle moves, the subscription's age is restored from Prometheus.
"""
import contextlib
import shutil

import pytest

from e2e.infra import monitor
from e2e.infra.client import Admin, Clients
from support.prometheus import Prometheus
from support.waiting import wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.skipif(not shutil.which("prometheus"), reason="prometheus is not installed")]

NAMESPACE = "acme/parts"
NAME = "gone"
COMPANION = 2
DEADLINE = 150
# A daemon keeps reporting a moved topic for two polls and one stats interval. The new owner must see it within that time.
SETTINGS = {"clusters.0.name": "parts", "poll.topology_interval": "2s", "restore.interval": "1s"}
INTERVAL = "6s"


class Deployment:
    """The three daemons. Indexes 0 and 1 are the sidecars of the brokers with those indexes."""

    def __init__(self, cluster, prometheus, topics, stack):
        self.cluster, self.stack = cluster, stack
        self.topics = topics
        self.prometheus = prometheus
        self.stacks = {}
        self.daemons = {}
        self.lost = set()  # topics that at some point no daemon reported
        for index in (0, 1, COMPANION):
            self.start(index)

    def start(self, index):
        is_companion = index == COMPANION
        settings = {**SETTINGS, "clusters.0.mode": "sidecar_companion" if is_companion else "sidecar", "restore.prometheus_url": self.prometheus.url}
        if is_companion:
            settings.update(self.cluster.bookie_settings())
        self.stacks[index] = self.stack.enter_context(contextlib.ExitStack())
        url = self.cluster.brokers[0 if is_companion else index].url
        self.daemons[index] = self.stacks[index].enter_context(monitor.daemon(url, "10s", INTERVAL, settings))

    def restart(self, index):
        self.stacks[index].close()
        self.start(index)

    def reported(self):
        """Returns {topic: {daemon index: cursor}}."""
        found = {topic: {} for topic in self.topics}
        for index, daemon in self.daemons.items():
            if daemon.get("/api/v1/findings")[0] == 200:  # the daemon has finished its first poll
                for (topic, name), cursor in daemon.report().cursors.items():
                    if name == NAME and topic in found:
                        found[topic][index] = cursor
        return found

    def removed(self):
        return [removal for daemon in self.daemons.values() for removal in daemon.report().document["removed"]]

    def wait_owners(self, expected_owners, description):
        """Waits until each subscription is reported as abandoned by its expected daemon only. Returns {topic: cursor}."""
        owners = {}

        def poll():
            found = self.reported()
            owners.update(expected_owners())
            for topic, by_daemon in found.items():
                if not by_daemon:
                    self.lost.add(topic)
            states = {topic: {index: cursor["state"] for index, cursor in by_daemon.items()} for topic, by_daemon in found.items()}
            return found if all(states[topic] == {owner: "abandoned"} for topic, owner in owners.items()) else None
        found = wait_until(poll, lambda: f"{description}: {owners}; got {self.reported()}", DEADLINE)
        return {topic: by_daemon[owners[topic]] for topic, by_daemon in found.items()}


def owners_of(cluster, topics, unloaded):
    return {topic: COMPANION if topic in unloaded else cluster.brokers.index(cluster.owner(topic)) for topic in topics}


def check_ages(before, after, description):
    """The lower bound of a subscription's age must not decrease."""
    younger = {topic: (before[topic]["age_seconds"]["low"], after[topic]["age_seconds"]["low"]) for topic in before
               if after[topic]["age_seconds"]["low"] < before[topic]["age_seconds"]["low"]}
    assert younger == {}, description


def test_each_subscription_is_reported_once_and_keeps_its_age(cluster, tmp_path):
    bundles = cluster.spread_topics(NAMESPACE, NAME, 600)  # several ledgers, because metadata has no size for the last one
    topics = [topic for group in bundles for topic in group]
    moving, staying = bundles[0], bundles[1]
    parked = staying[-1] if len(staying) > 1 else bundles[-1][-1]
    Admin(cluster.owner(parked)).unload_and_wait(parked)
    with contextlib.ExitStack() as stack:
        prometheus = Prometheus(tmp_path, [])
        deployment = Deployment(cluster, prometheus, topics, stack)
        prometheus.targets = [daemon.address for daemon in deployment.daemons.values()]
        stack.enter_context(prometheus)
        owners = owners_of(cluster, topics, {parked})
        assert set(owners.values()) == {0, 1, COMPANION}
        before = deployment.wait_owners(lambda: owners, "initial assignment")
        # Wait until the series are visible at the resolution of the restore query.
        prometheus.wait_for('count(max_over_time(timestamp(tidemark_cursor_last_activity_timestamp_seconds{bound="latest",'
                            f'pulsar_namespace="{NAMESPACE}"}})[1h:15s])) == {len(topics)}', deadline=DEADLINE)
        deployment.lost.clear()

        clients = stack.enter_context(Clients(cluster.brokers[0]))
        stack.callback(clients.live(moving[0], "live").close)
        target = 1 - owners[moving[0]]
        cluster.move(moving[0], cluster.brokers[target])
        wait_until(lambda: moving[0] in Admin(cluster.brokers[target]).broker_stats(), f"{moving[0]} is loaded on its new broker", DEADLINE)
        def moved():
            """The bundle's other topics have no clients and stay unloaded, unless a concurrent stats request loaded them."""
            loaded = Admin(cluster.brokers[target]).broker_stats()
            return {**owners, **{topic: target if topic in loaded else COMPANION for topic in moving[1:]}, moving[0]: target}
        after = deployment.wait_owners(moved, "after a bundle was moved")
        assert deployment.lost == set()
        assert deployment.removed() == []
        check_ages(before, after, "a bundle was moved")

        deployment.restart(target)
        again = deployment.wait_owners(moved, "after a restart")
        check_ages(after, again, "a stateless sidecar restarted")
        others = [(finding["rule"], finding["subject"]) for daemon in deployment.daemons.values() for finding in daemon.report().findings if finding["cursor"] is None]
        assert sorted({item for item in others if others.count(item) > 1}) == []
