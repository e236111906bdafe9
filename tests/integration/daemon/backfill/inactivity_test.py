"""Idle times from the broker metrics in a real Prometheus, for a broker that has just restarted. Times are seconds before NOW."""

import contextlib
import json
import re
import time
import urllib.request

import pytest

from support.fake_broker import NAMESPACE, Broker, Subscription, Topic, iso, refusing_url, topic_name, topic_path
from support.program import FAST, Daemon, options, run, scan
from support.prometheus import Prometheus, backfill
from support.waiting import TIMEOUT

NOW = int(time.time())
HOUR, SCRAPE = 3600, 60
OLDEST, LAST_USED, RESTART = 10 * HOUR, 9 * HOUR + 17, 300
BACKLOG = 120
TOPIC = "orders.v1-partition-1"
SETTINGS = {"detect__abandoned_after": "5h", "restore__timeout": "100s"}
ODD_NAME = 'a.b+(c)|"d"\\'

pytestmark = pytest.mark.xdist_group("backfill_inactivity")


def scraped(
    start=OLDEST,
    end=RESTART + SCRAPE,
    backlog=BACKLOG,
    used=LAST_USED,
    advanced=None,
    consumers=0,
    every=SCRAPE,
    **labels,
):
    """One period of a subscription's metrics. `used` is the time of the last flow request, or None after a topic reload."""

    def timestamp(event):
        return lambda ago: 1000 * (NOW - event) if event and ago <= event else 0

    values = {
        "back_log": backlog,
        "consumers_count": consumers,
        "last_consumed_timestamp": consumers,
        "last_consumed_flow_timestamp": timestamp(used),
        "last_mark_delete_advanced_timestamp": timestamp(advanced),
    }
    return [
        (
            f"pulsar_subscription_{name}",
            {"instance": "broker-0", **labels},
            [(NOW - ago, value(ago) if callable(value) else value) for ago in range(start, end, -every)],
        )
        for name, value in values.items()
    ]


def changed(at, before, after, gap=0):
    """Returns metrics that switch from the scraped() arguments `before` to `after`, `at` seconds ago, following `gap` unscraped seconds."""
    return scraped(end=at + gap, **before) + scraped(start=at, **after)


def rising(ago):
    return BACKLOG - ago // 400


# Subscription name: (metrics, expected time of the last activity).
CASES = {
    "gone": (scraped(), LAST_USED),
    ODD_NAME: (scraped(), LAST_USED),
    "older-than-history": (scraped(used=None), OLDEST),
    "batch-between-scrapes": (scraped(used=2 * HOUR + 30), 2 * HOUR + 30),
    "acknowledged": (scraped(advanced=2 * HOUR + 30), 2 * HOUR + 30),
    "batch-before-reload": (changed(2 * HOUR, {"used": 4 * HOUR}, {"used": None}), 4 * HOUR),
    "connected": (changed(3 * HOUR, {"consumers": 1}, {}), 3 * HOUR),
    "connected-before-gap": (changed(2 * HOUR, {"consumers": 1}, {}, gap=4 * HOUR), 2 * HOUR),
    "reset-by-admin": (changed(3 * HOUR, {}, {"backlog": 119}), 3 * HOUR),
    "gap": (changed(2 * HOUR, {"backlog": 50}, {"used": None}, gap=3 * HOUR), LAST_USED),
    "fell-in-gap": (changed(2 * HOUR, {"backlog": 51}, {"backlog": 50, "used": None}, gap=3 * HOUR), 2 * HOUR),
    "empty-before-gap": (changed(3 * HOUR, {"backlog": 0}, {}, gap=600), 3 * HOUR),
    "empty-before-reload": (changed(3 * HOUR, {"backlog": 0}, {"used": None}), 3 * HOUR),
    "moved": (changed(3 * HOUR, {}, {"used": None, "instance": "broker-1"}), LAST_USED),
    "fell-in-move": (changed(3 * HOUR, {}, {"backlog": 119, "used": None, "instance": "broker-1"}), 3 * HOUR),
    "fell-in-restart": (scraped(backlog=BACKLOG + 1), RESTART),
    "interval-changed": (changed(4 * HOUR, {"every": 120}, {"every": 30}), LAST_USED),
    "replicas": (
        scraped(backlog=rising, replica="a")
        + scraped(start=OLDEST - 1, backlog=lambda ago: rising(ago + 20), replica="b"),
        LAST_USED,
    ),
    "one-replica-down": (
        scraped(end=6 * HOUR, backlog=0, replica="a")
        + scraped(start=7 * HOUR + 7, replica="b", backlog=lambda ago: int(ago < HOUR)),
        LAST_USED,
    ),
    "never-scraped": ([], RESTART),
}

# Cluster name: labels of its metrics.
LABELS = {
    "split": {"cluster": "split", "topic": topic_name("orders.v1"), "partition": "1", "kubernetes_namespace": "pulsar"},
    "renamed": {
        "cluster": "fake",
        "exported_cluster": "renamed",
        "namespace": "pulsar",
        "exported_namespace": NAMESPACE,
    },
    "version-2": {"cluster": "version-2"},
}


