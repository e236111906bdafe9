"""The `origins`, `owners` and `silences` settings, from the configuration file to output, metrics and logs."""

import datetime
import json
import unittest

from support.fake_broker import NAMESPACE, Broker, Subscription, Topic
from support.program import FAST, Daemon, Folder, options, run
from support.waiting import wait_until

TODAY = datetime.datetime.now(datetime.timezone.utc).date()
NEXT_YEAR = TODAY + datetime.timedelta(days=365)
LAST_YEAR = TODAY - datetime.timedelta(days=365)

ANNOTATIONS = r"""
origins:
  - {pattern: '^nightly-', origin: batch_job}
owners:
  - {topic: acme/shop/audit, owner: team-audit}
silences:
  - {topic: acme/shop/audit, subscription: 'ledger-.*', until: UNTIL, reason: read once a year}
"""


def annotations(until=NEXT_YEAR):
    return ANNOTATIONS.replace("UNTIL", str(until))


def topics():
    return [
        Topic(
            "audit",
            Subscription("ledger-reader", backlog=150, idle_days=30),
            Subscription("live", consumers=1),
            first_ledger=10,
        ),
        Topic(
            "jobs",
            Subscription(
                "nightly-load", backlog=120, idle_days=30, properties={"owner": "anna", "tidemark.keep": "by hand"}
            ),
            Subscription("live", consumers=1),
            first_ledger=20,
        ),
    ]


def cursor_in(report, cursor):
    return next(item for item in report["cursors"] if item["cursor"] == cursor)


