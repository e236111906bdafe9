"""Series expiry, reload access, compression and API isolation of `tidemark serve`."""

import contextlib
import json
import select
import signal
import socket
import zlib

from support.fake_broker import BROKER_STATS, Broker, Subscription, Topic
from support.program import Daemon
from support.waiting import wait_until


def config(extra=None, **brokers):
    return json.dumps(
        {
            "listen": "127.0.0.1:0",
            "poll": {"interval": "300ms", "broker_stats_idle_timeout": "1h"},
            "clusters": [{"name": name, "url": broker.url} for name, broker in brokers.items()],
            **(extra or {}),
        }
    )


def metric_names(daemon, cluster):
    return {name for name, labels, _ in daemon.samples() if labels.get("pulsar_cluster") == cluster}


def wait_for_findings(daemon, cluster):
    wait_until(lambda: "tidemark_subscriptions" in metric_names(daemon, cluster), f"the series of {cluster}")


def test_hung_poll_keeps_the_metrics_and_marks_only_its_cluster_as_stale(broker):
    def stale_clusters():
        return [
            cluster["name"]
            for cluster in json.loads(daemon.get("/api/v1/status")[1])["clusters"]
            if cluster["poll"]["stale"]
        ]

    with Broker() as other, Daemon(broker.url, config=config(hung=broker, healthy=other)) as daemon:
        wait_for_findings(daemon, "hung")
        wait_for_findings(daemon, "healthy")
        before = metric_names(daemon, "hung")
        assert "tidemark_finding" in before
        broker.override(BROKER_STATS, hang=True)
        wait_until(lambda: stale_clusters() == ["hung"], "the next poll is overdue")
        assert before <= metric_names(daemon, "hung")


def test_http_reload_is_disabled_by_default(broker):
    with Daemon(broker.url, arguments=()) as daemon:
        for method in ("POST", "PUT"):
            status, _, body = daemon.request("/-/reload", method)
            assert status == 403
            assert b"--enable-reload" in body
        assert daemon.log_lines("Configuration reloaded") == []
        daemon.process.send_signal(signal.SIGHUP)
        wait_until(lambda: daemon.log_lines("Configuration reloaded"), "SIGHUP reads the configuration")


def test_compressed_metrics_are_one_gzip_member(broker, serve):
    daemon = serve(broker.url, poll__interval="1h")
    daemon.wait_ready()
    for _ in range(2):  # The second scrape reuses the cached compressor state.
        member = zlib.decompressobj(wbits=31)
        text = member.decompress(daemon.request("/metrics", headers={"Accept-Encoding": "gzip"})[2])
        assert member.eof and not member.unused_data
        assert b"\ntidemark_subscriptions{" in text and b"\ntidemark_up{" in text


def test_queued_api_requests_do_not_delay_polls():
    topic = Topic("orders", *(Subscription(f"subscription-{i}", backlog=1, idle_days=30) for i in range(2000)))
    with (
        Broker([topic]) as broker,
        Daemon(broker.url, poll__interval="100ms") as daemon,
        contextlib.ExitStack() as stack,
    ):
        daemon.wait_total(0, "tidemark_subscriptions", state="abandoned")
        # Each connection has one request in the API thread's queue at a time, so none is shed.
        clients = [stack.enter_context(socket.create_connection(("127.0.0.1", daemon.port))) for _ in range(25)]
        for client in clients:
            client.sendall(b"HEAD /api/v1/what-if?expire=1d HTTP/1.1\r\nHost: test\r\n\r\n" * 40)
        polls = "tidemark_poll_duration_seconds_count"
        before = daemon.total(polls)
        wait_until(lambda: daemon.total(polls) >= before + 2, "two more polls", 60)
        served, _, _ = select.select(clients, [], [], 0)
        responses = b"".join(client.recv(1 << 20) for client in served)
        assert b"HTTP/1.1 503" not in responses
        assert responses.count(b"HTTP/1.1 200") < 25 * 40, "the polls waited for all API responses"
