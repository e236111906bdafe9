"""What replication to a second, real cluster leaves behind: a cursor after that cluster was taken out, and markers that nobody published."""
from broker import Broker
from client import Admin, path_of_subscription
from states.repeated import Repeated
from states.scenario import TENANT, Found, Scenario
from waiting import wait_until

OTHER = Broker.cluster


def introduce(*brokers):
    """The clusters of these brokers know each other, and the tenant of the scenarios may use all of them."""
    for here in brokers:
        admin = Admin(here)
        for other in set(brokers) - {here}:
            admin.call("PUT", f"clusters/{other.cluster}", {"serviceUrl": other.url, "brokerServiceUrl": other.binary_url})
        admin.call("PUT", f"tenants/{TENANT}", {"adminRoles": [], "allowedClusters": [one.cluster for one in brokers]})
        if here.cluster == OTHER:
            for kind in (LeftoverReplicator, Markers):
                admin.make_namespace(f"{TENANT}/{kind.__name__}")


class Replicated(Scenario):
    def replicate_to(self, *clusters):
        self.admin.set_policy(self.namespace, "replication", [self.admin.cluster, *clusters])

    def replicated_topic(self, name):
        topic = self.new_topic(name, ["left"], 10)
        wait_until(lambda: self.admin.stats(topic)["replication"].get(OTHER, {}).get("connected"), 120, f"{topic} is replicated")
        return topic


class LeftoverReplicator(Replicated):
    """A broker removes the replicators of the topics that it has loaded, and of no other."""

    def play(self):
        self.replicate_to(OTHER)
        sleeps, loaded = self.replicated_topic("sleeps"), self.replicated_topic("loaded")
        self.admin.wait_loaded([sleeps])
        self.admin.unload_for_good(sleeps)
        self.expect([Found("leftover_replicator", one, there=False) for one in (sleeps, loaded)], polls=10)

        self.replicate_to()
        self.expect([Found("leftover_replicator", sleeps, cluster=OTHER), Found("leftover_replicator", loaded, there=False)], polls=5)

        self.admin.stats(sleeps)
        self.expect([Found("leftover_replicator", sleeps, there=False)], polls=5)


class Markers(Replicated):
    """Replication goes one way, so the snapshots of a replicated subscription are never answered, and asked for anew each second."""
    traffic = None

    def play(self):
        self.replicate_to(OTHER)
        marked, plain = self.replicated_topic("marked"), self.replicated_topic("plain")
        status = f"{path_of_subscription(marked, 'left')}/replicatedSubscriptionStatus"
        self.admin.call("POST", status, True)
        self.clients.publish(marked, 1)
        producer = self.clients.producer(plain)
        self.traffic = Repeated(0.5, lambda: producer.send(b"small"))
        self.expect([Found("growth_without_publishers", marked, replicated_subscriptions="left"), Found("growth_without_publishers", plain, there=False)],
                    polls=5)

        self.admin.call("POST", status, False)
        self.expect([Found("growth_without_publishers", marked, there=False)], polls=15)

    def close(self):
        if self.traffic:
            self.traffic.stop()
