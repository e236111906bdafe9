"""Every command works through a proxy, through a load balancer and as a tenant admin, without loading topics."""

import json
import time

import pytest

from support.fake_broker import BROKER_STATS, DAY, TOPOLOGY, Broker, Subscription, Topic, iso, refusing_url, topic_path
from support.program import FAST, options, run, scan, states
from support.waiting import wait_until

EXPECTED = {
    ("orders", "gone"): "abandoned",
    ("orders", "live"): "ok",
    ("payments", "billing"): "ok",
    ("archive", "old"): "abandoned",
}
STATS = "(stats|internalStats)"
DENIED = {"status": 401, "body": '{"reason":"This operation requires super-user access"}'}


class UnloadedTopic(Topic):
    def __init__(self, *arguments, **keywords):
        super().__init__(*arguments, parked=True, **keywords)

    def internal_info(self):
        return {**super().internal_info(), "modificationDate": iso(time.time() - 50 * DAY)}


def restrict(broker, mode):
    """Makes `broker` behave as in the given access mode. Returns the arguments that this mode needs."""
    broker.topics.append(UnloadedTopic("archive", Subscription("old", backlog=120)))
    broker.loaded = ["orders", "payments"]
    if mode == "proxy":
        broker.brokers = [refusing_url().removeprefix("http://") for _ in range(2)]
    if mode != "tenant-admin":
        return []
    for path in (
        BROKER_STATS,
        *(TOPOLOGY[name] for name in ("clusters", "runtime_configuration", "brokers", "bookies", "tenants")),
    ):
        broker.override(path, **DENIED)
    return ["--tenant", "acme"]


def redirect(broker, topic, owner, suffix="?authoritative=false", **fault):
    for endpoint in ("stats", "internalStats"):
        path = topic_path(topic, endpoint)
        broker.override(path, status=307, body="", location=owner + path + suffix, **fault)


@pytest.mark.parametrize("mode", ["direct", "proxy", "tenant-admin"])
def test_every_command_detects_the_mode(broker, serve, tmp_path, mode):
    tenant = restrict(broker, mode)
    arguments = [broker.url, *tenant, *options({**FAST, "poll.interval": "60s"})]
    result = run("scan", *arguments, "--format", "json", "--strict", "--fail-on", "never")
    assert (result.code, states(result.json())) == (0, EXPECTED), result
    assert [f"access mode: {mode}" in line for line in result.err.splitlines()] == [True] * (mode != "direct")

    result = run("check", *arguments)
    assert result.code == 0 and f"access mode: {mode}" in result.out, result
    assert ("cannot see: the health of individual brokers" in result.out) == (mode != "direct")
    assert ("cannot see: tenants other than acme" in result.out) == bool(tenant)

    result = run("plan", *arguments, "--format", "json")
    assert result.code == 0 and '"gone"' in result.out and '"billing"' not in result.out, result

    assert run("record", *arguments, "--out", tmp_path / "recording").code == 0
    assert states(run("replay", tmp_path / "recording", "--format", "json").json()) == EXPECTED

    daemon = serve(broker.url, arguments=tenant, poll__topology_interval="300ms")
    daemon.wait_states(gone="abandoned", old="abandoned", live="ok")
    daemon.wait_polls(2)
    wait_until(
        lambda: (daemon.total("tidemark_up"), daemon.values("tidemark_broker_up").count(0)) == (1, 0), "a complete poll"
    )
    assert daemon.log_lines(" warning ") == []
    assert len(daemon.log_lines(f"mode={mode}")) == (mode != "direct")
    assert broker.requests_to(topic_path("archive", STATS)) == []


@pytest.mark.parametrize("arguments, advice", [([], "--tenant"), (["--tenant", "typo"], "namespaces/typo")])
def test_tenant_admin_must_name_the_right_tenant(broker, arguments, advice):
    restrict(broker, "tenant-admin")
    result = scan(broker.url, *arguments)
    assert (result.code, result.out, len(result.err.splitlines())) == (3, "", 1) and advice in result.err, result


@pytest.mark.parametrize(
    "suffix, state", [("", "abandoned"), ("?authoritative=false", "abandoned"), ("/login", "unknown")]
)
def test_tenant_admin_follows_only_redirects_that_keep_the_path(broker, suffix, state):
    restrict(broker, "tenant-admin")
    with Broker() as other:
        redirect(broker, "orders", other.url, suffix)
        assert states(scan(broker.url, "--namespace", "acme/shop").json())["orders", "gone"] == state
        assert bool(other.requests) == (state == "abandoned")


