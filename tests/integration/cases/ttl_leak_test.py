"""A leak under a TTL is planned and removed, but a subscription that may be in use is not. The tests edit recording leak-under-a-ttl in field/."""

import datetime
import json
import re
import time

import pytest

from integration.cases.one_poll_test import MINUTE, Poll, variants
from integration.daemon.cleanup.plan_file import Cleanup, abandoned
from support.fake_broker import Broker, Subscription, Topic, iso, topic_path
from support.program import Daemon, run

DAY = 1440 * MINUTE
FLOW, ADVANCE, EXPIRY = "lastConsumedFlowTimestamp", "lastMarkDeleteAdvancedTimestamp", "lastExpireTimestamp"


@pytest.fixture
def poll(tmp_path):
    return Poll("leak-under-a-ttl", "mapper", tmp_path / "case.ndjson")


def stats(**fields):
    return lambda poll: poll.subscription.update(fields)


def retain_a_ledger(poll):
    for body in poll.internal, poll.info:
        body["ledgers"].insert(0, {"ledgerId": 800, "entries": 200, "size": 1000, "timestamp": poll.now - 2 * DAY})


def move_to_the_open_ledger(poll):
    poll.cursor.update(markDeletePosition="1150:150", readPosition="1150:151")
    poll.subscription.update(msgBacklog=43, earliestMsgPublishTimeInBacklog=poll.now - MINUTE)


def never_connected(poll, expired):
    poll.subscription.update({FLOW: 0}, type="None", msgOutCounter=0, totalMsgExpired=expired)
    poll.internal["cursors"]["store"]["lastLedgerSwitchTimestamp"] = iso((poll.now - 12 * DAY) / 1000)


@variants(
    {
        "as recorded": (stats(), True),
        "just after an expiry": (lambda p: p.subscription.update({EXPIRY: p.subscription[ADVANCE]}), True),
        "retention keeps expired ledgers": (retain_a_ledger, True),
        "no consumer since the load": (lambda p: never_connected(p, expired=4200), True),
        "a job skips messages by resets": (lambda p: never_connected(p, expired=3000), False),
        "such a job once had a consumer": (stats(totalMsgExpired=3000), False),
        "a consumer returned three days ago": (lambda p: p.subscription.update({FLOW: p.now - 3 * DAY}), False),
        "a consumer left when the backlog began": (stats(totalMsgExpired=5, msgOutCounter=4195), False),
        "a slow consumer needed no new request": (stats(msgBacklog=50), False),
        "a consumer received some of the backlog": (lambda p: p.cursor.update(readPosition="1079:5"), False),
        "an acknowledgment after the last check": (lambda p: p.subscription.update({ADVANCE: p.now - 1000}), False),
        "a reset after the last expiry": (move_to_the_open_ledger, False),
        "nothing has expired": (stats(totalMsgExpired=0), False),
        "a reload erased the last request": (
            lambda p: (p.reload(), p.subscription.update({ADVANCE: p.now - 1000, EXPIRY: p.now - 1000})),
            False,
        ),
    }
)
def test_subscription_is_planned_for_removal_only_if_nothing_but_the_ttl_moves_its_cursor(poll, edit, expected):
    """In the recording, the consumer of "mapper" left 11 days ago, and a TTL of two days has expired 3,800 messages."""
    edit(poll)
    assert poll.verdict() == ("abandoned" if expected else "idle")
    entries = run("plan", "--from", poll.file, "--format", "json").json()["remove"]
    assert [entry["subscription"] for entry in entries] == ["mapper"] * expected
    assert all("The inactivity is an estimate" in " ".join(entry["risks"]) for entry in entries)


def ttl_broker():
    topic = Topic("orders", abandoned("mapper", 1049), Subscription("store", consumers=1))
    topic.policies["messageTTL"] = 2 * DAY // 1000
    return Broker([topic])


def serve(broker, poll, shift_ms):
    """Serves the recorded topic as `orders`, with all times moved by `shift_ms`."""
    for endpoint, body in ("stats", poll.stats), ("internalStats", poll.internal), ("internal-info", poll.info):
        text = re.sub(r"(?<= )\d{13}\b", lambda match: str(int(match[0]) + shift_ms), json.dumps(body))
        text = re.sub(
            r"20[\d-]+T[\d:.]+Z",
            lambda match: iso(datetime.datetime.fromisoformat(match[0]).timestamp() + shift_ms / 1000),
            text,
        )
        broker.override(topic_path("orders", endpoint), body=text)


def test_the_daemon_finds_a_leak_under_a_topic_level_ttl(poll):
    retain_a_ledger(poll)
    with ttl_broker() as broker:
        serve(broker, poll, int(time.time() * 1000) - poll.now)
        with Daemon(broker.url) as daemon:
            daemon.wait_states(mapper="abandoned")


def expire(poll):
    """Expires a ledger. A later check then finds nothing to expire."""
    poll.cursor.update(markDeletePosition="909:198", readPosition="909:199", cursorLedgerLastEntry=3)
    poll.subscription.update({ADVANCE: poll.now, EXPIRY: poll.now + 5000}, totalMsgExpired=4000)


@variants(
    {
        "no change": (stats(), "would remove"),
        "an expiry": (expire, "would remove"),
        "a consumer and an expiry": (lambda p: (p.subscription.update({FLOW: p.now}), expire(p)), "skipped"),
        "a reset": (lambda p: p.cursor.update(markDeletePosition="909:198"), "skipped"),
        "an expiry and a reset": (lambda p: (expire(p), move_to_the_open_ledger(p)), "skipped"),
    }
)
def test_cleanup_tolerates_ttl_expiry_since_the_plan_but_skips_after_a_consumer_or_a_reset(
    poll, tmp_path, edit, expected
):
    shift_ms = int(time.time() * 1000) - poll.now
    with ttl_broker() as broker:
        serve(broker, poll, shift_ms)
        cleanup = Cleanup(broker, tmp_path)
        cleanup.plan()
        poll.now = int(time.time() * 1000) - shift_ms
        edit(poll)
        serve(broker, poll, shift_ms)
        assert f"\n{expected} " in cleanup.run().out
