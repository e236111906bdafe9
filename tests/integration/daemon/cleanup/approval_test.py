"""How a person approves removals in the file or with --approve, and which risks the plan shows."""

import json
import time

import pytest

from integration.daemon.cleanup.plan_file import PODS, abandoned, listed, live, rolling_deployment, rows
from support.fake_broker import DAY, TOPIC_PATHS, Subscription, Topic, iso, topic_name, topic_path
from support.program import FAST, options, run, scan

ESTIMATE, DELAYED = "inactivity is an estimate", "delayed messages"
DELETES_TOPIC = "delete the topic with its schema, permissions and policies"
RESET = {"readPosition": "10:80"}  # the first unacknowledged message of abandoned()
NEVER_ACKNOWLEDGED = {"lastMarkDeleteAdvancedTimestamp": 1000, "lastExpireTimestamp": 1000}  # moved only by the TTL


def named(names, **more):
    return [abandoned(name, **more) for name in names]


def approvals(plan):
    return {cursor["subscription"]: group["approved"] for group in plan["remove"] for cursor in group["cursors"]}


# The subscriptions without a consumer, and a phrase for each risk that all of them must have.
RISKS = {
    "pods": (named(PODS), []),
    "stable name": (named(["billing"]), []),
    "used within a month": ([Subscription(PODS[0], idle_days=20)], [ESTIMATE]),
    "unconfirmed age": (named(PODS, extra_cursor=RESET), [ESTIMATE]),
    "delayed messages": (named(PODS, extra_stats={"msgDelayed": 5}), [DELAYED]),
    "no backlog": (named(PODS, backlog=0), [ESTIMATE]),
    "never acknowledged": (named(["history"], extra_stats=NEVER_ACKNOWLEDGED), ["No acknowledgment is known"]),
}


@pytest.mark.parametrize("case", RISKS)
def test_plan_shows_the_risks_and_approves_nothing(cleanup, broker, case):
    subscriptions, risks = RISKS[case]
    plan = cleanup.plan(Topic("orders", *subscriptions, live()), approve=False)
    assert approvals(plan) == {subscription.name: False for subscription in subscriptions}
    for entry in plan["remove"]:
        actual = entry.get("risks", [])
        assert len(actual) == len(risks) and all(phrase in risk for phrase, risk in zip(risks, actual)), entry
    cleanup.apply(waiting=len(subscriptions))
    assert broker.methods == {"GET"}


def test_reported_freed_bytes_change_when_approvals_are_edited_in_the_plan_file(cleanup, broker):
    cleanup.plan(rolling_deployment(), approve=False)
    for text in (cleanup.summary, cleanup.file.read_text()):
        assert "The plan lists 4 subscriptions in 2 groups. Approving the whole plan would free 40.0 kB." in text
    cleanup.edit("approved: false", "approved: true")
    assert (
        "Approved: 3 subscriptions, freeing 20.0 kB. Waiting for approval: 1 subscription, freeing another 20.0 kB."
        in cleanup.run().out
    )
    cleanup.edit("approved: false", "approved: true")
    assert "Approved: 4 subscriptions, freeing 40.0 kB.\n" in cleanup.run().out
    cleanup.edit("approved: true", "approved: false")  # The pods now keep both ledgers.
    assert (
        "Approved: 1 subscription, freeing 0 B. Waiting for approval: 3 subscriptions, freeing another 40.0 kB."
        in cleanup.run().out
    )
    cleanup.apply(removed=1, waiting=3)
    assert broker.removed == [("orders", "report")]


def test_subscription_whose_lines_are_deleted_from_the_plan_is_kept(cleanup, broker):
    cleanup.plan(*[Topic(f"parts-partition-{i}", *named([*PODS, "report"]), live()) for i in range(2)])
    for name in [PODS[0], "report"] * 2:
        cleanup.edit(rf'.*subscription: "{name}".*\n', "")
    assert "Approved: 2 subscriptions, freeing 0 B." in cleanup.run().out
    cleanup.apply(removed=2)
    assert sorted(name for _, name in broker.removed) == sorted(PODS[1:] * 2)


def test_approve_pattern_matches_whole_names_and_does_not_extend_to_other_group_members(cleanup, broker):
    cleanup.plan(
        Topic("orders", *named([*PODS, "report", "reports"])),
        Topic("books", abandoned("report"), ns="acme/books"),
        approve=False,
    )
    out = cleanup.apply("--approve", "web-*-blgs?", "--approve", "report", removed=3, waiting=3)
    assert sorted(broker.removed) == [("books", "report"), ("orders", "report"), ("orders", PODS[0])]
    assert sorted(row[1:3] for row in rows(out)[1:]) == [
        ["report", "acme/books/books"],
        ["report", "acme/shop/orders"],
        [f"{PODS[0]} (1 of 3)", "acme/shop/orders"],
    ]


@pytest.mark.parametrize("pods", [PODS, PODS[:1]], ids=len)
def test_approve_option_with_a_group_name_removes_only_the_members_of_that_group(cleanup, broker, pods):
    cleanup.plan(Topic("orders", *named([*pods, "web-admin"]), live()), approve=False)
    cleanup.apply("--approve", "web-*", removed=len(pods), waiting=1)
    assert sorted(name for _, name in broker.removed) == sorted(pods)


