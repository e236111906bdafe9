"""Command-line errors, exit codes and the output of `check`."""

import json
import unittest

from support.fake_broker import BROKER_STATS, Broker, Subscription, Topic, refusing_url, topic_path
from support.program import Daemon, Folder, options, run, run_cleanup, scan


class Usage(unittest.TestCase):
    def assert_rejected(self, result, *words):
        self.assertEqual((result.code, result.out), (2, ""), result)
        self.assertEqual(len(result.err.splitlines()), 1, result)
        for word in words:
            self.assertIn(word, result.err)

    def test_invalid_commands_and_options_are_rejected(self):
        url = "http://127.0.0.1:1"
        self.assert_rejected(run("scna", url), "scna", "see tidemark --help")
        self.assert_rejected(run())
        self.assert_rejected(run("scan", url, "--colour"), "--colour", "see tidemark scan --help")
        self.assert_rejected(run("scan", url, "--cluster", "a", "--cluster", "b"), "1 required but received 2")
        self.assert_rejected(run("scan", url, "--format", "xml"), "xml")
        self.assert_rejected(run("scan", url, "--fail-on", "everything"), "everything")
        self.assert_rejected(run("scan", url, "--config"), "--config")
        self.assert_rejected(run("scan", url, url), url)
        self.assert_rejected(run("record", url), "--out")
        self.assert_rejected(run("replay"), "file")

    def test_url_may_follow_options(self):
        url = refusing_url()
        result = run("scan", "--set", "poll.interval=1s", "--set", "poll.topic_requests_per_second=9", url)
        self.assertEqual(result.code, 3, result)
        self.assertIn(url, result.err)
        self.assert_rejected(run("replay", "x.ndjson", "--until", "noon"), "noon")

    def test_unknown_keys_and_invalid_values_of_the_set_option_are_rejected(self):
        url = "http://127.0.0.1:1"
        for command in ("scan", "serve", "check"):
            self.assert_rejected(
                run(command, url, "--set", "detect.abandoned_afer=2d"), "abandoned_afer", "abandoned_after"
            )
            self.assert_rejected(
                run(command, url, "--set", "detect.abandoned_after=soon"), "detect.abandoned_after", "soon"
            )
            self.assert_rejected(run(command, url, "--set", "detect.abandoned_after"), "detect.abandoned_after")
            self.assert_rejected(run(command, url, "--set", "poll.interval=1ms"), "poll.interval")
            self.assert_rejected(run(command, url, "--set", "listen=here"), "listen")

    def test_misplaced_and_malformed_arguments_are_rejected_with_the_correct_usage(self):
        url = "http://broker:8080"
        self.assert_rejected(run("explain", url, "acme/shop/orders", "gone"), "the URL comes last")
        self.assert_rejected(run("explain", "acme/shop/orders", url), "subscription is missing: tidemark explain TOPIC")
        for wrong in ("prometheus:9090", "pulsar://prometheus:6650"):
            self.assert_rejected(
                run("scan", url, "--prometheus", wrong), "tidemark: --prometheus: ", "e.g. http://HOST:9090"
            )

    def test_missing_malformed_or_ambiguous_cluster_is_rejected(self):
        for command in ("scan", "serve", "check"):
            self.assert_rejected(run(command), "no cluster")
            self.assert_rejected(run(command, "broker:8080"), "tidemark: 'broker:8080' must start with http://")
            self.assert_rejected(run(command, "ftp://broker"), "ftp")
            self.assert_rejected(run(command, "http://broker:99999"), "99999")
            self.assert_rejected(run(command, "http://broker:8080/admin/v2"))
        with Folder() as folder:
            two = folder.write(
                "two.yaml", "clusters: [{name: a, url: 'http://a:8080'}, {name: b, url: 'http://b:8080'}]\n"
            )
            self.assert_rejected(run("scan", "--config", str(two)), "a, b")
            self.assert_rejected(
                run("scan", "--config", str(two), "--cluster", "c"), "no configured cluster is named 'c'", "a, b"
            )
            self.assert_rejected(run("scan", "http://c:8080", "--config", str(two)), "--cluster")

    def test_malformed_or_contradictory_filters_are_rejected(self):
        url = "http://127.0.0.1:1"
        for command in (("scan", url), ("record", url, "--out", "-"), ("replay", "x")):
            self.assert_rejected(run(*command, "--topic", "orders"), "--topic", "orders")
            self.assert_rejected(run(*command, "--topic", "non-persistent://a/b/c"), "--topic")
            self.assert_rejected(run(*command, "--namespace", "acme"), "--namespace", "acme")
            self.assert_rejected(run(*command, "--tenant", "acme/shop"), "--tenant", "acme/shop")
            for contradiction in (
                ("--tenant", "acm", "--namespace", "acme/shop"),
                ("--tenant", "other", "--topic", "acme/shop/orders"),
                ("--namespace", "acme/shopping", "--topic", "persistent://acme/shop/orders"),
            ):
                self.assert_rejected(run(*command, *contradiction), *contradiction)

    def test_empty_filter_does_not_select_the_whole_cluster(self):
        for command in ("scan", "plan"):
            for option in ("--tenant", "--namespace", "--topic"):
                self.assert_rejected(run(command, "http://127.0.0.1:1", option, ""), option, "empty")
                self.assert_rejected(run(command, "http://127.0.0.1:1", option + "="), option)

    def test_empty_value_does_not_act_as_an_omitted_option(self):
        for option in (
            "--config",
            "--what-if",
            "--from",
            "--cluster",
            "--prometheus",
            "--token-file",
            "--client-conf",
            "--out",
            "--state",
        ):
            self.assert_rejected(run("plan", "http://127.0.0.1:1", option, ""), option, "empty")
        self.assert_rejected(run("plan", "", "--set", "clusters.0.url=http://127.0.0.1:1"), "url", "empty")

    def test_namespace_with_an_empty_part_does_not_select_the_whole_cluster(self):
        for command in ("scan", "plan"):
            for namespace in ("/", "//", "/shop", "acme/", "acme//shop", "acme/shop/", "a/b/c/d"):
                self.assert_rejected(
                    run(command, "http://127.0.0.1:1", "--namespace", namespace), "--namespace", "tenant/namespace"
                )

    def test_missing_or_invalid_configuration_and_recording_files_are_rejected(self):
        with Folder() as folder:
            missing = folder.path / "missing.yaml"
            for command in ("scan", "serve", "check"):
                self.assert_rejected(run(command, "--config", str(missing)), str(missing))
            self.assert_rejected(run("replay", str(missing)), str(missing))
            self.assert_rejected(run("replay", str(folder.path)), str(folder.path))
            head = '{"tidemark_recording":1,"pulsar_cluster":"c","pulsar_version":"4"}\n'
            for text in ("", "not json\n", "{}\n", '{"tidemark_recording":99}\n', head):
                self.assert_rejected(run("replay", str(folder.write("bad.ndjson", text))), "bad.ndjson")
            wrong = folder.write("wrong.yaml", "clusters:\n  - url: http://a:8080\n    tsl: {}\n")
            self.assert_rejected(run("scan", "--config", str(wrong)), "wrong.yaml", "3", "tsl", "tls")
            self.assert_rejected(run("scan", "--config", str(folder.path)), str(folder.path))

    def test_missing_token_or_ca_file_is_rejected_before_any_request(self):
        with Broker() as broker:
            for setting in ("auth.token_file", "tls.ca_file"):
                for command in ("scan", "check"):
                    self.assert_rejected(
                        run(command, broker.url, "--set", f"clusters.0.{setting}=/nowhere/file"), "/nowhere/file"
                    )
            with Folder() as folder:
                two = folder.write(
                    "two.yaml",
                    f"clusters: [{{name: a, url: '{broker.url}'}}, {{name: b, url: 'http://127.0.0.1:1', auth: {{token_file: /nowhere/file}}}}]\n",
                )
                self.assert_rejected(run("check", "--config", str(two)), "/nowhere/file")
            self.assertEqual(broker.requests, [])

    def test_listen_address_of_another_host_is_rejected(self):
        for command in (("serve", "http://127.0.0.1:1"), ("demo",)):
            self.assert_rejected(run(*command, "--set", "listen=192.0.2.1:0"), "192.0.2.1")

    def test_help_and_version_print_to_stdout_and_exit_with_0(self):
        for arguments in (("--help",), ("scan", "--help"), ("--version",)):
            result = run(*arguments)
            self.assertEqual((result.code, result.err), (0, ""), result)
            self.assertTrue(result.out)

    def test_help_and_version_are_also_commands(self):
        for program in (run, run_cleanup):
            self.assertEqual(program("help").out, program("--help").out)
            self.assertEqual(program("version").out, program("--version").out)
        self.assertEqual(run("help", "plan").out, run("plan", "--help").out)

    def test_help_fits_80_columns_and_has_no_parser_notation(self):
        commands = ("serve", "scan", "explain", "plan", "check", "record", "replay", "demo")
        for result in (run("--help"), run_cleanup("--help"), *(run(command, "--help") for command in commands)):
            self.assertEqual([line for line in result.out.splitlines() if len(line) > 80], [])
            self.assertNotRegex(result.out, r"Excludes:|Needs:|REQUIRED|FLOAT|UINT|TEXT:| \.\.\.|Positionals")
            self.assertIn("\nUsage: tidemark", result.out)

    def test_cleanup_subcommand_is_rejected_with_a_hint_to_run_tidemark_cleanup(self):
        for arguments in (("cleanup",), ("cleanup", "plan.yaml", "--apply"), ("help", "cleanup")):
            self.assert_rejected(run(*arguments), "tidemark-cleanup plan.yaml")


