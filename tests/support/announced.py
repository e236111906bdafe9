"""A fake cluster in which some abandoned subscriptions have a removal notice."""

import datetime
import time

from support.fake_broker import CLUSTER, DAY, NAMESPACE, Subscription, Topic

DUE = int(time.time()) + 30 * DAY
WEB = ["web-6tqg7r5tvm-blgsd", "web-6tqg7r5tvm-x2k4p", "web-6tqg7r5tvm-zq9fd"]


def utc(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def leak(name, backlog=120, idle_days=30, owner="team-search"):
    return Subscription(name, backlog=backlog, idle_days=idle_days, properties={"owner": owner})


def announce(broker):
    """Announces `export`, two members of `web-*`, and `half`, which became abandoned too late on one partition."""
    broker.topics = [
        Topic("orders", leak("export", owner="team-billing"), Subscription("live", consumers=1, backlog=3)),
        Topic("clicks", leak(WEB[0]), leak(WEB[1]), leak(WEB[2], idle_days=9), first_ledger=20),
        Topic("parts-partition-0", leak("half"), first_ledger=30),
        Topic("parts-partition-1", leak("half", idle_days=9), first_ledger=40),
    ]
    notice = f"{utc(DUE)} announced {utc(time.time() - 5 * DAY)}"
    broker.properties[NAMESPACE] = {
        f"tidemark.notice:{CLUSTER}:*:{group}": notice for group in ("export", "web-*", "half")
    }
