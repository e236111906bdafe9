"""The web UI on fake brokers: hostile names, and the waiting, empty, stale and error states."""

import json
import re
import subprocess
import threading
import time

import pytest

from support.aged_topic import AgedTopic
from support.fake_bookie import Bookie
from support.fake_broker import BROKER_STATS, DAY, Broker, Subscription, Topic, iso, topic_path
from support.program import FAST, options, run
from support.waiting import TIMEOUT
from ui.browser import assert_only_failed_requests, fragment, plan_arguments
from ui.proxy import Proxy


def test_first_pass_shows_the_remaining_time(browser, broker, show):
    broker.loaded = [topic.local for topic in broker.topics]
    broker.topics += [Topic(f"parked-{i}", parked=True) for i in range(300)]
    show(broker.url, poll__metadata_requests_per_second=5)
    browser.wait_text("#banner", "Not read yet")
    browser.wait_text("#banner", " left.")


def test_names_with_html_are_shown_as_text(browser, broker, show):
    local, name = "<img src=x onerror=alert(1)>&amp;#?a=%41+", "\"'><script>alert(2)<\\script>&b=,%2F+"
    broker.topics = [
        Topic(local, Subscription(name, backlog=120, idle_days=30), Subscription("live", consumers=1, backlog=3))
    ]
    show(broker.url)

    def shows_both(selector):
        browser.wait_text(selector, name)
        browser.wait_text(selector, local)
        assert not browser.all("main img, main script")

    shows_both("#page")
    for page in ("Findings", "Subscriptions"):
        browser.click("nav a", page)
        browser.wait_text("h1", page)
        shows_both("#page")
    browser.click("td a", name)
    browser.wait_text("h1", name)
    shows_both("#page")
    browser.click("a", "Show ledgers")
    browser.wait_text(".selection", "Removing 1 subscription frees 20.0 kB")
    shows_both("#page")
    assert broker.topics[0].name in plan_arguments(browser) and not browser.all("dialog img")


def test_the_first_poll_draws_the_forecast(browser, broker, show):
    broker.topics = [AgedTopic("orders", Subscription("debug", backlog=200, idle_days=20))]
    with Bookie(85) as bookie:
        show(broker.url, url_settings=f"    bookies: {{urls: ['{bookie.url}']}}")
        browser.wait_text(".legend", "Forecast")
        browser.wait_text("td", "2.0 GB")
        assert browser.run("return Object.values(Chart.instances).at(-1).scales.x.max") / 1000 > time.time() + 2 * DAY


def test_filling_disks_are_reported_once(browser, broker, show):
    broker.configuration["managedLedgerDefaultEnsembleSize"] = "2"
    broker.topics = [AgedTopic("orders", Subscription("debug", backlog=200, idle_days=20))]
    with Bookie(92) as first, Bookie(93) as second:
        for bookie in first, second:
            bookie.configuration["majorCompactionThreshold"] = "0.9"
        show(broker.url, url_settings=f"    bookies: {{urls: ['{first.url}', '{second.url}']}}")
        browser.wait_text(".legend", "With step 1")
        assert not re.search("disk|bookie", " ".join(browser.texts(".answer li")), re.I)
        browser.click("nav a", "Findings")
        findings = browser.wait_text(".card", "about this problem")
        assert (
            findings.count("disk_full_forecast") == 1
            and second.authority in findings
            and "writable_bookies_low" not in findings
        )
        browser.click("summary", "about this problem")
        assert "writable_bookies_low" not in browser.wait_text(".card", first.authority)


def test_topic_page_outlives_a_selected_subscription(browser, broker, show):
    live = Subscription("live", consumers=1, backlog=3)
    broker.topics = [
        Topic(
            "orders",
            Subscription("gone", backlog=120, idle_days=30),
            Subscription("old", backlog=120, idle_days=30),
            live,
        )
    ]
    show(broker.url, fragment("topic", topic=broker.topics[0].name, remove=["gone", "old"]))
    browser.wait_text(".selection", "2 subscriptions")
    broker.topics = [Topic("orders", Subscription("old", backlog=120, idle_days=30), live)]
    browser.wait_text(".notice", "The subscription gone no longer exists.")
    browser.wait_text(".selection", "20.0 kB")


