"""For the user-reported incidents in field/, the default output fits on one screen and its first step addresses the real cause."""
import json
import pathlib
import re

import pytest

from support.program import run

FIELD = pathlib.Path(__file__).parent / "field"
# File name prefix of a recording in field/: the expected cause of the first action, and a part of its summary or command.
FIRST_ACTIONS = {
    "03a": ("protected", "dead-letter"),
    "04a": ("stalled", "open transaction"),
    "06a": ("no_consumer", "Frees about 20.6 kB"),
    "07a": ("quota", "acme/milvus"),
    "10a": ("capacity", "add disk space"),
    "11a": ("retention", "get-retention"),
    "12a": ("open_ledger", "rolls over"),
    "14a": ("replication", "pulsar.repl.west"),
    "16a": ("deleted", "--compact"),
    "16b": ("deleted", "--compact"),
    "17a": ("quota", "acme/dedup"),
    "20a": ("outage", "make the bookies writable"),
    "21a": ("stalled", "broker log"),
    "22a": ("unacknowledged", "printer-0"),
    "23a": ("quota", "shop/mail"),
    "24a": ("topic_compaction", "stuck.md#stalled"),
    "25a": ("compacted", "crm/state/profiles"),
    "26a": ("orphan_ledgers", "1.2 GB"),
    "27a": ("collector_stopped", "bookie-3"),
    "28a": ("idle", "indexer"),
    "30a": ("idle", "--subscription 'by-dev-dataNode-{id}' --subscription 'by-dev-queryNode-{id}'"),
    "32a": ("no_consumer", "mapper"),
    "33a": ("quota", "namespaces set-backlog-quota --limit 76954620 --policy producer_exception shop/orders"),
    "34a": ("unacknowledged", "peek-messages --subscription db-sink --count 1"),
    "35a": ("lagging", "in 1.9/s, out 1.0/s, dispatch limit 1/s"),
    "36a": ("unacknowledged", "by seek, looks the same"),
}


def replay(name, *arguments):
    [recording] = FIELD.glob(f"{name}*.ndjson")
    expectation = recording.with_suffix(".expect.json")
    return run("replay", recording, *(json.loads(expectation.read_text()).get("args", []) if expectation.exists() else []), *arguments)


@pytest.mark.parametrize("name", FIRST_ACTIONS)
def test_first_suggested_action_matches_the_known_cause_of_each_recorded_incident(name):
    cause, words = FIRST_ACTIONS[name]
    actions = replay(name, "--format", "json").json()["actions"]
    first = f"{actions[0]['summary']} {actions[0]['command']}".strip()
    assert actions[0]["cause"] == cause and words in first, actions
    assert not any(option in action["command"] for action in actions for option in ("--yes", "--approve"))

    screen = replay(name).out
    assert f"Next steps 1. {first}" in " ".join(screen.replace("\\\n", "").split())
    assert len(screen.splitlines()) <= 30 and max(map(len, screen.splitlines())) <= 100, screen


@pytest.mark.parametrize("arguments", [[], ["--all"]])
def test_subscription_row_names_the_consumer_with_the_unacknowledged_message(arguments):
    screen = replay("wrong-consumer", *arguments).out
    assert "sender-1" in screen.partition("\nSubscriptions")[2].partition("\n\n")[0] and "sender-0" not in screen


def test_next_steps_include_the_command_that_resumes_a_suspended_compaction():
    """In recording 29a, major compaction is still suspended on a bookie that has free space again."""
    assert "resume_compaction" in replay("29a").out.partition("Next steps")[2]


@pytest.mark.parametrize("name, cause, words", [("07a", "no_consumer", "datanode-*"), ("17a", "deduplication", "snapshots"), ("23a", "unacknowledged", "sender-1")])
def test_second_step_addresses_the_backlog_that_fills_the_quota(name, cause, words):
    """The backlog belongs to leaked subscriptions in recording 07a, to pulsar.dedup in 17a, and to a hung consumer in 23a."""
    second = replay(name, "--format", "json").json()["actions"][1]
    assert second["cause"] == cause and second["blocks_writes"] and words in second["summary"]


