#!/usr/bin/env python3
"""Runs commands on a fake cluster of a usual size, and of ten times that size.

Usage: growth_bench.py [CASE...]
Exits with 1 if a command then needs over 15 times the CPU time, and at least 0.2 seconds.
"""

import contextlib
import json
import os
import pathlib
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from bench.indexed_broker import IndexedBroker  # noqa: E402
from support.fake_bookie import Bookie  # noqa: E402
from support.fake_broker import NAMESPACE, Subscription, Topic, iso, topic_name  # noqa: E402
from support.fake_scalable import Cursor, ScalableBroker, Segment  # noqa: E402
from support.program import BINARY, CLEANUP_BINARY, SET_CLOCK, Daemon, Folder, options  # noqa: E402
from support.prometheus import Prometheus, backfill  # noqa: E402
from support.proxies import hidden, tinyproxy  # noqa: E402

MAX_RATIO, MIN_SECONDS = 15, 0.2
RATES = {"poll.topic_requests_per_second": "10000", "poll.metadata_requests_per_second": "10000"}
DRY_RUN = ["plan.yaml", "--approve", "*", "--rate", "10000", "--wait", "0s"]
FIXED_TIMES = Subscription("", backlog=120, idle_days=30).stats()  # they would otherwise advance during a run


def subscriptions(leaks):
    leaked = [Subscription(f"export-176000000{i:04}", backlog=120, extra_stats=FIXED_TIMES) for i in range(leaks)]
    return [*leaked, Subscription("live", consumers=1)]


def leaky_topics(count):
    return [Topic(f"orders-{i}", *subscriptions(1)) for i in range(count)]


def cpu_seconds(*command, expect, **environment):
    """Runs a command, whose output must contain `expect`."""
    with open("output", "w+", encoding="utf-8") as output:
        process = subprocess.Popen(map(str, command), stdout=output, stderr=output, env={**os.environ, **environment})
        usage = os.wait4(process.pid, 0)[2]
        output.seek(0)
        text = output.read()
    assert expect in text, f"{command} did not print {expect!r}:\n{text[-2000:]}"
    return usage.ru_utime + usage.ru_stime


def plan(url, count, *arguments):
    command = [BINARY, "plan", url, "--out", "plan.yaml", *options(RATES), *arguments]
    return cpu_seconds(*command, expect=f"lists {count} subscription")


def one_topic(count):
    with IndexedBroker([Topic("orders", *subscriptions(count))]) as broker:
        with Daemon(broker.url, state__path=os.path.abspath("state"), poll__interval="3s") as daemon:
            daemon.wait_ready()
        plan(broker.url, count, "--state", "state")
        yield "dry run with history", cpu_seconds(CLEANUP_BINARY, *DRY_RUN, expect=f"Approved: {count} ")


class OffloadedTopic(Topic):
    def internal_stats(self):
        stats = super().internal_stats()
        for ledger in stats["ledgers"][:-1]:
            ledger["offloaded"] = True
        return stats


def offloaded(count):
    with IndexedBroker([OffloadedTopic("orders", *subscriptions(count))]) as broker:
        plan(broker.url, count)
        yield "dry run", cpu_seconds(CLEANUP_BINARY, *DRY_RUN, expect=f"Approved: {count} ")


def partitions(count):
    with IndexedBroker([Topic(f"orders-partition-{i}", *subscriptions(2)) for i in range(count)]) as broker:
        plan(broker.url, 2)
        yield "apply", cpu_seconds(CLEANUP_BINARY, *DRY_RUN, "--apply", "--yes", expect="0 failed")
        assert len(broker.removed) == 2 * count


def unloaded(count):
    with IndexedBroker([Topic(f"orders-{i}", subscriptions(1)[0], parked=True) for i in range(count)]) as broker:
        broker.loaded = set()
        yield "plan", plan(broker.url, count)
        yield "dry run", cpu_seconds(CLEANUP_BINARY, *DRY_RUN, expect=f"Approved: {count} ")


def scalable(count):
    topics = {f"orders-{i}": [Segment(n, Cursor("gone", backlog=50)) for n in range(4)] for i in range(count)}
    with ScalableBroker(topics) as broker:
        command = [BINARY, "scan", broker.url, "--format", "json", *options(RATES)]
        yield "scan", cpu_seconds(*command, expect=f"topic://{NAMESPACE}/orders-{count - 1}")


