"""Helpers for the tests in which commands ask a daemon."""

import json
import time

from integration.daemon.cleanup.plan_file import abandoned, live
from support.fake_broker import DAY, Broker, Topic
from support.program import FAST, Daemon

AUDIT = {"topic": "acme/shop/orders", "subscription": "audit", "reason": "legal hold"}


def cluster(topics=None, store="zk:zookeeper:2181", **more):
    """Returns a broker that reports its metadata store. By default, it has the leaks "audit" and "old"."""
    broker = Broker(topics or [Topic("orders", abandoned("audit"), abandoned("old"), live())], **more)
    broker.configuration = {"metadataStoreUrl": store}
    return broker


def config(broker, cluster_keys=None, **sections):
    poll = {key.removeprefix("poll."): value for key, value in FAST.items()}
    clusters = [{"url": broker.url, **(cluster_keys or {})}]
    return json.dumps({"listen": "127.0.0.1:0", "clusters": clusters, "poll": poll, **sections})


class Polled(Daemon):
    """A daemon that has finished a poll. `named` are the options with which a command asks it."""

    def __init__(self, broker, cluster_keys=None, environment=None, **sections):
        super().__init__(broker.url, config(broker, cluster_keys, **sections), environment=environment)

    def __enter__(self):
        super().__enter__()
        self.wait_ready()
        self.named = ["--daemon", f"http://{self.address}"]
        return self

    def reload(self, text):
        self.folder.write(self.config.name, text)
        assert self.request("/-/reload", "POST")[0] == 200


def removed(broker):
    return sorted(name for _, name in broker.removed)


def notice(days_ago, period=30):
    """Returns the value of a notice for `period` days."""
    announced = time.time() - days_ago * DAY
    times = [time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(announced + days * DAY)) for days in (period, 0)]
    return " announced ".join(times)
