"""Follows docs/bookie-recovery.md on a cluster whose bookie is read-only and whose broker has restarted."""

import re
import subprocess

import pytest

from e2e.infra.client import Admin, Clients
from e2e.infra.stock import StockCluster
from support.program import ROOT, options, run, run_cleanup
from support.waiting import wait_until

pytestmark = pytest.mark.cluster

NAMESPACE = "acme/full"
TOPIC = f"persistent://{NAMESPACE}/clicks"


def settings_in_guide():
    guide = (ROOT / "docs/bookie-recovery.md").read_text()
    section = guide.split("## If topics cannot be read")[1].split("\n## ")[0]
    return dict(re.findall(r"`(\w+)=([\d.]+)`", section))


def fill(cluster):
    admin = Admin(cluster.brokers[0])
    admin.make_namespace(NAMESPACE)
    for topic in [TOPIC, *(f"{TOPIC}-{i}" for i in range(20))]:
        admin.make_topic(topic)
    admin.make_subscription(TOPIC, "trial")
    with Clients(cluster.brokers[0]) as clients:
        producer = clients.producer(TOPIC)
        for _ in range(1000):
            producer.send(bytes(500_000))
    cluster.bookies[0].restart()  # flushes the write cache
    # After a restart, a compaction needs 150 MB for the index, whatever the size of the entry logs.
    subprocess.run(["fallocate", "-l", "4G", cluster.disk_path(0) / "other"], check=True)
    cluster.resize_disk(0, usage=0.955)
    wait_until(lambda: cluster.bookies[0].status() == 0, "the bookie is read-only")


def test_guide_ends_the_outage_without_more_disk_space(version, tmp_path):
    with StockCluster(version, disks_mb=(6000,), brokers=1) as cluster:
        broker, bookie = cluster.brokers[0], cluster.bookies[0]
        target = [broker.url, *options(cluster.bookie_settings())]
        fill(cluster)
        broker.restart()

        blind = run("scan", *target, "--set", "poll.ledger_list_interval=1h", timeout=90)
        assert (
            blind.code == 1
            and "#if-topics-cannot-be-read" in blind.out
            and "in topics that could not be fully read" in blind.out
        ), blind
        assert f"closed ledgers on the bookies: {TOPIC} " in " ".join(blind.out.split())

        bookie.restart_with(**settings_in_guide())
        wait_until(
            lambda: not re.search("size of .* could not be read", run("scan", *target, "--all").out),
            "the topics are readable",
            120,
        )
        target += ["--topic", TOPIC, "--set", "poll.load_topics=true"]
        loaded = run("scan", *target)
        assert "trial" in loaded.out, loaded
        plan = tmp_path / "plan.yaml"
        planned = run("plan", *target, "--subscription", "trial", "--out", plan)
        assert planned.code == 0, planned
        plan.write_text(plan.read_text().replace("approved: false", "approved: true"))
        removed = run_cleanup(plan, "--apply", "--yes")
        assert removed.code == 0, removed

        bookie.restart_with(diskUsageThreshold=0.95, diskUsageWarnThreshold=0.9, diskUsageLwmThreshold=0.95)
        compacted = run_cleanup(
            "--url",
            broker.url,
            *options(cluster.bookie_settings()),
            "--apply",
            "--compact",
            "--yes",
            "--audit-log",
            tmp_path / "audit",
        )
        assert compacted.code == 0 and cluster.disk_usage(0) < 0.87, compacted
        with Clients(broker) as clients:
            clients.producer(TOPIC).send(b"written")