def test_command_names_only_the_ticked_subscriptions(browser, broker, show):
    names = [f"web-6tqg7r5tvm-{number:05x}" for number in range(0xB0000, 0xB0000 + 1000)]
    gone = [Subscription(name, backlog=120, idle_days=30) for name in names]
    broker.topics = [Topic("orders", *gone, Subscription("live", consumers=1, backlog=3))]

    def named():
        arguments = plan_arguments(browser)
        browser.click("dialog button", "Close")
        return [value for option, value in zip(arguments, arguments[1:]) if option == "--subscription"]

    show(broker.url, fragment("topic", topic=broker.topics[0].name))
    for name in names[:3]:
        browser.click(f"input[value='{name}']")
    browser.wait_text(".selection", "3 subscriptions")
    assert named() == names[:3]
    browser.click("button", "Clear selection")
    browser.click("button", "Select cleanup candidates")
    browser.wait_text(".selection", "Removing 1000 subscriptions")
    browser.click(f"input[value='{names[0]}']")
    browser.wait_text(".selection", "999 subscriptions")
    assert named() == names[1:]


def test_visitor_without_a_login_is_told_why_the_address_is_missing(browser, broker, show):
    subscription = Subscription("left", consumers=1, backlog=120)
    broker.topics = [Topic("orders", subscription)]
    daemon = show(broker.url, fragment("subscription", topic=broker.topics[0].name, subscription="left"))
    subscription.consumers = 0
    daemon.wait_states(left="idle")
    browser.wait_text("#page", "hidden, because this request is not authenticated")
    [page] = browser.texts("#page")
    assert "client-0" in page and "192.0.2.77" not in page


def test_partitioned_topic_switches_partitions(browser, broker, show):
    broker.topics = [
        Topic(
            f"orders-partition-{i}",
            Subscription("gone", backlog=120, idle_days=30),
            Subscription("live", consumers=1, backlog=3),
            first_ledger=10 + 10 * i,
        )
        for i in range(2)
    ]
    show(broker.url, fragment("topic", topic="persistent://acme/shop/orders", remove="gone"))
    browser.wait_text(".selection", "20.0 kB on this partition and 40.0 kB on all partitions")
    browser.click("select[aria-label=Partition] option", "partition-1")
    browser.wait_text(".ledger-range", "Oldest: ledger 20")
    assert "persistent://acme/shop/orders" in plan_arguments(browser)


@pytest.mark.parametrize(
    "backlog, retention, tone, legend, freed",
    [
        (50, -1, "retained", "Retained20.0 kB", "frees 0 B."),
        (190, 0, "warning", "Reclaimable20.0 kB", "frees 20.0 kB (0 B on bookies, 20.0 kB offloaded)."),
    ],
)
def test_offloaded_ledger_is_striped(browser, broker, show, axe_violations, backlog, retention, tone, legend, freed):
    topic = Topic(
        "tiered", Subscription("gone", backlog=backlog, idle_days=30), Subscription("live", consumers=1, backlog=3)
    )
    topic.policies["retention"] = {"retentionTimeInMinutes": retention, "retentionSizeInMB": retention}
    stats = topic.internal_stats()
    stats["ledgers"][0]["offloaded"] = True
    broker.topics = [topic]
    broker.override(topic_path("tiered", "internalStats"), body=json.dumps(stats))
    show(broker.url, fragment("topic", topic=topic.name, remove="gone"))
    browser.wait_text(".selection", freed)
    assert "Of these, offloaded20.0 kB" in browser.wait_text(".legend", legend)
    browser.wait_text(".stat", "Stored 40.0 kB in 3 ledgers; 20.0 kB is offloaded")
    assert len(browser.all(".ledger-bar .striped")) == len(browser.all(f".ledger-bar .striped.{tone}:first-child")) == 1
    assert axe_violations() == []


