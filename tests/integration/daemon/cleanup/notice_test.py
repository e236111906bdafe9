"""With --notice, the cleanup announces the approved groups, and removes them only after the period."""

import datetime
import json

import pytest

from integration.daemon.cleanup.daemon_setup import Polled, cluster, notice, removed
from integration.daemon.cleanup.plan_file import CONFIRMATION, PODS, abandoned, cursors, live, unwrapped
from support.fake_broker import NAMESPACE, TOPOLOGY, Topic

GROUP = "tidemark.notice:fake:*:web-*"
NIGHTLY = ["--approve", "web-*", "--notice", "30d", "--apply", "--yes"]


def pod(index, idle_days):
    subscription = abandoned(PODS[index])
    subscription.idle_days = idle_days
    return subscription


@pytest.fixture
def broker():
    with cluster([Topic("orders", pod(0, 9.5), pod(1, 9.5), abandoned("audit"), live())]) as running:
        running.properties[NAMESPACE] = {}
        yield running


@pytest.fixture
def nightly(cleanup, broker):
    """A function that writes a plan with a daemon's history, and runs the cleanup with its arguments."""
    with Polled(broker) as daemon:

        def run(*arguments, code=0):
            run.plan = cleanup.plan(arguments=daemon.named, approve=False)
            result = cleanup.run(*daemon.named, *arguments)
            assert result.code == code, result
            return result

        run.named = daemon.named
        yield run


def with_period(period):
    return [period if word == "30d" else word for word in NIGHTLY]


def test_first_run_announces_and_later_runs_wait(cleanup, broker, nightly):
    dry = nightly(*NIGHTLY[:4])
    assert "To announce: web-* in acme/shop (2 subscriptions), due on " in dry.out
    assert broker.methods == {"GET"}
    assert "0 of 3 removed, 2 not due, 1 not approved" in nightly(*NIGHTLY).out
    due, _, announced = broker.properties[NAMESPACE][GROUP].split()
    assert datetime.datetime.fromisoformat(due) - datetime.datetime.fromisoformat(announced) == datetime.timedelta(30)
    assert f"Waiting: web-* in acme/shop (2 subscriptions), due on {due}." in nightly(*NIGHTLY).out
    assert {line["subscription"]: line.get("notice_due") for line in cursors(nightly.plan)} == {
        PODS[0]: due,
        PODS[1]: due,
        "audit": None,
    }
    assert (len(broker.property_puts), broker.removed) == (1, [])
    assert cleanup.events() == ["announced", "announced", "waiting"]


def test_due_members_are_removed_and_their_notice_is_deleted(cleanup, broker, nightly):
    broker.properties[NAMESPACE] = {GROUP: notice(1, period=0.5), "tidemark.notice:other:*:web-*": notice(90)}
    assert "Waiting: " in nightly(*NIGHTLY).out
    result = nightly(*with_period("12h"))
    assert "Due: web-* in acme/shop (2 subscriptions)" in result.out
    assert removed(broker) == sorted(PODS[:2])
    assert list(broker.properties[NAMESPACE]) == ["tidemark.notice:other:*:web-*"]
    assert cleanup.events()[1:3] == ["due", "due"]
    assert cleanup.events()[-1] == "notice_deleted"


def test_notice_never_approves_and_a_keep_wins(broker, nightly):
    due = notice(1, period=0.5)
    broker.properties[NAMESPACE] = {GROUP: due, "tidemark.notice:fake:*:audit": due, f"tidemark.keep:*:{PODS[0]}": "x"}
    nightly(*with_period("12h"))
    assert removed(broker) == [PODS[1]]


def test_notice_from_before_the_members_were_abandoned_is_replaced(broker, nightly):
    broker.properties[NAMESPACE] = {GROUP: notice(2, period=1)}
    assert "Announced: web-*" in nightly(*with_period("1d")).out
    assert broker.removed == []
    assert broker.properties[NAMESPACE][GROUP].count("announced") == 1


def test_lapsed_notice_is_deleted_although_its_group_is_gone(broker, nightly):
    broker.properties[NAMESPACE] = {"tidemark.notice:fake:*:gone": notice(50)}
    nightly("--approve", "nothing", *NIGHTLY[2:])
    assert broker.properties[NAMESPACE] == {}


