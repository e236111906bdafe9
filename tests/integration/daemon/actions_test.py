"""Every output recommends the same next steps (`actions` in JSON). The first step solves the problem with the least data loss."""

import contextlib
import json
import re
import time

import pytest

from support.aged_topic import BYTES_PER_DAY, DAYS, AgedTopic
from support.daily_topic import DailyTopic
from support.fake_bookie import Bookie
from support.fake_broker import (
    DAY,
    HEADER_BYTES,
    INHERITED,
    TOPOLOGY,
    Broker,
    Subscription,
    Topic,
    iso,
    refusing_url,
    topic_path,
)
from support.headline import headline_of
from support.program import FAST, ROOT, Daemon, options, run

FOREVER = {"retentionTimeInMinutes": -1, "retentionSizeInMB": -1}
TWO_COPIES = {"persistence": {"bookkeeperEnsemble": 2, "bookkeeperWriteQuorum": 2}}
ARCHIVE_BYTES = DAYS * BYTES_PER_DAY


class Archive(AgedTopic):
    """A topic with 40 GB of acknowledged data that grows by 2 GB per day."""

    SIZES = AgedTopic.SIZES | {"backlogSize": 0}


class OffloadedArchive(Archive):
    """Has all but two ledgers in tiered storage."""

    def ledgers(self):
        ledgers = super().ledgers()
        for ledger in ledgers["ledgers"][: DAYS - 2]:
            ledger.update(offloaded=True, isOffloaded=True)
        return ledgers


def leak(name, backlog=120, **more):
    return Subscription(name, backlog=backlog, idle_days=30, **more)


@contextlib.contextmanager
def cluster(topics, percent, compaction_threshold=None, **policies):
    """Yields a broker and the arguments for a scan. The only bookie stores 80 GB (two copies of an Archive) and is `percent` full."""
    total = 2 * ARCHIVE_BYTES * 100 // percent
    with Broker(topics) as broker, Broker([]) as bookie:
        bookie.override(
            "/metrics",
            content_type="text/plain",
            body=f"bookie_SERVER_STATUS 1\nbookie_ledger_dir__a_usage {percent}\n",
        )
        bookie.override(
            "/api/v1/bookie/info", body=json.dumps({"freeSpace": total - 2 * ARCHIVE_BYTES, "totalSpace": total})
        )
        if compaction_threshold:
            bookie.override(
                "/api/v1/config/server_config", body=json.dumps({"majorCompactionThreshold": str(compaction_threshold)})
            )
        broker.override(topic_path("archive", "retention"), query="applied=true", body=json.dumps(FOREVER))
        broker.override(TOPOLOGY["policies"], body=json.dumps(TWO_COPIES | policies))
        yield broker, [broker.url, *options({"clusters.0.bookies.urls.0": bookie.url})]


def actions_of(*arguments):
    return run("scan", *arguments, "--format", "json").json()["actions"]


@pytest.mark.parametrize("level", ["topic", "namespace", "broker"])
def test_step_for_retained_data_suggests_reading_the_policy_and_says_where_it_is_set(level):
    archive = Archive("archive")
    topics = [archive, Topic("orders", leak("gone"), ns="acme/other")]
    with cluster(topics, 93, **({"retention_policies": FOREVER} if level == "namespace" else {})) as (broker, target):
        if level == "topic":
            archive.policies["retention"] = FOREVER
        if level == "broker":
            broker.configuration = {"defaultRetentionTimeInMinutes": "-1", "defaultRetentionSizeInMB": "-1"}
        first = actions_of(*target)[0]
    if level == "namespace":
        assert first["command"] == "pulsar-admin namespaces get-retention acme/shop"
    else:
        assert first["command"] == f"pulsar-admin topicPolicies get-retention --applied {archive.name}"
    assert f"(unlimited time, unlimited size, set on the {level}). This step concerns 100% of" in first["summary"]
    assert "(40.0 GB)." in first["summary"]
    assert (first["held_bytes"], first["frees_bytes"]) == (2 * (ARCHIVE_BYTES + DAYS * Topic.SIZE * HEADER_BYTES), None)


def test_step_for_retained_data_names_no_level_if_the_namespace_policies_are_unreadable():
    with cluster([Archive("archive")], 93) as (broker, target):
        broker.override(TOPOLOGY["policies"], status=403)
        summaries = " ".join(action["summary"] for action in actions_of(*target))
    assert "acme/shop/archive needs its retention (unlimited time, unlimited size)" in summaries