def test_drained_bookie_is_not_shown_as_full(browser, broker, show):
    broker.configuration["managedLedgerDefaultEnsembleSize"] = "2"
    with Broker([]) as first, Broker([]) as second, Broker([]) as drained:
        for bookie, status in (first, 1), (second, 1), (drained, 0):
            bookie.override(
                "/metrics",
                body=f"bookie_SERVER_STATUS {status}\nbookie_ledger_dir__data_usage 30\n",
                content_type="text/plain",
            )
        show(broker.url, url_settings=f"    bookies: {{urls: ['{first.url}', '{second.url}', '{drained.url}']}}")
        browser.click("a", "All bookies")
        browser.wait_text("tbody .badge.warning", "read-only")
        assert "Now" not in browser.wait_text("tbody", drained.authority)


def test_read_only_bookie_comes_first(browser, broker, show, axe_violations):
    with Broker([]) as writable, Broker([]) as full:
        for bookie, status, percent in (writable, 1, 61), (full, 0, 96):
            bookie.override(
                "/metrics",
                body=f"bookie_SERVER_STATUS {status}\nbookie_ledger_dir__data_usage {percent}\n",
                content_type="text/plain",
            )
        show(broker.url, url_settings=f"    bookies: {{urls: ['{writable.url}', '{full.url}']}}")
        browser.wait_text(".answer.critical h2", f"Disk 96% full on {full.authority}; the bookie is read-only")
        browser.click("a", "All bookies")
        browser.wait_text(".findings", "bookie_read_only")
        browser.wait_text(".page-heading", "1 of 2 are writable")
        assert "Reached" in browser.wait_text("tbody tr:first-child", f"{full.authority} read-only")
        assert "Reached" not in browser.wait_text("tbody tr:last-child", f"{writable.authority} writable")
        assert axe_violations() == []


def test_filling_bookie_comes_before_a_drained_one(browser, broker, show):
    broker.configuration["managedLedgerDefaultEnsembleSize"] = "2"  # The drained bookie's finding is then critical too.
    with Bookie(30) as drained, Bookie(94.5) as filling:
        drained.read_only = True
        show(broker.url, "#/bookies", url_settings=f"    bookies: {{urls: ['{drained.url}', '{filling.url}']}}")
        browser.wait_text("h2", f"Disk usage of {filling.authority}")
        assert browser.texts("tbody td:first-child") == [filling.authority, drained.authority]


@pytest.mark.parametrize("mean, is_listed", [(0.85, False), (0.5, True)])
def test_legend_lists_all_disks_only_if_their_line_is_visible(browser, broker, serve, mean, is_listed):
    def add_history(path, _, document):
        times = [document.get("at_ms", 0) - hours * 3600_000 for hours in (2, 1, 0)]
        if path == "api/v1/overview":
            document["disk_usage_ratio"] = [[ms, mean] for ms in times]
        if path == "api/v1/bookies":
            document["bookies"][0]["disks"][0]["history"] = [[ms, 0.85] for ms in times]

    with Bookie(85) as bookie:
        daemon = serve(broker.url, url_settings=f"    bookies: {{urls: ['{bookie.url}']}}")
        daemon.wait_ready()
        with Proxy(f"http://{daemon.address}/") as proxy:
            proxy.edit = add_history
            browser.open(proxy.url)
            assert ("All ledger disks" in browser.wait_text(".legend", "This disk")) == is_listed
            browser.driver.get("about:blank")


def test_dead_bookie_is_not_writable(browser, broker, show, axe_violations):
    broker.stats_seconds = 1
    broker.configuration["managedLedgerDefaultEnsembleSize"] = "2"
    with Bookie(50) as first, Bookie(50) as second:
        daemon = show(broker.url, url_settings=f"    bookies: {{urls: ['{first.url}', '{second.url}']}}")
        second.override(".*", raw=b"")
        browser.wait_text(".answer", "Only 1 of 2 bookies are known to accept writes")
        browser.open(f"http://{daemon.address}/#/bookies")
        browser.wait_text(".page-heading", "1 of 2 are writable")
        assert "writable" not in browser.wait_text("tbody tr:first-child", f"{second.authority} not responding")
        assert axe_violations() == []


