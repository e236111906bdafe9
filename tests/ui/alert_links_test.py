"""The link of every alert about the cluster opens its finding and its next step."""

import json
import re
import urllib.request

import pytest

from support.aged_topic import AgedTopic
from support.fake_bookie import Bookie
from support.fake_broker import TOPOLOGY, Subscription, Topic
from support.program import parse_metrics
from support.waiting import TIMEOUT, wait_until
from ui.alerts import ALERTS, link_of
from ui.browser import LEAK, api, assert_only_failed_requests, fragment
from ui.clusters import abandoned, bookie_settings
from ui.proxy import Proxy

FINDING_ALERTS = [name for name, alert in ALERTS.items() if alert["group"] == "tidemark-findings"]


def rules_of(name):
    """Returns the rules whose findings fire the alert."""
    if name in ("TidemarkSubscriptionAbandoned", "TidemarkRemovalAnnounced", "TidemarkPartitionsUnread"):
        return ["abandoned", "suspect"]  # These alerts read no finding.
    return "|".join(re.findall(r'rule=~?"(.*?)"', ALERTS[name]["expr"])).split("|")


def finding_labels(url, rules):
    with urllib.request.urlopen(url + "metrics", timeout=TIMEOUT) as response:
        samples = parse_metrics(response.read().decode())
    return [labels for name, labels, _ in samples if name == "tidemark_finding" and labels["rule"] in rules]


def without_numbers(text):
    """Sizes and ages change between polls. A page shows words in backticks as code."""
    return re.sub(r"\d[\d.,]*( ?[kMG]?B\b|[dhms%])?\s*", "", " ".join(text.replace("`", "").split()))


def assert_link_opens(browser, name, url, labels):
    """Follows the alert's link for a real finding of the daemon at `url`."""
    place = {key: labels[key] for key in ("topic", "subscription") if key in labels}
    found = api(url, "findings/search", rule=labels["rule"], namespace=labels.get("pulsar_namespace", ""), **place)
    finding = next(
        one for one in found["findings"] if one["subject"] == labels.get("bookie", labels.get("broker", one["subject"]))
    )
    link = link_of(name, url, labels)
    browser.open(link)
    expected = [finding["summary"], finding["remedy"]]
    if "#/subscription?" in link and finding["rule"] in browser.texts("h1 .badge"):
        # This page explains the subscription's state at more length than the finding does.
        explanation = api(url, "subscription", **place)["explanation"]
        expected = [explanation["summary"], explanation["remedy"][0]]
    if "#/subscriptions?" in link:  # The largest member stands for its group.
        group = api(
            url, "findings/search", rule=labels["rule"], namespace=labels["pulsar_namespace"], group=labels["group"]
        )
        expected = [labels["group"], group["findings"][0]["summary"], group["findings"][0]["remedy"]]
    shown = without_numbers(browser.texts("#page")[0])
    for text in expected:
        assert text and without_numbers(text) in shown, link
    if "topic" in labels and re.search("#/(findings|topic)[?]", link):
        first = browser.texts(".findings li p")[0]
        assert labels["rule"] in first and labels["topic"].removeprefix("persistent://") in first, link


def staged_finding(name, demo):
    """Returns the labels and the API's entry for a finding about the kind of object that the alert's summary names."""
    summary = ALERTS[name]["annotations"]["summary"]
    rule = rules_of(name)[0]
    labels = {"pulsar_cluster": api(demo, "status")["clusters"][0]["name"], "rule": rule}
    finding = {"level": "cluster", "subject": labels["pulsar_cluster"], "namespace": None, "topic": None}
    if "$labels.bookie" in summary:
        emptiest = min(api(demo, "bookies")["bookies"], key=lambda bookie: bookie["disks"][0]["usage_ratio"])
        labels["bookie"] = emptiest["name"]
        finding.update(level="bookie", subject=emptiest["name"])
    elif "$labels.topic" in summary:
        labels.update(topic=LEAK["topic"], pulsar_namespace="shop/clicks")
        finding.update(level="topic", subject=LEAK["topic"], topic=LEAK["topic"], namespace="shop/clicks")
    finding.update(rule=rule, severity="warning", summary="The staged problem.", remedy="The staged next step.")
    finding.update(subscription=None, since_ms=None, evidence={}, count=1, min_pinned_bytes=0, group="")
    return labels, finding


