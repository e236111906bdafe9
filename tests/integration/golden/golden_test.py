"""Compares screens, plans, explanations and metrics with the text files in this folder. `tests/run.sh update` rewrites the files.

Each file has the command, its standard output, its standard error and its exit status.
A golden file shows that the output changed. The tests in ../cases check whether the output is true.
"""
import lzma
import pathlib
import re
import shlex
import time

import pytest

from integration.cases.expectations import CASES
from integration.cases.expectations import HERE as CASES_FOLDER
from support import fake_broker
from support.fake_broker import DAY, Broker, Subscription, Topic
from support.golden import check_golden_file, check_no_unused_golden_files
from support.program import run

HERE = pathlib.Path(__file__).resolve().parent
# Output contains the recording's path, and its length changes the line breaks. Every recording is therefore copied to this name.
COPY = "cluster.ndjson"


class RecordedCommand:
    """A command that reads a recording. `edits` maps regular expressions to their replacements in the recording's text."""

    def __init__(self, recording, arguments, edits=None):
        self.recording = recording
        self.arguments = arguments
        self.edits = edits or {}

    def recording_text(self):
        content = self.recording.read_bytes()
        if self.recording.suffix == ".xz":
            content = lzma.decompress(content)
        text = content.decode()
        for pattern, replacement in self.edits.items():
            text, count = re.subn(pattern, replacement, text)
            assert count > 0, f"{self.recording.name} does not contain {pattern}"
        return text


def find_screens():
    """Returns {name: command} with one replay per case, and one per recording that no case uses."""
    screens = {}
    for case in CASES:
        screens[f"{case.path.parent.name}/{case.name}"] = RecordedCommand(case.recording, ["replay", COPY, *case.args])
    used_recordings = {case.recording for case in CASES}
    recordings = {*CASES_FOLDER.rglob("*.ndjson"), *CASES_FOLDER.rglob("*.ndjson.xz")}
    for recording in sorted(recordings - used_recordings):
        relative_path = recording.relative_to(CASES_FOLDER).as_posix()
        name = relative_path.partition(".ndjson")[0]
        screens[name] = RecordedCommand(recording, ["replay", COPY])
    return screens


SCREENS = find_screens()


def command_for(prefix, command, options, edits=None):
    """Returns `command` for the recording and the case arguments of the one screen whose name starts with `prefix`."""
    [screen] = [screen for name, screen in SCREENS.items() if name.startswith(prefix)]
    _, _, *case_arguments = screen.arguments
    return RecordedCommand(screen.recording, [*command, COPY, *case_arguments, *options], edits)


def replay(prefix, *options, edits=None):
    return command_for(prefix, ["replay"], options, edits)


def plan(prefix, *options):
    return command_for(prefix, ["plan", "--from"], options)


# Edits of recording 35a, in which a namespace policy limits the dispatch rate.
NO_DISPATCH_POLICY = {'RateInMsg":1,': 'RateInMsg":-1,'}
NO_THROTTLING_EVENTS = {r'TopicLimit":\d+': 'TopicLimit":0'}
# Edits of recording 16a, in which a bookie is full of deleted data. They suit its small disk, so that a compaction is safe.
SMALL_WRITE_CACHE = {"write_cache_max_size 16777216": "write_cache_max_size 1048576"}
SMALL_ENTRY_LOGS = {'{"diskUsageThreshold"': '{"logSizeLimit":"8388608","diskUsageThreshold"'}
LARGE_ENTRY_LOGS = {'{"diskUsageThreshold"': '{"logSizeLimit":"1073741824","diskUsageThreshold"'}
NO_BOOKIE_ADMIN_API = {"/api/v1/bookie/info": "/api/v1/bookie/other"}
# A response to append to recording 21a, in which a backlog is stored on dead bookies.
FAILED_BOOKIE_REQUEST = '{"at_ms":1798540504860,"target":"bookie","name":"bookie-4:8000","path":"/metrics","status":0,"body":null}\n'

# Screens with other options, or of a recording with one detail changed.
VARIANTS = {
    "16a-compaction-is-safe": replay("field/16a", edits=SMALL_WRITE_CACHE | SMALL_ENTRY_LOGS),
    "16a-no-room-to-compact": replay("field/16a", edits=SMALL_WRITE_CACHE | LARGE_ENTRY_LOGS),
    "16a-no-admin-api": replay("field/16a", edits=SMALL_WRITE_CACHE | SMALL_ENTRY_LOGS | NO_BOOKIE_ADMIN_API),
    "21a-bookie-is-unreachable": replay("field/21a", edits={r"\Z": FAILED_BOOKIE_REQUEST}),
    "33a-quota-holds-producers": replay("field/33a", edits={"producer_exception": "producer_request_hold"}),
    "33a-retention-above-the-backlog": replay("field/33a", edits={'SizeInMB":-1': 'SizeInMB":50'}),
    "33a-retention-below-the-backlog": replay("field/33a", edits={'SizeInMB":-1': 'SizeInMB":20'}),
    "33a-unread-topic-quota": replay("field/33a", edits={'QuotaLimitSize":10000000': 'QuotaLimitSize":9000000'}),
    "34a-consumer-older-than-the-hole": replay("field/34a", edits={r'(connectedSince":"2026-12)-30': r"\1-19"}),
    "35a-limit-on-the-topic": replay("field/35a", edits=NO_DISPATCH_POLICY),
    "35a-limit-before-pulsar-4.0": replay("field/35a", edits=NO_THROTTLING_EVENTS),
    "35a-no-limit": replay("field/35a", edits=NO_DISPATCH_POLICY | NO_THROTTLING_EVENTS),
    "35a-busy-consumer-under-a-limit": replay("field/35a", edits={r'availablePermits":\d+': 'availablePermits":0'}),
    "date-without-cursor-positions": replay("shapes/forever-1-day+0-72", edits={'/internalStats","status":200': '/internalStats","status":500'}),
    "partly-read-complete-all": replay("partly_read/complete", "--all"),
    "partly-read-complete-one-namespace": replay("partly_read/complete", "--namespace", "ops/audit"),
    "partly-read-restarted-all": replay("partly_read/restarted", "--all"),
}

