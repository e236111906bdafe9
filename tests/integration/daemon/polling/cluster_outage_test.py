"""What Tidemark requests and reports while bookies are down or read-only, or the metadata store is down."""

import contextlib
import json

import pytest

from support.aged_topic import AgedTopic
from support.fake_bookie import Bookie
from support.fake_broker import BROKER_STATS, TOPOLOGY, Broker, Subscription, Topic, refusing_url, topic_name
from support.program import options, run, scan, states
from support.waiting import wait_until

STORE_QUERIES = "/api/v1/(bookie/list_bookies|ledger/list)"
USER_TOPIC_INFO = r".*/t\d+/internal-info"
NO_BOOKIES = "Not enough non-faulty bookies available"
DEAD = {"raw": b""}


def server_error(message):
    reason = (
        f"\n --- An unexpected error occurred in the server ---\n\nMessage: {message}\n\nStacktrace:\n\n"
        + "\tat Frame\n" * 500
    )
    return {"status": 500, "body": json.dumps({"reason": reason})}


@pytest.fixture
def bookies(broker):
    broker.configuration = {"managedLedgerDefaultEnsembleSize": "2", "managedLedgerDefaultWriteQuorum": "2"}
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(Bookie(50)) for _ in range(3)]


def urls_of(bookies):
    return {f"clusters.0.bookies.urls.{i}": bookie.url for i, bookie in enumerate(bookies)}


def set_status(bookies, status):
    """Makes the bookies report a 96% full disk and `status`: 1 is writable, 0 read-only and -1 unregistered."""
    for bookie in bookies:
        bookie.override(
            "/metrics",
            body=f"bookie_SERVER_STATUS {status}\nbookie_ledger_dir_disk0_usage 96\n",
            content_type="text/plain",
        )


def shortage(report):
    """Returns the severity of the writable_bookies_low finding, or None if there is none."""
    return next(
        (finding["severity"] for finding in report["findings"] if finding["rule"] == "writable_bookies_low"), None
    )


def active_errors(daemon):
    poll = json.loads(daemon.get("/api/v1/status")[1])["clusters"][0]["poll"]
    return " ".join(error["message"] for error in poll["errors"] if error["active"]) if poll else ""


@pytest.mark.parametrize(
    "count, fault, severity",
    [
        (1, DEAD, "warning"),
        (2, DEAD, "warning"),
        (2, {"status": 503}, "warning"),
        (2, {"status": 403}, None),
        (3, DEAD, None),
    ],
)
def test_scan_counts_unresponsive_bookies_as_down_only_if_another_bookie_responds(
    broker, bookies, count, fault, severity
):
    """There are three bookies, and the ensemble size is 2. A scan sees no write fail, so it does not page."""
    for bookie in bookies[:count]:
        bookie.override(".*", **fault)
    assert shortage(scan(broker.url, **urls_of(bookies)).json()) == severity
    checked = run("check", broker.url, *options(urls_of(bookies)))
    assert (checked.code, checked.out.count("FAIL  bookie")) == (1, count), checked


def test_blocked_metrics_ports_do_not_page(broker, bookies):
    ids = [f"bookie-{i}:3181" for i in range(3)]
    broker.override(TOPOLOGY["bookies"], body=json.dumps({"bookies": [{"bookieId": one} for one in ids]}))
    bookies[0].list_as_registered(*ids)
    urls = urls_of(bookies) | {f"clusters.0.bookies.urls.{i}": refusing_url() for i in (1, 2)}
    assert "critical" not in {finding["severity"] for finding in scan(broker.url, **urls).json()["findings"]}


class FailingTopic(Topic):
    """While `fails` is true, it receives messages and stores none."""

    fails = False
    received = 0

    def broker_stats(self):
        self.received += self.fails
        stats = super().broker_stats()
        return stats | {"msgInCount": stats["msgInCount"] + self.received}


def test_silent_bookies_are_a_warning_until_writes_fail(broker, bookies, serve):
    topic = FailingTopic("orders", Subscription("live", consumers=1))
    broker.topics = [topic]
    broker.stats_seconds = 1
    daemon = serve(broker.url, overrides=urls_of(bookies))
    daemon.wait_total(2, "tidemark_bookie_state")
    for bookie in bookies:
        bookie.override(".*", **DEAD)
    wait_until(lambda: shortage(daemon.findings()) == "warning", "no topic has grown since the bookies went silent")
    topic.fails = True
    wait_until(lambda: shortage(daemon.findings()) == "critical", "a topic has received messages without growing")
    assert daemon.total("tidemark_finding", rule="writable_bookies_low", severity="critical", cause="unconfirmed") == 1
    assert daemon.values("tidemark_bookie_state") == []
    assert {bookie["status"] for bookie in json.loads(daemon.get("/api/v1/bookies")[1])["bookies"]} == {
        "not_responding"
    }
    for bookie in bookies:
        bookie.clear_overrides()
    wait_until(lambda: not shortage(daemon.findings()), "the finding resolves")


