"""The members, sizes and names of groups in the scan, explain, the metrics, the plan and the prompt."""

import re
import shlex

import pytest
import yaml

from integration.daemon.cleanup.plan_file import (
    GB,
    PODS,
    LongTopic,
    abandoned,
    cursors,
    listed,
    live,
    rolling_deployment,
    suspect,
    unwrapped,
)
from support.fake_broker import NAMESPACE, Subscription, Topic
from support.program import FAST, options, parse_metrics, run

UUIDS = [f"{i}f2b8c1e-9d4a-4e7b-a1c3-5f6e7d8c9b0a" for i in range(3)]


def staggered_pods():
    """Returns three subscriptions of one group, one ledger apart on a LongTopic. Removing only one frees at most one ledger."""
    return [abandoned(pod, 1950 - 100 * i) for i, pod in enumerate(PODS)]


def output(broker, *command):
    result = run(*command, broker.url, *options(FAST))
    assert result.code in (0, 1), result
    return result.out


def scan_rows(broker):
    """Returns the name and the freed size in each row of the table."""
    lines = output(broker, "scan", "--all").partition("\nSubscriptions")[2].splitlines()
    rows = [re.split(r"\s{2,}", line) for line in lines if re.match("(abandoned|unused|idle) ", line)]
    return [(cells[1], cells[-1]) for cells in rows]


def sizes(plan):
    return [(group["group"], group["frees_bytes"]) for group in plan["remove"]]


@pytest.mark.parametrize("unloaded", [False, True], ids=["loaded", "unloaded"])
@pytest.mark.parametrize("other_backlog, gigabytes", [(5, 19), (550, 14)])
def test_every_output_has_the_size_of_the_whole_group(cleanup, broker, unloaded, other_backlog, gigabytes):
    """The group pins 19 ledgers of 1 GB before the last one. With a backlog of 550 entries, "debug" needs five of the 19."""
    broker.loaded = {"busy"} if unloaded else None
    topic = LongTopic("orders", *staggered_pods(), abandoned("debug", other_backlog), parked=unloaded)
    plan = cleanup.plan(topic, Topic("busy", live()), approve=False)
    size = f"{gigabytes}.0 GB"
    assert scan_rows(broker) == [("web-*", size), ("debug", "0 B")]
    assert sizes(plan) == [("web-*", gigabytes * GB), ("debug", 0)]
    assert f"Removing them frees {size}" in unwrapped(output(broker, "explain", NAMESPACE, "web-*"))
    assert [
        value
        for name, labels, value in parse_metrics(output(broker, "scan", "--format", "prometheus"))
        if name == "tidemark_group_reclaimable_bytes" and labels["group"] == "web-*"
    ] == [gigabytes * GB]
    assert f"Reclaimable: {size}" in cleanup.review("q")


def test_large_leak_on_an_unloaded_topic_is_the_first_row(broker):
    broker.topics = [LongTopic(name, abandoned(name, 250), live()) for name in "abcdefghijklmnopqrstuvwxyz"]
    broker.loaded = {topic.local for topic in broker.topics}
    broker.topics.append(LongTopic("parked", *staggered_pods(), abandoned("debug", 5), parked=True))
    assert scan_rows(broker)[0] == ("web-*", "19.0 GB")


@pytest.mark.parametrize("names", [["audit", "billing"], ["audit", "billing", "export"]], ids=len)
def test_groups_that_pin_the_same_ledgers_show_their_joint_size(cleanup, broker, names):
    plan = cleanup.plan(
        LongTopic("orders", *[abandoned(name, 1950) for name in names], live()),
        Topic("other", abandoned("small"), live()),
        approve=False,
    )
    assert scan_rows(broker) == [(name, "0 B") for name in names] + [("small", "20.0 kB")]
    assert sizes(plan) == [(name, 0) for name in names] + [("small", 20000)]
    for text in (
        output(broker, "scan"),
        output(broker, "explain", NAMESPACE, "audit"),
        plan["remove"][0]["overlap"],
        cleanup.review("q"),
    ):
        start = "Shares ledgers" if len(names) == 2 else "Shares ledgers, directly or indirectly,"
        assert re.search(
            f"{start} with {'(,| and) '.join(names[1:])}. Removing them together frees 19.0 GB", unwrapped(text)
        ), text
    assert "overlap" not in plan["remove"][-1]
    assert listed(cleanup.plan(arguments=["--min-bytes", "1GB"])) == names


