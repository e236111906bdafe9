"""Long names, phones and the wording of evidence."""

import re

import pytest

from ui.browser import DEMO_PAGES, api, fragment
from ui.clusters import LONG, LONG_NAME_PAGES
from ui.proxy import Proxy

# Returns the texts that reach past the window, their card or their table, or into the next cell.
CUT_TEXTS = """
    const walker = document.createTreeWalker(document.querySelector("#app"), NodeFilter.SHOW_TEXT);
    const cut = [];
    while (walker.nextNode()) {
      const parent = walker.currentNode.parentElement;
      if (parent.closest(".visually-hidden, #skip, select")) continue;
      const range = new Range();
      range.selectNode(walker.currentNode);
      const boxes = [".card", ".stat", ".table", "td", "dt", "dialog"].map((selector) => parent.closest(selector));
      const limit = Math.min(innerWidth, ...boxes.filter(Boolean).map((box) => box.getBoundingClientRect().right));
      if (walker.currentNode.data.trim() && range.getBoundingClientRect().right > limit + 4) cut.push(walker.currentNode.data);
    }
    return cut;"""


@pytest.mark.parametrize("width", [1280, 390])
@pytest.mark.parametrize("page", LONG_NAME_PAGES)
def test_long_names_hide_nothing(browser, long_names, page, width):
    browser.emulate(width=width)
    browser.open(long_names + LONG_NAME_PAGES[page])
    assert browser.run(CUT_TEXTS) == []
    if browser.all("#plan"):
        browser.click("#plan")
        browser.wait_text("dialog .command", "tidemark plan")
        assert browser.run(CUT_TEXTS) == []


@pytest.mark.parametrize("width", [1280, 390])
@pytest.mark.parametrize("page", DEMO_PAGES)
def test_demo_hides_nothing(browser, demo, page, width):
    browser.emulate(width=width)
    browser.open(demo + DEMO_PAGES[page])
    assert browser.run(CUT_TEXTS) == []


def test_check_for_cut_texts_reports_one(browser, long_names):
    browser.open(long_names + LONG_NAME_PAGES["subscription"])
    browser.run("document.body.style.whiteSpace = 'nowrap'")
    assert browser.run(CUT_TEXTS)


def test_phone_shows_the_end_of_each_name_and_the_state_beside_its_checkbox(browser, long_names):
    browser.emulate(width=390)
    browser.open(long_names + LONG_NAME_PAGES["topic"])
    assert {f"{LONG}A abandoned", f"{LONG}B abandoned"} <= set(browser.texts("td.cursor"))


def test_evidence_of_the_demo_is_plain_and_fits_a_phone(browser, demo):
    browser.emulate(width=390)
    browser.open(demo + fragment("findings", severity="warning"))
    browser.run("document.querySelectorAll('summary').forEach((summary) => summary.click())")
    labels = browser.wait(lambda: browser.texts(".facts dt"), "the evidence is shown")
    assert len(labels) > 50 and not [label for label in labels if re.search(r"_|bytes| ms$|seconds", label)]
    assert browser.run(CUT_TEXTS) == []


def test_evidence_takes_its_label_and_unit_from_the_key(browser, broker, serve):
    expected = {
        "bytes": (57996709888, "Size 58.0 GB"),
        "topic_reclaimable_physical_bytes": (2000, "Topic reclaimable on disk 2.0 kB"),
        "bytes_per_day": (3e6, "Growth 3.0 MB per day"),
        "unexplained_percent_per_day": (1.5, "Unexplained 1.5% per day"),
        "misses_per_second": (1234.5, "Misses 1,234.5 per second"),
        "ttl_seconds": (90000, "TTL 1d 1h"),
        "retention_minutes": (-1, "Retention Unlimited"),
        "p90_ms": (250, "90th percentile 250 ms"),
        "first_ledger_id": (123456, "First ledger ID 123456"),
        "backlog_entries": (123456, "Backlog entries 123,456"),
        "future_key_ratio": (0.25, "Future key 25%"),
        "topic_loaded": (False, "Topic loaded No"),
        "limit_bytes": (None, "Limit Unknown"),
    }

    def edit(path, _, document):
        if path == "api/v1/findings/search":
            document["findings"][0]["evidence"] = {key: value for key, (value, _) in expected.items()}

    daemon = serve(broker.url)
    daemon.wait_states(gone="abandoned")
    with Proxy(f"http://{daemon.address}/") as proxy:
        proxy.edit = edit
        browser.open(proxy.url + fragment("findings"))
        browser.click("summary", "Evidence")
        assert browser.texts(".facts > div") == [text for _, text in expected.values()]
        browser.driver.get("about:blank")


def test_every_finding_shows_its_next_step(browser, demo):
    remedies = [finding["remedy"] for finding in api(demo, "findings/search", rule="policy_audit")["findings"]]
    assert len(set(remedies)) < len(remedies)
    browser.open(demo + fragment("findings", rule="policy_audit"))
    assert browser.texts(".next-step") == remedies


def test_backticks_in_a_next_step_stay(browser, broker, serve):
    step = "Ask the owner of 'a`b`c'."

    def edit(path, _, document):
        if path == "api/v1/subscription":
            document["explanation"]["remedy"] = [step]

    daemon = serve(broker.url)
    daemon.wait_ready()
    with Proxy(f"http://{daemon.address}/") as proxy:
        proxy.edit = edit
        browser.open(proxy.url + fragment("subscription", topic=broker.topics[0].name, subscription="gone"))
        assert browser.texts("ol.sentences li") == [step]
        browser.driver.get("about:blank")
