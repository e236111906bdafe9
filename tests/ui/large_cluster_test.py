"""The web UI on the benchmark cluster of 100,000 topics. Pages stay small because the server filters and paginates."""

import pytest

from bench.large_cluster import LargeCluster
from ui.browser import fragment, plan_arguments
from ui.clusters import large_daemon

MAX_ELEMENTS = 3000
MAX_API_BYTES = 100_000


@pytest.fixture(scope="module")
def cluster():
    return LargeCluster(
        loaded=100_000, unloaded=0, changing=0.1, abandoned=0.02, whole_topics=False, in_flight=False, polls=1
    )


@pytest.fixture(scope="module")
def url(cluster):
    with large_daemon(cluster) as running:
        yield running


@pytest.mark.parametrize(
    "page, text",
    [
        (fragment(""), "Largest subscription groups"),
        (fragment("subscriptions"), "Rows 1–50 of"),
        (fragment("subscriptions", sort="age", offset=9000), "Rows 9,001–9,050 of"),
        (fragment("findings"), "and no consumer is connected"),
        (fragment("status"), "100,000 of 100,000 topics"),
    ],
    ids=["overview", "subscriptions", "deep-page", "findings", "status"],
)
def test_page_is_small(browser, url, page, text):
    browser.open(url + page)
    browser.wait_text("#page", text)
    assert len(browser.all("*")) < MAX_ELEMENTS
    sizes = browser.run(
        "return performance.getEntriesByType('resource').filter((e) => e.name.includes('/api/')).map((e) => e.decodedBodySize)"
    )
    assert 0 < max(sizes) < MAX_API_BYTES


def test_search_leads_to_a_plan_for_one_leak(browser, url, cluster):
    number = next(n for n in reversed(range(cluster.total)) if cluster.has_leak(n) and not cluster.is_partition(n))
    topic, (subscription, _) = cluster.name(number), cluster.subscriptions(number, 0)[-1]
    browser.open(url + fragment("subscriptions", state="abandoned"))
    browser.press("/", topic.rpartition("/")[2])
    browser.wait(lambda: len(browser.all("tbody tr")) == 1, "the search leaves one row")
    browser.click("td a", subscription)
    browser.wait_text("h1", subscription)
    assert topic in plan_arguments(browser)
