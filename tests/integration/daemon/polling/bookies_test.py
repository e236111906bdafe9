"""Invalid or oversized bookie responses are logged once and counted."""

import json
import unittest

from support.fake_broker import HTML, Broker, refusing_url
from support.program import FAST, Daemon, options, run
from support.waiting import wait_until

METRICS = "bookie_SERVER_STATUS 1\nbookie_ledger_dir__a_usage 50.0\n"
NO_BOOKIE = "the response contains no bookie metrics"


class Bookies(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(Broker())
        self.bookie = self.enterContext(Broker([]))
        self.port = self.bookie.authority.rpartition(":")[2]
        self.discovery = {  # configuration for each way of discovering the bookie
            "configured": f"    bookies: {{urls: ['{self.bookie.url}']}}",
            "named by the broker": f"    bookies: {{metrics_port: {self.port}}}",
        }
        self.broker.override("/admin/v2/bookies/all", body=json.dumps({"bookies": [{"bookieId": "127.0.0.1:3181"}]}))

    def warnings(self, daemon):
        return [line for line in daemon.log_lines(self.bookie.authority) if " warning " in line]

    def test_html_instead_of_metrics_is_logged_once_and_so_is_the_recovery(self):
        for method, settings in self.discovery.items():
            with self.subTest(method):
                self.bookie.clear_overrides()
                self.bookie.override(".*", **HTML)
                with Daemon(self.broker.url, url_settings=settings) as daemon:
                    daemon.wait_total(3, "tidemark_decode_errors_total", endpoint="bookie_metrics", reason="malformed")
                    logged = self.warnings(daemon)
                    self.assertEqual(len(logged), 1, logged)
                    for words in (f"GET {self.bookie.url}/metrics: {NO_BOOKIE}", "clusters[].bookies.metrics_port"):
                        self.assertIn(words, logged[0])
                    self.bookie.clear_overrides()
                    self.bookie.override("/metrics", body=METRICS, content_type="text/plain")
                    daemon.wait_total(0, "tidemark_bookie_dir_usage_ratio")
                    self.assertEqual(self.warnings(daemon), logged)
                    self.assertIn("Request recovered", daemon.log_text())

    def test_wrong_metrics_port_of_a_discovered_bookie_is_logged_once_and_so_is_the_recovery(self):
        self.bookie.override(".*", status=404)
        with Daemon(self.broker.url, url_settings=self.discovery["named by the broker"]) as daemon:
            daemon.wait_polls(3)
            logged = self.warnings(daemon)
            self.assertEqual(len(logged), 1, logged)
            self.assertIn("clusters[].bookies.metrics_port", logged[0])
            self.bookie.clear_overrides()
            self.bookie.override("/metrics", body=METRICS, content_type="text/plain")
            wait_until(lambda: daemon.log_lines("All bookies respond again"), "the recovery is logged")

    def test_reclaim_stuck_is_reported_only_if_entry_logs_rather_than_other_files_fill_the_disk(self):
        """The 90 entry logs fill the 1 GB disk if each has 10 MB, but not if each has 1 MB. Only the admin API reports their size limit."""
        self.bookie.override(
            "/metrics",
            content_type="text/plain",
            body=(
                "bookie_SERVER_STATUS 1\nbookie_ledger_dir__a_usage 93\nbookie_ACTIVE_ENTRY_LOG_SPACE_BYTES 2000000\n"
                "bookie_ACTIVE_ENTRY_LOG_TOTAL 90\nbookie_WRITE_BYTES 910000000\nbookie_RECLAIMED_DELETION_SPACE_BYTES 0\n"
            ),
        )
        self.bookie.override(
            "/api/v1/bookie/info", body=json.dumps({"freeSpace": 70_000_000, "totalSpace": 1_000_000_000})
        )
        self.bookie.override(
            "/api/v1/bookie/gc/suspend_compaction",
            body=json.dumps({"isMajorGcSuspended": "true", "isMinorGcSuspended": "false"}),
        )

        def findings(log_bytes):
            self.bookie.override("/api/v1/config/server_config", body=json.dumps({"logSizeLimit": str(log_bytes)}))
            result = run(
                "scan", self.broker.url, "--format", "json", "--set", f"clusters.0.bookies.metrics_port={self.port}"
            )
            return {finding["rule"]: finding for finding in result.json()["findings"] if finding["level"] == "bookie"}

        stuck = findings(10_000_000)["reclaim_stuck"]
        self.assertEqual(stuck["evidence"]["garbage_bytes"], 898_000_000)
        self.assertIn("Compaction is suspended", stuck["summary"])
        self.assertIn(f"--url {self.broker.url} ", stuck["summary"])
        self.assertTrue(stuck["summary"].endswith("--apply --compact"), stuck)
        found = findings(1_000_000)
        self.assertNotIn("reclaim_stuck", found)
        self.assertNotIn("compaction", found["disk_full_forecast"]["summary"])

    def test_hanging_bookie_does_not_block_topic_requests(self):
        self.bookie.override(".*", hang=True)
        with Daemon(
            self.broker.url, url_settings=self.discovery["configured"], poll__interval="1s", poll__request_timeout="1s"
        ) as daemon:
            daemon.wait_states(gone="abandoned", live="ok")

    def test_ledger_directories_beyond_256_are_ignored_with_one_warning(self):
        text = METRICS + "".join(f"bookie_ledger_dir_{i}_usage 1.0\n" for i in range(300))
        self.bookie.override("/metrics", body=text, content_type="text/plain")
        with Daemon(self.broker.url, url_settings=self.discovery["configured"]) as daemon:
            daemon.wait_total(3, "tidemark_decode_errors_total", endpoint="bookie_metrics", reason="too_large")
            logged = self.warnings(daemon)
            self.assertEqual(len(logged), 1, logged)
            self.assertIn("ignoring 45 ledger directories above the limit of 256", logged[0])
            _, series = daemon.get("/metrics")
            self.assertEqual(
                len([line for line in series.splitlines() if line.startswith("tidemark_bookie_dir_usage_ratio{")]), 256
            )

    def test_invalid_disk_usage_is_ignored_with_one_warning(self):
        for bad in ("NaN", "-5", "5000"):
            with self.subTest(bad):
                self.bookie.override(
                    "/metrics", body=METRICS + f"bookie_ledger_dir__b_usage {bad}\n", content_type="text/plain"
                )
                with Daemon(self.broker.url, url_settings=self.discovery["configured"]) as daemon:
                    daemon.wait_total(3, "tidemark_decode_errors_total", endpoint="bookie_metrics", reason="malformed")
                    logged = self.warnings(daemon)
                    self.assertEqual(len(logged), 1, logged)
                    self.assertIn(
                        f"GET {self.bookie.url}/metrics: bookie_ledger_dir__b_usage is {bad.lower()}, which is invalid and was ignored",
                        logged[0],
                    )
                    _, series = daemon.get("/metrics")
                    usage = [
                        line for line in series.splitlines() if line.startswith("tidemark_bookie_dir_usage_ratio{")
                    ]
                    self.assertEqual(len(usage), 1, usage)
                    self.assertIn('dir="_a"', usage[0])

    def test_usage_limit_is_exported_without_history(self):
        self.bookie.override("/metrics", body=METRICS, content_type="text/plain")
        with Daemon(self.broker.url, url_settings=self.discovery["configured"]) as daemon:
            daemon.wait_total(0, "tidemark_bookie_dir_usage_ratio")
            self.assertEqual(daemon.total("tidemark_bookie_dir_usage_limit_ratio"), 0.95)

    def test_endless_response_is_cut_off_at_max_response_bytes_with_one_warning(self):
        def endless(broker):
            while not broker.closing.is_set():
                yield b"bookie_SERVER_STATUS 1\n" * 1000

        self.bookie.override("/metrics", pieces=endless, content_type="text/plain")
        with Daemon(
            self.broker.url, url_settings=self.discovery["configured"], poll__max_response_bytes="64KiB"
        ) as daemon:
            daemon.wait_total(3, "tidemark_decode_errors_total", endpoint="bookie_metrics", reason="too_large")
            logged = self.warnings(daemon)
            self.assertEqual(len(logged), 1, logged)
            for words in (
                f"GET {self.bookie.url}/metrics: response body exceeds the limit of 65536 bytes",
                "poll.max_response_bytes",
                "clusters[].bookies.metrics_port",
            ):
                self.assertIn(words, logged[0])

    def test_check_explains_why_the_metrics_of_a_bookie_cannot_be_read(self):
        urls = {"clusters.0.bookies.urls.0": self.bookie.url}
        for status, words in (
            (401, "/metrics returned HTTP 401; Tidemark sends no credentials to bookies"),
            (403, "returned HTTP 403; Tidemark sends no credentials to bookies"),
            (503, "/metrics returned HTTP 503"),
        ):
            with self.subTest(status):
                self.bookie.override("/metrics", status=status)
                result = run("check", self.broker.url, *options(urls))
                self.assertEqual(result.code, 1, result)
                line = next(line for line in result.out.splitlines() if "bookie " in line)
                self.assertIn("FAIL", line)
                self.assertIn(words, line)
                self.assertEqual("sends no credentials" in line, status != 503)
        result = run("check", self.broker.url, *options({"clusters.0.bookies.metrics_port": self.port}))
        self.assertEqual(result.code, 0, result)
        self.assertIn(
            "/metrics returned HTTP 503; set bookies.urls or bookies.metrics_port if its HTTP port is elsewhere",
            result.out,
        )
        result = run("check", self.broker.url, *options({"clusters.0.bookies.urls.0": refusing_url()}))
        self.assertEqual(result.code, 1, result)
        self.assertIn("Connection refused", result.out)

    def test_several_bookies_on_one_host_cause_a_warning_that_only_one_is_monitored(self):
        two = {"bookies": [{"bookieId": "127.0.0.1:3181"}, {"bookieId": "127.0.0.1:3182"}]}
        self.broker.override("/admin/v2/bookies/all", body=json.dumps(two))
        self.bookie.override("/metrics", body=METRICS, content_type="text/plain")
        words = f"several bookies run on 127.0.0.1, but only the one with metrics port {self.port} is monitored"
        with Daemon(self.broker.url, url_settings=self.discovery["named by the broker"]) as daemon:
            daemon.wait_total(0, "tidemark_bookie_dir_usage_ratio")
            logged = [line for line in daemon.log_lines("several bookies") if " warning " in line]
            self.assertEqual(len(logged), 1, logged)
            self.assertIn(words, logged[0])
            self.assertIn("clusters[].bookies.urls", logged[0])
        result = run("check", self.broker.url, *options({"clusters.0.bookies.metrics_port": self.port}))
        self.assertEqual(result.code, 0, result)
        self.assertIn(words, result.out)

    def test_scan_reports_invalid_metrics(self):
        self.bookie.override(".*", **HTML)
        result = run(
            "scan",
            self.broker.url,
            "--fail-on",
            "never",
            *options({**FAST, "clusters.0.bookies.metrics_port": self.port}),
        )
        self.assertIn(NO_BOOKIE, " ".join(result.out.split()))