def test_step_for_retained_data_reports_offloaded_bytes_separately():
    """Two daily ledgers are still on the bookie, in two copies each."""
    with cluster([OffloadedArchive("archive")], 88, retention_policies=FOREVER) as (_, target):
        [action] = [action for action in actions_of(*target) if action["cause"] == "retention"]
    assert (
        "get-retention" in action["command"]
        and "4.0 GB on the bookies and 36.0 GB in tiered storage" in action["summary"]
    )
    assert action["held_bytes"] == 2 * 2 * (BYTES_PER_DAY + Topic.SIZE * HEADER_BYTES)


def test_screen_hides_a_removal_that_would_not_help_a_filling_disk():
    with cluster(
        [Archive("archive"), Topic("orders", leak("gone"), ns="acme/other")], 91, retention_policies=FOREVER
    ) as (_, target):
        screen, everything = run("scan", *target).out, run("scan", *target, "--all").out
    assert "get-retention" in screen and "Add disk space" in screen
    assert "tidemark plan" not in screen and "tidemark plan" in everything


def test_no_removal_is_offered_if_it_frees_nothing():
    with Broker([Topic("orders", leak("gone", backlog=0), Subscription("live", consumers=1))]) as broker:
        assert "gone" in run("scan", broker.url).out
        assert not any("tidemark plan" in action["command"] for action in actions_of(broker.url))


class OpenLedger(Archive):
    def ledgers(self):
        return {"ledgers": [{"ledgerId": self.first + DAYS - 1, "entries": 0, "size": 0}]}

    def internal_stats(self):
        return super().internal_stats() | {"currentLedgerEntries": self.SIZE, "currentLedgerSize": ARCHIVE_BYTES}


@pytest.mark.parametrize("is_listed", [True, False])
def test_unload_is_suggested_for_a_large_open_ledger_only_if_the_namespace_lists_the_topic(is_listed):
    """A topic that is missing from the list would be lost by an unload."""
    with cluster([OpenLedger("events")], 91, retention_policies=INHERITED["retention"]) as (broker, target):
        if not is_listed:
            broker.override(TOPOLOGY["topics"], body="[]")
        for selection in [], ["--topic", "acme/shop/events"]:
            assert any("topics unload" in action["command"] for action in actions_of(*target, *selection)) == is_listed


def test_no_removal_is_suggested_on_a_topic_that_was_loaded_after_the_broker_stats():
    moved = Topic("moved", leak("app"), parked=True)
    moved.extra_info = {"modificationDate": iso(time.time())}
    with Broker([Topic("orders"), moved]) as broker:
        broker.loaded, broker.configuration = ["orders"], {"statsUpdateFrequencyInSecs": "60"}
        report = run("scan", broker.url, "--format", "json").json()
    assert report["coverage"]["unknown"] == 1 and not any(
        "tidemark plan" in action["command"] for action in report["actions"]
    )
    assert report["storage"]["by_cause"]["idle"] == 0 < report["storage"]["by_cause"]["unknown"]


def test_groups_that_share_ledgers_have_one_action_with_their_joint_size():
    topic = Topic("orders", leak("export", 190), leak("debug", 180), Subscription("live", consumers=1, backlog=3))
    with cluster([topic], 40) as (broker, target):
        first = actions_of(*target)[0]
        assert first["frees_bytes"] == 2 * (20_000 + Topic.SIZE * HEADER_BYTES)
        assert first["object"] == "'export' on acme/shop/orders and 'debug' on acme/shop/orders"
        assert first["command"] == f"tidemark plan {' '.join(target)} --out plan.yaml"


def test_scan_and_daemon_recommend_the_same_first_step():
    with Broker([Topic("orders", Subscription("it's {0}", backlog=120, idle_days=1))]) as broker:
        threshold = {"detect.abandoned_after": "90d"}
        first = actions_of(broker.url, *options(threshold))[0]
        explanation = run("explain", "acme/shop/orders", "it's {0}", broker.url, *options(threshold)).out
        assert (
            first["cause"] == "idle"
            and first["command"].startswith("tidemark explain ")
            and "tidemark plan" in explanation
        )
        with Daemon(broker.url, overrides=threshold) as daemon:
            daemon.wait_ready()
            daemon.wait_polls(3)
            overview = json.loads(daemon.request("/api/v1/overview")[-1])
        assert overview["actions"][0]["summary"] == first["summary"]
        assert " --config CONFIG_FILE" in overview["actions"][0]["command"]
        assert run("scan", broker.url, *options(threshold)).out.startswith("\n".join(overview["answer"]))


