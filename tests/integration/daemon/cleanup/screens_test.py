"""The plan and the cleanup print one row per group, and each caution only where it applies."""

import json
import os
import pty
import re
import subprocess

import pytest

from integration.daemon.cleanup.plan_file import CONFIRMATION, PODS, QUESTION, abandoned, live, partitions, rows
from support.daily_topic import DailyTopic
from support.fake_bookie import Bookie
from support.fake_broker import Subscription, Topic, topic_name
from support.program import CLEANUP_BINARY, run
from support.waiting import TIMEOUT


def gone(name, days=20, owner=None):
    return Subscription(name, backlog=100 * days - 10, idle_days=days, properties={"owner": owner} if owner else {})


def pods(prefix, count, **more):
    return [
        gone(f"{prefix}-{i * 2654435761 % 16**8:08x}-1c2d-4e5f-8a9b-0123456789ab", **more) for i in range(1, count + 1)
    ]


def lines(result):
    return (result.out + result.err).strip().splitlines()


@pytest.fixture
def two_leaks(cleanup):
    topics = [
        DailyTopic("orders", *pods("web", 20)),
        DailyTopic("clicks", *pods("job", 20), gone("test"), first_ledger=100),
    ]
    cleanup.plan(*topics, approve=False)
    return cleanup


def test_dry_run_has_a_row_only_for_the_approved_group(two_leaks):
    result = two_leaks.run("--approve", "test")
    assert rows(result.out)[1:] == [["would remove", "test", "acme/shop/clicks", "0 B"]]
    assert len(lines(result)) <= 12, result


def test_removal_of_a_group_has_one_row_and_sends_no_scan(two_leaks, broker):
    result = two_leaks.run("--approve", "web-*", "--apply", "--yes")
    assert rows(result.out)[1:] == [["removed", "web-* (20)", "acme/shop/orders", "40.0 GB"]]
    assert len(broker.removed) == 20 and len(lines(result)) <= 20, result
    assert broker.requests_to(".*/clicks/(stats|internalStats)|.*/broker-stats/topics") == []


def test_verbose_flag_prints_every_subscription_and_exact_sizes(two_leaks):
    out = two_leaks.apply("--approve", "web-*", "-v", removed=20, waiting=21)
    assert len(re.findall(r"(?m)^removed \S+/orders \[web-", out)) == 20 and out.count("\nneeds approval ") == 21
    assert "In bytes: 40000000000 predicted, 0 freed." in out


def test_each_skip_has_a_line_and_the_row_counts_the_rest(two_leaks, broker):
    returned = broker.topics[0].subscriptions[1:3]
    for subscription in returned:
        subscription.consumers = 1
    out = two_leaks.apply("--approve", "web-*", removed=18, skipped=2, waiting=21)
    assert rows(out)[1][:2] == ["removed", "web-* (18 of 20)"]
    assert sorted(line for line in out.splitlines() if line.startswith("skipped")) == sorted(
        f"skipped {topic_name('orders')} [{subscription.name}]: 1 consumer is connected" for subscription in returned
    )


@pytest.mark.parametrize("mode", ["--yes", "prompt"])
def test_thirty_removals_with_a_compaction_take_at_most_forty_lines(cleanup, broker, mode):
    leaks = [
        pods("storefront", 15),
        pods("inventory", 7),
        *([gone(name)] for name in "test debug crm etl feed".split()),
    ]
    topics = [DailyTopic(f"t{i}", *leak, gb=0.2, first_ledger=100 * i + 100) for i, leak in enumerate(leaks)]
    topics += [Topic("imports", abandoned("importer")), Topic("exports", abandoned("export-20250101"), live())]
    with Bookie(87) as first, Bookie(87) as second:
        urls = [f"--set=clusters.0.bookies.urls.{i}={bookie.url}" for i, bookie in enumerate([first, second])]
        assert len(cleanup.plan(*topics, arguments=urls, approve=mode == "--yes")["remove"]) == 9
        if mode == "--yes":
            printed = lines(cleanup.run("--apply", "--yes", "--compact"))
        else:
            cleanup.review(*"y" * 9, "yes", arguments=["--compact"])
            text = cleanup.file.with_name("terminal.txt").read_text()
            printed = (text.partition("\n[1/9]")[0] + text.rpartition(QUESTION)[2]).splitlines()
        assert (len(broker.removed), first.usage, second.usage) == (29, [20], [20])
    assert len(printed) <= 40, "\n".join(printed)


def test_plan_has_one_row_per_group_and_lists_each_owner_together(cleanup):
    cleanup.plan(
        DailyTopic("prices", *pods("web", 2, owner="shop"), *pods("web", 3, owner="shop", days=11)[2:], gb=3),
        DailyTopic("clicks", gone("debug", owner="data"), gb=2, first_ledger=100),
        DailyTopic("paid", gone("crm", owner="shop"), gb=0.5, first_ledger=200),
        DailyTopic("sent", gone("crm", owner="shop"), gb=0.5, first_ledger=300),
    )
    assert rows(cleanup.summary) == [
        ["STATE", "SUBSCRIPTION", "TOPIC", "OWNER", "BACKLOG AGE", "RECLAIMABLE"],
        ["abandoned", "web-* (3)", "acme/shop/prices", "shop", "10d to 19d", "60.0 GB"],
        ["abandoned", "crm (2)", "acme/shop (2 topics)", "shop", "19d", "20.0 GB"],
        ["abandoned", "debug", "acme/shop/clicks", "data", "19d", "40.0 GB"],
    ]