def all_series():
    def labeled(series, **extra):
        base = {"cluster": "fake", "namespace": NAMESPACE, "topic": topic_name(TOPIC), "subscription": "gone"}
        return [(metric, {**base, **labels, **extra}, samples) for metric, labels, samples in series]

    for name, (series, _) in CASES.items():
        yield from labeled(series, subscription=name)
    for cluster, labels in LABELS.items():
        series = labeled(changed(7 * HOUR, {"consumers": 1}, {}), **labels)
        yield from (item for item in series if cluster != "version-2" or "consumers_count" not in item[0])
    yield from labeled(scraped(consumers=1), **{**LABELS["split"], "partition": "0"})
    yield from labeled(scraped(), cluster="twin", kubernetes_namespace="prod")
    yield from labeled(scraped(consumers=1), cluster="twin", kubernetes_namespace="staging")


@pytest.fixture(scope="module")
def prometheus(tmp_path_factory):
    folder = tmp_path_factory.mktemp("prometheus")
    backfill(folder, all_series())
    with Prometheus(folder, []) as running:
        running.wait_for("vector(1)")
        yield running.url


@contextlib.contextmanager
def restarted_broker(names=("gone",), cluster="fake"):
    topic = Topic(TOPIC, *(Subscription(name, backlog=BACKLOG) for name in names))
    stats, internal = topic.stats(), topic.internal_stats()
    for subscription in stats["subscriptions"].values():
        subscription.update((clock, 0) for clock in list(subscription) if clock.startswith("last"))
    for cursor in internal["cursors"].values():
        cursor.update(lastLedgerSwitchTimestamp=iso(NOW - RESTART), state="NoLedger")
    with Broker([topic], cluster=cluster) as broker:
        broker.override(topic_path(TOPIC, "stats"), body=json.dumps(stats))
        broker.override(topic_path(TOPIC, "internalStats"), body=json.dumps(internal))
        yield broker


def last_active(report):
    return {
        cursor["cursor"]: NOW - report["at_ms"] / 1000 + cursor["age_seconds"]["low"] for cursor in report["cursors"]
    }


def about(**times):
    return pytest.approx(times, abs=SCRAPE + 5)


def test_idle_time_counts_from_the_last_activity_or_from_a_scrape_gap_that_could_hide_activity(prometheus):
    with restarted_broker(CASES) as broker:
        result = scan(broker.url, "--prometheus", prometheus, **SETTINGS)
    assert result.err == ""
    assert last_active(result.json()) == about(**{name: expected for name, (_, expected) in CASES.items()})
    abandoned = {finding["cursor"]: finding for finding in result.json()["findings"] if finding["rule"] == "abandoned"}
    assert set(abandoned) == {name for name, (_, expected) in CASES.items() if expected > 5 * HOUR}
    assert "(unconfirmed)" in abandoned["gone"]["summary"]
    assert abandoned["gone"]["evidence"]["not_active_after_source"] == "broker metrics in Prometheus"
    assert [cursor["age_confirmed"] for cursor in result.json()["cursors"] if cursor["cursor"] == "gone"] == [False]


@pytest.mark.parametrize("cluster", LABELS)
def test_history_is_found_with_split_partition_labels_renamed_labels_and_pulsar_2_metrics(prometheus, cluster):
    """In each of these clusters, the consumer of "gone" left seven hours ago."""
    with restarted_broker(cluster=cluster) as broker:
        result = scan(broker.url, "--prometheus", prometheus, "--set", "clusters.0.name=alias", **SETTINGS)
    assert (last_active(result.json()), result.err) == (about(gone=7 * HOUR), "")


def test_clusters_with_the_same_name_need_a_selector(prometheus):
    selector = 'kubernetes_namespace="prod"'
    with restarted_broker(cluster="twin") as broker:
        ambiguous = scan(broker.url, "--prometheus", prometheus, **SETTINGS)
        selected = scan(
            broker.url, "--prometheus", prometheus, "--set", f"clusters.0.prometheus_selector={selector}", **SETTINGS
        )
    assert f"prometheus_selector to '{selector}'" in ambiguous.err
    assert last_active(ambiguous.json()) == about(gone=RESTART)
    assert last_active(selected.json()) == about(gone=LAST_USED)


def test_consumer_seen_in_prometheus_overrides_an_older_broker_timestamp(prometheus):
    with Broker(
        [
            Topic(
                TOPIC,
                *(Subscription(name, backlog=BACKLOG, idle_days=30) for name in ("connected", "older-than-history")),
            )
        ]
    ) as broker:
        report = scan(broker.url, "--prometheus", prometheus, **SETTINGS).json()
    assert {cursor["cursor"]: cursor["state"] for cursor in report["cursors"]} == {
        "connected": "idle",
        "older-than-history": "abandoned",
    }
    assert not any("confirmed_inactive_since_ms" in finding["evidence"] for finding in report["findings"])


