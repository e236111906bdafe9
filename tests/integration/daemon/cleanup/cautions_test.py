"""An approval covers only what the plan or the confirmation showed. tests/unit/cleanup/recheck_test.cc has every reason to skip."""

import json
import time

import pytest

from integration.daemon.cleanup.plan_file import CONFIRMATION, PODS, abandoned, last_command, live
from support.daily_topic import DailyTopic
from support.fake_bookie import HELM
from support.fake_broker import TOPOLOGY, Subscription, Topic, iso, topic_path
from support.program import run_cleanup


def orders():
    topic = DailyTopic("orders", abandoned("gone", 1990))
    topic.policies["retention"] = {"retentionTimeInMinutes": 60, "retentionSizeInMB": -1}
    return topic


def remove_other_subscription(broker):
    del broker.topics[0].subscriptions[0]


def offload(broker):
    broker.topics[0].extra_info["ledgers"][0].update(offloaded=True, isOffloaded=True)


def replicate_namespace(broker):
    broker.override(TOPOLOGY["policies"], body='{"replication_clusters": ["fake", "peer"]}')


def replicate_subscription(broker):
    broker.topics[0].subscriptions[1].extra_stats["isReplicated"] = True


def end_retention(broker):
    broker.topics[0].policies.clear()


def load_again(broker):
    for subscription in broker.topics[0].subscriptions:
        subscription.extra_cursor = {"lastLedgerSwitchTimestamp": iso(time.time())}


CHANGES = [remove_other_subscription, offload, replicate_namespace, replicate_subscription, end_retention, load_again]
PLAN_OPTIONS = ["--include", "replicated"]


@pytest.mark.parametrize("change", CHANGES)
def test_warning_that_the_plan_shows_needs_no_confirmation(cleanup, broker, change):
    broker.topics = [orders()]
    change(broker)
    cleanup.plan(arguments=[*PLAN_OPTIONS, "--topic", "acme/shop/orders", "--subscription", "gone"])
    cleanup.apply(removed=1)


@pytest.mark.parametrize("change", CHANGES)
def test_yes_skips_a_subscription_with_a_new_warning_and_the_printed_command_asks(cleanup, broker, change):
    cleanup.plan(orders(), arguments=PLAN_OPTIONS)
    change(broker)
    assert "--yes would skip 1 subscription" in cleanup.run().out
    output = cleanup.apply(skipped=1)
    warning = output.partition("does not cover this risk: ")[2].splitlines()[0]
    confirmed = run_cleanup(*last_command(output), answer="yes\n")
    assert warning in " ".join(confirmed.err.partition(CONFIRMATION)[0].split())
    assert (confirmed.code, broker.removed) == (0, [("orders", "gone")])


@pytest.mark.parametrize("change", CHANGES)
def test_warning_that_appears_during_the_confirmation_keeps_the_subscription(cleanup, broker, change):
    cleanup.plan(orders(), arguments=PLAN_OPTIONS)
    with cleanup.terminal() as terminal:
        terminal.wait_for(CONFIRMATION)
        change(broker)
        text = terminal.finish("yes")
    assert broker.removed == [] and "does not cover this risk" in text and "run: tidemark-cleanup" in text


def test_confirmation_without_the_plans_warning_about_the_topic_does_not_cover_it(cleanup, broker):
    topic = Topic("orders", abandoned("gone"))
    cleanup.plan(topic)
    topic.subscriptions.append(live())
    with cleanup.terminal() as terminal:
        terminal.wait_for(CONFIRMATION)
        assert "last subscription" not in terminal.text()
        topic.subscriptions.pop()
        terminal.finish("yes")
    assert broker.removed == []


def test_warning_about_the_topic_also_covers_a_member_that_has_become_the_last(cleanup, broker):
    plan = cleanup.plan(Topic("orders", *map(abandoned, PODS)))
    last = plan["remove"][0]["cursors"][-1]["subscription"]
    broker.topics[0].subscriptions = [one for one in broker.topics[0].subscriptions if one.name != last]
    cleanup.apply(removed=2, gone=1)


@pytest.mark.parametrize("arrives", [False, True])
def test_backlog_that_appears_during_the_confirmation_keeps_the_subscription(cleanup, broker, arrives):
    payroll = abandoned("payroll", backlog=0)
    cleanup.plan(Topic("salaries", payroll, live(0)), arguments=["--subscription", "payroll"])
    with cleanup.terminal() as terminal:
        terminal.wait_for(CONFIRMATION)
        payroll.extra_stats = {"msgBacklog": 150 * arrives}
        text = terminal.finish("yes")
    assert (broker.removed == [], "the plan showed none" in text) == (arrives, arrives)


@pytest.mark.parametrize(
    "change, warning",
    [
        (lambda bookie: setattr(bookie, "read_only", True), "failing writes can disconnect readers"),
        (lambda bookie: bookie.configuration.update(HELM), "compact on their own"),
    ],
    ids=["read-only", "own compaction"],
)
def test_warning_about_a_bookie_that_appears_during_the_confirmation_stops_the_cleanup(
    cleanup, broker, planned, full, change, warning
):
    full.usage = [94.2]
    planned(gb=1)
    with cleanup.terminal() as terminal:
        terminal.wait_for(CONFIRMATION)
        change(full)
        before, _, after = terminal.finish("yes", code=1).partition(CONFIRMATION)
    assert (broker.removed, warning in before, warning in after) == ([], False, True)
    cleanup.review("yes")
    assert broker.removed


@pytest.mark.parametrize("options", [[], ["--apply"], ["--apply", "--yes"]], ids=str)
def test_skip_that_says_try_again_prints_the_command(cleanup, broker, options):
    cleanup.plan()
    topic = broker.topics[0]
    topic.subscriptions.append(Subscription("reader-1", consumers=1, extra_stats={"isDurable": False}))
    internal = topic.internal_stats()
    del internal["cursors"]["live"]["markDeletePosition"]
    broker.override(topic_path("orders", "internalStats"), body=json.dumps(internal))
    first = cleanup.run(*options, answer="yes\n")
    assert broker.removed == [] and "try again" in " ".join((first.out + first.err).split())
    broker.clear_overrides()
    second = run_cleanup(*last_command(first.out), answer="yes\n")
    assert ("1 of 1 removed" if options else "1 of 1 to be removed") in second.out
