"""Compares the daemon with Prometheus on a real broker's topic-level metrics. Run it with: tests/e2e/run.sh prometheus

Every topic has three subscriptions and gets one message per interval. On one topic in fifty, a subscription has no consumer.
Tidemark, a Prometheus that stores all metrics and one that stores only three watch the broker side by side, at the same interval.
Then the broker's CPU time is measured with nothing attached, with Tidemark's defaults, and with one scrape of /metrics per interval.
Exits with 1 if one of them misses a leak or reports too many.
"""

import argparse
import contextlib
import dataclasses
import json
import pathlib
import re
import signal
import statistics
import subprocess
import sys
import time
import urllib.parse
import urllib.request

from bench.scan_bench import for_each
from e2e.infra.client import Admin, Clients, get
from e2e.infra.standalone import Standalone
from support.processes import free_ports, kill_group, start_process
from support.program import Daemon, parse_metrics

NAMESPACE = "bench/events"
INTERVAL_SECONDS = 15
WARM_UP_INTERVALS = 4
TOPICS_PER_LEAK = 50
LEAK_RULE = "pulsar_subscription_back_log > 0 and max_over_time(pulsar_subscription_consumers_count[8d]) == 0"
THREE_METRICS = "pulsar_subscription_back_log|pulsar_subscription_consumers_count|pulsar_storage_size"
# The broker's threads that serve HTTP and render the metrics, and those of the JIT compiler.
SERVING_THREADS, COMPILER_THREADS = ("pulsar-web", "prometheus"), ("C1 Compiler", "C2 Compiler")
BROKER_CONFIG = {
    "managedLedgerMaxEntriesPerLedger": 50_000,
    "retentionCheckIntervalInSeconds": 120,
    "statsUpdateFrequencyInSecs": INTERVAL_SECONDS,
}


@dataclasses.dataclass
class Cost:
    cpu_ms: float  # per interval
    peak_mb: float
    series: int
    leaks: int


def cpu_ms(process):
    """Returns the CPU time of the running threads. /proc/PID/stat counts in steps of 10 ms, which is too coarse."""
    return sum(cpu_ms_by_thread(process).values())


def cpu_ms_by_thread(process):
    """Returns the CPU time by (thread ID, thread name)."""
    used = {}
    for task in pathlib.Path(f"/proc/{process.pid}/task").iterdir():
        with contextlib.suppress(OSError):  # the thread has ended
            used[task.name, (task / "comm").read_text()] = int((task / "schedstat").read_text().split()[0]) / 1e6
    return used


def peak_mb(process):
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) * 1024 / 1e6


class Tidemark:
    def __init__(self, stack, broker):
        settings = {
            "poll.interval": f"{INTERVAL_SECONDS}s",
            "detect.abandoned_after": "90s",
            "state.path": broker.folder / "state",
        }
        self.daemon = stack.enter_context(Daemon(broker.url, defaults=settings))
        self.process = self.daemon.process

    def series_and_leaks(self):
        samples = parse_metrics(get(f"http://{self.daemon.address}/metrics"))
        leaks = sum(
            value
            for name, labels, value in samples
            if name == "tidemark_group_subscriptions" and labels["state"] == "abandoned"
        )
        return len(samples), int(leaks)


class Prometheus:
    def __init__(self, stack, broker, kept_metrics):
        [self.port] = free_ports(1)
        folder = broker.folder / f"prometheus-{self.port}"
        folder.mkdir()
        interval = f"{INTERVAL_SECONDS}s"
        job = {
            "job_name": "broker",
            "metrics_path": "/metrics/",
            "static_configs": [{"targets": [broker.url.removeprefix("http://")]}],
            "metric_relabel_configs": [{"action": "keep", "source_labels": ["__name__"], "regex": kept_metrics}],
        }
        config = {
            "global": {"scrape_interval": interval, "scrape_timeout": interval, "evaluation_interval": interval},
            "rule_files": ["rules.yml"],
            "scrape_configs": [job],
        }
        (folder / "prometheus.yml").write_text(json.dumps(config))
        (folder / "rules.yml").write_text(
            json.dumps({"groups": [{"name": "leaks", "rules": [{"record": "leak", "expr": LEAK_RULE}]}]})
        )
        command = [
            "prometheus",
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=data",
            f"--web.listen-address=127.0.0.1:{self.port}",
        ]
        self.process = start_process(command, folder, folder / "log")
        stack.callback(kill_group, self.process)

    def query(self, expression):
        response = get(f"http://127.0.0.1:{self.port}/api/v1/query?{urllib.parse.urlencode({'query': expression})}")
        [sample] = json.loads(response)["data"]["result"]
        return int(sample["value"][1])

    def series_and_leaks(self):
        return self.query("scrape_samples_post_metric_relabeling"), self.query("count(leak) or vector(0)")


