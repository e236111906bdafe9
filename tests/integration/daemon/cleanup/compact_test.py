"""tidemark-cleanup --compact against fake bookies. tests/e2e/compact_test.py checks on real ones that the printed steps work."""

import json
import shlex
import signal
import subprocess

import pytest

from integration.daemon.cleanup.plan_file import (
    CONFIRMATION,
    GB,
    QUESTION,
    after_removal,
    before_removals,
    last_command,
    live,
)
from support.fake_bookie import API, DETAILS, GC, HELM, RESUME, Bookie
from support.fake_broker import TOPOLOGY, Topic, refusing_url
from support.program import CLEANUP_BINARY, run_cleanup
from support.security import Authority
from support.waiting import TIMEOUT, wait_until

APPLY = ("--apply", "--yes")
DELETE_ONLY = (GC, {"forceMajor": False, "forceMinor": False})


def run_without_sleeps(*arguments, answer=""):
    """A fake bookie's compaction lasts for a number of requests, so the pauses between them do not matter."""
    return run_cleanup(*arguments, answer=answer, skip_sleeps=True)


def in_turn(*bookies):
    """Returns the events that result if the bookies compact one after another."""
    return [(bookie, event) for bookie in bookies for event in ("start", "end")]


def test_dry_run_only_reads(target, full, other):
    full.suspended = True
    result = run_without_sleeps(*target())
    assert result.code == 0, result
    assert (
        f"{full.authority} (92% full; its suspended compaction will be resumed), {other.authority} (70% full; any suspended compaction will be resumed)\n"
        in result.out
    )
    assert all(text in result.out for text in ("can take hours", "No space left on device"))
    assert full.methods == other.methods == {"GET"}


def test_nothing_is_compacted_without_confirmation(target, full):
    assert run_without_sleeps(*target(), "--apply", answer="no\n").code != 0
    assert not full.events


def test_bookies_are_compacted_in_turn_fullest_first(target, full, other, tmp_path):
    full.suspended, full.stale_usage = True, [92]
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, full.events, full.suspended) == (0, in_turn(full, other), False), result
    assert (
        f"{full.authority}: 92% -> 20%\n  {other.authority} disk0: 70% -> 20%\n  {other.authority} disk1: 40% -> 20%\n"
        in result.out
    )
    entries = map(json.loads, (tmp_path / "tidemark-cleanup.audit.jsonl").read_text().splitlines())
    assert [(entry["event"], entry["bookie"]) for entry in entries] == [
        ("compact", full.authority),
        ("compacted", full.authority),
        ("resume_compaction", full.authority),
        ("compact", other.authority),
        ("compacted", other.authority),
        ("resume_compaction", other.authority),  # One of its two disks may be suspended.
    ]
    assert not full.requests_to(f"{API}/list_bookies") + other.requests_to(f"{API}/list_bookies")


@pytest.mark.parametrize(
    "ports, succeeds, text",
    [([3181], True, "92% -> 20%"), ([3181, 3182], False, "Several bookies"), ([], False, "no bookies")],
)
def test_bookies_listed_by_the_broker_are_compacted_unless_several_share_a_host(
    target, broker, full, ports, succeeds, text
):
    broker.override(
        TOPOLOGY["bookies"], body=json.dumps({"bookies": [{"bookieId": f"127.0.0.1:{port}"} for port in ports]})
    )
    result = run_without_sleeps(*target(bookies={"metrics_port": full.port}), *APPLY)
    assert (result.code == 0) == succeeds and text in result.out + result.err, result


def test_compaction_waits_for_a_forced_garbage_collection_that_is_already_running(target, full, other):
    other.run_length = 6
    other.start_run()
    assert run_without_sleeps(*target(), *APPLY).code == 0
    assert full.events == in_turn(other, full, other)


def test_bookies_are_compacted_one_at_a_time_even_if_one_does_not_report_its_running_compaction(target, full, other):
    full.configuration["isForceGCAllowWhenNoSpace"] = "true"
    full.hides_runs, full.run_length = True, 5
    assert run_without_sleeps(*target(), *APPLY).code == 0
    assert full.events == in_turn(full, other)


