"""Writes, edits and applies a cleanup plan for a fake broker."""

import contextlib
import json
import os
import pty
import re
import shlex
import subprocess
import time

import yaml

from support.fake_broker import Subscription, Topic, iso
from support.program import CLEANUP_BINARY, FAST, Daemon, options, run, run_cleanup
from support.waiting import TIMEOUT, wait_until

GB = 10**9
PODS = [
    f"web-6tqg7r5tvm-{suffix}" for suffix in ("blgsd", "x2k4p", "q9z7w")
]  # subscriptions of replaced pods; they form the group "web-*"
HOSTILE = [
    "two words",
    "two\nlines",
    "a+b",
    "50%off",
    "a%2Fb",
    "team/a",
    "back\\slash",
    "\u00e9t\u00e9 \u6f6e",
    "*",
    "~",
    "null",
    "p?force=true#s",
    "rtl\u202emark",
    "-f",
    ".",
    "..",
    " blank ",
    '" quoted "',
]
QUESTION = "Remove? [y]es, [n]o, [l]ist, [b]ack, [q]uit:"
CONFIRMATION = "Type 'yes' to continue:"


class LongTopic(Topic):
    """A topic with 20 closed ledgers of 1 GB and 100 entries each."""

    ids = (10, 29, 30)

    def mark_delete(self, subscription):
        return divmod(2999 - subscription.backlog, 100)

    def with_ledgers(self, body):
        return body | {
            "ledgers": [body["ledgers"][0] | {"ledgerId": i, "size": GB} for i in range(10, 30)] + body["ledgers"][2:]
        }

    def internal_stats(self):
        return self.with_ledgers(super().internal_stats()) | {"totalSize": 20 * GB}

    def internal_info(self):
        return self.with_ledgers(super().internal_info())


def abandoned(name, backlog=120, **more):
    return Subscription(name, backlog=backlog, idle_days=30, **more)


def suspect(name, minutes, backlog=120):
    """Returns a subscription that has had no consumer since a broker restart `minutes` ago."""
    reopened = {
        "state": "NoLedger",
        "cursorLedger": -1,
        "cursorLedgerLastEntry": -1,
        "lastLedgerSwitchTimestamp": iso(time.time() - 60 * minutes),
    }
    return Subscription(
        name,
        backlog=backlog,
        extra_cursor=reopened,
        extra_stats={"lastConsumedFlowTimestamp": 0, "lastMarkDeleteAdvancedTimestamp": 0},
    )


def live(backlog=3):
    return Subscription("live", consumers=1, backlog=backlog)


def partitions(count):
    return [Topic(f"parts-partition-{i}", abandoned("gone")) for i in range(count)]


def rolling_deployment():
    """Returns a topic on which the three pods free one ledger, and `report` then frees another."""
    return Topic("orders", *map(abandoned, PODS), abandoned("report", 50), live(0))


def cursors(plan):
    return [cursor for group in plan["remove"] for cursor in group["cursors"]]


def listed(plan):
    return sorted(cursor["subscription"] for cursor in cursors(plan))


def unwrapped(text):
    return " ".join(text.split())


def rows(text):
    """Returns the cells of each row of the tables in `text`, including their headers."""
    return [re.split(" {2,}", line) for line in text.splitlines() if re.match(r"\S.*\S {2,}\S", line)]


def before_removals(output):
    """Returns what `tidemark-cleanup --apply --yes` prints before it removes anything."""
    before, table, _ = output.partition("\nACTION ")
    assert table, output
    return before


def message(header):
    """Returns the raw response for a message with this header."""
    return b"HTTP/1.1 200 OK\r\n%s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n" % header


def last_command(output):
    """Returns the arguments of the tidemark-cleanup command in the last line."""
    program, *arguments = shlex.split(output.splitlines()[-1])
    assert program == "tidemark-cleanup", output
    return arguments


def save_history(broker, folder):
    with Daemon(broker.url, state__path=str(folder)) as daemon:
        wait_until(lambda: daemon.total("tidemark_state_last_write_timestamp_seconds") > 0, "the state is written")


def after_removal(broker, count, change):
    """Calls `change` before the broker responds to its removal number `count`."""
    remove = broker.remove

    def remove_and_change(path):
        response = remove(path)
        if len(broker.removed) == count:
            change()
        return response

    broker.remove = remove_and_change


class Terminal:
    """A running tidemark-cleanup that reads its answers from a terminal."""

    def __init__(self, process, keyboard, output):
        self.process, self._keyboard, self._output = process, keyboard, output

    def text(self):
        return unwrapped(self._output.read_text())

    def answer(self, *answers):
        os.write(self._keyboard, "".join(f"{answer}\n" for answer in answers).encode())

    def wait_for(self, text):
        wait_until(lambda: text in self.text() or self.process.poll() is not None, lambda: f"{text} in {self.text()}")
        assert text in self.text()

    def finish(self, *answers, code=0):
        """Returns the whole output. Any question after the last answer reads the end of the input."""
        self.answer(*answers)
        os.write(self._keyboard, b"\x04")
        assert self.process.wait(TIMEOUT) == code, self.text()
        return self.text()


class Cleanup:
    """A plan file for a fake broker."""

    def __init__(self, broker, folder):
        self.broker, self.file, self.log = broker, folder / "plan.yaml", folder / "plan.yaml.audit.jsonl"
        self.summary = ""

    def plan(self, *topics, arguments=(), approve=True, code=0):
        """Writes the plan, approves all of its groups if `approve` is true, and returns it. Keeps standard error in `summary`."""
        self.broker.topics = list(topics) or self.broker.topics
        result = run("plan", self.broker.url, "--out", self.file, *options(FAST), *arguments)
        assert result.code == code, result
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

    def apply(self, *arguments, removed=0, skipped=0, gone=0, failed=0, waiting=0, declined=0):
        """Applies the plan without prompts, checks the number of subscriptions with each outcome, and returns the output."""
        result = self.run("--apply", "--yes", *arguments)
        total = removed + skipped + gone + failed + waiting + declined
        unapproved = f", {waiting + declined} not approved" if waiting or declined else ""
        assert (
            f"\n{removed} of {total} removed{unapproved}, {skipped} skipped, {gone} already gone, {failed} failed\n"
            in result.out
        ), result
        assert "Approved: " not in result.out, result
        assert result.code == (1 if failed else 0), result
        return result.out

    @contextlib.contextmanager
    def terminal(self, *arguments):
        keyboard, terminal = pty.openpty()
        output = self.file.with_name("terminal.txt")
        command = [CLEANUP_BINARY, self.file, "--apply", "--wait", "0s", *arguments]
        with output.open("w") as out, subprocess.Popen(command, stdin=terminal, stdout=out, stderr=out) as process:
            try:
                yield Terminal(process, keyboard, output)
            finally:
                process.kill()
                os.close(keyboard)
                os.close(terminal)

    def review(self, *answers, arguments=(), code=0):
        """Applies the plan on a terminal, types `answers` at the prompts, checks the exit code, and returns the output."""
        with self.terminal(*arguments) as terminal:
            return terminal.finish(*answers, code=code)

    def assert_refused(self, message, *arguments, code=2):
        result = self.run("--apply", "--yes", *arguments)
        assert (result.code, len(result.err.splitlines()), self.broker.methods) == (code, 1, {"GET"}), result
        assert re.search(message, result.err), result

    def events(self):
        return [json.loads(line)["event"] for line in self.log.read_text().splitlines()]
