"""A partial or failed response from Prometheus is not used, is requested again, and is not blamed on the URL."""

import json
import urllib.parse

import pytest

from integration.daemon.cleanup.plan_file import suspect
from support.fake_broker import Broker, Override, Topic
from support.program import Daemon, run
from support.waiting import wait_until

QUERIES = "/api/v1/query.*"
NO_METRICS = "has no broker metrics"


def vector(*series, **members):
    result = [{"metric": labels, "value": [1, "1"]} for labels in series]
    return {"body": json.dumps({"status": "success", "data": {"resultType": "vector", "result": result}, **members})}


FAILURES = {
    "Thanos": (vector(warnings=["store-0: rpc error: code = Unavailable"]), "the response is partial"),
    "VictoriaMetrics": (vector(isPartial=True), "the response is partial"),
    **{str(status): ({"status": status, "body": "{}"}, "busy or failing") for status in (429, 500, 502, 504)},
}


@pytest.fixture
def prometheus():
    with Broker([]) as server:
        server.override(QUERIES, **vector())
        yield server


def warnings(broker, prometheus):
    return " ".join(run("scan", broker.url, "--prometheus", prometheus.url).out.split())


@pytest.mark.parametrize("name", FAILURES)
def test_failure_is_named(broker, prometheus, name):
    response, message = FAILURES[name]
    prometheus.override(QUERIES, **response)
    text = warnings(broker, prometheus)
    assert message in text and NO_METRICS not in text and "prometheus_url" not in text, text


@pytest.mark.parametrize("name", ["Thanos", "429"])
def test_scan_repeats_a_failed_query(broker, prometheus, name):
    prometheus.override(QUERIES, times=1, **FAILURES[name][0])
    assert NO_METRICS in warnings(broker, prometheus)
    assert prometheus.requests[0] == prometheus.requests[1]


@pytest.mark.parametrize(
    "members",
    [
        {"infos": ["PromQL info: metric might not be a counter"]},
        {"warnings": ["PromQL info: metric might not be a counter"]},
        {"warnings": [], "isPartial": False},
    ],
    ids=["Prometheus 3", "Prometheus 2", "no failure"],
)
def test_annotated_response_is_complete(broker, prometheus, members):
    prometheus.override(QUERIES, **vector(**members))
    assert NO_METRICS in warnings(broker, prometheus)


@pytest.mark.parametrize("failing", ["tidemark_inspection_queue_length", "query_range"], ids=["restore", "trends"])
def test_daemon_asks_until_it_has_a_complete_response(broker, prometheus, failing):
    broker_metric = {"__name__": "pulsar_subscription_back_log", "cluster": "fake", "namespace": "acme/shop"}
    outage = [FAILURES["VictoriaMetrics"][0]] * 10
    answered = []

    def respond(path):
        if failing in urllib.parse.unquote(path):
            if outage:
                return Override(**outage.pop())
            answered.append(path)
        return Override(**vector(broker_metric)) if "__name__" in path and "query_range" not in path else None

    prometheus.choose_fault = respond
    with Daemon(broker.url, restore__prometheus_url=prometheus.url, restore__interval="100ms"):
        wait_until(lambda: answered, lambda: f"a query after the outage; {len(outage)} failures are left")


class SlowSearches(Broker):
    """A Prometheus that has the brokers' metrics, and takes a while to search for a batch of idle subscriptions."""

    METRICS = ("back_log", "consumers_count", "last_consumed_flow_timestamp")

    def __init__(self):
        super().__init__([])
        self.running, self.concurrency = [], []
        labels = {"cluster": "fake", "namespace": "acme/shop"}
        self.override(QUERIES, **vector())
        names = ({"__name__": f"pulsar_subscription_{name}", **labels} for name in self.METRICS)
        self.override("/api/v1/query", query="__name__", **vector(*names))

    def _handle(self, handler):
        if "resets" in handler.path and "subscription%3D" in handler.path:
            self.running.append(handler)
            self.concurrency.append(len(self.running))
            self.closing.wait(0.3)
            self.running.remove(handler)
        super()._handle(handler)


@pytest.fixture
def six_batches():
    with Broker([Topic("orders", *(suspect(f"gone-{i}", minutes=5) for i in range(300)))]) as broker:
        yield broker


def test_only_a_command_searches_several_batches_at_once(six_batches):
    with SlowSearches() as prometheus:
        assert "missing" not in warnings(six_batches, prometheus)
        assert (len(prometheus.concurrency), 1 < max(prometheus.concurrency) <= 4) == (6, True)
    with SlowSearches() as prometheus, Daemon(six_batches.url, restore__prometheus_url=prometheus.url):
        wait_until(lambda: len(prometheus.concurrency) == 6, "the daemon has searched every batch")
        assert max(prometheus.concurrency) == 1


def test_failed_searches_count_every_subscription_without_history(six_batches):
    with SlowSearches() as prometheus:
        prometheus.override(QUERIES, query="resets", status=400, body="{}")
        assert "missing for 300 of 300 idle subscriptions" in warnings(six_batches, prometheus)
        assert len(prometheus.concurrency) == 4