def test_compaction_finishes_on_a_bookie_that_collects_garbage_continuously(target, full):
    full.repeats_runs, full.run_length = True, 1
    full.start_run()
    assert run_without_sleeps(*target(), *APPLY).code == 0


@pytest.mark.parametrize(
    "path, status, text",
    [
        ("/api/.*", 404, "httpServerEnabled=true"),
        ("/api/.*", 405, "httpServerEnabled=true"),
        (".*", 503, "metrics_port"),
        (DETAILS, 200, "no ledger directory"),
        (GC, 403, "403"),
    ],
)
def test_no_bookie_is_compacted_if_the_admin_api_of_one_fails(target, full, other, path, status, text):
    full.override(path, status=status, body="[]")
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, full.events) == (1, []) and text in result.out, result


def test_cleanup_exits_with_1_if_the_bookie_skips_the_major_compaction(target, full, other):
    full.skips_major = True
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, other.puts) == (1, []) and "skipped the major compaction" in result.out, result


def test_replacing_the_bookie_is_advised_if_its_garbage_collection_has_stopped(target, full, other):
    full.skips_major = True
    full.override("/metrics", body="bookie_SERVER_STATUS 1\nbookie_ledger_dir_disk0_usage 92\n")
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, other.puts) == (1, []) and "Nothing repairs an entry log, so replace" in result.out, result


def test_compaction_is_neither_forced_nor_resumed_if_producers_could_use_up_its_space(target, full, other):
    """2.25 GB are free, but producers can fill the disk to 95%, which leaves only 0.75 GB for the compaction."""
    full.usage, full.disk_bytes, full.suspended = [85], 15 * GB, True
    result = run_without_sleeps(*target(), *APPLY)
    assert result.code == 1 and "could fill the disk" in result.out, result
    assert (full.puts, other.usage) == ([DELETE_ONLY], [20, 20])


@pytest.mark.parametrize("mb_per_second, code", [(10, 0), (160, 1)])
def test_compaction_is_refused_if_the_write_rate_could_fill_the_disk(target, full, mb_per_second, code):
    full.write_rate = mb_per_second * 10**6
    result = run_cleanup(*target(), *APPLY)
    assert (result.code, full.usage == [20]) == (code, code == 0) and "53.6 MB/s" in result.out, result


def test_compaction_proceeds_after_deleting_unused_entry_logs_has_freed_enough_space(target, full):
    full.usage, full.disk_bytes = [85], 15 * GB
    full.on_end = lambda: setattr(full, "usage", [min(50, *full.usage)])
    assert (run_without_sleeps(*target(), *APPLY).code, full.puts[0], full.usage) == (0, DELETE_ONLY, [20])


@pytest.mark.parametrize("second_log", ["first.audit.jsonl", "second.audit.jsonl"])
def test_bookie_with_a_full_disk_is_compacted_only_after_space_is_freed_and_it_restarts(target, full, second_log):
    full.usage = [99]
    first = run_without_sleeps(*target(), *APPLY, "--audit-log", "first.audit.jsonl")
    assert (
        first.code == 1 and "then restart the bookie" in first.out and "--audit-log first.audit.jsonl" in first.out
    ), first
    full.usage = [60]
    second = run_without_sleeps(*target(), *APPLY, "--audit-log", second_log)
    assert (second.code, full.puts) == (1, []) and "Restart the bookie now" in second.out, second
    full.started += 600
    assert (run_without_sleeps(*target(), *APPLY, "--audit-log", second_log).code, full.usage) == (0, [20])


def test_restart_while_the_disk_is_still_full_does_not_allow_a_later_compaction(target, full):
    full.usage = [99]
    for _ in range(2):
        full.started += 600
        assert run_without_sleeps(*target(), *APPLY).code == 1
    full.usage = [60]
    assert (run_without_sleeps(*target(), *APPLY).code, full.puts) == (1, [])