class Workload:
    def __init__(self, broker, clients, topics):
        self.clients = clients
        self.producers, self.consumers = [], []
        self.leaks = len(range(0, topics, TOPICS_PER_LEAK))
        Admin(broker).make_namespace(NAMESPACE)
        for_each(self.add_topic, range(topics))

    def add_topic(self, number):
        topic = f"persistent://{NAMESPACE}/topic-{number}"
        consumers = [self.clients.live(topic, name) for name in ("billing", "search", "audit")]
        if number % TOPICS_PER_LEAK == 0:
            consumers.pop().close()
        self.consumers += consumers
        self.producers.append(self.clients.producer(topic))

    def run(self, intervals, action=lambda: None):
        start = time.monotonic()
        for interval in range(1, intervals + 1):
            for producer in self.producers:
                producer.send_async(b"x" * 200, lambda *_: None)
            action()
            time.sleep(max(0, start + interval * INTERVAL_SECONDS - time.monotonic()))


def measure(broker, workload, intervals):
    """Returns the Cost of each watcher, by name."""
    with contextlib.ExitStack() as stack:
        watchers = {
            "Tidemark": Tidemark(stack, broker),
            "Prometheus, all metrics": Prometheus(stack, broker, ".*"),
            "Prometheus, three metrics": Prometheus(stack, broker, THREE_METRICS),
        }
        workload.run(WARM_UP_INTERVALS)
        cpu_before = {name: cpu_ms(watcher.process) for name, watcher in watchers.items()}
        workload.run(intervals)
        used = {
            name: ((cpu_ms(watcher.process) - cpu_before[name]) / intervals, peak_mb(watcher.process))
            for name, watcher in watchers.items()
        }
        return {name: Cost(*used[name], *watcher.series_and_leaks()) for name, watcher in watchers.items()}


def scrape(broker):
    request = urllib.request.Request(
        broker.url + "/metrics/", headers={"Accept-Encoding": "gzip"}
    )  # as Prometheus asks
    with urllib.request.urlopen(request) as response:
        response.read()


def print_broker_cpu(name, broker, workload, intervals, action=lambda: None):
    serving, whole = [], []
    for _ in range(intervals):
        before = cpu_ms_by_thread(broker.process)
        workload.run(1, action)
        used = [(thread[1], ms - before.get(thread, 0)) for thread, ms in cpu_ms_by_thread(broker.process).items()]
        serving.append(sum(ms for thread, ms in used if thread.startswith(SERVING_THREADS)))
        whole.append(sum(ms for thread, ms in used if not thread.startswith(COMPILER_THREADS)))
    print(
        f"{name:26}{statistics.median(serving):6.0f} ms of the broker's CPU per interval in its HTTP and metrics threads, "
        f"{statistics.median(whole):.0f} ms in all but the JIT compiler"
    )


def compare_broker_cpu(broker, workload, intervals):
    print_broker_cpu("Nothing attached", broker, workload, intervals)
    with Daemon(broker.url, defaults={"poll.interval": f"{INTERVAL_SECONDS}s"}):
        workload.run(min(intervals, WARM_UP_INTERVALS))
        print_broker_cpu("Tidemark's poll", broker, workload, intervals)
    print_broker_cpu("One scrape of /metrics", broker, workload, intervals, lambda: scrape(broker))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", help="Pulsar version")
    parser.add_argument("--topics", type=int, default=2000)
    parser.add_argument("--intervals", type=int, default=12, help="how many intervals to measure after the warm-up")
    parser.add_argument("--only-broker-cpu", action="store_true", help="skip the comparison of the watchers")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # stop the broker on SIGTERM too
    subprocess.run(["prometheus", "--version"], check=True)
    with (
        Standalone(arguments.version, config=BROKER_CONFIG, quiet=True, heap_mb=3000) as broker,
        Clients(broker) as clients,
    ):
        workload = Workload(broker, clients, arguments.topics)
        costs = {} if arguments.only_broker_cpu else measure(broker, workload, arguments.intervals)
        compare_broker_cpu(broker, workload, max(1, arguments.intervals // 2))
    ours = costs.get("Tidemark")
    for name, cost in costs.items():
        print(
            f"{name:26}{cost.cpu_ms:6.0f} ms of CPU per interval ({cost.cpu_ms / ours.cpu_ms:.1f}x), {cost.peak_mb:.0f} MB ({cost.peak_mb / ours.peak_mb:.1f}x), "
            f"{cost.series} series ({cost.series / ours.series:.0f}x), {cost.leaks} of {workload.leaks} leaks"
        )
    return 0 if all(cost.leaks == workload.leaks for cost in costs.values()) else "wrong number of leaks"


if __name__ == "__main__":
    sys.exit(main())
