"""Growth and disk findings in the first poll, from 14 days of broker and bookie metrics in a real Prometheus."""
import contextlib
import json
import time

import pytest

from support.fake_broker import DAY, NAMESPACE, TOPOLOGY, Broker, Subscription, Topic, refusing_url, topic_name
from support.program import Daemon, scan
from support.prometheus import Prometheus, backfill

DISK = "bookie_ledger_dir__data_usage"
INDEX_DISK = "bookie_index_dir__data_usage"
RULES = ("disk_growth_flat_traffic", "disk_full_forecast")
PARTITIONS = ["orders-partition-0", "orders-partition-1"]
SETTINGS = {"restore__timeout": "100s"}


def cluster_series(cluster, traffic=lambda day: 1000, sizes=True):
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
            yield "pulsar_subscription_consumers_count", {**topic, "subscription": "job-0"}, samples(lambda day: 0)
            for metric in ("back_log", "last_consumed_flow_timestamp"):
                yield f"pulsar_subscription_{metric}", {**topic, "subscription": "job-0"}, samples(lambda day: 0, 13)


@pytest.fixture(scope="module")
def prometheus(tmp_path_factory):
    folder = tmp_path_factory.mktemp("prometheus")
    backfill(folder, [*cluster_series("leaking"), *cluster_series("busy", traffic=lambda day: 1000 + 200 * day),
                      *cluster_series("no-sizes", sizes=False), *cluster_series("index")])
    with Prometheus(folder, []) as running:
        running.wait_for("vector(1)")
        yield running.url


def leaked_topics():
    return [Topic(local, Subscription("job-0", backlog=120, idle_days=30)) for local in PARTITIONS]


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


@pytest.mark.parametrize("listed", [True, False])
def test_scan_without_a_route_to_the_bookies(prometheus, listed):
    arguments = ["--set", f"clusters.0.bookies.urls.0={refusing_url().replace('127.0.0.1', 'localhost')}"] if listed else []
    with running_cluster("leaking") as (broker, _):
        assert_leak(trends(scan(broker, "--prometheus", prometheus, *arguments, **SETTINGS).json()))


def test_rising_traffic_is_not_a_leak(prometheus):
    assert set(scan_trends(prometheus, "busy")) == {("disk_full_forecast", "bookie")}


def test_growth_is_unexplained_without_size_metrics(prometheus):
    assert scan_trends(prometheus, "no-sizes")["disk_growth_flat_traffic", "cluster"]["cause"] == "unexplained"


def test_scan_of_one_topic_has_no_disk_finding(prometheus):
    assert not scan_trends(prometheus, "leaking", "--topic", topic_name("orders"))


def test_index_disk_is_forecast_from_its_own_history(prometheus):
    forecast = scan_trends(prometheus, "index")["disk_full_forecast", "bookie"]
    assert (forecast["directory"], forecast["percent_per_day"]) == ("index:_data", pytest.approx(4, rel=0.05))
