"""The main flows of the web UI on the demo. The `browser` fixture fails any test that leaves an error in the console."""

import re

import pytest
from selenium.webdriver.common.keys import Keys

from support.demo import running_demo
from ui.browser import DEMO_PAGES, GROUP_TOPIC, LEAK, api, column, fragment, plan_arguments, size_in
from ui.proxy import Proxy

PAGE_CONTENT = {
    "overview": "Largest subscription groups",
    "subscriptions": "dashboard-trial",
    "subscription": "Mark-delete position",
    "topic": "Oldest: ledger",
    "findings": "disk_full_forecast",
    "bookies": "All bookies",
    "status": "Whole cluster",
}


@pytest.mark.parametrize("theme", ["light", "dark"])
@pytest.mark.parametrize("page", DEMO_PAGES)
def test_page_is_complete_and_accessible(browser, demo, axe_violations, page, theme):
    browser.emulate(theme)
    browser.open(demo + DEMO_PAGES[page])
    assert not re.search(r"undefined|NaN|null|false|Infinity|\[object", browser.wait_text("#page", PAGE_CONTENT[page]))
    assert axe_violations() == []


def test_accessibility_check_reports_a_violation(browser, demo, axe_violations):
    browser.open(demo)
    browser.run("document.body.append(document.createElement('button'))")
    assert [violation.split(":")[0] for violation in axe_violations()] == ["button-name"]


@pytest.mark.parametrize("page", DEMO_PAGES)
def test_page_fits_a_phone(browser, demo, page):
    browser.emulate(width=390)
    browser.open(demo + DEMO_PAGES[page])
    assert browser.run("return document.documentElement.scrollWidth") <= 390


@pytest.mark.parametrize("page", ["overview", "subscriptions"])
def test_phone_shows_the_sizes_without_scrolling_sideways(browser, demo, page):
    browser.emulate(width=390)
    browser.open(demo + DEMO_PAGES[page])
    assert re.fullmatch(r"dashboard-trial shop/clicks/raw-0 abandoned .* GB .* GB", browser.texts("tbody tr")[0])
    assert browser.run("return document.querySelector('table').getBoundingClientRect().right") <= 390


def test_first_screen_has_the_critical_findings_and_the_step(browser, demo):
    browser.emulate(width=1280, height=800)
    browser.open(demo)
    screen = " ".join(browser.texts(".answer, .outlook"))
    for text in ("read-only in", "delayed messages expired", "Replicator has a backlog", "tidemark plan"):
        assert screen.count(text) == 1, text
    assert "With step" not in screen  # These bookies hold unequal amounts of data, so no usage is promised.
    assert browser.run("return document.querySelector('.steps').getBoundingClientRect().bottom") <= 800


def test_first_screen_has_both_forecasts_if_the_step_promises_a_usage(browser, tmp_path):
    with running_demo(tmp_path) as url:
        browser.open(url)
        step = api(url, "overview")["disk_after_step"]["step"]
        screen = " ".join(browser.texts(".answer, .outlook"))
        browser.driver.get("about:blank")
    assert screen.count(f"Forecast without step {step}") == screen.count(f"With step {step}") == 1


def test_subscription_page_shows_the_consumer_that_names_the_owner(browser, demo):
    browser.open(
        demo + fragment("subscription", topic="persistent://analytics/archive/year-2018", subscription="loader")
    )
    assert "team-archive" in browser.wait_text(".stat", "Owner")
    consumer = browser.wait_text(".card li", "last known consumer")
    assert all(text in consumer for text in ("loader", "Pulsar-Java-v4.0.7"))
    assert "/10.30." not in consumer  # the demo has no login


def test_overview_leads_to_a_plan_for_the_largest_leak(browser, demo):
    browser.open(demo)
    overview = api(demo, "overview")
    assert size_in(browser.wait_text(".totals", "Reclaimable with the default plan:")) == pytest.approx(
        overview["reclaimable_bytes"], rel=0.02
    )
    assert {"This disk", "All ledger disks", "Publish rate (right axis)"} <= set(browser.texts(".legend > span"))
    assert browser.texts(".answer h2") == overview["answer"][:1]
    assert "such as 'dashboard-trial'" in browser.wait_text(".steps li", "tidemark plan")

    browser.click("a", "dashboard-trial")
    assert "team-clicks" in browser.wait_text(".stat", "Owner")
    assert browser.run(
        "return Object.values(Chart.instances).map((chart) => chart.data.datasets[0].data.length > 10)"
    ) == [True, True]
    selection = ["--topic", LEAK["topic"], "--subscription", "dashboard-trial", "--skip-in-use"]
    assert plan_arguments(browser)[-7:-2] == selection


