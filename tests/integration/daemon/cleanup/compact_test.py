"""tidemark-cleanup --compact against fake bookies. tests/e2e/compact_test.py checks on real ones that the printed steps work."""
import json
import signal
import subprocess

import pytest

from support.fake_bookie import API, DETAILS, GC, RESUME, Bookie
from support.fake_broker import TOPOLOGY
from support.program import CLEANUP_BINARY, run_cleanup
from support.security import Authority
from support.waiting import TIMEOUT, wait_until

APPLY = ("--apply", "--yes")


@pytest.fixture
def full():
    with Bookie(92) as bookie:
        yield bookie


@pytest.fixture
def other(full):
    with Bookie(70, 40, events=full.events) as bookie:
        yield bookie


@pytest.fixture
def target(broker, full, other, tmp_path, monkeypatch):
    """A function that returns the options to compact both bookies. Its arguments replace settings of the cluster."""
    monkeypatch.chdir(tmp_path)

    def options(**cluster):
        file = tmp_path / "config.yml"
        file.write_text(json.dumps({"clusters": [{"url": broker.url, "bookies": {"urls": [other.url, full.url]}, **cluster}]}, default=str))
        return ["--url", broker.url, "--config", file, "--compact"]
    return options


def in_turn(*bookies):
    return [(bookie, event) for bookie in bookies for event in ("start", "end")]


def test_dry_run_only_reads(target, full, other):
    full.suspended = True
    result = run_cleanup(*target())
    assert result.code == 0, result
    assert f"{full.authority}: disk usage 92%; its suspended compaction will be resumed\n  {other.authority}: disk usage 70%\n" in result.out
    assert full.methods == other.methods == {"GET"}


def test_nothing_is_compacted_without_confirmation(target, full):
    assert run_cleanup(*target(), "--apply", answer="no\n").code != 0
    assert not full.events


def test_bookies_are_compacted_in_turn_fullest_first(target, full, other, tmp_path):
    full.suspended, full.stale_usage = True, [92]
    result = run_cleanup(*target(), *APPLY)
    assert (result.code, full.events, full.suspended) == (0, in_turn(full, other), False), result
    assert f"{full.authority}: 92% -> 20%\n  {other.authority} disk0: 70% -> 20%\n  {other.authority} disk1: 40% -> 20%\n" in result.out
    entries = map(json.loads, (tmp_path / "tidemark-cleanup.audit.jsonl").read_text().splitlines())
    assert [(entry["event"], entry["bookie"]) for entry in entries] == \
        [("compact", full.authority), ("resume_compaction", full.authority), ("compact", other.authority)]
    assert not full.requests_to(f"{API}/list_bookies") + other.requests_to(f"{API}/list_bookies")


@pytest.mark.parametrize("ports, succeeds, text", [([3181], True, "92% -> 20%"), ([3181, 3182], False, "Several bookies"), ([], False, "no bookies")])
def test_bookies_are_discovered(target, broker, full, ports, succeeds, text):
    broker.override(TOPOLOGY["bookies"], body=json.dumps({"bookies": [{"bookieId": f"127.0.0.1:{port}"} for port in ports]}))
    result = run_cleanup(*target(bookies={"metrics_port": full.port}), *APPLY)
    assert (result.code == 0) == succeeds and text in result.out + result.err, result


def test_earlier_forced_run_ends_first(target, full, other):
    other.run_length = 6
    other.start_run()
    assert run_cleanup(*target(), *APPLY).code == 0
    assert full.events == in_turn(other, full, other)


def test_bookie_that_looks_idle_during_its_run(target, full, other):
    full.configuration["isForceGCAllowWhenNoSpace"] = "true"
    full.hides_runs, full.run_length = True, 5
    assert run_cleanup(*target(), *APPLY).code == 0
    assert full.events == in_turn(full, other)


def test_bookie_that_is_never_idle(target, full):
    full.repeats_runs, full.run_length = True, 1
    full.start_run()
    assert run_cleanup(*target(), *APPLY).code == 0


