"""Namespace policies that act on a backlog: a quota that blocks producers, and a TTL shorter than the delivery delay."""

import datetime

from e2e.states.scenario import CursorState, Finding, Scenario
from support.waiting import wait_until

QUOTA = {"limitSize": 5000, "limitTime": -1, "policy": "producer_exception"}


class QuotaReached(Scenario):
    def play(self):
        topic = self.new_topic("full", ["left"], 100)
        beside = self.new_topic("beside", ["left"], 10)
        # Only now, because a quota check during the publishing would block the producer.
        self.admin.set_policy(self.namespace, "backlogQuota?backlogQuotaType=destination_storage", QUOTA)
        self.expect([Finding("quota_forecast", topic), Finding("quota_forecast", beside, present=False)])

        self.admin.skip_all(topic, "left")
        self.expect([Finding("quota_forecast", topic, present=False)])


class DelayedBeyondTtl(Scenario):
    """The TTL will expire delayed messages before they are delivered."""

    ttl_seconds = 60
    waiter = None

    def play(self):
        self.admin.set_policy(self.namespace, "messageTTL", self.ttl_seconds)
        topic = self.new_topic("later", ["waits"])
        self.waiter = self.clients.live(topic, "waits")
        producer = self.clients.producer(topic)
        for _ in range(10):
            producer.send(b"later", deliver_after=datetime.timedelta(hours=1))
        producer.close()
        wait_until(
            lambda: self.admin.stats(topic)["subscriptions"]["waits"]["msgDelayed"] == 10,
            "all messages are delayed",
            60,
        )
        self.expect([CursorState(topic, "waits", "delayed", maybe=["delayed_outlives_ttl"])])
        self.expect([Finding("delayed_outlives_ttl", topic)])

    def close(self):
        waiter, self.waiter = self.waiter, None
        if waiter:
            waiter.close()
