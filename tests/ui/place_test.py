"""Updates, slow responses, Back and Reload keep the reader's choices and place."""

import threading

import pytest
from selenium.webdriver.common.keys import Keys

from support.fake_broker import Topic
from support.waiting import TIMEOUT
from ui.browser import column, fragment
from ui.clusters import abandoned, generated_names, live
from ui.proxy import Proxy

NAMES = [f"{first}{second}ing" for first in "bcdfghjklmnp" for second in "aeiouyrlwh"]  # 120 names that form no group


@pytest.fixture
def listed(browser, broker, show):
    """A daemon with three pages of subscriptions. The browser shows the first."""
    broker.topics = [
        Topic("orders", *map(abandoned, NAMES), live()),
        Topic("web", *(abandoned(name, 190) for name in generated_names(4)), first_ledger=20),
    ]
    daemon = show(broker.url, fragment("subscriptions", sort="subscription", order="desc"))
    browser.wait_text(".expander", "web-")
    return daemon


def focused(browser):
    return browser.run("return document.activeElement.textContent")


def test_ticks_on_a_slow_connection_all_count(browser, broker, show):
    names = generated_names(8)
    broker.topics = [Topic("orders", *map(abandoned, names), live())]
    show(broker.url, fragment("topic", topic=broker.topics[0].name))
    browser.set_latency(150)
    browser.run("""return (async () => {
        for (let i = 0; i < 6; i++) {
          document.querySelectorAll("input[type=checkbox]")[i].click();
          await new Promise((done) => setTimeout(done, i % 2 ? 400 : 50));
        }
    })()""")
    browser.wait_text(".selection", "Removing 6 subscriptions")
    assert [box.get_attribute("value") for box in browser.all("input:checked")] == names[:6]


def test_search_and_filters_add_up_before_any_response(browser, listed):
    browser.set_latency(1500)
    browser.press("/", "ba")
    browser.click("#state-abandoned")
    browser.click("#filter-namespace option", "acme/shop")
    browser.click("#sort-pinned")
    browser.wait(lambda: column(browser, "Subscription") == ["baing"], "the search leaves one row")
    for parameter in "search=ba", "state=abandoned", "namespace=acme%2Fshop", "sort=pinned":
        assert parameter in browser.driver.current_url


def test_rows_do_not_wait_for_the_values_of_the_filters(browser, listed):
    released = threading.Event()
    with Proxy(f"http://{listed.address}/") as proxy:
        proxy.edit = lambda path, *_: path == "api/v1/overview" and released.wait(TIMEOUT)
        browser.open(proxy.url + fragment("subscriptions"))
        assert len(browser.all("tbody tr")) == 50 and not browser.all("#state-abandoned")
        released.set()
        browser.wait_text("#state-abandoned", "124")
        browser.driver.get("about:blank")


def test_poll_keeps_the_focus_and_the_scroll_position_of_a_table(browser, broker, listed):
    browser.emulate(width=700)
    browser.run("[...document.querySelectorAll('td a')].find((a) => a.textContent === 'pying').focus()")
    browser.run("document.querySelector('.table').scrollLeft = 60")
    broker.topics[0].subscriptions.append(abandoned("zebra"))
    browser.wait_text("tbody", "zebra")
    assert focused(browser) == "pying" and browser.run("return document.querySelector('.table').scrollLeft") == 60


@pytest.mark.parametrize("leave", ["back", "reload"])
def test_row_and_open_group_are_restored(browser, listed, leave):
    browser.click(".expander")
    browser.wait(lambda: len(browser.all("tr.member")) == 4, "the members are listed")
    browser.run("scrollTo(0, 900)")
    browser.set_latency(150)
    if leave == "back":
        name = browser.run(
            "const link = document.elementFromPoint(600, 450).closest('tr').querySelector('a');"
            "link.focus(); link.click(); return link.textContent"
        )
        browser.wait_text("h1", name)
        assert browser.run("return scrollY") == 0
        browser.driver.back()
    else:
        browser.driver.refresh()
    browser.wait(lambda: len(browser.all("tr.member")) == 4, "the members are listed again")
    assert browser.run("return scrollY") == 900
    assert leave == "reload" or focused(browser) == name


def test_shared_link_shows_the_open_group(browser, listed):
    browser.open(f"http://{listed.address}/{fragment('subscriptions', sort='subscription', offset=75)}")
    browser.click(".expander")
    browser.open(browser.driver.current_url)
    assert len(browser.all("tr.member")) == 4 and browser.is_in_view(".expander")


def test_shared_link_shows_the_open_evidence(browser, listed):
    browser.open(f"http://{listed.address}/{fragment('findings')}")
    browser.run("[...document.querySelectorAll('summary')].at(-1).click()")
    browser.open(browser.driver.current_url)
    assert len(browser.all("details[open]")) == 1 and browser.is_in_view("details[open] summary")


def test_next_is_near_the_top_and_opens_the_first_rows(browser, listed):
    browser.press("/")
    for _ in range(10):
        browser.press(Keys.TAB)
        if focused(browser) == "Next":
            break
    browser.press(Keys.ENTER)
    browser.wait_text(".pager", "Rows 51–100 of")
    assert focused(browser) == "Next"
    browser.click(".pager:last-child a", "Previous")
    browser.wait_text(".pager", "Rows 1–50 of")
    assert browser.is_in_view("tbody tr") and browser.is_in_view(".pager:focus-within")
