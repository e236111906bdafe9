"""Growth and disk findings in the first poll, from 14 days of broker and bookie metrics in a real Prometheus."""
import contextlib
import json
import time

import pytest

from support.fake_broker import DAY, NAMESPACE, TOPOLOGY, Broker, Subscription, Topic, refusing_url, topic_name
from support.program import Daemon, scan
from support.prometheus import Prometheus, backfill
from support.waiting import wait_until

DISK = "bookie_ledger_dir__data_usage"
INDEX_DISK = "bookie_index_dir__data_usage"
RULES = ("subscription_count_growth", "disk_growth_flat_traffic", "disk_full_forecast")
LEAKED = 28  # two per day
PARTITIONS = ["orders-partition-0", "orders-partition-1"]
SETTINGS = {"restore__timeout": "100s"}


def cluster_series(cluster, leaks=False, traffic=lambda day: 1000, sizes=True):
    """Yields hourly samples from two Prometheus replicas. The disk fills from 40% to 82%."""
    end = int(time.time()) // 3600 * 3600

    def samples(value, first_day=0):
        return [(end - 14 * DAY + hour * 3600, value(hour / 24)) for hour in range(int(first_day * 24), 14 * 24 + 1)]
    for replica in "ab":
        target = {"cluster": cluster, "namespace": "pulsar", "replica": replica}
        usage = samples(lambda day: 40 + 3 * day)
        yield DISK, {**target, "pod": "localhost", "instance": "10.0.0.1:8000"}, usage[:200]
        yield DISK, {**target, "pod": "localhost", "instance": "10.0.0.2:8000"}, usage[200:]
        yield DISK, {**target, "pod": "localhost", "instance": "10.0.0.0:8000", "namespace": "other"}, samples(lambda day: 5)
        if cluster == "index":
            yield INDEX_DISK, {**target, "pod": "localhost", "instance": "10.0.0.2:8000"}, samples(lambda day: 31 + 4 * day)
        for partition in "01":
            topic = {**target, "exported_cluster": cluster, "exported_namespace": NAMESPACE, "topic": topic_name("orders"), "partition": partition}
            yield "pulsar_throughput_in", topic, samples(traffic)
            if sizes:
                yield "pulsar_storage_logical_size", topic, samples(lambda day: 19000 + 1500 * day)
                yield "pulsar_storage_backlog_size", topic, samples(lambda day: 3000 + 1500 * day)
            for number in range(LEAKED if leaks else 3):
                yield "pulsar_subscription_consumers_count", {**topic, "subscription": f"job-{number}"}, samples(lambda day: 0, number / 2)
            for metric in ("back_log", "last_consumed_flow_timestamp"):
                yield f"pulsar_subscription_{metric}", {**topic, "subscription": "job-0"}, samples(lambda day: 0, 13)


