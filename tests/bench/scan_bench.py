"""Compares `tidemark scan` with a curl and jq loop on a real broker. Run it with: tests/e2e/run.sh bench

Every topic has one subscription whose consumer left a backlog. Tidemark runs with default settings, except for
--abandoned-after, because the subscriptions are new. Exits with 1 if a leak is missed, the scan is too slow, or it
does not back off when the broker slows down.
"""

import argparse
import concurrent.futures
import json
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import threading
import time

from e2e.infra.client import Admin, Clients, receive
from e2e.infra.standalone import Standalone
from support.program import BINARY

NAMESPACE = "bench/leaks"
THRESHOLD = ("--abandoned-after", "1s")
FULL_CONCURRENCY = 32  # a scan without a backoff keeps up to 16 stats requests and 16 metadata requests in flight
MAX_SLOW_CONCURRENCY = 3
SLOW_SECONDS, PAUSE_SECONDS = 20, 0.4
SLOW_RUNS = 5  # single runs vary by a factor of four

# One request per topic. Unlike the scan, the loop reports neither ages nor reclaimable bytes.
LOOP = r"""
auth="Authorization: Bearer $PULSAR_TOKEN"
for topic in $(curl -sf -H "$auth" "$1/admin/v2/persistent/$2" | jq -r '.[]'); do
  curl -sfL -H "$auth" "$1/admin/v2/persistent/${topic#persistent://}/stats" |
    jq -r --arg topic "$topic" '.subscriptions[] | select(.consumers == [] and .msgBacklog > 0) | $topic'
done
"""


def for_each(function, items):
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        list(pool.map(function, items))


def create_leaks(broker, admin, count):
    topics = [f"persistent://{NAMESPACE}/topic-{i}" for i in range(count)]
    admin.make_namespace(NAMESPACE)
    with Clients(broker) as clients:

        def create(i):
            consumer = clients.subscribe(topics[i], "leftover")
            clients.publish(topics[i], 25, size=100 + i)  # fills one ledger and starts a second
            consumer.acknowledge(receive(consumer, 1)[0])
            consumer.close()

        for_each(create, range(count))
    admin.wait_loaded(topics, deadline=120)
    return set(topics)


def cpu_seconds(pid):
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")  # utime and stime in proc(5)


def measure(broker, name, *command):
    """Runs a command and prints its cost. Returns (elapsed seconds, standard output)."""

    def clocks():
        return time.monotonic(), os.times().children_user + os.times().children_system, cpu_seconds(broker.process.pid)

    before = clocks()
    output = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
    elapsed, client_cpu, broker_cpu = (end - start for start, end in zip(before, clocks()))
    print(f"{name:24}{elapsed:10.1f}{client_cpu:14.1f}{broker_cpu:14.1f}", flush=True)
    return elapsed, output


def require_all(name, found, topics):
    if missed := topics - set(found):
        sys.exit(f"{name} missed {len(missed)} of {len(topics)} leaking topics, for example {min(missed)}")


def measure_scan(broker, name, topics, *options):
    elapsed, output = measure(
        broker, name, BINARY, "scan", broker.url, *THRESHOLD, *options, "--format", "json", "--fail-on", "never"
    )
    require_all(
        name, (cursor["topic"] for cursor in json.loads(output)["cursors"] if cursor["state"] == "abandoned"), topics
    )
    return elapsed


def slow_down(process):
    """Suspends a process for most of SLOW_SECONDS, like back-to-back garbage collection pauses."""
    end = time.monotonic() + SLOW_SECONDS
    while time.monotonic() < end:
        process.send_signal(signal.SIGSTOP)
        time.sleep(PAUSE_SECONDS)
        process.send_signal(signal.SIGCONT)
        time.sleep(0.005)


def concurrency_during_slowdown(broker):
    """Slows the broker down during a recorded scan. Returns the mean number of requests in flight during that time."""
    slowdown = threading.Thread(target=slow_down, args=[broker.process])
    waited_ms = 0
    with subprocess.Popen([BINARY, "record", broker.url, "--out", "-"], stdout=subprocess.PIPE) as recorder:
        for number, line in enumerate(recorder.stdout):
            if number == 200:  # the scan has measured the normal latency
                slowdown.start()
            if slowdown.is_alive():
                waited_ms += json.loads(line).get("took_ms", 0)
    if recorder.returncode != 0 or waited_ms == 0 or slowdown.is_alive():
        sys.exit("the scan failed or ended before the slowdown did; if it ended early, increase --topics")
    return waited_ms / 1000 / SLOW_SECONDS  # Little's law


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", help="Pulsar version")
    parser.add_argument("--topics", type=int, default=1000)
    parser.add_argument("--min-speedup", type=float, default=3)
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # stop the broker on SIGTERM too
    with Standalone(arguments.version, auth=True) as broker:
        os.environ["PULSAR_TOKEN"] = broker.token
        admin = Admin(broker)
        topics = create_leaks(broker, admin, arguments.topics)
        # Warm up the broker's JIT compiler on every endpoint, so that the order of the runs favors neither tool.
        subprocess.run([BINARY, "scan", broker.url, "--fail-on", "never"], stdout=subprocess.DEVNULL, check=True)
        print(f"{'':24}{'Elapsed s':>10}{'Client CPU s':>14}{'Broker CPU s':>14}")
        measure(broker, "idle broker", "sleep", "5")
        scan_seconds = measure_scan(broker, "scan", topics)
        loop_seconds, output = measure(broker, "curl and jq loop", "bash", "-c", LOOP, "loop", broker.url, NAMESPACE)
        require_all("the loop", output.split(), topics)
        measure(broker, "plan", BINARY, "plan", broker.url, *THRESHOLD)
        measure(broker, "record", BINARY, "record", broker.url, "--out", "-")
        concurrencies = [concurrency_during_slowdown(broker) for _ in range(SLOW_RUNS)]
        token_file = broker.folder / "tenant-admin.token"
        token_file.write_text(broker.tokens.tenant_admin)
        measure_scan(broker, "scan as tenant admin", topics, "--tenant", "bench", "--token-file", token_file)
        # One topic stays loaded, because empty broker stats look like a broker that is still starting.
        unloaded = sorted(topics)[1:]
        for_each(admin.unload, unloaded)
        admin.wait_unloaded(unloaded, deadline=120)
        measure(broker, "idle broker", "sleep", "5")
        measure_scan(broker, "scan, topics unloaded", topics)
    concurrency = statistics.median(concurrencies)
    speedup = loop_seconds / scan_seconds
    print(
        f"Pulsar {arguments.version}, {len(topics)} leaking topics: scan is {speedup:.1f} times as fast as the loop "
        f"(required: {arguments.min_speedup:g})"
    )
    print(
        f"While the broker was slow, the scan kept {concurrency:.1f} of {FULL_CONCURRENCY} requests in flight (allowed: {MAX_SLOW_CONCURRENCY:g})"
    )
    print("That is the median of:", ", ".join(f"{one:.1f}" for one in concurrencies))
    return int(speedup < arguments.min_speedup or concurrency > MAX_SLOW_CONCURRENCY)


if __name__ == "__main__":
    sys.exit(main())
