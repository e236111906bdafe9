"""Pulsar admin API client, and producers, consumers and readers built on the Pulsar client library.

Admin.stats and Admin.internal_stats load an unloaded topic as a side effect.
"""

import contextlib
import json
import time
import urllib.error
import urllib.parse
import urllib.request

import pulsar

from e2e.infra.background import Background
from e2e.infra.security import TENANT_ADMIN_ROLE
from support.waiting import wait_until

EARLIEST = {"ledgerId": -1, "entryId": -1, "partitionIndex": -1}
REQUEST_TIMEOUT = 90  # seconds; a broker on an overloaded machine can take more than 30
REDIRECTS = 4


def get(url, token=None):
    """Returns the response body, or None if the request fails."""
    request = urllib.request.Request(url, headers={"Authorization": f"Bearer {token}"} if token else {})
    try:
        with urllib.request.urlopen(request, timeout=5) as response:
            return response.read().decode(errors="replace")
    except OSError:
        return None


class Admin:
    def __init__(self, broker):
        self.url = broker.url
        self.token = broker.token
        self.version = broker.version
        self.cluster = broker.cluster

    def call(self, method, path, body=None):
        """Returns the decoded JSON response, or None for an empty body. Raises RuntimeError on an HTTP error."""
        data = None if body is None else json.dumps(body).encode()
        url = f"{self.url}/admin/v2/{path}"
        for _ in range(REDIRECTS):
            request = urllib.request.Request(
                url, data=data, method=method, headers={"Content-Type": "application/json"}
            )
            if self.token:
                request.add_header("Authorization", f"Bearer {self.token}")
            try:
                with urllib.request.urlopen(request, timeout=REQUEST_TIMEOUT) as response:
                    text = response.read()
                return json.loads(text) if text else None
            except urllib.error.HTTPError as error:
                if error.code != 307:  # 307 redirects to the broker that owns the bundle
                    raise RuntimeError(f"{method} {path}: {error.code} {error.read()[:200]!r}") from error
                url = error.headers["Location"]
        raise RuntimeError(f"{method} {path}: too many redirects, the last to {url}")

    def make_namespace(self, namespace):
        tenant = namespace.split("/")[0]
        if tenant not in self.call("GET", "tenants"):
            self.call(
                "PUT", f"tenants/{tenant}", {"adminRoles": [TENANT_ADMIN_ROLE], "allowedClusters": [self.cluster]}
            )
        self.call("PUT", f"namespaces/{namespace}", {})

    def set_policy(self, namespace, policy, value):
        self.call("POST", f"namespaces/{namespace}/{policy}", value)

    def make_topic(self, topic, partitions=None):
        if partitions is None:
            self.call("PUT", path_of(topic))
        else:
            self.call("PUT", f"{path_of(topic)}/partitions", partitions)

    def make_subscription(self, topic, name, position=EARLIEST):
        self.call("PUT", path_of_subscription(topic, name), position)

    def remove_subscription(self, topic, name):
        """Loads the topic. For a partitioned topic, removes the subscription from every partition."""
        self.call("DELETE", path_of_subscription(topic, name))

    def remove_topic(self, topic):
        """Deletes the topic even if clients are connected."""
        self.call("DELETE", f"{path_of(topic)}?force=true")

    def reset_cursor(self, topic, name, ledger, entry):
        self.call(
            "POST",
            f"{path_of_subscription(topic, name)}/resetcursor",
            {"ledgerId": ledger, "entryId": entry, "partitionIndex": -1},
        )

    def skip(self, topic, name, count):
        self.call("POST", f"{path_of_subscription(topic, name)}/skip/{count}")

    def skip_all(self, topic, name):
        self.call("POST", f"{path_of_subscription(topic, name)}/skip_all")

    def subscriptions(self, topic):
        """Loads the topic if it is not loaded."""
        return self.call("GET", f"{path_of(topic)}/subscriptions")

    def compact(self, topic):
        self.call("PUT", f"{path_of(topic)}/compaction")

    def compaction(self, topic):
        """Returns the status of the most recent compaction."""
        return self.call("GET", f"{path_of(topic)}/compaction")

    def unload(self, topic):
        self.call("PUT", f"{path_of(topic)}/unload")

    def unload_and_wait(self, topic):
        """Retries until the topic stays unloaded. A concurrent stats request from the daemon can load it again."""

        def try_unload():
            self.unload(topic)
            with contextlib.suppress(TimeoutError):
                self.wait_unloaded([topic], deadline=6)
                return True
            return False

        wait_until(try_unload, f"{topic} stays unloaded", 120)

    def unload_namespace(self, namespace, loaded_topics):
        """Retries until `loaded_topics()` stays without the namespace. A broker's own reader can load one bundle again."""

        def try_unload():
            self.call("PUT", f"namespaces/{namespace}/unload")
            started = time.monotonic()
            wait_until(lambda: time.monotonic() > started + 5, "two stats intervals have passed")
            return not any(topic.startswith(f"persistent://{namespace}/") for topic in loaded_topics())

        wait_until(try_unload, f"{namespace} stays unloaded", 180)

    def stats(self, topic):
        # Pulsar 2.x reports backlogSize as 0 without subscriptionBacklogSize=true.
        return self.call("GET", f"{path_of(topic)}/stats?getPreciseBacklog=true&subscriptionBacklogSize=true")

    def internal_stats(self, topic):
        def complete_response():
            # Pulsar 2.8 fills the ledger list asynchronously and can return HTTP 200 with an empty list.
            response = self.call("GET", f"{path_of(topic)}/internalStats")
            return response if response["ledgers"] or not response["numberOfEntries"] else None

        return wait_until(complete_response, f"internalStats of {topic} with its ledgers", 10)

    def internal_info(self, topic):
        """Reads the topic's metadata without loading the topic."""
        return self.call("GET", f"{path_of(topic)}/internal-info")

    def broker_stats(self):
        """Returns {topic: stats} for the loaded topics. The data is up to one stats interval old."""

        def valid_responses():
            # If Pulsar's stats update throws an exception, the JSON is invalid until the next update.
            with contextlib.suppress(json.JSONDecodeError):
                return [self.call("GET", "broker-stats/topics")]

        (namespaces,) = wait_until(valid_responses, "the broker stats are valid JSON")
        found = {}
        for bundles in namespaces.values():
            for kinds in bundles.values():
                found.update(kinds.get("persistent", {}))
        return found

    def wait_loaded(self, topics, deadline=30):
        wait_until(lambda: set(topics) <= self.broker_stats().keys(), f"broker-stats lists {sorted(topics)}", deadline)

    def wait_unloaded(self, topics, deadline=30):
        wait_until(
            lambda: not set(topics) & self.broker_stats().keys(),
            f"broker-stats no longer lists {sorted(topics)}",
            deadline,
        )