@pytest.mark.parametrize("mode", ["direct", "proxy"])
def test_redirect_to_a_host_that_is_not_in_the_broker_list_is_not_followed(broker, mode):
    restrict(broker, mode)
    with Broker() as stranger:
        redirect(broker, "orders", stranger.url)
        result = scan(broker.url)
        assert "not a broker of this cluster" in result.err and stranger.requests == [], result


def test_load_balancer_is_retried_until_it_selects_the_owner(broker):
    restrict(broker, "proxy")
    redirect(broker, "orders", f"http://{broker.brokers[0]}", times=5)
    result = scan(broker.url, "--fail-on", "never")
    assert (result.code, states(result.json())) == (0, EXPECTED), result
    # With this parameter, a broker would take over an unowned bundle.
    assert not [path for path, _ in broker.requests if "authoritative" in path]


def test_check_succeeds_once_the_load_balancer_selects_the_owner(broker):
    restrict(broker, "proxy")
    redirect(broker, "orders", f"http://{broker.brokers[0]}", times=5)
    result = run("check", broker.url, *options({**FAST, "poll.interval": "60s"}))
    assert result.code == 0 and "FAIL" not in result.out, result


def test_check_accepts_dropped_connections_that_a_retry_resolves(broker):
    broker.override("/admin/v2/namespaces/acme/shop", raw=b"", times=2)
    result = run("check", broker.url, *options({**FAST, "poll.interval": "60s"}))
    assert result.code == 0 and "FAIL" not in result.out, result


def test_check_fails_if_every_connection_for_one_topic_is_dropped(broker):
    restrict(broker, "proxy")
    broker.override(topic_path("orders", "internal-info"), raw=b"")
    result = run("check", broker.url, *options({**FAST, "poll.interval": "60s"}))
    assert result.code == 1 and "FAIL  topic internal info" in result.out, result


@pytest.mark.parametrize("topics, is_limited", [("orders", True), (".*", False)])
def test_check_limits_the_impact_to_the_topics_that_failed(broker, topics, is_limited):
    restrict(broker, "proxy")  # In this mode, the internal info of every topic is requested.
    broker.override(topic_path(topics, "internal-info"), status=502)
    result = run("check", broker.url, *options({**FAST, "poll.interval": "60s"}))
    assert result.code == 1 and "FAIL  topic internal info" in result.out, result
    assert ("only for the resources whose request failed" in result.out) == is_limited, result


def test_check_reports_every_endpoint_whose_connections_are_dropped(broker):
    restrict(broker, "proxy")
    broker.override(topic_path("archive", "internal-info"), raw=b"")
    broker.override(topic_path("orders", "stats"), raw=b"")
    result = run("check", broker.url, *options({**FAST, "poll.interval": "60s"}))
    assert "FAIL  topic internal info" in result.out and "FAIL  topic stats" in result.out, result


def test_check_retries_after_its_time_limit(broker):
    broker.override("/admin/v2/namespaces/acme/shop", status=503, delay=5, times=1)
    result = run("check", broker.url, *options({**FAST, "poll.interval": "60s", "poll.request_timeout": "30s"}))
    assert result.code == 0 and "FAIL" not in result.out, result


def test_scan_through_a_port_forward_reports_topics_of_other_brokers_as_unknown(broker):
    restrict(broker, "proxy")
    redirect(broker, "orders", f"http://{broker.brokers[0]}")
    result = scan(broker.url, "--fail-on", "never")
    assert result.code == 4 and "use the Pulsar proxy's URL" in result.err, result
    assert states(result.json()) == {**EXPECTED, ("orders", "gone"): "unknown", ("orders", "live"): "unknown"}
    result = run("check", broker.url, *options({**FAST, "poll.interval": "60s"}))
    assert (
        result.code == 1 and "FAIL  topic internal stats" in result.out and "use the Pulsar proxy's URL" in result.out
    ), result


