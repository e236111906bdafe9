"""Fake brokers and bookies for alerts_test.py, with the faults that the demo scenario does not cover."""

import base64
import contextlib
import json
import time

from support.fake_broker import DAY, NAMESPACE, Broker, Subscription, Topic, iso
from support.program import Folder, dotted, options

PERIODIC = "acme/periodic"  # Subscriptions expire after one minute.
ARCHIVE = "acme/archive"  # Subscriptions expire after one day.
SHORT_TTL = "acme/short-ttl"  # Messages expire after ten seconds.


class RewoundTopic(Topic):
    """After the first request, the cursors point to a ledger that has been deleted."""

    requests = 0

    def internal_stats(self):
        response = super().internal_stats()
        self.requests += 1
        if self.requests > 1:
            for cursor in response["cursors"].values():
                cursor["markDeletePosition"] = f"{self.first - 5}:3"
        return response


class UnpersistedTopic(Topic):
    """The cursors advance with every request, but have no ledger in which to save their positions."""

    loaded = iso(time.time() - DAY)  # Constant, because a changed timestamp would look like a topic reload.

    def internal_stats(self):
        for subscription in self.subscriptions:
            subscription.backlog = max(1, subscription.backlog - 1)
        response = super().internal_stats()
        for cursor in response["cursors"].values():
            cursor.update(
                state="NoLedger", cursorLedger=-1, cursorLedgerLastEntry=-1, lastLedgerSwitchTimestamp=self.loaded
            )
        return response


class UnloadedTopic(Topic):
    """The topic was unloaded a month ago, so it is not trimmed and its subscriptions do not expire."""

    def internal_info(self):
        response = super().internal_info()
        for cursor in response["cursors"].values():
            cursor["modificationDate"] = iso(time.time() - 30 * DAY)
        return response


class PeriodicSubscription(Subscription):
    """A consumer connects for 2 of every 45 seconds, which is too close to the expiration time of one minute."""

    first = None  # Time of the first request.

    def update(self):
        self.first = self.first or time.time()
        since = (time.time() - self.first) % 45
        self.consumers, self.connected, self.idle_days = int(since < 2), time.time() - since, max(0, since - 2) / DAY

    def broker_stats(self):
        self.update()
        return super().broker_stats()

    def stats(self):
        self.update()
        return super().stats()


def faulty_topics():
    return [
        RewoundTopic("orders", Subscription("audit", backlog=120), first_ledger=110),
        UnpersistedTopic("payments", Subscription("billing", backlog=150), first_ledger=120),
        Topic("events-partition-0", Subscription("etl", consumers=1), first_ledger=170),
        Topic("events-partition-1", Subscription("etl", backlog=120, idle_days=30), first_ledger=180),
        Topic("invoices", Subscription("export", backlog=120, idle_days=30), first_ledger=190),
        Topic("weather", PeriodicSubscription("forecast", backlog=120), first_ledger=140, ns=PERIODIC),
        UnloadedTopic("year-2019", Subscription("loader", backlog=50), first_ledger=150, ns=ARCHIVE, parked=True),
        Topic(
            "reminders",
            Subscription("sender", consumers=1, backlog=120, extra_stats={"type": "Shared", "msgDelayed": 120}),
            first_ledger=160,
            ns=SHORT_TTL,
        ),
    ]


def crowded_topic():
    """Returns a topic with more subscriptions than the smallest memory limit allows. Shard 0 monitors it."""
    return Topic("crowded", *(Subscription(f"live-{i}", consumers=1) for i in range(3000)), first_ledger=50)


def repaired(topic):
    """Returns a loaded copy of the topic with a consumer on every subscription."""
    backlog = 0 if topic.ns == SHORT_TTL else 1  # The delayed messages have been delivered.
    return Topic(
        topic.local,
        *(Subscription(old.name, consumers=1, backlog=backlog) for old in topic.subscriptions),
        first_ledger=topic.first,
        ns=topic.ns,
    )


def ledger_metadata(topic):
    """Returns the bookie API metadata of an old, closed data ledger of `topic`."""
    tags = {"application": "pulsar", "component": "managed-ledger", "pulsar/managed-ledger": topic}
    return {
        "state": "CLOSED",
        "length": 5000,
        "writeQuorumSize": 2,
        "ctime": 1,
        "customMetadata": {name: base64.b64encode(value.encode()).decode() for name, value in tags.items()},
    }


def overrides(**settings):
    return options(dotted(settings))


