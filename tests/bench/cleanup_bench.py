#!/usr/bin/env python3
"""Measures the peak memory of applying a plan of 45,000 subscriptions to a fake broker. Exits with 1 above 300 MB."""

import os
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from bench.indexed_broker import IndexedBroker  # noqa: E402
from support.fake_broker import Subscription, Topic  # noqa: E402
from support.program import CLEANUP_BINARY, Folder, run  # noqa: E402

TOPICS, PER_TOPIC, MAX_MB = 900, 50, 300


def main():
    fixed = Subscription(
        "", backlog=120, idle_days=30
    ).stats()  # The timestamps would otherwise advance during the run.
    leaks = [Subscription(f"export-1760000000{i:03}", backlog=120, extra_stats=fixed) for i in range(PER_TOPIC)]
    topics = [Topic(str(i), *leaks, Subscription("live", consumers=1)) for i in range(TOPICS)]
    with IndexedBroker(topics) as broker, Folder() as folder:
        plan = folder.path / "plan.yaml"
        run("plan", broker.url, "--out", plan, timeout=600)
        command = [CLEANUP_BINARY, plan, "--approve", "export-*", "--apply", "--yes", "--rate", "10000", "--wait", "0s"]
        usage = os.wait4(subprocess.Popen(command, stdout=subprocess.DEVNULL).pid, 0)[2]
    peak_mb = usage.ru_maxrss * 1024 / 1e6
    print(f"Removed {len(broker.removed)} subscriptions with a peak RSS of {peak_mb:.0f} MB (allowed: {MAX_MB})")
    return int(len(broker.removed) != TOPICS * PER_TOPIC or peak_mb > MAX_MB)


if __name__ == "__main__":
    sys.exit(main())