def episodes_of(demo, rule):
    return {(one["subject"], one["since_ms"]) for one in api(demo, "findings/search", rule=rule)["findings"]}


def follow_real_findings(browser, demo, name):
    """Follows the link for each of the alert's rules that the demo has a finding of. Returns False if there is none."""
    real = {labels["rule"]: labels for labels in finding_labels(demo, rules_of(name))}
    for rule, labels in real.items():
        before = episodes_of(demo, rule)
        try:
            assert_link_opens(browser, name, demo, labels)
        except (AssertionError, StopIteration):
            if labels in finding_labels(demo, [rule]) and before <= episodes_of(demo, rule):
                raise
            # The demo keeps running. The finding has ended, and may have begun again.
            return follow_real_findings(browser, demo, name)
    return bool(real)


@pytest.mark.parametrize("name", FINDING_ALERTS)
def test_link_opens_the_finding_and_its_next_step(browser, demo, name):
    """If the demo has none of the alert's findings, a proxy adds one to the searches that it matches."""
    if follow_real_findings(browser, demo, name):
        return
    labels, finding = staged_finding(name, demo)

    def add_finding(path, parameters, document):
        if path == "api/v1/findings/search" and all(
            finding.get(key, value) == value for key, value in parameters.items()
        ):
            document["findings"].append(finding)
            document["total"] += 1

    with Proxy(demo) as proxy:
        proxy.edit = add_finding
        browser.open(link_of(name, proxy.url, labels))
        browser.wait_text(".findings li", "The staged problem. The staged next step.")
        browser.driver.get("about:blank")


def wait_for_finding(daemon, rule, severity):
    url = f"http://{daemon.address}/"
    labels = wait_until(
        lambda: next((one for one in finding_labels(url, [rule]) if one["severity"] == severity), None),
        f"{rule} is {severity}",
    )
    return url, labels


def test_admin_api_stall_opens_its_finding(browser, broker, show):
    broker.topics = [Topic(f"t{i}", Subscription("live", consumers=1)) for i in range(4)]
    daemon = show(broker.url, poll__request_timeout="500ms")
    daemon.wait_polls(2)
    broker.override(".*/internal(Stats|-info)", hang=True)
    url, labels = wait_for_finding(daemon, "admin_api_stall", "warning")
    assert_link_opens(browser, "TidemarkAdminApiStall", url, labels)
    browser.click("nav a", "Status")
    browser.wait_text(".card:has(h2) .findings", "admin_api_stall")


def test_no_spare_bookie_opens_its_finding(browser, broker, show):
    broker.configuration["managedLedgerDefaultEnsembleSize"] = "2"
    with Bookie(30) as first, Bookie(30) as second, Bookie(30) as drained:
        drained.read_only = True
        daemon = show(broker.url, url_settings=bookie_settings(first, second, drained))
        assert_link_opens(browser, "TidemarkBookieLost", *wait_for_finding(daemon, "writable_bookies_low", "warning"))


@pytest.mark.parametrize("name", ["TidemarkDiskFullSoon", "TidemarkDiskFullForecast"])
def test_filling_disk_opens_its_bookie_and_not_a_drained_one(browser, broker, show, name):
    broker.configuration["managedLedgerDefaultEnsembleSize"] = "1"
    with Bookie(30) as spare, Bookie(94.5) as filling, Bookie(30) as drained:
        drained.read_only = True
        daemon = show(broker.url, url_settings=bookie_settings(spare, filling, drained))
        assert_link_opens(browser, name, *wait_for_finding(daemon, "disk_full_forecast", "critical"))
        assert f"Disk usage of {filling.authority}" in browser.texts("h2")


