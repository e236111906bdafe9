"""A namespace's time to live that does not act: a topic has switched it off for itself, or no broker has the topic loaded. And one that would, too soon."""
from client import path_of
from states.policies import DelayedBeyondTtl
from states.scenario import Found, Scenario
from waiting import wait_until

TTL_SECONDS = 5
MESSAGES = 250  # two closed ledgers and an open one


class TtlOverdue(Scenario):
    def play(self):
        kept, expiring = (self.new_topic(name, ["left"], MESSAGES) for name in ("kept", "expiring"))
        own = f"{path_of(kept)}/messageTTL"
        self.admin.call("POST", f"{own}?messageTTL=0")
        wait_until(lambda: self.admin.call("GET", own) == 0, 60, "the topic's own policy holds")
        self.admin.set_policy(self.namespace, "messageTTL", TTL_SECONDS)
        self.expect([Found("ttl_overdue", kept, expired=0), Found("ttl_overdue", expiring, there=False)], polls=5)

        self.admin.call("DELETE", own)
        self.expect([Found("ttl_overdue", kept, there=False)], polls=5)


class UnloadedOutlivesTtl(Scenario):
    deadline = 300  # a rollover and a check of the broker are allowed for, a minute each

    def play(self):
        sleeps, _ = (self.new_topic(name, ["left"], MESSAGES) for name in ("sleeps", "loaded"))
        self.admin.wait_loaded([sleeps])
        self.admin.unload_for_good(sleeps)
        self.admin.set_policy(self.namespace, "messageTTL", TTL_SECONDS)
        self.expect([Found("ttl_retention", self.namespace, cause="unacknowledged", topics=1, worst_topic=sleeps, worst_topic_loaded=False)], polls=5)

        self.admin.stats(sleeps)
        self.expect([Found("ttl_retention", self.namespace, there=False)], polls=5)


class TtlRaisedInTime(DelayedBeyondTtl):
    ttl_seconds = 120  # leaves a minute and more between the risk and the loss

    def play(self):
        super().play()
        self.admin.set_policy(self.namespace, "messageTTL", 7200)
        self.expect([Found("delayed_outlives_ttl", self.topic("later"), there=False)], polls=5)
