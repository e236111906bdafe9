"""Reads the ticket for a removal notice as its owner would. Run pytest with -s to print a delivered ticket."""

import json
import re
import subprocess
import time

import pytest
from alert_rules import check, firing, query, rendered, series
from alerts_stack import Stack
from dashboards import PANELS
from rules_test import ANNOUNCED, LEAK, NAMESPACE, NOTICE

from support.daily_topic import DailyTopic
from support.fake_broker import DAY, Broker, Subscription, Topic, iso
from support.program import Daemon, parse_metrics, run
from support.waiting import wait_until

pytestmark = pytest.mark.alerts

ALERT, ABANDONED = "TidemarkRemovalAnnounced", "TidemarkSubscriptionAbandoned"
ENDED = "No longer reported: "
COMMAND = "pulsar-admin namespaces set-properties shop/eu -p 'tidemark.keep:orders:pod-1=REASON'"


def notice_series(samples="x200", count=1, entries=1990, due=DAY, command=COMMAND, **labels):
    """Returns the series of one ticket. `samples` follows each value, and a value of None omits its series."""
    texts = {"topics": "orders", "subscriptions": "pod-1", "keep_command": command}
    values = {"subscriptions": count, "backlog_entries": entries, "due_timestamp_seconds": due, "info": command and 1}
    values["backlog_age_seconds"] = 20 * DAY + 3700 if entries else None
    return [
        series(f"tidemark_notice_{name}", f"{value}{samples}", **NOTICE | labels | (texts if name == "info" else {}))
        for name, value in values.items()
        if value is not None
    ]


def description_at(folder, inputs, minute=15):
    [ticket] = rendered(folder, inputs, [ALERT], [minute])
    return ticket.texts["description"]


def test_ticket_has_the_objects_the_date_and_the_three_answers(tmp_path):
    [ticket] = rendered(tmp_path, notice_series(), [ALERT], [15])
    assert ticket.texts["summary"] == "The subscription 'pod-*' in shop/eu is due for removal on 2027-01-23 05:00 UTC."
    assert ticket.texts["description"].splitlines() == [
        "The operator of the Pulsar cluster prod plans to remove the subscription below, which no consumer appears to use.",
        "",
        "Namespace: shop/eu",
        "Topics: orders",
        "Subscriptions: pod-1",
        "Unread messages: at least 1990, the oldest at least 20d 1h old",
        "Removal: on or after 2027-01-23 05:00 UTC",
        "",
        "Choose one of three answers:",
        "1. Use the subscription: connect a consumer and acknowledge a message before the removal. "
        "That cancels the notice for each subscription that you use.",
        "2. Keep the subscription without a consumer, for example for a job that runs rarely. Run this command as an "
        "admin of the tenant shop, or ask the cluster's operator to run it. Replace REASON with a few words.",
        "",
        COMMAND,
        "",
        "3. Do nothing. A cleanup then removes the subscription, and the unread messages cannot be recovered.",
        "",
        "This alert ends within an hour of a use, a keep or the removal.",
    ]


@pytest.mark.parametrize(
    ("change", "text"),
    [
        ({"entries": 0}, "\nUnread messages: none\n"),
        ({"entries": None}, "\nUnread messages: unknown\n"),
        ({"entries": 12_345_678}, "at least 12345678,"),
        ({"due": 60}, "05:00 UTC. That time has passed, so answer now.\n"),
        ({"command": COMMAND.replace("pod-1", "pod-*")}, "also keeps every other subscription that matches"),
        ({"command": None}, "rarely. Ask the cluster's operator for that.\n3. "),
    ],
)
def test_ticket_says_what_applies(tmp_path, change, text):
    assert text in description_at(tmp_path, notice_series(**change))


