"""Clients that subscribe under a new name at each start and never unsubscribe: one after the other, or many at once."""
import uuid

from states.repeated import Repeated
from states.scenario import Found, Scenario


def instance():
    return f"worker-{uuid.uuid4()}"


class CountGrowth(Scenario):
    starts = None

    def play(self):
        leaks, tidy = self.new_topic("leaks"), self.new_topic("tidy", ["a", "b", "c"])

        def start():
            self.clients.subscribe(leaks, instance()).close()
            self.clients.subscribe(tidy, instance()).unsubscribe()
        self.starts = Repeated(2, start)
        places = (leaks, self.namespace)
        self.expect([Found("subscription_count_growth", one) for one in places] + [Found("subscription_count_growth", tidy, there=False)])

        self.close()
        for name in self.admin.subscriptions(leaks):
            self.admin.remove_subscription(leaks, name)
        self.expect([Found("subscription_count_growth", one, there=False) for one in places], polls=5)

    def close(self):
        if self.starts:
            self.starts.stop()


class CreationBurst(Scenario):
    """On a topic whose metadata was read before, and with nothing that waits: each of the two once hid it."""

    def play(self):
        left, used = self.new_topic("left", ["older"]), self.new_topic("used")
        self.expect([Found("creation_burst", left, there=False)], polls=10)

        names = [instance() for _ in range(6)]
        self.workers = [self.clients.live(used, name) for name in names]
        for name in names:
            self.clients.subscribe(left, name).close()
        self.expect([Found("creation_burst", left, subscriptions=6), Found("creation_burst", used, there=False)], polls=5)

        for name in names:
            self.admin.remove_subscription(left, name)
        self.expect([Found("creation_burst", left, there=False)], polls=5)