@pytest.mark.parametrize("path, status, text", [("/api/.*", 404, "httpServerEnabled=true"), ("/api/.*", 405, "httpServerEnabled=true"),
                                                ("/metrics", 503, "metrics_port"), (DETAILS, 200, "no ledger directory"), (GC, 403, "403")])
def test_unusable_bookie_is_skipped(target, full, other, path, status, text):
    full.override(path, status=status, body="[]")
    result = run_cleanup(*target(), *APPLY)
    assert (result.code, full.events) == (1, in_turn(other)) and text in result.out, result


def test_skipped_compaction_is_a_failure(target, full):
    full.skips_major = True
    result = run_cleanup(*target(), *APPLY)
    assert result.code == 1 and "skipped the major compaction" in result.out, result


@pytest.mark.parametrize("usage, minor_passes", [(99.9, [False]), (99, [False, True])])
def test_compaction_that_could_fill_the_disk_is_neither_forced_nor_resumed(target, full, usage, minor_passes):
    full.usage, full.suspended = [usage], True
    result = run_cleanup(*target(), *APPLY)
    assert result.code == 1 and "Too little room" in result.out, result
    assert full.puts == [(GC, {"forceMajor": False, "forceMinor": minor}) for minor in minor_passes]


def test_failed_resume_is_a_failure(target, full):
    full.suspended = True
    full.override(RESUME, status=403, body="")
    assert run_cleanup(*target(), *APPLY).code == 1


@pytest.mark.parametrize("failures, code", [(2, 0), (None, 1)])
def test_next_bookie_waits_for_one_that_stops_responding(target, full, other, failures, code):
    full.on_start = lambda: full.override(DETAILS, status=503, body="", times=failures)
    assert run_cleanup(*target(), *APPLY).code == code
    assert bool(other.puts) == (code == 0)


def test_lost_response_stops_the_run(target, full, other):
    full.override(GC, raw=b"")
    assert (run_cleanup(*target(), *APPLY).code, len(full.puts), other.puts) == (1, 1, [])


def test_interrupt_stops_the_run(target, full, other):
    full.run_length = 200
    with subprocess.Popen([CLEANUP_BINARY, *target(), *APPLY], stdout=subprocess.PIPE, text=True) as process:
        wait_until(lambda: full.events, "the first compaction has begun")
        process.send_signal(signal.SIGINT)
        assert "continues on its own" in process.communicate(timeout=TIMEOUT)[0]
    assert process.returncode != 0 and not other.puts


def test_nothing_is_compacted_without_an_audit_entry(target, full, full_device):
    result = run_cleanup(*target(), *APPLY, "--audit-log", full_device)
    assert result.code != 0 and "audit log" in result.out + result.err and not full.events, result


def test_redirect_is_not_followed(target, broker, full):
    full.override(GC, status=307, body="", location=broker.url + GC)
    assert run_cleanup(*target(), *APPLY).code == 1
    assert "PUT" not in broker.methods


def test_bookies_get_no_token(target, broker, full, other, tmp_path):
    broker.token = "secret-token"
    (tmp_path / "token").write_text(broker.token)
    assert run_cleanup(*target(auth={"token_file": tmp_path / "token"}), *APPLY).code == 0
    assert {authorization for _, authorization in full.requests + other.requests} == {None}


@pytest.mark.parametrize("require_client", [False, True])
def test_bookies_get_no_client_certificate(target, tmp_path, require_client):
    authority = Authority(tmp_path)
    tls = dict(zip(("cert_file", "key_file"), authority.issue("admin")), ca_file=authority.path)
    with Bookie(80, tls=authority.server(require_client=require_client)) as bookie:
        result = run_cleanup(*target(tls=tls, bookies={"urls": [bookie.url]}), *APPLY)
    assert (result.code, bool(bookie.requests)) == ((1, False) if require_client else (0, True)), result
