"""Runs the printed commands that first_action_test.py does not reach, and checks their effect. The tests share one cluster."""

import json
import os
import re
import shlex

import pytest

from e2e.aged.cluster import remove_shared_memory
from e2e.aged.quick import COPIES, MB, quick_site, topic_of
from e2e.infra.client import get, path_of
from e2e.infra.cluster import start_all
from support.processes import free_ports, kill_group, start_process
from support.waiting import wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.single_version]

FOREVER = {"retentionTimeInMinutes": -1, "retentionSizeInMB": -1}
ORPHAN_MB = 30


def compact(site, name):
    site.admin.compact(topic_of(name))
    wait_until(lambda: site.admin.compaction(topic_of(name))["status"] == "SUCCESS", "the topic is compacted", 120)


@pytest.fixture(scope="module")
def aged(version, tmp_path_factory):
    with quick_site(version, tmp_path_factory.mktemp("site"), gcWaitTime=2000, minorCompactionInterval=4) as site:
        site.make_topic("orphans", "app")
        site.publish("orphans", ORPHAN_MB)
        site.make_topic("leak", "app")
        site.publish("leak", 5)
        site.make_topic("dedup", deduplication=True, deduplicationSnapshotInterval=0)
        site.publish("dedup", 9)
        site.make_topic("keys")
        site.publish("keys", 1)
        compact(site, "keys")
        site.publish("keys", 9)
        site.make_topic("idle", "job", partitions=2)
        site.publish("idle", 9)
        site.clock.set(0)
        yield site


@pytest.fixture
def site(aged):
    for index in range(COPIES):
        aged.cluster.resize_disk(index, extra_bytes=200 * MB)
    return aged


def wait_action(site, cause, *arguments, containing=""):
    actions = []

    def find():
        actions[:] = site.terminal.scan(*arguments)["actions"]
        return next(
            (
                action
                for action in actions
                if action["cause"] == cause and containing in action["command"] + action["object"]
            ),
            None,
        )

    return wait_until(find, lambda: f"an action for {cause}; got {actions}", 40, every=2)


def test_ledger_list_finds_orphans(site):
    ledgers = {
        ledger["ledgerId"] for ledger in site.admin.internal_stats(topic_of("orphans"))["ledgers"] if ledger["size"]
    }
    site.admin.unload_and_wait(topic_of("orphans"))
    site.cluster.delete_metadata("/managed-ledgers/acme/orphans/persistent/events")
    listed = json.loads(site.terminal.paste(wait_action(site, "unreferenced")["command"] + " --format json"))
    [action] = [action for action in listed["actions"] if action["cause"] == "orphan_ledgers"]
    evidence = json.loads(site.terminal.paste(action["command"]))["evidence"]
    assert evidence["cause"] == "unconfirmed" and ledgers <= set(map(int, evidence["ledger_ids"].split(",")))
    assert evidence["physical_bytes"] == pytest.approx(COPIES * ORPHAN_MB * MB, rel=0.02)


def test_topic_compaction_advances_its_cursor(site):
    assert "Compaction" in site.terminal.paste(
        wait_action(site, "topic_compaction", "--namespace", "acme/keys")["command"]
    )
    compact(site, "keys")
    site.wait_size("keys", 3 * MB)


def test_snapshots_advance_the_deduplication_cursor(site):
    site.admin.set_policy(
        "acme/dedup", "backlogQuota", {"limitSize": 5 * MB, "limitTime": -1, "policy": "producer_exception"}
    )
    action = wait_action(site, "deduplication")
    assert action["blocks_writes"]
    site.terminal.paste(action["command"])
    site.wait_size("dedup", 3 * MB)
    site.publish("dedup", 1)


def test_expiration_after_a_cleanup(site):
    consumer = site.clients.live(topic_of("leak"), "live")
    site.terminal.remove(wait_action(site, "no_consumer", "--namespace", "acme/leak")["command"], "app")
    output = site.terminal.paste(f"tidemark plan {site.terminal.target[0]} --namespace acme/leak --what-if expire=8d")
    command = re.search("pulsar-admin .*", output)[0]
    site.terminal.paste(f"! {command}")  # The placeholder makes it fail.
    assert not site.admin.call("GET", "namespaces/acme/leak/subscriptionExpirationTime")
    site.terminal.paste(command.replace("MINUTES", str(8 * 1440)))
    assert site.admin.call("GET", "namespaces/acme/leak/subscriptionExpirationTime") == 8 * 1440
    consumer.close()


def test_plan_for_an_idle_subscription(site):
    assert site.terminal.paste(f"pulsar-admin topics subscriptions {topic_of('idle')}").split() == [
        "job"
    ]  # named in an error message
    explanation = site.terminal.paste(
        wait_action(site, "idle", "--namespace", "acme/idle", "--abandoned-after", "90d")["command"]
    )
    site.terminal.remove(re.search("tidemark plan .*", explanation)[0], "job")
    assert site.admin.subscriptions(topic_of("idle")) == []