def test_later_notice_for_a_group_is_a_new_alert(tmp_path):
    later = NOTICE | {"due": "2027-02-01T05:00:00Z"}
    inputs = [series(ANNOUNCED, "3x100", **NOTICE), series(ANNOUNCED, "_x40 2x60", **later)]
    check(tmp_path, inputs, [firing(ALERT, 54, NOTICE), firing(ALERT, 55, NOTICE, later)])


def test_ticket_lists_only_the_members_that_remain(tmp_path):
    both = f"{COMMAND} -p 'tidemark.keep:orders:pod-0=REASON'"
    before, after = notice_series("x29 stale", command=both), notice_series(count=None, entries=None, due=None)
    after[0]["values"] = "_x30 1x30"
    before[0]["values"] = "2x29 1x30"
    assert both in description_at(tmp_path, before + after, 29)
    assert "pod-0" not in description_at(tmp_path, before + after, 30)


@pytest.mark.parametrize(
    ("metric", "labels"),
    [
        pytest.param("tidemark_topics", NAMESPACE | {"state": "pending"}, id="topics"),
        pytest.param("tidemark_discovery_requests_failing", {"endpoint": "policies"}, id="policies"),
    ],
)
def test_ticket_keeps_its_text_until_a_new_daemon_has_read_the_cluster(tmp_path, metric, labels):
    """The daemon is down from minute 30, and starts at minute 32. It finds the notice at minute 50."""
    inputs = [
        *notice_series("x29 stale"),
        *(item | {"values": "_x50 " + item["values"]} for item in notice_series(instance="b")),
        series("tidemark_up", "_x32 1x60", instance="b"),
        series("tidemark_shards", "_x32 1x60", instance="b", shard="0"),
        series("tidemark_topics", "_x32 9x60", instance="b", state="listed", **NAMESPACE),
        series(metric, "_x32 9x17 0x40", instance="b", **labels),
    ]
    tickets = rendered(tmp_path, inputs, [ALERT], range(29, 55))
    assert [ticket.texts for ticket in tickets] == [tickets[0].texts] * 26


def test_ticket_ends_although_new_topics_are_always_waiting_to_be_read(tmp_path):
    inputs = [
        *notice_series("x29 stale"),
        series("tidemark_up", "1x60"),
        series("tidemark_shards", "1x60", shard="0"),
        series("tidemark_topics", "1x60", state="pending", **NAMESPACE),
        series("tidemark_namespace_storage_bytes", "9x60", cause="pinned", **NAMESPACE),
    ]
    [ticket] = rendered(tmp_path, inputs, [ALERT], [30])
    assert ticket.texts["summary"] == f"{ENDED}The removal notice for 'pod-*' in shop/eu."


@pytest.mark.parametrize(
    ("notice", "is_announced"),
    [({}, True), ({"group": ""}, True), ({"group": "other"}, False), ({"subscription_owner": "other"}, False)],
)
def test_leak_ticket_asks_for_no_agreement_once_the_removal_is_announced(tmp_path, notice, is_announced):
    inputs = [series("tidemark_group_subscriptions", "1x20", state="abandoned", **LEAK), *notice_series(**notice)]
    [ticket] = rendered(tmp_path, inputs, [ABANDONED], [20])
    assert (ALERT in ticket.texts["description"]) == is_announced
    assert ("agree to its removal" in ticket.texts["description"]) != is_announced


def gone(name):
    return Subscription(name, backlog=120, idle_days=30)


def announce(broker, namespace, group, days=30):
    value = f"{iso(time.time() + days * DAY)} announced {iso(time.time() - 60)}"
    broker.properties.setdefault(namespace, {})[f"tidemark.notice:fake:*:{group}"] = value


def paste(broker, description, folder):
    """Runs the ticket's command in a shell, with a pulsar-admin that sets the properties of the fake broker."""
    [command] = [line for line in description.splitlines() if line.startswith("pulsar-admin ")]
    script = "pulsar-admin() { printf '%s\\n' \"$@\"; }\n" + command
    output = subprocess.check_output(["bash", "-c", script], cwd=folder, text=True)
    resource, action, namespace, *options = output.splitlines()
    assert (resource, action, set(options[::2])) == ("namespaces", "set-properties", {"-p"})
    broker.properties[namespace].update(option.split("=") for option in options[1::2])


