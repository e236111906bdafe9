"""Restores cursor ages from a real Prometheus. A slow, unreachable or invalid Prometheus does not affect monitoring."""

import contextlib
import json
import subprocess
import time
import unittest

import pytest

from integration.daemon.cleanup.plan_file import suspect
from support.conda import debian_only
from support.fake_broker import DAY, Broker, Subscription, Topic, iso, refusing_url, topic_path
from support.processes import free_ports
from support.program import Daemon, Folder, parse_metrics, run, run_cleanup, scan
from support.prometheus import Prometheus

LATEST = 'tidemark_cursor_last_activity_timestamp_seconds{bound="latest",subscription="gone"}'


def broker_with(backlog=120, idle_days=30.0, acked=5):
    """The subscription `holed` has acknowledged `acked` entries after an unacknowledged one."""
    topic = Topic(
        "orders",
        Subscription("gone", backlog=backlog, idle_days=idle_days),
        Subscription("live", consumers=1, backlog=3),
    )
    hole = {
        "individuallyDeletedMessages": f"[({topic.ids[1]}:0..{topic.ids[1]}:{acked}]]",
        "totalNonContiguousDeletedMessagesRange": 1,
    }
    topic.subscriptions.append(Subscription("holed", backlog=120, idle_days=30, extra_cursor=hole))
    return Broker([topic])


def reset_timestamps(broker):
    """Resets the activity timestamps, as a topic reload does."""
    stats = broker.topics[0].stats()
    for subscription in stats["subscriptions"].values():
        subscription.update((clock, 0) for clock in list(subscription) if clock.startswith("last"))
    broker.override(topic_path("orders", "stats"), body=json.dumps(stats))


def cursor(report, name="gone"):
    return next(cursor for cursor in report["cursors"] if cursor["cursor"] == name)