def test_commands_suggested_by_a_daemon_without_a_configuration_file_include_the_broker_url():
    class UrlOnly(Daemon):
        def target(self):
            return [self.url, "--listen", "127.0.0.1:0"]

    with Broker([Topic("orders", leak("gone"))]) as broker, UrlOnly(broker.url, overrides=FAST) as daemon:
        daemon.wait_states(gone="abandoned")
        command = json.loads(daemon.request("/api/v1/overview")[-1])["actions"][0]["command"]
    assert command == f"tidemark plan {broker.url} {' '.join(options(FAST))} --out plan.yaml"


def test_findings_page_merges_the_findings_of_a_group_into_one_row():
    """On each of four partitions, each subscription pins the same 24,000 bytes."""
    topics = [
        Topic(f"orders-partition-{i}", leak("export"), *(leak(f"cache-{pod}") for pod in range(3))) for i in range(4)
    ]
    with Broker(topics) as broker, Daemon(broker.url) as daemon:
        daemon.wait_ready()
        daemon.wait_polls(3)
        page = json.loads(daemon.request("/api/v1/findings/search?rule=abandoned")[-1])
        overview = json.loads(daemon.request("/api/v1/overview")[-1])
    assert sorted((row["group"], row["count"]) for row in page["findings"]) == [("cache-*", 12), ("export", 4)]
    assert [row["min_pinned_bytes"] for row in page["findings"]] == [4 * 24_000] * 2
    assert {"rule": "abandoned", "severity": "warning", "count": 2} in overview["findings_by_rule"]


def test_commands_suggested_by_a_daemon_have_the_absolute_path_of_its_token_file(tmp_path, monkeypatch):
    class WithToken(Daemon):
        def target(self):
            return [self.url, "--listen", "127.0.0.1:0", "--token-file", "token"]

    monkeypatch.chdir(tmp_path)
    (tmp_path / "token").write_text("secret")
    with Broker([Topic("orders", leak("gone"))]) as broker, WithToken(broker.url, overrides=FAST, login=True) as daemon:
        daemon.wait_states(gone="abandoned")
        assert (
            f"--token-file {tmp_path}/token "
            in json.loads(daemon.request("/api/v1/overview")[-1])["actions"][0]["command"]
        )


def test_replay_of_one_topic_does_not_take_the_other_topics_for_unexplained_data(tmp_path):
    with cluster([AgedTopic("one", leak("gone")), AgedTopic("other", leak("gone"))], 88) as (broker, target):
        target = [*target, "--topic", broker.topics[0].name]
        run("record", *target, "--out", tmp_path / "recording")
        scanned = run("scan", *target, "--format", "json").json()
    assert (
        run("replay", tmp_path / "recording", "--format", "json").json()["storage"]["disks"]
        == scanned["storage"]["disks"]
    )


def test_scan_of_one_topic_suggests_a_whole_cluster_scan_if_a_disk_is_nearly_full():
    with cluster([Topic("empty"), AgedTopic("other", leak("gone"))], 88) as (broker, target):
        action = run("scan", *target, "--topic", broker.topics[0].name, "--format", "json").json()["actions"][-1]
    assert "whole cluster" in action["summary"] and "--topic" not in action["command"], action


def stopped(name, days):
    return Subscription(name, backlog=100 * days - 10, idle_days=days)


def steps_at(percent, *topics, compaction_threshold=None):
    """Returns the recommended steps for a disk that is `percent` full. The topics should total 40 GB, to match the used space."""
    with cluster(list(topics), percent, compaction_threshold, retention_policies=INHERITED["retention"]) as (_, target):
        return actions_of(*target)


def test_removal_of_an_idle_subscription_is_hidden_if_abandoned_ones_free_enough():
    leaks, job = steps_at(
        88,
        DailyTopic("orders", stopped("export", days=20), gb=1.8),
        DailyTopic("books", stopped("weekly", days=4), days=4, gb=1),
    )
    assert (leaks["cause"], leaks["essential"]) == ("no_consumer", True)
    assert (job["cause"], job["essential"]) == ("idle", False)


def test_group_with_abandoned_and_idle_leftovers_gets_only_the_default_plan():
    recording = ROOT / "tests/integration/cases/field/a-subscription-per-session.ndjson"
    [step] = run("replay", recording, "--format", "json").json()["actions"]
    assert (step["cause"], step["command"]) == ("no_consumer", "tidemark plan BROKER_URL --out plan.yaml")