def test_first_day_shows_the_fullest_disk_and_the_idle_subscriptions(browser, broker, show, axe_violations):
    """After a broker restart, the activity timestamps are 0 and only the age of a backlog is known."""
    restarted = {clock: 0 for clock in Subscription("any").stats() if clock.startswith("last")}
    broker.topics = [
        Topic("small", Subscription("hourly", backlog=20), first_ledger=10),
        Topic("large", Subscription("nightly", backlog=190, extra_stats=restarted), first_ledger=20),
    ]
    with Broker([]) as bookie:
        bookie.override(
            "/metrics", body="bookie_SERVER_STATUS 1\nbookie_ledger_dir__data_usage 93.5\n", content_type="text/plain"
        )
        daemon = show(broker.url, url_settings=f"    bookies: {{urls: ['{bookie.url}']}}")
        storage = json.loads(daemon.get("/api/v1/overview")[1])["storage"]
        browser.wait_text(".answer:is(.warning, .critical) h2", f"Disk 94% full on {bookie.authority}")
        assert browser.texts(".totals") == ["Reclaimable with the default plan: 40.0 kB."]  # the suspect counts at once
        assert storage["not_seen"] and browser.texts(".sentences li") == storage["not_seen"]
        rows = browser.texts("[aria-label='Largest subscription groups'] tbody tr")
        assert [row.partition(" acme/")[0] for row in rows] == ["nightly suspect", "hourly idle"]
        assert re.search(r"≥ 3\dd.* 38.0 kB", rows[0])
        browser.wait_text(".empty", "Not enough history")
        browser.wait_text(".sizes li", "No consumer 48%")  # 38 of 80 kB
        assert axe_violations() == []
        browser.emulate(width=390)
        assert browser.run("return document.documentElement.scrollWidth") <= 390
        browser.click("td a", "nightly")
        browser.wait_text("h1", "nightly")


def test_pages_show_the_groups_of_the_scan(browser, broker, show, axe_violations):
    def suspect(name, backlog):
        return Subscription(
            name,
            backlog=backlog,
            extra_stats={clock: 0 for clock in Subscription("any").stats() if clock.startswith("last")},
            extra_cursor={
                "state": "NoLedger",
                "cursorLedger": -1,
                "lastLedgerSwitchTimestamp": iso(time.time() - 2 * DAY),
            },
        )

    live = Subscription("live", consumers=1, backlog=3)
    broker.topics = [
        *(Topic(f"prices-{i}", suspect(f"worker-{i}", 190), live) for i in range(3)),
        Topic("dead", Subscription("retired", backlog=190, idle_days=30), parked=True),
        Topic("orders", *(Subscription(name, backlog=120, idle_days=30) for name in ("debug", "export")), live),
        Topic("small", Subscription("hourly", backlog=20), live),
    ]
    broker.loaded = ["prices-0", "prices-1", "prices-2", "orders", "small"]
    scanned = re.findall(
        r"^\w.*? (worker-\*|retired|debug|export|hourly) ", run("scan", broker.url, "--all", *options(FAST)).out, re.M
    )
    assert len(scanned) == 5
    daemon = show(broker.url)
    browser.wait_text(".steps", "such as 'worker-*' in acme/shop")
    for page in "", fragment("subscriptions"):
        browser.open(f"http://{daemon.address}/{page}")
        browser.wait(
            lambda: [row.split()[0] for row in browser.texts("tbody tr") if not row.startswith("live")][:5] == scanned,
            f"the rows are {scanned}",
        )
        browser.wait_text("td", "0 B 20.0 kB together with export")
    assert axe_violations() == []


def test_plan_skips_a_selected_subscription_that_is_in_use(browser, broker, show):
    broker.topics = [
        Topic("orders", Subscription("gone", backlog=120, idle_days=30), Subscription("live", consumers=1, backlog=3))
    ]
    show(broker.url, fragment("topic", topic=broker.topics[0].name, remove=["gone", "live"]))
    browser.wait_text(".selection", "The plan skips 1 subscription (in use).")


