"""The values that the API and `tidemark explain` report for a fake cluster.

Each topic has two closed ledgers of 100 entries and 20,000 bytes, so the expected sizes follow from the backlogs.
"""

import json
import shlex
import time
import types

import pytest
import yaml

from support.fake_broker import Broker, Subscription, Topic, iso, refusing_url, topic_name, topic_path
from support.openapi import Api
from support.program import FAST, Daemon, options, run
from support.waiting import wait_until

HOSTILE = "<b>it's\x1b[31m"
WEB = ["web-6tqg7r5tvm-blgsd", "web-6tqg7r5tvm-x2k4p", "web-6tqg7r5tvm-zq9fd"]
SETTINGS = "owners: [{topic: 'acme/shop/web.*', owner: team-web}]\nsilences: [{subscription: '.*yearly.*', reason: read once a year}]\n"


def abandoned(name, backlog, days=30):
    return Subscription(name, backlog=backlog, idle_days=days)


class RecentTopic(Topic):
    """Its ledgers have just been closed, so that a backlog in them is not old."""

    def internal_stats(self):
        return {**super().internal_stats(), "lastLedgerCreatedTimestamp": iso(time.time())}

    def internal_info(self):
        info = super().internal_info()
        return {**info, "ledgers": [{**ledger, "timestamp": int(time.time() * 1000)} for ledger in info["ledgers"]]}


def live(name="live"):
    return Subscription(name, consumers=1, backlog=3)


def topics():
    return [
        Topic("orders", abandoned("gone", 120, days=20), live()),
        Topic("web", abandoned(WEB[0], 180), abandoned(WEB[1], 150), abandoned(WEB[2], 50)),
        Topic("parts-partition-0", abandoned("old", 110), live()),
        Topic("parts-partition-1", abandoned("old", 190), live()),
        # This topic sorts between the partitions of "parts".
        Topic("parts-partition-0-DLQ", abandoned("hold", 130)),
        Topic("audit", abandoned("yearly", 140), abandoned(HOSTILE, 10, days=1), ns="acme/books"),
        RecentTopic("healthy-partition-0", live("billing"), ns="acme/books"),
        RecentTopic("healthy-partition-1", live("billing"), ns="acme/books"),
    ]


def wait_inspected(daemon):
    def inspected():
        status, text = daemon.get("/api/v1/cursors?state=abandoned")
        return status == 200 and sum(cursor["created_ms"] is not None for cursor in json.loads(text)["cursors"]) == 8

    wait_until(inspected, "eight abandoned cursors with their metadata")
    daemon.wait_polls(2)
    return Api("http://" + daemon.address)


@pytest.fixture(scope="module")
def cluster():
    with Broker(topics()) as broker, Daemon(broker.url, config=Daemon(broker.url).config_text(SETTINGS)) as daemon:
        yield types.SimpleNamespace(broker=broker, daemon=daemon, api=wait_inspected(daemon))


@pytest.fixture
def api(cluster):
    return cluster.api


def names(api, **parameters):
    return [row["subscription"] for row in api.get("subscriptions", **parameters)["subscriptions"]]


def pick(row, *keys):
    return tuple(row[key] for key in keys)


def test_overview_sums_subscriptions_and_bytes_by_state_namespace_and_owner(api):
    """An entry has 200 bytes and a ledger 20,000. On three topics, a consumer needs the last 3 entries of a leak."""
    overview = api.get("overview")
    assert overview["subscriptions"] == {"abandoned": 7, "idle": 1, "ok": 3}
    assert overview["reclaimable_bytes"] == 20000 + 40000 + 2 * 20000
    assert overview["storage"]["by_cause"]["pinned"] == 200 * (120 + 180 + 110 + 190 + 130 + 140 - 3 * 3)
    assert sum(overview["storage"]["by_cause"].values()) == overview["storage"]["topic_bytes"] == 8 * 40000
    assert [pick(ns, "name", "subscriptions") for ns in overview["namespaces"]] == [
        ("acme/shop", {"abandoned": 6, "ok": 2}),
        ("acme/books", {"abandoned": 1, "idle": 1, "ok": 1}),
    ]
    assert overview["owners"] == [{"name": "team-web", "subscriptions": {"abandoned": 3}}]
    assert {"rule": "abandoned", "severity": "warning", "count": 3} in overview["findings_by_rule"]
    assert (overview["first_full"], overview["disk_usage_ratio"]) == (None, [])


