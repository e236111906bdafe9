"""Builds the fake clusters of the browser tests."""

import contextlib

from support.fake_bookie import Bookie
from support.fake_broker import Broker, Subscription, Topic
from support.program import Daemon
from support.waiting import wait_until
from ui.browser import api, fragment

LONG = "Uninterrupted" * 12
LONG_NAMESPACE = "acme/" + "namespace" * 9
LONG_OWNER = "team" + "Owner" * 16
LONG_TOPIC = f"persistent://{LONG_NAMESPACE}/{'topicname' * 14}"
LONG_NAME_PAGES = {
    "overview": fragment(""),
    "subscriptions": fragment("subscriptions"),
    "subscription": fragment("subscription", topic=LONG_TOPIC, subscription=LONG + "A"),
    "topic": fragment("topic", topic=LONG_TOPIC, remove=LONG + "A"),
    "findings": fragment("findings"),
    "bookies": fragment("bookies"),
    "status": fragment("status"),
}


def abandoned(name, backlog=120):
    return Subscription(name, backlog=backlog, idle_days=30)


def live():
    return Subscription("live", consumers=1, backlog=3)


def generated_names(count, prefix="web"):
    """Returns sorted names that form one group."""
    return [f"{prefix}-6tqg7r5tvm-{0xB0000 + number:05x}" for number in range(count)]


def bookie_settings(*bookies):
    """Returns the `url_settings` of a Daemon that monitors these bookies."""
    return f"    bookies: {{urls: {[bookie.url for bookie in bookies]}}}"


def settings_with(broker, text):
    """Returns the arguments of a Daemon whose configuration ends with `text`."""
    return {"config": Daemon(broker.url, poll__interval="2s").config_text(text)}


@contextlib.contextmanager
def cluster_with_long_names():
    """Yields the URL of a daemon whose names have no place to break, and differ only at the end."""
    local = LONG_TOPIC.rpartition("/")[2]
    leftovers = [abandoned(name, 50) for name in generated_names(3, prefix="generated" * 10)]
    topics = [
        Topic(local, abandoned(LONG + "A", 190), abandoned(LONG + "B", 80), *leftovers, live(), ns=LONG_NAMESPACE)
    ]
    with Broker(topics) as broker, Bookie(93) as bookie:
        generated = Daemon(broker.url, url_settings=f"    name: {'cluster' * 6}\n{bookie_settings(bookie)}")
        config = generated.config_text(f"owners: [{{topic: '.*', owner: {LONG_OWNER}}}]\n")
        with Daemon(broker.url, config=config) as daemon:
            url = f"http://{daemon.address}/"
            daemon.wait_ready()
            wait_until(lambda: api(url, "topic", topic=LONG_TOPIC)["candidates"] == 5, "five cleanup candidates")
            yield url


@contextlib.contextmanager
def large_daemon(cluster):
    """Yields the URL of a daemon that has polled a LargeCluster once, and has inspected all its suspect topics.

    There is no second poll, so the fake brokers do not compete with the browser for CPU.
    """
    settings = {
        "poll.interval": "1h",
        "poll.topic_requests_per_second": 10_000,
        "poll.metadata_requests_per_second": 10_000,
        "poll.healthy_sample_ratio": "0.00001",
    }
    with contextlib.ExitStack() as stack:
        for broker in cluster.brokers:
            stack.enter_context(broker)
        daemon = stack.enter_context(Daemon(cluster.brokers[0].url, defaults=settings))
        daemon.wait_ready(deadline=600)
        yield f"http://{daemon.address}/"