@pytest.mark.parametrize("mode", ["direct", "proxy", "tenant-admin"])
def test_subscriptions_of_an_unreachable_broker_are_listed_as_unverified(broker, tmp_path, mode):
    pods = [f"cache-7f9c6bd8d4-{pod}" for pod in ("x2k9p", "b7qzm")]
    broker.topics = [
        broker.topics[1],
        Topic("far", *(Subscription(name, backlog=120) for name in pods), first_ledger=500),
    ]
    target = [broker.url, *restrict(broker, mode), *options({**FAST, "poll.interval": "60s"})]
    broker.topics.pop()  # the unloaded topic
    other = refusing_url().removeprefix("http://")
    broker.brokers = [broker.brokers[0] if mode == "proxy" else broker.authority, other]
    redirect(broker, "far", f"http://{other}")

    rows = [
        row
        for row in run("scan", *target, "--format", "json").json()["cursors"]
        if row["evidence_facts"].get("unverified")
    ]
    assert {row["cursor"]: row["state"] for row in rows} == dict.fromkeys(pods, "unknown")
    assert all(
        row["backlog_age_seconds"] > DAY and row["evidence_facts"]["stored_backlog_bytes"] >= 120 * Topic.SIZE
        for row in rows
    )
    table = run("scan", *target, "--all").out
    assert (
        any("(unverified)" in line and "cache-*" in line for line in table.splitlines()) and "unloaded" not in table
    ), table
    assert "cursors:" not in run("plan", *target, "--subscription", "cache-*").out.partition("skipped:")[0]
    assert "without a consumer" not in table
    run("record", *target, "--out", tmp_path / "recording")
    assert "\nunverified " in run("replay", tmp_path / "recording").out


@pytest.mark.parametrize("mode", ["direct", "proxy", "tenant-admin"])
def test_missing_prometheus_does_not_change_the_result(broker, mode):
    result = scan(broker.url, *restrict(broker, mode), "--fail-on", "never", "--prometheus", refusing_url())
    assert (result.code, states(result.json())) == (
        0,
        EXPECTED,
    ) and "cannot read history from Prometheus" in result.err, result


def test_brokers_that_become_reachable_end_proxy_mode_and_an_outage_does_not_restart_it(broker, serve):
    restrict(broker, "proxy")
    unreachable = broker.brokers
    daemon = serve(broker.url, poll__topology_interval="300ms")
    daemon.wait_states(gone="abandoned")
    with Broker() as first, Broker(topics=[]) as second:
        broker.brokers = [first.authority, second.authority]
        wait_until(lambda: daemon.log_lines("mode=direct"), "direct mode")
        daemon.wait_states(gone="abandoned", live="ok")
        broker.brokers = unreachable
        wait_until(lambda: daemon.total("tidemark_up") == 0, "the outage is reported")
    before = len(broker.requests_to(f".*/{STATS}"))
    daemon.wait_polls(3)
    assert (daemon.total("tidemark_up"), len(broker.requests_to(f".*/{STATS}"))) == (0, before)


@pytest.mark.parametrize("fault", [{"status": 503}, {"hang": True}])
def test_overloaded_brokers_do_not_cause_per_topic_requests(broker, fault):
    with Broker() as first, Broker() as second:
        broker.brokers = [first.authority, second.authority]
        for overloaded in (first, second):
            overloaded.override(BROKER_STATS, **fault)
        assert scan(broker.url, poll__broker_stats_idle_timeout="500ms").code == 3
    assert broker.requests_to(f".*/{STATS}") == []


def test_proxy_mode_reads_every_topic_over_several_polls_and_reports_a_later_outage(broker, serve):
    broker.topics = [Topic(f"t{i}", Subscription(f"s{i}", backlog=120, idle_days=30)) for i in range(12)]
    restrict(broker, "proxy")
    daemon = serve(broker.url, poll__interval="100ms", poll__topic_requests_per_second="30")
    daemon.wait_states(**{f"s{i}": "abandoned" for i in range(12)})
    broker.override(".*", status=403)
    daemon.wait_states(s0="unknown", old="unknown")
    wait_until(lambda: daemon.total("tidemark_up") == 0, "the outage is reported")


def test_proxy_mode_reads_a_topic_with_a_warning_out_of_turn(broker, serve):
    broker.topics = [Topic(f"t{i:02}", Subscription("live", consumers=1)) for i in range(30)]
    broker.topics.append(Topic("orders", Subscription("gone", backlog=120, idle_days=30)))
    restrict(broker, "proxy")
    daemon = serve(
        broker.url, poll__interval="100ms", poll__topology_interval="200ms", poll__topic_requests_per_second="30"
    )
    daemon.wait_states(gone="abandoned")

    def reads(topic):
        return len(broker.requests_to(topic_path(topic, "stats")))

    before = reads("orders"), reads("t15")
    wait_until(lambda: reads("t15") >= before[1] + 2, "the other topics are still read in rotation")
    assert reads("orders") >= before[0] + 4