def test_urgent_cleanup_needs_a_plan_that_shows_the_pending_notice(cleanup, broker, nightly):
    nightly(*NIGHTLY)
    assert "A notice gives the owner until" in cleanup.apply("--approve", "web-*", *nightly.named, skipped=2, waiting=1)
    assert "Risk: acme/shop/orders: A notice gives the owner" in nightly("--approve", "web-*", "--apply", "--yes").out
    assert "add --notice 30d" in cleanup.summary
    assert (removed(broker), broker.properties[NAMESPACE]) == (sorted(PODS[:2]), {})


def test_max_removals_stops_the_run_before_its_first_removal(broker, nightly):
    nightly(*NIGHTLY, "--max-removals", "0")
    broker.properties[NAMESPACE] = {GROUP: notice(1, period=0.5)}
    refused = nightly(*with_period("12h"), "--max-removals", "1", code=1)
    assert ("2 subscriptions are due and --max-removals is 1" in refused.err, broker.removed) == (True, [])
    nightly(*with_period("12h"), "--max-removals", "2")
    assert len(broker.removed) == 2


def test_notice_needs_a_daemons_history(cleanup, broker):
    cleanup.plan()
    cleanup.assert_refused("--notice needs a daemon's history", "--notice", "30d")
    with Polled(broker) as daemon:
        cleanup.assert_refused("the plan was written without one", "--notice", "30d", *daemon.named)
    cleanup.assert_refused("--notice: must be positive", "--notice", "0s")


def test_failed_announcement_is_not_reported_as_done(cleanup, broker, nightly):
    broker.override(TOPOLOGY["policies"] + "/properties", status=403)
    result = nightly(*NIGHTLY, code=1)
    assert "Announced" not in result.out
    assert "cannot write the notice" in result.err
    assert cleanup.events() == ["notice_failed"]


def test_confirmation_shows_what_is_announced(cleanup, broker, nightly):
    nightly("--notice", "30d")
    arguments = [*NIGHTLY[:4], *nightly.named]
    cleanup.review("no", arguments=arguments, code=2)
    assert broker.property_puts == []
    shown = unwrapped(cleanup.review("yes", arguments=arguments)).partition(CONFIRMATION)[0]
    assert ("To announce: web-*" in shown, list(broker.properties[NAMESPACE])) == (True, [GROUP])


def test_json_has_one_result_for_each_subscription(broker, nightly):
    broker.properties[NAMESPACE] = {"tidemark.notice:fake:*:audit": notice(1, period=0.5)}
    document = json.loads(nightly(*with_period("12h"), "--approve", "audit", "--format", "json").out)
    results = {one["subscription"]: one["result"] for one in document["subscriptions"]}
    assert results == {PODS[0]: "announced", PODS[1]: "announced", "audit": "removed"}
    assert (document["dry_run"], document["exit_status"], document["error"]) == (False, 0, None)
    refused = json.loads(nightly("--notice", "soon", "--format", "json", code=2).out)
    assert (refused["exit_status"], refused["subscriptions"]) == (2, [])
    assert refused["error"].startswith("--notice")


@pytest.mark.parametrize("clusters", [["fake"], ["fake", "peer"]], ids=["local", "replicated"])
def test_nothing_is_announced_that_a_tenant_admins_daemon_cannot_alert_about(cleanup, broker, clusters):
    broker.override(TOPOLOGY["runtime_configuration"], status=401, body='{"reason":"requires super-user access"}')
    with Polled(broker, poll={"interval": "1h"}) as daemon:
        broker.clear_overrides()
        if len(clusters) > 1:
            broker.override(TOPOLOGY["policies"], body=json.dumps({"replication_clusters": clusters}))
        cleanup.plan(arguments=[*daemon.named, "--include", "replicated"], approve=False)
        result = cleanup.run(*daemon.named, *NIGHTLY)
    assert len(broker.property_puts) == (len(clusters) == 1), result
    assert (result.code, "super-user" in result.err) == ((0, False) if len(clusters) == 1 else (1, True)), result