@pytest.mark.parametrize(
    "arguments, failing",
    [(["--apply"], "none"), ([], "none"), ([], DETAILS)],
    ids=["canceled", "dry", "dry and partly read"],
)
def test_full_disk_seen_by_a_run_that_changes_nothing_prevents_a_later_compaction(target, full, arguments, failing):
    full.usage = [99]
    full.override(failing, status=500)
    run_without_sleeps(*target(), *arguments, answer="no\n")
    full.clear_overrides()
    full.usage = [60]
    assert (run_without_sleeps(*target(), *APPLY).code, full.puts) == (1, [])


def test_remaining_bookies_are_not_compacted_after_a_compaction_fills_a_disk(target, full, other):
    full.usage_after, full.suspended = 100, True
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, other.puts, full.suspended) == (1, [], True) and "then restart the bookie" in result.out, (
        result
    )


def test_remaining_bookies_are_not_compacted_after_one_becomes_read_only(target, full, other):
    full.configuration["diskUsageLwmThreshold"], full.usage_after = "0.85", 90
    full.on_end = lambda: setattr(full, "read_only", True)
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, other.puts) == (1, []) and "Restart it to make it writable" in result.out, result


def test_bookie_that_stays_read_only_is_a_failure(target, full, other):
    full.usage, full.usage_after, full.read_only = [96], 96, True
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, other.usage) == (1, [20, 20]) and "Remove more data" in result.out, result


@pytest.mark.parametrize("ensemble, order", [(2, "start start end end"), (1, "start end start end")])
def test_compactions_overlap_only_while_fewer_bookies_are_writable_than_the_ensemble_size(
    target, broker, full, other, ensemble, order
):
    broker.configuration["managedLedgerDefaultEnsembleSize"] = str(ensemble)
    full.run_length = 10
    for bookie, usage in ((full, 96), (other, 95.5)):
        bookie.usage, bookie.read_only = [usage], True
        bookie.on_start = lambda bookie=bookie: setattr(bookie, "read_only", False)
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, " ".join(event for _, event in full.events)) == (0, order), result


def test_exit_code_is_1_if_a_suspended_compaction_cannot_be_resumed(target, full):
    full.suspended = True
    full.override(RESUME, status=403, body="")
    assert run_without_sleeps(*target(), *APPLY).code == 1


@pytest.mark.parametrize("failures, code", [(2, 0), (None, 1)])
def test_next_bookie_is_not_compacted_while_the_current_one_is_not_responding(target, full, other, failures, code):
    full.on_start = lambda: full.override(DETAILS, status=503, body="", times=failures)
    assert run_without_sleeps(*target(), *APPLY).code == code
    assert bool(other.puts) == (code == 0)


def test_compaction_request_without_a_response_is_not_retried_and_stops_the_run(target, full, other):
    full.override(GC, raw=b"")
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, len(full.puts), other.puts) == (1, 1, [])
    assert "continues on its own" in result.out and "credentials" not in result.out, result


def test_interrupt_stops_the_run(target, full, other):
    full.run_length = 200
    with subprocess.Popen([CLEANUP_BINARY, *target(), *APPLY], stdout=subprocess.PIPE, text=True) as process:
        wait_until(lambda: full.events, "the first compaction has begun")
        process.send_signal(signal.SIGINT)
        assert "continues on its own" in process.communicate(timeout=TIMEOUT)[0]
    assert process.returncode != 0 and not other.puts


def test_nothing_is_compacted_without_an_audit_entry(target, full, full_device):
    result = run_without_sleeps(*target(), *APPLY, "--audit-log", full_device)
    assert result.code != 0 and "audit log" in result.out + result.err and not full.events, result


def test_compaction_request_does_not_follow_a_redirect(target, broker, full):
    full.override(GC, status=307, body="", location=broker.url + GC)
    assert run_without_sleeps(*target(), *APPLY).code == 1
    assert "PUT" not in broker.methods


