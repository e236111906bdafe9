"""A URL with several hosts uses the next one when a host is down."""

import contextlib
import json
import socket

import pytest
import yaml

from integration.daemon.cleanup.plan_file import Cleanup, abandoned
from support.fake_broker import BROKER_STATS, Broker, Override, Subscription, Topic, refusing_url, topic_path
from support.program import FAST, Daemon, options, run, scan, states
from support.security import Authority
from support.waiting import wait_until

REMOVAL = topic_path("orders", "subscription/gone")


def authority_of(url):
    return url.partition("://")[2]


def joined(first, *others):
    return ",".join([first, *map(authority_of, others)])


@contextlib.contextmanager
def dead_host(fault):
    """Yields a URL that refuses connections, lets them time out, or accepts them and never responds."""
    if fault == "refuses":
        yield refusing_url()
        return
    with socket.socket() as server, socket.socket() as filler:
        server.bind(("127.0.0.1", 0))
        server.listen(0 if fault == "drops" else 64)
        if fault == "drops":
            filler.connect(server.getsockname())  # Linux ignores further connections once the queue is full.
        yield f"http://127.0.0.1:{server.getsockname()[1]}"


def stop(broker):
    """Refuses new connections, and closes an open one at its next request."""
    broker.override(".*", raw=b"")
    broker.__exit__()


def write_plan(cleanup, *arguments):
    result = run("plan", *arguments, "--out", cleanup.file, *options(FAST))
    assert result.code == 0, result
    cleanup.edit("approved: false", "approved: true")
    return yaml.safe_load(cleanup.file.read_text())


@pytest.fixture
def cleanup(broker, tmp_path):
    return Cleanup(broker, tmp_path)


@pytest.fixture
def first(broker):
    """A second way into the cluster of `broker`, like another Pulsar proxy."""
    with Broker(broker.topics) as running:
        running.brokers = broker.brokers = ["broker.invalid:8080"]
        yield running


@pytest.mark.parametrize("fault", ["refuses", "drops", "hangs"])
def test_scan_skips_hosts_that_are_down(broker, fault):
    with dead_host(fault) as a, dead_host(fault) as b:
        result = scan(joined(a, b, broker.url), "--strict", "--fail-on", "never", poll__request_timeout="2s")
    assert (result.code, result.err) == (0, ""), result
    assert states(result.json())["orders", "gone"] == "abandoned"


def test_scan_skips_a_host_that_is_unavailable(broker, first):
    first.override(".*", status=503, body="")
    result = scan(joined(first.url, broker.url), "--strict", "--fail-on", "never")
    assert (result.code, result.err) == (0, ""), result


def test_later_hosts_get_no_request_while_the_first_responds(broker, first):
    assert scan(joined(first.url, broker.url)).code == 1
    assert broker.requests == []


def test_every_command_and_source_of_the_url_uses_the_next_host(broker, tmp_path):
    url = joined(refusing_url(), broker.url)
    conf, config, recording = tmp_path / "client.conf", tmp_path / "tidemark.yml", tmp_path / "recording"
    conf.write_text(f"webServiceUrl={url}/\n")
    config.write_text(json.dumps({"clusters": [{"url": url}]}))
    for source in ([url], ["--client-conf", conf], ["--config", config]):
        result = run("check", *source, *options(FAST))
        assert result.code == 0 and "FAIL" not in result.out, result
    assert run("record", url, "--out", recording, *options(FAST)).code == 0
    assert states(run("replay", recording, "--format", "json").json())["orders", "gone"] == "abandoned"


def test_check_skips_a_host_that_hangs(broker):
    with dead_host("hangs") as hanging:
        result = run("check", joined(hanging, broker.url), *options(FAST), "--set", "poll.request_timeout=2s")
    assert result.code == 0 and "FAIL" not in result.out, result


def test_next_host_gets_the_token_over_tls(tmp_path):
    ca = Authority(tmp_path)
    (tmp_path / "token").write_text("secret")
    with Broker(token="secret", tls=ca.server()) as broker:
        url = joined(refusing_url().replace("http:", "https:"), broker.url)
        result = scan(url, "--ca-file", ca.path, "--token-file", tmp_path / "token")
    assert (result.code, result.err) == (1, ""), result


@pytest.mark.parametrize("fault", ["refuses", "hangs"])
def test_error_names_every_host_if_all_are_down(fault):
    with dead_host(fault) as a, dead_host(fault) as b:
        result = scan(joined(a, b), poll__request_timeout="1s")
    assert (result.code, result.out, len(result.err.splitlines())) == (3, "", 1), result
    assert f"GET {a}/" in result.err and f"GET {b}/" in result.err, result


