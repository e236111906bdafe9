"""Opens every page, as .ci/run does. The `browser` fixture fails a test that leaves an error in the console."""

import re

import pytest

from ui.browser import plan_arguments
from ui.clusters import LONG, LONG_NAME_PAGES, LONG_TOPIC

CONTENT = {
    "overview": "Largest subscription groups",
    "subscriptions": LONG + "B",
    "subscription": "Next steps",
    "topic": "Removing 1 subscription frees 20.0 kB",
    "findings": "abandoned",
    "bookies": "All bookies",
    "status": "Whole cluster",
}


@pytest.mark.parametrize("page", LONG_NAME_PAGES)
def test_page_renders(browser, long_names, page):
    browser.open(long_names + LONG_NAME_PAGES[page])
    text = browser.wait_text("#page", CONTENT[page])
    assert not re.search(r"undefined|NaN|null|false|Infinity|\[object", text)


def test_every_page_in_the_header_is_opened(browser, long_names):
    browser.open(long_names)
    assert {tab.lower() for tab in browser.texts("nav a")} == LONG_NAME_PAGES.keys() - {"subscription", "topic"}


def test_boxes_groups_and_the_plan_open(browser, long_names):
    browser.open(long_names + LONG_NAME_PAGES["findings"])
    browser.click("summary", "Evidence")
    browser.wait(lambda: browser.texts(".facts dt"), "the evidence is shown")
    browser.click("nav a", "Subscriptions")
    browser.click(".expander")
    browser.wait(lambda: len(browser.all("tr.member")) == 3, "the members are listed")
    browser.click("td a", LONG + "A")
    browser.wait_text("h1", LONG)
    assert LONG_TOPIC in plan_arguments(browser)