@pytest.mark.parametrize(
    "parameters, expected",
    [
        ({"state": "idle,ok"}, [HOSTILE, "billing", "live", "live"]),
        ({"state": "idle"}, [HOSTILE]),
        ({"namespace": "acme/books"}, [HOSTILE, "billing", "yearly"]),
        ({"topic": topic_name("parts")}, ["live", "old"]),
        ({"topic": topic_name("parts-partition-1")}, ["live", "old"]),
        ({"owner": "team-web"}, WEB),
        ({"group": "web-*"}, WEB),
        ({"search": "BILL"}, ["billing"]),
        ({"search": " bill "}, ["billing"]),
        ({"search": "TEAM-w"}, WEB),
        ({"search": "dlq"}, ["hold"]),
        ({"search": "partition-1"}, []),
        ({"search": "parts-partition-1"}, ["live", "old"]),
        ({"search": "old dlq"}, ["hold"]),
        ({"topic": "acme/shop/parts"}, ["live", "old"]),
        ({"search": "web", "state": "ok"}, []),
    ],
)
def test_each_filter_returns_only_the_matching_subscriptions(api, parameters, expected):
    assert names(api, sort="subscription", **parameters) == expected


def test_subscription_on_two_partitions_is_one_row_with_summed_values(api):
    [row] = api.get("subscriptions", search="old", topic=topic_name("parts"))["subscriptions"]
    assert pick(row, "topic", "partitions", "backlog_entries", "pinned_bytes", "reclaimable_bytes") == (
        topic_name("parts"),
        2,
        300,
        60000,
        40000,
    )
    [row] = api.get("subscriptions", search="billing")["subscriptions"]
    assert pick(row, "state", "partitions", "consumers", "backlog_entries") == ("ok", 2, 2, 6)


def test_subscriptions_are_sorted_by_the_requested_column_and_order(api):
    by_backlog = ["old", WEB[0], WEB[1], "yearly", "hold", "gone", WEB[2]]
    assert names(api, state="abandoned", sort="backlog") == names(api, state="abandoned", sort="pinned") == by_backlog
    assert names(api, state="abandoned", sort="backlog", order="asc") == by_backlog[::-1]
    assert names(api, state="abandoned", sort="age", order="asc")[0] == "gone"
    assert names(api)[:8] == ["old", WEB[0], WEB[1], "gone", WEB[2], HOSTILE, "hold", "yearly"]


@pytest.mark.parametrize("sort", ["state", "reclaimable", "topic"])
@pytest.mark.parametrize("collapse, total", [("false", 11), ("true", 9)])
def test_pages_add_up_to_the_whole_list(api, sort, collapse, total):
    pages = [api.get("subscriptions", sort=sort, collapse=collapse, limit=4, offset=offset) for offset in (0, 4, 8, 12)]
    assert {pick(page, "total", "total_subscriptions") for page in pages} == {(total, 11)}
    assert [row["subscription"] for page in pages for row in page["subscriptions"]] == names(
        api, sort=sort, collapse=collapse
    )


def test_a_collapsed_group_counts_shared_bytes_once(api):
    """The three members share a topic, so the group pins only the largest backlog: 180 entries of 200 bytes."""
    [row] = api.get("subscriptions", collapse="true", owner="team-web")["subscriptions"]
    assert pick(row, "group", "members", "backlog_entries", "pinned_bytes", "reclaimable_bytes") == (
        "web-*",
        3,
        380,
        36000,
        40000,
    )