@pytest.mark.parametrize(
    "url, words",
    [
        (refusing_url, "the bookies are down, or use another HTTP port"),
        (lambda: "http://bookie.invalid:8000", "may be down or out of reach.*cannot resolve host"),
    ],
)
def test_headline_reports_the_backlog_and_then_the_error_if_no_bookie_is_reachable(url, words):
    with Broker([DailyTopic("orders", stopped("export", days=20))]) as broker:
        headline = headline_of(run("scan", broker.url, *options({"clusters.0.bookies.urls.0": url()})).out)
    assert re.match(
        r"100% of the stored data is held by subscriptions without a consumer. Removing them would free 40.0 GB",
        headline,
    ), headline
    assert re.search(words, headline)


def test_scan_and_overview_give_the_size_of_a_removal_as_pulsar_counts_it():
    with (
        cluster([Topic("orders", leak("gone"), Subscription("live", consumers=1))], 40) as (broker, target),
        Daemon(broker.url) as daemon,
    ):
        screen = " ".join(run("scan", *target).out.split())
        daemon.wait_states(gone="abandoned")
        overview = json.loads(daemon.request("/api/v1/overview")[-1])
    size = overview["reclaimable_bytes"] / 1000
    assert f"would free {size} kB" in screen
    assert f"would free {size} kB" in " ".join([*overview["answer"], overview["actions"][0]["summary"]])
    ledgers = size / 20
    assert overview["actions"][0]["frees_bytes"] == 2 * (1000 * size + ledgers * Topic.SIZE * HEADER_BYTES)


def test_command_that_raises_a_topic_level_quota_keeps_its_policy():
    topic = DailyTopic("orders", stopped("export", days=20))
    topic.sizes["backlogQuotaLimitSize"] = 10**9
    topic.policies["messageTTL"] = 0  # Any policy makes the namespace's __change_events non-empty.
    with Broker([topic]) as broker:
        broker.configuration = {"backlogQuotaDefaultLimitBytes": "-1"}
        broker.override(
            topic_path("orders", "backlogQuotaMap"),
            body=json.dumps({"destination_storage": {"limitSize": 10**9, "policy": "producer_exception"}}),
        )
        assert (
            actions_of(broker.url)[0]["command"]
            == f"pulsar-admin topicPolicies set-backlog-quota --limit {2 * topic.sizes['backlogSize']} --policy producer_exception {topic.name}"
        )


@pytest.mark.parametrize("backlog", [0, 3])
def test_size_quota_of_zero_blocks_the_producers(backlog):
    with Broker([Topic("orders", Subscription("live", consumers=1, backlog=backlog))]) as broker:
        quota = {"destination_storage": {"limitSize": 0, "policy": "producer_exception"}}
        broker.override(TOPOLOGY["policies"], body=json.dumps({"backlog_quota_map": quota}))
        action = actions_of(broker.url)[0]
    assert action["command"] == (
        f"pulsar-admin namespaces set-backlog-quota --limit {2**30} --policy producer_exception acme/shop"
    )


def test_commands_for_topic_policies_exist_before_pulsar_2_10():
    topic = DailyTopic("orders", stopped("export", days=20))
    topic.sizes["backlogQuotaLimitSize"] = 10**9
    with Broker([topic]) as broker:
        broker.configuration = {"backlogQuotaDefaultLimitBytes": "-1"}
        broker.override(TOPOLOGY["version"], body="2.9.5", content_type="text/plain")
        screen = " ".join(run("scan", broker.url).out.split())
    assert (
        "pulsar-admin topics get-backlog-quotas TOPIC" in screen and "pulsar-admin topics set-backlog-quota" in screen
    )


def test_first_step_is_to_check_the_bookies_if_all_refuse_the_connection():
    with Broker([Topic("orders", Subscription("live", consumers=1))]) as broker:
        screen = run("scan", broker.url, *options({"clusters.0.bookies.urls.0": refusing_url()})).out
    assert "Next step\n  Check that the bookies are running" in screen and "Nothing is urgent" not in screen


def test_headline_also_says_when_the_disk_fills_if_the_idle_consumer_returns():
    """The disk gains 1.5 GB a day until compaction stops at 90%, and then all 4.5 GB that are written."""
    topics = [
        DailyTopic("orders", stopped("export", days=20), gb=1.5),
        DailyTopic("books", stopped("sync", days=3), days=3, gb=3),
    ]
    with cluster(topics, 85, retention_policies=INHERITED["retention"]) as (_, target):
        assert re.search(
            r"if 'sync' does not return. Otherwise, it still fills in about 2 days",
            headline_of(run("scan", *target).out),
        )


