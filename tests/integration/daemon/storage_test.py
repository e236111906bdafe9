"""A first scan accounts for the storage of loaded and unloaded topics, and its table fits on one screen."""

import json
import re

from support.fake_bookie import Bookie
from support.fake_broker import (
    BROKER_STATS,
    HEADER_BYTES,
    LOADED_TOPICS,
    TOPOLOGY,
    Broker,
    Subscription,
    Topic,
    topic_path,
)
from support.program import FAST, options, run, scan, states
from support.terminal import on_terminal

MIB = 1 << 20


class Consumed(Topic):
    """A healthy topic whose broker stats report `size` bytes."""

    def __init__(self, local, size):
        super().__init__(local, Subscription("live", consumers=1))
        self.size = size

    def broker_stats(self):
        return {**super().broker_stats(), "storageSize": self.size}


def unloaded_leak():
    return Topic("orders", Subscription("gone", backlog=120, idle_days=30), parked=True)


def test_only_the_largest_healthy_topics_are_inspected():
    topics = [
        Consumed("large", 500 * MIB),
        Consumed("small", 5 * MIB),
        *(Consumed(f"narrow-partition-{i}", size * MIB) for i, size in enumerate([8, 1, 7])),
        *(Consumed(f"wide-partition-{i}", (2 if i == 3 else 1) * MIB) for i in range(20)),
    ]
    with Broker(topics) as broker:
        scan(broker.url)
        assert [topic.local for topic in topics if broker.requests_to(topic_path(topic.local, "internalStats"))] == [
            "large",
            "narrow-partition-0",
            "narrow-partition-2",
            "wide-partition-3",
        ]


def test_a_broker_without_topics_does_not_hide_unloaded_leaks():
    with Broker([unloaded_leak()]) as broker:
        broker.loaded = []
        result = scan(broker.url, "--strict", "--fail-on", "never")
        assert result.code == 0, result
        assert states(result.json()) == {("orders", "gone"): "abandoned"}
        storage = result.json()["storage"]
        assert (storage["by_cause"]["pinned"], storage["topic_bytes"], storage["unmeasured_last_ledgers"]) == (
            24000,
            40000,
            1,
        )
        assert not broker.requests_to(topic_path("orders", "(stats|internalStats)"))


def test_an_unloaded_leak_is_ranked_by_its_closed_ledgers():
    topics = [
        Topic("large", Subscription("export", backlog=190, idle_days=1), parked=True),
        Topic("small", Subscription("report", backlog=20, idle_days=1), first_ledger=20),
    ]
    with Broker(topics) as broker:
        broker.loaded = ["small"]
        text = run("scan", broker.url, "--abandoned-after", "90d").out
        assert re.search(r"PINNED\n.* export .* >= 38.0 kB", text), text
        assert re.search(r"Next steps?\n +(1\. )?Ask the owner whether 'export'", text), text


def test_scan_and_explain_say_if_retention_would_keep_the_backlog_after_a_removal():
    topic = Topic("orders", Subscription("gone", backlog=120, idle_days=30))
    with Broker([topic]) as broker:
        for minutes, kept in ((0, False), (-1, True)):
            topic.policies["retention"] = {"retentionTimeInMinutes": minutes, "retentionSizeInMB": minutes}
            for text in (run("scan", broker.url).out, run("explain", topic.name, "gone", broker.url).out):
                assert ("retention policy would keep its backlog" in " ".join(text.split())) == kept, text


def fill(bookie, percent):
    """Makes a fake broker respond like a bookie with a disk of 10 GB."""
    bookie.clear_overrides()
    bookie.override(
        "/metrics", content_type="text/plain", body=f"bookie_SERVER_STATUS 1\nbookie_ledger_dir__a_usage {percent}\n"
    )
    bookie.override(
        "/api/v1/bookie/info", body=json.dumps({"freeSpace": (100 - percent) * 10**8, "totalSpace": 10**10})
    )


def test_disk_usage_of_a_large_topic_uses_its_own_write_quorum_instead_of_the_namespaces():
    class Large(Consumed):
        def stats(self):
            return {**super().stats(), "storageSize": self.size}

        def internal_stats(self):
            return {**super().internal_stats(), "totalSize": self.size}

    with Broker([Large("large", 500 * MIB)]) as broker, Broker([]) as bookie:
        fill(bookie, 50)
        broker.override(
            TOPOLOGY["policies"],
            body=json.dumps({"persistence": {"bookkeeperEnsemble": 2, "bookkeeperWriteQuorum": 2}}),
        )
        for copies in (1, 3):
            broker.override(
                topic_path("large", "persistence"),
                body=json.dumps({"bookkeeperEnsemble": 3, "bookkeeperWriteQuorum": copies}),
            )
            storage = scan(broker.url, clusters__0__bookies__urls__0=bookie.url).json()["storage"]
            assert storage["topic_bytes"] == 500 * MIB
            assert storage["disks"]["topic_bytes"] == copies * (500 * MIB + 2 * Topic.SIZE * HEADER_BYTES)