def test_frees_bytes_leaves_out_what_an_equally_slow_cursor_needs(serve):
    """On the first partition, "tied" shares its ledger with another subscription."""
    first = Topic("a-partition-0", abandoned("tied", 190), abandoned("other", 180), live())
    with Broker([first, Topic("a-partition-1", abandoned("tied", 190), live())]) as broker:
        daemon = serve(broker.url)
        daemon.wait_states(tied="abandoned", other="abandoned")
        api = Api("http://" + daemon.address)

        def rows():
            listed = api.get("subscriptions", sort="frees")["subscriptions"]
            return [pick(row, "subscription", "frees_bytes", "reclaimable_bytes") for row in listed]

        # The sizes are unknown until every position of both partitions has been read.
        wait_until(lambda: rows() == [("tied", 20000, 40000), ("other", 0, 20000), ("live", None, None)], rows)
        assert (
            api.get("subscription", topic=topic_name("a"), subscription="tied")["subscription"]["frees_bytes"] == 20000
        )
        second = api.get("topic", topic=topic_name("a-partition-1"))
        assert [pick(row, "subscription", "partition") for row in second["on_other_partitions"]] == [
            ("other", first.name)
        ]


def test_cursors_of_a_topic_are_searched_and_paginated(api):
    def page(**parameters):
        topic = api.get("topic", topic=topic_name("web"), **parameters)
        return topic["total_cursors"], topic["matching_cursors"], [row["subscription"] for row in topic["cursors"]]

    assert page(offset=1, limit=1) == (3, 3, WEB[1:2])
    assert page(search="zq9") == (3, 1, WEB[2:])
    assert page(offset=9) == (3, 3, [])


def test_findings_are_filtered_by_group(api):
    [finding] = api.get("findings/search", group="web-*")["findings"]
    assert pick(finding, "rule", "count") == ("abandoned", 3)


def test_a_filtered_group_has_only_the_sizes_of_its_matching_members(serve):
    """An entry has 200 bytes and a ledger 20,000. Sizes on topic "a" count twice, because it has two partitions."""

    def idle(name, backlog):
        return abandoned(name, backlog, days=1)

    names = [f"job-6tqg7r5tvm-{suffix}" for suffix in ("blgsd", "x2k4p", "zq9fd", "x2k5p", "b7gsd")]
    mixed = [
        abandoned(names[0], 190),
        abandoned(names[1], 180),
        abandoned(names[2], 170),
        idle(names[3], 20),
        idle(names[4], 10),
    ]
    with Broker(
        [
            Topic("a-partition-0", *mixed),
            Topic("a-partition-0-b", live()),
            Topic("a-partition-1", *mixed),
            Topic("c", abandoned(names[0], 150), live()),
        ]
    ) as broker:
        daemon = serve(broker.url)
        daemon.wait_states(**{names[0]: "abandoned", names[3]: "idle"})
        api = Api("http://" + daemon.address)

        def group(**parameters):
            rows = api.get("subscriptions", collapse="true", **parameters)["subscriptions"]
            return [
                pick(row, "members", "members_in_state", "pinned_bytes", "reclaimable_bytes")
                for row in rows
                if row["group"]
            ]

        pinned = 200 * (2 * 190 + 150)
        wait_until(
            lambda: group() == [(6, 4, pinned, 3 * 20000)], lambda: f"the sizes of the whole group, not {group()}"
        )
        assert group(state="abandoned") == [(4, 4, pinned, 3 * 20000)]
        assert group(state="idle") == [(2, 2, 200 * 2 * 20, 0)]
        assert group(search="x2k") == [(2, 1, 200 * 2 * 180, 0)]  # the other members need the same ledger
        assert group(search="gsd") == group(search="*G*sd") == [(3, 2, pinned, 20000)]  # only on topic c
        assert group(search="sd*gsd") == []


