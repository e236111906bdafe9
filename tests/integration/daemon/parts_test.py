"""Shards, or sidecars with a companion, must together report the same as a single daemon: no gaps and no duplicates."""
import json
import os
import re
import unittest
import unittest.mock
from collections import Counter

import pytest

from harness import DAY, LOADED_TOPICS, SWEEP, Broker, Daemon, Folder, Subscription, Topic, run, topic_path, wait_until
from support.prometheus import Prometheus

NAMESPACES = [f"acme/ns-{i}" for i in range(8)]
POLICIES = {"replication_clusters": ["fake"], "retention_policies": {"retentionTimeInMinutes": 60, "retentionSizeInMB": 0}}  # triggers policy_audit
SETTINGS = {"detect__abandoned_after": "5d", "poll__topology_interval": "300ms", "restore__interval": "300ms"}
# True once all ages are visible at the resolution of the restore query.
EXPORTED = 'count(max_over_time(timestamp(tidemark_cursor_last_activity_timestamp_seconds{bound="latest"})[1h:15s])) == 28'
PARTS = re.compile(r" \(.*\)$")


def topics():
    """Returns topics with abandoned subscriptions: a topic and two partitions per namespace, and an unloaded topic in every second one."""
    made = []
    for i, ns in enumerate(NAMESPACES):
        for local in (f"orders-{i}", f"events-{i}-partition-0", f"events-{i}-partition-1"):
            made.append(Topic(local, Subscription("gone", backlog=120, idle_days=30), Subscription("live", consumers=1, backlog=3),
                              first_ledger=100 * (len(made) + 1), ns=ns))
        if i % 2:
            made.append(Topic(f"parked-{i}", Subscription("gone", backlog=120, idle_days=30), first_ledger=100 * (len(made) + 1), ns=ns, parked=True))
    return made


class Cluster:
    """Context manager for two fake brokers. Each owns half of the topics and one partition of every partitioned topic."""

    def __init__(self):
        self.topics = topics()
        self.brokers = [Broker(self.topics), Broker(self.topics)]
        for broker in self.brokers:
            broker.brokers = [one.authority for one in self.brokers]
            broker.loaded = set()
            broker.stats_seconds = 1
            broker.override("/admin/v2/namespaces/acme/ns-.*", body=json.dumps(POLICIES))
        for topic in self.topics:
            if not topic.parked:
                number = int(topic.local.rpartition("-")[2])
                self.brokers[number % 2].loaded.add(topic.local)

    def __enter__(self):
        for broker in self.brokers:
            broker.__enter__()
        return self

    def __exit__(self, *what):
        for broker in self.brokers:
            broker.__exit__(*what)

    def move(self, local, to):
        """Moves a topic to broker index `to`, or unloads it for None. Either resets its activity timestamps."""
        topic = next(one for one in self.topics if one.local == local)
        topic.parked = to is None
        self.forget(topic)
        for broker in self.brokers:
            broker.loaded.discard(local)
        if to is not None:
            self.brokers[to].loaded.add(local)

    def forget(self, topic):
        stats = topic.stats()
        for subscription in stats["subscriptions"].values():
            subscription.update((clock, 0) for clock in list(subscription) if clock.startswith("last"))
        for broker in self.brokers:
            broker.override(topic_path(topic.local, "stats", topic.ns), body=json.dumps(stats))


def shard(cluster, index, count, **settings):
    return Daemon(cluster.brokers[0].url, url_settings=f"    shards: {count}\n    shard: {index}", **SETTINGS, **settings)


def sidecar(cluster, index, **settings):
    return Daemon(cluster.brokers[index].url, url_settings="    mode: sidecar\n    name: fake", **SETTINGS, **settings)


def beside(cluster, **settings):
    return Daemon(cluster.brokers[1].url, url_settings="    mode: sidecar_companion\n    name: fake", **SETTINGS, **settings)


def said(daemon):
    """Returns the daemon's cursor states, a Counter of its other findings by (rule, subject), and its removed subscriptions."""
    status, text = daemon.get("/api/v1/findings")
    if status != 200:
        return {}, Counter(), []
    document = json.loads(text)
    cursors = {(one["topic"], one["cursor"]): one["state"] for one in document["cursors"]}
    others = Counter((one["rule"], one["subject"]) for one in document["findings"] if one["cursor"] is None)
    return cursors, others, document["removed"]


