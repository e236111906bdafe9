#!/usr/bin/env python3
"""Counts the round trips of each command, with default settings, on fake servers that delay every request by 30 ms.

The shapes compare `scan`, `plan` and the cleanup with a plain loop over the admin API. A speed of 2 means half of the
loop's round trips. The other cases time one command each. TIDEMARK_BUILD_DIR selects the build.
Exits with 1 if a command is slower than the loop, or the cleanup sends too many requests.
"""

import argparse
import collections
import contextlib
import functools
import json
import os
import pathlib
import pty
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from bench.distant_cluster import (  # noqa: E402
    DELAY_SECONDS,
    DistantBookie,
    Relay,
    RequestLog,
    TrimmedTopic,
    distant_cluster,
    run_plain_loop,
)
from bench.growth_bench import topics_with_history_in_prometheus  # noqa: E402
from bench.large_cluster import LargeCluster  # noqa: E402
from bench.scale_bench import fast_settings, serving  # noqa: E402
from support.fake_broker import NAMESPACE, Subscription  # noqa: E402
from support.program import BINARY, CLEANUP_BINARY, SET_CLOCK, Daemon, Folder  # noqa: E402
from support.prometheus import Prometheus  # noqa: E402
from support.waiting import wait_until  # noqa: E402

TOPICS = 200
MAX_READS_PER_TOPIC, MAX_REQUESTS_PER_TOPIC_WITH_QUESTIONS = 15, 22
APPROVE_ALL = (CLEANUP_BINARY, "plan.yaml", "--approve", "*")
# These timestamps would otherwise advance during a run.
LAST_USE = {key: value for key, value in Subscription("", idle_days=30).stats().items() if key.endswith("Timestamp")}


def leaky_topic(number, names=("audit",), local=None, ns=NAMESPACE, is_loaded=True):
    last_use = LAST_USE if is_loaded else dict.fromkeys(LAST_USE, 0)  # A load resets the timestamps.
    subscriptions = [Subscription(name, backlog=120, extra_stats=last_use) for name in names]
    if is_loaded:
        subscriptions.append(Subscription("live", consumers=1, backlog=3))
    local = local or f"orders-{number}"
    return TrimmedTopic(local, *subscriptions, first_ledger=10 * (number + 1), ns=ns, parked=not is_loaded)


def crowded_topic(number):
    return leaky_topic(number, [f"export-17600{number}{i:04}" for i in range(200)])


def topic_in_small_namespace(number):
    return leaky_topic(number, ns=f"acme/team-{number // 2}")