def test_topic_shows_ledgers_and_positions(api):
    topic = api.get("topic", topic=topic_name("orders"))
    assert [pick(ledger, "id", "bytes", "part") for ledger in topic["ledgers"]] == [
        (10, 20000, "reclaimable"),
        (11, 20000, "pinned"),
        (12, 0, "pinned"),
    ]
    assert pick(topic["cursors"][0], "subscription", "mark_delete", "offset_bytes") == ("gone", "10:79", 16000)
    assert pick(topic, "partitions", "selection", "total_cursors") == ([], None, 2)
    silenced = api.get("topic", topic=topic_name("audit", "acme/books"))
    assert {ledger["part"] for ledger in silenced["ledgers"]} == {"pinned"}


def test_healthy_topic_shows_its_ledgers_once_it_is_inspected(api):
    name = topic_name("healthy", "acme/books")
    ledgers = wait_until(lambda: api.get("topic", topic=name)["ledgers"], "the inspection of the healthy topic")
    assert [ledger["id"] for ledger in ledgers] == [10, 11, 12]
    healthy = api.get("topic", topic=name)
    assert (len(healthy["partitions"]), healthy["cursors"][0]["state"], healthy["stored_bytes"]) == (2, "ok", 40000)


@pytest.mark.parametrize(
    "removed, ledgers", [(WEB[:1], []), (WEB[1:], []), (WEB[:2], [10]), (WEB, [10, 11]), (WEB[:2] + WEB[:1], [10])]
)
def test_removal_preview_frees_only_ledgers_that_no_other_cursor_needs(api, removed, ledgers):
    """WEB[0] and WEB[1] are in ledger 10, and WEB[2] is in ledger 11. Each ledger has 20,000 bytes."""
    topic = api.get("topic", topic=topic_name("web"), remove=removed)
    assert topic["selection"]["partition"]["frees_bytes"] == 20000 * len(ledgers)
    assert [ledger["id"] for ledger in topic["ledgers"] if ledger["freed"]] == ledgers


def test_removal_preview_gives_the_freed_bytes_of_one_partition_and_of_all(api):
    topic = api.get("topic", topic=topic_name("parts"), remove="old")
    assert topic["topic"] == topic_name("parts-partition-1")
    assert [topic["selection"][scope]["frees_bytes"] for scope in ("partition", "all_partitions")] == [20000, 40000]


def test_retention_is_unknown_until_the_topics_own_policy_is_read(serve):
    topic = Topic("young", abandoned("gone", 50))
    topic.policies["retention"] = {"retentionTimeInMinutes": 300, "retentionSizeInMB": 20}
    stats = topic.internal_stats()
    del stats["ledgers"][:2]
    with Broker([topic]) as broker:
        broker.override(topic_path("young", "internalStats"), body=json.dumps(stats))
        daemon = serve(broker.url)
        daemon.wait_polls(3)
        response = Api("http://" + daemon.address).get("topic", topic=topic.name)
    assert (len(response["ledgers"]), response["retention"]) == (1, None)


def test_removal_frees_no_ledger_under_unlimited_retention_and_stored_bytes_omit_offloaded_ones(serve):
    topic = Topic("tiered", abandoned("gone", 50))
    topic.policies["retention"] = {"retentionTimeInMinutes": -1, "retentionSizeInMB": -1}
    stats = topic.internal_stats()
    stats["ledgers"][0]["offloaded"] = True
    with Broker([topic]) as broker:
        broker.override(topic_path("tiered", "internalStats"), body=json.dumps(stats))
        daemon = serve(broker.url)
        daemon.wait_states(gone="abandoned")
        api = Api("http://" + daemon.address)
        wait_until(
            lambda: api.get("topic", topic=topic.name)["retention"] == {"minutes": -1, "megabytes": -1},
            "the topic's policy",
        )
        response = api.get("topic", topic=topic.name, remove="gone")
    assert [pick(ledger, "part", "offloaded", "freed") for ledger in response["ledgers"][:2]] == [
        ("retained", True, False),
        ("pinned", False, False),
    ]
    assert (response["selection"]["partition"]["frees_bytes"], response["stored_bytes"]) == (0, 20000)


