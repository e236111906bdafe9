"""Three owners get a removal notice through Prometheus and Alertmanager. Only the one who stays silent loses a subscription."""

import json
import re
import subprocess
import time

import pytest

from e2e.aged.quick import quick_site
from e2e.infra.client import Clients, consume_and_disconnect, receive
from e2e.infra.terminal import ADMIN_TOOL_VERSION, install_pulsar_admin
from integration.deploy.alerts_stack import Stack
from support.program import BINARY, parse_metrics, run, run_cleanup
from support.waiting import wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.single_version]

PERIOD = 60  # seconds
MESSAGES, READ = 250, 10
KEPT = [(f"persistent://books/audit/{topic}", "ledger reader $(id) 'eu'") for topic in ("entries", "totals")]
MONTHLY = ("persistent://books/billing/invoices", "month-end")
LEAKS = [("persistent://analytics/events/clicks", "flink-poc"), ("persistent://iot/sensors/readings", "debug")]
OWNERS = dict.fromkeys(KEPT, "team-audit") | {MONTHLY: "team-billing"} | dict.fromkeys(LEAKS, "team-data")


def namespace_of(topic):
    return "/".join(topic.split("/")[2:4])


def leave_subscriptions(site):
    for namespace, owner in {namespace_of(topic): owner for (topic, _), owner in OWNERS.items()}.items():
        site.admin.make_namespace(namespace)
        site.admin.call("PUT", f"namespaces/{namespace}/properties", {"owner": owner})
    for topic, name in OWNERS:
        site.admin.make_topic(topic)
        site.admin.make_subscription(topic, name)
        site.clients.publish(topic, MESSAGES, size=20_000)
        consume_and_disconnect(site.clients, topic, name, READ)


def start_monitoring(stack, url):
    config = {
        "listen": stack.addresses["tidemark"],
        "clusters": [{"url": url}],
        "poll": {"interval": "2s", "topology_interval": "4s"},
    }
    (stack.folder / "tidemark.yml").write_text(json.dumps(config))
    stack.start("tidemark", [BINARY, "serve", "--config", "tidemark.yml"])
    stack.start_alertmanager()
    stack.start_prometheus()


def tickets_of(stack, owner):
    return [
        one for one in stack.alerts("TidemarkRemovalAnnounced", subscription_owner=owner) if one["status"] == "firing"
    ]


def total(stack, metric):
    return sum(value for name, _, value in parse_metrics(stack.get("tidemark", "/metrics")) if name == metric)


def test_only_the_silent_owners_leaks_are_removed(version, tmp_path):
    with quick_site(version, tmp_path) as site, Stack(tmp_path, ["tidemark"]) as stack:
        broker, plan = site.cluster.brokers[0], tmp_path / "plan.yaml"
        daemon = ["--daemon", f"http://{stack.addresses['tidemark']}"]

        def nightly():
            written = run("plan", broker.url, *daemon, "--out", plan)
            assert written.code == 0, written
            result = run_cleanup(plan, *daemon, "--approve", "*", "--notice", f"{PERIOD}s", "--apply", "--yes")
            print(result.out)
            assert result.code == 0, result
            return result.out

        def notices():
            stored = [site.admin.call("GET", f"namespaces/{namespace_of(topic)}/properties") for topic, _ in OWNERS]
            return [key for properties in stored for key in properties if key.startswith("tidemark.notice:")]

        leave_subscriptions(site)
        site.clock.set(0)
        start_monitoring(stack, broker.url)
        wait_until(
            lambda: total(stack, "tidemark_group_subscriptions") == len(OWNERS), "the daemon finds the leaks", 120
        )

        assert "0 of 5 removed, 5 not due" in nightly()
        announced = time.monotonic()
        assert "0 of 5 removed, 5 not due" in nightly()
        stack.wait(lambda: all(tickets_of(stack, owner) for owner in OWNERS.values()), "each owner gets a ticket")
        stack.wait(lambda: len({one["fingerprint"] for one in tickets_of(stack, "team-data")}) == 2, "both tenants")
        assert len({one["group_key"] for one in tickets_of(stack, "team-data")}) == 1

        ticket = tickets_of(stack, "team-audit")[-1]["annotations"]
        print(ticket["summary"], ticket["description"], sep="\n")
        assert "entries, totals" in ticket["description"]
        assert f"at least {2 * (MESSAGES - READ)}" in ticket["description"]
        [command] = re.findall(r"(?m)^ *(pulsar-admin .*)", ticket["description"])
        install_pulsar_admin(tmp_path, broker.url, ADMIN_TOOL_VERSION)
        subprocess.run(["bash", "-c", f"./{command}"], cwd=tmp_path, check=True, timeout=120)
        consume_and_disconnect(site.clients, *MONTHLY, READ)
        broker.restart()

        wait_until(lambda: time.monotonic() > announced + PERIOD + 1, "the notices are due", 2 * PERIOD)
        assert "2 of 2 removed" in nightly()
        entries = map(json.loads, plan.with_suffix(".yaml.audit.jsonl").read_text().splitlines())
        removed = [entry for entry in entries if entry["event"] == "removed"]
        assert sorted((entry["topic"], entry["subscription"]) for entry in removed) == LEAKS
        assert notices() == []
        with Clients(broker) as clients:
            for kept in KEPT:
                receive(clients.subscribe(*kept), MESSAGES - READ)
            receive(clients.subscribe(*MONTHLY), MESSAGES - 2 * READ)

        wait_until(
            lambda: total(stack, "tidemark_removed_subscriptions_total") == 2, "the daemon counts the removals", 120
        )
        assert (
            total(stack, "tidemark_freed_bytes_total")
            == sum(one["frees_bytes"] + one["frees_after_rollover_bytes"] for one in removed)
            > 0
        )
        stack.wait_resolved("TidemarkRemovalAnnounced")
        explained = run("explain", *LEAKS[0], broker.url, *daemon)
        assert (explained.code, "removed" in explained.out) == (0, True), explained