def test_predicted_bytes_of_two_groups_that_share_ledgers_match_their_real_removal():
    """In recording 30a, two idle groups fill the disks. Removing both from the real cluster freed 704,811,760 bytes."""
    first = replay("30a", "--format", "json").json()["actions"][0]
    assert first["frees_bytes"] == 704811760 and "That is enough: once compacted, the disk would be 8% full" in first["summary"]


def test_output_for_pulsar_standalone_points_to_the_journal_and_entry_logs():
    """Recording 37a is a standalone whose disk space was not freed."""
    screen = " ".join(replay("37a").out.split())
    assert "standalone reports no disk usage. Its journal and entry logs" in screen and "metrics" not in screen


def first_step_of_variant(folder, name, edits):
    """Replays a recording after applying `edits` (regular expression: replacement), and returns the first recommended action."""
    text = next(FIELD.glob(f"{name}*.ndjson")).read_text()
    for pattern, replacement in edits.items():
        text, count = re.subn(pattern, replacement, text)
        assert count
    (folder / "variant.ndjson").write_text(text)
    return run("replay", folder / "variant.ndjson", "--format", "json").json()["actions"][0]


NO_POLICY, NO_EVENTS = {'RateInMsg":1,': 'RateInMsg":-1,'}, {r'TopicLimit":\d+': 'TopicLimit":0'}


@pytest.mark.parametrize("name, edits, words", [
    pytest.param("33a", {"producer_exception": "producer_request_hold"}, "--policy producer_request_hold", id="a quota that holds producers"),
    pytest.param("33a", {'SizeInMB":-1': 'SizeInMB":50'}, f"--limit {(50 << 20) - 1} ", id="a retention size above the backlog"),
    pytest.param("33a", {'SizeInMB":-1': 'SizeInMB":20'}, "First raise the retention size", id="a retention size below the backlog"),
    pytest.param("33a", {'QuotaLimitSize":10000000': 'QuotaLimitSize":9000000'}, "--policy POLICY persistent://", id="an unread topic quota"),
    pytest.param("34a", {}, "A restart has not helped", id="a hole that is older than its consumer"),
    pytest.param("34a", {r'(connectedSince":"2026-12)-30': r"\1-19"}, "Restart or fix", id="a consumer that is older than its hole"),
    pytest.param("35a", NO_POLICY, "Raise the dispatch rate limit", id="a limit on the topic"),
    pytest.param("35a", NO_EVENTS, "Raise the dispatch rate limit", id="a limit before Pulsar 4.0"),
    pytest.param("35a", NO_POLICY | NO_EVENTS, "Speed up the consumers", id="no limit"),
    pytest.param("35a", {r'availablePermits":\d+': 'availablePermits":0'}, "Speed up the consumers", id="a busy consumer under a limit"),
])
def test_first_step_adapts_to_the_policies_and_consumer_stats(tmp_path, name, edits, words):
    """Recordings: 33a has a full backlog quota, 34a a message that fails even after a restart, and 35a a low dispatch rate limit."""
    step = first_step_of_variant(tmp_path, name, edits)
    assert words in f"{step['summary']} {step['command']}"


def full_of_deleted_data(folder, log_mb=8, has_admin_api=True):
    """Returns recording 16a (a bookie full of deleted data) with an entry log size and a write cache that suit its small disk."""
    text = next(FIELD.glob("16a*.ndjson")).read_text().replace("write_cache_max_size 16777216", "write_cache_max_size 1048576")
    text = text.replace('{"diskUsageThreshold"', f'{{"logSizeLimit":"{log_mb << 20}","diskUsageThreshold"')
    (folder / "16a.ndjson").write_text(text if has_admin_api else text.replace("/api/v1/bookie/info", "/api/v1/bookie/other"))
    return folder / "16a.ndjson"


