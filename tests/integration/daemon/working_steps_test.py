"""A step promises only what holds for its disk and its owner, and its command works on the cluster as it is."""

import contextlib
import json
import re
import shlex

import pytest

from support.daily_topic import DailyTopic
from support.fake_bookie import HELM, Bookie
from support.fake_broker import TOPOLOGY, Broker, Subscription, Topic, topic_path
from support.program import ROOT, Daemon, options, run

FOREVER = {"retentionTimeInMinutes": -1, "retentionSizeInMB": -1}


def gone(name="gone", days=20, **more):
    return Subscription(name, backlog=int(100 * days) - 10, idle_days=days, **more)


@contextlib.contextmanager
def cluster(topics, *usages, copies=1, version="4.0.7", **policies):
    """Yields a broker, bookies with disks of 50 GB, and the settings that reach the bookies."""
    with contextlib.ExitStack() as stack:
        broker = stack.enter_context(Broker(topics))
        broker.configuration = {
            "clusterName": "fake",
            "managedLedgerDefaultWriteQuorum": str(copies),
            "managedLedgerDefaultEnsembleSize": str(copies),
        }
        no_retention = {"retention_policies": dict.fromkeys(FOREVER, 0)}
        broker.override(TOPOLOGY["policies"], body=json.dumps(no_retention | policies))
        broker.override(TOPOLOGY["version"], body=version, content_type="text/plain")
        bookies = [stack.enter_context(Bookie(usage)) for usage in usages]
        for bookie in bookies:
            bookie.configuration |= HELM
        yield broker, bookies, {f"clusters.0.bookies.urls.{i}": bookie.url for i, bookie in enumerate(bookies)}


def steps_of(broker, settings, *arguments):
    return run("scan", broker.url, *options(settings), *arguments, "--format", "json").json()["actions"]


def planned_by(step):
    words = shlex.split(step["command"])
    result = run(*words[1 : words.index("--out")], "--format", "json")
    assert result.code == 0, result
    return [row["subscription"] for row in result.json()["remove"]]


@pytest.mark.parametrize("usages, expected", [((88, 87), 0.63), ((88, 80), None), ((88, 22), None)])
def test_chart_has_the_figure_of_its_own_disk_or_none(usages, expected):
    with cluster([DailyTopic("orders", gone(), gb=1.2)], *usages) as (broker, bookies, settings):
        with Daemon(broker.url, overrides=settings) as daemon:
            daemon.wait_states(gone="abandoned")
            after = json.loads(daemon.get("/api/v1/overview")[1])["disk_after_step"]
    if expected is None:
        assert after is None
    else:
        assert after["bookie"] in bookies[0].url and after["usage_ratio"] == pytest.approx(expected, abs=0.01)


@pytest.mark.parametrize("days", [20, 3], ids=["abandoned", "idle"])
def test_scan_for_a_small_owner_leads_with_its_own_size_and_step(days):
    small = gone("cart-cache", days, properties={"owner": "team-catalog"})
    topics = [
        DailyTopic("orders", gone("legacy-billing", properties={"owner": "team-orders"}), gb=1.8),
        DailyTopic("prices", small, days=days, gb=0.2 / days, first_ledger=100),
    ]
    with cluster(topics, 84) as (broker, _, settings):
        screen = run("scan", broker.url, *options(settings), "--owner", "team-catalog").out
        steps = steps_of(broker, settings, "--owner", "team-catalog")
        assert planned_by(steps[0]) == ["cart-cache"]
    assert re.match(r"For team-catalog, about \d+\.\d MB is held by subscriptions without a consumer", screen)
    assert " GB" not in screen and "legacy-billing" not in screen
    assert screen.index("Next step") < screen.index("Used space of all owners")
    assert [step["cause"] for step in steps[1:]] == ["capacity"]