def proxy(count):
    with IndexedBroker(leaky_topics(count)) as broker, tinyproxy(pathlib.Path.cwd()) as url:
        broker.brokers = [hidden(broker.authority)]
        yield "plan", plan(hidden(broker.url), count, f"--set=clusters.0.proxy_url={url}")


def selections(count):
    topics = leaky_topics(count)
    owners = [{"topic": f"{NAMESPACE}/{topic.local}", "owner": f"team-{i % 2}"} for i, topic in enumerate(topics)]
    pathlib.Path("config.yml").write_text(json.dumps({"owners": owners}))
    each = [f"{NAMESPACE}/{topic.local}" for topic in topics[::2]]
    with IndexedBroker(topics) as broker:
        yield "plan --owner", plan(broker.url, len(each), "--config", "config.yml", "--owner", "team-0")
        yield "plan --topic", plan(broker.url, len(each), *(f"--topic={name}" for name in each))
        words = [word for name in each for word in ("--select", name, "export-*")]
        yield "plan --select", plan(broker.url, len(each), *words)


def bookies(count):
    """Before each compaction, all bookies are checked again. So this compares the cost of one compaction."""
    with contextlib.ExitStack() as stack:
        broker = stack.enter_context(IndexedBroker([]))
        urls = [stack.enter_context(Bookie(80)).url for _ in range(count)]
        pathlib.Path("config.yml").write_text(
            json.dumps({"clusters": [{"url": broker.url, "bookies": {"urls": urls}}]})
        )
        command = [CLEANUP_BINARY, "--url", broker.url, "--config", "config.yml", "--compact", "--apply", "--yes"]
        yield (
            "one compaction",
            cpu_seconds(*command, expect="20%", LD_PRELOAD=SET_CLOCK, TIDEMARK_SKIP_SLEEPS="1") / count,
        )


def topics_with_history_in_prometheus(count):
    """Only a Prometheus in the current folder knows that the subscriptions were last used nine hours ago."""
    now, hour = int(time.time()), 3600
    topics = [Topic(f"orders-{i}", Subscription("gone", backlog=120)) for i in range(count)]
    values = dict.fromkeys(["consumers_count", "last_consumed_timestamp", "last_mark_delete_advanced_timestamp"], 0)
    values.update(back_log=120, last_consumed_flow_timestamp=1000 * (now - 9 * hour))
    backfill(
        pathlib.Path.cwd(),
        (
            (
                f"pulsar_subscription_{name}",
                {"cluster": "fake", "namespace": NAMESPACE, "topic": topic_name(topic.local), "subscription": "gone"},
                [(at, value) for at in range(now - 7 * hour, now - 360, 120)],
            )
            for name, value in values.items()
            for topic in topics
        ),
    )
    for topic in topics:
        topic.subscriptions[0].extra_stats = {clock: 0 for clock in FIXED_TIMES if clock.startswith("last")}
        topic.subscriptions[0].extra_cursor = {"lastLedgerSwitchTimestamp": iso(now - 300), "state": "NoLedger"}
    return topics


def history(count):
    topics = topics_with_history_in_prometheus(count)
    with IndexedBroker(topics) as broker, Prometheus(pathlib.Path.cwd(), []) as prometheus:
        prometheus.wait_for("vector(1)")
        settings = options({**RATES, "detect.abandoned_after": "5h", "restore.timeout": "100s"})
        command = [BINARY, "scan", broker.url, "--prometheus", prometheus.url, *settings]
        yield "scan", cpu_seconds(*command, expect=f"Subscriptions: {count} abandoned")


USUAL_SIZES = {
    one_topic: 500,
    offloaded: 300,
    partitions: 200,
    unloaded: 300,
    scalable: 100,
    proxy: 300,
    selections: 200,
    bookies: 30,
    history: 200,
}


def measure(case, size):
    with Folder() as folder, contextlib.chdir(folder.path):
        return dict(case(size))


def main():
    is_linear = True
    for case, size in USUAL_SIZES.items():
        if sys.argv[1:] and case.__name__ not in sys.argv[1:]:
            continue
        small, large = measure(case, size), measure(case, 10 * size)
        for command, seconds in large.items():
            ratio = seconds / small[command]
            print(
                f"{case.__name__}, {command}: {seconds:.2f} s for {10 * size:,}, {ratio:.1f} times as much", flush=True
            )
            is_linear &= ratio <= MAX_RATIO or seconds < MIN_SECONDS
    return int(not is_linear)


if __name__ == "__main__":
    sys.exit(main())
