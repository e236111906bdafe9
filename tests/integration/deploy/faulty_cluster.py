"""What the demo's simulated cluster never does, for alerts_test.py: a scripted cluster with a fault for each rule that has no story in the demo, and
a healthy one whose daemons are at fault themselves.

Each faulty topic is a class: it differs from an ordinary one in the document that gives it away. Mended, it is an ordinary one.
"""
import base64
import contextlib
import json
import os
import pathlib
import sys
import time

os.environ.setdefault("TIDEMARK", "")  # the harness could start the program, too; here the alerts' stack does
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "daemon"))
from harness import DAY, NAMESPACE, Broker, Folder, Subscription, Topic, iso  # noqa: E402

SELDOM = "acme/seldom"  # its subscriptions expire after a minute, the shortest time there is
ARCHIVE = "acme/archive"  # after a day


class WentBack(Topic):
    """From the second look on its subscriptions stand before the first ledger that is left, as after a reset to a time long past."""
    looks = 0

    def internal_stats(self):
        document = super().internal_stats()
        self.looks += 1
        if self.looks > 1:
            for cursor in document["cursors"].values():
                cursor["markDeletePosition"] = f"{self.first - 5}:3"
        return document


class NotSaved(Topic):
    """At each look its subscriptions are one message further, and no bookie takes their new positions."""
    loaded = iso(time.time() - DAY)  # once: a load that is not the same at two looks is another one, after which nobody can compare

    def internal_stats(self):
        for one in self.subscriptions:
            one.backlog = max(1, one.backlog - 1)
        document = super().internal_stats()
        for cursor in document["cursors"].values():
            cursor.update(state="NoLedger", cursorLedger=-1, cursorLedgerLastEntry=-1, lastLedgerSwitchTimestamp=self.loaded)
        return document


class JustLoaded(Topic):
    """Its broker loads it whenever it is asked for it."""

    def internal_stats(self):
        document = super().internal_stats()
        for cursor in document["cursors"].values():
            cursor["lastLedgerSwitchTimestamp"] = iso(time.time())
        return document


class NotLoaded(Topic):
    """Unloaded a month ago: nobody trims what its subscriptions have read, nor do they expire."""

    def internal_info(self):
        document = super().internal_info()
        for cursor in document["cursors"].values():
            cursor["modificationDate"] = iso(time.time() - 30 * DAY)
        return document


class NowAndThen(Subscription):
    """Somebody comes every 45 seconds and stays for two. It may take half as long again, which is longer than a minute."""
    first = None  # visit: when somebody looks first

    def follow(self):
        self.first = self.first or time.time()
        since = (time.time() - self.first) % 45
        self.consumers, self.connected, self.idle_days = int(since < 2), time.time() - since, max(0, since - 2) / DAY

    def broker_stats(self):
        self.follow()
        return super().broker_stats()

    def stats(self):
        self.follow()
        return super().stats()


def faulty_topics():
    return [
        WentBack("orders", Subscription("audit", backlog=120), first_ledger=110),
        NotSaved("payments", Subscription("billing", backlog=150), first_ledger=120),
        JustLoaded("mails", Subscription("mailer", backlog=120), first_ledger=130),
        Topic("weather", NowAndThen("forecast", backlog=120), first_ledger=140, ns=SELDOM),
        NotLoaded("year-2019", Subscription("loader", backlog=50), first_ledger=150, ns=ARCHIVE, parked=True),
    ]


def mended(topic):
    """Loaded, and somebody is connected to each subscription."""
    return Topic(topic.local, *(Subscription(one.name, consumers=1, backlog=1) for one in topic.subscriptions), first_ledger=topic.first, ns=topic.ns)


def metadata_of_ledger(topic):
    """As bookies list it: an old one, closed, made for the data of `topic`."""
    tags = {"application": "pulsar", "component": "managed-ledger", "pulsar/managed-ledger": topic}
    return {"state": "CLOSED", "length": 5000, "writeQuorumSize": 2, "ctime": 1,
            "customMetadata": {name: base64.b64encode(value.encode()).decode() for name, value in tags.items()}}


