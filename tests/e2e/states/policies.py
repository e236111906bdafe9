"""What a namespace's policies do to a backlog that nobody takes: a quota that stops producers, and a time to live that is shorter than the delay of messages."""
import datetime

from states.scenario import Found, Scenario, Want
from waiting import wait_until

QUOTA = {"limitSize": 5000, "limitTime": -1, "policy": "producer_exception"}


class QuotaReached(Scenario):
    def play(self):
        self.admin.set_policy(self.namespace, "backlogQuota?backlogQuotaType=destination_storage", QUOTA)
        topic = self.new_topic("full", ["left"], 100)
        beside = self.new_topic("beside", ["left"], 10)
        self.expect([Found("quota_forecast", topic), Found("quota_forecast", beside, there=False)])

        self.admin.skip_all(topic, "left")
        self.expect([Found("quota_forecast", topic, there=False)])


class DelayedBeyondTtl(Scenario):
    """First it is a risk, then a loss: the broker expires what nobody was ever sent."""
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
        wait_until(lambda: self.admin.stats(topic)["subscriptions"]["waits"]["msgDelayed"] == 10, 60, "the broker counts all of them as delayed")
        self.expect([Want(topic, "waits", "delayed", maybe=["delayed_outlives_ttl"])])
        self.expect([Found("delayed_outlives_ttl", topic)])

    def close(self):
        waiter, self.waiter = self.waiter, None
        if waiter:
            waiter.close()
