"""Measures what a user waits for with default settings, and what it costs a real broker. Run it with: tests/e2e/run.sh defaults

The broker uses ZooKeeper. Half of the topics are unloaded, and 30% have a leak. Only --abandoned-after is set, because the
subscriptions are new. Exits with 1 if a target is missed.
"""

import argparse
import contextlib
import functools
import json
import pathlib
import re
import signal
import statistics
import subprocess
import sys
import time
import types
import urllib.request
from string import ascii_lowercase

from bench.scan_bench import THRESHOLD, cpu_seconds, for_each
from e2e.infra.background import Background
from e2e.infra.client import Admin, Clients
from e2e.infra.standalone import Standalone
from support.program import BINARY, Daemon, run, run_cleanup
from support.waiting import wait_until

PER_NAMESPACE = 50
CROWD = 150  # leaks on one topic
CLEANED_TOPICS = 300  # in each cleanup during which the producer's latency is measured
MAX_LATENCY_RATIO = 2  # against another build
# The daemon reads a topic's metadata a second time if a cursor is under two minutes old, so no earlier poll is steady.
MIN_CURSOR_AGE_SECONDS = 125
STEADY_REQUESTS = (
    2 + 1 + 2 * 6
)  # the lists of brokers and bookies, the broker stats, and two for each sampled healthy topic
# Ledger rollovers and frequent statistics would dominate the producer's latency.
CONFIG = {
    "managedLedgerMaxEntriesPerLedger": 50_000,
    "retentionCheckIntervalInSeconds": 120,
    "statsUpdateFrequencyInSecs": 60,
}


class LatencyProbe(Background):
    """Sends 100 messages per second without waiting, so that a stall delays all of its messages. Appends milliseconds to `samples`."""

    def __init__(self, producer, samples):
        self.producer, self.samples = producer, samples
        super().__init__()

    def _run(self):
        while not self._end.wait(0.01):
            self.producer.send_async(
                b"x" * 200, lambda *_, sent=time.monotonic(): self.samples.append(1000 * (time.monotonic() - sent))
            )