def test_bookies_get_no_token(target, broker, full, other, tmp_path):
    broker.token = "secret-token"
    (tmp_path / "token").write_text(broker.token)
    assert run_without_sleeps(*target(auth={"token_file": tmp_path / "token"}), *APPLY).code == 0
    assert {authorization for _, authorization in full.requests + other.requests} == {None}


@pytest.mark.parametrize("require_client", [False, True])
def test_bookies_get_no_client_certificate(target, tmp_path, require_client):
    authority = Authority(tmp_path)
    tls = dict(zip(("cert_file", "key_file"), authority.issue("admin")), ca_file=authority.path)
    with Bookie(80, tls=authority.server(require_client=require_client)) as bookie:
        result = run_without_sleeps(*target(tls=tls, bookies={"urls": [bookie.url]}), *APPLY)
    assert (result.code, bool(bookie.requests)) == ((1, False) if require_client else (0, True)), result


def test_compaction_is_offered_only_if_the_bookie_admin_api_is_enabled(cleanup, planned, full):
    planned(gb=1)
    assert "--apply --compact" in cleanup.summary
    full.override("/api/.*", status=404, body="")
    planned(gb=1)
    assert "httpServerEnabled=true" in cleanup.summary
    assert "--compact" not in cleanup.summary + cleanup.file.read_text() + cleanup.apply(removed=1)


def test_compaction_is_not_offered_without_bookies(cleanup):
    cleanup.plan()
    assert "--compact" not in cleanup.summary + cleanup.file.read_text() + cleanup.apply(removed=1)


def test_dry_run_says_that_the_bookies_were_not_checked(cleanup):
    cleanup.plan()
    assert "The bookies were not checked" in cleanup.run().out


def test_compaction_is_refused_if_none_of_the_planned_topics_exists_in_the_cluster(cleanup, broker, planned, full):
    planned(gb=1)
    broker.topics = [Topic("unrelated", live())]
    result = cleanup.run(*APPLY, "--compact")
    assert (result.code, full.puts) == (1, []) and "the plan's cluster" in result.out, result


def test_bookie_that_was_full_before_the_removal_is_not_compacted_without_a_restart(cleanup, broker, planned, full):
    full.usage = [99]
    planned(gb=19)
    after_removal(broker, 1, lambda: setattr(full, "usage", [60]))
    out = cleanup.apply(removed=1)
    assert "stop the producers" in before_removals(out)
    assert (run_without_sleeps(*shlex.split(out.splitlines()[-1])[1:], "--yes").code, full.puts) == (1, [])


@pytest.mark.parametrize("compact", [[], ["--compact"]])
@pytest.mark.parametrize("gb, warns", [(1, True), (19, False)])
def test_removal_that_can_leave_a_bookie_read_only_has_a_warning(cleanup, planned, full, compact, gb, warns):
    """With the Helm chart's settings, a read-only bookie recovers only below 85%. Removing 19 GB gets there, but 1 GB does not."""
    full.usage = [94.2]
    full.configuration.update(HELM)
    planned(gb)
    assert ("stays read-only" in cleanup.summary) == warns
    for text in (cleanup.run(*compact).out, cleanup.review("no", arguments=compact, code=2)):
        assert ("stays read-only" in text, "remove up to 12.1 GB more" in text) == (warns, warns), text
        assert f"{full.url}{GC}/suspend_compaction" in text
        assert ("--compact resumes it" if compact else "run tidemark-cleanup with --compact") in text


@pytest.mark.parametrize("is_read_only", [False, True])
def test_removal_while_writes_fail_warns_that_readers_may_be_disconnected(cleanup, planned, full, is_read_only):
    planned(gb=1)
    full.read_only = is_read_only
    for text in (cleanup.run().out, cleanup.review("no", code=2), cleanup.apply(removed=1)):
        assert ("Only connected readers are protected" in text) == is_read_only, text