def current_series(daemon):
    samples = re.findall(r"(?m)^(tidemark_notice_.*) (\S+)$", daemon.get("/metrics")[1])
    return [{"series": name, "values": f"{float(value):f}x20"} for name, value in samples]


def wait_announced(daemon, count):
    wait_until(lambda: daemon.total(ANNOUNCED) == count, f"{count} subscriptions are announced")


@pytest.mark.parametrize("limit", [5000, 0], ids=["one ticket each", "beyond the limit"])
def test_pasted_commands_keep_every_listed_subscription_and_run_no_name(tmp_path, limit):
    names = ["it's", "x'$(touch${IFS}ran)'", "`touch ran`", 'say "hi"', "a\\'b", "a=b,c", "{{.}}"]
    pods = [f"web-0c7e{index:04x}-5a1b-4c3d-9e8f-7a6b5c4d3e2f" for index in range(12)]
    topics = [
        Topic("orders", *map(gone, names), gone("unannounced")),
        Topic("clicks", *map(gone, pods), first_ledger=20, ns="acme/web"),
    ]
    with (
        Broker(topics) as broker,
        Daemon(broker.url, metrics__max_cursor_series=limit, poll__topology_interval="1s") as daemon,
    ):
        for name in names:
            announce(broker, "acme/shop", re.sub("[ =,]", "?", name.replace("\\", "\\\\").replace("}", "\\}")))
        announce(broker, "acme/web", "web-*")
        for properties in broker.properties.values():  # as from one run of the cleanup
            properties.update(dict.fromkeys(properties, next(iter(properties.values()))))
        wait_announced(daemon, len(names) + len(pods))
        tickets = rendered(tmp_path, current_series(daemon), [ALERT], [20])
        assert len(tickets) == (len(names) + 1 if limit else 2)
        for ticket in tickets:
            paste(broker, ticket.texts["description"], tmp_path)
        wait_announced(daemon, 0)
        assert [one["cursor"] for one in daemon.findings()["cursors"] if not one["silence"]] == ["unannounced"]
    assert not (tmp_path / "ran").exists()


def test_restarted_daemon_exports_the_notice_with_its_first_poll(tmp_path):
    with Broker([Topic("orders", gone("export"))]) as broker:
        announce(broker, "acme/shop", "export")
        settings = {"state__path": tmp_path / "state", "poll__interval": "1h"}
        for _ in range(2):
            with Daemon(broker.url, **settings) as daemon:
                daemon.wait_total(0, "tidemark_up")
                assert daemon.total(ANNOUNCED) == 1


def test_dashboard_counts_the_first_removal_of_an_owner(tmp_path):
    topic = DailyTopic("orders", Subscription("export", backlog=1990, idle_days=20), gb=0.1)
    counters = {"tidemark_freed_bytes_total": [], "tidemark_removed_subscriptions_total": []}

    def scrape():
        for name, labels, value in parse_metrics(daemon.get("/metrics")[1]):
            if name in counters and labels.get("subscription_owner") == "payments":
                counters[name].append(value)

    with Broker([topic]) as broker, Daemon(broker.url, owners="[{namespace: acme/shop, owner: payments}]") as daemon:
        daemon.wait_polls(4)
        scrape()
        reclaimable = daemon.total("tidemark_namespace_reclaimable_bytes")
        topic.subscriptions.pop()
        daemon.wait_total(0, "tidemark_removed_subscriptions_total")
        scrape()
    assert reclaimable > 0
    inputs = [
        series(name, f"{before:f}x4 {after:f}x5", subscription_owner="payments")
        for name, (before, after) in counters.items()
    ]
    freed, removed = (
        one["expr"].replace("$cluster", "prod") for one in PANELS["overview/Removals by owner"]["targets"]
    )
    owner = {"subscription_owner": "payments"}
    check(tmp_path, inputs, [firing(ALERT, 10), query(freed, 10, (owner, reclaimable)), query(removed, 10, (owner, 1))])