def together(daemons):
    """Merges the daemons' reports. The first result counts how many daemons report each cursor."""
    counts, states, others, removed = Counter(), {}, Counter(), []
    for daemon in daemons:
        mine, mine_others, mine_removed = said(daemon)
        counts.update(mine.keys())
        states.update(mine)
        others.update(mine_others)
        removed += mine_removed
    return counts, states, others, removed


def sums(daemons, metric):
    """Returns {labels: sum over all daemons} for a metric, without zero values."""
    total = Counter()
    for daemon in daemons:
        for labels, value in re.findall(rf"^{metric}{{(.*)}} (\S+)$", daemon.get("/metrics")[1], re.M):
            total[labels] += float(value)
    return {labels: value for labels, value in total.items() if value}


class Parts(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.cluster = self.enterContext(Cluster())
        with Daemon(self.cluster.brokers[0].url, **SETTINGS) as whole:
            wait_until(lambda: Counter(said(whole)[0].values()) == {"abandoned": 28, "ok": 24}, lambda: said(whole))
            self.states, self.others, _ = said(whole)
            self.figures = {metric: sums([whole], metric) for metric in (
                "tidemark_subscriptions", "tidemark_topics", "tidemark_namespace_reclaimable_bytes", "tidemark_namespace_pinned_bytes",
                "tidemark_topic_reclaimable_bytes", "tidemark_cursor_pinned_bytes")}

    def is_whole(self, daemons):
        counts, states, _, _ = together(daemons)
        return states == self.states and set(counts.values()) == {1}

    def wait_whole(self, daemons):
        wait_until(lambda: self.is_whole(daemons), lambda: [sorted(said(one)[0].items()) for one in daemons], deadline=30)

    def assert_figures(self, daemons, *but):
        for metric, figures in self.figures.items():
            if metric not in but:
                wait_until(lambda metric=metric, figures=figures: sums(daemons, metric) == figures,
                           lambda metric=metric, figures=figures: f"{metric}: {sums(daemons, metric)}, not {figures}")

    def never_less(self, daemons, condition):
        """Waits for `condition`. Meanwhile no cursor may be missing, lose its abandoned state or be reported as removed."""
        def look():
            counts, states, _, removed = together(daemons)
            self.assertEqual(set(self.states) - set(counts), set())
            self.assertEqual(removed, [])
            said_so = {key for daemon in daemons for key, state in said(daemon)[0].items() if state == "abandoned"}
            self.assertEqual({key for key, state in self.states.items() if state == "abandoned"} - said_so, set())
            return condition(counts, states)
        wait_until(look, lambda: [sorted(said(one)[0].items()) for one in daemons], deadline=120)


class Shards(Parts):
    def test_three_shards_equal_one_daemon(self):
        names = [{"HOSTNAME": f"tidemark-{index}"} for index in range(3)]
        daemons = [self.enterContext(Daemon(self.cluster.brokers[0].url, url_settings="    shards: 3", environment=name, **SETTINGS))
                   for name in names]
        self.wait_whole(daemons)
        self.assertTrue(all(said(one)[0] for one in daemons), "every shard has cursors")
        self.assertEqual(together(daemons)[2], self.others)
        self.assertTrue(any(rule == "policy_audit" for rule, _ in self.others))
        self.assert_figures(daemons)
        self.assertEqual(sums(daemons, "tidemark_shards"), {f'pulsar_cluster="fake",shard="{index}"': 3 for index in range(3)})

    def test_bundle_move_does_not_affect_shards(self):
        daemons = [self.enterContext(shard(self.cluster, index, 3)) for index in range(3)]
        self.wait_whole(daemons)
        for local, to in (("orders-0", 1), ("orders-1", 0), ("orders-2", None)):
            self.cluster.move(local, to)
        for daemon in daemons:
            daemon.wait_polls(4)
        self.never_less(daemons, lambda counts, states: states == self.states and set(counts.values()) == {1})
        for daemon in daemons:
            for one in daemon.findings()["cursors"]:
                if one["cursor"] == "gone":
                    self.assertGreater(one["age_seconds"]["low"], 29 * DAY)

    def test_restarted_shard_keeps_its_ages(self):
        folder = self.enterContext(Folder())
        others = [self.enterContext(shard(self.cluster, index, 3)) for index in (0, 1)]
        with shard(self.cluster, 2, 3, state__path=folder.path) as first:
            self.wait_whole([*others, first])
            wait_until(lambda: sums([first], "tidemark_state_bytes"), "its state is written")
            first.wait_polls(2)
        for topic in self.cluster.topics:
            self.cluster.forget(topic)
        with shard(self.cluster, 2, 3, state__path=folder.path) as second:
            self.wait_whole([*others, second])

    @pytest.mark.slow
    def test_resharding_restores_ages_from_prometheus(self):
        with Folder() as folder:
            before = [self.enterContext(shard(self.cluster, index, 2)) for index in range(2)]
            self.wait_whole(before)
            prometheus = self.enterContext(Prometheus(folder.path, [f"127.0.0.1:{one.port}" for one in before]))
            prometheus.wait_for(EXPORTED)
            for topic in self.cluster.topics:
                self.cluster.forget(topic)
            after = [self.enterContext(shard(self.cluster, index, 3, restore__prometheus_url=prometheus.url)) for index in range(3)]
            self.wait_whole(after)

    def test_missing_or_invalid_shard_index(self):
        ran = run("scan", "http://127.0.0.1:1", "--set", "clusters.0.shards=3", "--set", "clusters.0.shard=3")
        self.assertEqual(ran.code, 2, ran)
        self.assertIn("clusters.0.shard: must be between 0 and 2, got 3", ran.err)
        ran = run("scan", "http://127.0.0.1:1", "--set", "clusters.0.shards=3", "--set", "clusters.0.mode=sidecar")
        self.assertIn("clusters.0.shards: sharding requires 'mode: cluster'", ran.err)
        for host, why in (("laptop", "does not end in '-' and a number"), ("tidemark-3", "ends in a number that is out of range")):
            with unittest.mock.patch.dict(os.environ, HOSTNAME=host):
                ran = run("scan", "http://127.0.0.1:1", "--set", "clusters.0.shards=3")
            self.assertEqual(ran.code, 2, ran)
            self.assertIn(f"clusters.0.shard: cannot select one of 3 shards: the host name '{host}' {why}", ran.err)

    def test_shard_errors_are_reported_with_other_configuration_errors(self):
        with Folder() as folder, unittest.mock.patch.dict(os.environ, HOSTNAME="laptop"):
            path = folder.write("tidemark.yml", "poll: {interval: soon}\nclusters:\n- {url: 'http://127.0.0.1:1', name: a, shards: 3}\n"
                                                "- {url: 'http://127.0.0.1:2', shards: 3, shard: 3}\n")
            ran = run("serve", "--config", path, "--set", "detect.stuck_aftr=1h")
            self.assertEqual(ran.code, 2, ran)
            lines = ran.err.splitlines()
            wanted = ["tidemark.yml:1:18: poll.interval: ", "--set: unknown key 'detect.stuck_aftr'", "tidemark.yml:4:49: clusters.1.shard: must be between 0 and 2, got 3",
                      "tidemark.yml:4:3: clusters.1: 'name' is required", "tidemark.yml:3:3: clusters.0.shard: cannot select one of 3 shards"]
            self.assertEqual(len(lines), len(wanted), ran)
            for line, said in zip(lines, wanted):
                self.assertIn(said, line)
            ran = run("scan", "--config", path, "--cluster", "http://127.0.0.1:2")
            self.assertIn("clusters.1.shard: must be between 0 and 2, got 3", ran.err)
            self.assertNotIn("clusters.0.shard", ran.err)


class Sidecars(Parts):
    def watch(self, **settings):
        return [self.enterContext(one) for one in (sidecar(self.cluster, 0, **settings), sidecar(self.cluster, 1, **settings),
                                                   beside(self.cluster, **settings))]

    def test_two_sidecars_and_a_companion_equal_one_daemon(self):
        daemons = self.watch()
        self.wait_whole(daemons)
        self.assert_figures(daemons, "tidemark_subscriptions")
        # A partitioned topic's subscriptions count once on each broker.
        more = {labels: value + (1 if re.search('state="(abandoned|ok)"', labels) else 0)
                for labels, value in self.figures["tidemark_subscriptions"].items()}
        self.assertEqual(sums(daemons, "tidemark_subscriptions"), more)
        others = together(daemons)[2]
        self.assertEqual(set(others.values()), {1})
        # Findings based on one daemon's topics have a scope suffix, such as "(on broker-0:8080)".
        self.assertEqual({(rule, PARTS.sub("", subject)) for rule, subject in others}, set(self.others))
        policies = {key for key in self.others if key[0] == "policy_audit"}
        self.assertTrue(policies)
        self.assertEqual({key for key in said(daemons[2])[1] if key[0] == "policy_audit"}, policies)
        self.assertEqual(said(daemons[2])[0].keys(), {key for key in self.states if "parked" in key[0]})

    def test_sidecar_on_localhost_is_identified_by_its_hostname(self):
        port = self.cluster.brokers[0].port
        with Daemon(f"http://localhost:{port}", url_settings="    mode: sidecar\n    name: fake", environment={"HOSTNAME": "broker-0"}, **SETTINGS) as daemon:
            wait_until(lambda: ("expiration_unset", f"acme/ns-0 (on broker-0:{port})") in said(daemon)[1], lambda: said(daemon)[1])

    def test_companion_requests_no_broker_or_topic_stats(self):
        for broker in self.cluster.brokers:
            broker.requests.clear()
        with beside(self.cluster) as daemon:
            wait_until(lambda: len(said(daemon)[0]) == 4, lambda: said(daemon))
            for broker in self.cluster.brokers:
                self.assertEqual(broker.asked(SWEEP), [])
                self.assertEqual([path for path, _ in broker.requests if path.endswith(("/stats", "/internalStats"))], [])

    def test_check_tests_the_endpoints_of_the_configured_mode(self):
        for mode, has in (("sidecar_companion", "ok    loaded topics of a broker"), ("cluster", "ok    broker stats")):
            ran = run("check", self.cluster.brokers[0].url, "--set", f"clusters.0.mode={mode}")
            self.assertEqual(ran.code, 0, ran)
            self.assertIn(has, ran.out)
            self.assertEqual(("loaded topics" in ran.out, "broker stats" in ran.out), (mode != "cluster", mode == "cluster"), ran)
        self.cluster.brokers[0].override(LOADED_TOPICS, status=403, body="")
        ran = run("check", self.cluster.brokers[0].url, "--set", "clusters.0.mode=sidecar_companion")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("FAIL  loaded topics of a broker", ran.out)

    @pytest.mark.slow
    def test_bundle_move_keeps_findings_and_ages(self):
        with Folder() as folder:
            prometheus = Prometheus(folder.path, [])
            # The new owner must take over within two polls. A long interval keeps that possible on a loaded machine.
            daemons = self.watch(restore__prometheus_url=prometheus.url, poll__interval="10s")
            self.wait_whole(daemons)
            prometheus.targets = [f"127.0.0.1:{one.port}" for one in daemons]
            self.enterContext(prometheus)
            prometheus.wait_for(EXPORTED)
            moves = {"orders-0": 1, "events-1-partition-1": 0, "orders-2": None, "parked-1": 1}
            for local, to in moves.items():
                self.cluster.move(local, to)
            places = {f"persistent://acme/ns-{re.search('[0-9]', local)[0]}/{local}": 2 if to is None else to for local, to in moves.items()}

            def settled(counts, states):
                there = all((topic, "gone") in said(daemons[place])[0] for topic, place in places.items())
                gone = {key: state for key, state in states.items() if key[1] == "gone"}
                return there and set(gone.values()) == {"abandoned"} and set(counts.values()) == {1}
            self.never_less(daemons, settled)
            ages = {one["topic"]: one["age_seconds"]["low"] for daemon in daemons for one in daemon.findings()["cursors"] if one["cursor"] == "gone"}
            for topic in places:
                self.assertGreater(ages[topic], 29 * DAY, topic)