@pytest.mark.parametrize("gb_per_day, is_shown", [pytest.param(0.3, False, id="2%"), pytest.param(1, True, id="7%")])
def test_first_screen_counts_a_cause_below_five_percent_as_other(gb_per_day, is_shown):
    archive = DailyTopic("archive", days=3, gb=gb_per_day, first_ledger=500)
    archive.policies["retention"] = FOREVER
    with cluster(
        [DailyTopic("orders", stopped("export", days=20), gb=1.85), archive],
        80,
        retention_policies=INHERITED["retention"],
    ) as (_, target):
        screen, everything = run("scan", *target).out, run("scan", *target, "--all").out
    assert ("\n  Retention " in screen) == is_shown, screen
    assert "\n  Retention " in everything


def test_removal_that_frees_nothing_yet_is_offered_if_its_backlog_will_fill_the_disk():
    """The retention keeps 21 days, and the backlog outgrows it tomorrow."""
    topic = DailyTopic("orders", stopped("export", days=20))
    topic.policies["retention"] = retention = {"retentionTimeInMinutes": 21 * 1440, "retentionSizeInMB": -1}
    with cluster([topic], 78, retention_policies=retention) as (_, target):
        first = actions_of(*target)[0]
    assert (first["cause"], first["frees_bytes"]) == ("no_consumer", 0) and "frees no space yet" in first["summary"], (
        first
    )


def test_headline_promises_nothing_for_a_subscription_that_was_just_used():
    just_used = Subscription("export", backlog=1990, idle_days=0.001)
    with cluster([DailyTopic("orders", just_used), Topic("old", leak("gone"), first_ledger=100)], 88) as (_, target):
        assert "Removing" not in run("scan", *target).out


def test_only_explain_offers_to_remove_a_subscription_that_was_just_used():
    with cluster([AgedTopic("orders", Subscription("export", backlog=120, idle_days=0.001))], 93) as (_, target):
        screen, explanation = run("scan", *target).out, run("explain", "acme/shop/orders", "export", *target).out
    assert "tidemark explain" in screen and "tidemark plan" not in screen
    assert "tidemark plan" in explanation and "in case its consumer is reconnecting" in explanation


@pytest.mark.parametrize("has_namesake", [False, True])
def test_one_plan_removes_idle_subscriptions_in_several_namespaces(has_namesake):
    """The disk stops filling only if all three subscriptions are removed."""
    names = ["audit", "billing", "search"]
    topics = [
        DailyTopic(
            "events",
            Subscription(name, backlog=490, idle_days=5),
            days=5,
            gb=2.6,
            ns=f"acme/{name}",
            first_ledger=100 * number,
        )
        for number, name in enumerate(names, 1)
    ]
    if has_namesake:
        topics.append(Topic("orders", Subscription("audit", backlog=1, idle_days=2)))
    with cluster(topics, 90) as (_, target):
        step = actions_of(*target)[0]
        plan = run(*step["command"].removesuffix("--out plan.yaml").split()[1:], "--format", "json").json()
    planned = sorted(entry["subscription"] for entry in plan["remove"])
    assert planned == names, step


def test_compaction_that_may_free_nothing_does_not_hide_a_larger_backlog():
    """The traffic has stopped, so a compaction would end the risk if the 23% of unexplained space were deleted data."""
    topic = DailyTopic("orders", Subscription("audit", backlog=1990, idle_days=3), gb=0.85)
    topic.sizes["msgRateIn"] = 0
    topic.extra_info["lastLedgerCreatedTimestamp"] = iso(time.time() - 3 * DAY)
    for ledger in topic.extra_info["ledgers"][:-1]:
        ledger["timestamp"] -= 3 * DAY * 1000
    with Broker([topic]) as broker, Bookie(88) as bookie:
        bookie.suspended = True
        broker.override(
            TOPOLOGY["policies"], body=json.dumps(TWO_COPIES | {"retention_policies": INHERITED["retention"]})
        )
        screen = run("scan", broker.url, *options({"clusters.0.bookies.urls.0": bookie.url})).out
    assert "77% of the used space is held by subscriptions without a consumer." in headline_of(screen), screen
    assert "1. Compact the bookies" in screen and "2. Ask the owner" in screen, screen
