"""Fixtures for the browser tests. `tests/run.sh ui` installs what they need."""

import subprocess

import pytest

from support.demo import running_demo
from support.program import INCIDENT_DEMO
from ui.browser import Browser
from ui.clusters import cluster_with_long_names

AXE_PACKAGE = "axe-core@4.14.1"


@pytest.fixture(scope="session")
def demo(tmp_path_factory):
    """The URL of a running demo with all incidents."""
    with running_demo(tmp_path_factory.mktemp("demo"), INCIDENT_DEMO) as url:
        yield url


@pytest.fixture(scope="module")
def long_names():
    """The URL of a daemon for a small cluster with very long names."""
    with cluster_with_long_names() as url:
        yield url


@pytest.fixture(scope="session")
def chromium():
    with Browser() as running:
        yield running


@pytest.fixture
def browser(chromium):
    """A browser whose console must be empty at the end of the test."""
    chromium.emulate()
    chromium.set_latency(0)
    yield chromium
    chromium.driver.get("about:blank")
    assert chromium.console() == []


@pytest.fixture
def show(browser, serve):
    """A function that starts a daemon, opens a page once `ready`, and returns the daemon. The page is closed before the daemon stops."""

    def start(url, page="", ready=True, **settings):
        daemon = serve(url, poll__interval="2s", **settings)
        if ready:
            daemon.wait_ready()
        browser.open(f"http://{daemon.address}/{page}")
        return daemon

    yield start
    browser.driver.get("about:blank")


@pytest.fixture(scope="session")
def axe_violations(chromium, build_dir):
    """A function that returns the serious and critical accessibility violations of the current page."""
    folder = build_dir / "ui-npm"
    subprocess.run(
        ["npm", "install", "--prefix", folder, "--ignore-scripts", "--no-audit", "--prefer-offline", AXE_PACKAGE],
        check=True,
    )
    source = (folder / "node_modules/axe-core/axe.min.js").read_text()

    def violations():
        results = chromium.run(source + "; return axe.run({ preload: false }).then((results) => results.violations)")
        return [
            f"{item['id']}: {node['html'][:200]}: {node['failureSummary']}"
            for item in results
            if item["impact"] in ("serious", "critical")
            for node in item["nodes"][:3]
        ]

    return violations
