"""Silences and overrides with a `cluster`, in the daemon, in the commands that ask it, and in the cleanup."""

import json

import pytest

from integration.daemon.cleanup.plan_file import Cleanup, abandoned, listed, live
from support.fake_broker import Broker, Subscription, Topic
from support.program import Daemon, run
from support.waiting import wait_until

RULES = {
    "silences": [{"cluster": "prod", "subscription": "audit", "reason": "legal hold"}],
    "detect": {"overrides": [{"cluster": "staging", "abandoned_after": "1d"}]},
}
PLANNED = {"prod": ["old"], "staging": ["audit", "old", "young"]}


def orders():
    return [
        Topic("orders", abandoned("old"), abandoned("audit"), Subscription("young", backlog=50, idle_days=2), live())
    ]


@pytest.fixture
def brokers():
    with Broker(orders(), cluster="east") as prod, Broker(orders(), cluster="west") as staging:
        yield {"prod": prod, "staging": staging}


def configuration(brokers, **sections):
    return json.dumps({"clusters": [{"name": name, "url": one.url} for name, one in brokers.items()], **sections})


def planned(*arguments):
    return sorted(row["subscription"] for row in run("plan", *arguments, "--format", "json").json()["remove"])


def test_daemon_and_the_commands_that_ask_it(brokers):
    text = configuration(brokers, **RULES, listen="127.0.0.1:0", poll={"interval": "300ms"})
    with Daemon(None, config=text) as daemon:
        for name, broker in brokers.items():
            path = f"/api/v1/plan-command?cluster={name}"
            wait_until(lambda path=path: daemon.get(path)[0] == 200, "the first poll")
            assert json.loads(daemon.get(path)[1])["plan"]["subscriptions"] == len(PLANNED[name])
            assert planned(broker.url, "--daemon", f"http://{daemon.address}") == PLANNED[name]


@pytest.mark.parametrize("name", PLANNED)
def test_command_with_the_configuration_and_with_a_recording(brokers, tmp_path, name):
    file, recording = tmp_path / "tidemark.yml", tmp_path / "recording"
    file.write_text(configuration(brokers, **RULES))
    assert planned("--config", file, "--cluster", name) == PLANNED[name]
    assert run("record", "--config", file, "--cluster", name, "--out", recording).code == 0
    assert planned("--config", file, "--from", recording) == PLANNED[name]


@pytest.mark.parametrize("name, removed", [("prod", {"old"}), ("staging", {"old", "audit"})])
def test_cleanup_obeys_a_new_silence_of_its_own_cluster(brokers, tmp_path, name, removed):
    file, cleanup = tmp_path / "tidemark.yml", Cleanup(brokers[name], tmp_path)
    file.write_text(configuration(brokers))
    assert run("plan", "--config", file, "--cluster", name, "--out", cleanup.file).code == 0
    file.write_text(configuration(brokers, **RULES))
    result = cleanup.run("--approve", "*", "--apply", "--yes")
    assert {subscription for _, subscription in brokers[name].removed} == removed, result


def test_cluster_without_a_name_gets_only_the_protection(brokers, tmp_path):
    file, cleanup = tmp_path / "rules.yml", Cleanup(brokers["staging"], tmp_path)
    file.write_text("{}")
    assert listed(cleanup.plan(arguments=["--config", file])) == ["audit", "old"]
    file.write_text(json.dumps(RULES))
    cleanup.apply(removed=1, skipped=1)
    assert listed(cleanup.plan(arguments=["--config", file])) == []
    assert "silences.0 is for the cluster 'prod', but no entry of `clusters` has that name" in cleanup.summary