@pytest.mark.parametrize("namespace", ["acme/it's; $(id)", "acme/a\x03id"])
def test_plan_command_is_safe_to_paste(browser, broker, show, namespace):
    show(broker.url, fragment("subscriptions", namespace=namespace))
    plan_arguments(browser)
    command = browser.run("return document.querySelector('dialog .command code').textContent")
    words = subprocess.check_output(["bash", "-c", f"printf '%s\\n' {command}"], text=True).split("\n")
    assert command.isprintable() and words[words.index("--namespace") + 1] == namespace


def test_waits_for_the_first_poll(browser, broker, show, axe_violations):
    released = threading.Event()

    def held_stats(_):
        released.wait(TIMEOUT)
        yield json.dumps(broker.broker_stats()).encode()

    broker.override(BROKER_STATS, pieces=held_stats, chunked=True, times=1)
    show(broker.url, ready=False, poll__broker_stats_idle_timeout="2m")
    browser.wait_text("h1", "Waiting for the first poll")
    assert axe_violations() == []
    released.set()
    browser.wait_text(".steps", "Review 'gone'")


def test_healthy_cluster_shows_empty_states(browser, broker, show, axe_violations):
    broker.topics = [Topic("payments", Subscription("billing", consumers=2))]
    show(broker.url, poll__healthy_sample_ratio=0)
    browser.wait_text(".empty", "No abandoned subscriptions")
    browser.wait_text(".empty", "No bookie metrics")
    assert not browser.all(".notice") and axe_violations() == []
    browser.click("nav a", "Bookies")
    browser.wait_text(".empty", "No bookie metrics")
    browser.click("nav a", "Subscriptions")
    browser.click("td a", "payments")
    browser.wait_text(".card", "This topic has no finding, so Tidemark has not read its ledgers recently.")
    browser.wait_text(".stat", "Stored 40.0 kB")
    browser.wait_text("tr", "billing ok 2 0")
    assert not browser.all(".ledger-bar") and axe_violations() == []
    browser.click("td a", "billing")
    browser.wait_text(".empty", "No action is needed")


def test_bad_links_are_explained(browser, broker, show):
    daemon = show(broker.url)
    for page, text in {
        fragment("nowhere"): "Page not found",
        fragment("", cluster="other"): "does not monitor other",
        fragment("subscriptions", state="asleep"): "This link is not valid state",
        fragment("topic", topic="persistent://acme/shop/none"): "Topic not found",
        fragment("subscription", topic=broker.topics[0].name, subscription="none"): "Subscription not found",
    }.items():
        browser.open(f"http://{daemon.address}/{page}")
        browser.wait_text(".message", text)
    assert_only_failed_requests(browser, "400|404")


def test_links_stay_in_the_selected_cluster(browser, broker, show):
    with Broker([Topic("parcels", Subscription("west-leak", backlog=120, idle_days=30))], cluster="west") as west:
        show(broker.url, url_settings=f"    name: east\n  - url: {west.url}\n    name: west")
        browser.wait_text(".steps", "Review 'gone'")
        browser.click("#cluster option", "west")
        browser.wait_text(".steps", "Review 'west-leak'")
        browser.click("nav a", "Subscriptions")
        browser.wait_text("h1", "Subscriptions")
        browser.click("td a", "west-leak")
        browser.wait_text("h1", "west-leak")


def test_position_chart_has_no_negative_ledger_id(browser, broker, show):
    broker.topics = [Topic("orders", Subscription("gone", backlog=200, idle_days=30), first_ledger=0)]
    daemon = show(broker.url)
    daemon.wait_polls(2)
    browser.open(f"http://{daemon.address}/#/subscription?topic={broker.topics[0].name}&subscription=gone")
    browser.wait_text(".legend", "Mark-delete position")
    ticks = browser.run("return Object.values(Chart.instances)[0].scales.y.ticks.map((tick) => tick.value)")
    assert min(ticks) == 0, ticks
