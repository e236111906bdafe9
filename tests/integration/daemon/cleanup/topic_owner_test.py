"""Requests about a topic skip a redirect that they have followed before."""

import itertools
import socket

import pytest

from integration.daemon.cleanup.plan_file import Cleanup
from support.fake_broker import Broker, Override, default_topics, topic_path

ORDERS = topic_path("orders", "(?!internal-info).*")


class Cluster:
    """Three brokers, which redirect the requests about `orders` to `owner`. The URL is that of `front`."""

    def __init__(self, front, first, second):
        self.front, self.first, self.second, self.owner = front, first, second, first
        self.on_request = lambda: None
        front.loaded, first.loaded, second.loaded = ["payments"], ["orders"], []
        for broker in (front, first, second):
            broker.brokers = [front.authority, first.authority, second.authority]
            broker.choose_fault = lambda path, broker=broker: self.redirect(broker, path)

    def redirect(self, broker, path):
        if "/orders/" not in path or "internal-info" in path:
            return None
        if broker is not self.owner:
            return Override(status=307, body="", location=self.owner.url + path)
        self.on_request()
        return None


@pytest.fixture
def cluster():
    topics = default_topics()
    with Broker(topics) as front, Broker(topics) as first, Broker(topics) as second:
        yield Cluster(front, first, second)


@pytest.fixture
def cleanup(cluster, tmp_path):
    cleanup = Cleanup(cluster.front, tmp_path)
    cleanup.plan()
    cluster.first.requests.clear()
    return cleanup


def test_most_requests_go_directly_to_the_owner(cluster, cleanup):
    cleanup.apply(removed=1)
    assert cluster.first.removed == [("orders", "gone")]
    assert 0 < len(cluster.front.requests_to(ORDERS)) < len(cluster.first.requests_to(ORDERS)) / 2
    assert not cluster.first.requests_to(".*/internal-info")


@pytest.mark.parametrize("stops", [False, True], ids=["redirects", "stops"])
def test_removal_follows_a_topic_that_moves(cluster, cleanup, stops):
    requests = itertools.count(1)

    def move_after_two_requests():
        if next(requests) == 2:
            cluster.owner = cluster.second
            if stops:
                cluster.first.server.socket.shutdown(socket.SHUT_RDWR)

    # A broker that stops also closes its open connections.
    handle = cluster.first._handle

    def handle_and_close(handler):
        handle(handler)
        handler.close_connection = stops

    cluster.first._handle, cluster.on_request = handle_and_close, move_after_two_requests
    cleanup.apply(removed=1)
    assert (cluster.first.removed, cluster.second.removed) == ([], [("orders", "gone")])
