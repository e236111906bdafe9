"""A pattern never selects or approves a subscription of a running application."""

import json
import re
import subprocess

import pytest
import yaml

from integration.daemon.cleanup.plan_file import PODS, abandoned, cursors, listed, live, unwrapped
from support.fake_broker import DAY, TOPIC_PATHS, Subscription, Topic
from support.program import BINARY, ROOT, run

OUTAGE = ROOT / "tests/integration/cases/field/running-node-during-an-outage"
LEFTOVER, RUNNING = PODS[:2]
ONE_TOPIC = ("--topic", "acme/shop/orders")
WARNING = f"'{RUNNING}' may belong to a running application"


def used(minutes_ago, backlog=120):
    return Subscription(RUNNING, backlog=backlog, idle_days=60 * minutes_ago / DAY)


def beside_leftover(subscription):
    return Topic("orders", abandoned(LEFTOVER), subscription, live())


@pytest.mark.parametrize("pattern", ["by-dev-dataNode-{id}", "by-dev-*", "*", "by-dev-dataNode-1?-*"])
def test_pattern_does_not_select_the_subscription_of_a_client_that_keeps_reconnecting_during_an_outage(pattern):
    """In the recording, read-only bookies make the client dataNode-17 reconnect repeatedly. Only the client dataNode-10 is gone."""
    plan = run("plan", "--from", f"{OUTAGE}.ndjson", "--format", "json", "--subscription", pattern).json()
    expected = json.loads(OUTAGE.with_suffix(".plan.json").read_text())
    names = {row["subscription"] for row in plan["remove"]}
    assert names >= {row["subscription"] for row in expected["remove"]}
    assert not names & {row["subscription"] for row in expected["not_removed"]}
    assert "ok" not in {row["state"] for row in plan["remove"]}


@pytest.mark.parametrize("pattern", ["web-*", "web-{id}", "web-6tqg7r5tvm-?????", "[w]eb*"])
@pytest.mark.parametrize(
    "subscription, reason",
    [(used(5), "its last activity was"), (used(600, backlog=0), "its state is ok")],
    ids=["used", "ok"],
)
def test_pattern_skips_a_subscription_that_may_be_in_use(cleanup, pattern, subscription, reason):
    plan = cleanup.plan(beside_leftover(subscription), arguments=["--subscription", pattern])
    [skipped] = plan["skipped"]
    assert (listed(plan), skipped["subscription"]) == ([LEFTOVER], RUNNING)
    assert reason in skipped["reason"] and f"--topic acme/shop/orders --subscription {RUNNING}" in cleanup.summary


@pytest.mark.parametrize("other", [used(5), used(600, backlog=0)], ids=["used", "ok"])
def test_pattern_skips_a_subscription_that_is_in_use_on_one_partition(cleanup, other):
    plan = cleanup.plan(
        Topic("parts-partition-0", abandoned(RUNNING)),
        Topic("parts-partition-1", other),
        arguments=["--subscription", "web-*"],
    )
    assert (listed(plan), ["(partition-1)" in entry["reason"] for entry in plan["skipped"]]) == ([], [True, True])


def test_pattern_skips_a_subscription_whose_last_use_cannot_be_read(cleanup, broker):
    broker.topics = [Topic("orders", used(5))]
    broker.override(TOPIC_PATHS["stats"], status=500)
    plan = run("plan", broker.url, "--format", "json", "--subscription", "web-*").json()
    assert (plan["remove"], len(plan["skipped"])) == ([], 1)
    assert "the topic's stats" in plan["skipped"][0]["reason"]


@pytest.mark.parametrize("subscription, state", [(used(5), "idle"), (used(600, backlog=0), "ok")], ids=["used", "ok"])
def test_exact_name_selects_a_subscription_that_may_be_in_use_and_gives_a_warning(cleanup, broker, subscription, state):
    subscription.extra_stats = {key: value for key, value in subscription.stats().items() if key.startswith("last")}
    plan = cleanup.plan(
        Topic("orders", subscription, live()), arguments=[*ONE_TOPIC, "--subscription", RUNNING], approve=False
    )
    assert [cursor["state"] for cursor in cursors(plan)] == [state]
    for text in (
        cleanup.file.read_text(),
        cleanup.run().out,
        cleanup.review("q"),
        cleanup.apply("--approve", RUNNING, removed=1),
    ):
        assert WARNING in unwrapped(text)


