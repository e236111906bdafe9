"""Drives the web UI in headless Chromium."""

import contextlib
import json
import os
import re
import shlex
import shutil
import urllib.parse
import urllib.request

from selenium import webdriver
from selenium.common.exceptions import StaleElementReferenceException
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By

from support.waiting import TIMEOUT, wait_until

LEAK = {"topic": "persistent://shop/clicks/raw-0", "subscription": "dashboard-trial"}  # incident_demo's largest leak
GROUP_TOPIC = "persistent://analytics/reports/sales-0"  # a topic of incident_demo with many generated subscriptions


def fragment(page, **parameters):
    return f"#/{page}?{urllib.parse.urlencode(parameters, doseq=True)}".rstrip("?")


DEMO_PAGES = {
    "overview": fragment(""),
    "subscriptions": fragment("subscriptions"),
    "subscription": fragment("subscription", **LEAK),
    "topic": fragment("topic", topic=GROUP_TOPIC),
    "findings": fragment("findings"),
    "bookies": fragment("bookies"),
    "status": fragment("status"),
}


def plan_arguments(browser):
    """Opens the cleanup plan dialog, and returns the words of its command after `tidemark plan`."""
    browser.click("#plan")
    browser.wait_text("dialog .command", "tidemark plan")
    return shlex.split(browser.run("return document.querySelector('dialog .command code').textContent"))[2:]


def api(url, path, **parameters):
    """Returns a response of the JSON API of the daemon at `url`."""
    with urllib.request.urlopen(f"{url}api/v1{fragment(path, **parameters)[1:]}", timeout=TIMEOUT) as response:
        return json.load(response)


def size_in(text):
    number, unit = re.search(r"([\d.]+) ([kMG]?B)", text).groups()
    return float(number) * {"B": 1, "kB": 1e3, "MB": 1e6, "GB": 1e9}[unit]


def column(browser, title):
    """Returns the texts of a table column, or [] if the table is not shown yet."""
    titles = browser.texts("th")
    return browser.texts(f"td:nth-child({titles.index(title) + 1})") if title in titles else []


def assert_only_failed_requests(browser, pattern):
    browser.driver.get("about:blank")
    messages = browser.console()
    assert messages and all(re.search(f"Failed to load resource.*({pattern})", message) for message in messages), (
        messages
    )


class Browser:
    """Context manager for one Chromium tab. Its methods wait for their element, and retry if a refresh replaces it."""

    def __init__(self):
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        for flag in (
            "headless",
            "disable-gpu",
            "disable-background-networking",
            "disable-component-update",
            "disable-dev-shm-usage",
            "no-proxy-server",
            "hide-scrollbars",
            *(["no-sandbox"] if os.geteuid() == 0 else []),
        ):
            options.add_argument(f"--{flag}")
        options.set_capability("goog:loggingPrefs", {"browser": "WARNING"})
        self.driver = webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)
        self.driver.set_script_timeout(120)
        self.emulate()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.driver.quit()

    def emulate(self, theme="light", width=1360, height=900):
        """Sets the operating system's theme and the size of the viewport in pixels."""
        self.driver.execute_cdp_cmd(
            "Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": theme}]}
        )
        self.driver.execute_cdp_cmd(
            "Emulation.setDeviceMetricsOverride",
            {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False},
        )

    def set_latency(self, milliseconds):
        """Delays every response."""
        self.driver.execute_cdp_cmd("Network.enable", {})
        self.driver.execute_cdp_cmd(
            "Network.emulateNetworkConditions",
            {"offline": False, "latency": milliseconds, "downloadThroughput": -1, "uploadThroughput": -1},
        )

    def open(self, url):
        """Loads `url` in a new document and waits until the page is rendered."""
        self.driver.get("about:blank")
        self.driver.get(url)
        self.wait_rendered()

    def wait_rendered(self):
        """Waits until the page shows the responses for its URL."""
        self.run("return new Promise(requestAnimationFrame)")
        self.wait(lambda: self.all("main[aria-busy=false]"), "the page is rendered")

    def is_in_view(self, selector):
        """True if the first matching element is inside the window, and nothing covers or clips its corners."""
        return self.run(
            """const element = document.querySelector(arguments[0]);
               const box = element.getBoundingClientRect();
               return [[box.left + 4, box.top + 4], [box.right - 4, box.bottom - 4]].every(
                 ([x, y]) => element.contains(document.elementFromPoint(x, y)));""",
            selector,
        )

    def run(self, script, *arguments):
        """Runs the body of a JavaScript function. If it returns a promise, waits for its value."""
        return self.driver.execute_script(script, *arguments)

    def wait(self, condition, description):
        def attempt():
            with contextlib.suppress(StaleElementReferenceException):
                return condition()

        return wait_until(
            attempt, lambda: f"{description}; {self.driver.current_url} shows {self.texts('body')[0][:1500]!r}"
        )

    def all(self, selector):
        return self.driver.find_elements(By.CSS_SELECTOR, selector)

    def texts(self, selector):
        return self.run(
            r"return [...document.querySelectorAll(arguments[0])].map((e) => e.innerText.replace(/\s+/g, ' ').trim())",
            selector,
        )

    def wait_text(self, selector, text):
        """Waits until an element that matches `selector` contains `text`, and returns its whole text."""
        return self.wait(
            lambda: next((found for found in self.texts(selector) if text in found), None), f"{selector} shows {text!r}"
        )

    def click(self, selector, text=""):
        """Clicks the first visible element that matches `selector` and contains `text`."""

        def attempt():
            element = self.run(
                "return [...document.querySelectorAll(arguments[0])].find((e) => e.textContent.includes(arguments[1])"
                " && (e.closest('select') ?? e).checkVisibility())",
                selector,
                text,
            )
            if element:
                element.click()
            return element

        self.wait(attempt, f"{selector} with {text!r} is clicked")

    def press(self, *keys):
        webdriver.ActionChains(self.driver).send_keys(*keys).perform()

    def console(self):
        """Returns the warnings and errors since the last call. They include failed requests and Content-Security-Policy violations."""
        return [entry["message"] for entry in self.driver.get_log("browser")]
