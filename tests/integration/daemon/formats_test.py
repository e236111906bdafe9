"""The CSV and Prometheus output formats, and the options and errors of `replay`."""

import csv
import io
import json
import pathlib
import re
import subprocess
import unittest

from support.fake_broker import BROKER_STATS, Broker, Subscription, Topic
from support.program import BINARY, FAST, Daemon, Folder, options, parse_metrics, run

DATA = pathlib.Path(__file__).resolve().parents[2] / "data"
RECORDING = str(DATA / "pulsar-4.0.7" / "situation.ndjson")
SHORT = ("--set", "detect.abandoned_after=5s")


def as_bytes(*arguments):
    return subprocess.run(
        [BINARY, *arguments], stdin=subprocess.DEVNULL, capture_output=True, timeout=60, check=False
    ).stdout


def rows_of(text):
    return list(csv.DictReader(io.StringIO(text, newline=""), strict=True))


def series_of(samples):
    return {(name, tuple(sorted(labels.items()))) for name, labels, _ in samples}


class Csv(unittest.TestCase):
    def test_csv_has_crlf_line_endings_and_the_same_cursors_as_json(self):
        result = run("replay", RECORDING, "--format", "csv", *SHORT)
        self.assertEqual((result.code, result.err), (1, ""), result)
        raw = as_bytes("replay", RECORDING, "--format", "csv", *SHORT)
        self.assertEqual(raw.count(b"\r\n"), raw.count(b"\n"))
        rows = rows_of(raw.decode())
        report = run("replay", RECORDING, "--format", "json", *SHORT).json()
        self.assertEqual(
            [(row["topic"], row["cursor"], row["state"], row["pinned_bytes"]) for row in rows],
            [
                (
                    cursor["topic"],
                    cursor["cursor"],
                    cursor["state"],
                    "" if cursor["pinned_bytes"] is None else str(cursor["pinned_bytes"]),
                )
                for cursor in report["cursors"]
            ],
        )
        summaries = {
            (finding["topic"], finding["cursor"]): finding["summary"]
            for finding in report["findings"]
            if finding["cursor"]
        }
        self.assertEqual({(row["topic"], row["cursor"]): row["summary"] for row in rows if row["summary"]}, summaries)

    def test_special_characters_and_formulas_are_escaped(self):
        names = ["=1+1", "+49", "-1", "@SUM(A1)", "'quoted", 'a,"b"', "two\nlines", "blau\u00fc\u6f6e", "tab\there"]
        with Broker(
            topics=[Topic("orders", *[Subscription(name, backlog=50, idle_days=30) for name in names])]
        ) as broker:
            raw = as_bytes("scan", broker.url, "--format", "csv", *options(FAST)).decode()
        rows = rows_of(raw)
        self.assertEqual(
            {row["cursor"].removeprefix("'") if row["cursor"][:2] != "''" else row["cursor"][1:] for row in rows},
            set(names),
        )
        for row in rows:
            self.assertNotIn(row["cursor"][0], "=+-@")
            self.assertEqual(
                (row["backlog_entries"], row["mark_delete_ledger_id"], row["mark_delete_entry_id"]), ("50", "11", "49")
            )

    def test_each_option_prints_one_header_and_the_rows_of_all_polls(self):
        raw = as_bytes("replay", RECORDING, "--format", "csv", "--each", *SHORT).decode()
        rows = rows_of(raw)
        self.assertEqual(raw.count("at_ms,topic,"), 1)
        polls = [
            json.loads(line) for line in run("replay", RECORDING, "--format", "json", "--each", *SHORT).out.splitlines()
        ]
        self.assertGreater(len(polls), 1)
        self.assertEqual(
            [int(row["at_ms"]) for row in rows], [item["at_ms"] for item in polls for _ in item["cursors"]]
        )


class Prometheus(unittest.TestCase):
    def test_scan_prints_the_same_series_as_serve(self):
        with Broker() as broker:
            result = run("scan", broker.url, "--format", "prometheus", "--fail-on", "never", *options(FAST))
            self.assertEqual((result.code, result.err), (0, ""), result)
            # Sampling a healthy topic would replace its estimated storage cause.
            with Daemon(broker.url, detect__abandoned_after="5d", poll__healthy_sample_ratio=0) as daemon:
                daemon.wait_states(gone="abandoned", live="ok", billing="ok")
                served = daemon.samples()
        scanned = parse_metrics(result.out)
        families = {name for name, _, _ in scanned}
        self.assertIn("tidemark_subscriptions", families)
        self.assertIn("tidemark_cursor_pinned_bytes", families)
        self.assertEqual(series_of(scanned), series_of(item for item in served if item[0] in families))
        self.assertTrue(result.out.endswith("\n"))
        for line in result.out.splitlines():  # node_exporter's textfile collector rejects samples with timestamps
            self.assertRegex(line, r"^#|\s\S+$")
            if not line.startswith("#"):
                self.assertEqual(len(line.rpartition("}")[2].split()), 1 if "{" in line else 2, line)

    def test_metrics_from_a_recording_count_subscriptions_and_honor_max_cursor_series(self):
        result = run("replay", RECORDING, "--format", "prometheus", *SHORT)
        self.assertEqual(result.code, 1, result)
        abandoned = sum(
            value
            for name, labels, value in parse_metrics(result.out)
            if name == "tidemark_subscriptions" and labels["state"] == "abandoned"
        )
        self.assertGreater(abandoned, 0)
        capped = run("replay", RECORDING, "--format", "prometheus", "--set", "metrics.max_cursor_series=0", *SHORT)
        self.assertNotIn("tidemark_cursor_pinned_bytes{", capped.out)


