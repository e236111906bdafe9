"""Fake servers that delay every request, as a distant cluster does, and a log that counts the round trips."""

import contextlib
import json
import re
import time
import urllib.error
import urllib.request
from typing import NamedTuple

from bench.indexed_broker import IndexedBroker
from support.fake_bookie import Bookie
from support.fake_broker import Broker, Override, Subscription, Topic, refusing_url

DELAY_SECONDS = 0.03
TOPIC_RESOURCE = re.compile(r"/admin/v2/persistent/[^/]+/[^/]+/(?P<topic>[^/?]+)/(?P<resource>[^/?]+)")
UNSET_POLICIES = {"retention", "messageTTL", "inactiveTopicPolicies", "shadowTopics"}


class Request(NamedTuple):
    start: float
    end: float
    method: str
    path: str


class RequestLog(list):
    def round_trips(self):
        """Returns the length of the longest series of requests that do not overlap in time."""
        ends = [0]
        for request in sorted(self, key=lambda request: request.end):
            if request.start >= ends[-1]:
                ends.append(request.end)
        return len(ends) - 1

    def reads(self):
        return sum(request.method == "GET" for request in self)


class Distant:
    """Mixin for a fake server. Set `log` before the first request."""

    log = None

    def _handle(self, handler):
        start = time.monotonic()
        time.sleep(DELAY_SECONDS)
        self.log.append(Request(start, time.monotonic(), handler.command, handler.path))
        super()._handle(handler)


class DistantBookie(Distant, Bookie):
    pass


class Relay(Distant, Broker):
    """Forwards GET requests to a real server on this machine, such as Prometheus or a daemon."""

    def __init__(self, upstream, log):
        super().__init__([])
        self.upstream, self.log = upstream, log

    def _send(self, handler, path, _):
        with urllib.request.urlopen(self.upstream + handler.path) as response:
            super()._send(handler, path, Override(body=response.read(), content_type=response.headers["Content-Type"]))


class TrimmedTopic(Topic):
    """Drops a ledger from its metadata once no subscription needs it."""

    def internal_info(self):
        info = super().internal_info()
        needed = min((self.mark_delete(one)[0] for one in self.subscriptions), default=self.ids[-1])
        return info | {"ledgers": [ledger for ledger in info["ledgers"] if ledger["ledgerId"] >= needed]}


class EmptyChangeEvents(Topic):
    """Shows that no topic of the namespace has its own policies."""

    def __init__(self, ns):
        super().__init__("__change_events", Subscription("__compaction"), first_ledger=1, ns=ns)

    def internal_stats(self):
        return super().internal_stats() | {"numberOfEntries": 0, "entriesAddedCounter": 0}


class DistantBroker(Distant, IndexedBroker):
    """Redirects a request to the topic's owner, loads a topic to answer for its stats, and has messages."""

    def __init__(self, topics, log):
        super().__init__(topics)
        self.log, self.owners = log, {}
        self.choose_fault = self.special_response

    def special_response(self, path):
        match = TOPIC_RESOURCE.match(path)
        if not match or match["resource"] == "internal-info":
            return None
        owner = self.owners.get(match["topic"], self)
        if owner is not self:
            return Override(status=307, body="", location=owner.url + path)
        if match["resource"] in ("stats", "internalStats"):
            self.loaded.add(match["topic"])
        if match["resource"] in UNSET_POLICIES and "applied=true" not in path:
            return Override(body="")
        return Override(body="{}") if match["resource"] in ("ledger", "backlogQuotaMap") else None


@contextlib.contextmanager
def distant_cluster(topics, brokers=1, behind_proxy=False):
    """Yields the broker at the cluster's URL. Its log has the requests to all brokers."""
    topics = [*topics, *map(EmptyChangeEvents, sorted({topic.ns for topic in topics}))]
    log = RequestLog()
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(DistantBroker(topics, log)) for _ in range(brokers)]
        owners = {topic.local: servers[number % brokers] for number, topic in enumerate(topics)}
        addresses = [refusing_url(), refusing_url()] if behind_proxy else [server.url for server in servers]
        for server in servers:
            server.owners, server.removed = owners, servers[0].removed
            server.brokers = [url.removeprefix("http://") for url in addresses]
            server.loaded = {topic.local for topic in topics if owners[topic.local] is server and not topic.parked}
        yield servers[0]


def run_plain_loop(url, removes):
    """What an operator would write instead: reads each topic's stats, and deletes what has no consumer."""

    def send(target, method="GET"):
        try:
            with urllib.request.urlopen(urllib.request.Request(target, method=method)) as response:
                return json.loads(response.read() or "null")
        except urllib.error.HTTPError as error:  # urllib follows no redirect of a DELETE
            if error.code != 307:
                raise
            return send(error.headers["Location"], method)

    for ns in send(f"{url}/admin/v2/namespaces/acme"):
        for name in send(f"{url}/admin/v2/persistent/{ns}"):
            if name.endswith("/__change_events"):
                continue
            topic = f"{url}/admin/v2/{name.replace('://', '/')}"
            for subscription, stats in send(f"{topic}/stats")["subscriptions"].items():
                if removes and not stats["consumers"]:
                    send(f"{topic}/subscription/{subscription}", "DELETE")
