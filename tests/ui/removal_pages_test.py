"""The web UI on removal notices and removed subscriptions, and on the spellings of a topic."""

from support.announced import announce
from support.fake_scalable import Cursor, ScalableBroker, Segment
from ui.browser import assert_only_failed_requests, fragment

EXPORT = fragment("subscription", topic="acme/shop/orders", subscription="export")


def test_every_page_shows_a_notice(browser, broker, show):
    announce(broker)
    url = f"http://{show(broker.url).address}/"
    browser.wait_text(".totals", "0 subscriptions removed, 0 B freed. Announced for removal: 3.")
    browser.wait_text(".badge", "for 2 of 3")
    for page in fragment("subscriptions"), fragment("findings"), fragment("topic", topic="acme/shop/clicks"), EXPORT:
        browser.open(url + page)
        browser.wait_text(".badge", "removal due")
    browser.wait_text(".notice", "A cleanup may remove this subscription")
    for answer in "connect a consumer", "tidemark.keep:orders:export=REASON", "do nothing":
        browser.wait_text("#page", answer)


def test_the_page_of_a_removed_subscription_says_when(browser, broker, show):
    announce(broker)
    daemon = show(broker.url, EXPORT)
    browser.wait_text("h1", "abandoned")
    broker.topics[0].subscriptions.pop(0)
    browser.wait_text(".message", "export was removed from acme/shop/orders by ")
    browser.open(f"http://{daemon.address}/")
    browser.wait_text(".totals", "1 subscription removed, 20.0 kB freed.")
    assert_only_failed_requests(browser, "404")


def test_a_scalable_topic_is_found_by_each_of_its_names(browser, show):
    with ScalableBroker({"clicks": [Segment(0, Cursor("gone", backlog=60))]}) as broker:
        daemon = show(broker.url)
        for topic in "topic://acme/shop/clicks", "acme/shop/clicks", "persistent://acme/shop/clicks":
            for page in (
                fragment("subscriptions", search=topic),
                fragment("subscriptions", topic=topic),
                fragment("topic", topic=topic),
                fragment("subscription", topic=topic, subscription="gone"),
            ):
                browser.open(f"http://{daemon.address}/{page}")
                browser.wait_text("td, h1", "gone")
            assert "On topic://" not in browser.wait_text(".notice", "")