def test_disk_page_holds_through_a_restart_while_the_metrics_port_is_blocked(broker, bookies, serve, tmp_path):
    broker.topics = [AgedTopic("orders", Subscription("gone", backlog=120, idle_days=30))]
    for bookie in bookies:
        bookie.usage = [75]
        bookie.configuration["diskUsageThreshold"] = "0.8"

    def start():
        daemon = serve(broker.url, overrides=urls_of(bookies), state__path=tmp_path / "state")
        daemon.wait_total(2, "tidemark_finding", rule="disk_full_forecast", severity="critical")
        return daemon

    before = start()
    dates = before.values("tidemark_bookie_full_timestamp_seconds")
    before.end()
    for bookie in bookies:
        bookie.override(".*", **DEAD)
    after = start()
    assert after.values("tidemark_bookie_up") == [0, 0, 0]
    assert after.values("tidemark_bookie_full_timestamp_seconds") == pytest.approx(dates, abs=3600)


def test_fewer_listed_bookies_than_the_ensemble_size_is_critical(broker, bookies):
    broker.override(TOPOLOGY["bookies"], body=json.dumps({"bookies": [{"bookieId": "127.0.0.1:3181"}]}))
    assert shortage(scan(broker.url, clusters__0__bookies__metrics_port=bookies[0].port).json()) == "critical"


def test_healthy_bookies_get_no_query_of_the_metadata_store(broker, bookies):
    scan(broker.url, **urls_of(bookies))
    assert all(bookie.requests and not bookie.requests_to(STORE_QUERIES) for bookie in bookies)


@pytest.mark.parametrize("witness", ["bookies", "broker"])
def test_metadata_store_outage_is_reported_and_bookies_get_no_request_that_needs_the_store(broker, bookies, witness):
    if witness == "bookies":
        set_status(bookies, -1)
    else:
        broker.override(TOPOLOGY["tenants"], **server_error("KeeperErrorCode = ConnectionLoss for /admin/policies"))
    bookies[0].override(".*", **DEAD)
    for command in "scan", "check":
        result = run(command, broker.url, *options({**urls_of(bookies), "poll.ledger_list_interval": "1h"}))
        assert result.code == 1 and "The metadata store appears to be down" in " ".join(result.out.split()), result
    assert not any(bookie.requests_to(STORE_QUERIES) for bookie in bookies)


def test_hanging_metadata_requests_suggest_checking_the_metadata_store(broker):
    broker.override(".*/internal-info", hang=True)
    result = run("scan", broker.url, "--fail-on", "never", "--set", "poll.request_timeout=2s")
    assert result.code == 4 and "First, check the metadata store" in result.out, result


@pytest.mark.parametrize("dead", [0, 1], ids=["ledger list", "bookie list"])
def test_bookie_request_that_needs_the_metadata_store_is_not_repeated_after_a_timeout(broker, bookies, serve, dead):
    for bookie in bookies:
        bookie.override(STORE_QUERIES, hang=True)
    for bookie in bookies[:dead]:
        bookie.override(".*", **DEAD)
    daemon = serve(broker.url, overrides=urls_of(bookies), poll__request_timeout="1s", poll__ledger_list_interval="1h")
    wait_until(lambda: daemon.log_lines("The metadata store appears to be down"), "the cause is logged")
    daemon.wait_polls(3)
    assert sorted(len(bookie.requests_to(STORE_QUERIES)) for bookie in bookies) == [0, 0, 1 + dead]


@pytest.mark.parametrize(
    "path, fault",
    [
        (".*/internal-info", server_error(NO_BOOKIES)),
        (".*/internal-info", {"status": 500}),
        (TOPOLOGY["topics"], {"status": 503}),
    ],
    ids=["reason", "no reason", "topic list"],
)
def test_unreadable_topic_is_reported_as_not_read_rather_than_empty_or_missing(broker, bookies, path, fault):
    broker.loaded = ["payments"]
    broker.override(path, **fault)
    set_status(bookies, 0)
    cluster = [broker.url, *options(urls_of(bookies))]
    table = run("scan", *cluster).out
    assert (
        "in topics that could not be fully read" in table
        and "remainder" not in table
        and "#if-topics-cannot-be-read" in table
    )
    assert (f"500, {NO_BOOKIES} " in " ".join(run("scan", *cluster, "--all").out.split())) == ("body" in fault)
    for result in run("explain", "acme/shop/orders", "gone", *cluster), run("plan", *cluster, "--subscription", "gone"):
        assert result.code == 3 and "bookies are read-only" in result.err and "no subscription" not in result.err, (
            result
        )


def test_storage_is_unknown_rather_than_zero_if_no_topic_can_be_read(broker, bookies, serve):
    broker.loaded = []
    broker.override(".*/internal-info", status=500)
    result = scan(broker.url, **urls_of(bookies))
    storage = result.json()["storage"]
    assert (
        result.code,
        storage["topic_bytes"],
        storage["disks"]["topic_bytes"],
        storage["disks"]["remainder_bytes"],
    ) == (4, None, None, None)
    assert "0 B" not in run("scan", broker.url, *options(urls_of(bookies))).out
    daemon = serve(broker.url, overrides=urls_of(bookies))
    daemon.wait_ready()
    assert daemon.values("tidemark_disk_used_bytes") == []
    assert daemon.get(f"/api/v1/subscription?topic={topic_name('orders')}&subscription=gone")[0] == 503


