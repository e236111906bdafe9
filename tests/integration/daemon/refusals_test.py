"""`scan` against failing brokers prints one error line, returns the matching exit code and reports no false findings."""
import unittest

from harness import ALL, HASTE, HTML, OF_A_TOPIC, SWEEP, TOPOLOGY, Broker, refusing_url, run, scan, states

NEEDED = ("stats", "internal_stats")  # a single scan needs both to detect an abandoned subscription


class Scan(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(Broker())

    def one_line(self, ran, path, *words):
        lines = ran.err.splitlines()
        self.assertEqual(len(lines), 1, ran)
        self.assertTrue(lines[0].startswith("tidemark: "), ran)
        self.assertIn(f"{self.broker.url}{path}", lines[0])
        for word in words:
            self.assertIn(word, lines[0])

    def nothing_reached(self, ran, url, *words):
        self.assertEqual((ran.code, ran.out), (3, ""), ran)
        lines = ran.err.splitlines()
        self.assertEqual(len(lines), 1, ran)
        self.assertIn(url, lines[0])
        for word in words:
            self.assertIn(word, lines[0])

    def partial(self, endpoint, *words, **settings):
        """Scans while `endpoint` fails. Expects one error line containing `words`, exit code 4 and no false states."""
        ran = scan(self.broker.url, "--strict", "--fail-on", "never", **settings)
        self.assertEqual(ran.code, 4, ran)
        self.one_line(ran, ALL[endpoint], *words)
        verdicts = states(ran.json())
        self.assertEqual(verdicts["orders", "live"], "ok")
        self.assertEqual(verdicts["payments", "billing"], "ok")
        self.assertEqual(verdicts["orders", "gone"], "idle" if endpoint in NEEDED else "abandoned")
        return ran

    def test_connection_refused(self):
        url = refusing_url()
        self.nothing_reached(run("scan", url), url, "refused")

    def test_no_such_host(self):
        self.nothing_reached(run("scan", "http://no-such-host.invalid:8080"), "http://no-such-host.invalid:8080")

    def test_all_requests_time_out(self):
        self.broker.override(".*", hang=True)
        self.nothing_reached(scan(self.broker.url, **HASTE), self.broker.url, "300ms")

    def test_all_requests_fail(self):
        for status in (401, 403, 404, 429, 500, 503):
            with self.subTest(status):
                self.broker.behave()
                self.broker.override(".*", status=status, body="no")
                self.nothing_reached(scan(self.broker.url), self.broker.url + SWEEP, f": {status}")

    def test_broker_stats_request_fails(self):
        for status in (401, 403, 429, 500, 503):
            with self.subTest(status):
                self.broker.behave()
                self.broker.override(SWEEP, status=status, body="no")
                ran = scan(self.broker.url)
                self.nothing_reached(ran, self.broker.url + SWEEP, f": {status}")
                if status in (401, 403):
                    self.assertIn("tidemark check", ran.err)

    def test_one_endpoint_fails(self):
        for endpoint, path in {**TOPOLOGY, **OF_A_TOPIC}.items():
            for status in (401, 403, 429, 500, 503):
                if (endpoint, status) == ("internal_info", 500):
                    continue  # Pulsar returns 500 for a topic that does not exist
                with self.subTest(endpoint=endpoint, status=status):
                    self.broker.behave()
                    self.broker.override(path, status=status, body="no")
                    self.partial(endpoint, f": {status}")

    def test_html_instead_of_json(self):
        for endpoint, path in {**TOPOLOGY, **OF_A_TOPIC}.items():
            with self.subTest(endpoint):
                self.broker.behave()
                self.broker.override(path, **HTML)
                ran = self.partial(endpoint)
                self.assertNotIn("html", ran.out)

    def test_truncated_response(self):
        for endpoint, path in {**TOPOLOGY, **OF_A_TOPIC}.items():
            for chunked in (False, True):
                with self.subTest(endpoint, chunked=chunked):
                    self.broker.behave()
                    self.broker.override(path, cut=3, chunked=chunked)
                    self.partial(endpoint, "incomplete response")

    def test_one_endpoint_times_out(self):
        for endpoint in ("tenants", "topics", "policies", *OF_A_TOPIC):
            with self.subTest(endpoint):
                self.broker.behave()
                self.broker.override(ALL[endpoint], hang=True)
                self.partial(endpoint, "2s", poll__request_timeout="2s", poll__broker_stats_idle_timeout="2s")

    def test_endless_response(self):
        def endless(broker):
            while not broker.closing.is_set():
                yield b" " * 65536
        for endpoint in ("tenants", "stats"):
            with self.subTest(endpoint):
                self.broker.behave()
                self.broker.override(ALL[endpoint], pieces=endless)
                ran = scan(self.broker.url, "--strict", "--fail-on", "never", poll__max_response_bytes="64KiB")
                self.assertEqual(ran.code, 4, ran)
                self.one_line(ran, ALL[endpoint])

    def test_invalid_http(self):
        answers = {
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
        for path in (".*", SWEEP):
            for name, raw in answers.items():
                with self.subTest(name, path=path):
                    self.broker.behave()
                    self.broker.override(path, raw=raw)
                    self.nothing_reached(scan(self.broker.url), self.broker.url + SWEEP)
        self.broker.override(".*", **HTML)
        self.nothing_reached(scan(self.broker.url), self.broker.url + SWEEP)

    def test_table_output_shows_the_error(self):
        self.broker.override(OF_A_TOPIC["internal_stats"], status=403)
        ran = run("scan", self.broker.url)
        self.assertIn(self.broker.url + OF_A_TOPIC["internal_stats"] + ": 403", ran.out)
