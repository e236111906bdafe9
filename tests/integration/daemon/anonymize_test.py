"""`record --anonymize` replaces every name consistently and does not change the findings. Checked on all recordings in the repository."""
import json
import pathlib
import re
import unittest
import urllib.parse

from support.fake_broker import Broker, Subscription, Topic
from support.program import FAST, Folder, options, run, scan, states

TESTS = pathlib.Path(__file__).resolve().parents[2]
CASES = TESTS / "integration" / "cases"
RECORDINGS = sorted(path for path in [*TESTS.glob("data/pulsar-*/*.ndjson"), *CASES.rglob("*.ndjson")]
                    if path.stem != "malformed-responses" and path.parent.name != "field")  # protection_test.py covers field/
MAPS = {"subscriptions", "replication", "cursors", "partitions"}  # JSON objects whose keys are names
RESERVED_NAMES = {"pulsar", "system", "persistent", "non-persistent", "__change_events", "__compaction", "pulsar.dedup", "pulsar.repl",
           "pulsar.repl-persistent", "reader"}
# Names in the recordings that also occur as keywords of the format.
WORDS = {"a", "b", "n", "x", "s", "system", "reader", "topic", "sub", "tenant", "namespace", "consumer", "producer", "host", "cluster", "other", "metrics"}
ORIGIN = {"origin", "group"}  # fields derived from the subscription name, which anonymization changes


def decoded(cursor):
    return urllib.parse.unquote_plus(cursor)


class NameMapping:
    """Builds the mapping from original to anonymized names by walking both recordings, and checks that it is one-to-one."""

    def __init__(self, test):
        self.test, self.forward, self.back = test, {}, {}

    def add(self, original, replacement):
        self.test.assertEqual(self.forward.setdefault(original, replacement), replacement, f"{original} has two replacements")
        self.test.assertEqual(self.back.setdefault(replacement, original), original, f"{replacement} stands for two names")
        if "persistent://" in original:
            self.add(*(name.partition("://")[2].rpartition("/")[0] for name in (original, replacement)))

    def line(self, before, other):
        self.test.assertEqual((before["at_ms"], before["target"]), (other["at_ms"], other["target"]))
        self.add(before["name"].rpartition(":")[0], other["name"].rpartition(":")[0])
        self.test.assertEqual(before["name"].rpartition(":")[2], other["name"].rpartition(":")[2])
        if other["path"] == "/other":
            return
        parts, replaced = before["path"].partition("?")[0].split("/"), other["path"].partition("?")[0].split("/")
        if "/persistent/" in before["path"] and before["path"].count("/") > 4:
            self.topic(*("persistent://" + "/".join(decoded(part) for part in side[4:-1]) for side in (parts, replaced)))
        if before["status"] == 200 and not isinstance(before["body"], str):
            self.walk(before["body"], other["body"], BROKER_STATS_LEVELS if "/broker-stats/topics" in before["path"] else None)

    def topic(self, original, replacement):
        self.add(original, replacement)
        suffix = re.search(r"-partition-\d+$", original)
        self.test.assertEqual(re.search(r"-partition-\d+$", replacement) is None, suffix is None)
        if suffix:
            self.test.assertTrue(replacement.endswith(suffix.group()))
        local = original.rpartition("/")[2]
        self.test.assertEqual(local.startswith("__"), replacement.rpartition("/")[2].startswith("__"))

    def walk(self, before, other, levels=None, member=""):
        if isinstance(before, dict):
            self.test.assertIsInstance(other, dict)
            names = member in MAPS and any(isinstance(value, dict) for value in before.values())
            if levels:
                names, levels = levels[0], levels[1:]
            if names:
                self.test.assertEqual(len(before), len(other), f"{list(before)} {list(other)}")
                for (key, value), (new_key, new_value) in zip(before.items(), other.items(), strict=True):
                    self.add(decoded(key) if member == "cursors" else key, decoded(new_key) if member == "cursors" else new_key)
                    self.walk(value, new_value, levels)
                return
            self.test.assertLessEqual(set(other), set(before))
            for key in other:
                self.walk(before[key], other[key], levels, key)
        elif isinstance(before, list):
            self.test.assertEqual(len(before), len(other))
            for value, new_value in zip(before, other, strict=True):
                self.walk(value, new_value, levels, member)
        elif isinstance(before, str) and before != other:
            self.add(before, other)
        elif isinstance(before, float):
            self.test.assertAlmostEqual(before, other, delta=abs(before) * 1e-12)  # parsing can change the last digit
        else:
            self.test.assertEqual(before, other)