class ScanStatus(unittest.TestCase):
    def status(self, broker, *arguments):
        return run("scan", broker.url, *options({"poll.topic_requests_per_second": "1000"}), *arguments).code

    def test_exit_code_is_1_only_if_a_finding_reaches_the_fail_on_severity(self):
        with Broker() as broker:  # produces one warning
            self.assertEqual(
                [self.status(broker, "--fail-on", name) for name in ("info", "warning", "critical", "never")],
                [1, 1, 0, 0],
            )
            self.assertEqual(self.status(broker), 1)
        with Broker(topics=[Topic("orders", Subscription("unused", idle_days=30))]) as broker:
            self.assertEqual(
                [self.status(broker, "--fail-on", name) for name in ("warning", "critical", "never")], [0, 0, 0]
            )
        with Broker(
            topics=[Topic("orders", Subscription("gone", backlog=50, idle_days=1))]
        ) as broker:  # produces one info finding
            self.assertEqual([self.status(broker, "--fail-on", name) for name in ("info", "warning")], [1, 0])

    def test_truncated_broker_stats_give_exit_code_4_only_with_the_strict_option(self):
        with Broker() as broker:
            self.assertEqual(self.status(broker, "--strict", "--fail-on", "never"), 0)
            broker.override(BROKER_STATS, cut=len(json.dumps(broker.broker_stats())) - 5)
            self.assertEqual(self.status(broker, "--fail-on", "never"), 0)
            self.assertEqual(self.status(broker, "--strict", "--fail-on", "never"), 4)

    def test_finding_takes_precedence_over_the_strict_option_as_the_help_says(self):
        with Broker() as broker:  # produces one warning
            broker.override(".*/internal-info", status=403)
            self.assertEqual(
                [self.status(broker, "--strict", "--fail-on", name) for name in ("warning", "never")], [1, 4]
            )
        self.assertIn("unless a finding causes status 1", " ".join(run("scan", "--help").out.split()))

    def test_topic_namespace_and_tenant_filters_limit_the_reported_cursors(self):
        with Broker() as broker:
            for arguments, expected in (
                (("--topic", "persistent://acme/shop/payments"), {"billing"}),
                (("--topic", "acme/shop/payments"), {"billing"}),
                (("--namespace", "acme/shop"), {"gone", "live", "billing"}),
                (("--tenant", "acme"), {"gone", "live", "billing"}),
            ):
                result = scan(broker.url, "--fail-on", "never", *arguments)
                self.assertEqual(result.code, 0, result)
                self.assertEqual({cursor["cursor"] for cursor in result.json()["cursors"]}, expected)

    def test_filter_without_matches_is_an_error(self):
        with Broker() as broker:
            for arguments in (("--topic", "acme/shop/paymnts"), ("--namespace", "acme/shpo"), ("--tenant", "other")):
                result = scan(broker.url, "--fail-on", "never", *arguments)
                self.assertEqual((result.code, result.out), (2, ""), result)
                self.assertIn(arguments[1], result.err)

    def test_cluster_option_selects_which_configured_cluster_is_scanned(self):
        """Exit code 1 means that the scan has findings, and 3 that no broker responded."""
        with Broker() as broker, Folder() as folder:
            config = folder.write(
                "two.yaml", f"clusters: [{{name: a, url: '{refusing_url()}'}}, {{name: b, url: '{broker.url}'}}]\n"
            )
            self.assertEqual(run("scan", "--config", str(config), "--cluster", "b").code, 1)
            self.assertEqual(run("scan", "--config", str(config), "--cluster", "a").code, 3)

    def test_scan_avoids_endpoints_with_side_effects(self):
        with Broker() as broker:
            scan(broker.url)
            paths = {path.partition("?")[0] for path, _ in broker.requests}
            self.assertNotIn(topic_path("payments", "stats"), paths)
            for path in paths:
                self.assertNotRegex(
                    path, r"health|backlog-quota-check|partitioned-(internalS|s)tats|/subscriptions$|^/metrics"
                )


