"""An instance that sees only some topics says so, and never says that nothing is urgent."""

import json
import re

import pytest

from support.fake_bookie import Bookie
from support.fake_broker import Broker, Subscription, Topic
from support.program import Daemon, options, parse_metrics, run

SHARD = "does not monitor the namespaces of the other shards."
SCOPES = {  # the settings of the cluster, and what the instance says that it leaves out
    "shard 0": ({"shards": 2, "shard": 0}, f"Shard 0 of 2 {SHARD}"),
    "shard 1": ({"shards": 2, "shard": 1}, f"Shard 1 of 2 {SHARD}"),
    "namespace list": ({"namespaces.exclude.0": "acme/billing"}, "Left out by clusters[].namespaces: acme/billing."),
    "tenant": ({"tenant": "acme"}, "Topics outside the tenant acme are left out."),
}
ALL_CLEAR = re.compile("urgent|has a warning")


@pytest.fixture
def healthy():
    """Yields the URL of a cluster with one namespace for each of two shards, and the settings for its bookie."""
    topics = [Topic("orders", Subscription("live", consumers=1), ns=ns) for ns in ("acme/shop", "acme/billing")]
    with Broker(topics) as broker, Bookie(20) as bookie:
        broker.configuration = {"managedLedgerDefaultWriteQuorum": "1"}
        yield broker.url, {"bookies.urls.0": bookie.url}


def overrides(settings):
    return {f"clusters.0.{key}": value for key, value in settings.items()}


def arguments(settings):
    return options(overrides(settings))


def screen(*command):
    return " ".join(run(*command).out.split())


@pytest.mark.parametrize("scope", SCOPES)
def test_scan_and_daemon_say_what_they_leave_out(healthy, scope):
    url, bookies = healthy
    settings, note = SCOPES[scope]
    assert ALL_CLEAR.search(screen("scan", url, *arguments(bookies)))
    text = screen("scan", url, *arguments(bookies | settings))
    assert not ALL_CLEAR.search(text) and text.count(note) == 1, text
    with Daemon(url, overrides=overrides(bookies | settings)) as daemon:
        daemon.wait_ready()
        answer = json.loads(daemon.get("/api/v1/overview")[1])["answer"]
        assert note in answer and not any(ALL_CLEAR.search(line) for line in answer), answer
        assert note in json.loads(daemon.get("/api/v1/status")[1])["clusters"][0]["poll"]["not_monitored"]
        assert note in daemon.findings()["storage"]["not_seen"]


@pytest.mark.parametrize(
    "recorded, replayed, note",
    [
        ({}, ["--namespace", "acme/shop"], "Topics outside the namespace acme/shop are left out."),
        (SCOPES["shard 0"][0], [], "The recording has only some of the cluster's topics."),
    ],
)
def test_replay_says_what_it_leaves_out(healthy, tmp_path, recorded, replayed, note):
    url, bookies = healthy
    run("record", url, *arguments(bookies | recorded), "--out", tmp_path / "recording")
    text = screen("replay", tmp_path / "recording", *replayed)
    assert not ALL_CLEAR.search(text) and note in text, text


@pytest.mark.parametrize("excluded", ["acme/absent", "acme/billing"])
def test_disk_near_its_limit_pages_whatever_the_namespace_list_leaves_out(healthy, excluded):
    url, _ = healthy
    with Bookie(91) as bookie:
        settings = {"bookies.urls.0": bookie.url, "namespaces.exclude.0": excluded}
        findings = run("scan", url, "--format", "json", *arguments(settings)).json()["findings"]
    assert [finding["severity"] for finding in findings if finding["rule"] == "disk_full_forecast"] == ["critical"]


def test_excluded_namespace_counts_as_remainder(healthy):
    url, bookies = healthy

    def parts(settings):
        samples = parse_metrics(run("scan", url, "--format", "prometheus", *arguments(bookies | settings)).out)
        return {labels["part"]: value for name, labels, value in samples if name == "tidemark_disk_used_bytes"}

    whole, selected = parts({}), parts(SCOPES["namespace list"][0])
    assert selected == {"topics": whole["topics"] / 2, "remainder": whole["remainder"] + whole["topics"] / 2}
