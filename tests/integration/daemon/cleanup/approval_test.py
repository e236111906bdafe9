"""Which plan entries start as approved, how a person approves the others, and what tidemark-cleanup then removes."""
import json
import os
import pty
import subprocess
import time

import pytest
import yaml

from integration.daemon.cleanup.plan_file import PODS, abandoned, live
from support.fake_broker import DAY, TOPIC_PATHS, Subscription, Topic, iso, topic_name, topic_path
from support.openapi import Api
from support.program import CLEANUP_BINARY, FAST, options, run, scan
from support.waiting import TIMEOUT

MAY_RETURN, ESTIMATE, DELAYED = "job may return", "age is an estimate", "delayed messages"
DELETES_TOPIC = "delete the topic with its schema, permissions and policies"
RESET = {"readPosition": "10:80"}  # the first unacknowledged message of abandoned()
NEVER_ACKNOWLEDGED = {"lastMarkDeleteAdvancedTimestamp": 1000, "lastExpireTimestamp": 1000}  # moved only by the TTL


def named(names, **more):
    return [abandoned(name, **more) for name in names]


def rolling_deployment():
    """Returns a topic on which the three pods free one ledger, and `report` then frees another."""
    return Topic("orders", *named(PODS), abandoned("report", 50), live(0))


def approvals(plan):
    return {entry["subscription"]: entry["approved"] for entry in plan["remove"]}


# The subscriptions without a consumer, and a phrase for each risk that all of them must have.
DEFAULTS = {
    "three pods": (named(PODS), []),
    "three UUIDs": (named(f"job-{i}f2b8c1e-9d4a-4e7b-a1c3-5f6e7d8c9b0a" for i in range(3)), []),
    "three timestamps": (named(f"export-176000000{i}123" for i in range(3)), []),
    "two pods": (named(PODS[:2]), [MAY_RETURN]),
    "stable names": (named(["billing", "test", "flink-orders"]), [MAY_RETURN]),
    "ordinals": (named(f"worker-{i}" for i in range(3)), [MAY_RETURN]),
    "unconfirmed age": (named(PODS, extra_cursor=RESET), [ESTIMATE]),
    "delayed messages": (named(PODS, extra_stats={"msgDelayed": 5}), [DELAYED]),
    "no backlog": (named(PODS, backlog=0), [ESTIMATE, "frees nothing"]),
    "never acknowledged": (named(["history"], extra_stats=NEVER_ACKNOWLEDGED), [MAY_RETURN, "never have acknowledged"]),
}


@pytest.mark.parametrize("case", DEFAULTS)
def test_entry_starts_as_approved_only_without_a_risk(cleanup, broker, case):
    subscriptions, risks = DEFAULTS[case]
    plan = cleanup.plan(Topic("orders", *subscriptions, live()), approve=False)
    assert approvals(plan) == {subscription.name: not risks for subscription in subscriptions}
    for entry in plan["remove"]:
        actual = entry.get("risks", [])
        assert len(actual) == len(risks) and all(phrase in risk for phrase, risk in zip(risks, actual)), entry
    cleanup.apply(**{"waiting" if risks else "removed": len(subscriptions)})
    assert len(broker.removed) == (0 if risks else len(subscriptions))


@pytest.mark.parametrize("deletes, waiting", [("true", 1), ("false", 0)])
def test_last_subscription_needs_approval_if_the_broker_deletes_the_topic(cleanup, broker, deletes, waiting):
    broker.configuration["brokerDeleteInactiveTopicsEnabled"] = deletes
    plan = cleanup.plan(Topic("orders", *named(PODS)), approve=False)
    assert [DELETES_TOPIC in entry["risks"][0] for entry in plan["remove"] if not entry["approved"]] == [True] * waiting
    cleanup.apply(removed=3 - waiting, waiting=waiting)