class Check(unittest.TestCase):
    def test_healthy_cluster_passes_and_shows_its_version_and_topic_count(self):
        with Broker() as broker:
            result = run("check", broker.url)
        self.assertEqual(result.code, 0, result)
        self.assertNotIn("FAIL", result.out)
        self.assertIn("cluster fake, Pulsar 4.0.7", result.out)
        self.assertIn("2 topics loaded", result.out)

    def test_denied_endpoint_is_reported_with_its_effect(self):
        for path, title, lost in (
            ("/admin/v2/namespaces/acme/shop", "namespace policies", "retention is unknown"),
            (".*/internalStats", "topic internal stats", "cursor positions are unknown"),
            ("/admin/v2/persistent/acme/shop/partitioned", "list of partitioned topics", "stale_topic_metadata"),
            ("/admin/v2/tenants", "tenant list", "unloaded topics are not found"),
        ):
            with self.subTest(path), Broker() as broker:
                broker.override(path, status=403)
                result = run("check", broker.url)
                self.assertEqual(result.code, 1, result)
                lines = result.out.splitlines()
                at = next(i for i, line in enumerate(lines) if "FAIL" in line)
                self.assertIn(title, lines[at])
                self.assertIn("403", lines[at])
                self.assertIn(lost, lines[at + 1])

    def test_endpoint_denied_for_only_some_topics_fails_the_check(self):
        with Broker() as broker:
            broker.override(topic_path("orders", "internalStats"), status=403)
            result = run("check", broker.url)
        self.assertEqual(result.code, 1, result)
        self.assertRegex(result.out, r"FAIL  topic internal stats .*403: access to some resources was denied")

    def test_denied_broker_stats_fail_the_check(self):
        with Broker() as broker:
            broker.override(BROKER_STATS, status=401)
            result = run("check", broker.url)
        self.assertEqual(result.code, 1, result)
        self.assertIn("the state of every subscription is unknown", result.out)

    def test_unreachable_cluster_exits_with_3(self):
        url = refusing_url()
        result = run("check", url)
        self.assertEqual(result.code, 3, result)
        self.assertIn("refused", result.out + result.err)

    def test_check_accepts_a_configuration_file_that_a_running_daemon_uses(self):
        with Broker() as broker, Daemon(broker.url) as daemon:
            self.assertEqual(run("check", "--config", str(daemon.config)).code, 0)
