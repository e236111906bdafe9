"""`scan` against failing brokers prints one error line, returns the matching exit code and reports no false findings."""
import unittest

import pytest

from support.fake_broker import ALL, BROKER_STATS, HTML, SHORT_TIMEOUTS, TOPIC_PATHS, TOPOLOGY, Broker, refusing_url
from support.program import run, scan, states

STATE_WITHOUT = {"stats": "suspect", "internal_stats": "idle"}  # the state of an abandoned subscription if that endpoint fails


class Scan(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(Broker())

    def assert_one_error(self, result, path, *words):
        lines = result.err.splitlines()
        self.assertEqual(len(lines), 1, result)
        self.assertTrue(lines[0].startswith("tidemark: "), result)
        self.assertIn(f"{self.broker.url}{path}", lines[0])
        for word in words:
            self.assertIn(word, lines[0])

    def assert_unreachable(self, result, url, *words):
        self.assertEqual((result.code, result.out), (3, ""), result)
        lines = result.err.splitlines()
        self.assertEqual(len(lines), 1, result)
        self.assertIn(url, lines[0])
        for word in words:
            self.assertIn(word, lines[0])

    def partial(self, endpoint, *words, **settings):
        """Scans while `endpoint` fails. Expects one error line containing `words`, exit code 4 and no false states."""
        result = scan(self.broker.url, "--strict", "--fail-on", "never", **settings)
        self.assertEqual(result.code, 4, result)
        self.assert_one_error(result, ALL[endpoint], *words)
        cursor_states = states(result.json())
        self.assertEqual(cursor_states["orders", "live"], "ok")
        self.assertEqual(cursor_states["payments", "billing"], "ok")
        self.assertEqual(cursor_states["orders", "gone"], STATE_WITHOUT.get(endpoint, "abandoned"))
        return result

    def test_refused_connection_suggests_checking_that_the_server_is_running(self):
        url = refusing_url()
        self.assert_unreachable(run("scan", url), url, "refused", "that the server is running")

    def test_unknown_host_suggests_checking_dns(self):
        self.assert_unreachable(run("scan", "http://no-such-host.invalid:8080"), "http://no-such-host.invalid:8080", "DNS")

    def test_error_names_the_timeout_if_all_requests_hang(self):
        self.broker.override(".*", hang=True)
        self.assert_unreachable(scan(self.broker.url, **SHORT_TIMEOUTS), self.broker.url, "300ms")

    def test_error_names_the_http_status_if_all_requests_fail(self):
        for status in (401, 403, 404, 429, 500, 503):
            with self.subTest(status):
                self.broker.clear_overrides()
                self.broker.override(".*", status=status, body="no")
                self.assert_unreachable(scan(self.broker.url), self.broker.url + BROKER_STATS, f": {status}")

    def test_failed_broker_stats_request_fails_the_scan_with_a_next_step(self):
        for status in (401, 403, 429, 500, 503):
            with self.subTest(status):
                self.broker.clear_overrides()
                self.broker.override(BROKER_STATS, status=status, body="no")
                result = scan(self.broker.url)
                self.assert_unreachable(result, self.broker.url + BROKER_STATS, f": {status}")
                if status in (401, 403):
                    self.assertIn("--token-file" if status == 401 else "superUserRoles", result.err)
                self.assertEqual("look for the cause in this server's log" in result.err, status >= 500, result)

    def test_http_error_from_one_endpoint_gives_a_partial_result(self):
        for endpoint, path in {**TOPOLOGY, **TOPIC_PATHS}.items():
            for status in (401, 403, 429, 500, 503):
                if (endpoint, status) == ("internal_info", 500):
                    continue  # Pulsar returns 500 for a topic that does not exist
                with self.subTest(endpoint=endpoint, status=status):
                    self.broker.clear_overrides()
                    self.broker.override(path, status=status, body="no")
                    self.partial(endpoint, f": {status}")

    def test_html_from_one_endpoint_gives_a_partial_result(self):
        for endpoint, path in {**TOPOLOGY, **TOPIC_PATHS}.items():
            with self.subTest(endpoint):
                self.broker.clear_overrides()
                self.broker.override(path, **HTML)
                result = self.partial(endpoint)
                self.assertNotIn("html", result.out)

    def test_truncated_response_from_one_endpoint_gives_a_partial_result(self):
        for endpoint, path in {**TOPOLOGY, **TOPIC_PATHS}.items():
            for chunked in (False, True):
                with self.subTest(endpoint, chunked=chunked):
                    self.broker.clear_overrides()
                    self.broker.override(path, cut=3, chunked=chunked)
                    self.partial(endpoint, "incomplete response")

    def test_timeout_of_one_endpoint_gives_a_partial_result(self):
        for endpoint in ("tenants", "topics", "policies", *TOPIC_PATHS):
            with self.subTest(endpoint):
                self.broker.clear_overrides()
                self.broker.override(ALL[endpoint], hang=True)
                self.partial(endpoint, "2s", poll__request_timeout="2s", poll__broker_stats_idle_timeout="2s")

    def test_endless_response_is_cut_off_and_gives_a_partial_result(self):
        def endless(broker):
            while not broker.closing.is_set():
                yield b" " * 65536
        for endpoint in ("tenants", "stats"):
            with self.subTest(endpoint):
                self.broker.clear_overrides()
                self.broker.override(ALL[endpoint], pieces=endless)
                result = scan(self.broker.url, "--strict", "--fail-on", "never", poll__max_response_bytes="64KiB")
                self.assertEqual(result.code, 4, result)
                self.assert_one_error(result, ALL[endpoint])

    def test_invalid_http_response_fails_the_scan_with_one_error(self):
        responses = {
            "nothing": b"",
            "line ends": b"\r\n\r\n",
            "another protocol": b"SSH-2.0-OpenSSH_9.2\r\n",
            "half a head": b"HTTP/1.1 200 OK\r\nContent-Le",
            "no status": b"HTTP/1.1 \r\n\r\n",
            "a negative length": b"HTTP/1.1 200 OK\r\nContent-Length: -5\r\n\r\n",
            "two lengths": b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 7\r\n\r\n{}aaaaa",
            "an endless head": b"HTTP/1.1 200 OK\r\n" + b"X-A: y\r\n" * 200000,
            "no chunk": b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
            "a chunk beyond all bounds": b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffff\r\nabc",
            "no gzip": b"HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: 3\r\n\r\nabc",
        }
        for path in (".*", BROKER_STATS):
            for name, raw in responses.items():
                with self.subTest(name, path=path):
                    self.broker.clear_overrides()
                    self.broker.override(path, raw=raw)
                    self.assert_unreachable(scan(self.broker.url), self.broker.url + BROKER_STATS)
        self.broker.override(".*", **HTML)
        self.assert_unreachable(scan(self.broker.url), self.broker.url + BROKER_STATS)

    def test_scan_table_shows_the_url_and_status_of_a_failed_request(self):
        self.broker.override(TOPIC_PATHS["internal_stats"], status=403)
        result = run("scan", self.broker.url)
        self.assertIn(self.broker.url + TOPIC_PATHS["internal_stats"] + ": 403", result.out)


def test_check_does_not_name_an_unreachable_cluster(broker):
    assert " is cluster fake, Pulsar " in run("check", broker.url).out
    result = run("check", refusing_url())
    assert result.code == 3 and " is cluster " not in result.out, result


@pytest.mark.parametrize("response", [{"status": 404}, HTML], ids=["not found", "login page"])
def test_url_of_another_service_suggests_the_pulsar_web_service_url(broker, response):
    broker.override(".*", **response)
    result = scan(broker.url)
    assert result.code == 3 and result.err.endswith("the web service URL of a Pulsar broker or proxy\n"), result