def path_of(topic):
    return topic.replace("persistent://", "persistent/")


def path_of_subscription(topic, name):
    """Encodes the subscription name twice, because the broker decodes it twice."""
    twice = urllib.parse.quote(urllib.parse.quote(name, safe=""), safe="")
    return f"{path_of(topic)}/subscription/{twice}"


class Position:
    """A cursor's position and backlog, computed from the broker's stats and internalStats independently of Tidemark."""

    def __init__(self, stats, internal, name):
        self.mark_delete = internal["cursors"][urllib.parse.quote_plus(name)]["markDeletePosition"]
        self.last_confirmed = internal["lastConfirmedEntry"]
        ledger, entry = (int(part) for part in self.mark_delete.split(":"))
        self.entries = 0
        for index, listed in enumerate(internal["ledgers"]):
            held = listed["entries"]
            if index == len(internal["ledgers"]) - 1:
                held = max(held, internal["currentLedgerEntries"])  # the open ledger is listed with 0 entries
            if listed["ledgerId"] > ledger:
                self.entries += held
            elif listed["ledgerId"] == ledger:
                self.entries += held - (entry + 1)
        subscription = stats["subscriptions"][name]
        self.backlog = subscription["msgBacklog"]
        self.bytes = subscription["backlogSize"]
        self.consumers = len(subscription["consumers"])

    def __repr__(self):
        return f"mark-delete {self.mark_delete}, backlog {self.backlog}, entries {self.entries}, bytes {self.bytes}"


def positions(admin, topic, names):
    """Loads the topic if it is not loaded."""
    stats, internal = admin.stats(topic), admin.internal_stats(topic)
    return {name: Position(stats, internal, name) for name in names}


