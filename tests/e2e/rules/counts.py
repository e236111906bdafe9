"""Clients that use a new subscription name at each start and never unsubscribe."""
import uuid

from e2e.infra.background import Repeated
from e2e.states.scenario import Finding, Scenario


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
        subjects = (leaks, self.namespace)
        self.expect([Finding("subscription_count_growth", item) for item in subjects] + [Finding("subscription_count_growth", tidy, present=False)])

        self.close()
        for name in self.admin.subscriptions(leaks):
            self.admin.remove_subscription(leaks, name)
        self.expect([Finding("subscription_count_growth", item, present=False) for item in subjects], polls=5)

    def close(self):
        if self.starts:
            self.starts.stop()