def test_link_opens_one_topic_among_many(browser, broker, show):
    broker.loaded = [topic.local for topic in broker.topics]
    broker.topics += [Topic(f"t{i:02}", Subscription("done"), parked=True) for i in range(64)]
    daemon = show(broker.url, detect__held_min_bytes=1)
    url = f"http://{daemon.address}/"

    def warnings():
        return [one for one in finding_labels(url, ["held_without_cursor"]) if one["severity"] == "warning"]

    wait_until(lambda: len(warnings()) == 64, "every topic has a warning")
    assert_link_opens(browser, "TidemarkDataNotDeleted", url, warnings()[-1])
    assert len(browser.all(".findings li")) == 1


@pytest.mark.parametrize(
    "name, policy, rule",
    [
        ("TidemarkWritesFail", "producer_exception", "quota_forecast"),
        ("TidemarkBacklogQuota", "consumer_backlog_eviction", "quota_eviction"),
    ],
)
def test_link_opens_the_quota_of_its_own_topic(browser, broker, show, name, policy, rule):
    broker.topics = [AgedTopic(local, abandoned("gone", 200)) for local in ("first", "second", "third")]
    policies = json.loads(broker.response_for(TOPOLOGY["policies"])[2])
    policies["backlog_quota_map"] = {"destination_storage": {"limitSize": 10**9, "limitTime": -1, "policy": policy}}
    broker.override(TOPOLOGY["policies"], body=json.dumps(policies))
    url = f"http://{show(broker.url).address}/"
    wait_until(lambda: len(finding_labels(url, [rule])) == 3, "every topic is at its quota")
    for labels in finding_labels(url, [rule]):
        assert_link_opens(browser, name, url, labels)


def test_link_opens_a_name_that_the_label_escapes(browser, broker, show):
    broker.topics = [Topic("orders", abandoned("CORP\\tom"))]
    url, labels = wait_for_finding(show(broker.url), "abandoned", "warning")
    labels = {key: value.replace("\\\\", "\\") for key, value in labels.items()}  # as Prometheus reads the text format
    assert labels["subscription"] == "CORP\\\\tom"
    browser.open(link_of("TidemarkCursorFault", url, labels))
    assert browser.texts("h1") == ["CORP\\tom abandoned"]


@pytest.fixture
def shards(broker, serve):
    """The URLs of two shards, each of which has a leak in a namespace of its own."""
    broker.topics = [Topic("orders", abandoned("gone"), ns=f"acme/team{i}") for i in range(6)]
    with Bookie(30) as bookie:
        settings = f"{bookie_settings(bookie)}\n    name: prod\n    shards: 2\n    shard: "
        daemons = [serve(broker.url, url_settings=settings + str(index)) for index in range(2)]
        for daemon in daemons:
            daemon.wait_states(gone="abandoned")
        yield [f"http://{daemon.address}/" for daemon in daemons]


def test_shard_names_the_shard_that_has_the_finding(browser, shards):
    """Alerts about a namespace's objects are opened on shard 0 for shard 1, and the others on shard 1."""
    of_namespace = finding_labels(shards[1], ["abandoned"])[0]
    for name in FINDING_ALERTS:
        link = ALERTS[name]["annotations"]["ui_url"]
        if "$labels.topic" in link or "$labels.pulsar_namespace" in link:
            browser.open(link_of(name, shards[0], of_namespace | {"rule": rules_of(name)[0]}))
            expected = f"Shard 1 monitors the namespace {of_namespace['pulsar_namespace']}"
        else:
            browser.open(link_of(name, shards[1], {"pulsar_cluster": "prod", "rule": rules_of(name)[0]}))
            expected = "Shard 0 monitors the bookies"
        [text] = browser.texts("#page")
        assert expected in text and not re.search(r"may be resolved|Set clusters\[\]", text), name
    assert_only_failed_requests(browser, "404")


def test_shard_reassures_only_about_its_own_namespaces(browser, shards):
    namespace = finding_labels(shards[1], ["abandoned"])[0]["pulsar_namespace"]
    browser.open(shards[1] + fragment("findings", rule="ttl_overdue", namespace=namespace))
    browser.wait_text(".empty", "The problem may be resolved.")
    browser.open(shards[1] + fragment("findings", rule="ttl_overdue"))
    browser.wait_text(".empty", "does not monitor the namespaces of the other shards")