def test_list_for_an_owner_has_every_group_and_says_if_it_is_incomplete(broker):
    broker.topics = [Topic(f"t{i}", abandoned("old" + chr(97 + i % 26) * (1 + i // 26)), live()) for i in range(52)]
    assert "Use --format text for 2 smaller groups." in run("plan", broker.url).err
    assert len(rows(run("plan", broker.url, "--format", "text").out)) == 53
    broker.override(".*/t0/(stats|internalStats|internal-info)", status=500)
    result = run("plan", broker.url, "--format", "text")
    assert result.code == 4 and "The plan is incomplete" in result.out, result


def test_small_subscription_on_an_unloaded_topic_is_left_out_for_its_size(cleanup, broker):
    broker.loaded = {"busy"}
    topics = [Topic("parked", Subscription("importer", backlog=120, idle_days=50), parked=True), Topic("busy", live())]
    plan = cleanup.plan(*topics, arguments=["--min-bytes", "100MB"])
    assert (plan["remove"], plan["skipped"]) == ([], [])
    assert "1 subscription in groups that free less than --min-bytes" in cleanup.summary


def test_dry_run_of_a_partly_applied_plan_does_not_count_what_is_gone_as_approved(cleanup):
    cleanup.plan(Topic("a", abandoned("a"), live()), Topic("b", abandoned("b"), live()))
    cleanup.apply("--approve", "a", removed=1, waiting=1)
    assert "Approved: 1 subscription, freeing 20.0 kB." in cleanup.run().out


@pytest.mark.parametrize("apply", [[], ["--apply", "--yes"]], ids=["dry run", "apply"])
def test_approval_that_matches_nothing_gets_no_advice_and_no_caution(planned, cleanup, apply):
    planned(5)
    result = cleanup.run("--approve", "typo", *apply)
    assert result.code == 0 and "approves no subscription" in result.out, result
    assert not re.search("compact|Warning|inspected|--apply", result.out), result


def test_prompt_shows_a_risk_and_a_hint_once(cleanup):
    cleanup.plan(
        Topic("a", *map(abandoned, PODS)), Topic("b", abandoned("job-1"), abandoned("job-2"), live()), approve=False
    )
    text = cleanup.review("y", "y", "yes")
    assert text.count("The topic loses its last subscription") == text.count("To keep a subscription") == 1
    assert "Connected:" not in text
    assert "Unread messages cannot be recovered" in text.rpartition(QUESTION)[2].partition(CONFIRMATION)[0]


def test_confirmation_shows_a_risk_that_no_question_has_shown(cleanup):
    cleanup.plan(Topic("a", abandoned("old")))
    before, _, after = cleanup.review("yes").partition(CONFIRMATION)
    assert "The topic loses its last subscription" in before and "loses its last" not in after


def test_caution_about_the_sample_needs_a_backlog(cleanup):
    cleanup.plan(Topic("orders", abandoned(PODS[0], backlog=0), live()))
    out = cleanup.run().out
    assert "would remove" in out and "Only a few messages" not in out


def test_terminal_gets_a_progress_bar_that_is_erased(cleanup):
    cleanup.plan(Topic("a", abandoned("a"), live()), Topic("b", abandoned("b"), live()))
    screen, terminal = pty.openpty()
    command = [CLEANUP_BINARY, cleanup.file, "--apply", "--yes", "--wait", "0s"]
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=terminal, text=True, timeout=TIMEOUT, check=True)
    os.write(terminal, b".")
    shown = os.read(screen, 65536).decode()
    os.close(screen)
    os.close(terminal)
    assert re.search(r"\rRemoving subscriptions \[#+-+\] 50%, about \w+ left", shown) and "\r\x1b[K" in shown
    assert "Removing" not in done.stdout and cleanup.run().err == ""


def test_audit_log_has_the_owner_and_adds_up_to_the_freed_bytes(cleanup):
    shared = [abandoned(name, backlog, properties={"owner": "team-a"}) for name, backlog in [("a", 150), ("b", 50)]]
    cleanup.plan(Topic("orders", *shared, live(0)), *partitions(2))
    out = cleanup.apply("-v", removed=3)
    entries = [json.loads(line) for line in cleanup.log.read_text().splitlines()]
    removed = [entry for entry in entries if entry["event"] == "removed"]
    assert [entry for entry in entries if "frees_bytes" in entry] == removed
    assert sorted((entry["subscription"], entry["owner"], entry["frees_bytes"]) for entry in removed) == [
        ("a", "team-a", 20000),
        ("b", "team-a", 20000),
        ("gone", None, 40000),
        ("gone", None, 40000),
    ]
    assert "In bytes: 120000 predicted" in out


@pytest.mark.parametrize("disk_gb, code", [(50, 0), (15, 1)], ids=["safe", "too little room"])
def test_dry_run_fails_if_a_compaction_would_be_refused(planned, cleanup, full, disk_gb, code):
    full.disk_bytes = disk_gb * 10**9
    planned(5)
    result = cleanup.run("--compact")
    assert (result.code, "Cannot compact" in result.out, "cannot be stopped" in result.out) == (code, code, not code), (
        result
    )
    assert cleanup.run().code == 0 and full.puts == []


def test_dry_run_with_a_skip_succeeds(cleanup, broker):
    cleanup.plan(Topic("orders", abandoned("old"), live()))
    broker.topics[0].subscriptions[0].consumers = 1
    result = cleanup.run()
    assert result.code == 0 and "1 skipped" in result.out, result