def test_scan_for_an_owner_calls_no_data_a_leak_that_its_kept_subscription_needs():
    subscriptions = [gone(name, properties={"owner": "team-catalog"}) for name in ("cart-cache", "yearly")]
    with cluster([DailyTopic("prices", *subscriptions, gb=1.8)], 84) as (broker, _, settings):
        settings |= {"silences.0.subscription": "yearly", "silences.0.reason": "runs in January"}
        screen = run("scan", broker.url, *options(settings), "--owner", "team-catalog").out
    assert re.match(r"For team-catalog, about \d+\.\d GB is held by silenced", screen), screen


def test_step_for_the_remainder_leads_to_the_index_and_the_journal():
    with cluster([DailyTopic("orders", days=2)], 88) as (broker, [bookie], settings):
        bookie.live_bytes = 4 * 10**9
        [step] = [step for step in steps_of(broker, settings) if step["summary"].startswith("Run du")]
    page = (ROOT / re.search(r"docs/\S+\.md", step["summary"])[0]).read_text()
    assert "entry_location_compact" in page and "journalMaxBackups" in page


def test_denied_tenant_gets_no_command_that_replaces_its_admins():
    with cluster([DailyTopic("orders")]) as (broker, _, _):
        reason = json.dumps({"reason": "Don't have permission to administrate resources on this tenant"})
        broker.override("/admin/v2/(namespaces|persistent)/acme.*", status=401, body=reason)
        result = run("scan", broker.url, "--tenant", "acme")
    text = " ".join((result.out + result.err).split())
    assert "adminRoles, and to keep the existing ones" in text and "tenants update" not in text


@pytest.mark.parametrize(
    "version, setting, is_rejected, group",
    [
        ("4.0.7", "true", False, "topicPolicies"),
        ("4.0.7", "false", False, "namespaces"),
        ("4.0.7", None, True, "namespaces"),
        ("2.10.6", None, False, "namespaces"),
    ],
)
def test_retention_step_needs_topic_policies_only_if_they_are_on(version, setting, is_rejected, group):
    archive = DailyTopic("archive")
    archive.policies["retention"] = FOREVER
    with cluster([archive], 88, version=version, retention_policies=None) as (broker, _, settings):
        broker.configuration |= {"defaultRetentionTimeInMinutes": "-1", "defaultRetentionSizeInMB": "-1"}
        broker.override(topic_path("archive", "retention"), status=405 if is_rejected else 204, body="")
        if setting:
            broker.configuration["topicLevelPoliciesEnabled"] = setting
        [step] = [step for step in steps_of(broker, settings) if step["cause"] == "retention"]
    assert step["command"].startswith(f"pulsar-admin {group} get-retention")


def test_preview_shows_a_topics_own_time_beside_its_own_date():
    names = ["orders", "invoices"]
    topics = [
        Topic(name, Subscription("export", backlog=120, idle_days=6), first_ledger=10 * i)
        for i, name in enumerate(names, 1)
    ]
    with cluster(topics, version="4.2.4") as (broker, _, _):
        broker.override(topic_path("orders", "subscriptionExpirationTime"), status=204, body="")
        broker.override(topic_path("invoices", "subscriptionExpirationTime"), body=str(90 * 1440))
        text = run("plan", broker.url, "--what-if", "expire=7d", "--format", "text").out
    assert re.search(r"acme/shop/orders .*\n.* acme/shop/invoices .*\n +Its topic's own time of 90d applies", text), (
        text
    )


def test_plans_work_beside_a_topic_that_exceeds_the_memory_limit():
    pods = [gone(f"web-{i * 2654435761 % 16**8:08x}-1c2d-4e5f-8a9b-0123456789ab") for i in range(1, 4001)]
    with cluster([DailyTopic("orders", *pods), DailyTopic("prices", gone(), first_ledger=100)]) as (broker, _, _):
        steps = steps_of(broker, {"memory.max_bytes": "41MiB"})
        plans = [planned_by(step) for step in steps if step["command"].startswith("tidemark plan")]
    assert sorted(map(len, plans)) == [1, 4000]