class Replay(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(Folder())
        lines = pathlib.Path(RECORDING).read_text().splitlines(keepends=True)
        self.head, self.lines = lines[0], lines[1:]
        self.times = sorted({json.loads(line)["at_ms"] for line in self.lines})
        self.assertGreater(len(self.times), 2)

    def assert_rejected(self, result, *words):
        self.assertEqual((result.code, result.out), (2, ""), result)
        self.assertEqual(len(result.err.splitlines()), 1, result)
        for word in words:
            self.assertIn(word, result.err)

    def test_until_option_gives_the_same_result_as_a_recording_that_ends_at_that_poll(self):
        for at in self.times:
            shorter = self.folder.write(
                "shorter.ndjson", self.head + "".join(line for line in self.lines if json.loads(line)["at_ms"] <= at)
            )
            whole = run("replay", str(shorter), "--format", "json", *SHORT)
            for until in (at, at + 1):
                self.assertEqual(
                    run("replay", RECORDING, "--until", str(until), "--format", "json", *SHORT).out, whole.out
                )
            self.assertEqual(whole.json()["at_ms"], at)
        self.assert_rejected(run("replay", RECORDING, "--until", str(self.times[0] - 1)), "--until", str(self.times[0]))
        self.assert_rejected(run("replay", RECORDING, "--until", "-1"), "--until")

    def test_each_option_prints_for_every_poll_what_the_until_option_prints(self):
        polls = run("replay", RECORDING, "--format", "json", "--each", *SHORT).out.splitlines()
        self.assertEqual([json.loads(line)["at_ms"] for line in polls], self.times)
        for line, at in zip(polls, self.times, strict=True):
            self.assertEqual(line + "\n", run("replay", RECORDING, "--format", "json", "--until", str(at), *SHORT).out)

    def test_each_option_prints_one_dated_table_per_poll(self):
        result = run("replay", RECORDING, "--each", *SHORT)
        heads = re.findall(r"(?m)^Poll of \d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$", result.out)
        self.assertEqual(len(heads), len(self.times), result)
        self.assertRegex(
            result.out, f"\n\n{heads[1]}\n[0-9]+% of the stored data is held by subscriptions without a consumer"
        )

    def test_each_option_is_rejected_for_the_prometheus_format(self):
        self.assert_rejected(
            run("replay", RECORDING, "--each", "--format", "prometheus"), "--each", "prometheus", "--until"
        )

    def test_recording_without_usable_responses_fails_with_the_reason(self):
        head = json.dumps({"tidemark_recording": 1, "pulsar_cluster": "c", "pulsar_version": "4.0.7"}) + "\n"
        line = {
            "at_ms": 1,
            "target": "broker",
            "name": "b:8080",
            "path": "/admin/v2/what/is/this",
            "status": 200,
            "body": {},
        }
        odd = self.folder.write("odd.ndjson", head + json.dumps(line) + "\n")
        self.assert_rejected(run("replay", str(odd)), "odd.ndjson: the recorded responses contain no cluster data")
        refused = self.folder.write(
            "refused.ndjson", head + json.dumps(dict(line, path=BROKER_STATS, status=401, body=None)) + "\n"
        )
        result = run("replay", str(refused))
        self.assertEqual((result.code, result.out, len(result.err.splitlines())), (3, "", 1), result)
        self.assertIn(f"every recorded request failed; the first error is HTTP 401 on {BROKER_STATS}", result.err)
        self.assert_rejected(run("replay", RECORDING, "--cluster", "c"), "--cluster")

    def test_truncated_recording_can_be_replayed_with_until(self):
        text = self.head + "".join(self.lines)
        cut = self.folder.write("cut.ndjson", text[: len(text) - 100])
        self.assert_rejected(run("replay", str(cut)), f"cut.ndjson:{len(self.lines) + 1}:", "cut off", "--until")
        expected = run("replay", RECORDING, "--until", str(self.times[-2]), "--format", "json", *SHORT)
        self.assertEqual(
            run("replay", str(cut), "--until", str(self.times[-2]), "--format", "json", *SHORT).out, expected.out
        )
        result = run(
            "replay",
            str(cut),
            "--until",
            str(self.times[-1]),
            "--format",
            "json",
            "--strict",
            "--fail-on",
            "never",
            *SHORT,
        )
        self.assertEqual((result.code, result.json()["at_ms"]), (4, self.times[-1]), result)
        self.assertIn("cut off", result.err)

    def test_gzipped_recording_is_rejected_with_a_hint_to_gunzip_it(self):
        packed = self.folder.path / "recording.ndjson.gz"
        packed.write_bytes(b"\x1f\x8b\x08\x00 whatever")
        self.assert_rejected(run("replay", str(packed)), "recording.ndjson.gz", "gunzip")