def test_approving_a_skipped_group_does_not_match_other_names_as_a_wildcard(cleanup):
    """ "web-*" is the name of the pod's group, so it must not approve "web-admin"."""
    cleanup.plan(
        Topic("orders", Subscription(PODS[0], backlog=120), abandoned("web-admin")),
        arguments=["--subscription", "web-*"],
        approve=False,
    )
    assert "approves no subscription" in cleanup.apply("--approve", "web-*", waiting=1)


def test_subscription_is_not_removed_if_the_plan_sets_keep_on_one_of_its_partitions(cleanup):
    cleanup.plan(*[Topic(f"parts-partition-{i}", abandoned("report"), live()) for i in range(2)])
    cleanup.edit('partition-1", keep: false', 'partition-1", keep: true')
    cleanup.apply(declined=1)


@pytest.mark.parametrize("glob", ["gon", "live", "kept"])
def test_approve_option_without_a_match_gets_a_note_and_the_other_patterns_apply(cleanup, glob):
    cleanup.plan(Topic("orders", abandoned("gone"), abandoned("kept", properties={"tidemark.keep": "audit"}), live()))
    assert f"'{glob}' approves no subscription" in cleanup.apply("--approve", glob, "--approve", "gone", removed=1)


@pytest.mark.parametrize("options", [[], ["--compact"]], ids=str)
def test_scheduled_cleanup_of_a_cluster_without_leaks_succeeds(cleanup, full, options):
    cleanup.plan(Topic("orders", live()), arguments=[f"--set=clusters.0.bookies.urls.0={full.url}"])
    cleanup.apply("--approve", "web-{id}", *options)
    assert full.methods == {"GET"}


def test_subscription_silenced_since_the_plan_is_skipped_despite_the_approve_option(cleanup, broker):
    cleanup.plan(approve=False)
    broker.topics[0].subscriptions[0].properties["tidemark.keep"] = "audit"
    cleanup.apply("--approve", "gone", skipped=1)


def select(name):
    return ["--topic", topic_name("orders"), "--subscription", name]


def test_selected_subscription_is_listed_even_if_idle_but_not_approved(cleanup, broker):
    young = Subscription("young", backlog=120, idle_days=1)
    assert approvals(
        cleanup.plan(Topic("orders", young, abandoned("gone", 20)), arguments=select("young"), approve=False)
    ) == {"young": False}
    cleanup.apply("--approve", "young", removed=1)
    assert broker.removed == [("orders", "young")]


@pytest.mark.parametrize(
    "subscription, reason",
    [
        (live(), "a consumer is connected"),
        (abandoned("standby", extra_stats={"isReplicated": True}), "protected: the subscription is replicated"),
        (abandoned("kept", properties={"tidemark.keep": "audit"}), "silenced: audit"),
    ],
    ids=["connected", "protected", "silenced"],
)
def test_subscription_option_does_not_plan_a_connected_protected_or_silenced_subscription(
    cleanup, subscription, reason
):
    plan = cleanup.plan(Topic("orders", subscription), arguments=select(subscription.name))
    assert (plan["remove"], [reason in entry["reason"] for entry in plan["skipped"]]) == ([], [True])
    assert reason in cleanup.summary


def test_subscription_option_takes_several_globs_and_needs_no_topic(cleanup):
    other = Topic(
        "books",
        *[Subscription(name, backlog=5, idle_days=1) for name in ("young", "younger", "job-eu")],
        ns="acme/books",
    )
    plan = cleanup.plan(
        rolling_deployment(), other, arguments=[f"--subscription={glob}" for glob in ("web-*", "young", "job-??")]
    )
    assert listed(plan) == sorted([*PODS, "young", "job-eu"])


def test_subscription_option_without_a_match_is_an_error(broker):
    result = run("plan", broker.url, *options(FAST), "--subscription", "gone", "--subscription", "typo")
    assert (result.code, result.out, "'typo' matches no subscription" in result.err) == (2, "", True), result


def test_member_with_delayed_messages_needs_its_own_approval(cleanup, broker):
    plan = cleanup.plan(
        Topic("orders", abandoned(PODS[0], 50, extra_stats={"msgDelayed": 5}), *named(PODS[1:]), live()), approve=False
    )
    assert [(group["group"], len(group["cursors"])) for group in plan["remove"]] == [("web-*", 2), (PODS[0], 1)]
    cleanup.edit("approved: false", "approved: true")
    out = cleanup.apply("--approve", "*", "--approve", "web-{id}", removed=2, waiting=1)
    assert f"does not approve {PODS[0]} in acme/shop where it has delayed messages" in out
    assert DELAYED in cleanup.apply("--approve", PODS[0], removed=1, waiting=2).partition("Risk: ")[2]


def test_plan_that_accepts_losing_delayed_messages_for_a_whole_group_is_refused(cleanup):
    cleanup.plan(rolling_deployment())
    cleanup.edit("approved: true", "approved: true\n    delayed_messages: true")
    cleanup.assert_refused("needs a block of its own")