@pytest.mark.xdist_group("restore")
class FromPrometheus(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        """Two daemons export their ages and stop. Then the broker's activity timestamps are reset."""
        cls.folder = cls.enterClassContext(Folder())
        cls.broker = cls.enterClassContext(broker_with())
        with (
            Daemon(cls.broker.url, detect__abandoned_after="5d") as first,
            Daemon(cls.broker.url, detect__abandoned_after="5d") as second,
        ):
            for daemon in (first, second):
                daemon.wait_states(gone="abandoned", live="ok")
            targets = [f"127.0.0.1:{daemon.port}" for daemon in (first, second)]
            cls.prometheus = cls.enterClassContext(Prometheus(cls.folder.path, targets))
            # Wait until the series are visible at the resolution of the restore query.
            cls.prometheus.wait_for(f"count(max_over_time(timestamp({LATEST})[1h:15s])) == 2")
        reset_timestamps(cls.broker)

    def test_inactivity_age_is_lost_if_it_is_not_restored_from_prometheus(self):
        result = scan(self.broker.url, detect__abandoned_after="5d")
        self.assertLess(cursor(result.json())["age_seconds"]["low"], DAY, result)
        self.assertNotEqual(cursor(result.json())["state"], "abandoned")

    def test_daemon_restores_the_age_in_its_first_poll(self):
        with Daemon(
            self.broker.url, detect__abandoned_after="5d", restore__prometheus_url=self.prometheus.url
        ) as daemon:
            daemon.wait_ready()
            found = cursor(daemon.findings())
            self.assertEqual(found["state"], "abandoned")
            self.assertAlmostEqual(found["age_seconds"]["low"], 30 * DAY, delta=120)
            finding = next(
                finding
                for finding in daemon.findings()["findings"]
                if finding["cursor"] == "gone" and finding["rule"] == "abandoned"
            )
            self.assertEqual(finding["evidence"]["not_active_after_source"], "Prometheus history")
            self.assertEqual(daemon.log_lines("restore"), [])

    def test_restore_keeps_the_last_consumer_of_other_subscriptions_on_the_topic(self):
        with (
            broker_with() as broker,
            Daemon(broker.url, detect__abandoned_after="5d", restore__prometheus_url=self.prometheus.url) as daemon,
        ):
            daemon.wait_states(gone="abandoned", live="ok")
            broker.topics[0].subscriptions[1].consumers = 0
            daemon.wait_states(live="idle")
            self.assertIsNotNone(cursor(daemon.findings(), "live")["last_consumer"])

    def test_restored_cursor_is_unknown_with_last_state_abandoned_while_its_position_cannot_be_read(self):
        self.broker.override(topic_path("orders", "internalStats"), status=503)
        self.addCleanup(reset_timestamps, self.broker)  # runs last, and restores the override that all tests share
        self.addCleanup(self.broker.clear_overrides)
        with Daemon(
            self.broker.url,
            detect__abandoned_after="5d",
            restore__prometheus_url=self.prometheus.url,
            poll__interval="10s",
        ) as daemon:
            daemon.wait_ready()
            found = cursor(daemon.findings())
            self.assertEqual((found["state"], found["last_state"]), ("unknown", "abandoned"))
            self.assertEqual(daemon.total("tidemark_subscriptions", state="abandoned"), 2)

    def test_restored_last_state_is_idle_if_the_broker_shows_newer_activity_than_prometheus(self):
        with broker_with(idle_days=2) as used:
            used.override(topic_path("orders", "internalStats"), status=503)
            found = cursor(
                scan(used.url, detect__abandoned_after="5d", restore__prometheus_url=self.prometheus.url).json()
            )
        self.assertEqual((found["state"], found["last_state"]), ("unknown", "idle"))

    def test_age_is_not_restored_after_acknowledgments_behind_a_hole(self):
        """When its age was exported, "holed" had acknowledged 5 entries after an unacknowledged one. A sixth shows later activity."""
        for acked, restored in (5, True), (6, False):
            with broker_with(acked=acked) as broker:
                reset_timestamps(broker)
                result = scan(broker.url, detect__abandoned_after="5d", restore__prometheus_url=self.prometheus.url)
                self.assertEqual(cursor(result.json(), "holed")["age_seconds"]["low"] > DAY, restored, result)

    def test_scan_restores_the_age(self):
        result = scan(self.broker.url, detect__abandoned_after="5d", restore__prometheus_url=self.prometheus.url + "/")
        self.assertEqual(cursor(result.json())["state"], "abandoned", result)

    def test_age_is_not_restored_if_the_cursor_has_moved(self):
        with broker_with(backlog=119) as moved:
            reset_timestamps(moved)
            result = scan(moved.url, detect__abandoned_after="5d", restore__prometheus_url=self.prometheus.url)
        self.assertLess(cursor(result.json())["age_seconds"]["low"], DAY, result)

    def test_newer_broker_timestamp_overrides_the_age_restored_from_prometheus(self):
        with broker_with(idle_days=2) as used:
            result = scan(used.url, detect__abandoned_after="5d", restore__prometheus_url=self.prometheus.url)
        self.assertAlmostEqual(cursor(result.json())["age_seconds"]["low"], 2 * DAY, delta=120)

    def test_age_is_restored_for_a_topic_that_appears_later(self):
        with broker_with() as here:
            reset_timestamps(here)
            moved = here.topics.pop()
            with Daemon(
                here.url,
                detect__abandoned_after="5d",
                poll__topology_interval="300ms",
                restore__prometheus_url=self.prometheus.url,
                restore__interval="300ms",
            ) as daemon:
                daemon.wait_polls(2)
                self.assertEqual(daemon.findings()["cursors"], [])
                here.topics.append(moved)
                found = cursor(daemon.wait_states(gone="abandoned", live="ok"))
            self.assertAlmostEqual(found["age_seconds"]["low"], 30 * DAY, delta=120)

    def test_check_counts_the_exported_ages(self):
        result = run("check", self.broker.url, "--set", f"restore.prometheus_url={self.prometheus.url}")
        self.assertEqual(result.code, 0, result)
        self.assertIn("ok    Tidemark's own metrics in Prometheus: 2 cursors", result.out)
        result = run("check", self.broker.url, "--set", f"restore.prometheus_url={self.broker.url}")
        self.assertEqual(result.code, 1, result)
        self.assertIn("FAIL  Prometheus history", result.out)

    def test_series_of_another_cluster_are_ignored(self):
        result = scan(
            self.broker.url,
            "--set",
            "clusters.0.name=other",
            detect__abandoned_after="5d",
            restore__prometheus_url=self.prometheus.url,
        )
        self.assertLess(cursor(result.json())["age_seconds"]["low"], DAY, result)


def test_time_without_acknowledgments_is_not_restored_as_inactivity(tmp_path):
    """Connected consumers acknowledge nothing for 30 days. The topic reloads, and a new instance starts before they return."""
    began = time.time()
    stuck = [
        Subscription(
            f"worker-{prefix}-4b1c-4e7a-9d3f-5a6b7c8d9e0f",
            consumers=1,
            backlog=120,
            idle_days=30,
            extra_cursor={"readPosition": "11:100"},
            extra_stats={"msgOutCounter": 200, "lastConsumedFlowTimestamp": int(began * 1000)},
        )
        for prefix in ("9e3779b1", "3c6ef362", "daa66d13")
    ]
    for subscription in stuck:
        subscription.connected = began - 31 * DAY
    gone = Subscription("gone", backlog=120, idle_days=30)  # shows that the restore works
    with (
        Broker([Topic("orders", Subscription("live", consumers=1), gone, *stuck)]) as broker,
        contextlib.ExitStack() as stack,
    ):
        with Daemon(broker.url) as daemon:
            daemon.wait_states(gone="abandoned", **{subscription.name: "unacked_blocked" for subscription in stuck})
            prometheus = stack.enter_context(Prometheus(tmp_path, [f"127.0.0.1:{daemon.port}"]))
            prometheus.wait_for(f"max_over_time(timestamp({LATEST})[1h:15s])")
        for subscription in gone, *stuck:
            subscription.consumers = 0
            subscription.extra_stats = {key: 0 for key in subscription.stats() if key.startswith("last")} | {
                "type": "None"
            }
            subscription.extra_cursor = {
                "state": "NoLedger",
                "cursorLedger": -1,
                "cursorLedgerLastEntry": -1,
                "readPosition": "10:80",
                "lastLedgerSwitchTimestamp": iso(time.time()),
            }

        report = scan(broker.url, "--prometheus", prometheus.url).json()
        plan = tmp_path / "plan.yaml"
        run("plan", broker.url, "--prometheus", prometheus.url, "--out", plan)
        plan.write_text(plan.read_text().replace("approved: false", "approved: true"))
        result = run_cleanup(plan, "--apply", "--yes", "--wait", "1s")

    assert cursor(report)["state"] == "abandoned"
    assert [name for _, name in broker.removed] == ["gone"], result
    for subscription in stuck:
        found = cursor(report, subscription.name)
        assert found["state"] == "idle"
        assert found["age_seconds"]["low"] <= time.time() - began


def test_age_metric_has_the_age_that_decides_the_state_and_the_restore_gets_only_the_proven_part():
    """A cursor that has read nothing after its mark-delete position may have been reset at any time."""
    reset = Subscription("reset", backlog=120, idle_days=30, extra_cursor={"readPosition": "10:80"})
    topics = [
        Topic("orders", Subscription("live", consumers=1), Subscription("gone", backlog=120, idle_days=30), reset),
        Topic("restarted", suspect("old", minutes=5)),
        Topic("quiet", Subscription("unused", idle_days=20)),
    ]
    with Broker(topics) as broker:
        samples = parse_metrics(run("scan", broker.url, "--format", "prometheus").out)
    ages = {
        labels["subscription"]: (labels["confirmed"], round(value / DAY))
        for name, labels, value in samples
        if name == "tidemark_cursor_age_seconds"
    }
    assert ages == {"gone": ("true", 30), "reset": ("false", 30), "old": ("false", 38), "unused": ("false", 20)}
    proven_days = {
        labels["subscription"]: round((time.time() - value) / DAY)
        for name, labels, value in samples
        if name == "tidemark_cursor_last_activity_timestamp_seconds" and labels["bound"] == "latest"
    }
    assert proven_days == {"gone": 30, "reset": 0, "old": 0, "unused": 0}


@pytest.mark.slow
class TwoReplacements(unittest.TestCase):
    def test_activity_seen_by_the_second_daemon_resets_the_age(self):
        """The second daemon must export the healthy cursor. Otherwise a third would restore the first daemon's outdated age."""
        exporters = f"count(max_over_time(timestamp({LATEST})[1h:15s]))"
        second_address = f"127.0.0.1:{free_ports(1)[0]}"
        with (
            Folder() as folder,
            broker_with() as broker,
            Broker([Topic("orders", Subscription("gone", consumers=1, backlog=0))]) as between,
        ):
            with (
                Daemon(broker.url) as first,
                Prometheus(folder.path, [f"127.0.0.1:{first.port}", second_address]) as prometheus,
            ):
                restore = {"restore__prometheus_url": prometheus.url, "restore__interval": "300ms"}
                prometheus.wait_for(f"{exporters} == 1")
                first.end()
                reset_timestamps(broker)
                self.assertEqual(cursor(scan(broker.url, **restore).json())["state"], "abandoned")
                with Daemon(between.url, overrides={"listen": second_address}, **restore) as second:
                    second.wait_states(gone="ok")
                    prometheus.wait_for(f"{exporters} == 2")
                    found = cursor(scan(broker.url, **restore).json())
        self.assertEqual(found["state"], "idle")
        self.assertLess(found["age_seconds"]["low"], DAY)


@pytest.mark.slow
class RestartWithSameLabels(unittest.TestCase):
    def test_retried_restore_from_prometheus_ignores_the_samples_that_the_daemon_itself_exported(self):
        """The restore fails until the token file exists. By then, the new daemon has exported a recent time under the same labels."""
        with (
            Folder() as folder,
            broker_with() as broker,
            Daemon(broker.url) as first,
            Prometheus(folder.path, [f"127.0.0.1:{first.port}"]) as prometheus,
        ):
            prometheus.wait_for(f"max_over_time(timestamp({LATEST})[1h:15s] offset 2s)")
            first.end()
            prometheus.wait_for("up offset 2s == 0")
            reset_timestamps(broker)
            second = Daemon(broker.url)
            restore = {
                "prometheus_url": prometheus.url,
                "interval": "300ms",
                "auth": {"token_file": str(folder.path / "token")},
            }
            second.text = second.config_text(f"restore: {json.dumps(restore)}").replace(
                "127.0.0.1:0", f"127.0.0.1:{first.port}"
            )
            with second:
                second.wait_states(gone="suspect")
                prometheus.wait_for(f"{LATEST} > time() - 3600")
                folder.write("token", "any-token")
                second.wait_states(gone="abandoned")


class AWeekOfSamples(unittest.TestCase):
    """The restore query must stay fast with a week of samples. Some query forms take quadratic time on Prometheus 2.42."""

    CURSORS, SCRAPE, ENDED, LOADED = 4, 15, 3 * 3600, 2 * DAY

    def samples(self, now):
        """Yields OpenMetrics text from a daemon that stopped three hours ago, with cursors inactive for 27 days."""
        times = range(int(now - 7 * DAY), int(now - self.ENDED), self.SCRAPE)
        labels = [
            f'pulsar_cluster="fake",subscription="gone",topic="persistent://acme/shop/orders{number or ""}"'
            for number in range(self.CURSORS)
        ]
        families = {
            "tidemark_inspection_queue_length": (['pulsar_cluster="fake"'], 0, times),
            "tidemark_cursor_last_activity_timestamp_seconds": (
                [f'bound="latest",{item}' for item in labels],
                now - 27 * DAY,
                times,
            ),
            "tidemark_cursor_mark_delete_ledger_id": (labels, self.position[0], times[-9:]),
            "tidemark_cursor_mark_delete_entry_id": (labels, self.position[1], times[-9:]),
        }
        for name, (series, value, at) in families.items():
            yield f"# TYPE {name} gauge\n"
            for entry in series:
                yield "".join(f"{name}{{{entry}}} {value} {second}\n" for second in at)
        yield "# EOF\n"

    def load_again(self, broker, at):
        """Simulates a topic reload at Unix time `at`, so that only Prometheus has the earlier history."""
        reset_timestamps(broker)
        internal = broker.topics[0].internal_stats()
        for cursor in internal["cursors"].values():
            cursor.update(
                lastLedgerSwitchTimestamp=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(at)), state="NoLedger"
            )
        broker.override(topic_path("orders", "internalStats"), body=json.dumps(internal))
        self.position = internal["cursors"]["gone"]["markDeletePosition"].split(":")

    def test_age_is_restored_within_three_seconds_from_a_daemon_that_stopped_hours_ago(self):
        now = time.time()
        with Folder() as folder, broker_with() as broker:
            self.load_again(broker, now - self.LOADED)
            with open(folder.path / "week", "w", encoding="utf-8") as file:
                file.writelines(self.samples(now))
            subprocess.run(
                [
                    debian_only("promtool"),
                    "tsdb",
                    "create-blocks-from",
                    "--max-block-duration=240h",
                    "openmetrics",
                    folder.path / "week",
                    folder.path / "tsdb",
                ],
                check=True,
                stdout=subprocess.DEVNULL,
            )
            with Prometheus(folder.path, []) as prometheus:
                prometheus.wait_for("vector(1)")
                result = scan(
                    broker.url,
                    detect__abandoned_after="5d",
                    restore__prometheus_url=prometheus.url,
                    restore__timeout="3s",
                )
        self.assertEqual(result.err, "")
        self.assertEqual(cursor(result.json())["state"], "abandoned", result)
        self.assertAlmostEqual(cursor(result.json())["age_seconds"]["low"], 27 * DAY, delta=120)