def options(**settings):
    """Settings for the command line; their names have __ for the dot."""
    return [f"--set={key.replace('__', '.')}={value}" for key, value in settings.items()]


class FaultyCluster(contextlib.ExitStack):
    """`faulty`, whose topics and disk are at fault until `mend`, and `healthy`, for daemons that are. A bookie of both."""

    def __enter__(self):
        self.folder = self.enter_context(Folder())
        self.state = self.folder.path / "state-0"
        self.faulty = self.enter_context(Broker(faulty_topics(), cluster="faulty"))
        self.faulty.loaded = [one.local for one in self.faulty.topics if not one.parked]
        for ns, minutes in ((SELDOM, 1), (ARCHIVE, 1440)):
            self.faulty.override(f"/admin/v2/namespaces/{ns}", body=json.dumps({"subscription_expiration_time_minutes": minutes}))
        self.healthy = self.enter_context(Broker([Topic("orders", Subscription("live", consumers=1))], cluster="healthy"))
        self.bookie = self.enter_context(Broker([]))
        self.unreadable = self.enter_context(Broker([]))  # another bookie of `faulty`
        self.fills_since = time.time()
        self.lost_ledgers = {"7": metadata_of_ledger(f"{NAMESPACE}/persistent/orders")}  # which that topic does not list
        self.bookie.override("/metrics", content_type="text/plain", pieces=lambda _: [self.metrics().encode()])
        self.bookie.override("/api/v1/ledger/list", pieces=lambda bookie: [json.dumps(self.ledgers(bookie.requests[-1][0])).encode()])
        return self

    def metrics(self):
        """Of a disk that is full within minutes, until somebody makes room."""
        usage = min(100, 88 + (time.time() - self.fills_since) / 20) if self.fills_since else 20
        return f"bookie_SERVER_STATUS 1\nbookie_ledger_dir__data_usage {usage}\n"

    def ledgers(self, path):
        return self.lost_ledgers if path.endswith("page=1") else {}

    def mend(self):
        self.faulty.topics = [mended(one) for one in self.faulty.topics]
        self.faulty.loaded = None
        self.fills_since = None
        self.unreadable.override("/metrics", content_type="text/plain", body=self.metrics())

    def configure_half(self, shard, **history):
        """One of two daemons that share `healthy`; the file's name."""
        return str(self.folder.write(f"half-{shard}.yml", json.dumps({  # which is YAML, too
            "clusters": [{"url": self.healthy.url, "name": "healthy", "shards": 2, "shard": shard}],
            "poll": {"interval": "2s", "topology_interval": "2s", "request_timeout": "1s", "broker_stats_idle_timeout": "1s"},
            "history": history, "state": {"path": str(self.folder.path / f"state-{shard}")}})))

    def daemons(self):
        """Those that watch them: their command lines, by name."""
        # Two looks through all ledgers are an hour apart at least. For the daemon of the demo that is two seconds, whatever it watches; only its first three
        # bookies are always the demo's own.
        ledgers = ["demo", "--days-per-second", "0.02", *options(clusters__0__url=self.healthy.url, clusters__0__name="ledgers",
                                                                 poll__ledger_list_interval="1h")]
        return {
            "faulty": ["serve", self.faulty.url, *options(
                clusters__0__bookies__urls__0=self.bookie.url, clusters__0__bookies__urls__1=self.unreadable.url,
                poll__interval="300ms", poll__topology_interval="1s", poll__topic_requests_per_second=1000,
                detect__abandoned_after="1m", detect__rhythm_merge="1s", detect__disk_window="2m", detect__disk_min_history="15s", detect__held_min_bytes=1)],
            "first half": ["serve", "--enable-reload", "--config", self.configure_half(0, max_series=1)],
            "second half": ["serve", "--config", self.configure_half(1)],
            "ledgers": [*ledgers, *(f"--set=clusters.0.bookies.urls.{i}={self.bookie.url}" for i in range(4))],
        }
