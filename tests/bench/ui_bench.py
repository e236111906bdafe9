#!/usr/bin/python3
"""Prints how long each page of the web UI takes to open in a new tab, with 100,000 topics and 20,000 leaks.

It needs `deploy/install.sh browser`. Set TIDEMARK_BUILD_DIR to measure another build than build/default.
"""

import contextlib
import pathlib
import statistics
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from bench.large_cluster import LargeCluster
from ui.browser import Browser, fragment
from ui.clusters import large_daemon

RUNS = 3
# Sets `readyMs` in the frame after the page has rendered its responses. The time counts from the start of the navigation.
STOPWATCH = """new MutationObserver(() => {
  if (document.querySelector("main[aria-busy=false]")) requestAnimationFrame(() => (window.readyMs ??= performance.now()));
}).observe(document, { subtree: true, childList: true, attributes: true });"""


def pages(cluster):
    number = next(n for n in range(cluster.total) if cluster.has_leak(n) and not cluster.is_partition(n))
    topic, (subscription, _) = cluster.name(number), cluster.subscriptions(number, 0)[-1]
    return {
        "overview": fragment(""),
        "subscriptions": fragment("subscriptions"),
        "subscriptions, search": fragment("subscriptions", search=subscription),
        "subscriptions, by topic": fragment("subscriptions", sort="topic"),
        "subscriptions, row 9,000": fragment("subscriptions", sort="age", offset=9000),
        "subscription": fragment("subscription", topic=topic, subscription=subscription),
        "topic": fragment("topic", topic=topic, candidates="true"),
        "findings": fragment("findings"),
        "bookies": fragment("bookies"),
        "status": fragment("status"),
    }


def seconds_to_open(browser, url):
    browser.driver.get("about:blank")
    browser.driver.get(url)
    ready_ms = browser.wait(lambda: browser.run("return window.readyMs"), "the page is rendered")
    assert not browser.all(".message"), browser.texts(".message")
    return ready_ms / 1000


def main():
    cluster = LargeCluster(
        loaded=100_000, unloaded=0, changing=0.1, abandoned=0.2, whole_topics=False, in_flight=False, polls=1
    )
    with contextlib.ExitStack() as stack:
        url = stack.enter_context(large_daemon(cluster))
        browser = stack.enter_context(Browser())
        browser.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": STOPWATCH})
        browser.open(url + fragment("status"))  # starts the browser's processes
        for name, page in pages(cluster).items():
            seconds = [seconds_to_open(browser, url + page) for _ in range(RUNS)]
            print(f"{name:26} first {seconds[0]:.2f} s, median {statistics.median(seconds):.2f} s", flush=True)


if __name__ == "__main__":
    main()