BROKER_STATS_LEVELS = [True, False, False, True]  # whether the keys are names at each level: namespace, bundle, domain, topic


def name_parts(name):
    """Yields the parts of a name that must not appear in an anonymized recording."""
    for piece in re.split(r"[/:\s]+", name):
        piece = re.sub(r"^(pulsar\.repl\.|reader-|multiTopicsReader-)", "", re.sub(r"-partition-\d+$", "", piece))
        if piece and piece not in RESERVED_NAMES and piece not in WORDS and not re.fullmatch(r"\d{1,5}", piece):
            yield piece


def renamed(value, forward, key=""):
    """Returns a JSON report with its names replaced through `forward`, without the fields that cannot be compared."""
    if key == "last_consumer" and value:  # only a replacement for its name remains
        value = {name: value[name] for name in ("name", "seen_ms")}
    if isinstance(value, dict):
        return {name: renamed(item, forward, name) for name, item in value.items() if name not in ORIGIN | {"summary", "subject", "not_seen", "command"}}
    if isinstance(value, list):
        return [renamed(item, forward, key) for item in value]
    if key in ("names", "cursors"):  # a comma-separated list, sorted by name
        return ", ".join(sorted(forward.get(item, item) for item in value.split(", ")))
    return forward.get(value, value) if isinstance(value, str) else value


def in_order(report):
    """Sorts the parts of a report whose order depends on names."""
    for cursor in report["cursors"]:
        cursor["reclaimable_shared_with"].sort()
    for part in ("cursors", "removed"):
        report[part].sort(key=lambda item: (item["topic"], item["cursor"]))
    for items in (report["findings"], *(report["storage"][part] for part in ("namespaces", "owners", "largest_topics"))):
        items.sort(key=lambda item: json.dumps(item, sort_keys=True))
    namespaces = report["coverage"]["by_namespace"]
    report["coverage"]["by_namespace"] = dict(sorted(namespaces.items()))
    return report


def polls(path):
    result = run("replay", str(path), "--format", "json", "--each", "--fail-on", "never", "--set", "detect.abandoned_after=5s",
              "--set", "detect.stuck_after=5s")
    return result, [json.loads(line) for line in result.out.splitlines()]


