"""An approved cleanup finishes although a quota evicts the backlog, or the topic has thousands of subscriptions."""

import concurrent.futures
import contextlib
import time
import uuid

import pytest

from e2e.approval_test import Namespace, wait_until_older
from e2e.infra.client import Clients, path_of
from e2e.infra.network import forwarded
from e2e.infra.standalone import Standalone
from support.processes import free_ports
from support.waiting import wait_until

EVICTION = "consumer_backlog_eviction"
MAX_AGE = 20  # seconds; the cleanup must run before the newest messages are this old


@contextlib.contextmanager
def namespace_on_new_broker(version, folder, config, heap_mb=500):
    with Standalone(version, config=config, heap_mb=heap_mb) as broker, Clients(broker) as clients:
        yield Namespace(broker, clients, "finishes/app", folder / "plan.yaml"), broker


def cursor_position(namespace, local, name):
    return namespace.admin.internal_stats(namespace.topic(local))["cursors"][name]["markDeletePosition"]


@pytest.mark.single_version
@pytest.mark.parametrize("kind", ["size", "age", "precise age"])
def test_eviction_does_not_keep_a_subscription_but_a_reset_does(version, tmp_path, kind):
    config = {
        "backlogQuotaCheckIntervalInSeconds": 1,
        "preciseTimeBasedBacklogQuotaCheck": str(kind == "precise age").lower(),
    }
    with namespace_on_new_broker(version, tmp_path, config) as (namespace, _):
        admin, clients = namespace.admin, namespace.clients
        topic = namespace.leak("orders", ["evicted", "twin", "reset"], entries=210)
        namespace.wait_for_plan({("orders", "evicted"), ("orders", "twin"), ("orders", "reset")}).approve_all()
        planned = cursor_position(namespace, "orders", "evicted")
        first_ledger = admin.internal_stats(topic)["ledgers"][0]
        if kind == "size":
            quota_type, limit = "destination_storage", {"limitSize": admin.stats(topic)["backlogSize"]}
        else:
            quota_type, limit = "message_age", {"limitTime": MAX_AGE}
        clients.publish(topic, 45)
        if kind != "size":
            wait_until_older(MAX_AGE, since=time.time())
        admin.call(
            "POST", f"{path_of(topic)}/backlogQuota?backlogQuotaType={quota_type}", {"policy": EVICTION, **limit}
        )
        wait_until(
            lambda: all(cursor_position(namespace, "orders", name) != planned for name in ("evicted", "twin")),
            "the quota evicts",
        )
        wait_until(
            lambda: first_ledger not in admin.internal_stats(topic)["ledgers"], "the broker deletes the evicted ledger"
        )
        if kind != "size":
            # The broker evicts one ledger of one cursor at a time. The cleanup keeps a cursor that is ahead of another.
            last_ledger = admin.internal_stats(topic)["ledgers"][-1]["ledgerId"]
            wait_until(
                lambda: all(
                    cursor_position(namespace, "orders", name).startswith(f"{last_ledger}:")
                    for name in ("evicted", "twin")
                ),
                "the eviction has ended",
            )
        # A job commits by a reset, to a message in the open ledger.
        clients.publish(topic, 3)
        ledger, entry = map(int, admin.internal_stats(topic)["lastConfirmedEntry"].split(":"))
        admin.reset_cursor(topic, "reset", ledger, entry)
        out = namespace.apply()
        assert namespace.subscriptions("orders") == {"reset"}, out


@pytest.mark.long
def test_thousands_of_subscriptions_on_one_topic_are_removed_with_few_reads(version, tmp_path):
    names = [f"web-{uuid.uuid4()}" for _ in range(5000)]
    with namespace_on_new_broker(version, tmp_path, {}, heap_mb=1500) as (namespace, broker):
        topic = namespace.leak("orders", names[:1], acknowledged=0)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda name: namespace.admin.make_subscription(topic, name), names[1:]))
        plan = namespace.wait_for_plan({("orders", name) for name in names})
        plan.approve_all()
        returning = plan.groups[0]["cursors"][2500]["subscription"]
        reads, deletions, consumers = [], [], []

        def count_and_connect(request):
            if request.startswith(b"GET") and b"/orders/stats" in request:
                reads.append(request)
            if request.startswith(b"DELETE"):
                deletions.append(request)
                if returning.encode() in request:  # The consumer connects after the last check.
                    consumers.append(namespace.clients.subscribe(topic, returning))

        [port] = free_ports(1)
        with forwarded(("127.0.0.1", port), [("127.0.0.1", int(broker.url.rpartition(":")[2]))], count_and_connect):
            began = time.time()
            namespace.apply("--url", f"http://127.0.0.1:{port}")
        print(f"{len(deletions)} deletions and {len(reads)} reads in {time.time() - began:.0f} s")
        assert (namespace.subscriptions("orders"), len(consumers)) == ({returning}, 1)
        assert 5 * len(reads) <= len(names)