def test_subscription_endpoint_gives_a_summary_evidence_and_a_remedy(api):
    details = api.get("subscription", topic=topic_name("web"), subscription=WEB[0])
    explanation = details["explanation"]
    assert explanation["summary"].startswith("Inactive for at least ")
    assert {
        "Owner: team-web.",
        "Backlog: 180 entries, at least 38d old.",
        "Removing only this one frees no space, because 1 other cursor needs the same ledger.",
        "On this topic, up to 40.0 kB is reclaimable.",
    } <= set(explanation["evidence"])
    assert explanation["remedy"][0].startswith("Give the client a fixed subscription name.")
    unjudged = api.get("subscription", topic=topic_name("orders"), subscription="live")["explanation"]
    assert unjudged["commands"] == [] and any("Message rates: in " in line for line in unjudged["evidence"])
    assert [
        api.get("subscription", topic=topic_name(local), subscription="old")["partition"]
        for local in ("parts", "parts-partition-0")
    ] == [topic_name("parts-partition-1"), topic_name("parts-partition-0")]


@pytest.mark.parametrize(
    "topic, name, reason",
    [
        (
            topic_name("parts-partition-0-DLQ"),
            "hold",
            "Protected: the subscription keeps the failed messages of a dead-letter or retry topic.",
        ),
        (topic_name("audit", "acme/books"), "yearly", "Silenced: read once a year."),
    ],
)
def test_explanation_says_why_a_subscription_is_kept(api, topic, name, reason):
    explanation = api.get("subscription", topic=topic, subscription=name)["explanation"]
    assert explanation["summary"].endswith(reason)
    remedies = {
        "hold": "Ask the owner whether the backlog is still needed.",
        "yearly": "No action is needed, because it is kept on purpose.",
    }
    assert explanation["remedy"] == [remedies[name]]
    assert explanation["commands"] == []


def test_api_reports_protection_and_silence_reasons_in_separate_fields(api):
    kept = {
        row["subscription"]: pick(row, "protected", "silenced")
        for row in api.get("subscriptions")["subscriptions"]
        if row["protected"] or row["silenced"]
    }
    assert kept == {
        "hold": ("the subscription keeps the failed messages of a dead-letter or retry topic", None),
        "yearly": (None, "read once a year"),
    }


def test_backlog_history_keeps_64_samples_and_survives_a_configuration_reload(broker, serve):
    daemon = serve(broker.url, poll__interval="100ms")
    daemon.wait_states(live="ok")
    api = Api("http://" + daemon.address)

    def history():
        return api.get("subscription", topic=topic_name("payments"), subscription="billing")["history"]

    first = history()[0]
    broker.topics[1].subscriptions[0].backlog = 2
    wait_until(lambda: history()[-1]["backlog_entries"] == 2, "the new backlog")
    daemon.request("/-/reload", "POST")
    wait_until(lambda: len(history()) == 64, "a full history")
    daemon.wait_polls(3)
    times = [sample["at_ms"] for sample in history()]
    assert (len(times), times) == (64, sorted(set(times)))
    assert (history()[0], first["backlog_entries"]) == (first, 1)