def test_live_topic_that_starts_to_look_unloaded_is_still_read(broker, serve):
    restrict(broker, "proxy")
    daemon = serve(broker.url)
    daemon.wait_states(billing="ok")
    broker.topics[1] = UnloadedTopic("payments", *broker.topics[1].subscriptions, first_ledger=20)
    before = len(broker.requests_to(topic_path("payments", "stats")))
    wait_until(lambda: len(broker.requests_to(topic_path("payments", "stats"))) > before + 2, "more stats requests")
    daemon.wait_states(billing="ok")


@pytest.mark.parametrize("loaded", [["orders"], []])
def test_metadata_is_read_from_a_broker_that_owns_the_namespace(loaded):
    """Any other broker would keep a reader on __change_events, and load the bundle when the owner stops."""
    topics = [
        Topic("orders", Subscription("gone", backlog=120, idle_days=30), parked=not loaded),
        UnloadedTopic("__change_events", Subscription("__compaction")),
        UnloadedTopic("archive", Subscription("old", backlog=120)),
    ]
    with (
        Broker([*topics, Topic("busy", ns="acme/other")]) as seed,
        Broker([*topics, Topic("idle", ns="acme/other")]) as owner,
    ):
        seed.brokers, seed.loaded, owner.loaded = [seed.authority, owner.authority], ["busy"], ["idle", *loaded]
        seed.override(topic_path("__change_events", "stats"), body=json.dumps({"ownerBroker": owner.authority}))
        assert states(scan(seed.url).json())["archive", "old"] == "abandoned"
        assert seed.requests_to(topic_path("(orders|archive)", "internal-info")) == []


@pytest.mark.parametrize("mode", ["direct", "proxy"])
class TestUnloadedNamespace:
    PRELOAD = topic_path("__change_events", "internalStats", "acme/cold")
    INFO = topic_path("Logs", "internal-info", "acme/cold")

    @pytest.fixture(autouse=True)
    def namespace(self, broker, mode):
        restrict(broker, mode)
        events = UnloadedTopic("__change_events", Subscription("__compaction"), ns="acme/cold")
        broker.topics += [events, UnloadedTopic("Logs", Subscription("old", backlog=120), ns="acme/cold")]
        broker.override(
            self.PRELOAD,
            pieces=lambda _: [
                json.dumps({**events.internal_stats(), "lastLedgerCreatedTimestamp": iso(time.time())}).encode()
            ],
        )

    @pytest.mark.parametrize("arguments", [[], ["--topic", "acme/cold/Logs"]])
    def test_change_events_topic_is_loaded_before_the_metadata_request_and_the_load_is_reported(
        self, broker, arguments
    ):
        result = scan(broker.url, *arguments)
        assert states(result.json())["Logs", "old"] == "abandoned" and "load 1 topic," in result.err, result
        assert [path for path, _ in broker.requests_to(f"{self.PRELOAD}|{self.INFO}")] == [self.PRELOAD, self.INFO]

    def test_topic_metadata_is_not_requested_if_the_change_events_topic_cannot_be_loaded(self, broker):
        broker.override(self.PRELOAD, status=503)
        result = scan(broker.url, "--strict", "--fail-on", "never")
        assert result.code == 4 and self.PRELOAD in result.err and broker.requests_to(self.INFO) == [], result

    def test_change_events_topic_is_not_loaded_on_pulsar_3(self, broker):
        broker.override(TOPOLOGY["version"], body="3.0.7")
        assert states(scan(broker.url).json())["Logs", "old"] == "abandoned"
        assert broker.requests_to(self.PRELOAD) == []

    def test_skip_unloaded_namespaces_leaves_their_topics_unread_and_unknown(self, broker):
        report = scan(broker.url, poll__skip_unloaded_namespaces="true").json()
        assert EXPECTED.items() <= states(report).items() and report["coverage"]["unknown"] >= 1
        assert broker.requests_to(f"{self.PRELOAD}|{self.INFO}") == []