class Bench:
    def __init__(self, broker, clients, topics):
        self.broker, self.clients, self.admin = broker, clients, Admin(broker)
        self.namespaces = [f"bench/ns-{n}" for n in range(topics // PER_NAMESPACE)]
        self.topics = [f"persistent://{ns}/topic-{i}" for ns in self.namespaces for i in range(PER_NAMESPACE)]
        self.unloaded = set(self.topics[1::2])
        self.leaks = {(topic, "leftover") for i, topic in enumerate(self.topics) if i % 20 < 6}
        self.consumers, self.missed = [], []

    def populate(self):
        def create(topic):
            if (topic, "leftover") in self.leaks:
                self.clients.subscribe(topic, "leftover").close()
                self.clients.publish(topic, 5)
                self.admin.unload(
                    topic
                )  # closes the ledger, because an unloaded topic reports no size for its last one
            self.clients.publish(topic, 5)
            if topic in self.unloaded:
                self.admin.unload(topic)
            else:
                self.consumers.append(self.clients.client.subscribe(topic, "live"))

        for ns in self.namespaces:
            self.admin.make_namespace(ns)
        for_each(create, self.topics)
        crowd = {(self.topics[0], f"export-1760000000{i:03}") for i in range(CROWD)}
        for_each(lambda leak: self.admin.make_subscription(*leak), crowd)
        self.leaks |= crowd
        self.wait_for_broker_stats(self.topics[0])

    def wait_for_broker_stats(self, topic):
        expected = set(self.admin.subscriptions(topic))
        wait_until(
            lambda: set(self.admin.broker_stats().get(topic, {}).get("subscriptions", [])) == expected,
            "current broker stats",
            180,
            every=3,
        )

    def requests(self):
        with urllib.request.urlopen(self.broker.url + "/metrics/") as response:
            return float(re.search(rb"^jetty_requests_total\S* (\S+)", response.read(), re.M)[1])

    @contextlib.contextmanager
    def measure(self, name):
        cost, requests = types.SimpleNamespace(), self.requests() + 1
        start, cpu = time.monotonic(), cpu_seconds(self.broker.process.pid)
        yield cost
        cost.seconds, cpu = time.monotonic() - start, cpu_seconds(self.broker.process.pid) - cpu
        cost.requests = self.requests() - requests
        print(f"{name:24}{cost.seconds:7.1f} s {cost.requests:7.0f} requests {cpu:7.1f} s of broker CPU")

    def require(self, name, value, at_most):
        print(f"  {name}: {value:.3g} (at most {at_most})")
        if value > at_most:
            self.missed.append(name)

    def scan(self, program=BINARY):
        return subprocess.check_output(
            [program, "scan", self.broker.url, *THRESHOLD, "--format", "json", "--fail-on", "never"]
        )

    def compare_latency(self, command, loads, runs):
        """`loads` has a function of the run's number for each build, ours first. The builds take turns, so that a change in the
        machine's speed affects all of them.
        """
        producer = self.clients.producer(f"persistent://{self.namespaces[0]}/probe")
        all_loads = {"idle broker": lambda _: time.sleep(5)} | loads
        percentiles = {name: [] for name in all_loads}
        for number in range(runs):
            for name, load in all_loads.items():
                samples = []
                with LatencyProbe(producer, samples):
                    load(number)
                percentiles[name].append(statistics.quantiles(samples, n=100, method="inclusive")[98])
        producer.close()
        for name, values in percentiles.items():
            print(
                f"Producer's 99th percentile latency, {command}, {name}: {statistics.median(values):.1f} ms (runs: {', '.join(f'{ms:.1f}' for ms in values)})"
            )
        ours, *others = loads
        for other in others:
            ratios = (mine / theirs for mine, theirs in zip(percentiles[ours], percentiles[other]))
            self.require(f"latency during a {command} / {other}", statistics.median(ratios), MAX_LATENCY_RATIO)

    def compare_scans(self, programs, runs):
        self.compare_latency("scan", {one: lambda _, one=one: self.scan(one) for one in programs}, runs)

    def compare_cleanups(self, programs, runs):
        """Each run of each build removes another subscription from the same loaded topics."""
        topics = self.topics[::2][:CLEANED_TOPICS]
        names = {
            (program, number): f"retired{ascii_lowercase[index]}{ascii_lowercase[number]}"
            for index, program in enumerate(programs)
            for number in range(runs)
        }
        for name in names.values():
            for_each(lambda topic, name=name: self.admin.make_subscription(topic, name), topics)
        self.wait_for_broker_stats(topics[-1])
        for (program, _), name in names.items():
            plan = [program, "plan", self.broker.url, *THRESHOLD, "--subscription", name]
            subprocess.run([*plan, "--out", self.broker.folder / name], check=True, stderr=subprocess.DEVNULL)

        def clean_up(program, number):
            plan_file = self.broker.folder / names[program, number]
            command = [f"{program}-cleanup", plan_file, "--approve", "*", "--apply", "--yes", "--wait", "0s"]
            start, output = time.monotonic(), subprocess.check_output(command, text=True)
            assert f"{len(topics)} of {len(topics)} removed" in output, output
            print(f"  {program}-cleanup removed {len(topics)} subscriptions in {time.monotonic() - start:.1f} s")

        self.compare_latency("cleanup", {one: functools.partial(clean_up, one) for one in programs}, runs)

    def measure_reads(self, plan_file):
        with self.measure("scan") as scan:
            report = json.loads(self.scan())
        found = {(cursor["topic"], cursor["cursor"]) for cursor in report["cursors"] if cursor["state"] == "abandoned"}
        self.require("wrong or missing leaks", len(found ^ self.leaks), 0)
        self.require("unknown topics", report["coverage"]["unknown"], 0)
        self.require("requests per topic", scan.requests / len(self.topics), 1.3)
        with contextlib.ExitStack() as stack:
            with self.measure("serve, until complete") as serve:
                daemon = stack.enter_context(Daemon(self.broker.url, defaults={}))
                wait_until(
                    lambda: daemon.values("tidemark_inspection_queue_length") == [0], "the first pass ends", 3600
                )
            self.require("time of serve / scan", serve.seconds / scan.seconds, 3)
            with self.measure("serve, the next poll") as steady:
                polls = daemon.total("tidemark_poll_duration_seconds_count")
                wait_until(
                    lambda: daemon.total("tidemark_poll_duration_seconds_count") > polls,
                    "the next poll ends",
                    180,
                    every=2,
                )
            self.require("requests of a steady poll", steady.requests, STEADY_REQUESTS)
            print(f"  peak memory: {daemon.peak_kb() / 1000:.0f} MB")
        with self.measure("plan") as plan:
            run("plan", self.broker.url, *THRESHOLD, "--out", plan_file, timeout=3600)
        self.require("requests of plan / scan", plan.requests / scan.requests, 1.75)
        self.require("plan lines per subscription", len(plan_file.read_text().splitlines()) / len(self.leaks), 3)
        loaded = {topic for topics in self.admin.call("GET", "broker-stats/bookieops").values() for topic in topics}
        self.require("topics loaded", len(loaded & self.unloaded), 0)

    def measure_cleanup(self, plan_file):
        with self.measure("cleanup of one topic") as cleanup:
            run_cleanup(plan_file, "--approve", "export-*", "--apply", "--yes", "--wait", "0s")
        self.require(
            "wrongly kept or removed", len(set(self.admin.subscriptions(self.topics[0])) ^ {"leftover", "live"}), 0
        )
        self.require("seconds per removal", cleanup.seconds / CROWD, 0.05)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", help="Pulsar version")
    parser.add_argument("--topics", type=int, default=1000)
    parser.add_argument(
        "--compare",
        nargs="*",
        default=[],
        metavar="BUILD_DIR",
        help="other builds, such as ../old/build/default, whose scan and cleanup are measured too",
    )
    parser.add_argument("--only-latency", action="store_true", help="measure only the producer's latency")
    parser.add_argument("--runs", type=int, default=5, help="how often each build's effect on the latency is measured")
    arguments = parser.parse_args()
    programs = [
        BINARY,
        *(str(pathlib.Path(one, "daemon", "tidemark").resolve(strict=True)) for one in arguments.compare),
    ]
    sys.stdout.reconfigure(line_buffering=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # stop the broker on SIGTERM too
    with (
        Standalone(arguments.version, config=CONFIG, quiet=True, heap_mb=3000, zookeeper=True) as broker,
        Clients(broker) as clients,
    ):
        bench = Bench(broker, clients, arguments.topics)
        bench.populate()
        bench.scan()  # warms up the broker's JIT compiler
        if not arguments.only_latency:
            time.sleep(MIN_CURSOR_AGE_SECONDS)
            bench.measure_reads(broker.folder / "plan.yaml")
            for program in programs[1:]:
                with bench.measure(f"scan by {program}"):
                    bench.scan(program)
            bench.measure_cleanup(broker.folder / "plan.yaml")
        bench.compare_scans(programs, arguments.runs)
        bench.compare_cleanups(programs, arguments.runs)
    return f"missed: {', '.join(bench.missed)}" if bench.missed else 0


if __name__ == "__main__":
    sys.exit(main())