def test_findings_search_filters_sorts_by_pinned_bytes_and_paginates(api):
    def subscriptions(**parameters):
        return sorted(finding["subscription"] for finding in api.get("findings/search", **parameters)["findings"])

    assert subscriptions(rule="abandoned", severity="info") == ["hold", "yearly"]
    assert subscriptions(rule="abandoned", topic=topic_name("parts")) == ["old"]
    assert subscriptions(rule="idle", namespace="acme/books") == [HOSTILE]
    assert subscriptions(rule="abandoned", cursor_states="false") == []
    assert (
        api.get("findings/search", rule="abandoned", subscription="gone")["findings"][0]["evidence"]["pinned_bytes"]
        == 24000
    )
    pinned = [
        finding["evidence"]["pinned_bytes"]
        for finding in api.get("findings/search", rule="abandoned", severity="warning")["findings"]
    ]
    assert pinned == sorted(pinned, reverse=True) and len(set(pinned)) > 2
    page = api.get("findings/search", rule="abandoned", limit=3, offset=3)
    assert (page["total"], {finding["subscription"]: finding["remedy"] for finding in page["findings"]}) == (
        5,
        {
            "yearly": "No action is needed, because the finding is silenced.",
            "hold": "Keep the subscription while the reason for its protection applies.",
        },
    )


def test_plan_command_frees_the_reclaimable_total(cluster):
    overview = cluster.api.get("overview")
    program, *arguments = shlex.split(overview["plan_command"].replace("CONFIG_FILE", str(cluster.daemon.config)))
    plan = run(*arguments, "--format", "json").json()
    assert (program, plan["frees_bytes"]) == ("tidemark", overview["reclaimable_bytes"])
    assert {entry["subscription"] for entry in plan["skipped"]} == {"yearly", "hold"}


@pytest.mark.parametrize("endpoint", ["subscriptions", "cursors"])
@pytest.mark.parametrize("namespace", ["/", "/shop", "acme/"])
def test_namespace_with_an_empty_part_is_rejected(api, endpoint, namespace):
    status, _, body = api.request(endpoint, namespace=namespace)
    assert status == 400 and "namespace must have the form" in body["error"]


def test_plan_has_the_same_groups_and_risks_in_each_format(cluster):
    plans = {name: run("plan", "--config", cluster.daemon.config, "--format", name).out for name in ("json", "yaml")}
    document, blocks = json.loads(plans["json"]), yaml.safe_load(plans["yaml"])["remove"]
    in_json, in_yaml = (
        {group["group"]: (group["frees_bytes"], group.get("risks", []), group.get("warnings", [])) for group in groups}
        for groups in (document["groups"], blocks)
    )
    assert (in_json, in_json.keys()) == (in_yaml, {"gone", "old", "web-*"})
    [warning] = in_json["web-*"][2]
    assert "loses its last subscription" in warning
    assert not any(entry["approved"] for entry in blocks + document["remove"])


def test_plan_command_has_no_secret_and_omits_shadow_sources(serve, tmp_path):
    token = tmp_path / "token"
    token.write_text("secret-token")
    parked = [Topic(name, abandoned(name, 120, days=50), parked=True) for name in ("source", "ordinary")]
    with Broker([Topic("orders", abandoned("gone", 120), live()), *parked], token="secret-token") as broker:
        broker.loaded = {"orders"}
        broker.override(topic_path("source", "shadowTopics"), body=json.dumps([topic_name("shadow", "other/ns")]))
        daemon = serve(broker.url, arguments=("--token-file", str(token)))
        daemon.wait_states(gone="abandoned", source="abandoned", ordinary="abandoned")
        assert "secret-token" not in Api("http://" + daemon.address).get("overview")["plan_command"]
        assert broker.methods == {"GET"} and broker.requests_to(".*/shadowTopics") == []
        plan = run("plan", broker.url, "--token-file", str(token), "--format", "json").json()
        assert {entry["subscription"] for entry in plan["remove"]} == {"gone", "ordinary"}


def test_topic_lists_a_limited_number_of_cursors(serve):
    with Broker([Topic(f"t{i}", *[abandoned(f"s{j}", 120) for j in range(1700)]) for i in range(3)]) as broker:
        api = Api("http://" + serve(broker.url, poll__interval="2s").address)
        wait_until(
            lambda: api.request("subscriptions", state="abandoned", limit=0)[2].get("total") == 5100,
            "all subscriptions",
        )
        topic = api.get("topic", topic=topic_name("t0"))
        assert (len(topic["cursors"]), topic["total_cursors"]) == (1000, 1700)