def test_idle_time_is_read_from_prometheus_before_the_broker_has_computed_its_stats(prometheus):
    with restarted_broker() as broker:
        broker.loaded = set()
        result = scan(broker.url, "--prometheus", prometheus, **SETTINGS)
    assert last_active(result.json()) == about(gone=LAST_USED)
    assert "access mode: restarted" in result.err and len(result.err.splitlines()) == 1, result


def test_history_applies_to_an_unloaded_topic_only_if_it_was_scraped_until_the_unload(prometheus):
    topic = Topic(TOPIC, Subscription("gone", backlog=100), Subscription("connected", backlog=100), parked=True)
    with Broker([topic, Topic("other", first_ledger=20)]) as broker:
        broker.loaded = {"other"}
        # The size of the last ledger is unknown, so the backlog may have fallen if the topic stayed loaded after the last scrape.
        for unloaded, expected in (
            (RESTART + SCRAPE, about(gone=LAST_USED, connected=3 * HOUR)),
            (10, about(gone=10, connected=10)),
        ):
            info = topic.internal_info()
            for cursor in info["cursors"].values():
                cursor["modificationDate"] = iso(NOW - unloaded)
            broker.override(topic_path(TOPIC, "internal-info"), body=json.dumps(info))
            assert last_active(scan(broker.url, "--prometheus", prometheus, **SETTINGS).json()) == expected


def test_serve_saves_the_estimated_idle_time_but_exports_only_the_confirmed_one(prometheus, tmp_path):
    with restarted_broker() as broker:
        for source in ({"restore__prometheus_url": prometheus}, {}):
            with Daemon(broker.url, state__path=str(tmp_path), **source, **SETTINGS) as daemon:
                assert last_active(daemon.wait_states(gone="abandoned")) == about(gone=LAST_USED)
                daemon.wait_polls(2)
                assert daemon.total("tidemark_cursor_last_activity_timestamp_seconds", bound="latest") == pytest.approx(
                    NOW - RESTART, abs=SCRAPE
                )


def test_serve_does_not_repeat_prometheus_queries_if_the_idle_topics_need_several_batches(prometheus):
    def queries():
        with urllib.request.urlopen(f"{prometheus}/metrics", timeout=TIMEOUT) as response:
            return re.search(
                r'http_requests_total{code="200",handler="/api/v1/query_range"} (\d+)', response.read().decode()
            )[1]

    with restarted_broker() as broker:
        broker.topics += [Topic(f"small-{i}", Subscription("idle", backlog=1)) for i in range(5000)]
        broker.override(topic_path("small-.*", ".*"), status=403, body="")
        with Daemon(broker.url, restore__prometheus_url=prometheus, restore__interval="100ms", **SETTINGS) as daemon:
            daemon.wait_states(gone="abandoned")
            before = queries()
            daemon.wait_polls(4)
            assert queries() == before


def test_plan_lists_an_estimated_age_as_a_risk(prometheus):
    with restarted_broker() as broker:
        broker.topics.append(Topic("orders.v1-partition-0", first_ledger=20))

        def plan(*arguments):
            return run(
                "plan",
                broker.url,
                "--prometheus",
                prometheus,
                "--format",
                "json",
                "--set",
                "restore.timeout=100s",
                *arguments,
            ).json()

        # The time since the restart is confirmed, and exceeds one minute.
        for abandoned_after, estimated in (("5h", True), ("1m", False)):
            [entry] = plan("--abandoned-after", abandoned_after)["remove"]
            assert (entry["subscription"], any("inactivity is an estimate" in risk for risk in entry["risks"])) == (
                "gone",
                estimated,
            )


def test_check_shows_the_label_selector_that_matches_the_broker_metrics(prometheus):
    with restarted_broker(cluster="renamed") as broker:
        result = run("check", broker.url, "--prometheus", prometheus, *options({**FAST, "restore.timeout": "100s"}))
    assert 'ok    broker metrics in Prometheus: {exported_cluster="renamed"}' in result.out, result


def test_unusable_prometheus_gives_one_warning_and_the_ordinary_result(prometheus):
    with restarted_broker(cluster="unknown") as broker, Broker() as slow:
        slow.override(".*", hang=True)
        ordinary = scan(broker.url, **SETTINGS)
        for url, timeout, warning in (
            (prometheus, "100s", "has no broker metrics for cluster 'unknown'"),
            (refusing_url(), "100s", "Connection refused"),
            (slow.url, "300ms", "increase restore.timeout"),
        ):
            result = scan(broker.url, "--prometheus", url, **{**SETTINGS, "restore__timeout": timeout})
            assert warning in result.err and len(result.err.splitlines()) == 1, result
            assert (result.code, last_active(result.json())) == (ordinary.code, about(gone=RESTART))