class FaultyCluster(contextlib.ExitStack):
    """Runs two clusters: `faulty` has topic and disk faults until repair(), and `healthy` is for testing faults of the daemon itself."""

    def __enter__(self):
        self.folder = self.enter_context(Folder())
        self.state = self.folder.path / "state-0"
        self.faulty = self.enter_context(Broker(faulty_topics(), cluster="faulty"))
        self.faulty.properties[NAMESPACE] = {
            "tidemark.notice:faulty:*:export": f"{iso(time.time() + 30 * DAY)} announced {iso(time.time())}"
        }
        self.faulty.loaded = [topic.local for topic in self.faulty.topics if not topic.parked]
        for ns, minutes in ((PERIODIC, 1), (ARCHIVE, 1440)):
            self.faulty.override(
                f"/admin/v2/namespaces/{ns}", body=json.dumps({"subscription_expiration_time_minutes": minutes})
            )
        self.faulty.override(f"/admin/v2/namespaces/{SHORT_TTL}", body=json.dumps({"message_ttl_in_seconds": 10}))
        self.faulty.override(f"/admin/v2/persistent/{SHORT_TTL}/.*/messageTTL", body="10")
        self.healthy = self.enter_context(
            Broker([Topic("orders", Subscription("live", consumers=1))], cluster="healthy")
        )
        self.bookie = self.enter_context(Broker([]))
        self.unreadable = self.enter_context(Broker([]))  # A bookie without a metrics endpoint.
        self.read_only = self.enter_context(Broker([]))  # Gives shard 0 a finding that exceeds its series limit.
        self.read_only.override("/metrics", content_type="text/plain", body="bookie_SERVER_STATUS 0\n")
        self.nearly_full = self.enter_context(
            Broker([])
        )  # A bookie whose disk does not grow, and whose compaction is suspended.
        self.nearly_full.override(
            "/metrics", content_type="text/plain", body="bookie_SERVER_STATUS 1\nbookie_ledger_dir__data_usage 93\n"
        )
        self.nearly_full.override(
            "/api/v1/bookie/gc/suspend_compaction",
            body=json.dumps({"isMajorGcSuspended": "true", "isMinorGcSuspended": "false"}),
        )
        self.fills_since = time.time()
        self.orphan_ledgers = {"7": ledger_metadata(f"{NAMESPACE}/persistent/orders")}
        self.bookie.override("/metrics", content_type="text/plain", pieces=lambda _: [self.metrics().encode()])
        self.bookie.override(
            "/api/v1/ledger/list", pieces=lambda bookie: [json.dumps(self.ledgers(bookie.requests[-1][0])).encode()]
        )
        return self

    def metrics(self):
        """Returns the metrics of a bookie whose disk fills up within minutes, unless repair() is called."""
        usage = min(100, 88 + (time.time() - self.fills_since) / 20) if self.fills_since else 20
        return f"bookie_SERVER_STATUS 1\nbookie_ledger_dir__data_usage {usage}\n"

    def ledgers(self, path):
        return self.orphan_ledgers if path.endswith("page=1") else {}

    def repair(self):
        self.faulty.topics = [repaired(topic) for topic in self.faulty.topics]
        self.faulty.loaded = None
        self.fills_since = None
        self.nearly_full.clear_overrides()
        for bookie in (self.unreadable, self.nearly_full):
            bookie.override("/metrics", content_type="text/plain", body=self.metrics())

    def configure_shard(self, shard, **sections):
        """Writes the configuration of one of the two shards that monitor `healthy`, and returns its path."""
        return str(
            self.folder.write(
                f"shard-{shard}.yml",
                json.dumps(
                    {  # JSON is valid YAML.
                        "clusters": [
                            {
                                "url": self.healthy.url,
                                "name": "healthy",
                                "shards": 2,
                                "shard": shard,
                                "bookies": {"urls": [self.read_only.url]},
                            }
                        ],
                        "poll": {
                            "interval": "2s",
                            "topology_interval": "2s",
                            "request_timeout": "1s",
                            "broker_stats_idle_timeout": "1s",
                        },
                        **sections,
                        "state": {"path": str(self.folder.path / f"state-{shard}")},
                    }
                ),
            )
        )

    def daemons(self):
        """Returns the command-line arguments of the daemons that monitor these clusters, by name."""
        # Ledger scans are at least an hour apart, so this daemon uses the demo's fast clock. All the demo's bookie URLs are overridden.
        ledgers = [
            "demo",
            "--days-per-second",
            "0.02",
            *overrides(clusters__0__url=self.healthy.url, clusters__0__name="ledgers", poll__ledger_list_interval="1h"),
        ]
        return {
            "faulty": [
                "serve",
                self.faulty.url,
                *overrides(
                    clusters__0__bookies__urls__0=self.bookie.url,
                    clusters__0__bookies__urls__1=self.unreadable.url,
                    clusters__0__bookies__urls__2=self.nearly_full.url,
                    poll__interval="300ms",
                    poll__topology_interval="1s",
                    poll__topic_requests_per_second=1000,
                    detect__abandoned_after="1m",
                    detect__rhythm_merge="1s",
                    detect__disk_window="2m",
                    detect__disk_min_history="15s",
                    detect__held_min_bytes=1,
                ),
            ],
            "shard-0": [
                "serve",
                "--config",
                self.configure_shard(0, memory={"max_bytes": "41MiB"}, metrics={"max_finding_series": 0}),
            ],
            "long-timeouts": [
                "serve",
                self.healthy.url,
                *overrides(
                    clusters__0__name="long-timeouts",
                    poll__interval="1s",
                    poll__request_timeout="5m",
                    poll__broker_stats_idle_timeout="5m",
                ),
            ],
            "shard-1": ["serve", "--config", self.configure_shard(1)],
            "ledgers": [*ledgers, *(f"--set=clusters.0.bookies.urls.{i}={self.bookie.url}" for i in range(4))],
        }