def test_status_counts_the_subscriptions_beyond_the_memory_limit(serve):
    with Broker(
        [Topic("small", abandoned("s", 120)), Topic("crowded", *[abandoned(f"s{i}", 120) for i in range(200)])]
    ) as broker:
        daemon = serve(broker.url, memory__max_bytes="41MiB")
        daemon.wait_states(s="abandoned")
        poll = Api("http://" + daemon.address).get("status")["clusters"][0]["poll"]
        assert (poll["untracked_topics"], poll["untracked_subscriptions"], poll["coverage"]["unknown"]) == (0, 200, 1)


def test_explain_prints_the_explanation_of_the_api(cluster):
    result = run("explain", "acme/shop/web", WEB[0], "--config", cluster.daemon.config)
    assert (result.code, result.err) == (0, ""), result
    assert result.out.startswith(f"abandoned: {topic_name('web')} [{WEB[0]}]\n")
    explanation = cluster.api.get("subscription", topic=topic_name("web"), subscription=WEB[0])["explanation"]
    # Only the daemon has watched the position, and the ages differ by the time between the two runs.
    ages = (" ago", "at least", "inactive time")
    timeless = [sentence for sentence in explanation["evidence"] if not any(age in sentence for age in ages)]
    assert len(timeless) == 5
    for sentence in timeless + explanation["remedy"]:
        assert sentence in " ".join(result.out.split())
    assert (
        f"  tidemark plan --config {cluster.daemon.config} --topic {topic_name('web')} --subscription {WEB[0]} --skip-in-use --out plan.yaml\n"
        in result.out
    )


def test_explain_and_plan_ignore_bookie_errors(broker):
    broker.override(
        "/admin/v2/bookies/all",
        body=json.dumps({"bookies": [{"bookieId": "127.0.0.1:3181"}, {"bookieId": "127.0.0.1:3182"}]}),
    )
    port = ["--set", "clusters.0.bookies.metrics_port=" + refusing_url().rpartition(":")[2]]
    assert "several bookies" in run("scan", broker.url, *port).out
    for command, code in (["plan"], 0), (["explain", "acme/shop/orders", "nobody"], 2):
        result = run(*command, broker.url, *port)
        assert result.code == code and "several bookies" not in result.err and "127.0.0.1" not in result.err, result


def test_explain_fails_with_3_if_a_broker_error_may_hide_the_subscription(broker):
    broker.override(topic_path("orders", "internalStats"), status=500)
    assert run("explain", "acme/shop/orders", "nobody", broker.url).code == 3


def test_explain_escapes_names(cluster):
    result = run("explain", "acme/books/audit", HOSTILE, cluster.broker.url, *options(FAST))
    assert result.code == 0 and result.out.startswith("idle: ") and "\x1b" not in result.out, result


def test_explain_suggests_a_source_of_history_for_an_idle_subscription(cluster):
    arguments = ["explain", "acme/books/audit", HOSTILE, cluster.broker.url, *options(FAST)]
    assert "For more history, pass --daemon URL or --prometheus URL" in run(*arguments).err
    result = run(*arguments, "--daemon", f"http://{cluster.daemon.address}")
    assert result.out.startswith("idle: ") and "For more history" not in result.err, result


@pytest.mark.parametrize(
    "topic, subscription, named",
    [("acme/shop/orders", "nobody", "nobody"), ("acme/shop/nothing", "gone", "nothing"), ("a/b", "gone", "a/b")],
)
def test_explain_reports_unknown_names(cluster, topic, subscription, named):
    result = run("explain", topic, subscription, cluster.broker.url, *options(FAST))
    assert (
        (result.code, result.out, len(result.err.splitlines())) == (2, "", 1)
        and named in result.err
        and "--topic" not in result.err
    ), result