@pytest.mark.parametrize("minimum, groups", [("20000", ["web-*", "other"]), ("20001", ["web-*"]), ("20GB", [])])
def test_min_bytes_applies_to_whole_groups(cleanup, minimum, groups):
    plan = cleanup.plan(
        LongTopic("orders", *staggered_pods(), live()),
        Topic("a", abandoned("other"), live()),
        arguments=["--min-bytes", minimum],
    )
    assert [group["group"] for group in plan["remove"]] == groups


@pytest.mark.parametrize(
    "members, pattern", [(PODS, "web-*"), (UUIDS, "{id}"), (["report"], "report"), (["[w]eb-admin"], "[w]eb-admin")]
)
def test_printed_pattern_and_command_select_the_group(cleanup, broker, monkeypatch, members, pattern):
    monkeypatch.chdir(cleanup.file.parent)
    similar = ["web-admin", "reports", *[pod.replace("web", "web-api") for pod in PODS]]
    broker.topics = [
        Topic("orders", *map(abandoned, members), *[abandoned(name, 50) for name in similar], live()),
        Topic("books", *map(abandoned, members), live(), ns="acme/books"),
    ]
    assert [name for name, _ in scan_rows(broker)[:2]] == [pattern] * 2
    assert set(listed(cleanup.plan(arguments=["--subscription", pattern]))) >= set(members)
    for scope in (NAMESPACE, f"{NAMESPACE}/orders"):
        [command] = re.findall(r"(?m)^  tidemark (plan .*)", output(broker, "explain", scope, pattern))
        assert run(*shlex.split(command)).code == 0
        plan = yaml.safe_load(cleanup.file.read_text())
        assert ([(group["group"], group["namespace"]) for group in plan["remove"]], listed(plan)) == (
            [(pattern, NAMESPACE)],
            sorted(members),
        )


def test_group_of_uuid_names_is_printed_as_an_id_placeholder_and_never_as_a_bare_wildcard(cleanup, broker):
    cleanup.plan(Topic("orders", *map(abandoned, UUIDS), live()), approve=False)
    scans = [output(broker, "scan", "--format", name) for name in ("table", "json", "prometheus")]
    for text in (
        *scans,
        output(broker, "explain", f"{NAMESPACE}/orders", UUIDS[0]),
        cleanup.summary,
        cleanup.file.read_text(),
        cleanup.review("q"),
    ):
        assert "{id}" in text and not re.search(r"""[\s"']\*[\s"'.:]""", text), text


def test_scan_suggests_a_working_command_for_an_idle_group(broker, monkeypatch, tmp_path):
    broker.topics = [Topic("orders", *[Subscription(pod, backlog=120, idle_days=1) for pod in PODS], live())]
    monkeypatch.chdir(tmp_path)
    explanation = run(*shlex.split(run("scan", broker.url).next_command())[1:]).out
    assert (
        "The plan lists 3 subscriptions in 1 group"
        in run("plan", *shlex.split(explanation.partition("tidemark plan ")[2])).err
    )


def test_plan_shows_which_subscriptions_are_only_suspected_of_being_abandoned(cleanup, broker):
    plan = cleanup.plan(
        Topic("orders", abandoned("gone"), abandoned("empty-1", 0), live()),
        Topic("restarted", suspect("old", minutes=150)),
    )
    assert {cursor["subscription"]: cursor["state"] for cursor in cursors(plan)} == {
        "gone": "abandoned",
        "empty-1": "unused",
        "old": "suspect",
    }
    assert re.search(
        r"restarted\. The backlog age is .*\. Inactive for at least 2h 3\dm; earlier use is unknown",
        cleanup.file.read_text(),
    )
    cleanup.apply(removed=3)


@pytest.mark.parametrize(
    "minutes, abandoned_after, is_listed", [(55, "8d", False), (61, "8d", True), (25, "30m", False), (31, "30m", True)]
)
def test_suspect_is_omitted_while_its_consumer_may_be_reconnecting(cleanup, minutes, abandoned_after, is_listed):
    """A suspect is planned once it has had no consumer for an hour, or for abandoned_after if that is shorter."""
    plan = cleanup.plan(Topic("orders", suspect("old", minutes)), arguments=["--abandoned-after", abandoned_after])
    assert (listed(plan), "Not listed: 1 suspect subscription" in cleanup.summary) == (
        ["old"] * is_listed,
        not is_listed,
    )


