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


def command_for(name, command, options, edits=None):
    """Returns `command` for the recording and the case arguments of the screen `name`."""
    screen = SCREENS[name]
    _, _, *case_arguments = screen.arguments
    return RecordedCommand(screen.recording, [*command, COPY, *case_arguments, *options], edits)


def replay(name, *options, edits=None):
    return command_for(name, ["replay"], options, edits)


def plan(name, *options):
    return command_for(name, ["plan", "--from"], options)


# Edits of recording dispatch-rate-below-publish-rate, in which a namespace policy limits the dispatch rate.
NO_DISPATCH_POLICY = {'RateInMsg":1,': 'RateInMsg":-1,'}
NO_THROTTLING_EVENTS = {r'TopicLimit":\d+': 'TopicLimit":0'}
# Edits of recording full-of-deleted-data, in which a bookie is full of deleted data. They suit its small disk, so that a compaction is safe.
SMALL_WRITE_CACHE = {"write_cache_max_size 16777216": "write_cache_max_size 1048576"}
SMALL_ENTRY_LOGS = {'{"diskUsageThreshold"': '{"logSizeLimit":"8388608","diskUsageThreshold"'}
LARGE_ENTRY_LOGS = {'{"diskUsageThreshold"': '{"logSizeLimit":"1073741824","diskUsageThreshold"'}
NO_BOOKIE_ADMIN_API = {"/api/v1/bookie/info": "/api/v1/bookie/other"}
# A response to append to recording backlog-on-dead-bookies, in which a backlog is stored on dead bookies.
FAILED_BOOKIE_REQUEST = (
    '{"at_ms":1798540504860,"target":"bookie","name":"bookie-4:8000","path":"/metrics","status":0,"body":null}\n'
)

# Screens with other options, or of a recording with one detail changed.
VARIANTS = {
    "deleted-data-compaction-is-safe": replay("field/full-of-deleted-data", edits=SMALL_WRITE_CACHE | SMALL_ENTRY_LOGS),
    "deleted-data-no-room-to-compact": replay("field/full-of-deleted-data", edits=SMALL_WRITE_CACHE | LARGE_ENTRY_LOGS),
    "deleted-data-no-admin-api": replay(
        "field/full-of-deleted-data", edits=SMALL_WRITE_CACHE | SMALL_ENTRY_LOGS | NO_BOOKIE_ADMIN_API
    ),
    "dead-bookies-bookie-is-unreachable": replay("field/backlog-on-dead-bookies", edits={r"\Z": FAILED_BOOKIE_REQUEST}),
    "blocking-quota-quota-holds-producers": replay(
        "field/replay-reaches-the-quota", edits={"producer_exception": "producer_request_hold"}
    ),
    "blocking-quota-retention-above-the-backlog": replay(
        "field/replay-reaches-the-quota", edits={'SizeInMB":-1': 'SizeInMB":50'}
    ),
    "blocking-quota-retention-below-the-backlog": replay(
        "field/replay-reaches-the-quota", edits={'SizeInMB":-1': 'SizeInMB":20'}
    ),
    "blocking-quota-unread-topic-quota": replay(
        "field/replay-reaches-the-quota", edits={'QuotaLimitSize":10000000': 'QuotaLimitSize":9000000'}
    ),
    "failing-message-consumer-older-than-the-hole": replay(
        "field/message-fails-after-a-restart", edits={r'(connectedSince":"2026-12)-30': r"\1-19"}
    ),
    "dispatch-rate-limit-on-the-topic": replay("field/dispatch-rate-below-publish-rate", edits=NO_DISPATCH_POLICY),
    "dispatch-rate-limit-before-pulsar-4.0": replay(
        "field/dispatch-rate-below-publish-rate", edits=NO_THROTTLING_EVENTS
    ),
    "dispatch-rate-no-limit": replay(
        "field/dispatch-rate-below-publish-rate", edits=NO_DISPATCH_POLICY | NO_THROTTLING_EVENTS
    ),
    "dispatch-rate-busy-consumer-under-a-limit": replay(
        "field/dispatch-rate-below-publish-rate", edits={r'availablePermits":\d+': 'availablePermits":0'}
    ),
    "date-without-cursor-positions": replay(
        "shapes/unlimited-retention", edits={'/internalStats","status":200': '/internalStats","status":500'}
    ),
    "partly-read-complete-all": replay("partly_read/complete", "--all"),
    "partly-read-complete-one-namespace": replay("partly_read/complete", "--namespace", "ops/audit"),
    "partly-read-restarted-all": replay("partly_read/restarted", "--all"),
}

PLANS = {
    "filling-disks": plan("shapes/rare-producer-before-cleanup"),
    "dead-letters-are-protected": plan("field/dead-letters"),
    "generated-names": plan("field/milvus-names"),
    "leak-under-a-ttl": plan("field/leak-under-a-ttl"),
    "only-deleted-data": plan("field/full-of-deleted-data"),
    "selected-during-an-outage": plan("field/running-node-during-an-outage", "--subscription", "by-dev-dataNode-{id}"),
    "suspects": plan("aged/aged-45-days", "--namespace", "shop/catalog"),
    "what-if-subscriptions-expire": plan("aged/aged-45-days", "--what-if", "expire=7d"),
}

METRICS = {
    "ack-hole": replay("field/hole-beside-short-transactions", "--format", "prometheus"),
    "filling-disks": replay("shapes/rare-producer-before-cleanup", "--format", "prometheus"),
    "read-only-bookie": replay("field/full-of-deleted-data", "--format", "prometheus"),
}

FOLDERS = {"screens": SCREENS, "variants": VARIANTS, "plans": PLANS, "metrics": METRICS}
RECORDED_COMMANDS = {
    f"{folder}/{name}": command for folder, commands in FOLDERS.items() for name, command in commands.items()
}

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
    check_golden_file(golden_path(name), re.sub(r"\d{4}-\d\d-\d\d \d\d:\d\d UTC", "DATE UTC", with_fixed_address))


def test_every_golden_file_is_used():
    used_paths = [golden_path(name) for name in [*RECORDED_COMMANDS, *EXPLANATIONS]]
    check_no_unused_golden_files(HERE, used_paths)