PLANS = {
    "filling-disks": plan("shapes/cron-1-cleanup"),
    "dead-letters-are-protected": plan("field/03a"),
    "generated-names": plan("field/07a"),
    "leak-under-a-ttl": plan("field/32a"),
    "only-deleted-data": plan("field/16a"),
    "selected-during-an-outage": plan("field/31a", "--subscription", "by-dev-dataNode-{id}"),
    "suspects": plan("aged/aged-45-days", "--namespace", "shop/catalog"),
    "what-if-subscriptions-expire": plan("aged/aged-45-days", "--what-if", "expire=7d"),
}

METRICS = {
    "ack-hole": replay("field/05a", "--format", "prometheus"),
    "filling-disks": replay("shapes/cron-1-cleanup", "--format", "prometheus"),
    "read-only-bookie": replay("field/16a", "--format", "prometheus"),
}

FOLDERS = {"screens": SCREENS, "variants": VARIANTS, "plans": PLANS, "metrics": METRICS}
RECORDED_COMMANDS = {f"{folder}/{name}": command for folder, commands in FOLDERS.items() for name, command in commands.items()}

# `explain` cannot read a recording, so it reads the fake broker below. The values are its topic and subscription arguments.
EXPLANATIONS = {
    "explanations/abandoned": ["acme/shop/orders", "export"],
    "explanations/group": ["acme/shop", "cache-*"],
    "explanations/healthy": ["acme/shop/orders", "billing"],
    "explanations/idle-on-partitions": ["acme/shop/events", "indexer"],
    "explanations/protected": ["acme/shop/books", "monthly"],
}
# `explain` uses the real clock and prints ages in days and hours. Half an hour more keeps an age away from the next rounding step.
AGE_MARGIN_SECONDS = 1800


def without_consumer(name, days, **more):
    return Subscription(name, backlog=120, idle_days=days + AGE_MARGIN_SECONDS / DAY, **more)


@pytest.fixture
def explained_broker(monkeypatch):
    monkeypatch.setattr(fake_broker, "STARTED", time.time() - AGE_MARGIN_SECONDS)
    pods = [without_consumer(f"cache-{pod}", days=20) for pod in range(3)]
    topics = [
        Topic("orders", without_consumer("export", days=30), Subscription("billing", consumers=1)),
        Topic("prices", *pods),
        Topic("events-partition-0", without_consumer("indexer", days=2)),
        Topic("events-partition-1", Subscription("indexer", consumers=1)),
        Topic("books", without_consumer("monthly", days=25, properties={"tidemark.keep": "monthly job"})),
    ]
    with Broker(topics) as broker:
        yield broker


def transcript_of(arguments):
    """Runs tidemark and returns the text for a golden file."""
    result = run(*arguments)
    text = f"$ tidemark {shlex.join(arguments)}\n{result.out}"
    if result.err:
        text += f"--- standard error\n{result.err}"
    return text + f"--- exit status {result.code}\n"


def round_samples(metrics):
    """Rounds values with many decimals to nine significant digits. Their last digits depend on the CPU and the compiler."""
    long_value = r"(?m)(?<= )-?\d+\.\d{4,}(e[+-]\d+)?$"
    return re.sub(long_value, lambda value: f"{float(value[0]):.9g}", metrics)


def golden_path(name):
    return HERE / f"{name}.txt"


@pytest.mark.parametrize("name", RECORDED_COMMANDS)
def test_output_for_a_recording(name, tmp_path, monkeypatch):
    command = RECORDED_COMMANDS[name]
    monkeypatch.chdir(tmp_path)
    pathlib.Path(COPY).write_text(command.recording_text(), encoding="utf-8")
    transcript = transcript_of(command.arguments)
    if name.startswith("metrics/"):
        transcript = round_samples(transcript)
    check_golden_file(golden_path(name), transcript)


@pytest.mark.parametrize("name", EXPLANATIONS)
def test_explanation(name, explained_broker):
    transcript = transcript_of(["explain", *EXPLANATIONS[name], explained_broker.url])
    with_fixed_address = transcript.replace(explained_broker.authority, "broker:8080")
    check_golden_file(golden_path(name), with_fixed_address)


def test_every_golden_file_is_used():
    used_paths = [golden_path(name) for name in [*RECORDED_COMMANDS, *EXPLANATIONS]]
    check_no_unused_golden_files(HERE, used_paths)