@pytest.mark.parametrize(
    "minutes, consumers, is_listed",
    [(120, 0, True), (5, 0, False), (120, 1, False)],
    ids=["dormant", "just loaded", "connected"],
)
def test_suspect_subscription_is_not_removed_if_its_caught_up_partition_may_have_had_a_consumer_recently(
    cleanup, broker, minutes, consumers, is_listed
):
    class Reloaded(Topic):
        def internal_stats(self):
            loaded = self.subscriptions[0].extra_cursor["lastLedgerSwitchTimestamp"]
            return super().internal_stats() | {"entriesAddedCounter": 0, "lastLedgerCreatedTimestamp": loaded}

    caught_up = suspect("old", minutes, backlog=0)
    caught_up.consumers, caught_up.extra_stats["type"] = consumers, "Exclusive" if consumers else "None"
    cleanup.plan(Reloaded("parts-partition-0", suspect("old", 120)), Reloaded("parts-partition-1", caught_up))
    cleanup.apply(removed=int(is_listed))
    assert len(broker.removed) == 2 * is_listed


def test_recently_used_group_member_is_mentioned_in_the_plan_but_not_removed(cleanup, broker):
    young = Subscription("web-6tqg7r5tvm-zq9fd", backlog=550, idle_days=1)
    plan = cleanup.plan(LongTopic("orders", *staggered_pods(), young, live()), approve=False)
    assert scan_rows(broker) == [("web-*", "14.0 GB")]
    assert (sizes(plan), plan["remove"][0]["idle_not_listed"]) == ([("web-*", 14 * GB)], 1)
    assert "Not listed: 1 other idle member" in cleanup.review("y", "yes")
    assert sorted(name for _, name in broker.removed) == sorted(PODS)


def test_yaml_has_a_block_per_group_and_json_a_row_per_subscription(cleanup, broker):
    cleanup.plan(rolling_deployment(), approve=False)
    text = cleanup.file.read_text()
    assert (text.count("approved: false"), [text.count(pod) for pod in PODS]) == (2, [1] * 3)
    rows = run("plan", broker.url, "--format", "json", *options(FAST)).json()["remove"]
    assert [(row["subscription"], row["approved"]) for row in rows] == [
        (name, False) for name in [*sorted(PODS), "report"]
    ]


@pytest.mark.parametrize("name", ["*", "web-{id}"])
def test_name_that_looks_like_a_pattern_is_printed_escaped(cleanup, broker, name):
    plan = cleanup.plan(LongTopic("orders", abandoned(name, 1950)), Topic("pods", *map(abandoned, PODS)), approve=False)
    printed = plan["remove"][0]["group"]
    assert scan_rows(broker)[0][0] == printed
    cleanup.apply("--approve", printed, removed=1, waiting=3)
    assert broker.removed == [("orders", name)]


def test_id_placeholder_does_not_approve_a_name_that_is_configured_as_not_generated(cleanup, broker):
    declared = ["--set", f"origins.0.pattern={PODS[0]}", "--set", "origins.0.origin=named"]
    cleanup.plan(Topic("orders", *map(abandoned, PODS[:2])), arguments=declared, approve=False)
    cleanup.apply("--approve", "web-{id}", removed=1, waiting=1)
    assert broker.removed == [("orders", PODS[1])]


@pytest.mark.parametrize("minimum, groups", [("20kB", 1), ("0.02MB", 1), ("20.1kB", 0)])
def test_min_bytes_takes_a_size_as_it_is_printed(cleanup, minimum, groups):
    assert len(cleanup.plan(arguments=["--min-bytes", minimum])["remove"]) == groups


def test_plan_and_prompt_promise_no_ledgers_that_an_unlisted_subscription_pins(cleanup):
    """`nightly` is only idle, so the plan omits it. Removing both leaks frees 2 GB, and removing it too would free 19 GB."""
    nightly = Subscription("nightly", backlog=1750, idle_days=0.5)
    plan = cleanup.plan(
        LongTopic("orders", abandoned("audit", 1950), abandoned("debug", 1950), nightly, live()), approve=False
    )
    assert listed(plan) == ["audit", "debug"]
    for text in (cleanup.file.read_text(), cleanup.summary, cleanup.review("n", "n")):
        assert set(re.findall(r"together frees (\S+ GB)", unwrapped(text))) == {"2.0 GB"}, text