def test_scan_gives_up_on_a_namespace_that_hangs_and_reads_the_others(broker):
    broker.loaded = []
    broker.topics = [Topic(f"t{i}", ns="acme/hung") for i in range(100)]
    broker.topics.append(Topic("orders", Subscription("gone", backlog=120), parked=True))
    broker.override(".*/hung/.*/internal-info", hang=True)
    result = scan(broker.url, poll__request_timeout="3s")
    assert ("orders", "gone") in states(result.json()) and "100 topics could not be read completely" in result.err, (
        result
    )
    assert len(broker.requests_to(".*/hung/.*/internal-info")) <= 25


def break_change_events(broker, **fault):
    """Gives the broker 20 unloaded topics in a namespace whose __change_events topic fails to load."""
    broker.loaded = []
    broker.topics = [
        Topic("__change_events"),
        *(Topic(f"t{i}", Subscription("gone", backlog=120), parked=True) for i in range(20)),
    ]
    broker.override(".*/__change_events/internalStats", **server_error(NO_BOOKIES), **fault)


def test_scan_waits_for_one_timeout_in_a_namespace_whose_change_events_cannot_be_loaded(broker):
    break_change_events(broker)
    broker.override(USER_TOPIC_INFO, hang=True)
    result = scan(broker.url, poll__request_timeout="2s")
    assert "20 topics could not be read completely" in result.err and NO_BOOKIES in result.err, result
    assert len(broker.requests_to(USER_TOPIC_INFO)) <= 2  # the initial concurrency


def test_scan_reads_the_topics_that_respond_although_change_events_cannot_be_loaded(broker):
    break_change_events(broker)
    assert len(states(scan(broker.url).json())) == 20


def test_scan_retries_timeouts_once_change_events_has_loaded(broker):
    break_change_events(broker, times=1)
    broker.override(USER_TOPIC_INFO, hang=True, times=2)
    assert len(states(scan(broker.url, poll__request_timeout="2s").json())) == 20


@pytest.mark.parametrize("readable, code", [(1, 4), (4, 0)])
def test_exit_status_depends_on_the_share_of_evaluated_topics(broker, readable, code):
    broker.topics = [Topic(f"t{i}", Subscription("live", consumers=1)) for i in range(5)]
    broker.loaded = [topic.local for topic in broker.topics[:readable]]
    with Broker([]) as failed:
        failed.override(BROKER_STATS, status=503)
        broker.brokers = [broker.authority, failed.authority]
        assert scan(broker.url).code == code


def test_empty_plan_during_an_outage_is_not_a_success(broker, bookies):
    broker.loaded = []
    broker.override(".*/internal-info", **server_error(NO_BOOKIES))
    set_status(bookies, 0)
    assert run("plan", broker.url, *options(urls_of(bookies))).code == 4


def test_bookie_configuration_is_read_again_when_the_bookie_becomes_writable(broker, bookies, serve):
    set_status(bookies, 0)
    daemon = serve(broker.url, overrides=urls_of(bookies))
    daemon.wait_polls(2)
    bookies[0].clear_overrides()
    daemon.wait_polls(3)
    assert [len(bookie.requests_to(".*/server_config")) for bookie in bookies] == [2, 1, 1]


@pytest.mark.parametrize(
    "topics, message", [(2, "The reclaimable space is unknown"), (3, "The metadata store appears to be down")]
)
def test_scan_that_cannot_read_any_cursor_position_exits_with_4(broker, topics, message):
    broker.topics = [Topic(f"t{i}", Subscription("gone", backlog=120)) for i in range(topics)]
    broker.loaded = [topic.local for topic in broker.topics]
    broker.override(".*/internal(Stats|-info).*", status=500)
    result = run("scan", broker.url)
    assert result.code == 4 and message in result.out, result


def test_scan_that_reaches_no_bookie_reports_no_shortage_even_if_the_state_file_knows_them(
    broker, bookies, serve, tmp_path
):
    daemon = serve(broker.url, overrides=urls_of(bookies), state__path=tmp_path / "state")
    daemon.wait_polls(2)
    daemon.end()
    for bookie in bookies:
        bookie.override(".*", **DEAD)
    assert shortage(scan(broker.url, state__path=tmp_path / "state", **urls_of(bookies)).json()) is None


def test_status_shows_a_state_file_that_cannot_be_written(broker, serve, tmp_path):
    folder = tmp_path / "state"
    daemon = serve(broker.url, state__path=folder)
    daemon.wait_polls(2)
    assert active_errors(daemon) == ""
    folder.rename(tmp_path / "moved")
    folder.touch()
    wait_until(lambda: "Cannot write the state file" in active_errors(daemon), "the status has the error")
    folder.unlink()
    (tmp_path / "moved").rename(folder)
    wait_until(lambda: not active_errors(daemon), "the error ends")