def test_compaction_safety_check_counts_the_bytes_that_an_earlier_run_removed(cleanup, broker, planned, full):
    """After the removal, the bookie's metrics no longer tell the deleted data from other files."""
    full.usage, full.live_bytes = [94.2], 46 * GB
    full.suspended = full.minor_suspended = True
    full.configuration.update(HELM)
    planned(gb=19)
    after_removal(broker, 1, lambda: setattr(full, "live_bytes", 27 * GB))
    command = shlex.split(cleanup.apply(removed=1).splitlines()[-1])
    assert (run_without_sleeps(*command[1:], "--yes").code, full.usage, full.suspended) == (0, [20], False)


@pytest.mark.parametrize("lost_gb, code, usage", [(19, 0, 20), (1, 1, 94.2)])
def test_compaction_after_a_removal_depends_on_the_bytes_that_the_bookie_has_really_lost(
    cleanup, planned, full, lost_gb, code, usage
):
    """The prediction is 19 GB in both cases. A bookie measures its live data only during a garbage collection."""
    full.usage, full.live_bytes = [94.2], 46 * GB
    full.suspended = full.minor_suspended = True
    full.configuration.update(HELM)
    planned(gb=19)
    full.on_end = lambda: setattr(full, "live_bytes", (46 - lost_gb) * GB)
    result = cleanup.run(*APPLY, "--compact")
    assert f"Bookies to compact: {full.authority}" in before_removals(result.out), result
    is_refused = code == 1
    assert (result.code, full.usage, full.suspended) == (code, [usage], is_refused), result
    assert ("Not compacted, and compaction stays suspended" in result.out) == is_refused, result


def test_bookie_that_becomes_read_only_after_a_removal_is_a_failure(cleanup, broker, planned, full):
    full.usage = [94.2]
    full.configuration.update(HELM)
    planned(gb=1)
    after_removal(broker, 1, lambda: setattr(full, "read_only", True))
    result = cleanup.run(*APPLY)
    assert result.code == 1 and "Restart it to make it writable" in result.out, result


def test_removal_is_refused_until_compaction_is_suspended_if_compacting_could_fill_the_disk(
    cleanup, broker, planned, full
):
    full.usage, full.disk_bytes = [91], 15 * GB
    full.configuration.update(HELM)
    planned(gb=1)
    assert "would be refused" in cleanup.run().out
    result = cleanup.run(*APPLY)
    assert (result.code, broker.removed) == (1, []) and "suspend_compaction" in result.out, result
    full.suspended = full.minor_suspended = True
    cleanup.apply(removed=1)


@pytest.mark.parametrize(
    "fault", [Bookie.restart, lambda bookie: bookie.override(".*", raw=b"")], ids=["restarts", "dies"]
)
def test_next_bookie_is_not_compacted_after_a_crash_even_if_the_first_is_no_longer_registered(
    target, full, other, fault
):
    other.list_as_registered("other:3181")
    full.on_end = lambda: fault(full)
    assert (run_without_sleeps(*target(), *APPLY).code, other.puts) == (1, [])


@pytest.mark.parametrize("dies_while_compacting", [True, False])
def test_bookie_that_died_during_a_compaction_also_blocks_later_runs(target, full, other, dies_while_compacting):
    def die():
        full.override(".*", raw=b"")

    if dies_while_compacting:
        full.on_end = die
    run_without_sleeps(*target(), *APPLY, "--audit-log", "first.audit.jsonl")
    die()
    other.list_as_registered("other:3181")
    other.puts.clear()
    result = run_without_sleeps(*target(), "--apply", answer="yes\n")
    assert (result.code == 1, other.puts == [], "not known to have succeeded" in result.out) == (
        dies_while_compacting,
    ) * 3, result


@pytest.mark.parametrize("is_outage", [False, True])
def test_later_run_leaves_the_other_bookie_alone_if_the_one_that_crashed_cannot_be_compacted(
    target, broker, full, other, is_outage
):
    full.on_end = full.restart
    assert run_without_sleeps(*target(), *APPLY).code == 1
    full.usage, full.disk_bytes = [85], 15 * GB  # too little room, even after deleting unused entry logs
    full.on_end = lambda: None
    broker.configuration["managedLedgerDefaultEnsembleSize"], other.read_only = "2", is_outage
    for _ in range(2):
        assert (run_without_sleeps(*target(), *APPLY).code, other.puts) == (1, [])
    full.disk_bytes = 50 * GB
    run_without_sleeps(*target(), *APPLY)
    assert other.usage == [20, 20]


