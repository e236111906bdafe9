"""What the scan, `explain` and an owner's message say about a notice, the evidence and a past removal."""

import calendar
import csv
import io
import re
import shlex
import time

import pytest

from support.daily_topic import DailyTopic
from support.fake_broker import DAY, NAMESPACE, Subscription, Topic
from support.program import Daemon, run
from support.terminal import on_terminal
from support.waiting import wait_until

OWNER = {"owner": "team-data"}
DUE = time.gmtime((time.time() + 10 * DAY) // 60 * 60)
DATE = time.strftime("%Y-%m-%d %H:%M UTC", DUE)
DUE_MS = calendar.timegm(DUE) * 1000


def gone(name, days=20, properties=OWNER):
    return Subscription(name, backlog=100 * days - 10, idle_days=days, properties=properties)


def unwrapped(text):
    return " ".join(text.split())


def message(broker):
    return run("plan", broker.url, "--owner", "team-data", "--format", "text")


@pytest.fixture
def announced(broker):
    """A cluster on which "export" has a notice, and "debug" has none."""
    broker.topics = [DailyTopic("orders", gone("export")), DailyTopic("clicks", gone("debug"), first_ledger=500)]
    cluster = run("check", broker.url, "--format", "json").json()["clusters"][0]["cluster"]
    due, start = (time.strftime("%Y-%m-%dT%H:%M:%SZ", at) for at in (DUE, time.gmtime(time.time() - DAY)))
    broker.properties[NAMESPACE] = {f"tidemark.notice:{cluster}:*:export": f"{due} announced {start}"}
    return broker


def test_every_format_of_the_scan_has_the_date(announced):
    for arguments in [], ["--all"]:
        assert run("scan", announced.url, *arguments).out.count(f"it may be removed on or after {DATE}") == 1
    cursors = run("scan", announced.url, "--format", "json").json()["cursors"]
    assert {row["cursor"]: row["notice_due_ms"] for row in cursors} == {"export": DUE_MS, "debug": None, "live": None}
    rows = csv.reader(io.StringIO(run("scan", announced.url, "--format", "csv").out))
    assert {row[2]: row[-1] for row in rows if row[-1]} == {"cursor": "notice_due_ms", "export": str(DUE_MS)}


@pytest.mark.parametrize("place", [f"{NAMESPACE}/orders", NAMESPACE])
def test_explain_has_the_date_and_the_three_answers(announced, place):
    text = run("explain", place, "export", announced.url).out
    for part in DATE, "connect a consumer", "set-properties", "ask the operator", "do nothing", "markDeletePosition":
        assert part in text, text
    [result] = run("explain", place, "export", announced.url, "--format", "json").json()["results"]
    assert (result["name"], result["state"], result["notice_due_ms"]) == ("export", "abandoned", DUE_MS)
    [cursor] = result["cursors"]
    assert f"markDeletePosition is {cursor['mark_delete']}, and the topic's lastConfirmedEntry is" in text
    assert result["explanation"]["keep_command"] in text
    assert "do nothing" not in run("explain", f"{NAMESPACE}/clicks", "debug", announced.url).out


def test_message_has_what_an_owner_needs_and_nothing_for_the_operator(announced):
    result = message(announced)
    *parts, answers = result.out.split("\n\n")
    debug, export = sorted(part for part in parts if part.startswith("Subscription '"))
    assert f"Topic persistent://{NAMESPACE}/orders\n" in export and DATE in export and "Announced" not in debug
    assert "At least 1990 unread messages (39.8 GB). The oldest is at least 19 days old." in export
    assert f"set-properties {NAMESPACE} -p 'tidemark.keep:orders:export=REASON'" in export
    for part in "1. Use it", "2. Keep it", "ask the Pulsar operator", "3. Do nothing":
        assert part in unwrapped(answers)
    assert not re.search(r"(?i)\bplan\b|approv|reclaimable| --\w|tidemark[ -]|docs/|127\.0", result.out), result
    assert DATE in run("plan", announced.url, "--format", "text").out


def test_message_keeps_a_name_as_text(broker):
    name = "a'b $(touch x) `id`;\x1b[2J"
    broker.topics = [DailyTopic("orders", gone(name))]
    text = message(broker).out
    [command] = re.findall(r"(?m)^ +(pulsar-admin .*)", text)
    assert "\x1b" not in text
    words = shlex.split(command)
    assert len(words) == 6 and words[-1].startswith("tidemark.keep:orders:a") and words[-1].endswith("=REASON")


def test_message_names_what_holds_the_data(broker):
    broker.topics = [DailyTopic("orders", gone("export", 12), gone("audit", 20, properties={"owner": "team-hr"}))]
    assert "A removal frees no space yet. Pulsar also keeps these messages for: audit." in unwrapped(
        message(broker).out
    )
    broker.topics = [DailyTopic("orders", gone("export"))]
    broker.topics[0].policies["retention"] = {"retentionTimeInMinutes": -1, "retentionSizeInMB": -1}
    text = message(broker).out
    assert "retention policy keeps" in text and "also keeps" not in text


def test_message_says_that_it_is_incomplete_and_the_operator_learns_why(announced):
    announced.override(".*/clicks/(stats|internalStats|internal-info)", status=500)
    result = message(announced)
    assert result.code == 4 and "This list may be incomplete" in unwrapped(result.out), result
    assert "could not be read" in result.err and "could not be read" not in result.out


def test_plan_prints_a_table_on_a_terminal_and_yaml_elsewhere(broker, tmp_path):
    table = on_terminal("plan", broker.url)
    assert "RECLAIMABLE" in table and "tidemark_plan" not in table
    on_terminal("plan", broker.url, "--out", tmp_path / "plan.yaml")
    explicit = on_terminal("plan", broker.url, "--format", "yaml")
    for text in run("plan", broker.url).out, (tmp_path / "plan.yaml").read_text(), explicit:
        assert "tidemark_plan:" in text


@pytest.mark.parametrize("deletes_topic", [False, True], ids=["topic stays", "topic is deleted"])
def test_explain_says_when_a_subscription_was_removed(broker, deletes_topic):
    names = ["web-6tqg7r5tvm-blgsd", "web-6tqg7r5tvm-x2k9p"]
    topic = Topic("orders", *(Subscription(name, backlog=120, idle_days=30) for name in names))
    broker.topics = [topic, Topic("busy", Subscription("live", consumers=1), first_ledger=500)]
    with Daemon(broker.url, poll__topology_interval="1s") as daemon:
        daemon.wait_states(**dict.fromkeys(names, "abandoned"))
        topic.subscriptions = []
        broker.topics = broker.topics[deletes_topic:]
        removed = wait_until(lambda: len(rows := daemon.findings()["removed"]) == 2 and rows, "the removal")
        source = [broker.url, "--daemon", f"http://{daemon.address}"]
        one = run("explain", f"{NAMESPACE}/orders", names[0], *source)
        group = run("explain", NAMESPACE, "web-{id}", *source, "--format", "json")
        mistyped = run("explain", f"{NAMESPACE}/orders", "wbe", *source)
    assert one.code == 0 and one.out.startswith("removed: ") and "was removed no later than 20" in one.out, one
    [result] = group.json()["results"]
    assert result["kind"] == "removed" and result["removed_ms"] == pytest.approx(removed[0]["removed_ms"], abs=2000)
    assert result["explanation"]["summary"].startswith("2 subscriptions were removed")
    assert (mistyped.code, mistyped.out) == (2, ""), mistyped