def test_headline_names_the_fullest_bookie():
    with (
        Broker([Topic("orders", Subscription("live", consumers=1))]) as broker,
        Broker([]) as first,
        Broker([]) as second,
    ):
        for fullest, other in ((first, second), (second, first)):
            fill(fullest, 93)
            fill(other, 92)
            text = run(
                "scan",
                broker.url,
                *options({"clusters.0.bookies.urls.0": first.url, "clusters.0.bookies.urls.1": second.url}),
            ).out
            assert text.startswith(f"Disk 93% full on {fullest.authority}"), text


def test_only_cleanly_unloaded_topics_are_evaluated_if_empty_broker_stats_cannot_be_verified(tmp_path):
    recording = str(tmp_path / "cluster.ndjson")
    with Broker([unloaded_leak(), Topic("busy", Subscription("live", backlog=120), first_ledger=20)]) as broker:
        broker.loaded = []
        broker.override(LOADED_TOPICS, status=500, body="")
        run("record", broker.url, "--out", recording)
        for result in scan(broker.url), run("replay", recording, "--format", "json"):
            assert states(result.json()) == {("orders", "gone"): "abandoned", ("busy", "live"): "unknown"}
        headline = run("scan", broker.url).out.partition("\n\n")[0].replace("\n", " ")
        assert "Incomplete: the state of 1 of 2 topics is unknown; no complete statistics from 1 broker" in headline


def test_a_scan_waits_for_the_stats_of_a_restarted_broker():
    with Broker() as broker:
        broker.override(BROKER_STATS, body="{}", times=1)
        result = scan(broker.url)
        assert "has not published its statistics yet" in result.err
        assert states(result.json()) == {
            ("orders", "gone"): "abandoned",
            ("orders", "live"): "ok",
            ("payments", "billing"): "ok",
        }


def test_the_table_fits_on_one_screen():
    names = [f"export-{first}{second}" for first in "ghijk" for second in "mnopqr"]
    topics = [
        Topic(f"topic-{name}", Subscription(name, backlog=110 + i, idle_days=1), ns=f"acme/{name}")
        for i, name in enumerate(names)
    ]
    with Broker(topics) as broker:
        arguments = ["scan", broker.url, *options(FAST)]
        text = on_terminal(*arguments, NO_COLOR="1")
        lines = text.splitlines()
        assert len(lines) <= 30 and max(map(len, lines)) <= 80, text
        assert text.startswith("62% of the stored data is held by subscriptions without a consumer."), text
        assert re.search(rf"PINNED\nidle +{names[-1]} .* 27.8 kB\n", text), text
        assert re.search(r"Ask the owner whether 'export-.* and 29 more", " ".join(text.split())), text
        assert "\x1b" not in text and "\x1b[1m" in on_terminal(*arguments)
        everything = run(*arguments, "--all").out
        assert max(map(len, everything.splitlines())) <= 120
        assert max(map(len, on_terminal(*arguments, "--all", NO_COLOR="1").splitlines())) <= 80
        assert all(f" {name} " in everything for name in names)


def test_disk_size_is_read_again_after_an_online_resize(broker, serve):
    with Bookie(80) as bookie:
        daemon = serve(broker.url, overrides={"clusters.0.bookies.urls.0": bookie.url})
        daemon.wait_polls(3)
        assert len(bookie.requests_to(".*/bookie/info")) == 1
        bookie.disk_bytes *= 2
        bookie.usage = (40,)
        daemon.wait_polls(3)
        assert len(bookie.requests_to(".*/bookie/info")) == 2


def test_storage_by_owner_has_the_same_owner_label_as_other_metrics():
    with Broker() as broker:
        broker.override(TOPOLOGY["policies"], body=json.dumps({"properties": {"owner": "shop"}}))
        metrics = run("scan", broker.url, "--format", "prometheus", *options(FAST)).out
    assert set(re.findall(r'tidemark_owner_storage_bytes.*[{,](\w+)="shop"', metrics)) == {"subscription_owner"}