class Anonymize(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(Folder())
        self.file = self.folder.path / "anonymous.ndjson"

    def anonymized(self, recording):
        result = run("record", "--from", str(recording), "--anonymize", "--out", str(self.file))
        self.assertEqual((result.code, result.out), (0, ""), result)
        head, *lines = [json.loads(line) for line in recording.read_text(encoding="utf-8").splitlines() if line]
        new_head, *new_lines = [json.loads(line) for line in self.file.read_text(encoding="utf-8").splitlines()]
        mapping = NameMapping(self)
        mapping.add(head["pulsar_cluster"], new_head["pulsar_cluster"])
        for item, other in zip(lines, new_lines, strict=True):
            mapping.line(item, other)
        return mapping

    def test_anonymized_recording_contains_no_original_name(self):
        self.assertGreater(len(RECORDINGS), 20)
        for recording in RECORDINGS:
            with self.subTest(recording.name):
                mapping = self.anonymized(recording)
                text = self.file.read_text(encoding="utf-8")
                names = {piece for name in mapping.forward for piece in name_parts(name)}
                self.assertTrue(names)
                self.assertEqual({name for name in names if re.search(rf"(?<![A-Za-z]){re.escape(name)}(?![A-Za-z])", text)}, set())

    def test_findings_are_unchanged(self):
        for recording in RECORDINGS:
            with self.subTest(recording.name):
                forward = self.anonymized(recording).forward
                # Findings can contain a replicator's cluster name without the prefix.
                forward |= {name.removeprefix("pulsar.repl."): new.removeprefix("pulsar.repl.") for name, new in forward.items() if name.startswith("pulsar.repl.")}
                forward |= {name.partition("-partition-")[0]: new.partition("-partition-")[0] for name, new in forward.items()}
                result, original = polls(recording)
                other_result, other = polls(self.file)
                self.assertEqual(result.code, other_result.code, other_result)
                self.assertEqual(len(result.err.splitlines()), len(other_result.err.splitlines()), other_result)
                self.assertTrue(original, result)
                for item, after in zip(original, other, strict=True):
                    del item["actions"], after["actions"]  # Pseudonyms form other name groups.
                    item["coverage"]["by_namespace"] = {forward.get(ns, ns): value for ns, value in item["coverage"]["by_namespace"].items()}
                    self.assertEqual(in_order(renamed(item, forward)), in_order(renamed(after, {})))

    def test_anonymized_recording_of_a_live_cluster_hides_names_and_keeps_states(self):
        topics = [Topic("orders", Subscription("gone", backlog=120, idle_days=30), Subscription("acme/shop/ripple", consumers=1, backlog=3)),
                  Topic("caf\u00e9-partition-1", Subscription("pulsar.repl.green", backlog=9, idle_days=20))]
        with Broker(topics=topics, cluster="bluebell") as broker:
            result = run("record", broker.url, "--anonymize", "--out", str(self.file), *options(FAST))
            self.assertEqual((result.code, result.out), (0, ""), result)
            live = sorted(states(scan(broker.url).json()).values())
        text = self.file.read_text(encoding="utf-8")
        for name in ("acme", "shop", "orders", "gone", "caf", "green", "bluebell", "127.0.0.1", "client-0", "192.0.2", "ripple"):
            self.assertNotIn(name, text)
        replayed = run("replay", str(self.file), "--format", "json").json()
        self.assertEqual(sorted(states(replayed).values()), live)
        cursors = {cursor["cursor"] for cursor in replayed["cursors"]}
        self.assertTrue(any(cursor.startswith("tenant-1/namespace-1/") for cursor in cursors), cursors)
        self.assertTrue(any(cursor.startswith("pulsar.repl.cluster-") for cursor in cursors), cursors)
        self.assertTrue(any(cursor["topic"].endswith("-partition-1") for cursor in replayed["cursors"]), replayed)


class Copy(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(Folder())
        self.file = self.folder.path / "copy.ndjson"

    def assert_rejected(self, result, *words):
        self.assertEqual((result.code, result.out), (2, ""), result)
        self.assertEqual(len(result.err.splitlines()), 1, result)
        for word in words:
            self.assertIn(word, result.err)

    def test_copying_an_already_copied_recording_changes_nothing(self):
        first = run("record", "--from", str(RECORDINGS[0]), "--out", str(self.file))
        self.assertEqual(first.code, 0, first)
        again = run("record", "--from", str(self.file), "--out", "-")
        self.assertEqual((again.code, again.out), (0, self.file.read_text(encoding="utf-8")))

    def test_conflicting_options_are_rejected(self):
        source = str(RECORDINGS[0])
        for arguments in (("http://127.0.0.1:1",), ("--for", "1m"), ("--tenant", "acme"), ("--config", "x")):
            self.assert_rejected(run("record", "--from", source, "--out", str(self.file), *arguments), "--from")
        self.assertFalse(self.file.exists())

    def test_invalid_input_leaves_files_unchanged(self):
        kept = self.folder.write("kept.ndjson", "precious\n")
        self.assert_rejected(run("record", "--from", "/nowhere", "--out", str(kept)), "/nowhere")
        self.assert_rejected(run("record", "--from", str(kept), "--out", str(self.file)), "kept.ndjson", "not a tidemark recording")
        self.assert_rejected(run("record", "--from", str(kept), "--out", str(kept)), "--out")
        self.assertEqual(kept.read_text(), "precious\n")
        self.assertFalse(self.file.exists())

    def test_malformed_recording_is_rejected_without_writing_output(self):
        text = RECORDINGS[0].read_text(encoding="utf-8")
        head, *lines = text.splitlines(keepends=True)
        self.assertNotEqual(json.loads(lines[0])["at_ms"], json.loads(lines[-1])["at_ms"])
        for name, content, message in (("cut.ndjson", text[:len(text) - 50], f":{len(lines) + 1}: "),
                                    ("back.ndjson", head + lines[-1] + lines[0], ":3: at_ms decreases from ")):
            odd = self.folder.write(name, content)
            self.assert_rejected(run("replay", str(odd)), name + message)
            for out in (self.file, self.folder.write("kept.ndjson", "precious\n")):
                before = sorted(self.folder.path.iterdir())
                self.assert_rejected(run("record", "--from", str(odd), "--anonymize", "--out", str(out)), name + message)
                self.assertEqual(sorted(self.folder.path.iterdir()), before)
            self.assertEqual(out.read_text(), "precious\n")
            result = run("record", "--from", str(odd), "--out", "-")
            self.assertEqual(result.code, 2, result)
