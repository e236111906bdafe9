"""Writes, edits and applies a cleanup plan for a fake broker."""
import json
import re

import yaml

from support.fake_broker import Subscription, Topic
from support.program import FAST, options, run, run_cleanup

PODS = [f"web-6tqg7r5tvm-{suffix}" for suffix in ("blgsd", "x2k4p", "q9z7w")]  # leftovers of a rolling deployment


def abandoned(name, backlog=120, **more):
    return Subscription(name, backlog=backlog, idle_days=30, **more)


def live(backlog=3):
    return Subscription("live", consumers=1, backlog=backlog)


def partitions(count):
    return [Topic(f"parts-partition-{i}", abandoned("gone")) for i in range(count)]


class Cleanup:
    """A plan file for a fake broker."""

    def __init__(self, broker, folder):
        self.broker, self.file, self.log = broker, folder / "plan.yaml", folder / "plan.yaml.audit.jsonl"
        self.summary = ""

    def plan(self, *topics, arguments=(), approve=True):
        """Writes the plan, approves all of its entries if `approve` is true, and returns it. Keeps standard error in `summary`."""
        self.broker.topics = list(topics) or self.broker.topics
        result = run("plan", self.broker.url, "--out", self.file, *options(FAST), *arguments)
        assert result.code == 0, result
        self.summary = result.err
        if approve:
            self.file.write_text(self.file.read_text().replace("approved: false", "approved: true"))
        self.broker.requests.clear()
        return yaml.safe_load(self.file.read_text())

    def edit(self, pattern, replacement):
        text, count = re.subn(pattern, replacement, self.file.read_text(), count=1)
        assert count == 1
        self.file.write_text(text)

    def run(self, *arguments, **keywords):
        return run_cleanup(self.file, "--rate", "1000", "--wait", "0s", *arguments, **keywords)

    def apply(self, *arguments, removed=0, skipped=0, gone=0, failed=0, waiting=0):
        result = self.run("--apply", "--yes", *arguments)
        total = removed + skipped + gone + failed + waiting
        assert f"\n{removed} of {total} removed, {skipped} skipped, {gone} already gone, {failed} failed\n" in result.out, result
        assert not waiting or f"Waiting for approval: {waiting} subscription" in result.out, result
        assert result.code == (1 if failed else 0), result
        return result.out

    def assert_refused(self, message, *arguments, code=2):
        result = self.run("--apply", "--yes", *arguments)
        assert (result.code, len(result.err.splitlines()), self.broker.methods) == (code, 1, {"GET"}), result
        assert re.search(message, result.err), result

    def events(self):
        return [json.loads(line)["event"] for line in self.log.read_text().splitlines()]
