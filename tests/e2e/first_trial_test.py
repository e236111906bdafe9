"""What a new user tries first on Pulsar standalone: leave a subscription behind, publish 10 MB, and follow the screen."""

import re
import shlex
import time

import pytest

from e2e.infra.client import Admin, Clients
from e2e.infra.standalone import Standalone
from support.conda import debian_only
from support.program import ROOT, Daemon, run, run_cleanup
from support.waiting import wait_until

TOPIC = "persistent://public/default/orders"
THRESHOLD_SECONDS = 5
SHORT_THRESHOLD = ("--abandoned-after", f"{THRESHOLD_SECONDS}s")
FREED_LATER = r"10\.\d MB after the next ledger rollover"
STOCK_LEDGERS = {"managedLedgerMaxEntriesPerLedger": 50_000, "managedLedgerMinLedgerRolloverTimeMinutes": 10}


@pytest.fixture(scope="module", params=[False, True], ids=["default metadata store", "zookeeper"])
def url(request, version):
    """The kind of metadata store decides the ID of the embedded bookie."""
    with Standalone(version, config=STOCK_LEDGERS, zookeeper=request.param) as broker:
        with Clients(broker) as clients:
            clients.subscribe(TOPIC, "forgotten").close()
            clients.publish(TOPIC, 1000, size=10_000)
        left = time.time()
        admin = Admin(broker)
        wait_until(
            lambda: admin.broker_stats().get(TOPIC, {}).get("storageSize", 0) > 10e6,
            "the broker stats show the backlog",
        )
        wait_until(
            lambda: time.time() - left > 2 * THRESHOLD_SECONDS, "the subscription is older than the short threshold"
        )
        yield broker.url


def text_of(result):
    return " ".join((result.out + result.err).replace("\\\n", "").split())


def test_default_threshold_is_explained(url, tmp_path):
    scan = text_of(run("scan", url))
    assert "waiting to be consumed" not in scan
    explanation = text_of(run("explain", TOPIC, "forgotten", url))
    plan = text_of(run("plan", url, "--out", tmp_path / "plan.yaml"))
    for text in (scan, explanation, plan):
        assert re.search(r"will count as abandoned in (7d 23h|8d).* --abandoned-after", text), text


def test_explain_counts_the_open_ledger_and_prints_a_plain_name(url, tmp_path):
    explanation = text_of(run("explain", TOPIC, "forgotten", url, *SHORT_THRESHOLD))
    assert re.search(f"frees {FREED_LATER}", explanation), explanation
    explanation = text_of(run("explain", TOPIC, "forgotten", url))
    assert "A plan skips it now" in explanation and "frees" not in explanation, explanation
    command = re.search(r"tidemark (plan .*) --out plan.yaml", explanation)[1]
    assert "--group forgotten" in command
    assert run(*shlex.split(command), "--format", "json").json()["remove"] == []  # it was used within the last hour


def test_embedded_bookie_is_not_a_problem(url):
    check = run("check", url)
    assert check.code == 0 and "Pulsar standalone" in check.out, check
    with Daemon(url) as daemon:
        daemon.wait_polls(2)
        assert daemon.values("tidemark_bookie_up") == []
        assert "bookie" not in daemon.log_text()


def test_trial_script_shows_the_alert(url):
    debian_only("prometheus")
    with Daemon(url, detect__abandoned_after=f"{THRESHOLD_SECONDS}s") as daemon:
        result = run(daemon.address, program=ROOT / "deploy/try_alert.sh", timeout=300)
    assert result.code == 0 and "The subscription 'forgotten' in public/default is abandoned." in result.out, result


def test_short_threshold_leads_to_a_removal(url, tmp_path):
    scan = text_of(run("scan", url, *SHORT_THRESHOLD))
    assert "tidemark plan" in scan and re.search(FREED_LATER, scan), scan
    file = tmp_path / "plan.yaml"
    plan = text_of(run("plan", url, *SHORT_THRESHOLD, "--out", file))
    assert re.search(f"would free {FREED_LATER}", plan) and "0 B" not in plan, plan
    cleanup = run_cleanup(file, "--approve", "forgotten", "--apply", "--yes", "--compact")
    assert cleanup.code == 0 and "1 of 1 removed" in cleanup.out, cleanup
    assert [line for line in (cleanup.out + cleanup.err).splitlines() if "compact" in line.lower()] == [
        "Pulsar standalone cannot be compacted on request; its bookie frees the disk space on its own schedule."
    ]
    serve = wait_until(
        lambda: re.search("tidemark serve .*", text_of(run("scan", url, *SHORT_THRESHOLD))),
        "the scan suggests the daemon",
    )
    assert "--abandoned-after" not in serve[0]