def test_small_idle_subscription_does_not_push_the_reclaim_stuck_warning_off_the_screen(tmp_path):
    out = run("replay", full_of_deleted_data(tmp_path)).out
    assert "More warnings" not in out and "\nreclaim_stuck" in out


@pytest.mark.parametrize("bookie, advice, compacts", [
    ({}, r"^Compact the bookies to free deleted data\. Frees", True),
    ({"log_mb": 1024}, "not safe yet.*then restart the bookie", True),
    ({"has_admin_api": False}, "httpServerEnabled=true", False)], ids=["safe", "too little room", "no admin API"])
def test_compaction_step_says_if_the_bookie_lacks_free_space_or_an_admin_api(tmp_path, bookie, advice, compacts):
    result = run("replay", full_of_deleted_data(tmp_path, **bookie), "--format", "json")
    assert any(re.search(advice, action["summary"]) for action in result.json()["actions"]), result.json()["actions"]
    assert ("--compact" in result.out) == compacts


def test_a_subscription_that_blocks_producers_is_not_counted_as_ok():
    """In recording 23a, a consumer has hung for only two minutes, but its backlog already fills the quota."""
    assert "Subscriptions: 1 with a backlog to check." in replay("23a").out


def test_empty_plan_suggests_compaction_if_the_disk_is_full_of_deleted_data():
    """Recording 16a has a read-only bookie with only 2 MB of live data."""
    assert "--url BROKER_URL --apply --compact" in run("plan", "--from", next(FIELD.glob("16a*.ndjson"))).err


def test_hung_garbage_collector_on_a_read_only_bookie_is_reported_as_blocking_writes(tmp_path):
    """In recording 27a, the garbage collector of bookie-3 hangs. The edit also makes that bookie read-only."""
    lines = next(FIELD.glob("27a*.ndjson")).read_text().splitlines(keepends=True)
    edited = (re.sub(r"(SERVER_STATUS\S*) 1", r"\1 0", line) if '"bookie-3:8000"' in line else line for line in lines)
    (tmp_path / "read-only.ndjson").write_text("".join(edited))
    first = run("replay", tmp_path / "read-only.ndjson", "--format", "json").json()["actions"][0]
    assert first["cause"] == "collector_stopped" and first["blocks_writes"]


@pytest.mark.parametrize("name, edits, cause", [
    ("27a", {r'(?m)^.*"/api/v1.*\n': "", r"(ledger_dir_\w+_usage\S*) 7\d": r"\1 93"}, "collector_stopped"),
    ("29a", {r"(ledger_dir_\w+_usage\S*) \d+": r"\1 85"}, "deleted"),
    ("23a", {r"producer_(request_hold|exception)": "consumer_backlog_eviction"}, "unacknowledged"),
], ids=["stopped collector without the admin API", "suspension on a filling disk", "eviction with a consumer"])
def test_first_action_names_the_cause_in_an_edited_recording(tmp_path, name, edits, cause):
    """Recordings: 27a has a hung garbage collector, 29a a suspended compaction, and 23a a hung consumer that fills a quota."""
    assert first_step_of_variant(tmp_path, name, edits)["cause"] == cause


def test_first_step_for_a_stalled_subscription_is_to_start_the_dead_bookie(tmp_path):
    """In recording 21a, a backlog is stored on dead bookies. The test adds a failed request to one bookie."""
    lines = next(FIELD.glob("21a*.ndjson")).read_text().splitlines()
    dead = {"at_ms": json.loads(lines[-1])["at_ms"], "target": "bookie", "name": "bookie-4:8000", "path": "/metrics", "status": 0, "body": None}
    (tmp_path / "dead.ndjson").write_text("\n".join([*lines, json.dumps(dead), ""]))
    assert "1. Start bookie bookie-4:8000" in run("replay", tmp_path / "dead.ndjson").out