@pytest.mark.parametrize("level", ["namespace", "topic"])
def test_raising_a_quota_lets_the_producers_in_and_keeps_its_policy(site, level):
    name = f"{level}-quota"
    site.make_topic(name, "app")
    site.publish(name, 3)
    scope = f"namespaces/acme/{name}" if level == "namespace" else path_of(topic_of(name))
    site.admin.call("POST", f"{scope}/backlogQuota", {"limitSize": MB, "limitTime": -1, "policy": "producer_exception"})
    site.terminal.paste(wait_action(site, "quota", "--namespace", f"acme/{name}")["command"])
    site.publish(name, 1)
    assert site.admin.call("GET", f"{scope}/backlogQuotaMap")["destination_storage"]["policy"] == "producer_exception"
    assert site.size(name) >= 4 * MB


def test_retention_is_only_read_on_a_disk_at_risk(site):
    site.make_topic("archive")
    policy = f"{path_of(topic_of('archive'))}/retention"
    site.admin.call("POST", policy, FOREVER)
    wait_until(lambda: site.admin.call("GET", policy) == FOREVER, "the policy applies")
    site.publish("archive", 41)
    site.set_usage(0.85)
    assert (
        json.loads(site.terminal.paste(wait_action(site, "retention", containing="acme/archive")["command"])) == FOREVER
    )
    assert site.admin.call("GET", policy) == FOREVER and site.size("archive") >= 41 * MB
    site.admin.call("DELETE", policy)  # The later tests need the space.
    site.wait_size("archive", 3 * MB)


def test_loading_a_topic_trims_it(site):
    site.make_topic("parked", retention=FOREVER)
    site.publish("parked", 9)
    site.admin.unload_and_wait(topic_of("parked"))
    site.admin.call("DELETE", "namespaces/acme/parked/retention")
    site.set_usage(0.85)
    site.terminal.paste(wait_action(site, "awaiting_trim", containing="acme/parked")["command"])
    wait_until(lambda: len(site.admin.internal_info(topic_of("parked"))["ledgers"]) <= 2, "the topic is trimmed")


def test_suspended_compaction_is_resumed(site):
    def suspended():
        return [
            one for one in site.terminal.scan()["findings"] if one["evidence"].get("cause") == "compaction_suspended"
        ]

    site.set_usage(0.93)
    site.set_usage(0.3)
    assert len(findings := suspended()) == COPIES
    for finding in findings:
        site.terminal.paste(re.search("curl .*", finding["summary"])[0])
    assert not suspended()


def block_collector(cluster):
    """Makes the first bookie's collector open a named pipe in place of an entry log that it has deleted."""
    logs = {int(path.stem, 16): path for path in cluster.bookie_files() if path.match("0/ledgers/current/*.log")}
    pipe = logs[max(logs)].with_stem(f"{min(set(range(max(logs))) - logs.keys()):x}")
    os.mkfifo(pipe)
    cluster.bookies[0].api("gc", {"forceMajor": True})
    return pipe


def test_restart_frees_the_data_of_a_stopped_collector(site):
    bookie = site.cluster.bookies[0]
    site.make_topic("churn")
    site.publish("churn", 10)
    site.wait_size("churn", 3 * MB)
    site.terminal.paste(f"tidemark-cleanup --url {shlex.join(site.terminal.target)} --apply --compact")
    pipe = block_collector(site.cluster)
    site.publish("churn", 80)
    wait_until(
        lambda: site.cluster.disk_usage(0) > site.cluster.disk_usage(1) + 0.2,
        "only the second bookie has freed the data",
    )
    action, before = wait_action(site, "collector_stopped"), site.used_bytes()
    assert action["object"] in bookie.url
    pipe.unlink()
    bookie.kill()
    start_all([bookie])
    site.terminal.paste(action["command"])
    assert before - site.used_bytes() == pytest.approx(action["held_bytes"], rel=0.15)


def test_check_names_the_bookie_that_a_scan_could_not_read(site):
    address = f"127.0.0.1:{free_ports(1)[0]}"
    action = wait_action(site, "incomplete", "--set", f"clusters.0.bookies.urls.0=http://{address}")
    assert address in site.terminal.paste(action["command"])


def test_monitoring_starts(site):
    site.make_topic("empty")
    [port], terminal = free_ports(1), site.terminal
    command = f"{wait_action(site, 'none', '--namespace', 'acme/empty')['command']} --listen 127.0.0.1:{port}"
    daemon = start_process(
        ["env", f"PATH={terminal.environment['PATH']}", "bash", "-c", command], terminal.folder, terminal.folder / "log"
    )
    try:
        wait_until(lambda: get(f"http://127.0.0.1:{port}/api/v1/findings"), "the daemon has polled")
    finally:
        kill_group(daemon)


def test_loading_a_topic_after_a_crash_shows_the_position(site):
    broker = site.cluster.brokers[0]
    site.make_topic("crashed", "app")
    site.publish("crashed", 9)
    site.admin.skip(topic_of("crashed"), "app", 10)
    wait_until(
        lambda: site.admin.internal_info(topic_of("crashed"))["cursors"]["app"]["cursorsLedgerId"] >= 0,
        "the cursor has a ledger",
    )
    remove_shared_memory(broker.pid)
    broker.kill()
    site.cluster.delete_metadata("/loadbalance/brokers")  # instead of waiting for the session to expire
    site.cluster.delete_metadata("/namespace")
    start_all([broker])
    remove_shared_memory(broker.pid)
    scan = json.loads(
        site.terminal.paste(wait_action(site, "unknown", containing="acme/crashed")["command"] + " --format json")
    )
    assert [cursor["backlog_entries"] for cursor in scan["cursors"]] == [440]
