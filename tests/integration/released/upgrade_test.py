"""After an upgrade, a release's daemon and scheduled cleanup continue in their folder, and lose nothing.

write_installation() in write_files.py describes the installation.
"""

import shutil

import pytest

from integration.daemon.cleanup.plan_file import PODS, last_command
from integration.released.cluster import RANDOM_NAMES, START, Cluster, clock_at
from integration.released.contents import RELEASES
from support.fake_broker import DAY
from support.program import SANITIZED, Daemon, run, run_cleanup

pytestmark = pytest.mark.skipif(SANITIZED, reason="LD_PRELOAD cannot be combined with a sanitizer")

# What each subscription would have lost in the upgrade, if the cleanup removed it.
PROTECTED = {
    ("orders", PODS[0]): "a keep in the plan",
    ("sessions", "sub_invoices"): "a keep in the plan",
    ("tiered", "backfill"): "the consumer in the daemon's history",
    ("clicks", "archiver"): "the override",
    ("events", "export"): "the silence",
    ("logs", "shipper"): "the excluded namespace",
}
LEAKED = {("orders", name) for name in PODS[1:]} | {("sessions", name) for name in RANDOM_NAMES}
APPROVALS = [f"--approve={name}" for name in ["web-*", "sub_{random}", *(name for _, name in PROTECTED)]]


@pytest.fixture
def cluster(tmp_path):
    with clock_at(START + DAY // 2, tmp_path), Cluster() as running:
        running.topic("orders").subscriptions.remove(running.subscription("report"))  # by the release's cleanup
        yield running


@pytest.fixture(params=sorted(RELEASES.glob("*/installation")), ids=lambda folder: folder.parent.name)
def folder(request, cluster, tmp_path):
    copy = shutil.copytree(request.param, tmp_path / "installation")
    for file in (copy / "tidemark.yml", copy / "plan.yaml", copy / "plan.yaml.audit.jsonl"):
        text = file.read_text().replace("/etc/tidemark", str(copy))
        file.write_text(text.replace("BROKER_ADDRESS", cluster.broker.authority))
    return copy


def store_keeps_as_told(config, plan):
    """The keeps of 1.1.0 are only in the plan, so `plan` refuses to replace it, and prints the upgrade step."""
    before = plan.read_text()
    refused = run("plan", "--config", config, "--out", plan)
    assert (refused.code, plan.read_text()) == (2, before), refused
    stored = run_cleanup(*last_command(refused.err))
    assert stored.code == 0, stored


def test_only_the_installation_protects_the_subscriptions(cluster):
    plan = run("plan", cluster.broker.url, "--format", "json").json()
    listed = {(row["topic"].rpartition("/")[2].split("-partition")[0], row["subscription"]) for row in plan["remove"]}
    assert listed >= set(PROTECTED)


@pytest.mark.parametrize("applies_old_plan", [False, True])
def test_scheduled_cleanup_removes_only_the_leaks(cluster, folder, monkeypatch, applies_old_plan):
    config, plan, log = folder / "tidemark.yml", folder / "plan.yaml", folder / "plan.yaml.audit.jsonl"
    old_log = log.read_text()
    with Daemon(None, config=config.read_text()) as daemon:
        daemon.wait_polls(3)
        rows = {row["cursor"]: row for row in daemon.findings()["cursors"]}
        assert (rows[PODS[2]]["owner"], rows["backfill"]["last_consumer"]["name"]) == ("storefront", "client-0")
        # This replaces the default port, on which an installation's commands find the daemon.
        monkeypatch.setenv("TIDEMARK_DAEMON", f"http://{daemon.address}")
        if not applies_old_plan:
            store_keeps_as_told(config, plan)
        for night in range(3):
            if night > 0 or not applies_old_plan:
                planned = run("plan", "--config", config, "--out", plan)
                assert planned.code == 0, planned
            result = run_cleanup(plan, *APPROVALS, "--apply", "--yes", "--wait=0s")
            assert result.code == 0, result
            removed = {(topic.split("-partition")[0], name) for topic, name in cluster.broker.removed}
            assert [PROTECTED[one] for one in removed & set(PROTECTED)] == [], result
            assert removed >= LEAKED, result
    assert log.read_text().startswith(old_log) and log.read_text() != old_log