def test_overview_accounts_for_the_used_disk_space(browser, demo):
    def sizes(title):
        rows = browser.run(
            """const card = [...document.querySelectorAll(".card")].find((e) => e.querySelector("h2").innerText === arguments[0]);
                              return [...card.querySelectorAll("li strong")].map((e) => e.innerText);""",
            title,
        )
        return [size_in(text.replace("\xa0", " ")) * (-1 if text.startswith("-") else 1) for text in rows]

    def close_to(expected):
        """The demo keeps publishing between the two requests."""
        return pytest.approx(expected, rel=0.05, abs=20e6)

    browser.open(demo)
    storage = api(demo, "overview")["storage"]
    fullest = max(
        api(demo, "bookies")["bookies"], key=lambda bookie: max(disk["usage_ratio"] for disk in bookie["disks"])
    )
    assert f"Disk usage of {fullest['name']}" in browser.texts("h2")
    bars = api(demo, "overview")["usage"]["bars"]
    assert browser.texts(".stack .sizes li > span:first-child") == [bar["label"] for bar in bars]
    percentages = [float(text.removesuffix("%")) for text in browser.texts(".stack .sizes strong")]
    assert percentages == pytest.approx([100 * bar["ratio"] for bar in bars], abs=1)
    for title, key in {
        "Largest namespaces": "namespaces",
        "Largest owners": "owners",
        "Largest topics": "largest_topics",
    }.items():
        assert sizes(title) == close_to([share["topic_bytes"] for share in storage[key][:6]])
    assert "No consumer" in browser.wait_text(".sizes li", "team-clicks")
    browser.open(demo + fragment("bookies"))
    browser.wait_text("h2", "Used disk space")
    disks = storage["disks"]
    shown = [float(text.removesuffix("%")) for text in browser.texts(".sizes li strong")]
    parts = ("topic_bytes", "deleted_bytes", "unreferenced_bytes", "remainder_bytes")
    assert shown == pytest.approx([100 * disks[part] / disks["used_bytes"] for part in parts], abs=1)


def test_search_and_filters_are_in_the_url(browser, demo):
    browser.open(demo + fragment("subscriptions"))
    browser.press("/", "sal")
    browser.wait(lambda: set(column(browser, "Owner")) == {"team-reports"}, "the search narrows the list")
    browser.press("es-none")  # The search box keeps the focus and the caret while the list changes.
    browser.wait_text(".empty", "No matching subscriptions")
    assert browser.driver.current_url.endswith("search=sales-none")

    browser.click("a", "Clear all filters")
    browser.click("#state-abandoned")
    browser.wait(
        lambda: {text.split()[0] for text in column(browser, "State")} == {"abandoned"},
        "only abandoned subscriptions are listed",
    )
    browser.click("#filter-namespace option", "analytics/archive")
    browser.wait(lambda: set(column(browser, "Owner")) == {"team-archive"}, "only one namespace is listed")
    browser.open(browser.driver.current_url)
    assert set(column(browser, "Owner")) == {"team-archive"}
    browser.click("#filter-owner option", "team-clicks")
    browser.wait_text(".empty", "No matching subscriptions")
    browser.driver.back()
    browser.wait(lambda: set(column(browser, "Owner")) == {"team-archive"}, "the back button restores the filter")


def test_sorting_and_pagination(browser, demo):
    def sizes():
        return [size_in(text) for text in column(browser, "Pinned") if text != "–"]

    browser.open(demo + fragment("subscriptions"))
    browser.click("#sort-pinned")
    browser.wait_text("th[aria-sort=descending]", "Pinned")
    first_page = sizes()
    assert len(first_page) == 50 and first_page == sorted(first_page, reverse=True)
    browser.click(".pager a[rel=next]")
    browser.wait_text(".pager", "Rows 51–100 of")
    assert max(sizes()) < first_page[25]
    browser.click("#sort-pinned")
    browser.wait_text("th[aria-sort=ascending]", "Pinned")
    assert "Rows 1–50" in browser.texts(".pager")[0] and sizes() == sorted(sizes())


@pytest.mark.parametrize("page", ["findings", "subscriptions"])
def test_page_past_the_end_does_not_claim_that_nothing_matches(browser, demo, page):
    browser.open(demo + fragment(page, offset=9000))
    browser.wait_text(".empty", "past the end")
    browser.click(".empty a", "Show the first page")
    browser.wait_text(".pager", "Rows 1–")


def test_group_expands(browser, demo, axe_violations):
    browser.open(demo + fragment("subscriptions", state="abandoned"))
    count = int(browser.wait_text(".expander", "report-*").split("×")[1])
    browser.click(".expander", "report-*")
    browser.wait(lambda: len(browser.all("tr.member")) == count, "the group's members are listed")
    assert axe_violations() == []


def test_group_shows_how_many_members_are_in_its_state(browser, demo):
    browser.open(demo + fragment("subscriptions", search="report-"))
    states = [row["state"] for row in api(demo, "subscriptions", group="report-*")["subscriptions"]]
    assert 0 < states.count("abandoned") < len(states)
    assert f"abandoned {states.count('abandoned')} of {len(states)}" in browser.wait_text("tr", "report-*")