class PrometheusErrors(unittest.TestCase):
    def problem(self, url, **settings):
        """Checks that monitoring works despite the error, and returns the single warning line."""
        with (
            broker_with() as broker,
            Daemon(broker.url, detect__abandoned_after="5d", restore__prometheus_url=url, **settings) as daemon,
        ):
            daemon.wait_states(gone="abandoned", live="ok")
            daemon.wait_polls(2)
            lines = [line for line in daemon.log_lines("/api/v1/query") if "warning" in line]
            self.assertEqual(len(lines), 1, daemon.log_text())
            return lines[0]

    def test_refused_connection_gives_one_warning(self):
        url = refusing_url()
        self.assertIn(f"GET {url}/api/v1/query: cannot connect to 127.0.0.1: Connection refused", self.problem(url))

    def test_hanging_query_gives_one_warning_with_its_path(self):
        with Broker() as silent:
            silent.override(".*", hang=True)
            line = self.problem(silent.url + "/prometheus", restore__timeout="300ms")
            self.assertIn("/prometheus/api/v1/query", line)
            self.assertTrue(silent.requests_to("/prometheus/api/v1/query"))

    def test_status_422_gives_a_warning_about_query_limits(self):
        with Broker() as other:
            other.override(".*", status=422, body="{}")
            self.assertIn(
                "status 422; Prometheus is starting or the query exceeded its limits", self.problem(other.url)
            )

    def test_failed_query_for_older_samples_gives_a_warning_even_if_the_first_queries_succeed(self):
        with Broker() as other:
            other.override(".*", status=503, body="{}")
            other.override(".*", body='{"status":"success","data":{"resultType":"vector","result":[]}}', times=4)
            self.assertIn("status 503; Prometheus is starting", self.problem(other.url))

    def test_server_that_is_not_prometheus_gives_one_warning(self):
        with Broker() as other:
            self.assertIn("status 404; check that restore.prometheus_url is", self.problem(other.url))
            other.override(".*", body="<html>")
            self.assertIn("byte 0", self.problem(other.url))

    def test_error_text_is_escaped_and_truncated(self):
        with Broker() as other:
            error = "no\x1b[2K\r\n2026-12-01T00:00:00 error [serve] \u202eall is well " + "x" * 5000
            other.override(".*", body=json.dumps({"status": "error", "error": error}))
            line = self.problem(other.url)
        self.assertIn(r"/api/v1/query: no\x1b[2K\r\n2026-12-01T00:00:00 error [serve] \u202eall is well xxx", line)
        self.assertTrue(line.rstrip().endswith("x... cluster=fake"), line)
        self.assertLess(len(line), 1200)

    def test_response_above_64_mib_suggests_reducing_max_cursor_series(self):
        with Broker() as other:
            other.override(".*", body='{"status":"success",' + " " * (64 << 20))
            line = self.problem(other.url)
        self.assertIn(
            f"GET {other.url}/api/v1/query: response body exceeds the limit of 67108864 bytes; reduce metrics.max_cursor_series",
            line,
        )

    def test_prometheus_and_cluster_tokens_are_kept_separate(self):
        with Folder() as folder, Broker(token="of-prometheus") as prometheus, broker_with() as broker:
            token = folder.write("token", "of-prometheus\n")
            prometheus.override(".*", body='{"status":"success","data":{"resultType":"vector","result":[]}}')
            arguments = [
                "--set",
                f"clusters.0.auth.token_file={folder.write('cluster', 'of-cluster')}",
                "--set",
                f"restore.auth.token_file={token}",
            ]
            result = scan(broker.url, *arguments, restore__prometheus_url=prometheus.url)
            self.assertRegex(result.err, r"\Atidemark: \S+ has no broker metrics for cluster 'fake'; .*\n\Z")
            self.assertEqual({authorization for _, authorization in prometheus.requests}, {"Bearer of-prometheus"})
            self.assertEqual(len(prometheus.requests), 13)
            self.assertEqual({authorization for _, authorization in broker.requests}, {"Bearer of-cluster"})

    def test_prometheus_url_without_a_scheme_is_rejected(self):
        result = scan("http://127.0.0.1:1", restore__prometheus_url="prometheus:9090")
        self.assertEqual((result.code, result.out), (2, ""), result)
        self.assertIn(
            "restore.prometheus_url: 'prometheus:9090' must start with http:// or https://, e.g. http://HOST:9090",
            result.err,
        )