def test_later_run_first_repeats_the_compaction_that_failed(target, full, other):
    """The first run leaves `full` emptier than `other`."""
    full.on_end = full.restart
    for _ in range(2):
        assert (run_without_sleeps(*target(), *APPLY).code, other.puts) == (1, [])


def test_bookie_that_is_writable_only_because_it_has_restarted_is_no_success(target, full, other):
    def crash():
        full.restart()
        full.read_only = False

    for bookie, usage in ((full, 96), (other, 95.5)):
        bookie.usage, bookie.read_only = [usage], True
    full.configuration["isForceGCAllowWhenNoSpace"], full.on_start = "true", crash
    result = run_without_sleeps(*target(), *APPLY)
    assert (result.code, other.puts) == (1, []) and "restarted during the compaction" in result.out, result
    assert "writable again" not in result.out


@pytest.mark.parametrize("registered, is_allowed", [(["a:3181"], True), (["a:3181", "b:3181"], False), ([], False)])
def test_unreachable_bookie_blocks_the_cleanup_unless_it_is_no_longer_registered(
    cleanup, broker, full, registered, is_allowed
):
    dead = refusing_url()
    full.list_as_registered(*registered)
    cleanup.plan(arguments=[f"--set=clusters.0.bookies.urls.{i}={url}" for i, url in enumerate([full.url, dead])])
    text = cleanup.review("yes", arguments=["--compact"], code=0 if is_allowed else 1)
    assert dead.removeprefix("http://") in text.partition(CONFIRMATION)[0]
    assert (bool(broker.removed), bool(full.puts)) == (is_allowed, is_allowed)


def test_configured_list_of_bookies_may_omit_one_that_is_no_longer_registered(cleanup, broker, planned, full):
    planned(gb=1)
    broker.override(
        TOPOLOGY["bookies"], body=json.dumps({"bookies": [{"bookieId": "a:3181"}, {"bookieId": "retired:3181"}]})
    )
    full.list_as_registered("a:3181")
    cleanup.apply(removed=1)


@pytest.mark.parametrize("path, status", [(".*", 503), ("/api/.*", 404)], ids=["unreachable", "disabled"])
def test_missing_admin_api_is_accepted_only_if_the_plan_missed_it_too(cleanup, broker, planned, full, path, status):
    planned(gb=1)
    full.override(path, status=status, body="")
    assert (cleanup.run(*APPLY).code, broker.removed) == (1, [])
    planned(gb=1)
    assert "destroys messages" in cleanup.review("yes").partition(CONFIRMATION)[0]
    assert broker.removed


def test_bookies_are_checked_before_the_first_question_and_after_the_confirmation(cleanup, broker, planned, full):
    full.configuration.update(HELM)
    planned(gb=19)
    cleanup.edit("approved: true", "approved: false")
    with cleanup.terminal() as terminal:
        terminal.answer("y")
        terminal.wait_for(CONFIRMATION)
        full.usage = [97.8]
        terminal.finish("yes", code=1)
    assert QUESTION not in cleanup.review("y", "yes", code=1)
    assert broker.removed == []


def test_last_line_of_a_partial_run_finishes_the_removal_and_the_compaction(cleanup, broker, planned, full):
    planned(gb=19)
    cleanup.edit("approved: true", "approved: false")
    broker.override(".*/subscription/old", status=500, body="", times=1)
    full.override(GC, status=403, body="", times=1)
    command = last_command(cleanup.apply("--approve", "*", "--compact", failed=1))
    assert (run_without_sleeps(*command).code, broker.removed, full.usage) == (0, [("orders", "old")], [20])