class Annotations(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(Broker(topics()))
        self.folder = self.enterContext(Folder())

    def config(self, text):
        return str(self.folder.write("tidemark.yml", f"clusters: [{{url: {self.broker.url}}}]\n{text}"))

    def scan(self, text, *arguments):
        return run("scan", "--config", self.config(text), *options(FAST), *arguments)

    def assert_silenced(self, report):
        audit = cursor_in(report, "ledger-reader")
        self.assertEqual((audit["state"], audit["severity"], audit["owner"]), ("abandoned", "info", "team-audit"))
        self.assertEqual(audit["silence"]["reason"], "read once a year")
        self.assertGreater(audit["silence"]["until_ms"], report["at_ms"])
        self.assertGreater(audit["reclaimable_bytes"], 0)
        self.assertEqual(audit["topic_reclaimable_bytes"], 0)
        nightly = cursor_in(report, "nightly-load")
        self.assertEqual((nightly["state"], nightly["severity"], nightly["owner"]), ("abandoned", "info", "anna"))
        self.assertEqual(nightly["silence"], {"reason": "by hand", "until_ms": None})
        self.assertEqual((nightly["origin"], nightly["group"]), ("batch_job", "nightly-load"))
        findings = [finding for finding in report["findings"] if finding["rule"] == "abandoned"]
        self.assertEqual(
            {finding["cursor"]: (finding["severity"], finding["evidence"]["silence"]) for finding in findings},
            {"ledger-reader": ("info", "read once a year"), "nightly-load": ("info", "by hand")},
        )

    def test_silenced_findings_are_shown_but_do_not_fail_a_scan(self):
        result = self.scan(annotations(), "--format", "json")
        self.assertEqual(result.code, 0, result)
        self.assert_silenced(result.json())
        self.assertEqual(self.scan(annotations(), "--fail-on", "info").code, 1)
        table = self.scan(annotations())
        self.assertEqual(table.code, 0, table)
        self.assertIn("abandoned (silenced)", table.out)
        self.assertRegex(
            " ".join(self.scan(annotations(), "--all").out.split()),
            rf"\(silenced\) .*team-audit .*Silenced until {NEXT_YEAR}: read once a year\.",
        )

    def test_findings_are_warnings_without_a_silence(self):
        self.broker.topics[1].subscriptions[0].properties = {"tidemark.keep": "false"}
        result = self.scan("", "--format", "json")
        self.assertEqual(result.code, 1, result)
        audit, nightly = cursor_in(result.json(), "ledger-reader"), cursor_in(result.json(), "nightly-load")
        self.assertEqual(
            (audit["severity"], audit["silence"], audit["owner"], audit["origin"]), ("warning", None, None, "named")
        )
        self.assertGreater(audit["topic_reclaimable_bytes"], 0)
        self.assertEqual((nightly["severity"], nightly["silence"]), ("warning", None))

    def test_namespace_property_is_the_default_owner(self):
        self.broker.override(
            f"/admin/v2/namespaces/{NAMESPACE}", body=json.dumps({"properties": {"owner": "team-shop"}})
        )
        report = self.scan(annotations(), "--format", "json").json()
        self.assertEqual(
            (cursor_in(report, "ledger-reader")["owner"], cursor_in(report, "nightly-load")["owner"]),
            ("team-shop", "anna"),
        )

    def test_unloaded_topics_follow_the_owner_of_their_namespace(self):
        def owners():
            daemon.wait_polls()
            report = daemon.wait_states()
            return cursor_in(report, "ledger-reader")["owner"], cursor_in(report, "nightly-load")["owner"]

        def set_owner(owner):
            self.broker.override(f"/admin/v2/namespaces/{NAMESPACE}", body=json.dumps({"properties": {"owner": owner}}))

        settings = {"state__path": self.folder.path / "state", "poll__topology_interval": "1s"}
        set_owner("team-shop")
        with Daemon(self.broker.url, **settings) as daemon:
            wait_until(lambda: owners() == ("team-shop", "anna"), "the properties are read")
        self.broker.loaded = []
        with Daemon(self.broker.url, **settings) as daemon:
            self.assertEqual(owners(), ("team-shop", "anna"))
            set_owner("team-sales")
            wait_until(lambda: owners() == ("team-sales", "anna"), "the namespace has a new owner")
            set_owner("")
            wait_until(lambda: owners() == (None, "anna"), "the namespace has no owner")

    def test_replay_applies_silences(self):
        recording = str(self.folder.path / "recording.ndjson")
        self.assertEqual(run("record", self.broker.url, "--out", recording, *options(FAST)).code, 0)
        result = run("replay", recording, "--config", self.config(annotations()), "--format", "json")
        self.assertEqual(result.code, 0, result)
        self.assert_silenced(result.json())

    def test_expired_silence_is_logged_once_and_has_no_effect(self):
        poll = "".join(f"  {key.removeprefix('poll.')}: {value}\n" for key, value in FAST.items())
        text = f"listen: 127.0.0.1:0\nclusters: [{{url: {self.broker.url}}}]\npoll:\n{poll}{annotations(LAST_YEAR)}"
        with Daemon(self.broker.url, config=text) as daemon:
            report = daemon.wait_states(**{"ledger-reader": "abandoned", "nightly-load": "abandoned"})
            self.assertEqual(cursor_in(report, "ledger-reader")["severity"], "warning")
            daemon.wait_polls(3)
            logged = daemon.log_lines("silence expired")
            self.assertEqual(len(logged), 1, logged)
            self.assertIn(f"until={LAST_YEAR} reason='read once a year'", logged[0])
            abandoned = {"pulsar_namespace": NAMESPACE, "state": "abandoned"}
            self.assertEqual(daemon.total("tidemark_subscriptions", **abandoned), 2)
            self.assertEqual(daemon.total("tidemark_group_subscriptions", **abandoned), 1)
            self.assertEqual(daemon.total("tidemark_finding", rule="abandoned", severity="warning"), 1)
            # After the silence is extended, the subscription's bytes no longer count as reclaimable.
            self.assertGreater(daemon.total("tidemark_namespace_reclaimable_bytes"), 0)
            daemon.folder.write("tidemark.yaml", text.replace(str(LAST_YEAR), str(NEXT_YEAR)))
            self.assertEqual(daemon.request("/-/reload", "POST")[0], 200)
            wait_until(
                lambda: daemon.total("tidemark_finding", rule="abandoned", severity="info") == 2, "both are silenced"
            )
            self.assertEqual(daemon.total("tidemark_subscriptions", **abandoned), 2)
            self.assertEqual(daemon.total("tidemark_namespace_reclaimable_bytes"), 0)

    def test_invalid_entries_are_rejected_with_line_and_column(self):
        for text, location in (
            ("owners:\n  - {topic: '(', owner: a}\n", "3:13: owners.0.topic: '(' is not"),
            (
                "silences:\n  - {topic: a, until: soon, reason: b}\n",
                "3:23: silences.0.until: 'soon' is not a valid date",
            ),
            ("origins:\n  - {pattern: '', origin: named}\n", "3:15: origins.0.pattern: a value is required"),
        ):
            with self.subTest(location):
                result = self.scan(text)
                self.assertEqual((result.code, result.out), (2, ""), result)
                self.assertEqual(len(result.err.splitlines()), 1, result)
                self.assertIn(f"tidemark.yml:{location}", result.err)