def test_approved_and_waiting_bytes_follow_an_edit(cleanup, broker):
    cleanup.plan(rolling_deployment(), approve=False)
    totals = "Approved: 3 subscriptions, freeing 20.0 kB. Waiting for approval: 1 subscription, freeing 20.0 kB more."
    for text in (cleanup.summary, cleanup.file.read_text(), cleanup.run().out):
        assert totals in text
    document = run("plan", broker.url, "--json", *options(FAST)).json()
    assert (document["approved_bytes"], document["unapproved_bytes"]) == (20000, 20000)

    cleanup.edit("approved: false", "approved: true")
    assert "Approved: 4 subscriptions, freeing 40.0 kB. Waiting for approval: 0 subscriptions, freeing 0 B more." in cleanup.run().out
    cleanup.edit(rf'({PODS[0]}"\s+approved: )true', r"\1false")  # This pod now keeps both ledgers.
    totals = "Approved: 3 subscriptions, freeing 0 B. Waiting for approval: 1 subscription, freeing 40.0 kB more."
    assert totals in cleanup.run().out
    assert totals in cleanup.apply(removed=3, waiting=1)
    assert [subscription.name for subscription in broker.topics[0].subscriptions] == [PODS[0], "live"]


def apply_on_terminal(cleanup, answers, *arguments):
    controller, terminal = pty.openpty()
    try:
        os.write(controller, answers.encode())
        return subprocess.run([CLEANUP_BINARY, cleanup.file, "--apply", "--rate", "1000", "--wait", "0s", *arguments],
                              stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=TIMEOUT)
    finally:
        os.close(controller)
        os.close(terminal)


@pytest.mark.parametrize("answers, asked, approved", [("y\n\ny\n", "abc", "ac"), ("\nYes\nq\n", "abc", "b"), ("Q\n", "a", "")])
@pytest.mark.parametrize("confirmation, confirmed", [("yes", True), ("no", False), ("y\nyes", True), ("y\n", False)])
def test_terminal_review(cleanup, broker, answers, asked, approved, confirmation, confirmed):
    cleanup.plan(Topic("pods", *named(PODS), live()), *[Topic(name, abandoned(name), live()) for name in "abc"], approve=False)
    result = apply_on_terminal(cleanup, f"{answers}{confirmation}\n")
    *questions, listing = result.stdout.partition("Type 'yes'")[0].split("Approve? [y/N/q]")
    for name, question in zip(asked, questions, strict=True):
        assert all(text in question for text in (f"{topic_name(name)} [{name}]", "Inactive for", "Frees 20.0 kB", MAY_RETURN)), question
    expected = sorted([("pods", pod) for pod in PODS] + [(name, name) for name in approved])
    assert sorted(line.partition("would remove ")[2].rpartition(": ")[0] for line in listing.splitlines() if "would remove" in line) == \
        [f"{topic_name(topic)} [{name}]" for topic, name in expected]
    assert f"Remove {len(expected)} subscriptions and free {20 + 20 * len(approved)}.0 kB?" in listing
    assert (result.returncode, sorted(broker.removed)) == ((0, expected) if confirmed else (2, []))


def test_only_a_terminal_without_yes_can_approve(cleanup, broker):
    cleanup.plan(approve=False)
    assert "Approve?" not in apply_on_terminal(cleanup, "y\nyes\n", "--yes").stdout + cleanup.run("--apply", answer="y\nyes\n").err
    assert broker.methods == {"GET"}


def release(name):
    return ["--topic", topic_name("orders"), "--subscription", name]


def test_released_subscription_is_approved_even_if_idle(cleanup, broker):
    young = Subscription("young", backlog=120, idle_days=1)
    assert approvals(cleanup.plan(Topic("orders", young, abandoned("gone", 20)), arguments=release("young"), approve=False)) == {"young": True}
    cleanup.apply(removed=1)
    assert broker.removed == [("orders", "young")]


@pytest.mark.parametrize("subscription, reason", [
    (live(), "a consumer is connected"),
    (abandoned("standby", extra_stats={"isReplicated": True}), "protected: the subscription is replicated"),
    (abandoned("kept", properties={"tidemark.keep": "audit"}), "silenced: audit"),
], ids=["connected", "protected", "silenced"])
def test_release_waives_only_the_age(cleanup, subscription, reason):
    plan = cleanup.plan(Topic("orders", subscription), arguments=release(subscription.name))
    assert (plan["remove"], [reason in entry["reason"] for entry in plan["skipped"]]) == ([], [True])
    assert reason in cleanup.summary


@pytest.mark.parametrize("arguments, message", [(release("typo"), "has no durable subscription 'typo'"), (["--subscription", "gone"], "--topic")])
def test_release_needs_an_existing_subscription_and_its_topic(broker, arguments, message):
    result = run("plan", broker.url, *options(FAST), *arguments)
    assert (result.code, result.out, message in result.err) == (2, "", True), result