def test_labels_say_what_is_measured(browser, demo):
    for page, selector, text in [
        (DEMO_PAGES["overview"], ".card", "Used space"),
        (DEMO_PAGES["bookies"], "th", "Full on"),
        (DEMO_PAGES["topic"], ".legend", "Pinned, not reclaimable"),
    ]:
        browser.open(demo + page)
        browser.wait_text(selector, text)


def test_plan_command_follows_the_namespace_filter(browser, demo, axe_violations):
    browser.open(demo + fragment("subscriptions", namespace="shop/geo"))
    assert browser.wait_text("tr", "abandoned protected")
    assert plan_arguments(browser)[-4:-2] == ["--namespace", "shop/geo"]
    assert axe_violations() == []


def test_topic_shows_what_a_selection_frees(browser, demo):
    browser.open(demo + DEMO_PAGES["topic"])
    topic = api(demo, "topic", topic=GROUP_TOPIC)
    offsets = browser.run(
        "return [...document.querySelectorAll('.lane span')].map((lane) => lane.offsetLeft / lane.parentNode.offsetWidth)"
    )
    stored = sum(ledger["bytes"] for ledger in topic["ledgers"])
    assert offsets == pytest.approx([cursor["offset_bytes"] / stored for cursor in topic["cursors"]], abs=0.01)

    browser.click(
        f"input[value='{topic['cursors'][1]['subscription']}']"
    )  # The slowest cursor still needs these ledgers.
    browser.wait_text(".selection", "Removing 1 subscription frees 0 B")
    assert not browser.all(".ledger-bar .freed")
    browser.click("button", "Clear selection")
    browser.click("button", "Select cleanup candidates")
    assert size_in(browser.wait_text(".selection", "subscriptions frees")) == pytest.approx(
        topic["reclaimable_bytes"], rel=0.01
    )
    browser.open(browser.driver.current_url)
    assert len(browser.all(".ledger-bar .freed")) == len(browser.all(".ledger-bar .warning")) > 0


def test_finding_shows_the_evidence_that_its_remedy_refers_to(browser, demo, axe_violations):
    browser.open(demo + fragment("findings", rule="stale_topic_metadata"))
    remedy = api(demo, "findings/search", rule="stale_topic_metadata")["findings"][0]["remedy"]
    browser.wait_text(".next-step", remedy.replace("`", ""))  # The page shows a quoted word as code.
    browser.click("summary")
    browser.wait_text(".facts", "Names persistent://shop/imports/feed-partition-2")
    assert axe_violations() == []


def test_a_group_of_findings_shows_its_total_size(browser, demo):
    browser.open(demo + fragment("findings", rule="abandoned"))
    browser.wait_text(".findings p", "This group of findings pins at least")


def test_keyboard_reaches_the_plan_and_returns(browser, demo):
    def focused():
        return browser.run("return document.activeElement.textContent")

    def tab_to(text):
        for _ in range(40):
            browser.press(Keys.TAB)
            if focused() == text:
                return
        pytest.fail(f"the Tab key does not reach {text!r}")

    browser.open(demo)
    tab_to("Skip to content")
    browser.press(Keys.ENTER)
    tab_to("dashboard-trial")
    browser.press(Keys.ENTER)
    browser.wait_text("h1", "dashboard-trial")
    tab_to("Cleanup plan…")
    browser.press(Keys.ENTER)
    browser.wait_text("dialog", "tidemark plan")
    tab_to("Copy")
    browser.press(Keys.ESCAPE)
    browser.wait(lambda: not browser.all("dialog") and focused() == "Cleanup plan…", "the focus returns to the button")


def test_chosen_theme_overrides_the_system_and_is_remembered(browser, demo):
    def background():
        return browser.run("return getComputedStyle(document.documentElement).backgroundColor")

    browser.open(demo)
    light = background()
    browser.click("#theme option", "Dark")
    browser.open(demo)
    assert background() != light
    browser.click("#theme option", "System")
    assert background() == light


def test_content_security_policy_blocks_injected_code(browser, demo):
    browser.open(demo)
    browser.run("""document.body.insertAdjacentHTML("beforeend", "<p id=injected style='color: red' onclick='window.injected = 1'>x</p>");
                   document.head.append(Object.assign(document.createElement("script"), { text: "window.injected = 2" }));""")
    browser.click("#injected")
    assert browser.run("return typeof window.injected") != "number"
    messages = browser.console()
    assert len(messages) == 3 and all("Content Security Policy" in message for message in messages), messages


def test_works_under_a_path_prefix(browser, demo):
    with Proxy(demo, prefix="/tools/tidemark/") as proxy:
        base = proxy.url
        for page, content in PAGE_CONTENT.items():
            browser.open(base + DEMO_PAGES[page])
            browser.wait_text("#page", content)
            assert all(
                url.startswith(base) for url in browser.run("return [...document.links].map((link) => link.href)")
            )
        browser.open(base)
        assert plan_arguments(browser)
        browser.driver.get("about:blank")
    assert proxy.outside == []