class Clients:
    """Context manager for a Pulsar client. On exit it closes all producers, consumers and readers."""

    def __init__(self, broker):
        options = {
            "logger": pulsar.ConsoleLogger(pulsar.LoggerLevel.Error),
            "operation_timeout_seconds": REQUEST_TIMEOUT,
        }
        if broker.token:
            options["authentication"] = pulsar.AuthenticationToken(broker.token)
        self.client = pulsar.Client(broker.binary_url, **options)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.client.close()

    def producer(self, topic, batch=0):
        """`batch` is the number of messages per entry; 0 disables batching."""
        if batch:
            return self.client.create_producer(
                topic, batching_enabled=True, batching_max_messages=batch, batching_max_publish_delay_ms=2000
            )
        # If a bookie's small write cache fills during a flush, writes can fail until the next periodic flush, a minute later.
        return self.client.create_producer(topic, batching_enabled=False, send_timeout_millis=150_000)

    def publish(self, topic, count, batch=0, size=100):
        """Publishes messages of varying size, so that a calculation based on the average size gives a wrong result."""
        producer = self.producer(topic, batch)
        for i in range(count):
            producer.send_async(b"x" * (size + 13 * (i % 7)), None)
            if batch and i % batch == batch - 1:
                producer.flush()
        producer.flush()
        producer.close()

    def subscribe(self, topic, name, shared=False, listener=None, consumer_name=None):
        return self.client.subscribe(
            topic,
            name,
            consumer_type=pulsar.ConsumerType.Shared if shared else pulsar.ConsumerType.Exclusive,
            initial_position=pulsar.InitialPosition.Earliest,
            message_listener=listener,
            consumer_name=consumer_name,
        )

    def live(self, topic, name):
        """Returns a consumer that acknowledges every message until it is closed."""
        return self.subscribe(
            topic, name, shared=True, listener=lambda consumer, message: consumer.acknowledge(message)
        )

    def reader(self, topic, read=0):
        reader = self.client.create_reader(topic, pulsar.MessageId.earliest)
        for _ in range(read):
            reader.read_next(1000 * REQUEST_TIMEOUT)
        return reader


def receive(consumer, count):
    messages = []
    with contextlib.suppress(pulsar.Timeout):
        while len(messages) < count:
            messages.append(consumer.receive(1000 * REQUEST_TIMEOUT))
    assert len(messages) == count, (
        f"{consumer.topic()} [{consumer.subscription_name()}] received {len(messages)} of {count} messages"
    )
    return messages


class Publisher(Background):
    """Publishes five messages per second."""

    def __init__(self, clients, topic):
        self.producer = clients.producer(topic)
        super().__init__()

    def __exit__(self, *exception):
        super().__exit__(*exception)
        self.producer.close()

    def _run(self):
        while not self._end.wait(0.2):
            self.producer.send(b"y" * 150)


class Committer(Background):
    """Advances a subscription with resetcursor and no consumer, as the Spark and Flink connectors do.

    This changes the cursor position but none of the broker's activity timestamps.
    """

    def __init__(self, admin, topic, name, every):
        self.admin, self.topic, self.name, self.every = admin, topic, name, every
        self.rest = [
            (ledger["ledgerId"], entry)
            for ledger in admin.internal_stats(topic)["ledgers"]
            for entry in range(ledger["entries"])
        ]
        self.last = None  # Unix time of the latest commit
        super().__init__()

    def commit(self):
        if len(self.rest) < 5:  # the subscription must always keep a backlog
            raise RuntimeError(f"{self.topic} has too few messages for {self.name}")
        ledger, entry = self.rest.pop(0)
        began = time.time()
        self.admin.reset_cursor(self.topic, self.name, ledger, entry)
        self.last = began

    def _run(self):
        while not self._end.wait(self.every):
            self.commit()


class LastActivity:
    """Unix times that bound a consumer's last activity: `acked` precedes its last acknowledgement, `left` follows its disconnect."""

    def __init__(self, acked, left):
        self.acked = acked
        self.left = left


def consume_and_disconnect(clients, topic, name, count, shared=False, acknowledge=None):
    """Receives `count` messages and disconnects without unsubscribing. `acknowledge(index)` selects the messages to acknowledge."""
    consumer = clients.subscribe(topic, name, shared=shared)
    messages = receive(consumer, count)
    acked = time.time()
    if shared or acknowledge:
        for index, message in enumerate(messages):
            if acknowledge is None or acknowledge(index):
                consumer.acknowledge(message)
    elif messages:
        consumer.acknowledge_cumulative(messages[-1])
    consumer.close()  # also flushes grouped acknowledgements
    return LastActivity(acked, time.time())