def test_exported_categories_are_the_bars_of_the_scan():
    topics = [
        DailyTopic("orders", Subscription("export", backlog=1990, idle_days=20)),
        DailyTopic("clicks", Subscription("nightly", backlog=990, idle_days=20), first_ledger=100),
    ]
    with Broker(topics) as broker:
        broker.properties["acme/shop"] = {"tidemark.keep:clicks:nightly": "needed"}
        screen = run("scan", broker.url, "--all").out
        metrics = parse_metrics(run("scan", broker.url, "--format", "prometheus").out)
    sizes = {labels["category"]: value for name, labels, value in metrics if name == "tidemark_disk_category_bytes"}
    bars = re.findall(r"(?m)^  ([A-Z][a-z ]+?) +(\d+)%  █", screen)
    assert {"No consumer", "Silenced or protected"} <= {label for label, _ in bars}
    for label, percent in bars:
        share = sizes[label.lower().replace(" ", "_")] / sum(sizes.values())
        assert 100 * share == pytest.approx(int(percent), abs=0.5), label


@pytest.mark.slow
def test_owner_gets_one_notification_for_all_tenants_and_ends_it_with_the_pasted_command(tmp_path):
    """Prometheus and Alertmanager are real, and a minute lasts a second."""
    topics = [
        DailyTopic("orders", Subscription("export", backlog=1990, idle_days=20), ns="shop/eu"),
        DailyTopic("refunds", Subscription("export", backlog=1990, idle_days=20), ns="shop/eu", first_ledger=100),
        Topic("gps", gone("it's`map`"), ns="iot/fleet", first_ledger=200),
        DailyTopic("views", Subscription("trial", backlog=1990, idle_days=20), ns="ads/web", first_ledger=300),
    ]

    def notices(status, **labels):
        return [one for one in stack.alerts(ALERT, **labels) if one["status"] == status]

    with Broker(topics) as broker, Stack(tmp_path, ["daemon"], to_scale=True) as stack:
        announce(broker, "shop/eu", "export")
        announce(broker, "iot/fleet", "it's`map`")
        owners = json.dumps([{"namespace": ".*", "owner": "team-data"}])
        daemon = stack.enter_context(Daemon(broker.url, owners=owners, poll__topology_interval="1s"))
        stack.addresses["daemon"] = daemon.address
        stack.start_alertmanager()
        stack.start_prometheus()
        for name, tenant in ((ALERT, "shop"), (ALERT, "iot"), (ABANDONED, "shop"), (ABANDONED, "ads")):
            stack.wait_firing("team-data", name, tenant=tenant)
        delivered = stack.alerts(ALERT) + stack.alerts(ABANDONED)
        assert len({one["group_key"] for one in delivered}) == 1
        assert all("trial in ads/web" in one["common"]["largest_groups"] for one in delivered)

        ticket = notices("firing", tenant="shop")[0]["annotations"]
        print(ticket["summary"], ticket["description"], sep="\n\n")
        assert "\nTopics: orders, refunds\n" in ticket["description"]
        paste(broker, ticket["description"], tmp_path)
        stack.wait_resolved(ALERT, tenant="shop")
        for one in notices("resolved"):
            assert one["annotations"]["summary"] == f"{ENDED}The removal notice for 'export' in shop/eu."
            assert not one["annotations"].get("description")
        assert stack.status(ALERT, tenant="iot") == "firing"
        paste(broker, notices("firing", tenant="iot")[0]["annotations"]["description"], tmp_path)
        wait_announced(daemon, 0)