# The function that makes a topic from its number, the number of topics, and the options of distant_cluster().
SHAPES = {
    "one-name": (leaky_topic, TOPICS, {}),
    "proxy": (leaky_topic, TOPICS, {"behind_proxy": True}),
    "half-unloaded": (lambda number: leaky_topic(number, is_loaded=number % 2 == 0), TOPICS, {}),
    "partitions": (lambda n: leaky_topic(n, local=f"orders-{n // 10}-partition-{n % 10}"), TOPICS, {}),
    "three-brokers": (leaky_topic, TOPICS // 2, {"brokers": 3}),
    "crowded-topics": (crowded_topic, 3, {}),
    "small-namespaces": (topic_in_small_namespace, TOPICS, {}),
}


def run(*command, stdin=subprocess.DEVNULL, **environment):
    """Returns the output and the resource usage of a command, which must succeed."""
    with open("output", "w+", encoding="utf-8") as output:
        process = subprocess.Popen(command, stdin=stdin, stdout=output, stderr=output, env=os.environ | environment)
        _, status, usage = os.wait4(process.pid, 0)
        output.seek(0)
        text = output.read()
    assert status == 0, f"{command} failed:\n{text[-2000:]}"
    return text, usage


def measure(name, log, action):
    """Prints the cost of `action()`, and returns its requests."""
    log.clear()
    start = time.monotonic()
    action()
    seconds = time.monotonic() - start
    print(f"  {name:24}{log.round_trips():6} round trips {len(log):6} requests {seconds:6.1f} s", flush=True)
    return RequestLog(log)


def measure_command(name, log, *command, **keywords):
    return measure(name, log, lambda: run(*command, **keywords))


def compare_with_loop(shape):
    """Yields the name and the value of each figure."""
    make_topic, count, layout = SHAPES[shape]

    def new_cluster():
        return distant_cluster([make_topic(number) for number in range(count)], **layout)

    with new_cluster() as broker:
        reading = measure("loop, only reading", broker.log, lambda: run_plain_loop(broker.url, removes=False))
        loop = measure("loop", broker.log, lambda: run_plain_loop(broker.url, removes=True))
        leftovers = sorted(broker.removed)
    with new_cluster() as broker:
        scan = measure_command("scan", broker.log, BINARY, "scan", broker.url, "--fail-on", "never")
        plan = measure_command("plan", broker.log, BINARY, "plan", broker.url, "--out", "plan.yaml")
        dry_run = measure_command("dry run", broker.log, *APPROVE_ALL)
        apply = measure_command("--apply --yes", broker.log, *APPROVE_ALL, "--apply", "--yes")
        assert sorted(broker.removed) == leftovers, "the cleanup and the loop removed different subscriptions"
    yield "speed of a dry run", loop.round_trips() / dry_run.round_trips()
    yield "speed of --apply --yes", loop.round_trips() / apply.round_trips()
    if count >= TOPICS // 2:  # The other figures of a few topics would show only the fixed costs.
        yield "speed of scan", reading.round_trips() / scan.round_trips()
        yield "speed of plan", reading.round_trips() / plan.round_trips()
        if len({make_topic(number).ns for number in range(count)}) == 1:  # Each namespace has requests of its own.
            yield "reads per topic of --apply --yes", apply.reads() / count


def questions():
    """Every topic has a leftover of each group, and the user approves each group on a terminal."""
    count = 40
    for names in (["audit"], ["audit", "billing", "search"]):
        with distant_cluster([leaky_topic(number, names) for number in range(count)]) as broker:
            run(BINARY, "plan", broker.url, "--out", "plan.yaml")
            keyboard, terminal = pty.openpty()
            os.write(keyboard, b"y\n" * len(names) + b"yes\n\x04")
            command = (CLEANUP_BINARY, "plan.yaml", "--apply")
            requests = measure_command(f"groups: {len(names)}", broker.log, *command, stdin=terminal)
            os.close(keyboard)
            os.close(terminal)
            assert len(broker.removed) == count * len(names)
        yield "requests per topic with questions", len(requests) / count


def small_commands():
    """600 topics in 300 namespaces, on three brokers."""
    with distant_cluster([topic_in_small_namespace(number) for number in range(600)], brokers=3) as broker:
        measure_command("check", broker.log, BINARY, "check", broker.url)
        measure_command("explain", broker.log, BINARY, "explain", "acme/team-0/orders-1", "audit", broker.url)
        measure_command("record", broker.log, BINARY, "record", broker.url, "--out", "cluster.ndjson")
    return ()


def notice():
    """200 topics in 100 namespaces."""
    with (
        distant_cluster([topic_in_small_namespace(number) for number in range(TOPICS)]) as broker,
        Daemon(broker.url, poll__interval="1h") as daemon,
    ):
        daemon.wait_ready(deadline=120)
        daemon.log_text = lambda: ""
        run(BINARY, "plan", broker.url, "--daemon", f"http://{daemon.address}", "--out", "plan.yaml")
        command = (*APPROVE_ALL, "--daemon", f"http://{daemon.address}", "--notice", "30d", "--apply", "--yes")
        measure_command("--notice", broker.log, *command)
        assert len(broker.properties) == TOPICS // 2 and not broker.removed
    return ()


def compact():
    """Twelve bookies, whose compactions end at once. The pauses of the cleanup are skipped."""
    with distant_cluster([leaky_topic(0)]) as broker, contextlib.ExitStack() as stack:
        bookies = [stack.enter_context(DistantBookie(80)) for _ in range(12)]
        for bookie in bookies:
            bookie.log = broker.log
        cluster = {"url": broker.url, "bookies": {"urls": [bookie.url for bookie in bookies]}}
        pathlib.Path("config.yml").write_text(json.dumps({"clusters": [cluster]}))
        command = (CLEANUP_BINARY, "--url", broker.url, "--config", "config.yml", "--compact", "--apply", "--yes")
        measure_command("--compact", broker.log, *command, LD_PRELOAD=SET_CLOCK, TIDEMARK_SKIP_SLEEPS="1")
        assert all(bookie.usage == [bookie.usage_after] for bookie in bookies)
    return ()


def prometheus():
    """Counts only the queries for the history of 1,000 idle subscriptions."""
    count = 1000
    with (
        distant_cluster(topics_with_history_in_prometheus(count)) as broker,
        Prometheus(pathlib.Path.cwd(), []) as server,
        Relay(server.url, RequestLog()) as relay,
    ):
        server.wait_for("vector(1)")

        def scan():
            output, _ = run(
                BINARY, "scan", broker.url, "--prometheus", relay.url, "--abandoned-after=5h", "--fail-on=never"
            )
            assert f"{count} abandoned" in output.replace(",", ""), output[-2000:]

        measure("scan --prometheus", relay.log, scan)
    return ()


def large_daemon():
    """Counts only the requests to a daemon with 140,000 topics, of which 2% have a leak."""
    cluster = LargeCluster(140_000, 0, changing=0, abandoned=0.02, whole_topics=False, in_flight=False, polls=100)
    for broker in cluster.brokers:
        broker.override("(?!.*broker-stats/topics).*", delay=DELAY_SECONDS)
    leaking = next(n for n in range(cluster.total) if cluster.has_leak(n) and not cluster.is_partition(n))
    url, topic = cluster.brokers[0].url, cluster.name(leaking)
    commands = {
        "explain": (BINARY, "explain", topic, cluster.subscriptions(leaking, 0)[-1][0], url),
        "plan --namespace": (BINARY, "plan", url, "--namespace", topic.split("/", 2)[2].rpartition("/")[0]),
        "scan": (BINARY, "scan", url, "--fail-on", "never"),
    }
    with (
        serving(cluster),
        Daemon(url, defaults=fast_settings(cluster), poll__interval="1h") as daemon,
        Relay(f"http://{daemon.address}", RequestLog()) as relay,
    ):
        wait_until(lambda: daemon.get("/-/ready")[0] == 200, "the first poll ends", 1800, every=1)
        daemon.log_text = lambda: ""

        def run_with_daemon(command):
            _, usage = run(*command, "--daemon", relay.url)
            print(f"  {usage.ru_utime + usage.ru_stime:.1f} s of CPU, peak RSS {usage.ru_maxrss * 1024 / 1e6:.0f} MB:")

        for name, command in commands.items():
            measure(name, relay.log, functools.partial(run_with_daemon, command))
    return ()


CASES = {shape: functools.partial(compare_with_loop, shape) for shape in SHAPES} | {
    case.__name__.replace("_", "-"): case
    for case in (questions, small_commands, notice, compact, prometheus, large_daemon)
}
MAXIMUMS = {
    "reads per topic of --apply --yes": MAX_READS_PER_TOPIC,
    "requests per topic with questions": MAX_REQUESTS_PER_TOPIC_WITH_QUESTIONS,
}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cases", nargs="*", help=f"{', '.join(CASES)}; by default all but large-daemon")
    cases = parser.parse_args().cases or [case for case in CASES if case != "large-daemon"]
    if unknown := set(cases) - set(CASES):
        parser.error(f"unknown case: {min(unknown)}")
    figures = collections.defaultdict(list)
    for case in cases:
        print(case, flush=True)
        with Folder() as folder, contextlib.chdir(folder.path):
            for name, value in CASES[case]():
                figures[name].append((value, case))
    has_missed = False
    for name, values in figures.items():
        worst, case = max(values) if name in MAXIMUMS else min(values)
        is_met = worst <= MAXIMUMS[name] if name in MAXIMUMS else worst >= 1
        print(f"Worst {name}: {worst:.2f} ({case}){'' if is_met else ', which misses the limit'}")
        has_missed |= not is_met
    return int(has_missed)


if __name__ == "__main__":
    sys.exit(main())