@pytest.mark.parametrize("pattern", ["web-*", "web-{id}", "*"])
def test_approve_pattern_skips_a_recently_used_subscription_that_was_planned_by_exact_name(cleanup, broker, pattern):
    cleanup.plan(
        beside_leftover(used(5)),
        arguments=[*ONE_TOPIC, "--subscription", "web-*", "--subscription", RUNNING],
        approve=False,
    )
    assert f"does not approve {RUNNING} in acme/shop where it may be in use" in cleanup.apply(
        "--approve", pattern, removed=1, waiting=1
    )
    assert broker.removed == [("orders", LEFTOVER)]


@pytest.mark.parametrize("minutes, selection", [(600, "web-*"), (5, RUNNING)], ids=["pattern", "name"])
def test_cleanup_skips_a_subscription_whose_consumer_connected_briefly_after_the_plan(cleanup, minutes, selection):
    subscription = used(minutes)
    cleanup.plan(
        Topic("orders", subscription, live()), arguments=[*ONE_TOPIC, "--subscription", selection], approve=False
    )
    subscription.idle_days = 0
    assert "a consumer was connected at" in cleanup.apply("--approve", selection, skipped=1)


@pytest.mark.parametrize("name", ["billing", "*_x", "it's\tlate\x1b1"])
def test_printed_plan_command_selects_one_subscription_and_does_not_waive_the_check_for_recent_use(
    broker, tmp_path, name
):
    subscription = abandoned(name)
    broker.topics = [
        Topic("orders", subscription, abandoned(name + "-v2"), live()),
        Topic("refunds", abandoned(name), live()),
    ]
    explanation = run("explain", "--", "acme/shop/orders", name, broker.url).out
    arguments = re.search(r"tidemark (plan .*plan\.yaml)", explanation.replace("\\\n", ""))[1]

    def planned():
        subprocess.run(["bash", "-c", f'"$0" {arguments}', BINARY], cwd=tmp_path, check=True)
        return listed(yaml.safe_load((tmp_path / "plan.yaml").read_text()))

    assert planned() == [name]
    subscription.idle_days = 10 / DAY
    assert planned() == []


def test_exact_name_without_a_topic_skips_a_namesake_that_was_just_used(cleanup, broker):
    cleanup.plan(
        Topic("orders", abandoned(RUNNING)),
        Topic("payments", used(1)),
        arguments=["--namespace", "acme/shop", "--subscription", RUNNING],
    )
    cleanup.apply("--approve", RUNNING, removed=1)
    assert broker.removed == [("orders", RUNNING)]


def test_printed_command_omits_the_settings_of_the_daemon(broker):
    broker.topics = [Topic("orders", abandoned("billing"), live())]
    report = run(
        "scan", broker.url, "--set", "listen=127.0.0.1:1", "--set", "poll.request_timeout=20s", "--format", "json"
    ).json()
    assert (
        report["actions"][0]["command"] == f"tidemark plan {broker.url} --set poll.request_timeout=20s --out plan.yaml"
    )


@pytest.mark.parametrize(
    "selection", [("--topic", "acme/shop/parts-partition-1"), ("--select", "acme/shop/parts-partition-1", "gone")]
)
def test_one_partition_selects_its_whole_topic(cleanup, broker, selection):
    topics = [Topic(f"parts-partition-{i}", abandoned("gone"), live()) for i in range(3)]
    cleanup.plan(*topics, Topic("orders", abandoned("old")), arguments=selection)
    cleanup.apply("--topic", "acme/shop/parts-partition-2", removed=1)
    assert broker.removed == [(topic.local, "gone") for topic in topics]