@pytest.mark.parametrize("arguments", [[], ["--approve", "gone"]], ids=["edited", "named"])
def test_approval_does_not_cover_delayed_messages_found_later(cleanup, broker, arguments):
    cleanup.plan(approve=not arguments)
    broker.topics[0].subscriptions[0].extra_stats["msgDelayed"] = 5
    for out in (cleanup.run(*arguments).out, cleanup.apply(*arguments, skipped=1)):
        assert "delayed messages that the plan did not show" in out
    cleanup.plan(arguments=select("gone"))
    cleanup.apply(removed=1)


def test_delayed_messages_of_a_connected_subscription_count_for_the_slower_ones(cleanup):
    sender = live(30)
    sender.extra_stats = {"msgDelayed": 1}
    plan = cleanup.plan(
        Topic("orders", abandoned("behind", 120), abandoned("level", 30), abandoned("ahead", 29), sender), approve=False
    )
    warned = {entry["group"] for entry in plan["remove"] if entry.get("delayed_messages")}
    assert (len(plan["remove"]), warned) == (3, {"behind", "level"})


def test_approval_does_not_cover_delayed_messages_that_a_connected_subscription_reports_later(cleanup):
    sender = live(30)
    cleanup.plan(Topic("orders", abandoned("gone"), sender))
    sender.extra_stats = {"msgDelayed": 1}
    assert "delayed messages that the plan did not show" in cleanup.apply(skipped=1)


def test_plan_finds_delayed_messages_that_the_statistics_omit(cleanup, broker):
    header = f"X-Pulsar-deliver-at-time: {iso(time.time() + DAY)}"
    broker.override(
        topic_path("orders", "ledger/11/entry/99"),
        raw=f"HTTP/1.1 200 OK\r\n{header}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".encode(),
    )
    plan = cleanup.plan(Topic("orders", *named(PODS), live()), approve=False)
    assert [(entry["approved"], DELAYED in entry["risks"][0]) for entry in plan["remove"]] == [(False, True)] * 3
    assert "3 subscriptions would lose delayed messages" in cleanup.summary
    assert cleanup.summary.count("It has delayed messages.") == 3


@pytest.mark.parametrize("arguments", [[], ["--include", "dead-letter"]], ids=str)
def test_subscription_stays_if_an_older_message_cannot_be_checked_for_a_delay(cleanup, broker, arguments):
    cleanup.plan(Topic("orders", abandoned("gone"), live()), arguments=arguments)
    broker.override(topic_path("orders", "ledger/10/entry/.*"), status=500)
    assert "cannot check for dead letters and delayed messages" in cleanup.apply(failed=1)
    assert broker.removed == []


@pytest.mark.parametrize("other_is_deleted", [True, False])
def test_topic_deletion_warning_reflects_the_subscriptions_at_cleanup_time(cleanup, broker, other_is_deleted):
    broker.configuration["brokerDeleteInactiveTopicsEnabled"] = "true"
    topic = Topic("orders", abandoned("gone"), *[live()] * other_is_deleted)
    cleanup.plan(topic)
    assert (DELETES_TOPIC in cleanup.file.read_text()) != other_is_deleted
    topic.subscriptions[1:] = [] if other_is_deleted else [live()]
    for out in (cleanup.run().out, cleanup.apply(**{"skipped" if other_is_deleted else "removed": 1})):
        assert (f": The topic loses its last subscription. The broker will {DELETES_TOPIC}" in out) == other_is_deleted


@pytest.mark.parametrize("status, confirmed", [(200, True), (500, False)])
def test_finding_survives_a_failed_request_for_the_backlog_age(broker, status, confirmed):
    topic = broker.topics[0]
    ledgers = topic.internal_info()["ledgers"]
    topic.extra_info["ledgers"] = [
        ledger | {"timestamp": 0} for ledger in ledgers
    ]  # Only the message can date the backlog.
    stats = topic.stats()
    stats["subscriptions"]["gone"]["earliestMsgPublishTimeInBacklog"] = ledgers[0]["timestamp"]
    broker.override(TOPIC_PATHS["stats"], query="getEarliestTimeInBacklog=true", status=status, body=json.dumps(stats))
    [cursor] = [cursor for cursor in scan(broker.url).json()["cursors"] if cursor["cursor"] == "gone"]
    assert (cursor["state"], cursor["pinned_bytes"], cursor["age_confirmed"]) == ("abandoned", 24000, confirmed)
    assert ["getEarliestTimeInBacklog=true" in path for path, _ in broker.requests_to(TOPIC_PATHS["stats"])] == [
        False
    ] + [True] * (1 if confirmed else 2)


def test_approving_a_group_by_name_does_not_remove_a_member_with_delayed_messages(cleanup, broker):
    cleanup.plan(
        Topic("a", abandoned("mailer")), Topic("b", abandoned("mailer", extra_stats={"msgDelayed": 5})), approve=False
    )
    cleanup.apply("--approve", "mailer", removed=1, waiting=1)
    assert broker.removed == [("a", "mailer")]