def exported_counts(cluster, connected):
    """Yields a week of subscription counts of one topic. It moved from one sidecar to another every two days."""
    end = int(time.time()) // 3600 * 3600
    for first_hour in range(0, 7 * 24, 48):
        hours = range(first_hour, min(first_hour + 48, 7 * 24) + 1)
        labels = {"pulsar_cluster": cluster, "topic": topic_name(PARTITIONS[0]), "instance": f"sidecar-{first_hour}"}
        for value, count in ("false", lambda day: LEAKED - 14 + 2 * day), ("true", connected):
            yield "tidemark_topic_subscriptions", {**labels, "connected": value}, [(end - 7 * DAY + hour * 3600, count(hour // 24)) for hour in hours]


@pytest.fixture(scope="module")
def prometheus(tmp_path_factory):
    folder = tmp_path_factory.mktemp("prometheus")
    backfill(folder, [*cluster_series("leaking", leaks=True), *cluster_series("busy", traffic=lambda day: 1000 + 200 * day),
                      *cluster_series("no-sizes", sizes=False), *cluster_series("index"),
                      *exported_counts("moving", connected=lambda day: 0), *exported_counts("expanding", connected=lambda day: 10 + 10 * day)])
    with Prometheus(folder, []) as running:
        running.wait_for("vector(1)")
        yield running.url


def leaked_topics():
    return [Topic(local, *(Subscription(f"job-{number}", backlog=120, idle_days=30) for number in range(LEAKED))) for local in PARTITIONS]


@contextlib.contextmanager
def running_cluster(name):
    """Yields the URLs of a broker and a bookie."""
    with Broker(leaked_topics(), cluster=name) as broker, Broker([]) as bookie:
        policies = json.loads(broker.response_for(TOPOLOGY["policies"])[2])
        broker.override(TOPOLOGY["policies"], body=json.dumps({**policies, "persistence": {"bookkeeperEnsemble": 1, "bookkeeperWriteQuorum": 1}}))
        index = f"{INDEX_DISK} 87\n" if name == "index" else ""
        bookie.override("/metrics", body=f"bookie_SERVER_STATUS 1\n{DISK} 82\n{index}", content_type="text/plain")
        yield broker.url, f"http://localhost:{bookie.port}"


def trends(report):
    return {(finding["rule"], finding["level"]): finding["evidence"] for finding in report["findings"] if finding["rule"] in RULES}


def scan_trends(prometheus, cluster, *arguments):
    with running_cluster(cluster) as (broker, bookie):
        result = scan(broker, "--prometheus", prometheus, "--set", f"clusters.0.bookies.urls.0={bookie}", *arguments, **SETTINGS)
    assert result.err == ""
    return trends(result.json())


def assert_leak(found):
    for level in ("topic", "namespace", "tenant"):
        growth = found["subscription_count_growth", level]
        assert (growth["count"], growth["per_day"]) == (LEAKED, pytest.approx(2, rel=0.1))
    disk = found["disk_growth_flat_traffic", "cluster"]
    assert (disk["cause"], disk["percent_per_day"]) == ("pinned", pytest.approx(3, rel=0.05))
    assert disk["published_bytes_per_second"] == pytest.approx(2000, rel=0.05)
    assert found["disk_full_forecast", "bookie"]["full_ms"] / 1000 == pytest.approx(time.time() + (95 - 82) / 3 * DAY, abs=DAY / 4)
    assert {evidence["history_source"] for evidence in found.values()} == {"Prometheus"}


def test_first_scan_reports_growth_and_the_disk_forecast(prometheus):
    assert_leak(scan_trends(prometheus, "leaking"))


def test_new_daemon_reports_them_and_continues_the_series(prometheus):
    with running_cluster("leaking") as (broker, bookie):
        with Daemon(broker, url_settings=f"    bookies: {{urls: ['{bookie}']}}", restore__prometheus_url=prometheus, poll__interval="1s", **SETTINGS) as daemon:
            daemon.wait_ready()
            daemon.wait_polls(2)
            assert_leak(trends(daemon.findings()))


@pytest.mark.parametrize("cluster, leaking", [("moving", PARTITIONS[:1]), ("expanding", [])])
def test_sidecar_continues_the_counts_of_a_topic_that_moves_to_it(prometheus, cluster, leaking):
    moving, other = leaked_topics()
    with Broker([other], cluster=cluster) as broker:
        with Daemon(broker.url, url_settings=f"    mode: sidecar\n    name: {cluster}", restore__prometheus_url=prometheus, restore__interval="100ms", **SETTINGS) as daemon:
            daemon.wait_polls(2)
            broker.topics.append(moving)
            wait_until(lambda: daemon.total("tidemark_topic_subscriptions", connected="false") == 2 * LEAKED, "both topics are counted")
            daemon.wait_polls(2)
            found = [finding for finding in daemon.findings()["findings"] if finding["rule"] == "subscription_count_growth"]
    assert [(finding["topic"], finding["evidence"]["per_day"]) for finding in found] == [(topic_name(local), pytest.approx(2, rel=0.1)) for local in leaking]


def test_companion_continues_the_counts_of_an_unloaded_topic(prometheus):
    unloaded, other = leaked_topics()
    unloaded.parked = True
    with Broker([unloaded, other], cluster="moving") as broker:
        broker.loaded = [other.local]
        with Daemon(broker.url, url_settings="    mode: sidecar_companion\n    name: moving", restore__prometheus_url=prometheus, restore__interval="100ms", **SETTINGS) as daemon:
            daemon.wait_ready()
            wait_until(lambda: ("subscription_count_growth", "topic") in trends(daemon.findings()), "the companion reports the growth")


@pytest.mark.parametrize("listed", [True, False])
def test_scan_without_a_route_to_the_bookies(prometheus, listed):
    arguments = ["--set", f"clusters.0.bookies.urls.0={refusing_url().replace('127.0.0.1', 'localhost')}"] if listed else []
    with running_cluster("leaking") as (broker, _):
        assert_leak(trends(scan(broker, "--prometheus", prometheus, *arguments, **SETTINGS).json()))


def test_rising_traffic_and_a_constant_count_are_not_leaks(prometheus):
    assert set(scan_trends(prometheus, "busy")) == {("disk_full_forecast", "bookie")}


def test_growth_is_unexplained_without_size_metrics(prometheus):
    assert scan_trends(prometheus, "no-sizes")["disk_growth_flat_traffic", "cluster"]["cause"] == "unexplained"


def test_scan_of_one_topic_reports_only_that_topic(prometheus):
    assert set(scan_trends(prometheus, "leaking", "--topic", topic_name("orders"))) == {("subscription_count_growth", "topic")}


def test_index_disk_is_forecast_from_its_own_history(prometheus):
    forecast = scan_trends(prometheus, "index")["disk_full_forecast", "bookie"]
    assert (forecast["directory"], forecast["percent_per_day"]) == ("index:_data", pytest.approx(4, rel=0.05))
