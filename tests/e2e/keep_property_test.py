"""Keeps in a real broker's namespace properties: the printed pulsar-admin commands, and those that the cleanup stores."""

import re
import subprocess

import pytest

from e2e.infra.client import consume_and_disconnect
from e2e.infra.plan import Plan
from e2e.infra.terminal import ADMIN_TOOL_VERSION, install_pulsar_admin
from support.program import run, run_cleanup
from support.waiting import wait_until

# pulsar-admin 2.8 splits an option at a comma or a second '=', and a shell would expand the rest.
BY_OWNER = "audit (eu), a=b: $HOME's *"
BY_CLEANUP = "Billing$Listener;v=2 50%"
NAMES = [BY_OWNER, BY_CLEANUP, "old"]
THRESHOLD = ["--abandoned-after", "3s"]


@pytest.fixture
def paste(standalone, version, tmp_path):
    """Runs a printed command with the pulsar-admin of the broker's release line."""
    install_pulsar_admin(tmp_path, standalone.url, ADMIN_TOOL_VERSION if version.startswith("4.0.") else version)
    return lambda command: subprocess.run(["bash", "-c", f"./{command}"], cwd=tmp_path, check=True, timeout=120)


def admin_commands(output):
    return re.findall(r"(?m)^  (pulsar-admin .*)", output)


@pytest.mark.parametrize("is_loaded", [True, False], ids=["loaded", "unloaded"])
def test_keeps_protect_until_they_are_ended(standalone, admin, clients, paste, tmp_path, is_loaded):
    namespace = f"acme/keep-{is_loaded}"
    topic = f"persistent://{namespace}/entries"
    admin.make_namespace(namespace)
    admin.call("PUT", f"namespaces/{namespace}/properties", {"owner": "finance"})
    admin.make_topic(topic)
    for name in NAMES:
        admin.make_subscription(topic, name)
    clients.publish(topic, 70)
    consume_and_disconnect(clients, topic, "old", 5)
    if not is_loaded:
        admin.unload_and_wait(topic)

    def plan(file):
        result = run(
            "plan", standalone.url, "--topic", topic, "--subscription", "*", *THRESHOLD, "--out", tmp_path / file
        )
        return Plan(tmp_path / file) if result.code == 0 else None

    def wait_for_plan(file, names):
        def complete():
            written = plan(file)
            return written if written and {name for _, name in written.entries} == set(names) else None

        return wait_until(complete, lambda: f"a plan with {names}: {plan(file)}", 60, every=1)

    def cleanup(file, *arguments):
        result = run_cleanup(tmp_path / file, "--apply", "--wait", "0s", *arguments, answer="yes\n")
        assert result.code == 0, result
        return result.out

    def explain(name):
        return run("explain", topic, name, standalone.url, *THRESHOLD).out

    wait_for_plan("before.yaml", NAMES).approve_all()
    keep, _ = admin_commands(explain(BY_OWNER))
    paste(keep.replace("REASON", "until 2999-12-31 read once a year"))
    stored = cleanup("before.yaml", "--keep", BY_CLEANUP, "--reason", "a=b, c", "--keeps-only")
    if not is_loaded:
        assert topic not in admin.broker_stats()
    skipped = wait_for_plan("after.yaml", ["old"]).skipped
    assert skipped == {
        ("entries", BY_OWNER): "kept or silenced: read once a year",
        ("entries", BY_CLEANUP): "kept or silenced: a=b, c",
    }
    cleanup("before.yaml", "--approve", "*")
    assert set(admin.subscriptions(topic)) == {BY_OWNER, BY_CLEANUP}

    for end in admin_commands(explain(BY_OWNER)) + admin_commands(stored):
        paste(end)
    assert admin.call("GET", f"namespaces/{namespace}")["properties"] == {"owner": "finance"}
    wait_for_plan("ended.yaml", [BY_OWNER, BY_CLEANUP])
    cleanup("ended.yaml", "--approve", "*")
    assert list(admin.subscriptions(topic)) == []
