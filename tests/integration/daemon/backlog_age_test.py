"""One scan without history finds suspects and consumers that never acknowledge."""

import json
import re
import time

import pytest

from integration.daemon.cleanup.plan_file import abandoned, live, suspect
from support.fake_broker import DAY, STARTED, Broker, Subscription, Topic, iso, topic_name, topic_path
from support.program import FAST, Daemon, options, run, scan, states
from support.waiting import wait_until


def explain(broker, subscription):
    return " ".join(run("explain", topic_name("orders"), subscription, broker.url, *options(FAST)).out.split())


def test_suspect_is_a_warning_but_is_not_planned_one_minute_after_a_broker_restart():
    """The fake topic's oldest ledger was closed 38 days ago."""
    with Broker([Topic("orders", suspect("gone", minutes=1))]) as broker:
        result = scan(broker.url)
        [cursor] = result.json()["cursors"]
        assert (result.code, cursor["state"], cursor["severity"]) == (1, "suspect", "warning")
        assert 38 * DAY - 2 <= cursor["backlog_age_seconds"] <= 38 * DAY + time.time() - STARTED + 2
        assert result.json()["storage"]["reclaimable_bytes"] == 40000
        plan = run("plan", broker.url, "--format", "json", *options(FAST))
        assert plan.json()["remove"] == []
        assert re.search(r"The plan is waiting for 1 subscription .* The wait ends in 5[89]m", plan.err), plan
        assert "The scan counts 40.0 kB more as reclaimable" in plan.err
        text = explain(broker, "gone")
        assert "Backlog: 120 entries, at least 3" in text and "--group gone --include-idle" in text, text
        assert "only an hour after its last use" in text


def test_the_plan_has_the_backlog_age():
    """The fake topic's oldest ledger was closed 38 days ago."""
    with Broker([Topic("orders", Subscription("gone", backlog=120, idle_days=30))]) as broker:
        [entry] = run("plan", broker.url, "--format", "json", *options(FAST)).json()["remove"]
        assert entry["backlog_age_seconds"] // 1000 in range(38 * DAY // 1000 - 1, 38 * DAY // 1000 + 10)


class Receiving(Subscription):
    """A consumer that connected an hour ago, still receives a message every 20 seconds, and has acknowledged none."""

    def __init__(self):
        super().__init__(
            "job",
            consumers=1,
            backlog=180,
            extra_cursor={"readPosition": "11:100"},
            extra_stats={"lastMarkDeleteAdvancedTimestamp": 0, "msgOutCounter": 180, "msgRateOut": 0.05},
        )
        self.connected = time.time() - 3600

    def broker_stats(self):
        return {**super().broker_stats(), "msgRateOut": 0.05}


def test_a_default_scan_finds_a_consumer_that_never_acknowledges():
    with Broker([Topic("orders", Receiving())]) as broker:
        assert states(scan(broker.url).json()) == {("orders", "job"): "unacked_blocked"}
        text = explain(broker, "job")
        assert "enable checkpointing" in text and "Add consumers" not in text, text


def test_publish_time_gives_the_backlog_age_if_the_ledgers_have_no_close_time():
    topic = Topic("orders", Receiving())
    topic.extra_info = {"ledgers": [{"ledgerId": ledger} for ledger in topic.ids]}
    internal = {**topic.internal_stats(), "lastLedgerCreatedTimestamp": iso(time.time() - 5)}
    dated = topic.stats()
    dated["subscriptions"]["job"]["earliestMsgPublishTimeInBacklog"] = int(time.time() - 3500) * 1000
    with Broker([topic]) as broker:
        broker.override(topic_path("orders", "internalStats"), body=json.dumps(internal))
        assert states(scan(broker.url).json()) == {("orders", "job"): "ok"}
        broker.override(topic_path("orders", "stats"), query="getEarliestTimeInBacklog=true", body=json.dumps(dated))
        assert states(scan(broker.url).json()) == {("orders", "job"): "unacked_blocked"}


@pytest.mark.parametrize("minutes", [1, 120])
def test_the_reclaimable_total_survives_the_loss_of_the_state(minutes):
    with Broker([Topic("orders", abandoned("gone"), live())]) as broker:
        with Daemon(broker.url) as daemon:
            daemon.wait_states(gone="abandoned")
            wait_until(lambda: daemon.total("tidemark_namespace_reclaimable_bytes") == 20000, "the reclaimable total")
        broker.topics = [Topic("orders", suspect("gone", minutes), live())]  # A broker restart erases the timestamps.
        with Daemon(broker.url) as daemon:
            daemon.wait_states(gone="suspect")
            wait_until(
                lambda: daemon.total("tidemark_namespace_reclaimable_bytes") == 20000,
                "the same total without the state",
            )
            [row] = json.loads(daemon.get("/api/v1/subscriptions?state=suspect")[1])["subscriptions"]
            assert (row["plannable"], row["reclaimable_bytes"]) == (minutes > 60, 20000)


def test_plan_that_skips_a_subscription_reports_how_much_more_is_reclaimable():
    with Broker([Topic(name, abandoned("gone"), live()) for name in ("orders", "unread")]) as broker:
        broker.override(topic_path("unread", "internal-info"), status=500)
        assert scan(broker.url).json()["storage"]["reclaimable_bytes"] == 40000
        notes = run("plan", broker.url, *options(FAST)).err
        assert "The scan counts 20.0 kB more as reclaimable, for subscriptions that this plan leaves out." in notes, (
            notes
        )