def test_no_other_host_answers_for_a_listed_broker_that_is_down(broker):
    down = refusing_url()
    broker.brokers = [authority_of(down), broker.authority]
    result = scan(joined(down, broker.url), "--strict", "--fail-on", "never")
    assert result.code == 4 and authority_of(down) in result.err, result
    assert states(result.json())["orders", "gone"] == "abandoned"
    assert len(broker.requests_to(BROKER_STATS)) == 1


@pytest.mark.parametrize("fault", ["stops", "hangs"])
def test_daemon_moves_on_when_its_host_goes_down(broker, first, serve, fault):
    daemon = serve(joined(first.url, broker.url), poll__request_timeout="2s")
    daemon.wait_states(gone="abandoned")
    if fault == "stops":
        stop(first)
    else:
        first.override(".*", hang=True)
    broker.topics[0].subscriptions[0].consumers = 1
    wait_until(lambda: broker.requests_to(BROKER_STATS), "a request to the second host")
    wait_until(lambda: states(daemon.findings())["orders", "gone"] != "abandoned", "the consumer is seen")
    wait_until(lambda: daemon.total("tidemark_up") == 1, "a complete poll")


def test_state_file_is_named_after_the_first_host_whichever_responds(broker, first, cleanup, tmp_path):
    state, url = tmp_path / "state", joined(first.url, broker.url)
    with Daemon(first.url, state__path=str(state)) as daemon:
        daemon.wait_total(0, "tidemark_state_last_write_timestamp_seconds")
    stop(first)
    with Daemon(url, state__path=str(state)) as daemon:
        daemon.wait_total(0, "tidemark_state_last_write_timestamp_seconds")
        assert daemon.log_lines("No state file") == []
    assert [file for file in state.iterdir() if str(broker.port) in file.name] == []
    write_plan(cleanup, url, "--state", state)
    cleanup.apply(removed=1)


def test_plan_records_all_hosts_for_the_cleanup(broker, first, cleanup):
    url = joined(first.url, broker.url)
    assert write_plan(cleanup, url)["url"] == url
    stop(first)
    cleanup.apply(removed=1)
    assert broker.removed == [("orders", "gone")]


@pytest.mark.parametrize("source", ["--client-conf", "--config"])
def test_plan_with_only_the_first_host_is_applied_through_the_others(broker, first, cleanup, tmp_path, source):
    url, file, token = joined(first.url, broker.url), tmp_path / "settings", tmp_path / "token"
    token.write_text("secret")
    cluster = {"url": url, "auth": {"token_file": str(token)}}
    file.write_text(f"webServiceUrl={url}" if source == "--client-conf" else json.dumps({"clusters": [cluster]}))
    write_plan(cleanup, source, file)
    cleanup.edit(url, first.url)
    stop(first)
    cleanup.apply(*([source, file] if source == "--client-conf" else []), removed=1)


def test_configured_credentials_do_not_reach_a_host_that_was_added(broker, first, cleanup, tmp_path):
    config, conf, token = tmp_path / "tidemark.yml", tmp_path / "client.conf", tmp_path / "token"
    token.write_text("secret")
    config.write_text(json.dumps({"clusters": [{"url": first.url, "auth": {"token_file": str(token)}}]}))
    conf.write_text(f"webServiceUrl={joined(broker.url, first.url)}")
    write_plan(cleanup, "--config", config, "--client-conf", conf)
    assert run("scan", "--config", config, joined(broker.url, first.url)).code == 2
    cleanup.edit(first.url, joined(broker.url, first.url))
    result = cleanup.run("--apply", "--yes")
    assert result.code == 2 and "go only to its own URL" in result.err, result
    assert broker.requests == []


def test_removal_that_was_sent_is_not_repeated_on_the_next_host(broker, first, cleanup):
    write_plan(cleanup, joined(first.url, broker.url))

    def fail_during_the_removal(_path):
        return Override(raw=b"") if first.methods != {"GET"} else None

    first.choose_fault = fail_during_the_removal
    cleanup.apply(failed=1)
    assert len(first.requests_to(REMOVAL)) == 1
    assert "DELETE" not in broker.methods


def test_removal_that_found_no_connection_goes_to_the_next_host(broker, first, cleanup):
    broker.topics[:] = [Topic("orders", abandoned("gone"), abandoned("lost"), Subscription("live", consumers=1))]
    write_plan(cleanup, joined(first.url, broker.url))
    cleanup.edit("approved: false", "approved: true")

    def stop_after_one_removal(path):
        if first.methods == {"GET"}:
            return None
        first.remove(path)
        first.__exit__()
        return Override(raw=b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")

    first.server.RequestHandlerClass.protocol_version = "HTTP/1.0"  # so that no open connection outlives the server
    first.choose_fault = stop_after_one_removal
    cleanup.apply(removed=2)
    assert len(broker.removed) == 1 and len(first.requests_to(".*/subscription/[^/]+")) == 1
