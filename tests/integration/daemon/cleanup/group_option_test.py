"""--group in `scan`, `plan` and the cleanup, and the forms in which a topic can be typed."""

import re
import shlex

import pytest

from integration.daemon.cleanup.plan_file import PODS, abandoned, listed, live
from support.fake_broker import Subscription, Topic
from support.program import run

IDLE = "web-6tqg7r5tvm-m4n8c"


@pytest.fixture(autouse=True)
def deployment(broker):
    idle = Subscription(IDLE, backlog=20, idle_days=2)
    broker.topics = [Topic("orders", *map(abandoned, PODS), idle, abandoned("web-admin"), abandoned("report"), live())]


def test_scan_lists_only_the_group(broker):
    report = run("scan", broker.url, "--group", "web-*", "--format", "json").json()
    assert {row["cursor"] for row in report["cursors"]} == {*PODS, IDLE}
    assert {row["cursor"] for row in report["findings"] if row["cursor"]} == {*PODS, IDLE}
    screen = run("scan", broker.url, "--group", "web-*").out
    assert "Subscriptions of 'web-*': 3 abandoned, 1 idle." in screen and "web-admin" not in screen, screen


def test_nightly_cleanup_of_a_group_leaves_its_idle_members(broker, cleanup):
    assert set(listed(cleanup.plan(approve=False))) >= set(PODS)
    assert listed(cleanup.plan(arguments=["--group", "web-*"], approve=False)) == sorted(PODS)
    cleanup.apply("--approve", "web-*", removed=3)
    assert {name for _, name in broker.removed} == set(PODS)


def test_idle_members_are_listed_on_request(broker, cleanup):
    plan = cleanup.plan(arguments=["--group", "web-*", "--include-idle"])
    assert listed(plan) == sorted([*PODS, IDLE])
    assert plan["selected_by"][:2] == ["--group=web-*", "--include-idle"]
    assert run("plan", broker.url, "--include-idle").code == 2


def test_group_that_is_gone_gives_an_empty_plan_and_a_note(cleanup):
    assert not cleanup.plan(arguments=["--group", "we*"])["remove"]
    assert "found no subscription in the group 'we*'" in cleanup.summary


def test_cleanup_selects_a_group_but_does_not_approve_it(broker, cleanup):
    cleanup.plan(approve=False)
    cleanup.run("--group", "web-*", "--apply", "--yes")
    assert broker.removed == []
    cleanup.apply("--group", "web-*", "--group", "report", "--approve", "*", removed=4)
    assert {name for _, name in broker.removed} == {*PODS, "report"}


@pytest.mark.parametrize("has_idle_member", [False, True])
def test_printed_command_names_the_group(broker, cleanup, monkeypatch, has_idle_member):
    monkeypatch.chdir(cleanup.file.parent)
    if not has_idle_member:
        broker.topics = [Topic("orders", *map(abandoned, PODS), live())]
    [command] = re.findall(r"(?m)^  tidemark (plan .*)", run("explain", "acme/shop", "web-*", broker.url).out)
    assert "--group 'web-*'" in command and ("--include-idle" in command) == has_idle_member
    assert run(*shlex.split(command)).code == 0
    assert (IDLE in cleanup.file.read_text()) == has_idle_member


@pytest.mark.parametrize("scheme", ["", "persistent://"])
@pytest.mark.parametrize("partition", ["", "-partition-1"])
def test_each_printed_form_of_a_topic_is_accepted(broker, cleanup, scheme, partition):
    broker.topics += [Topic(f"parts-partition-{i}", abandoned("gone"), first_ledger=100 * (i + 1)) for i in (0, 1)]
    topic = f"{scheme}acme/shop/parts{partition}"
    report = run("scan", broker.url, "--topic", topic, "--format", "json").json()
    assert {row["cursor"] for row in report["cursors"]} == {"gone"}
    assert run("explain", topic, "gone", broker.url).code == 0
    assert "gone" not in listed(
        cleanup.plan(arguments=[f"--set=silences.0.topic={topic}", "--set=silences.0.reason=x"])
    )
    for selection in (["--topic", topic], ["--select", topic, "gone"]):
        assert set(listed(cleanup.plan(arguments=selection))) == {"gone"}
    cleanup.plan()
    cleanup.apply("--topic", topic, removed=1)
