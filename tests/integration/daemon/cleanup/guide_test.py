"""Runs the commands of the cleanup guide as they are printed, and compares the reference with real files."""

import json
import os
import pathlib
import re
import subprocess

import pytest

from integration.daemon.cleanup.daemon_setup import Polled, notice
from integration.daemon.cleanup.plan_file import QUESTION, abandoned, cursors, live
from support.daily_topic import DailyTopic
from support.fake_broker import Subscription, Topic
from support.program import BINARY, ROOT, run
from support.waiting import TIMEOUT

GUIDE = (ROOT / "docs/cleanup.md").read_text()
STOREFRONTS = [f"storefront-6tqg7r5tvm-{suffix}" for suffix in ("blgsd", "x2k4p", "q9z7w")]


class TrimmedTopic(DailyTopic):
    """Deletes its closed ledgers with its last backlog, so that the cleanup need not wait for that."""

    def internal_info(self):
        info = super().internal_info()
        if any(subscription.backlog > 100 for subscription in self.subscriptions):
            return info
        return info | {"ledgers": info["ledgers"][-1:]}


def blocks(heading, language="sh"):
    section = GUIDE.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```", section)


@pytest.fixture
def shell(broker, tmp_path):
    """A function that runs a block of the guide against a cluster with three owners, and returns its output."""
    leaks = [
        ("team-data", "analytics/events", "clicks", 0.15, ["debug-anna"]),
        ("team-data", "analytics/events", "views", 0.1, ["test"]),
        ("team-data", "ml/features", "updates", 0.05, ["flink-poc"]),
        ("team-finance", "finance/books", "invoices", 0.1, ["test"]),
        ("team-catalog", "shop/catalog", "prices", 0.1, STOREFRONTS),
        ("team-catalog", "shop/catalog", "stock", 0.1, ["storefront-admin"]),
    ]
    broker.topics = [
        TrimmedTopic(
            topic,
            *[Subscription(name, backlog=1990, idle_days=20, properties={"owner": owner}) for name in names],
            ns=ns,
            gb=gb,
            first_ledger=100 * number,
        )
        for number, (owner, ns, topic, gb, names) in enumerate(leaks, 1)
    ]

    def paste(block, answer=""):
        done = subprocess.run(
            ["sh", "-ec", block.replace("http://BROKER:8080", broker.url)],
            cwd=tmp_path,
            env={**os.environ, "PATH": f"{pathlib.Path(BINARY).parent}:{os.environ['PATH']}"},
            input=answer,
            capture_output=True,
            text=True,
            timeout=TIMEOUT,
        )
        assert done.returncode == 0, done
        return done.stdout

    return paste


def test_owner_gets_a_list_with_one_command_and_two_more_apply_the_answer(shell, broker):
    listing, applying = blocks("Ask the owners")
    message = shell(listing)
    assert [name for name in ("debug-anna", "flink-poc", "invoices") if name in message] == ["debug-anna", "flink-poc"]
    shell(applying, answer="yes\n")
    assert sorted(broker.removed) == [("clicks", "debug-anna"), ("views", "test")]


@pytest.mark.usefixtures("shell")
def test_prompt_is_as_documented(cleanup):
    cleanup.plan(arguments=["--topic", "shop/catalog/prices"], approve=False)
    with cleanup.terminal() as terminal:
        terminal.wait_for(QUESTION)
        shown = cleanup.file.with_name("terminal.txt").read_text()
    [documented] = blocks("Approve", "text")
    assert GUIDE.count("```text") == 1, "Compare each screen of the guide with the program."
    printed = [line.rstrip() for line in shown.splitlines()]
    assert [line for line in documented.splitlines() if line not in printed] == [], shown


@pytest.mark.parametrize(
    "script", [re.search(r"(?s)```sh\n(.*?)```", GUIDE)[1], blocks("Run on a schedule")[0]], ids=["first", "cron"]
)
def test_nightly_cleanup_announces_one_group_and_removes_it_when_it_is_due(shell, broker, script):
    with Polled(broker) as daemon:
        script = f"export TIDEMARK_DAEMON={daemon.named[1]}\n{script}".replace("30d", "5d")  # the leaks are 20 days old
        shell(script)
        assert (broker.removed, list(broker.properties)) == ([], ["shop/catalog"])
        broker.properties["shop/catalog"] = dict.fromkeys(broker.properties["shop/catalog"], notice(6, period=5))
        for _ in range(2):
            shell(script)
            assert sorted(broker.removed) == [("prices", name) for name in sorted(STOREFRONTS)]


def test_reference_names_every_key_of_the_plan_its_json_and_the_audit_log(cleanup, broker):
    pods = [abandoned(name, properties={"owner": "team-a"}) for name in STOREFRONTS]
    plan = cleanup.plan(Topic("orders", *pods, abandoned("old")), Topic("orders-DLQ", abandoned("review"), live()))
    document = run("plan", broker.url, "--format", "json").json()
    cleanup.apply(removed=4)
    entries = [json.loads(line) for line in cleanup.log.read_text().splitlines()]
    objects = [plan, *plan["remove"], *cursors(plan), *plan["skipped"], *entries]
    objects += [document, *document["groups"], *document["remove"], *document["skipped"]]
    documented = set(re.findall(r"`(\w+)[`:]", (ROOT / "docs/reference/plan.md").read_text()))
    assert {key for one in objects for key in one} - documented == set()