@pytest.mark.parametrize("risk, acceptance", [(DELAYED, "    delayed_messages: true\n"), (DELETES_TOPIC, "")], ids=["delayed messages", "topic deletion"])
def test_new_risk_withdraws_an_automatic_approval_until_it_is_accepted(cleanup, broker, risk, acceptance):
    broker.configuration["brokerDeleteInactiveTopicsEnabled"] = "true"
    topic = Topic("orders", *named(PODS), live())
    assert all(approvals(cleanup.plan(topic, approve=False)).values())
    if risk == DELAYED:
        topic.subscriptions[0].extra_stats["msgDelayed"] = 5
    else:
        topic.subscriptions.pop()
    for out in (cleanup.run().out, cleanup.apply(removed=2, skipped=1)):
        assert [risk in line for line in out.splitlines() if "its approval does not cover a new risk" in line] == [True]
    cleanup.file.write_text(cleanup.file.read_text().replace("    automatic: true\n", acceptance))
    assert risk in cleanup.apply(removed=1, gone=2).partition("Warning: ")[2]


@pytest.mark.parametrize("arguments", [[], release("gone")], ids=["edited", "released"])
def test_manual_approval_does_not_cover_delayed_messages_found_later(cleanup, broker, arguments):
    cleanup.plan(arguments=arguments)
    broker.topics[0].subscriptions[0].extra_stats["msgDelayed"] = 5
    assert "add `delayed_messages: true`" in cleanup.apply(skipped=1)


def test_plan_finds_delayed_messages_that_the_statistics_omit(cleanup, broker):
    header = f"X-Pulsar-deliver-at-time: {iso(time.time() + DAY)}"
    broker.override(topic_path("orders", "ledger/11/entry/99"), raw=f"HTTP/1.1 200 OK\r\n{header}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".encode())
    plan = cleanup.plan(Topic("orders", *named(PODS), live()), approve=False)
    assert [(entry["approved"], DELAYED in entry["risks"][0]) for entry in plan["remove"]] == [(False, True)] * 3


@pytest.mark.parametrize("other_is_deleted", [True, False])
def test_topic_deletion_warning_is_recomputed(cleanup, broker, other_is_deleted):
    broker.configuration["brokerDeleteInactiveTopicsEnabled"] = "true"
    topic = Topic("orders", abandoned("gone"), *[live()] * other_is_deleted)
    cleanup.plan(topic)
    assert (DELETES_TOPIC in cleanup.file.read_text()) != other_is_deleted
    topic.subscriptions[1:] = [] if other_is_deleted else [live()]
    for out in (cleanup.run().out, cleanup.apply(removed=1)):
        assert (f"Warning: The topic loses its last subscription. The broker will {DELETES_TOPIC}" in out) == other_is_deleted


@pytest.mark.parametrize("status, confirmed", [(200, True), (500, False)])
def test_finding_survives_a_failed_request_for_the_backlog_age(broker, status, confirmed):
    topic = broker.topics[0]
    ledgers = topic.internal_info()["ledgers"]
    topic.extra_info["ledgers"] = [ledger | {"timestamp": 0} for ledger in ledgers]  # Only the message can date the backlog.
    stats = topic.stats()
    stats["subscriptions"]["gone"]["earliestMsgPublishTimeInBacklog"] = ledgers[0]["timestamp"]
    broker.override(TOPIC_PATHS["stats"], query="getEarliestTimeInBacklog=true", status=status, body=json.dumps(stats))
    [cursor] = [cursor for cursor in scan(broker.url).json()["cursors"] if cursor["cursor"] == "gone"]
    assert (cursor["state"], cursor["pinned_bytes"], cursor["age_confirmed"]) == ("abandoned", 24000, confirmed)
    assert ["getEarliestTimeInBacklog=true" in path for path, _ in broker.requests_to(TOPIC_PATHS["stats"])] == [False, True]


def test_web_ui_plan_has_the_ordinary_defaults(broker, serve):
    broker.topics = [rolling_deployment()]
    daemon = serve(broker.url)
    daemon.wait_states(report="abandoned")
    expected = {"report": False} | dict.fromkeys(PODS, True)
    for selection in (expected, ["report"], PODS[:1]):
        plan = Api(f"http://{daemon.address}").get("plan", select=[f"{topic_name('orders')}\n{name}" for name in selection])
        assert approvals(yaml.safe_load(plan)) == {name: expected[name] for name in selection}
